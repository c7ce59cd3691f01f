"""Requests pile up at a fence device whose BMC is silent, as they do while Pacemaker tries to fence a host
that has no power."""

import time
from xml.etree import ElementTree

import pytest
import whole_site
from day_two import active_node, at_rest, orchestrate, peer, pillar
from fenced_pair import boots
from guide import wait_for
from labs import CMS
from recovering import dead_bmcs, server_pid

pytestmark = pytest.mark.lab

# Pacemaker's default timeout of an operation, and its cluster-delay
USUAL_PATIENCE = 20 + 60

STOPS = "//primitive[@class='stonith']//op[@name='stop']"
TIMEOUT_IN_PILLAR = """cluster_name: cmf
      pacemaker:
        primitives:
          fence-cms1: {operations: {stop: {timeout: 300s}}}
          fence-cms2: {operations: {stop: {timeout: 300s}}}"""


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("queue") as lab:
        yield lab


def devices(lab):
    """Each element of the fence devices, with its settings."""
    resources = ElementTree.fromstring(lab.on("cms1", "cibadmin", "--query", "--scope=resources"))
    return sorted(
        sorted(element.attrib.items())
        for device in resources.findall("primitive[@class='stonith']")
        for element in device.iter()
    )


def last_starts(lab):
    """Pacemaker's number for the last start of each resource that runs."""
    status = ElementTree.fromstring(lab.on("cms1", "cibadmin", "--query", "--scope=status"))
    starts = status.findall(".//lrm_rsc_op[@operation='start']")
    assert starts
    return {(each.get("on_node"), each.get("id")): each.get("call-id") for each in starts}


def by_highstate(lab):
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states


def by_orchestration(lab):
    done = orchestrate(lab)
    assert done.code == 0, done.printed


def by_pillar(lab):
    with pillar(lab, "cluster_name: cmf", TIMEOUT_IN_PILLAR):
        by_orchestration(lab)


@pytest.mark.parametrize("apply", [by_highstate, by_orchestration, by_pillar])
def test_an_existing_device_gets_the_timeout_and_nothing_restarts(lab, apply):
    new, starts = devices(lab), last_starts(lab)
    lab.on("cms1", "cibadmin", "--delete-all", "--force", "--xpath", STOPS)
    assert len(devices(lab)) == len(new) - 2
    apply(lab)
    at_rest(lab, "cms1")
    assert (devices(lab), last_starts(lab)) == (new, starts)


def test_a_device_that_is_slow_to_stop_gets_no_healthy_host_fenced(lab):
    active = active_node(lab)
    standby, device = peer(active), f"fence-{peer(active)}"
    before = boots(lab, active), server_pid(lab, active)
    # the device's next monitor is a minute away then, and comes last in the queue
    lab.on(active, "crm_resource", "--restart", "--resource", device)
    at_rest(lab, active)
    with dead_bmcs(lab, standby):
        for _ in range(4):
            lab.on(active, "systemd-run", "stonith_admin", "--query", device, "--timeout=60")
        # the agent needs 20 s for each failure, and each query has two
        failures = "journalctl -b -t fence_ipmilan | grep -c 'timed out'"
        wait_for(lab, active, f"[ $({failures}) -ge 4 ]", 180)
        began = time.monotonic()
        lab.on(active, "crm_resource", "--fail", "--resource", device, "--node", active)
        outcome = f"{device}.*(Stopped|Starting)|UNCLEAN|OFFLINE"
        wait_for(lab, standby, f"crm_mon -1 --inactive | grep -Eq '{outcome}'", 300)
        assert time.monotonic() - began > USUAL_PATIENCE
    assert "Online: [ cms1 cms2 ]" in lab.on(standby, "crm_mon", "-1")
    assert (boots(lab, active), server_pid(lab, active)) == before
