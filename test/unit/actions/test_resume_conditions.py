"""A pause and a resume where one fact decides: a lost vote, a fenced holder, a host that goes meanwhile."""
# ruff: noqa: F811 (the fixtures are imported)

import facts
import pytest
from masters import PAIR
from paused_pair_at_master import (  # noqa: F401
    ENDED,
    NAMES,
    OLD,
    PACKAGE,
    codes,
    pair,
    pause,
    resume,
    stopped,
    upgraded,
)
from wording import has_facts

from _cmha.actions import pause as pauses
from _cmha.actions import rejoin
from _cmha.checks import host_state
from _cmha.master.client import HostError, Interrupted
from _cmha.reports import history, known_pause

MGMT = {**PAIR, "role": "agent"}
NOT_PAUSED = {"mark": None, "maintenance": {"on": False, "ours": False}}
BY_HAND = {"mark": None, "maintenance": {"on": True, "ours": False}}
MASKED = {"h2": ["its unit is masked"]}
LOOPING = {"began": 100, "ended": None, "restarts": 7, "has_failed": False, "is_restarting": False}
DIFFERENCE = {"item": "database", "subject": "it", "text": "another database", "is_refused": False}
ANOTHER_DATABASE = {
    "needs": {**facts.NEEDS, "packages": {PACKAGE: OLD}, "differences": [DIFFERENCE]}
}
FENCED = {
    **facts.answer("cmha_host.health")["cluster"]["fencings"][0],
    "node": "cms2",
    "status": "success",
    "when": "2999-01-01 00:00:00Z",
}


def see_cluster(pair, change):
    """``change`` gets what a host says of its cluster, and alters it."""
    real = pair.answers["cmha_host.health"]

    def health(host, known):
        answer = real(host, known)
        if answer["cluster"]:
            change(answer["cluster"])
        return answer

    pair.answers["cmha_host.health"] = health


def after(pair, function, mishap):
    real = pair.answers[function]

    def job(*arguments, **options):
        answer = real(*arguments, **options)
        mishap()
        return answer

    pair.answers[function] = job


def silence(host):
    return HostError(f"{host} is silent", host_state.SILENT)


def kill(pair, host):
    def ping(asked):
        if asked == host:
            raise silence(host)
        return True

    pair.dead, pair.running, pair.answers["test.ping"] = {host}, set(NAMES) - {host}, ping


def list_hosts(actions, function):
    return [each.split()[1] for each in actions if each.startswith(f"{function} ")]


def check(opts=None):
    return pauses.check_resume(opts or {}, "east", PAIR, force=False, answers={})


@pytest.fixture
def rejoined(pair, monkeypatch):
    """The hosts that were brought back into their cluster."""
    hosts = []

    def take_in(_opts, _site, _pair, host, **_):
        hosts.append(host)
        pair.running = set(NAMES)
        return {"error": None}

    monkeypatch.setattr(rejoin, "rejoin", take_in)
    return hosts


# --- a vote that is missing ---


@pytest.fixture
def without_quorum(stopped):
    """The standby's cluster is stopped, and the holder has no quorum alone."""
    stopped.running = {"h2"}
    see_cluster(stopped, lambda seen: seen.update(with_quorum=len(stopped.running) == 2))
    return stopped


def test_a_standby_whose_vote_is_needed_rejoins(without_quorum, rejoined):
    assert (codes(check()), resume()["error"], rejoined) == ([], None, ["h1"])


def test_no_host_that_a_person_has_taken_out_rejoins_for_its_vote(
    without_quorum, rejoined, master, tmp_path, monkeypatch
):
    master.opts = opts = {"cachedir": str(tmp_path)}
    monkeypatch.setattr(history, "find_left", lambda *_: {"cms1": "ann took it out"})
    assert (codes(check(opts)), codes(resume(opts=opts))) == (["no-quorum"], ["no-quorum"])
    assert rejoined == []


def test_the_check_counts_on_no_vote_of_a_dead_host(without_quorum):
    without_quorum.services["h2"] = "running"
    kill(without_quorum, "h1")
    assert codes(check()) == ["no-quorum"]


def test_the_check_counts_on_no_vote_in_a_mode_that_was_set_by_hand(without_quorum, rejoined):
    vars(without_quorum).update(BY_HAND)
    assert (codes(check()), codes(resume()), rejoined) == (["no-quorum"], ["no-quorum"], [])


def test_the_check_passes_over_no_unfit_host_on_which_the_service_runs(pair, master):
    pause(stop=False)
    pair.unable = MASKED
    assert codes(check()) == codes(resume()) == ["service-cannot-start"]


