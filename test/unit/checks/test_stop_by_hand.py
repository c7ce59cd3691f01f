"""What status, preflight, the metrics and the history make of a stop by hand."""

import pytest
from journals import line, operation
from masters import PAIR as PAIR_OF_HISTORY
from status_reports import NOW, PAIR, view

from _cmha.checks import status, stop_by_hand
from _cmha.reports import entries, pair_state, records
from _cmha.reports.records import Action

CODE = "service-stopped-by-hand"
SITE_PAIR = {**PAIR, "site": "east"}
STOP = {"running": False, "text": "", "every": 30, "owner": None, "stopped_by_hand": NOW}


def judge(on="cms1", **changes):
    facts = {
        "cms1.example.com": view(False, on, service=STOP, **changes),
        "cms2.example.com": view(on == "cms2", on, **changes),
    }
    return status.judge(SITE_PAIR, facts, {})


def test_status_is_bad_and_says_since_when_and_what_to_type():
    report = judge()
    (finding,) = report["findings"]
    assert (report["health"], finding.code) == ("bad", CODE)
    assert report["service"]["stopped_by_hand"] == {"node": "cms1", "since": "2026-12-26T19:06:58Z"}
    assert "19:06:58" in finding.text
    assert "systemctl start cloudera-scm-server" in finding.advice
    assert "cmha.restart cms site=east confirm=True" in finding.advice


def test_a_management_service_whose_agent_is_stopped_does_not_count_as_serving():
    report = judge(answers=None)
    assert not pair_state.is_serving({**report, "findings": [report["findings"][0].to_json()]})


def test_the_stop_outlasts_a_failover():
    stop = judge(on="cms2")["service"]["stopped_by_hand"]
    assert (stop["node"], stop["stopped_on"]) == ("cms2", "cms1")


def test_a_pause_takes_over_from_the_stop():
    paused = judge(maintenance={"on": True, "ours": False, "before": None})
    assert CODE not in [each.code for each in paused["findings"]]


@pytest.mark.parametrize(
    ("fact", "is_refused"),
    [({}, True), ({"started": ["cms2"]}, True), ({"paused": {"by": "ann"}}, False)],
)
def test_preflight_refuses_while_the_stop_holds(fact, is_refused):
    facts = {"cms1.example.com": {"stopped_by_hand": NOW, "started": ["cms1"], **fact}}
    assert bool(list(stop_by_hand.find_for_preflight(SITE_PAIR, facts))) is is_refused


def history(*lines, actions=()):
    alerts = [records.from_journal(each, "east", PAIR_OF_HISTORY, "h1") for each in lines]
    in_order = sorted([*alerts, *actions], key=lambda each: each.time)
    found = entries.of_pair("east", "cms", in_order)
    return [(each["kind"], each["by"], each["away_seconds"]) for each in found]


def hold(time, task):
    return line(time, "hold", "cms1", resource="cm", task=task)


def test_the_history_has_both_ends():
    assert history(hold(100, "stop"), hold(700, "start")) == [
        ("stop", "systemctl", None),
        ("start", "systemctl", 600),
    ]


def test_a_restart_is_the_other_end():
    restart = Action("1", "restart", "ann", 690, "typed", ended=720, ok=True)
    ended = [hold(700, "end"), operation(701, "cms1", "stop"), operation(710, "cms1", "start")]
    found = history(hold(100, "stop"), *ended, actions=[restart])
    assert [each[:2] for each in found] == [("stop", "systemctl"), ("restart", "ann")]
