"""A pair as the rules of ``recovery.py`` read it: status's report, and what the master knows beside. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from _cmha.checks import (
    database_version,
    gate,
    move_constraints,
    roles,
    service_state,
    standby,
    status_fencing,
    status_service,
)
from _cmha.checks.service_state import Phase
from _cmha.pacemaker import crm_mon, feature_sets
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Pause

Outline = Mapping[str, Any]  # a pair, as cmha.sites lists it
Report = Mapping[str, Any]

# Errors beside which clients may be served
_SERVED_ANYWAY = frozenset(("no-dc", "no-quorum", "cluster-stopped", "service-outside-cluster"))
# Of a silent host that no cluster sees online
_MAY_BE_OFF = ("host-silent", "host-down")
# What corosync-qdevice-tool says then
_NO_DAEMON = "connect to QDevice socket"


@dataclass(frozen=True)
class Known:
    """
    What the hosts can't tell.

    left
        By node that a person has taken out of its cluster, a line on that.
    patching
        The node that an unfinished patch has out. It serves only if no other can.
    pause
        The one that was in force when a cluster last ran.
    packages
        Cloudera's, of the server that has served last.
    off, used
        The nodes of ``is_off=`` and ``use=``.
    signs_of_life
        By silent node, how it answers. Only ``cmha.recover`` asks.
    is_reached
        Clients are served, by a host whose minion is silent.
    held
        By node, why this run has found that it has to stay as it is.
    is_server_new
        The site's server has just come back, and the roles need it.
    is_server_away
        This run hasn't brought the site's server back.
    unmountable
        By node, why this run couldn't mount its directories.
    untried_at_first
        The nodes on which no start had failed, or was under way, before this run's first step.
    has_waited_in_vain
        This run has waited for the service, which hasn't come to serve.
    spared
        Why this run leaves a second service running.
    master_host
        The host of the pair on which salt-master, and so this command, runs.
    is_site_paused
        This pair is paused, and so is another one of its site.
    """

    left: Mapping[str, str] = field(default_factory=dict)
    patching: str | None = None
    pause: Pause | None = None
    packages: Mapping[str, str] = field(default_factory=dict)
    off: Collection[str] = ()
    used: Collection[str] = ()
    signs_of_life: Mapping[str, str] = field(default_factory=dict)
    is_reached: bool = False
    held: Mapping[str, str] = field(default_factory=dict)
    is_server_new: bool = False
    is_server_away: bool = False
    unmountable: Mapping[str, str] = field(default_factory=dict)
    has_tried_fencing: bool = False
    untried_at_first: Collection[str] = ()
    has_waited_in_vain: bool = False
    master_host: str | None = None
    spared: str | None = None
    is_site_paused: bool = False


@dataclass(frozen=True)
class Failure:
    resource: str
    task: str
    is_of_fence_device: bool


@dataclass(frozen=True)
class SavedCib:
    """What a stopped cluster would start with."""

    has_service: bool = False
    fences: bool = False
    is_paused: bool = False


@dataclass(frozen=True)
class Node(gate.Node):
    """
    state
        As in status.
    is_silent, may_be_off
        Its minion is silent; and no cluster sees it online either.
    is_listed_active
        Pacemaker believes that the service is there, or is starting or stopping it there.
    has_remains
        The service runs there, or a part of it.
    is_unclean, must_be_ended
        Pacemaker waits until it is fenced; and does so for a stop that has failed, while it is online.
    lacks_vote
        It asks the quorum device, which doesn't vote for it.
    has_served
        Since the service last came there. Only a host with deaths tells.
    would_take_over
        Pacemaker would start the service there once it has stopped on the peer.
    is_hindered
        Pacemaker or the service's agent names a reason why the service doesn't start there.
    unmounted
        By each point in use that fstab names, and that isn't mounted: whether its mount has failed at boot.
    roles
        Those of the Management Service that run there.
    """

    host: str = ""
    state: str = "silent"
    is_silent: bool = False
    may_be_off: bool = False
    is_listed_active: bool = False
    runs_service: bool = False
    has_remains: bool = False
    is_unclean: bool = False
    must_be_ended: bool = False
    is_being_fenced: bool = False
    is_too_old: bool = False
    has_crash_loop: bool = False
    would_take_over: bool = False
    is_hindered: bool = False
    saved: SavedCib = SavedCib()
    failures: tuple[Failure, ...] = ()
    unmounted: Mapping[str, bool] = field(default_factory=dict)
    has_served: bool = False
    roles: frozenset[str] = frozenset()
    lacks_vote: bool = False

    @property
    def is_member(self) -> bool:
        return bool(crm_mon.is_in(self.state))

    @property
    def is_stopped(self) -> bool:
        """The host answers, and its cluster doesn't run."""
        return self.state == "stopped"


