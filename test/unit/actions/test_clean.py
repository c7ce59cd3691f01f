"""A pair that is taken apart."""

import pytest
from pair_at_master import FAILURE, STAYS, fails

STOP = "stop Pacemaker and Corosync on h1 and h2"


def test_clean_unconfirmed_lists_the_steps_and_touches_nothing(clean, actions):
    done = clean("cms2")
    assert [step.partition(",")[0] for step in done["steps"]] == [
        "move cm from cms1 to cms2",
        "enter maintenance mode",
        STOP,
        "remove cmha's files",
        "cm-service starts at boot on h2",
    ]
    assert done["next"] == "nothing was touched; to take these steps, add confirm=True"
    assert actions == []


def test_clean_where_it_is(clean, master, actions):
    promised = clean()["steps"]
    done = clean(confirm=True)
    assert actions == ["cmha_maintenance.enter h1", "cmha_corosync.stop h1+h2", "cmha.clean h1+h2"]
    assert (done["steps"], done["error"]) == (promised, None)
    assert done["next"].startswith(
        "now remove the pair cms from the site's pillar, and remove cmha from"
    )
    assert master.asked[-1] == ("service.status", "cm-service")


@pytest.mark.parametrize("keep", ["cms2", "h2"])
def test_clean_moves_the_service_first(clean, master, actions, keep):
    done = clean(keep, confirm=True)
    assert actions == [
        *("cmha_move.move h2", "cmha_maintenance.enter h2"),
        *("cmha_corosync.stop h1+h2", "cmha.clean h1+h2"),
    ]
    assert (len(done["steps"]), done["error"]) == (5, None)


def test_the_host_that_keeps_the_service_is_told_to(clean, pair):
    kept = []
    pair.answers["cmha.clean"] = lambda host, pillar: kept.append(pillar)
    clean("cms2", confirm=True)
    assert kept == [{"cmha_only": {"pair": "cms"}, "cmha_clean": {"keep": "h2"}}] * 2


def test_a_stopped_pair_is_taken_apart_as_it_is(clean, pair, actions):
    pair.running, pair.services = set(), {"h1": "stopped", "h2": "stopped"}
    steps = clean("cms2")["steps"]
    assert steps[0] == STOP
    assert steps[-1].endswith("to start it, run on h2: service cm-service start")
    assert clean("cms2", confirm=True)["error"] is None
    assert actions == ["cmha_corosync.stop h1+h2", "cmha.clean h1+h2"]


def test_of_a_stopped_pair_whose_service_runs_on_it_goes_on(clean, pair, master):
    pair.running = set()
    assert not any("stays stopped" in step for step in clean("cms1")["steps"])
    assert clean("cms1", confirm=True)["error"] is None
    assert master.asked[-1] == ("service.status", "cm-service")


def test_of_a_stopped_pair_no_second_service_is_started(clean, pair, actions):
    pair.running = set()
    assert clean("cms2", confirm=True)["error"] == (
        "refused: cm-service runs on cms1, outside the cluster. Either keep the service on that host with "
        "keep=cms1, or stop it there first: service cm-service stop"
    )
    assert actions == []


def test_a_service_that_would_not_stay_is_not_moved(clean, pair, actions):
    pair.drawn_to = "cms1"
    assert clean("cms2", confirm=True)["error"].startswith(
        f"{STAYS}the service wouldn't stay on cms2 after the move"
    )
    assert actions == []


def test_a_service_that_went_elsewhere_meanwhile_ends_it(clean, pair, actions):
    pair.answers["cmha_maintenance.enter"] = lambda host: pair.where.clear()
    error = clean(confirm=True)["error"]
    assert error == "cm runs on no host, and not on cms1; the cluster wasn't removed"
    assert actions == ["cmha_maintenance.enter h1"]


def test_maintenance_mode_that_is_left_on_is_told(clean, pair):
    def enter(host):
        pair.maintenance = {"on": True, "ours": True}

    pair.answers.update({"cmha_maintenance.enter": enter, "cmha_corosync.stop": fails("h2: no")})
    error = clean(confirm=True)["error"]
    assert error.startswith("h2: no. The cluster stays in maintenance mode: cm is unmanaged")


