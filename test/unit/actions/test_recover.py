"""What cmha.recover does to a pair, and what it never does."""

import pytest
from facts import NOTHING_WAITS
from masters import PAIR
from pair_at_master import FAILURE

from _cmha.actions import advice
from _cmha.actions import recover as module
from _cmha.master.client import HostError
from _cmha.reports import server_version
from _cmha.util.findings import ERROR, Finding

OUTLINE = {**PAIR, "nodes": [{**each, "addresses": [each["address"]]} for each in PAIR["nodes"]]}
SERVER = "cloudera-manager-server"


@pytest.fixture
def saved():
    return {"has_service": True, "fences": False}


@pytest.fixture
def recover(pair, master, tmp_path, saved):
    """The outcome, and what the hosts were made to do with their clusters."""

    def health(host, known):
        if host in pair.silent:
            raise HostError.of(pair.silent[host])
        return {**pair.health(host, known), "saved": saved}

    def start(host, *_, **__):
        pair.running.add(host)
        if not pair.where:
            pair.where, pair.services[host] = [f"cms{host[1]}"], "running"

    pair.answers.update(
        dict.fromkeys(("cmha_start.with_peer", "cmha_start.alone", "cmha.start"), start)
    )
    pair.answers["cmha_host.health"] = health
    pair.answers["cmha_host.pending"] = NOTHING_WAITS
    pair.answers["crm_resource.cleanup"] = lambda *_, **__: pair.failures.clear()

    def run(confirm=True, is_off=()):
        done = module.recover(
            {"cachedir": str(tmp_path)}, "east", [OUTLINE], confirm, is_off=is_off, use=[]
        )
        words = ("with_peer", "alone", "cmha.start", "cleanup", "move")
        return done["cms"], [each for each in master.actions if any(word in each for word in words)]

    return run


def stop_all(pair):
    pair.running, pair.where, pair.services["h1"] = set(), [], "stopped"


def lose_h1(pair):
    stop_all(pair)
    pair.silent["h1"] = Finding("host-silent", ERROR, "h1 doesn't answer", host="h1")
    pair.closed["192.0.2.11", 7180] = "no route to host"


def test_a_good_pair_is_left_alone(recover, actions):
    assert (recover()[0]["is_done"], actions) == (True, [])


def test_both_hosts_start_together_once_it_is_confirmed(recover, pair, actions):
    stop_all(pair)
    assert (recover(confirm=False)[0]["is_done"], actions) == (False, [])
    done, did = recover()
    assert (done["health"], did) == ("good", ["cmha_start.with_peer h1+h2"])


def test_silence_is_not_off(recover, pair):
    lose_h1(pair)
    done, did = recover()
    assert (done["needs_off"], did) == ("h1", [])
    done, did = recover(is_off=["cms1"])
    assert (done["is_done"], did) == (True, ["cmha_start.alone h2"])


def test_with_fencing_the_peer_is_not_declared_off(recover, pair, saved, master):
    lose_h1(pair)
    saved["fences"] = True
    recover()
    assert ("cmha_start.alone", "cms1", False, 5) in master.asked


@pytest.mark.parametrize("sign", ["minion", "port", "ping"])
def test_a_host_that_answers_in_any_way_is_not_off(recover, pair, sign):
    lose_h1(pair)
    {"minion": pair.silent, "port": pair.closed}.get(sign, {}).clear()
    pair.answers["cmha_start.sign_of_life"] = "it answers a ping" if sign == "ping" else None
    with pytest.raises(HostError, match="h1 may still be powered on"):
        recover(is_off=["h1"])
    assert pair.running == set()


def test_two_servers_are_left_to_a_person(recover, pair):
    pair.running, pair.services["h2"] = {"h1"}, "running"
    done, did = recover()
    assert (done["is_done"], did) == (False, [])


def test_a_node_in_standby_is_only_named(recover, pair):
    pair.unfit["cms2"] = {"standby": True}
    done, did = recover()
    assert (did, "crm_attribute -N cms2 -n standby -D" in done["left"][-1]) == ([], True)


@pytest.mark.parametrize(("task", "did"), [("monitor", ["crm_resource.cleanup h1"]), ("stop", [])])
def test_a_failed_stop_is_not_cleaned_up_while_the_service_is_there(recover, pair, task, did):
    pair.failures = [{**FAILURE, "node": "cms1", "task": task}]
    assert recover()[1] == did


def test_a_host_that_would_draw_the_service_to_itself_stays_out(recover, pair):
    pair.running, pair.then = {"h1"}, ["cms2"]
    done, did = recover()
    assert (did, "with an outage" in done["left"][-1]) == ([], True)


