"""A played pair with manual fencing: only the loss of a host waits for a person."""

import pytest
from played import cases, faults, record, stage
from played.protection import Protection
from played.walk import played_ground, procedures
from played.walk.rules import Demand
from played.walk.stories import Mishap, Story

from _cmha.actions import advice
from _cmha.reports import absences

OFF = faults.LOSSES[1]


@pytest.fixture
def played():
    with stage.staged("cms", Protection.MANUAL) as played:
        played.choose("none")
        yield played


def walk(procedure, *happening):
    return played_ground.play(Story(procedure, happening, protection=Protection.MANUAL))


@pytest.mark.parametrize("procedure", procedures.PROCEDURES)
def test_no_planned_work_is_refused(procedure):
    outcome = walk(procedure)
    assert (outcome.broken, "refused" in outcome.tell()) == ({}, False), outcome.tell()


def test_the_standby_waits_for_a_persons_word(played):
    played.after(active=OFF)
    assert (played.is_served, played.recover().steps) == (False, [])
    assert played.recover(played.truly_off(played.advice())).code == 0


def test_a_cut_network_leaves_the_service_where_it_is(played):
    played.after(active="the host is cut off for two minutes")
    assert (played.pair.starts, len(played.pair.members), played.is_served) == ([], 2, True)


def test_a_host_that_a_person_has_declared_off_wasnt_fenced(played):
    played.after(active=OFF).recover(is_off=["cms1"])
    played.pair.boot(played.pair.hosts[0])
    (cause,) = played.recover().pairs["cms"]["causes"]
    assert cause.startswith("cms1 was confirmed to be off")


def test_the_history_tells_whose_word_it_was(played):
    played.after(active=OFF).recover(is_off=["cms1"])
    (failover,) = (each for each in record.read(played, played.pair) if each.get("is_fault"))
    assert failover["cause"] == "cms1 was lost and declared off by alice (cmha.recover)"


def test_the_judge_notices_a_history_that_takes_a_word_for_a_fencing(monkeypatch):
    case = cases.Case("cms", Protection.MANUAL, "none", ((OFF, "active"),))
    assert cases.play(case).broken == []
    monkeypatch.setattr(absences, "_name_declarer", lambda *_: None)
    assert "6: nothing has fenced it" in str(cases.play(case).broken)


def test_status_advises_a_move_from_a_server_that_hangs(played):
    played.make(faults.BY_NAME["the service hangs"], "active")
    assert "cmha.failover" in str(played.reports()[0]["problems"])


def test_the_judge_takes_no_other_finding_for_that_of_manual_fencing(monkeypatch):
    reboot = Mishap("{host} reboots", 1, "cms2")
    assert walk("drill", reboot).broken == {}
    monkeypatch.setattr(advice, "_of_site", lambda *_: None)
    assert Demand.GOOD in walk("drill", reboot).broken
