"""Which changes a highstate may make on this host, and which it leaves to the orchestration. A highstate can
run at any time, on one host or on both at once."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_highstate


def course(cmha):
    """
    Decide what a highstate does on this host with Corosync's files and the cluster's configuration.

    cmha
        This host's settings, as ``cmha.mapping`` returns them.

    Returns a mapping: ``runs``, whether this pair's cluster is running; ``another``, whether a different
    cluster is running, or one whose addresses differ from pillar; ``corosync``, see ``corosync_files``;
    ``waits``, why the running cluster's configuration is left unchanged, or ``None``; ``sbd_waits``, the same
    for SBD. If the cluster hangs, the mapping has only ``hangs``, a message, because an exception in a
    template would abort the host's whole highstate.

    CLI Example: ``salt cms1 cmha_highstate.course "$(cat mapping.json)"``
    """
    return cmha_highstate.course(cmha)


def corosync_files(cmha):
    """
    Choose the state file for corosync.conf and the key, when the cluster hasn't been stopped to change them.

    cmha
        This host's settings, as ``cmha.mapping`` returns them.

    Returns ``cmha.corosync``, which writes the files, or ``cmha.waiting``, which leaves them unchanged (see
    ``for_orchestration`` and ``cmha_takeover.refusal``). If the cluster hangs, returns the state file that
    reports the hang and fails.

    CLI Example: ``salt cms1 cmha_highstate.corosync_files "$(cat mapping.json)"``
    """
    return cmha_highstate.corosync_files(cmha)


def for_orchestration(cmha, text=None, key=None):
    """
    List the settings that differ between pillar and the running Corosync, and that need a restart. If only
    one host booted with them, it might not find its peer, or count quorum differently, and start a second
    server. The orchestration therefore writes them while the cluster is stopped.

    cmha
        This host's settings, as ``cmha.mapping`` returns them.
    text, key
        The declared corosync.conf and key, see ``cmha_corosync.pending``; by default from the minion's
        pillar.

    Returns a list of keys, as in cmap_keys(7); it is empty if there are none, or if the pair doesn't exist
    yet. On a masterless minion, the list omits the settings that hosts can take one at a time.

    CLI Example: ``salt cms1 cmha_highstate.for_orchestration "$(cat mapping.json)"``
    """
    return cmha_highstate.for_orchestration(cmha, text, key)
