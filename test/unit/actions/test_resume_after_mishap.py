"""Where a resume has the service started, and what it says, when something has gone wrong in the pause."""
# ruff: noqa: F811 (the fixtures are imported)

import facts
import pytest
from masters import PAIR
from pair_at_master import fails
from paused_pair_at_master import (  # noqa: F401
    ENDED,
    NEW,
    OLD,
    PACKAGE,
    STARTING,
    codes,
    pair,
    pause,
    resume,
    stopped,
    upgraded,
)
from wording import has_facts

from _cmha.actions import pause as pauses
from _cmha.checks import host_state
from _cmha.master.client import HostError
from _cmha.reports import known_pause, server_version
from _cmha.util.findings import ERROR, WARNING, Concern, Finding

WORD = "salt-run cmha.recover site=east is_off=h2 confirm=True"
LOOPING = {"began": 100, "ended": None, "restarts": 7, "has_failed": False, "is_restarting": False}


def with_finding(monkeypatch, finding):
    fitness = {finding.host: {"fit": finding.severity != ERROR, "findings": [finding]}}
    monkeypatch.setattr("_cmha.checks.standby.judge_hosts", lambda *_: fitness)


def kill_holder(pair):
    def ping(host):
        raise HostError(f"{host} is silent", host_state.SILENT)

    pair.dead, pair.running, pair.where = {"h2"}, {"h1"}, []
    pair.answers["test.ping"] = ping


def test_a_resume_does_not_wait_for_fence_devices(stopped):
    asked = []
    stopped.answers["crm_resource.wait"] = lambda host, seconds, **options: asked.append(options)
    assert (resume()["error"], asked) == (None, [{"with_devices": False}])


# --- where it starts -----------------------------------------------------------------------------


def test_a_backup_leaves_the_service_on_the_second_host(stopped):
    assert has_facts(resume(confirm=False)["steps"][0], "start cm on cms2")
    done = resume()
    assert (stopped.where, done["state"]["name"], done["state"]["nodes"]) == (
        ["cms2"],
        "serves",
        ["cms2"],
    )
    assert "because" not in " ".join(done["done"])


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"running": {"h1"}}, "cms2 is out of its cluster"),
        ({"unfit": {"cms2": {"standby": True}}}, "cms2 is standby"),
        ({"unable": {"h2": ["its unit is masked"]}}, "its unit is masked"),
        (
            {"leftovers": [{"id": "cli-ban-cm-on-cms2", "resource": "cm", "node": "cms2"}]},
            "cli-ban",
        ),
    ],
)
def test_the_other_host_gets_the_service_of_a_holder_that_can_not_have_it(stopped, changes, why):
    vars(stopped).update(changes)
    assert has_facts(
        " ".join(resume(confirm=False)["steps"]), f"start cm on cms1 … because  … {why}"
    )
    done = resume()
    assert (done["error"], stopped.where) == (None, ["cms1"])
    assert has_facts(" ".join(done["done"]), f"on cms1, still in the pause, because  … {why}")


def test_after_a_start_that_fails_on_the_holder_force_lets_pacemaker_try_both_hosts(stopped):
    stopped.failing, stopped.looks = ["cms2"], [ENDED]
    assert "force=True" in resume()["next"]
    done = resume(force=True)
    assert done["error"] is None
    assert has_facts(done["done"][-2], "on cms1, because … cms2 … timed out")


def differing(text, item="database"):
    found = {"item": item, "subject": "it", "text": text, "is_refused": False}
    return {"needs": {**facts.NEEDS, "packages": {PACKAGE: OLD}, "differences": [found]}}


@pytest.mark.parametrize(
    ("before", "after", "is_refused"),
    [([], ["h2"], False), (["h2"], ["h2"], True), (["h1", "h2"], ["h1", "h2"], False)],
)
def test_a_difference_is_meant_if_it_is_this_pauses_work_or_both_hosts_have_it(
    pair, master, before, after, is_refused
):
    pair.more = dict.fromkeys(before, differing("another database"))
    pause()
    pair.more = dict.fromkeys(after, differing("another database"))
    assert codes(resume()) == ["start-refused"] * is_refused


def test_a_mount_that_both_hosts_have_lost_in_the_pause_is_never_meant(stopped, actions):
    stopped.more = dict.fromkeys(("h1", "h2"), differing("/data isn't mounted on it", "mounts"))
    assert (codes(resume()), actions) == (["start-refused"], [])
    assert resume(force=True)["error"] is None
    assert actions[:2] == ["cmha_restart.force_next_start h2", "cmha_pause.start h2"]


@pytest.mark.parametrize(("confirm", "force"), [(True, False), (False, True)])
def test_only_a_confirmed_force_overrides_the_start_guard(stopped, actions, confirm, force):
    stopped.more = dict.fromkeys(("h1", "h2"), differing("another database"))
    assert resume(confirm=confirm, force=force)["error"] is None
    assert [each for each in actions if "force_next_start" in each] == []


def test_two_unfit_hosts_keep_the_pause(stopped, actions):
    stopped.unable = dict.fromkeys(("h1", "h2"), ("its unit is masked",))
    assert (codes(resume()), actions) == (["service-cannot-start"] * 2, [])


def test_the_other_host_does_not_get_a_server_whose_database_may_have_moved(
    stopped, actions, monkeypatch
):
    with_finding(monkeypatch, Finding("database-mismatch", WARNING, "two databases", host="h2"))
    stopped.unable = {"h2": ["it can't start"]}
    assert (codes(resume()), actions) == (["service-cannot-start"], [])


