"""What a person is told before a command stops the service. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.util.findings import ERROR

Report = Mapping[str, Any]


def list_doubts(report: Report, *hosts: str) -> list[str]:
    """Status's doubts about a start on these hosts. A certain fault is no doubt: that is refused."""
    resource = report["service"]["resource"]
    return [
        f"warning: {resource} may not work on {host}: {finding.line}"
        for host in hosts
        for finding in report.get("fitness", {}).get(host, {}).get("findings", ())
        if finding.severity != ERROR
    ]


def describe_outage(pair: Mapping[str, Any], report: Report, node: str) -> str:
    """What a stop costs after which the service starts on that node."""
    if pair["role"] == "agent":
        return "an outage until the roles run again"
    return f"an outage of one stop and one start; no start on {node} has been timed yet"
