"""An action that lists its steps, and takes them when it is confirmed."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import Any

from _cmha.actions import proof
from _cmha.actions.lost_job import Lookout
from _cmha.actions.pair import Pair
from _cmha.checks import move_constraints
from _cmha.master.client import HostError, is_silent
from _cmha.pacemaker import crm_mon
from _cmha.util.findings import ERROR, Finding

Report = dict[str, Any]
# ``steps``, lines on what is, or would be, done; ``next``, a line on what to do now; ``error``, a line, or
# ``None``, and with it ``findings``; perhaps ``warnings``
Outcome = dict[str, Any]

# A stop, a start that fails, and a start on the other host
_MOST_OPERATIONS = 3
_UNTOUCHED = "nothing was touched; to take these steps, add confirm=True"


class Stepwise(Pair):
    action: Any
    lookout: Lookout  # within ``run``
    _has_begun = False

    def __init__(
        self,
        opts: dict[str, Any],
        site: str,
        pair: dict[str, Any],
        confirm: bool,
        force: bool | None = None,
    ):
        super().__init__(opts, site, pair, force)  # type: ignore[no-untyped-call]
        self.place, self.confirm = {**pair, "site": site}, confirm
        self.steps: list[str] = []
        # Where the master keeps what it knows of the pair
        self.memory: tuple[dict[str, Any], str, str] = (opts, site, pair["pair"])

    def run(self, work: Callable[[Report], str | None]) -> Outcome:
        """``work`` gets how the pair is, and returns what to do next."""
        try:
            report = self.without_own_constraint(self.health(), self.health)
            then = self._work(work, report) or _UNTOUCHED
        except HostError as error:
            return self.with_warnings({"steps": self.steps, "next": None, **error.to_report()})
        return self.with_warnings(
            {"steps": self.steps, "next": then, "error": None, **self.managed.summary()}
        )

    def _work(self, work: Callable[[Report], str | None], report: Report) -> str | None:
        self.lookout = Lookout(self, report, self.hosts)
        try:
            return work(report)
        except HostError as error:
            may_be_lost = self._has_begun or (self.confirm and is_silent(error))
            if may_be_lost and (loss := self.lookout.find_loss(error)):
                raise loss.to_error(self.tell_how_far(loss.report)) from None
            raise

    def tell_how_far(self, _report: Report) -> str:
        """After a job was lost, by how the pair is now."""
        return f"cmha began the {self.action}, but couldn't see it through"

    def take(self, line: str, hosts: list[str], step: Callable[[], object]) -> None:
        if self.confirm:
            self._has_begun = True
            with self.step(line.partition(": ")[0], hosts):
                step()
        self.steps.append(line)

    def note_done(self, line: str, _past: str) -> None:
        """Of a step that has had no line in the progress. ``_past`` is its past tense."""
        self.steps.append(line)

    def without_own_constraint(self, report: Report, look: Callable[[], Report]) -> Report:
        """The first step, after a move of cmha's that was cut short. Returns how the pair is then."""
        own = move_constraints.find_own(report)
        if not own:
            return report
        what = f"{own['id']}, a constraint that an interrupted move left behind"
        if self.confirm:
            if self.clear_own_move(report):
                self.note_done(f"clear {what}", f"cleared {what}")
            return look()
        self.steps.append(f"clear {what}")
        return {
            **report,
            "leftovers": [each for each in report["leftovers"] if each != own],
            "findings": [each for each in report["findings"] if each.subject != own["id"]],
        }

    def members(self, report: Report) -> list[str]:
        """The hosts that answer, and are in their cluster."""
        return [
            self.host_of[name] for name, state in report["nodes"].items() if crm_mon.is_in(state)
        ]

    def member(self, report: Report) -> str:
        """One of ``members``; without any, the action is refused."""
        members = self.members(report)
        if not members:
            nobody = Finding("cluster-stopped", ERROR, "no host of the pair is in the cluster")
            raise HostError.of(*report["findings"][:1] or [nobody], lead="refused: ")
        return members[0]

    def watching(self, report: Report) -> contextlib.AbstractContextManager[proof.Proof | None]:
        """Around the steps that are to be proven. Unconfirmed, there is no proof."""
        return proof.watching(self, report) if self.confirm else contextlib.nullcontext()

    def wait_for_service(self, proven: proof.Proof, host: str, leaving: str | None = None) -> str:
        """Waits until Pacemaker has done what it was told, and the service answers. Returns its node."""
        seconds = _MOST_OPERATIONS * self.pair["timeouts"]["started"]

        def wait() -> str:
            with self.showing_what_is_awaited(host, leaving):
                self.master.need([host], "crm_resource.wait", seconds, with_devices=False)
            return proven.wait(self.members(proven.report))

        return self.lookout.outlast(wait)

    def outlook(self, proven: proof.Proof | None) -> str | None:
        """What happens when the active node dies now."""
        return (". ".join(proven.outlook()) or "see salt-run cmha.status") if proven else None
