"""Faults that leave the host alive, on a whole site with fencing. Nobody types."""

import time

import healing
import live_faults as faults
import pytest
import whole_site
from cmhalab import hosts as hosts_of
from day_two import AGENT, SERVER, rejoined, status
from guide import wait_for
from healing import begin, finds, holding_still, is_started_on, last_entry, says
from labs import MGMT
from live_faults import Fault, during

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


def both_starts_have_failed(lab, host):
    failed = "cibadmin --query | grep -c 'fail-count-cloudera.*start_0. value=.INFINITY'"
    wait_for(lab, host, f"[ $({failed}) = 2 ]", 400)


def test_a_store_that_turns_read_only_and_then_a_fault_of_the_other_host(lab):
    here, there = begin(lab, "mgmt")
    with during(lab, faults.READ_ONLY_STORE, here):
        is_started_on(lab, "mgmt", there)
    assert (
        f"{here} couldn't write to {faults.STORE}" in last_entry(lab, "mgmt", "failover")["cause"]
    )
    with holding_still(lab, "mgmt"), during(lab, faults.NO_SERVER, there):
        says(lab, here, "for [3-9][0-9] s.*30 minutes after")
        assert f"fails over to {here} in 1" in str(status(lab, "mgmt")[1]["outlook"])


def test_an_agent_that_hangs_is_restarted_and_its_roles_go_on(lab):
    here, _ = begin(lab, "mgmt")
    began = time.monotonic()
    # The agent that hangs counts only with a heartbeat
    is_its_beat = f'$1 > {began} && $3 == "{AGENT}"'
    wait_for(lab, here, f"awk '{is_its_beat}' /mnt/cm-shared/activity.log | grep -q .")
    with during(lab, faults.HUNG_AGENT, here):
        wait_for(lab, here, "curl -s -m 1 -o /dev/null http://mgmt.example.com:9000/")
    services = [each.service for each in lab.active(began) if each.host in MGMT]
    assert sorted(services) == [
        "cloudera-mgmt-eventserver",
        "cloudera-mgmt-hostmonitor",
        AGENT,
        AGENT,
    ]
    assert "has stopped answering" in last_entry(lab, "mgmt", "restart")["cause"]


def test_an_agent_that_ends_while_a_mount_is_away_on_both_hosts(lab):
    here, _ = begin(lab, "mgmt")
    with during(lab, faults.unmounted(faults.STORE), *MGMT):
        with during(lab, faults.FILER_AWAY, "master"):
            # or this end might count as a death, the second after the hang above
            finds(lab, here, "lacking")
            lab.on(here, "systemctl", "kill", "--signal=KILL", AGENT)
            both_starts_have_failed(lab, here)
        whole_site.wait_until_served(lab, "mgmt", 90)
    wait_for(lab, "master", "warm salt-run cmha.status pair=mgmt")


def test_a_server_that_ends_while_the_database_is_down(lab):
    here, _ = begin(lab, "cms")
    with during(lab, faults.DATABASE_DOWN, "master"):
        lab.on(here, "systemctl", "kill", "--signal=KILL", SERVER)
        both_starts_have_failed(lab, here)
    whole_site.wait_until_served(lab, "cms", 90)
    wait_for(lab, "master", "warm salt-run cmha.status pair=cms")


def test_the_tries_slow_down_and_status_keeps_the_cause(lab):
    here, _ = begin(lab, "mgmt")
    unit = "cloudera-scm-supervisord"
    with during(lab, Fault(f"systemctl mask {unit}", f"systemctl unmask {unit}"), *MGMT):
        lab.on(here, "systemctl", "kill", "--signal=KILL", AGENT)
        says(lab, here, "retries the start in [12][0-9] s", 180)
        says(lab, here, "retries the start in [45][0-9] s")
        assert f"{unit} is masked" in str(status(lab, "mgmt")[1]["outlook"])
    whole_site.wait_until_served(lab, "mgmt", 240)


def test_a_host_whose_role_sticks_in_a_mount_is_fenced(lab):
    here, there = begin(lab, "mgmt")
    boots = hosts_of.boots(lab.touched(), here)
    for fault in (faults.STUCK_ROLE, faults.hanging(faults.STORE)):
        lab.on(here, "sh", "-ec", fault.make)
    is_started_on(lab, "mgmt", there, 240)
    rejoined(lab, here)
    assert hosts_of.boots(lab.touched(), here) == boots + 1
    assert (
        f"{here} got no answer from {faults.STORE}" in last_entry(lab, "mgmt", "failover")["cause"]
    )
