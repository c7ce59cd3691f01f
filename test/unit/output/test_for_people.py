"""What a person at ``salt-run`` reads, and that programs get the same data as ever."""

import datetime
import inspect
import logging
import time

import jinja2
import pytest
import salt.utils.yaml
from pillars import SITE
from sites_at_master import of

from _cmha.master import terminal
from _cmha.reports.readable_times import ReadableTimes
from _cmha.util import ages, repeated_lines
from _cmha.util.findings import WARNING, Finding

NOON = "2026-11-24T12:00:00Z"
AT_NOON = datetime.datetime(2026, 11, 24, 12, tzinfo=datetime.timezone.utc).timestamp()


@pytest.fixture
def printed(load_file):
    outputter = load_file("_output/cmha.py", opts={"color": False, "color_theme": None})
    return lambda data: outputter.output(data).splitlines()


@pytest.fixture(autouse=True)
def loggers_as_they_were(monkeypatch):
    monkeypatch.setattr("atexit.register", lambda function: None)
    for name in terminal._LOGGERS_OF_FINALIZERS:
        monkeypatch.setattr(logging.getLogger(name), "filters", [])


def typed(function, **more):
    return {"configured": {"__cli": "salt-run", "fun": function, **more}}


@pytest.mark.parametrize(
    ("seconds", "said"),
    [
        (-3600, "since 2026-11-24 12:00:00 UTC"),
        (-5, "for 0 s"),
        (59, "for 59 s"),
        (60, "for 1 min"),
        (3 * 3600 + 1800, "for 3 h"),
        (47 * 3600, "for 47 h"),
        (400 * 86400, "for 400 d"),
    ],
)
def test_an_age(monkeypatch, seconds, said):
    monkeypatch.setattr("time.time", lambda: AT_NOON + seconds)
    assert ages.for_how_long(NOON) == said


def test_what_is_no_time_has_no_age():
    assert ages.for_how_long("2026-13-45T12:00:00Z") == "since 2026-13-45T12:00:00Z"


def test_only_the_time_that_a_report_has_as_data_becomes_an_age(monkeypatch):
    monkeypatch.setattr("time.time", lambda: AT_NOON)
    times = ReadableTimes({"paused": {"by": "ann", "since": NOON, "reason": f"down since {NOON}"}})
    line = f"paused by ann since {NOON} (down since {NOON}); silent since {NOON}"
    assert times.write(line) == (
        f"paused by ann for 0 s (down since {NOON}); silent since {ages.for_people(NOON)}"
    )


@pytest.mark.parametrize(
    ("written", "read"),
    [
        (NOON, "2026-11-24 12:00:00 UTC"),
        ("2026-11-24 12:00:00.123456Z", "2026-11-24 12:00:00 UTC"),
        ("2026-11-24 00:30:00 +01:00", "2026-11-23 23:30:00 UTC"),
        ("Tue Nov  3 12:00:00 2026", "2026-11-03 12:00:00 in the host's time zone"),
        (f"since={NOON}", None),
        (f"/srv/dump-{NOON}.sql", None),
        ("2026-13-45T12:00:00Z", None),
    ],
)
def test_people_get_one_format_of_time(written, read):
    assert ages.for_people(f"at {written}, then") == f"at {read or written}, then"


def test_status_says_for_how_long(printed):
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3.5 * 3600))
    pair = {
        "health": "poor",
        "problems": [f"paused by ann since {since}"],
        "paused": {"by": "ann", "since": since, "reason": None},
        "dc": None,
        "quorum": True,
        "nodes": {"cms1": "online"},
        "service": {"resource": "cm", "nodes": ["cms1"], "since": since},
        "outlook": [],
    }
    assert printed({"report": "status", "sites": {"east": {"cms": pair}}}) == [
        "poor  east cms  cm on cms1  for 3 h  cms1 online  quorum",
        "      paused by ann for 3 h",
    ]


def test_a_warning_is_said_once_with_its_pairs():
    def line(text, *place):
        return Finding("x", WARNING, text, "do so").at(*place)

    both = [line("a", site, pair) for site in ("e", "w", "n") for pair in ("cms", "mgmt")]
    lines = [line("b", "e", "cms"), *both, line("a", "s", "cms"), line("a", "s"), line("a", None)]
    assert repeated_lines.merge(lines) == [
        "site e, pair cms: b; do so",
        "sites e, w and n, pairs cms and mgmt; site s, pair cms: a; do so",
        "site s: a; do so",
        "a; do so",
    ]


def test_preflight_prints_two_warnings_and_returns_four(master_of, fitness, printed):
    runner = master_of(of(SITE), **typed("cmha.preflight"), **{"cmha_host.fitness": fitness})
    found = runner.preflight()
    assert len(found["warnings"]) == 4
    heads = [line.partition("mgmt")[0] for line in printed(found)[:-1]]
    assert heads == [*["warning: site east, pairs cms and "] * 2, "east: cms and "]


