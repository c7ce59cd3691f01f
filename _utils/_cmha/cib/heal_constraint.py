"""The constraint by which Pacemaker moves the service off a host that lacks something.

It gives points to the standby. One that took points from the active host could stop the service on both.
"""

from __future__ import annotations

from typing import Any
from xml.etree import ElementTree

ID = "cmha-self-heal"
# Of the standby, while it should have the service
ATTRIBUTE = "cmha-peer-lacked-seconds"
DEFAULT_SECONDS = 90

# More than a stickiness, and less than a person's move or ban
_SCORE = "100000"


def read_seconds(xml: str) -> int:
    """After how long a lack this CIB moves the service; 0 for never."""
    found = ElementTree.fromstring(xml).find(f".//rsc_location[@id='{ID}']//expression")
    value = "" if found is None else found.get("value", "")
    return int(value) if value.isdecimal() else 0


def has_points(xml: str, node: str) -> bool:
    """Whether a node has the attribute."""
    states = ElementTree.fromstring(xml).iterfind("status/node_state")
    own = (each for each in states if each.get("uname") == node)
    return any(each.find(f".//nvpair[@name='{ATTRIBUTE}']") is not None for each in own)


def declare(pacemaker: dict[str, Any], resource: str, seconds: int) -> dict[str, Any]:
    """A pair's checked declaration with the constraint, or with its absence."""
    others = {name: each for name, each in pacemaker["locations"].items() if name != ID}
    if not seconds:
        absent = {
            **pacemaker["absent"],
            "locations": [*pacemaker["absent"].get("locations", ()), ID],
        }
        return {**pacemaker, "locations": others, "absent": absent}
    expression = {
        "attribute": ATTRIBUTE,
        "operation": "gte",
        "value": str(seconds),
        "type": "number",
    }
    own = {"rsc": resource, "rules": [{"score": _SCORE, "expressions": [expression]}]}
    return {**pacemaker, "locations": {**others, ID: own}}
