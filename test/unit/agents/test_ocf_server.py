"""The OCF agent of the server, run by a real sh, on a host that plays cloudera-scm-server."""

import socket
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pages
import pytest
from server_host import ServerHost

SUCCESS, GENERIC, UNIMPLEMENTED, INSTALLED, CONFIGURED, NOT_RUNNING = 0, 1, 3, 5, 6, 7


@pytest.fixture
def host(formula, tmp_path):
    host = ServerHost(formula, tmp_path)
    yield host
    host.clean()


def test_a_server_that_gives_its_page_is_started_and_runs(host):
    assert host.run("start").returncode == SUCCESS
    assert host.run("start").returncode == SUCCESS
    assert host.said("tries") == "1"
    assert host.run("monitor", interval=30).returncode == SUCCESS


def test_a_server_that_is_stopped(host):
    assert host.run("monitor").returncode == NOT_RUNNING
    assert host.run("stop").returncode == SUCCESS
    host.run("start")
    assert host.run("stop").returncode == SUCCESS
    assert not host.is_alive()
    assert host.run("monitor", interval=30).returncode == NOT_RUNNING


def test_a_server_that_died_without_systemd_noticing_is_started_anew(host):
    host.run("start")
    host.clean()
    assert host.run("monitor", interval=30).returncode == NOT_RUNNING
    assert host.said("unit") == "active"
    assert host.run("start").returncode == SUCCESS
    assert host.is_alive()


def test_an_init_script_that_an_older_package_has_left_is_not_asked(host):
    host.has_old_script()
    assert host.run("start").returncode == SUCCESS
    assert host.run("start").returncode == SUCCESS
    assert host.said("tries") == "1"
    assert host.run("monitor", interval=30).returncode == SUCCESS
    assert host.run("stop").returncode == SUCCESS
    assert not host.is_alive()


def test_what_gives_its_page_is_not_restarted_for_a_status_that_says_nothing(host):
    host.run("start")
    host.set("fails-status", 4)
    assert host.run("start").returncode == SUCCESS
    assert host.said("tries") == "1"
    assert host.run("monitor", interval=30).returncode == SUCCESS


def test_a_server_that_systemd_restarts_again_and_again_is_a_failure(host):
    """It would count as starting for half an hour."""
    host.is_unit_only()
    host.set("restarts")
    done = host.run("monitor", interval=30)
    assert (done.returncode, "has died, and systemd" in done.stderr) == (GENERIC, True)


def test_an_error_of_the_shell_is_no_word_to_pacemaker(host):
    """To that 2 means that the resource can run on no host as it is configured."""
    assert host.run("monitor", OCF_RESKEY_CRM_meta_timeout="1x").returncode == GENERIC


# --- hung, slow, starting ------------------------------------------------------------------------


def test_a_server_that_hangs_is_a_failure(host):
    host.run("start")
    host.set("page", "silent")
    done = host.run("monitor", seconds=8, interval=30)
    assert done.returncode == GENERIC
    assert done.stderr.startswith(
        f"ocf-exit-reason:cloudera-scm-server is running, but fails the HTTP check on port {host.port}"
    )
    assert 2 < done.took < 8  # one request alone isn't enough, and Pacemaker needn't end it


# 6: the time limit is near when the first was too slow
@pytest.mark.parametrize("seconds", [6, 12])
def test_one_slow_answer_is_no_failure(host, seconds):
    host.run("start")
    host.set("page", "slow")
    done = host.run("monitor", seconds=seconds, interval=30)
    assert (done.returncode, host.said("page")) == (SUCCESS, "ready")
    assert done.took > 2


def test_a_probe_asks_only_whether_it_runs(host):
    host.run("start")
    host.set("page", "silent")
    done = host.run("monitor", interval=0)
    assert (done.returncode, done.took < 3) == (SUCCESS, True)


@pytest.mark.parametrize("page", ["refused", "unready"])
def test_what_is_starting_is_left_alone_for_a_while(host, page):
    host.set("page", page)
    done = host.run("start", seconds=16)
    assert (done.returncode, host.is_alive()) == (SUCCESS, True)
    assert host.run("monitor", seconds=8, interval=30).returncode == SUCCESS
    late = host.run("monitor", seconds=8, interval=30, OCF_RESKEY_starting="0")
    assert late.returncode == GENERIC


def test_a_process_that_has_served_is_not_starting(host):
    host.set("page", "unready")
    host.run("start", seconds=8)
    host.set("page", "ready")
    assert host.run("monitor", interval=30).returncode == SUCCESS
    host.set("page", "unready")
    assert host.run("monitor", seconds=8, interval=30).returncode == GENERIC


