"""
From how a pair is to the shortest safe way: to a served client, then to a good pair. Pure.

``cmha.recover`` goes that way, and status advises by it. The first row of ``RULES`` that applies names the
pair's state, and decides how clients are served again. Each stop, start, move and fencing passes ``gate.py``.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from enum import Enum, auto
from typing import NamedTuple

from _cmha.checks import gate, pause, recovery_mounts
from _cmha.checks.situation import Node, Situation
from _cmha.util import commands

# A host has the service, or a part of it, beside the one that Pacemaker has started
TWICE = frozenset(("service-runs-twice", "stray-process"))
# With one of these findings, nobody can be sure where the service runs
_DOUBTS = frozenset((
    "split-brain", "service-state-unknown", "minion-id-shared", "service-on-foreign-node", "master-down",
))  # fmt: skip
# With one of these, time may be all that the service needs
_ON_ITS_WAY = frozenset(
    ("service-in-transition", "service-dead", "database-owned", "no-dc", "service-not-answering")
)
# A service that runs waits for these
_AWAITED = frozenset(("database-unreachable", "server-unreachable", "server-down"))
# The service runs, and fails on its own host
_FAILS_ON_ITS_HOST = frozenset(("roles-missing", "service-not-answering", "service-frozen"))


class State(Enum):
    PAUSED = auto()
    TWICE = auto()  # and Pacemaker knows only one of the two
    IN_DOUBT = auto()
    STOPPED_BY_HAND = auto()
    UNFINISHED = auto()  # the first orchestration hasn't added the service
    DATABASE_AT_RISK = auto()  # once Pacemaker goes on, it may start a server of another version
    STOP_FAILED = auto()
    CLUSTER_STOPPED = auto()
    OUTSIDE = auto()  # the service runs on a host that isn't in the cluster
    SERVED = auto()
    CRASH_LOOP = auto()  # on the active host alone
    STARTING = auto()
    NOT_SERVING = auto()
    WRONG_VERSION = auto()  # on each host of the cluster
    NO_VOTE = auto()  # of the quorum device, for a host that is alone
    AWAITING_PEER = auto()
    UNFIT = auto()  # each host of the cluster
    UNTRIED = auto()  # a fit host is out of the cluster, and a start has failed on its peer
    HELD_BACK = auto()  # by failures, or by cmha's maintenance mode
    ON_ITS_WAY = auto()
    NOWHERE = auto()


class Kind(Enum):
    MOUNT = auto()
    START = auto()  # the cluster, on both hosts
    ALONE = auto()  # Pacemaker is told that the peer is off
    FENCE = auto()
    JOIN = auto()
    MANAGE = auto()
    CLEANUP = auto()
    CLEAR = auto()  # the constraint that a move of cmha's has left
    MOVE = auto()
    RESTART = auto()
    WAIT = auto()
    STOP = auto()  # a second service, past Pacemaker


class Step(NamedTuple):
    """``resources``: those whose failures a cleanup is for, the points to mount, or the constraint."""

    kind: Kind
    node: str
    line: str
    resources: tuple[str, ...] = ()

    def is_among(self, steps: Iterable[Step]) -> bool:
        """In whatever words."""
        return any(self._replace(line=each.line) == each for each in steps)


class Note(NamedTuple):
    """What is left alone, and why. ``host`` is the one that stays out of its cluster."""

    line: str
    host: str | None = None


@dataclass(frozen=True)
class Decision:
    """``needs_off`` is a host that a person has to declare off."""

    steps: tuple[Step, ...] = ()
    notes: tuple[Note, ...] = ()
    needs_off: str | None = None


@dataclass(frozen=True)
class Plan:
    state: State
    to_service: tuple[Step, ...]
    to_good: tuple[Step, ...]
    notes: tuple[Note, ...]
    needs_off: str | None

    @property
    def steps(self) -> tuple[Step, ...]:
        return self.to_service + self.to_good


class Rule(NamedTuple):
    state: State
    applies: Callable[[Situation], bool]
    decide: Callable[[Situation], Decision]


def plan(pair: Situation) -> Plan:
    """The mounts come first. The other steps are those of the pair as it will be then."""
    usable = [each for each in pair.nodes if _may_get_service(pair, each)]
    points = recovery_mounts.choose(pair, usable)
    then = _plan_by_rules(recovery_mounts.foresee(pair, points))
    if then.state in (State.TWICE, State.IN_DOUBT, State.STOPPED_BY_HAND, State.UNFINISHED):
        return _plan_by_rules(pair)
    steps = tuple(
        Step(Kind.MOUNT, node, f"mount {', '.join(each)} on {node}", tuple(each))
        for node, each in points.items()
    )
    if pair.active is not None and not then.to_service:
        return replace(then, to_good=steps + then.to_good)
    return replace(then, to_service=steps + then.to_service)


def _plan_by_rules(pair: Situation) -> Plan:
    rule = next(each for each in RULES if each.applies(pair))
    to_service = rule.decide(pair)
    to_good = _complete(pair, rule.state, to_service)
    kept_out = (Note(why, node.host) for node in pair.nodes if (why := _why_kept_out(pair, node)))
    return Plan(
        state=rule.state,
        to_service=to_service.steps,
        to_good=tuple(each for each in to_good.steps if not each.is_among(to_service.steps)),
        notes=(*kept_out, *to_service.notes, *to_good.notes),
        needs_off=to_service.needs_off or to_good.needs_off,
    )


def goes_on_by_itself(pair: Situation) -> bool:
    """Whether clients will be served with nobody typing, once the faults of the hosts are mended."""
    if pair.active is None or pair.service.is_tried_again:
        usable = (each for each in pair.members if _may_get_service(pair, each))
        return pair.service.is_tried_again and any(each.faults for each in usable)
    causes = {each.code for each in pair.active.faults}
    return not pair.is_whole and bool(causes) and causes <= _AWAITED and pair.maintenance == "off"


def list_untried(pair: Situation) -> list[str]:
    """The nodes on which no start has failed, and none is under way."""
    is_under_way = "service-in-transition" in pair.codes
    return [
        each.name
        for each in pair.nodes
        if not pair.has_failed_start(each) and not (is_under_way and each.is_listed_active)
    ]


def is_worth_waiting(pair: Situation) -> bool:
    """Whether a process is starting, and its host or Pacemaker still gives it time."""
    is_looping = any(each.runs_service and each.has_crash_loop for each in pair.nodes)
    is_under_way = pair.service.is_starting or "service-in-transition" in pair.codes
    return is_under_way and not is_looping and plan(pair).state is State.STARTING


def may_move_back(pair: Situation, origin: str) -> bool:
    """After a move that hasn't helped. ``pair`` is how it was before that move."""
    return origin in [each.name for each in _fit(pair.nodes)] and not pair.service.is_shut_in


