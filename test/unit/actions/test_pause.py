"""Planned work: what pause, resume and restart do, and what they refuse."""

import copy

import facts
import pytest
import salt.utils.args
from masters import PAIR
from pair_at_master import FAILURE, fails
from pillars import SITE
from sites_at_master import of
from wording import has_facts

from _cmha.actions import pair as pairs
from _cmha.actions import pause as pauses
from _cmha.actions import restart as restarts
from _cmha.checks import host_state
from _cmha.cib import holder, pause_mark
from _cmha.master.client import HostError

PAUSE = {"by": "ann", "since": "2026-11-24T12:00:00Z", "reason": "upgrade\nto 7.13"}
PAUSED = (
    "the pair has been paused by ann since 2026-11-24T12:00:00Z (upgrade to 7.13): nothing fails over; "
    "when that work is done: salt-run cmha.resume cms site=east"
)
NAMES = {"h1": "cms1", "h2": "cms2"}
LEFT = {
    "service": {
        "running": None,
        "text": "roles run",
        "left": True,
        "unfit": False,
        "every": 30,
        "owner": None,
    }
}
RESTART = {"action": "Restart", "what": "cm", "where": "cms1", "why": ""}


@pytest.fixture
def pair(pair):
    """``more``: by host, what its answer has beside."""
    pair.pause, pair.more, pair.effects = None, {}, []
    pair.is_told, pair.chosen = False, "cms1"

    def health(host, known):
        return {**pair.health(host, known), "pause": pair.pause, **pair.more.get(host, {})}

    def end(host, stop=None):
        was, pair.pause, pair.maintenance = pair.pause, None, {"on": False, "ours": False}
        if pair.is_told:  # Pacemaker goes by what runs, and starts it once
            runs = [name for host, name in NAMES.items() if pair.services[host] == "running"]
            pair.where = runs[:1] or [pair.chosen]
            pair.services = {
                host: "running" if [name] == pair.where else "stopped"
                for host, name in NAMES.items()
            }
        return bool(was)

    def stop(host, resource, service, role):
        pair.services[host] = "stopped"
        pair.more.pop(host, None)

    pair.answers.update(
        {
            "cmha_host.health": health,
            "cmha_pause.end": end,
            "cmha_maintenance.status": lambda host: pair.maintenance,
            "cmha_pause.stop": stop,
            "cmha_pause.probe": lambda host, resource: setattr(pair, "is_told", True),
            "cmha_restart.restart": lambda *_: pair.more.get("h1", {}).pop("answers", None),
            "crm.plan": lambda host, declared, absent: {"effects": pair.effects},
            "cmha_restart.effects": [RESTART],
        }
    )
    return pair


@pytest.fixture
def paused(pair):
    pair.pause, pair.maintenance = PAUSE, {"on": True, "ours": False}
    return pair


@pytest.fixture
def pause(master):
    return lambda confirm=True, stop=False: pauses.pause(
        {}, "east", PAIR, by="bob", reason="x", confirm=confirm, stop=stop
    )


@pytest.fixture
def resume(master):
    return lambda confirm=True, force=False: pauses.resume(
        {}, "east", PAIR, force=force, confirm=confirm
    )


@pytest.fixture
def restart(master):
    return lambda confirm=True: restarts.restart({}, "east", PAIR, confirm=confirm)


def codes(done):
    return [each.code for each in done.get("findings", ())]


def test_nothing_is_touched_without_confirm(pair, pause, resume, restart, actions):
    looks = [pause(False), restart(False)]
    pair.pause, pair.maintenance = PAUSE, {"on": True, "ours": False}
    for done in [*looks, resume(False)]:
        assert done["steps"]
        assert (done["error"], done["next"]) == (
            None,
            "nothing was touched; to take these steps, add confirm=True",
        )
    assert actions == []


@pytest.mark.parametrize("resets", [True, False, None])
def test_a_pause_says_how_to_work_on_the_network_where_a_watchdog_would_reset(pair, master, resets):
    known = {**PAIR, "resets_without_quorum": resets}
    told = pauses.pause({}, "east", known, by="bob", reason="x", confirm=True, stop=False)["next"]
    advice = "watchdog … salt -L h1,h2 cmha_corosync.stop … cmha.recover … east … cmha.resume"
    assert has_facts(told, advice) if resets else "watchdog" not in told


