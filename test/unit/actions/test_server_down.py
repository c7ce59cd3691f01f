"""The Management Service needs its site's server, whatever a balancer's port says."""

import facts
import pytest
from masters import PAIR, FakeMaster
from pair_at_master import LEFTOVER, Pair, fails
from pillars import SITE
from sites_at_master import of
from test_pair import AGENT, SEEN, health_of

from _cmha.actions import failover, fence, leave, pause, rejoin, restart
from _cmha.actions import pair as pairs
from _cmha.checks import host_state, site_server
from _cmha.master.client import HostError

CMS = {
    **PAIR,
    "service": "server",
    "nodes": [{**node, "id": f"server-{node['id']}"} for node in PAIR["nodes"]],
}
MGMT = {**PAIR, "pair": "mgmt", "role": "agent"}
NOW = 1_800_000_000
PAUSED = {"maintenance": {"on": True, "ours": False}}
STOPPED = {"services": {"h1": "stopped", "h2": "stopped"}}
BANNED = {"where": [], **STOPPED, "unable": dict.fromkeys(("h1", "h2"), ("it is banned",))}
DOWN = "Server (cm) is down, and no role starts without it; run salt-run cmha.resume cms site=east"


@pytest.fixture
def server(pair, master):
    """The site's other pair. ``more`` is what the answer of its first host has beside."""
    server = Pair()
    server.more, server.roles = {}, None

    def health(host, known):
        if known["service"] != "server":
            running = ["A"] if pair.services[host] == "running" else []
            roles = {"running": running, "last_seen": {"A": 1}, "time": 1}
            return {**pair.health(host, known), "roles": roles}
        host = host.removeprefix("server-")
        if host in server.silent:
            raise HostError(server.silent[host], host_state.SILENT)
        said = server.health(host, {**known, "service": "cm-service"})
        return {**said, **(server.more if host == "h1" else {})}

    def move(*arguments, service, roles=None):
        return pair.move(*arguments, service=service)

    effects = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    pair.answers.update(
        {"cmha_host.health": health, "cmha_move.move": move, "cmha_restart.effects": effects}
    )
    return server


@pytest.fixture
def mgmt():
    return site_server.with_servers(MGMT, {"pairs": [CMS, MGMT]})


def judged(pair):
    (report,) = pairs.health({}, [("east", pair)])
    return report["health"], [each.code for each in report["findings"]]


@pytest.mark.parametrize(
    "state",
    [
        {**PAUSED, **STOPPED},
        {**PAUSED, **STOPPED, "running": {"h1"}, "silent": {"h2": "it is off"}},
        {**PAUSED, **STOPPED, "running": {"h2"}, "silent": {"h1": "it has died"}},
        {**STOPPED, "running": set()},
        STOPPED,
        BANNED,
        {"more": {"answers": False, "frozen": "its process 7 is stopped"}},
        {"more": {"answers": False, "since": {"cms1": 1}}},
    ],
)
def test_a_server_that_is_down(server, mgmt, state):
    vars(server).update(state)
    assert judged(mgmt) == ("poor", ["server-down"])


@pytest.mark.parametrize(
    "state",
    [
        {},
        PAUSED,
        {"running": set()},  # it runs outside its cluster
        {**STOPPED, "silent": {"h1": "silent", "h2": "silent"}},
        {**STOPPED, **PAUSED, "silent": {"h1": "only its minion is dead"}},
        {**STOPPED, "running": set(), "silent": {"h1": "silent"}},
        # on its way: after a crash, between stop and start, in a move, before its first answer
        {**STOPPED, "running": {"h2"}, "silent": {"h1": "it has crashed"}},
        {**STOPPED, "where": []},
        {**STOPPED, "leftovers": [LEFTOVER]},
        {"more": {"answers": False, "since": {"cms1": NOW - 5}}},
    ],
)
def test_a_server_that_is_not_known_to_be_down(server, mgmt, state, monkeypatch):
    monkeypatch.setattr("time.time", lambda: NOW)
    vars(server).update(state)
    assert judged(mgmt) == ("good", [])


@pytest.mark.parametrize(
    ("pair_", "others"), [(MGMT, []), ({**MGMT, "skipped": ["server"]}, [CMS]), (CMS, [CMS])]
)
def test_who_asks_no_server(pair_, others):
    assert site_server.with_servers(pair_, {"pairs": [*others, MGMT]}) == pair_


@pytest.fixture
def down(server):
    vars(server).update({**PAUSED, **STOPPED})
    return server


@pytest.mark.parametrize(
    "command",
    [
        lambda mgmt: failover.failover({}, "east", mgmt),
        lambda mgmt: leave.leave({}, "east", mgmt, "h1", confirm=True),
        lambda mgmt: fence.fence({}, "east", mgmt, "h1", confirm=True),
        lambda mgmt: restart.restart({}, "east", mgmt, confirm=True),
    ],
    ids=["failover", "leave", "fence", "restart"],
)
def test_nothing_stops_roles_that_could_not_come_back(down, mgmt, actions, command):
    error = command(mgmt)["error"]
    assert (DOWN in error, "preflight:skip: [server]" in error, actions) == (True, True, [])


def test_what_leaves_the_roles_alone_goes_ahead(down, mgmt, pair):
    assert leave.leave({}, "east", mgmt, "h2", confirm=True)["error"] is None
    assert rejoin.rejoin({}, "east", mgmt, "h2", confirm=True)["error"] is None
    pair.running, pair.answers["crm.plan"] = {"h1", "h2"}, {"effects": []}
    vars(pair).update(PAUSED)
    assert pause.resume({}, "east", mgmt, force=False, confirm=True)["error"] is None


def test_a_resume_that_would_start_the_agent_waits_for_no_role(down, mgmt, pair, master):
    vars(pair).update({**PAUSED, **STOPPED})
    pair.answers.update({"crm.plan": {"effects": []}, "cmha_roles.wait": fails("h1: no A")})
    assert DOWN in pause.resume({}, "east", mgmt, force=False, confirm=True)["error"]
    error = pause.resume({}, "east", mgmt, force=True, confirm=True)["error"]
    assert error.startswith(f"the pause has ended, but on h1: no A; Cloudera Manager {DOWN}")
    assert ("cmha_roles.wait", ["A"], 0) in master.asked


@pytest.mark.parametrize("only", [{}, {"pair": "mgmt"}])
def test_status_asks_the_servers_hosts(master_of, only):
    pillars = of(SITE)
    runner = master_of(pillars, **SEEN, **health_of(pillars, {"mgmt1": {AGENT}}))
    site = runner.status(**only)["sites"]["east"]
    assert list(site) == (["mgmt"] if only else ["cms", "mgmt"])
    assert [each["code"] for each in site["mgmt"]["findings"]] == ["server-down"]


def test_a_pair_that_can_not_be_judged_spoils_no_other(monkeypatch):
    healthy = Pair()

    def health(host, known):
        if known["service"] == "server":
            return {**facts.health({"dc": "cms1"}, since=None), "unable": 7}
        return healthy.health(host, known)

    monkeypatch.setattr(pairs, "Master", FakeMaster({"cmha_host.health": health}))
    west, east = pairs.health({}, [("west", CMS), ("east", PAIR)])
    assert (west["health"], east["health"]) == ("unknown", "good")
    assert {each.code for each in west["findings"]} == {"internal-error"}
