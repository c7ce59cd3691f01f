"""How preflight has found a pair, before the orchestration changes anything. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, TypedDict

from _cmha.util.host_facts import Fitness


class Before(TypedDict):
    resource: str
    runs_on: list[str] | None  # the nodes that run the service; None if nobody can tell
    stopped: list[str]  # the hosts on which Pacemaker doesn't run
    in_maintenance: bool  # an earlier orchestration has left the cluster in maintenance mode
    is_paused: bool


def describe(pair: Mapping[str, Any], facts: Mapping[str, Fitness]) -> Before:
    """``facts``: by minion id, of the hosts that have answered."""
    answered = [(node, facts[node["id"]]) for node in pair["nodes"] if node["id"] in facts]
    in_cluster = {name for _, fact in answered for name in fact.get("started", ())}
    outside = {node["name"] for node, fact in answered if fact.get("outside")}
    runs_on = sorted(in_cluster | outside)
    return {
        "resource": pair["resource"],
        "runs_on": runs_on if runs_on or len(answered) == len(pair["nodes"]) else None,
        "stopped": [
            node["id"] for node, fact in answered if not fact.get("pacemaker_runs", fact["running"])
        ],
        "in_maintenance": any(fact.get("in_our_maintenance") for _, fact in answered),
        "is_paused": any(fact.get("paused") for _, fact in answered),
    }
