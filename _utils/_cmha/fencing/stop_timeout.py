"""How long Pacemaker waits for the stop of a fence device that pillar declares.

A stop waits for the device's monitor, and that waits for each attempt to fence. With a silent BMC this
outlasts Pacemaker's default. The stop then counts as failed, and Pacemaker fences the healthy host that
has the device.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from _cmha.cib import configuration
from _cmha.fencing import in_cib
from _cmha.pacemaker import fence_agents, fence_device, values

_STOP = {"interval": "0s", "timeout": "300s"}
# A site's own default for all operations is enough from here on
_ENOUGH_MILLISECONDS = 120_000
# They ask no device over the network
_LOCAL_AGENTS = ("stonith:fence_sbd", "stonith:external/sbd", "stonith:fence_watchdog")


def declare(pacemaker: dict[str, Any], devices: Collection[str], xml: str) -> dict[str, Any]:
    """A pair's checked declaration, with the timeout for each device that has none of a site's own.
    ``devices`` are those of the short form."""
    primitives, lacking = dict(pacemaker["primitives"]), list_lacking(xml)
    for name, declared in pacemaker["primitives"].items():
        agent = _find_agent(declared, pacemaker["templates"])
        is_device = name in devices or fence_agents.is_one(agent)
        there = configuration.primitive(xml, name) if is_device else {}
        is_ours = bool(there) and there.get("operations", {}).get("stop") == _STOP
        if name in lacking or is_ours or (there is None and _asks_network(name, agent, devices)):
            operations = {"stop": [dict(_STOP)], **declared.get("operations", {})}
            primitives[name] = {**declared, "operations": operations}
    return {**pacemaker, "primitives": primitives}


def is_change_of_it(path: str) -> bool:
    """Such a change needs no test by both hosts."""
    return path.split(":")[2:4] == ["operations", "stop"]


def _find_agent(primitive: dict[str, Any], templates: dict[str, Any]) -> str:
    """A template that has a stop of its own is not looked through: a device's stop would replace that one."""
    template = fence_device.template(primitive, templates)
    is_looked_through = bool(template) and "stop" not in template.get("operations", {})
    return str((template if is_looked_through else primitive).get("agent"))


def _asks_network(name: str, agent: str, devices: Collection[str]) -> bool:
    return name in devices or agent not in _LOCAL_AGENTS


def list_lacking(xml: str) -> list[str]:
    """The cluster's fence devices whose stop has Pacemaker's short timeout."""
    devices = in_cib.fence_devices(xml)
    if not devices:
        return []
    by_default = configuration.model(xml, ["op_defaults"])["op_defaults"].get("timeout")
    if values.milliseconds(by_default) >= _ENOUGH_MILLISECONDS:
        return []
    return [
        name
        for name, device in devices.items()
        if device["agent"] not in _LOCAL_AGENTS and not _has_timeout(device)
    ]


def _has_timeout(device: dict[str, Any]) -> bool:
    stop = device.get("operations", {}).get("stop", {})
    return any("timeout" in each for each in ([stop] if isinstance(stop, dict) else stop))
