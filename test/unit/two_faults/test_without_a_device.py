"""A played pair with manual fencing: only the loss of a host waits for a person."""

import pytest
from played import faults, stage
from played.protection import Protection
from played.walk import played_ground, procedures
from played.walk.rules import Demand
from played.walk.stories import Mishap, Story

from _cmha.actions import advice
from _cmha.reports import absences
from _cmha.reports.records import Alert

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


@pytest.mark.parametrize(("by", "said"), [("a human", "confirmed to be off"), ("cms2", "fenced")])
def test_the_history_tells_a_persons_word_from_a_fencing(by, said):
    def alert(time, kind, text):
        return Alert("cms2", "cms1", time, kind, "cms1", "", False, "", 0, 0, text)

    ended = f"Operation off of cms1 by {by} for stonith_admin.834@cms2: OK"
    (absence,) = absences.find([alert(0, "node", "lost"), alert(90, "fencing", ended)])
    assert absence.cause == f"cms1 was lost and {said}"


def test_status_advises_a_move_from_a_server_that_hangs(played):
    played.make(faults.BY_NAME["the service hangs"], "active")
    assert "cmha.failover" in str(played.reports()[0]["problems"])


def test_the_judge_takes_no_other_finding_for_that_of_manual_fencing(monkeypatch):
    reboot = Mishap("{host} reboots", 1, "cms2")
    assert walk("drill", reboot).broken == {}
    monkeypatch.setattr(advice, "_of_site", lambda *_: None)
    assert Demand.GOOD in walk("drill", reboot).broken
