"""What status and preflight say of a service that a person has stopped, and that stays stopped. Pure."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from _cmha.checks import standby
from _cmha.util import commands
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import Fitness, Health

Pair = Mapping[str, Any]
Report = Mapping[str, Any]


def of_service(report: Report, facts: Mapping[str, Health]) -> dict[str, Any]:
    """The field ``stopped_by_hand`` of a report's service. ``facts`` are by node. A pause takes over from
    such a stop, and so does a failover."""
    if report["maintenance"] == "somebody":
        return {}
    for node in report["service"]["nodes"]:
        if node in facts and (since := facts[node]["service"].get("stopped_by_hand")):
            return {"stopped_by_hand": {"node": node, "since": _format_time(since)}}
    return {}


def find(pair: Pair, service: Report) -> list[Finding]:
    stop = service.get("stopped_by_hand")
    return [_to_finding(pair, stop["node"], stop["since"])] if stop else []


def find_for_refusal(pair: Pair, report: Report) -> list[Finding]:
    """As ``find``. No start is advised on a host where it is certain to fail."""
    found = find(pair, report["service"])
    faults = standby.why_not_started(report, str(found[0].host)) if found else []
    if not faults:
        return found
    advice = (
        f"it can't start there until this is fixed: {faults[0].text}. {advise_move(pair, report)}"
    )
    return [replace(found[0], advice=advice)]


def advise_move(pair: Pair, report: Report) -> str:
    """A sentence on the way out where the service can't start on the host on which it was stopped."""
    stopped_on = report["service"]["stopped_by_hand"]["node"]
    other = next(node for node in pair["nodes"] if node["name"] != stopped_on)
    name, state = other["name"], report["nodes"][other["name"]]
    if state != "online":
        return f"It can't move to {name}, which is {state}"
    if faults := standby.why_not_started(report, other["id"]):
        return f"It can't start on {name} either: {faults[0].text}"
    return f"To start it on {name} instead: {_format_move(pair)}"


def find_for_preflight(pair: Pair, facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    """The orchestration would wait for that service in vain, or restart it."""
    for node in pair["nodes"]:
        fact = facts.get(node["id"])
        since = fact.get("stopped_by_hand") if fact else None
        if fact and since and node["name"] in fact["started"] and not fact.get("paused"):
            yield _to_finding(pair, node["name"], _format_time(since))


def find_impossible(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    for host, each in facts.items():
        if each.get("cannot_hold"):
            text = (
                "stop_by_hand: hold has no effect without systemd and one of cmha's resource agents, so "
                "Pacemaker restarts the service if it is stopped by hand"
            )
            advice = "set stop_by_hand: restart for this pair, or see docs/stop-by-hand.md"
            yield Finding("stop-by-hand-impossible", WARNING, text, advice).on(host)


def _to_finding(pair: Pair, node: str, since: str) -> Finding:
    text = (
        f"{pair['resource']} was stopped by hand on {node} at {since}, and stays stopped until it is "
        "started there"
    )
    advice = (
        f"on {node}: systemctl start {pair['service']}; or on the Salt master: "
        f"{commands.on_pair('restart', pair)} confirm=True; or, to start it on the other host: "
        f"{_format_move(pair)}"
    )
    host = next((each["id"] for each in pair["nodes"] if each["name"] == node), None)
    return Finding("service-stopped-by-hand", ERROR, text, advice, host)


def _format_move(pair: Pair) -> str:
    return f"{commands.on_pair('failover', pair)} force=True"


def _format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))
