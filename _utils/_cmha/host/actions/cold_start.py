"""Starts this host's cluster from the files that it has, whatever pillar says: with its peer, or alone."""

from __future__ import annotations

import contextlib
import time
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.corosync import conf
from _cmha.fencing import in_cib
from _cmha.host.answers import cmha_journal
from _cmha.host.cloudera import cmha_served
from _cmha.host.corosync import cmha_corosync, cmha_logs
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.pacemaker import crm_mon, fence_agents
from _cmha.pillar import platform
from _cmha.util import polling, tcp
from _cmha.util.host_fault import HostFaultError

# How long a peer whose Corosync runs needs to be heard
_HEARING_SECONDS = 5
# How long Pacemaker may need to learn of the quorum. Without its quorum device, a host never gets one.
_QUORUM_SECONDS = 20
_SSH_PORT = 22


def with_peer(init: str, seconds: int) -> None:
    """The peer's cluster runs, or is being started."""
    _start("corosync", init)
    _need(_has_peer, seconds, "Corosync hasn't found its peer, so Pacemaker wasn't started")
    # alone, this host could take the vote from a peer that runs the service
    _start("corosync-qdevice", init)
    _start("pacemaker", init)
    _need(
        lambda: sum(map(crm_mon.is_in, _conditions().values())) > 1,
        seconds,
        "the nodes aren't both online",
    )


def alone(peer: str, is_down: bool, init: str, seconds: int) -> None:
    """Unless the peer ``is_down`` for sure, Pacemaker fences it before it starts anything."""
    if is_cold := not crm.running():
        _start("corosync", init)
        polling.until(_has_peer, _HEARING_SECONDS)
    if _has_peer():
        if is_cold:
            cmha_corosync.leave()
        raise HostFaultError(
            f"Corosync is still connected to {peer}, so that host is up",
            f"check salt-minion on {peer}",
        )
    if is_cold:
        cmha_journal.note_down(peer, time.time())
    _start("pacemaker", init)

    def is_elected() -> bool:
        has_dc = bool(_conditions())
        # before there is quorum, and again for the new DC: else it fences a host in the middle of its patch
        with contextlib.suppress(CommandExecutionError):
            if is_down and cmha_fencing.on():
                cmha_fencing.confirm_off(peer, with_quorum=False)
        return has_dc and not (is_down and _conditions().get(peer) == "unclean")

    _need(is_elected, seconds, f"Pacemaker has no DC, or still waits for {peer}")
    _start("corosync-qdevice", init)
    cmha_fencing.stop_waiting_for_all()
    if cmha_fencing.on():
        # until then, a look would find a host that still needs its peer
        polling.until(lambda: crm.status()["with_quorum"], _QUORUM_SECONDS)
    polling.until(lambda: _has_fencing_ended(peer), seconds)


def find_sign_of_life(peer: str, addresses: list[str], port: int) -> str | None:
    """How a host answers that the master doesn't hear."""
    for address in addresses:
        if tcp.answering_ports(address, (_SSH_PORT, port), 2):
            return f"{address} answers on a TCP port"
        if cmha_bounded.run(["ping", "-c", "1", "-W", "1", address])["retcode"] == 0:
            return f"{address} answers a ping"
    for name, device in in_cib.fence_devices(crm.query()).items():
        params = device.get("params", {})
        if fence_agents.is_for(params, peer) and cmha_fencing.has_power(
            device["agent"], params, peer
        ):
            return f"the fence device {name} reports that the host is powered on"
    return None


def _start(daemon: str, init: str) -> None:
    name = platform.service(daemon, init)
    is_used = daemon != "corosync-qdevice" or "quorum.device.model" in conf.keys(
        cmha_corosync.conf()
    )
    if is_used and not cmha_services.seen(name)["active"]:
        cmha_journal.note_boot(cmha_served.last())
        logged = cmha_logs.try_start(name)
        if not cmha_services.seen(name)["active"]:
            raise CommandExecutionError("; ".join([f"{daemon} didn't start", *logged]))


def _need(condition: Any, seconds: int, otherwise: str) -> None:
    if not polling.until(condition, seconds):
        raise HostFaultError(
            f"after {seconds} s {otherwise}", "check the network and the firewalls"
        )


def _has_peer() -> bool:
    return sum(each["status"] == "joined" for each in cmha_corosync.members().values()) > 1


def _conditions() -> dict[str, str]:
    """By node; empty until there is a DC."""
    with contextlib.suppress(CommandExecutionError):
        if (seen := crm.status())["dc"]:
            return {name: crm_mon.condition(each) for name, each in seen["nodes"].items()}
    return {}


def _has_fencing_ended(peer: str) -> bool:
    seen = crm.status()
    has_failed = any(
        (each["node"], each["status"]) == (peer, "failed") for each in seen["fencings"]
    )
    return has_failed or seen["maintenance"] or not seen["nodes"][peer]["unclean"]
