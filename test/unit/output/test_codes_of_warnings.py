"""Each warning that a command prints has its code in that command's JSON."""

import re

import pytest
from pillars import SITE
from played_api import FUNCTION, PlayedApi
from screens import at_terminal, list_codes_of_warnings
from sites_at_master import of

from _cmha.actions import pair as pair_actions
from _cmha.master import journals
from _cmha.util.findings import ERROR, WARNING, Concern, Finding

OF_A_STOP = Finding("data-not-shared", WARNING, "its data are local", "share them")
OF_A_START = Finding("java-option-unproven", WARNING, "an option is unproven", host="cms2")
OF_A_FENCING = Finding("fence-stop-timeout-missing", WARNING, "a device has no stop timeout")
STOP, START, FENCING = OF_A_STOP.code, OF_A_START.code, OF_A_FENCING.code

# What is typed, after which fault, and the codes of the warnings that it has to print
CASES = [
    ("failover", {"pair": "cms"}, None, {STOP, START}),
    ("failover", {"pair": "cms", "drill": True}, None, {STOP, START}),
    ("failover", {"pair": "cms", "drill": True, "site": "e*"}, None, {STOP, START}),
    ("failover", {"pair": "cms", "drill": "fence"}, None, {STOP, FENCING, "master-on-pair"}),
    ("leave", {"node": "cms1"}, None, {STOP, START}),
    ("fence", {"node": "cms1"}, None, {STOP, START, FENCING, "master-on-pair"}),
    ("restart", {"pair": "cms"}, None, {STOP}),
    ("patch", {}, None, {STOP, START}),
    ("clean", {"pair": "cms", "keep": "cms2"}, None, {STOP, START}),
    ("pause", {"pair": "cms", "stop": True}, None, {STOP, START}),
    ("pause", {"site": "east", "stop": True}, None, {STOP, START}),
    ("resume", {"pair": "cms"}, "pause on cms2", {START}),
    ("resume", {"site": "east"}, "pause on cms2", {START}),
    ("rejoin", {"node": "cms2"}, "the preferred cms2 leaves", {START}),
    ("recover", {}, "hang", {STOP}),
]
# Their lines are in ``warnings``, and their codes in ``findings``
LOOKS = {"status", "preflight", "plan", "history", "metrics", "report"}
WITHOUT_WARNINGS = {"sites", "export", "adopt", "forget", "keygen", "help"}


@pytest.fixture
def cms(load_file, monkeypatch, capsys):
    found = [
        OF_A_STOP.concerning(Concern.STOP),
        OF_A_START.concerning(Concern.START),
        OF_A_FENCING.concerning(Concern.FENCING),
    ]
    judge_all = pair_actions._judge_all

    def with_warnings(*given):
        return [{**report, "warnings": {"findings": found}} for report in judge_all(*given)]

    # not within status's own rules, whose verdicts the played site remembers for other tests
    monkeypatch.setattr(pair_actions, "_judge_all", with_warnings)
    with at_terminal("cms", load_file, monkeypatch, capsys) as terminal:
        yield terminal


def read_codes(terminal, command, **words):
    screen = terminal.type(command, **words)
    in_json = terminal.report.get("warnings", {"findings": []})["findings"]
    assert {(it["severity"], it["site"], it["pair"]) for it in in_json} <= {
        ("warning", "east", "cms")
    }
    return list_codes_of_warnings(screen, {"findings": in_json})


@pytest.mark.parametrize("confirm", [False, True])
@pytest.mark.parametrize(("command", "words", "before", "codes"), CASES)
def test_each_warning_of_a_command_has_its_code(  # noqa: PLR0917
    cms, command, words, before, codes, confirm
):
    if "master-on-pair" in codes:
        cms.played.master.runs_on = "cms1"
    if before == "pause on cms2":
        cms.type("failover", "cms")
        cms.type("pause", "cms", stop=True, confirm=True)
    elif before == "the preferred cms2 leaves":
        cms.type("leave", "cms2", confirm=True)
        cms.played.site.find("cms2")[1].is_preferred = True
    elif before == "hang":
        cms.played.after(active="the service hangs")
    confirm = confirm and command != "clean"  # played hosts can't give up their cluster
    assert read_codes(cms, command, **words, confirm=confirm) >= codes


