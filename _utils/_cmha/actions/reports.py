"""What the runner returns: the outputter ``cmha`` prints it, and it is data for any other."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from _cmha.util.findings import ERROR, WARNING, Finding, join, lines, to_plain

Report = dict[str, Any]


def make(kind: str, retcode: int, findings: Sequence[Finding] = (), **fields: Any) -> Report:
    """A report. ``kind`` tells the outputter what it is; ``retcode`` is the exit code of salt-run."""
    head = {"outputter": "cmha", "report": kind, "retcode": int(retcode)}
    return {**head, **to_plain({**fields, "findings": list(findings)})}


def of_checks(kind: str, findings: Sequence[Finding], **fields: Any) -> Report:
    """The report of preflight or plan, which fails by an error."""
    errors = lines(each for each in findings if each.severity == ERROR)
    warnings = lines(each for each in findings if each.severity == WARNING)
    return make(kind, bool(errors), findings, **fields, errors=errors, warnings=warnings)


def failure(kind: str, *findings: Finding) -> Report:
    """The report of an action that wasn't begun."""
    return make(kind, 1, findings, error=join(findings))
