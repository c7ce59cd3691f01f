"""What a person is told before a command stops the service. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.checks import start_times
from _cmha.util.findings import ERROR, Finding

Report = Mapping[str, Any]


def list_doubts(report: Report, *hosts: str) -> list[str]:
    """Status's doubts about a start on these hosts. A certain fault is no doubt: that is refused."""
    resource, lines = report["service"]["resource"], []
    for host in hosts:
        unfit = report.get("fitness", {}).get(host, {}).get("findings", ())
        doubts = [each for each in unfit if each.severity != ERROR]
        doubts += [each for each in find_crash_loops(report) if each.host == host]
        lines += [f"warning: {resource} may not work on {host}: {each.line}" for each in doubts]
    return lines


def find_crash_loops(report: Report) -> list[Finding]:
    """They make a pair poor, and refuse no start: only a start shows that their cause is gone."""
    return [
        each
        for each in report.get("findings", ())
        if each.code in ("crash-loop", "role-crash-loop")
    ]


def describe_outage(pair: Mapping[str, Any], report: Report, node: str) -> str:
    """What a stop costs after which the service starts on that node."""
    start = start_times.expected(report, node)
    if start:
        return f"an outage of {start} for the start, plus the stop"
    if pair["role"] == "agent":
        return "an outage until the roles run again"
    return "an outage of one stop and one start; no start has been timed yet"
