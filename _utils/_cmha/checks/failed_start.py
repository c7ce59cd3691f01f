"""
Whether a start that has failed on a host still counts against that host. Pure.

It counts until the service has worked there, unless its cause was known: a check named a certain fault at the
first look, or the other host failed in the same outage. The finding only makes a pair poor. No rule that
starts, stops or moves the service reads it, since only a start can show that the cause is gone.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from _cmha.checks import service_state, standby
from _cmha.pacemaker import crm_mon
from _cmha.util import ages, commands
from _cmha.util.findings import WARNING, Concern, Finding
from _cmha.util.host_facts import FailedStart, Health

Pair = Mapping[str, Any]
Report = Mapping[str, Any]
Facts = Mapping[str, Health]  # by minion id

# The verdicts: no cause is known; a check has named one; the other host has failed alike
COUNTS, NAMED, SHARED = "counts", "named", "shared"

# For so long after a failure, a resource agent's acquittal of both hosts is about that failure
_ACQUITTAL_SECONDS = 3600


def find(pair: Pair, facts: Facts, report: Report, told: Sequence[Finding]) -> Iterator[Finding]:
    """``told``: the findings so far. They say more of a host that has the service, a crash loop, or a
    failure that Pacemaker still lists."""
    resource, state = pair["resource"], service_state.of_report(report)
    has_loop = {each.host for each in told if each.code == "crash-loop"}
    is_listed = {each["node"] for each in report["failures"] if each["resource"] == resource}
    for node in pair["nodes"]:
        host, name = node["id"], node["name"]
        failed = _find_open(facts, host)
        if not failed or _judge(host, failed, facts, report) != COUNTS:
            continue
        if name in (*state.listed, *state.seen, *is_listed) or host in has_loop:
            continue
        age = ages.span(time.time() - failed["last"])
        text = (
            f"{resource} has not run successfully on {name} since it failed there {age} ago: "
            f"{failed['reason']}"
        )
        advice = (
            f"fix the cause (see {crm_mon.logs(pair['service'])} on that host), then test {name} with a "
            f"drill: {commands.on_pair('failover', pair)} drill=True"
        )
        finding = Finding("start-failed", WARNING, text, advice, host, subject=resource)
        yield finding.concerning(Concern.START)


def list_new_verdicts(facts: Facts, report: Report) -> dict[str, str]:
    """By host, the verdict on its failure, where its note doesn't have that yet."""
    verdicts = {}
    for host in facts:
        failed = _find_open(facts, host)
        if failed and (verdict := _judge(host, failed, facts, report)) != failed["verdict"]:
            verdicts[host] = verdict
    return verdicts


def _find_open(facts: Facts, host: str) -> FailedStart | None:
    failed = facts[host].get("failed_start") if host in facts else None
    return failed if failed and not failed["served_again"] else None


def _judge(host: str, failed: FailedStart, facts: Facts, report: Report) -> str:
    if _is_named(host, failed, facts, report):
        return NAMED
    peers = (peer for peer in facts if peer != host)
    if failed["verdict"] == SHARED or any(
        _has_failed_too(failed, it, facts, report) for it in peers
    ):
        return SHARED
    return COUNTS


def _is_named(host: str, failed: FailedStart, facts: Facts, report: Report) -> bool:
    if failed["verdict"] is not None:  # a fault that comes after the first look isn't the cause
        return failed["verdict"] == NAMED
    return bool(standby.why_unfit(report, host) or facts[host]["service"]["unfit"])


def _has_failed_too(failed: FailedStart, peer: str, facts: Facts, report: Report) -> bool:
    """By the peer's own note, or else by the word of its resource agent."""
    life, other = facts[peer].get("life"), facts[peer].get("failed_start")
    if other and _are_of_one_outage(failed, other):
        # a check that has named the peer's fault would have named it on this host too
        return not _is_named(peer, other, facts, report)
    acquitted = life.get("acquitted") if life else None
    return acquitted is not None and 0 <= acquitted - failed["first"] < _ACQUITTAL_SECONDS


def _are_of_one_outage(failed: FailedStart, other: FailedStart) -> bool:
    """Neither host has served between the two failures."""
    if other["last"] < (failed["served_before"] or 0):
        return False
    return (other["served_before"] or 0) <= failed["first"] <= (other["served_again"] or math.inf)
