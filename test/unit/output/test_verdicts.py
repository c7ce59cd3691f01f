"""The verdicts of the orchestration and of its plan in the rarer cases, each line with its colour."""

import golden
import pytest

from _cmha.screens import orchestration, plan, report
from _cmha.screens.orchestrated_pair import NOT_BEGUN
from _cmha.screens.orchestration_run import PairRun, Run
from _cmha.util.findings import WARNING, Concern, Finding

BEFORE = {
    "resource": "cm",
    "runs_on": ["cms1"],
    "stopped": [],
    "in_maintenance": False,
    "is_paused": False,
}
STICKINESS = {"rsc_defaults:resource-stickiness": {"old": "100", "new": "200"}}
NEW = {"primitives:cm": {"old": None, "new": {"agent": "ocf:cm:server"}}}
BOTH = ["cms1", "cms2"]


def with_colours(lines):
    return [f"{health or '':4} {line}" for line, health in lines]


# --- the plan ------------------------------------------------------------------------------------


def effect(action, what="cm", where="cms1"):
    return {"action": action, "what": what, "where": where}


def planned(*effects, changes=STICKINESS, states=(), error=None, cluster=None, **before):
    return {
        "hosts": {"cms1": list(states), "cms2": []},
        "cluster": {"changes": changes, "effects": list(effects), **(cluster or {})},
        "before": {**BEFORE, **before},
        "restart": None,
        "error": error,
    }


A_FILE = {"state": "my file", "changes": {"diff": "New file"}, "result": None}
A_FAILURE = {"state": "my file", "changes": {"diff": "x"}, "result": False, "comment": "no space"}
A_RELOAD = {
    "state": "cmha systemd knows the start guard",
    "sls": "cmha.guard",
    "changes": {"cmd": "x"},
}

PLANS = {
    "nothing differs": planned(changes={}),
    "a harmless change": planned(),
    "a move": planned(effect("Move", where="cms1 -> cms2")),
    "a reload": planned(effect("Reload")),
    "another resource restarts, and one starts": planned(
        effect("Restart", "ip"), effect("Start", "nfs")
    ),
    "effects and warnings that no change causes": planned(
        effect("Restart", "ip"), changes={}, states=[A_FILE], cluster={"warnings": ["a doubt"]}
    ),
    "a warning on a change": planned(cluster={"warnings": ["a doubt"]}),
    "no forecast": planned(cluster={"is_predicted": False}),
    "nobody knows where it runs": planned(runs_on=None),
    "paused": planned(is_paused=True),
    "stopped in a running cluster": planned(runs_on=[]),
    "stopped with its cluster": planned(runs_on=[], stopped=BOTH),
    "stopped in cmha's maintenance mode": planned(runs_on=[], in_maintenance=True),
    "on both hosts": planned(runs_on=BOTH),
    "running beside a stopped cluster": planned(stopped=BOTH),
    "a new pair": planned(changes=NEW, stopped=BOTH),
    "a state would fail": planned(changes={}, states=[A_FAILURE]),
    "only the start guard changes": planned(changes={}, states=[A_RELOAD]),
    "incomplete": planned(error="no answer"),
    "of an older release": {
        **planned(changes={}, states=[A_FILE]),
        "cluster": None,
        "before": None,
    },
}


@pytest.mark.parametrize("case", PLANS)
def test_the_plan(case):
    lines = plan.to_lines({"report": "plan", "sites": {"east": {"cms": PLANS[case]}}})
    golden.assert_case("plan-cases", case, with_colours(lines))


def test_a_plan_without_a_pair_is_only_its_error():
    refused = {"report": "plan", "sites": {"east": {}}, "errors": ["no"], "warnings": []}
    assert report.to_lines(refused) == [("no", "bad")]
    assert not plan.is_due({"report": "status", "sites": {"east": {"cms": {}}}})


# --- the orchestration ---------------------------------------------------------------------------

STEPS = ("prepare", "configure", "verify")
SKIPPED = {"result": False, "comment": "One or more requisite failed: a step"}
PAUSE = {"by": "ann", "since": None, "reason": None}
DOUBT = Finding("start-failed", WARNING, "a doubt", host="cms2").concerning(Concern.START)


def applied(sls, changes, name="cmha cluster", **more):
    state = {
        "__id__": name,
        "__sls__": sls,
        "name": name,
        "result": True,
        "changes": changes,
        **more,
    }
    return {"changes": {"out": "highstate", "ret": {"cms1": {f"crm_|-{name}_|-x_|-y": state}}}}


CHANGED = {"configure": applied("cmha.cluster", STICKINESS)}
BUILT = {"configure": applied("cmha.cluster", NEW)}
FAILED = {"configure": {"result": False, "comment": "no space"}, "verify": SKIPPED}


def status(nodes=("cms1",), standby="online", roles=None, **more):
    service = {
        "resource": "cm",
        "nodes": list(nodes),
        "seen": list(nodes),
        "since": None,
        "lost": [],
    }
    return {
        "health": "good",
        "paused": None,
        "problems": [],
        "nodes": {"cms1": "online", "cms2": standby},
        "service": {**service, "answers": {}, "roles": roles or {}},
        **more,
    }


