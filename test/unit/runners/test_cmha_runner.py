"""What one asks at the master, and does there."""

import copy
import gc
import os
import subprocess
import sys
from pathlib import Path

import facts as facts_of_hosts
import pytest
import salt.pillar
import salt.utils.args
from pillars import SITE, with_
from sites_at_master import GOOD, HOSTS, facts, of, site_like, west

from _cmha.master import client as cmha_master

NO_HISTORY = {"last_drill": None, "last_failover": None}
TAKE = """
import sys
from _cmha.master import lock
print(lock.take({"cachedir": sys.argv[1]}, "west", "rejoin"))
"""

# --- export -----------------------------------------------------------------------------------------


def test_export_asks_where_the_cluster_runs(master_of):
    runner = master_of(
        of(SITE),
        **{
            "crm.running": lambda minion: minion in ("cms2", "mgmt1"),
            "crm.export": lambda minion, secrets: {"tags": {minion: [str(secrets)]}},
        },
    )
    assert runner.export() == {
        "east": {
            "cms": {"pacemaker": {"tags": {"cms2": ["False"]}}},
            "mgmt": {"pacemaker": {"tags": {"mgmt1": ["False"]}}},
        }
    }
    assert runner.export("east", secrets=True)["east"]["cms"]["pacemaker"]["tags"] == {
        "cms2": ["True"]
    }


def test_export_of_a_stopped_pair_and_of_one_that_can_not_tell(master_of):
    runner = master_of(
        of(SITE),
        **{
            "crm.running": lambda minion: minion == "mgmt1",
            "crm.export": lambda minion, secrets: "ERROR: no memory",
        },
    )
    assert runner.export() == {
        "errors": [
            "site east, pair cms: the cluster isn't running on either host",
            "site east, pair mgmt: mgmt1: no memory",
        ],
        "retcode": 1,
    }


def test_export_of_a_pair_with_one_silent_host(master_of):
    runner = master_of(
        of(SITE),
        [host for host in of(SITE) if host != "mgmt2"],
        **{
            "crm.running": lambda minion: True,
            "crm.export": lambda minion, secrets: {"from": minion},
        },
    )
    assert runner.export() == {
        "east": {pair: {"pacemaker": {"from": f"{pair}1"}} for pair in ("cms", "mgmt")}
    }


def test_who_interrupts_preflight_has_nothing_done(master_of):
    """Salt would make a text of it, for which the orchestration would sync, and go on."""

    def interrupted(*_, **__):
        raise SystemExit

    runner = master_of(of(SITE), utils={"actions.preflight.preflighted": interrupted})
    found = runner.orchestration(synced=True)
    assert (found["sites"], found["states"]) == ([], [])
    assert found["errors"] == ["interrupted while preflight checked the hosts; nothing was done"]


def test_who_interrupts_a_question_to_hosts_has_nothing_done(master_of):
    """Salt's client says so by an error of its own."""

    def interrupted(*_, **__):
        raise cmha_master.Interrupted("interrupted while waiting for cms1")

    utils = {"actions.preflight.preflighted": interrupted}
    found = master_of(of(SITE), utils=utils).orchestration(synced=True)
    assert found["errors"] == ["interrupted while preflight checked the hosts; nothing was done"]
    utils["actions.preflight.preflighted"] = lambda *_, **__: 1 / 0
    with pytest.raises(ZeroDivisionError):
        master_of(of(SITE), utils=utils).orchestration(synced=True)


def test_a_site_without_that_pair_is_left_out_and_named(master_of, pure):
    smaller = site_like("west", "w-")
    del smaller["pairs"]["mgmt"]
    east_, west_ = facts(pure, SITE), facts(pure, smaller)
    answers = {
        "cmha_host.fitness": lambda minion: (west_ if minion.startswith("w-") else east_)(minion)
    }
    pillars = {**of(SITE), **dict.fromkeys(smaller["pairs"]["cms"]["nodes"], smaller)}
    found = master_of(pillars, **answers).orchestration(said={"pair": "mgmt"}, synced=True)
    assert found["warnings"][-1] == "site west has no pair mgmt, and is left out"
    assert found["summary"] == []


def test_a_site_that_is_left_out_is_free_for_others(master_of, pure, tmp_path):
    smaller = site_like("west", "w-")
    del smaller["pairs"]["mgmt"]
    answers = {"cmha_host.fitness": facts(pure, smaller)}
    runner = master_of(dict.fromkeys(smaller["pairs"]["cms"]["nodes"], smaller), **answers)
    for pair, error in (
        ("mgmt", None),
        ("cms", "site west: orchestrate is already running on this site"),
    ):
        runner.orchestration(said={"pair": pair}, synced=True, alone=True)
        other = [sys.executable, "-c", TAKE, str(tmp_path)]
        path = {**os.environ, "PYTHONPATH": str(Path(cmha_master.__file__).parents[2])}
        said = subprocess.run(other, env=path, capture_output=True, text=True, check=True).stdout
        assert said.startswith(str(error))


@pytest.mark.parametrize("more", [{}, {"canary": "east"}])
def test_failures_that_would_end_nothing(master_of, both_fit, more):
    """All sites would be begun by then; but for a canary, after which no other is begun when it fails."""
    runner = master_of({**of(SITE), **west()}, **both_fit)
    found = runner.orchestration(said={"batch": 50, "fail_fast": 1, **more}, synced=True)
    assert len(found["sites"]) == 2
    said = "fail_fast has no effect: all 2 sites run in parallel" in str(found["warnings"])
    assert said is not bool(more)


@pytest.mark.parametrize("name", ["status", "preflight", "plan", "export", "sites"])
def test_who_interrupts_a_look_gets_one_line(master_of, name):
    for error in (
        KeyboardInterrupt(),
        cmha_master.Interrupted("interrupted while waiting for cms1"),
    ):

        def interrupted(*_, raised=error, **__):
            raise raised

        where = ("actions.preflight.preflighted", "master.lookup.now", "actions.status.health")
        report = getattr(master_of(of(SITE), utils=dict.fromkeys(where, interrupted)), name)()
        assert report["errors"] == ["interrupted; nothing was changed"]
        assert report["retcode"] == (2 if name == "status" else 1)


