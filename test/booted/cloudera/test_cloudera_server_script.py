"""What the resource agent and status notice of a server of Cloudera Manager 5 under systemd, whose init
script names no pid file. The tests tell one story, in their order."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from cms_hosts import JAVA, LSB, OCF, agents, changes, clean_up, codes, fail_over, kill, settings
from day_two import (
    SERVER,
    active_node,
    cms_alone,
    it_is_good,
    orchestrated,
    peer,
    pillar,
    served,
)
from guide import wait_for
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("server5", LAB_CM="5 status=ubuntu") as lab:
        orchestrated(lab)
        yield lab


def test_a_new_pair_starts_a_dead_server_again(lab):
    assert agents(lab) == {OCF}
    here = active_node(lab)
    kill(lab, here)
    wait_for(lab, here, f"crm_failcount --query --resource {SERVER} | grep -q value=1")
    served(lab, here)
    clean_up(lab)
    it_is_good(lab)


def test_a_script_that_calls_a_live_server_stopped(lab):
    lab.run("install-cm", "5", "status=redhat", *CMS)
    here = fail_over(lab)["to"]
    assert lab.code(here, f"/etc/init.d/{SERVER}", "status") == 3
    assert lab.code(peer(here), "pgrep", "-f", JAVA) == 1
    it_is_good(lab)
    lab.run("install-cm", "5", "status=ubuntu", *CMS)


def test_a_pair_keeps_its_agent_and_status_says_what_that_misses(lab):
    with pillar(lab, "cluster_name: cmf", cms_alone(f"resource: {LSB}")):
        orchestrated(lab)
    began = time.monotonic()
    assert changes(orchestrated(lab)) == []
    assert (agents(lab), len(lab.active(began))) == ({LSB}, 1)
    assert codes(lab) == ["resource-agent-blind"]


def test_a_new_host_takes_the_agent_of_a_stopped_pair(lab):
    for host in CMS:
        lab.on(host, "systemctl", "stop", "pacemaker", "corosync")
    lab.run("reset", "cms2")
    orchestrated(lab)
    assert agents(lab) == {LSB}
    assert changes(orchestrated(lab)) == []


def test_status_sees_the_dead_server_that_the_script_hides(lab):
    here = active_node(lab)
    kill(lab, here)
    assert lab.code(here, f"/etc/init.d/{SERVER}", "status") == 0
    assert codes(lab)[0] == "service-dead"


def test_a_start_of_two_minutes_is_no_alert(lab):
    there, notes = peer(active_node(lab)), []
    with settings(lab, [there], "START_DELAY=120"), ThreadPoolExecutor() as pool:
        move = pool.submit(fail_over, lab)
        while not move.done():
            silent = json.loads(lab.on(there, "cat", "/run/cmha-watch")).get("silent")
            notes += [(time.monotonic() - silent["since"], silent["told"])] if silent else []
            time.sleep(2)
    assert move.result()["to"] == there
    # the beacon looks every 20 s, and would tell of a server that hangs after 60 s
    assert max(notes)[0] > 85
    assert not any(told for _, told in notes)
