"""Fencing, proven by faults: fence_ipmilan, and a BMC of each host that really cuts its power. The tests
tell one story, in their order."""

import re

import clock
import pytest
import recipes
import yaml
from cmhalab import fencing, hosts, settings, waiting
from cmhalab.settings import BMC_PASSWORD as PASSWORD
from conftest import CMS, HERE, booted_pair
from day_two import (
    DEVICE_REMOVED,
    SERVER,
    WITH_DEVICE,
    WITHOUT_DEVICE,
    active_node,
    at_rest,
    back,
    configuration,
    faults,
    it_is_good,
    nobody_can_read,
    orchestrated,
    peer,
    served,
    status,
)
from guide import wait_for

SECRET = re.compile(r"passw|passphrase|secret|key|token|cookie|community|credential", re.IGNORECASE)

OFTEN = "properties: {dc-deadtime: 2s}"
WRONG = "not that word"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("fencing", LAB_BMC="yes") as lab:
        yield lab


@pytest.fixture(scope="module")
def site(lab):
    return lab.on("master", "cat", "/srv/pillar/cmha.sls")


def declare_fencing(lab, site, password, **more):
    site = fencing.declared(
        settings.from_environment(lab.environment), site, password=password, **more
    )
    # a device that fails is noticed by its monitor, and nobody wants to wait for a minute
    often = ", ".join(
        f"fence-{host}: {{operations: {{monitor: {{interval: 5s}}}}}}" for host in CMS
    )
    assert OFTEN in site
    lab.write_pillar(site.replace(OFTEN, f"{OFTEN}\n    primitives: {{{often}}}"), CMS)


def properties(lab, host="cms1"):
    return {
        name: lab.on(host, "crm_attribute", "--query", "--quiet", "--name", name, check=False)
        for name in ("stonith-enabled", "no-quorum-policy")
    }


GUIDES = {"stonith-enabled": "false", "no-quorum-policy": "ignore"}


def test_without_fencing_everybody_is_told(lab, site):
    done = orchestrated(lab)
    assert any("two active servers" in line for line in done.warnings)
    assert properties(lab) == GUIDES
    assert status(lab)[1]["twice"] == CMS
    assert f"if the network between cms1 and cms2 is cut, {SERVER} runs on both" in shown(lab)


def shown(lab):
    return lab.shown("cmha.status", "pair=cms")[0]


def test_a_device_of_somebodys_is_tried_before_fencing_is_turned_on(lab, site):
    """Pillar has none, and only says that there shall be fencing."""
    device = (
        "crm configure primitive by-hand stonith:fence_ipmilan params ip=198.51.100.250 lanplus=1"
    )
    for host in CMS:
        lab.on(host, "apt-get", "-qq", "install", "fence-agents", "ipmitool")
    lab.on("cms1", "sh", "-c", f"{device} username=x pcmk_host_list=cms2")
    lab.write_pillar(site.replace(OFTEN, f"{OFTEN[:-1]}, stonith-enabled: true}}"), CMS)
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
    assert properties(lab) == GUIDES
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert "by-hand (stonith:fence_ipmilan) doesn't work from cms1: " in done.printed
    assert properties(lab) == GUIDES
    lab.on("cms1", "crm", "--force", "configure", "delete", "by-hand")
    lab.write_pillar(site, CMS)


def test_an_agent_that_is_not_there_is_one_line(lab, site):
    for host in CMS:
        lab.on(host, "apt-get", "-qq", "remove", "fence-agents")
    declare_fencing(lab, site, PASSWORD, packages="[]")
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert "there is no fence_ipmilan; name its package in cmha:fencing:packages" in done.printed
    assert properties(lab) == GUIDES


def test_a_wrong_password_is_one_line_and_nothing_is_configured(lab, site):
    declare_fencing(lab, site, WRONG)
    before = lab.cib("cms1")
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    for device, host in (("fence-cms1", "cms2"), ("fence-cms2", "cms1")):
        assert f"{device} (stonith:fence_ipmilan) doesn't work from {host}: " in done.printed
    assert WRONG not in done.printed
    assert configuration(lab.cib("cms1")) == configuration(before)


