"""What a resource can't run without, by the groups and constraints of a CIB. Source: Pacemaker Explained."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, permutations
from typing import Any
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from _cmha.cib import configuration

_INFINITY = ("INFINITY", "+INFINITY", "1000000")


class Dependencies:
    """Between primitives. Only what is mandatory counts."""

    def __init__(self, xml: str) -> None:
        root = ElementTree.fromstring(xml)
        self._members = {
            each.get("id", ""): [part.get("id", "") for part in each.iter("primitive")]
            for each in root.iterfind("configuration/resources//*")
        }
        for tag in root.iterfind("configuration/tags/tag"):
            self._members[tag.get("id", "")] = self._primitives(tag, "obj_ref")
        groups = [self._members[each.get("id", "")] for each in root.iter("group")]
        constraints = root.findall("configuration/constraints/*")
        # each is (what needs, what is needed)
        self._after = {(then, first) for group in groups for first, then in combinations(group, 2)}
        self._after.update(pair for each in constraints for pair in self._ordered(each))
        self._with = {pair for group in groups for pair in permutations(group, 2)}
        self._with.update(pair for each in constraints for pair in self._colocated(each))
        clones = (each for kind in ("clone", "master", "bundle") for each in root.iter(kind))
        self.cloned = {name for each in clones for name in self._members[each.get("id", "")]}

    def needed_by(self, resource: str) -> set[str]:
        """Its group, what it has to run with, and what starts before it."""
        return _reachable(resource, self._after | self._with)

    def placed_with(self, resource: str) -> set[str]:
        return _reachable(resource, self._with)

    def started_before(self, resource: str) -> set[str]:
        return _reachable(resource, self._after)

    def _ordered(self, order: Element) -> Iterator[tuple[str, str]]:
        is_mandatory = order.get("kind", "Mandatory") == "Mandatory" and order.get("score") != "0"
        if order.tag != "rsc_order" or not is_mandatory or order.get("first-action") == "stop":
            return
        yield from self._pairs(order, "then", "first")
        names = self._primitives(order, "resource_ref")
        yield from ((then, first) for first, then in combinations(names, 2))

    def _colocated(self, colocation: Element) -> Iterator[tuple[str, str]]:
        if colocation.tag == "rsc_colocation" and colocation.get("score", "").upper() in _INFINITY:
            yield from self._pairs(colocation, "rsc", "with-rsc")
            yield from permutations(self._primitives(colocation, "resource_ref"), 2)

    def _pairs(self, constraint: Element, needs: str, needed: str) -> list[tuple[str, str]]:
        ones, others = (self._members.get(constraint.get(key, "?"), []) for key in (needs, needed))
        return [(one, other) for one in ones for other in others]

    def _primitives(self, holder: Element, tag: str) -> list[str]:
        ids = (each.get("id", "") for each in holder.iter(tag))
        return [name for each in ids for name in self._members.get(each, ())]


def _reachable(start: str, pairs: set[tuple[str, str]]) -> set[str]:
    found = {start}
    while more := {other for one, other in pairs if one in found} - found:
        found |= more
    return found - {start}


def read_primitives(cib: str) -> dict[str, Any]:
    names = [
        ("primitives", name) for name in configuration.model(cib, ["primitives"])["primitives"]
    ]
    return {name: each for (_, name), each in configuration.with_templates(cib, names).items()}


def list_values(primitives: list[Any], agents: tuple[str, ...], parameter: str) -> list[str]:
    values = (
        each.get("params", {}).get(parameter) for each in primitives if each.get("agent") in agents
    )
    return sorted({str(value) for value in values if value})


def list_mounts(primitives: list[Any]) -> list[str]:
    """The directories that the cluster mounts."""
    return list_values(primitives, ("ocf:heartbeat:Filesystem",), "directory") + _mount_units(
        primitives
    )


def _mount_units(primitives: list[Any]) -> list[str]:
    """A mount unit's name is its path, see ``systemd.unit(5)``."""
    agents = {str(each.get("agent")) for each in primitives}
    units = (each for each in agents if each.startswith("systemd:") and each.endswith(".mount"))
    names = (each.removeprefix("systemd:").removesuffix(".mount") for each in units)
    return sorted("/" + name.replace("-", "/").replace("\\x2d", "-") for name in names)
