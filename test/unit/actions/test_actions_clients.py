"""Status and failover at the address that clients use."""

import threading

import pytest
from masters import PAIR
from pair_at_master import fails

from _cmha.actions import clean as cmha_clean
from _cmha.actions import clients, recording
from _cmha.actions import failover as cmha_failover
from _cmha.actions import fence as cmha_fence
from _cmha.actions import leave as cmha_leave
from _cmha.actions import pause as cmha_pause
from _cmha.actions import rejoin as cmha_rejoin
from _cmha.actions import restart as cmha_restart
from _cmha.cloudera.client_check import Address

AT = {"host": "cm.example.com", "port": 7180, "role": "server", "agent_port": 7182}
BEHIND = {**PAIR, "clients": AT}
REFUSED = "connection refused"
UNSERVED = "client-address-not-served"


@pytest.fixture
def balancer(pair, master, clock, monkeypatch):
    """By who asks, a function that says what it meets; ``all`` for the others."""
    meets = {"all": lambda: None}

    def met(asker):
        return meets.get(asker, meets["all"])()

    monkeypatch.setattr(clients.client_check, "fault", lambda *_, **__: met("master"))
    monkeypatch.setattr(clients, "time", clock)
    monkeypatch.setattr(clients.status_service, "time", clock)
    monkeypatch.setattr(clients, "Master", master)
    pair.answers["cmha_clients.ask"] = lambda asker, **_: {"fault": met(asker)}
    return meets


def status(pair=BEHIND):
    (report,), _ = clients.seen({}, [("east", pair)])
    return report


def started_ago(pair, seconds):
    """The tests' clock begins at 0, which Pacemaker's times never are."""
    clients.time.sleep(10_000)
    since = {"cms1": 10_000 - seconds}
    pair.answers["cmha_host.health"] = lambda *asked: {**pair.health(*asked), "since": since}


def test_usually_it_costs_no_job(balancer, master):
    report = status()
    assert report["health"] == "good"
    assert report["clients"] == {
        "address": "cm.example.com:7180",
        "answers": True,
        "faults": {"the master": None},
    }
    assert [each[0] for each in master.asked] == ["cmha_host.health"]


def test_without_an_address_nothing_is_asked(balancer):
    balancer["all"] = pytest.fail
    assert "clients" not in status(PAIR)


def test_a_pair_that_nobody_reaches_is_bad(balancer, pair, clock):
    balancer.update(all=lambda: REFUSED, h1=lambda: "no connection")
    started_ago(pair, 5000)
    report = status()
    assert (report["health"], report["clients"]["answers"]) == ("bad", False)
    assert report["problems"] == [
        "clients that connect to cm.example.com:7180 can't reach cm on cms1: connection refused (from the "
        "master and h2), no connection (from h1); check that the firewall of cms1 accepts client "
        "connections, and that the load balancer or floating IP forwards to that host; see docs/recipes.md"
    ]
    assert clock.monotonic() == 10_000, "long after a start, no balancer lags"


def test_a_firewall_keeps_out_the_master_and_the_active_host(balancer):
    balancer.update(all=lambda: "no connection", h2=lambda: None)
    assert status()["health"] == "good"


@pytest.mark.parametrize("answer", [None, fails("'cmha_clients.ask' is not available")])
def test_hosts_that_cannot_ask_do_not_count(balancer, pair, answer):
    balancer["all"] = lambda: REFUSED
    pair.answers["cmha_clients.ask"] = answer
    report = status()
    assert (report["health"], report["clients"]["faults"]) == ("bad", {"the master": REFUSED})


def test_one_lost_connection_is_no_fault(balancer, pair):
    faults = [REFUSED]
    balancer["master"] = lambda: faults.pop() if faults else None
    pair.answers["cmha_clients.ask"] = None
    started_ago(pair, 5000)
    assert status()["health"] == "good"


