"""
A host's journal: the last alerts of its Pacemaker, a line of JSON each, in a file beside the spool.

The master makes the history of it. The host never parses a line that it has written, so it keeps those of
another version, too.
"""

from __future__ import annotations

import contextlib
import json
import os
import time

from _cmha.pacemaker import alert_spool
from _cmha.util import printable, private_file

VERSION = 1
MOST_LINES = 500
MINE_FUNCTION = "cmha_journal.read"  # the name under which the master keeps it

THIS_NODE = "_"  # without a cluster, a host doesn't know its node's name

# These are no events, and are about an earlier time
_OF_THE_PAST = ("back", "down")
_KINDS = ("node", "fencing", "resource", "second", "heal", *_OF_THE_PAST)
_LONGEST_TEXT = 200
# A master may have lost its cache
_RESEND_SECONDS = 3600


def path_beside(spool: str) -> str:
    return f"{spool.rstrip('/')}.journal"


def read(spool: str, place: dict[str, str]) -> list[str]:
    """The journal's lines, with the alerts that still wait. ``place``: site and pair, for these."""
    # the spool first: an alert enters the journal before it leaves the spool
    waiting = _waiting_lines(spool, place)
    return list(dict.fromkeys([*_stored_lines(spool), *waiting[-MOST_LINES:]]))[-MOST_LINES:]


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
    return json.dumps(fields, separators=(",", ":"))