def test_the_while_begins_anew_when_nobody_has_asked_for_long(host):
    """As in maintenance mode, in which a first start may upgrade the database."""
    host.set("page", "unready")
    host.starts_by_hand()
    for unwatched_seconds, code in ((0, GENERIC), (50, SUCCESS)):
        looked = int(float(Path("/proc/uptime").read_text().split()[0])) - unwatched_seconds
        host.notes(f"1 unknown none 1 0 0 2 {looked} 0 0 0 0 0 none")
        assert host.run("monitor", seconds=8, interval=5).returncode == code


@pytest.mark.parametrize("kind", [pages.encrypted, pages.wants_certificate, pages.is_old])
def test_a_server_that_refuses_this_client_does_not_hang(host, tmp_path, kind):
    """It was restarted, time and again."""
    host.run("start")
    with pages.serving(context=kind(tmp_path)) as port:
        done = host.run("monitor", seconds=8, interval=30, OCF_RESKEY_port=str(port))
        assert (done.returncode, done.took < 5) == (SUCCESS, True)


def test_it_speaks_https_where_the_page_does(host):
    """What isn't HTTP is asked by HTTPS; a port that speaks neither gives no page."""
    host.run("start")
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = str(other.getsockname()[1])
        done = host.run("monitor", seconds=8, interval=30, OCF_RESKEY_port=port)
        assert done.returncode == GENERIC
    host.run("stop")
    host.starts_by_hand()
    closed = host.run("monitor", seconds=8, interval=30, OCF_RESKEY_port=port)
    assert closed.returncode == SUCCESS  # nobody takes connections there yet


# --- a start that has to wait --------------------------------------------------------------------


def test_a_server_that_ends_itself_is_started_until_it_stays(host):
    host.set("page", "refused")
    for number in (1, 2):
        host.set(f"lives-{number}", "0.3")
    host.set("lives-3", "600")
    host.set("page-3", "ready")
    done = host.run("start", seconds=25)
    assert (done.returncode, host.said("tries")) == (SUCCESS, "3")


def test_an_old_claim_is_not_why_a_start_fails(host):
    host.logs("The database is owned by cms1")
    said = host.run("start", seconds=5).stderr.strip()
    assert ("owned" in said, said.endswith("/cloudera-scm-server.log")) == (False, True)


def test_a_server_that_goes_on_ending_itself_says_why(host):
    host.set("page", "refused")
    host.set("lives", 0)
    host.set("ends-during-start")  # else the last try may still run when the time is up
    host.set("claims", 9)
    done = host.run("start", seconds=8)
    assert done.returncode == GENERIC
    assert done.stderr.strip() == (
        f"ocf-exit-reason:no page on port {host.port} within 8 s, cloudera-scm-server is stopped; "
        "database is owned by cms1[2J"
    )
    assert done.took < 8


def test_a_start_that_is_refused_fails_at_once(host):
    host.set("fails-start")
    done = host.run("start")
    assert (done.returncode, done.took < 5) == (GENERIC, True)


# --- a stop that ends it -------------------------------------------------------------------------


@pytest.mark.parametrize("systemd", [True, False])
@pytest.mark.parametrize("how", ["hangs", "fails-stop"])
def test_what_does_not_end_by_itself_is_killed(host, how, systemd):
    host.has_systemd(systemd)
    host.set("stubborn")
    host.run("start")
    host.set(how)
    done = host.run("stop", seconds=12)
    assert (done.returncode, host.is_alive()) == (SUCCESS, False)
    assert "are killed" in done.stderr
    assert done.took < 12


@pytest.mark.parametrize("systemd", [True, False])
def test_a_server_that_has_lost_its_pid_file_runs_and_can_be_stopped(host, systemd):
    """To its init script it is stopped, and a second one would be started beside it."""
    host.has_systemd(systemd)
    host.run("start")
    pid = host.said("pid")
    host.set("pid")
    assert host.run("monitor").returncode == SUCCESS
    assert host.run("monitor", interval=30).returncode == SUCCESS
    assert host.run("start").returncode == SUCCESS
    assert host.said("tries") == "1"
    done = host.run("stop")
    host.set("pid", pid)
    assert (done.returncode, done.stderr, host.is_alive()) == (SUCCESS, "", False)


def test_who_only_names_the_server_is_none(host):
    """As somebody who looks for it among the processes."""
    with host.somebody_looks_for_it():
        assert host.run("monitor").returncode == NOT_RUNNING


def test_what_does_not_even_die_is_a_failure_in_time(host):
    host.run("start")
    for name in ("fails-stop", "immortal"):
        host.set(name)
    done = host.run("stop", seconds=12)
    assert (done.returncode, done.took < 12) == (GENERIC, True)
    assert "ocf-exit-reason:cloudera-scm-server is still running" in done.stderr


# --- what the host has ---------------------------------------------------------------------------


def test_a_unit_without_an_init_script(host):
    host.is_unit_only()
    assert host.run("validate-all").returncode == SUCCESS
    assert host.run("monitor").returncode == NOT_RUNNING
    assert host.run("start").returncode == SUCCESS
    assert host.run("monitor", interval=30).returncode == SUCCESS
    assert host.run("stop").returncode == SUCCESS


