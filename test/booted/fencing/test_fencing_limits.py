"""Where fencing can't decide by itself: a lost BMC, no quorum, a quorum device, a wrong clock. The tests
tell one story, in their order."""

import clock
import pytest
from cmhalab.settings import BMC_PASSWORD as PASSWORD
from day_two import (
    DEVICE_REMOVED,
    SERVER,
    WITH_DEVICE,
    WITHOUT_DEVICE,
    active_node,
    at_rest,
    back,
    faults,
    it_is_good,
    orchestrated,
    peer,
    served,
    status,
)
from fenced_pair import WRONG, boots, fenced_pair, never_twice, wait_until_fenced
from guide import wait_for
from labs import CMS


@pytest.fixture(scope="module")
def lab(ready):
    with fenced_pair("limits") as lab:
        yield lab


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
        assert why.startswith(f"no responding fence device can fence {active}: fence-{active}: ")
    code, data = lab.runner("cmha.fence", active, "confirm=True")
    assert (code, data["done"]) == (1, [])
    assert data["error"].startswith(f"refused, nothing was fenced: {SERVER} would not fail over: ")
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
    assert line.startswith("cms1: the fence device fence-old is no longer in the CIB")
    lab.on("cms1", *line.rpartition("on this host: ")[2].partition(" (")[0].split())
    it_is_good(lab)


def test_status_says_when_the_active_host_could_not_fence_the_other(lab):
    active = active_node(lab)
    lab.on(active, "ip", "link", "set", "dev", "eth1", "down")
    code, report = status(lab)
    done = lab.orchestrate()
    lab.on(active, "ip", "link", "set", "dev", "eth1", "up")
    said = f"{active}: no responding fence device can fence {peer(active)}: fence-{peer(active)}: "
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
    assert "cmha.recover site=lab confirm=True" in " ".join(seen["problems"])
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
