"""What users of Salt expect of each command: test=True, a pair as the first word, help, the version."""

import inspect

import pytest
from pillars import SITE, site_like
from sites_at_master import GOOD, of, west

CHANGING = [
    ("failover", {"pair": "cms"}),
    ("failover", {"pair": "cms", "drill": "fence"}),
    ("failover", {"pair": "cms", "drill": "fence", "site": "*"}),
    ("failover", {"pair": "cms", "drill": True, "site": "*"}),
    *((name, {"pair": "cms"}) for name in ("pause", "resume", "restart", "patch", "recover")),
    *((name, {"node": "cms1"}) for name in ("leave", "rejoin", "fence")),
    ("clean", {"pair": "cms", "keep": "cms1"}),
]


@pytest.fixture
def calls():
    """Of each action that was begun: its site, its pair, and whether it may touch anything."""
    return []


@pytest.fixture
def runner_of(master_of, calls):
    def on_pair(opts, site, pair, confirm=True, **_):
        calls.append((site, pair["pair"], confirm))
        return {"error": None, "is_done": True}

    def on_node(opts, site, pair, host, confirm, **_):
        return on_pair(opts, site, pair, confirm)

    of_pairs = (
        "failover.failover",
        "fence.drill",
        "pause.pause",
        "pause.resume",
        "restart.restart",
        "clean.clean",
    )
    actions = {
        **dict.fromkeys(of_pairs, on_pair),
        **dict.fromkeys(("leave.leave", "rejoin.rejoin", "fence.fence"), on_node),
        "patch.patch": lambda opts, site, pair, options: on_pair(opts, site, pair, options.confirm),
        "recover.recover": lambda opts, site, pairs, confirm, **_: {
            pair["pair"]: on_pair(opts, site, pair, confirm) for pair in pairs
        },
        "recover.what_next": lambda *_: None,
    }
    utils = {**GOOD, **{f"actions.{name}": each for name, each in actions.items()}}
    return lambda pillars: master_of(pillars, utils=utils)


@pytest.fixture
def runner(runner_of):
    return runner_of(of(SITE))


@pytest.fixture
def printed(load_file):
    return load_file("_output/cmha.py", opts={"color": False, "color_theme": None}).output


@pytest.mark.parametrize(("command", "names"), CHANGING)
def test_test_true_outweighs_confirm(runner, calls, command, names):
    for flags, acts in [
        ({"confirm": True}, True),
        ({"confirm": True, "test": False}, True),
        ({"confirm": True, "test": True}, False),
        ({"test": True}, False),
        ({"confirm": False}, False),
        ({}, command == "failover"),
    ]:
        assert getattr(runner, command)(**names, **flags)["retcode"] == 0
        assert calls.pop() == ("east", "cms", acts), flags


def test_a_failovers_dry_run_doesnt_say_that_a_move_needs_confirm(runner, printed):
    report = {**runner.failover("cms", test=True), "steps": ["move"], "moves": [], "cleared": []}
    text = printed(report)
    assert ("leave out test=True" in text, "confirm" in text) == (True, False)


def test_a_schedules_test_true_is_a_dry_run(runner, calls):
    runner.failover("cms", "test=True", __pub_schedule="weekly")
    assert calls == [("east", "cms", False)]


@pytest.mark.parametrize(
    "flags", [{"test": "Ture"}, {"test": ""}, {"test": None}, {"tset": True}, {"confirm": "no!"}]
)
def test_a_mistyped_dry_run_moves_nothing(runner, calls, flags):
    (finding,) = runner.failover("cms", **flags)["findings"]
    assert (finding["code"], calls) == ("bad-argument", [])


def test_a_site_may_be_named_test(runner_of):
    assert list(runner_of(of(site_like("test", ""))).status("test")["sites"]) == ["test"]


def test_status_of_a_pair_shows_it_at_each_site(runner_of):
    sites = runner_of({**of(SITE), **west()}).status("cms")["sites"]
    assert {site: list(pairs) for site, pairs in sites.items()} == {
        "east": ["cms"],
        "west": ["cms"],
    }


@pytest.mark.parametrize("command", ["recover", "patch"])
def test_an_action_on_a_pair_asks_for_the_site_only_among_several(runner_of, calls, command):
    getattr(runner_of(of(SITE)), command)("cms", confirm=True)
    among_two = getattr(runner_of({**of(SITE), **west()}), command)
    assert [each["code"] for each in among_two("cms", confirm=True)["findings"]] == [
        "name-ambiguous"
    ]
    among_two("mgmt", site="west", confirm=True)
    assert calls == [("east", "cms", True), ("west", "mgmt", True)]


def test_a_first_word_that_is_a_site_and_a_pair_stays_the_site(runner_of, calls):
    runner_of({**of(SITE), **of(site_like("cms", "w-"), "w-")}).patch("cms")
    assert calls == [("cms", "cms", False), ("cms", "mgmt", False)]


def test_a_pair_is_found_by_its_name_while_pillar_is_broken(runner_of):
    runner_of(of(SITE)).status()
    assert list(runner_of(of("it doesn't render")).status("cms")["sites"]["east"]) == ["cms"]


def test_the_pair_of_the_masters_host_is_patched_last(runner_of, calls, monkeypatch):
    monkeypatch.setattr(
        "_cmha.master.own_host.find",
        lambda _, pair: "cms1" if pair["nodes"][0]["id"] == "cms1" else None,
    )
    runner_of({**of(SITE), **west()}).patch(confirm=True)
    assert calls[3:] == [("east", "cms", True)]


def test_each_command_has_one_help_with_its_arguments_and_an_example(runner, printed):
    for command in runner._COMMANDS:
        name = command.__name__
        text = printed(runner.help(name))
        assert text.startswith(inspect.getdoc(getattr(runner, name)))
        assert set(inspect.signature(command).parameters) <= set(text.splitlines())
        assert f"salt-run cmha.{name}" in text and "``" not in text
        assert ("acts at once" in text) == (name == "failover")
    assert "state.orch cmha.orchestrate" in runner.help("cmha.orchestrate")["text"]
    assert "did you mean failover?" in runner.help("failovr")["error"]


def test_help_and_status_have_the_version_of_formula(runner, printed, formula_yaml):
    version = "{version}-{release}".format(**formula_yaml("FORMULA"))
    assert runner.status()["version"] == version, "util/release.py and FORMULA differ"
    assert version in printed(runner.help())
    assert version in printed({**runner.status(verbose=True), "sites": {}})


def test_a_recovery_ends_with_how_the_pair_is_now(runner, printed):
    report = runner.recover(pair="cms", confirm=True)
    report["sites"]["east"]["cms"].update(
        health="good",
        service={"resource": "cm", "seen": ["cms1"]},
        is_served=True,
        happened=["the cluster runs on no host"],
        causes=[],
        steps=["start the cluster"],
        results=[{"ok": True, "line": "started the cluster"}],
        nodes={"cms1": "online", "cms2": "online"},
        left=[],
    )
    assert printed(report).splitlines() == [
        "east cms:",
        "  before: the cluster runs on no host",
        "  done: started the cluster",
        "east cms is good: cm runs on cms1, standby cms2",
    ]