@pytest.mark.parametrize(("where", "expected"), [(["cms2"], "cms2"), ([], "cms1")])
def test_a_pause_names_a_holder(pair, pause, where, expected):
    marks = []
    pair.where = where
    pair.services = {
        host: "running" if name in where else "stopped" for host, name in NAMES.items()
    }
    pair.answers["cmha_pause.begin"] = lambda host, mark: marks.append(holder.Mark("", mark))
    assert (pause()["error"], [each.holder for each in marks]) == (None, [expected])


def test_a_pause(pair, pause, master):
    marks = []
    pair.answers["cmha_pause.begin"] = lambda host, mark: marks.append(pause_mark.decode(mark))
    assert pause()["error"] is None
    assert [(each["by"], each["reason"], bool(each["since"])) for each in marks] == [
        ("bob", "x", True)
    ]


def test_a_second_pause_keeps_the_first(paused, pause, actions):
    assert pause()["next"].startswith("nothing to do: the pair has already been paused by ann")
    assert actions == []


def test_a_mode_that_was_set_by_hand(pair, pause, resume):
    pair.maintenance = {"on": True, "ours": False}
    assert "set by hand" in pause(False)["steps"][0]
    assert "set by hand" in resume()["steps"][0]


def test_the_orchestrations_mode_ends_only_by_force(pair, pause, resume, actions):
    pair.maintenance = {"on": True, "ours": True}
    assert codes(pause()) == codes(resume()) == ["cmha-maintenance"]
    assert actions == []
    assert resume(force=True)["steps"][0].startswith(
        "overridden by force=True: cmha's maintenance mode"
    )
    assert actions == ["cmha_pause.end h1", "cmha.verify h1+h2"]


def test_a_stopped_cluster(pair, pause, resume, actions):
    pair.running = set()
    assert codes(pause()) == codes(resume()) == ["cluster-stopped"]
    assert actions == []


def test_other_actions_name_the_pause(paused, failover, leave, fence, clean, restart, actions):  # noqa: PLR0917
    for done in (
        failover(),
        leave("h2", confirm=True),
        fence("h2", confirm=True),
        fence("h2", confirm=True, is_off=True),
        clean(confirm=True),
        restart(),
    ):
        assert (done["error"], codes(done)) == (f"refused: {PAUSED}", ["paused"])
    assert actions == []


def test_a_rejoin_waits_for_no_service_during_a_pause(paused, rejoin, actions):
    paused.running = {"h1"}
    done = rejoin(confirm=True)
    assert done["error"] is None
    assert done["done"][-1].endswith(PAUSED)
    assert not any("cmha.verify" in each for each in actions)


def test_a_resume(paused, resume, actions):
    done = resume()
    assert done["steps"] == [
        "end the pause that ann began: cm stays on cms1",
        "verify that cm runs on exactly one host and answers on port 7180",
    ]
    assert done["next"] == "if cms1 dies, cm starts on cms2"
    assert actions == ["cmha_pause.end h1", "cmha.verify h1+h2"]


def test_a_service_that_was_stopped_starts_before_the_pause_ends(paused, resume, actions):
    paused.services["h1"] = "stopped"
    done = resume()
    assert (done["error"], done["done"][0]) == (None, "started cm on cms1, still in the pause")
    assert actions[:3] == ["cmha_pause.start h1", "cmha_pause.probe h1", "cmha_pause.end h1"]


def needs(version):
    return {
        "needs": {**copy.deepcopy(facts.NEEDS), "packages": {"cloudera-manager-server": version}}
    }


