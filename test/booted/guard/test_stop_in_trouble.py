"""A stop by hand where something else is wrong too, or on the other host.
Each test leaves its pair serving."""

import contextlib
import shlex

import healing
import pytest
from cmhalab.settings import LAB
from cms_hosts import JAVA, clean_up, settings
from day_two import (
    AGENT,
    SERVER,
    acted,
    active_node,
    at_rest,
    crash_until_noticed,
    faults,
    peer,
    served,
    status,
)
from guide import wait_for
from labs import CMS, booted, own_name
from mgmt_hosts import AGENT_PROCESS, SUPERVISOR_PROCESS, processes, wait_for_roles
from starts_by_hand import is_refused, service_of, show
from stops_by_hand import (
    drop_in,
    is_held,
    record_of,
    stop_and_listen,
    terminal,
    wait_for_monitor,
    wait_for_watch,
)

pytestmark = pytest.mark.lab

PAIRS = ["cms", "mgmt"]
SUPERVISOR = "cloudera-scm-supervisord"
HELD = "service-stopped-by-hand"
AGENTS = "/usr/lib/ocf/resource.d/cm"


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("trouble"), "converged", LAB_CM="7") as lab:
        yield lab


def begin(lab, pair):
    """Returns the active host of a pair that serves, and on which no earlier test's failure counts."""
    hosts = healing.PAIRS[pair]
    lab.on(hosts[0], "crm_resource", "--cleanup")
    at_rest(lab, hosts[0], 300)
    host = active_node(lab, pair)
    wait_for_service(lab, host)
    for each in hosts:
        lab.on(each, "rm", "-f", record_of(each))
    return host


def wait_for_service(lab, host):
    if host in CMS:
        served(lab, host, 240)
    else:
        wait_for_roles(lab, host)


def agent_of(host):
    return f"{AGENTS}/{'server' if host in CMS else 'agent'}"


def count_deaths(lab, host):
    return int(lab.on(host, "cat", record_of(host)).split()[8])


def type_advice(lab, line):
    """The command for the Salt master with which a line ends."""
    code, screen = lab.typed(*shlex.split(line.rpartition("salt-run ")[2]))
    assert code == 0, screen


def test_a_stop_of_the_agent_after_failed_starts_keeps_healing_from_a_restore(lab):
    """test_one_rule.py has the server's."""
    active, hosts = begin(lab, "mgmt"), healing.PAIRS["mgmt"]
    with drop_in(lab, hosts, "[Service]\nExecStartPre=/bin/false\n"):
        lab.on(active, agent_of(active), "stop")
        lab.on(active, "crm_resource", "--refresh", "--resource", AGENT)
        for host in hosts:
            healing.says(lab, host, "retries the start in", 300)
        at_rest(lab, active)
        assert "stays stopped" in stop_and_listen(lab, active)[0]
    healing.looks_for(lab, active, 45)
    assert [show(lab, host, "MainPID") for host in hosts] == ["0", "0"]
    assert acted(lab, "resume", "mgmt")[0] == 0
    wait_for_service(lab, active_node(lab, "mgmt"))


@pytest.mark.parametrize("pair", PAIRS)
def test_a_pause_succeeds_though_a_start_fails_after_it_has_begun(lab, pair):
    active, hosts = begin(lab, pair), healing.PAIRS[pair]
    is_paused = "crm_attribute --query --name maintenance-mode | grep -q value=true"
    fails_then = f"ExecStartPre=+/bin/sh -c 'until {is_paused}; do sleep 0.2; done; exit 1'"
    with drop_in(lab, hosts, f"[Service]\n{fails_then}\n"):
        lab.on(active, agent_of(active), "stop")
        lab.on(active, "crm_resource", "--refresh", "--resource", service_of(active))
        wait_for(lab, active, "crm_mon -1 | grep -q Starting")
        code, _, report = acted(lab, "pause", pair, "stop=True")
        assert "Starting" not in lab.on(active, "crm_mon", "-1")
    resumed = acted(lab, "resume", pair)[0]
    assert code == 0, report["error"]
    assert resumed == 0
    wait_for_service(lab, active_node(lab, pair))


@pytest.mark.parametrize("pair", PAIRS)
def test_a_stop_on_the_standby_says_where_the_service_keeps_running(lab, pair):
    active = begin(lab, pair)
    standby, process = peer(active), show(lab, active, "InvocationID")
    with terminal(lab, standby) as shows:
        lab.on(standby, "systemctl", "stop", service_of(standby))
        shows(f"runs on {active}, and keeps running")
    assert is_refused(lab, standby)
    wait_for_watch(lab, standby)
    assert f"runs on {active}, and keeps running" in stop_and_listen(lab, standby)[0]
    assert (is_held(lab, standby), show(lab, active, "InvocationID")) == (False, process)

    lab.on(active, "systemctl", "stop", service_of(active))
    wait_for_watch(lab, standby)
    said = stop_and_listen(lab, standby)
    lab.on(active, "systemctl", "start", service_of(active))
    assert f"was stopped by hand on {active}" in said[0]


