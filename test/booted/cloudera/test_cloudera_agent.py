"""The MGMT pair on Cloudera Manager 6 and 7, under real systemd and supervisord. The tests tell one story, in
their order: first a pair of release 6, then its resource agent alone, with each kind of unit."""

import pytest
from day_two import AGENT, active_node, at_rest, faults, orchestrated, peer, rejoined
from guide import AGENT_FILE, wait_for
from labs import MGMT, booted, own_name
from mgmt_hosts import (
    AGENT_PROCESS,
    ROLE,
    SUPERVISOR_PROCESS,
    call_agent,
    enabled_units,
    move_and_check,
    processes,
    wait_for_roles,
)
from unguarded import past_the_guard

SUCCESS, GENERIC, NOT_RUNNING = 0, 1, 7
SUPERVISOR_OF_7 = "cloudera-scm-supervisord"


@pytest.fixture(scope="module")
def pair(ready):
    """With the init script that people write to follow the guide."""
    with booted(own_name("agents"), LAB_HOSTS=" ".join(MGMT), LAB_CM="6 script=yes") as lab:
        assert enabled_units(lab, "mgmt1") == [f"{AGENT}.service", "supervisord.service"]
        orchestrated(lab)
        yield lab


def test_release_6_is_set_up_with_its_units_off_at_boot(pair):
    wait_for_roles(pair, active_node(pair, "mgmt"))
    assert [enabled_units(pair, host) for host in MGMT] == [[], []]
    assert orchestrated(pair).changed == {}


def test_a_move_leaves_nothing_behind(pair):
    move_and_check(pair)
    pair.run("activity.py")


def test_a_crashed_host_comes_back_without_a_supervisor(pair):
    here = active_node(pair, "mgmt")
    pair.run("crash", here)
    wait_for_roles(pair, peer(here))
    rejoined(pair, here)
    assert processes(pair, here) == []
    assert faults(pair, "mgmt") == []
    pair.run("activity.py")


def test_an_idle_supervisor_on_the_standby_disturbs_nothing(pair):
    """As on a pair that was set up while cmha left that unit enabled."""
    here = active_node(pair, "mgmt")
    standby, before = peer(here), processes(pair, here)
    with past_the_guard(pair, standby):
        pair.on(standby, "systemctl", "enable", "--now", "supervisord")
    wait_for(pair, standby, f"pgrep -f '{SUPERVISOR_PROCESS}'")
    (fault,) = faults(pair, "mgmt")
    assert f"{standby}: supervisord starts at boot" in fault
    pair.on(here, "crm_resource", "--refresh", "--resource", AGENT)
    at_rest(pair, here)
    assert all(state["result"] for state in pair.state([standby], "cmha")[standby].values())
    assert enabled_units(pair, standby) == []
    assert processes(pair, here) == before


def test_the_stop_that_status_advises_ends_a_second_agents_roles(pair):
    standby = peer(active_node(pair, "mgmt"))
    with past_the_guard(pair, standby):
        pair.on(standby, "systemctl", "start", AGENT)
    wait_for_roles(pair, standby)
    (fault,) = faults(pair, "mgmt")
    assert f"stop it on {standby}: {AGENT_FILE} stop" in fault
    assert f"service {AGENT} stop" not in fault
    pair.on(standby, AGENT_FILE, "stop")
    assert processes(pair, standby) == []
    assert faults(pair, "mgmt") == []


# --- the resource agent alone --------------------------------------------------------------------


@pytest.fixture(scope="module")
def alone(pair):
    """A host on which only the tests call the resource agent."""
    host = peer(active_node(pair, "mgmt"))
    pair.on(host, "systemctl", "stop", "pacemaker", "corosync")
    pair.run("crash", peer(host))
    with past_the_guard(pair, host):
        yield host


def start(lab, host):
    assert call_agent(lab, host, "start") == SUCCESS
    wait_for_roles(lab, host)
    assert call_agent(lab, host, "monitor") == SUCCESS


