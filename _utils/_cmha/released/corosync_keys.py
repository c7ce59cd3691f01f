"""Of ``corosync_keys`` in ca57d25."""

from __future__ import annotations

from typing import Any

from _cmha.corosync import keys

__all__ = ["unknown"]


def unknown(*arguments: Any, **named: Any) -> str | None:
    """What a Corosync doesn't know. ``generation`` is the old name of ``major``."""
    if "generation" in named:
        named["major"] = named.pop("generation")
    problem: str | None = keys.unknown(*arguments, **named)
    return problem
