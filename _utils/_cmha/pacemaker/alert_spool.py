"""
The spool in which Pacemaker's alert agent, ``cmha/files/alert.sh``, leaves each alert as a file.

The spool is hacluster's, and root reads it: no link is followed, and each field has to have its form.
"""

from __future__ import annotations

import os
import re
import stat

LARGEST = 65536  # bytes of an alert

# Pacemaker's, and those of the beacon cmha_watch
_KINDS = ("node", "fencing", "resource", "second", "silent")
_CANCELLED = "1"  # the status of a monitor that Pacemaker has ended; it repeats its last result

# What a field of an alert may be. None of it means anything to YAML, to a shell or to a terminal.
_FORMS = {
    "kind": re.compile(r"[a-z]{1,32}"),
    "node": re.compile(r"[A-Za-z0-9_][A-Za-z0-9._-]{0,254}"),
    "rsc": re.compile(r"[A-Za-z_][A-Za-z0-9._:-]{0,254}"),
    "task": re.compile(r"[A-Za-z][A-Za-z0-9_-]{0,63}"),
    **dict.fromkeys(("rc", "target_rc", "status"), re.compile(r"-?[0-9]{1,9}")),
    **dict.fromkeys(("timestamp_epoch", "timestamp_usec"), re.compile(r"[0-9]{1,15}")),
    **dict.fromkeys(("since", "until"), re.compile(r"[0-9]{1,11}(\.[0-9]+)?")),
}


def waiting(spool: str) -> list[str]:
    """The files of the alerts, the oldest first."""
    try:
        with os.scandir(spool) as entries:
            whole = [entry for entry in entries if not entry.name.startswith(".")]
    except FileNotFoundError:
        return []
    return sorted(entry.path for entry in whole if entry.is_file(follow_symlinks=False))


def read(path: str) -> dict[str, str]:
    """An alert's fields, by Pacemaker's names. Raises ValueError or OSError."""
    file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        about = os.fstat(file)
        if not stat.S_ISREG(about.st_mode) or about.st_nlink != 1 or about.st_size > LARGEST:
            raise ValueError("no file of the alert agent's")
        lines = os.read(file, LARGEST).decode("utf-8").split("\n")
    finally:
        os.close(file)
    alert = {key: value for key, _, value in (line.partition(" ") for line in lines) if key}
    for key, form in _FORMS.items():
        if key in alert and not form.fullmatch(alert[key]):
            raise ValueError(f"{key} {alert[key][:100]!r}")
    return alert


def is_news(alert: dict[str, str]) -> bool:
    """A monitor that finds what was expected is no news; every other operation is. Raises KeyError."""
    if alert["kind"] == "resource" and alert.get("task") == "monitor":
        return alert["rc"] != alert["target_rc"] and alert.get("status") != _CANCELLED
    return alert["kind"] in _KINDS
