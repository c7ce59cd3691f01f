"""How long Pacemaker waits for the stop of a fence device that pillar declares in short.

A stop waits for the device's monitor, and that waits for each attempt to fence. With a silent BMC this
outlasts Pacemaker's default. The stop then counts as failed, and Pacemaker fences the healthy host that
has the device.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from _cmha.cib import configuration
from _cmha.fencing import in_cib
from _cmha.pacemaker import values

_STOP = {"interval": "0s", "timeout": "300s"}
# A site's own default for all operations is enough from here on
_ENOUGH_MILLISECONDS = 120_000
# They ask no device over the network
_LOCAL_AGENTS = ("stonith:fence_sbd", "stonith:external/sbd", "stonith:fence_watchdog")


def declare(pacemaker: dict[str, Any], devices: Iterable[str], xml: str) -> dict[str, Any]:
    """A pair's checked declaration, with the timeout for each new device. One that exists stays as it is."""
    primitives = dict(pacemaker["primitives"])
    for name in devices:
        if name in primitives and _is_new_or_has_timeout(xml, name):
            operations = {"stop": [dict(_STOP)], **primitives[name].get("operations", {})}
            primitives[name] = {**primitives[name], "operations": operations}
    return {**pacemaker, "primitives": primitives}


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


def _is_new_or_has_timeout(xml: str, name: str) -> bool:
    device = configuration.primitive(xml, name)
    return device is None or device.get("operations", {}).get("stop") == _STOP