def test_highstate_leaves_new_devices_to_the_orchestration(lab, site):
    declare_fencing(lab, site, PASSWORD)
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
        (waits,) = (
            each for name, each in states.items() if "cluster waits for the orchestration" in name
        )
        assert "both hosts first have to test fence-cms1 and fence-cms2" in waits["comment"]
    assert properties(lab) == GUIDES


def test_the_orchestration_turns_fencing_on(lab, site):
    with lab.client() as seen:
        done = orchestrated(lab)
    assert seen["missed"] == []
    assert "see that cms1 and cms2 can fence each other" in done.printed
    assert properties(lab) == {"stonith-enabled": "true", "no-quorum-policy": "stop"}
    assert not [line for line in done.warnings if "two active servers" in line]
    assert orchestrated(lab).changed == {}
    for states in lab.state(CMS).values():
        assert not any(each["changes"] for each in states.values()), states
    it_is_good(lab)
    report = status(lab)[1]
    assert (report["twice"], report["fencing"]["on"], report["fencing"]["last"]) == ([], True, {})
    assert report["fencing"]["devices"] == {"fence-cms1": ["cms2"], "fence-cms2": ["cms1"]}


PASSWORDS = ("sh", "-c", "cd /etc/cmha/fencing && sha256sum *")


def test_a_password_that_somebody_changed_on_a_host_is_put_right(lab):
    before = lab.on("cms1", *PASSWORDS)
    lab.on("cms1", "sh", "-c", "echo exit 1 >>/etc/cmha/fencing/fence-cms2")
    assert "cmha passwords of fence devices" in str(orchestrated(lab).changed)
    assert lab.on("cms1", *PASSWORDS) == before
    it_is_good(lab)


def test_a_device_that_is_changed_to_a_wrong_one_leaves_the_pair_as_it_was(lab, site):
    before = configuration(lab.cib("cms1")), lab.on("cms1", *PASSWORDS)
    declare_fencing(lab, site, WRONG)
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert WRONG not in done.printed
    assert (configuration(lab.cib("cms1")), lab.on("cms1", *PASSWORDS)) == before
    declare_fencing(lab, site, PASSWORD)
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


def test_highstate_declares_no_level_by_which_a_host_could_not_be_fenced(lab):
    site, before = lab.on("master", "cat", "/srv/pillar/cmha.sls"), configuration(lab.cib("cms1"))
    level = "fencing_levels: {all: {target-pattern: cms, index: 1, devices: [fence-cms2]}}"
    lab.write_pillar(site.replace(OFTEN, f"{OFTEN}\n    {level}"), CMS)
    for states in lab.state(CMS).values():
        waits = states["cmha cluster waits for the orchestration"]
        assert "pillar changes fencing_levels:all, on which fencing depends" in waits["comment"]
    assert "no level fences cms1" in lab.orchestrate().printed
    assert configuration(lab.cib("cms1")) == before
    lab.write_pillar(site, CMS)


@pytest.mark.parametrize("agent", recipes.fencing())
def test_the_agents_know_what_the_recipes_say(lab, agent):
    known = lab.salt(["cms1"], "crm_agents.parameters", f"stonith:{agent}")["cms1"]
    assert recipes.parameters(recipes.fencing()[agent]) - set(known) == set()


def test_each_secret_in_the_metadata_of_the_agents_is_hidden(lab, pure):
    listed = yaml.safe_load((HERE.parent / "secret-parameters.yaml").read_text())
    each_one = 'for agent in /usr/sbin/fence_*; do timeout 9 "$agent" -o metadata </dev/null; done'
    metadata = lab.on("cms1", "sh", "-c", each_one, check=False)
    parameters = re.findall(r'<parameter name="(\w+)"(.*?)</parameter>', metadata, re.DOTALL)
    speak_of_one = {name for name, text in parameters if SECRET.search(name + text)}
    assert speak_of_one >= set(listed["fence-agents"])
    shown = {name for name in speak_of_one if pure("pacemaker.values").masked("x", name) == "x"}
    assert {name for name in shown if not name.endswith("_script")} <= set(listed["harmless"])


def test_nobody_can_read_the_password(lab):
    nobody_can_read(lab, PASSWORD)