@pytest.mark.parametrize(
    ("lag", "timeouts", "health"),
    [(25, {}, "good"), (40, {}, "bad"), (40, {"clients": 60}, "good")],
)
def test_status_waits_for_a_balancer_after_a_start(balancer, pair, lag, timeouts, health):
    started_ago(pair, 3)
    balancer["all"] = lambda: REFUSED if clients.time.monotonic() < 10_000 + lag else None
    assert status({**BEHIND, "timeouts": {**PAIR["timeouts"], **timeouts}})["health"] == health


def test_the_balancer_is_not_blamed_for_a_service_that_is_down(balancer, pair):
    balancer["all"] = lambda: REFUSED
    pair.services["h1"] = "stopped"
    report = status()
    assert [each.code for each in report["findings"]] == ["service-dead"]
    assert report["clients"]["answers"] is None


def test_a_failover_waits_for_the_balancer(balancer, pair, clock):
    balancer["all"] = lambda: REFUSED if pair.where == ["cms2"] and clock.monotonic() < 20 else None
    done = cmha_failover.failover({}, "east", BEHIND)
    assert done["error"] is None
    (move,) = done["moves"]
    assert (move["clients"]["address"], move["clients"]["answers"]) == ("cm.example.com:7180", True)
    assert 20 <= clock.monotonic() < 21


@pytest.fixture
def cut_off(balancer, pair):
    """Clients reach the service on cms1 only."""
    balancer["all"] = lambda: None if pair.where == ["cms1"] else REFUSED
    return balancer


@pytest.mark.parametrize("drill", [False, True])
@pytest.mark.parametrize("witness", ["master", "h2"])
def test_a_move_comes_back_from_where_clients_do_not_follow(cut_off, pair, drill, witness):
    cut_off.update({witness: cut_off["all"], "all": lambda: "no connection"})
    done = cmha_failover.failover({}, "east", BEHIND, drill=drill, force=True)
    assert [move["clients"]["answers"] for move in done["moves"]] == [False, True]
    assert pair.where == ["cms1"]
    assert done["error"].startswith(
        "clients that connect to cm.example.com:7180 can't reach cm on cms2: "
    )
    assert done["error"].endswith(
        "If the load balancer needs more than 30 s, raise timeouts:clients. cm runs on cms1 again, and "
        "clients reach it"
    )


@pytest.mark.parametrize(
    ("active", "standby", "is_firewall"),
    [("no answer", REFUSED, True), (REFUSED, REFUSED, True), ("no answer", "no answer", False)],
)
def test_status_tells_a_firewall_from_the_balancer(balancer, pair, active, standby, is_firewall):
    balancer["all"] = lambda: "HTTP status 503"
    pair.closed = {("192.0.2.11", 7180): active, ("192.0.2.12", 7180): standby}
    (line,) = status()["problems"]
    assert ("port 7180 of cms1" in line, "balancer" in line) == (is_firewall, not is_firewall)


def test_a_move_does_not_blame_the_balancer_for_a_firewall(cut_off, pair):
    pair.closed = {("192.0.2.12", port): "no answer" for port in (7180, 7182, 7183)}
    error = cmha_failover.failover({}, "east", BEHIND)["error"]
    assert "ports 7180, 7182 of cms2 can't be reached directly either: check the firewall" in error
    assert "balancer" not in error


def test_a_host_that_is_served_makes_up_for_no_master_that_was(cut_off, pair):
    """The standby's firewall lets only its peer in."""
    cut_off["h1"] = lambda: None
    assert cmha_failover.failover({}, "east", BEHIND)["error"]
    assert pair.where == ["cms1"]


def test_a_move_stays_where_the_old_host_served_nobody_either(balancer, pair):
    balancer["all"] = lambda: REFUSED
    done = cmha_failover.failover({}, "east", BEHIND)
    assert ([each.code for each in done["findings"]], pair.where) == ([UNSERVED], ["cms2"])


def test_a_move_is_the_cure_of_a_host_that_clients_do_not_reach(balancer, pair):
    balancer["all"] = lambda: None if pair.where == ["cms2"] else REFUSED
    assert (cmha_leave.leave({}, "east", BEHIND, "h1", True)["error"], pair.running) == (
        None,
        {"h2"},
    )


