"""Of ``cmha_pair`` in ca57d25."""

from __future__ import annotations

from typing import Any

from _cmha.actions import pair as pair_actions
from _cmha.actions import plan as plan_actions

__all__ = ["health", "plan"]


def health(
    opts: dict[str, Any], pairs: Any = None, pair: Any = None, *, site: str | None = None
) -> Any:
    """How pairs are, a list. Called with the name of a site and a pair: how that one is."""
    if pair is None:
        return pair_actions.health(opts, pairs)
    return pair_actions.health(opts, [(site or pairs, pair)])[0]


def plan(opts: dict[str, Any], site: str, pair: dict[str, Any]) -> Any:
    """What ``cmha_plan.plans`` says of one pair."""
    return plan_actions.plans(opts, [(site, pair)])[0]
