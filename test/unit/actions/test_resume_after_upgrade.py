"""What a resume does when Cloudera's packages have changed during the pause."""
# ruff: noqa: F811 (the fixtures are imported)

import contextlib
import signal

import pytest
from masters import PAIR
from pair_at_master import fails
from paused_pair_at_master import (  # noqa: F401
    ENDED,
    NAMES,
    NEW,
    OLD,
    PACKAGE,
    SERVING,
    STARTING,
    codes,
    pair,
    pause,
    resume,
    stopped,
    upgraded,
)
from wording import has_facts

from _cmha.checks import host_state, package_change
from _cmha.checks.service_state_rules import MOST_ENDS
from _cmha.cib import holder, pause_mark
from _cmha.master.client import HostError
from _cmha.reports import server_version

FIRST_START = [
    "cmha h1+h2",
    "cmha_pause.note_change h1",
    "cmha_pause.start h2",
    "cmha_pause.probe h1",
    "cmha_pause.end h1",
    "cmha.verify h1+h2",
]


def served_with(version):
    changed = {"packages": [f"{PACKAGE} {version} -> {NEW}"]}
    return {"served": {"last": 1, "never": False, "since": 1, "changed": changed, "unchecked": []}}


def test_the_mark_has_the_versions_before_its_holder(stopped):
    assert "&cloudera=cms1:7.4.4%2Ccms2:7.4.4&" in stopped.mark
    assert stopped.mark.endswith("&holder=cms2")


def test_a_version_may_have_an_epoch():
    versions = {"a": "1:7.4.4-1~deb", "b": ""}
    mark = holder.put(
        pause_mark.with_change(pause_mark.encode("ann", "", "&changed", versions)), "b"
    )
    assert pause_mark.decode_notes(mark) == {
        "holder": "b",
        "versions": versions,
        "has_changed": True,
        "stop": "",
        "differed": [],
    }


def test_without_a_change_the_server_starts_before_the_pause_ends_too(stopped, actions):
    assert (resume()["error"], actions) == (None, FIRST_START[2:])


def test_a_start_on_a_half_restored_database_keeps_the_pause(stopped, actions):
    stopped.looks = [STARTING, ENDED]
    done = resume()
    assert (codes(done), actions) == (["first-start-failed"], ["cmha_pause.start h2"])
    assert stopped.maintenance["on"]


def test_a_new_version_is_started_on_the_holder_before_the_pause_ends(upgraded, actions):
    assert (resume()["error"], actions, upgraded.where) == (None, FIRST_START, ["cms2"])


def test_a_dry_run_lists_the_same_steps(upgraded, actions):
    planned = resume(confirm=False)
    assert (planned["error"], actions) == (None, [])
    assert planned["steps"] == resume()["steps"]


def test_new_agents_get_the_state_before_they_start(upgraded, actions):
    resume(outline={**PAIR, "role": "agent"})
    assert actions[:2] == ["cmha h1+h2", "cmha_pause.start h2"]


def test_a_standby_that_catches_up_is_no_upgrade(pair, actions):
    pair.versions["h1"] = "7.4.2"
    pause()
    pair.versions["h1"] = OLD
    assert resume()["error"] is None
    assert ("cmha h1+h2" in actions, "cmha_pause.note_change h1" in actions) == (True, False)


def test_a_unit_that_a_package_has_enabled_gets_the_state(stopped, actions):
    stopped.more = {"h1": {"at_boot": [PAIR["service"]]}}
    assert (resume()["error"], actions[:2]) == (None, ["cmha h1+h2", "cmha_pause.start h2"])


def test_nothing_is_done_until_both_hosts_are_upgraded(stopped, actions):
    stopped.versions["h2"] = NEW
    assert (codes(resume()), actions) == (["cloudera-version-mismatch"], [])


def test_the_state_comes_before_the_checks_that_it_may_satisfy(upgraded):
    upgraded.unable = {"h1": ["its resource agent is gone"]}
    upgraded.answers["cmha"] = lambda *_, **__: upgraded.unable.clear()
    assert resume()["error"] is None


def test_no_first_start_where_the_standby_could_not_follow(upgraded, actions):
    upgraded.unable = {"h1": ["its unit is masked"]}
    assert (codes(resume()), actions) == (["service-cannot-start"], ["cmha h1+h2"])


def test_a_state_that_fails_starts_nothing(upgraded, actions):
    upgraded.answers["cmha"] = "the resource agent doesn't answer"
    done = resume()
    assert (actions, OLD in done["next_steps"][1]) == (["cmha h1+h2"], True)


def test_a_start_far_longer_than_any_timeout_of_pillar(upgraded):
    upgraded.looks = [*[STARTING] * 1000, SERVING]
    assert resume()["error"] is None
    assert upgraded.now > 100 * PAIR["timeouts"]["started"]