# --- which hosts may be used ---------------------------------------------------------------------


def _why_kept_out(pair: Situation, node: Node) -> str | None:
    """Of a node that can't get the service until a person has done something."""
    is_unsuitable = not node.suits_database and not _stays_paused(pair, node)
    if node.state in ("stopped", "online", "standby") and is_unsuitable:
        return (
            f"Cloudera Manager on {node.host} doesn't match the database's version, or is only partly "
            "installed; install the version that matches the database"
        )
    if node.state in ("standby", "in maintenance") and pair.maintenance == "off":
        mode = node.state.removeprefix("in ")
        command = f"crm_attribute -N {node.name} -n {mode} -D"
        return f"{node.name} is in {mode} mode; to end that mode, run on that host: {command}"
    if not node.is_stopped or node.name == pair.known.patching:
        return pair.known.held.get(node.name)
    why = pair.known.held.get(node.name)
    if node.name not in pair.known.used:
        why = why or pair.known.left.get(node.name)
    return why and f"{why}; to let it rejoin: {_command_to_take_in(pair, node)} confirm=True"


def _stays_paused(pair: Situation, node: Node) -> bool:
    """A pause is the time for another version. Nothing starts in it, and ``cmha.resume`` compares them."""
    if pair.members:
        return pair.paused is not None
    return pair.known.pause is not None and node.saved.is_paused


def _command_to_take_in(pair: Situation, node: Node) -> str:
    if pair.is_served:
        return f"salt-run cmha.rejoin node={node.host}"
    words = [f"is_off={each.host}" for each in pair.nodes if each.name in pair.known.off]
    return " ".join([commands.recover(pair.site), *words, f"use={node.host}"])


def _free_nodes(pair: Situation) -> list[Node]:
    """Those whose cluster is stopped, and may be started."""
    stopped = (each for each in pair.nodes if each.is_stopped and not _why_kept_out(pair, each))
    return [each for each in stopped if not (pair.members and each.is_too_old)]


def _nodes_with_cluster(pair: Situation) -> list[Node]:
    """After a failed stop a node is unclean, and its cluster runs on."""
    return [each for each in pair.nodes if each.is_member or each.must_be_ended]


