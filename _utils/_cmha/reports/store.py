"""
The master's records of a pair: ``cmha-history/SITE/PAIR.jsonl`` in its cachedir.

The file is replaced in one step, under a lock. A line that can't be read stays in it, within bounds.
Before more than that is lost, the file is copied.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import time
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any
from urllib.parse import quote, unquote

from _cmha.pacemaker import alert_series
from _cmha.reports import records
from _cmha.reports.records import Action, Alert, Record
from _cmha.util import private_file

MOST_ACTIONS = 1000  # of a pair
MOST_ALERTS = 1000  # of a host
MOST_UNREAD = 5000  # lines: more than a whole file of a newer release
DAMAGED = ".damaged"  # the suffix of the copy
MOST_DAMAGED_BYTES = 8 * 1024 * 1024

# A crash can leave zeros in a file, and an editor CR
_FOREIGN_BREAK = re.compile(rb"\0{2,}|\r(?!\n)")
_DIRECTORY = "cmha-history"
_SUFFIX = ".jsonl"
_LOCK_SECONDS = 10


def path_of(opts: dict[str, Any], site: str, pair: str) -> str:
    names = quote(site, safe=""), quote(pair, safe="") + _SUFFIX
    return os.path.join(opts["cachedir"], _DIRECTORY, *names)


def list_pairs(opts: dict[str, Any]) -> set[tuple[str, str]]:
    """Site and pair of each file."""
    return {
        (unquote(os.path.basename(folder)), unquote(name.removesuffix(_SUFFIX)))
        for folder, _, names in os.walk(os.path.join(opts["cachedir"], _DIRECTORY))
        for name in names
        if name.endswith(_SUFFIX)
    }


def add(path: str, record: Record) -> None:
    """Store a record, in place of one with its key. Raises OSError."""
    with locked(path):
        file = RecordFile(path)
        file.add([record])
        file.save()


@contextlib.contextmanager
def locked(path: str) -> Iterator[None]:
    """Raises OSError, also when another process, which may be suspended, keeps the lock."""
    folder = os.path.dirname(path)
    for each in (os.path.dirname(folder), folder):
        os.makedirs(each, mode=0o700, exist_ok=True)
    lock = os.open(os.path.join(folder, ".lock"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        end = time.monotonic() + _LOCK_SECONDS
        while True:
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            if time.monotonic() > end:
                raise TimeoutError(f"another salt-run has held the lock for {_LOCK_SECONDS} s")
            time.sleep(0.01)
        yield
    finally:
        os.close(lock)


class RecordFile:
    """The content of a pair's file. ``faults`` has the number and the error of each line that isn't read."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.faults: list[tuple[int, ValueError]] = []
        self._unread: list[bytes] = []
        # With its line, in which a later release may have put more fields
        self._kept: dict[tuple[object, ...], tuple[Record, bytes]] = {}
        try:
            with open(path, "rb") as file:
                self._content = file.read()
        except FileNotFoundError:
            self._content = b""
        content = _FOREIGN_BREAK.sub(b"\n", self._content)
        self._is_damaged = content != self._content
        for number, line in enumerate(content.split(b"\n"), 1):
            if line:
                self._take(number, line)

    def _take(self, number: int, line: bytes) -> None:
        try:
            record = records.from_line(line)
        except ValueError as error:
            if len(line) <= records.LONGEST_LINE and len(self._unread) < MOST_UNREAD:
                self.faults.append((number, error))
                self._unread.append(line)
            else:
                self._is_damaged = True
        else:
            self._kept[record.key] = record, line

    @property
    def records(self) -> list[Record]:
        """The oldest first."""
        return sorted((record for record, _ in self._kept.values()), key=lambda each: each.time)

    def add(self, new: Iterable[Record]) -> None:
        """``new``: actions, or the alerts of whole journals."""
        oldest: dict[str, float] = {}
        for record in new:
            if isinstance(record, Action) or self._is_news(record):
                self._put(record)
            if isinstance(record, Alert):
                oldest[record.teller] = min(record.time, oldest.get(record.teller, record.time))
        for teller, moment in oldest.items():
            self._fold(teller, moment)
        for record in _surplus(self.records):
            self._kept.pop(record.key, None)

    def _is_news(self, alert: Alert) -> bool:
        """An earlier release has stored the last alert of a series without its count."""
        known, _ = self._kept.get(alert.key, (None, b""))
        return not isinstance(known, Alert) or (alert.count or 1) > (known.count or 1)

    def _put(self, record: Record) -> None:
        self._kept[record.key] = record, records.to_line(record)

    def _fold(self, teller: str, before: float) -> None:
        """What the journal still has is the host's to sum up: two sums that overlap can't be added."""
        alerts = (each for each in self.records if isinstance(each, Alert))
        told = {each: each.told for each in alerts if each.teller == teller}
        left = alert_series.fold(told, before)
        for alert, as_stored in told.items():
            if alert not in left:
                del self._kept[alert.key]
            elif left[alert] != as_stored:
                self._put(replace(alert, count=left[alert].alerts, first=left[alert].first))

    def save(self) -> None:
        lines = [*self._unread, *(self._kept[record.key][1] for record in self.records)]
        content = b"".join(line + b"\n" for line in lines)
        if self._is_damaged:
            self._keep_copy()
        if content != self._content:
            private_file.put(self.path, content, 0o600)
            self.faults = [(number, error) for number, (_, error) in enumerate(self.faults, 1)]

    def _keep_copy(self) -> None:
        earlier = b""
        with contextlib.suppress(FileNotFoundError), open(self.path + DAMAGED, "rb") as file:
            earlier = file.read(MOST_DAMAGED_BYTES)
        private_file.put(self.path + DAMAGED, (self._content + earlier)[:MOST_DAMAGED_BYTES], 0o600)


def _surplus(oldest_first: list[Record]) -> Iterator[Record]:
    """What is beyond the bounds. The last good drill stays, however old it is."""
    actions = [each for each in oldest_first if isinstance(each, Action)]
    alerts = [each for each in oldest_first if isinstance(each, Alert)]
    drills = [each for each in actions if each.kind == "drill" and each.ok]
    yield from (each for each in actions[:-MOST_ACTIONS] if each not in drills[-1:])
    # without its action, an alert would pass for Pacemaker's own doing
    if len(actions) >= MOST_ACTIONS:
        yield from (each for each in alerts if each.time < actions[-MOST_ACTIONS].time)
    for teller in {each.teller for each in alerts}:
        told = {each: each.told for each in alerts if each.teller == teller}
        first = set(alert_series.choose_to_drop(told, len(told) - MOST_ALERTS))
        yield from first
        yield from [each for each in told if each not in first][:-MOST_ALERTS]