def test_a_host_without_systemd_and_without_the_server(host):
    host.is_unit_only()
    host.has_systemd(False)
    host.set("mute")
    done = host.run("monitor", seconds=10)
    assert (done.returncode, done.took < 3) == (NOT_RUNNING, True)


def test_a_host_without_the_server(host):
    host.is_unit_only()
    host.set("missing")
    assert host.run("monitor").returncode == NOT_RUNNING
    for action in ("start", "validate-all"):
        done = host.run(action)
        assert done.returncode == INSTALLED
        assert "cloudera-scm-server is not installed" in done.stderr


def test_a_unit_of_which_systemd_says_nothing_for_a_moment(host):
    host.is_unit_only()
    host.run("start")
    host.set("mute")
    assert host.run("monitor", interval=30).returncode == SUCCESS


def test_a_masked_service_goes_by_its_unit(host):
    host.set("masked")
    assert host.run("monitor").returncode == NOT_RUNNING


@pytest.mark.parametrize("how", ["#!/bin/sh\nexit 27", "#!/bin/sh\nexit 127"])
def test_a_curl_that_is_broken_is_not_held_against_the_server(host, how):
    host.run("start")
    host.without_curl(how)
    done = host.run("monitor", interval=30)
    assert (done.returncode, "curl is missing" in done.stderr) == (SUCCESS, True)


def test_a_probe_needs_no_curl(host):
    host.run("start")
    host.without_curl("")
    assert host.run("monitor").returncode == SUCCESS


@pytest.mark.parametrize("name", ["port", "starting"])
def test_a_parameter_that_is_no_number(host, name):
    done = host.run("validate-all", **{f"OCF_RESKEY_{name}": "30min"})
    assert (done.returncode, "whole numbers, not 30min" in done.stderr) == (CONFIGURED, True)


@pytest.mark.parametrize("note", ["99999999", "nonsense", ""])
def test_a_note_that_can_not_be_is_made_anew(host, note):
    host.run("start")
    host.set("page", "unready")
    host.notes(note)
    assert (
        host.run("monitor", seconds=8, interval=30, OCF_RESKEY_starting="60").returncode == SUCCESS
    )
    assert (
        host.run("monitor", seconds=8, interval=30, OCF_RESKEY_starting="0").returncode == GENERIC
    )


def test_where_nothing_can_be_noted_it_is_starting(host):
    host.set("page", "unready")
    host.no_notes()
    assert host.run("start", seconds=16).returncode == SUCCESS
    assert host.run("monitor", seconds=8, interval=30).returncode == SUCCESS


@pytest.mark.parametrize("code", [4, 127])
def test_a_status_that_says_nothing_clear_is_a_failure(host, code):
    host.set("fails-status", code)
    assert host.run("monitor").returncode == GENERIC
    assert host.run("stop", seconds=8).returncode == GENERIC


@pytest.mark.parametrize(
    ("said", "code", "answer"),
    [
        (
            "line 109: pstree: command not found",
            1,
            NOT_RUNNING,
        ),  # as Cloudera's own, where psmisc isn't there
        ("3: .: Can't open /lib/lsb/init-functions", 2, GENERIC),
        ("line 2: /etc/rc.d/init.d/functions: No such file or directory", 2, GENERIC),
        ("line 5: /var/run/x.pid: No such file or directory", 1, NOT_RUNNING),
        ("7: Syntax error: end of file unexpected", 2, GENERIC),
        ("12: Cannot fork", 2, GENERIC),
        ("fork: retry: Resource temporarily unavailable", 1, GENERIC),
    ],
)
def test_what_the_shell_says_of_the_init_script(host, said, code, answer):
    """Where that wasn't run to its end, nobody knows whether the server runs."""
    host.set("shell-says", said)
    host.set("fails-status", code)
    assert host.run("monitor", seconds=8).returncode == answer


def test_no_shell_has_reason_to_complain(host):
    shellcheck = Path(sys.executable).with_name("shellcheck")
    done = subprocess.run([shellcheck, host.script], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, "")


def test_an_action_that_it_does_not_know(host):
    done = host.run("promote")
    assert (done.returncode, "usage:" in done.stderr) == (UNIMPLEMENTED, True)
    assert host.run("usage").returncode == SUCCESS


def test_its_metadata_has_the_times_of_the_defaults(host, defaults):
    metadata = ET.fromstring(host.run("meta-data").stdout)
    said = {each.get("name"): each.get("timeout") for each in metadata.iter("action")}
    for name, operation in defaults["agents"]["ocf:cm:server"]["primitive"]["operations"].items():
        assert said[name] == operation["timeout"]
    (port, _) = metadata.iter("content")
    assert port.get("default") == str(host.port)