def test_export_of_an_unknown_site(master_of):
    assert master_of(of(SITE)).export("west") == {
        "errors": ["no minion's pillar names the site west"],
        "retcode": 1,
    }


def at(site, *minions):
    """What the master has kept of these."""
    return {minion: {"site": site} for minion in minions}


def test_of_sites_that_are_not_meant_no_pillar_is_read(master_of):
    pillars = {**of(SITE), **west()}
    known = {**at("east", *of(SITE)), **at("west", *west())}
    runner = master_of(pillars, known=known)
    assert [each["site"] for each in runner.sites("east")["sites"]] == ["east"]
    assert runner.read == sorted(of(SITE))
    assert len(runner.sites()["sites"]) == 2


def test_a_glob_may_mean_a_site_that_nobody_knew(master_of):
    pillars = {**of(SITE), **west()}
    known = {**at("old", *of(SITE)), **at("west", *west())}
    found = master_of(pillars, known=known).sites("[ew]*t")
    assert [each["site"] for each in found["sites"]] == ["east", "west"]


@pytest.mark.parametrize("wrong", [["site"], "text", 7, None, {}])
def test_a_kept_pillar_of_any_kind_hides_no_other(master_of, monkeypatch, wrong):
    pillars = {**of(SITE), **west()}
    runner = master_of(pillars)
    data = __import__("salt.utils.minions").utils.minions.get_minion_data
    monkeypatch.setattr(
        "salt.utils.minions.get_minion_data",
        lambda minion, opts: (
            (minion, {"id": minion}, {"cmha": wrong}) if minion == "w-cms1" else data(minion, opts)
        ),
    )
    monkeypatch.setattr("salt.utils.data.subdict_match", lambda *_: True)
    found = runner.sites("east")
    assert ([each["site"] for each in found["sites"]], found["errors"]) == (["east"], [])


def test_a_host_that_was_elsewhere_is_found(master_of):
    """What the master has kept is old: then it reads all."""
    known = {**at("east", *of(SITE)), **at("west", "cms2", *west())}
    found = master_of({**of(SITE), **west()}, known=known).sites("east")
    assert ([each["site"] for each in found["sites"]], found["errors"]) == (["east"], [])


def test_a_site_that_nobody_knew_is_found(master_of):
    known = at("west", *of(SITE), *west())
    found = master_of({**of(SITE), **west()}, known=known).sites("east")
    assert ([each["site"] for each in found["sites"]], found["errors"]) == (["east"], [])


# --- what an orchestration keeps to -----------------------------------------------------------------


MISPLACED = (
    "isn't valid here: options of the orchestration belong under cmha_only, as in pillar='{cmha_only: "
    "{sites: [east]}}'; nothing was done"
)


@pytest.mark.parametrize(
    ("said", "only", "pair"),
    [
        ("", None, None),
        (None, None, None),
        ({"sites": ["east", "w*"]}, ["east", "w*"], None),
        ({"sites": "east", "pair": "cms"}, ["east"], "cms"),
        ({"pair": "cms"}, None, "cms"),
    ],
)
def test_what_an_orchestration_keeps_to(pure, said, only, pair):
    keys = ["cmha", "x", *(["cmha_only"] if said else [])]
    assert pure("pillar.selection").meant(said, keys) == (only, pair, {})


def test_what_a_calling_orchestration_has_in_its_pillar_is_its_own(pure):
    keys = ["cmha", "suite", "release", "patch", "repair"]
    assert pure("pillar.selection").meant(None, keys) == (None, None, {})


@pytest.mark.parametrize(
    "pace",
    [
        {"batch": 5},
        {"batch": "10%", "fail_fast": 1},
        {"batch": "100%", "canary": "east"},
    ],
)
def test_at_which_pace_it_goes(pure, pace):
    assert pure("pillar.selection").meant(pace, ["cmha_only"]) == (None, None, pace)


@pytest.mark.parametrize("key", ["pair", "cmha_only", "site"])
def test_what_belongs_under_cmha_only_and_stands_under_cmha(pure, key):
    meant = pure("pillar.selection").meant
    with pytest.raises(
        ValueError,
        match=f"^pillar {key}: isn't valid here: options of the orchestration belong under",
    ):
        meant(None, ["cmha"], [key])
    assert meant(None, ["cmha"], ["site", "pairs", "corosync"]) == (None, None, {})


def test_a_pace_that_is_off_is_none(pure):
    assert pure("pillar.selection").meant({"fail_fast": False}, ["cmha_only"]) == (None, None, {})


