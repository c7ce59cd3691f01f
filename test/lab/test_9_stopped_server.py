"""Each command on a whole site whose server is stopped while HAProxy takes connections; force; and a rejoin
that a fencing or a boot crosses. The tests tell one story, in their order."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import whole_site
from conftest import CMS, MGMT
from day_two import AGENT, ALERT, SERVER, acted, active_node, at_rest, moved, peer, status
from guide import wait_for
from mgmt_hosts import ROLE, processes
from whole_site import is_served

pytestmark = pytest.mark.lab

DONE = (0, [])
DRIVER = "/usr/share/java/postgresql-connector-java.jar"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("server") as lab:
        yield lab


@pytest.fixture(scope="module")
def stopped(lab):
    """The server's host. Its standby has left, as for an upgrade."""
    here = active_node(lab)
    assert acted(lab, "leave", peer(here))[:2] == DONE
    assert acted(lab, "pause", "cms", "stop=True")[:2] == DONE
    assert [processes(lab, host) for host in CMS] == [[], []]
    return here


@pytest.fixture
def untouched(lab):
    """The host of the roles, which are the same processes afterwards."""
    here = active_node(lab, "mgmt")
    before = processes(lab, here, ROLE)
    yield here
    assert (processes(lab, here, ROLE), is_served(lab, "mgmt")) == (before, True)


def interruptions(pair, host):
    return [("failover", pair), ("leave", host), ("fence", host), ("restart", pair)]


def test_the_management_service_is_good_while_the_server_moves(lab):
    verdicts = []
    with ThreadPoolExecutor() as pool:
        drill = pool.submit(acted, lab, "failover", "cms", "drill=True")
        while not drill.done():
            verdicts += [each["code"] for each in status(lab, "mgmt")[1]["findings"]] or ["good"]
    assert drill.result()[:2] == DONE
    assert "good" in verdicts and "server-down" not in verdicts


def test_the_management_service_is_poor(lab, stopped):
    code, report = status(lab, "mgmt")
    assert (code, [each["code"] for each in report["findings"]]) == (1, ["server-down"])
    assert "salt-run cmha.resume cms" in report["problems"][0]


def test_nothing_stops_the_roles(lab, stopped, untouched):
    for command in interruptions("mgmt", untouched):
        assert acted(lab, *command)[:2] == (1, ["server-down"])


def test_what_leaves_the_roles_alone_goes_ahead(lab, stopped, untouched):
    standby = peer(untouched)
    for command in (("leave", standby), ("rejoin", standby), ("pause", "mgmt"), ("resume", "mgmt")):
        assert acted(lab, *command)[:2] == DONE


def test_the_servers_own_pair(lab, stopped, untouched):
    for command in interruptions("cms", stopped):
        assert acted(lab, *command)[:2] == (1, ["paused"])
    assert acted(lab, "rejoin", peer(stopped))[:2] == DONE
    assert [processes(lab, host) for host in CMS] == [[], []]


def test_the_server_is_resumed_first(lab, stopped):
    assert acted(lab, "pause", "mgmt", "stop=True")[:2] == DONE
    assert [processes(lab, host) for host in MGMT] == [[], []]
    assert acted(lab, "resume", "mgmt")[:2] == (1, ["server-down"])
    for pair in ("cms", "mgmt"):
        assert acted(lab, "resume", pair)[:2] == DONE
        assert is_served(lab, pair)
    assert lab.faults() == []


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


def test_force_overrides_a_forecast_and_comes_back_if_that_was_right(lab):
    here = active_node(lab)
    with moved(lab, peer(here), DRIVER):
        code, codes, data = acted(lab, "leave", here)
        assert (code, codes) == (1, ["jdbc-driver-missing"])
        assert "force=True" in data["error"] and "preflight:skip: [driver]" in data["error"]
        assert acted(lab, "leave", here, "force=True")[0] == 1
        assert (active_node(lab), is_served(lab, "cms")) == (here, True)
    last = lab.runner("cmha.history", "pair=cms")[1]["entries"][-1]
    assert (last["ok"], last["cause"].startswith("cmha.leave force=True: ")) == (False, True)
    assert acted(lab, "rejoin", peer(here))[:2] == DONE
    at_rest(lab, here)


def test_force_overrides_a_forecast_that_is_wrong(lab):
    """The stand-in's schema is the same for all patches of a release."""
    here = active_node(lab)
    lab.on(here, "dpkg", "--install", "/root/7.4.2.deb")
    assert acted(lab, "failover", "cms")[:2] == (1, ["cloudera-version-mismatch"])
    assert acted(lab, "failover", "cms", "force=True")[:2] == DONE
    lab.on(here, "dpkg", "--install", "/root/7.4.4.deb")
    assert (active_node(lab), is_served(lab, "cms"), lab.faults()) == (peer(here), True, [])
