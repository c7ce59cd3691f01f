"""For how long an entry of the history says that the service was away."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.util import ages


def in_words(entry: Mapping[str, Any]) -> str | None:
    """Pacemaker counts from when it noticed a fault, which clients met some seconds before."""
    if entry["away_seconds"] is None or may_have_served(entry):
        return "outage unknown" if entry["from"] and entry["to"] else None
    duration = ages.duration(entry["away_seconds"])
    if entry["kind"] == "outage":  # it counts from the last sign of life, which is earlier
        return f"outage about {duration}"
    is_least = entry["by"] == "pacemaker" or entry.get("at_least")
    return f"outage at least {duration}" if is_least else f"outage {duration}"


def may_have_served(entry: Mapping[str, Any]) -> bool:
    """Across a cut, the lost host may have served until it was fenced, or throughout."""
    return bool(entry.get("was_cut")) and not entry.get("at_least")