@pytest.mark.parametrize(
    ("changes", "code"),
    [
        ({"services": {"h1": "running", "h2": "running"}}, "service-runs-twice"),
        ({"services": {"h1": "stopped", "h2": "running"}}, "started-by-hand"),
        ({"more": {"h1": {"answers": False}}}, "service-not-answering"),
        ({"more": {"h1": needs("7.13.1"), "h2": needs("7.11.3")}}, "cloudera-version-mismatch"),
        (
            {"more": {"h1": needs("7.13.1.1400"), "h2": needs("7.13.1.0")}},
            "cloudera-version-mismatch",
        ),
        ({"more": {"h1": needs("7.11.1"), "h2": needs("7.11.3")}}, "cloudera-version-mismatch"),
        ({"unable": {"h1": ["its script is gone"]}}, "service-cannot-start"),
        ({"silent": {"h2": "h2 is silent"}}, "service-state-unknown"),
        ({"effects": [{**RESTART, "action": "Stop"}]}, "resume-would-interrupt"),
        ({"effects": [RESTART]}, "resume-would-interrupt"),
        ({"more": {"h1": {"unsure": "crm_simulate says nothing"}}}, "forecast-failed"),
    ],
)
def test_what_keeps_a_pair_paused(paused, resume, actions, changes, code):
    vars(paused).update(changes)
    assert codes(resume()).count(code) == 1
    assert actions == []
    forced = resume(force=True)
    assert (paused.pause, list(paused.services.values()).count("running")) == (None, 1)
    assert codes(forced) == ([code] if code == "service-not-answering" else [])


def test_a_pause_that_stops(pair, pause, actions):
    assert pause(False, stop=True)["steps"][1] == "stop cm"
    assert actions == []
    assert pause(stop=True)["next"].startswith("the pair is paused, and cm is stopped. When")
    assert actions == ["cmha_pause.begin h1", "cmha_pause.stop h1+h2"]


def test_a_pair_that_is_paused_is_stopped_too(paused, pause, actions):
    assert pause(stop=True)["steps"] == ["stop cm"]
    assert actions == ["cmha_pause.begin h1", "cmha_pause.stop h1+h2"]


@pytest.mark.parametrize("host", NAMES)
def test_a_pause_does_not_call_a_server_stopped_that_has_started_since(pair, pause, host):
    def stop_and_start_again(*_):
        pair.services = {**dict.fromkeys(NAMES, "stopped"), host: "running"}

    pair.answers["cmha_pause.stop"] = stop_and_start_again
    done = pause(stop=True)
    assert codes(done) == ["service-misplaced"]
    assert has_facts(done["error"], f"paused … started again on {NAMES[host]}")


@pytest.mark.parametrize("stop", [False, True])
def test_a_pause_that_no_disk_has_fails_and_stops_nothing(pair, pause, actions, stop):
    pair.answers["cmha_pause.is_saved"] = False
    done = pause(stop=stop)
    assert (codes(done), actions) == (["cib-not-saved"], ["cmha_pause.begin h1"])
    assert has_facts(done["error"], "h1 and h2 … disk … crash")


def test_a_repeated_pause_asks_the_disks_again(paused, pause):
    paused.answers["cmha_pause.is_saved"] = False
    assert (codes(pause()), codes(pause(confirm=False))) == (["cib-not-saved"], [])


def test_one_disk_with_the_pause_is_enough_and_the_other_is_named(pair, pause):
    pair.answers["cmha_pause.is_saved"] = lambda host: host == "h1"
    done = pause(stop=True)
    assert done["error"] is None
    assert has_facts(" ".join(done["notes"]), "can't save the pause on h2")


def test_a_stop_that_fails_says_that_the_pair_is_paused(pair, pause):
    pair.answers["cmha_pause.stop"] = fails("h1: cm doesn't stop")
    assert pause(stop=True)["error"] == "the pair is paused, but h1: cm doesn't stop"


@pytest.mark.parametrize(
    ("silent", "done"), [("h1", []), ("h2", ["cmha_pause.begin h1", "cmha_pause.stop h1"])]
)
def test_a_stop_needs_the_active_host_and_no_other(pair, pause, actions, silent, done):
    pair.silent = {silent: "it is silent"}
    assert (bool(pause(stop=True)["error"]), actions) == (not done, done)


@pytest.mark.parametrize("force", [False, True])
def test_roles_that_outlive_their_agent_keep_no_pair_paused(paused, resume, actions, force):
    paused.services["h1"], paused.more = "stopped", {"h1": LEFT}
    done = resume(force=force)
    assert (done["error"], done["steps"][0]) == (None, "stop any remaining processes of cm on cms1")
    assert actions[:-1] == [f"cmha_pause.{each} h1" for each in ("stop", "start", "probe", "end")]
    assert paused.is_told