def _may_get_service(pair: Situation, node: Node) -> bool:
    return (node.state == "online" or node.is_stopped) and not _why_kept_out(pair, node)


def _fit(nodes: Iterable[Node]) -> list[Node]:
    return [each for each in nodes if not gate.why_not_started(each)]


# --- the steps -----------------------------------------------------------------------------------


def _join(nodes: Iterable[Node]) -> tuple[Step, ...]:
    return tuple(
        Step(Kind.JOIN, each.name, f"let {each.name} rejoin its cluster") for each in nodes
    )


def _wait(pair: Situation) -> Decision:
    line = f"wait until Pacemaker has started {pair.service.resource}"
    if pair.service.lacks_roles:
        line = f"wait until {pair.service.resource} has started its roles"
    wait = Step(Kind.WAIT, pair.members[0].name, line)
    is_down = pair.active is None or "service-in-transition" in pair.codes
    # healing or systemd may be trying the same host again
    is_in_vain = pair.known.has_waited_in_vain or any(each.has_crash_loop for each in pair.members)
    if is_down and is_in_vain:
        return Decision(
            (*_join(each for each in _free_nodes(pair) if _is_untried(pair, each)), wait)
        )
    return Decision((wait,))


def _cures(pair: Situation) -> tuple[Step, ...]:
    """What lets Pacemaker start the service on the hosts that it has."""
    return _end_maintenance(pair) + _clean_up(pair)


def _cures_for_a_start(pair: Situation) -> tuple[Step, ...]:
    """A start takes minutes, so a failed one keeps its host from the next while the peer is untried. And
    nobody has mended the cause of one that this run has brought about."""
    passed_over = [
        each.name for each in pair.members if _gives_way(pair, each) or _has_just_failed(pair, each)
    ]
    cleanups = [each for each in _clean_up(pair) if each.node not in passed_over]
    better = [each.name for each in pair.members if _has_fared_better(pair, each)]
    of_better = [each for each in cleanups if each.node in better]
    return (*_end_maintenance(pair), *(of_better or cleanups))


def _gives_way(pair: Situation, node: Node) -> bool:
    return pair.has_failed_start(node) and _is_untried(pair, pair.peer_of(node))


def _has_just_failed(pair: Situation, node: Node) -> bool:
    return pair.has_failed_start(node) and node.name in pair.known.untried_at_first


def _is_untried(pair: Situation, node: Node) -> bool:
    """Whether nothing speaks against a start there. A patch may go on for an hour."""
    if gate.why_not_started(node) or node.choice:
        return False
    if node.state == "online":
        return not node.is_hindered and not pair.has_failed_start(node)
    is_due = node.name != pair.known.patching and not node.is_being_fenced
    return is_due and node in _free_nodes(pair)


def _end_maintenance(pair: Situation) -> tuple[Step, ...]:
    if pair.maintenance != "cmha" or "sbd-unfit" in pair.codes:
        return ()
    if any(each.is_unclean and each.carries_master for each in pair.nodes):
        return ()  # Pacemaker would fence that host at once
    line = "end the maintenance mode left by an unfinished orchestration"
    return tuple(Step(Kind.MANAGE, each.name, line) for each in pair.members[:1])


def _clean_up(pair: Situation) -> tuple[Step, ...]:
    """Not while the cause is still there, or anything of a stop that has failed."""
    steps = []
    for node in _fit(pair.members):
        if node.name in pair.known.held or (_has_failed_stop(node) and node.has_remains):
            continue
        failures = node.failures
        if not _do_devices_answer(pair):
            failures = tuple(each for each in failures if not each.is_of_fence_device)
        if resources := sorted({each.resource for each in failures}):
            line = f"clean up the failures on {node.name}"
            steps.append(Step(Kind.CLEANUP, node.name, line, tuple(resources)))
    return tuple(steps)


def _has_failed_stop(node: Node) -> bool:
    return any(each.task == "stop" for each in node.failures)


def _do_devices_answer(pair: Situation) -> bool:
    """Status asks them when it foresees a failover. A dead one would only fail again, and slowly."""
    is_foreseen = any(each.would_take_over for each in pair.nodes)
    has_dead_one = any(each.fencing is gate.Fencing.FAILS for each in pair.nodes)
    return is_foreseen and not has_dead_one and "cannot-fence" not in pair.codes


