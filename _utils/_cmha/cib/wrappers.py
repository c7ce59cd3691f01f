"""A fence device with a secret's file among its parameters has its agent's wrapper for a type. Only the XML
has that type: it is read as the agent itself."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from xml.etree.ElementTree import Element

from _cmha.cib.document import Document
from _cmha.cib.edit import Edit
from _cmha.pacemaker import fence_agents, values
from _cmha.pacemaker.values import at

_SECTIONS = {"primitive": "primitives", "template": "templates"}


def put(edit: Edit, declared: Mapping[str, Any]) -> None:
    """Give the declared devices the type that they need. A template has the type for all its devices."""
    resources = edit.document.section("resources")
    for element in resources.findall(".//*[@class='stonith'][@type]"):
        if element.tag not in _SECTIONS:
            continue
        users = [each for each in resources.iter() if each.get("template") == element.get("id")]
        objects = [(_SECTIONS[each.tag], each.get("id")) for each in (element, *users)]
        present = element.get("type")
        wanted = _choose_type(edit.document, present, [element, *users])
        if wanted == present or not any(name in declared[section] for section, name in objects):
            continue
        element.set("type", wanted)
        if edit.changed_objects.isdisjoint(objects):  # otherwise it is a part of that change
            path = at(at(*objects[0]), "agent")
            edit.record(path, "agent", f"stonith:{present}", f"stonith:{wanted}")


def _choose_type(document: Document, present: str, elements: list[Element]) -> str:
    own = fence_agents.unwrapped(present)
    has_file = any(
        values.is_secret_file(document.name_and_value(pair)[1])
        for element in elements
        for params in element.findall("instance_attributes")
        for pair in document.referred(params).findall("nvpair")
    )
    wrapper = fence_agents.wrapper(fence_agents.in_full(own))
    return wrapper if has_file and wrapper else own
