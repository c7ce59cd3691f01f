"""Each command on a whole site whose standby's firewall keeps clients out: the exit code tells the truth, and
clients are served afterwards wherever there is a way back. The tests of a pair tell one story."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
import whole_site
from day_two import acted, active_node, at_rest, peer, status
from guide import wait_for
from whole_site import SERVICES, is_served

pytestmark = pytest.mark.lab

PORTS = {"cms": "7180,7182", "mgmt": "9000,7184,9995"}
# The balancer's check passes without it
ONE_PORT = {"cms": "7182", "mgmt": "9995"}
UNSERVED = (1, ["client-address-not-served"])
DONE = (0, [])
STICKINESS = 100
# For the agent, test_actions_clients.py has these
of_the_server = pytest.mark.parametrize("pair", ["cms"], indirect=True, scope="module")


@pytest.fixture(scope="module")
def lab(ready, pair):
    with whole_site.with_fencing(pair) as lab:
        yield lab


@pytest.fixture(scope="module", params=PORTS)
def pair(request):
    return request.param


@pytest.fixture
def here(lab, pair):
    """The active host. Its peer drops what clients send."""
    whole_site.wait_until_whole(lab)
    here = active_node(lab, pair)
    with dropping(lab, peer(here), PORTS[pair]):
        yield here


@contextmanager
def dropping(lab, host, ports):
    rule = f"INPUT ! -i lo -p tcp -m multiport --dports {ports} -j DROP".split()
    lab.on(host, "iptables", "-I", *rule)
    try:
        yield
    finally:
        lab.on(host, "iptables", "-D", *rule)


@contextmanager
def preferring(lab, pair, node, score):
    constraint = f'<rsc_location id="mine" rsc="{SERVICES[pair]}" node="{node}" score="{score}"/>'
    lab.on(peer(node), "cibadmin", "--create", "--scope", "constraints", "--xml-text", constraint)
    try:
        yield
    finally:
        lab.on(peer(node), "cibadmin", "--delete", "--xml-text", '<rsc_location id="mine"/>')


def assert_served_by(lab, pair, node):
    assert (active_node(lab, pair), is_served(lab, pair)) == (node, True)


def test_a_host_that_would_leave_stays(lab, pair, here):
    assert acted(lab, "leave", here)[:2] == UNSERVED
    assert_served_by(lab, pair, here)
    code, report = status(lab, pair)
    assert (code, set(report["nodes"].values())) == (1, {"online"})
    assert [(each["code"], each["host"]) for each in report["findings"]] == [
        ("start-failed", peer(here))
    ]
    assert [each["code"] for each in report["fitness"][peer(here)]["findings"]] == ["port-filtered"]
    entries = lab.runner("cmha.history", f"pair={pair}")[1]["entries"]
    (entry,) = (each for each in entries if each["kind"] == "leave")
    assert (entry["ok"], entry["away_seconds"] > whole_site.LAG_SECONDS) == (False, True)


@of_the_server
def test_a_forced_failover_comes_back(lab, pair, here):
    code, codes, data = acted(lab, "failover", pair, "force=True")
    assert (code, codes) == UNSERVED
    assert f"check the firewall of {peer(here)}" in data["error"]
    assert "balancer" not in data["error"]
    assert [(move["to"], move["clients"]["answers"]) for move in data["moves"]] == [
        (peer(here), False),
        (here, True),
    ]
    assert_served_by(lab, pair, here)


def test_one_port_that_is_dropped_is_enough(lab, pair):
    here = active_node(lab, pair)
    with dropping(lab, peer(here), ONE_PORT[pair]):
        code, codes, data = acted(lab, "failover", pair)
    assert ((code, codes), f"port {ONE_PORT[pair]} of " in data["error"]) == (UNSERVED, True)
    assert_served_by(lab, pair, here)


@of_the_server
def test_a_restart_needs_no_standby(lab, pair, here):
    assert acted(lab, "restart", pair)[:2] == DONE
    assert_served_by(lab, pair, here)


@of_the_server
def test_a_resume_starts_it_where_it_was_though_the_standby_is_mildly_preferred(lab, pair, here):
    with preferring(lab, pair, peer(here), STICKINESS // 2):
        assert acted(lab, "pause", pair, "stop=True")[:2] == DONE
        assert not is_served(lab, pair)
        assert acted(lab, "resume", pair)[:2] == DONE
    assert_served_by(lab, pair, here)


@of_the_server
def test_a_resume_that_starts_it_on_the_standby_brings_it_back(lab, pair, here):
    """The constraint goes once the server runs there, since it would also undo the move back."""
    assert acted(lab, "pause", pair, "stop=True")[:2] == DONE
    with ThreadPoolExecutor() as pool:
        with preferring(lab, pair, peer(here), STICKINESS * 2):
            resumed = pool.submit(acted, lab, "resume", pair)
            wait_for(lab, peer(here), f"systemctl is-active --quiet {SERVICES[pair]}")
        assert resumed.result()[:2] == UNSERVED
    assert_served_by(lab, pair, here)


@of_the_server
def test_a_rejoin_that_draws_it_to_the_standby_is_taken_back(lab, pair, here):
    assert acted(lab, "leave", peer(here))[:2] == DONE
    with preferring(lab, pair, peer(here), "INFINITY"):
        assert acted(lab, "rejoin", peer(here))[:2] == UNSERVED
        assert_served_by(lab, pair, here)
    assert acted(lab, "rejoin", peer(here))[:2] == DONE
    assert_served_by(lab, pair, here)


@of_the_server
def test_a_fencing_has_no_way_back_until_its_host_has_rejoined(lab, pair, here):
    assert acted(lab, "fence", here)[:2] == UNSERVED
    assert not is_served(lab, pair)
    lab.run("boot", here)
    assert acted(lab, "rejoin", here)[:2] == UNSERVED
    at_rest(lab, here)
    assert acted(lab, "failover", pair)[:2] == DONE
    assert_served_by(lab, pair, here)
