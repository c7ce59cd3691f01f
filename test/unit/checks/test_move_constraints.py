"""A constraint of a move is in use, or left behind."""

import pytest

from _cmha.checks import move_constraints

PAIR = {"nodes": [{"name": "cms1", "id": "h1"}, {"name": "cms2", "id": "h2"}]}
OWN = {"id": "move", "resource": "cm", "node": "cms2", "is_own": True}
FOREIGN = {**OWN, "is_own": False}
BOTH_ONLINE = {"nodes": {"cms1": {"online": True}, "cms2": {"online": True}}}


def view(*leftovers, cluster=BOTH_ONLINE):
    return {"leftovers": list(leftovers), "cluster": cluster}


def report(*views):
    return move_constraints.to_report(PAIR, views[0], dict(zip(("h1", "h2"), views)))


def test_a_pair_without_a_cluster_has_none():
    assert move_constraints.to_report(PAIR, None, {}) == {"leftovers": []}


@pytest.mark.parametrize(
    "views",
    [
        pytest.param([view(OWN), view({**OWN, "is_in_use": True})], id="its job runs"),
        pytest.param([view(OWN), view()], id="it has just come or gone"),
        pytest.param([view(OWN)], id="the target's minion is silent"),
    ],
)
def test_it_is_in_use(views):
    assert report(*views) == {"leftovers": [], "moving": [OWN]}


@pytest.mark.parametrize(
    "views",
    [
        pytest.param([view(OWN), view(OWN)], id="no job runs"),
        pytest.param([view(FOREIGN), view()], id="a person has made it"),
        pytest.param([view({**OWN, "node": "cms1"})], id="only the origin's minion is silent"),
        pytest.param([view(OWN, cluster=None)], id="nobody knows whether the target is online"),
    ],
)
def test_it_is_left_behind(views):
    assert report(*views) == {"leftovers": views[0]["leftovers"]}


def test_only_the_constraint_on_the_service_is_that_of_its_move():
    leftovers = [{**OWN, "resource": "address"}, FOREIGN, OWN]
    assert move_constraints.find_own({"service": {"resource": "cm"}, "leftovers": leftovers}) == OWN
