"""A tag on the pair's service, as a switch that both hosts read in the CIB."""

from __future__ import annotations

from typing import Any


def is_in(xml: str, tag: str) -> bool:
    return f'<tag id="{tag}"' in xml


def declare(pacemaker: dict[str, Any], tag: str, resource: str, is_on: bool) -> dict[str, Any]:
    """A pair's checked declaration with the tag, or with its absence."""
    others = {name: each for name, each in pacemaker.get("tags", {}).items() if name != tag}
    if is_on:
        return {**pacemaker, "tags": {**others, tag: {"references": [resource]}}}
    absent = {**pacemaker["absent"], "tags": [*pacemaker["absent"].get("tags", ()), tag]}
    return {**pacemaker, "tags": others, "absent": absent}
