"""The Management Service is its roles. The tests tell one story, in their order."""

import time
from contextlib import ExitStack, contextmanager

import pytest
from day_two import (
    active_node,
    at_rest,
    is_poor_until_a_drill,
    moved,
    nobody_can_read,
    orchestrated,
    peer,
    pillar,
    served,
    status,
)
from guide import AGENT_FILE, wait_for
from labs import MGMT
from mgmt_hosts import ROLE, processes, wait_for_roles

pytestmark = pytest.mark.lab(begins="converged", cloudera="7")

BOTH = ["EVENTSERVER", "HOSTMONITOR"]
START_SECONDS = 25
PASSWORD = "may only look"
PROGRAM = "/usr/lib/cloudera-stand-in/role.py"
HOST_MONITOR = f"{ROLE} cloudera-mgmt-hostmonitor"
# As Cloudera Manager does it. The supervisor would skip a role that is between two lives.
# A stop that waits would never return if the agent starts a role before the supervisor looks again.
RESTART_ROLES = """
import time, xmlrpc.client
supervisor = xmlrpc.client.ServerProxy("http://127.0.0.1:19001/RPC2").supervisor
while not all(it["pid"] and it["now"] - it["start"] > 3 for it in supervisor.getAllProcessInfo()):
    time.sleep(0.5)
def pids():
    return {it["pid"] for it in supervisor.getAllProcessInfo() if it["group"] == "cm"}
old_pids = pids()
supervisor.stopProcessGroup("cm", False)
while old_pids & pids():
    time.sleep(0.1)
supervisor.startProcessGroup("cm")
"""


@pytest.fixture(scope="module", autouse=True)
def impatient(lab):
    wait_for_roles(lab, active_node(lab, "mgmt"))
    with pillar(lab, "role: agent", f"role: agent\n      timeouts: {{started: {START_SECONDS}}}"):
        yield


def status_when(lab, health, dying=()):
    """Of the MGMT pair, when it has this health and these dying roles: the time that a start may take has
    to pass."""
    end = time.monotonic() + 4 * START_SECONDS
    while True:
        report = status(lab, "mgmt")[1]
        loops = [it["subject"] for it in report["findings"] if it["code"] == "role-crash-loop"]
        if (report["health"], loops) == (health, list(dying)):
            return report
        assert time.monotonic() < end, report["problems"] + report["outlook"]
        time.sleep(2)


def is_poor_until_restarted(lab, host, roles):
    """Of roles that live again after their deaths."""
    assert codes(status_when(lab, "poor", roles)) == ["role-crash-loop"] * len(roles)
    lab.on(host, "timeout", "120", "python3", "-c", RESTART_ROLES)
    wait_for_roles(lab, host)
    status_when(lab, "good")


def codes(report):
    return [each["code"] for each in report["findings"]]


def signal(lab, host, pattern, name):
    pids = [line.split()[0] for line in processes(lab, host, pattern)]
    lab.on(host, "kill", f"-{name}", *pids)


@contextmanager
def dying_at_start(lab, hosts, roles="cloudera-mgmt-"):
    """The supervisor starts these roles again and again."""
    with ExitStack() as stack:
        for host in hosts:
            stack.enter_context(moved(lab, host, PROGRAM))
            text = (
                f"import runpy, sys\nif sys.argv[1].startswith({roles!r}): sys.exit(1)\n"
                f"runpy.run_path('{PROGRAM}.away')\n"
            )
            lab.on(host, "sh", "-c", 'printf %s "$1" >"$2"', "sh", text, PROGRAM)
        yield


def with_api(lab, password=PASSWORD):
    server = active_node(lab)
    served(lab, server)
    url = f"http://192.0.2.1{server[-1]}:7180"
    login = f"api: {{url: '{url}', username: reader, password: {password}}}"
    return pillar(lab, "site: lab", f"site: lab\n  {login}")


def test_status_names_the_roles(lab):
    here = active_node(lab, "mgmt")
    assert status_when(lab, "good")["service"]["roles"] == {here: BOTH, peer(here): []}
    assert f"roles on {here}: EVENTSERVER, HOSTMONITOR" in lab.shown("cmha.status", "pair=mgmt")[0]


def test_after_a_crash_the_roles_are_expected_on_a_host_that_never_ran_them(lab):
    here = active_node(lab, "mgmt")
    there = peer(here)
    with dying_at_start(lab, [there], "cloudera-mgmt-hostmonitor"):
        lab.run("crash", here)
        wait_for(lab, there, f"pgrep -f '{ROLE} cloudera-mgmt-eventserver'")
        report = status_when(lab, "bad", ["HOSTMONITOR"])
    assert report["problems"][0].startswith(
        f"roles that ran before are no longer running on {there}: HOSTMONITOR; "
    )
    lab.run("boot", here)
    assert lab.runner("cmha.rejoin", here, "confirm=True")[1]["error"] is None
    is_poor_until_restarted(lab, there, ["HOSTMONITOR"])