def _go_on_alone(pair: Situation, node: Node, can_fence: bool) -> Decision:
    """Without the peer. Silence isn't "off"."""
    peer = pair.peer_of(node)
    does = "start the cluster" if node.is_stopped else "let Pacemaker continue"
    lead = f"{does} on {node.name} alone"
    if peer.is_stopped:
        line = f"{lead}: the cluster is stopped on {peer.name}"
        return Decision((Step(Kind.ALONE, node.name, line),))
    if not peer.may_be_off:
        return Decision()
    if peer.name in pair.known.off:
        return Decision(
            (
                Step(
                    Kind.ALONE,
                    node.name,
                    f"{lead}: you have confirmed that {peer.name} is powered off",
                ),
            )
        )
    return _fence_or_ask(pair, node, lead, can_fence)


def _fence_or_ask(pair: Situation, node: Node, lead: str, can_fence: bool) -> Decision:
    """About a silent peer. Where Pacemaker waits in vain, a person is asked, whatever else is wrong."""
    peer = pair.peer_of(node)
    is_on = peer.carries_master or peer.sign_of_life
    if peer.is_unclean and not can_fence and not is_on:
        return Decision(needs_off=peer.host)
    if objection := gate.why_not_fenced(peer, node):
        advice = (
            "; fix salt-minion on that host, or power the host off" if peer.sign_of_life else ""
        )
        if peer.carries_master:
            advice = "; start salt-minion on this machine"
        line = f"{node.name} can't continue alone, because {objection}{advice}"
        return Decision(notes=(Note(line),))
    # Pacemaker fences nobody in maintenance mode, so such a try says nothing
    is_in_vain = pair.known.has_tried_fencing and pair.maintenance == "off"
    if not can_fence or is_in_vain:
        return Decision(needs_off=peer.host)
    fence = Step(Kind.FENCE, node.name, f"{lead}: Pacemaker first fences {peer.name}")
    return Decision((fence,), _if_it_is_out(pair, peer))


def _if_it_is_out(pair: Situation, node: Node) -> tuple[Note, ...]:
    """Status plans without asking for signs of life."""
    if node.name not in pair.known.left and node.name != pair.known.patching:
        return ()
    line = (
        f"{node.name} was taken out of the cluster on purpose, and is fenced only if it shows no sign of "
        "life; if the host is up, start its salt-minion"
    )
    return (Note(line),)


# --- the rules, in their order -------------------------------------------------------------------


def _is_paused(pair: Situation) -> bool:
    return pair.maintenance == "somebody"


def _name_the_pause(pair: Situation) -> Decision:
    return Decision(notes=(_note_on_pause(pair),))


def _keep_the_pause(pair: Situation) -> Decision:
    """Pacemaker fences nobody in a pause, and ``cmha.resume`` starts nothing beside a host that may be on."""
    lost = [each for each in pair.nodes if each.may_be_off and each.name in pair.service.unchecked]
    if not lost or not pair.paused or not pair.members or pair.active is not None:
        return _name_the_pause(pair)
    alone = _go_on_alone_in_pause(pair, pair.members[0])
    return replace(alone, notes=(*alone.notes, _note_on_pause(pair)))


def _go_on_alone_in_pause(pair: Situation, node: Node) -> Decision:
    """While the pause stays, no service starts. So it doesn't count whether one would work on this node."""
    peer = pair.peer_of(node)
    is_known = peer.carries_master or peer.sign_of_life or peer.name in pair.known.off
    if peer.may_be_off and not is_known and _stays_paused(pair, node):
        return Decision(needs_off=peer.host)
    return _go_on_alone(pair, node, can_fence=False)


def _note_on_pause(pair: Situation) -> Note:
    mark = pair.paused if _is_paused(pair) else pair.known.pause
    why = "is in maintenance mode, which was set outside cmha"
    if mark:
        why = f"has been {pause.describe(mark)}"
    place = {"site": pair.site, "pair": pair.pair, "is_site_paused": pair.known.is_site_paused}
    when = f"to resume it: {pause.name_resume(place)}"
    # the resume of a whole site brings the server back itself
    if "server-down" in pair.codes and not pair.known.is_site_paused:
        when = f"when Cloudera Manager Server runs again, resume it: {pause.name_resume(place)}"
    # without the mark of a pause in a cluster that runs, nothing can keep a person's word that a host is off
    for node in pair.nodes if not pair.paused else ():
        if node.may_be_off and (node.is_listed_active or not pair.members):
            when = f"if {node.name} is powered off: {commands.on_pair('resume', place)} force=True"
    return Note(f"the pair {why}; {when} confirm=True")


def _second_nodes(pair: Situation) -> list[Node]:
    unlisted = (each for each in pair.nodes if each.has_remains and not each.is_listed_active)
    return [each for each in unlisted if pair.peer_of(each).is_listed_active]


