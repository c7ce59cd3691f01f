"""After a crash, cmha.recover names the Hadoop hosts that are silent; and the API delays no repair."""

import pytest
from played import facts_of, faults, stage
from played_api import BOTH, FUNCTION, PlayedApi, counts

from _cmha.checks import status_service
from _cmha.cloudera.api import PassingFault

CRASH = faults.LOSSES[0]


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        played.outlines[0]["api_hosts"] = list(BOTH)
        yield played


@pytest.fixture
def cm(played, monkeypatch, clock):
    clock.sleep(facts_of.EPOCH)
    monkeypatch.setattr(status_service.time, "time", clock.time)
    api = PlayedApi(monkeypatch, lambda: played.pair.where.name)
    played.master.answers.update({FUNCTION: api.answer, "test.ping": True})
    return api


@pytest.mark.parametrize("confirm", [True, False])
@pytest.mark.parametrize("missing", [[], ["worker2"]])
def test_long_after_a_crash_one_look_names_the_silent_hosts(played, cm, clock, confirm, missing):
    cm.reaches.update(dict.fromkeys(missing, ("cms1",)))
    played.after(active=CRASH)
    cm.sleep(900)
    clock.sleep(900)
    done = played.recover(confirm=confirm)
    assert (counts(done.pairs["cms"]), len(cm.askers)) == ([("cms2", 3, missing)], 1)
    assert done.code == (0 if confirm else 1)


@pytest.mark.parametrize("fault", [{"both": CRASH}, {"active": "the service hangs"}])
def test_the_hosts_are_awaited_after_the_last_repair(played, cm, fault):
    cm.reaches["worker2"] = []
    done = played.after(**fault).recover()
    assert (done.code, counts(done.pairs["cms"])) == (0, [(cm.where(), 3, ["worker2"])])
    asked = [each[0] for each in played.master.asked]
    assert set(asked[asked.index(FUNCTION) :]) == {FUNCTION}


def test_a_fault_of_the_api_is_no_failure(played, cm):
    cm.faults = dict.fromkeys(BOTH, PassingFault("is late"))
    done = played.after(both=CRASH).recover()
    assert (done.code, str(done.pairs).count("is late")) == (0, 1)


def test_a_good_pair_gets_a_line_only_for_silent_hosts(played, cm):
    assert counts(played.after().recover().pairs["cms"]) == []
    del cm.heard["worker2"]
    assert counts(played.recover().pairs["cms"]) == [("cms1", 3, ["worker2"])]


def test_status_does_not_fetch_the_list(played, cm):
    played.after(active=CRASH).reports()
    assert cm.askers == []


def test_a_server_that_this_run_has_started_is_new_whatever_the_masters_clock_says(
    played, cm, clock
):
    clock.sleep(86400)
    cm.heard.clear()
    assert counts(played.after(both=CRASH).recover().pairs["cms"]) == [(cm.where(), 3, [])]


@pytest.mark.parametrize("confirm", [True, False])
def test_a_move_of_a_server_that_answers_names_the_commands_after_a_short_look(played, cm, confirm):
    cm.commands = ["RollingRestart"]
    done = played.after(active="the firewall shuts clients out").recover(confirm=confirm)
    assert ("RollingRestart" in done.pairs["cms"]["notes"][0], cm.askers[0]) == (True, ("cms1", 4))


@pytest.mark.parametrize("confirm", [True, False])
def test_soon_after_a_crash_only_a_confirmed_run_waits_also_if_the_pair_is_good_again(
    played, cm, confirm
):
    played.after(active=CRASH).recover()
    before = cm.now
    assert counts(played.recover(confirm=confirm).pairs["cms"]) == [("cms2", 3, [])]
    assert cm.now - before == (cm.interval if confirm else 0)


def test_a_server_that_does_not_serve_is_not_asked(played, cm):
    assert (played.after(both="each start fails", active=CRASH).recover().code, cm.askers) == (
        1,
        [],
    )
