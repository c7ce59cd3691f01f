"""The OCF agent of the server, and a server that is broken behind its first page or dies again and again."""

import re
import socket

import login_pages
import pytest
from server_host import ServerHost

SUCCESS, GENERIC, NOT_RUNNING = 0, 1, 7
CRASH_LOOP = "times in a row, soon after each start"


@pytest.fixture
def host(formula, tmp_path):
    host = ServerHost(formula, tmp_path)
    host.is_unit_only()
    host.assigns(PAUSE=0, TRIAL_SECONDS=3)
    yield host
    host.clean()


@pytest.fixture(params=["Restart=no", "Restart=always"])
def any_host(host, request):
    if request.param == "Restart=always":
        host.set("restarts-at-once")
    return host


def monitor(host, **variables):
    return host.run("monitor", seconds=8, interval=30, **variables)


@pytest.mark.parametrize("name", login_pages.SERVERS)
def test_the_monitor_asks_for_the_login_page(host, tmp_path, name):
    server, fault = login_pages.SERVERS[name]
    host.run("start")
    with server(tmp_path) as port:
        done = monitor(host, OCF_RESKEY_port=str(port))
    assert done.returncode == (GENERIC if fault else SUCCESS)
    assert re.fullmatch(f"ocf-exit-reason:.* {port}: {fault}\n" if fault else "", done.stderr)


def test_a_start_needs_the_agents_port(host):
    with login_pages.closed() as port:
        host.assigns(AGENT_PORT=port)
        done = host.run("start", seconds=10)
    assert done.returncode == GENERIC
    assert f"port {port}, for the agents, is closed" in done.stderr


def test_a_server_that_an_older_agent_started_fails_only_when_the_agents_port_closes(host):
    host.starts_by_hand()
    with login_pages.closed() as port:
        host.assigns(AGENT_PORT=port)
        assert monitor(host).returncode == SUCCESS
    with socket.create_server(("127.0.0.1", port)):
        assert monitor(host).returncode == SUCCESS
    assert monitor(host).returncode == GENERIC


def test_another_port_for_the_agents_in_pillar_restarts_no_server(host):
    host.starts_by_hand()
    with login_pages.closed() as another, socket.create_server(("127.0.0.1", 0)) as open_one:
        host.assigns(AGENT_PORT=open_one.getsockname()[1])
        assert monitor(host).returncode == SUCCESS
        host.assigns(AGENT_PORT=another)
        assert monitor(host).returncode == SUCCESS


# --- a server that dies --------------------------------------------------------------------------


def test_a_start_fails_when_the_server_dies_each_time(any_host):
    any_host.set("page", "refused")
    any_host.set("lives", 0.5)
    any_host.logs("of last month: The database is owned by cms1", "")
    done = any_host.run("start", seconds=60)
    assert (done.returncode, CRASH_LOOP in done.stderr) == (GENERIC, True)


def test_a_crash_loop_is_no_slow_start_when_the_timeout_is_short(host):
    host.assigns(TRIAL_SECONDS=600)
    host.set("restarts-at-once")
    host.set("page", "refused")
    host.set("lives", 0.5)
    done = host.run("start", seconds=15)
    assert (done.returncode, CRASH_LOOP in done.stderr) == (GENERIC, True)


def test_a_start_waits_for_a_claim_for_longer_than_that(any_host):
    any_host.set("page", "refused")
    any_host.set("lives", 1)
    any_host.set("claims", 5)
    any_host.set("lives-6", 600)
    any_host.set("page-6", "ready")
    done = any_host.run("start", seconds=90)
    assert (done.returncode, any_host.said("tries")) == (SUCCESS, "6")


def test_one_death_that_systemd_mends_is_no_failure_and_the_second_is(host):
    host.set("restarts-at-once")
    host.run("start")
    host.set("page", "refused")
    host.kills_server()
    assert [monitor(host).returncode for _ in range(2)] == [SUCCESS, SUCCESS]
    host.kills_server()
    assert host.run("monitor").returncode == SUCCESS  # as status asks it
    done = monitor(host)
    assert (done.returncode, f"has died 2 {CRASH_LOOP}" in done.stderr) == (GENERIC, True)


@pytest.mark.parametrize(
    "why", ["a person restarts it", "it waits for a claim", "the deaths are far apart"]
)
def test_restarts_that_are_no_crash_loop(host, why):
    host.set("restarts-at-once")
    host.run("start")
    if why == "a person restarts it":
        host.set("restart-count", 0)
    elif why == "it waits for a claim":
        host.set("claims", 9)
    else:
        host.assigns(STEADY_SECONDS=-9)
    for _ in range(3):
        host.kills_server()
        assert monitor(host).returncode == SUCCESS
    assert host.said("tries") == "4"


def test_a_server_that_waits_for_a_claim_between_two_of_systemds_starts(host):
    host.run("start")
    host.kills_server()
    host.logs("The database is owned by cms1")
    host.set("restarts")
    assert monitor(host).returncode == SUCCESS
    assert monitor(host, OCF_RESKEY_starting="0").returncode == GENERIC


@pytest.mark.parametrize("line", ["export CMF_VAR={}", 'CMF_VAR="{}" # the data disk'])
def test_a_claim_is_sought_in_the_log_that_cmf_var_has_moved(host, tmp_path, line):
    host.run("start")
    host.kills_server()
    host.logs("The database is owned by cms1")
    (tmp_path / "data").mkdir()
    (tmp_path / "var/log").rename(tmp_path / "data/log")
    (tmp_path / "etc/default").mkdir(exist_ok=True)
    host.set("etc/default/cloudera-scm-server", line.format(tmp_path / "data"))
    host.set("restarts")
    assert monitor(host).returncode == SUCCESS


def test_a_server_that_dies_after_it_has_given_its_page_fails_a_start_in_the_end(host):
    """Only a start that fails makes Pacemaker take the other host."""
    for _ in range(2):
        assert host.run("start").returncode == SUCCESS
        host.kills_server()
        assert monitor(host).returncode == NOT_RUNNING
        host.run("stop")
    done = host.run("start")
    assert (done.returncode, CRASH_LOOP in done.stderr, host.said("tries")) == (GENERIC, True, "2")
    host.run("stop")
    assert host.run("start").returncode == SUCCESS
    assert monitor(host).returncode == SUCCESS


def test_pacemakers_own_restarts_are_no_deaths(host):
    for _ in range(3):
        assert host.run("start").returncode == SUCCESS
        assert monitor(host).returncode == SUCCESS
        assert host.run("stop").returncode == SUCCESS


@pytest.mark.parametrize("note", ["", "nonsense", "1 x y z", "1 5", "2 9 9 9 9"])
def test_a_note_of_deaths_that_is_none(host, note):
    host.run("start")
    host.notes(note)
    done = monitor(host)
    assert (done.returncode, done.stderr) == (SUCCESS, "")


def test_a_server_that_the_stop_of_its_unit_spares_is_ended(host):
    host.run("start")
    host.set("spares")
    assert (host.run("stop").returncode, host.is_alive()) == (SUCCESS, False)
