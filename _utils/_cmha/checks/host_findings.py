"""Findings between a host and the master: in a field of an answer, or in place of an answer."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.util import host_fault
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import SentFinding


def to_json(findings: Iterable[Finding]) -> list[dict[str, Any]]:
    """Findings as a host sends them."""
    return [
        {"code": each.code, "text": each.text, "advice": each.advice, "subject": each.subject}
        for each in findings
    ]


def from_json(sent: Iterable[SentFinding]) -> list[Finding]:
    """A host decides neither how bad something is, nor which host, pair or site it is about."""
    return [
        Finding(each["code"], WARNING, each["text"], each["advice"], subject=each["subject"])
        for each in sent
    ]


def to_failure(error: Exception) -> dict[str, Any]:
    """What a host answers for an error. Of one that is raised, Salt would send only the line."""
    return {"failed": to_json(host_fault.list_findings(error))}


@contextlib.contextmanager
def catch(findings: list[Finding], minion_id: str, code: str = "check-failed") -> Iterator[None]:
    """On a host: what the body raises is added to the findings, without the minion id before it."""
    try:
        yield
    except CommandExecutionError as error:
        findings.extend(
            replace(each, code=code, text=each.text.removeprefix(f"{minion_id}: "))
            for each in host_fault.list_findings(error)
        )
