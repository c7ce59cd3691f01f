"""
What a person reads after ``state.orch cmha.orchestrate``. Pure.

The changes come first, then the states that have failed. The verdict comes last, where the terminal keeps it:
each pair's result, the warnings, the errors, and the next command.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.checks import next_start, status_fencing
from _cmha.screens import layout, parts
from _cmha.screens.change_list import tell_faults
from _cmha.screens.layout import Line
from _cmha.screens.orchestrated_pair import OrchestratedPair
from _cmha.screens.orchestration_run import Run
from _cmha.util import commands, enumeration, state_returns
from _cmha.util.findings import Finding

States = Mapping[str, Mapping[str, Any]]  # as Salt returns them, by its own keys

_COMMAND = "salt-run state.orch cmha.orchestrate"

# Beyond so many pairs, their changes are left to the job cache, and the unchanged ones are only counted
_MOST_PAIRS = 8


def to_lines(run: Run, states: States) -> list[Line]:
    returns = {each["__id__"]: each for each in states.values() if "__id__" in each}
    pairs = [OrchestratedPair(each, returns, run.is_test) for each in run.pairs.values()]
    errors = [*_select_names(states, "fail_without_changes")]
    errors += filter(None, (pair.tell_error() for pair in pairs))
    has_failed = any(each["result"] is False for each in states.values())
    afterwards = [
        parts.without_code(" ".join(line.split())).at(pair.run.site, pair.run.name)
        for pair in pairs
        for line in pair.list_warnings()
    ]
    warnings = [each for each in run.warnings if not _is_repeated(each, afterwards)] + afterwards
    reports = [pair.run.report for pair in pairs]
    verdict = [
        *_list_rows(run, pairs),
        *((f"{pair.place}: {each}", None) for pair in pairs for each in pair.run.remarks),
        *parts.with_times(tell_faults(warnings, errors), warnings, reports, states),
        *_sum_up_sites(states),
        (f"next: {_advise(run, pairs, has_failed)}", None),
    ]
    return _join_paragraphs(
        _list_changes(pairs),
        [line for pair in pairs for line in pair.show_failure()],
        _count_states(run, states),
        verdict,
    )


def _select(states: States, function: str) -> list[Mapping[str, Any]]:
    return [each for key, each in state_returns.in_order(states) if key.endswith(f"_|-{function}")]


def _select_names(states: States, function: str) -> list[str]:
    return [each["name"] for each in _select(states, function)]


def _list_changes(pairs: Sequence[OrchestratedPair]) -> list[Line]:
    changed = [pair for pair in pairs if pair.changes]
    if len(changed) > _MOST_PAIRS:
        return []
    return [line for pair in changed for line in ((f"{pair.place}:", None), *pair.changes)]


def _count_states(run: Run, states: States) -> list[Line]:
    """The first two lines are those of Salt's own summary, to the blank: scripts look for them."""
    results = [each["result"] for each in states.values()]
    failed, tested = results.count(False), results.count(None)
    changed = sum(bool(each.get("changes")) for each in states.values())
    details = [f"unchanged={tested}"] if tested else []
    details += [f"changed={changed}"] if changed else []
    width = len(str(max(results.count(True), failed, tested)))
    succeeded = f"Succeeded: {len(results) - failed:>{width}}"
    lines: list[Line] = [
        (f"{succeeded} ({', '.join(details)})" if details else succeeded, None),
        (f"Failed:    {failed:>{width}}", "bad" if failed else None),
    ]
    if run.jid:
        lines.append((f"Details:   salt-run --out=highstate jobs.lookup_jid {run.jid}", None))
    return lines


def _list_rows(run: Run, pairs: Sequence[OrchestratedPair]) -> list[Line]:
    """Sites with a failure come last."""
    failed_sites = {pair.run.site for pair in pairs if pair.failed_step}
    is_long = len(pairs) > _MOST_PAIRS
    counted = [pair for pair in pairs if is_long and pair.result == "unchanged"]
    listed = sorted(
        (pair for pair in pairs if pair not in counted),
        key=lambda each: each.run.site in failed_sites,
    )
    rows = [(pair.place, pair.result, pair.tell_service(), pair.tell_standby()) for pair in listed]
    rows += [
        (site, "refused", "by preflight; nothing was changed", "") for site in run.refused_sites
    ]
    healths = [*map(_judge, listed), *("bad" for _ in run.refused_sites)]
    lines: list[Line] = (
        [(f"{enumeration.count(len(counted), 'pair')} unchanged", "good")] if counted else []
    )
    return [*lines, *zip(layout.columns(rows), healths)]


def _judge(pair: OrchestratedPair) -> str:
    if pair.failed_step:
        return "bad"
    return "good" if pair.is_complete and not pair.list_warnings() else "poor"


def _sum_up_sites(states: States) -> list[Line]:
    return [
        (line, "bad" if each["result"] is False else "good")
        for each in _select(states, "at_sites")
        for line in str(each["comment"]).splitlines()
    ]


def _advise_after_failure(run: Run, pairs: Sequence[OrchestratedPair]) -> str:
    again = _COMMAND if run.is_plain else "this command"
    failed = [pair for pair in pairs if pair.failed_step]
    if failed and not run.refused_sites and all(pair.run.waits_for_resume for pair in failed):
        return f"there is nothing to fix; when the pause has ended, run {again} again"
    return f"fix what has failed, then run {again} again"


def _advise(run: Run, pairs: Sequence[OrchestratedPair], has_failed: bool) -> str:
    if has_failed:
        return _advise_after_failure(run, pairs)
    paused = [pair.place for pair in pairs if pair.is_paused]
    if paused and not (run.is_test and any(pair.has_changes for pair in pairs)):
        subject = f"{enumeration.join(paused)} {'is' if len(paused) == 1 else 'are'}"
        return f"{subject} paused, and there is nothing to fix; see salt-run cmha.status"
    if run.is_test:
        if not any(pair.has_changes for pair in pairs):
            return "nothing to do; salt-run cmha.status shows the state of each pair"
        return (
            "this was a dry run; salt-run cmha.plan shows whether a service would be interrupted, and "
            "without test=True this command makes the changes"
        )
    new = next((pair.run for pair in pairs if pair.is_new), None)
    if not new or not all(_is_fit_for_drill(pair.run.report) for pair in pairs):
        return "salt-run cmha.status"
    place = {"pair": new.name, **({"site": new.site} if run.names_site else {})}
    drill = f"{commands.on_pair('failover', place)} drill=True"
    return f"test each pair's failover, which interrupts its service: {drill}"


def _is_fit_for_drill(report: Mapping[str, Any] | None) -> bool:
    if not report or not status_fencing.is_good_or_manual(report):
        return False
    return not next_start.forbids_drill(report)


def _is_repeated(warning: Finding, later: Sequence[Finding]) -> bool:
    """Whether status has said what preflight had, with more."""
    place = (warning.site, warning.pair)
    return any((each.site, each.pair) == place and warning.text in each.text for each in later)


def _join_paragraphs(*paragraphs: Sequence[Line]) -> list[Line]:
    """Each begins with an empty line, the first one too: the progress stands above it."""
    return [line for each in paragraphs if each for line in (("", None), *each)]
