"""What changes in a cluster as a whole, in an administrator's words. Pure."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.cib import heal_constraint
from _cmha.corosync.conf import ONE_BY_ONE, RELOAD, TOGETHER
from _cmha.fencing import manual
from _cmha.screens import change_list
from _cmha.screens.change_list import Change
from _cmha.util import enumeration

# By path, ``old`` and ``new``; see ``cib.difference``
CibChanges = Mapping[str, Mapping[str, Any]]

# By section of the CIB. Others are named by their path, as in pillar.
_VALUES = {
    "properties": "property",
    "rsc_defaults": "resource default",
    "op_defaults": "operation default",
}
_OBJECTS = {
    "primitives": "resource",
    "templates": "resource template",
    "groups": "group",
    "clones": "clone",
    "bundles": "bundle",
    "locations": "constraint",
    "colocations": "constraint",
    "orders": "constraint",
    "tickets": "constraint",
    "fencing_levels": "fencing level",
    "alerts": "alert",
    "tags": "tag",
}
# What cmha adds by itself is named by its purpose
_OWN = {
    f"locations:{heal_constraint.ID}": "the constraint for self-healing",
    f"primitives:{manual.ID}": "manual fencing, with which the standby waits for a person after a crash",
    "alerts:cmha": "the alert for events",
    "tags:cmha-start-guard": "the tag for the start guard",
    "tags:cmha-hold": "the tag for stop_by_hand",
}
_PLACING = ("groups", "locations", "colocations", "orders", "tickets")

_RESTARTS = {
    RELOAD: Change("reload", "Corosync's configuration"),
    ONE_BY_ONE: Change(
        "restart", "Corosync and Pacemaker", " in maintenance mode, one host after the other"
    ),
    TOGETHER: Change(
        "restart", "Corosync and Pacemaker", " in maintenance mode, on both hosts at once"
    ),
}


def is_new(resource: str, changes: CibChanges) -> bool:
    """Whether these changes build the pair: until then no cluster has had its service."""
    change = changes.get(f"primitives:{resource}")
    return change is not None and change["old"] is None


def may_place_resources(changes: CibChanges) -> bool:
    """Whether they have a say in where, or after what, a resource runs."""
    return any(path.partition(":")[0] in _PLACING for path in changes if path not in _OWN)


def of_restart(changes: Mapping[str, Mapping[str, Any]]) -> list[Change]:
    """``changes``: by host, as ``reconfigure`` returns them."""
    return [_RESTARTS[each["how"]] for each in changes.values() if each.get("how") in _RESTARTS]


def of_cib(resource: str, changes: CibChanges) -> list[Change]:
    """The properties and defaults of a new cluster are only counted."""
    counted = [path for path in changes if is_new(resource, changes) and _is_value(path)]
    found = [
        each for path in changes if path not in counted for each in _describe(path, changes[path])
    ]
    if number := sum(changes[path]["new"] is not None for path in counted):
        found.append(
            Change("set", enumeration.count(number, "property", "properties and defaults"))
        )
    return found


def _is_value(path: str) -> bool:
    return path.partition(":")[0] in _VALUES


def _describe(path: str, change: Mapping[str, Any]) -> Iterator[Change]:
    section, _, name = path.partition(":")
    old, new = change["old"], change["new"]
    if section in _VALUES:
        yield change_list.of_value(f"the {_VALUES[section]} {name}", change)
    elif section in _OBJECTS and ":" not in name and None in (old, new):
        what = _OWN.get(path) or _name_object(section, name, new or old)
        yield Change("add" if old is None else "remove", what)
    else:
        yield from _compare(path, old, new)


def _name_object(section: str, name: str, definition: Any) -> str:
    agent = definition.get("agent") if isinstance(definition, dict) else None
    if not agent:
        return f"the {_OBJECTS[section]} {name}"
    if agent.startswith("stonith:"):
        return f"the fence device {name} ({agent.removeprefix('stonith:')})"
    return f"the {_OBJECTS[section]} {name} ({agent})"


def _compare(path: str, old: Any, new: Any) -> Iterator[Change]:
    """A change for each single value that differs."""
    if all(each is None or isinstance(each, dict) for each in (old, new)):
        old, new = old or {}, new or {}
        for key in {**old, **new}:
            if old.get(key) != new.get(key):
                yield from _compare(f"{path}:{key}", old.get(key), new.get(key))
    else:
        yield change_list.of_value(path, {"old": _to_text(old), "new": _to_text(new)})


def _to_text(value: Any) -> str | None:
    if value is None or isinstance(value, str):
        return value
    return json.dumps(value, ensure_ascii=False)