@pytest.mark.parametrize(("host", "is_told"), [("h2", True), ("h1", False)])
def test_a_doubt_on_the_start_is_a_warning(stopped, monkeypatch, host, is_told):
    doubt = Finding("jdbc-driver-missing", WARNING, "no driver", host=host)
    with_finding(monkeypatch, doubt.concerning(Concern.START))
    done = resume()
    assert (done["error"], any("no driver" in each for each in done["notes"])) == (None, is_told)


# --- a holder that has died ----------------------------------------------------------------------


def test_the_survivor_makes_the_first_start_once_the_holder_is_declared_off(
    upgraded, fence, actions
):
    kill_holder(upgraded)
    refused = resume()
    assert (codes(refused), actions) == (["service-state-unknown"], [])
    assert (WORD in refused["next"], "force" in refused["error"]) == (True, False)
    assert "cmha.resume" in fence("h2", is_off=True, confirm=True)["next"]
    assert resume()["error"] is None
    assert actions.index("cmha_pause.start h1") < actions.index("cmha_pause.end h1")


def test_a_dead_holder_can_be_fenced_in_a_pause_and_stays_the_holder(stopped, fence, actions):
    """It boots again, and may then start the service by its saved CIB."""
    kill_holder(stopped)
    assert (fence("h2")["error"], actions) == (None, [])
    assert fence("h2", confirm=True)["error"] is None
    assert (actions, stopped.mark.endswith("&holder=cms2")) == (["cmha_fencing.fence h1"], True)


def test_a_former_holder_that_is_back_does_not_get_the_first_start(upgraded, fence, actions):
    kill_holder(upgraded)
    fence("h2", is_off=True, confirm=True)
    upgraded.dead = set()
    assert resume()["error"] is None
    assert [each for each in actions if "pause.start" in each] == ["cmha_pause.start h1"]


def test_a_holder_that_can_not_be_fenced_stays_the_holder(stopped, fence, actions):
    kill_holder(stopped)
    stopped.unfenced = ["no device answers"]
    assert (codes(fence("h2", confirm=True)), actions) == (["cannot-fence"], [])


def test_a_forced_resume_says_who_makes_the_first_start_and_remembers_the_version(
    upgraded, master, tmp_path
):
    master.opts = opts = {"cachedir": str(tmp_path)}
    kill_holder(upgraded)
    upgraded.answers["cmha.verify"] = "it hasn't started"
    upgraded.answers["cmha_pause.end"] = True
    assert any("first start" in each for each in resume(force=True, opts=opts)["notes"])
    assert server_version.load(opts, "east", "cms") == {PACKAGE: NEW}


# --- what it says --------------------------------------------------------------------------------


def test_unequal_versions_get_no_way_around(stopped):
    stopped.versions["h2"] = NEW
    error = resume()["error"]
    assert [each in error for each in ("force", "preflight:skip", "rolling back")] == [
        False,
        False,
        True,
    ]


def test_a_first_start_that_systemd_repeats_names_the_stop(upgraded):
    upgraded.looks = [{**STARTING, "pid": pid} for pid in range(1, 9)]
    assert has_facts(
        resume()["next"], "keeps restarting … cmha.pause site=east stop=True … database"
    )


def test_a_server_that_has_failed_in_a_pause_without_an_upgrade_is_waited_for(stopped):
    """Status advises a resume for it."""
    stopped.services["h2"], stopped.is_starting, stopped.units = "running", True, {"h2": LOOPING}
    assert (resume()["error"], stopped.where) == (None, ["cms2"])


def test_a_pause_and_a_resume_tell_what_they_have_done(pair, master):
    paused = pause()
    assert [each.split()[0] for each in paused["done"]] == ["paused", "stopped"]
    assert paused["state"]["name"] == "stopped-in-pause"
    assert [each.split()[0] for each in resume()["done"]] == [
        "started",
        "waited",
        "told",
        "ended",
        "verified",
    ]


@pytest.mark.parametrize("others", [[], ["mgmt"]])
def test_a_resume_of_one_pair_names_the_pair_that_stays_paused(stopped, master, tmp_path, others):
    master.opts = opts = {"cachedir": str(tmp_path)}
    for name in others:
        known_pause.save(opts, "east", name, {"by": "ann", "since": None, "reason": None})
    then = resume(opts=opts)["next"]
    assert has_facts(then, "mgmt stays paused … cmha.resume site=east confirm=True") is bool(others)


def test_a_standby_that_has_left_is_told_to_rejoin(stopped, master, tmp_path, monkeypatch):
    master.opts = opts = {"cachedir": str(tmp_path)}
    monkeypatch.setattr("_cmha.reports.history.find_left", lambda *_: {"cms1": "ann took it out"})
    stopped.running = {"h2"}
    assert resume(opts=opts, outline=PAIR)["next"].endswith("cmha.rejoin node=h1 confirm=True")


def test_a_failed_start_without_an_upgrade_is_not_noted_as_one(stopped):
    stopped.services["h2"], stopped.is_starting, stopped.units = "running", True, {"h2": LOOPING}
    stopped.looks = [{**STARTING, "pid": pid} for pid in range(1, 9)]
    assert ("next_steps" in resume(), "changed" in stopped.mark) == (False, False)


def test_a_server_that_has_never_run_needs_no_restore(upgraded):
    upgraded.answers["cmha_pause.start"] = fails("h2: Assertion failed")
    assert "next_steps" not in resume()


@pytest.mark.parametrize("code", ["server-unreachable", "server-refuses"])
def test_the_check_of_the_agents_counts_on_a_server_that_is_still_starting(
    stopped, monkeypatch, code
):
    with_finding(monkeypatch, Finding(code, ERROR, "connection refused", host="h1"))
    assert pauses.check_resume({}, "east", PAIR, force=False, answers={})["error"] is None
    assert codes(resume()) == [code]
