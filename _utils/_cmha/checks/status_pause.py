"""What status says of a service that doesn't serve while its pair is paused. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from _cmha.checks import pause, service_state, status_service
from _cmha.checks.service_state import Phase, ServiceState
from _cmha.pacemaker import crm_mon
from _cmha.util import enumeration
from _cmha.util.findings import ERROR, Finding

Pair = Mapping[str, Any]
Report = Mapping[str, Any]

# Outside a pause, these say that the service has no process, and what Pacemaker does about that
GONE = ("service-dead", "service-stopped", "database-owned")


def retell(pair: Pair, report: Report, errors: list[Finding]) -> list[Finding]:
    """A pair's errors, as they are true in a pause."""
    state = service_state.of_report(report)
    if state.phase is Phase.FIRST_START_FAILED:
        others = [each for each in errors if each.code not in (*GONE, "service-not-answering")]
        return [_find_failed_start(pair, state), *others]
    if not report["paused"]:
        return errors
    return [_retell_one(report, state, each) for each in errors]


def _retell_one(report: Report, state: ServiceState, error: Finding) -> Finding:
    resource = report["service"]["resource"]
    if error.code in GONE and state.phase is Phase.STOPPED_IN_PAUSE:
        text = f"{resource} is stopped: the pair has been {pause.describe(report['paused'])}"
        return replace(error, text=text, advice=None, facts={"paused": report["paused"]})
    if error.code == "active-node-lost":
        lost = " and ".join(service_state.of_report(report).lost)
        text = f"{lost}, which had {resource}, is lost, and nothing fails over during the pause"
        return replace(error, text=text, advice=None)
    return error


def _find_failed_start(pair: Pair, state: ServiceState) -> Finding:
    (node,) = state.nodes
    text = (
        f"the first start of {pair['resource']} in this pause has failed "
        f"{enumeration.count(state.failures, 'time')} on {node}"
    )
    if state.is_retried:
        text += ", and systemd keeps restarting it"
    advice = (
        f"Fix the cause (see {crm_mon.logs(pair['service'])} there), and run "
        f"{pause.name_resume(pair)} confirm=True; or, to roll back or to work on the database, first run "
        f"{pause.name_stop(pair)}"
    )
    host = status_service.host_of(pair, node)
    return Finding("first-start-failed", ERROR, text, advice, host, separator=". ")
