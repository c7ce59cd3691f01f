"""
Of a pair's findings, what a tired person needs: the causes first, each once, and nothing that only follows
from them. The screens and the page show this; ``verbose=True`` and JSON have every finding. Pure.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from _cmha.checks import brief_starts, service_state, standby, status_pause, unbuilt
from _cmha.checks.outlook import FAILURES
from _cmha.checks.service_state import Phase
from _cmha.util.findings import Finding, lines

Pair = Mapping[str, Any]
Report = Mapping[str, Any]

# That the service doesn't work. Where a host has a certain fault, these are its consequences there.
_SYMPTOMS = frozenset((
    "service-in-transition", "service-dead", "service-not-answering", "roles-missing", "host-not-heard",
))  # fmt: skip
# What may keep a service from working that runs. Other faults only matter at its next start.
_AT_RUN_TIME = frozenset((
    "database-unreachable", "database-refuses", "server-down", "server-unreachable", "server-refuses",
    "certificate-expires", "mount-hangs", "directory-not-mounted", "directory-unusable", "directory-full",
))  # fmt: skip
# The service may run twice, or can't be ended. These come before any cause.
_URGENT = frozenset((
    "split-brain", "service-runs-twice", "stray-process", "service-outside-cluster", "service-blocked",
))  # fmt: skip
# What matters of a pair that isn't built yet. The orchestration sees to all else.
_BEFORE_THE_BUILD = frozenset(("pillar-invalid", "service-state-unknown"))
# That nobody is served
_OUTAGE = frozenset(("service-stopped", "client-address-not-served"))


def summarize(
    pair: Pair, report: Report, notes: Sequence[str] = (), then: str | None = None
) -> dict[str, Any]:
    """
    The field ``brief`` of a report. ``notes`` are the lines of its outlook that ask for a person, and
    ``then`` is the site's next command.
    """
    findings = select(pair, report, then)
    outlook = report["outlook"]
    if unbuilt.is_new_pair(report):
        outlook = []
    elif _is_down_for_known_causes(report):
        outlook = [*_of_healing(report), *notes]
    findings, outlook = brief_starts.fold_drill(findings, outlook, report)
    return {"findings": findings, "problems": lines(findings), "outlook": outlook}


def select(pair: Pair, report: Report, then: str | None = None) -> list[Finding]:
    if unbuilt.is_new_pair(report):
        return _merge([each for each in report["findings"] if each.code in _BEFORE_THE_BUILD])
    faults = _list_faults(report)
    told = [each for each in report["findings"] if not _follows(each, pair, report)]
    told = brief_starts.fold(told, report, then)
    if _is_stopped_in_pause(report) and any(each.code in status_pause.GONE for each in told):
        told = [each for each in told if each.code != "paused"]  # that finding names the pause
    urgent = [each for each in told if each.code in _URGENT]
    told = [each for each in told if each not in urgent]
    if not _is_down_for_known_causes(report):
        return [*urgent, *_merge(told)]
    # a forecast of the standby may have told its faults as its causes
    keys = {(each.code, each.subject) for each in faults}
    others = [each for each in told if (each.code, each.subject) not in keys]
    causes = [_as_told(each, report["findings"]) for each in faults]
    symptoms = [each for each in others if each.code in _SYMPTOMS]  # these have no known cause
    rest = [each for each in others if each not in symptoms]
    return [*urgent, *_merge([*symptoms, *dict.fromkeys(causes), *rest])]


def is_fault_of_host(finding: Finding, report: Report) -> bool:
    return finding.code in {each.code for each in _list_faults(report)}


def _list_faults(report: Report) -> list[Finding]:
    return [fault for host in report.get("hosts", ()) for fault in standby.why_unfit(report, host)]


def _as_told(fault: Finding, findings: Sequence[Finding]) -> Finding:
    """Status may have given it another advice."""
    key = (fault.code, fault.host, fault.subject, fault.text)
    alike = (each for each in findings if (each.code, each.host, each.subject, each.text) == key)
    return next(alike, fault)


def _is_down_for_known_causes(report: Report) -> bool:
    """The pair is bad, and each host that answers has a certain fault."""
    hosts = report.get("hosts", {})
    are_unfit = all(standby.why_unfit(report, host) for host in hosts)
    return report["health"] == "bad" and bool(hosts) and are_unfit


def _follows(finding: Finding, pair: Pair, report: Report) -> bool:
    """Whether another finding of the report is its cause."""
    hosts = [finding.host] if finding.host else list(report.get("hosts", ()))
    has_cause = bool(hosts) and all(_has_cause(report, each) for each in hosts)
    if _is_stopped_in_pause(report):
        has_cause = False  # a person has stopped it, whatever else is wrong
    if finding.code in _SYMPTOMS:
        return has_cause and not _has_failed(report, hosts, "stop")
    if finding.code in _OUTAGE:
        return (
            has_cause
            or "stopped_by_hand" in report["service"]
            or _has_failed(report, hosts, "start")
        )
    if finding.code == "resource-failed" and finding.subject == pair["resource"]:
        return has_cause and not _has_failed(report, hosts, "stop")
    if finding.code == "node-not-online":
        return _is_only_stopped(report, finding.host)
    if finding.code == "pillar-drift":  # a new host differs in everything
        return unbuilt.is_new_host(report, finding.host)
    return (finding.code, finding.subject) == ("service-cannot-start", FAILURES)


def _is_stopped_in_pause(report: Report) -> bool:
    return service_state.of_report(report).phase is Phase.STOPPED_IN_PAUSE


def _is_only_stopped(report: Report, host: str | None) -> bool:
    """Whether that host's stopped cluster, which has a finding, is all that prevents a failover."""
    codes = {each.code for each in report["findings"] if each.host == host}
    causes = {cause.code for each in report["survival"].values() for cause in each["why"]}
    return "node-stopped" in codes and causes == {"node-not-online"}


