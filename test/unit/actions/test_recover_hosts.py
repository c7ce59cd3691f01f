"""After a crash, cmha.recover names the Hadoop hosts that are silent; and the API delays no repair."""

import pytest
from played import facts_of, faults, stage
from played_api import BOTH, FUNCTION, PlayedApi, counts, list_uncounted

from _cmha.checks import managed_hosts, status_service
from _cmha.cloudera.api import PassingFault
from _cmha.master.client import HostError

CRASH, OFF = faults.LOSSES[:2]
HOUR, DAY = 3600, 86400


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        played.outlines[0]["api_hosts"] = list(BOTH)
        yield played


@pytest.fixture
def cm(played, monkeypatch, clock):
    clock.sleep(facts_of.EPOCH)
    monkeypatch.setattr(status_service.time, "time", clock.time)
    monkeypatch.setattr(managed_hosts, "time", clock)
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


def test_a_server_that_hangs_is_not_asked_for_its_hosts(played, cm):
    played.master.answers["cmha_restart.restart"] = HostError("no restart")
    done = played.after(active="the service hangs", standby=OFF).recover()
    assert (done.code, played.pair.where.name, counts(done.pairs["cms"])) == (1, "cms1", [])


def test_a_server_that_does_not_serve_is_not_asked(played, cm):
    assert (played.after(both="each start fails", active=CRASH).recover().code, cm.askers) == (
        1,
        [],
    )


# --- hosts that nobody waits for -----------------------------------------------------------------

OUTAGES = [{"active": CRASH}, {"both": CRASH}, {"active": "the service hangs"}]


def line_of(done):
    return done.pairs["cms"]["managed_hosts"][-1]["line"]


@pytest.mark.parametrize("outage", OUTAGES, ids=str)
@pytest.mark.parametrize(("seconds", "told"), [(45 * DAY, "45 d"), (3 * HOUR, "3 h")])
def test_a_host_that_was_silent_long_before_is_counted_apart(played, cm, outage, seconds, told):
    cm.fall_silent("old", seconds)
    done = played.after(**outage).recover()
    assert counts(done.pairs["cms"]) == [(cm.where(), 3, [])]
    assert (list_uncounted(done.pairs["cms"]), cm.now <= cm.interval) == ((["old"], []), True)
    assert f"old (silent for {told})" in line_of(done)
    assert "server_host" not in line_of(done)


@pytest.mark.parametrize(
    "said",
    [
        {"maintenanceMode": True},
        {"maintenanceMode": False, "maintenanceOwners": ["CLUSTER"]},
    ],
)
def test_a_host_in_maintenance_is_counted_apart(played, cm, said):
    cm.more.update(worker1={"maintenanceMode": False, "maintenanceOwners": []}, worker2=said)
    cm.reaches["worker2"] = []
    done = played.after(both=CRASH).recover()
    assert (counts(done.pairs["cms"]), cm.now) == ([(cm.where(), 2, [])], cm.interval)
    assert list_uncounted(done.pairs["cms"]) == ([], ["worker2"])


def test_a_site_that_is_all_in_maintenance_is_said_to_be_unchecked(played, cm):
    cm.more = {host: {"maintenanceOwners": ["CLUSTER"]} for host in cm.reaches}
    done = played.after(both=CRASH).recover()
    assert (counts(done.pairs["cms"]), cm.now) == ([(cm.where(), None, [])], 0)
    assert "worker3 (in maintenance mode)" in line_of(done)
    assert "none has reported" not in line_of(done)


def test_the_advice_is_only_for_the_host_that_fell_silent_with_the_crash(played, cm):
    cm.fall_silent("old", 45 * DAY)
    cm.reaches["worker2"] = []
    done = played.after(both=CRASH).recover()
    assert (counts(done.pairs["cms"]), cm.now) == ([(cm.where(), 3, ["worker2"])], 150)
    line = line_of(done)
    assert line.index("worker2") < line.index("server_host") < line.index("old")


def test_a_host_that_fell_silent_with_a_failover_days_ago_is_still_missed(played, cm, clock):
    cm.fall_silent("old", 45 * DAY)
    cm.reaches["worker2"] = ["cms1"]
    played.after(active=CRASH).recover()
    played.pair.since = played.site.now
    cm.sleep(3 * DAY)
    clock.sleep(3 * DAY)
    done = played.recover()
    assert counts(done.pairs["cms"]) == [("cms2", 3, ["worker2"])]
    assert list_uncounted(done.pairs["cms"]) == (["old"], [])


def test_a_host_that_has_reported_to_this_server_for_days_does_not_name_another(played, cm, clock):
    played.after(active=CRASH).recover()
    cm.sleep(9 * DAY)
    clock.sleep(9 * DAY)
    cm.fall_silent("worker2", 2 * DAY)
    done = played.recover()
    assert list_uncounted(done.pairs["cms"]) == (["worker2"], [])
    assert "server_host" not in line_of(done)


def test_hosts_that_all_fell_silent_days_ago_are_missed(played, cm, clock):
    played.after(active=CRASH).recover()
    cm.sleep(9 * DAY)
    clock.sleep(9 * DAY)
    for host in list(cm.reaches):
        cm.fall_silent(host, 2 * DAY)
    assert "the balancer, a firewall" in line_of(played.recover())


@pytest.mark.parametrize("back_at_once", [[], ["worker1"]])
def test_after_days_without_a_server_the_hosts_are_awaited(played, cm, back_at_once):
    cm.heard.update({host: cm.heard[host] - 3 * DAY for host in cm.heard.keys() - back_at_once})
    cm.fall_silent("old", 45 * DAY)
    cm.reaches["worker2"] = []
    done = played.after(both=CRASH).recover()
    assert counts(done.pairs["cms"]) == [(cm.where(), 3, ["worker2"])]
    assert list_uncounted(done.pairs["cms"]) == (["old"], [])


def test_the_hosts_of_the_pair_tell_how_long_the_outage_was(played, cm, monkeypatch):
    """All other Hadoop hosts have reported again when cmha first asks."""
    served = facts_of._served
    long_ago = {"last": facts_of.EPOCH - 5 * HOUR}
    monkeypatch.setattr(facts_of, "_served", lambda *given: {**served(*given), **long_ago})
    cm.fall_silent("worker2", 5 * HOUR)
    cm.fall_silent("old", 9 * HOUR)
    done = played.after(both=CRASH).recover()
    assert counts(done.pairs["cms"]) == [(cm.where(), 3, ["worker2"])]


def test_a_silent_host_that_comes_back_is_counted(played, cm):
    cm.heard["worker2"] -= 45 * DAY
    cm.fall_silent("old", 40 * DAY)
    done = played.after(both=CRASH).recover()
    assert counts(done.pairs["cms"]) == [(cm.where(), 3, [])]


def test_a_good_pair_gets_no_line_for_maintenance(played, cm):
    cm.more["worker2"] = {"maintenanceOwners": ["CLUSTER"]}
    assert counts(played.after().recover().pairs["cms"]) == []
