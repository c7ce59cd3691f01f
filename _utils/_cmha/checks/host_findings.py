"""
The findings in a host's answer to ``cmha_host.health``.

A host says its faults as lines, each kind in a field of its own, which every release of the master reads. In
``findings`` it adds the code of each line. A host that has not been synced since an update sends lines alone.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from _cmha.checks import lines_without_code
from _cmha.util.findings import WARNING, Finding


def read(
    answer: Mapping[str, Any], field: str, lines: Iterable[str] | None = None
) -> list[Finding]:
    """The findings of one field of an answer; of ``lines``, where they stand deeper in that field."""
    # a host decides neither how bad something is, nor whom it is about
    sent = (
        Finding(each["code"], WARNING, each["text"], each["advice"], subject=each["subject"])
        for each in answer.get("findings", ())
    )
    of_line = {finding.line: finding for finding in sent}
    return [
        of_line.get(line) or lines_without_code.to_finding(field, line)
        for line in (answer.get(field, ()) if lines is None else lines)
    ]
