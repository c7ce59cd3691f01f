"""What a highstate may do on this host, and what it leaves to the orchestration: a highstate runs at any
time, on any host, on both at once or on one alone."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_highstate
from _cmha.released import doors


def course(cmha):
    """
    What a highstate does here with Corosync's files, and with the cluster's configuration.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a mapping: ``runs``, whether this pair's cluster does; ``another``, whether one does that isn't
    this pair's, or has other addresses than pillar; ``corosync``, see ``corosync_files``;
    ``waits``, a line on why the configuration of a cluster that runs stays as it is, or ``None``;
    ``sbd_waits``, the same of SBD. Where the cluster hangs, ``hangs`` alone, a line: an error that came out
    of a template would end the highstate of the whole host.

    CLI Example: ``salt cms1 cmha_highstate.course "$(cat mapping.json)"``
    """
    return cmha_highstate.course(cmha)


def corosync_files(cmha):
    """
    The state file for corosync.conf and the key, where nobody has stopped the pair's cluster for them.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns its name: ``cmha.corosync``, which writes them, or ``cmha.waiting``, see ``for_orchestration``
    and ``cmha_takeover.refusal``. Where the cluster hangs, it is the one whose state says so, and fails.

    CLI Example: ``salt cms1 cmha_highstate.corosync_files "$(cat mapping.json)"``
    """
    return cmha_highstate.corosync_files(cmha)


def for_orchestration(cmha, text=None, key=None):
    """
    Where pillar has other values than the pair's running Corosync, and only a restart applies them. A host
    that boots with them alone may not find its peer, or go by another quorum, and start a second server. So
    each host gets them while its cluster is stopped by the orchestration.

    cmha
        What the map gives this host, see ``cmha.mapping``.
    text, key
        What pillar declares, see ``corosync.pending``; the default is what the minion's own pillar does.

    Returns a list of keys, as in cmap_keys(7); empty where there is nothing of that kind, or no pair yet.
    Without a master nobody else would write what hosts may have one after the other: that isn't in it.

    CLI Example: ``salt cms1 cmha_highstate.for_orchestration "$(cat mapping.json)"``
    """
    return cmha_highstate.for_orchestration(cmha, text, key)


doors.add_old_names(globals())
