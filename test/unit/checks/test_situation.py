"""How a report of status becomes the facts that the rules of recover read."""

import pytest
import situations
from masters import PAIR

from _cmha.checks import last_served, situation
from _cmha.checks.service_state import Phase, ServiceState
from _cmha.checks.situation import Known
from _cmha.util.findings import ERROR, WARNING, Finding

SERVER = "cloudera-manager-server"
OLD, NEW = {SERVER: "7.4.4"}, {SERVER: "7.13.1"}
AGENTS = {**PAIR, "role": "agent"}
SERVICE = {"resource": "cm", "nodes": [], "seen": [], "since": None}
REPORT = {
    **{
        key: {}
        for key in (
            "silent",
            "hosts",
            "hangs",
            "pacemaker",
            "unable",
            "survival",
            "fitness",
            "device",
        )
    },
    **{key: [] for key in ("findings", "failures", "leftovers")},
    "maintenance": "off",
    "paused": None,
    "quorum": True,
    "nodes": {"cms1": "online", "cms2": "online"},
    "served": dict.fromkeys(("cms1", "cms2"), last_served.of_host(None)),
    "fencing": {"on": False, "unclean": [], "to_be_ended": [], "last": {}, "devices": []},
}


def read(pair=PAIR, known=None, service=(), **parts):
    report = {**REPORT, **parts, "service": {**SERVICE, **dict(service)}}
    return situation.read("east", pair, report, known or Known())


def of_both(fact, **parts):
    return [getattr(each, fact) for each in read(**parts).nodes]


def finding(code, severity=ERROR, **more):
    return Finding(code, severity, code, host="h1", **more)


def unfit(code, **more):
    return {"h1": {"fit": False, "findings": [finding(code, **more)]}}


def leftover(name, resource="cm"):
    return [{"id": name, "resource": resource, "node": "cms1"}]


def forecast(takes_over, *codes):
    return {"cms2": {"takes_over": takes_over, "why": [finding(each) for each in codes]}}


LISTED = {"nodes": ["cms1"]}


@pytest.mark.parametrize(
    ("fact", "parts", "holds"),
    [
        ("runs_service", {"service": {"seen": ["cms1"]}}, True),
        (
            "runs_service",
            {"service": {"state": ServiceState(Phase.SERVES, running=("cms1",)).to_json()}},
            True,
        ),
        ("runs_service", {"service": LISTED, "silent": {"h1": finding("host-down")}}, False),
        ("runs_service", {"silent": {"h1": finding("minion-silent")}}, False),
        ("may_be_off", {"silent": {"h1": finding("host-down")}}, True),
        ("may_stick", {"silent": {"h1": finding("minion-silent")}}, True),
        ("may_stick", {"fitness": unfit("mount-hangs")}, True),
        ("is_listed_active", {"service": LISTED}, True),
        ("is_listed_active", {"findings": [finding("service-in-transition")]}, True),
        ("is_hindered", {"unable": {"h1": [finding("service-cannot-start")]}}, True),
        ("carries_master", {"known": Known(master_host="h1")}, True),
        ("failures", {"failures": [{"node": "cms1", "resource": "cm", "task": "start"}]}, True),
        ("faults", {"hosts": {"h1": {"cannot_start": True}}}, True),
        ("faults", {"fitness": unfit("jdbc-driver-missing")}, True),
        ("choice", {"leftovers": leftover("cli-ban-cm-on-cms1")}, True),
        ("choice", {"leftovers": leftover("cli-ban-ip-on-cms1", "ip")}, False),
        ("choice", {"leftovers": leftover("cli-prefer-cm")}, False),
        ("would_take_over", {"survival": forecast("cms1")}, True),
        ("would_take_over", {"survival": forecast(None, "cannot-fence")}, True),
        (
            "would_take_over",
            {"survival": forecast(None, "cannot-fence", "failover-blocked")},
            False,
        ),
    ],
)
def test_a_fact_is_read_for_its_node_alone(fact, parts, holds):
    assert [bool(each) for each in of_both(fact, **parts)] == [holds, False]