def _has_cause(report: Report, host: str) -> bool:
    """Whether a certain fault of that host explains that the service doesn't work there."""
    codes = {each.code for each in standby.why_unfit(report, host)}
    runs = report["hosts"].get(host, {}).get("node") in service_state.of_report(report).seen
    return bool(codes & _AT_RUN_TIME if runs else codes)


def _has_failed(report: Report, hosts: Sequence[str], task: str) -> bool:
    """Whether that task of the service has failed on one of these hosts."""
    nodes = {report["hosts"][each]["node"] for each in hosts if each in report["hosts"]}
    return any(
        (each["resource"], each["task"]) == (report["service"]["resource"], task)
        and each["node"] in nodes
        for each in report["failures"]
    )


def _of_healing(report: Report) -> list[str]:
    if not report["service"].get("is_tried_again"):
        return []
    resource = report["service"]["resource"]
    return [f"self-healing starts {resource} by itself once the cause is fixed"]


# --- one line for what is alike ------------------------------------------------------------------


def _merge(findings: Sequence[Finding]) -> list[Finding]:
    """Findings are alike if they differ only in their host, or in the path that they are about."""
    alike: dict[tuple[str, str], list[Finding]] = {}
    for each in findings:
        text = each.text.replace(_path(each), "\0") if _path(each) else each.text
        text = text.replace(each.host, "\0") if each.host else text
        alike.setdefault((each.code, text), []).append(each)
    return [line for group in alike.values() for line in _join(group)]


def _join(alike: list[Finding]) -> list[Finding]:
    """One line, or one for each host where the hosts have different paths."""
    paths: dict[str | None, list[str]] = {}
    for each in alike:
        paths.setdefault(each.host, []).append(_path(each))
    first, *other_hosts = paths
    if any(sorted(paths[each]) != sorted(paths[first]) for each in other_hosts):
        return [_join([each for each in alike if each.host == host])[0] for host in paths]
    other_paths = [each for each in dict.fromkeys(paths[first]) if each != _path(alike[0])]
    same = [f"for {', '.join(other_paths)}"] if other_paths else []
    same += [f"on {each}" for each in other_hosts if each]
    if not same:
        return alike[:1]
    text = f"{alike[0].text}; the same {', and '.join(same)}"
    advice = alike[0].advice
    if advice and any(each.advice != advice for each in alike):
        advice += ", and likewise for the others"
    return [replace(alike[0], text=text, advice=advice, host=None if other_hosts else first)]


def _path(finding: Finding) -> str:
    return finding.subject if finding.subject and finding.subject.startswith("/") else ""
