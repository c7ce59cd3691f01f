"""corosync.conf and Corosync's key, as declared in pillar and as installed on this host."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_conf


def text(cmha):
    """
    Return the corosync.conf that cmha generates for this host.

    cmha
        This host's settings, as ``cmha.mapping`` returns them.

    CLI Example: ``salt cms1 cmha_conf.text "$(cat mapping.json)"``
    """
    return cmha_conf.text(cmha)


def in_use():
    """
    Return whether Corosync is running on this host. A running Corosync keeps its configuration when
    corosync.conf changes. For the state file that writes corosync.conf.

    CLI Example: ``salt cms1 cmha_conf.in_use``
    """
    return cmha_conf.in_use()