@dataclass(frozen=True)
class Service:
    """
    is_missing
        A cluster runs, and has no such resource.
    is_starting
        Its host says that the process has never served, and still has time.
    is_young
        It may not answer yet: by that word, or else by the time of Pacemaker's start.
    has_error_page
        The server answers, with an error.
    is_shut_in
        The active host keeps clients out of ports that its peer doesn't shut.
    has_stopped_roles
        Cloudera Manager says that somebody has stopped each role that doesn't run.
    is_hindered
        Pacemaker or the service's agent names a reason why it starts nowhere.
    lacks_roles
        The agent runs, and none of the roles that it should have.
    is_tried_again
        By healing, after each start that fails.
    stopped_by_hand_on
        The node on which such a stop holds.
    unchecked
        See ``ServiceState``.
    """

    resource: str
    is_missing: bool = False
    is_starting: bool = False
    is_young: bool = False
    has_error_page: bool = False
    is_shut_in: bool = False
    has_stopped_roles: bool = False
    is_hindered: bool = False
    lacks_roles: bool = False
    is_tried_again: bool = False
    is_agent: bool = False
    is_unmanaged: bool = False
    stopped_by_hand_on: str | None = None
    unchecked: tuple[str, ...] = ()


@dataclass(frozen=True)
class Situation:
    """``codes`` are those of all findings of status; ``errors``, of the findings that make the pair bad."""

    site: str
    pair: str
    nodes: tuple[Node, ...]
    service: Service
    known: Known
    codes: frozenset[str] = frozenset()
    errors: frozenset[str] = frozenset()
    maintenance: str = "off"
    paused: Pause | None = None
    has_fencing: bool = False
    lacks_quorum: bool = False
    has_hanging_daemon: bool = False
    are_versions_apart: bool = False
    own_constraint: str | None = None  # the id of the one that a move of cmha's has left

    @property
    def members(self) -> list[Node]:
        return [each for each in self.nodes if each.is_member]

    @property
    def active(self) -> Node | None:
        return next((each for each in self.nodes if each.runs_service), None)

    @property
    def is_whole(self) -> bool:
        """The service is known to run once, and to work."""
        has_no_error = self.errors <= _SERVED_ANYWAY and not self.service.lacks_roles
        return self.active is not None and has_no_error

    @property
    def is_served(self) -> bool:
        return self.is_whole or self.known.is_reached

    def has_failed_start(self, node: Node) -> bool:
        failed = [(each.resource, each.task) for each in node.failures]
        return (self.service.resource, "start") in failed

    def peer_of(self, node: Node) -> Node:
        return next(each for each in self.nodes if each.name != node.name)


def read(site: str, pair: Outline, report: Report, known: Known) -> Situation:
    first, second = pair["nodes"]
    findings, own = report["findings"], move_constraints.find_own(report)
    return Situation(
        site=site,
        pair=pair["pair"],
        nodes=(
            _read_node(pair, report, known, first, second),
            _read_node(pair, report, known, second, first),
        ),
        service=_read_service(pair, report),
        known=known,
        codes=frozenset(each.code for each in findings),
        errors=frozenset(each.code for each in findings if each.severity == ERROR),
        maintenance=report["maintenance"],
        paused=report["paused"],
        has_fencing=bool(report["fencing"]["on"]),
        lacks_quorum=report["quorum"] is False,
        has_hanging_daemon=bool(report["hangs"]),
        are_versions_apart=bool(feature_sets.apart(report["pacemaker"])),
        own_constraint=own["id"] if own else None,
    )


