"""Failover: what it refuses, in which order it acts, and what it says of it."""

import pytest
from facts import faults
from pair_at_master import FAILURE, LEFTOVER, STAYS, fails

MOVED = {
    "from": "cms1",
    "to": "cms2",
    "away": 1.5,
    "seen_by": "the page on port 7180",
    "overcome": [],
}


MOVED_BACK = {**MOVED, "from": "cms2", "to": "cms1"}


@pytest.mark.parametrize("to", [None, "cms2", "h2"])
def test_failover(failover, master, actions, to):
    assert failover(to=to) == {
        "resource": "cm",
        "moves": [MOVED],
        "cleared": [],
        "outlook": ["if cms2 dies, cm starts on cms1"],
        "error": None,
    }
    assert actions == ["cmha_move.move h2"]
    assert [each[0] for each in master.asked][-2:] == ["cmha_move.move", "cmha_host.health"]
    assert master.steps == [("east", "cms", "failover", "move cm from cms1 to cms2")]


def test_a_service_that_is_there_already(failover, actions):
    done = failover(to="cms1")
    assert (done["moves"], done["cleared"], done["error"]) == ([], [], None)
    assert done["outlook"] == ["if cms1 dies, cm starts on cms2"]
    assert actions == []


@pytest.mark.parametrize("broken", ["h1", "h2"])
def test_a_drill_looks_in_both_directions_first(failover, pair, actions, broken):
    pair.unable[broken] = ["cm-service is masked"]
    assert failover(drill=True)["error"] == (
        f"{STAYS}the service would not work on cms{broken[1]}: {broken}: cm-service is masked. If this is a "
        "false alarm, add force=True to continue anyway"
    )
    assert actions == []


def test_a_service_on_a_node_that_is_not_the_pairs(failover, pair, actions):
    pair.where = ["cms3"]
    assert (
        failover(drill=True)["error"] == "refused: cm runs on cms3, which isn't a node of this pair"
    )
    assert actions == []


def test_a_constraint_that_no_host_can_clear(failover, pair, actions):
    pair.leftovers = [LEFTOVER]
    pair.unfit = {name: {"pending": True} for name in ("cms1", "cms2")}
    assert failover(to="cms1")["error"].startswith(
        "refused: the constraint left by an earlier move can't be cleared: the cluster isn't running on "
        "either host"
    )
    assert actions == []


def test_constraints_are_cleared_where_nobody_is_merely_online(failover, pair, actions):
    pair.leftovers = [LEFTOVER]
    pair.unfit = {"cms1": {"maintenance": True}, "cms2": {"standby": True}}
    failover(to="cms1")
    assert actions == ["crm_resource.clear h2"]


def test_a_move_that_pacemaker_would_not_make_says_why(failover, pair, monkeypatch):
    pair.foreseen = []
    health = pair.answers["cmha_host.health"]
    why = {"cms1": {"takes_over": None, "why": faults("why", "cm has is-managed=false")}}
    pair.answers["cmha_host.health"] = lambda *asked: {**health(*asked), "survival": why}
    assert failover()["error"].endswith("Its planned actions are: none; cm has is-managed=false")


def test_a_drill_moves_back(failover, actions):
    assert failover(drill=True)["moves"] == [MOVED, MOVED_BACK]
    assert actions == ["cmha_move.move h2", "cmha_move.move h1"]


@pytest.mark.parametrize(
    ("to", "expected"),
    [(None, ["crm_resource.clear h1", "cmha_move.move h2"]), ("cms1", ["crm_resource.clear h1"])],
)
def test_what_an_earlier_move_left_is_cleared_first(failover, pair, actions, to, expected):
    another = {"id": "cli-ban-x", "resource": "x", "node": "cms1"}
    pair.leftovers += [LEFTOVER, another]
    done = failover(to=to)
    assert (done["cleared"], done["error"]) == (["cli-prefer-cm"], None)
    assert actions == expected


def test_nothing_is_cleared_for_a_move_that_pacemaker_would_not_make(failover, pair, actions):
    """A constraint that is left may be what holds the service where it is."""
    pair.leftovers += [LEFTOVER]
    pair.foreseen = []
    done = failover()
    assert done["error"].startswith(
        "refused, cm stays on cms1: Pacemaker would not move the service to cms2"
    )
    assert (done["cleared"], actions) == ([], [])
    assert pair.planned_without == ["cli-prefer-cm"]


