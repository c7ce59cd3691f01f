"""
Whether a host may be put at Pacemaker's disposal, by a start of its cluster or by a cleanup. Pure.

Pacemaker then starts the server there without asking anybody, at the latest after the next crash. A start
that merely fails does no lasting harm, so of the gate's questions only ``suits_database`` keeps a host out.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from _cmha.checks import database_version, gate, service_state, standby
from _cmha.cloudera.packages import Installed
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Fitness

Pair = Mapping[str, Any]
Report = Mapping[str, Any]
Versions = Mapping[str, str]  # by package

CODE = "cloudera-version-mismatch"
_LAST_SEEN = "when the server was last seen working"


def find_in_report(
    pair: Pair, report: Report, hosts: Collection[str], last_served: Versions
) -> list[Finding]:
    """What keeps these hosts out. In a pause Pacemaker starts nothing, and ``cmha.resume`` compares."""
    if report["paused"] or not _is_checked(pair, pair.get("skipped", ())):
        return []
    installed = {
        host: Installed(seen.get("cloudera", {}), seen.get("unfinished", []))
        for host, seen in report["hosts"].items()
    }
    state = service_state.of_report(report)
    # Pacemaker still lists what ran on a node that has left in order
    listed = [node for node in state.listed if report["nodes"].get(node) != "stopped"]
    active = [node["id"] for node in pair["nodes"] if node["name"] in (*listed, *state.seen)]
    of_database = database_version.read(pair, report, last_served)
    return _find_wrong_servers(installed, hosts, active, of_database)


def find_for_preflight(
    pair: Pair, facts: Mapping[str, Fitness], last_served: Versions
) -> list[Finding]:
    """The orchestration starts each stopped cluster. Of a new pair, the check ``standby`` asks more."""
    if not _is_checked(pair, pair["preflight"].get("skip", ())) or standby.is_new(pair, facts):
        return []
    members = [host for host, each in facts.items() if _is_member(each)]
    # what a stopped host has is as old as its last run
    if all(facts[host].get("paused") for host in members or facts):
        return []
    installed = {
        host: Installed(needs["packages"], needs["unfinished"])
        for host, each in facts.items()
        if (needs := each.get("needs"))
    }
    stopped = [host for host in facts if host not in members]
    active = standby.find_running_hosts(pair, facts)
    return _find_wrong_servers(installed, stopped, active, last_served)


def _is_checked(pair: Pair, skipped: Collection[str]) -> bool:
    return pair["role"] == "server" and "packages" not in skipped


def _is_member(facts: Fitness) -> bool:
    return facts["cluster"]["runs"] == "this pair" and facts["pacemaker_runs"]


def _find_wrong_servers(
    installed: Mapping[str, Installed],
    hosts: Collection[str],
    active: Collection[str],
    last_served: Versions,
) -> list[Finding]:
    found = []
    for host, own in installed.items():
        if host not in hosts or host in active:
            continue
        expected, where = _expect(installed, host, active, last_served)
        # a host names no packages before their installation, or if it was late to list them
        expected = {name: each for name, each in expected.items() if name in own.versions}
        if not gate.suits_database(own.versions, bool(own.unfinished), expected):
            found.append(_describe(host, own, expected, where))
    return found


def _expect(
    installed: Mapping[str, Installed], host: str, active: Collection[str], last_served: Versions
) -> tuple[Versions, str]:
    """The versions that the database is taken to have, and where they were seen."""
    for peer, other in installed.items():
        # what both hosts have is the site's own choice
        is_shared = other.versions == installed[host].versions
        if peer != host and other.versions and (peer in active or is_shared or not last_served):
            return other.versions, f"on {peer}"
    return last_served, _LAST_SEEN


def _describe(host: str, own: Installed, expected: Versions, where: str) -> Finding:
    if own.unfinished:
        fault = f"{own.unfinished[0]} is only partly installed on {host}"
        risk = "it is unknown which version of the server would start there"
        advice = "complete or roll back that installation"
    else:
        name = next(each for each in sorted(expected) if own.versions[each] != expected[each])
        fault = f"{name} is {own.versions[name]} on {host}, and {expected[name]} {where}"
        risk = "a newer server would upgrade the database, and an older one can't use it"
        advice = (
            "install the version that matches the database on both hosts, or upgrade both as described in "
            "docs/operations.md"
        )
        if where == _LAST_SEEN:
            advice = (
                f"install {expected[name]} on {host}; or, if the database is now at version "
                f"{own.versions[name]}, set preflight:skip: [packages] in pillar until the server is "
                "running again"
            )
    text = f"{fault}, so Pacemaker must not use {host}: {risk}"
    return Finding(CODE, ERROR, text, advice, host, subject="packages")
