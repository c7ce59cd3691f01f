"""One short case each of what has long stories elsewhere, so that every change meets it. The tests tell one
story, in their order."""

import pytest
from cmhalab.shared_disk import IN_HOSTS as DISK
from day_two import (
    INSTALL_VERSION,
    PAGE,
    SERVER,
    WITH_DEVICE,
    WITHOUT_DEVICE,
    acted,
    active_node,
    back,
    cms_alone,
    corosyncs,
    it_is_good,
    orchestrated,
    peer,
    pillar,
    rejoined,
    served,
    status,
    wait_until_fencing_has_failed,
)
from labs import CMS, booted_pair, by_id

pytestmark = pytest.mark.lab

DONE = (0, [])


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("short", LAB_CM="7", LAB_DISK="yes") as lab:
        yield lab


def change_pillar(lab, old, new):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    assert old in site
    lab.write_pillar(site.replace(old, new, 1), CMS)


def test_a_new_cluster_starts_with_a_short_wait_for_a_dc_and_keeps_none(lab):
    change_pillar(lab, ", dc-deadtime: 2s}", "}")
    step = orchestrated(lab).steps["lab cms: configure the cluster cmf on cms1"]
    changes = by_id(step["changes"]["ret"]["cms1"])["cmha cluster"]["changes"]
    assert changes["properties:dc-deadtime"] == {"old": "2s", "new": None}
    assert "dc-deadtime" not in lab.cib("cms2")


def test_a_pause_that_stops_and_its_resume(lab):
    here = active_node(lab)
    assert acted(lab, "pause", "cms", "stop=True")[:2] == DONE
    assert lab.code(here, "sh", "-c", PAGE) != 0
    assert acted(lab, "failover", "cms")[:2] == (1, ["paused"])
    assert acted(lab, "resume", "cms")[:2] == DONE
    it_is_good(lab)


def test_nothing_moves_to_a_newer_server(lab):
    here = active_node(lab)
    lab.on(here, "sh", "-ec", INSTALL_VERSION, "-", "7.11.3")
    lab.on(peer(here), "sh", "-ec", INSTALL_VERSION, "-", "7.13.1")
    assert status(lab)[1]["health"] == "poor"
    for command in (("failover", "cms"), ("leave", here)):
        assert acted(lab, *command)[:2] == (1, ["cloudera-version-mismatch"])
    assert active_node(lab) == here
    lab.on(peer(here), "sh", "-ec", INSTALL_VERSION, "-", "7.11.3")
    it_is_good(lab)


def test_a_plain_transport_and_swapped_nodeids_change_nothing(lab):
    def running():
        return corosyncs(lab), [lab.on(host, "cat", "/etc/corosync/corosync.conf") for host in CMS]

    before = running()
    with (
        pillar(lab, "cluster_name: cmf", cms_alone("corosync: {totem: {transport: udpu}}")),
        pillar(lab, "cms1: {nodeid: 1", "cms1: {nodeid: 2"),
        pillar(lab, "cms2: {nodeid: 2", "cms2: {nodeid: 1"),
    ):
        done, states = lab.orchestrate(), lab.state(CMS)
    assert done.code == 1
    for said in (done.printed, *map(str, states.values())):
        assert "turn encryption off" in said
        assert "nodes:cms1:nodeid 1 -> 2" in said
    assert running() == before


def test_without_fencing_the_standby_waits_for_a_person(lab):
    change_pillar(lab, "stonith-enabled: false", "")
    orchestrated(lab)
    victim = active_node(lab)
    lab.run("crash", victim)
    wait_until_fencing_has_failed(lab, victim)
    assert lab.code(peer(victim), "sh", "-c", PAGE) != 0
    assert acted(lab, "recover", f"is_off={victim}")[0] == 0
    served(lab, peer(victim))
    rejoined(lab, victim)


def test_sbd_fences_the_active_host(lab):
    sbd = f"fencing: {{sbd: {{SBD_DEVICE: {DISK}}}}}"
    change_pillar(lab, "site: lab", f"{sbd}\n  site: lab")
    orchestrated(lab)
    victim = active_node(lab)
    code, codes, data = acted(lab, "fence", victim)
    assert ((code, codes), data["done"][-1]) == (DONE, f"{SERVER} runs on {peer(victim)}")
    back(lab, victim)


def test_a_quorum_device_is_refused_beside_a_disk_whose_watchdog_is_too_quick(lab):
    """Five seconds without the disk would reset both hosts."""
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    change_pillar(lab, WITHOUT_DEVICE, WITH_DEVICE)
    before = corosyncs(lab)
    done = lab.orchestrate()
    assert (done.code, corosyncs(lab)) == (1, before)
    assert "Change a disk's times" in done.printed
