"""docs/one-server.md, as typed there: one server becomes a site, crashes, and goes the way back.

Each block is typed twice. test_one_server_blocks.py and test_one_server_slips.py have the other slips.

A step is left out by asking cmha before it is done, or by undoing it on the finished site. The page's table
says who has to name it, and how. The tests tell one story, in their order.
"""

import json
import time

import one_server
import one_server_page as page
import pytest
import whole_site
from day_two import AGENT, SERVER, active_node, pillar, served
from labs import HOSTS, booted, own_name
from managed_hosts import ManagedHost
from one_server import STORE, WORKERS, follow
from wording import has_facts

pytestmark = pytest.mark.lab

COMMANDS = {
    "preflight": ("cmha.preflight",),
    "status": ("cmha.status",),
    "the drill": ("cmha.failover", "drill=True"),
}
EARLY_WAY_BACK, WITHOUT_CLUSTERS, *LEAVING, FETCH, WITHOUT_DEAD_HOST = page.blocks("The way back")
PSQL = ("runuser", "-u", "postgres", "--", "psql", "--cluster", "15/main", "-At", "scm")
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
SERVERS_DATA = (
    "/var/lib/cloudera-scm-server/state",
    "/opt/cloudera/parcel-repo/CDH-7.1.7-el8.parcel",
    "/opt/cloudera/csd/NIFI.jar",
)


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("single"), LAB_CM="7", LAB_HOSTS=" ".join(HOSTS + WORKERS)) as lab:
        one_server.build(lab)
        yield lab


@pytest.fixture
def console(lab):
    return one_server.Console(lab)


def assert_named(lab, step, *facts, pair="cms"):
    """By the command and the code of the page's table, in a finding with these facts. Gives the exit code."""
    omission = page.OMISSIONS[step]
    code, report = lab.runner(*COMMANDS[omission.named_by], f"pair={pair}")
    assert_found(report, omission.sign, *facts)
    return code


def assert_found(report, code, *facts):
    found = [json.dumps(each) for each in findings_in(report) if each["code"] == code]
    assert any(all(fact in each for fact in facts) for each in found), findings_in(report)


def findings_in(part):
    if isinstance(part, dict):
        return [part] if {"code", "severity"} <= part.keys() else findings_in(list(part.values()))
    return [found for each in part for found in findings_in(each)] if isinstance(part, list) else []


def processes_of(lab, *hosts):
    """Of the server and the roles."""
    return [lab.on(host, "pgrep", "-f", "^/usr/java/") for host in hosts]


def owners(lab):
    directories = ("/var/lib/cloudera-scm-server", "/opt/cloudera/parcel-repo")
    return lab.on("cms1", "stat", "--format=%u:%g", *directories)


def wait_until_all_report(lab):
    for name in WORKERS:
        ManagedHost(lab, name).wait_until_heard()


def assert_good(lab):
    """Status has no finding beside its warnings, which the site's lack of fencing and a failed drill cause.
    What it finds of the layout and of the standby stands outside the warnings too."""
    code, report = lab.runner("cmha.status")
    pairs = report["sites"]["lab"].values()
    for pair in pairs:
        assert_found(pair.pop("warnings"), "no-fencing")
    assert findings_in(report) == []
    assert (code, [pair["health"] for pair in pairs]) == (0, ["good"] * 2)


def read_metrics(lab, host):
    return lab.on(host, "bash", "-c", f"cat </dev/tcp/{host}/9995")


def test_step_1_the_balancer_leads_to_the_server(lab):
    lab.on("master", "systemctl", "start", "haproxy")
    assert "200 OK" in follow(lab, 1)


def test_step_2_the_agents_name_the_balancer_and_the_roles_run_on(lab):
    before = processes_of(lab, "cms1")
    one_server.save_state(lab, "cloudera_agents", page.AGENTS_STATE)
    follow(lab, 2)
    for host in ("cms1", *WORKERS):
        config = lab.on(host, "cat", "/etc/cloudera-scm-agent/config.ini")
        assert "server_host=cms.example.com" in config.splitlines()
    wait_until_all_report(lab)
    assert processes_of(lab, "cms1") == before


def test_the_check_names_another_uid_of_a_mgmt_host_before_the_downtime(lab):
    of_old_server, of_new_hosts = page.blocks(page.CHECK)
    one_server.renumber_user(lab, "mgmt1", 611)
    before = processes_of(lab, "cms1")
    one_server.type_twice(lab, of_old_server)
    assert one_server.is_refused(lab, of_new_hosts)
    refusal = one_server.refusal(lab, "mgmt1", page.CHECK_OF_NEW_HOSTS)
    assert has_facts(refusal, "611 … 497")
    lab.on("mgmt1", "bash", "-ec", refusal.rpartition("run: ")[2])
    one_server.type_twice(lab, of_new_hosts)
    assert processes_of(lab, "cms1") == before


