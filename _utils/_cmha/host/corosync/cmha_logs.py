"""
The errors that a daemon has logged since it was told to start.

A start notes where each log ends. Times wouldn't do: syslog's have no year, and a clock may be set meanwhile.
"""

from __future__ import annotations

import contextlib
import os
from typing import Any

import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.corosync import conf as corosync_conf
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __context__, __salt__
from _cmha.host.system import cmha_bounded
from _cmha.util import daemon_logs, regular_file

_STARTS = "cmha.starts"  # in __context__: by service, where the logs ended before its start
_FILES = (
    "/var/log/pacemaker/pacemaker.log",
    "/var/log/pacemaker.log",
    "/var/log/syslog",
    "/var/log/messages",
    "/var/log/daemon.log",
)
_MOST_BYTES = 4 * 1024 * 1024
_JOURNAL = ("journalctl", "--no-pager", "--quiet", "--output=json")
_JOURNAL_SECONDS = 15


def watch(name: str) -> None:
    """
    Before a service is started: ``errors`` tells what it logs from now on, until this job ends.

    name
        The service: Corosync, Pacemaker, corosync-qdevice or corosync-qnetd. Others are passed over.
    """
    service = name.removesuffix(".service")
    if service not in daemon_logs.PROGRAMS:
        return
    last = _journal("--lines=1")
    ends = {"cursor": last[-1].get("__CURSOR") if last else None, "files": _file_ends()}
    starts = __context__.setdefault(_STARTS, {})
    if service == "corosync":  # systemd starts SBD with it
        starts["sbd"] = ends
    starts[service] = ends


def forget() -> None:
    """End every ``watch``."""
    __context__.pop(_STARTS, None)


def errors() -> list[str]:
    """
    The errors since ``watch``, and the end of the watch: a line for each service that has logged some.

    Source: ``journalctl(1)``; where the journal has none, the daemons' own log files and syslog's.
    """
    starts = __context__.pop(_STARTS, {})
    if starts:
        _journal("--sync")
    logged = {service: _errors(service, ends) for service, ends in starts.items()}
    return [daemon_logs.summarize(service, each) for service, each in logged.items() if each]


def try_start(name: str) -> list[str]:
    """Start a service."""
    watch(name)
    with contextlib.suppress(CommandExecutionError):
        if __salt__["service.start"](name) and __salt__["service.status"](name):
            forget()
    return errors()


def _errors(service: str, ends: dict[str, Any]) -> list[str]:
    entries = _entries_after(service, ends["cursor"]) if ends["cursor"] else []
    found = daemon_logs.errors_in_journal(service, entries)
    for path, end in ends["files"].items():
        found = found or daemon_logs.errors_in_file(service, _lines_after(path, *end))
    return found or daemon_logs.end_in_journal(service, entries)


def _entries_after(service: str, cursor: str) -> list[dict[str, Any]]:
    programs = [f"SYSLOG_IDENTIFIER={name}" for name in daemon_logs.PROGRAMS[service]]
    matches = [f"_SYSTEMD_UNIT={service}.service", "+", f"UNIT={service}.service", "+", *programs]
    # with matches, --after-cursor of systemd before 255 skips an entry too many
    entries = _journal(f"--cursor={cursor}", *matches)
    return [entry for entry in entries if entry.get("__CURSOR") != cursor]


def _journal(*arguments: str) -> list[dict[str, Any]]:
    if not salt.utils.path.which("journalctl"):
        return []
    answer = cmha_bounded.run([*_JOURNAL, *arguments], _JOURNAL_SECONDS)
    return list(daemon_logs.parse_journal(answer["stdout"]))


def _file_ends() -> dict[str, tuple[int | None, int]]:
    """By path, inode and size."""
    ends: dict[str, tuple[int | None, int]] = {}
    for path in (*_corosync_logfile(), *_FILES):
        try:
            status = os.stat(path)
            ends[path] = status.st_ino, status.st_size
        except OSError:
            ends[path] = None, 0
    return ends


def _corosync_logfile() -> list[str]:
    # a corosync.conf that can't be read is what Corosync will complain of
    with contextlib.suppress(CommandExecutionError, OSError, ValueError):
        path = corosync_conf.keys(cmha_corosync.conf()).get("logging.logfile")
        return [path] if path else []
    return []


def _lines_after(path: str, inode: int | None, size: int) -> list[str]:
    with contextlib.suppress(OSError), regular_file.open_binary(path) as file:
        status = os.fstat(file.fileno())
        is_rotated = status.st_ino != inode or status.st_size < size
        file.seek(0 if is_rotated else size)
        return file.read(_MOST_BYTES).decode(errors="replace").splitlines()
    return []
