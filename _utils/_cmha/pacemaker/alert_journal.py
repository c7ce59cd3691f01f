"""
A host's journal: the last alerts of its Pacemaker, a line of JSON each, in a file beside the spool.

The master makes the history of it. A series of equal tries is folded, see ``alert_series``. A line that
the host can't read, such as one of another version, stays as it is.
"""

from __future__ import annotations

import contextlib
import json
import os
import time

from _cmha.pacemaker import alert_series, alert_spool
from _cmha.pacemaker.alert_series import Told
from _cmha.util import printable, private_file

VERSION = 1
MOST_LINES = 500
MINE_FUNCTION = "cmha_journal.read"  # the name under which the master keeps it

THIS_NODE = "_"  # without a cluster, a host doesn't know its node's name

# These are no events, and are about an earlier time
_OF_THE_PAST = ("back", "down")
_KINDS = (
    "node",
    "fencing",
    "resource",
    "second",
    "death",
    "heal",
    "refusal",
    "hold",
    *_OF_THE_PAST,
)
_LONGEST_TEXT = 200
_TIME = (int, float)
_TOLD_TYPES: tuple[type | tuple[type, ...], ...] = (str, str, str, str, int, str, _TIME, _TIME, int)
# A master may have lost its cache
_RESEND_SECONDS = 3600


def path_beside(spool: str) -> str:
    return f"{spool.rstrip('/')}.journal"


def read(spool: str, place: dict[str, str]) -> list[str]:
    """The journal's lines, with the alerts that still wait. ``place``: site and pair, for these."""
    # the spool first: an alert enters the journal before it leaves the spool
    waiting = _waiting_lines(spool, place)
    folded = _fold(list(dict.fromkeys([*_stored_lines(spool), *waiting])))
    told = {line: each for line in folded if (each := _told(line))}
    for line in alert_series.choose_to_drop(told, len(folded) - MOST_LINES):
        del folded[line]
    # what has left the journal, and still waits, would come back as its newest line
    too_old = set([line for line in waiting if line in folded][:-MOST_LINES])
    return [new for line, new in folded.items() if line not in too_old][-MOST_LINES:]


def write(spool: str, lines: list[str]) -> bool:
    """Store what ``read`` has returned, and say whether any of it is new. Raises OSError."""
    if lines == _stored_lines(spool):
        return False
    private_file.put(path_beside(spool), "".join(f"{line}\n" for line in lines).encode(), 0o600)
    os.utime(path_beside(spool), (0, 0))
    return True


def is_due(spool: str) -> bool:
    """Whether the master should get the journal. The file's time says when it last did: 0 for not yet."""
    path = path_beside(spool)
    try:
        is_old = abs(time.time() - os.stat(path).st_mtime) > _RESEND_SECONDS
    except OSError:
        return False
    return is_old and os.access(path, os.W_OK)  # else it would be due for ever


def mark_sent(spool: str) -> None:
    os.utime(path_beside(spool))


def thin_spool(spool: str) -> None:
    """
    While the master is away, make room for an outage's end: a spool that is half full loses what is
    no news, and the tries that the stored journal has counted, but for the first and the last.
    Raises OSError.
    """
    paths = alert_spool.waiting(spool)
    if len(paths) <= alert_spool.MOST // 2:
        return
    sums = [each for each in map(_told, _stored_lines(spool)) if each and each.alerts > 1]
    for path in paths:
        with contextlib.suppress(KeyError, ValueError, OSError):
            if _is_spare(alert_spool.read(path), sums):
                os.unlink(path)


def _is_spare(alert: dict[str, str], sums: list[Told]) -> bool:
    if alert["kind"] == "resource" and not alert_spool.is_news(alert):
        return True
    told = _told(_line(alert, {}))
    return any(told and each.stands_for(told) and told.time < each.time for each in sums)


def _fold(lines: list[str]) -> dict[str, str]:
    """By each line that remains, the line to write for it."""
    told = {line: each for line in lines if (each := _told(line))}
    left = alert_series.fold(told)
    folded = {}
    for line in lines:
        if left.get(line) == told.get(line):
            folded[line] = line
        elif line in left:
            fields = {**json.loads(line), "first": left[line].first, "count": left[line].alerts}
            folded[line] = json.dumps(fields, separators=(",", ":"))
    return folded


def _told(line: str) -> Told | None:
    """``None`` for a line of another version or form."""
    try:
        fields = json.loads(line)
        values = [fields[key] for key in ("kind", "node", "resource", "task", "rc", "text", "time")]
        values += [fields.get("first", fields["time"]), fields.get("count", 1)]
        has_types = all(isinstance(value, types) for value, types in zip(values, _TOLD_TYPES))
        is_known = fields["version"] == VERSION and has_types
    except (KeyError, TypeError, ValueError, RecursionError):
        return None
    return Told(*values) if is_known else None


def _stored_lines(spool: str) -> list[str]:
    try:
        with open(path_beside(spool), encoding="utf-8", errors="replace") as file:
            return [line for line in file.read().split("\n") if line]
    except FileNotFoundError:
        return []


def _waiting_lines(spool: str, place: dict[str, str]) -> list[str]:
    lines = []
    for path in alert_spool.waiting(spool):
        # the beacon logs an alert that can't be read, when it drops it
        with contextlib.suppress(KeyError, ValueError, OSError):
            alert = alert_spool.read(path)
            if alert["kind"] in _KINDS and (
                alert["kind"] in _OF_THE_PAST or alert_spool.is_news(alert)
            ):
                lines.append(_line(alert, place))
    return lines


def _line(alert: dict[str, str], place: dict[str, str]) -> str:
    fields = {
        "version": VERSION,
        **place,
        "time": int(alert["timestamp_epoch"]) + int(alert.get("timestamp_usec", 0)) / 1e6,
        "kind": alert["kind"],
        "node": alert["node"],
        "resource": alert.get("rsc", ""),
        "task": alert.get("task", ""),
        "rc": int(alert.get("rc", 0)),
        "target_rc": int(alert.get("target_rc", 0)),
        "text": printable.line(alert.get("desc", ""), _LONGEST_TEXT),
    }
    if alert["kind"] in _OF_THE_PAST:
        fields.update(since=float(alert["since"]), time=float(alert["until"]))
    elif alert["kind"] == "death":  # it is told when the beacon next looks
        fields.update(time=float(alert["since"]))
    return json.dumps(fields, separators=(",", ":"))
