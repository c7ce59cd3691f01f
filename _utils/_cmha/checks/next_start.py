"""What a person is told before a command stops the service. Pure.

Each finding says what it concerns, so nothing here names a code.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from _cmha.checks import service_state, start_times
from _cmha.cloudera import java_unproven
from _cmha.util.findings import ERROR, WARNING, Concern, Finding
from _cmha.util.host_facts import ClouderaFacts

Report = Mapping[str, Any]


def list_doubts(report: Report, *hosts: str) -> list[Finding]:
    """Status's warnings on a stop after which the service starts on these hosts. A certain fault is no doubt:
    that is refused."""
    if not hosts:
        return []
    known, where = report.get("hosts", {}), service_state.of_report(report).listed
    is_move = any(known.get(host, {}).get("node") not in where for host in hosts)
    concerns = [Concern.STOP, Concern.MOVE] if is_move else [Concern.STOP]
    found = select(report, *concerns)
    for host in hosts:
        found += [each for each in select(report, Concern.START) if each.host == host]
    return list(dict.fromkeys(found))


def warn_of_fencing(report: Report) -> list[Finding]:
    return select(report, Concern.FENCING)


def select(report: Report, *concerns: Concern) -> list[Finding]:
    """Of a report's findings and warnings, those that concern any of these."""
    found = [*report.get("findings", ()), *report.get("warnings", {}).get("findings", ())]
    return [each for each in found if each.concerns.intersection(concerns)]


def to_lines(resource: str, warnings: Iterable[Finding]) -> list[str]:
    """As they stand among a command's steps, each once."""
    return list(dict.fromkeys(to_line(resource, each) for each in warnings))


def to_line(resource: str, warning: Finding) -> str:
    return f"warning: {describe(resource, warning)}"


def describe(resource: str, warning: Finding) -> str:
    """A warning's line, in status and in a plan."""
    if Concern.START in warning.concerns:
        return f"{resource} may not work on {warning.host}: {warning.line}"
    return warning.line


def report_unproven(facts: Mapping[str, ClouderaFacts]) -> Report:
    """A report's field ``unproven``, if any."""
    needs = {host: its for host, each in facts.items() if (its := each.get("needs"))}
    by_host = {
        host: lines
        for host, own in needs.items()
        for runner in needs.values()
        if (lines := java_unproven.describe(own, runner))
    }
    return {"unproven": by_host} if by_host else {}


def warn_of_unproven(report: Report) -> list[Finding]:
    return [
        Finding("java-option-unproven", WARNING, line, host=host).concerning(Concern.START)
        for host, lines in report.get("unproven", {}).items()
        for line in lines
    ]


def why_no_drill(report: Report) -> list[Finding]:
    """A drill can wait. Another stop may be the cure, as when it frees the database's connections."""
    found = select(report, Concern.NO_DRILL)
    return [each.with_severity(ERROR) for each in found[:1]]  # the hosts have one database


def why_no_restart(report: Report) -> list[Finding]:
    """What the running service would lose by its next start, on either host."""
    return [each.with_severity(ERROR) for each in select(report, Concern.NO_RESTART)]


def forbids_drill(report: Report) -> bool:
    """Whether nobody should be advised to try one."""
    doubts = select(report, Concern.START, Concern.NO_DRILL, Concern.NO_RESTART)
    return bool(report.get("fitness") or doubts)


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
        return f"an outage of {start} for the start, plus the time to stop"
    if pair["role"] == "agent":
        return "an outage until the roles run again"
    return "an outage of unknown length (no start has been timed yet)"
