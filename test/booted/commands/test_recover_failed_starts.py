"""cmha.recover beside a host on which each start fails, for a cause that status can't see."""

import live_faults
import pytest
from day_two import PAGE, SERVER, active_node, peer
from guide import wait_for
from labs import CMS, booted, own_name
from live_faults import Fault, during
from recovering import lose_power, recover

pytestmark = pytest.mark.lab

FAILING_START = live_faults.setting("server", "FAIL_START=yes")
NO_HEALING = Fault("systemctl stop cmha-heal", "systemctl start cmha-heal")


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("recover"), "converged", LAB_CM="7", LAB_HOSTS=" ".join(CMS)) as lab:
        for host in CMS:
            lab.on(host, "sed", "-i", "s/^CLAIM_AGE=.*/CLAIM_AGE=3/", f"/etc/default/{SERVER}")
        yield lab
        lab.run("activity.py")


def fail_over_in_vain(lab, active):
    lose_power(lab, active)
    has_failed = "crm_mon -1f | grep -q fail-count=1000000"
    wait_for(lab, peer(active), f"{has_failed} && crm_resource --wait", 400)


def count_starts(lab, host):
    pattern = f"Result of start operation for {SERVER}"
    return int(lab.on(host, "grep", "-c", pattern, "/var/log/pacemaker/pacemaker.log"))


def test_the_booted_host_serves_and_the_failed_standby_gets_no_further_start(lab):
    here = active_node(lab)
    there = peer(here)
    with during(lab, NO_HEALING, there), during(lab, FAILING_START, there):
        fail_over_in_vain(lab, here)
        starts = count_starts(lab, there)
        recover(lab, "confirm=True")
        assert (active_node(lab), lab.code(here, "sh", "-c", PAGE)) == (here, 0)
        assert count_starts(lab, there) == starts


def test_the_booted_host_serves_though_healing_is_trying_the_standby_again(lab):
    here = active_node(lab)
    there = peer(here)
    with during(lab, FAILING_START, there):
        fail_over_in_vain(lab, here)
        wait_for(lab, there, "! crm_mon -1f | grep -q fail-count=1000000", 400)
        recover(lab, "confirm=True")
        assert (active_node(lab), lab.code(here, "sh", "-c", PAGE)) == (here, 0)
