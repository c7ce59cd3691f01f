"""On which host a resume has a stopped service started. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from _cmha.checks import standby
from _cmha.pacemaker import crm_mon
from _cmha.util.findings import ERROR, join

Pair = Mapping[str, Any]
Report = Mapping[str, Any]


class Choice(NamedTuple):
    """``why``: what speaks against the holder, if ``node`` is the other one."""

    node: str
    why: str | None = None


def choose(pair: Pair, report: Report, holder: str) -> Choice:
    """The holder, unless only its peer can have the service."""
    own, other = sorted(pair["nodes"], key=lambda each: each["name"] != holder)
    why = _why_not(report, own)
    if not why or _why_not(report, other) or _may_have_another_database(report, own["id"]):
        return Choice(holder)
    return Choice(other["name"], why)


def explain_other_host(report: Report, chosen: str) -> str:
    """Why Pacemaker hasn't left the service on that node, by a report made afterwards."""
    failures = [crm_mon.failure(each) for each in report["failures"] if each["node"] == chosen]
    if failures:
        return f"{join(failures)}; see {crm_mon.logs(report['service']['resource'])} on {chosen}"
    if report["nodes"][chosen] != "online":
        return f"{chosen} is {report['nodes'][chosen]}"
    return f"a constraint keeps it from {chosen}, or prefers the other host; see crm_simulate -L -s"


def _why_not(report: Report, node: Mapping[str, Any]) -> str | None:
    name, state = node["name"], report["nodes"][node["name"]]
    if state == "silent":
        return f"{name} is down"
    if state == "stopped":
        return f"{name} is out of its cluster"
    if state != "online":
        return f"{name} is {state}"
    if faults := standby.why_not_started(report, node["id"]):
        return f"it would not work on {name}: {join(faults)}"
    for each in report["leftovers"]:
        is_ban = each["id"].startswith("cli-ban")
        if each["resource"] == report["service"]["resource"] and is_ban == (each["node"] == name):
            return f"the constraint {each['id']} keeps it from {name}"
    return None


def _may_have_another_database(report: Report, host: str) -> bool:
    """The holder may be the only host that knows of a move of the database, and have a typing error."""
    findings = report["fitness"].get(host, {}).get("findings", ())
    return any(each.code == "database-mismatch" and each.severity != ERROR for each in findings)
