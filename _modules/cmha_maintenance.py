"""Maintenance mode for cmha's own work. cmha marks it in the CIB, and ends only a marked one."""

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_maintenance
from _cmha.util import namesakes


def __init__(_opts):
    globals()["__virtual_aliases__"] = namesakes.claim_alias("maintenance")


def status():
    """
    Whether the cluster is in maintenance mode.

    Returns a mapping, in which ``on`` says whether the mode is on, and ``ours`` whether cmha turned it on.

    CLI Example: ``salt cms1 cmha_maintenance.status``
    """
    return cmha_maintenance.status()


def enter():
    """
    Put the cluster in maintenance mode, mark that as cmha's, and wait until the cluster is idle.

    Changes nothing if the cluster is already in maintenance mode, whether an administrator or an interrupted
    run of cmha turned it on.

    Returns the resulting status, see ``status``. Raises CommandExecutionError.

    CLI Example: ``salt cms1 cmha_maintenance.enter``
    """
    return cmha_maintenance.enter()


def leave():
    """
    Leave maintenance mode if cmha turned it on. Returns the changes to the configuration.

    CLI Example: none; ``salt-run cmha.recover`` calls it.
    """
    return cmha_maintenance.leave()


def ends(resource):
    """
    List the actions with which Pacemaker would interrupt a resource after ``leave``.

    CLI Example: ``salt cms1 cmha_maintenance.ends cloudera-scm-server``
    """
    return cmha_maintenance.ends(resource)