def pair(steps=None, site="east", name="cms", runs_on=("cms1",), **more):
    """``steps``: by name, what differs from a success without a change; ``None`` for one that is missing."""
    ids = [f"{site} {name}: {step}" for step in STEPS]
    before = {**BEFORE, "runs_on": runs_on if runs_on is None else list(runs_on)}
    fields = {"report": status(), "was_started": False, **more}
    run = PairRun(site, name, ids, before, {}, None, ids[1], **fields)
    returns = {
        f"cmha_|-{each}_|-{each}_|-step": {
            "__id__": each,
            "name": each,
            "result": True,
            "changes": {},
            "comment": "",
            **(steps or {}).get(step, {}),
        }
        for step, each in zip(STEPS, ids)
        if (steps or {}).get(step, {}) is not None
    }
    return run, returns


def summed_up(result):
    return {
        "cmha_|-sites_|-sites_|-at_sites": {"result": result, "changes": {}, "comment": "2 sites"}
    }


WARNED = {"verify": {"warnings": ["the standby is out"]}}
PAUSED = status(paused=PAUSE, problems=["it is paused"], health="poor")
FORECAST = applied("cmha.cluster", STICKINESS, findings=[{"text": "cm would restart"}])
NOTHING = {"comment": NOT_BEGUN}
TEST = {"is_test": True}

# The pairs, the run's fields, and further states
RUNS = {
    "unchanged": ([pair()], {"jid": "1"}),
    "with roles": ([pair(report=status(roles={"cms1": ["A", "B"]}))],),
    "running nowhere": ([pair(report=status(nodes=()))],),
    "without a standby": ([pair(report=status(standby="offline", problems=["cms2 is offline"]))],),
    "without a report": ([pair(report=None)],),
    "a new pair without a report": ([pair(BUILT, report=None)],),
    "a new pair": ([pair(BUILT)],),
    "a new pair with a doubt": ([pair(BUILT, report=status(warnings={"findings": [DOUBT]}))],),
    "a new pair with an unfit host": ([pair(BUILT, report=status(fitness={"cms2": {}}))],),
    "started where nobody knew": ([pair(CHANGED, runs_on=None, was_started=True)],),
    "a warning that status repeats": (
        [pair(WARNED, report=status(problems=["the standby is out; rejoin it"]))],
    ),
    "a failure, with other arguments": (
        [pair(FAILED, report=status(problems=["half done"]))],
        {"is_plain": False},
    ),
    "a failure of several lines": ([pair({"verify": {"result": False, "comment": "one\ntwo"}})],),
    "a failure in a dry run": ([pair(FAILED)], TEST),
    "a step that is missing": ([pair({"verify": None})],),
    "a turn that never came": ([pair(dict.fromkeys(STEPS, NOTHING))], {}, summed_up(False)),
    "sites that went well": ([pair()], {}, summed_up(True)),
    "a failure comes last": ([pair(FAILED), pair(site="west")],),
    "a dry run with nothing to do": ([pair(WARNED)], TEST),
    "a dry run with changes": (
        [pair({**WARNED, "configure": FORECAST}, report=status(problems=["it differs"]))],
        TEST,
    ),
    "a forecast after the change": ([pair({"configure": FORECAST})],),
    "paused": ([pair(WARNED, report=PAUSED)],),
    "both paused, and changed": ([pair(CHANGED, report=PAUSED), pair(name="mgmt", report=PAUSED)],),
    "paused, in a dry run": ([pair(report=PAUSED)], TEST),
    "paused, in a dry run with changes": ([pair(CHANGED, report=PAUSED)], TEST),
    "a change waits for the resume": ([pair(FAILED, waits_for_resume=True)],),
    "the same beside a refused site": (
        [pair(FAILED, waits_for_resume=True)],
        {"refused_sites": ["west"]},
    ),
    "a failure of no pair": ([pair()], {}, summed_up(False)),
    "only the start guard changes": (
        [pair({"prepare": applied("cmha.guard", {"cmd": "x"}, A_RELOAD["state"])})],
    ),
    "changes that aren't the CIB's": (
        [
            pair(
                {
                    "prepare": applied("my.state", NEW, "my state"),
                    "configure": applied(
                        "cmha.cluster",
                        {**STICKINESS, "epoch": {"old": 1, "new": 2}, "a:b": 1, "c:d": {"new": 1}},
                    ),
                }
            )
        ],
    ),
    "many pairs": (
        [*(pair(CHANGED, site=f"site{number}") for number in range(9)), pair(), pair(name="mgmt")],
    ),
}


def show(pairs, fields=None, more=None):
    run = Run({f"{each.site} {each.name}": each for each, _ in pairs}, **(fields or {}))
    states = {key: state for _, returns in pairs for key, state in returns.items()}
    return with_colours(orchestration.to_lines(run, {**states, **(more or {})}))


@pytest.mark.parametrize("case", RUNS)
def test_the_orchestration(case):
    lines = show(*RUNS[case])
    golden.assert_case("orchestration-cases", case, [line for line in lines if line.strip()])