@pytest.mark.parametrize(
    ("said", "keys", "line"),
    [
        ("", ["cmha_olny"], "cmha_olny: unknown key; did you mean cmha_only? nothing was done"),
        (None, ["x", "sites"], f"sites: {MISPLACED}"),
        (None, ["Pair"], f"Pair: {MISPLACED}"),
        (None, ["pairs"], f"pairs: {MISPLACED}"),
        # a space too little, a mapping as a shell has it, a test that would be none
        (None, ["site:east"], f"site:east: {MISPLACED}"),
        (None, ["sites=east"], f"sites=east: {MISPLACED}"),
        ({"pair": "cms"}, ["cmha_only", "test"], f"test: {MISPLACED}"),
        (None, ["CMHA_ONLY"], "CMHA_ONLY: unknown key; did you mean cmha_only? nothing was done"),
        (None, ["cmha_site"], "cmha_site: unknown key; did you mean cmha_only? nothing was done"),
        (
            None,
            ["cmha_only"],
            "cmha_only: is None, but must be a mapping with one or more of the keys sites, pair, batch, "
            "fail_fast, canary; nothing was done",
        ),
        ({"pair": "cms"}, ["cmha_only", "site"], f"site: {MISPLACED}"),
        (
            {"site": ["east"]},
            (),
            "cmha_only:site: unknown key; did you mean sites?; nothing was done",
        ),
        (
            {"pairs": "cms"},
            (),
            "cmha_only:pairs: unknown key; did you mean pair?; nothing was done",
        ),
        ({"x": "cms"}, (), "cmha_only:x: unknown key; nothing was done"),
        (
            {},
            (),
            "cmha_only: is {}, but must be a mapping with one or more of the keys sites, pair, batch, "
            "fail_fast, canary; nothing was done",
        ),
        (
            "east",
            (),
            "cmha_only: is 'east', but must be a mapping with one or more of the keys sites, pair, batch, "
            "fail_fast, canary; nothing was done",
        ),
        (
            {"sites": []},
            (),
            "cmha_only:sites: is [], but must be a list of site names; nothing was done",
        ),
        (
            {"sites": None},
            (),
            "cmha_only:sites: is None, but must be a list of site names; nothing was done",
        ),
        (
            {"sites": [""]},
            (),
            "cmha_only:sites: is [''], but must be a list of site names; nothing was done",
        ),
        (
            {"pair": None},
            (),
            "cmha_only:pair: is None, but must be the name of a pair; nothing was done",
        ),
        (
            {"pair": ["cms"]},
            (),
            "cmha_only:pair: is ['cms'], but must be the name of a pair; nothing was done",
        ),
        *[
            (
                {"batch": batch},
                (),
                f"cmha_only:batch: is {batch!r}, but must be a number of sites, such as 5, or a percentage, "
                "such as 10%; nothing was done",
            )
            for batch in (0, -1, True, "0%", "101%", "10", "10 %", "half", None, 1.5, [1])
        ],
        *[
            (
                {"fail_fast": fast},
                (),
                f"cmha_only:fail_fast: is {fast!r}, but must be false or a number of failures, such as 1; "
                "nothing was done",
            )
            for fast in (0, -1, True, "1", None)
        ],
        *[
            (
                {"canary": canary},
                (),
                f"cmha_only:canary: is {canary!r}, but must be the name of a site; nothing was done",
            )
            for canary in ("", True, ["east"])
        ],
        *[
            (
                {"fail_fast": 1, **all_at_once},
                (),
                "cmha_only:fail_fast: requires a batch smaller than 100%, such as 10%, because otherwise "
                "all sites start in parallel; nothing was done",
            )
            for all_at_once in ({}, {"batch": "100%"})
        ],
        (
            {"bacth": 5},
            (),
            "cmha_only:bacth: unknown key; did you mean batch?; nothing was done",
        ),
    ],
)
def test_who_means_less_than_all_gets_no_more(master_of, fitness, said, keys, line):
    """Whatever is mistyped there would orchestrate every site."""
    runner = master_of(of(SITE), **{"cmha_host.fitness": fitness})
    found = runner.orchestration(said=said, keys=keys)
    (finding,) = found.pop("findings")
    assert (finding["code"], finding["text"]) == ("bad-argument", f"pillar {line}")
    assert list(found["high"].pop("cmha preflight")) == ["cmha.idle"]
    assert found == {
        **{"sites": [], "summary": [], "states": []},
        **{"errors": [f"pillar {line}"], "warnings": []},
        "high": {f"pillar {line}": {"test.fail_without_changes": [{"failhard": False}]}},
    }
    assert runner.hosts.asked == []


# --- status and plan --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("healths", "retcode"),
    [
        (("good", "good"), 0),
        (("good", "poor"), 1),
        (("bad", "poor"), 2),
        (("unknown", "good"), 2),
    ],
)
def test_the_worst_pair_is_the_exit_code(master_of, healths, retcode):
    health = dict(zip(("cms", "mgmt"), healths))
    utils = {
        "actions.pair.seen": lambda opts, pairs: (
            [{"health": health[pair["pair"]]} for _, pair in pairs],
            {},
        )
    }
    report = master_of(of(SITE), utils=utils).status()
    assert report["retcode"] == retcode
    assert report["sites"]["east"]["mgmt"] == {"health": healths[1], **NO_HISTORY}


def test_status_of_one_pair_asks_no_other(master_of):
    utils = {"actions.pair.seen": lambda opts, pairs: ([{"health": "good"} for _ in pairs], {})}
    report = master_of(of(SITE), utils=utils).status("east", "mgmt")
    assert report["sites"] == {"east": {"mgmt": {"health": "good", **NO_HISTORY}}}


@pytest.mark.parametrize(
    ("arguments", "error"),
    [
        ({"site": "north"}, "no minion's pillar names the site north"),
        ({"pair": "csm"}, "no site has a pair named csm; known names: cms, mgmt"),
    ],
)
def test_status_of_what_is_not_there_is_no_success(master_of, arguments, error):
    report = master_of(of(SITE)).status(**arguments)
    assert (report["errors"], report["retcode"]) == ([error], 2)


def test_a_plan_tells_of_a_lost_host_once(master_of, fitness):
    answers = {
        "cmha_host.fitness": fitness,
        "state.apply": lambda *_, **__: {},
        "crm.running": lambda _: False,
        "cmha_host.plan": lambda _: facts_of_hosts.answer("cmha_host.plan"),
    }
    report = master_of(of(SITE), {"cms1", "mgmt1", "mgmt2"}, **answers).plan(pair="cms")
    assert sum("cms2 doesn't answer" in line for line in report["errors"]) == 1


def test_a_plan_that_fails(master_of, fitness):
    utils = {
        "actions.plan.plans": lambda opts, pairs: [
            {"error": "cms1: no" if pair["pair"] == "cms" else None} for _, pair in pairs
        ]
    }
    report = master_of(of(SITE), utils=utils, **{"cmha_host.fitness": fitness}).plan()
    assert (report["errors"], report["retcode"]) == (["site east, pair cms: cms1: no"], 1)


