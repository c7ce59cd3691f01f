"""Corosync on this host: its version, its membership, and its pending configuration changes."""

import _cmha

_cmha.refresh()

from _cmha.util import namesakes


def __init__(_opts):
    globals()["__virtual_aliases__"] = namesakes.claim_alias("corosync")


def stop(force=False):
    """
    Stop Pacemaker and Corosync on this host, and leave their resources running.

    The cluster must be in maintenance mode, because Pacemaker would otherwise stop the resources. With
    SBD and a quorum device, the peer must know of that mode, because it could otherwise start them again.

    force
        Don't check what the peer knows: for the orchestration, which starts the peer's cluster itself.

    Returns ``True``. Raises CommandExecutionError when it refuses, or a daemon doesn't stop.

    CLI Example: ``salt cms1 cmha_corosync.stop``
    """
    from _cmha.host.actions import cluster_stop

    return cluster_stop.stop(force)


def leave():
    """
    Stop Pacemaker and Corosync on this host, together with the resources that run here. Pacemaker may then
    start the resources on the peer.

    Returns ``True``. Raises CommandExecutionError when the cluster is in maintenance mode, where the
    resources would keep running unmonitored, or when a daemon doesn't stop.

    CLI Example: ``salt cms1 cmha_corosync.leave``
    """
    from _cmha.host.corosync import cmha_corosync

    return cmha_corosync.leave()
