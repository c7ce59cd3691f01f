"""A service that a person has stopped stays stopped; whatever else ends it is recovered. The servers run on
Debian 13, and the agents on Debian 12: without logind, only that has terminals which wall finds.
Each test leaves its pair serving."""

import healing
import pytest
from cms_hosts import JAVA, settings
from day_two import (
    AGENT,
    SERVER,
    acted,
    active_node,
    at_rest,
    faults,
    orchestrate,
    peer,
    pillar,
    rejoined,
    served,
    status,
    uninterrupted,
)
from guide import wait_for
from labs import CMS, MGMT, booted, own_name
from mgmt_hosts import ROLE, processes, wait_for_roles
from starts_by_hand import is_allowed, is_refused, show
from stops_by_hand import is_held, record_of, terminal, wait_for_monitor

pytestmark = pytest.mark.lab

SUITES = "bookworm cms1=trixie cms2=trixie"
SUPERVISOR = "cloudera-scm-supervisord"
HELD = "service-stopped-by-hand"
DROP_IN = f"/run/systemd/system/{SERVER}.service.d/site.conf"


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("hold"), "converged", LAB_CM="7", LAB_SUITE=SUITES) as lab:
        yield lab


@pytest.fixture
def active(lab):
    """The host of the server, on which no earlier test's death counts."""
    host = active_node(lab)
    served(lab, host)
    lab.on(host, "crm_resource", "--cleanup")
    lab.on(host, "rm", "-f", record_of(host))
    at_rest(lab, host)
    return host


def codes(lab, pair="cms"):
    return [each["code"] for each in status(lab, pair)[1]["findings"]]


def wait_for_recovery(lab, host, old_process):
    """Pacemaker or systemd starts the server again."""
    is_new = f"[ $(systemctl show --value --property=InvocationID {SERVER})x != {old_process}x ]"
    assert not is_held(lab, host)
    wait_for(lab, host, f"{is_new} && systemctl is-active {SERVER}", 180)
    served(lab, host)
    at_rest(lab, host)


def test_a_stop_holds_until_a_start_on_that_host(lab, active):
    lab.on(active, "systemctl", "stop", SERVER)
    wait_for_monitor(lab, active)
    assert [processes(lab, host, JAVA) for host in CMS] == [[], []]
    assert is_refused(lab, peer(active))
    code, report = status(lab)
    (finding,) = (each for each in report["brief"]["findings"] if each["severity"] == "error")
    assert (code, report["health"], finding["code"]) == (2, "bad", HELD)
    assert f"systemctl start {SERVER}" in finding["advice"]
    assert 'cmha_pair_serving{site="lab",pair="cms"} 0' in lab.shown("cmha.metrics")[0]

    assert "server-down" in codes(lab, "mgmt")
    acted(lab, "recover", "pair=cms")
    assert acted(lab, "failover", "cms")[:2] == (1, [HELD])
    assert "was stopped by hand" in orchestrate(lab).printed
    lab.state(CMS, "cmha")
    lab.on(active, "crm_resource", "--refresh", "--resource", SERVER)
    wait_for_monitor(lab, active)
    assert [processes(lab, host, JAVA) for host in CMS] == [[], []]

    assert is_allowed(lab, active)
    served(lab, active)
    process = show(lab, active, "InvocationID")
    wait_for_monitor(lab, active)
    assert (show(lab, active, "InvocationID"), faults(lab)) == (process, [])
    stop, start = (healing.last_entry(lab, "cms", kind) for kind in ("stop", "start"))
    assert (stop["by"], stop["node"], start["by"]) == ("systemctl", active, "systemctl")
    assert start["away_seconds"] > 30


def test_restart_starts_a_service_that_was_stopped_by_hand(lab, active):
    lab.on(active, "systemctl", "stop", SERVER)
    assert is_held(lab, active)
    assert acted(lab, "restart", "cms")[:2] == (0, [])
    assert (active_node(lab), is_held(lab, active), faults(lab)) == (active, False, [])


def test_with_pacemaker_3_restart_restarts_a_running_service_in_its_place(lab, active):
    with settings(lab, [active], "STOP_DELAY=40"):  # so that a monitor comes meanwhile
        lab.on(active, "systemctl", "restart", SERVER)
    served(lab, active)
    process = show(lab, active, "InvocationID")
    assert acted(lab, "restart", "cms")[:2] == (0, [])
    wait_for_monitor(lab, active)
    assert show(lab, active, "InvocationID") != process
    assert (active_node(lab), is_held(lab, active), faults(lab)) == (active, False, [])


def test_a_pause_takes_over_from_a_stop_by_hand(lab, active):
    lab.on(active, "systemctl", "stop", SERVER)
    assert is_held(lab, active)
    assert acted(lab, "pause", "cms")[0] == 0
    assert HELD not in codes(lab)
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert (is_held(lab, active), faults(lab)) == (False, [])


def test_the_roles_outlive_a_stop_and_a_start_of_their_agent(lab):
    host = active_node(lab, "mgmt")
    wait_for_roles(lab, host)
    roles = processes(lab, host, ROLE)
    lab.on(host, "systemctl", "stop", AGENT)
    wait_for_monitor(lab, host)
    assert (show(lab, host, "ActiveState"), codes(lab, "mgmt")) == ("inactive", [HELD])
    assert is_allowed(lab, host)
    wait_for_monitor(lab, host)
    assert (processes(lab, host, ROLE), faults(lab, "mgmt")) == (roles, [])


