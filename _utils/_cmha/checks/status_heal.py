"""What status and preflight say of a pair's healing of itself."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from _cmha.checks.outlook import FAILURES
from _cmha.pacemaker import crm_mon
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import Health

_BLIND = (
    "self-healing can't check the database connection, because db.properties has no database address and "
    "port: the server won't fail over if its host loses the database"
)


def outlook(facts: Mapping[str, Health]) -> list[str]:
    """A move or a try that is due, or why none is. These lines are some seconds old, and so no findings."""
    return [
        its["line"] for each in facts.values() if (its := each.get("self_heal")) and its["line"]
    ]


def warn_of_blind_spot(pair: Mapping[str, Any], facts: Mapping[str, Health]) -> list[Finding]:
    """A TNS alias, for instance, leaves nothing to connect to."""
    if pair["role"] != "server" or "database" in (pair.get("skipped") or ()):
        return []
    for each in facts.values():
        needs = each.get("needs")
        database = needs["server"]["database"] if needs and needs["server"] else None
        is_named = database is not None and not database.get("unprepared")
        has_no_address = (
            needs and not needs["reach"] and not (needs.get("late") or {}).get("lookup")
        )
        if each.get("self_heal") and is_named and has_no_address:
            return [Finding("self-heal-blind", WARNING, _BLIND)]
    return []


def is_at_work(facts: Mapping[str, Health], report: Mapping[str, Any]) -> bool:
    """Whether healing tries the start again, each time that it fails, until the service is started."""
    online = (
        each.get("self_heal")
        for host, each in facts.items()
        if report["nodes"].get(report["hosts"][host]["node"]) == "online"
    )
    heals = any(each and each["runs"] and "trouble" not in each for each in online)
    has_failed_stop = any(each["task"] == "stop" for each in report["failures"])
    is_down = not _list_started(report) and not report["service"].get("is_missing")
    is_held_up = report["fencing"]["unclean"] or report["quorum"] is False or has_failed_stop
    is_held_up = is_held_up or "stopped_by_hand" in report["service"]
    return heals and is_down and report["maintenance"] == "off" and not is_held_up


def _list_started(report: Mapping[str, Any]) -> list[str]:
    """Pacemaker lists a service as started where its start has failed, until it has stopped it there."""
    service = report["service"]
    failed = {
        each["node"]
        for each in report["failures"]
        if (each["resource"], each["task"]) == (service["resource"], "start")
    }
    return [node for node in service["nodes"] if node in service["seen"] or node not in failed]


def without_cleanup(finding: Finding, report: Mapping[str, Any]) -> Finding:
    """Nobody has to clean up a start that healing tries again."""
    resource = report["service"]["resource"]
    if not report["service"].get("is_tried_again"):
        return finding
    if (finding.code, finding.subject) == ("resource-failed", resource):
        advice = (
            f"see {crm_mon.logs(resource)} on that host, and fix the "
            "cause: self-healing retries the start"
        )
        return replace(finding, advice=advice)
    if (finding.code, finding.subject) == ("service-cannot-start", FAILURES):
        text = (
            f"{resource} won't be started on {finding.host or 'either host'} until self-healing retries the "
            "start"
        )
        return replace(finding, text=text, advice=None)
    return finding


def find_stopped(facts: Mapping[str, Health]) -> Iterator[Finding]:
    for host, each in facts.items():
        if (its := each.get("self_heal")) and not its["runs"]:
            text = "self-healing is unavailable, because the service cmha-heal isn't running or is hung"
            advice = (
                f"run salt {host} state.apply cmha; if the warning persists, see journalctl -u cmha-heal on "
                "that host"
            )
            yield Finding("self-heal-stopped", WARNING, text, advice).on(host)
        elif its and "trouble" in its:
            text = (
                "self-healing is unavailable, because the service cmha-heal reports an error: "
                f"{its['trouble']}"
            )
            advice = "see journalctl -u cmha-heal on that host"
            yield Finding("self-heal-stopped", WARNING, text, advice).on(host)