def test_a_way_back_that_fails_is_told(cut_off, pair):
    pair.answers["cmha_move.move"] = lambda host, *words, **named: (
        pair.move if host == "h2" else fails("h1 is full")
    )(host, *words, **named)
    error = cmha_failover.failover({}, "east", BEHIND)["error"]
    assert error.endswith("The move back to cms1 also failed: h1 is full")


def test_a_host_stays_in_whose_clients_do_not_follow(cut_off, pair, monkeypatch):
    noted = []
    monkeypatch.setattr(recording, "note_move", lambda *move: noted.append(move))
    done = cmha_leave.leave({}, "east", BEHIND, "h1", confirm=True)
    assert done["error"].startswith(
        "h1 stays in its cluster: clients that connect to cm.example.com:7180 can't"
    )
    assert (pair.where, pair.running, done["next"]) == (["cms1"], {"h1", "h2"}, None)
    ((source, target, away),) = noted
    assert (source, target, away >= 30) == ("cms1", "cms2", True)


def test_the_standby_stays_in_while_clients_may_need_it(balancer, pair):
    balancer["all"] = lambda: REFUSED
    assert "force=True" in cmha_leave.leave({}, "east", BEHIND, "h2", confirm=True)["error"]
    assert pair.running == {"h1", "h2"}
    error = cmha_leave.leave({}, "east", BEHIND, "h2", confirm=True, force=True)["error"]
    assert error.startswith("h2 has left its cluster, but clients that connect to ")


def test_a_pair_is_not_taken_apart_where_clients_do_not_follow(cut_off, pair, actions):
    assert cmha_clean.clean({}, "east", BEHIND, "cms2", confirm=True)["error"]
    assert actions == ["cmha_move.move h2", "cmha_move.move h1", "cmha_served.note_failure h2"]


@pytest.mark.parametrize(
    ("role", "closed", "where"),
    [
        ("server", {("192.0.2.12", 7182): "no answer"}, "cms1"),
        ("server", {("192.0.2.12", 7182): REFUSED}, "cms1"),
        ("agent", {("192.0.2.12", 9995): "no route to host"}, "cms1"),
        # a role that still starts; a port that the old host had closed too; a host that keeps the master out
        ("agent", {("192.0.2.12", 9995): REFUSED}, "cms2"),
        ("server", {(f"192.0.2.1{host}", 7182): "no answer" for host in "12"}, "cms2"),
        ("server", {("192.0.2.12", port): "no answer" for port in (7180, 7182, 7183)}, "cms2"),
    ],
)
def test_a_port_behind_the_balancer(balancer, pair, role, closed, where):
    pair.closed = closed
    done = cmha_failover.failover({}, "east", {**PAIR, "clients": {**AT, "role": role}})
    assert (pair.where, bool(done["error"])) == ([where], where == "cms1")


def test_a_rejoin_that_draws_the_service_from_its_clients_is_taken_back(cut_off, pair):
    def moves_to(host, *_, **__):
        pair.move(
            host, "cm", f"cms{host[1]}", ["192.0.2.11", "192.0.2.12"], 7180, 6, service="cm-service"
        )

    def leaves(host):
        pair.stop(host)
        moves_to("h1")

    pair.running, pair.then = {"h1"}, ["cms2"]
    pair.answers.update({"cmha.start": moves_to, "cmha_corosync.leave": leaves})
    done = cmha_rejoin.rejoin({}, "east", BEHIND, "h2", confirm=True)
    assert done["error"].endswith("cm runs on cms1 again, and clients reach it")
    assert (pair.where, done["done"][-1]) == (["cms1"], "h2 is out of its cluster again")


def test_a_resume_that_starts_it_away_from_its_clients_moves_it_back(cut_off, pair):
    def end(host, *_):
        pair.maintenance = {"on": False, "ours": False}
        pair.where, pair.services = ["cms2"], {"h1": "stopped", "h2": "running"}

    pair.maintenance, pair.services["h1"] = {"on": True, "ours": False}, "stopped"
    pair.answers.update({"cmha_pause.end": end, "crm.plan": {"effects": []}})
    done = cmha_pause.resume({}, "east", BEHIND, force=False, confirm=True)
    assert done["error"].startswith("the pause has ended, but clients that connect to ")
    assert pair.where == ["cms1"]


