"""
What status knows of a pair that doesn't change its health. Pure.

Each warning is a finding in the report's ``warnings``, from which the metrics and the plans take it, and a
line in its ``outlook``, which the screen and the page show.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from _cmha.checks import (
    database_change,
    next_start,
    outlook,
    server,
    start_times,
    status_guard,
    status_heal,
    status_life,
    status_service,
)
from _cmha.util import ages
from _cmha.util.findings import ERROR, WARNING, Concern, Finding
from _cmha.util.host_facts import Health

Pair = Mapping[str, Any]
Report = Mapping[str, Any]
Facts = Mapping[str, Health]  # by minion id


def find(pair: Pair, facts: Facts, report: Report, known: Sequence[Finding]) -> list[Finding]:
    """``known`` are those that have been found together with a pair's problems."""
    of_node = {node["name"]: facts[node["id"]] for node in pair["nodes"] if node["id"] in facts}
    return [
        *outlook.warn_of_cut(report),
        *server.warn(pair, facts),
        *database_change.warn_of_moved_name(pair, facts),
        *known,
        *next_start.warn_of_unproven(report),
        *status_service.warn_of_pages(pair, of_node),
        *status_life.warn_of_death(pair, of_node),
        *start_times.warn_of_timeout(pair, report),
        *status_heal.warn_of_blind_spot(pair, facts),
        *status_guard.warn(facts),
        *_warn_of_stop_timeouts(pair, facts),
    ]


def to_fields(report: Report, warnings: Sequence[Finding], news: Sequence[str]) -> dict[str, Any]:
    """A report's ``outlook``, and perhaps ``warnings``. ``news`` are lines on what is well, or under way."""
    resource = report["service"]["resource"]
    lines = [next_start.describe(resource, each) for each in warnings]
    # The outlook tells a difference between the hosts once, but it concerns a start on either.
    of_hosts = (each for host in report["fitness"].values() for each in host["findings"])
    untold = [each for each in of_hosts if each.severity != ERROR and each not in warnings]
    fields: dict[str, Any] = {"outlook": [*outlook.foresee_takeovers(report), *lines, *news]}
    if warnings or untold:
        fields["warnings"] = {"findings": [*warnings, *untold]}
    return fields


def add(report: dict[str, Any], warning: Finding) -> None:
    """Add a warning that only the master's own data show."""
    report["outlook"] = [*report["outlook"], warning.line]
    report["warnings"] = {"findings": [*report.get("warnings", {}).get("findings", ()), warning]}


def warn_of_drill(failed: str, command: str, has_lost_hosts: bool = False) -> Finding:
    """``failed`` is when the last drill began; ``command`` repeats it."""
    age = ages.age(failed)
    text = f"the last drill failed {f'{age} ago' if age else f'at {failed}'}"
    if has_lost_hosts:
        text += ", because Hadoop hosts stopped reporting after the move"
    advice = (
        f"find the cause with salt-run cmha.history and fix it, then repeat the drill: {command}"
    )
    return Finding("drill-failed", WARNING, text, advice)


def _warn_of_stop_timeouts(pair: Pair, facts: Facts) -> Iterator[Finding]:
    devices = sorted({name for each in facts.values() for name in each["hasty_devices"]})
    if not devices:
        return
    key = f"cmha:pairs:{pair['pair']}:pacemaker:primitives"
    text = (
        f"no stop timeout is set for the fence device{'s' if devices[1:] else ''} {', '.join(devices)}, so "
        "if a host loses power together with its BMC, the surviving host may be fenced"
    )
    advice = (
        f"set operations: {{stop: {{timeout: 300s}}}} for each device under {key}, and orchestrate, which "
        "restarts nothing"
    )
    finding = Finding("fence-stop-timeout-missing", WARNING, text, advice, path=key)
    yield finding.concerning(Concern.FENCING)
