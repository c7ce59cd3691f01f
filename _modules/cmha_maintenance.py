"""Maintenance mode for cmha's own work. cmha marks it in the CIB, and ends only a marked one."""

import _cmha

_cmha.refresh()

from _cmha.util import namesakes


def __init__(_opts):
    globals()["__virtual_aliases__"] = namesakes.claim_alias("maintenance")


def status():
    """
    Whether the cluster is in maintenance mode.

    Returns a mapping, in which ``on`` says whether the mode is on, and ``ours`` whether cmha turned it on.

    CLI Example: ``salt cms1 cmha_maintenance.status``
    """
    from _cmha.host.actions import cmha_maintenance

    return cmha_maintenance.status()
