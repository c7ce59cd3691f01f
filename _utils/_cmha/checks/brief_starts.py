"""
One line for a start that has failed. Pure.

Pacemaker's list of failures, its forecast, the host's count of deaths and the record of a drill each tell
of the same failure.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from _cmha.checks import outlook
from _cmha.pacemaker import crm_mon
from _cmha.util.findings import Finding

Report = Mapping[str, Any]
Failure = Mapping[str, Any]

# Each says why a drill can't have passed
_CAUSES = ("resource-failed", "start-failed", "crash-loop")


def fold(findings: Sequence[Finding], report: Report, then: str | None) -> list[Finding]:
    """``then`` is the site's next command. It only cleans up, so the line says where the cause is found."""
    alike: dict[tuple[str, str], list[tuple[Failure, Finding]]] = {}
    for failure in report["failures"]:
        if failure["task"] == "start" and (finding := _find(findings, failure)):
            key = (failure["resource"], failure["reason"])
            alike.setdefault(key, []).append((failure, finding))
    told = [each for each in findings if not _repeats_first_start(each, findings)]
    for (failure, first), *others in alike.values():
        hosts = [first.host, *(each.host for _, each in others)]
        loops = [each for each in told if _is_loop(each, first.subject) and each.host in hosts]
        dooms = _list_dooms(told, report, failure)
        text = first.text + "".join(f"; the same on {each['node']}" for each, _ in others)
        text += "".join(_tell_deaths(report, str(each.host)) for each in loops)
        if dooms:
            text += f"; so {report['service']['resource']} can't fail over to {failure['node']}"
        if then and first.advice == then:
            text += f"; see {crm_mon.logs(failure['resource'])} on that host, and fix the cause"
        line = replace(first, text=text, host=None if others else first.host)
        repeats = [*(each for _, each in others), *loops, *dooms]
        told = [line if each == first else each for each in told if each not in repeats]
    return told


def fold_drill(
    findings: Sequence[Finding], lines: Sequence[str], report: Report
) -> tuple[list[Finding], list[str]]:
    """The findings and the outlook's lines. No drill can be repeated before the failure's own cure."""
    warnings = report.get("warnings", {}).get("findings", ())
    drill = next((each for each in warnings if each.code == "drill-failed"), None)
    resource = report["service"]["resource"]
    cause = next((it for it in findings if it.code in _CAUSES and it.subject == resource), None)
    if not drill or not cause:
        return list(findings), list(lines)
    with_drill = replace(cause, text=f"{drill.text}; {cause.text}")
    return (
        [with_drill if each == cause else each for each in findings],
        [each for each in lines if each != drill.line],
    )


def _repeats_first_start(finding: Finding, findings: Sequence[Finding]) -> bool:
    """The finding of a start that has failed in a pause counts the deaths, and says how to go on."""
    hosts = [each.host for each in findings if each.code == "first-start-failed"]
    if finding.code == "paused":
        return bool(hosts)
    return finding.code == "crash-loop" and finding.host in hosts


def _find(findings: Sequence[Finding], failure: Failure) -> Finding | None:
    text = crm_mon.failure(failure)
    listed = (each for each in findings if each.code == "resource-failed")
    return next(
        (it for it in listed if it.subject == failure["resource"] and text in it.text), None
    )


def _is_loop(finding: Finding, resource: str | None) -> bool:
    return (finding.code, finding.subject) == ("crash-loop", resource)


def _tell_deaths(report: Report, host: str) -> str:
    """A single death is the failed start itself."""
    seen = report["hosts"][host]
    deaths = seen.get("deaths") or 0
    return f"; it has failed {deaths} times in a row on {seen['node']}" if deaths > 1 else ""


def _list_dooms(findings: Sequence[Finding], report: Report, failure: Failure) -> list[Finding]:
    """The forecast that nothing takes over, if this failure is all that it rests on."""
    on_node = [each for each in report["failures"] if each["node"] == failure["node"]]
    is_only_one = all(each["resource"] == failure["resource"] for each in on_node)
    is_of_service = failure["resource"] == report["service"]["resource"]
    causes = outlook.causes_of_doom(report)
    are_failures = all(
        it.code == "resource-failed" or it.subject == outlook.FAILURES for it in causes
    )
    is_standby = failure["node"] not in report["service"]["nodes"]
    if not (causes and are_failures and is_standby and (is_of_service or is_only_one)):
        return []
    dooms = {each.text for each in outlook.doom_findings(report)}
    return [each for each in findings if each.text in dooms]
