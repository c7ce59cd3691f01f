"""What a site's own Salt does on this host that gets into the cluster's way."""

from __future__ import annotations

import logging
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from _cmha.host.system import cmha_bounded
from _cmha.util.findings import WARNING, Finding

log = logging.getLogger(__name__)

Salt = Mapping[str, Callable[..., Any]]

_BEACONS = ("cmha_alerts", "cmha_watch")


def find_test_mode(opts: Mapping[str, Any], grains: Mapping[str, Any], pillar: Any) -> str | None:
    """Where ``test: True`` makes a dry run of each state, in the order in which Salt looks."""
    places = {"the minion's configuration": opts, "its grains": grains, "its pillar": pillar}
    return next((name for name, each in places.items() if each.get("test") is True), None)


def find_rival_states(salt: Salt, services: Collection[str]) -> list[str]:
    """Lines on the highstate's states, other than cmha's, that start, stop or enable these services."""
    try:
        chunks = salt["state.show_lowstate"](queue=False)
    except Exception:  # whatever another formula raises is no reason to refuse a pair
        log.warning("cmha can't read this host's highstate", exc_info=True)
        return []
    return [
        f"the state {each['__id__']} of {each['__sls__']} ({each['state']}.{each['fun']}) controls {name}"
        for each in chunks
        if isinstance(each, dict) and each.get("__sls__", "cmha").split(".")[0] != "cmha"
        for name in services
        if _controls(each, re.escape(name) + r"(\.service)?")
    ]


def _controls(chunk: dict[str, Any], unit: str) -> bool:
    name = str(chunk.get("name"))
    if chunk["state"] == "service":
        return chunk["fun"] not in ("disabled", "unmasked") and bool(re.fullmatch(unit, name))
    verb = "(start|restart|stop|enable)"
    command = rf"systemctl {verb} (--now )?{unit}(?![\w-])|[ /]{unit} {verb}"
    return chunk["state"] == "cmd" and bool(re.search(command, name))


def find_idle_beacons(salt: Salt, host: str) -> list[Finding]:
    """By the running minion's list, if that comes. A look that has tested the states has it already."""
    beacons = cmha_bounded.once(
        ("beacons",), lambda: salt["beacons.list"](return_yaml=False, timeout=3)
    )
    if beacons is None or "result" in beacons:
        return []
    is_off = beacons.get("enabled") is False
    idle = [
        name
        for name in _BEACONS
        if is_off or name not in beacons or {"enabled": False} in list(beacons[name] or ())
    ]
    text = f"salt-minion doesn't run the beacon {' or '.join(idle)}, so alerts and history miss this host"
    advice = f"salt {host} state.apply cmha.alerts"
    return [Finding("beacon-stopped", WARNING, text, advice)] if idle else []