def test_the_constraints_are_cleared_where_the_cluster_is(failover, pair, actions):
    pair.leftovers.append(LEFTOVER)
    pair.where, pair.unfit = ["cms2"], {"cms1": {"standby": True}}
    failover(to="cms2")
    assert actions == ["crm_resource.clear h2"]


@pytest.mark.parametrize("to", [None, "cms1"])
def test_what_is_left_of_another_resources_move_stays(failover, pair, actions, to):
    pair.leftovers.append({**LEFTOVER, "resource": "x"})
    assert failover(to=to)["cleared"] == []
    assert not any(each.startswith("crm_resource.clear") for each in actions)


@pytest.mark.parametrize(
    ("state", "error"),
    [
        ({"where": []}, "refused: cm runs on no host"),
        (
            {"where": ["cms1", "cms2"]},
            "refused: cm doesn't run on cms2, though Pacemaker lists it as started",
        ),
        ({"running": set()}, "refused: the cluster cmf runs on no host"),
        ({"silent": {"h1": "h1 is mute", "h2": "h2 is mute"}}, "refused: h1"),
        ({"running": {"h1"}}, f"{STAYS}cms2 is stopped"),
        ({"silent": {"h2": "h2 is mute"}}, f"{STAYS}h2 is mute"),
        ({"unfit": {"cms2": {"standby": True}}}, f"{STAYS}cms2 is standby"),
        (
            {"unable": {"h2": ["lsb:cm isn't there"]}},
            f"{STAYS}the service would not work on cms2: h2: lsb:cm isn't there",
        ),
        ({"unfit": {"cms2": {"online": False}}}, f"{STAYS}cms2 is offline"),
        (
            {"maintenance": {"on": True, "ours": True}},
            f"{STAYS}the cluster is in maintenance mode",
        ),
        (
            {"maintenance": {"on": True, "ours": False}},
            f"{STAYS}the cluster is in maintenance mode",
        ),
        (
            {"failures": [FAILURE]},
            f"{STAYS}start failed on cms2: timed out (today); see journalctl -u pacemaker on that host, fix "
            "the cause, then run crm_resource --cleanup --resource cm",
        ),
        (
            {"foreseen": []},
            f"{STAYS}Pacemaker would not move the service to cms2. Its planned actions are: none; check the "
            "resource's",
        ),
        (
            {"foreseen": [{"action": "Restart", "what": "cm", "where": "cms1"}]},
            f"{STAYS}Pacemaker would not move the service to cms2. Its planned actions are: Restart (cms1)",
        ),
        (
            {"foreseen": [{"action": "Move", "what": "x", "where": "cms1 -> cms2"}]},
            f"{STAYS}Pacemaker would not move the service to cms2. Its planned actions are: none",
        ),
        (
            {"drawn_to": "cms1"},
            f"{STAYS}the service wouldn't stay on cms2 after the move: Pacemaker would then start it on "
            "cms1.",
        ),
    ],
)
def test_failover_refuses_and_touches_nothing(failover, pair, actions, state, error):
    vars(pair).update(state)
    done = failover()
    assert done["error"].startswith(error)
    assert (done["moves"], actions) == ([], [])


def test_all_that_is_wrong_with_a_target_is_told(failover, pair):
    pair.unfit = {"cms2": {"standby": True}}
    pair.maintenance = {"on": True, "ours": False}
    assert failover()["error"] == f"{STAYS}cms2 is standby; the cluster is in maintenance mode"


@pytest.mark.parametrize(
    "failure", [{**FAILURE, "node": "cms1"}, {**FAILURE, "resource": "another"}]
)
def test_a_failure_elsewhere_is_no_hindrance(failover, pair, failure):
    pair.failures = [failure]
    assert failover()["error"] is None


def test_a_node_of_another_pair(failover, actions):
    assert failover(to="mgmt1")["error"] == (
        "the pair cms has no node mgmt1; its nodes are cms1 and cms2"
    )
    assert actions == []


def test_a_move_that_fails_is_reported(failover, pair):
    pair.answers["cmha_move.move"] = fails("h2: cm didn't start on cms2 within 6 s")
    done = failover(drill=True)
    assert (done["moves"], done["error"]) == ([], "h2: cm didn't start on cms2 within 6 s")


@pytest.mark.parametrize(
    ("running", "error"),
    [
        (True, "cm runs on cms1 too, but Pacemaker isn't aware of that; stop it on cms1"),
        (
            None,
            "cm runs on cms2, but cmha can't verify that it runs on no other host: "
            "cmha can't determine whether",
        ),
    ],
)
def test_a_move_whose_outcome_is_another_is_reported(failover, pair, running, error):
    def health(host, known):
        said = pair.health(host, known)
        if (host, pair.where) == ("h1", ["cms2"]):
            said["service"].update(running=running, text="is ill")
        return said

    pair.answers["cmha_host.health"] = health
    assert failover()["error"].startswith(error)