def test_no_command_is_left_out(load_file):
    commands = {each.__name__ for each in load_file("_runners/cmha.py", opts={})._COMMANDS}
    assert commands == {command for command, *_ in CASES} | LOOKS | WITHOUT_WARNINGS


def test_no_action_warns_by_a_line_alone(formula):
    """For the warnings that no case above provokes."""
    sources = {path.name: path.read_text() for path in formula.glob("_utils/_cmha/actions/*.py")}
    pattern = re.compile(r'\b(self|action)\.warn\(|"warning: ')
    assert {name for name, text in sources.items() if pattern.search(text)} == {
        "pair.py",
        "steps.py",
    }


def test_what_force_overrides_has_its_code(cms, monkeypatch):
    unfit = Finding("mount-hangs", ERROR, "a mount hangs", host="cms2")
    monkeypatch.setattr(pair_actions.Pair, "_why_unfit_there", lambda *_: [unfit])
    assert "mount-hangs" in read_codes(cms, "failover", pair="cms", force=True)


def test_a_fault_of_the_api_has_its_code(cms, monkeypatch):
    api = PlayedApi(monkeypatch, lambda: cms.played.pair.where.name)
    answers = {FUNCTION: lambda *given: {**api.answer(*given), "commands": ["Restart"]}}
    cms.played.master.answers.update({**answers, "test.ping": True})
    cms.played.outlines[0]["api_hosts"] = ["cms1", "cms2"]
    assert "commands-running" in read_codes(cms, "failover", pair="cms")


def test_a_command_without_warnings_has_no_such_key(cms):
    cms.type("leave", "cms2")
    assert (cms.report["error"], "warnings" in cms.report) == (None, False)


def test_each_warning_of_status_has_its_code(load_file, monkeypatch, capsys):
    """Status gives its warnings no label, so they are the lines that a fault adds to a good pair's screen."""
    with at_terminal("cms", load_file, monkeypatch, capsys) as terminal:
        without = terminal.type("status")
        terminal.played.after(active="the service is killed")
        screen = terminal.type("status")
    warnings = [f"warning: {line}" for line in screen[1:] if line not in without]
    assert screen[0].startswith("good")
    assert list_codes_of_warnings(warnings, terminal.report) == {"service-died"}


def test_each_warning_of_the_history_has_its_code(cms, monkeypatch):
    # the terminal has replaced that function too, and has to be the last to put it back
    with monkeypatch.context() as patches:
        patches.setattr(journals, "ask_if_behind", lambda *_: ({}, ["cms2"]))
        screen = cms.type("history")
    assert list_codes_of_warnings(screen, cms.report) == {"history-incomplete"}


def test_each_warning_of_preflight_has_its_code(master_of, fitness, load_file):
    report = master_of(of(SITE), **{"cmha_host.fitness": fitness}).preflight()
    screen = [line for line, _ in load_file("_output/cmha.py").lines(report)]
    assert "cannot-fence" in list_codes_of_warnings(screen, report)


@pytest.mark.parametrize("command", ["metrics", "report"])
def test_each_warning_on_a_written_file_has_its_code(cms, monkeypatch, capsys, tmp_path, command):
    unknown = Finding("site-unknown", ERROR, "no site is called west")
    monkeypatch.setattr("_cmha.master.lookup.nowhere", lambda *_: [unknown])
    shown = cms.type(command, path=str(tmp_path / "file")) + capsys.readouterr().err.splitlines()
    assert list_codes_of_warnings(shown, cms.report) == {"site-unknown"}
