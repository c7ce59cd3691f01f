"""Corosync on this host: its version, its membership, and whose cluster it is."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_corosync
from _cmha.released import doors


def members():
    """
    The members that Corosync sees, as a mapping from nodeid (int) to ``address`` and ``status``
    (``joined`` or ``left``); empty when Corosync doesn't run here.

    CLI Example: ``salt cms1 cmha_corosync.members``
    """
    return cmha_corosync.members()


def pending(text=None, key=None, at_rest=False):
    """
    What the running Corosync holds otherwise than corosync.conf and the key file say, so that it counts only
    after a reload or a restart.

    text
        Content of a corosync.conf; the default is that of the file on this host.
    key
        SHA-256 of a key, in hexadecimal; the default is that of the file on this host.
    at_rest
        Where Corosync doesn't run, compare with what it would start with, the files on this host.

    Returns a mapping: ``changes`` (``{key: {'old': …, 'new': …}}``, keys as in cmap_keys(7);
    ``totem.authkey`` stands for the key, which isn't shown) and ``way``, see ``corosync_conf.way``. Where
    Corosync doesn't run, nothing is pending: the next start takes all in.

    CLI Example: ``salt cms1 cmha_corosync.pending``
    """
    return cmha_corosync.pending(text, key, at_rest)


def shows_key():
    """
    Whether this host's corosync.conf has Corosync's key in it, see ``corosync_conf.shows_key``.

    CLI Example: ``salt cms1 cmha_corosync.shows_key``
    """
    return cmha_corosync.shows_key()


def reload():
    """
    Let the Corosync of every host of the cluster read its corosync.conf again, and wait until this host's
    holds all that can be changed at run-time.

    Returns what is still pending, as ``pending`` does. Raises CommandExecutionError when Corosync refuses.

    CLI Example: ``salt cms1 cmha_corosync.reload``
    """
    return cmha_corosync.reload()


def stop():
    """
    Stop Pacemaker and Corosync on this host, while the services that they manage run on.

    That is so in maintenance mode; without it this refuses, since Pacemaker would stop them.

    Returns ``True``. Raises CommandExecutionError when the cluster isn't in maintenance mode, or a daemon
    doesn't stop.

    CLI Example: ``salt cms1 cmha_corosync.stop``
    """
    return cmha_corosync.stop()


def leave():
    """
    Stop Pacemaker and Corosync on this host, and what they manage here: Pacemaker may start it on the peer.

    Returns ``True``. Raises CommandExecutionError when the cluster is in maintenance mode, in which all would
    run on without anybody's seeing it, or a daemon doesn't stop.

    CLI Example: ``salt cms1 cmha_corosync.leave``
    """
    return cmha_corosync.leave()


doors.add_old_names(globals())