def _runs_twice(pair: Situation) -> bool:
    """Across a cut, each of the two may be some Pacemaker's own."""
    if pair.has_hanging_daemon or pair.codes & _DOUBTS or not pair.codes & TWICE:
        return False
    return any(each.is_member or each.is_stopped for each in _second_nodes(pair))


def _stop_second(pair: Situation) -> Decision:
    second = _second_nodes(pair)[0]
    what = f"the second {pair.service.resource} on {second.name}"
    if objection := pair.known.spared or _why_not_stopped(pair, second):
        return Decision(notes=(Note(f"cmha.recover won't stop {what}, because {objection}"),))
    line = f"stop {what}, with its roles" if pair.service.is_agent else f"stop {what}"
    return Decision((Step(Kind.STOP, second.name, line),))


def _why_still_needed(pair: Situation, second: Node) -> str | None:
    first = pair.peer_of(second)
    if first.state != "online":
        return f"{first.name} is {first.state}"
    # a role that runs on neither host is no reason to let the others run on both
    has_error = bool(pair.errors - TWICE - {"roles-missing"})
    has_no_role = pair.service.lacks_roles and not first.roles
    if not first.runs_service or has_error or has_no_role:
        return f"the instance that Pacemaker runs on {first.name} isn't known to be working"
    if only_there := sorted(second.roles - first.roles):
        return f"{first.name} doesn't run {', '.join(only_there)}"
    return None


def _why_not_stopped(pair: Situation, second: Node) -> str | None:
    if need := _why_still_needed(pair, second):
        return need
    if second.state == "in maintenance":
        return f"{second.name} is in maintenance"
    if pair.service.is_unmanaged:
        return "the resource is unmanaged"
    if second.may_stick:  # Pacemaker fences for no stop but its own
        return f"a process on a hung mount can't be killed; power {second.name} off"
    return None


def _is_in_doubt(pair: Situation) -> bool:
    has_stranger = any(_runs_unknown_to_pacemaker(pair, each) for each in pair.nodes)
    return pair.has_hanging_daemon or has_stranger or bool(pair.codes & (_DOUBTS | TWICE))


def _runs_unknown_to_pacemaker(pair: Situation, node: Node) -> bool:
    """Whatever lets Pacemaker go on may then start a second service, unless the peer is off. A node that
    joins tells Pacemaker what runs there."""
    is_harmless = node in _free_nodes(pair) or pair.peer_of(node).name in pair.known.off
    return node.runs_service and not node.is_listed_active and not is_harmless


def _leave_alone(_pair: Situation) -> Decision:
    return Decision()


def _is_stopped_by_hand(pair: Situation) -> bool:
    return pair.service.stopped_by_hand_on is not None


def _is_unfinished(pair: Situation) -> bool:
    is_new = all(each.is_stopped and not each.saved.has_service for each in pair.nodes)
    return pair.service.is_missing or is_new


def _name_the_orchestration(pair: Situation) -> Decision:
    command = commands.orchestrate(pair.site, pair.pair)
    line = (
        f"the cluster has no resource {pair.service.resource} yet; to finish the setup: {command}"
    )
    return Decision(notes=(Note(line),))


def _is_database_at_risk(pair: Situation) -> bool:
    """Whatever ends Pacemaker's wait leaves the choice of the host to Pacemaker."""
    awaits_peer = pair.has_fencing and (
        pair.lacks_quorum or any(each.is_unclean for each in pair.nodes)
    )
    waits = awaits_peer or pair.maintenance == "cmha" or bool(_blocked_nodes(pair))
    peers = (pair.peer_of(each) for each in _unsuitable_candidates(pair))
    has_other_host = any(each.suits_database and each.state != "silent" for each in peers)
    return waits and pair.active is None and has_other_host


def _unsuitable_candidates(pair: Situation) -> list[Node]:
    """The members with the wrong server, which nothing keeps Pacemaker from choosing."""
    unsuitable = (each for each in pair.members if not each.suits_database)
    return [
        each
        for each in unsuitable
        if each.state != "standby" and not each.choice and not pair.has_failed_start(each)
    ]


def _name_the_standby_mode(pair: Situation) -> Decision:
    node = _unsuitable_candidates(pair)[0].name
    line = (
        f"any recovery step could let Pacemaker start the wrong server version on {node} against the "
        f"database; to continue without {node}, run on that host: crm_attribute -N {node} -n standby -v on; "
        f"then: {commands.recover(pair.site)} confirm=True"
    )
    return Decision(notes=(Note(line),))


