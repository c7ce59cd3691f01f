"""Planned work with one mishap, on a whole site with fencing. Each test types only what a screen has named.
The tests tell one story, in their order."""

import re
import time

import pytest
import whole_site
from day_two import AGENT, SERVER, acted, active_node, at_rest, status
from guide import wait_for
from labs import CMS, HOSTS, MGMT
from live_faults import Fault, during, setting
from planned_work import (
    PAUSE,
    RESUME,
    assert_the_site_serves,
    install,
    list_paused,
    list_servers,
    pause,
    typed,
)
from recovering import dead_bmcs, lose_power

pytestmark = pytest.mark.lab

STATUS = "salt-run cmha.status"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
REINSTALLED = Fault(
    f"cp -a {PROPERTIES} {PROPERTIES}.dpkg-old; echo com.cloudera.cmf.db.setupType=INIT >{PROPERTIES}",
    f"mv {PROPERTIES}.dpkg-old {PROPERTIES}",
)
PAIRS = ("cms", "mgmt")
DIES = "DIES_AFTER=4\\;START_DELAY=9999"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("mishaps") as lab:
        yield lab


def move_to(lab, *nodes):
    for node in nodes:
        assert acted(lab, "failover", node[:-1], f"to={node}")[0] == 0


def row(shown, pair):
    return next(line for line in shown.splitlines() if re.match(rf"\w+ +lab {pair} ", line))


def advised(shown, command):
    """The last line to type for that command of the runner."""
    return re.findall(rf"salt-run cmha\.{command}(?: [\w.,=-]+=[\w.,-]+| cms| mgmt)*", shown)[-1]


def assert_no_constraint_is_left(lab):
    assert ["cli-prefer" in lab.cib(host) for host in ("cms2", "mgmt2")] == [False, False]


def test_a_backup_leaves_both_services_on_the_second_hosts_where_a_start_has_failed_on_the_first(
    lab,
):
    move_to(lab, "cms2", "mgmt2")
    with during(lab, setting("server", "FAIL_START=yes"), "cms1"):
        assert acted(lab, "failover", "cms")[0] == 1
        typed(lab, "salt-run cmha.recover site=lab confirm=True")
        assert "start-failed" in [each["code"] for each in status(lab)[1]["findings"]]
        pause(lab)
        began = time.monotonic()
        shown = typed(lab, RESUME)
    assert [active_node(lab, pair) for pair in PAIRS] == ["cms2", "mgmt2"]
    assert {life.host for life in lab.active(began)} == {"cms2", "mgmt2"}
    assert f"{SERVER} runs on cms2" in shown
    assert f"{AGENT} runs on mgmt2" in shown
    assert_no_constraint_is_left(lab)
    assert acted(lab, "failover", "cms", "drill=True")[0] == 0
    assert_the_site_serves(lab, began)


def test_the_screens_of_a_stopped_site_also_after_a_power_failure(lab):
    pause(lab)
    began = time.monotonic()
    shown = typed(lab, STATUS, code=2)
    for pair in PAIRS:
        assert re.search(r" stopped in a pause +for \d+ ", row(shown, pair))
    assert "cmha.resume site=lab" in shown
    assert "cmha.resume cms" not in shown

    shown = typed(lab, "salt-run state.orch cmha.orchestrate")
    assert "nothing to fix" in shown.splitlines()[-1]
    assert not re.search("is started here|not restarted|crm_resource", shown)

    lose_power(lab, *HOSTS)
    lab.wait_for_minions()
    shown = typed(lab, STATUS, code=2)
    assert "stopped in a pause" in row(shown, "cms")
    shown += typed(lab, advised(shown, "recover"), code=1)
    shown += typed(lab, RESUME) + typed(lab, STATUS)
    assert "went down" not in shown
    assert [active_node(lab, pair) for pair in PAIRS] == ["cms2", "mgmt2"]
    assert_the_site_serves(lab, began)


