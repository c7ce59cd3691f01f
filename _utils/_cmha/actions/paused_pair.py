"""What both a pause and a resume do with a pair in maintenance mode, and how they tell it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from _cmha.actions.pair import Pair
from _cmha.actions.stepwise import Outcome, Report, Stepwise
from _cmha.checks import last_served, package_change, service_state
from _cmha.checks.service_state import ServiceState
from _cmha.reports import known_pause, server_version


class PlannedWork(Stepwise):
    """
    A confirmed run's outcome also has ``done``, the steps in the past tense, and ``notes``, its warnings. One
    without an error has ``resource`` and ``state``: where the service is now.
    """

    action: Any

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.place = known_pause.locate(self.master.opts, self.site, self.pair)
        self.state: ServiceState | None = None
        # By each step that was taken, its past tense
        self._past: dict[str, str] = {}

    def run(self, work: Callable[[Report], str | None]) -> Outcome:
        def work_from(report: Report) -> str | None:
            self.note_state(report)
            return work(report)

        outcome = super().run(work_from)
        if self.confirm:
            outcome["done"] = [self._past[line] for line in self.steps if line in self._past]
            outcome["notes"] = [line for line in self.steps if line not in self._past]
        if self.confirm and self.state and not outcome["error"]:
            outcome.update(resource=self.resource, state=self.state.to_json())
        return outcome

    def do(self, line: str, past: str, hosts: list[str], step: Callable[[], object]) -> None:
        """As ``take``."""
        self.take(line, hosts, step)
        self._past[line] = past

    def note_done(self, line: str, past: str) -> None:
        """Of a step that has had no line in the progress."""
        self.steps.append(line)
        self._past[line] = past

    def complete(self, line: str, result: str) -> None:
        """Add to a step that was taken what has come of it."""
        self._past[line] += f": {result}"

    def note_state(self, report: Report) -> None:
        self.state = service_state.of_report(report)


def find_change(action: Stepwise, report: Report, host: str) -> package_change.Change:
    """``host`` is in its cluster."""
    notes = action.master.need([host], "cmha_pause.read_notes")[host]
    # the start guard goes by Pacemaker where the mark names no holder
    nodes = [notes["holder"], *list_last_nodes(report)]
    node = next((each for each in nodes if each in action.host_of), action.name_of[host])
    served = server_version.load(*action.memory) if "cachedir" in action.master.opts else {}
    return package_change.find(
        action.pair, report, notes, node, package_change.name_version(served)
    )


def list_last_nodes(report: Report) -> list[str]:
    """Where the service is, or was last; the best guess first."""
    state = service_state.of_report(report)
    return [*state.listed, *state.seen, *last_served.find_latest(report)]


def stop_service(action: Stepwise, hosts: list[str]) -> None:
    pair = action.pair
    action.master.need(hosts, "cmha_pause.stop", action.resource, pair["service"], pair["role"])


def note_off(action: Pair, node: str) -> None:
    """A person says that this node has no power. Its peer becomes the holder."""
    action.master.need([action.host_of[action.peer_of(node)]], "cmha_pause.note_off", node)
