"""How the pairs of sites are."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from _cmha.actions import advice, clients, reports
from _cmha.actions import pair as pair_actions
from _cmha.checks import certificates, last_served, next_start, status_warnings, unbuilt
from _cmha.master import lookup
from _cmha.pillar import site_list
from _cmha.reports import history, incidents, patch_runs
from _cmha.util import commands, refused_logins, release
from _cmha.util.findings import UNKNOWN, WARNING, Finding, lines

EXIT_CODES = {"good": 0, "poor": 1, "unknown": 2, "bad": 2}


def health(opts: dict[str, Any], only: list[str] | None, pair: str | None = None) -> Any:
    """What is known of the sites, and the report on each pair: see ``PairSearch.end``."""
    search = lookup.PairSearch(opts, only, pair)
    # once; and again for a site whose hosts see a newer pillar than the master had kept
    while pairs := search.due_pairs():
        verdicts, digests = clients.seen(opts, pairs, only_looks=True)
        search.note(pairs, verdicts, digests)
    return search.end()


@refused_logins.backing_off(True)
def report(
    opts: dict[str, Any], only: list[str] | None, pair: str | None, verbose: bool
) -> reports.Report:
    """What the runner's ``status`` returns."""
    known, sites = health(opts, only, pair)
    hidden = known["hidden"] + lookup.nowhere(pair, known["sites"].values(), only)
    errors = [finding.with_severity(UNKNOWN) for finding in hidden]
    for site in known["seen_anyway"]:
        errors += [each.with_severity(WARNING) for each in site_list.mistakes_of(known, site)]
    findings, healths = list(errors), ["unknown" if hidden else "poor" if errors else "good"]
    outlines = {
        (site, outline["pair"]): outline
        for site, of_site in sites.items()
        for outline in known["sites"][site]["pairs"]
        if outline["pair"] in of_site
    }
    for (site, name), times in history.last_times(opts, outlines).items():
        last_ran = times.pop("last_ran")
        times.update(_tell_past(sites[site][name], times.pop("faults", [])))
        sites[site][name].update(times, **patch_runs.for_status(opts, site, name))
        place = {"site": site} if only or len(known["sites"]) > 1 else {}
        drill = f"{commands.on_pair('failover', {'pair': name, **place})} drill=True"
        if failed := times.get("last_failed_drill"):
            warning = status_warnings.warn_of_drill(failed, drill, "drill_lost_hosts" in times)
            status_warnings.add(sites[site][name], warning)
        if sites[site][name].get("served"):
            is_risky = _may_fail_to_start(sites[site][name], sites[site].values())
            last_served.complete(sites[site][name], last_ran, None if is_risky else drill)
    then = {}
    for site, of_site in sites.items():
        pairs = [
            (outlines[site, name], each)
            for name, each in of_site.items()
            if (site, name) in outlines
        ]
        for outline, each in pairs:
            if outline["role"] == "server" and "findings" in each:
                may_ask = certificates.has_expired_one(each)
                of_agents = _of_agents(opts, known["sites"][site], of_site, may_ask)
                _add(each, certificates.blame_server(of_agents))
        is_everything = not only and not pair and len(known["sites"]) == 1
        if line := advice.advise(opts, site, pairs, is_everything):
            then[site] = f"fix pillar first; {line}" if site in known["seen_anyway"] else line
        for name, of_pair in of_site.items():
            if of_pair.get("findings"):
                of_pair["findings"] = [finding.at(site, name) for finding in of_pair["findings"]]
                findings += of_pair["findings"]
            healths.append(of_pair["health"])
    retcode = max(EXIT_CODES[each] for each in healths)
    more: dict[str, Any] = {
        "version": release.VERSION,
        **({"verbose": True} if verbose else {}),
        **({"next": then} if then else {}),
    }
    return reports.make("status", retcode, findings, sites=sites, errors=errors, **more)


def _tell_past(report: dict[str, Any], faults: list[dict[str, Any]]) -> dict[str, Any]:
    """The keys ``is_built`` and ``incident`` of a pair's report, where they apply."""
    if unbuilt.is_new_pair(report):
        return {"is_built": False}
    return incidents.choose(faults, report["nodes"]) if faults else {}


def _may_fail_to_start(report: dict[str, Any], of_site: Iterable[dict[str, Any]]) -> bool:
    """Nobody should try a drill while the other pair is down."""
    return next_start.forbids_drill(report) or any(each["health"] == "bad" for each in of_site)


def _of_agents(
    opts: dict[str, Any], site: dict[str, Any], known: dict[str, Any], may_ask: bool
) -> list[Any]:
    """The reports of a site's MGMT pairs; if it ``may_ask``, also of one that status wasn't asked for."""
    agents = [each for each in site["pairs"] if each["role"] == "agent"]
    unasked = [(site["site"], each) for each in agents if each["pair"] not in known]
    asked = [known[each["pair"]] for each in agents if each["pair"] in known]
    return [*asked, *(pair_actions.health(opts, unasked) if unasked and may_ask else ())]


def _add(report: dict[str, Any], warnings: list[Finding]) -> None:
    if warnings:
        findings = [*report["findings"], *warnings]
        health = "poor" if report["health"] == "good" else report["health"]
        report.update(health=health, findings=findings, problems=lines(findings))
