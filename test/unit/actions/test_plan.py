"""What the orchestration would change at a pair."""

import copy

import pytest
from masters import PAIR
from pair_at_master import fails

from _cmha.actions import plan as cmha_plan


def state(result, changes, number, identifier="x"):
    return {
        "__id__": identifier,
        "__run_num__": number,
        "result": result,
        "changes": changes,
        "comment": "c",
    }


@pytest.fixture
def plan(master, pair, monkeypatch):
    nothing = {"changes": {}, "comment": "nothing"}
    monkeypatch.setattr(cmha_plan.cmha_reconfigure, "reconfigure", lambda *_, test: nothing)
    pair.answers.update(
        {
            "state.apply": lambda host, sls, test: {
                "file_|-a": state(None, {"diff": "+x"}, 2, "second"),
                "cmha_packet_filter_|-b": state(None, {"line": "x"}, 1, "first"),
                "pkg_|-c": state(True, {}, 3),
                "pkg_|-d": state(None, {}, 4),
                "pkg_|-e": state(False, {}, 5, "fails"),
                "service_|-f": state(None, {}, 6, "starts"),
                "service_|-g": state(True, {}, 7),
            },
            "cmha_host.plan": lambda host: {"changes": {}, "effects": [], "of": host},
        }
    )

    def plan(members=("h2",)):
        return cmha_plan.plans({}, [("east", {**copy.deepcopy(PAIR), "members": members})])[0]

    return plan


def test_plan_tells_what_would_change_and_touches_nothing(plan, actions):
    planned = plan()
    assert [each["state"] for each in planned["hosts"]["h1"]] == [
        "first",
        "second",
        "fails",
        "starts",
    ]
    assert planned["restart"] == {"changes": {}, "comment": "nothing"}
    assert planned["cluster"] == {"changes": {}, "effects": [], "of": "h2", "disruptive": False}
    assert (planned["error"], actions) == (None, [])


def test_a_plan_of_a_stopped_pair_asks_the_first_host(plan):
    assert plan(members=())["cluster"]["of"] == "h1"


def test_states_that_do_not_render_are_an_error(plan, pair):
    pair.answers["state.apply"] = lambda *_, **__: ["Rendering SLS failed"]
    assert plan()["error"] == "h1: Rendering SLS failed"


def test_a_plan_says_what_it_can_of_the_host_that_answers(plan, pair):
    good = pair.answers["state.apply"]

    def apply(host, sls, test):
        return fails("h1 is mute")() if host == "h1" else good(host, sls, test)

    pair.answers["state.apply"] = apply
    planned = plan()
    assert (list(planned["hosts"]), planned["error"], planned["restart"]) == (
        ["h2"],
        "h1 is mute",
        None,
    )
    assert planned["cluster"] == {"changes": {}, "effects": [], "of": "h2", "disruptive": False}


def test_a_mistake_that_only_a_host_finds_is_its_one_line(plan, pair):
    conflict = "Detected conflicting IDs. The conflicting ID is 'cmha pillar' and is found in SLS"
    pair.answers["state.apply"] = lambda *_, **__: [conflict]
    pair.answers["cmha_host.plan"] = lambda host: fails("h1: pillar cmha:x: is wrong")()
    assert plan()["error"] == "h1: pillar cmha:x: is wrong"
