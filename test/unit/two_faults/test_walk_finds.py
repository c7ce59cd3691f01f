"""Stories in which cmha's advice once led nowhere, or a screen kept something back."""

import re

import pytest
from played.protection import Protection
from played.walk import mishaps, played_ground
from played.walk.stories import Mishap, Story

DIES, CRASHES = "{host} dies for good, with its BMC", "{host} crashes, and boots"
POWER = "the power fails, and comes back"


def walk(procedure, *happening, **more):
    """Returns all that was typed and shown, and the hosts that serve in the end."""
    outcome = played_ground.play(Story(procedure, happening, **more))
    assert (outcome.broken, outcome.excuses) == ({}, set()), outcome.tell()
    return "\n".join(outcome.told), outcome.serving


def find_status(told):
    """The first screen of status after the last mishap."""
    return re.search(r"cmha.status .*\n((?:    \|.*\n)+)", told.rpartition("# cms")[2] + "\n")[1]


@pytest.mark.parametrize("protection", Protection)
@pytest.mark.parametrize(("dead", "survivor"), [("cms1", "cms2"), ("cms2", "cms1")])
def test_status_asks_whether_a_host_is_off_though_its_peer_has_a_new_version(
    protection, dead, survivor
):
    told, serving = walk("upgrade", Mishap(DIES, 6, dead), protection=protection, is_careful=True)
    shown = find_status(told)
    assert f"is_off={dead}" in shown.splitlines()[-1]
    assert not re.search("database's version|can't continue alone", shown)
    assert serving == (survivor, "mgmt1")


def test_status_asks_whether_a_mgmt_host_is_off_though_the_server_is_stopped():
    told, serving = walk("backup", Mishap(DIES, 1, "mgmt1"), is_careful=True)
    assert told.index("is_off=mgmt1") < told.index("# back up")
    assert ("can't continue alone" in told, serving) == (False, ("cms1", "mgmt2"))


@pytest.mark.parametrize("protection", Protection)
def test_an_upgraded_survivor_starts_its_paused_cluster_after_a_power_failure(protection):
    _, serving = walk("upgrade", Mishap(DIES, 6, "cms1"), Mishap(POWER, 6), protection=protection)
    assert serving == ("cms2", "mgmt1")


def test_resume_advises_no_recovery_for_a_host_that_is_down():
    told, _ = walk("backup", Mishap(DIES, 1, "mgmt2"))
    assert "mgmt2 doesn't answer. When it is back: salt-run cmha.rejoin node=mgmt2" in told
    assert "mgmt2 is out of the cluster" not in told


@pytest.mark.parametrize("host", ["cms1", "mgmt1"])
@pytest.mark.parametrize("is_careful", [True, False])
def test_resume_takes_a_holder_back_that_has_crashed_and_booted(host, is_careful):
    told, serving = walk(
        "backup", Mishap(CRASHES, 1, host), protection=Protection.FENCING, is_careful=is_careful
    )
    assert ("refused" in told, serving) == (False, ("cms1", "mgmt1"))


def test_an_interrupted_resume_says_why_the_other_host_gets_the_service():
    interrupted = Mishap(mishaps.CTRL_C, 2, during=2)
    told, serving = walk("backup", Mishap(CRASHES, 1, "cms1"), interrupted)
    assert "on cms2, still in the pause, because cms1 is out of its cluster" in told
    assert serving == ("cms2", "mgmt1")


def test_a_file_that_was_reset_on_both_hosts_is_named_once_a_start_has_failed():
    reset = Mishap("the settings are reset on {host} and its peer", 1, "cms1")
    told, serving = walk("drill", reset, Mishap(POWER, 1))
    assert "db.properties names no database" in told.partition(f"# {POWER}")[2]
    assert len(serving) == 2


def test_no_wait_for_the_roles_is_advised_while_the_server_is_down():
    no_start = Mishap("each start fails on {host} and its peer", 0, "cms1")
    told, _ = walk("drill", no_start, Mishap(POWER, 0), pair="mgmt", is_careful=True)
    assert "no role of the Management Service runs on mgmt1" in told
    assert "so wait up to" not in told


def test_no_wait_for_the_roles_is_advised_on_a_host_that_is_certain_to_fail():
    reset = Mishap("the settings are reset on {host}", 1, "mgmt2")
    told, _ = walk("drill", reset, Mishap(CRASHES, 1, "mgmt1"), is_careful=True)
    assert "no role of the Management Service runs on mgmt2" in told
    assert "so wait up to" not in told


def test_status_advises_to_continue_a_patch_only_once_its_host_is_up():
    told, serving = walk("patch", Mishap(DIES, 0, "cms2", during=2), is_careful=True)
    assert "once cms2 is up and the service runs on the peer, continue with" in told
    assert serving == ("cms1", "mgmt1")