@pytest.mark.parametrize("force", [False, True])
@pytest.mark.parametrize(
    ("look", "code"),
    [
        (KeyboardInterrupt(), "interrupted"),
        (SystemExit(), "interrupted"),
        (STARTING, "first-start-unfinished"),
        (HostError("h2 is silent", host_state.SILENT), "host-silent"),
    ],
)
def test_a_wait_that_ends_leaves_the_start_alone_and_is_taken_up_again(
    upgraded, actions, look, code, force
):
    upgraded.looks = [STARTING, look]
    done = resume(force=force)
    assert (codes(done), actions) == ([code], FIRST_START[:3])
    assert done["next"].endswith("salt-run cmha.resume cms site=east confirm=True")
    assert "next_steps" not in done
    upgraded.looks = [STARTING, STARTING, SERVING]
    assert resume(force=force)["error"] is None
    assert actions[3:] == [each for each in FIRST_START if "pause.start" not in each]


@pytest.mark.parametrize(
    "looks",
    [
        [HostError("h2 is silent", host_state.SILENT), SERVING],
        [STARTING, ENDED, {**STARTING, "pid": 8}, SERVING],
    ],
    ids=["the minion restarts", "systemd restarts the server once"],
)
def test_what_is_no_failure(upgraded, looks):
    upgraded.looks = looks
    assert resume()["error"] is None


def test_a_ctrl_c_that_salt_swallows_ends_the_wait_too(upgraded):
    def look(*_):
        with contextlib.suppress(KeyboardInterrupt):
            signal.raise_signal(signal.SIGINT)
        return STARTING

    upgraded.answers["cmha_pause.look_at_server"] = look
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        assert codes(resume()) == ["interrupted"]
        assert signal.getsignal(signal.SIGINT) is signal.default_int_handler
    finally:
        signal.signal(signal.SIGINT, before)


def test_the_claim_of_the_old_server_is_waited_for(upgraded, actions):
    upgraded.looks = [{**ENDED, "owner": "cms1"}, SERVING]
    assert (resume()["error"], actions.count("cmha_pause.start h2")) == (None, 2)


@pytest.mark.parametrize(
    "looks",
    [
        [STARTING, ENDED],
        [{**STARTING, "pid": pid} for pid in range(1, 9)],
        [{**ENDED, "owner": "a stranger"}],
    ],
    ids=["ends", "crash loop", "claimed for good"],
)
def test_a_start_that_fails_leaves_the_pair_paused_and_names_the_way_back(upgraded, actions, looks):
    upgraded.looks = looks
    done = resume()
    assert (codes(done), set(actions)) == (["first-start-failed"], set(FIRST_START[:3]))
    stop, work, again = done["next_steps"]
    assert stop.endswith("salt-run cmha.pause site=east stop=True confirm=True")
    assert (OLD in work, again.endswith("salt-run cmha.resume site=east confirm=True")) == (
        True,
        True,
    )


def test_a_start_that_is_refused_is_a_failure(upgraded):
    upgraded.answers["cmha_pause.start"] = fails("h2: Assertion failed")
    assert codes(resume()) == ["first-start-failed"]


def test_force_ends_the_pause_after_a_failed_start(upgraded):
    upgraded.looks = [ENDED]
    assert (resume(force=True)["error"], upgraded.mark) == (None, None)


@pytest.mark.parametrize("has_resumed", [True, False])
def test_a_rollback_within_one_pause_is_a_change_too(upgraded, actions, has_resumed):
    upgraded.looks = [ENDED]
    (resume if has_resumed else pause)()
    upgraded.versions, upgraded.looks = dict.fromkeys(NAMES, OLD), [SERVING]
    actions.clear()
    assert (resume()["error"], actions) == (None, FIRST_START)


@pytest.mark.parametrize("where", [["cms2"], []])
def test_a_start_by_a_package_is_waited_for(upgraded, actions, where):
    upgraded.services["h2"], upgraded.is_starting, upgraded.where = "running", True, where
    assert resume()["error"] is None
    assert actions == [each for each in FIRST_START if "pause.start" not in each]


def test_a_pause_stops_no_first_start_and_says_how_to_end_one_that_hangs(upgraded, actions):
    upgraded.services["h2"], upgraded.is_starting = "running", True
    done = pause()
    assert (codes(done), actions) == (["first-start-at-risk"], [])
    assert has_facts(done["error"], "cmha.resume … hangs … stop … on h2 … repeat this command")
    assert pause(stop=False)["error"] is None
    upgraded.services["h2"], upgraded.is_starting = "stopped", False
    assert pause()["error"] is None


@pytest.mark.parametrize(
    ("version", "is_starting", "restarts"),
    [(OLD, True, 0), (NEW, False, 0), (NEW, True, MOST_ENDS)],
    ids=["a start without an upgrade", "a first start that has ended", "one that keeps failing"],
)
def test_a_pause_stops_any_other_server(stopped, version, is_starting, restarts):
    stopped.versions = dict.fromkeys(NAMES, version)
    stopped.services["h2"], stopped.is_starting = "running", is_starting
    unit = {"began": 1, "ended": None, "has_failed": False, "is_restarting": False}
    stopped.units["h2"] = {**unit, "restarts": restarts}
    assert (pause()["error"], stopped.services["h2"]) == (None, "stopped")


