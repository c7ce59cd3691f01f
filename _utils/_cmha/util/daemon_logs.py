"""
The errors of the cluster's daemons, picked from the journal's entries and from lines of log files.

Sources: ``systemd.journal-fields(7)``; the formats of Corosync's logsys.c and Pacemaker's logging.c.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

# By service, the names under which its programs log; Pacemaker's of before 2.0 come last
PROGRAMS = {
    "sbd": ("sbd",),
    "corosync": ("corosync",),
    "corosync-qdevice": ("corosync-qdevice",),
    "corosync-qnetd": ("corosync-qnetd",),
    "pacemaker": (
        "pacemakerd", "pacemaker-based", "pacemaker-fenced", "pacemaker-execd", "pacemaker-attrd",
        "pacemaker-schedulerd", "pacemaker-controld", "cib", "stonith-ng", "stonithd", "lrmd", "attrd",
        "pengine", "crmd",
    ),
}  # fmt: skip

_ERROR_PRIORITY, _NOTICE_PRIORITY = 3, 5
_FIRST_SHOWN, _LAST_SHOWN = 3, 2  # the cause is mostly among the first, or is the last
_LONGEST_MESSAGE = 240
# The words of newer and older systemd
_CLEAN_ENDS = (": Deactivated successfully.", ": Succeeded.")

# After the time: "HOST PROGRAM[PID]: ", "[PID] HOST PROGRAM " or "HOST PROGRAM [PID] (FUNCTION) "
_FILE_LINE = re.compile(
    r".{0,80}?\d\d:\d\d:\d\d\S*\s+(?:\[\d+\]\s+)?\S+\s+(?P<program>[\w-]+)"
    r"(?:\s*\[\d+\])?:?\s+(?:\(\S+\)\s+)?(?P<message>.*)"
)
_LEVEL = re.compile(r"(emerg|alert|crit|error|warning|notice|info|debug|trace)\b:?\s+")
_ERROR_LEVELS = ("emerg", "alert", "crit", "error")
# Syslog's files and standard error don't tell a line's priority
_ERROR_WORDS = re.compile(
    r"\b(error|fatal|failed|invalid|unable|cannot|can't|could not|couldn't)\b", re.IGNORECASE
)


def parse_journal(text: str) -> Iterator[dict[str, Any]]:
    """The entries that ``journalctl --output=json`` prints."""
    for line in text.splitlines():
        try:
            entry = json.loads(line)
        except ValueError:
            continue
        if not isinstance(entry, dict):
            continue
        message = entry.get("MESSAGE") or ""
        if isinstance(message, list):  # what isn't printable comes as bytes
            message = bytes(each for each in message if isinstance(each, int)).decode(
                errors="replace"
            )
        yield {**entry, "MESSAGE": message}


def errors_in_journal(service: str, entries: Iterable[Mapping[str, Any]]) -> list[str]:
    """What the service's own programs have logged as errors."""
    return [
        _without_level(entry["MESSAGE"])
        for entry in entries
        if _is_own(service, entry)
        and (
            _priority(entry) <= _ERROR_PRIORITY
            or (entry.get("_TRANSPORT") == "stdout" and _is_error(entry["MESSAGE"]))
        )
    ]


def end_in_journal(service: str, entries: Sequence[Mapping[str, Any]]) -> list[str]:
    """For a service that has logged no error: its last output, and what systemd says of its end."""
    endings = [
        entry["MESSAGE"].removeprefix(f"{service}.service: ")
        for entry in entries
        if entry.get("UNIT") == f"{service}.service"
        and _priority(entry) <= _NOTICE_PRIORITY
        and not entry["MESSAGE"].startswith("Failed to start")
    ]
    printed = [
        entry["MESSAGE"]
        for entry in entries
        if _is_own(service, entry) and entry.get("_TRANSPORT") == "stdout"
    ]
    return printed[-1:] + endings[:2] if endings else _last_before_clean_end(service, entries)


def _last_before_clean_end(service: str, entries: Sequence[Mapping[str, Any]]) -> list[str]:
    """pacemakerd gives up with a notice, and with a status that its unit counts as success."""
    last: list[str] = []
    for entry in entries:
        is_of_unit = entry.get("UNIT") == f"{service}.service"
        if is_of_unit and entry["MESSAGE"].endswith(_CLEAN_ENDS):
            return last
        if _is_own(service, entry) and _priority(entry) <= _NOTICE_PRIORITY:
            last = [_without_level(entry["MESSAGE"])]
    return []


def errors_in_file(service: str, lines: Iterable[str]) -> list[str]:
    """The service's errors in its own log file, or in syslog's."""
    return [
        _without_level(found["message"])
        for found in map(_FILE_LINE.match, lines)
        if found and found["program"] in PROGRAMS[service] and _is_error(found["message"])
    ]


def summarize(service: str, messages: Iterable[str]) -> str:
    """Some messages in one line, each of them once."""
    unique = list(dict.fromkeys(" ".join(each.split())[:_LONGEST_MESSAGE] for each in messages))
    if len(unique) > _FIRST_SHOWN + _LAST_SHOWN:
        unique = [*unique[:_FIRST_SHOWN], "…", *unique[-_LAST_SHOWN:]]
    return f"{service} logged: {' | '.join(each.rstrip('.') for each in unique)}"


def _is_own(service: str, entry: Mapping[str, Any]) -> bool:
    # the journal doesn't learn the unit of a process that ends at once
    return (
        entry.get("_SYSTEMD_UNIT") == f"{service}.service"
        or entry.get("SYSLOG_IDENTIFIER") in PROGRAMS[service]
    )


def _priority(entry: Mapping[str, Any]) -> int:
    priority = str(entry.get("PRIORITY"))
    return int(priority) if priority.isdigit() else _NOTICE_PRIORITY + 1


def _is_error(message: str) -> bool:
    level = _LEVEL.match(message.strip())
    return level[1] in _ERROR_LEVELS if level else bool(_ERROR_WORDS.search(message))


def _without_level(message: str) -> str:
    level = _LEVEL.match(message.strip())
    return message.strip()[level.end() if level else 0 :]
