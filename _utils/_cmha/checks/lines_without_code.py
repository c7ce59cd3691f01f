"""
The code and the advice of what a host says only as a line. This is the one place that reads a line's words.

Status syncs no host, so right after an update it gets the lines of released modules, which don't change. And
Salt hands over an error, or the return of a function that was released as giving lines, as bare text.
"""

from __future__ import annotations

import re

from _cmha.util import advised
from _cmha.util.advised import Advised
from _cmha.util.findings import WARNING, Finding, Severity

# A line may join several faults, or quote a tool. Only an order or a command after "; " is advice.
_BEFORE_ADVICE = re.compile(
    r"; (?=(?:add|check|declare|did you mean|fix|give|if|install|leave|let|make|mend|name|once|remove|run"
    r"|say|see|set|use|when|write|salt(?:-run)?|systemctl|(?:crm_\w+|cibadmin|stonith_admin)(?= -)) )"
)
_STOPPED = re.compile(r"([a-z-]+) hangs: it is stopped")
_HANGS = re.compile(r"([a-z-]+) hangs: .*")
_NOT_ONLINE = re.compile(r"(\S+) is (unclean|offline|pending|shutting down)")
_OF_FENCING = re.compile(r"\bfenc(e|es|ing)\b")


def find_advice(line: str) -> Advised:
    """The same line, wherever its advice begins."""
    return Advised(*_BEFORE_ADVICE.split(line, maxsplit=1))


def from_line(code: str, severity: Severity, line: str, host: str | None = None) -> Finding:
    """The caller knows the code from what it has asked."""
    return advised.to_finding(code, severity, find_advice(line), host)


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
