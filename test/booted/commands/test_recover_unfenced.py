"""cmha.recover where only a person can say that a host is off."""

import live_faults as faults
import pytest
from day_two import PAGE, SERVER, acted, active_node, it_is_good, peer
from guide import wait_for
from labs import CMS, booted, own_name
from live_faults import Fault, during
from recovering import (
    COMMAND,
    advice,
    assert_only_the_reconfiguration_is_left,
    crash_during_reconfiguration,
    lose_power,
    recover,
    server_pid,
)

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("recover"), "converged", LAB_CM="7", LAB_HOSTS=" ".join(CMS)) as lab:
        for host in CMS:
            lab.on(host, "sed", "-i", "s/^CLAIM_AGE=.*/CLAIM_AGE=3/", f"/etc/default/{SERVER}")
        yield lab
        lab.run("activity.py")


def assert_serves_alone_and_takes_its_peer_in(lab, host, then=it_is_good):
    assert (active_node(lab), lab.code(host, "sh", "-c", PAGE)) == (host, 0)
    pid = server_pid(lab, host)
    lab.run("boot", peer(host))
    recover(lab, "confirm=True")
    assert server_pid(lab, host) == pid
    then(lab)


def test_one_host_comes_back_and_silence_is_not_taken_for_off(lab):
    lose_power(lab, *CMS)
    lab.on("cms1", "systemctl", "stop", "salt-minion")
    assert "cms1 may still be powered on" in recover(lab, "is_off=cms1", "confirm=True", code=1)
    lab.run("crash", "cms1")
    advised = advice(lab)
    assert "is_off=cms1" in recover(lab, "confirm=True", code=1)
    assert lab.code("cms2", "pidof", "corosync") == 1
    recover(lab, "is_off=cms1", "confirm=True")
    assert_serves_alone_and_takes_its_peer_in(lab, "cms2")
    assert advised == [
        f"next: if you have verified that cms1 has no power, run: {COMMAND} is_off=cms1 confirm=True"
    ]


def test_starts_have_failed_and_the_cause_is_mended(lab):
    no_retries = Fault("systemctl stop cmha-heal", "systemctl start cmha-heal")
    with during(lab, no_retries, *CMS):
        with during(lab, faults.setting("server", "FAIL_START=yes"), *CMS):
            lab.on(active_node(lab), "/usr/lib/ocf/resource.d/cm/server", "stop")
            failed = "crm_mon -1f | grep -c fail-count=1000000"
            wait_for(lab, "cms1", f"[ $({failed}) = 2 ]", 400)
        assert "cleaned up the failures" in recover(lab, "confirm=True")
    it_is_good(lab)


def test_a_host_that_has_left_serves_only_when_a_person_says_so(lab):
    here = active_node(lab)
    there = peer(here)
    assert acted(lab, "leave", there)[0] == 0
    assert f"took {there} out" in recover(lab, "confirm=True")
    lab.run("crash", here)
    assert f"use={there}" in recover(lab, f"is_off={here}", "confirm=True", code=1)
    assert lab.code(there, "pidof", "corosync") == 1
    recover(lab, f"is_off={here}", f"use={there}", "confirm=True")
    assert_serves_alone_and_takes_its_peer_in(lab, there)


def test_the_active_host_crashes_during_a_reconfiguration(lab):
    lost, left = crash_during_reconfiguration(lab)
    assert f"is_off={lost}" in recover(lab, "confirm=True", code=1)
    recover(lab, f"is_off={lost}", "confirm=True")
    assert_serves_alone_and_takes_its_peer_in(lab, left, assert_only_the_reconfiguration_is_left)
