"""
The constraint by which cmha moves a resource.

It has the id that ``crm_resource --move`` gives its own, so ``crm_resource --clear`` removes it, and a
person's move replaces it. Only the spelling of its score tells the two apart: Pacemaker's tools write
``INFINITY``. A separate mark could outlive the constraint, and claim a person's next one.
"""

from __future__ import annotations

from xml.etree import ElementTree

_SCORE = "+INFINITY"


def to_xml(resource: str, node: str) -> str:
    return _to_xml(id=_name(resource), rsc=resource, role="Started", node=node, score=_SCORE)


def to_pattern(resource: str, only_own: bool) -> str:
    """For ``cibadmin --delete``, which compares the attributes that it is given."""
    return _to_xml(id=_name(resource), **({"score": _SCORE} if only_own else {}))


def is_own(location: ElementTree.Element) -> bool:
    return (location.get("id"), location.get("score")) == (_name(location.get("rsc", "")), _SCORE)


def _name(resource: str) -> str:
    return f"cli-prefer-{resource}"


def _to_xml(**attributes: str) -> str:
    return ElementTree.tostring(ElementTree.Element("rsc_location", attributes), encoding="unicode")
