"""How cmha.recover carries out one step of ``checks/recovery.py``."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

from _cmha.actions import clients, key_sharing, paused_pair, proof, recording, restart, start
from _cmha.actions.joining import Joining
from _cmha.actions.pair import refusal
from _cmha.actions.recover_pair import Recovering
from _cmha.checks import recovery, service_state
from _cmha.checks.recovery import Kind, Step
from _cmha.checks.situation import Situation
from _cmha.master.client import HostError, Interrupted
from _cmha.reports import patch_runs
from _cmha.util.findings import read_warnings

# The outcome of a step: what was really done. Empty if a closer look has spoken against the step.
Taken = list[Step]

_PATCH_SECONDS = 3600


def take(action: Recovering, step: Step) -> Taken:
    """Raises ``HostError``."""
    with action.step(step.line.partition(": ")[0], [action.host_of[step.node]]):
        if patched := _find_awaited_patch(action, step):
            _wait_for_patch(action, patched)
            if step not in action.plan.to_service:  # the packages have changed the host
                return []
            _take_over_from_patch(action)
        return _TAKERS[step.kind](action, step)


def _stop_second(action: Recovering, step: Step) -> Taken:
    pair, host, first = action.pair, action.host_of[step.node], action.peer_of(step.node)
    if clients.shuts_clients_out(pair, first):
        action.learn(
            spared=f"the firewall of {first} blocks clients from the service that Pacemaker started"
        )
    if not action.is_still_due(step, action.health()):
        return []
    arguments = (action.resource, pair["service"], pair["role"], first)
    objection = action.master.need([host], "cmha_second.stop", *arguments)[host]
    action.learn(spared=objection)
    return [] if objection else [step]


def _mount(action: Recovering, step: Step) -> Taken:
    """On both hosts at once where they lack the same: a filer that is away costs one wait. A mount that
    fails has changed nothing."""
    alike = {
        action.host_of[each.node]: each
        for each in action.plan.steps
        if (each.kind, each.resources) == (step.kind, step.resources)
    }
    answers = action.master.ask(list(alike), "cmha_start.mount", list(step.resources))
    failed = {alike[host].node: str(why) for host, why in answers.items() if why}
    action.learn(unmountable={**action.known.unmountable, **failed})
    return [each for each in alike.values() if each.node not in failed]


def _start(action: Recovering, step: Step) -> Taken:
    pending = _ask_for_pending(action)
    if not _have_same_files(pending):  # a reconfiguration has come half-way
        pillar = {}
        if keys := key_sharing.find_unshared(pending):
            pillar = key_sharing.seal_for_both(action.master, action.site, action.pair, keys)
        action.apply(action.hosts, "cmha.corosync", **pillar)
    _start_as_it_is(action, action.hosts)
    return [step]


def _go_on_alone(action: Recovering, step: Step) -> Taken:
    peer = action.peer_of(step.node)
    _start_alone(action, step.node, is_peer_off=True)
    is_paused = action.seen.paused or any(each.saved.is_paused for each in action.seen.nodes)
    if is_paused and peer in action.known.off:
        paused_pair.note_off(action, peer)
    return [step]


def _fence(action: Recovering, step: Step) -> Taken:
    action.ask_silent_hosts()  # the other pair may have taken minutes
    if step not in action.plan.steps:
        return []
    recording.note_fencing(action.peer_of(step.node))
    _start_alone(action, step.node, is_peer_off=False)
    action.learn(has_tried_fencing=True)
    return [step]


def _join(action: Recovering, step: Step) -> Taken:
    node, host, peer = step.node, action.host_of[step.node], action.peer_of(step.node)
    report, joining = action.report, Joining(action)
    service = "running" if node in service_state.of_report(report).seen else "stopped"
    joining.refuse(report, node, peer, service)
    left = joining.drawn_back(report, node)
    if why := _why_it_would_move(action, step, left) or _why_its_patch_keeps_it(action, node):
        action.hold(node, why)
        return []
    if node == action.known.patching:
        _take_over_from_patch(action)
    if left:
        joining.clear(node, peer, left, [])
    try:
        joining.refuse_drift(report, node, peer)
    except Interrupted:
        raise
    except HostError:
        if not _have_same_files(_ask_for_pending(action)):
            raise
        _start_as_it_is(action, [host])
        joining.clean_up(host, node=node)
    else:
        joining.bring_back(host, node, True, [])
    return [step]


def _end_maintenance(action: Recovering, step: Step) -> Taken:
    host = action.host_of[step.node]
    action.master.need([host], "cmha_pause.probe", action.resource)
    if ends := action.master.need([host], "cmha_maintenance.ends", action.resource)[host]:
        text = f"Pacemaker would then {ends[0]}"
        raise refusal("resume-would-interrupt", text, "see salt-run cmha.plan")
    action.master.need([host], "cmha_maintenance.leave")
    if any(each.is_unclean and each.may_be_off for each in action.seen.nodes):
        _start_alone(action, step.node, is_peer_off=False)  # Pacemaker fences nobody in that mode
    return [step]


def _clean_up(action: Recovering, step: Step) -> Taken:
    if why := _why_it_would_move(action, step, []):
        action.hold(step.node, why)
        return []
    for resource in step.resources:
        Joining(action).clean_up(action.host_of[step.node], resource, node=step.node)
    return [step]


def _clear(action: Recovering, step: Step) -> Taken:
    return [step] if action.clear_own_move(action.report) else []


def _move(action: Recovering, step: Step) -> Taken:
    before, node, origin = action.seen, step.node, action.peer_of(step.node)
    report = action.health()
    if not action.is_still_due(step, report):
        return []
    try:
        action.refuse_unless_it_moves(report, origin, node)
        action.refuse_if_database_refuses(origin, node)
    except Interrupted:
        raise
    except HostError as error:
        action.hold(node, str(error))
        return []
    action.clear_moves(report)
    # with roles, the target would take the move back by itself, whatever speaks against the origin
    action.roles = {each: [] for each in action.roles}
    try:
        proof.move(action, report, node)
    except Interrupted:
        raise
    except HostError as error:
        _after_failed_move(action, before, node, error)
    return [step]


def _after_failed_move(action: Recovering, before: Situation, node: str, error: HostError) -> None:
    """On its old host the service has a new process, which may serve: the proof shows that."""
    origin = action.peer_of(node)
    action.look()
    service, seen = action.report["service"], action.seen
    active = service_state.read(service).active
    if active == node:
        serves_a_role = bool(service.get("roles", {}).get(node)) and not seen.service.is_shut_in
        # the move may have worked, and only its answer be lost
        is_well = seen.is_whole or "service-in-transition" in seen.codes
        if serves_a_role or is_well or not recovery.may_move_back(before, origin):
            raise error.retold(f"{action.resource} has moved to {node}, but {error}") from None
        action.move(node, origin, [])
        action.note_failure(node, error.findings)
    elif active != origin:
        raise error
    action.hold(node, f"the move didn't help, and {action.resource} is on {origin} again: {error}")


def _restart(action: Recovering, step: Step) -> Taken:
    """If the new process doesn't start, the standby may still serve."""
    is_due = partial(action.is_still_due, step)
    done = restart.restart_if(action.opts, action.site, action.pair, is_due)
    action.warnings += read_warnings(done)
    if not done["error"]:
        return [step] if done["steps"] else []
    if any(each.code == Interrupted.code for each in done["findings"]):
        raise Interrupted(done["error"], findings=done["findings"])
    action.look()
    if action.seen.active is None and action.plan.to_service:
        return [step._replace(line=f"{step.line}: the service didn't start ({done['error']})")]
    raise HostError(done["error"], findings=done["findings"])


