"""
The codes of what a host says that has the modules of a release without findings.

Status syncs no host, so this is what it gets right after an update. It is the one place that reads a line's
words: those of released modules, which don't change.
"""

from __future__ import annotations

import re

from _cmha.util.findings import WARNING, Finding, from_line

_STOPPED = re.compile(r"([a-z-]+) hangs: it is stopped")
_HANGS = re.compile(r"([a-z-]+) hangs: .*")
_NOT_ONLINE = re.compile(r"(\S+) is (unclean|offline|pending|shutting down)")
_OF_FENCING = re.compile(r"\bfenc(e|es|ing)\b")


def to_finding(field: str, line: str) -> Finding:
    """The finding of a line in that field of ``cmha_host.health``."""
    return _READERS[field](line)


def _of_hangs(line: str) -> Finding:
    if stopped := _STOPPED.fullmatch(line):
        return Finding("daemon-stopped", WARNING, line, subject=stopped[1])
    if _HANGS.fullmatch(line):
        return from_line("daemon-unreachable", WARNING, line)
    return from_line("check-failed", WARNING, line)


def _of_recovers(line: str) -> Finding:
    if _HANGS.fullmatch(line):
        return from_line("daemon-restarting", WARNING, line)
    return from_line("daemon-missing", WARNING, line)


def _of_survival(line: str) -> Finding:
    if node := _NOT_ONLINE.fullmatch(line):
        return Finding("node-not-online", WARNING, line, subject=node[1])
    if _OF_FENCING.search(line):
        return from_line("cannot-fence", WARNING, line)
    return from_line("failover-blocked", WARNING, line)


def _of_drift(line: str) -> Finding:
    return from_line("pillar-drift", WARNING, line)


def stopped_process(frozen: str) -> int | None:
    """The id of the process that the field ``frozen`` tells of."""
    found = re.search("[0-9]+", frozen)
    return int(found[0]) if found else None


_READERS = {
    "hangs": _of_hangs,
    "recovers": _of_recovers,
    "survival": _of_survival,
    "drift": _of_drift,
}
