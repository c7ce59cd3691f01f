"""The one next command for a site. Each finding has advice of its own, which knows nothing of the others."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from _cmha.checks import brief, cures, recovery, situation, standby, unbuilt
from _cmha.checks.recovery import Kind, Plan, State
from _cmha.checks.situation import Known
from _cmha.master import lock, own_host
from _cmha.reports import history, known_pause, patch_runs, server_version
from _cmha.util import commands
from _cmha.util.findings import Finding, lines

Opts = dict[str, Any]
Report = dict[str, Any]


class _Troubled(NamedTuple):
    pair: str
    report: Report
    plan: Plan


def recall(opts: Opts, site: str, pair: dict[str, Any]) -> Known:
    place = (opts, site, pair["pair"])
    return Known(
        left=history.find_left(opts, site, pair),
        patching=patch_runs.load(*place).node,
        pause=known_pause.load(*place),
        packages=server_version.load(*place),
        is_site_paused=known_pause.is_site_paused(opts, site),
        master_host=own_host.find(opts, pair),
    )


def ask_for_word(site: str, hosts: list[str], use: Sequence[str] = ()) -> str:
    have = f"{' and '.join(hosts)} {'have' if len(hosts) > 1 else 'has'}"
    used = f" use={','.join(use)}" if use else ""
    command = f"{commands.recover(site)} is_off={','.join(hosts)}{used} confirm=True"
    return f"if you have verified that {have} no power, run: {command}"


def list_unclean_and_silent(report: Report) -> list[str]:
    """The hosts that Pacemaker waits for. A fencing that can't succeed may be pending for minutes."""
    unclean = (each.host for each in report["findings"] if each.code == "node-unclean")
    return [host for host in dict.fromkeys(unclean) if host in report["silent"]]


def advise(
    opts: Opts, site: str, pairs: list[tuple[dict[str, Any], Report]], is_everything: bool = False
) -> str | None:
    """
    Returns the site's advice, and puts it into the reports in place of what it supersedes.

    ``is_everything``: this master has no other pairs, so a command needs no argument that limits it.
    """
    with_findings = [(pair, report) for pair, report in pairs if report.get("findings")]
    if holder := lock.find_holder(opts, site):
        for _, report in with_findings:
            _put(report, [_put_off(each, f"wait: {holder}") for each in report["findings"]])
        for pair, report in with_findings:
            report["brief"] = brief.summarize(pair, report)
        return f"wait: {holder}"
    troubled = []
    for pair, report in with_findings:
        seen = situation.read(site, pair, report, recall(opts, site, pair))
        if seen.known.pause and not report["paused"]:
            report["last_pause"] = seen.known.pause
        troubled.append(_Troubled(pair["pair"], report, recovery.plan(seen)))
    advice = _of_site(site, troubled)
    for (pair, _), (name, report, plan) in zip(with_findings, troubled):
        notes = [*(note.line for note in plan.notes), *patch_runs.describe(opts, site, name)]
        report["outlook"] += notes
        word = ask_for_word(site, _list_lost(troubled))
        _put(report, [_advised(each, report, plan, advice, word) for each in report["findings"]])
        report["brief"] = brief.summarize(pair, report, notes, advice)
    return advice or _how_to_build(site, pairs, is_everything)


def _how_to_build(
    site: str, pairs: list[tuple[dict[str, Any], Report]], is_everything: bool
) -> str | None:
    """An orchestration of more than the new pairs would also apply what pillar has changed for others."""
    new = [pair["pair"] for pair, report in pairs if unbuilt.is_new_pair(report)]
    if not new:
        return None
    if is_everything and len(new) == len(pairs):
        return "salt-run cmha.preflight, then salt-run state.orch cmha.orchestrate"
    preflight = f"salt-run cmha.preflight site={commands.argument(site)}"
    if len(new) < len(pairs) or len(new) == 1:
        preflight += f" pair={commands.argument(new[0])}"
        return f"{preflight}, then {commands.orchestrate(site, new[0])}"
    return f"{preflight}, then {commands.orchestrate_site(site)}"


def _of_site(site: str, troubled: list[_Troubled]) -> str | None:
    command = f"{commands.recover(site)} confirm=True"
    if any(each.plan.needs_off for each in troubled):
        return ask_for_word(site, _list_lost(troubled))
    if any(step.kind is not Kind.WAIT for each in troubled for step in each.plan.steps):
        return command
    down = [
        host
        for each in troubled
        for host, why in each.report["silent"].items()
        if why.code == "host-down" and not each.report["paused"]
    ]
    return f"bring {' and '.join(down)} back, then run: {command}" if down else None


def _list_lost(troubled: list[_Troubled]) -> list[str]:
    """The hosts of the whole site that a person may have to declare off: one rack may hold several."""
    hosts = (
        host
        for each in troubled
        for host in (each.plan.needs_off, *list_unclean_and_silent(each.report))
    )
    return [host for host in dict.fromkeys(hosts) if host]


def _put_off(finding: Finding, advice: str) -> Finding:
    is_hasty = finding.advice and finding.code in cures.CHANGE_THE_PAIR
    return replace(finding, advice=advice) if is_hasty else finding


def _advised(
    finding: Finding, report: Report, plan: Plan, advice: str | None, word: str
) -> Finding:
    """``advice`` is the site's; ``word`` asks a person to declare hosts off."""
    cured = {"host-down"}.union(*(cures.BY_STEP[step.kind] for step in plan.steps))
    if plan.needs_off:
        cured |= cures.OF_A_LOSS
    if any(finding.subject in step.resources for step in plan.steps if step.kind is Kind.MOUNT):
        cured.add("directory-not-mounted")
    if any(finding.subject in step.resources for step in plan.steps if step.kind is Kind.CLEAR):
        cured.add("move-constraint-left")
    if report["service"].get("is_tried_again") and finding.subject == report["service"]["resource"]:
        cured.discard("resource-failed")  # its own advice names the logs
    if finding.code not in cured:
        return _without_dead_end(finding, report, plan)
    is_dead = finding.code == "node-unclean" and finding.host in report["silent"]
    return replace(finding, advice=word if is_dead else advice)


def _without_dead_end(finding: Finding, report: Report, plan: Plan) -> Finding:
    """Of what ``recover`` doesn't cure."""
    is_kept_out = any(note.host == finding.host for note in plan.notes)
    is_unfinished = plan.state is State.UNFINISHED
    is_unfit = bool(standby.why_unfit(report, str(finding.host)))
    dead_ends = {
        "node-stopped": report["dc"] is None or is_kept_out or is_unfinished,
        "node-unclean": is_unfinished,
        "cluster-stopped": bool(plan.notes),
        "paused": bool(plan.notes),
        "resource-failed": bool(plan.needs_off) and finding.subject in report["fencing"]["devices"],
        "move-constraint-left": any(
            each.code == "service-in-transition" for each in report["findings"]
        ),
        "service-not-answering": is_unfit and report["maintenance"] == "off",
    }
    return replace(finding, advice=None) if dead_ends.get(finding.code) else finding


def _put(report: Report, findings: list[Finding]) -> None:
    report.update(findings=findings, problems=lines(findings))
