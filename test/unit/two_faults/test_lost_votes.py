"""A played pair with a quorum device and watchdogs, whose network and third host fail."""

import pytest
from played import cases, facts_of, faults, stage, watchdogs
from played.cases import Case
from played.protection import Protection
from played.walk import played_ground, procedures
from played.walk.ground import ALL_HOSTS
from played.walk.rules import Demand
from played.walk.stories import Mishap, Story
from played.world import Flaw

from _cmha.actions import fence, leave
from _cmha.checks import pause

CRASH, OFF = faults.LOSSES[:2]
CUT, THIRD_IS_OFF = "the host is cut off", "the third host crashes and stays off"
THIRD_RESTARTS = "the third host restarts"


@pytest.fixture
def played():
    with stage.staged("cms", Protection.QNETD) as played:
        yield played


def place_of(played):
    return played.opts, stage.SITE, played.outlines[0]


def list_reset(played):
    return [each.name for each in played.pair.watchdogs.resets]


def play(choice, *names):
    made = tuple((each, "active") for each in names)
    return cases.play(Case("cms", Protection.QNETD, choice, made, is_in_turn=True))


@pytest.mark.parametrize(("seconds", "reset"), [(15, []), (120, ["cms1", "cms2"])])
def test_the_service_is_back_after_the_network_with_nobody_typing(played, seconds, reset):
    played.site.cut_network(seconds)
    played.rest()
    assert (list_reset(played), played.is_served, len(played.pair.members)) == (reset, True, 2)


def test_a_host_that_has_crashed_stays_out(played):
    played.after(active=CRASH)
    assert ([each.name for each in played.pair.members], played.is_served) == (["cms2"], True)


def test_a_host_that_is_back_during_its_peers_wait_resets_itself_and_returns(played):
    played.after(active="the host is cut off for 30 s")
    assert (list_reset(played), len(played.pair.members)) == (["cms1"], 2)
    assert played.pair.serves(played.pair.hosts[1])


@pytest.mark.parametrize(("choice", "reset"), [("none", []), ("left", ["cms1"])])
def test_a_restart_of_the_third_host_resets_only_a_sole_host(played, choice, reset):
    played.choose(choice)
    played.after(active=THIRD_RESTARTS)
    assert (list_reset(played), played.is_served) == (reset, True)


def test_a_pause_prevents_no_reset(played):
    played.choose("pause")
    played.after(active=CUT)
    assert list_reset(played) == ["cms1"]


def test_the_judge_notices_a_wait_that_ends_before_the_reset(monkeypatch):
    assert play("none", CUT).broken == []
    monkeypatch.setattr(watchdogs, "FENCING_SECONDS", 5)
    assert "1: the service runs on both hosts" in play("none", CUT).broken


def test_the_judge_notices_a_host_that_stays_out_after_its_reset(monkeypatch):
    assert play("left", THIRD_RESTARTS).broken == []
    monkeypatch.setattr(watchdogs.Watchdogs, "_returns", lambda *_: False)
    assert "an outage waits for a person" in str(play("left", THIRD_RESTARTS).broken)


def test_the_judge_notices_a_pause_that_says_nothing_of_the_network(monkeypatch):
    story = Story(procedures.ON_THE_NETWORK, protection=Protection.QNETD)
    outcome = played_ground.play(story)
    assert (outcome.broken, outcome.serving) == ({}, ("cms1", "mgmt1"))
    monkeypatch.setattr(pause, "advise_on_network", lambda *_: None)
    assert Demand.NO_RESET in played_ground.play(story).broken


@pytest.mark.parametrize("is_fit", [True, False])
def test_recover_gets_quorum_from_the_booted_host_while_the_third_host_is_off(played, is_fit):
    played.pair.hosts[0].flaws |= set() if is_fit else {Flaw.MASKED}
    played.after(active=THIRD_IS_OFF).after(active=CRASH)
    done = played.recover()
    assert (done.code, done.steps[0]) == (0, "let cms1 rejoin its cluster"), done.told


def test_recover_moves_the_service_while_the_third_host_is_off():
    outcome = play("none", THIRD_IS_OFF, "the firewall shuts clients out")
    assert (outcome.broken, outcome.serves_on) == ([], "standby")