@pytest.mark.parametrize(
    ("how", "blocks"), [(typed("state.orch"), 2), (typed("state.orch", output="json"), 4), ({}, 4)]
)
def test_the_warnings_of_the_orchestration(master_of, fitness, how, blocks):
    found = master_of(of(SITE), **how, **{"cmha_host.fitness": fitness}).orchestration(synced=True)
    assert len(found["warnings"]) == 4
    assert sum(name.startswith("warning: ") for name in found["high"]) == blocks


def test_sites_has_a_line_for_each_pair(master_of, printed):
    found = master_of(of(SITE), **typed("cmha.sites")).sites()
    assert printed(found) == [
        "east cms   cloudera-scm-server  cluster cmf   cms1 (192.0.2.11), cms2 (192.0.2.12)",
        "east mgmt  cloudera-scm-agent   cluster mgmt  mgmt1 (192.0.2.21), mgmt2 (192.0.2.22)",
    ]
    (line,) = printed(master_of(of(SITE), **typed("cmha.sites")).sites(xy=1))
    assert line.startswith("xy isn't an argument")


EXPORTED = {
    "properties": {"z": "007", "a": "no", "jinja": "{{ x }} {% y %} {# z", "lines": "a\nb: ä\x1b"},
    "tags": {},
}
EXPORTS = {
    "crm.running": lambda minion: minion == "cms1",
    "crm.export": lambda minion, secrets: EXPORTED,
}


def test_an_export_can_be_pasted_into_pillar(master_of, printed, capsys):
    lines = printed(master_of(of(SITE), **typed("cmha.export"), **EXPORTS).export())
    assert lines[0] == "# site east"
    assert (
        capsys.readouterr().err
        == "site east, pair mgmt: the cluster isn't running on either host\n"
    )
    pillar = salt.utils.yaml.safe_load(jinja2.Template("\n".join(lines)).render())
    assert pillar == {"cmha": {"pairs": {"cms": {"pacemaker": EXPORTED}}}}
    assert list(pillar["cmha"]["pairs"]["cms"]["pacemaker"]["properties"])[:2] == ["z", "a"]


@pytest.mark.parametrize(
    "how", [{"output": "json"}, {"output": "nested"}, {"fun": "state.orch"}, {"__cli": "salt-api"}]
)
def test_programs_get_the_data_alone(master_of, how):
    assert set(master_of(of(SITE), **typed("cmha.sites", **how)).sites()) == {"sites", "errors"}
    found = master_of(of(SITE), **typed("cmha.export", **how), **EXPORTS).export()
    assert set(found) == {"east", "errors", "retcode"}


@pytest.mark.parametrize("command", ["adopt", "export"])
@pytest.mark.parametrize("answer", [lambda _: "ERROR: {{ 1 }}", lambda _: int("{{ 1 }}")])
def test_neither_a_hosts_error_nor_a_defect_gets_into_the_file(
    master_of, printed, capsys, command, answer
):
    utils = {"util.salt_internals.accepted_minions": lambda opts: {"cms1"}}
    answers = dict.fromkeys(("cmha_takeover.survey", "crm.running"), answer)
    runner = master_of(of(SITE), utils=utils, **typed(f"cmha.{command}"), **answers)
    report = runner.adopt("cms1") if command == "adopt" else runner.export()
    assert (report["retcode"], printed(report)) == (1, [])
    said = capsys.readouterr()
    assert (said.out, bool(said.err), "{{" in said.err) == ("", True, False)


def test_help_has_a_whole_line_for_each_command(master_of, printed, formula):
    runner = master_of({})
    public = {
        name
        for name, each in vars(runner).items()
        if inspect.isfunction(each) and each.__globals__ is vars(runner) and name[0] != "_"
    }
    lines = [line.lstrip() for line in printed(runner.help()) if line.startswith("  ")]
    named = [line.partition("cmha.")[2].split()[0] for line in lines]
    assert sorted(named) == sorted(public - {"fit_sites", "orchestration"})
    assert [line for line in lines if "…" in line] == [], "shorten its docstring's first sentence"
    assert any(line.startswith("salt-run cmha.clean PAIR keep=NODE ") for line in lines)


@pytest.mark.parametrize(("program", "logged"), [("salt-run", 1), ("salt-master", 2)])
def test_only_salt_run_is_spared_what_salt_leaves_unclosed(master_of, caplog, program, logged):
    master_of({}, configured={"__cli": program}).help()
    logging.getLogger("salt.runner").warning("unclosed Runner <salt.runner.Runner object>")
    logging.getLogger("salt.runner").warning("something else")
    assert len([each for each in caplog.records if each.name == "salt.runner"]) == logged