def test_ctrl_c_during_the_start_leaves_no_constraint(lab):
    pause(lab)
    began = time.monotonic()
    interrupted = f"""set -m; env --default-signal=INT {RESUME} >/root/screen 2>&1 &
        until [ -e /root/has-begun ] || ! kill -0 $!; do sleep 0.2; done
        kill -INT -$!; wait $!; code=$?; cat /root/screen; echo "exit $code" """
    lab.write("master", "/root/interrupted", interrupted)
    with during(lab, setting("server", "START_DELAY=30"), "cms2"):
        lab.on(
            "master",
            "systemd-run",
            "-u",
            "typist",
            "sh",
            "-c",
            "bash /root/interrupted >/root/seen",
        )
        wait_for(lab, "cms2", "pgrep -f '[c]mf.Main'")
        lab.on("master", "touch", "/root/has-begun")
        wait_for(lab, "master", "grep -qx 'exit 1' /root/seen")
        wait_for(lab, "cms2", "! cibadmin --query | grep -q cli-prefer")
    typed(lab, RESUME)
    assert list_servers(lab, began) == ["cms2"]
    assert_the_site_serves(lab, began)


def test_only_force_gives_the_other_host_a_server_that_dies_at_each_start(lab):
    pause(lab)
    began = time.monotonic()
    with during(lab, setting("server", DIES), "cms2"):
        assert "force=True" in typed(lab, RESUME, code=1)
        assert (list_paused(lab), set(list_servers(lab, began))) == (["cms", "mgmt"], {"cms2"})
        shown = typed(lab, f"{RESUME} force=True")
    assert re.search(f"{SERVER} .*cms1.*, because .*cms2", shown)
    assert active_node(lab) == "cms1"
    assert_no_constraint_is_left(lab)
    typed(lab, "salt-run cmha.recover site=lab confirm=True")
    move_to(lab, "cms2")
    assert_the_site_serves(lab, began)


def test_the_packages_own_db_properties_on_both_hosts_is_named_before_any_start(lab):
    pause(lab)
    began = time.monotonic()
    with during(lab, REINSTALLED, *CMS):
        for command in (RESUME.removesuffix(" confirm=True"), RESUME):
            shown = typed(lab, command, code=1)
            assert f"{PROPERTIES}.dpkg-old" in shown
            assert "roll back" not in shown
    assert (list_paused(lab), list_servers(lab, began)) == (["cms", "mgmt"], [])
    typed(lab, RESUME)
    assert_the_site_serves(lab, began)


def test_a_forgotten_agent_is_found_before_the_database_is_upgraded(lab):
    pause(lab)
    began = time.monotonic()
    install(lab, "7.13.1", [*CMS, MGMT[0]])
    shown = typed(lab, RESUME, code=1)
    assert ("mgmt2" in shown, "force=True" in shown) == (True, False)
    assert list_servers(lab, began) == []
    assert "mgmt" in typed(lab, advised(shown, "resume cms")).splitlines()[-1]
    install(lab, "7.13.1", [MGMT[1]])
    typed(lab, RESUME)
    assert_the_site_serves(lab, began)


def test_a_first_start_that_fails_is_not_repeated_and_not_called_starting(lab):
    holder = active_node(lab)
    pause(lab)
    began = time.monotonic()
    install(lab, "7.14.0")
    with during(lab, setting("server", DIES), holder):
        refusal = typed(lab, RESUME, code=1)
        shown = typed(lab, STATUS, code=2)
        assert not re.search("may still be starting|; wait", shown)
        assert (RESUME in shown, PAUSE in refusal) == (True, True)
        assert list_servers(lab, began) == [holder]
    typed(lab, RESUME)
    assert active_node(lab) == holder
    assert_the_site_serves(lab, began)


def test_the_holders_die_with_their_bmcs_during_an_upgrade(lab):
    dead = [active_node(lab, pair) for pair in PAIRS]
    survivors = [host for host in HOSTS if host not in dead]
    pause(lab)
    began = time.monotonic()
    install(lab, "7.15.0")
    with dead_bmcs(lab, *dead):
        for host in dead:
            lab.run("crash", host)
        for host in survivors:
            wait_for(lab, host, "crm_mon -1 | grep -q UNCLEAN")
        shown = typed(lab, RESUME, code=1)
        assert "force=True" not in shown
        shown = typed(lab, advised(shown, "recover"), code=1)
        assert list_paused(lab, dead) == ["cms", "mgmt"]
        assert "wait for the first start" in typed(lab, advised(shown, "resume"))
        assert [active_node(lab, pair) for pair in PAIRS] == survivors
        assert [whole_site.is_served(lab, pair) for pair in PAIRS] == [True, True]
    for host in dead:
        lab.run("boot", host)
    lab.wait_for_minions()
    typed(lab, "salt-run cmha.recover site=lab confirm=True")
    for host in survivors:
        at_rest(lab, host)
    assert_the_site_serves(lab, began)