@pytest.mark.parametrize("confirm", [False, True])
@pytest.mark.parametrize(
    "case",
    [
        ({}, "cms3", "the pair cms has no node cms3; its nodes are cms1 and cms2"),
        (
            {"running": {"h1"}},
            "cms1",
            "refused: cms1 is online, cms2 is stopped; the cluster must be either online on both hosts",
        ),
        ({"silent": {"h2": "x"}}, "cms1", "refused: cms1 is online, cms2 is silent;"),
        (
            {"unfit": {"cms2": {"standby": True}}},
            "cms1",
            "refused: cms1 is online, cms2 is standby;",
        ),
        ({"where": []}, "cms1", "refused: cm runs on no host"),
    ],
)
def test_clean_refuses_and_touches_nothing(clean, pair, actions, case, confirm):
    state, keep, error = case
    vars(pair).update(state)
    done = clean(keep, confirm=confirm)
    assert done["error"].startswith(error)
    assert (done["steps"], actions) == ([], [])


@pytest.mark.parametrize(
    ("function", "steps"),
    [
        ("cmha_move.move", 0),
        ("cmha_maintenance.enter", 1),
        ("cmha_corosync.stop", 2),
        ("cmha.clean", 3),
        ("service.status", 3),
    ],
)
def test_nothing_follows_a_step_that_failed(clean, pair, actions, function, steps):
    pair.answers[function] = fails("h1: no")
    done = clean("cms2", confirm=True)
    assert done["error"].endswith("h1: no")
    assert (len(done["steps"]), done["next"]) == (steps, None)
    if function not in ("cmha.clean", "service.status"):
        assert not any(each.startswith("cmha.clean") for each in actions)


@pytest.mark.parametrize(
    ("services", "error"),
    [
        ({"h1": "stopped", "h2": "stopped"}, "cm-service is stopped on h1, where it should run"),
        ({"h1": "running", "h2": "running"}, "cm-service runs on h2, where it should be stopped"),
    ],
)
def test_the_outcome_is_verified(clean, pair, services, error):
    stop = pair.answers["cmha_corosync.stop"]

    def stop_and_lose(host):
        pair.services = services
        return stop(host)

    pair.answers["cmha_corosync.stop"] = stop_and_lose
    assert clean(confirm=True)["error"] == error


@pytest.mark.parametrize(
    ("services", "where"),
    [({"h1": "stopped", "h2": "stopped"}, "no host"), ({"h1": "stopped", "h2": "running"}, "cms2")],
)
def test_a_service_that_is_not_where_pacemaker_has_it_keeps_its_cluster(
    clean, pair, actions, services, where
):
    pair.services = services
    error = clean(confirm=True)["error"]
    assert error.startswith(
        f"refused: Pacemaker lists cm as started on cms1, but it runs on {where}; "
    )
    assert actions == []


@pytest.mark.parametrize(
    "state", [{"maintenance": {"on": True, "ours": False}}, {"failures": [FAILURE]}]
)
def test_clean_refuses_a_move_that_failover_would_refuse(clean, pair, actions, state):
    vars(pair).update(state)
    assert clean("cms2", confirm=True)["error"].startswith(STAYS)
    assert actions == []


def test_a_clean_that_stopped_one_host_goes_on(clean, pair, actions):
    pair.running, pair.maintenance = {"h2"}, {"on": True, "ours": True}
    assert clean(confirm=True)["error"] is None
    assert actions[0] == "cmha_corosync.stop h1+h2"


def test_what_else_the_cluster_ran_is_named(clean, pair):
    health = pair.answers["cmha_host.health"]

    def with_address(host, known):
        said = health(host, known)
        vip = {**said["cluster"]["resources"]["cm"], "agent": "ocf:heartbeat:IPaddr2"}
        said["cluster"]["resources"]["vip"] = vip
        return said

    pair.answers["cmha_host.health"] = with_address
    assert any(
        step.startswith("without the cluster, vip will no longer be monitored")
        for step in clean()["steps"]
    )