def test_the_second_server_is_not_taken_for_the_old_one(lab):
    """It has the site's db.properties, as a state of the site would give it."""
    lab.on("cms2", "cp", "-p", PROPERTIES, "/root/own.properties")
    lab.write("cms2", PROPERTIES, lab.on("cms1", "cat", PROPERTIES))
    ((_, stop),) = page.scripts(*page.blocks(page.HEADINGS[4]))
    for command in (stop, "cmha-one-server stop-server"):
        assert has_facts(one_server.refusal(lab, "cms2", command), "cms2 … cms1")
    lab.code("cms2", "cmha-one-server", "cancel")
    assert lab.on("cms2", "systemctl", "is-active", SERVER, check=False) == "inactive"
    assert lab.on("cms2", "systemctl", "is-enabled", SERVER, check=False) != "masked"
    lab.on("cms2", "cp", "-p", "/root/own.properties", PROPERTIES)


def test_step_3_and_step_4_nothing_has_the_data_in_use(lab, console):
    console.override_host_name("cms.example.com")
    console.stop_roles("cms1")
    follow(lab, 4)
    assert lab.code("cms1", "pgrep", "-u", "cloudera-scm") == 1


def test_without_step_5(lab):
    assert assert_named(lab, 5, "cms1") != 0


def test_step_5_the_other_host_has_the_database(lab):
    follow(lab, 5)
    assert lab.on("master", *PSQL, "-c", "SELECT guid FROM cm_version") == "guid-main"
    large_object = "SELECT encode(lo_get(lo_from_bytea), 'escape') FROM audit.notes"
    assert lab.on("master", *PSQL, "-c", large_object) == "large"


def test_the_early_way_back_starts_the_server_on_its_old_database(lab):
    one_server.type_twice(lab, EARLY_WAY_BACK)
    served(lab, "cms1")
    assert "java" in lab.on("cms1", "ss", "-tnp", "dport = :7432")


def test_a_unit_file_of_the_site_is_held_and_kept(lab):
    own = f"/etc/systemd/system/{SERVER}.service"
    lab.on("cms1", "cp", f"/usr/lib/systemd/system/{SERVER}.service", own)
    lab.on("cms1", "sh", "-c", "systemctl daemon-reload; cmha-one-server stop-server")
    assert lab.code("cms1", "systemctl", "start", SERVER) != 0
    assert lab.code("cms1", "pgrep", "-u", "cloudera-scm") == 1
    one_server.type_block(lab, EARLY_WAY_BACK)
    assert lab.on("cms1", "systemctl", "show", "-PFragmentPath", SERVER) == own
    assert lab.code("cms1", "systemctl", "is-active", SERVER) == 0
    lab.on("cms1", "sh", "-ec", f"systemctl disable {SERVER}; rm {own}; systemctl enable {SERVER}")


def test_another_attempt_stops_the_server_and_needs_an_empty_database(lab):
    move, _ = page.blocks(page.HEADINGS[5])
    assert one_server.is_refused(lab, move)
    lab.on("master", *PSQL, "-c", "DROP OWNED BY scm")
    one_server.type_block(lab, move)
    assert lab.code("cms1", "systemctl", "is-active", SERVER) != 0


def test_a_state_of_the_site_cannot_start_the_server_before_step_6(lab):
    lab.code("cms1", "salt-call", "state.single", "service.running", SERVER, "enable=True")
    assert lab.on("cms1", "systemctl", "is-enabled", SERVER, check=False) == "masked"
    assert lab.code("cms1", "pgrep", "-u", "cloudera-scm") == 1


def test_without_step_6(lab):
    assert_named(lab, 6, "/var/lib/cloudera-scm-server")


def test_step_6_cloudera_manager_is_back(lab):
    assert len(follow(lab, 6).splitlines()) < 8
    assert lab.code("cms1", "bash", "-c", "</dev/tcp/cms1/7180") == 0
    whole_site.wait_until_served(lab, "cms")
    wait_until_all_report(lab)


def test_without_step_8(lab):
    assert_named(lab, 8, "mgmt1", "localhost", pair="mgmt")


def test_step_7_step_8_and_step_9_the_roles_have_their_history(lab, console):
    follow(lab, 7)
    follow(lab, 8)
    lab.run("reboot", "mgmt1")
    assert "first-mgmt" in one_server.refusal(lab, "mgmt1", "cmha-one-server check")
    one_server.type_block(lab, page.blocks(page.HEADINGS[8])[0])
    console.start_roles("mgmt1")
    whole_site.wait_until_served(lab, "mgmt")