# --- actions ----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("call", "done"),
    [
        (lambda cmha: cmha.failover("cms"), ("failover", "east", "cms", None, False, False)),
        (
            lambda cmha: cmha.failover("mgmt", to="mgmt1", drill=True, site="east", force=True),
            ("failover", "east", "mgmt", "mgmt1", True, True),
        ),
        (lambda cmha: cmha.rejoin("mgmt2"), ("rejoin", "east", "mgmt", "mgmt2", False)),
        (lambda cmha: cmha.rejoin("cms2", confirm=True), ("rejoin", "east", "cms", "cms2", True)),
        (
            lambda cmha: cmha.leave("cms2", confirm=True),
            ("leave", "east", "cms", "cms2", True, False),
        ),
        (lambda cmha: cmha.clean("cms", "cms1"), ("clean", "east", "cms", "cms1", False)),
        (
            lambda cmha: cmha.clean("cms", "cms1", confirm=True),
            ("clean", "east", "cms", "cms1", True),
        ),
    ],
)
def test_an_action_goes_to_its_pair(master_of, noted, call, done):
    seen, utils = noted
    report = call(master_of(of(SITE), utils=utils))
    assert seen == [done]
    assert (report["site"], report["pair"], report["retcode"]) == (*done[1:3], 0)


def test_a_host_is_found_by_the_name_of_its_node(master_of, noted):
    seen, utils = noted
    pillar = with_("pairs:cms:nodes:cms2:name", "alpha")
    master_of(of(pillar), utils=utils).rejoin("alpha")
    assert seen == [("rejoin", "east", "cms", "cms2", False)]


@pytest.mark.parametrize(
    ("call", "error"),
    [
        (lambda cmha: cmha.failover("csm"), "no site has a pair named csm; known names: cms, mgmt"),
        (
            lambda cmha: cmha.failover("cms"),
            "the sites east and west have a pair named cms; choose one with site=NAME",
        ),
        (
            lambda cmha: cmha.clean("cms", "cms1"),
            "the sites east and west have a pair named cms; choose one with site=NAME",
        ),
        (
            lambda cmha: cmha.failover("cms", site="north"),
            "no minion's pillar names the site north",
        ),
        (
            lambda cmha: cmha.rejoin("cms3"),
            "no site has a node named cms3; known names: cms1, cms2, mgmt1, mgmt2, ",
        ),
    ],
)
def test_nothing_is_done_to_what_is_unknown_or_ambiguous(master_of, noted, call, error):
    seen, utils = noted
    report = call(master_of({**of(SITE), **west()}, utils=utils))
    assert report["error"].startswith(error)
    assert (report["retcode"], seen) == (1, [])


@pytest.mark.parametrize("site", ["2024", 2024, ["2024"]])
@pytest.mark.parametrize(
    ("action", "call"),
    [
        ("failover", lambda cmha, site: cmha.failover(1, site=site)),
        ("clean", lambda cmha, site: cmha.clean(1, 101, site=site)),
        ("rejoin", lambda cmha, site: cmha.rejoin(101, site=site)),
        ("leave", lambda cmha, site: cmha.leave(101, site=site)),
        ("fence", lambda cmha, site: cmha.fence(101, site=site)),
    ],
)
def test_a_name_that_salt_takes_for_a_number_or_a_list_is_a_name(
    master_of, noted, site, action, call
):
    seen, utils = noted
    numbered = copy.deepcopy(SITE)
    numbered["site"] = "2024"
    numbered["pairs"]["1"] = numbered["pairs"].pop("cms")
    numbered["pairs"]["1"]["nodes"]["cms1"]["name"] = "101"
    runner = master_of({**of(numbered), **west()}, utils=utils)
    assert (call(runner, site)["error"], seen[0][:3]) == (None, (action, "2024", "1"))


def test_a_pair_whose_name_is_a_number_is_looked_at(master_of, pure):
    numbered = copy.deepcopy(SITE)
    numbered["pairs"]["1"] = numbered["pairs"].pop("cms")
    runner = master_of(of(numbered), **{"cmha_host.fitness": facts(pure, numbered)})
    assert runner.preflight(pair=1)["sites"] == {"east": ["1"]}
    assert [pair["pair"] for pair in runner.fit_sites(pair=1)["sites"][0]["pairs"]] == ["1"]


def test_a_site_whose_name_is_a_number_is_orchestrated(master_of, pure):
    """As the runner takes it: YAML has made a number of what was typed."""
    numbered = {**SITE, "site": "2026"}
    runner = master_of(of(numbered), **{"cmha_host.fitness": facts(pure, numbered)})
    for said in (2026, [2026], "2026"):
        found = runner.orchestration(said={"sites": said, "canary": 2026}, keys=["cmha_only"])
        assert ([site["site"] for site in found["sites"]], found["errors"]) == (["2026"], [])


@pytest.mark.parametrize(
    ("call", "said"),
    [
        (lambda cmha: cmha.status(site=["east"])["sites"], ["east"]),
        (lambda cmha: cmha.status(site=7)["errors"], ["no minion's pillar names the site 7"]),
        (
            lambda cmha: cmha.status(site=True)["errors"],
            [
                "site is True, but must be the name of a site (did you mean confirm=True?); nothing was done"
            ],
        ),
        (lambda cmha: cmha.sites([None])["errors"], ["no minion's pillar names the site None"]),
        (lambda cmha: cmha.sites(7)["errors"], ["no minion's pillar names the site 7"]),
        (
            lambda cmha: cmha.status(site="East")["errors"],
            ["no minion's pillar names the site East; did you mean east?"],
        ),
        (
            lambda cmha: cmha.status(site="east, west")["errors"],
            [
                "no minion's pillar names the site east, west; write several sites as a list: [east, west]"
            ],
        ),
        (
            lambda cmha: cmha.sites(["esat", "east"])["errors"],
            ["no minion's pillar names the site esat"],
        ),
        (lambda cmha: cmha.forget(["north"])["error"], "no site north is known"),
        (lambda cmha: cmha.forget("*")["error"], "site is '*', but must be the name of one site"),
        (
            lambda cmha: cmha.forget(["n", "s"])["error"],
            "site is ['n', 's'], but must be the name of one site",
        ),
        *(
            (said, "site is empty; give it a value, or omit it; nothing was done")
            for said in (
                lambda cmha: cmha.forget("")["error"],
                lambda cmha: cmha.export(site="", secrets=True)["errors"][0],
                lambda cmha: cmha.preflight(site="")["errors"][0],
            )
        ),
        (
            lambda cmha: cmha.export(secrets="maybe")["errors"],
            ["secrets is 'maybe', but must be True or False; nothing was done"],
        ),
    ],
)
def test_what_somebody_types_for_a_site(master_of, call, said):
    found = call(master_of(of(SITE), utils=GOOD))
    assert (list(found) if isinstance(found, dict) else found) == said