@pytest.mark.parametrize("step", ["cmha_pause.stop", "cmha_pause.probe", "crm.plan"])
def test_force_ends_a_pause_whatever_fails_before(paused, resume, step):
    paused.services["h1"], paused.more = "stopped", {"h1": LEFT}
    paused.answers[step] = fails("h1: no")
    assert resume()["error"].endswith(
        "h1: no. If this is a false alarm, add force=True to continue anyway"
    )
    assert paused.pause
    paused.services["h1"], paused.more = "stopped", {"h1": LEFT}
    assert "overridden by force=True: h1: no" in resume(force=True)["steps"]
    assert paused.pause is None


def test_force_starts_no_second_server(paused, resume, actions):
    """A package has started it on the host that has left."""
    paused.running, paused.services = {"h1"}, {"h1": "stopped", "h2": "running"}
    stop, paused.answers["cmha_pause.stop"] = paused.answers["cmha_pause.stop"], fails("h2: no")
    assert (resume(force=True)["error"], actions[-1]) == ("h2: no", "cmha_pause.stop h2")
    assert actions[:-1] == []
    paused.answers["cmha_pause.stop"] = stop
    assert "stop cm on cms2, outside the cluster" in resume(force=True)["steps"]
    assert (paused.pause, paused.services) == (None, {"h1": "running", "h2": "stopped"})


@pytest.mark.parametrize("active", ["stopped", "running"])
def test_force_stops_a_server_that_pacemaker_is_not_told_of(paused, resume, actions, active):
    paused.services = {"h1": active, "h2": "running"}
    paused.answers["cmha_pause.probe"] = fails("h1: no")
    assert "stop cm on cms2, where Pacemaker doesn't see it" in resume(force=True)["steps"]
    assert actions[:3] == ["cmha_pause.probe h1", "cmha_pause.stop h2", "cmha_pause.end h1"]


def test_force_leaves_a_server_running_that_pacemaker_is_told_of(paused, resume):
    paused.services = {"h1": "stopped", "h2": "running"}
    assert (resume(force=True)["error"], paused.where) == (None, ["cms2"])


def test_nobody_waits_for_an_active_host_that_has_died(paused, resume, master):
    """Pacemaker may wait for cmha.fence, which needs the site's lock."""
    paused.running, paused.silent = {"h2"}, {"h1": "h1 is silent"}
    assert (
        resume(force=True)["next"] == "salt-run cmha.status shows whether the service has started"
    )
    assert master.asked[-1] == ("cmha_pause.end", "")


@pytest.mark.parametrize(
    ("service", "found"), [("running", []), ("stopped", ["service-state-unknown"])]
)
def test_a_host_that_is_down(paused, resume, service, found):
    answer = paused.answers["cmha_host.health"]

    def health(host, known):
        if host == "h2":
            raise HostError("h2 is silent", host_state.SILENT)
        return answer(host, known)

    paused.running, paused.answers["cmha_host.health"] = {"h1"}, health
    paused.services["h1"] = service
    assert codes(resume()) == found


def test_the_mark_of_a_pause_that_was_ended_by_hand(pair, resume):
    pair.pause = PAUSE
    (report,) = pairs.health({}, [("east", PAIR)])
    assert (report["health"], report["paused"]) == ("good", None)
    assert report["outlook"][-1].startswith("somebody has ended a pause by hand")
    assert resume()["steps"] == ["remove the leftover marker of a pause that was ended manually"]
    assert resume()["steps"] == []


def test_a_restart(pair, restart, actions):
    pair.more = {"h1": {"answers": False}}
    pair.failures = [FAILURE]
    assert restart()["steps"] == [
        "restart cm on cms1",
        "verify that cm runs on exactly one host and answers on port 7180",
    ]
    assert actions == ["cmha_restart.restart h1", "cmha.verify h1+h2"]