def test_no_stop_is_risked_whose_failure_would_reset_both_hosts():
    outcome = play("none", THIRD_IS_OFF, "a needed mount hangs")
    assert (outcome.broken, outcome.serves_on, outcome.steps) == ([], "active", [])


def test_recover_asks_for_no_word_that_would_give_no_quorum(played):
    played.after(active=THIRD_IS_OFF).after(active=OFF)
    done = played.recover(is_off=["cms1"])
    assert (done.code, done.steps, done.next) == (1, [], None)
    assert "start corosync-qnetd on the third host" in done.told
    played.site.absences.clear()
    played.rest()
    assert played.is_served


def test_status_says_why_there_is_no_quorum(played):
    played.after(active=THIRD_IS_OFF).after(active=OFF)
    (finding,) = (it for it in played.reports()[0]["findings"] if it.code == "no-quorum")
    assert "quorum device" in finding.text


def test_recover_starts_a_quorum_daemon_that_an_interrupted_start_has_left_out(played, monkeypatch):
    played.after(active=THIRD_IS_OFF).after(active=OFF)
    no_daemon = {"state": "Can't connect to QDevice socket", "tls": False, "votes": False}
    monkeypatch.setattr(facts_of, "_quorum_device", lambda *_: no_daemon)
    steps = played.recover(is_off=["cms1"], confirm=False).steps
    assert steps[0].startswith("let Pacemaker continue on cms2 alone")


@pytest.mark.parametrize("host", ALL_HOSTS)
def test_resume_takes_a_rebooted_host_in_whose_vote_is_needed(host):
    mishaps = (Mishap("{host} reboots", 1, host), Mishap("the third host crashes", 2))
    outcome = played_ground.play(Story("backup", mishaps, protection=Protection.QNETD))
    assert (outcome.broken, "refused" in outcome.tell()) == ({}, False), outcome.tell()


@pytest.mark.parametrize("action", [leave.leave, fence.fence])
@pytest.mark.parametrize("host", ["cms1", "cms2"])
def test_no_host_is_taken_out_while_the_quorum_device_doesnt_vote(played, action, host):
    played.after(active=THIRD_IS_OFF)
    assert "quorum" in action(*place_of(played), host, confirm=True)["error"]
    assert (len(played.pair.members), played.is_served) == (2, True)


def test_leave_says_that_the_sole_host_needs_the_quorum_device(played):
    assert "quorum device" in leave.leave(*place_of(played), "cms2", confirm=True)["next"]


def test_a_host_that_is_lost_in_a_pause_isnt_fenced_by_a_timer(played):
    """After the advice for work on the network, it runs the service, and no watchdog guards it."""
    played.choose("pause")
    played.pair.stop_cluster(played.pair.hosts[0])
    played.after(active=CUT)
    done = fence.fence(*place_of(played), "cms1", confirm=True)
    assert ("is_off=True" in done["error"], played.pair.fencings) == (True, [])


@pytest.mark.parametrize("limit", ["", "mgmt "])
def test_no_cluster_is_to_be_stopped_beside_a_host_that_has_missed_the_pause(limit):
    """That host would return by itself, get the third host's vote, and start a second service."""
    with stage.staged("mgmt", Protection.QNETD, does_time_pass=True) as played:
        ground, standby = played_ground.PlayedGround(played), played.pair.hosts[1]
        command = f"salt-run cmha.pause {limit}site=east confirm=True"
        with stage.replacing(ground.terminal.patches()):
            played.after(standby=CUT)
            without = str(ground.type(command).lines)
            played.pair.reconnect(standby)
            played.rest()
            with_both = str(ground.type(command).lines)
    assert ("cmha_corosync.stop" in without, "Bring mgmt2 back" in without) == (False, True)
    assert "cmha_corosync.stop" in with_both


def test_a_host_whose_cluster_is_stopped_isnt_fenced_by_a_timer(played):
    played.choose("left")
    done = fence.fence(*place_of(played), "cms2", confirm=True)
    assert ("resets only a host whose cluster runs" in done["error"], played.pair.fencings) == (
        True,
        [],
    )
