"""
The names under which a release offered execution modules and states, and functions of theirs.

A sync keeps only one file of a name. So where a user may well have a ``NAME.py`` in ``_modules`` or
``_states``, cmha's is called ``cmha_NAME.py``. It also answers as ``NAME``, for each function that no other
module of that name has.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from _cmha.released import door_functions, namesakes

SHORT_NAMES = {
    "modules": (
        "bounded", "corosync", "daemons", "fencing", "maintenance", "packet_filter", "page", "qdevice",
        "qnetd", "resource_agent", "sbd", "services",
    ),
    "states": (
        "corosync", "daemons", "fencing", "maintenance", "minion_beacon", "packet_filter", "qdevice",
        "resource_agent", "sbd",
    ),
}  # fmt: skip


def add_old_names(door: dict[str, Any]) -> None:
    """Give a module that Salt is loading, by its ``globals()``, the names that a release had for it."""
    directory, file = os.path.split(door["__file__"])
    kind, name = os.path.basename(directory).lstrip("_"), file.removesuffix(".py")
    door.update(door_functions.of(kind, name, door))
    short = name.removeprefix("cmha_")

    def before_functions_are_taken(_opts: Mapping[str, Any]) -> None:
        if (kind, name) == ("modules", "crm"):  # salt-shaptools has a crm.status, too
            namesakes.yield_without_pillar(name)
        elif short in SHORT_NAMES[kind]:
            # a namesake that can't be loaded keeps its name, and Salt tells its user why
            door["__virtual_aliases__"] = (short,) if namesakes.load_first(short, kind) else ()

    door["__init__"] = before_functions_are_taken


def state_names(opts: Mapping[str, Any]) -> dict[str, str]:
    """
    By short name, what state files call a state module of cmha's. It is the short name, which users'
    requisites and ``extend`` spell out, unless another module would then run in its place.
    """
    return {
        short: f"cmha_{short}" if namesakes.is_taken(short, "states", opts) else short
        for short in SHORT_NAMES["states"]
    }
