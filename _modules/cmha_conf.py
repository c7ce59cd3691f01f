"""corosync.conf and Corosync's key: as pillar declares them, and as they are here."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_conf
from _cmha.released import doors


def text(cmha):
    """
    The corosync.conf that this host gets.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    CLI Example: ``salt cms1 cmha_conf.text "$(cat mapping.json)"``
    """
    return cmha_conf.text(cmha)


def in_use():
    """
    Whether a Corosync runs here, which goes on with the corosync.conf that it has read, whatever becomes of
    the file. For the state file that writes it.

    CLI Example: ``salt cms1 cmha_conf.in_use``
    """
    return cmha_conf.in_use()


doors.add_old_names(globals())