def test_a_way_back_that_fails_is_reported_with_the_way_there(failover, pair):
    good = pair.move

    def move(host, *arguments, **options):
        return fails("h1 is full")() if host == "h1" else good(host, *arguments, **options)

    pair.answers["cmha_move.move"] = move
    done = failover(drill=True)
    assert (done["moves"], done["error"]) == ([MOVED], "h1 is full")


def test_a_refused_failover_clears_nothing_either(failover, pair, actions):
    pair.leftovers.append(LEFTOVER)
    pair.unfit = {"cms2": {"standby": True}}
    assert failover()["error"] == f"{STAYS}cms2 is standby"
    assert actions == []


def test_a_move_that_nobody_can_verify_is_in_the_report(failover, pair):
    """The host where it was is silent."""

    def move(*arguments, **options):
        pair.silent = {"h1": "h1 is mute"}
        return pair.move(*arguments, **options)

    pair.answers["cmha_move.move"] = move
    done = failover()
    assert [move["to"] for move in done["moves"]] == ["cms2"]
    assert done["error"] == (
        "cm runs on cms2, but cmha can't verify that it runs on no other host: h1 is mute"
    )


def test_what_alone_holds_it_there_is_not_cleared(failover, pair, actions):
    pair.leftovers, pair.drawn_to = [LEFTOVER], "cms2"
    assert failover(to="cms1")["error"].startswith(
        f"{STAYS}without the constraint left by an earlier move, Pacemaker would move the service to cms2"
    )
    assert actions == []


def test_a_drill_begins_where_the_service_is(failover, actions):
    """Else nothing would be tried, and all be well."""
    assert failover(to="cms1", drill=True)["error"].startswith("refused: cm already runs on cms1")
    assert actions == []


@pytest.mark.parametrize(("can_tell", "waited_for"), [("h1 h2", ["A"]), ("h1", None)])
def test_a_drill_waits_for_the_roles_that_ran_there_and_back(failover, pair, can_tell, waited_for):
    waits = []

    def health(host, known):
        running = ["A"] if pair.services[host] == "running" else []
        roles = {"roles": {"running": running, "last_seen": {"A": 1}, "time": 1}}
        return {**pair.health(host, known), **(roles if host in can_tell else {})}

    def move(*arguments, service, roles=None):
        waits.append(roles)
        return pair.move(*arguments, service=service)

    pair.answers.update({"cmha_host.health": health, "cmha_move.move": move})
    assert failover(drill=True)["error"] is None
    assert waits == [waited_for] * 2


def test_without_roles_a_drill_is_refused_and_a_failover_is_not(failover, pair, actions):
    roles = {"running": [], "last_seen": {}, "time": 1}
    pair.answers["cmha_host.health"] = lambda *asked: {**pair.health(*asked), "roles": roles}
    assert failover(drill=True)["error"].startswith("refused: no role of the Management Service")
    assert actions == []
    assert failover()["error"] is None


@pytest.fixture
def young_role(pair):
    """The active host's only role has a process that has just started. Returns what moves wait for."""

    def with_role(steady_seconds_ago):
        waits, now = [], 100_000

        def health(host, known):
            running = ["A"] if pair.services[host] == "running" else []
            last_seen = {"A": now if waits else now - steady_seconds_ago}
            roles = {"running": running, "last_seen": last_seen, "time": now}
            return {**pair.health(host, known), "roles": roles}

        def move(*arguments, service, roles=None):
            waits.append(roles)
            return pair.move(*arguments, service=service)

        pair.answers.update({"cmha_host.health": health, "cmha_move.move": move})
        return waits

    return with_role


def test_a_role_that_dies_at_each_start_is_none_for_a_drill(failover, young_role):
    waits = young_role(steady_seconds_ago=3600)
    error = failover(drill=True)["error"]
    assert (error or "").startswith("refused: no role of the Management Service")
    assert waits == []


def test_a_move_does_not_wait_for_a_role_that_dies_at_each_start(failover, young_role):
    waits = young_role(steady_seconds_ago=3600)
    assert failover()["error"] is None
    assert waits == [None]


def test_a_drill_goes_ahead_just_after_a_restart_of_the_roles(failover, young_role):
    waits = young_role(steady_seconds_ago=5)
    assert failover(drill=True)["error"] is None
    assert waits == [["A"]] * 2
