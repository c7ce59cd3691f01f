"""From a standby's note to the line of status, the page and the metrics."""

import time

import pytest
from status_reports import PAIR, entry, view

from _cmha.actions import status as action
from _cmha.checks import status
from _cmha.master import answers
from _cmha.reports import entries, history, metrics, page

THEN = int(time.time() - 12.5 * 86400)
UNKNOWN = {"last": None, "never": False, "since": 1000, "changed": None, "unchecked": []}
NEVER, SERVED = {**UNKNOWN, "never": True}, {**UNKNOWN, "last": THEN, "changed": {}}
CHANGED = {**SERVED, "changed": {"unit": ["/a", "/b"], "firewall": ["ip filter INPUT"]}}
MOVES = [entry("2020-01-01T00:00:00Z"), entry(entries.format_time(THEN)), entry(ok=False)]
DRILL = "salt-run cmha.failover cms drill=True"


@pytest.fixture
def report(monkeypatch, tmp_path):
    def make(note, past=(), names=("east",)):
        facts = {"cms1.example.com": view(True), "cms2.example.com": view(False, served=note)}
        assert answers.problem("cmha_host.health", facts["cms2.example.com"]) is None
        known = {"hidden": [], "seen_anyway": {}, "sites": {it: {"pairs": [PAIR]} for it in names}}
        sites = {name: {"cms": status.judge(PAIR, facts, {})} for name in names}
        monkeypatch.setattr(action, "health", lambda *_: (known, sites))
        monkeypatch.setattr(history.journals, "from_mine", lambda *_: {})
        monkeypatch.setattr(history, "_of_pair", lambda *_: history.History(list(past)))
        return action.report({"cachedir": str(tmp_path)}, None, None, True)

    return make


@pytest.mark.parametrize(
    ("note", "past", "end"),
    [
        (SERVED, [], ", where it last worked 12 d ago"),
        (
            CHANGED,
            [],
            ", where it last worked 12 d ago; changed on that host since then: unit, firewall",
        ),
        (
            {**SERVED, "unchecked": ["user"]},
            [],
            ", where it last worked 12 d ago; not compared: user",
        ),
        (NEVER, MOVES, f", where it has never run: {DRILL}"),
        (UNKNOWN, [], f"; it is unknown whether the service has ever run there: {DRILL}"),
        (None, MOVES, ", where it last ran 12 d ago; changes on that host since then are unknown"),
    ],
)
def test_one_line_says_it_and_the_pair_stays_good(report, note, past, end):
    found, line = report(note, past), f"if cms1 dies, cloudera-scm-server starts on cms2{end}"
    pair = found["sites"]["east"]["cms"]
    assert (found["retcode"], pair["health"], pair["outlook"]) == (0, "good", [line])
    assert line in page.render(found, [], [], 0)


def test_at_many_sites_the_drill_names_its_site_and_the_page_is_brief(report):
    found = report(NEVER, names="abcdefghi")
    assert found["sites"]["b"]["cms"]["outlook"][0].endswith("failover cms site=b drill=True")
    assert page.render(found, [], [], 0).count("standby, never active") == 9
    assert "standby, changed" in page.render(report(CHANGED, names="abcdefghi"), [], [], 0)


def test_verbose_and_the_metrics_have_the_changes(report, load_file):
    found, place = report(CHANGED), 'site="east",pair="cms",node="cms2"'
    output = load_file("_output/cmha.py", opts={"color": False}).output
    assert "      changed on cms2, unit: /a, /b\n" in output(found)
    assert "/a, /b" not in output({**found, "verbose": False})
    assert {
        f"cmha_node_last_served_timestamp_seconds{{{place}}} {THEN}",
        f"cmha_node_unproven_timestamp_seconds{{{place}}} {THEN}",
        f'cmha_node_changes{{{place},kind="unit"}} 2',
    } <= set(metrics.render(found, None, 0).splitlines())
