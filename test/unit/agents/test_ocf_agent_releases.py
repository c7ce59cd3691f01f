"""The OCF agent finds out how Cloudera Manager 5, 6 or 7 runs on its host, and what is left of it."""

import signal
from pathlib import Path

import pytest
from agent_host import SUPERVISOR_UNITS, VARIANTS, AgentHost

SUCCESS, GENERIC, INSTALLED, NOT_RUNNING = 0, 1, 5, 7
PATIENCE_MS = 60_000
SERVICE = "cloudera-scm-agent"

HAND_WRITTEN = """\
#!/bin/sh
case $1 in
    start | stop | status) systemctl "$1" cloudera-scm-agent ;;
    *) echo "usage: $0 start|stop|status" ;;
esac
"""
# Below Cloudera's directory, as ps shows them
AGENTS = [("cm-agent/bin/cm", "agent"), ("bin/cmf-agent",), ("src/cmf/agent.py", "--package_dir")]


@pytest.fixture
def host(formula, tmp_path):
    host = AgentHost(formula, tmp_path)
    yield host
    host.clean()


@pytest.fixture(params=VARIANTS)
def agent(host, request):
    host.install(request.param)
    return host


def stop(host):
    done = host.run("stop", timeout_ms=PATIENCE_MS)
    assert (done.returncode, done.stderr) == (SUCCESS, "")
    assert not host.has_roles()
    return done.calls


def unit_stops(release):
    unit = SUPERVISOR_UNITS[release]
    return [f"stop {SERVICE}", f"stop {unit}", f"reset-failed {SERVICE} {unit}"]


@pytest.mark.parametrize("release", [6, 7])
@pytest.mark.parametrize("rendered_for", VARIANTS)
def test_the_packages_of_now_count(host, rendered_for, release):
    host.install(rendered_for)
    host.boot_with_systemd()
    host.install_cloudera(release)
    assert host.run("start").calls == [f"start {SUPERVISOR_UNITS[release]} {SERVICE}"]
    assert host.run("monitor").returncode == SUCCESS
    assert stop(host) == unit_stops(release)


def test_an_upgrade_is_taken_back(host):
    host.install("stop_supervisord")
    host.install_cloudera(5)
    assert host.run("start").returncode == SUCCESS
    assert stop(host)[:2] == [f"{SERVICE} next_stop_hard", f"{SERVICE} stop"]


def test_pillar_says_what_a_script_is_told_under_systemd(host):
    host.install("hard_stop_confirmed")
    host.boot_with_systemd()
    host.run("start")
    assert stop(host) == [f"{SERVICE} hard_stop_confirmed"]


@pytest.mark.parametrize("release", [6, 7])
def test_units_count_before_a_script(host, release):
    host.install("next_stop_hard")
    host.install_cloudera(release)
    host.write_script(HAND_WRITTEN)
    host.run("start")
    assert stop(host) == unit_stops(release)


def test_a_unit_that_only_calls_the_script_of_5_is_stopped_as_5(host, tmp_path):
    host.install("next_stop_hard")
    (tmp_path / "generated").unlink()
    assert host.run("start").returncode == SUCCESS
    assert stop(host)[0] == f"{SERVICE} next_stop_hard"


def test_the_ordinary_supervisor_is_left_alone(agent, tmp_path):
    agent.set("units/supervisord", "/usr/bin/supervisord")
    agent.set("state-supervisord", "running")
    ordinary = agent.spawn(tmp_path / "usr/bin/supervisord", "-n")
    calls = agent.run("start").calls + stop(agent)
    agent.remove_cloudera()
    calls += stop(agent)
    assert "supervisord" not in " ".join(calls).split()
    assert ordinary.poll() is None


def test_the_ordinary_supervisor_is_none_for_the_agent(host):
    host.install("stop_supervisord")
    host.install_cloudera(6)
    host.set("units/supervisord", "/usr/bin/supervisord")
    done = host.run("start")
    assert (done.returncode, done.calls) == (INSTALLED, [])
    assert "nor units of the agent and its supervisor" in done.stderr


def test_the_supervisor_of_6_is_stopped_beside_that_of_7(host):
    host.install("stop_supervisord")
    host.set("units/supervisord", host.clouderas / "bin/supervisord")
    assert host.run("start").calls[0] == f"start cloudera-scm-supervisord {SERVICE}"
    assert {"stop supervisord", "stop cloudera-scm-supervisord"} <= set(stop(host))


