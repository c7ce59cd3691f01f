"""
What ``salt-run`` notes while it orchestrates, for its progress and its last screen.

The notes stay in this process, so the orchestration's return is the same with them and without. A daemon
takes none: it may run several orchestrations at once, and nobody reads its terminal.
"""

from __future__ import annotations

import contextlib
import datetime
from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.actions import steps
from _cmha.cib import operation_history
from _cmha.corosync.conf import RELOAD
from _cmha.master.client import Master
from _cmha.screens import pair_before
from _cmha.screens.orchestration_run import PairRun, Run
from _cmha.util.findings import Finding

Opts = dict[str, Any]
Pair = Mapping[str, Any]

# At most one: the last orchestration of this process
_runs: list[Run] = []


def begin(opts: Opts) -> Run:
    run = Run()
    _runs[:] = [run] if opts.get("__cli") == "salt-run" else []
    return run


def get_run() -> Run | None:
    return _runs[0] if _runs else None


def get_pair(pair: Pair) -> PairRun | None:
    """``None`` for a step in a state file of one's own, too."""
    run = get_run()
    return run.pairs.get(pair["nodes"][0]["id"]) if run else None


def note_sites(
    sites: Sequence[Mapping[str, Any]], looks: Mapping[str, Any], refused: Sequence[str]
) -> None:
    """``looks``: by site, what ``preflight.look`` says."""
    if run := get_run():
        run.refused_sites = list(refused)
        run.pairs = {
            pair["nodes"][0]["id"]: _describe(site, pair, looks[site["site"]])
            for site in sites
            for pair in site["pairs"]
        }


def note_warnings(warnings: Sequence[Finding]) -> None:
    if run := get_run():
        run.warnings = list(warnings)


def note_idle(pair: Pair, report: dict[str, Any]) -> None:
    """The pair has nothing to do. If a later look finds something, its steps note what they see."""
    if noted := get_pair(pair):
        noted.report, noted.was_started = report, False


def note_reconfiguration(pair: Pair, changes: Mapping[str, Mapping[str, Any]]) -> None:
    noted = get_pair(pair)
    if noted and any(each["how"] != RELOAD for each in changes.values()):
        noted.in_maintenance = len(noted.before["stopped"]) < len(pair["nodes"])


def note_pause(pair: Pair) -> None:
    """A step is refused, since the pair is paused."""
    if noted := get_pair(pair):
        noted.waits_for_resume = True


def note_remark(pair: Pair, line: str) -> None:
    if noted := get_pair(pair):
        noted.remarks.append(line)


def note_verified(opts: Opts, pair: Pair, report: dict[str, Any]) -> None:
    """Raises ``Interrupted``, since it may ask a host."""
    run, noted = get_run(), get_pair(pair)
    if run and noted:
        noted.report, noted.was_started = report, None
        if run.is_shown and not opts["test"] and not report["paused"]:
            noted.was_started = _was_started(opts, pair, noted, report["service"])


def _describe(site: Mapping[str, Any], pair: Pair, look: Mapping[str, Any]) -> PairRun:
    hosts = [node["id"] for node in pair["nodes"]]
    seen = {host: look["seen"][host] for host in hosts if host in look["seen"]}
    facts = {host: each["fitness"] for host, each in seen.items()}
    before = pair_before.describe(pair, facts)
    names = [each["name"] for each in steps.of_site({"site": site["site"], "pairs": [pair]})]
    return PairRun(
        site=site["site"],
        name=pair["pair"],
        steps=names,
        before=before,
        clocks={host: facts[host]["time"] if host in facts else look["asked"] for host in hosts},
        files_to_do=_collect_files_to_do([seen.get(host) for host in hosts]),
        first_risky_step=names[steps.count_harmless(pair)],
        in_maintenance=before["in_maintenance"],
    )


def _collect_files_to_do(answers: Sequence[Mapping[str, Any] | None]) -> set[str] | None:
    files: set[str] = set()
    for answer in answers:
        if not answer or answer["to_do"] is None or (answer["to_do"] and not answer["files"]):
            return None
        files.update(answer["files"] or ())
    return files


def _was_started(opts: Opts, pair: Pair, noted: PairRun, service: Mapping[str, Any]) -> bool | None:
    host_of = {node["name"]: node["id"] for node in pair["nodes"]}
    if len(service["nodes"]) != 1 or service["nodes"][0] not in host_of:
        return None
    if noted.before["runs_on"] not in (None, service["nodes"]):
        return True
    (node,) = service["nodes"]
    host = host_of[node]
    looked = int(noted.clocks[host])
    if service["since"] and _to_epoch(service["since"]) < looked:
        return False
    # That time is also the one at which a Pacemaker that has just started finds the service running.
    cib = Master(opts).ask([host], "crm.query")[host]
    with contextlib.suppress(ValueError):
        if isinstance(cib, str):
            started = operation_history.find_last_start(cib, pair["resource"], node)
            return started is not None and started >= looked
    return None


def _to_epoch(moment: str) -> float:
    return datetime.datetime.strptime(moment, "%Y-%m-%dT%H:%M:%S%z").timestamp()
