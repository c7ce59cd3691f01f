"""What the runner's reports say in ``findings``, beside their lines."""

import json

import pytest
from facts import sent
from masters import PAIR
from pair_at_master import FAILURE
from pillars import SITE, with_
from sites_at_master import facts, of

from _cmha.actions import pair as actions_pair
from _cmha.actions.failover import failover
from _cmha.master import lock


def findings(report, *keys):
    """These keys of each finding, as a script gets them."""
    return [tuple(each[key] for key in keys) for each in json.loads(json.dumps(report))["findings"]]


def test_preflight(master_of, fitness):
    def skewed(minion):
        return fitness(minion, time=0) if minion == "cms2" else fitness(minion)

    report = master_of(of(SITE), **{"cmha_host.fitness": skewed}).preflight(pair="cms")
    assert findings(report, "code", "severity", "site", "pair", "host") == [
        ("clock-skew", "error", "east", "cms", "cms2"),
        ("no-authentication", "warning", "east", "cms", None),
        ("cannot-fence", "warning", "east", "cms", None),
    ]
    assert report["errors"] + report["warnings"] == [
        f"site east, pair cms: {text}; {advice}"
        for text, advice in findings(report, "text", "advice")
    ]


def test_an_ignored_error_keeps_its_code(master_of, pure):
    site = with_("preflight", {"ignore": ["nodename"]})
    fit = facts(pure, site)
    runner = master_of(of(site), **{"cmha_host.fitness": lambda minion: fit(minion, nodename="x")})
    report = runner.preflight(pair="cms")
    assert report["retcode"] == 0
    assert ("node-name-mismatch", "warning", "cmha:pairs:cms:nodes:cms1:name") in findings(
        report, "code", "severity", "path"
    )


@pytest.mark.parametrize(
    ("command", "severity"), [("preflight", "error"), ("plan", "error"), ("status", "unknown")]
)
def test_a_mistake_in_pillar_has_its_path(master_of, command, severity):
    report = getattr(master_of(of(with_("pairs:cms:port", "high"))), command)()
    assert findings(report, "code", "severity", "site", "path") == [
        ("pillar-invalid", severity, "east", "cmha:pairs:cms:port")
    ]


def test_a_host_that_preflight_and_plan_both_miss_is_one_finding(master_of, fitness):
    functions = {
        "cmha_host.fitness": fitness,
        "state.apply": lambda *_, **__: {},
        "crm.running": lambda _: False,
        "cmha_host.plan": lambda _: {"changes": {}, "summary": [], "warnings": [], "effects": []},
    }
    report = master_of(of(SITE), answering=["cms1"], **functions).plan(pair="cms")
    assert findings(report, "code", "host").count(("host-silent", "cms2")) == 1
    assert report["sites"]["east"]["cms"]["findings"] == report["findings"]


@pytest.mark.parametrize(("action", "disruptive"), [("Stop", True), ("Start", False)])
def test_a_plan_is_disruptive_by_its_effects(master_of, fitness, action, disruptive):
    effects = [{"action": action, "what": "vip", "where": "cms1", "why": None}]
    plan = {"changes": {"x": 1}, "summary": ["in any words"], "warnings": [], "effects": effects}
    plan["is_predicted"] = True
    functions = {
        "cmha_host.fitness": fitness,
        "state.apply": lambda *_, **__: {},
        "crm.running": lambda _: True,
        "cmha_host.plan": lambda _: plan,
    }
    report = master_of(of(SITE), answering=["cms1"], **functions).plan(pair="cms")
    assert report["sites"]["east"]["cms"]["cluster"]["disruptive"] is disruptive


@pytest.fixture
def runner(master_of, master):
    """The runner, whose pair cms is that of ``pair_at_master``."""
    seen = actions_pair.seen
    return master_of(
        of(SITE),
        utils={
            "actions.pair.seen": lambda opts, pairs: seen({}, [("east", PAIR)] * len(pairs)),
            "actions.failover.failover": lambda opts, site, _, **more: failover(
                {}, site, PAIR, **more
            ),
        },
    )


def test_a_good_pair_has_none(runner):
    report = runner.status(pair="cms")
    assert report["findings"] == report["sites"]["east"]["cms"]["findings"] == []


def test_status(runner, pair):
    no_agent = sent("service-cannot-start", "no agent", advice="install it")
    pair.unable, pair.failures = {"h2": [no_agent]}, [FAILURE]
    report = runner.status(pair="cms")
    cms = report["sites"]["east"]["cms"]
    assert findings(cms, "code", "severity", "site", "pair", "host") == [
        ("standby-cannot-start", "warning", "east", "cms", "h2"),
        ("resource-failed", "warning", "east", "cms", "h2"),
    ]
    assert cms["problems"] == [
        f"{text}; {advice}" for text, advice in findings(cms, "text", "advice")
    ]
    assert (report["findings"], report["errors"]) == (cms["findings"], [])
    assert cms["unable"] == {"h2": ["no agent; install it"]}


def test_a_refusal_has_each_cause_with_the_code_of_status(runner, pair):
    pair.unable, pair.failures = {"h2": ["no agent"]}, [FAILURE]
    in_status = findings(runner.status(pair="cms"), "code", "host")
    report = runner.failover("cms")
    assert report["error"].startswith(
        "refused, cm stays on cms1: h2: no agent; start failed on cms2"
    )
    assert findings(report, "code", "host") == in_status
    assert findings(report, "severity", "site", "pair") == [("error", "east", "cms")] * 2


def test_a_drill_at_several_sites(runner, pair):
    pair.maintenance = {"on": True, "ours": False}
    report = runner.failover("cms", site="*", drill=True)
    assert findings(report, "code", "site") == [("maintenance-mode", "east")]
    assert report["sites"]["east"]["findings"] == report["findings"]


def test_an_action_that_went_well_has_none(runner):
    report = runner.failover("cms")
    assert (report["error"], report["findings"]) == (None, [])


@pytest.mark.parametrize(
    ("command", "code"),
    [
        (lambda cmha: cmha.status(colour="blue"), "bad-argument"),
        (lambda cmha: cmha.leave("cms1", confirm="yes"), "bad-argument"),
        (lambda cmha: cmha.status(site="north"), "site-unknown"),
        (lambda cmha: cmha.rejoin("nobody"), "name-unknown"),
        (lambda cmha: cmha.forget("east"), "site-still-in-pillar"),
    ],
)
def test_what_is_refused_before_a_host_is_asked(runner, command, code):
    assert findings(command(runner), "code") == [(code,)]


def test_a_locked_site(runner, tmp_path):
    with lock.held({"cachedir": str(tmp_path)}, "east", "clean"):
        assert findings(runner.failover("cms"), "code", "site") == [("site-locked", "east")]
