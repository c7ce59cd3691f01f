"""Of a pair's history, the fault that status and ``cmha.recover`` tell first. Pure."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.reports import entries, time_away
from _cmha.reports.entries import Entry
from _cmha.util import ages, enumeration

# For so long after the end of its outage, a fault is told
_KEPT_SECONDS = 86400
# Only the standby was hit
_OF_A_HOST = ("fencing", "loss")


def list_recent(oldest_first: Sequence[Entry]) -> list[Entry]:
    """The faults of the last day, the newest first. What a command or a person has ordered is none."""
    return [each for each in reversed(oldest_first) if _is_fault(each) and _is_recent(each)]


def _is_fault(entry: Entry) -> bool:
    return bool(entry.get("is_fault")) or (entry["kind"] == "loss" and not entry["ok"])


def _is_recent(entry: Entry) -> bool:
    earliest = time.time() - _KEPT_SECONDS - (entry["away_seconds"] or 0)
    return bool(entry["time"] >= entries.format_time(max(earliest, 0)))


def choose(recent: Sequence[Entry], nodes: Mapping[str, str]) -> dict[str, Entry]:
    """
    The key ``incident`` of a report, if there is one. ``nodes`` has the state of each node, as in status.

    A standby that is back hides no outage. And one that was only lost may have been rebooted in order.
    """

    def is_over(entry: Entry) -> bool:
        return entry["kind"] in _OF_A_HOST and nodes.get(entry["node"]) == "online"

    faults = [each for each in recent if each["kind"] != "loss" or not is_over(each)]
    if not faults:
        return {}
    first = next((each for each in faults if not is_over(each)), faults[0])
    return {"incident": {**first, "others": len(faults) - 1}}


def describe(report: Mapping[str, Any]) -> str:
    """
    Of a pair's report with an ``incident``: what happened, when, why, and for how long clients waited, as far
    as the history knows that.
    """
    incident = report["incident"]
    event = _tell_event(incident, report["service"]["resource"])
    # hosts that are down tell nothing, so the history may lack the fault that the pair has now
    if report["health"] in ("bad", "unknown") and incident["away_seconds"] is not None:
        event = f"earlier: {event}"
    parts = [event, _tell_outage(incident)]
    if others := incident["others"]:
        faults = enumeration.count(others, "more fault")
        parts.append(f"the history has {faults} in the last 24 h")
    return "; ".join(filter(None, parts))


def _tell_event(incident: Entry, resource: str) -> str:
    """An entry has the time of the fault. The service may have been back much later."""
    kind, source, target, cause = (incident[key] for key in ("kind", "from", "to", "cause"))
    when = ages.with_age(incident["time"])
    if kind == "failover" and incident["ok"]:
        return f"{resource} failed over from {source} to {target} after a fault at {when}: {cause}"
    if kind == "failover":
        return f"{resource} could not fail over to {target} after a fault at {when}: {cause}"
    if kind == "restart":
        return f"{resource} was restarted on {target or incident['node']} after a fault at {when}: {cause}"
    if kind == "outage":
        return f"{resource} went down at about {when}: {cause}"
    return f"at {when}, {cause}"


def _tell_outage(incident: Entry) -> str | None:
    seconds = incident["away_seconds"]
    if not seconds or time_away.may_have_served(incident):
        return None
    if incident["kind"] == "outage":  # it counts from the last sign of life, which is earlier
        return f"the service was back on {incident['to']} about {ages.span(seconds)} later"
    return f"outage at least {ages.duration(seconds)}"
