"""When the service last served on each node, and what has changed there since. It never affects health."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from _cmha.checks import outlook
from _cmha.util import ages
from _cmha.util.host_facts import LastServed

Served = dict[str, Any]


def of_host(note: LastServed | None) -> Served:
    """A node's entry in the field ``served``, from ``cmha_served.seen``."""
    note = note or {"last": None, "never": False, "since": 0, "changed": None, "unchecked": []}
    return {
        "state": "served" if note["last"] else "never" if note["never"] else "unknown",
        "last": _iso(note["last"]),
        "watched_since": _iso(note["since"]),
        "changed": note["changed"],
        "unchecked": note["unchecked"],
    }


def find_latest(report: Mapping[str, Any]) -> list[str]:
    """The node on which the service has served last, if a host knows that."""
    times = {node: each["last"] for node, each in report["served"].items() if each["last"]}
    return [max(times, key=times.__getitem__)] if times else []


def complete(report: dict[str, Any], last_ran: Mapping[str, str], drill: str | None) -> None:
    """Add to a pair's report what the history knows by node, and say it all in the outlook.
    ``drill`` is the command that would prove a node, unless a start may fail."""
    remarks = {}
    failed = {each.host for each in report.get("findings", ()) if each.code == "start-failed"}
    have_failed = {each["node"] for host, each in report["hosts"].items() if host in failed}
    for node, served in report["served"].items():
        if served["state"] == "unknown":
            served["last"] = last_ran.get(node)
        remarks[node] = _remark(served) + (f": {drill}" if drill and not served["last"] else "")
        if node in have_failed:
            remarks[node] = ", where its last start has failed"
    longer = dict(zip(outlook.harmless(report), outlook.harmless(report, remarks)))
    report["outlook"] = [longer.get(line, line) for line in report["outlook"]]


def _remark(served: Served) -> str:
    if served["state"] == "never":
        return ", where it has never run"
    if not served["last"]:
        return "; it is unknown whether the service has ever run there"
    age = ages.age(served["last"])
    when = f"{age} ago" if age else f"at {served['last']}"
    verb = "it last worked" if served["state"] == "served" else "it last ran"
    parts = [f", where {verb} {when}"]
    if served["changed"] is None:
        parts.append("changes on that host since then are unknown")
    elif served["changed"]:
        parts.append(f"changed on that host since then: {', '.join(served['changed'])}")
    if served["unchecked"]:
        parts.append(f"not compared: {', '.join(served['unchecked'])}")
    return "; ".join(parts)


def _iso(seconds: float | None) -> str | None:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds)) if seconds else None
