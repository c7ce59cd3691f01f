"""What status and a drill make of the answers of Cloudera Manager's API."""

from types import SimpleNamespace

import pytest
from masters import PAIR

from _cmha.actions import api_verdict
from _cmha.actions.pair import Pair
from _cmha.actions.pause import resume
from _cmha.actions.restart import restart

LONGEST = 600
FAULT = {"fault": "its API doesn't answer", "roles": [], "silent_seconds": None}


def answer(silent_seconds=0, **of_role):
    role = {"type": "A", "state": "STARTED", "health": "GOOD", "in_maintenance": False}
    roles = [{**role, "failed_checks": [], **of_role}]
    return {"fault": None, "roles": roles, "silent_seconds": silent_seconds}


@pytest.fixture
def api(master, pair, monkeypatch):
    """``says(host)`` is the answer on the active host, whose agent has run for ``age`` seconds."""
    usual = PAIR["timeouts"]["started"]
    monkeypatch.setitem(PAIR["timeouts"], "started", LONGEST)
    found = SimpleNamespace(says=None, age=LONGEST, now=0)

    def health(host, known):
        fact = pair.health(host, known)
        is_active = pair.services[host] == "running"
        roles = {
            "running": ["A"] * is_active,
            "last_seen": {"A": 1 + found.age},
            "time": 1 + found.age,
        }
        since = dict.fromkeys(pair.where, 1)
        return {
            **fact,
            "since": since,
            "roles": roles,
            "api": found.says(host) if is_active else None,
        }

    def move(*asked, service, roles):
        return pair.move(*asked[:-1], usual, service=service)

    def sleep(seconds):
        found.now += seconds

    pair.answers["cmha_host.health"] = health
    pair.answers["cmha_move.move"] = move
    clock = SimpleNamespace(monotonic=lambda: found.now, sleep=sleep)
    monkeypatch.setattr(api_verdict, "time", clock)
    monkeypatch.setattr("_cmha.util.polling.time", clock)
    return found


def status(api, said, **of_pair):
    api.says = lambda _: said
    report = Pair({}, "east", {**PAIR, **of_pair}).health()
    assert report["service"]["api"] == said
    return report["health"], [each.code for each in report["findings"]], report["outlook"][-1]


@pytest.mark.parametrize(
    ("said", "line"),
    [
        (answer(), "Cloudera Manager receives heartbeats from h1, and reports: A good"),
        (answer(health="CONCERNING", failed_checks=["A_SWAP"]), "A concerning (A_SWAP)"),
        (answer(health="DISABLED"), "A disabled"),
        (answer(state="STOPPED", in_maintenance=True), "A stopped"),
        (FAULT, "h1: its API doesn't answer"),
    ],
)
def test_what_is_only_a_line(api, said, line):
    health, codes, last = status(api, said)
    assert (health, codes) == ("good", [])
    assert last.endswith(line)


@pytest.mark.parametrize(
    ("said", "health", "code"),
    [
        (answer(health="BAD"), "poor", "role-unhealthy"),
        (answer(state="STOPPED"), "poor", "role-unhealthy"),
        (answer(health="NOT_AVAILABLE"), "poor", "role-unhealthy"),
        (answer(61), "poor", "host-not-heard"),
        (answer(LONGEST + 1), "bad", "host-not-heard"),
        (answer(None), "bad", "host-not-heard"),
    ],
)
def test_what_counts_after_the_time_of_a_start(api, said, health, code):
    assert status(api, said)[:2] == (health, [code])
    api.age -= 1
    early, _, last = status(api, said)
    assert (early, last.rpartition("; ")[2]) == (
        "good",
        "the roles may still be starting, so wait up to 1 s",
    )


def test_an_agent_that_is_not_heard_can_be_restarted(api, pair):
    assert status(api, answer(None))[:2] == ("bad", ["host-not-heard"])
    pair.answers["cmha_restart.effects"] = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    done = restart({}, "east", PAIR, confirm=False)
    assert done["error"] is None
    assert done["steps"][0].startswith("restart cm on cms1: an outage")


def test_an_agent_that_is_not_heard_keeps_no_pair_paused(api, pair):
    assert status(api, answer(None))[:2] == ("bad", ["host-not-heard"])
    pair.maintenance = {"on": True, "ours": False}
    pair.answers["crm.plan"] = {"effects": []}
    done = resume({}, "east", PAIR, force=False, confirm=False)
    assert done["error"] is None
    assert done["steps"][0].endswith("cm stays on cms1")


def test_pillar_may_say_that_no_role_has_to_run(api):
    assert status(api, answer(state="STOPPED"), skipped=["roles"])[0] == "good"


def test_a_drill_waits_until_the_roles_are_well(api, failover):
    api.says = lambda host: answer(health="BAD" if host == "h2" and api.now < 20 else "GOOD")
    done = failover(drill=True)
    assert (done["error"], api.now) == (None, 20)
    assert done["outlook"][:2] == [
        f"Cloudera Manager receives heartbeats from {host}, and reports: A good"
        for host in ("h2", "h1")
    ]


@pytest.mark.parametrize(
    ("on_target", "said"),
    [
        (lambda _: answer(health="BAD"), "says that A has bad health"),
        (lambda _: answer(health="NOT_AVAILABLE"), "says that A has unknown health"),
        (lambda now: answer(now + 10), "has had no heartbeat from h2 for "),
    ],
)
def test_a_drill_comes_back_and_fails_where_they_stay_worse(api, failover, pair, on_target, said):
    api.says = lambda host: on_target(api.now) if host == "h2" else answer()
    done = failover(drill=True)
    assert done["error"].startswith(f"after the move to cms2, Cloudera Manager {said}")
    assert (pair.where, len(done["moves"])) == (["cms1"], 2)


@pytest.mark.parametrize("said", [FAULT, answer(health="BAD"), answer(None)])
def test_what_was_so_before_fails_no_drill(api, failover, said):
    api.says = lambda _: said
    assert (failover(drill=True)["error"], api.now) == (None, 0)


def test_an_api_that_is_not_to_be_asked_again_is_a_line(api, failover):
    api.says = lambda host: FAULT if host == "h2" else answer()
    done = failover(drill=True)
    assert (done["error"], done["outlook"][0], api.now) == (None, "h2: its API doesn't answer", 0)


@pytest.mark.parametrize(("until", "fails"), [(20, False), (2 * LONGEST, True)])
def test_a_drill_waits_for_a_slow_api(api, failover, until, fails):
    slow = {**FAULT, "may_pass": True}
    api.says = lambda host: slow if host == "h2" and api.now < until else answer()
    error = failover(drill=True)["error"]
    assert (bool(error), "isn't known" in str(error), api.now >= 20) == (fails, fails, True)


def test_the_old_hosts_health_is_not_taken_for_that_of_a_target_that_was_given_up(api, pair):
    action, api.says = Pair({}, "east", PAIR), lambda _: answer()
    before = action.health()
    (found,) = api_verdict.wait(action, before, "cms2", [])
    assert (found.code, "for cms1" in found.text, api.now) == ("service-misplaced", True, 0)