@pytest.mark.parametrize(("phase", "node"), [(Phase.STOPPED_BY_HAND, "cms1"), (Phase.SERVES, None)])
def test_only_a_stop_by_hand_names_the_node_on_which_it_holds(phase, node):
    state = ServiceState(phase, nodes=("cms1",)).to_json()
    assert read(service={"state": state}).service.stopped_by_hand_on == node


def test_only_a_directory_in_use_counts_as_unmounted():
    hosts = {"h1": {"unmounted": {"/used": True, "/unused": True}}}
    fitness = unfit("directory-not-mounted", subject="/used")
    assert of_both("unmounted", hosts=hosts, fitness=fitness) == [{"/used": True}, {}]


CHANGED = {
    "served": {
        **REPORT["served"],
        "cms1": {"state": "served", "changed": {"packages": [f"{SERVER} 7.4.4 -> 7.13.1"]}},
    }
}


@pytest.mark.parametrize(
    ("own", "other", "last", "parts", "suits"),
    [
        (NEW, OLD, OLD, {}, False),
        (NEW, OLD, {}, {}, False),
        (NEW, OLD, NEW, CHANGED, True),
        (NEW, NEW, OLD, {}, True),
        (NEW, {}, {}, {}, True),
        (NEW, {}, {}, CHANGED, False),
        ({}, {}, {}, CHANGED, True),
        (NEW, OLD, OLD, {"pair": AGENTS}, True),
        (NEW, OLD, OLD, {"pair": {**PAIR, "skipped": ["packages"]}}, True),
        (NEW, OLD, OLD, {"service": {"seen": ["cms1"]}}, True),
    ],
)
def test_a_server_is_compared_with_the_one_that_served_last(own, other, last, parts, suits):
    hosts = {"h1": {"cloudera": own}, "h2": {"cloudera": other}}
    assert of_both("suits_database", hosts=hosts, known=Known(packages=last), **parts)[0] is suits


def test_a_warning_is_no_error():
    seen = read(findings=[finding("no-dc"), finding("pillar-drift", WARNING)])
    assert (seen.codes, seen.errors) == ({"no-dc", "pillar-drift"}, {"no-dc"})


@pytest.mark.parametrize(("state", "is_stopped"), [("STOPPED", True), ("STARTED", False)])
def test_a_missing_role_is_stopped_if_the_api_says_so(state, is_stopped):
    declared = [
        {"type": "EVENTSERVER", "state": "STARTED"},
        {"type": "HOSTMONITOR", "state": state},
    ]
    service = {"roles": {"cms1": ["EVENTSERVER"]}, "api": {"roles": declared}}
    assert read(AGENTS, service=service).service.has_stopped_roles is is_stopped


@pytest.mark.parametrize(
    ("pair", "roles", "lacks"),
    [
        (AGENTS, [], True),
        (AGENTS, ["EVENTSERVER"], False),
        ({**AGENTS, "skipped": ["roles"]}, [], False),
    ],
)
def test_an_agent_lacks_roles_if_it_should_have_some_and_has_none(pair, roles, lacks):
    seen = read(pair, service={"seen": ["cms1"], "roles": {"cms1": roles}})
    assert (seen.service.lacks_roles, seen.is_whole) == (lacks, not lacks)


@pytest.mark.parametrize(
    ("first", "more", "is_served"),
    [
        (situations.ACTIVE, {"errors": ["no-dc"]}, True),
        (situations.ACTIVE, {"errors": ["service-not-answering"]}, False),
        (situations.SILENT, {}, False),
        (situations.SILENT, {"known": {"is_reached": True}}, True),
    ],
)
def test_clients_count_as_served_only_on_evidence(first, more, is_served):
    assert situations.pair(first, situations.STOPPED, **more).is_served is is_served


def test_members_the_active_node_and_peers_are_told_apart():
    seen = situations.pair(situations.STOPPED, situations.ACTIVE)
    first, second = seen.nodes
    assert (seen.members, seen.active, seen.peer_of(first)) == ([second], second, second)
