"""The tag by which the CIB says that the hosts guard the service against a second start.

The tag comes in one transaction with the service, reaches a host that is replaced, and goes with the cluster.
crmsh would complain of a cluster property or a meta attribute that it doesn't know.
"""

from __future__ import annotations

from typing import Any
from xml.etree import ElementTree

from _cmha.cib import tags

ID = "cmha-start-guard"


def is_in(xml: str) -> bool:
    return tags.is_in(xml, ID)


def find_resource(xml: str) -> str | None:
    """The one that the hosts guard."""
    reference = ElementTree.fromstring(xml).find(f"configuration/tags/tag[@id='{ID}']/obj_ref")
    return None if reference is None else reference.get("id")


def declare(pacemaker: dict[str, Any], resource: str, is_on: bool) -> dict[str, Any]:
    """A pair's checked declaration with the tag, or with its absence."""
    return tags.declare(pacemaker, ID, resource, is_on)
