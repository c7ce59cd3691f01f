"""A resume or a rejoin on a whole site, crossed by somebody's stop, start, fencing or reboot. The tests tell
one story, in their order."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import whole_site
from day_two import AGENT, ALERT, SERVER, acted, active_node, peer
from guide import wait_for
from mgmt_hosts import ROLE, processes
from unguarded import past_the_guard
from whole_site import is_served

pytestmark = pytest.mark.lab

DONE = (0, [])


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("by-hand") as lab:
        yield lab


@pytest.mark.parametrize("force", [False, True])
def test_roles_that_outlive_a_stop_by_hand_keep_no_pair_paused(lab, force):
    here = active_node(lab, "mgmt")
    assert acted(lab, "pause", "mgmt")[:2] == DONE
    lab.salt([here], "service.stop", AGENT)
    assert processes(lab, here, ROLE)
    assert acted(lab, "resume", "mgmt", f"force={force}")[:2] == DONE
    assert (is_served(lab, "mgmt"), lab.faults()) == (True, [])


@pytest.mark.parametrize("has_left", [False, True])
def test_a_forced_resume_starts_no_second_server(lab, has_left):
    here = active_node(lab)
    if has_left:
        assert acted(lab, "leave", peer(here))[:2] == DONE
    assert acted(lab, "pause", "cms", "stop=True")[:2] == DONE
    # it ends itself until the stopped server's claim on the database has run out
    start = f"systemctl reset-failed; systemctl start {SERVER}"
    with past_the_guard(lab, peer(here)):
        wait_for(lab, peer(here), f"{start}; ss -ltn | grep -q ':7180 '")
    began = time.monotonic()
    assert acted(lab, "resume", "cms")[0] == 1
    assert acted(lab, "resume", "cms", "force=True")[:2] == DONE
    lives = [life.host for life in lab.active(began) if life.service == SERVER]
    assert (active_node(lab), is_served(lab, "cms")) == (here if has_left else peer(here), True)
    assert has_left or lives == [peer(here)]
    lab.run("activity.py")


def test_a_host_that_is_being_fenced_is_not_started(lab):
    here = active_node(lab)
    with ThreadPoolExecutor() as pool:
        fencing = pool.submit(
            lab.on, here, "stonith_admin", "--reboot", peer(here), "--delay", "30"
        )
        wait_for(lab, here, "crm_mon -1 | grep -q 'Pending Fencing'")
        assert acted(lab, "rejoin", peer(here))[:2] == (1, ["fencing-pending"])
        fencing.result()
    lab.run("boot", peer(here))


def test_a_host_that_has_booted_since_its_states_is_not_started(lab):
    host = peer(active_node(lab))
    lab.on(host, "rm", ALERT)
    # below a shell: nsenter would stop with its own child, and not go on with it
    rejoin = f"salt-run --out=json cmha.rejoin {host} confirm=True & echo $! >/run/rejoin.pid; wait"
    with ThreadPoolExecutor() as pool:
        typed = pool.submit(lab.on, "master", "sh", "-c", rejoin, check=False)
        wait_for(lab, host, f"test -e {ALERT}")
        lab.on("master", "sh", "-c", "kill -STOP $(cat /run/rejoin.pid)")
        wait_for(lab, host, '[ -z "$(ls /var/cache/salt/minion/proc)" ]')
        lab.run("reboot", host)
        lab.on("master", "sh", "-c", "kill -CONT $(cat /run/rejoin.pid)")
    assert [each["code"] for each in json.loads(typed.result())["findings"]] == ["host-rebooted"]
    assert lab.code(host, "pidof", "corosync") == 1
    assert acted(lab, "rejoin", host)[:2] == DONE