def _blocked_nodes(pair: Situation) -> list[Node]:
    """Pacemaker starts the service nowhere before it knows that such a stop has ended."""
    return [each for each in _nodes_with_cluster(pair) if _has_failed_stop(each)]


def _is_blocked(pair: Situation) -> bool:
    return bool(_blocked_nodes(pair)) and not pair.is_whole


def _unblock(pair: Situation) -> Decision:
    """After a cleanup Pacemaker probes again, and needs no fencing where it finds nothing."""
    node = _blocked_nodes(pair)[0]
    if node.must_be_ended and node.fencing is gate.Fencing.WORKS and pair.members:
        return _wait(pair)
    may_have_remains = node.is_silent or any(each.has_remains for each in pair.nodes)
    if may_have_remains or not node.suits_database:
        return Decision()
    resources = sorted({each.resource for each in node.failures if each.task == "stop"})
    line = f"clean up the failed stop on {node.name}: no process of {pair.service.resource} is left there"
    return Decision((Step(Kind.CLEANUP, node.name, line, tuple(resources)),))


def _is_cluster_stopped(pair: Situation) -> bool:
    return not pair.members


def _start_cluster(pair: Situation) -> Decision:
    built = [each for each in _free_nodes(pair) if each.saved.has_service]
    if pair.active is not None and pair.active not in built:
        return Decision()
    if pair.known.pause or any(each.saved.is_paused for each in built):
        return _start_in_pause(pair, built)
    nodes = _first_to_start(pair, built)
    if len(nodes) == 1:
        return _go_on_alone(pair, nodes[0], nodes[0].saved.fences)
    return _start_together(pair, nodes)


def _first_to_start(pair: Situation, built: list[Node]) -> list[Node]:
    """Pacemaker may choose any host that it has, so the others join later."""
    candidates = built if pair.active is not None else _fit(built) or built
    idle = [each for each in candidates if each.name != pair.known.patching or each.runs_service]
    return idle or candidates


def _start_together(pair: Situation, nodes: list[Node]) -> Decision:
    if not nodes or pair.are_versions_apart:
        return Decision()
    line = f"start Corosync and Pacemaker on {' and '.join(each.name for each in nodes)}"
    return Decision((Step(Kind.START, nodes[0].name, line),))


def _start_in_pause(pair: Situation, built: list[Node]) -> Decision:
    """A cluster that has the pause in its CIB starts nothing, and ``cmha.resume`` needs that cluster. Of two
    CIBs the newer one counts. A host that was out when the pause began would start the service."""
    idle = [each for each in built if each.name != pair.known.patching]
    # where the disks were full, only the master knows of the pause
    if len(idle) == len(pair.nodes) and any(each.saved.is_paused for each in idle):
        return _start_together(pair, idle)
    for node in idle:
        if node.saved.is_paused:
            return _go_on_alone_in_pause(pair, node)
    return _name_the_pause(pair)


def _is_outside(pair: Situation) -> bool:
    return pair.active in _free_nodes(pair)


def _take_free_nodes_in(pair: Situation) -> Decision:
    return Decision(_join(_free_nodes(pair)))


def _is_served(pair: Situation) -> bool:
    return pair.is_whole


def _can_leave_crash_loop(pair: Situation) -> bool:
    """One more start in place would end as the last ones did."""
    active = pair.active
    if active is None or not active.has_crash_loop or _has_failed(pair, pair.peer_of(active)):
        return False
    return bool(_move_if_at_fault(pair, active).steps)


def _has_failed(pair: Situation, node: Node) -> bool:
    if _has_fared_better(pair, node):
        return False
    return node.has_crash_loop or pair.has_failed_start(node)


def _has_fared_better(pair: Situation, node: Node) -> bool:
    """The service has served there between its deaths, and has failed on the peer without ever serving."""
    peer = pair.peer_of(node)
    has_failed_on_peer = peer.has_crash_loop or pair.has_failed_start(peer)
    return node.has_served and has_failed_on_peer and not peer.has_served


def _is_starting(pair: Situation) -> bool:
    if pair.active is None or pair.active.faults:
        return False
    is_new = pair.service.is_young or "service-in-transition" in pair.codes
    awaits_roles = pair.service.lacks_roles and not pair.errors and not pair.known.is_server_away
    return pair.known.is_server_new or awaits_roles or (is_new and bool(pair.errors & _ON_ITS_WAY))


def _is_running(pair: Situation) -> bool:
    return pair.active is not None


