"""What the orchestration has done at one pair, by the returns of its steps. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.checks import service_state
from _cmha.screens import change_list, cluster_changes, failed_states, host_changes
from _cmha.screens.change_list import Change
from _cmha.screens.layout import Line
from _cmha.screens.orchestration_run import PairRun
from _cmha.util import enumeration, state_returns

Return = Mapping[str, Any]

# The comment of a step at a site whose turn never came
NOT_BEGUN = "this step was not started"

# How the ids of the states begin that end, and that begin, cmha's maintenance mode
_MAINTENANCE = {
    "cmha cluster manages ": Change("leave", "maintenance mode"),
    "cmha cluster counts on no SBD ": Change("enter", "maintenance mode"),
}
# Their states change the cluster as a whole, from whichever host
_CLUSTER_FILES = ("cmha.cluster", "cmha.managed", "cmha.sbd_guard")


class OrchestratedPair:
    def __init__(self, run: PairRun, returns: Mapping[str, Return], is_test: bool) -> None:
        """``returns``: of the orchestration's states, by id."""
        self.run, self._is_test = run, is_test
        self.place = f"{run.site} {run.name}"
        self._resource = run.before["resource"]
        self._steps = {
            name: returns[name]
            for name in run.steps
            if name in returns
            and not state_returns.is_skipped(returns[name])
            and returns[name]["comment"] != NOT_BEGUN
        }
        self.failed_step = next(
            (name for name, each in self._steps.items() if each["result"] is False), None
        )
        self.is_complete = not self.failed_step and len(self._steps) == len(run.steps)
        self.is_new = cluster_changes.is_new(self._resource, self._collect_cib_changes())
        self.changes = self._list_changes()
        self.has_changes = bool(self.changes) or any(self._list_changed())

    @property
    def result(self) -> str:
        if self.failed_step:
            return "would fail" if self._is_test else "failed"
        if not self.is_complete:
            return "incomplete" if self._steps else "not begun"
        if not self.has_changes:
            return "unchanged"
        done = "built" if self.is_new else "changed"
        return f"would be {done}" if self._is_test else done

    @property
    def is_paused(self) -> bool:
        return bool(self.run.report and self.run.report["paused"])

    def tell_service(self) -> str:
        """Where it runs, and whether it was restarted."""
        if not self._steps:
            return "nothing was changed"
        if self.failed_step and not self._is_test:
            return self._tell_after_failure(self.failed_step)
        return self._tell_place()

    def _tell_place(self) -> str:
        service = (self.run.report or {}).get("service")
        if not service:
            return f"for {self._resource}, see salt-run cmha.status"
        if self.is_paused:
            return f"paused; {service_state.describe(self._resource, service_state.read(service))}"
        if not service["nodes"]:
            return f"{self._resource} is not running in the cluster"
        where = enumeration.join(service["nodes"])
        roles = sum(len(service.get("roles", {}).get(node, ())) for node in service["nodes"])
        what = (
            f"{self._resource} and {enumeration.count(roles, 'role')}" if roles else self._resource
        )
        if self._is_test:
            return f"{what} on {where}"
        return f"{what} on {where}, {self._tell_restart(service['nodes'])}"

    def tell_standby(self) -> str:
        report = self.run.report
        if (
            not self.is_complete
            or self.is_paused
            or not report
            or len(report["service"]["nodes"]) != 1
        ):
            return ""
        return ", ".join(
            f"standby {node}" if state == "online" else f"no standby: {node} is {state}"
            for node, state in report["nodes"].items()
            if node not in report["service"]["nodes"]
        )

    def list_warnings(self) -> list[str]:
        """Of the steps and their states, and what status finds wrong afterwards."""
        steps = dict(self._steps)
        problems = self.run.report["problems"] if self.run.report and self.is_complete else []
        if self.run.report and self.is_paused:
            # preflight has warned of the pause, and the work may be half done
            steps.pop(self.run.steps[-1], None)
            problems = []
        if self._is_test and self.has_changes:
            # the last step, and status, take each change that is still to be made for a fault
            steps.pop(self.run.steps[-1], None)
            problems = []
        found = [*self._list_forecasts()] if self._is_test else []
        found += [each for step in steps.values() for each in step.get("warnings", ())]
        found += [each for _, state in self._list_states() for each in state.get("warnings", ())]
        # status adds advice to a step's warning
        found = [each for each in found if not any(str(each) in line for line in problems)]
        return list(dict.fromkeys([*map(str, found), *problems]))

    def show_failure(self) -> list[Line]:
        """The failed step's states, whole."""
        if not self.failed_step:
            return []
        step = self._steps[self.failed_step]
        shown = failed_states.to_lines(_of_hosts(step))
        if not shown and "\n" in str(step["comment"]):
            shown = [(f"  {line}", None) for line in str(step["comment"]).splitlines()]
        head = f'{self.place}: the step "{self._name_step(self.failed_step)}" {self.result}'
        return [(head, "bad"), *shown] if shown else []

    def tell_error(self) -> str | None:
        """In one line."""
        if not self.failed_step:
            return None
        step = self._steps[self.failed_step]
        comment = failed_states.shorten(str(step["comment"]), _of_hosts(step))
        return f"{self.place}: {' '.join(comment.split())}"

    def _list_forecasts(self) -> Iterator[str]:
        """What a test of the cluster's configuration says beside its changes."""
        for _, state in self._list_changed():
            yield from (each["text"] for each in state.get("findings", ()))

    def _tell_after_failure(self, failed_step: str) -> str:
        steps, at = self.run.steps, f'in the step "{self._name_step(failed_step)}"'
        if steps.index(failed_step) < steps.index(self.run.first_risky_step):
            return f"{at}; {self._resource} was not restarted"
        return f"{at}; salt-run cmha.status shows whether {self._resource} runs"

    def _tell_restart(self, nodes: list[str]) -> str:
        before = self.run.before["runs_on"]
        if before and before != nodes:
            return f"moved from {enumeration.join(before)}"
        if before == []:
            return "started"
        if self.run.was_started is None:
            return "not known whether restarted"
        if self.run.was_started:
            return "restarted" if before else "started or restarted"
        return "taken over without a restart" if self.is_new else "not restarted"

    def _name_step(self, name: str) -> str:
        return name.removeprefix(f"{self.place}: ")

    def _list_states(self) -> Iterator[tuple[str, Return]]:
        for step in self._steps.values():
            for host, states in _of_hosts(step).items():
                for _, state in state_returns.in_order(states):
                    yield host, state

    def _list_changed(self) -> Iterator[tuple[str, Return]]:
        for host, state in self._list_states():
            if state.get("changes") and state.get("result") is not False:
                yield host, state

    def _collect_cib_changes(self) -> dict[str, Any]:
        return {
            path: change
            for _, state in self._list_changed()
            if state.get("__sls__") in _CLUSTER_FILES and not _find_maintenance(state)
            for path, change in state["changes"].items()
            if ":" in path and isinstance(change, dict) and {"old", "new"} <= change.keys()
        }

    def _list_changes(self) -> list[Line]:
        pending: dict[str, dict[str, Any]] = {}
        for step in self._steps.values():
            if step["changes"].get("out") != "highstate":
                for host, change in step["changes"].items():
                    pending.setdefault(host, {}).update(change)
        states: dict[str, list[host_changes.State]] = {host: [] for host in pending}
        of_cluster = cluster_changes.of_restart(pending)
        for host, state in self._list_changed():
            if state.get("__sls__") not in _CLUSTER_FILES:
                name, sls, subject = (str(state.get(key)) for key in ("__id__", "__sls__", "name"))
                states.setdefault(host, []).append(
                    host_changes.State(name, sls, subject, state["changes"])
                )
            elif maintenance := _find_maintenance(state):
                of_cluster.append(maintenance)
        of_hosts = {
            host: host_changes.of_states(each, pending.get(host, {}))
            for host, each in states.items()
        }
        of_cluster += cluster_changes.of_cib(self._resource, self._collect_cib_changes())
        return change_list.to_lines(of_hosts, of_cluster, is_done=not self._is_test)


def _find_maintenance(state: Return) -> Change | None:
    name = str(state.get("__id__"))
    return next((each for lead, each in _MAINTENANCE.items() if name.startswith(lead)), None)


def _of_hosts(step: Return) -> Mapping[str, Any]:
    """By host, the return of a step that applies states."""
    return dict(step["changes"]["ret"]) if step["changes"].get("out") == "highstate" else {}