def test_a_restart_after_which_clients_are_not_served(balancer, pair):
    pair.answers["cmha_restart.effects"] = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    pair.answers["cmha_restart.restart"] = lambda *_: balancer.update(all=lambda: REFUSED)
    done = cmha_restart.restart({}, "east", BEHIND, confirm=True)
    assert [each.code for each in done["findings"]] == [UNSERVED]


def test_a_drill_by_fencing_waits_for_the_start_too(balancer, pair, clock):
    balancer["all"] = lambda: REFUSED if pair.where == ["cms2"] and clock.monotonic() < 35 else None
    pair.answers["cmha.verify"] = lambda host, **_: clock.sleep(6)
    done = cmha_fence.drill({}, "east", BEHIND)
    assert (done["error"], done["clients"]["answers"]) == (None, True)
    assert done["done"][-1].startswith("cm answers at cm.example.com:7180")


@pytest.mark.parametrize("drill", [False, True])
def test_a_fencing_that_clients_do_not_follow(cut_off, pair, drill):
    done = (
        cmha_fence.drill({}, "east", BEHIND)
        if drill
        else cmha_fence.fence({}, "east", BEHIND, "h1", True)
    )
    assert "can't reach cm on cms2: connection refused (from the master)" in done["error"]
    assert ("cmha.rejoin" in done["next"], done["clients"]["answers"]) == (True, False)


@pytest.mark.parametrize(
    ("command", "seconds"),
    [
        (lambda: cmha_fence.drill({}, "east", BEHIND), 8.2),
        (lambda: cmha_fence.fence({}, "east", BEHIND, "h1", confirm=True), 8.2),
        (lambda: cmha_fence.fence({}, "east", BEHIND, "h2", confirm=True), 0),
        (lambda: cmha_failover.failover({}, "east", BEHIND), 8.2),
    ],
    ids=["a drill by fencing", "a fencing", "a fencing of the standby", "a failover"],
)
def test_the_history_gets_the_outage_that_clients_had(
    balancer, monkeypatch, tmp_path, command, seconds
):
    monkeypatch.setattr(clients._Outage, "seconds", 8.2)
    with recording.of_action({"cachedir": str(tmp_path)}, ("east", "cms"), "x", "x") as entry:
        assert command()["error"] is None
    assert entry.away_seconds == seconds


def test_a_master_that_is_kept_out_measures_nothing(balancer):
    balancer["master"] = lambda: "no connection"
    done = cmha_failover.failover({}, "east", BEHIND)
    assert done["error"] is None
    assert done["moves"][0]["clients"] == {
        "address": "cm.example.com:7180",
        "answers": True,
        "away": None,
    }


@pytest.mark.parametrize(
    ("answers", "seconds"), [("+++", 0), ("++--+", 3), ("+-++-+", 4), ("+--", None), ("-++", None)]
)
def test_the_outage_is_from_the_last_answer_to_the_next(balancer, clock, answers, seconds):
    """One question a second."""
    left, ended = list(answers), threading.Event()

    def meets():
        clock.sleep(1)
        if len(left) == 2:
            ended.set()
        return None if left.pop(0) == "+" else REFUSED

    balancer["all"] = meets
    outage = clients._Outage(Address(**AT))
    outage.measure_until(ended)
    assert outage.seconds == seconds


@pytest.mark.parametrize("takes", [1.5, 15])
def test_a_slow_page_is_no_outage(balancer, clock, monkeypatch, takes):
    def fault(_address, seconds):
        clock.sleep(takes)
        return "no answer" if seconds and seconds < takes else None

    monkeypatch.setattr(clients.client_check, "fault", fault)
    outage, ended = clients._Outage(Address(**AT)), threading.Event()
    ended.set()
    outage.measure_until(ended)
    assert outage.seconds == 0
