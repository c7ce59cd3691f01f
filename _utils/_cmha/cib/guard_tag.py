"""The tag by which the CIB says that the hosts guard the service against a second start.

The tag comes in one transaction with the service, reaches a host that is replaced, and goes with the cluster.
crmsh would complain of a cluster property or a meta attribute that it doesn't know.
"""

from __future__ import annotations

from typing import Any
from xml.etree import ElementTree

ID = "cmha-start-guard"


def is_in(xml: str) -> bool:
    return f'<tag id="{ID}"' in xml


def find_resource(xml: str) -> str | None:
    """The one that the hosts guard."""
    reference = ElementTree.fromstring(xml).find(f"configuration/tags/tag[@id='{ID}']/obj_ref")
    return None if reference is None else reference.get("id")


def declare(pacemaker: dict[str, Any], resource: str, is_on: bool) -> dict[str, Any]:
    """A pair's checked declaration with the tag, or with its absence."""
    others = {name: each for name, each in pacemaker.get("tags", {}).items() if name != ID}
    if is_on:
        return {**pacemaker, "tags": {**others, ID: {"references": [resource]}}}
    absent = {**pacemaker["absent"], "tags": [*pacemaker["absent"].get("tags", ()), ID]}
    return {**pacemaker, "tags": others, "absent": absent}
