"""What protects a pair whose pillar says nothing of fencing: watchdogs if it has a quorum device, and else
manual fencing. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.corosync import quorum_device
from _cmha.fencing import devices, manual
from _cmha.pacemaker import values
from _cmha.util.mappings import mapping

Layer = Mapping[str, Any]  # of settings, which may not be checked yet


def is_left_to_cmha(declared: Sequence[Layer]) -> bool:
    """``declared``: the layers of pillar."""
    if any(map(_has_fencing, declared)):
        return False
    # beside the one line, a wait for the watchdogs is only a setting, as in an export
    has_one_line = _has_one_line(declared)
    if devices.with_devices(*(map(_without_properties, declared) if has_one_line else declared)):
        return False
    said = [each for layer in declared if (each := _property(layer, "stonith-enabled")) is not None]
    if not said:
        return True
    # an export of such a pair has the property, and the manual device
    has_manual = any(manual.ID in mapping(_section(each).get("primitives")) for each in declared)
    return (has_manual or has_one_line) and bool(values.is_true(str(said[-1])))


def list_defaults(declared: Sequence[Layer], defaults: Layer) -> list[Layer]:
    """The layers that a quorum device brings. ``defaults`` is the content of ``cmha/defaults.yaml``."""
    minions = [layer["qnetd"] for layer in declared if layer.get("qnetd")]
    said = [device for layer in declared if (device := quorum_device.declared(layer))]
    if not minions and not said:
        return []
    layers = [defaults["with_device"]]
    if minions:
        net = {"host": minions[-1]}
        # By Corosync's default, a node takes the vote of whoever answers without TLS. A device whose
        # address pillar has may be serving the pair that way.
        if not any(mapping(mapping(each).get("net")).get("host") for each in said):
            net["tls"] = "required"
        layers.append({"corosync": {"quorum": {"device": {"model": "net", "net": net}}}})
    sbds = [layer["fencing"]["sbd"] for layer in declared if "sbd" in layer.get("fencing", {})]
    has_wait = any(_property(each, "stonith-watchdog-timeout") is not None for each in declared)
    if is_left_to_cmha(declared) and (_has_one_line(declared) or not has_wait):
        sbds = [{}]
        layers.append({"fencing": {"sbd": {}}})
    is_by_watchdog = sbds and not any("SBD_DEVICE" in each for each in sbds)
    # the two times depend on each other
    if is_by_watchdog and not any({"timeout", "sync_timeout"} & each.keys() for each in said):
        layers.append(defaults["with_watchdog"])
    return layers


def _has_one_line(declared: Sequence[Layer]) -> bool:
    has_minion = any(each.get("qnetd") for each in declared)
    return has_minion and not any(map(quorum_device.declared, declared))


def _without_properties(layer: Layer) -> Layer:
    return {"pacemaker": {**_section(layer), "properties": {}}}


def _has_fencing(layer: Layer) -> bool:
    return bool({"agent", "params", "nodes", "sbd"} & layer.get("fencing", {}).keys())


def _section(layer: Layer) -> Mapping[str, Any]:
    section: Mapping[str, Any] = mapping(layer.get("pacemaker"))
    return section


def _property(layer: Layer, name: str) -> Any:
    return values.said_property(mapping(_section(layer).get("properties")), name)[1]