def test_a_role_on_the_standby_is_bad_at_once(lab):
    there = peer(active_node(lab, "mgmt"))
    mark = "--setenv=SUPERVISOR_PROCESS_NAME=9-cloudera-mgmt-HOSTMONITOR"
    lab.on(there, "systemd-run", mark, "sleep", "600")
    wait_for(lab, there, "pgrep -xf '.*sleep 600'")
    report = status(lab, "mgmt")[1]
    lab.on(there, AGENT_FILE, "stop")
    assert (report["health"], codes(report)) == ("bad", ["stray-process"]), report["problems"]
    assert status(lab, "mgmt")[1]["problems"] == []


def test_a_drill_goes_back_when_the_roles_do_not_come(lab):
    here = active_node(lab, "mgmt")
    with dying_at_start(lab, [peer(here)]):
        code, data = lab.runner("cmha.failover", "mgmt", "drill=True")
    assert (code, data["moves"]) == (1, [])
    assert f"didn't start within {START_SECONDS} s: EVENTSERVER, HOSTMONITOR" in data["error"]
    assert active_node(lab, "mgmt") == here
    assert "cli-" not in lab.cib(here)
    wait_for_roles(lab, here)
    assert processes(lab, peer(here)) == []
    status_when(lab, "poor")
    is_poor_until_a_drill(lab, peer(here), "mgmt")


def test_a_host_does_not_leave_when_the_roles_do_not_come(lab):
    here = active_node(lab, "mgmt")
    with dying_at_start(lab, [peer(here)], "cloudera-mgmt-hostmonitor"):
        code, data = lab.runner("cmha.leave", here, "confirm=True")
    assert (code, data["steps"]) == (1, [])
    assert f"didn't start within {START_SECONDS} s: HOSTMONITOR" in data["error"]
    assert active_node(lab, "mgmt") == here
    assert status_when(lab, "poor")["nodes"] == dict.fromkeys(MGMT, "online")
    wait_for_roles(lab, here)
    is_poor_until_a_drill(lab, peer(here), "mgmt")


def test_roles_that_start_on_neither_host(lab):
    here = active_node(lab, "mgmt")
    with dying_at_start(lab, MGMT):
        signal(lab, here, ROLE, "KILL")
        report = status_when(lab, "bad", BOTH)
        code, data = lab.runner("cmha.failover", "mgmt", "drill=True")
    assert codes(report) == ["roles-missing", "role-crash-loop", "role-crash-loop"]
    assert report["problems"][0].startswith(f"no role of the Management Service runs on {here}; ")
    assert (code, data["moves"]) == (1, [])
    at_rest(lab, here)
    assert active_node(lab, "mgmt") == here
    is_poor_until_restarted(lab, here, BOTH)


def test_a_role_that_is_gone_is_bad_until_it_is_forgotten(lab):
    here = active_node(lab, "mgmt")
    with dying_at_start(lab, [here], "cloudera-mgmt-hostmonitor"):
        signal(lab, here, HOST_MONITOR, "KILL")
        report = status_when(lab, "bad", ["HOSTMONITOR"])
        assert codes(report) == ["roles-missing", "role-crash-loop"]
        assert report["problems"][0].startswith(
            f"roles that ran before are no longer running on {here}: HOSTMONITOR; "
        )
        assert lab.salt(MGMT, "cmha_roles.forget") == dict.fromkeys(MGMT, BOTH)
        assert codes(status(lab, "mgmt")[1]) == ["role-crash-loop"]
    is_poor_until_restarted(lab, here, ["HOSTMONITOR"])


def test_the_api_knows_of_a_role_that_hangs_and_is_asked_by_a_drill(lab):
    here = active_node(lab, "mgmt")
    well = "Cloudera Manager receives heartbeats from {}, and reports: EVENTSERVER good, HOSTMONITOR good"
    with with_api(lab):
        orchestrated(lab)  # its jobs must not keep the password either
        assert well.format(here) in status_when(lab, "good")["outlook"]
        signal(lab, here, HOST_MONITOR, "STOP")
        report = status_when(lab, "poor")
        signal(lab, here, HOST_MONITOR, "CONT")
        assert codes(report) == ["role-unhealthy"]
        assert "HOSTMONITOR has bad health (HOST_MONITOR_SCM_HEALTH)" in report["problems"][0]
        code, data = lab.runner("cmha.failover", "mgmt", "drill=True")
        assert (code, data["error"]) == (0, None)
        assert data["outlook"][:2] == [well.format(peer(here)), well.format(here)]
        assert [move["seen_by"] for move in data["moves"]] == ["the processes of its roles"] * 2
        nobody_can_read(lab, PASSWORD, MGMT, "/etc")


def test_a_wrong_password_is_one_line(lab):
    with with_api(lab, "another one"):
        code, report = status(lab, "mgmt")
    assert (code, report["health"]) == (0, "good")
    (line,) = (each for each in report["outlook"] if "API" in each)
    assert line.endswith(
        "refuses the login of reader; check api:username and api:password in pillar"
    )
