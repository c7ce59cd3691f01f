"""Which constraints of moves are left behind, and which one a move of cmha's still uses. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.util.host_facts import Health, Leftover

Report = Mapping[str, Any]


def to_report(
    pair: Mapping[str, Any], view: Health | None, views: Mapping[str, Health]
) -> dict[str, list[Leftover]]:
    """``leftovers``, and perhaps ``moving``. ``views``: by minion id, the answers that have a cluster."""
    found = view["leftovers"] if view else []
    moving = [each for each in found if view and _may_be_in_use(each, pair, view, views)]
    left = [each for each in found if each not in moving]
    return {"leftovers": left, **({"moving": moving} if moving else {})}


def find_own(report: Report) -> Leftover | None:
    """The one that a move of cmha's has left on the pair's service."""
    resource = report["service"]["resource"]
    own = (each for each in report["leftovers"] if each.get("is_own"))
    return next((each for each in own if each["resource"] == resource), None)


def _may_be_in_use(
    constraint: Leftover, pair: Mapping[str, Any], view: Health, views: Mapping[str, Health]
) -> bool:
    if not constraint.get("is_own"):
        return False
    seen = [
        {it["id"]: it for it in each["leftovers"]}.get(constraint["id"]) for each in views.values()
    ]
    # a host that lacks it has answered a moment earlier or later
    if any(each is None or each.get("is_in_use") for each in seen):
        return True
    # the job outlives a restart of the target's minion
    unasked = {node["name"] for node in pair["nodes"] if node["id"] not in views}
    nodes = view["cluster"]["nodes"] if view["cluster"] else {}
    return any(nodes[name]["online"] for name in unasked & {*nodes} if name == constraint["node"])
