"""What status says of a pair whose standby waits for a person."""

import pytest
import status_reports
from facts import answer
from status_reports import RESOURCE, manual_pair
from wording import has_facts

from _cmha.checks import gate, outlook, status_fencing
from _cmha.fencing import manual

(FENCING,) = answer("cmha_host.health")["cluster"]["fencings"]


def test_it_is_poor_and_names_the_one_line():
    report = manual_pair()
    assert report["health"] == "poor"
    (line,) = report["problems"]
    assert has_facts(line, "cms1 … nothing can fence … cmha.recover … qnetd: MINION")
    (cause,) = report["survival"]["cms1"]["why"]
    assert (report["survival"]["cms1"]["takes_over"], cause.code) == (None, "cannot-fence")
    assert report["twice"] == []


def test_its_device_is_neither_a_fence_device_nor_another_resource():
    report = manual_pair()
    assert (report["fencing"]["devices"], report["others"]) == ({}, [])
    assert report["fencing"]["is_manual"] is True


@pytest.mark.parametrize(("status", "is_shown"), [("failed", 0), ("pending", 0), ("success", 1)])
def test_a_fencing_that_is_meant_to_fail_is_no_fault(status, is_shown):
    report = manual_pair({"fencings": [{**FENCING, "status": status}]})
    assert list(report["fencing"]["last"]) == ["cms2"] * is_shown
    assert report["problems"] == manual_pair()["problems"]


def test_an_action_does_not_count_on_a_fencing():
    report = manual_pair()
    assert {gate.read_fencing(report, node) for node in ("cms1", "cms2")} == {gate.Fencing.FAILS}


def test_the_outlook_speaks_of_a_confirmation():
    assert has_facts(outlook.after_fencing(manual_pair(), "cms1"), "once cms1 is confirmed")


def test_with_fencing_turned_off_the_device_protects_nothing():
    report = manual_pair({"fencing": False})
    assert "is_manual" not in report["fencing"]
    assert report["survival"]["cms1"]["takes_over"] == "cms2"


def test_the_report_of_a_pair_without_manual_fencing_does_not_mention_it():
    report = status_reports.pair("good")
    assert (report["health"], "is_manual" in report["fencing"]) == ("good", False)
    assert status_fencing.is_good_or_manual(report)


def test_the_wait_alone_is_as_pillar_asks():
    assert status_fencing.is_good_or_manual(manual_pair())


@pytest.mark.parametrize(
    "of_standby",
    [
        {"drift": ["corosync.conf says totem.token 7000, pillar says None"]},
        {"unable": [f"lsb:{RESOURCE} can't be executed"]},
        {"survival": {"cms1": {"takes_over": None, "why": ["cms2 is in standby"]}}},
    ],
)
def test_it_hides_no_other_fault(of_standby):
    report = manual_pair(**of_standby)
    assert not status_fencing.is_good_or_manual(report)
    assert report["problems"] != manual_pair()["problems"]


def test_a_device_that_does_not_answer_is_not_taken_for_it():
    report = status_reports.pair("no fence device answers")
    assert not status_fencing.is_good_or_manual(report)
    assert manual.ONE_LINE not in str(report["problems"])