@pytest.mark.parametrize("dead", ["cms1", "mgmt2"])
def test_resume_asks_whether_a_host_is_off_also_where_no_cluster_runs(dead):
    told, serving = walk("upgrade", Mishap(POWER, 3), Mishap(DIES, 7, dead), reads_from_top=True)
    assert f"bring {dead} back, or, if you have verified that {dead} has no power" in told
    assert len(serving) == 2


def test_no_wait_for_the_roles_is_advised_while_nobody_knows_whether_the_server_runs():
    reboot = Mishap("{host} reboots", 2, "mgmt2", during=7)
    more = {"on_second": ("mgmt",), "is_careful": True}
    told, _ = walk("leave and rejoin", Mishap(DIES, 1, "cms2"), reboot, **more)
    assert "no role of the Management Service runs on mgmt1; no role starts without" in told
    assert "so wait up to" not in told


def pause_mgmt_and_lose_the_server(*happening, **more):
    failing = Mishap("each start fails on {host} and its peer", 1, "cms1")
    lost = (failing, Mishap(CRASHES, 1, "cms1"))
    return walk("pause of one pair", *lost, *happening, pair="mgmt", is_careful=True, **more)


def test_the_resume_of_mgmt_is_advised_only_for_when_the_server_is_back():
    told, serving = pause_mgmt_and_lose_the_server(reads_from_top=True)
    assert "when Cloudera Manager Server runs again, resume it: salt-run cmha.resume mgmt" in told
    assert len(serving) == 2


def test_a_patch_that_was_interrupted_in_its_last_step_is_closed_by_its_repetition():
    interrupted, crash = Mishap(mishaps.CTRL_C, 0, during=15), Mishap("the third host crashes", 1)
    more = {"protection": Protection.QNETD, "is_careful": True, "reads_from_top": True}
    told, _ = walk("patch", interrupted, crash, on_second=("cms",), **more)
    assert "east cms: nothing to do" in told


def test_a_refused_resume_of_mgmt_also_names_a_server_that_no_resume_will_start():
    lost_file = Mishap("{host} loses a file that the service needs", 2, "mgmt1")
    told, serving = pause_mgmt_and_lose_the_server(lost_file)
    (refusal, *_) = (line for line in told.splitlines() if "| refused" in line)
    assert "Server (cloudera-scm-server) is down" in refusal
    assert len(serving) == 2


def test_a_host_that_is_reset_for_its_peers_crash_may_lose_the_service():
    happening = Mishap("the third host crashes", 1), Mishap(CRASHES, 1, "cms1")
    more = {"protection": Protection.QNETD, "on_second": ("cms",), "is_careful": True}
    told, serving = walk("leave and rejoin", *happening, pair="mgmt", **more)
    assert "east cms is poor: cloudera-scm-server runs on cms1" in told
    assert serving == ("cms1", "mgmt1")


def test_the_question_whether_a_host_is_off_keeps_the_host_to_use():
    more = {"on_second": ("cms",), "is_careful": True}
    told, serving = walk("leave and rejoin", Mishap(DIES, 2, "cms1"), **more)
    asked = re.findall(r"has no power, run: (.*)", told)
    assert set(asked) == {"salt-run cmha.recover site=east is_off=cms1 use=cms2 confirm=True"}
    assert serving == ("cms2", "mgmt1")


def test_a_patch_that_has_left_the_service_down_advises_recover_first():
    failing = Mishap("each start fails on {host} and its peer", 0, "cms1")
    reset = Mishap("the settings are reset on {host}", 0, "mgmt1")
    told, serving = walk("patch", failing, reset, is_careful=True)
    assert "First bring the service back: salt-run cmha.recover site=east. To continue" in told
    assert len(serving) == 2


def test_a_sole_host_is_resumed_once_the_third_host_has_restarted():
    happening = Mishap(DIES, 1, "cms2"), Mishap("the third host restarts", 1)
    told, serving = walk("upgrade", *happening, protection=Protection.QNETD)
    assert "the quorum device doesn't vote; bring back either of them" in told
    assert serving == ("cms1", "mgmt1")


NEW_STANDBY = Mishap("the server's standby has got the new packages", 0)
UNMEANT_STARTS = {
    "a newer standby, and the active host dies": ("backup", NEW_STANDBY, Mishap(DIES, 0, "cms1")),
    "a newer standby, and the holder dies": ("backup", NEW_STANDBY, Mishap(DIES, 2, "cms1")),
    "a resume in a restore": ("restore", Mishap(mishaps.TOO_EARLY, 3)),
    "a package in a restore": ("restore", Mishap("a package starts its service on {host}", 3, "cms1")),
}  # fmt: skip


@pytest.mark.parametrize("story", UNMEANT_STARTS)
def test_no_server_starts_on_data_that_nobody_meant_it_for(story):
    _, serving = walk(*UNMEANT_STARTS[story], is_careful=True)
    assert len(serving) == 2
