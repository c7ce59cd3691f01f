"""Stops this host's cluster in maintenance mode, so that the service keeps running.

SBD ends with the cluster. A peer that starts alone gets the quorum device's vote, waits for a reset that
never comes, and starts the service, unless its own CIB has maintenance mode. So a host that stops tells its
peer which CIB it has.
"""

from __future__ import annotations

from typing import Any
from xml.etree import ElementTree

from _cmha.host.corosync import cmha_corosync
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded
from _cmha.util.host_fault import HostFaultError

# A private attribute of the node that stays, since a node's own attributes go with it
_PEERS_EPOCH = "cmha-peer-stopped-1"


def stop(force: bool = False) -> bool:
    """``force``: the caller sees to the peer."""
    if cmha_sbd.running() and crm.running() and not cmha_corosync.two_node():
        status = crm.status()
        if status["maintenance"]:
            _agree_with_peer(status, force)
    return bool(cmha_corosync.stop())


def _agree_with_peer(status: dict[str, Any], force: bool) -> None:
    node, epoch = crm.node(), ElementTree.fromstring(crm.query_live()).attrib["epoch"]
    for peer, state in status["nodes"].items():
        if peer == node or state["remote"]:
            continue
        if state["online"] and not state["unclean"]:
            _ask("--private", "--node", peer, "--update", epoch)
        elif _runs_service(status, node) and not force and not _has_peer_stopped_with(node, epoch):
            raise HostFaultError(
                f"{node}: nothing was stopped: {peer} is out of the cluster and may have missed the pause, "
                "so it could start the service a second time",
                "run salt-run cmha.recover to bring it back, "
                "or stop the service first: salt-run cmha.pause stop=True",
            )


def _runs_service(status: dict[str, Any], node: str) -> bool:
    return any(
        node in each["nodes"] and not (each["agent"] or "").startswith("stonith:")
        for each in status["resources"].values()
    )


def _has_peer_stopped_with(node: str, epoch: str) -> bool:
    return f'value="{epoch}"' in _ask("--query", "--node", node)


def _ask(*words: str) -> str:
    return str(cmha_bounded.run(["attrd_updater", "--name", _PEERS_EPOCH, *words])["stdout"])
