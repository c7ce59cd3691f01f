"""Whether a drill has passed, and where it has left the service."""

from __future__ import annotations

import contextlib
from typing import Any

from _cmha.actions.pair import Pair
from _cmha.checks import service_state
from _cmha.master.client import HostError, Interrupted

Outcome = dict[str, Any]


class Drilling(Pair):
    """An action that can be a drill. As in the history, a drill begins with its first step."""

    _has_begun = False

    def step(self, what: str, hosts: list[str]) -> Any:
        self._has_begun = True
        return super().step(what, hosts)  # type: ignore[no-untyped-call]

    def with_verdict(self, outcome: Outcome, proven_on: str | None) -> Outcome:
        """Adds the key ``drill``. ``proven_on`` is where a drill without an error has left the service."""
        verdict: dict[str, Any]
        if not outcome["error"]:
            verdict = {"result": "passed", "nodes": [proven_on]}
        elif any(each.code == Interrupted.code for each in outcome["findings"]):
            verdict = {"result": "interrupted", "nodes": None}
        elif self._has_begun:
            verdict = {"result": "failed", "nodes": self._locate()}
        else:
            verdict = {"result": "refused", "nodes": None}
        return {**outcome, "drill": verdict}

    def _locate(self) -> list[str] | None:
        """The nodes whose hosts have the service's process. ``None`` if only a silent host may have it."""
        with contextlib.suppress(HostError):  # after Ctrl-C, the drill's own error counts more
            report = self.health()
            seen = service_state.of_report(report).seen
            if seen or not report["silent"]:
                return list(seen)
        return None