def test_without_step_10(lab):
    assert assert_named(lab, 10, "cms2") != 0


def test_another_uid_on_the_second_server_takes_no_directory_from_the_first(lab):
    one_server.renumber_user(lab, "cms2", 612)
    before = owners(lab), processes_of(lab, "cms1")
    pack, unpack = page.blocks(page.HEADINGS[10])
    one_server.type_block(lab, pack)
    lab.code("cms2", "bash", "-c", unpack)
    assert owners(lab) == before[0]
    refusal = one_server.refusal(lab, "cms2", unpack)
    assert has_facts(refusal, "612 … 497")
    # the recipe by itself, as in a highstate
    assert lab.code("cms2", "salt-call", "--retcode-passthrough", "state.apply", "cloudera_hosts")
    assert "cloudera" not in lab.on("cms2", "cat", "/etc/fstab")
    assert (owners(lab), processes_of(lab, "cms1")) == before
    lab.on("cms2", "bash", "-ec", refusal.rpartition("run: ")[2])
    assert lab.on("cms2", "stat", "--format=%U", PROPERTIES) == "cloudera-scm"


def test_step_10_leaves_no_password_on_the_filer(lab):
    follow(lab, 10)
    assert lab.code("cms2", "grep", "-r", "hunter2", "/etc/cloudera-scm-server") == 0
    assert lab.code("cms2", "grep", "-r", "hunter2", one_server.EXPORTS) == 1
    assert lab.code("master", "grep", "-r", "hunter2", "/var/cache/salt/master/jobs") == 1


def test_no_boot_of_a_standby_would_start_a_second_service(lab):
    for host, unit in (("cms2", SERVER), ("mgmt2", AGENT)):
        assert lab.on(host, "systemctl", "is-enabled", unit, check=False) == "disabled"


def test_without_step_11(lab):
    assert assert_named(lab, 11) != 0


def test_step_11_the_pairs_are_good_and_nothing_has_restarted(lab):
    before = processes_of(lab, "cms1", "mgmt1")
    follow(lab, 11)
    assert_good(lab)
    assert processes_of(lab, "cms1", "mgmt1") == before


def test_without_step_12(lab):
    omission = page.OMISSIONS[12]
    assert lab.typed(*COMMANDS[omission.named_by])[1].count(omission.sign) == 2


def test_the_blocks_of_the_hosts_disturb_no_finished_site(lab):
    before = processes_of(lab, "cms1", "mgmt1")
    for step in range(4, 11):
        for block in page.blocks(page.HEADINGS[step]):
            if "copy-database" not in block:
                one_server.type_block(lab, block)
    assert all(one_server.is_refused(lab, each) for each in (EARLY_WAY_BACK, *LEAVING, FETCH))
    assert processes_of(lab, "cms1", "mgmt1") == before


def test_step_12_all_hosts_follow_the_drill(lab):
    """The fourth is mgmt.example.com."""
    assert has_facts(follow(lab, 12), "4 of 4 hosts … to cms2")
    assert page.OMISSIONS[12].sign not in lab.typed("cmha.status")[1]


def test_preflight_names_no_step_of_the_finished_site(lab):
    code, report = lab.runner("cmha.preflight")
    assert (code, {each["code"] for each in findings_in(report)}) == (
        0,
        {"no-fencing", "no-authentication"},
    )


def test_without_step_1(lab):
    lab.on("master", "systemctl", "stop", "haproxy")
    assert assert_named(lab, 1, "cms.example.com") != 0
    lab.on("master", "systemctl", "start", "haproxy")
    whole_site.wait_until_whole(lab)


def test_without_step_2(lab):
    added_by_the_wizard = ManagedHost(lab, "worker3")
    added_by_the_wizard.point_at("cms1")
    wait_until_all_report(lab)
    assert assert_named(lab, 2, "worker3") != 0
    assert active_node(lab) == "cms1"


def test_the_agents_state_mends_that_host_and_touches_no_other(lab):
    states = lab.state([*HOSTS, *WORKERS], "cloudera_agents")
    changed = [host for host in states if any(each["changes"] for each in states[host].values())]
    assert changed == ["worker3"]


def test_without_step_3(lab, console):
    console.override_host_name("cms1")
    console.stop_roles("mgmt1")
    console.start_roles("mgmt1")
    assert_named(lab, 3, "cms1", pair="mgmt")
    console.override_host_name("cms.example.com")


def test_without_step_9(lab, console):
    console.stop_roles("mgmt1")
    assert assert_named(lab, 9, pair="mgmt") != 0


