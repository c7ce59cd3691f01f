"""The CIB on this host's disk: the configuration with which the cluster starts when all its hosts were
down."""

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_served
from _cmha.host.pacemaker import cib_disk
from _cmha.released import doors


def save():
    """
    Have Pacemaker save its configuration on this host's disk again, see ``outdated``.

    Raises ``CommandExecutionError`` when it doesn't.

    CLI Example: ``salt cms1 cib_disk.save``
    """
    return cib_disk.save()


def is_new() -> bool:
    """
    Whether Pacemaker has never had a CIB on this host, not even an older copy to fall back on.

    CLI Example: ``salt cms1 cib_disk.is_new``
    """
    return cib_disk.is_new()


def begin() -> bool:
    """
    Put the CIB of a first start on a new host's disk, see ``first_start``. Returns whether it did.

    CLI Example: none; only for both hosts of a new cluster, which the orchestration sees to.
    """
    cmha_served.begin()
    return cib_disk.begin()


doors.add_old_names(globals())
