"""
The findings in a host's answer to ``cmha_host.health`` or ``cmha_host.fitness``.

A host says its faults as lines, each kind in a field of its own. In ``findings`` it adds the code and the
advice of each line.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.checks import lines_without_code
from _cmha.util import advised
from _cmha.util.advised import Advised
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import SentFinding

# By field, the code of a line that comes without a finding
_GENERAL_CODES = {
    "hangs": "daemon-unreachable",
    "recovers": "daemon-missing",
    "survival": "failover-blocked",
    "drift": "pillar-drift",
}


def read(
    answer: Mapping[str, Any], field: str, lines: Iterable[str] | None = None
) -> list[Finding]:
    """The findings of one field of an answer; of ``lines``, where they stand deeper in that field."""
    sent = from_json(answer.get("findings", ()))
    of_line = {finding.line: finding for finding in sent}
    return [
        of_line.get(line) or lines_without_code.from_line(_GENERAL_CODES[field], WARNING, line)
        for line in (answer.get(field, ()) if lines is None else lines)
    ]


def with_advice(answer: Mapping[str, Any], lines: Iterable[str]) -> list[Advised]:
    """Lines of an answer whose code the reader knows, each with the advice that the host has sent for it."""
    sent = (Advised(each["text"], each["advice"]) for each in answer.get("findings", ()))
    of_line = {str(each): each for each in sent}
    return [of_line.get(line) or lines_without_code.find_advice(line) for line in lines]


def of_lines(code: str, lines: Iterable[str]) -> list[Finding]:
    """On a host: the findings of its rules' lines."""
    return [advised.to_finding(code, WARNING, line) for line in lines]


def to_json(findings: Iterable[Finding]) -> list[dict[str, str | None]]:
    """Findings as a host sends them."""
    return [finding.to_json() for finding in findings]


def from_json(sent: Iterable[SentFinding]) -> list[Finding]:
    """A host decides neither how bad something is, nor which host, pair or site it is about."""
    return [
        Finding(each["code"], WARNING, each["text"], each["advice"], subject=each["subject"])
        for each in sent
    ]


@contextlib.contextmanager
def catch(findings: list[Finding], minion_id: str) -> Iterator[None]:
    """On a host: what the body raises is added to the findings, without the minion id before it."""
    try:
        yield
    except CommandExecutionError as error:
        line = str(error).removeprefix(f"{minion_id}: ")
        findings.append(lines_without_code.from_line("check-failed", WARNING, line))
