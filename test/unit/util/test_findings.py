"""The record of a finding: its line, and what a report makes of it."""

import dataclasses

import pytest

from _cmha.util.errors import in_pillar
from _cmha.util.findings import ERROR, Finding, summarize, to_plain

SKEW = Finding("clock-skew", ERROR, "its clock is off", "see NTP")


@pytest.mark.parametrize(
    ("finding", "line"),
    [
        (SKEW, "its clock is off; see NTP"),
        (dataclasses.replace(SKEW, advice=None), "its clock is off"),
        (dataclasses.replace(SKEW, advice="See NTP", separator=". "), "its clock is off. See NTP"),
        (SKEW.on("cms1"), "cms1: its clock is off; see NTP"),
        (SKEW.at("east"), "site east: its clock is off; see NTP"),
        (SKEW.on("cms1").at("0", "cms"), "site 0, pair cms: cms1: its clock is off; see NTP"),
        (SKEW.preceded_by("today "), "today its clock is off; see NTP"),
        (SKEW.advising("wait"), "its clock is off; see NTP; wait"),
        (SKEW.followed_by(" (soon)"), "its clock is off; see NTP (soon)"),
    ],
)
def test_the_line(finding, line):
    assert finding.line == str(finding) == line


def test_a_finding_is_frozen_and_no_text():
    assert not isinstance(SKEW, str)
    with pytest.raises(dataclasses.FrozenInstanceError):
        SKEW.code = "other"


def test_the_same_fault_of_two_pairs_differs_by_its_place_alone():
    east, west = SKEW.at("east", "cms"), SKEW.at("west", "mgmt")
    assert (east.code, east.text, east.advice) == (west.code, west.text, west.advice)


def test_a_summary_has_the_first_code_and_tells_all_causes():
    busy = Finding("host-busy", ERROR, "it is busy", "wait")
    summary = summarize("nothing was done: ", [SKEW, busy])
    assert summary.code == "clock-skew"
    assert summary.line == "nothing was done: its clock is off; see NTP; it is busy; wait"


def test_a_report_has_mappings_below_findings_and_lines_elsewhere():
    finding = SKEW.on("cms1").at("east", "cms")
    assert to_plain({"findings": [finding], "silent": {"cms1": SKEW}, "errors": [finding]}) == {
        "findings": [
            {
                "code": "clock-skew",
                "severity": "error",
                "site": "east",
                "pair": "cms",
                "host": "cms1",
                "path": None,
                "subject": None,
                "text": "cms1: its clock is off",
                "advice": "see NTP",
            }
        ],
        "silent": {"cms1": SKEW.line},
        "errors": [finding.line],
    }


def test_a_secret_in_pillar_is_in_neither_text_nor_advice():
    wrong = Finding("pillar-invalid", ERROR, "is 'hunter2'", "did you mean 'hunter3'?")
    finding = in_pillar("cmha:fencing:params:password", wrong)
    assert finding.path == "cmha:fencing:params:password"
    assert "hunter" not in str(finding.to_json())
