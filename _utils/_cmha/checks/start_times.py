"""How long a start takes on each host, and whether a process is still starting. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.util.findings import WARNING, Concern, Finding
from _cmha.util.host_facts import Life

Pair = Mapping[str, Any]
Report = Mapping[str, Any]

_NEAR_A_TIMEOUT = 0.75


def expected(report: Report, node: str) -> str | None:
    """As ``about 3 min``. A node on which no start was timed goes by its peer."""
    known = _by_node(report)
    seconds = known.get(node) or max(known.values(), default=0)
    if not seconds:
        return None
    return f"about {seconds} s" if seconds < 100 else f"about {seconds / 60:.0f} min"


def allowed_seconds(life: Life, started: float) -> float:
    """How long a start may take. ``started`` is pillar's ``timeouts:started``."""
    return max(started, 2 * (life["start_seconds"] or 0))


def is_starting(life: Life, started: float) -> bool:
    """Only a process that has never served is. Nobody gives it up before its resource agent does."""
    if life["has_served"] or not life["began"]:
        return False
    return life["time"] < max(life["began"] + allowed_seconds(life, started), life["deadline"] or 0)


def warn_of_timeout(pair: Pair, report: Report) -> list[Finding]:
    """A command that waits in vain takes its move back, which costs another start."""
    known = _by_node(report)
    if not known:
        return []
    node = max(known, key=known.__getitem__)
    seconds, limit = known[node], pair["timeouts"]["started"]
    if seconds < _NEAR_A_TIMEOUT * limit:
        return []
    text = (
        f"the last start on {node} took {seconds} s, and cmha's commands may time out after waiting {limit} "
        "s for a start"
    )
    advice = f"raise cmha:timeouts:started in pillar to {2 * seconds}"
    return [Finding("start-timeout-short", WARNING, text, advice).concerning(Concern.STOP)]


def _by_node(report: Report) -> dict[str, int]:
    hosts = report.get("hosts", {}).values()
    return {each["node"]: each["start_seconds"] for each in hosts if each.get("start_seconds")}
