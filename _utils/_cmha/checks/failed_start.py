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

from _cmha.checks import standby
from _cmha.pacemaker import crm_mon
from _cmha.util import ages, commands
from _cmha.util.findings import WARNING, Concern, Finding
from _cmha.util.host_facts import FailedStart, Health

Pair = Mapping[str, Any]
Report = Mapping[str, Any]
Facts = Mapping[str, Health]  # by minion id

# For so long after a failure, a resource agent's acquittal of both hosts is about that failure
_ACQUITTAL_SECONDS = 3600


def find(pair: Pair, facts: Facts, report: Report, told: Sequence[Finding]) -> Iterator[Finding]:
    """``told``: the findings so far. They say more of a host that has the service, a crash loop, or a
    failure that Pacemaker still lists."""
    resource, service = pair["resource"], report["service"]
    has_loop = {each.host for each in told if each.code == "crash-loop"}
    is_listed = {each["node"] for each in report["failures"] if each["resource"] == resource}
    for node in pair["nodes"]:
        host, name = node["id"], node["name"]
        failed = _find_open(facts, host)
        if not failed or _is_excused(host, failed, facts, report):
            continue
        if name in (*service["nodes"], *service["seen"], *is_listed) or host in has_loop:
            continue
        text = (
            f"{resource} failed on {name} {ages.span(time.time() - failed['last'])} ago, and has not "
            f"worked there since: {failed['reason']}"
        )
        advice = (
            f"see {crm_mon.logs(pair['service'])} there and fix the cause, then test {name}: "
            f"{commands.on_pair('failover', pair)} drill=True"
        )
        finding = Finding("start-failed", WARNING, text, advice, host, subject=resource)
        yield finding.concerning(Concern.START)


def list_new_verdicts(facts: Facts, report: Report) -> dict[str, bool]:
    """By host, whether its failure is excused, where its note doesn't say so yet."""
    verdicts = {}
    for host in facts:
        if failed := _find_open(facts, host):
            is_excused = _is_excused(host, failed, facts, report)
            if is_excused != failed["is_excused"]:
                verdicts[host] = is_excused
    return verdicts


def _find_open(facts: Facts, host: str) -> FailedStart | None:
    failed = facts[host].get("failed_start") if host in facts else None
    return failed if failed and not failed["served_again"] else None


def _is_excused(host: str, failed: FailedStart, facts: Facts, report: Report) -> bool:
    if failed["is_excused"]:
        return True
    # a fault that comes later isn't the cause
    is_first_look = failed["is_excused"] is None
    if is_first_look and (standby.why_unfit(report, host) or facts[host]["service"].get("unfit")):
        return True
    return any(_has_failed_too(failed, facts[peer]) for peer in facts if peer != host)


def _has_failed_too(failed: FailedStart, peer: Health) -> bool:
    """In one outage: neither host has served between the two failures."""
    life, other = peer.get("life"), peer.get("failed_start")
    acquitted = life.get("acquitted") if life else None
    if acquitted and 0 <= acquitted - failed["first"] < _ACQUITTAL_SECONDS:
        return True
    if not other or other["last"] < (failed["served_before"] or 0):
        return False
    return (other["served_before"] or 0) <= failed["first"] <= (other["served_again"] or math.inf)
