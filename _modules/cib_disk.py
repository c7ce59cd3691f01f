"""The CIB on this host's disk: the configuration that the cluster starts with after all hosts were down."""

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_served
from _cmha.host.pacemaker import cib_disk


def save():
    """
    Make Pacemaker save its configuration on this host's disk again. Pacemaker stops saving it after one
    failed write, for example on a full disk.

    Raises ``CommandExecutionError`` if the configuration still isn't saved.

    CLI Example: ``salt cms1 cib_disk.save``
    """
    return cib_disk.save()


def is_new() -> bool:
    """
    Return whether Pacemaker has never had a CIB on this host, including backup copies.

    CLI Example: ``salt cms1 cib_disk.is_new``
    """
    return cib_disk.is_new()


def begin() -> bool:
    """
    Write the initial CIB to the disk of a new host. Returns whether it was written.

    CLI Example: none; the orchestration calls it on both hosts of a new cluster.
    """
    cmha_served.begin()
    return cib_disk.begin()