def test_a_named_site_without_the_pair_is_told(master_of, noted):
    seen, utils = noted
    other = west()
    for pillar in other.values():
        pillar["pairs"]["only"] = pillar["pairs"].pop("cms")
    runner = master_of({**of(SITE), **other}, utils={**utils, **GOOD})
    report = runner.failover("cms", site=["east", "west"], drill=True)
    assert (report["errors"], report["retcode"]) == (["the site west has no pair cms"], 1)
    assert (report["not_begun"], seen) == (["east"], [])
    assert runner.status(site=["east", "west"], pair="cms")["errors"] == report["errors"]


@pytest.mark.parametrize("name", ["site", "to", "keep"])
def test_an_empty_word_is_no_choice(master_of, noted, name):
    seen, utils = noted
    runner = master_of(of(SITE), utils=utils)
    action = runner.clean if name == "keep" else runner.failover
    report = action("cms", **{name: ""})
    said = f"{name} is empty; give it a value, or omit it; nothing was done"
    assert (report["error"], seen) == (said, [])


def test_an_empty_site_of_a_host_is_no_choice(master_of, noted):
    seen, utils = noted
    runner = master_of(of(SITE), utils=utils)
    for action in (runner.rejoin, runner.fence):
        assert action("cms1", site="", confirm=True)["error"].startswith("site is empty; ")
    assert seen == []


@pytest.mark.parametrize(("own", "done"), [({}, []), ({"sites": ["nginx"]}, ["east"])])
def test_what_the_masters_own_pillar_says_is_not_meant_for_the_orchestration(
    master_of, monkeypatch, fitness, own, done
):
    """A master may have a key of that name for something else."""
    runner = master_of(of(SITE), **{"cmha_host.fitness": fitness})
    compiled = salt.pillar.Pillar

    class Pillar(compiled):
        def compile_pillar(self):
            return own if self.minion == "m_master" else super().compile_pillar()

    monkeypatch.setattr("salt.pillar.Pillar", Pillar)
    monkeypatch.setitem(runner.__opts__, "id", "m_master")
    found = runner.orchestration(keys=["cmha", "sites"])
    assert [site["site"] for site in found["sites"]] == done
    assert any("sites: isn't valid here" in line for line in found["errors"]) == (not done)


@pytest.mark.parametrize(("name", "typed"), [("cms1", "cms1"), ("n1", "n1"), ("n1.west", "n1")])
def test_a_node_of_the_same_name_at_two_sites(master_of, noted, name, typed):
    """Also where one site calls it so exactly, and the other in short."""
    seen, utils = noted
    here, there = copy.deepcopy(SITE), west()
    if typed == "n1":
        here["pairs"]["cms"]["nodes"]["cms1"]["name"] = typed
    for pillar in there.values():
        pillar["pairs"]["cms"]["nodes"]["w-cms1"]["name"] = name
    report = master_of({**of(here), **there}, utils=utils).rejoin(typed)
    assert (
        report["error"]
        == f"the sites east and west have a node named {typed}; choose one with site=NAME"
    )
    assert seen == []


def test_a_minion_id_is_only_ones(master_of, noted):
    seen, utils = noted
    there = west()
    for pillar in there.values():
        pillar["pairs"]["cms"]["nodes"]["w-cms1"]["name"] = "cms1.west"
    assert master_of({**of(SITE), **there}, utils=utils).rejoin("cms1")["error"] is None
    assert len(seen) == 1


def test_an_action_with_an_error_is_no_success(master_of):
    utils = {"actions.failover.failover": lambda *_, **__: {"error": "refused: cms2 is offline"}}
    assert master_of(of(SITE), utils=utils).failover("cms")["retcode"] == 1


@pytest.mark.parametrize(("client", "times"), [("salt-run", 1), ("salt-master", 0)])
def test_only_a_salt_run_ends_without_a_search_for_garbage(master_of, monkeypatch, client, times):
    runner, at_the_end = master_of(of(SITE)), []
    runner.__opts__["__cli"] = client
    monkeypatch.setattr("atexit.register", at_the_end.append)
    runner.sites()
    assert at_the_end == [gc.freeze] * times


# --- a key ------------------------------------------------------------------------------------------


def test_a_key_is_printed_and_not_returned(master_of, capsys):
    asked = []
    utils = {"corosync.authkey.made": lambda *arguments: asked.append(arguments) or "the secret\n"}
    runner = master_of(of(SITE), utils=utils)
    runner.__opts__["__cli"] = "salt-run"
    report = runner.keygen(2, gpg="somebody", gnupghome="/keys")
    assert capsys.readouterr().out == "the secret\n"
    assert report == {"outputter": "cmha", "report": "keygen", "retcode": 0, "findings": []}
    assert asked == [(2, "somebody", "/keys")]


def test_a_key_is_for_the_terminal_only(master_of, capsys):
    runner = master_of(
        of(SITE), utils={"corosync.authkey.made": lambda *_: pytest.fail("no key may be made")}
    )
    report = runner.keygen()
    assert capsys.readouterr().out == ""
    assert report["retcode"] == 1
    assert report["error"].startswith("keygen prints a secret")


def test_a_key_that_can_not_be_made_is_a_line(master_of, capsys):
    def refuse(*_):
        raise ValueError("major is 4, but must be one of 1, 2, 3")

    runner = master_of(of(SITE), utils={"corosync.authkey.made": refuse})
    runner.__opts__["__cli"] = "salt-run"
    report = runner.keygen(4)
    assert (report["retcode"], report["error"]) == (1, "major is 4, but must be one of 1, 2, 3")
    assert capsys.readouterr().out == ""