def boots(lab, host):
    return hosts.boots(settings.from_environment(lab.environment), host)


def test_a_person_has_the_active_host_fenced(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    code, data = lab.runner("cmha.fence", victim)
    assert (code, data["error"], data["done"]) == (0, None, [])
    assert boots(lab, victim) == before
    code, data = lab.runner("cmha.fence", victim, "confirm=True")
    assert (code, data["error"]) == (0, None)
    fenced, follows = data["done"]
    assert fenced.startswith(f"{victim} was fenced in ")
    assert f"{victim}" in fenced.partition(": ")[2]
    assert follows == f"{SERVER} runs on {peer(victim)}"
    never_twice(lab)
    was_fenced(lab, victim)
    back(lab, victim)
    assert boots(lab, victim) == before + 1


def was_fenced(lab, host):
    """Status and rejoin know it, and by whom."""
    last = status(lab)[1]["fencing"]["last"]
    assert {name: (each["status"], each["by"]) for name, each in last.items()} == {
        host: ("success", peer(host))
    }
    line = lab.runner("cmha.rejoin", host)[1]["fenced"]
    assert line.startswith(f"{host} was fenced (reboot) at 20")
    assert f" by {peer(host)}, as stonith_admin" in line


def never_twice(lab):
    """No two servers at any recorded instant."""
    lab.run("activity.py")


def test_a_cut_network_leaves_one_server(lab):
    before = {host: boots(lab, host) for host in CMS}
    cut = active_node(lab)
    lab.run("cut", cut)
    wait_until_fenced(lab, before)
    (fenced,) = (host for host in CMS if boots(lab, host) > before[host])
    survivor = peer(fenced)
    served(lab, survivor)
    never_twice(lab)
    lab.run("heal", cut)
    lab.wait_for_minions(survivor)
    assert "; why: " in lab.runner("cmha.rejoin", fenced)[1]["fenced"]
    # nothing starts its cluster again: no fencing loop
    assert lab.code(fenced, "pidof", "corosync") != 0
    back(lab, fenced)
    assert {host: boots(lab, host) - before[host] for host in CMS} == {fenced: 1, survivor: 0}


def test_a_host_that_could_not_be_fenced_is_tried_again(lab):
    """Pacemaker gives up after ten attempts, and by itself looks again a quarter of an hour later."""
    victim = active_node(lab)
    times = "$(grep -c 'Too many failures' /var/log/pacemaker/pacemaker.log)"
    before = lab.on(peer(victim), "sh", "-c", f"echo {times}").strip()
    lab.on(peer(victim), "ip", "link", "set", "dev", "eth1", "down")
    lab.run("crash", victim)
    wait_for(lab, peer(victim), f"test {times} -gt {before}")
    lab.on(peer(victim), "ip", "link", "set", "dev", "eth1", "up")
    served(lab, peer(victim))
    never_twice(lab)
    # its monitor has failed meanwhile; by itself Pacemaker would try it again in a quarter of an hour
    lab.on(peer(victim), "crm_resource", "--cleanup", "--resource", f"fence-{victim}")
    back(lab, victim)


def test_with_a_priority_the_active_host_survives_a_cut(lab):
    """As the documentation has it: without it cms1 would, wherever the service is."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    site = site.replace(OFTEN, f"{OFTEN[:-1]}, priority-fencing-delay: 10s}}")
    lab.write_pillar(
        site.replace("primitives: {", f"primitives: {{{SERVER}: {{meta: {{priority: 10}}}}, ", 1),
        CMS,
    )
    orchestrated(lab)
    if active_node(lab) == "cms1":
        assert lab.runner("cmha.failover", "cms")[0] == 0
    before = {host: boots(lab, host) for host in CMS}
    lab.run("cut", "cms2")
    wait_until_fenced(lab, before)
    lab.run("heal", "cms2")
    lab.wait_for_minions("cms2")
    assert {host: boots(lab, host) - before[host] for host in CMS} == {"cms1": 1, "cms2": 0}
    served(lab, "cms2")
    never_twice(lab)
    back(lab, "cms1")


def wait_until_fenced(lab, before):
    """One of the hosts that have booted so often."""
    waiting.wait_until(
        lambda: any(boots(lab, host) > number for host, number in before.items()),
        120,
        lambda: "nobody was fenced",
    )


def test_a_crashed_host_is_fenced_before_the_service_starts_elsewhere(lab):
    victim = active_node(lab)
    lab.run("crash", victim)
    served(lab, peer(victim))
    said = lab.on(peer(victim), "stonith_admin", "--history", victim)
    assert "reboot" in said
    never_twice(lab)
    back(lab, victim)


def test_a_drill_by_fencing(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    code, data = lab.runner("cmha.failover", "cms", "drill=fence")
    assert (code, data["error"], data["host"]) == (0, None, victim)
    assert active_node(lab) == peer(victim)
    never_twice(lab)
    back(lab, victim)
    assert boots(lab, victim) == before + 1


def test_a_host_whose_cluster_hangs_is_fenced(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    lab.on(victim, "sh", "-c", "kill -STOP $(pidof corosync)")
    wait_until_fenced(lab, {victim: before})
    served(lab, peer(victim))
    never_twice(lab)
    back(lab, victim)


def test_status_says_when_nobody_could_fence(lab):
    active = active_node(lab)
    lab.on(peer(active), "ip", "link", "set", "dev", "eth1", "down")
    running = f"crm_resource --quiet --locate --resource fence-{active} 2>/dev/null | grep -q ."
    for condition in (
        "true",
        f"! {running}",
    ):  # before Pacemaker's monitor has noticed, and afterwards
        wait_for(lab, peer(active), condition)
        # the fencer goes on listing it
        assert f"fence-{active}" in lab.on(peer(active), "stonith_admin", "--list", active)
        code, report = status(lab)
        assert code == 1
        assert report["survival"][active]["takes_over"] is None
        (why,) = report["survival"][active]["why"]
        assert why.startswith(f"no fence device that answers can fence {active}: fence-{active}: ")
    code, data = lab.runner("cmha.fence", active, "confirm=True")
    assert (code, data["done"]) == (1, [])
    assert data["error"].startswith("refused, nothing was fenced: nobody would take")
    lab.on(peer(active), "ip", "link", "set", "dev", "eth1", "up")
    lab.on(peer(active), "crm_resource", "--cleanup", "--resource", f"fence-{active}")
    wait_for(lab, peer(active), running)
    at_rest(lab, peer(active))
    it_is_good(lab)


def test_status_says_what_only_the_fencer_knows(lab):
    """As Pacemaker 2.0.5 can leave it, when a device was renamed."""
    lab.on("cms1", "stonith_admin", "--register", "fence-old", "--agent", "fence_ipmilan",
           "--option", "pcmk_host_list=cms2", "--option", "ip=198.51.100.112")  # fmt: skip
    (line,) = (each for each in status(lab)[1]["problems"] if "fence-old" in each)
    assert line.startswith("cms1: Pacemaker would fence with fence-old from here")
    lab.on("cms1", *line.rpartition("on this host: ")[2].partition(" (")[0].split())
    it_is_good(lab)


def test_status_says_when_the_active_host_could_not_fence_the_other(lab):
    active = active_node(lab)
    lab.on(active, "ip", "link", "set", "dev", "eth1", "down")
    code, report = status(lab)
    done = lab.orchestrate()
    lab.on(active, "ip", "link", "set", "dev", "eth1", "up")
    said = (
        f"{active}: no fence device that answers can fence {peer(active)}: fence-{peer(active)}: "
    )
    assert code == 1
    assert report["survival"][active]["takes_over"] == peer(active)
    assert any(line.startswith(said) for line in report["problems"])
    # nothing differs, and what was there works; that it doesn't now is a warning
    assert done.failed == []
    (warnings,) = (step["warnings"] for step in done.steps.values() if step.get("warnings"))
    assert any(line.startswith(said) for line in warnings)
    lab.on(active, "crm_resource", "--cleanup", "--resource", f"fence-{peer(active)}")
    at_rest(lab, active)
    it_is_good(lab)


def test_a_host_that_was_fenced_has_had_no_clean_shutdown(lab):
    """Else a cut that lasts would let both fence each other in turn."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(
        site.replace("site: lab", "site: lab\n  start_on_boot: after_clean_shutdown"), CMS
    )
    orchestrated(lab)
    victim = active_node(lab)
    assert lab.runner("cmha.fence", victim, "confirm=True")[0] == 0
    lab.run("boot", victim)
    wait_for(lab, victim, "systemctl is-system-running --wait | grep -Eq 'running|degraded'")
    assert lab.code(victim, "pidof", "corosync") != 0
    back(lab, victim)


