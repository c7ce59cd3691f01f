"""Fence agents, asked before a cluster counts on them; and the passwords that they read."""

import _cmha

_cmha.refresh()

from _cmha.host.fencing import cmha_fencing
from _cmha.released import doors


def on(xml=None):
    """
    Whether the cluster of this host fences, also while it is stopped: by a device, or by watchdogs. Where
    nobody has said whether it does, it does.

    xml
        The CIB as text, for whoever has it already.

    CLI Example: ``salt cms1 cmha_fencing.on``
    """
    return cmha_fencing.on(xml)


def fence(node, seconds=1200):
    """
    Have Pacemaker fence a node: its power is taken away, without a shutdown, and given back. Each device has
    as long for that as after a crash, and no longer.

    node
        Its name.
    seconds
        The most that all of its devices together may take.

    Returns a mapping: ``seconds``, how long it took, and ``said``, what Pacemaker remembers of it.

    Raises ``CommandExecutionError`` when it wasn't fenced.

    CLI Example: ``salt cms2 cmha_fencing.fence cms1``
    """
    return cmha_fencing.fence(node, seconds)


def confirm_off(node):
    """
    Tell Pacemaker that a node, whose end it waits for, has no power, as a person has seen; and Corosync, if
    it waits for that node since both were down.

    node
        Its name.

    Raises ``CommandExecutionError`` when Pacemaker doesn't take that.

    CLI Example: ``salt cms2 cmha_fencing.confirm_off cms1``
    """
    return cmha_fencing.confirm_off(node)


def missing_passwords():
    """
    The devices of which this host lacks a password, as after a new disk.

    CLI Example: ``salt cms1 cmha_fencing.missing_passwords``
    """
    return cmha_fencing.missing_passwords()


doors.add_old_names(globals())
