"""Functions of execution modules and states that a release offered, and that have another name today."""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Any

import salt.utils.args

log = logging.getLogger(__name__)

Door = dict[str, Any]
Function = Callable[..., Any]

# By execution module, the old name and today's function
_RENAMED = {
    "cmha_corosync": {
        "authkey": "corosync_authkey.compared",
        "generation": "cmha_corosync.major",
        "place_authkey": "corosync_authkey.place",
        "reaches": "corosync_ports.reaches",
    },
    "crm": {
        name: f"crm_resource.{name}"
        for name in ("begin_move", "check", "cleanup", "clear", "move", "wait")
    },
    "cmha_host": {"causes": "cmha_causes.causes", "move": "cmha_move.move"},
    "cmha_maintenance": {"begin": "cmha_maintenance.enter", "end": "cmha_maintenance.leave"},
}


def of(kind: str, name: str, door: Door) -> dict[str, Function]:
    """The old functions of a module, by name. ``door`` is its ``globals()``."""
    if kind == "states":
        return {"ended": door["left"]} if name == "cmha_maintenance" else {}
    functions = {
        old: _forwarder(door, name, old, new) for old, new in _RENAMED.get(name, {}).items()
    }
    if name == "cmha_host":
        functions["for_both"] = _for_both(door)
    for function in functions.values():
        function.__module__ = door["__name__"]  # Salt's loader passes over what was imported
    return functions


def _forwarder(door: Door, module: str, old: str, new: str) -> Function:
    def forward(*arguments: Any, **named: Any) -> Any:
        log.warning("%s.%s is %s now", module, old, new)
        # Salt gives whoever takes any name some of its own, as __pub_jid
        return door["__salt__"][new](*arguments, **salt.utils.args.clean_kwargs(**named))

    forward.__name__ = old
    forward.__doc__ = f"An old name of ``{new}``.\n\nCLI Example: see there."
    return forward


def _for_both(door: Door) -> Function:
    def for_both(cmha: dict[str, Any]) -> list[str]:
        """
        The keys of Corosync that pillar changes, and that both hosts have to get at the same time.

        cmha
            What ``cmha.mapped`` returns.

        CLI Example: see ``cmha_highstate.for_orchestration``, which also has those that need a restart.
        """
        modules = door["__salt__"]
        keys: list[str] = modules["cmha_highstate.for_orchestration"](cmha)
        if not keys:
            return []
        declared = modules["cmha_conf.declared"](cmha, door["__pillar__"]["cmha"])
        way = modules["cmha_corosync.pending"](*declared, at_rest=True)["way"]
        return keys if way == "together" else []

    return for_both
