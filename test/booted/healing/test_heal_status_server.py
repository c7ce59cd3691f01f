"""Cloudera Manager 7, where `cm status_server` below the supervisor holds the agent's port."""

import time

import healing
import pytest
from cmhalab import site
from day_two import AGENT
from guide import wait_for
from healing import begin, holding_still, last_entry
from labs import MGMT
from mgmt_hosts import move_and_check, processes

pytestmark = pytest.mark.lab

STATUS_SERVER = "^[^ ]*python[^ ]* .*/cm status_server"
ANSWERS = "curl -s -m 1 -o /dev/null http://mgmt.example.com:9000/"


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        lab.run("install-cm", "7", "status_server=yes", *MGMT)
        site.restart(lab.touched(), MGMT)
        yield lab
        lab.run("activity.py")


def test_a_status_server_that_hangs_is_restarted_and_the_agent_and_its_roles_go_on(lab):
    here, _ = begin(lab, "mgmt")
    assert lab.faults("pair=mgmt") == []
    began, (before,) = time.monotonic(), processes(lab, here, STATUS_SERVER)
    with holding_still(lab, "mgmt"):
        lab.on(here, "kill", "-STOP", before.split()[0])
        wait_for(lab, here, ANSWERS)
    (after,) = processes(lab, here, STATUS_SERVER)
    assert after != before
    services = [each.service for each in lab.active(began) if each.host in MGMT]
    assert sorted(services) == ["cloudera-mgmt-eventserver", "cloudera-mgmt-hostmonitor", AGENT]
    assert "has stopped answering" in last_entry(lab, "mgmt", "restart")["cause"]


def test_the_status_server_moves_with_the_agent(lab):
    _, there = begin(lab, "mgmt")
    move_and_check(lab)
    assert len(processes(lab, there, STATUS_SERVER)) == 1
