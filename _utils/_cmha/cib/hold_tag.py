"""The tag by which the CIB says that a stop by hand holds. ``guard_tag`` says why it is a tag."""

from __future__ import annotations

from typing import Any

from _cmha.cib import tags

ID = "cmha-hold"


def is_in(xml: str) -> bool:
    return tags.is_in(xml, ID)


def declare(pacemaker: dict[str, Any], resource: str, is_on: bool) -> dict[str, Any]:
    return tags.declare(pacemaker, ID, resource, is_on)
