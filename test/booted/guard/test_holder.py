"""Only the host that holds the service may start it. The servers run on Debian 13, whose systemd is 257,
and the agents on Debian 12. Each test begins with a converged pair."""

import time

import activity
import healing
import pytest
import updates
from cmhalab.settings import FORMULA
from cms_hosts import JAVA, fail_over, kill, settings
from day_two import AGENT, SERVER, acted, active_node, faults, peer, served
from guide import wait_for
from labs import CMS, MGMT, booted, own_name
from mgmt_hosts import ROLE, processes, wait_for_roles
from starts_by_hand import GUARD, is_allowed, is_refused, nothing_runs_on, show, wait_for_reason
from unguarded import past_the_guard

pytestmark = pytest.mark.lab

SUITES = "bookworm cms1=trixie cms2=trixie"


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("holder"), "converged", LAB_CM="7", LAB_SUITE=SUITES) as lab:
        yield lab


@pytest.fixture
def servers(lab):
    """The active host, and the standby."""
    lab.put_back("converged", "cms")
    active = active_node(lab)
    served(lab, active)
    return active, peer(active)


@pytest.fixture
def agents(lab):
    """The active host, and the standby."""
    lab.put_back("converged", "mgmt")
    active = active_node(lab, "mgmt")
    wait_for_roles(lab, active)
    return active, peer(active)


def said_by_guard(lab, host):
    return lab.on(host, "journalctl", "--output=cat", "--identifier=cmha-guard")


def test_in_a_pause_a_playbook_stops_and_starts_the_service_on_both_hosts(lab, servers):
    standby, holder = servers
    fail_over(lab)
    assert acted(lab, "pause", "cms")[0] == 0
    with nothing_runs_on(lab, standby):
        lab.salt(CMS, "service.stop", SERVER)
        answers = lab.salt(CMS, "service.start", SERVER, check=False)
        assert [host for host in CMS if answers[host] is True] == [holder]
        lab.salt(CMS, "service.stop", SERVER)
        assert (is_refused(lab, standby), is_allowed(lab, holder)) == (True, True)
        served(lab, holder)
        assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert (active_node(lab), faults(lab)) == (holder, [])


@pytest.mark.parametrize("seconds", [3, 9999])
def test_in_a_pause_a_standby_with_slow_tools_refuses(lab, servers, seconds):
    _, standby = servers
    assert acted(lab, "pause", "cms")[0] == 0
    for tool in ("/usr/sbin/cibadmin", "/usr/sbin/crm_resource", "/usr/sbin/attrd_updater"):
        lab.on(standby, "cp", tool, "/root")
        lab.on(standby, "rm", tool)
        lab.write(standby, tool, f'#!/bin/sh\nsleep {seconds}\nexec /root/${{0##*/}} "$@"\n')
        lab.on(standby, "chmod", "755", tool)
    assert is_refused(lab, standby)
    wait_for_reason(lab, standby, "refuses")


@pytest.mark.parametrize("is_holder", [False, True], ids=["on the standby", "on the holder"])
def test_a_start_meets_the_end_of_a_pause(lab, servers, is_holder):
    """Left to itself, Pacemaker starts the service on cms1."""
    assert servers == ("cms1", "cms2")
    if is_holder:
        fail_over(lab)
    assert acted(lab, "pause", "cms", "stop=True")[0] == 0
    began = time.monotonic()
    script = f"""while cibadmin --query | grep -q cmha-pause; do systemctl start {SERVER}; done
        systemctl start {SERVER}; touch /run/has-tried"""
    lab.on("cms2", "systemd-run", "sh", "-c", script)
    code = acted(lab, "resume", "cms")[0]
    wait_for(lab, "cms2", "test -e /run/has-tried")
    served(lab, active_node(lab))
    assert activity.overlaps(lab.active(began)) == []
    assert (code, faults(lab)) == (0, [])


def test_no_agent_is_restarted_while_the_cluster_has_left_the_roles_alone(lab, agents):
    active, standby = agents
    roles = processes(lab, active, ROLE)
    lab.on(active, "crm", "resource", "maintenance", AGENT, "on")
    lab.on(active, "crm_resource", "--wait")
    lab.on(active, "systemctl", "stop", "pacemaker", "corosync")
    with nothing_runs_on(lab, standby):
        answers = lab.salt(MGMT, "service.restart", AGENT, check=False)
        assert [host for host in MGMT if answers[host] is True] == []
        lab.on(standby, "crm_resource", "--refresh", "--resource", AGENT)
        assert is_refused(lab, standby, "restart")
    assert (processes(lab, active, ROLE), processes(lab, standby)) == (roles, [])


def test_a_package_that_restarts_the_unit_is_installed_on_a_standby(lab, agents):
    active, standby = agents
    assert acted(lab, "pause", "mgmt")[0] == 0
    with nothing_runs_on(lab, standby):
        updates.offer(
            lab, standby, "plugin", 1, script=f"systemctl restart {AGENT}", installed=True
        )
        assert lab.on(standby, "dpkg-query", "-Wf", "${db:Status-Status}", "plugin") == "installed"
        wait_for_reason(lab, standby, f"skips.*{active}")
        assert is_refused(lab, standby)
        wait_for_reason(lab, standby, f"refuses.*{active}")
        assert f"{GUARD} off" not in said_by_guard(lab, standby)
        assert acted(lab, "resume", "mgmt")[:2] == (0, [])
    assert (processes(lab, standby), faults(lab, "mgmt")) == ([], [])


def test_systemd_257_does_not_restart_a_second_server(lab, servers):
    _, standby = servers
    assert lab.on(standby, "systemctl", "--version").startswith("systemd 257")
    with past_the_guard(lab, standby):
        lab.on(standby, "systemctl", "start", SERVER)
    served(lab, standby)
    kill(lab, standby)
    wait_for(lab, standby, "journalctl --identifier=cmha-guard | grep -q refuses")
    wait_for(lab, standby, f"! systemctl list-jobs | grep -q {SERVER}")
    assert (show(lab, standby, "ActiveState"), processes(lab, standby, JAVA)) == ("inactive", [])
    assert healing.last_entry(lab, "cms", "refusal")["node"] == standby


def test_systemd_257_restarts_the_server_of_the_holder(lab, servers):
    active, _ = servers
    kill(lab, active)
    wait_for(lab, active, f"systemctl show --property=NRestarts {SERVER} | grep -q =1")
    served(lab, active)
    assert (active_node(lab), show(lab, active, "NRestarts")) == (active, "1")


def test_a_failed_drill_leaves_no_refusal_but_a_persons_start_does(lab, servers):
    _, standby = servers
    with settings(lab, [standby], "FAIL_START=yes"):
        assert acted(lab, "failover", "cms", "drill=True")[0] == 1
    said = lab.on(standby, "sh", "-c", f"systemctl start {SERVER} 2>&1", check=False)
    assert f"| `{said}` |" in (FORMULA / "docs/start-guard.md").read_text()
    last = healing.last_entry(lab, "cms", "refusal")
    entries = lab.runner("cmha.history", "pair=cms")[1]["entries"]
    assert [each for each in entries if each["kind"] == "refusal"] == [last]
