"""The active host crashes while the standby installs its packages, with fencing."""

import itertools
from concurrent.futures import ThreadPoolExecutor

import pytest
import updates
from day_two import active_node, it_is_good, peer
from guide import wait_for
from labs import CMS
from recovering import COMMAND, advice, recover
from whole_site import is_served

pytestmark = pytest.mark.lab

SLOW = "touch /root/installing; while [ -e /root/installing ]; do sleep 0.2; done"
_versions = itertools.count(2)


@pytest.fixture(scope="module")
def lab(ready):
    with updates.fenced_pair("repatch") as lab:
        for host in CMS:
            updates.offer(lab, host, "slow", 1, installed=True)
        yield lab
        lab.run("activity.py")


def crash_during_patch(lab, boots):
    """The run ends while the packages are still being installed."""
    active = active_node(lab)
    updates.offer(lab, peer(active), "slow", next(_versions), script=SLOW)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(updates.patch, lab, "reboot=always", "confirm=True")
        wait_for(lab, peer(active), "[ -e /root/installing ]", 400)
        lab.run("crash", active)
        if boots:
            lab.run("boot", active)
    code, done = run.result()
    assert (code, done["cms"]["findings"][0]["code"]) == (1, "active-node-lost")
    assert COMMAND in advice(lab)[-1]
    return active, peer(active)


def boot_id(lab, host):
    return lab.on(host, "cat", "/proc/sys/kernel/random/boot_id")


def test_the_host_boots_and_serves_again_and_the_patch_goes_on(lab):
    active, patched = crash_during_patch(lab, boots=True)
    before = boot_id(lab, patched)
    assert "is still running" in recover(lab, "confirm=True")
    assert (active_node(lab), is_served(lab, "cms"), boot_id(lab, patched)) == (
        active,
        True,
        before,
    )
    lab.on(patched, "rm", "/root/installing")
    assert updates.patch(lab, "reboot=always", "confirm=True")[0] == 0
    it_is_good(lab)


def test_the_host_stays_dead_and_the_patched_one_serves_without_a_reboot(lab):
    dead, patched = crash_during_patch(lab, boots=False)
    before = boot_id(lab, patched)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(recover, lab, f"is_off={dead}", "confirm=True")
        wait_for(lab, patched, "grep -rqs cmha_patch.outcome /var/cache/salt/minion/proc")
        assert lab.code(patched, "pidof", "corosync") == 1
        lab.on(patched, "rm", "/root/installing")
    run.result()
    assert updates.patch(lab, "reboot=always", "confirm=True")[0] == 1
    assert (active_node(lab), is_served(lab, "cms"), boot_id(lab, patched)) == (
        patched,
        True,
        before,
    )
