"""Fencing by SBD without a disk: a host that has lost its quorum ends itself, and the other one waits for
that. Pillar names no watchdog here; SBD does it itself, as it does beside one. The tests tell one story."""

import re

import pytest
from cmhalab.fencing import without_guide
from cmhalab.shared_disk import IN_HOSTS as DISK
from day_two import DEVICE_REMOVED, PAGE, active_node, back, it_is_good, orchestrated, peer, status
from fenced_pair import boots
from guide import wait_for
from labs import CMS, booted_pair
from wording import has_facts

DEVICE = """cluster_name: cmf
      qnetd: master
      corosync: {quorum: {device: {model: net, votes: 1, sync_timeout: 10000,
        net: {host: 192.0.2.2, algorithm: ffsplit}}}}
      fencing: {sbd: {SBD_WATCHDOG_DEV: /dev/null}}"""


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("watchdog", LAB_DISK="yes") as lab:
        lab.on("master", "systemctl", "start", "salt-minion")
        lab.wait_for_minions("master")
        yield lab


def test_a_running_pair_gets_a_device_and_watchdogs_at_once(lab):
    orchestrated(lab)
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(without_guide(site).replace("cluster_name: cmf", DEVICE, 1), [*CMS, "master"])
    with lab.client() as seen:
        orchestrated(lab)
    assert (seen["asked"] > 20, seen["missed"]) == (True, [])
    assert [lab.library(host, "cmha_sbd.running") for host in CMS] == [True, True]
    assert orchestrated(lab).changed == {}
    it_is_good(lab)
    assert status(lab)[1]["twice"] == []


@pytest.mark.parametrize(("seconds", "wait"), [(35, "70s"), (15, "35s")])
def test_watchdogs_get_another_time_while_the_service_runs(lab, seconds, wait):
    """Pacemaker ends itself where SBD's time isn't shorter than its own."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    timed = re.sub(r"/dev/null(, \w+: \d+)?", f"/dev/null, SBD_WATCHDOG_TIMEOUT: {seconds}", site)
    lab.write_pillar(timed, [*CMS, "master"])
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
        assert not any(each["changes"] for each in states.values()), states
    with lab.client() as seen:
        orchestrated(lab)
    assert (seen["asked"] > 20, seen["missed"]) == (True, [])
    assert orchestrated(lab).changed == {}
    it_is_good(lab)
    waits = ("crm_attribute", "--query", "--quiet", "--name", "stonith-watchdog-timeout")
    assert lab.on("cms2", *waits) == wait


def test_a_host_that_is_cut_off_ends_itself(lab):
    cut = active_node(lab)
    booted = boots(lab, cut)
    lab.run("cut", cut)
    wait_for(lab, peer(cut), PAGE, 180)
    lab.run("activity.py")  # never two at once
    assert boots(lab, cut) > booted
    lab.run("heal", cut)
    wait_for(lab, peer(cut), "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'", 180)
    back(lab, cut)


def test_a_crashed_host_is_taken_for_dead_when_its_watchdog_had_its_time(lab):
    victim = active_node(lab)
    lab.run("crash", victim)
    wait_for(lab, peer(victim), PAGE, 180)
    lab.run("activity.py")
    back(lab, victim)


def test_sbd_gets_a_disk_and_loses_it_again(lab):
    """In between, the cluster fences in a way by which SBD ends nobody: it stays in maintenance mode."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    with_disk = f"sbd: {{SBD_DEVICE: {DISK}, SBD_WATCHDOG_DEV: /dev/null}}"
    absent = "\n      pacemaker: {absent: {primitives: [fence-cms1, fence-cms2]}}"

    def declare(text):
        lab.write_pillar(re.sub(r"fencing: .*", text, site), [*CMS, "master"])

    with lab.client() as seen:
        declare(f"fencing: {{{with_disk}, params: {{pcmk_reboot_timeout: 8s}}}}")
        done = lab.orchestrate()
        assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
        assert has_facts(
            done.printed,
            "in the cluster's current configuration: … disk … stonith-watchdog-timeout: 0",
        )
        assert lab.salt(["cms1"], "cmha_maintenance.status")["cms1"]["on"]
        for text in (f"fencing: {{{with_disk}}}", rf"\g<0>{absent}"):
            declare(text)
            orchestrated(lab)
            it_is_good(lab)
    assert seen["missed"] == []
    lab.write_pillar(site, [*CMS, "master"])


def test_sbd_without_a_disk_goes_with_its_quorum_device(lab):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    off = "pacemaker: {properties: {stonith-enabled: false}}"
    with_device = re.sub(r"fencing: .*", off, site)
    without = re.sub(r"cluster_name: cmf.*ffsplit}+", DEVICE_REMOVED, with_device, flags=re.DOTALL)
    lab.write_pillar(without, [*CMS, "master"])
    with lab.client() as seen:
        orchestrated(lab)
    assert seen["missed"] == []
    assert [lab.library(host, "cmha_sbd.running") for host in CMS] == [False, False]
    it_is_good(lab)
