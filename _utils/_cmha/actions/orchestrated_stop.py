"""Where pillar's changes restart or move the server, the orchestration has a ``managed_hosts.Watch`` too."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from _cmha.actions import orchestration_notes, step_findings
from _cmha.actions.pair import Pair
from _cmha.checks import service_state
from _cmha.master import progress
from _cmha.master.client import HostError
from _cmha.pacemaker import crm_simulate
from _cmha.util.findings import WARNING, Finding

Return = dict[str, Any]

# By site and pair, from the warning until the last step. Each step may be a state of its own.
_stopping: dict[tuple[str, str], Pair] = {}


def is_foreseen(action: Pair, plan: dict[str, Any]) -> bool:
    """By what ``cmha_host.plan`` says."""
    return any(each["what"] == action.resource for each in crm_simulate.disruptive(plan["effects"]))


def list_doubts(action: Pair, plan: dict[str, Any]) -> list[Finding]:
    """For ``cmha.plan``: what the API and status have to say before the stop that it foresees."""
    report = action.health()
    moves = any(
        (each["what"], each["action"]) == (action.resource, "Move") for each in plan["effects"]
    )
    where = service_state.of_report(report).listed
    nodes = [node for node in action.host_of if (node in where) != moves]
    of_api = action.managed.look_before_stop(report) if action.managed.is_on else []
    return [*of_api, *action.list_doubts(report, *nodes)]


def around(opts: dict[str, Any], step: dict[str, Any], run: Callable[[], Return]) -> Return:
    """Runs a step of ``steps.of_site``."""
    site, pair = step["arguments"]["site"], step["arguments"]["pair"]
    if not pair.get("api_hosts"):
        return run()
    place, warnings = (site, pair["pair"]), []
    # in the maintenance mode of a reconfiguration, Pacemaker foresees nothing
    may_stop = step["function"] == "reconfigured" or "cmha.cluster" in step["arguments"].get(
        "sls", ()
    )
    action = _stopping.pop(place, None)
    ret: Return = {"name": step["name"], "changes": {}}
    try:
        if may_stop and not action and (action := _find_stopping(opts, site, pair)):
            warnings = action.managed.look_before_stop(action.health())
        for each in () if opts["test"] else warnings:
            progress.warn(opts, f"{site} {pair['pair']}: warning: {each}")
        ret = step_findings.warn(run(), warnings)
        if action and ret["result"] is not False:
            if step["function"] != "verified":
                _stopping[place] = action
            elif not opts["test"]:
                ret = _with_hosts(action, ret)
    except HostError as error:  # it was interrupted
        return step_findings.add({**ret, "result": False, "comment": str(error)}, error.findings)
    return ret


def _find_stopping(opts: dict[str, Any], site: str, pair: dict[str, Any]) -> Pair | None:
    action = Pair(opts, site, pair)
    plans = action.master.ask(action.hosts, "cmha_host.plan").values()
    stops = any(isinstance(plan, dict) and is_foreseen(action, plan) for plan in plans)
    return action if stops else None


def _with_hosts(action: Pair, ret: Return) -> Return:
    report = action.health()
    for node in service_state.of_report(report).listed[:1]:
        action.managed.follow(node, report["silent"])
    for each in action.managed.summary().get("managed_hosts", ()):
        if each["missing"]:
            return step_findings.warn(ret, [Finding("hosts-not-reporting", WARNING, each["line"])])
        orchestration_notes.note_remark(action.pair, each["line"])
        return {**ret, "comment": f"{ret['comment']}. {each['line']}"}
    return ret
