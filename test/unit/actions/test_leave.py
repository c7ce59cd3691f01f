"""A host that leaves its cluster in order."""

import pytest
from masters import PAIR
from pair_at_master import FAILURE, LEFTOVER, STAYS, fails

from _cmha.actions import pair as cmha_pair

PACEMAKER = {"version": "2.1.5", "feature_set": "3.16.1"}
MOVE, STOP = "move cm from cms1 to cms2", "stop Pacemaker and Corosync on {}"


@pytest.mark.parametrize(
    ("host", "steps"), [("h1", [MOVE, STOP.format("h1")]), ("h2", [STOP.format("h2")])]
)
def test_unconfirmed_the_steps_are_listed_and_nothing_is_touched(leave, actions, host, steps):
    done = leave(host)
    assert (done["steps"], done["error"], actions) == (steps, None, [])
    assert done["next"].endswith("nothing was touched; to take these steps, add confirm=True")
    assert ("an outage of" in done["next"]) == (MOVE in steps)


def test_the_standby_leaves(leave, actions):
    done = leave("h2", confirm=True)
    assert (actions, done["error"]) == (["cmha_corosync.leave h2"], None)
    assert done["next"].endswith(
        "cms1 has no standby until h2 rejoins: salt-run cmha.rejoin node=h2 confirm=True"
    )


def test_a_host_that_would_be_ended_alone_is_not_left_alone(leave, pair, actions):
    pair.answers["crm_forecast.ended_alone"] = lambda host: host == "h1"
    for confirm in (False, True):
        assert (
            "the watchdog would reset h1 as soon as its peer leaves"
            in leave("h2", confirm=confirm)["error"]
        )
    assert leave("h1")["error"] is None  # h2 has another watchdog
    assert actions == []


@pytest.mark.parametrize(
    ("said", "why"),
    [
        (
            {"unsure": "corosync-quorumtool doesn't answer"},
            "cmha can't determine whether cm would keep running with only one node",
        ),
        ({"answers": False}, "cm fails its HTTP check on cms1"),
    ],
)
def test_a_host_that_may_not_serve_alone_keeps_the_other(leave, pair, actions, said, why):
    health = pair.health
    pair.answers["cmha_host.health"] = lambda host, known: {**health(host, known), **said}
    assert why in leave("h2", confirm=True)["error"]
    assert actions == []


def test_a_host_that_could_not_come_back_is_told(leave, monkeypatch):
    """Before and after: its Pacemaker has to be upgraded first."""
    old = {"h2": {"version": "2.0.5", "feature_set": "3.1.0"}, "h1": PACEMAKER}
    monkeypatch.setattr(
        "_cmha.actions.pair.Pair.health",
        lambda self, health=cmha_pair.Pair.health: {**health(self), "pacemaker": old},
    )
    assert leave("h2")["next"].startswith(
        "h2 has Pacemaker 2.0.5, and h1 has 2.1.5: if h2 leaves the cluster"
    )
    after = leave("h2", confirm=True)["next"]
    assert after.startswith(
        "h2 has Pacemaker 2.0.5, which is too old to rejoin h1 with Pacemaker 2.1.5; upgrade"
    )


def test_the_active_host_gives_its_service_away_first(leave, actions, pair):
    promised = leave("h1")["steps"]
    done = leave("h1", confirm=True)
    assert actions == ["cmha_move.move h2", "cmha_corosync.leave h1"]
    assert (done["steps"], done["error"], pair.where) == (promised, None, ["cms2"])


def test_who_is_out_is_told_the_way_back(leave, actions, pair):
    pair.running = {"h1"}
    done = leave("h2", confirm=True)
    assert done["next"].startswith("nothing to do: cms2 is out of its cluster already")
    # an interrupted one may have left something
    assert (done["error"], actions) == (None, ["cmha_corosync.leave h2"])


def test_a_service_that_runs_outside_the_cluster_is_no_host_that_is_out(leave, actions, pair):
    pair.running, pair.where = {"h1"}, []
    pair.services = {"h1": "stopped", "h2": "running"}
    error = leave("h2", confirm=True)["error"]
    assert (error.partition(";")[0], actions) == ("refused: cm runs on h2, outside the cluster", [])


def test_a_host_that_starts_by_itself_is_told_so(leave, monkeypatch):
    monkeypatch.setitem(PAIR, "start_on_boot", "always")
    assert leave("h2", confirm=True)["next"].endswith("when it boots (start_on_boot: always)")