def test_a_hard_stop_holds_until_the_agent_is_started(lab):
    host = active_node(lab, "mgmt")
    with terminal(lab, host) as shows:
        lab.on(host, "systemctl", "stop", SUPERVISOR)
        wait_for_monitor(lab, host)
        assert processes(lab, host) == []
        assert shows(f"run this on {host}: systemctl start {AGENT}").count("staysstopped") == 1
    lab.on(host, "systemctl", "start", SUPERVISOR)
    wait_for_monitor(lab, host)
    assert show(lab, host, "ActiveState") == "inactive"
    assert is_allowed(lab, host)
    wait_for_roles(lab, host)
    assert (is_held(lab, host), faults(lab, "mgmt")) == (False, [])


ENDS = {
    "SIGKILL": f"pkill -KILL -f '{JAVA}'",
    "SIGTERM and an exit with 0": f"systemctl kill {SERVER}",
    "a restart": f"systemctl restart {SERVER}",
    "the resource agent": "/usr/lib/ocf/resource.d/cm/server stop",
}


@pytest.mark.parametrize("end", ENDS)
def test_no_other_end_holds(lab, active, end):
    process = show(lab, active, "InvocationID")
    lab.on(active, "sh", "-c", ENDS[end])
    wait_for_recovery(lab, active, process)


_MOUNT = "mkdir -p /srv/cm-store; systemd-mount --type=tmpfs tmpfs /srv/cm-store"
_FOREIGN = "printf '[Service]\\nExecStart=sleep infinity\\n' >/run/systemd/system/foreign.service"
# What is set up, the lines for the server's unit, and what a person then types
DEPENDENCIES = {
    "a mount is stopped": (
        _MOUNT,
        "RequiresMountsFor=/srv/cm-store",
        "systemctl stop /srv/cm-store",
    ),
    "a mount is gone": (
        _MOUNT,
        "BindsTo=srv-cm\\x2dstore.mount\nAfter=srv-cm\\x2dstore.mount",
        "umount /srv/cm-store",
    ),
    "a foreign unit is stopped": (
        f"{_FOREIGN}; systemctl daemon-reload; systemctl start foreign",
        "PartOf=foreign.service",
        "systemctl stop foreign",
    ),
    "a rival unit is started": (_FOREIGN, "Conflicts=foreign.service", "systemctl start foreign"),
}


@pytest.mark.parametrize("case", DEPENDENCIES)
def test_no_stop_holds_that_systemd_passes_on(lab, active, case):
    set_up, lines, command = DEPENDENCIES[case]
    lab.on(active, "sh", "-ec", f"{set_up}; mkdir -p $(dirname {DROP_IN})")
    lab.write(active, DROP_IN, f"[Unit]\n{lines}\n")
    lab.on(active, "systemctl", "daemon-reload")
    try:
        # beside a dependency that stays as it is, a person's stop holds
        lab.on(active, "systemctl", "stop", SERVER)
        was_held = is_held(lab, active)
        lab.on(active, "systemctl", "start", SERVER)
        wait_for(lab, active, f"systemctl is-active cmha-hold@{SERVER}")
        process = show(lab, active, "InvocationID")
        lab.on(active, "sh", "-ec", command)
        wait_for(lab, active, f"journalctl -n 20 -u {SERVER} | grep -q Stopped")
        wait_for(lab, active, f"! systemctl list-jobs | grep -q '{SERVER}.* stop '")
    finally:
        lab.on(
            active, "sh", "-c", f"rm {DROP_IN}; systemctl daemon-reload; systemctl stop foreign; :"
        )
    wait_for_recovery(lab, active, process)
    assert was_held


def test_a_resume_ends_a_stop_by_hand_in_its_pause(lab, active):
    assert acted(lab, "pause", "cms")[0] == 0
    lab.on(active, "systemctl", "stop", SERVER)
    assert is_held(lab, active)
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert not is_held(lab, active)


def test_with_restart_the_terminals_are_told_and_the_change_restarts_nothing(lab):
    host = active_node(lab, "mgmt")
    with pillar(lab, "site: lab", "site: lab\n  stop_by_hand: restart"):
        with uninterrupted(lab):
            lab.state(MGMT, "cmha")
        with terminal(lab, host) as shows:
            lab.on(host, "systemctl", "stop", AGENT)
            shows(f"Pacemaker will start {AGENT} again")
            shows("salt-run cmha.pause mgmt site=lab stop=True confirm=True")
        wait_for(lab, host, f"systemctl is-active {AGENT}", 180)
        wait_for_roles(lab, host)
    with uninterrupted(lab):
        lab.state(MGMT, "cmha")
    assert "cmha-hold" in lab.cib(host)


def test_a_reboot_does_not_hold(lab, active):
    lab.on(active, "sh", "-ec", f"systemctl stop {SERVER}; systemctl start {SERVER}")
    last_stop = healing.last_entry(lab, "cms", "stop")
    lab.run("reboot", active)
    served(lab, peer(active))
    rejoined(lab, active)
    assert healing.last_entry(lab, "cms", "stop") == last_stop


def test_a_host_whose_cluster_has_died_meanwhile_rejoins_without_a_restart(lab, active):
    lab.on(active, "systemctl", "stop", SERVER)
    lab.on(
        active, "sh", "-c", "pkill -KILL 'corosync|pacemaker'; systemctl stop pacemaker corosync"
    )
    wait_for(lab, peer(active), f"crm_mon -1 | grep -q '{SERVER}.*Started {peer(active)}'")
    assert is_allowed(lab, peer(active))
    served(lab, peer(active))
    process = show(lab, peer(active), "InvocationID")
    assert acted(lab, "rejoin", active)[:2] == (0, [])
    assert (show(lab, peer(active), "InvocationID"), is_held(lab, active)) == (process, False)