@pytest.mark.parametrize(("version", "starts"), [("7.4.4", 1), ("7.13.1", 0), ("7.1.4", 0)])
def test_only_the_server_of_the_database_starts(recover, pair, monkeypatch, version, starts):
    def seen(*arguments, usual=module.clients.seen):
        found = usual(*arguments)
        found[0][0]["hosts"]["h2"]["cloudera"] = {SERVER: version}
        return found

    lose_h1(pair)
    monkeypatch.setattr(module.clients, "seen", seen)
    monkeypatch.setattr(server_version, "load", lambda *_: {SERVER: "7.4.4"})
    assert len(recover(is_off=["h1"])[1]) == starts


@pytest.fixture
def unfenceable(recover, pair):
    """h1 has died with its BMC. Pacemaker shows no failure: it still tries, or a clock was wrong."""

    def health(host, known, usual=pair.answers["cmha_host.health"]):
        answer = usual(host, known)
        return {**answer, "cluster": {**answer["cluster"], "fencing": True}}

    def alone(host, peer, is_down, _):
        if is_down:
            pair.told_off(host, peer)

    lose_h1(pair)
    pair.running, pair.unfit = {"h2"}, {"cms1": {"unclean": True}}
    pair.answers.update({"cmha_host.health": health, "cmha_start.alone": alone})


def test_a_fencing_without_an_end_leads_to_a_persons_word(recover, unfenceable):
    assert recover(confirm=False)[0]["needs_off"] is None
    assert recover()[0]["needs_off"] == "h1"


def test_status_names_that_word_while_the_fencing_goes_on(unfenceable, tmp_path):
    opts = {"cachedir": str(tmp_path)}
    report = module.clients.seen(opts, [("east", OUTLINE)])[0][0]
    advice.advise(opts, "east", [(OUTLINE, report)])
    (said,) = (each.advice for each in report["findings"] if each.code == "node-unclean")
    assert said.endswith("cmha.recover site=east is_off=h1 confirm=True")


@pytest.mark.parametrize(
    ("standby", "step"),
    [({}, "move cm from cms1 to cms2"), ({"standby": True}, "restart cm on cms1")],
)
def test_status_keeps_the_signal_that_wakes_a_stopped_process(
    recover, pair, tmp_path, standby, step
):
    """A stopped process doesn't end when it is told to, so a move or a restart may wait for minutes."""

    def health(host, known, usual=pair.answers["cmha_host.health"]):
        frozen = {"answers": False, "frozen": "its process 7 is stopped", "frozen_pid": 7}
        return {**usual(host, known), **(frozen if host == "h1" else {})}

    pair.answers["cmha_host.health"] = health
    pair.unfit["cms2"] = standby
    assert recover(confirm=False)[0]["steps"] == [step]
    opts = {"cachedir": str(tmp_path)}
    report = module.clients.seen(opts, [("east", OUTLINE)])[0][0]
    advice.advise(opts, "east", [(OUTLINE, report)])
    (said,) = (each.advice for each in report["findings"] if each.code == "service-frozen")
    assert said.startswith("on cms1: kill -CONT 7; ")


def test_a_dead_standby_is_off_on_a_persons_word(recover, unfenceable, pair):
    pair.where, pair.services["h2"] = ["cms2"], "running"
    assert recover()[1] == []
    done, did = recover(is_off=["h1"])
    assert (done["is_done"], did, pair.unfit) == (True, ["cmha_start.alone h2"], {})


def test_pacemaker_looks_again_before_maintenance_mode_ends(recover, pair, actions):
    def leave(host):
        pair.maintenance = {"on": False, "ours": False}
        pair.where, pair.services[host] = ["cms2"], "running"

    stop_all(pair)
    pair.running, pair.maintenance = {"h2"}, {"on": True, "ours": True}
    pair.answers.update({"cmha_maintenance.ends": [], "cmha_maintenance.leave": leave})
    pair.answers["cmha_start.alone"] = None  # in maintenance mode, Pacemaker starts nothing
    recover()
    ending = [each for each in actions if each.startswith(("cmha_pause", "cmha_maintenance.leave"))]
    assert ending == ["cmha_pause.probe h2", "cmha_maintenance.leave h2"]


def test_a_fencing_that_maintenance_mode_holds_back_isnt_given_up(recover, unfenceable, pair):
    def leave(host):
        pair.maintenance = {"on": False, "ours": False}
        pair.told_off(host, "cms1")
        pair.where, pair.services[host] = ["cms2"], "running"

    pair.maintenance = {"on": True, "ours": True}
    pair.answers.update(
        {"cmha_pause.probe": None, "cmha_maintenance.ends": [], "cmha_maintenance.leave": leave}
    )
    done, _ = recover()
    assert (done["needs_off"], done["is_served"]) == (None, True)
