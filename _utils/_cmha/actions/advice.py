"""The one next command for a site. Each finding has advice of its own, which knows nothing of the others."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

from _cmha.checks import pause, standby
from _cmha.checks.recovery import Known, Way
from _cmha.master import lock
from _cmha.reports import history, patch_runs, server_version
from _cmha.util import commands
from _cmha.util.findings import Finding, lines

Opts = dict[str, Any]
Report = dict[str, Any]

# By a step of cmha.recover, the findings that it cures
_OUT = ("node-stopped", "node-half-started", "node-unclean")
_LOST = (
    *_OUT,
    "cluster-stopped",
    "host-down",
    "cmha-maintenance",
    "cmha-maintenance-alone",
)
_CURES = {
    **dict.fromkeys(("start", "alone", "fence"), _LOST),
    "join": _OUT,
    "manage": ("cmha-maintenance", "cmha-maintenance-alone"),
    "cleanup": ("resource-failed", "service-blocked"),
    "move": ("service-not-answering",),
}
_CHANGES_THE_PAIR = re.compile(
    r"salt-run (?!cmha\.(status|plan|preflight))|crm_resource|orchestrat"
)


def recall(opts: Opts, site: str, pair: dict[str, Any]) -> Known:
    patching = patch_runs.load(opts, site, pair["pair"]).node
    return Known(
        history.find_left(opts, site, pair), patching, server_version.load(opts, site, pair["pair"])
    )


def ask_for_word(site: str, hosts: list[str]) -> str:
    have = f"{' and '.join(hosts)} {'have' if len(hosts) > 1 else 'has'}"
    command = f"{commands.recover(site)} is_off={','.join(hosts)} confirm=True"
    return f"if you have seen that {have} no power: {command}"


def advise(opts: Opts, site: str, pairs: list[tuple[dict[str, Any], Report]]) -> str | None:
    """Returns the site's advice, and puts it into the reports in place of what it supersedes."""
    troubled = [
        ({**pair, "site": site}, report) for pair, report in pairs if report.get("findings")
    ]
    holder = lock.find_holder(opts, site)
    if holder:
        advice: str | None = f"wait: {holder}"
        for _, report in troubled:
            found = report["findings"]
            _put(report, [replace(each, advice=advice) if _acts(each) else each for each in found])
        return advice
    ways = [Way(pair, report, recall(opts, site, pair)) for pair, report in troubled]
    advice = _of_site(site, ways, [report for _, report in troubled])
    for (pair, report), way in zip(troubled, ways):
        cured = {
            code for each in way.to_service + way.to_good for code in _CURES.get(each.kind, ())
        }
        cured.update(_LOST if way.needs_off else ["host-down"])
        report["outlook"] += [*way.notes, *patch_runs.describe(opts, site, pair["pair"])]
        found = (_without_dead_end(each, report, way) for each in report["findings"])
        _put(
            report,
            [
                replace(each, advice=_cure(each, report, site, advice))
                if each.code in cured
                else each
                for each in found
            ],
        )
    return advice


def _of_site(site: str, ways: list[Way], reports: list[Report]) -> str | None:
    command = f"{commands.recover(site)} confirm=True"
    if any(each.kind != "wait" for way in ways for each in way.to_service + way.to_good):
        return command
    if unknown := [way.needs_off for way in ways if way.needs_off]:
        return ask_for_word(site, unknown)
    down = [
        host for each in reports for host, why in each["silent"].items() if why.code == "host-down"
    ]
    return f"bring {' and '.join(down)} back, then: {command}" if down else None


def _cure(finding: Finding, report: Report, site: str, advice: str | None) -> str | None:
    """A fencing that can't succeed may be pending for minutes."""
    is_dead = finding.code == "node-unclean" and finding.host in report["silent"]
    return ask_for_word(site, [str(finding.host)]) if is_dead else advice


def _without_dead_end(finding: Finding, report: Report, way: Way) -> Finding:
    """Of what ``recover`` doesn't cure."""
    if finding.code in ("service-dead", "service-stopped") and report["paused"]:
        resource, paused = report["service"]["resource"], pause.describe(report["paused"])
        return replace(finding, text=f"{resource} is stopped: the pair is {paused}", advice=None)
    is_moving = any(each.code == "service-in-transition" for each in report["findings"])
    dead_ends = {
        "node-stopped": report["dc"] is None
        or any(f"{finding.host} " in each for each in way.notes),
        "cluster-stopped": way.notes,
        "paused": way.notes,
        "move-constraint-left": is_moving,
        "service-not-answering": _acts(finding) and standby.why_unfit(report, str(finding.host)),
    }
    return replace(finding, advice=None) if dead_ends.get(finding.code) else finding


def _acts(finding: Finding) -> bool:
    return bool(_CHANGES_THE_PAIR.search(finding.advice or ""))


def _put(report: Report, findings: list[Finding]) -> None:
    report.update(findings=findings, problems=lines(findings))
