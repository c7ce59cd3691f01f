"""
The health of a host that still has the modules of the last release, in today's form. Status syncs no host.

Such a host has lines in its fields. One list, ``findings``, has the finding of each line, in the same order.
"""

from __future__ import annotations

from itertools import islice
from typing import Any


def convert(answer: Any) -> Any:
    """Any other answer stays as it is, for ``answers.problem`` to judge."""
    try:
        return _convert(answer)
    except (AttributeError, KeyError, TypeError):
        return answer


def _convert(answer: Any) -> dict[str, Any]:
    health = dict(answer)
    findings = iter(health.pop("findings"))

    def take(lines: list[str]) -> list[Any]:
        taken = list(islice(findings, len(lines)))
        return taken if len(taken) == len(lines) else lines

    for field in ("hangs", "recovers"):
        health[field] = take(health[field])
    health["survival"] = {
        node: {**each, "why": take(each["why"])} for node, each in health["survival"].items()
    }
    for field in ("unable", "unfenced", "duel", "drift"):
        health[field] = take(health[field])
    # only a mistake in pillar has a finding; a platform that isn't supported has none
    health["wrong"] = list(findings) or [
        {"code": "pillar-invalid", "text": line, "advice": None, "subject": None}
        for line in (health["wrong"] or "").splitlines()
    ]
    return health
