"""Whether a site's Cloudera Manager Server is known to be down. Without it, no agent starts a role.

A balancer takes connections without a server, so this goes by what the server's own pair says.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.checks import pause, service_state, standby, status_service
from _cmha.checks.service_state import Phase
from _cmha.pacemaker import crm_mon
from _cmha.util.findings import ERROR, Finding

Pair = Mapping[str, Any]
Report = Mapping[str, Any]


def with_servers(pair: Pair, site: Mapping[str, Any]) -> dict[str, Any]:
    """A pair's outline with ``servers``, the pairs of its site that its roles depend on."""
    needs_one = pair["role"] == "agent" and standby.SERVER_ITEM not in pair.get("skipped", ())
    servers = [each for each in site["pairs"] if needs_one and each["role"] == "server"]
    return {**pair, "servers": servers} if servers else dict(pair)


def find_host(servers: Sequence[tuple[Pair, Report]]) -> str | None:
    """The minion id of the one host on which Pacemaker has the site's server."""
    hosts = [
        status_service.host_of(pair, node)
        for pair, report in servers
        for node in service_state.of_report(report).listed
    ]
    return hosts[0] if len(hosts) == 1 else None


def is_unknown(servers: Sequence[tuple[Pair, Report]]) -> bool:
    """Whether nobody can tell if the site's server runs."""
    phases = {service_state.of_report(report).phase for _, report in servers}
    return phases == {Phase.UNKNOWN}


def find_down(servers: Sequence[tuple[Pair, Report]]) -> list[Finding]:
    """One finding, or none. A server whose hosts can't be asked isn't down, nor is one that may yet start."""
    if not servers or not all(_is_down(*each) for each in servers):
        return []
    pair, report = servers[0]
    advice = f"run {pause.name_resume(pair)} first"
    if report["maintenance"] == "off":
        advice = f"for the cause, see the pair {pair['pair']} in salt-run cmha.status"
    text = f"Cloudera Manager Server ({pair['resource']}) is down, and no role starts without it"
    return [Finding("server-down", ERROR, text, advice, subject=pair["resource"])]


def _is_down(pair: Pair, report: Report) -> bool:
    service, codes = report["service"], {each.code for each in report["findings"]}
    state = service_state.of_report(report)
    if state.answering or "service-state-unknown" in codes:
        return False
    if state.phase is Phase.FIRST_START_FAILED:
        return True
    fitness = report.get("fitness", {})
    if all(node["id"] in fitness and not fitness[node["id"]]["fit"] for node in pair["nodes"]):
        return True
    if state.seen:
        is_mute = "service-not-answering" in codes and not status_service.is_young(pair, service)
        return is_mute or "service-frozen" in codes
    return _stays_stopped(pair, report, codes)


def _stays_stopped(pair: Pair, report: Report, codes: set[str]) -> bool:
    """Of a server that no host sees running."""
    listed = service_state.of_report(report).listed
    states = {node["id"]: report["nodes"][node["name"]] for node in pair["nodes"]}
    members = [host for host, state in states.items() if crm_mon.is_in(state)]
    if report["hangs"] or (report["silent"] and not (members and report["quorum"])):
        return False
    is_left_alone = not members or report["maintenance"] != "off"
    for node in listed:
        if why := report["silent"].get(status_service.host_of(pair, node)):
            return why.code == "host-down" and (is_left_alone or "fencing-failed" in codes)
    if is_left_alone:
        return True
    if listed:
        is_moving = report["leftovers"] or report.get("moving") or "service-in-transition" in codes
        is_gone = bool(codes & {"service-dead", "service-stopped-by-hand", "database-owned"})
        return is_gone and not is_moving
    # Pacemaker's scheduler says why it starts the server nowhere
    return all(host in report["unable"] for host in members)
