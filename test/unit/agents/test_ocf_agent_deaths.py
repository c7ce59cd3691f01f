"""ocf:cm:agent, and an agent that dies again and again."""

import pytest
from agent_host import VARIANTS, AgentHost

SUCCESS, GENERIC, NOT_RUNNING = 0, 1, 7
CRASH_LOOP = "times in a row, soon after each start"


@pytest.fixture
def host(request, formula, tmp_path):
    host = AgentHost(formula, tmp_path)
    host.install(getattr(request, "param", "stop_supervisord"))
    host.run("start")
    assert monitor(host).returncode == SUCCESS
    yield host
    host.clean()


def monitor(host):
    return host.run("monitor", 60_000, OCF_RESKEY_CRM_meta_interval="30000")


def recover_from_death(host):
    """Pacemaker's calls."""
    host.set("agent", "failed")
    assert [monitor(host).returncode for _ in range(2)] == [GENERIC] * 2
    assert host.run("stop", 60_000).returncode == SUCCESS
    return host.run("start", 300_000)


@pytest.mark.parametrize("host", VARIANTS, indirect=True)
def test_the_second_death_fails_the_start(host):
    assert recover_from_death(host).returncode == SUCCESS
    done = recover_from_death(host)
    assert done.returncode == GENERIC
    assert f"2 {CRASH_LOOP}" in done.stderr


def test_an_agent_that_comes_back_to_a_host_begins_anew(host):
    assert [recover_from_death(host).returncode for _ in range(2)] == [SUCCESS, GENERIC]
    assert host.run("start", 300_000).returncode == SUCCESS
    assert recover_from_death(host).returncode == SUCCESS


def test_deaths_far_apart_are_single_ones(host):
    host.assigns(STEADY_SECONDS=-9)
    assert [recover_from_death(host).returncode for _ in range(2)] == [SUCCESS] * 2


def test_the_last_host_goes_on_trying(host):
    host._write_program("bin/cibadmin", "#!/bin/sh\nexit 105")
    assert [recover_from_death(host).returncode for _ in range(2)] == [SUCCESS] * 2


@pytest.mark.parametrize("unit", ["cloudera-scm-agent", "cloudera-scm-supervisord"])
@pytest.mark.parametrize(
    ("runs", "last"),
    [
        pytest.param([(11, 1), (12, 2)], GENERIC, id="two deaths"),
        pytest.param([(11, 1), (11, 1), (12, 0), (13, 0)], SUCCESS, id="one, and planned restarts"),
    ],
)
def test_restarts_by_systemd(host, unit, runs, last):
    codes = []
    for pid, restarts in runs:
        host.set(f"main-{unit}", f"ExecMainPID={pid}\nNRestarts={restarts}")
        codes.append(monitor(host).returncode)
    assert codes == [SUCCESS] * (len(runs) - 1) + [last]


def test_a_planned_stop_is_no_death_to_the_standbys_monitor(host):
    recover_from_death(host)
    host.run("stop", 60_000)
    assert monitor(host).returncode == NOT_RUNNING
