"""How long Pacemaker waits for the stop of a fence device that pillar declares in short.

A stop waits for the device's monitor, and that waits for each attempt to fence. With a silent BMC this
outlasts Pacemaker's default. The stop then counts as failed, and Pacemaker fences the healthy host that
has the device.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from _cmha.cib import configuration

_STOP = {"interval": "0s", "timeout": "300s"}


def declare(pacemaker: dict[str, Any], devices: Iterable[str], xml: str) -> dict[str, Any]:
    """A pair's checked declaration, with the timeout for each new device. One that exists stays as it is."""
    primitives = dict(pacemaker["primitives"])
    for name in devices:
        if name in primitives and _is_new_or_has_timeout(xml, name):
            operations = {"stop": [dict(_STOP)], **primitives[name].get("operations", {})}
            primitives[name] = {**primitives[name], "operations": operations}
    return {**pacemaker, "primitives": primitives}


def _is_new_or_has_timeout(xml: str, name: str) -> bool:
    device = configuration.primitive(xml, name)
    return device is None or device.get("operations", {}).get("stop") == _STOP