def test_an_agent_that_pacemaker_gives_up_is_not_told_as_missing_roles(pair, restart):
    def wait(*_, resource):
        pair.where = ["cms2"]
        fails(f"h1: {resource} failed to start on cms1")()

    pair.more = {"h1": {"roles": {"running": ["HOSTMONITOR"], "last_seen": {}, "time": 1}}}
    pair.answers["cmha_roles.wait"] = wait
    error = restart()["error"]
    assert ("cm failed to start" in error, "on cms2" in error, "forget" in error) == (
        True,
        True,
        False,
    )


def test_a_restart_waits_for_the_roles(pair, restart):
    pair.more = {"h1": {"roles": {"running": ["HOSTMONITOR"], "last_seen": {}, "time": 1}}}
    assert restart()["steps"][-1].endswith("and has its roles (HOSTMONITOR)")
    pair.answers["cmha_roles.wait"] = fails("h1: these roles didn't start")
    assert codes(restart()) == ["roles-missing"]


@pytest.mark.parametrize(
    ("changes", "effects", "code"),
    [
        ({"services": {"h1": "running", "h2": "running"}}, [RESTART], "service-runs-twice"),
        ({"unable": {"h1": ["its unit is masked"]}}, [RESTART], "service-cannot-start"),
        ({"maintenance": {"on": True, "ours": False}}, [RESTART], "maintenance-mode"),
        ({}, [], "restart-blocked"),
        ({}, [{**RESTART, "action": "Move", "where": "cms1 -> cms2"}], "restart-blocked"),
    ],
)
def test_what_is_not_restarted(pair, restart, actions, changes, effects, code):  # noqa: PLR0917
    vars(pair).update(changes)
    pair.answers["cmha_restart.effects"] = effects
    assert (codes(restart()), actions) == ([code], [])


def test_a_restart_that_is_to_bring_the_roles_back_waits_for_them(pair, restart, master):
    pair.more = {"h1": {"roles": {"running": [], "last_seen": {"HOSTMONITOR": 1}, "time": 9999}}}
    assert restart()["error"] is None
    assert ("cmha_roles.wait", ["HOSTMONITOR"], 6) in master.asked


def test_a_restart_that_ends_on_the_other_host(pair, restart):
    pair.answers["cmha_restart.restart"] = lambda host, *_: pair.fence("h2", "cms1")
    assert codes(restart()) == ["restart-failed"]


@pytest.mark.parametrize("reason", ["7.10", "a: b", "no", "[x", "a # b", "a\nb: c", "$(id)", "'q'"])
@pytest.mark.parametrize("words", [("cms", "reason={}"), ("reason={}", "cms"), ("cms", "{}")])
def test_the_reason_is_what_was_typed(master_of, words, reason):
    words, got = [word.replace("{}", reason) for word in words], []

    def note(opts, site, pair, **options):
        got.append((pair["pair"], options["reason"]))
        return {"error": None}

    typed = {"__cli": "salt-run", "fun": "cmha.pause", "arg": words}
    runner = master_of(of(SITE), utils={"actions.pause.pause": note}, configured=typed)
    positional, named = salt.utils.args.parse_input(words, condition=False)
    runner.pause(*positional, **named)
    assert got == [("cms", reason)]


def test_a_reason_that_is_too_long(master_of):
    assert (
        "the limit is 10000 characters" in master_of(of(SITE)).pause("cms", "x" * 10_001)["error"]
    )


@pytest.mark.parametrize("more", [{}, LEFT])
def test_a_service_that_runs_on_a_copy_is_not_called_stopped(pair, pause, actions, more):
    pair.services["h2"] = "running"
    pair.more["h2"] = {"corosync": False, "cluster": None, **more}
    assert (codes(pause(stop=True)), actions) == (["minion-id-shared"], [])


@pytest.mark.parametrize(("unfit", "warns"), [(["h1", "h2"], True), (["h2"], False)])
def test_a_stop_warns_where_the_service_wouldnt_start_again(pair, master, unfit, warns):
    lost = {**facts.NEEDS, "reach": {"to": "db:5432", "fault": "no answer"}}
    pair.more = {host: {"needs": lost} for host in unfit}
    done = pauses.pause({}, "east", PAIR, by="ann", reason=None, confirm=False, stop=True)
    assert ("may not start again on either host" in done["steps"][0], done["error"]) == (
        warns,
        None,
    )