def test_a_server_on_the_other_host_is_one_short_refusal(upgraded, actions):
    upgraded.services["h1"] = "running"
    done = resume()
    assert (codes(done), actions) == (["started-by-hand"], ["cmha h1+h2"])
    assert (done["error"].count("--refresh"), len(done["error"]) < 250) == (1, True)


def test_a_standby_that_has_rebooted_is_no_obstacle(upgraded):
    upgraded.running = {"h2"}
    done = resume()
    assert (done["error"], done["outside"], upgraded.where) == (None, ["h1"], ["cms2"])


@pytest.fixture
def rejoining(upgraded, monkeypatch):
    """``refusal``: why a node that is out can't rejoin."""

    def rejoin(opts, site, pair, host, confirm):
        upgraded.running |= set() if upgraded.refusal else {host}
        return {"error": upgraded.refusal}

    upgraded.refusal = None
    monkeypatch.setattr("_cmha.actions.rejoin.rejoin", rejoin)
    return upgraded


def test_a_holder_that_has_rebooted_rejoins_for_the_first_start(rejoining):
    rejoining.running = {"h1"}
    planned = resume(confirm=False)
    assert (planned["error"], rejoining.running) == (None, {"h1"})
    done = resume()
    assert (done["error"], rejoining.running, rejoining.where) == (None, set(NAMES), ["cms2"])
    assert done["steps"] == planned["steps"]


def test_a_holder_that_can_not_rejoin_keeps_the_pair_paused(rejoining, actions):
    """recover takes no host back into a paused cluster, so it would be no advice."""
    rejoining.running, rejoining.refusal = {"h1"}, "its Pacemaker is too old"
    done = resume()
    assert (codes(done), actions) == (["node-stopped"], ["cmha h1+h2"])
    assert "too old" in done["steps"][1]
    assert "salt-run cmha.rejoin node=h2" in done["error"]


@pytest.fixture
def fencing(rejoining):
    """Pacemaker would fence a node that is out."""

    def plan(*_):
        out = [name for host, name in NAMES.items() if host not in rejoining.running]
        return {"effects": [{"action": "Fence", "what": name, "where": "reboot"} for name in out]}

    rejoining.answers["crm.plan"] = plan
    return rejoining


@pytest.mark.parametrize("member", ["h1", "h2"])
def test_a_host_that_has_rebooted_rejoins_and_is_not_fenced(fencing, member):
    fencing.running = {member}
    planned = resume(confirm=False)
    assert (planned["error"], fencing.running) == (None, {member})
    done = resume()
    assert (done["error"], fencing.running, fencing.where) == (None, set(NAMES), ["cms2"])
    assert (done["steps"], "outside" in done) == (planned["steps"], False)


def test_a_standby_that_can_not_rejoin_does_not_keep_the_server_down(fencing):
    fencing.running, fencing.refusal = {"h2"}, "its Pacemaker is too old"
    done = resume()
    assert (done["error"], done["outside"], "too old" in done["steps"][1]) == (None, ["h1"], True)


def test_a_mark_of_an_earlier_release_goes_by_what_last_served(pair, master, actions, tmp_path):
    master.opts = opts = {"cachedir": str(tmp_path)}
    pause(opts=opts)
    assert server_version.load(opts, "east", "cms") == {PACKAGE: OLD}
    pair.mark = "version=1&by=ann&since=2026-11-24T12:00:00Z&reason="
    pair.versions = dict.fromkeys(NAMES, NEW)
    actions.clear()
    assert (resume(opts=opts)["error"], actions) == (None, FIRST_START)


def test_packages_that_were_upgraded_before_the_pause(pair, actions):
    pair.versions, pair.more = dict.fromkeys(NAMES, NEW), {"h2": served_with(OLD)}
    pause()
    actions.clear()
    assert (resume()["error"], actions) == (None, FIRST_START)


def test_an_old_server_that_still_runs_gets_a_warning(pair, actions):
    pause(stop=False)
    pair.versions, pair.more = dict.fromkeys(NAMES, NEW), {"h2": served_with(OLD)}
    done = resume()
    assert (done["error"], "has not been restarted" in done["steps"][1]) == (None, True)
    assert not [each for each in actions if "stop" in each or "pause.start" in each]


def test_an_upgrade_is_known_by_the_peer_of_a_silent_holder():
    report = {
        "hosts": {"h1": {"node": "cms1", "cloudera": {PACKAGE: NEW}}},
        "service": {"answers": {}},
        "served": {},
        "at_boot": {},
    }
    notes = {"versions": dict.fromkeys(NAMES.values(), OLD), "has_changed": False}
    notes.update(stop="", differed=[])
    assert package_change.find(PAIR, report, notes, "cms2", OLD).is_new_version
