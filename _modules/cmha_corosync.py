"""Corosync on this host: its version, its membership, and its pending configuration changes."""

import _cmha

_cmha.refresh()

from _cmha.host.actions import cluster_stop
from _cmha.host.corosync import cmha_corosync
from _cmha.util import namesakes


def __init__(_opts):
    globals()["__virtual_aliases__"] = namesakes.claim_alias("corosync")


def pending(text=None, key=None, at_rest=False):
    """
    List the settings in which the running Corosync differs from corosync.conf and the key file. They take
    effect only after a reload or a restart.

    text
        Content of a corosync.conf; by default, the file on this host is used.
    key
        SHA-256 of a key, in hexadecimal; by default, the file on this host is used.
    at_rest
        If Corosync isn't running, compare with the files on this host instead.

    Returns a mapping: ``changes`` (``{key: {'old': …, 'new': …}}``, keys as in cmap_keys(7);
    ``totem.authkey`` stands for the key, which isn't shown) and ``way`` (the kind of reload or restart that
    the changes need). If Corosync isn't running, nothing is pending, because its next start applies all
    changes.

    CLI Example: ``salt cms1 cmha_corosync.pending``
    """
    return cmha_corosync.pending(text, key, at_rest)


def shows_key():
    """
    Return whether this host's corosync.conf contains Corosync's authentication key.

    CLI Example: ``salt cms1 cmha_corosync.shows_key``
    """
    return cmha_corosync.shows_key()


def reload():
    """
    Make Corosync reload corosync.conf on every host of the cluster, and wait until this host has applied all
    settings that can change at run time.

    Returns what is still pending, as ``pending`` does. Raises CommandExecutionError when Corosync refuses.

    CLI Example: ``salt cms1 cmha_corosync.reload``
    """
    return cmha_corosync.reload()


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
    return cluster_stop.stop(force)


def leave():
    """
    Stop Pacemaker and Corosync on this host, together with the resources that run here. Pacemaker may then
    start the resources on the peer.

    Returns ``True``. Raises CommandExecutionError when the cluster is in maintenance mode, where the
    resources would keep running unmonitored, or when a daemon doesn't stop.

    CLI Example: ``salt cms1 cmha_corosync.leave``
    """
    return cmha_corosync.leave()