# --- one at a time ----------------------------------------------------------------------------------


@pytest.fixture
def somebody_else(pure, tmp_path):
    """Works on the site east from this master."""
    with pure("master.lock").held({"cachedir": str(tmp_path)}, "east", "orchestrate"):
        yield


def test_an_orchestration_touches_no_site_that_another_works_on(master_of, pure, somebody_else):
    pillars = {**of(SITE), **west()}
    asked = []
    per_site = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    runner = master_of(
        pillars,
        **{"cmha_host.fitness": lambda minion: asked.append(minion) or per_site[minion](minion)},
    )
    found = runner.orchestration(alone=True)
    assert [site["site"] for site in found["sites"]] == ["west"]
    (line,) = found["errors"]
    assert line.startswith("site east: orchestrate is already running on this site")
    assert set(asked) == set(west())


def test_who_only_looks_is_told_all(master_of, fitness, somebody_else):
    found = master_of(of(SITE), **{"cmha_host.fitness": fitness}).fit_sites()
    assert ([site["site"] for site in found["sites"]], found["errors"]) == (["east"], [])


def test_an_orchestration_keeps_its_sites_until_it_ends(master_of, fitness, pure, tmp_path):
    runner = master_of(of(SITE), **{"cmha_host.fitness": fitness})
    runner.orchestration(alone=True)
    of_another_process = pure("master.lock")
    of_another_process._kept = {}
    with of_another_process.held({"cachedir": str(tmp_path)}, "east", "failover") as busy:
        assert "orchestrate is already running on this site" in busy.line


@pytest.mark.parametrize(
    "call",
    [
        lambda runner: runner.failover("cms"),
        lambda runner: runner.clean("cms", keep="cms1", confirm=True),
        lambda runner: runner.rejoin("cms1", confirm=True),
        lambda runner: runner.leave("cms1", confirm=True),
        lambda runner: runner.fence("cms1", confirm=True),
        lambda runner: runner.fence("cms1", confirm=True, is_off=True),
        lambda runner: runner.failover("cms", drill="fence"),
    ],
)
def test_nothing_is_done_where_somebody_else_is_at_work(master_of, somebody_else, call):
    works = dict.fromkeys(
        (
            "actions.rejoin.rejoin",
            "actions.leave.leave",
            "actions.fence.fence",
            "actions.fence.drill",
        ),
        lambda *_, **__: pytest.fail("this action must not be begun"),
    )
    report = call(master_of(of(SITE), utils=works))
    assert report["retcode"] == 1
    assert report["error"].startswith("site east: orchestrate is already running on this site")


@pytest.mark.parametrize(
    "call",
    [
        lambda runner: runner.clean("cms", keep="cms1"),
        lambda runner: runner.rejoin("cms1"),
        lambda runner: runner.leave("cms1"),
        lambda runner: runner.fence("cms1"),
    ],
)
def test_who_only_asks_what_would_be_done_is_told(master_of, somebody_else, call):
    done = lambda *_, **__: {"error": None}  # noqa: E731
    works = (
        "actions.rejoin.rejoin",
        "actions.leave.leave",
        "actions.fence.fence",
        "actions.clean.clean",
    )
    utils = dict.fromkeys(works, done)
    assert call(master_of(of(SITE), utils=utils))["retcode"] == 0


def test_a_node_is_fenced_by_its_id_or_name(master_of):
    def fence(opts, site, pair, host, confirm, *, is_off):
        return {"host": host, "confirm": (confirm, is_off), "error": None}

    report = master_of(of(SITE), utils={"actions.fence.fence": fence}).fence("cms2", confirm=True)
    told = {key: report[key] for key in ("site", "pair", "host", "confirm", "retcode")}
    assert told == {
        "site": "east",
        "pair": "cms",
        "host": "cms2",
        "confirm": (True, False),
        "retcode": 0,
    }
    runner = master_of(of(SITE), utils={"actions.fence.fence": fence})
    assert runner.fence("cms2", is_off=True)["confirm"] == (False, True)
    assert runner.fence("cms3")["error"].startswith("no site has a node named cms3")


def test_of_several_sites_each_is_locked_when_its_turn_comes(master_of, pure, tmp_path):
    """Else a slow host of one would keep others from acting at all of them."""
    pillars = {**of(SITE), **west()}
    per_site = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    seen = []

    def fitness(minion):
        with pure("master.lock").held({"cachedir": str(tmp_path)}, "east", "fence") as busy:
            seen.append(busy)
        return per_site[minion](minion)

    found = master_of(pillars, **{"cmha_host.fitness": fitness}).orchestration(alone=True)
    assert ([site["site"] for site in found["sites"]], set(seen)) == (["east", "west"], {None})


@pytest.mark.parametrize("refused", ["a host is silent", "preflight finds something"])
def test_a_site_that_is_not_begun_is_given_back(master_of, fitness, pure, tmp_path, refused):
    hosts = HOSTS[:-1] if refused == "a host is silent" else None
    changed = {} if hosts else {"has_service": False}
    runner = master_of(
        of(SITE), hosts, **{"cmha_host.fitness": lambda minion: fitness(minion, **changed)}
    )
    assert runner.orchestration(alone=True)["sites"] == []
    with pure("master.lock").held({"cachedir": str(tmp_path)}, "east", "rejoin") as busy:
        assert busy is None


def test_a_drill_by_fencing(master_of):
    def drill(opts, site, pair):
        return {"host": pair["nodes"][0]["id"], "error": None}

    runner = master_of(of(SITE), utils={"actions.fence.drill": drill})
    report = runner.failover("cms", drill="fence")
    assert (report["report"], report["host"], report["retcode"]) == ("fence", "cms1", 0)