def test_roles_that_were_left_on_the_old_server_are_named(lab, console):
    console.start_roles("cms1")
    assert_found(lab.runner("cmha.status")[1], "role-on-server-host", "cms1")
    console.stop_roles("cms1")


def test_a_role_without_the_copy_of_step_7_looks_healthy_as_the_page_warns(lab, console):
    lab.on("mgmt1", "sh", "-ec", f"mkdir /root/history; mv {STORE}/* /root/history")
    console.start_roles("mgmt1")
    assert read_metrics(lab, "mgmt1") == ""
    assert_good(lab)
    console.stop_roles("mgmt1")
    lab.on("mgmt1", "cp", "-a", "/root/history/store", STORE)
    console.start_roles("mgmt1")


def test_a_store_that_pillar_lacks_is_named(lab):
    with pillar(lab, f"      shared_directories:\n      - {STORE}\n", ""):
        assert_found(lab.runner("cmha.preflight")[1], "store-not-watched", STORE)


def test_after_a_crash_of_the_old_server_all_three_hosts_report(lab):
    assert_good(lab)
    lab.run("crash", "cms1")
    served(lab, "cms2")
    wait_until_all_report(lab)
    assert lab.on("cms2", "cat", *SERVERS_DATA).split() == ["guid-main", "parcel", "descriptor"]


def test_after_a_crash_of_their_host_the_roles_have_their_history(lab):
    lab.run("crash", "mgmt1")
    whole_site.wait_until_served(lab, "mgmt")
    assert active_node(lab, "mgmt") == "mgmt2"


def test_recover_makes_both_pairs_good(lab):
    for host in ("cms1", "mgmt1"):
        lab.run("boot", host)
    code, printed = lab.typed("cmha.recover", "confirm=True")
    assert code == 0, printed
    assert_good(lab)


def test_a_pair_with_a_dead_host_is_removed_by_the_pages_own_block(lab):
    """Afterwards the pair is built again, for the usual way back."""
    lab.run("crash", "mgmt2")
    code, printed = lab.typed("cmha.clean", "mgmt", "keep=mgmt1", "confirm=True")
    assert code != 0
    assert "If a host is dead" in " ".join(printed.split())
    (leave,) = (script for _, script in page.scripts(LEAVING[0]))
    assert "If a host is dead" in one_server.refusal(lab, "mgmt1", leave)
    one_server.type_twice(lab, WITHOUT_DEAD_HOST)
    lab.run("boot", "mgmt2")
    lab.wait_for_minions("mgmt2")
    one_server.type_block(lab, WITHOUT_DEAD_HOST.replace("mgmt1", "mgmt2"))
    for block in LEAVING[:2]:
        one_server.type_block(lab, block)
    for block in page.blocks(page.HEADINGS[8]):
        one_server.type_block(lab, block)
    one_server.wait_for_roles(lab, "mgmt1")
    one_server.type_block(lab, *page.blocks(page.HEADINGS[11]))
    assert_good(lab)


def starts_at_boot(lab):
    """Of the server on cms1, and of the agent on mgmt1."""
    units = (("cms1", SERVER), ("mgmt1", AGENT))
    return [lab.on(host, "systemctl", "is-enabled", unit, check=False) for host, unit in units]


def test_the_way_back_ends_with_one_server_and_the_newest_data(lab, console):
    assert one_server.is_refused(lab, FETCH)
    one_server.type_twice(lab, WITHOUT_CLUSTERS)
    # a boot without NFS would start them on outdated directories
    assert starts_at_boot(lab) == ["disabled", "disabled"]
    for pair in ("cms", "mgmt"):
        whole_site.wait_until_served(lab, pair)
    console.stop_roles("mgmt1")
    newest = "newer metrics"
    lab.write("mgmt1", f"{STORE}/store", newest)
    for block in (*LEAVING, FETCH):
        one_server.type_twice(lab, block)
    lab.on("master", "rm", "-r", one_server.EXPORTS)

    began = time.monotonic()
    console.start_roles("cms1")

    wait_until_all_report(lab)
    assert read_metrics(lab, "cms1") == newest
    assert {spell.host for spell in lab.active(began)} == {"cms1"}
    assert "cloudera" not in lab.on("cms1", "cat", "/etc/fstab")
    assert lab.on("cms1", "systemctl", "is-enabled", SERVER) == "enabled"


def test_removing_the_pairs_once_more_leaves_the_one_server_as_it_is(lab):
    before = processes_of(lab, "cms1")
    one_server.type_block(lab, WITHOUT_CLUSTERS)
    assert (starts_at_boot(lab), processes_of(lab, "cms1")) == (["enabled", "disabled"], before)
