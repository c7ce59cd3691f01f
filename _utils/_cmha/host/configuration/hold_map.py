"""The part of the formula's map by which the start guard hears of a stop by hand."""

from __future__ import annotations

import glob
import os
import shlex
from typing import Any

from _cmha.cib import hold_tag
from _cmha.host.system import start_guard

HOLD, RESTART = "hold", "restart"

_UNITS = "/etc/systemd/system"
_OWN_UNIT = "cmha-hold@.service"
_DROP_IN = "cmha-hold.conf"
_AT_BOOT = "cmha-hold-at-boot.conf"


def is_possible(pair: dict[str, Any]) -> bool:
    """Nobody can tell a person's stop from that of a site's own resource agent."""
    agent = pair["pacemaker"]["primitives"][pair["resource"]]["agent"]
    of_service = (f"{standard}:{pair['service']}" for standard in ("lsb", "systemd", "service"))
    return agent in (f"ocf:cm:{pair['role']}", *of_service) and start_guard.is_possible()


def is_asked_in_vain(cmha: dict[str, Any]) -> bool:
    return cmha.get("stop_by_hand") == HOLD and not is_possible(cmha)


def with_setting(pair: dict[str, Any], xml: str) -> dict[str, Any]:
    """A stop holds wherever it can, unless pillar says no."""
    said = pair.get("stop_by_hand") or HOLD
    if said == HOLD and not is_possible(pair) and not hold_tag.is_in(xml):
        return pair
    holds = said == HOLD and is_possible(pair)
    pacemaker = hold_tag.declare(pair["pacemaker"], pair["resource"], holds)
    return {**pair, **({"stop_by_hand": HOLD} if holds else {}), "pacemaker": pacemaker}


def with_files(cmha: dict[str, Any]) -> dict[str, Any]:
    """The map with what ``cmha.hold`` writes, and what ``cmha.no_hold`` removes. A guarded pair on which no
    stop holds gets the files too, since they tell a person so."""
    drop_ins = sorted(glob.glob(f"{_UNITS}/*.d/{_DROP_IN}"))
    there = [*drop_ins, *filter(os.path.lexists, [f"{_UNITS}/{_OWN_UNIT}"])]
    if not is_possible(cmha) or not cmha["guard"]:
        return {**cmha, "hold": None, "hold_files": there}
    services = [cmha["service"], *cmha["supervisors"]]
    unit_files = {
        f"{_UNITS}/{_OWN_UNIT}": _OWN_UNIT,
        **{f"{_UNITS}/{service}.service.d/{_DROP_IN}": _DROP_IN for service in services},
        f"{_UNITS}/multi-user.target.d/{_DROP_IN}": _AT_BOOT,
    }
    watches = shlex.join(f"cmha-hold@{service}.service" for service in services)
    settings = {
        "services": services,
        "unit_files": unit_files,
        "outdated_files": [path for path in drop_ins if path not in unit_files],
        "activate": f"systemctl daemon-reload && systemctl start {watches}",
    }
    return {**cmha, "hold": settings, "hold_files": there}
