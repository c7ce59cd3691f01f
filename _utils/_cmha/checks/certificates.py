"""When the certificates of a pair's hosts expire. Pure."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from typing import Any

from _cmha.cloudera.faults_of_connections import SERVERS_CERTIFICATE
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import ClouderaFacts

Report = Mapping[str, Any]


def list_ends(fact: ClouderaFacts) -> dict[str, int]:
    """By path, or by the address that presents it, when each expires, in seconds since 1970."""
    needs = fact.get("needs")
    if not needs:
        return {}
    of_files = {path: each["ends"] for path, each in needs["files"].items()}
    ends = {**of_files, **(needs.get("presented") or {})}
    return {name: int(end) for name, end in ends.items() if end is not None}


def has_expired_one(report: Report) -> bool:
    ends = (
        end
        for host in report.get("hosts", {}).values()
        for end in host.get("certificates", {}).values()
    )
    return any(end < time.time() for end in ends)


def blame_server(of_agents: Iterable[Report]) -> list[Finding]:
    """For the server's pair. Only the agents show whether they verify. This finding refuses no restart, which
    loads a renewed certificate."""
    refusals = (
        finding
        for report in of_agents
        for fitness in report.get("fitness", {}).values()
        for finding in fitness["findings"]
        if (finding.subject, finding.severity) == (SERVERS_CERTIFICATE, ERROR)
    )
    refusal = next(refusals, None)
    if refusal is None:
        return []
    return [Finding(refusal.code, WARNING, refusal.text, refusal.advice, subject=refusal.subject)]
