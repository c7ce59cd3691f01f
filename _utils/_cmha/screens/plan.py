"""What a person reads of ``cmha.plan``: for each pair what becomes of its service, then its changes. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.pacemaker import crm_simulate
from _cmha.screens import change_list, cluster_changes, host_changes, parts
from _cmha.screens.change_list import Change
from _cmha.screens.layout import Line
from _cmha.util import enumeration, state_returns

Plan = Mapping[str, Any]  # of a pair, see ``actions.plan.plans``

# By Pacemaker's action
_EFFECTS = {
    "Start": "would start on {where}",
    "Stop": "would stop on {where}",
    "Restart": "would restart on {where}",
    "Recover": "would restart on {where}",
    "Move": "would move from {where}",
    "Migrate": "would migrate from {where}",
    "Promote": "would be promoted ({where})",
    "Demote": "would be demoted ({where})",
    "Reload": "would be reloaded on {where}",
    "Fence": "would be fenced ({where})",
}


def to_lines(report: Mapping[str, Any]) -> list[Line]:
    """``report`` has at least one pair."""
    pairs = [
        _Pair(f"{site} {name}", plan)
        for site, plans in report["sites"].items()
        for name, plan in plans.items()
    ]
    errors = report.get("errors", [])
    lines = [line for pair in pairs for line in pair.to_lines()]
    lines += parts.with_times(change_list.tell_faults(parts.list_warnings(report), errors), report)
    return [*lines, _sum_up(pairs, len(errors) + sum(len(pair.failures) for pair in pairs))]


def is_due(report: Mapping[str, Any]) -> bool:
    """Whether this screen is for a report. ``verbose`` lists each state, and a refusal is only its line."""
    has_pairs = report["report"] == "plan" and any(report.get("sites", {}).values())
    return has_pairs and not report.get("verbose")


class _Pair:
    def __init__(self, place: str, plan: Plan) -> None:
        self._place, self._plan = place, plan
        self._cluster = plan["cluster"] or {}
        self._cib = self._cluster.get("changes", {})
        self._effects = self._cluster.get("effects", [])
        self._is_predicted = self._cluster.get("is_predicted", True)
        self._before = plan.get("before") or {}
        self._resource = self._before.get("resource", "the service")
        self.failures = _list_failures(plan["hosts"])
        self._changes = self._list_changes()
        self.is_new = cluster_changes.is_new(self._resource, self._cib)
        self.is_incomplete = bool(plan["error"])
        self.has_changes = bool(self._changes or any(map(_list_states, plan["hosts"].values())))
        disruptive = crm_simulate.disruptive(self._effects)
        self.is_interrupted = any(
            each["what"] == self._resource or each["action"] == "Fence" for each in disruptive
        )
        self.other_interruptions = sum(each["what"] != self._resource for each in disruptive)

    @property
    def may_be_interrupted(self) -> bool:
        """Only a running Pacemaker can say what it would do with a service that it finds running."""
        if not self._is_predicted:
            return self._before.get("runs_on") != []
        runs_outside = self._before.get("runs_on") and self._is_stopped()
        is_plain = self.is_new and not cluster_changes.may_place_resources(self._cib)
        return bool(runs_outside) and not is_plain

    def to_lines(self) -> list[Line]:
        ours = self._find_effect()
        others = [each for each in self._effects if each is not ours and self._cib]
        warnings = self._cluster.get("warnings", []) if self._cib else []
        return [
            self._head(),
            *((f"  {_tell(each)}", "bad") for each in crm_simulate.disruptive(others)),
            *self._changes,
            *((f"  {_tell(each)}", None) for each in others if not _is_disruptive(each)),
            *((f"  {each}", "bad") for each in self.failures),
            *((f"  warning: {each}", "poor") for each in warnings),
        ]

    def _head(self) -> Line:
        if self.is_incomplete:
            return f"{self._place}: the plan is incomplete; see the error below", "bad"
        if not self.has_changes and not self.failures:
            return f"{self._place}: nothing differs", "good"
        doubt = "poor" if self.may_be_interrupted or self.other_interruptions else "good"
        return f"{self._place}: {self._tell_service()}", "bad" if self.is_interrupted else doubt

    def _tell_service(self) -> str:
        if effect := self._find_effect():
            return _tell(effect)
        where = self._before.get("runs_on")
        if where is None:
            return f"it is not known whether {self._resource} runs"
        if self._before["is_paused"]:
            return f"{self._resource} is left unchanged, because the pair is paused"
        if not where:
            will_start = self._is_stopped() or self._before["in_maintenance"]
            return f"{self._resource} is stopped" + (", and would start" if will_start else "")
        return self._tell_running(enumeration.join(where), len(where))

    def _tell_running(self, where: str, number: int) -> str:
        if number > 1:
            return f"{self._resource} runs on both {where}"
        if not self._is_predicted:
            return (
                f"{self._resource} runs on {where}, and may be restarted or moved: crm_simulate failed to "
                "predict the effect of the changes; run salt-run cmha.plan again"
            )
        if self.may_be_interrupted:
            return (
                f"{self._resource} runs on {where}, not yet managed by Pacemaker; it keeps running unless a "
                "constraint or a group makes Pacemaker restart or move it"
            )
        return f"{self._resource} keeps running on {where}"

    def _is_stopped(self) -> bool:
        return len(self._before.get("stopped", ())) == len(self._plan["hosts"])

    def _find_effect(self) -> Mapping[str, str] | None:
        ours = (each for each in self._effects if each["what"] == self._resource)
        return next((each for each in ours if each["action"] != "Reload"), None)

    def _list_changes(self) -> list[Line]:
        pending = (self._plan["restart"] or {}).get("changes", {})
        of_hosts = {
            host: host_changes.of_states(_list_states(states), pending.get(host, {}))
            for host, states in self._plan["hosts"].items()
        }
        of_cluster = cluster_changes.of_restart(pending)
        if self._before.get("in_maintenance"):
            of_cluster.append(Change("leave", "maintenance mode"))
        of_cluster += cluster_changes.of_cib(self._resource, self._cib)
        return change_list.to_lines(of_hosts, of_cluster, is_done=False)


def _list_states(states: Sequence[Mapping[str, Any]]) -> list[host_changes.State]:
    return [
        host_changes.State(
            each["state"], each.get("sls") or "", each.get("name") or each["state"], each["changes"]
        )
        for each in states
        if each.get("result") is not False
    ]


def _list_failures(of_hosts: Mapping[str, Sequence[Mapping[str, Any]]]) -> list[str]:
    hosts_by_comment: dict[str, dict[str, None]] = {}
    for host, states in of_hosts.items():
        for each in states:
            if each.get("result") is False and not state_returns.is_skipped(each):
                hosts_by_comment.setdefault(" ".join(str(each["comment"]).split()), {})[host] = None
    return [
        f"error: a state would fail on {enumeration.join(hosts)}: {comment}"
        for comment, hosts in hosts_by_comment.items()
    ]


def _is_disruptive(effect: Mapping[str, str]) -> bool:
    return bool(crm_simulate.disruptive([effect]))


def _tell(effect: Mapping[str, str]) -> str:
    words = _EFFECTS.get(
        effect["action"], f"would undergo the action {effect['action']} ({{where}})"
    )
    return f"{effect['what']} {words.format(where=effect['where'].replace('->', 'to'))}"


def _sum_up(pairs: Sequence[_Pair], errors: int) -> Line:
    planned = [pair for pair in pairs if not pair.is_incomplete]
    new = sum(pair.is_new for pair in planned)
    changed = sum(pair.has_changes for pair in planned) - new
    numbers = {
        "to build": new,
        "to change": changed,
        "unchanged": len(planned) - new - changed,
        "not planned": len(pairs) - len(planned),
    }
    counts = [
        f"{enumeration.count(number, 'pair')} {what}" for what, number in numbers.items() if number
    ]
    interruptions = _count_interruptions(planned)
    said = f"Plan: {', '.join([*counts, *interruptions])}"
    if errors:
        return f"{said}; fix {enumeration.count(errors, 'error')} before you orchestrate.", "bad"
    return (f"{said}.", "poor") if interruptions else (f"{said}, no service interrupted.", "good")


def _count_interruptions(pairs: Sequence[_Pair]) -> list[str]:
    numbers = (
        (sum(pair.is_interrupted for pair in pairs), "service", "interrupted"),
        (sum(pair.may_be_interrupted for pair in pairs), "service", "may be interrupted"),
        (sum(pair.other_interruptions for pair in pairs), "other resource", "interrupted"),
    )
    return [f"{enumeration.count(number, noun)} {what}" for number, noun, what in numbers if number]