def test_a_host_that_is_alone_after_both_had_no_power(lab):
    """Corosync waits for the other, so Pacemaker has no quorum, fences nobody, and starts nothing."""
    for host in CMS:
        lab.run("crash", host)
    lab.run("boot", "cms1")
    wait_for(lab, "cms1", "systemctl is-system-running --wait | grep -Eq 'running|degraded'")
    lab.wait_for_minions("cms1")
    lab.on("cms1", "systemctl", "start", "pacemaker")
    # without a limit it waits for ever for the answer to a question that no DC has got
    wait_for(lab, "cms1", "timeout 2 crmadmin --dc_lookup | grep -q cms1")
    wait_for(lab, "cms1", "crmadmin --status=cms1 2>&1 | grep -q S_IDLE")
    _, seen = status(lab)
    assert (seen["quorum"], seen["service"]["nodes"]) == (False, [])
    assert "cmha.fence node=cms2 is_off=True" in " ".join(seen["problems"])
    code, data = lab.runner("cmha.fence", "cms2", "is_off=True", "confirm=True")
    assert (code, data["error"]) == (0, None)
    served(lab, "cms1")
    back(lab, "cms2")


def delay(lab):
    """That of the first node's device."""
    asked = ("--resource", "fence-cms1", "--get-parameter", "pcmk_delay_base")
    return lab.on("cms1", "crm_resource", *asked).strip()