@pytest.mark.parametrize("pair", PAIRS)
def test_the_resource_agents_stop_does_not_hold_where_the_watch_hears_it(lab, pair):
    """As when systemd's restart of a dead service starts the watch again."""
    active = begin(lab, pair)
    standby, service = peer(active), service_of(active)
    wait_for_watch(lab, active)
    with drop_in(lab, [active], "[Unit]\nRefuseManualStop=yes\n", unit="cmha-hold@"):
        lab.on(active, "crm_resource", "--move", "--resource", service, "--node", standby)
        at_rest(lab, active, 300)
    lab.on(active, "crm_resource", "--clear", "--resource", service)
    assert not is_held(lab, active)
    wait_for_service(lab, standby)


def test_a_stop_holds_while_systemds_restart_waits_for_the_start_guard(lab):
    active = begin(lab, "cms")
    slow = "/run/systemd/system/cmha-guard.service.d"
    lab.on(active, "mkdir", "-p", slow)
    waits = "[Service]\nExecStartPre=/bin/sh -c 'until test -e /run/go-on; do sleep 0.2; done'\n"
    lab.write(active, f"{slow}/slow.conf", waits)
    lab.on(active, "sh", "-ec", "rm -f /run/go-on; systemctl daemon-reload")
    try:
        lab.on(active, "pkill", "-KILL", "-f", JAVA)
        wait_for(lab, active, "systemctl is-active cmha-guard | grep -q activating")
        wait_for_watch(lab, active)
        said = stop_and_listen(lab, active)
    finally:
        lab.on(active, "sh", "-ec", f"touch /run/go-on; rm -r {slow}; systemctl daemon-reload")
    assert "stays stopped" in said[0]
    wait_for_monitor(lab, active)
    assert [processes(lab, host, JAVA) for host in CMS] == [[], []]
    lab.on(active, "systemctl", "start", SERVER)


@pytest.mark.parametrize(("version", "old_unit"), [("6", SUPERVISOR), ("7", "supervisord")])
def test_a_death_is_noticed_after_a_hard_stop_and_a_release_that_renames_the_supervisor(
    lab, version, old_unit
):
    active = begin(lab, "mgmt")
    lab.on(active, "systemctl", "stop", old_unit)
    assert is_held(lab, active)
    lab.run("install-cm", version, active)
    lab.on(active, "systemctl", "start", AGENT)
    wait_for_watch(lab, active)
    assert not is_held(lab, active)
    wait_for_monitor(lab, active)
    lab.on(active, "pkill", "-KILL", "-f", AGENT_PROCESS)
    wait_for(lab, active, f"grep -q exit- {record_of(active)}")
    wait_for(lab, active, f"systemctl is-active --quiet {AGENT}", 180)
    at_rest(lab, active, 180)
    lab.state([active], "cmha")


@pytest.mark.parametrize("pair", PAIRS)
def test_an_isolation_that_leaves_the_cluster_running_stops_nothing(lab, pair):
    active = begin(lab, pair)
    process = show(lab, active, "InvocationID")
    # as start_on_boot: always does
    lab.on(active, "systemctl", "enable", "--runtime", "corosync", "pacemaker")
    try:
        lab.on(active, "systemctl", "isolate", "multi-user.target")
        wait_for(lab, active, '[ -z "$(systemctl list-jobs --no-legend)" ]')
    finally:
        lab.on(active, "systemctl", "disable", "--runtime", "corosync", "pacemaker")
    found = (
        is_held(lab, active),
        show(lab, active, "ActiveState"),
        show(lab, active, "InvocationID"),
    )
    said = stop_and_listen(lab, active)
    lab.on(active, "systemctl", "start", service_of(active))
    assert found == (False, "active", process)
    assert "stays stopped" in said[0]


@pytest.mark.parametrize("pair", PAIRS)
def test_a_start_of_the_default_target_does_not_end_a_hold(lab, pair):
    active = begin(lab, pair)
    assert "stays stopped" in stop_and_listen(lab, active)[0]
    lab.on(active, "systemctl", "start", "multi-user.target")
    wait_for(lab, active, '[ -z "$(systemctl list-jobs --no-legend)" ]')
    was_held = is_held(lab, active)
    lab.on(active, "systemctl", "start", service_of(active))
    assert was_held
    assert not is_held(lab, active)


@pytest.mark.parametrize("signal", ["KILL", "TERM"])
def test_the_end_of_a_supervisor_to_which_the_agent_is_bound_is_a_death(lab, signal):
    active = begin(lab, "mgmt")
    with drop_in(lab, [active], f"[Unit]\nBindsTo={SUPERVISOR}.service\n"):
        assert "stays stopped" in stop_and_listen(lab, active, SUPERVISOR)[0]
        lab.on(active, "systemctl", "start", AGENT)
        wait_for(lab, active, f"test -e {record_of(active)}")
        healing.wait_until_seen_serving(lab, active, "agent")
        process = show(lab, active, "InvocationID")
        lab.on(active, "pkill", f"-{signal}", "-f", SUPERVISOR_PROCESS)
        is_new = f"[ $(systemctl show --value --property=InvocationID {AGENT})x != {process}x ]"
        is_back = f"{is_new} && systemctl is-active --quiet {AGENT}"
        wait_for(lab, active, f"cibadmin --query | grep -q cmha-stopped || {{ {is_back}; }}", 180)
        was_held = is_held(lab, active)
        lab.on(active, "systemctl", "start", AGENT)
    at_rest(lab, active, 180)
    assert (was_held, count_deaths(lab, active)) == (False, 1)


