"""What cmha.recover tells beside its steps: what was wrong, what it has done, and what is left."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from _cmha.actions.joining import Joining
from _cmha.actions.recover_pair import Recovering
from _cmha.checks import brief, next_start, recovery
from _cmha.checks.recovery import Kind, Step
from _cmha.master.client import HostError, Interrupted
from _cmha.util import ages
from _cmha.util.findings import WARNING, Finding

# Of findings: the report has to fit on a screen
_SHOWN = 3
# By what ``log_ends`` says
_ENDS = {
    "shutdown": "a clean shutdown",
    "fencing": "a fencing",
    "abrupt": "no shutdown and no fencing, which points to a crash or a loss of power",
}
_DONE = {
    Kind.STOP: "stopped the second {resource} on {node}",
    Kind.MOUNT: "mounted {points} on {node}",
    Kind.START: "started Corosync and Pacemaker on {node} and {peer}",
    Kind.ALONE: "told Pacemaker to continue on {node} without {peer}",
    Kind.FENCE: "told Pacemaker to fence {peer}, and to continue on {node} alone",
    Kind.JOIN: "{node} rejoined its cluster",
    Kind.MANAGE: "ended the maintenance mode that an orchestration had left on",
    Kind.CLEANUP: "cleaned up the failures on {node}",
    Kind.CLEAR: "cleared {points}, a constraint that an interrupted move had left behind",
    Kind.MOVE: "moved {resource} from {peer} to {node}",
    Kind.RESTART: "restarted {resource} on {node}",
    Kind.WAIT: "waited for {resource} to start",
}


def tell_what_is_wrong(action: Recovering) -> list[str]:
    return [each.text for each in brief.select(action.pair, action.report)[:_SHOWN]]


def tell_what_happened(action: Recovering) -> list[str]:
    """To the hosts whose cluster is stopped. These lines stay true after the repair."""
    stopped = [node for node, state in action.report["nodes"].items() if state == "stopped"]
    return _why_down(action, [each for each in stopped if not action.is_taken_out(each)])


def tell_result(action: Recovering, step: Step) -> dict[str, Any]:
    """Of a step that has just ended without an error. A move and a restart can end so, and be in vain."""
    is_taken_back = step.kind is Kind.MOVE and step.node in action.known.held
    has_not_started = step.kind is Kind.RESTART and action.seen.active is None
    if is_taken_back or has_not_started:
        return tell_failure(step)
    line = _DONE[step.kind].format(
        node=step.node,
        peer=action.peer_of(step.node),
        resource=action.resource,
        points=", ".join(step.resources),
    )
    return {"ok": True, "line": line}


def tell_failure(step: Step) -> dict[str, Any]:
    return {"ok": False, "line": step.line}


def list_doubts(action: Recovering, steps: Sequence[Step]) -> dict[str, Finding]:
    """By their lines: warnings about what a second service may have done, and about the start that follows
    where one of these steps stops the service."""
    nodes = [each.node for each in steps if each.kind in (Kind.MOVE, Kind.RESTART)]
    of_overlap = _find_overlap(action) if any(each.kind is Kind.STOP for each in steps) else []
    fences = any(each.kind is Kind.FENCE for each in steps)
    of_fencing = next_start.warn_of_fencing(action.report) if fences else []
    of_start = of_fencing + action.list_doubts(action.report, *nodes)
    return {
        **{each.line: each for each in of_overlap},
        **{next_start.to_line(action.resource, each): each for each in of_start},
    }


def tell_what_is_left(action: Recovering, has_failed: bool) -> list[str]:
    """The causes, and then what happens next. A note takes the place of a finding's own advice, unless that
    says how to stop a second service."""
    plan = action.plan
    is_explained = plan.needs_off or plan.notes
    told = []
    for each in brief.select(action.pair, action.report)[:_SHOWN]:
        if why := _why_not_mounted(action, each):
            told.append(f"{each.text}; {why}")
        elif brief.is_fault_of_host(each, action.report):
            told.append(each.line)
        elif not has_failed:
            is_replaced = is_explained and each.code not in recovery.TWICE
            told.append(each.text if is_replaced else each.line)
    told += [each.line for each in plan.notes]
    if recovery.goes_on_by_itself(action.seen):
        told.append("once the cause is fixed, the pair recovers by itself")
    return told


def _find_overlap(action: Recovering) -> list[Finding]:
    seconds, ran = _ask_for_overlap(action), f"{action.resource} has run on both hosts"
    if seconds is None:
        text, advice = f"it is unknown for how long {ran}", "see salt-run cmha.history"
        found = [Finding("service-ran-twice", WARNING, text, advice)]
    else:
        found = [
            Finding("service-ran-twice", WARNING, f"{ran} for at least {ages.duration(seconds)}")
        ]
    if action.pair["role"] == "agent":
        advice = "check each role's health and log in Cloudera Manager"
        found.append(
            Finding("stores-in-doubt", WARNING, "the roles' stores may be damaged", advice)
        )
    return found


def _ask_for_overlap(action: Recovering) -> float | None:
    """The age of the younger service, so the hosts' clocks needn't agree."""
    try:
        by_host = action.master.need(action.hosts, "cmha_second.age", action.pair["role"])
    except Interrupted:
        raise
    except HostError:
        return None
    return None if None in by_host.values() else float(min(by_host.values()))


def _why_not_mounted(action: Recovering, finding: Finding) -> str | None:
    """What this run has met, where it has tried the mount that a finding is about."""
    reasons = {
        node.name: action.known.unmountable[node.name]
        for node in action.seen.nodes
        if finding.host in (None, node.host)
        and finding.subject in node.unmounted
        and node.name in action.known.unmountable
    }
    if len(set(reasons.values())) > 1:
        return "; ".join(f"on {node}: {why}" for node, why in reasons.items())
    return next(iter(reasons.values()), None)


def _why_down(action: Recovering, nodes: list[str]) -> list[str]:
    """One line for what the logs of both hosts show."""
    fencings = action.report["fencing"]["last"]
    told = [
        Joining(action).how_fenced(node, action.peer_of(node), _without_daemon(fencings[node]))
        for node in nodes
        if fencings.get(node)
    ]
    hosts = [action.host_of[node] for node in nodes if not fencings.get(node)]
    by_end: dict[str, list[str]] = {}
    for host, causes in (action.master.ask(hosts, "cmha_causes.causes") if hosts else {}).items():
        if not isinstance(causes, HostError) and (end := _tell_end(causes)):
            by_end.setdefault(end, []).append(host)
    return told + [f"{' and '.join(each)}: {end}" for end, each in by_end.items()]


def _without_daemon(fencing: dict[str, Any]) -> dict[str, Any]:
    """Who has asked for a fencing is news only if that wasn't Pacemaker itself."""
    is_own = str(fencing["asked_by"]).startswith(("pacemaker-controld", "crmd"))
    return {**fencing, "asked_by": None} if is_own else fencing


def _tell_end(causes: dict[str, Any]) -> str | None:
    """Of what ``cmha_causes.causes`` returns."""
    ends = causes.get("ends")
    if not ends:
        return None
    if (causes["cib_written"] or 0) <= causes["booted"]:
        shown = _ENDS.get(ends["boot"])
        return f"before the last boot, the log shows {shown}" if shown else None
    shown = (
        "a crash of Corosync or Pacemaker"
        if ends["cluster"] == "abrupt"
        else _ENDS.get(ends["cluster"])
    )
    return f"the host stayed up, and the cluster's log shows {shown}" if shown else None