def stop(lab, host, timeout_seconds=300):
    assert call_agent(lab, host, "stop", timeout_seconds) == SUCCESS
    assert processes(lab, host) == []
    assert call_agent(lab, host, "monitor") == NOT_RUNNING


def send(lab, host, signal, pattern):
    pids = [line.split()[0] for line in processes(lab, host, pattern)]
    lab.on(host, "kill", "-s", signal, *pids)


def add_to_units(lab, host, setting, *units):
    for unit in units:
        directory = f"/run/systemd/system/{unit}.service.d"
        write = 'mkdir -p "$1" && printf "[Service]\\n%s\\n" "$2" > "$1/test.conf"'
        lab.on(host, "sh", "-c", write, "sh", directory, setting)
    lab.on(host, "systemctl", "daemon-reload")


@pytest.mark.parametrize(
    "packages",
    [
        "6 pulls=Wants killmode=process agent_restart=no",
        "6 pulls=Requires killmode=mixed agent_restart=always",
        "7 pulls=Wants killmode=control-group agent_restart=on-failure script=yes",
        "7 pulls=Requires killmode=process agent_restart=always",
        "5 status=redhat",
    ],
)
def test_a_stop_leaves_nothing_whatever_was_killed(pair, alone, packages):
    pair.run("install-cm", *packages.split(), alone)
    for victim in (None, AGENT_PROCESS, SUPERVISOR_PROCESS):
        start(pair, alone)
        if victim:
            send(pair, alone, "KILL", victim)
        stop(pair, alone)


def test_release_5_that_runs_on_below_the_packages_of_7_is_ended(pair, alone):
    start(pair, alone)
    pair.run("install-cm", "7", "pulls=Wants", alone)
    assert call_agent(pair, alone, "monitor") == GENERIC
    stop(pair, alone)


def test_an_agent_that_outlives_its_supervisor_has_failed(pair, alone):
    start(pair, alone)
    pair.on(alone, "systemctl", "stop", SUPERVISOR_OF_7)
    assert len(processes(pair, alone, AGENT_PROCESS)) == 1
    assert call_agent(pair, alone, "monitor") == GENERIC
    stop(pair, alone)


def test_an_agent_that_its_unit_leaves_running_is_not_stopped(pair, alone):
    add_to_units(pair, alone, "KillMode=none", AGENT)
    start(pair, alone)
    pair.on(alone, "systemctl", "stop", AGENT, SUPERVISOR_OF_7)
    assert processes(pair, alone, ROLE) == []
    assert call_agent(pair, alone, "monitor") == GENERIC
    stop(pair, alone)


def test_a_unit_whose_stop_never_ends_is_helped(pair, alone):
    add_to_units(pair, alone, "TimeoutStopSec=infinity\nKillSignal=SIGCONT", SUPERVISOR_OF_7)
    start(pair, alone)
    stop(pair, alone, timeout_seconds=40)
    add_to_units(pair, alone, "", AGENT, SUPERVISOR_OF_7)


def test_the_ordinary_supervisor_runs_on_and_starts_at_boot(pair, alone):
    """Debian's, by the name that its unit has on RHEL."""
    pair.on(alone, "apt-get", "-qq", "install", "supervisor")
    pair.on(alone, "systemctl", "disable", "--now", "supervisor")
    units = "/lib/systemd/system"
    pair.on(alone, "mv", f"{units}/supervisor.service", f"{units}/supervisord.service")
    pair.on(alone, "systemctl", "enable", "--now", "supervisord")
    show = ("systemctl", "show", "--property=ActiveState,MainPID", "supervisord")
    before = pair.on(alone, *show)
    assert "ActiveState=active" in before
    start(pair, alone)
    stop(pair, alone)
    assert all(state["result"] for state in pair.state([alone], "cmha.autostart")[alone].values())
    assert pair.on(alone, *show) == before
    assert enabled_units(pair, alone) == ["supervisord.service"]
