"""
The spool in which Pacemaker's alert agent, ``cmha/files/alert.sh``, leaves each alert as a file.

The spool is hacluster's, and root reads it: no link is followed, and each field has to have its form.
"""

from __future__ import annotations

import logging
import os
import re
import stat
import time

log = logging.getLogger(__name__)

MOST = 1000  # files that may wait
LARGEST = 65536  # bytes of an alert

# Pacemaker's, and those of the beacon cmha_watch, the service cmha-heal, the start guard and a stop by hand
_KINDS = ("node", "fencing", "resource", "second", "silent", "death", "heal", "refusal", "hold")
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
            raise ValueError("the file wasn't written by the alert agent")
        lines = os.read(file, LARGEST).decode("utf-8").split("\n")
    finally:
        os.close(file)
    alert = {key: value for key, _, value in (line.partition(" ") for line in lines) if key}
    for key, form in _FORMS.items():
        if key in alert and not form.fullmatch(alert[key]):
            raise ValueError(f"{key} {alert[key][:100]!r}")
    return alert


def leave(spool: str, **fields: object) -> None:
    """An alert, as Pacemaker's agent leaves them. One that can't be written is logged."""
    seconds, microseconds = divmod(round(time.time() * 10**6), 10**6)
    fields.update(timestamp_epoch=seconds, timestamp_usec=microseconds)
    name = f"{seconds:010}.{microseconds:010}-0000000000-{os.getpid()}"
    hidden = os.path.join(spool, f".{name}")
    try:
        if len(os.listdir(spool)) > MOST:
            raise OSError("too many alerts are waiting in the spool directory")
        # the directory is another user's: nothing that is there is written to
        file = os.open(hidden, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o640)
        with os.fdopen(file, "w") as alert:
            alert.writelines(
                f"{key} {' '.join(str(value).split())}\n" for key, value in fields.items()
            )
        os.rename(hidden, os.path.join(spool, name))
    except OSError as error:
        log.error('dropped the alert "%s": %s', fields["desc"], error)


def is_news(alert: dict[str, str]) -> bool:
    """A monitor that finds what was expected is no news; every other operation is. Raises KeyError."""
    if alert["kind"] == "resource" and alert.get("task") == "monitor":
        return alert["rc"] != alert["target_rc"] and alert.get("status") != _CANCELLED
    return alert["kind"] in _KINDS