_TAKERS: dict[Kind, Callable[[Recovering, Step], Taken]] = {
    Kind.STOP: _stop_second,
    Kind.MOUNT: _mount,
    Kind.START: _start,
    Kind.ALONE: _go_on_alone,
    Kind.FENCE: _fence,
    Kind.JOIN: _join,
    Kind.MANAGE: _end_maintenance,
    Kind.CLEANUP: _clean_up,
    Kind.CLEAR: _clear,
    Kind.MOVE: _move,
    Kind.RESTART: _restart,
}

# --- what the steps share ------------------------------------------------------------------------


def _start_alone(action: Recovering, node: str, is_peer_off: bool) -> None:
    host, peer = action.host_of[node], action.peer_of(node)
    if action.report["nodes"][peer] == "stopped":
        action.master.need([action.host_of[peer]], "cmha_corosync.leave")
    action.apply([host], "cmha.firewall")
    seconds = action.pair["timeouts"]["online"]
    action.master.need([host], "cmha_start.alone", peer, is_peer_off, seconds)


def _start_as_it_is(action: Recovering, hosts: list[str]) -> None:
    start.note_preparation(hosts)
    action.apply(hosts, "cmha.firewall")
    with start.guarded(action.master, action.pair, hosts):
        action.master.need(hosts, "cmha_start.with_peer", action.pair["timeouts"]["online"])


