"""The part of the formula's map that makes a stop by hand hold. ``cmha/files/ocf-hold.sh`` has the rules."""

from __future__ import annotations

import glob
import os
import shlex
from typing import Any

from _cmha.cib import configuration, hold_tag
from _cmha.cloudera import hold
from _cmha.host.system import start_guard
from _cmha.util import commands

HOLD, RESTART = "hold", "restart"

_UNITS = "/etc/systemd/system"
_OWN_UNIT = "cmha-hold@.service"
_DROP_IN = "cmha-hold.conf"
_AT_BOOT = "cmha-hold-at-boot.conf"


def is_possible(pair: dict[str, Any]) -> bool:
    agent = pair["pacemaker"]["primitives"][pair["resource"]]["agent"]
    return agent == f"ocf:cm:{pair['role']}" and start_guard.is_possible()


def is_asked_in_vain(cmha: dict[str, Any]) -> bool:
    return cmha.get("stop_by_hand") == HOLD and not is_possible(cmha)


def with_setting(pair: dict[str, Any], xml: str) -> dict[str, Any]:
    """Unless pillar says, a stop holds on a new pair, and a pair that exists stays as it is."""
    said, resource = pair.get("stop_by_hand"), pair["resource"]
    if said != RESTART and not is_possible(pair):
        return pair
    if said is None and (hold_tag.is_in(xml) or not configuration.agent(xml, resource)):
        said = HOLD
    if said is None:
        return pair
    pacemaker = hold_tag.declare(pair["pacemaker"], resource, said == HOLD)
    return {**pair, "stop_by_hand": said, "pacemaker": pacemaker}


def with_files(cmha: dict[str, Any]) -> dict[str, Any]:
    """The map with what ``cmha.hold`` writes, and what ``cmha.no_hold`` removes. A pair on which no stop
    holds gets the files too, since they tell a person so."""
    drop_ins = sorted(glob.glob(f"{_UNITS}/*.d/{_DROP_IN}"))
    there = [*drop_ins, *filter(os.path.lexists, (f"{_UNITS}/{_OWN_UNIT}", hold.NOTES))]
    if not is_possible(cmha):
        return {**cmha, "hold": None, "hold_files": there}
    services = [cmha["service"], *cmha["supervisors"]]
    unit_files = {
        f"{_UNITS}/{_OWN_UNIT}": _OWN_UNIT,
        **{f"{_UNITS}/{service}.service.d/{_DROP_IN}": _DROP_IN for service in services},
        f"{_UNITS}/multi-user.target.d/{_DROP_IN}": _AT_BOOT,
    }
    settings = {
        "agent": f"{cmha['ocf_root']}/resource.d/cm/{cmha['role']}",
        "services": services,
        "unit_files": unit_files,
        "outdated_files": [path for path in drop_ins if path not in unit_files],
        "activate": f"systemctl daemon-reload && {_watch_unless_held(services)}",
        "pause_command": commands.on_pair("pause", cmha),
    }
    return {**cmha, "hold": settings, "hold_files": there}


def _watch_unless_held(services: list[str]) -> str:
    """A watch that starts ends a hold."""
    watches = shlex.join(f"cmha-hold@{service}.service" for service in services)
    return f"if [ ! -e {hold.NOTES} ]; then systemctl start {watches}; fi"