def _move_or_restart(pair: Situation) -> Decision:
    """A process that hangs needs no other host, and least of all one that has failed itself."""
    active = next(each for each in pair.nodes if each.runs_service)
    move = _move_if_at_fault(pair, active)
    is_move_better = move.steps and not _has_failed(pair, pair.peer_of(active))
    if is_move_better or not _hangs(pair) or active.state != "online":
        return move
    if gate.why_not_started(active) or gate.why_not_ended(active):
        return move
    settled, standby = _settle_unclean_standby(pair), pair.peer_of(active)
    # the end of maintenance mode lets Pacemaker fence, and waits for that
    gets_fenced = _end_maintenance(pair) and standby.fencing is gate.Fencing.WORKS
    if standby.is_unclean and not settled.steps and not gets_fenced:
        return move
    restart = Step(Kind.RESTART, active.name, f"restart {pair.service.resource} on {active.name}")
    return Decision((*settled.steps, *_end_maintenance(pair), restart))


def _move_if_at_fault(pair: Situation, active: Node) -> Decision:
    standby, resource = pair.peer_of(active), pair.service.resource
    is_usable = standby.state == "online" or standby in _free_nodes(pair)
    if not is_usable or standby.name in pair.known.held:
        return Decision()
    objection = gate.why_not_moved(active, standby)
    if not _is_at_fault(pair, active):
        return Decision() if objection else _name_the_failover(pair, active)
    if objection:
        return Decision(notes=(Note(f"{resource} stays on {active.name}, because {objection}"),))
    first = _join(_free_nodes(pair)) + _cures(pair)
    if not first and not standby.would_take_over:
        return Decision()
    line = f"move {resource} from {active.name} to {standby.name}"
    return Decision((*first, Step(Kind.MOVE, standby.name, line)))


def _is_at_fault(pair: Situation, active: Node) -> bool:
    """Whether a finding speaks against the host. A role that is gone, an error page, or a balancer that
    serves nobody may be the same on the standby."""
    if pair.service.is_shut_in or _hangs(pair):
        return True
    fails_here = bool(pair.errors & _FAILS_ON_ITS_HOST) or pair.service.lacks_roles
    return fails_here and not pair.service.has_stopped_roles and bool(active.faults)


def _hangs(pair: Situation) -> bool:
    is_mute = "service-not-answering" in pair.errors and not pair.service.has_error_page
    return is_mute or "service-frozen" in pair.errors


def _name_the_failover(pair: Situation, active: Node) -> Decision:
    command = commands.on_pair("failover", {"site": pair.site, "pair": pair.pair})
    line = (
        f"no fault was found on {active.name}, so {pair.service.resource} stays there; to move it to "
        f"{pair.peer_of(active).name} anyway, run {command}"
    )
    return Decision(notes=(Note(line),))


def _has_wrong_version(pair: Situation) -> bool:
    return not any(each.suits_database for each in pair.members)


def _lacks_vote(pair: Situation) -> bool:
    return "no-quorum" in pair.errors and all(each.lacks_vote for each in pair.members)


def _gain_peers_vote(pair: Situation) -> Decision:
    """Neither a fencing nor a person's word gives quorum. A peer does, even one that is unfit."""
    if joining := _join(_free_nodes(pair)):
        return Decision(joining)
    node = pair.members[0]
    line = (
        f"{node.name} can't run {pair.service.resource} alone, because the quorum device doesn't vote; "
        f"start corosync-qnetd on the third host and make sure that {node.name} can reach it, or bring "
        f"{pair.peer_of(node).name} back into the cluster"
    )
    return Decision(notes=(Note(line),))


def _awaits_peer(pair: Situation) -> bool:
    """Without fencing Pacemaker waits for nobody, and a cure would let it start beside a silent peer."""
    peer = pair.peer_of(pair.members[0])
    if peer.is_member:
        return False
    if pair.has_fencing:
        return peer.is_unclean or pair.lacks_quorum
    return bool(_cures_for_a_start(pair))


def _go_on_without_peer(pair: Situation) -> Decision:
    node = pair.members[0]
    alone = _go_on_alone(pair, node, pair.peer_of(node).fencing is gate.Fencing.WORKS)
    return Decision(alone.steps + _cure(pair).steps) if alone.steps else alone


def _is_unfit(pair: Situation) -> bool:
    return not _fit(pair.members)


def _take_fit_nodes_in(pair: Situation) -> Decision:
    fit = _fit(_free_nodes(pair))
    return Decision(_join(fit) + _end_maintenance(pair)) if fit else Decision()


def _has_untried_host(pair: Situation) -> bool:
    return any(_gives_way(pair, pair.peer_of(each)) for each in _free_nodes(pair))