def test_with_a_quorum_device_that_decides_who_is_fenced(lab):
    """And nobody has to wait, so that the other is quicker."""
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace(WITHOUT_DEVICE, WITH_DEVICE, 1), CMS)
    orchestrated(lab)
    assert delay(lab) == "0s"
    for cut in (active_node(lab), peer(active_node(lab))):
        before = {host: boots(lab, host) for host in CMS}
        lab.run("cut", cut)
        wait_until_fenced(lab, before)
        lab.run("heal", cut)
        back(lab, cut)
        assert {host: boots(lab, host) - before[host] for host in CMS} == {cut: 1, peer(cut): 0}
        never_twice(lab)


def test_without_the_device_one_of_them_waits_whatever_else_goes_wrong(lab):
    """Else a cut network would end both."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls").replace(WITH_DEVICE, DEVICE_REMOVED)
    lab.write_pillar(site.replace(PASSWORD, WRONG), CMS)
    done = lab.orchestrate()
    assert [name for name in done.failed if "can fence each other" in name] == done.failed != []
    assert "2Node" in lab.on("cms1", "corosync-quorumtool", "-s")
    assert delay(lab) == "4s"
    lab.write_pillar(site, CMS)
    orchestrated(lab)
    it_is_good(lab)


def test_a_fencing_by_a_wrong_clock_does_not_hide_the_way_out_of_the_next_crash(lab):
    """Pacemaker orders what it remembers by the time of day."""
    lab.on("cms1", *clock.INSTALL)
    lab.run("reboot", "cms1")
    # after a clean shutdown it starts its cluster by itself, as pillar says by now
    for host in CMS:
        wait_for(lab, host, "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    at_rest(lab, "cms1")
    it_is_good(lab)
    lab.on("cms1", *clock.off_by(clock.DAY))
    assert lab.runner("cmha.fence", "cms2", "confirm=True")[0] == 0
    lab.on("cms1", *clock.off_by(0))
    back(lab, "cms2")
    lab.on("cms1", "ip", "link", "set", "dev", "eth1", "down")
    lab.run("crash", "cms2")
    wait_for(lab, "cms1", "journalctl --boot --unit=pacemaker | grep -q 'Too many failures'")
    assert any(line.endswith("cmha.fence node=cms2 is_off=True") for line in faults(lab))