def test_a_host_that_answers_with_an_error_is_not_to_be_declared_off(stopped):
    saved = {"has_service": True, "fences": False, "is_paused": True}
    stopped.running, stopped.more = set(), {"h1": {"saved": saved}}
    stopped.silent, stopped.only_faulty = {"h2": "h2: the disk is full"}, {"h2"}
    done = resume()
    assert (bool(done["error"]), "needs_off" in done) == (True, False)


# --- who makes the first start ---


def fence_holder(pair):
    kill(pair, "h2")
    pair.where = []
    see_cluster(pair, lambda seen: seen.update(fencing=True, fencings=[FENCED]))


def test_the_survivor_upgrades_the_database_once_the_holder_is_fenced(upgraded, actions):
    fence_holder(upgraded)
    done = resume()
    assert (done["error"], list_hosts(actions, "cmha_pause.start")) == (None, ["h1"])
    assert has_facts(" ".join(done["done"]), "on cms1 … because cms2 is down")


def test_the_survivor_is_the_only_choice_for_an_upgrade_even_if_it_is_unfit(upgraded, actions):
    fence_holder(upgraded)
    upgraded.unable = {"h1": ["its unit is masked"]}
    resume(force=True)
    assert list_hosts(actions, "cmha_pause.start") == ["h1"]


def test_a_resume_waits_for_no_fencing_of_a_holder_that_was_fenced(stopped, actions):
    fence_holder(stopped)
    stopped.where = ["cms2"]
    stopped.unfit = {"cms1": {"standby": True}}
    after(stopped, "cmha_pause.end", lambda: stopped.set_service("h1", "running"))
    after(stopped, "cmha_pause.end", lambda: vars(stopped).update(where=["cms1"]))
    assert resume(force=True)["done"][-1].startswith("verified")


def test_a_holder_in_standby_mode_still_makes_the_first_start_of_an_upgrade(upgraded, actions):
    upgraded.unfit = {"cms2": {"standby": True}}
    resume()
    assert list_hosts(actions, "cmha_pause.start") == ["h2"]


def test_new_agents_start_on_the_other_host_if_their_holder_has_rebooted(
    upgraded, actions, rejoined
):
    """They change no database, so the holder isn't needed."""
    upgraded.running = {"h1"}
    assert resume(outline=MGMT)["error"] is None
    assert (list_hosts(actions, "cmha_pause.start"), rejoined) == (["h1"], [])


def test_an_agent_that_somebody_has_started_needs_no_first_start(stopped, actions):
    stopped.services["h2"] = "running"
    assert resume(outline=MGMT)["error"] is None
    assert list_hosts(actions, "cmha_pause.probe") == []


def test_a_server_that_keeps_failing_keeps_a_pause_that_has_not_stopped_it(pair, master):
    pause(stop=False)
    pair.is_starting, pair.units, pair.looks = True, {"h2": LOOPING}, [ENDED]
    done = resume()
    assert (codes(done), pair.maintenance["on"]) == (["first-start-failed"], True)
    assert "force=True" in done["next"]


@pytest.mark.parametrize(("running", "asked"), [({"h1", "h2"}, ["h2"]), ({"h1"}, [])])
def test_what_the_service_depends_on_is_stopped_on_a_member_that_is_passed_over(
    stopped, actions, running, asked
):
    address = {"started": ["cms2"], "nodes": ["cms2"], "failed": False, "blocked": False}
    address.update(managed=True, agent="ocf:heartbeat:IPaddr2")
    see_cluster(stopped, lambda seen: seen["resources"].update(ip=facts.resource(**address)))
    stopped.answers["cmha_pause.stop_dependencies"] = None
    stopped.unable, stopped.running = MASKED, running
    assert resume()["error"] is None
    assert list_hosts(actions, "cmha_pause.stop_dependencies") == asked


def test_an_error_in_the_start_on_the_other_host_says_why_that_was_chosen(stopped):
    def fail(*_):
        raise HostError("h1: no")

    stopped.unable, stopped.answers["cmha_pause.start"] = MASKED, fail
    assert has_facts(" ".join(resume()["steps"]), "cms1 was chosen … masked")


def test_a_start_that_is_left_to_pacemaker_says_why_the_holder_lost_the_service(stopped):
    kill(stopped, "h2")
    stopped.where = []
    done = resume(force=True)
    assert has_facts(" ".join(done["done"]), "Pacemaker started cm on cms1 … cms2 is down")


@pytest.mark.parametrize(("confirm", "service"), [(False, "stopped"), (True, "running")])
def test_the_start_guard_is_overridden_only_for_a_start_that_comes(
    stopped, actions, confirm, service
):
    """Both hosts differ, and neither may make the first start."""
    stopped.more = dict.fromkeys(NAMES, ANOTHER_DATABASE)
    stopped.unfit = {node: {"standby": True} for node in NAMES.values()}
    stopped.services = dict.fromkeys(NAMES, service)
    resume(confirm=confirm, force=True)
    assert list_hosts(actions, "cmha_restart.force_next_start") == []


