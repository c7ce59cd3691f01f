"""Maintenance mode that cmha has entered: it is marked, and only cmha leaves it."""

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_maintenance
from _cmha.released import doors


def status():
    """
    Whether the cluster is in maintenance mode.

    Returns a mapping, see ``cib.maintenance``.

    CLI Example: ``salt cms1 cmha_maintenance.status``
    """
    return cmha_maintenance.status()


def enter():
    """
    Put the cluster in maintenance mode, marked as ours, and wait until it has nothing left to do.

    Where it is in maintenance mode already, nothing is changed: it is then somebody else's, or ours from a
    run that didn't come to its end.

    Returns the status that it leaves, see ``status``. Raises CommandExecutionError.

    CLI Example: ``salt cms1 cmha_maintenance.enter``
    """
    return cmha_maintenance.enter()


def leave():
    """
    Leave maintenance mode if it is cmha's. Returns the changes to the configuration.

    CLI Example: none; ``salt-run cmha.recover`` calls it.
    """
    return cmha_maintenance.leave()


def ends(resource):
    """
    Lines on how Pacemaker would interrupt that resource after ``leave``.

    CLI Example: ``salt cms1 cmha_maintenance.ends cloudera-scm-server``
    """
    return cmha_maintenance.ends(resource)


doors.add_old_names(globals())
