"""The history as people read it."""

import time

import pytest

ENTRY = {
    "time": "2026-03-01T03:00:00Z",
    "site": "east",
    "pair": "cms",
    "kind": "failover",
    "by": "pacemaker",
    "cause": "cms1 was lost and fenced",
    "node": "cms1",
    "from": "cms1",
    "to": "cms2",
    "away_seconds": 7.5,
    "ok": True,
}
NO_MOVE = {**ENTRY, "from": None, "to": None, "away_seconds": None, "by": "ann"}


@pytest.fixture
def output(load_file):
    return load_file("_output/cmha.py")


def report(*entries, **more):
    return {"report": "history", "entries": list(entries), "errors": [], "since": None, **more}


def test_an_entry_is_a_line_and_bad_news_is_in_words(output):
    failed = {**NO_MOVE, "kind": "rejoin", "ok": False, "cause": "cms1 is silent"}
    under_way = {**NO_MOVE, "kind": "drill", "ok": None, "node": None, "cause": "typed"}
    lines = output.lines(report(ENTRY, failed, under_way))
    assert [
        (line.removeprefix("2026-03-01 03:00:00 UTC  east cms  "), health) for line, health in lines
    ] == [
        (
            "failover           cms1 -> cms2  outage at least 7.5 s  by pacemaker: cms1 was lost and fenced",
            None,
        ),
        ("rejoin (failed)    cms1                                 by ann: cms1 is silent", "bad"),
        ("drill (not ended)                                       by ann: typed", None),
    ]


def test_an_empty_history_says_how_to_see_more(output):
    ((line, _),) = output.lines(report(since=ENTRY["time"]))
    assert (
        line
        == "the history has no entry after 2026-03-01 03:00:00 UTC; since=all goes further back"
    )


def test_an_error_is_the_only_line(output):
    assert output.lines(report(errors=["since is wrong"])) == [("since is wrong", "bad")]


def test_status_shows_the_last_drill(output):
    pair = {
        "health": "good",
        "service": {"resource": "cm", "nodes": ["cms1"], "since": None},
        "nodes": {},
        "dc": None,
        "quorum": True,
        "outlook": [],
        "problems": [],
        "last_drill": time.strftime("%FT%TZ", time.gmtime(time.time() - 12.5 * 86400)),
    }
    lines = output.lines({"report": "status", "sites": {"east": {"cms": pair}}})
    assert lines[-1] == ("      last drill: 12 d ago", None)


def test_an_unknown_outage_is_called_so_and_a_duplicate_has_none(output):
    both = {**NO_MOVE, "kind": "duplicate", "ok": False}
    (first, _), (second, health) = output.lines(report({**ENTRY, "away_seconds": None}, both))
    assert "  outage unknown  " in first
    assert (second.split()[5:8], health) == (["duplicate", "cms1", "by"], "bad")


def test_a_long_outage_is_told_in_hours(output):
    ((line, _),) = output.lines(report({**ENTRY, "by": "ann", "away_seconds": 9000.0}))
    assert "  outage 2.5 h  " in line