@pytest.mark.parametrize("pair", PAIRS)
def test_a_forced_failover_moves_a_held_service_from_a_host_where_it_cannot_start(lab, pair):
    active = begin(lab, pair)
    service, forced = service_of(active), f"salt-run cmha.failover {pair} site=lab force=True"
    lab.on(active, "systemctl", "stop", service)
    lab.on(active, "systemctl", "mask", "--runtime", service)
    try:
        for command in (["failover", pair], ["restart", pair]):
            code, _, report = acted(lab, *command)
            assert (code, forced in report["error"]) == (1, True)
        assert acted(lab, "failover", pair, "drill=True", "force=True")[:2] == (1, [HELD])
        assert HELD in acted(lab, "patch", f"pair={pair}")[1]
        assert is_held(lab, active)
        type_advice(lab, forced)
        assert (active_node(lab, pair), is_held(lab, active)) == (peer(active), False)
        wait_for_service(lab, peer(active))
    finally:
        lab.on(active, "systemctl", "unmask", "--runtime", service)
        lab.on(active_node(lab, pair), "systemctl", "start", service)


@contextlib.contextmanager
def as_before_pacemaker_1_1_17(lab, hosts):
    """The resource agents don't get the name of their node."""
    line, path = "unset OCF_RESKEY_CRM_meta_on_node", agent_of(hosts[0])
    for host in hosts:
        lab.on(host, "sed", "-i", f"1a {line}", path)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(host, "sed", "-i", "2d", path)


@pytest.mark.parametrize("pair", PAIRS)
def test_a_stop_holds_though_pacemaker_does_not_name_the_node(lab, pair):
    active = begin(lab, pair)
    service = service_of(active)
    with as_before_pacemaker_1_1_17(lab, healing.PAIRS[pair]):
        lab.on(active, "systemctl", "stop", service)
        try:
            assert lab.code(active, "crm_resource", "--force-check", "--resource", service) != 0
            lab.on(active, "crm_resource", "--refresh", "--resource", service)
            at_rest(lab, active, 180)
            assert (is_held(lab, active), active_node(lab, pair)) == (True, active)
            lab.on(active, "crm_resource", "--restart", "--resource", service)
            at_rest(lab, active, 180)
            assert (is_held(lab, active), show(lab, active, "MainPID")) == (True, "0")
        finally:
            lab.on(active_node(lab, pair), "systemctl", "start", service)
    wait_for_service(lab, active_node(lab, pair))


def test_a_refusal_expires_with_the_systemctl_of_rhel_7(lab):
    standby = peer(begin(lab, "cms"))
    # the guard has a PATH of its own
    lab.write(standby, "/usr/sbin/systemctl", (LAB / "old-tools/systemctl").read_text())
    lab.on(standby, "chmod", "755", "/usr/sbin/systemctl")
    try:
        assert lab.code(standby, "systemctl", "start", SERVER) != 0
        wait_for(lab, standby, "! ls /run/cmha-guard/refusal.* && ! pgrep -f '[g]uard expire'", 30)
    finally:
        lab.on(standby, "rm", "/usr/sbin/systemctl")


def test_neither_host_keeps_start_failed_after_both_have_died_at_once(lab):
    first = begin(lab, "cms")
    second = peer(first)
    assert acted(lab, "failover", "cms", "drill=True")[:2] == (0, [])  # no earlier failure counts
    with settings(lab, CMS, "START_DELAY=300", "DIES_AFTER=3"):
        lab.on(first, agent_of(first), "stop")
        lab.on(first, "crm_resource", "--refresh", "--resource", SERVER)
        wait_for(lab, first, "crm_mon -1 | grep -q 'start.* on cms.*error'", 300)
        failed = first if f"on {first} " in lab.on(first, "crm_mon", "-1") else second
        wait_for(lab, peer(failed), f"grep -q ' exit ' {record_of(failed)}")
    assert status(lab)[1]["failures"]
    healing.wait_until_seen_serving(lab, peer(failed), "server")
    clean_up(lab)  # as failure-timeout does
    assert faults(lab) == []


def test_a_stop_on_a_host_that_has_not_rejoined_after_a_boot_is_answered(lab):
    standby = peer(begin(lab, "cms"))
    crash_until_noticed(lab, standby)
    lab.run("boot", standby)
    try:
        wait_for_watch(lab, standby)
        said = stop_and_listen(lab, standby)
    finally:
        assert acted(lab, "rejoin", standby)[0] == 0
    assert "isn't a member of its cluster" in said[0]