def _is_held_back(pair: Situation) -> bool:
    return bool(_cures_for_a_start(pair))


def _cure(pair: Situation) -> Decision:
    """If that start fails too, a host that a patch has out is the last that can serve."""
    patched = [each for each in _fit(_free_nodes(pair)) if each.name == pair.known.patching]
    return Decision(_cures_for_a_start(pair) + _join(patched))


def _is_on_its_way(pair: Situation) -> bool:
    is_peers_turn = any(_gives_way(pair, each) for each in pair.members)
    return is_peers_turn or bool(pair.codes & _ON_ITS_WAY) or not pair.service.is_hindered


RULES = (
    Rule(State.PAUSED, _is_paused, _keep_the_pause),
    Rule(State.TWICE, _runs_twice, _stop_second),
    Rule(State.IN_DOUBT, _is_in_doubt, _leave_alone),
    Rule(State.STOPPED_BY_HAND, _is_stopped_by_hand, _leave_alone),
    Rule(State.UNFINISHED, _is_unfinished, _name_the_orchestration),
    Rule(State.DATABASE_AT_RISK, _is_database_at_risk, _name_the_standby_mode),
    Rule(State.STOP_FAILED, _is_blocked, _unblock),
    Rule(State.CLUSTER_STOPPED, _is_cluster_stopped, _start_cluster),
    # from here on, a cluster runs
    Rule(State.OUTSIDE, _is_outside, _take_free_nodes_in),
    Rule(State.SERVED, _is_served, _leave_alone),
    Rule(State.CRASH_LOOP, _can_leave_crash_loop, _move_or_restart),
    Rule(State.STARTING, _is_starting, _wait),
    Rule(State.NOT_SERVING, _is_running, _move_or_restart),
    # from here on, the service runs nowhere
    Rule(State.WRONG_VERSION, _has_wrong_version, _take_free_nodes_in),
    Rule(State.NO_VOTE, _lacks_vote, _gain_peers_vote),
    Rule(State.AWAITING_PEER, _awaits_peer, _go_on_without_peer),
    Rule(State.UNFIT, _is_unfit, _take_fit_nodes_in),
    Rule(State.UNTRIED, _has_untried_host, _take_fit_nodes_in),
    Rule(State.HELD_BACK, _is_held_back, _cure),
    Rule(State.ON_ITS_WAY, _is_on_its_way, _wait),
    Rule(State.NOWHERE, lambda _pair: True, _take_free_nodes_in),
)


# --- from served clients to a good pair ----------------------------------------------------------


def _complete(pair: Situation, state: State, to_service: Decision) -> Decision:
    """The standby comes back once the service runs, also where it isn't whole."""
    will_run = bool(to_service.steps) or state in (State.SERVED, State.NOT_SERVING)
    is_to_pause = state is State.PAUSED or (
        state is State.CLUSTER_STOPPED and bool(pair.known.pause)
    )
    if not will_run or is_to_pause or any(each.kind is Kind.START for each in to_service.steps):
        return Decision()
    started = {each.node for each in to_service.steps if each.kind in (Kind.ALONE, Kind.FENCE)}
    settled = Decision() if started else _settle_unclean_standby(pair)
    joining = [each for each in _free_nodes(pair) if each.name not in started]
    waiting = [each for each in joining if each.is_being_fenced and not settled.steps]
    notes = tuple(
        Note(f"{each.name} is being fenced, and can rejoin when it has booted", each.host)
        for each in waiting
    )
    steps = settled.steps + _join(each for each in joining if each not in waiting) + _cures(pair)
    return Decision(_clear(pair) + steps, settled.notes + notes, settled.needs_off)


def _clear(pair: Situation) -> tuple[Step, ...]:
    """It keeps self-healing from moving the service, and draws the service to a host that returns."""
    if not pair.own_constraint:
        return ()
    line = f"clear {pair.own_constraint}, a constraint that an interrupted move left behind"
    return tuple(Step(Kind.CLEAR, it.name, line, (pair.own_constraint,)) for it in pair.members[:1])


def _settle_unclean_standby(pair: Situation) -> Decision:
    """While Pacemaker waits for a fencing that can't succeed, it recovers nothing."""
    for node in _nodes_with_cluster(pair):
        peer = pair.peer_of(node)
        is_hopeless = peer.fencing is gate.Fencing.FAILS or peer.name in pair.known.off
        if peer.is_unclean and (is_hopeless or peer.carries_master):
            return _go_on_alone(pair, node, can_fence=False)
    return Decision()