@pytest.mark.parametrize(
    ("state", "host", "error"),
    [
        ({"silent": {"h2": "h2 says nothing"}}, "h2", "refused: h2 says nothing"),
        ({"silent": {"h2": "h2 says nothing"}}, "h1", f"{STAYS}h2 says nothing"),
        ({"running": {"h1"}}, "h1", f"{STAYS}cms2 is stopped"),
        ({"silent": {"h1": "h1 says nothing"}}, "h2", "refused: h1 says nothing"),
        ({"running": {"h2"}}, "h2", "refused: the active node cms1 is stopped"),
        (
            {"services": {"h1": "stopped", "h2": "stopped"}},
            "h2",
            "refused: cm doesn't run on cms1, though Pacemaker lists it as started",
        ),
        ({"depends": ["if cms2 dies, cm stops"]}, "h2", "refused: if cms2 dies, cm stops"),
        ({"hangs": ["corosync hangs"]}, "h2", "refused: h2: corosync hangs"),
        ({"where": []}, "h2", "refused: cm runs on no host"),
        (
            {"maintenance": {"on": True, "ours": False}},
            "h2",
            "refused: the cluster is in maintenance mode: cm would keep running, unmonitored",
        ),
        ({"failures": [FAILURE]}, "h1", STAYS),
        ({"drawn_to": "cms1"}, "h1", f"{STAYS}the service wouldn't stay on cms2 after the move"),
        (
            {"foreseen": [], "leftovers": [LEFTOVER]},
            "h1",
            f"{STAYS}Pacemaker would not move the service",
        ),
    ],
)
@pytest.mark.parametrize("confirm", [False, True])
def test_who_is_needed_stays(leave, actions, pair, state, host, error, confirm):  # noqa: PLR0917
    vars(pair).update(state)
    done = leave(host, confirm=confirm)
    assert done["error"].startswith(error)
    assert (done["steps"], done["next"], actions) == ([], None, [])


def test_nothing_is_stopped_after_a_move_that_failed(leave, actions, pair):
    pair.answers["cmha_move.move"] = fails("h2: no")
    done = leave("h1", confirm=True)
    assert (done["error"], done["next"], done["steps"]) == (
        "h1 stays in its cluster: h2: no",
        None,
        [],
    )
    assert actions == ["cmha_move.move h2", "cmha.verify h1"]


def test_who_gives_quorum_stays_after_the_move_too(leave, pair, actions):
    move = pair.answers["cmha_move.move"]

    def moved(host, *about, **how):
        pair.depends = ["if cms1 dies, cm stops on cms2, too"]
        return move(host, *about, **how)

    pair.answers["cmha_move.move"] = moved
    done = leave("h1", confirm=True)
    assert done["error"] == "h1 stays in its cluster: if cms1 dies, cm stops on cms2, too"
    assert (actions, done["next"]) == (["cmha_move.move h2"], None)


def test_the_outcome_is_looked_at(leave, pair):
    """The peer's service went away at the same moment."""

    def stop(host):
        pair.running = {"h1"}
        pair.where, pair.services = [], {"h1": "stopped", "h2": "stopped"}

    pair.answers["cmha_corosync.leave"] = stop
    done = leave("h2", confirm=True)
    assert done["error"].startswith("h2 has left its cluster, but cm runs on no host")
    assert done["next"] is None


def test_what_an_earlier_move_left_keeps_nobody(leave, pair, actions):
    pair.leftovers = [{"id": "cli-prefer-cm", "resource": "cm", "node": "cms1"}]
    done = leave("h1", confirm=True)
    assert done["error"] is None
    assert pair.planned_without == ["cli-prefer-cm"]
    assert actions[0].startswith("crm_resource.clear")


@pytest.mark.parametrize("service", [{"running": False}, {"running": None, "left": True}])
def test_a_copy_does_not_pass_for_a_host_that_is_out(leave, pair, actions, service):
    """The real host would get the job too, and stop its cluster."""

    def health(host, known):
        said = pair.health(host, known)
        copy = {"corosync": False, "cluster": None, "service": {**said["service"], **service}}
        return {**said, **copy} if host == "h1" else said

    pair.answers["cmha_host.health"] = health
    assert [each.code for each in leave("h1", confirm=True)["findings"]] == ["minion-id-shared"]
    assert actions == []