@pytest.mark.parametrize(
    ("action", "line"),
    [
        (
            lambda cmha: cmha.rejoin("cms2", confirm="flase"),
            "confirm is 'flase', but must be True or False",
        ),
        (
            lambda cmha: cmha.fence("cms2", confirm="ture"),
            "confirm is 'ture', but must be True or False",
        ),
        (
            lambda cmha: cmha.fence("cms2", is_off="yes"),
            "is_off is 'yes', but must be True or False",
        ),
        (
            lambda cmha: cmha.clean("cms", "cms1", confirm=1),
            "confirm is 1, but must be True or False",
        ),
        (
            lambda cmha: cmha.rejoin("cms2", True),
            "site is True, but must be the name of a site (did you mean confirm=True?)",
        ),
        (
            lambda cmha: cmha.leave("cms2", "confirm"),
            "site is confirm, but must be the name of a site (did you mean confirm=True?)",
        ),
        (
            lambda cmha: cmha.failover("cms", drill="fense"),
            "drill is 'fense', but must be True, False or fence",
        ),
    ],
)
def test_what_somebody_has_mistyped_is_no_yes(master_of, action, line):
    works = (
        "actions.rejoin.rejoin",
        "actions.fence.fence",
        "actions.clean.clean",
        "actions.failover.failover",
    )
    runner = master_of(of(SITE), utils=dict.fromkeys(works, pytest.fail))
    report = action(runner)
    assert (report["retcode"], report["error"]) == (1, f"{line}; nothing was done")
    assert runner.hosts.asked == []


@pytest.mark.parametrize(
    ("call", "line"),
    [
        (
            lambda cmha: cmha.status(sites="east"),
            "sites isn't an argument of salt-run cmha.status; did you mean site? Nothing was done",
        ),
        (
            lambda cmha: cmha.fence("cms1", confirm=True, **{"is-off": True}),
            "is-off isn't an argument of salt-run cmha.fence; did you mean is_off? Nothing was done",
        ),
        (
            lambda cmha: cmha.sites(xy=1),
            "xy isn't an argument of salt-run cmha.sites; it takes site, saltenv, pillarenv. Nothing "
            "was done",
        ),
        (
            lambda cmha: cmha.failover(),
            "pair is missing: salt-run cmha.failover PAIR; nothing was done",
        ),
        (
            lambda cmha: cmha.clean("cms", __pub_user="root"),
            "keep is missing: salt-run cmha.clean PAIR keep=NODE; nothing was done",
        ),
        (
            lambda cmha: cmha.status("east", site="west"),
            "site is given twice to salt-run cmha.status; nothing was done",
        ),
        (
            lambda cmha: cmha.forget("east", "base", "base", "x"),
            "salt-run cmha.forget takes 3 arguments at most; nothing was done",
        ),
    ],
)
def test_an_argument_that_there_is_not(master_of, call, line):
    """To which Salt would print the documentation, and exit with 0."""
    runner = master_of(of(SITE))
    runner.__opts__["__cli"] = "salt-run"
    report = call(runner)
    code = 2 if "cmha.status" in line else 1  # where 1 says that the services run
    said = report["errors"] if "errors" in report else [report["error"]]
    assert (said, report["retcode"], runner.hosts.asked) == ([line], code, [])


def test_what_other_clients_add_is_nobodys_slip(master_of):
    """As salt-api does; Salt itself drops it for a function that takes no more than it names."""
    report = master_of(of(SITE), utils=GOOD).status(full_return=True, timeout=5)
    assert (report["errors"], report["retcode"]) == ([], 0)


def test_a_slip_at_another_client_is_one(master_of, noted):
    """It would be a failover, and no drill."""
    done, utils = noted
    error = master_of(of(SITE), utils=utils).failover("cms", dril=True)["error"]
    assert error.startswith("dril isn't an argument of salt-run cmha.failover; did you mean drill?")
    assert done == []


@pytest.mark.parametrize("typed", ["1.10", "007"])
def test_a_name_that_looks_like_a_number_is_taken_as_it_was_typed(master_of, noted, typed):
    done, utils = noted
    sites = {**of(site_like("1.1", "a-"), "a-"), **of(site_like("7", "b-"), "b-")}
    runner = master_of({**sites, **of(site_like(typed, "c-"), "c-")}, utils=utils)
    read = salt.utils.args.yamlify_arg(typed)
    assert "use two levels of quotes" in runner.failover("cms", site=1.1)["error"]
    runner.__opts__.update(
        {"__cli": "salt-run", "fun": "cmha.failover", "arg": ["cms", f"site={typed}"]}
    )
    assert runner.failover("cms", site=read)["error"] is None
    assert [site for _, site, *_ in done] == [typed]


def test_of_two_sites_the_one_of_that_very_name_is_meant(master_of):
    both = {**of(site_like("7", "a-"), "a-"), **of(site_like("007", "b-"), "b-")}
    assert [site["site"] for site in master_of(both).sites(["7"])["sites"]] == ["7"]
    assert [site["site"] for site in master_of(of(site_like("007", ""))).sites(["7"])["sites"]] == [
        "007"
    ]


def test_drills_have_one_shape_whatever_is_wrong(master_of):
    report = master_of({**of(SITE), **west()}).failover("csm", site="*", drill=True)
    assert report["errors"] == ["no site has a pair named csm; known names: cms, mgmt"]
    assert (report["sites"], report["not_begun"]) == ({}, [])


def test_salt_sees_what_each_function_takes(master_of):
    """Its documentation, and that all of it may be left out: a function of its own says what is missing."""
    runner = master_of(of(SITE))
    assert runner.failover.__doc__.split()[:3] == ["Move", "a", "pair's"]
    spec = salt.utils.args.get_function_argspec(runner.failover)
    assert (spec.args[0], spec.keywords, len(spec.defaults)) == ("pair", "others", len(spec.args))


def test_a_drill_by_fencing_has_no_target(master_of):
    report = master_of(of(SITE)).failover("cms", "cms2", drill="fence")
    assert (report["retcode"], report["error"].partition(",")[0]) == (
        1,
        "to= can't be used with drill=fence",
    )


# --- drills at several sites ------------------------------------------------------------------------


