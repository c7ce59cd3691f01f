"""How the pairs of sites are."""

from __future__ import annotations

from typing import Any

from _cmha.actions import pair as pairs
from _cmha.master import lookup


def health(opts: dict[str, Any], only: list[str] | None, pair: str | None = None) -> Any:
    """What is known of the sites, and the report on each pair: see ``lookup.with_reports``."""
    return lookup.with_reports(opts, only, pair, pairs.seen)
