"""The CIB on this host's disk: the configuration that the cluster starts with after all hosts were down."""

import _cmha

_cmha.refresh()


def save():
    """
    Make Pacemaker save its configuration on this host's disk again. Pacemaker stops saving it after one
    failed write, for example on a full disk.

    Raises ``CommandExecutionError`` if the configuration still isn't saved.

    CLI Example: ``salt cms1 cib_disk.save``
    """
    from _cmha.host.pacemaker import cib_disk

    return cib_disk.save()