def _ask_for_pending(action: Recovering) -> dict[str, Any]:
    return dict(action.master.need(action.hosts, "cmha_host.pending", planned=True))


def _have_same_files(pending: dict[str, Any]) -> bool:
    first, second = pending.values()
    keys = key_sharing.find_unshared(pending).values()
    return first["unwritten"] == second["unwritten"] and all(each["is_awaited"] for each in keys)


def _why_it_would_move(action: Recovering, step: Step, cleared: list[str]) -> str | None:
    """To stop a service that runs is for a person to choose, unless its host is at fault."""
    is_for_service = step in action.plan.to_service
    if is_for_service and not any(each.kind is Kind.MOVE for each in action.plan.to_service):
        return None
    moves = Joining(action).moves_back(action.report, step.node, action.peer_of(step.node), cleared)
    if moves and is_for_service and action.is_still_due(step, action.health()):
        return None
    return moves and f"recover doesn't change {step.node}. {moves}"


# --- a host that a patch has out -----------------------------------------------------------------


def _find_awaited_patch(action: Recovering, step: Step) -> str | None:
    """The node that a patch has out, if the service needs this step to start the cluster there."""
    node = action.known.patching
    is_started = step.node == node or step.kind is Kind.START
    starts_cluster = step.kind in (Kind.START, Kind.ALONE, Kind.FENCE, Kind.JOIN)
    return node if starts_cluster and is_started and step in action.plan.to_service else None


def _wait_for_patch(action: Recovering, node: str) -> None:
    host = action.host_of[node]
    if not _ask_for_patch(action, host, action.pair["timeouts"].get("patch", _PATCH_SECONDS)):
        raise refusal(
            "host-busy",
            f"{host} is still installing its packages",
            "wait until the installation has finished",
            host,
        )
    action.look_at_hosts()


def _why_its_patch_keeps_it(action: Recovering, node: str) -> str | None:
    if node != action.known.patching:
        return None
    outcome = _ask_for_patch(action, action.host_of[node], 0)
    if outcome and (node in action.known.used or not (outcome["patch"] or {}).get("error")):
        return None
    how = "has failed" if outcome else "is still running"
    command = patch_runs.load(action.opts, action.site, action.pair["pair"]).command
    return f"the patch of {node} {how}; to continue: {command or 'repeat cmha.patch'}"


def _ask_for_patch(action: Recovering, host: str, seconds: int) -> dict[str, Any] | None:
    """``None`` while it is still running."""
    run = patch_runs.load(action.opts, action.site, action.pair["pair"])
    answers = action.master.need([host], "cmha_patch.outcome", run.id, seconds)
    outcome: dict[str, Any] | None = answers[host]
    return outcome


def _take_over_from_patch(action: Recovering) -> None:
    place = (action.opts, action.site, action.pair["pair"])
    run = replace(patch_runs.load(*place), node=None, boot_id=None, deadline=0)
    patch_runs.save(patch_runs.path_of(*place), run)
    action.learn(patching=None)
