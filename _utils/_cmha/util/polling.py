"""The one way to wait: for a goal, while it can still be reached, and for a limited time."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, Generic, Optional, TypeVar

Seen = TypeVar("Seen")
# Gets the words on what is awaited, and ``None`` when there are none
Listener = Callable[[Optional[str]], None]

_listener: ContextVar[Listener] = ContextVar("cmha_wait_listener", default=lambda _words: None)


@dataclass(frozen=True)
class Waited(Generic[Seen]):
    """True if the goal was reached. ``seen`` is the last look. A wait that has ended with neither the goal
    nor an ``obstacle`` has run out of time."""

    seen: Seen
    is_reached: bool
    obstacle: Any = None

    def __bool__(self) -> bool:
        return self.is_reached


def until(
    look: Callable[[], Seen],
    seconds: float,
    pause: float | Callable[[], float] = 0.5,
    *,
    is_reached: Callable[[Seen], object] = bool,
    find_obstacle: Callable[[Seen], object] = lambda _seen: None,
    describe: Callable[[Seen], str | None] = lambda _seen: None,
) -> Waited[Seen]:
    """
    Looks at least once. Each look that doesn't show the goal is asked two more things.

    find_obstacle
        Why the goal can no longer be reached, if that is so. It ends the wait.
    describe
        What is awaited, for the progress line of the step that waits.
    """
    end, tell = time.monotonic() + seconds, _listener.get()
    is_told = False
    try:
        while not is_reached(seen := look()):
            if obstacle := find_obstacle(seen):
                return Waited(seen, False, obstacle)
            if time.monotonic() >= end:
                return Waited(seen, False)
            words = describe(seen)
            if words or is_told:  # a wait without words leaves those of the wait around it
                tell(words)
                is_told = True
            time.sleep(pause() if callable(pause) else pause)
        return Waited(seen, True)
    finally:
        if is_told:
            tell(None)


@contextlib.contextmanager
def heard_by(listener: Listener) -> Iterator[None]:
    """While the body runs, this thread's waits tell the listener what they wait for."""
    before = _listener.set(listener)
    try:
        yield
    finally:
        _listener.reset(before)


class Streak:
    """For what is an obstacle only once it has lasted: a host that is silent, a cluster that rests."""

    def __init__(self) -> None:
        self._looks, self._since = 0, 0.0

    def count_looks(self, is_so: object) -> int:
        """How many looks in a row have shown it, with this one."""
        if not self._looks:
            self._since = time.monotonic()
        self._looks = self._looks + 1 if is_so else 0
        return self._looks

    def has_lasted(self, is_so: object, seconds: float) -> bool:
        """Whether each look has shown it for so long, with this one."""
        return bool(self.count_looks(is_so)) and time.monotonic() >= self._since + seconds