@pytest.fixture
def drilled(master_of):
    """What is drilled by a command, and the report."""

    def run(pillars, *words, wrong=None, **options):
        asked = []

        def at_sites(opts, pairs, by_fencing, batch, fail_fast, *, force):
            assert force == options.get("force", False)
            assert fail_fast == options.get("fail_fast", 1)
            asked.append((list(pairs), by_fencing, batch))
            done = {site: {"error": None} for site in pairs}
            return {**done, **(wrong or {})} if wrong != {} else {}

        utils = {"actions.drills.at_sites": at_sites}
        return asked, master_of(pillars, utils=utils).failover(*words, **options)

    return run


def test_a_drill_of_a_pair_that_has_a_number_for_a_name(drilled):
    numbered = copy.deepcopy(SITE)
    numbered["pairs"]["1"] = numbered["pairs"].pop("cms")
    asked, _ = drilled(of(numbered), 1, site="*", drill=True)
    assert asked == [(["east"], False, 1)]


def test_a_drill_takes_a_glob(drilled):
    asked, report = drilled({**of(SITE), **west()}, "cms", site="*", drill=True, batch="50%")
    assert asked == [(["east", "west"], False, "50%")]
    assert (report["retcode"], list(report["sites"]), report["not_begun"]) == (
        0,
        ["east", "west"],
        [],
    )
    asked, _ = drilled({**of(SITE), **west()}, "cms", site="w*", drill="fence")
    assert asked == [(["west"], True, 1)]


def test_a_pillar_that_does_not_render_is_no_concern_of_a_drill_elsewhere(drilled):
    pillars = {**of(SITE), **west()}
    drilled(pillars, "cms", site="*", drill=True)  # they are known from then on
    pillars.update(dict.fromkeys(of(SITE), "no such variable"))
    asked, report = drilled(pillars, "cms", site="w*", drill=True)
    assert (asked, report["errors"]) == ([(["west"], False, 1)], [])


def test_a_drill_takes_a_list(drilled):
    asked, _ = drilled({**of(SITE), **west()}, "cms", site=["east", "w*"], drill=True)
    assert asked == [(["east", "west"], False, 1)]


@pytest.mark.parametrize("first", ["west", "w*"])
def test_drills_have_their_turns_as_they_were_typed(drilled, first):
    asked, _ = drilled(
        {**of(SITE), **west()}, "cms", site=[first, "east"], drill=True, fail_fast=False
    )
    assert asked == [(["west", "east"], False, 1)]


@pytest.mark.parametrize("fail_fast", [0, True, "x"])
def test_an_end_of_drills_that_is_none(drilled, fail_fast):
    asked, report = drilled(of(SITE), "cms", site="*", drill=True, fail_fast=fail_fast)
    assert (asked, report["retcode"]) == ([], 1)
    assert report["error"].startswith(
        f"fail_fast is {fail_fast!r}, but must be false or a number of failures"
    )


def test_a_drill_that_went_wrong_somewhere_is_the_exit_code(drilled):
    _, report = drilled(of(SITE), "cms", site="*", drill=True, wrong={"east": {"error": "no"}})
    assert (report["retcode"], report["not_begun"]) == (1, [])
    _, report = drilled(of(SITE), "cms", site="*", drill=True, wrong={})
    assert (report["retcode"], report["not_begun"]) == (1, ["east"])


@pytest.mark.parametrize("batch", [0, "x", True, "0%", None])
def test_a_batch_of_drills_that_is_none(drilled, batch):
    asked, report = drilled(of(SITE), "cms", site="*", drill=True, batch=batch)
    assert (asked, report["retcode"]) == ([], 1)
    assert report["error"].startswith(
        f"batch is {batch!r}, but must be a number of sites, such as 5, or a percentage"
    )


@pytest.mark.parametrize("drill", [True, "fence"])
def test_no_site_is_not_all_of_them(drilled, drill):
    """As site="[$SITES]", where the shell knows no SITES."""
    asked, report = drilled(of(SITE), "cms", site=[], drill=drill)
    assert (asked, report["retcode"]) == ([], 1)
    assert report["error"].startswith("site is empty; give it a value")


def test_no_drill_where_a_pillar_is_wrong(drilled):
    pillars = {**of(SITE), **west()}
    drilled(pillars, "cms", site="*", drill=True)  # they are known from then on
    for host in west():
        pillars[host] = {**pillars[host], "pairs": 7}
    asked, report = drilled(pillars, "cms", site="*", drill=True)
    assert (asked, report["retcode"], report["not_begun"]) == ([], 1, ["east", "west"])
    assert "site west: pillar cmha:pairs" in report["errors"][0]


def test_a_failover_that_is_no_drill_takes_no_glob(drilled):
    asked, report = drilled({**of(SITE), **west()}, "cms", site="*")
    assert asked == []
    assert (
        report["error"]
        == "the sites east and west have a pair named cms; choose one with site=NAME"
    )


def test_who_interrupts_the_first_look_of_an_action_gets_one_line(master_of):
    for error, said in (
        (cmha_master.Interrupted("interrupted; it goes on"), "interrupted; it goes on"),
        (KeyboardInterrupt(), "interrupted; check the pair with salt-run cmha.status"),
        (SystemExit(0), "interrupted; check the pair with salt-run cmha.status"),
    ):

        def interrupted(*_, raised=error, **__):
            raise raised

        utils = dict.fromkeys(("actions.rejoin.rejoin", "actions.fence.fence"), interrupted)
        runner = master_of(of(SITE), utils=utils)
        for action in (runner.rejoin, runner.fence):
            report = action("cms1", confirm=True)
            assert (report["retcode"], report["error"]) == (1, said)


def test_the_orchestrations_own_function_is_nobodys_command(master_of, monkeypatch):
    runner = master_of(of(SITE))
    monkeypatch.setitem(runner.__opts__, "fun", "cmha.orchestration")
    for report in (runner.orchestration(), runner.orchestrate(site="east")):
        assert report["retcode"] == 1
        assert report["errors"] == [
            "nothing was done; did you mean salt-run state.orch cmha.orchestrate?"
        ]
