"""Hosts and pairs that no orchestration has set up yet, by status's report. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

Report = Mapping[str, Any]


def is_new_host(report: Report, host: str | None) -> bool:
    """Its cluster is stopped, and the CIB on its disk doesn't have the service."""
    saved = report.get("hosts", {}).get(host, {}).get("saved")
    return bool(saved) and not saved["has_service"]


def is_new_pair(report: Report) -> bool:
    """Both hosts have to answer: a silent one may be the only one that was set up."""
    hosts = report.get("hosts", {})
    if len(hosts) < 2 or report["silent"]:
        return False
    if all(is_new_host(report, host) for host in hosts):
        return True
    # Debian's packages start a cluster of their own, which has neither of the pair's nodes
    is_empty = bool(report["service"].get("is_missing")) and not report["others"]
    return is_empty and all(
        report["nodes"][seen["node"]] == "offline" or is_new_host(report, host)
        for host, seen in hosts.items()
    )
