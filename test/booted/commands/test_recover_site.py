"""cmha.recover on the whole site, with fencing."""

from concurrent.futures import ThreadPoolExecutor

import live_faults as faults
import pytest
import whole_site
from day_two import SERVER, active_node, peer, pillar
from guide import wait_for
from healing import holding_still, last_entry
from labs import CMS, HOSTS
from live_faults import Fault, during
from recovering import (
    COMMAND,
    advice,
    assert_only_the_reconfiguration_is_left,
    crash_during_reconfiguration,
    lose_power,
    recover,
    recover_takes_no_step,
    server_pid,
)
from whole_site import is_served

pytestmark = pytest.mark.lab

_RULE = "INPUT ! -i lo -p tcp --dport 7180 -j DROP"
CLOSED_FIREWALL = Fault(f"iptables -I {_RULE}", f"iptables -D {_RULE}")


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("recover") as lab:
        yield lab
        lab.run("activity.py")


def test_a_good_site_is_left_alone(lab):
    with holding_still(lab, "cms", "mgmt"):
        assert recover(lab, "confirm=True").count("nothing to do") == 2


def test_all_four_hosts_have_lost_power(lab):
    with pillar(lab, "cluster_name: cmf", "cluster_name: pending"):
        lose_power(lab, *HOSTS)
        advised = advice(lab)
        assert "nothing was touched" in recover(lab, code=1)
        assert lab.code("cms1", "pidof", "corosync") == 1
        recover(lab, "confirm=True")
        assert (is_served(lab, "cms"), is_served(lab, "mgmt")) == (True, True)
        assert "pending" not in lab.on("cms1", "cat", "/etc/corosync/corosync.conf")
    assert (advised, lab.faults()) == ([f"next: {COMMAND} confirm=True"], [])
    outage = last_entry(lab, "cms", "outage")
    assert (outage["to"], outage["away_seconds"] > 0) == (active_node(lab), True)


def test_one_host_comes_back_and_fences_the_other(lab):
    lose_power(lab, *CMS, back=["cms2"])
    assert "told Pacemaker to fence cms1" in recover(lab, "pair=cms", "confirm=True")
    assert (active_node(lab), is_served(lab, "cms")) == ("cms2", True)
    pid = server_pid(lab, "cms2")
    lab.run("boot", "cms1")
    recover(lab, "pair=cms", "confirm=True")
    assert (server_pid(lab, "cms2"), lab.faults("pair=cms")) == (pid, [])


def test_a_closed_firewall_moves_the_service_unless_both_hosts_have_it(lab):
    here = active_node(lab)
    with during(lab, CLOSED_FIREWALL, here):
        assert COMMAND in advice(lab)[-1]
        recover(lab, "pair=cms", "confirm=True")
        assert (active_node(lab), is_served(lab, "cms")) == (peer(here), True)
        with holding_still(lab, "cms"), during(lab, CLOSED_FIREWALL, peer(here)):
            assert "cmha.failover" in recover_takes_no_step(lab, "pair=cms")


def test_a_start_of_90_s_after_a_crash_stays_pacemakers_failover(lab):
    here = active_node(lab)
    with during(lab, faults.setting("server", "START_DELAY=90"), peer(here)):
        lab.run("crash", here)
        wait_for(lab, peer(here), f"systemctl is-active {SERVER}", 180)
        lab.run("boot", here)
        assert f"{here} was fenced" in recover(lab, "pair=cms", "confirm=True")
    assert (is_served(lab, "cms"), lab.faults("pair=cms")) == (True, [])
    entry = last_entry(lab, "cms", "failover")
    assert (entry["by"], entry["to"], entry["away_seconds"] > 90) == ("pacemaker", peer(here), True)


def test_status_advises_waiting_for_a_slow_failover(lab):
    there = peer(active_node(lab))
    with (
        during(lab, faults.setting("server", "START_DELAY=40"), there),
        ThreadPoolExecutor() as pool,
    ):
        move = pool.submit(lab.runner, "cmha.failover", "cms")
        wait_for(lab, there, f"systemctl is-active {SERVER}")
        shown = lab.shown("cmha.status", "pair=cms")[0]
    assert ("wait: " in shown, "failover" in shown, "--clear" in shown) == (True, True, False), (
        shown
    )
    assert move.result()[0] == 0


def test_the_active_host_crashes_during_a_reconfiguration(lab):
    lost, left = crash_during_reconfiguration(lab)
    recover(lab, "pair=cms", "confirm=True")
    assert (active_node(lab), is_served(lab, "cms")) == (left, True)
    lab.run("boot", lost)
    recover(lab, "pair=cms", "confirm=True")
    assert_only_the_reconfiguration_is_left(lab)
