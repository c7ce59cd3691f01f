"""Fencing: whether it is enabled, fencing a node, and the passwords of fence devices."""

import _cmha

_cmha.refresh()

from _cmha.host.fencing import cmha_fencing, watchdog_timeout


def on(xml=None):
    """
    Return whether this host's cluster uses fencing, with a fence device or with watchdogs. Also works while
    the cluster is stopped. An unset ``stonith-enabled`` counts as true.

    xml
        The CIB as text; by default it is read from this host.

    CLI Example: ``salt cms1 cmha_fencing.on``
    """
    return cmha_fencing.on(xml)


def fence(node, seconds=1200):
    """
    Make Pacemaker fence a node: the node is powered off without a shutdown, and powered on again. Each device
    has the same timeout as after a crash.

    node
        The node's name.
    seconds
        Timeout for all of the node's fence devices together.

    Returns a mapping: ``seconds``, how long it took, and ``said``, the entry in Pacemaker's fencing history.

    Raises ``CommandExecutionError`` if the node wasn't fenced.

    CLI Example: ``salt cms2 cmha_fencing.fence cms1``
    """
    return cmha_fencing.fence(node, seconds)


def confirm_off(node):
    """
    Confirm to Pacemaker that a node awaiting fencing is powered off. Check that yourself first. If Corosync
    has been waiting for that node since both hosts were down, it stops waiting.

    node
        The node's name.

    Raises ``CommandExecutionError`` if Pacemaker rejects the confirmation.

    CLI Example: ``salt cms2 cmha_fencing.confirm_off cms1``
    """
    return cmha_fencing.confirm_off(node)


def give_up_watchdogs():
    """
    Replace fencing by watchdog with manual fencing, so that the cluster can start without SBD.

    Returns ``True``.

    CLI Example: none; the orchestration calls it.
    """
    watchdog_timeout.give_up()
    return True


def missing_passwords():
    """
    List the fence devices whose password is missing on this host, for example after a reinstallation.

    CLI Example: ``salt cms1 cmha_fencing.missing_passwords``
    """
    return cmha_fencing.missing_passwords()
