"""Fencing's part of the formula's map: what follows from this host, and from what its cluster has."""

from __future__ import annotations

import glob
import math
from typing import Any

from _cmha.cib import configuration
from _cmha.corosync import quorum_device, vote_times
from _cmha.fencing import manual, sbd, stop_timeout
from _cmha.host.corosync import device_address
from _cmha.host.sbd import cmha_sbd
from _cmha.pacemaker import fence_agents
from _cmha.util.mappings import overlaid

Pair = dict[str, Any]

# Seconds beyond the cluster's wait: until Corosync has noticed the loss, and until the peer has its vote
_TO_NOTICE = 15

# By path, the name in cmha/files/sbd
SBD_FILES = {
    "/usr/lib/cmha/softdog": "softdog",
    "/usr/lib/cmha/quorum": "quorum",
    "/etc/systemd/system/cmha-quorum.service": "cmha-quorum.service",
    "/etc/systemd/system/cmha-reset.service": "cmha-reset.service",
    cmha_sbd.DROP_IN: "sbd.conf",
}


def with_settings(pair: Pair, node: dict[str, Any], xml: str) -> Pair:
    """Adds ``sbd_is_over``, see ``cmha_sbd.is_over``; and ``sbd_can_go``: the cluster doesn't count on it."""
    fencing, pacemaker = pair["fencing"], pair["pacemaker"]
    is_over = not fencing["sbd"] and cmha_sbd.is_over(pacemaker["properties"])
    is_counted_on = is_over and bool(
        cmha_sbd.timeout(configuration.model(xml, ["properties"])["properties"])
    )
    if is_counted_on:
        pacemaker = overlaid(pacemaker, {"properties": {"stonith-watchdog-timeout": "0"}})
    pacemaker = stop_timeout.declare(pacemaker, fencing["devices"], xml)
    if fencing["sbd"]:
        fencing = {**fencing, "sbd": _for_host(fencing["sbd"], node, pacemaker)}
    return {
        **_with_device_address(pair),
        "fencing": fencing,
        "pacemaker": manual.declare(pacemaker, fencing["is_manual"], xml),
        "sbd_is_over": is_over,
        "sbd_can_go": is_over and not is_counted_on,
    }


def with_token(pair: Pair) -> Pair:
    """Once Corosync's settings are complete: with a token of its own, the peer may begin to fence later."""
    wanted, totem = pair["fencing"]["sbd"], pair["corosync"]["totem"]
    device = quorum_device.declared(pair)
    if not (wanted and wanted["unit"]["wait"] and device and totem.get("token")):
        return pair
    later = math.ceil(vote_times.longest_wait(totem, device) / 1000) - _TO_NOTICE
    unit = {"wait": wanted["unit"]["wait"] + max(later, 0)}
    longer: Pair = overlaid(pair, {"fencing": {"sbd": {"unit": unit}}})
    return longer


def list_wrappers() -> list[str]:
    """The paths of the fence agents' wrappers on this host."""
    return sorted(glob.glob(f"{fence_agents.DIRECTORY}/{fence_agents.WRAPS}*"))


def _for_host(
    wanted: dict[str, Any], node: dict[str, Any], pacemaker: dict[str, Any]
) -> dict[str, Any]:
    name, settings = wanted["names"][node["id"]], wanted["settings"]
    wait = cmha_sbd.timeout(pacemaker["properties"])
    is_by_quorum = not wanted["disks"] and isinstance(wait, int) and wait > 0
    return {
        **wanted,
        "settings": {**settings, "SBD_OPTS": f'"{cmha_sbd.options_with_name(name)}"'},
        "unit": {
            "node": name,
            "is_softdog": settings["SBD_WATCHDOG_DEV"] == sbd.SOFTDOG,
            "wait": wait // 1000 + _TO_NOTICE if is_by_quorum else 0,
        },
    }


def _with_device_address(pair: Pair) -> Pair:
    address = pair["finds_device"] and device_address.read(pair["qnetd"])
    if not address:
        return pair
    found: Pair = overlaid(pair, {"corosync": {"quorum": {"device": {"net": {"host": address}}}}})
    return found
