"""
Actions get into the history. One is stored at its first step, so a look or a refusal leaves nothing.

A history that can't be written costs a line in the log, and never an action.
"""

from __future__ import annotations

import contextlib
import logging
import time
import uuid
from collections.abc import Iterable, Iterator
from contextvars import ContextVar
from dataclasses import replace
from typing import Any

from _cmha.master import caller, client
from _cmha.reports import store
from _cmha.reports.records import INTERRUPTED, Action
from _cmha.util.findings import Finding

log = logging.getLogger(__name__)

Opts = dict[str, Any]

# A step that begins later than this after the last one belongs to another orchestration
_NEXT_STEP_SECONDS = 60


class Recording:
    """One action on a pair. Without a ``cause``, its steps say what it is."""

    def __init__(self, opts: Opts, place: tuple[str, str], kind: str, cause: str = "") -> None:
        self._opts, self._place, self._cause = opts, place, cause
        self._steps: list[str] = []
        self._action = Action(uuid.uuid4().hex, kind, caller.name(opts), time.time(), "")

    def note(self, **fields: Any) -> None:
        """Set fields of ``records.Action``."""
        self._action = replace(self._action, **fields)

    def note_step(self, what: str) -> None:
        self._steps.append(what)
        if len(self._steps) == 1:
            self._store()

    def note_move(self, source: str, target: str, away_seconds: float) -> None:
        if self._action.source is None:
            self.note(source=source, target=target)
        self.note_outage(away_seconds)

    def note_outage(self, away_seconds: float) -> None:
        self.note(away_seconds=(self._action.away_seconds or 0) + away_seconds)

    def note_findings(self, findings: Iterable[Finding]) -> None:
        """Of the error with which the action ends."""
        self.note(codes=" ".join(dict.fromkeys(each.code for each in findings)))

    @property
    def is_recent(self) -> bool:
        return time.time() - (self._action.ended or self._action.time) < _NEXT_STEP_SECONDS

    @property
    def away_seconds(self) -> float:
        return round(self._action.away_seconds or 0, 1)

    def end(self, error: object, summary: str = "") -> None:
        """Store the outcome so far. A ``summary`` of what was done stands also beside an error."""
        if summary:
            self._cause += f": {summary}"
            error = error and f"{self._cause}: {error}"
        self.note(ended=time.time())
        if self._steps:
            self.note(ok=not error)
            self._store(error)

    def _store(self, error: object = None) -> None:
        cause = str(error or self._cause or "; ".join(self._steps))
        is_forced = error and self._cause.endswith(" force=True")
        self.note(cause=f"{self._cause}: {cause}" if is_forced else cause)
        try:
            store.add(store.path_of(self._opts, *self._place), self._action)
        except Exception as why:  # a defect, too
            log.warning("site %s, pair %s: the history can't be written: %s", *self._place, why)


# Each site of a drill has its own thread
_current: ContextVar[Recording | None] = ContextVar("recording", default=None)
# By site and pair. Each step of an orchestration may be a state of its own.
_orchestrations: dict[tuple[str, str], Recording] = {}


@contextlib.contextmanager
def of_action(
    opts: Opts, place: tuple[str, str], kind: str, cause: str, node: str | None = None
) -> Iterator[Recording]:
    """The body does the action, and calls ``end`` with its error or ``None``."""
    recording = Recording(opts, place, kind, cause)
    recording.note(node=node)
    token = _current.set(recording)
    try:
        yield recording
    except BaseException as error:
        if isinstance(error, client.HostError):
            recording.note_findings(error.findings)
        elif not isinstance(error, Exception):
            recording.note(codes=INTERRUPTED)
        recording.end(client.line_on(error) if isinstance(error, Exception) else "interrupted")
        raise
    finally:
        _current.reset(token)


def note_step(what: str) -> None:
    if recording := _current.get():
        recording.note_step(what)


def note_move(source: str, target: str, away_seconds: float) -> None:
    if recording := _current.get():
        recording.note_move(source, target, away_seconds)


def note_stop(node: str) -> None:
    if recording := _current.get():
        recording.note(source=node)


def note_outage(away_seconds: float) -> None:
    if recording := _current.get():
        recording.note_outage(away_seconds)


def note_fencing(node: str) -> None:
    if recording := _current.get():
        recording.note(node=node, fences=True)


def of_orchestration(opts: Opts, place: tuple[str, str]) -> Recording:
    """The recording that the steps of a pair share, until ``close_orchestration``."""
    if place not in _orchestrations or not _orchestrations[place].is_recent:
        _orchestrations[place] = Recording(opts, place, "orchestration")
    return _orchestrations[place]


def close_orchestration(place: tuple[str, str]) -> None:
    _orchestrations.pop(place, None)
