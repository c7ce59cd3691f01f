"""
The advice in what a host says only as a line. This is the one place that reads a line's words.

Salt hands over an error as bare text, and so do the functions that return lines.
"""

from __future__ import annotations

import re

from _cmha.util import advised
from _cmha.util.advised import Advised
from _cmha.util.findings import Finding, Severity

# A line may join several faults, or quote a tool. Only an order or a command after "; " is advice.
_BEFORE_ADVICE = re.compile(
    r"; (?=(?:add|check|declare|did you mean|fix|give|if|install|leave|let|make|mend|name|once|remove|run"
    r"|say|see|set|use|when|write|salt(?:-run)?|systemctl|(?:crm_\w+|cibadmin|stonith_admin)(?= -)) )"
)


def find_advice(line: str) -> Advised:
    """The same line, wherever its advice begins."""
    return Advised(*_BEFORE_ADVICE.split(line, maxsplit=1))


def from_line(code: str, severity: Severity, line: str, host: str | None = None) -> Finding:
    """The caller knows the code from what it has asked."""
    return advised.to_finding(code, severity, find_advice(line), host)