def _read_node(pair: Outline, report: Report, known: Known, node: Outline, peer: Outline) -> Node:
    name, host = node["name"], node["id"]
    service, fencing = report["service"], report["fencing"]
    state = service_state.read(service)
    silence = report["silent"][host].code if host in report["silent"] else None
    saved = report["hosts"].get(host, {}).get("saved", {})
    running_roles = frozenset(service.get("roles", {}).get(name, ()))
    return Node(
        name=name,
        faults=_read_faults(pair, report, host),
        suits_database=_suits_database(pair, report, known, node, peer),
        may_stick=bool(silence or gate.find_hangs(report, host)),
        fencing=gate.read_fencing(report, name),
        choice=_read_ban(report, name),
        sign_of_life=known.signs_of_life.get(name),
        carries_master=host == known.master_host,
        host=host,
        state=report["nodes"].get(name, "silent"),
        is_silent=bool(silence),
        may_be_off=silence in _MAY_BE_OFF,
        is_listed_active=name in state.listed
        or _has_finding(report, "service-in-transition", host),
        runs_service=name in state.running,
        has_remains=name in state.occupied or bool(running_roles),
        is_unclean=name in fencing["unclean"],
        must_be_ended=name in fencing["to_be_ended"],
        is_being_fenced=fencing["last"].get(name, {}).get("status") == "pending",
        is_too_old=_has_finding(report, "pacemaker-too-old-to-join", host),
        has_crash_loop=_has_finding(report, "crash-loop", host),
        has_served=report["hosts"].get(host, {}).get("has_served", False),
        would_take_over=status_fencing.can_move(report["survival"], peer["name"]),
        is_hindered=host in report["unable"],
        saved=SavedCib(*(saved.get(key, False) for key in ("has_service", "fences", "is_paused"))),
        failures=tuple(
            Failure(each["resource"], each["task"], each["resource"] in fencing["devices"])
            for each in report["failures"]
            if each["node"] == name
        ),
        unmounted=_read_unmounted(report, host),
        roles=running_roles,
        lacks_vote=_lacks_vote(report, host),
    )


def _lacks_vote(report: Report, host: str) -> bool:
    """A corosync-qdevice that doesn't run yet has asked nobody, and recover starts it."""
    device = report["device"].get(host)
    return bool(device) and not device["votes"] and _NO_DAEMON not in device["state"]


def _has_finding(report: Report, code: str, host: str) -> bool:
    return any((each.code, each.host) == (code, host) for each in report["findings"])


def _read_unmounted(report: Report, host: str) -> dict[str, bool]:
    """Only a directory in use has a finding."""
    points = report["hosts"].get(host, {}).get("unmounted", {})
    in_use = {each.subject for each in standby.why_unfit(report, host)}
    return {point: has_failed for point, has_failed in points.items() if point in in_use}


def _read_faults(pair: Outline, report: Report, host: str) -> tuple[Finding, ...]:
    """As ``standby.why_not_started``, without what the scheduler holds against the host: a cleanup ends
    that."""
    faults = gate.select_faults(standby.why_unfit(report, host))
    if not report["hosts"].get(host, {}).get("cannot_start"):
        return faults
    untold = Finding("service-cannot-start", ERROR, f"{pair['service']} is masked or not installed")
    said = report["unable"].get(host, [untold])[0]
    return (said.on(host), *faults)


def _suits_database(
    pair: Outline, report: Report, known: Known, node: Outline, peer: Outline
) -> bool:
    is_asked = pair["role"] == "server" and "packages" not in pair.get("skipped", ())
    if not is_asked or node["name"] in service_state.of_report(report).seen:
        return True
    seen, seen_by_peer = (report["hosts"].get(each["id"], {}) for each in (node, peer))
    own, other = seen.get("cloudera", {}), seen_by_peer.get("cloudera", {})
    # what both hosts have is the site's own choice
    last = own if own == other else database_version.read(pair, report, known.packages) or other
    if own and not last and database_version.has_server_changed(report, node["name"]):
        return False
    return gate.suits_database(own, bool(seen.get("unfinished")), last)


def _read_ban(report: Report, node: str) -> str | None:
    """No command of cmha's makes one."""
    for each in report["leftovers"]:
        is_here = (each["resource"], each["node"]) == (report["service"]["resource"], node)
        if is_here and each["id"].startswith("cli-ban"):
            return f"a constraint bans the service from {node} ({each['id']})"
    return None


def _read_service(pair: Outline, report: Report) -> Service:
    service = report["service"]
    state = service_state.read(service)
    running = {role for each in service.get("roles", {}).values() for role in each}
    declared = service.get("api", {}).get("roles", ())
    states_of_missing = {each["state"] for each in declared if each["type"] not in running}
    return Service(
        resource=pair["resource"],
        is_missing=service.get("is_missing", False),
        is_starting=service.get("is_starting", False),
        is_young=status_service.is_young(pair, service),
        has_error_page=bool(service.get("broken")),
        is_shut_in=bool(report.get("clients", {}).get("blocked")),
        has_stopped_roles=states_of_missing == {"STOPPED"},
        is_hindered=bool(report["unable"]),
        lacks_roles=roles.are_expected(pair)
        and any(
            service.get("roles", {}).get(node) == []
            for node in service_state.of_report(report).seen
        ),
        is_tried_again=service.get("is_tried_again", False),
        is_agent=pair["role"] == "agent",
        is_unmanaged=service.get("is_unmanaged", False),
        stopped_by_hand_on=state.nodes[0] if state.phase is Phase.STOPPED_BY_HAND else None,
        unchecked=state.unchecked,
    )
