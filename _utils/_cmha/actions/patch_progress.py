"""What cmha.patch says of its steps: each one's number while it runs, and afterwards what was done."""

from __future__ import annotations

import contextlib
from itertools import groupby
from operator import itemgetter
from typing import Any

from _cmha.master import progress
from _cmha.util import enumeration


class Steps:
    """Of one pair. ``total`` is the number of steps in the plan."""

    def __init__(self, opts: dict[str, Any], site: str, pair: str) -> None:
        self._opts, self._place = opts, f"{site} {pair}"
        self._begun = self.total = 0
        self._done: list[tuple[str, str]] = []

    def numbered(self, *steps: str) -> contextlib.AbstractContextManager[None]:
        """Around a step of the plan, or around two that one action takes."""
        numbers = [str(self._begun + each) for each in range(1, len(steps) + 1)]
        self._begun += len(steps)
        # a failover meanwhile may call for a move that wasn't planned
        self.total = max(self.total, self._begun)
        count = f"{'steps' if steps[1:] else 'step'} {enumeration.join(numbers)} of {self.total}"
        return progress.as_one_step(self._opts, f"{self._place}: {count}: {', then '.join(steps)}")

    def skip(self, why: str) -> None:
        with self.numbered(why):
            pass

    def checking(self, what: str) -> contextlib.AbstractContextManager[None]:
        """Around what isn't in the plan. It gets a line only if it takes long."""
        return progress.as_one_step(self._opts, f"{self._place}: {what}", at_once=False)

    def note_done(self, subject: str, predicate: str) -> None:
        self._done.append((subject, predicate))

    def list_done(self) -> list[str]:
        """A line for each host's turn, and for each move."""
        return [
            f"{subject} {enumeration.join([predicate for _, predicate in done])}"
            for subject, done in groupby(self._done, itemgetter(0))
        ]