def test_a_masked_supervisor_is_named(host):
    host.install("stop_supervisord")
    host.set("masked", "cloudera-scm-supervisord")
    done = host.run("validate-all")
    assert done.returncode == INSTALLED
    assert done.stderr.endswith("systemctl unmask cloudera-scm-supervisord\n")


def test_an_agent_without_its_supervisor_has_failed(host):
    host.install("stop_supervisord")
    host.run("start")
    host.set("state-cloudera-scm-supervisord", "failed")
    done = host.run("monitor")
    assert done.returncode == GENERIC
    assert done.stderr.startswith(f"ocf-exit-reason:{SERVICE} is running without its supervisor")


def test_an_active_unit_whose_package_is_gone_is_stopped(host):
    """To Pacemaker, not installed means stopped."""
    host.install("stop_supervisord")
    host.set("agent", "running")
    host.remove_cloudera()
    assert host.run("monitor").returncode == GENERIC
    assert stop(host)[0] == f"stop {SERVICE}"
    assert host.run("monitor").returncode == INSTALLED


@pytest.mark.parametrize("action", ["monitor", "stop"])
def test_a_systemd_that_never_answers_is_no_stopped_agent(host, action):
    host.install("stop_supervisord")
    host.set("fails-show", 1)
    done = host.run(action)
    assert (done.returncode, done.stderr) == (GENERIC, "ocf-exit-reason:systemd doesn't answer\n")


@pytest.mark.parametrize(("variant", "words"), list(zip(VARIANTS, AGENTS)))
def test_an_agent_that_no_service_knows_is_not_stopped(host, variant, words):
    host.install(variant)
    process = host.spawn(host.clouderas / words[0], *words[1:])
    done = host.run("monitor")
    assert done.returncode == GENERIC
    assert done.stderr.endswith(f"{SERVICE} is stopped; its processes: {process.pid}\n")
    stop(host)
    assert process.poll() == -signal.SIGTERM


def test_a_process_that_only_names_the_agent_is_none_of_its(host, tmp_path):
    host.install("stop_supervisord")
    programs = (host.clouderas / "bin/cmf-agent", host.clouderas / "bin/supervisord")
    reader = host.spawn(tmp_path / "viewer", *programs)
    assert host.run("monitor").returncode == NOT_RUNNING
    stop(host)
    assert reader.poll() is None


def test_an_idle_supervisor_is_no_second_agent_and_ends_with_a_stop(agent):
    """Its package starts it at boot. Were it a failure, Pacemaker would stop the other host's agent."""
    supervisor = agent.spawn(agent.clouderas / "bin/supervisord", "-n")
    assert agent.run("monitor").returncode == NOT_RUNNING
    stop(agent)
    assert supervisor.poll() == -signal.SIGTERM


def test_a_start_ends_the_supervisor_of_an_older_package(host):
    host.install("stop_supervisord")
    supervisor = host.spawn(host.clouderas / "bin/supervisord")
    assert host.run("start", timeout_ms=PATIENCE_MS).returncode == SUCCESS
    assert supervisor.poll() == -signal.SIGTERM


def test_roles_that_the_services_stop_leaves_are_ended(agent):
    """As those of a supervisor that was killed."""
    agent.run("start")
    agent.set("end", "by-signal")
    stop(agent)


def test_what_ignores_term_is_killed(host):
    host.install("stop_supervisord")
    process = host.spawn(host.clouderas / "cm-agent/bin/cm", "agent", ignores_term=True)
    assert host.run("stop", timeout_ms=4000).returncode == SUCCESS
    assert process.poll() == -signal.SIGKILL


def test_the_note_of_the_last_release_counts(agent, tmp_path):
    """PID-TICKS of a role whose stop has failed."""
    process = agent.spawn(tmp_path / "role-without-environment")
    stat = Path(f"/proc/{process.pid}/stat").read_text()
    ticks = stat.rpartition(")")[2].split()[19]
    agent.set("run/cmha-agent.ending", f"{process.pid}-{ticks}")
    assert agent.run("monitor").returncode == GENERIC
