"""Of ``cmha_outlook`` in 067bcce: a function that takes the lines which others gave."""

from __future__ import annotations

from typing import Any

from _cmha.checks import host_findings, outlook

__all__ = ["after_fencing"]


def after_fencing(report: dict[str, Any], node: str) -> Any:
    """See ``outlook.after_fencing``."""
    survival = {
        name: {**each, "why": host_findings.read({}, "survival", each["why"])}
        for name, each in report["survival"].items()
    }
    return outlook.after_fencing({**report, "survival": survival}, node)
