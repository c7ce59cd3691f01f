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
    """The field ``stopped_by_hand`` of a report's service: ``since``; ``node``, where a start by hand ends
    the stop; perhaps ``by``, and ``stopped_on`` if that was another node. ``facts`` are by node. A pause
    takes over from such a stop, and a cluster that waits for a host has to be recovered first."""
    stops = [
        (node, it["service"]) for node, it in facts.items() if "stopped_by_hand" in it["service"]
    ]
    service = report["service"]
    is_waiting = not report["quorum"] or report["fencing"]["unclean"]
    if not stops or report["maintenance"] == "somebody" or service["lost"]:
        return {}
    if not service["nodes"] and is_waiting:
        return {}
    teller, stop = stops[0]
    typed = stop.get("stopped_on", teller)
    node = next(iter(service["nodes"]), typed if typed in dict(stops) else teller)
    found = {"node": node, "since": _format_time(stop["stopped_by_hand"])}
    found.update({"by": stop["stopped_by"]} if "stopped_by" in stop else {})
    return {"stopped_by_hand": {**found, **({"stopped_on": typed} if typed != node else {})}}


def find(pair: Pair, service: Report) -> list[Finding]:
    stop = service.get("stopped_by_hand")
    return [_to_finding(pair, stop)] if stop else []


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
    # what a host outside its cluster has saved may be over
    members = {host: each for host, each in facts.items() if each.get("pacemaker_runs")}
    name_of = {node["id"]: node["name"] for node in pair["nodes"]}
    for host, fact in (members or facts).items():
        if (since := fact.get("stopped_by_hand")) and not fact.get("paused"):
            typed = fact.get("stopped_on", name_of[host])
            node = next(iter(fact["started"]), typed)
            yield _to_finding(
                pair, {"node": node, "stopped_on": typed, "since": _format_time(since)}
            )
            return


def find_impossible(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    for host, each in facts.items():
        if each.get("cannot_hold"):
            text = (
                "stop_by_hand: hold has no effect without systemd, or with a site's own resource agent, so "
                "Pacemaker restarts the service if it is stopped by hand"
            )
            advice = "set stop_by_hand: restart for this pair, or see docs/stop-by-hand.md"
            yield Finding("stop-by-hand-impossible", WARNING, text, advice).on(host)


def _to_finding(pair: Pair, stop: Mapping[str, str]) -> Finding:
    node, typed = stop["node"], stop.get("stopped_on", stop["node"])
    by = f" by {stop['by']}" if "by" in stop else ""
    text = (
        f"{pair['resource']} was stopped by hand on {typed} at {stop['since']}{by}, and stays stopped until "
        f"it is started {'there' if typed == node else f'on {node}'}"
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