def test_a_move_after_the_first_start_is_no_error(stopped):
    """The service has served nobody yet."""
    moved = {"where": ["cms1"], "services": {"h1": "running", "h2": "stopped"}}
    after(stopped, "cmha_pause.end", lambda: vars(stopped).update(moved))
    done = resume()
    assert (done["error"], done["state"]["nodes"]) == (None, ["cms1"])


def test_a_server_outside_the_cluster_is_stopped_once_if_the_probe_fails(stopped, actions):
    def fail(*_):
        raise HostError("h2: no")

    stopped.running, stopped.services["h1"] = {"h2"}, "running"
    stopped.answers["cmha_pause.probe"] = fail
    resume(force=True)
    assert list_hosts(actions, "cmha_pause.stop") == ["h1"]


# --- a host goes, or comes ---


def test_the_starter_ends_the_pause_if_its_peer_leaves_during_the_first_start(stopped, actions):
    after(stopped, "cmha_pause.probe", lambda: stopped.running.discard("h1"))
    assert (resume()["error"], list_hosts(actions, "cmha_pause.end")) == (None, ["h2"])


def test_a_host_that_joins_during_the_first_start_does_not_end_the_pause(stopped, actions):
    stopped.running = {"h2"}
    after(stopped, "cmha_pause.probe", lambda: stopped.running.add("h1"))
    assert (resume()["error"], list_hosts(actions, "cmha_pause.end")) == (None, ["h2"])


def dying(pair, host):
    def job(*_, **__):
        kill(pair, host)
        raise silence(host)

    return job


def test_a_lost_job_of_a_pair_that_was_not_paused_tells_of_no_pause(pair, master):
    pair.answers["cmha_pause.end"] = dying(pair, "h1")
    done = resume()
    assert has_facts(done["error"], "began the resume")
    assert "pause" not in done["error"]


def test_a_host_that_dies_in_an_upgrades_state_leaves_the_way_back_on_the_screen(
    upgraded, master, monkeypatch
):
    monkeypatch.setattr(type(master), "apply", dying(upgraded, "h1"))
    done = resume()
    assert has_facts(done["error"], "stays paused")
    assert ("roll back" in done["next"], bool(done["next_steps"])) == (True, True)


# --- a pair that isn't paused ---


def test_the_removal_of_a_leftover_marker_is_not_called_nothing(pair, master):
    pair.answers["cmha_pause.end"] = True
    assert resume()["next"] == "the pair isn't paused"


def test_a_plan_that_clears_a_constraint_says_how_to_confirm_it(pair, master, monkeypatch):
    own = {"id": "cmha-move-cm", "resource": "cm", "node": "cms1"}
    monkeypatch.setattr("_cmha.checks.move_constraints.find_own", lambda _: own)
    assert "confirm=True" in resume(confirm=False)["next"]


def plan_of_site():
    return pauses.resume({}, "east", PAIR, force=False, confirm=False, with_site=True)["steps"]


def test_a_resume_of_the_site_waits_for_a_server_that_does_not_answer_yet(pair, master):
    pair.is_starting, pair.more = True, {"h2": {"since": {"cms2": 4_000_000_000}}}
    assert plan_of_site() == ["wait until Pacemaker has started cm"]


def test_a_resume_of_the_site_waits_for_a_server_that_pacemaker_is_stopping(pair, master):
    see_cluster(pair, lambda seen: seen["resources"]["cm"].update(roles={"cms2": "Stopping"}))
    assert plan_of_site() == ["wait until Pacemaker has started cm"]


# --- a pause ---


def test_a_pause_does_not_call_a_server_stopped_whose_start_has_no_process_yet(pair, master):
    service = {"running": False, "text": "", "every": 30, "owner": None, "is_starting": True}
    after(pair, "cmha_pause.stop", lambda: pair.more.update(h1={"service": service}))
    done = pause()
    assert codes(done) == ["service-misplaced"]
    assert has_facts(done["error"], "started again on cms1")


def test_a_second_pause_that_is_interrupted_leaves_the_first_ones_name(pair, master, tmp_path):
    def interrupt(*_):
        raise Interrupted("interrupted")

    pair.answers["cmha_pause.stop"] = interrupt
    master.opts = opts = {"cachedir": str(tmp_path)}
    pause(stop=False, opts=opts)
    pauses.pause(opts, "east", PAIR, by="bob", reason=None, confirm=True, stop=True)
    assert known_pause.load(opts, "east", PAIR["pair"])["by"] == "ann"


def test_a_first_pause_tells_of_no_earlier_one_and_of_no_watchdog(pair, master):
    assert {"paused", "unaware"}.isdisjoint(pause(stop=False))
