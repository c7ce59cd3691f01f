"""When the service last worked on this host, and what has changed on the host since."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_failed_start


def note_failure(reason: str) -> bool:
    """
    Record that the service failed to work on this host. Status then rates the pair poor until the service has
    worked here.

    reason
        The reason that status shows.

    CLI Example: ``salt cms2 cmha_served.note_failure 'clients did not reach it'``
    """
    cmha_failed_start.note(str(reason))
    return True


def settle_failure(verdict: str) -> bool:
    """
    Store the master's verdict on the failed start that this host has recorded.

    verdict
        ``counts`` if the failure counts against this host; ``named`` if a check identified its cause;
        ``shared`` if the peer failed too.

    CLI Example: ``salt cms2 cmha_served.settle_failure counts``
    """
    cmha_failed_start.settle(str(verdict))
    return True
