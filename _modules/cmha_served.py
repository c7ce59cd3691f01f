"""When the service last worked on this host, and what has changed on the host since."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_failed_start, cmha_served


def seen(service: str, cluster_mounts: Collection[str] = ()) -> dict[str, Any] | None:
    """
    Report when the service last worked on this host, and what has changed on the host since.

    service
        The service's name.
    cluster_mounts
        The mount points that Pacemaker mounts together with the service.

    Returns a mapping: ``last``, when the service last worked here, or ``None``; ``never``, whether it has
    never worked here; ``since``, when recording began; ``changed``, the changed items by kind, or ``None`` if
    unknown; ``unchecked``, the kinds that couldn't be compared. Returns ``None`` on a minion without a
    private key.

    CLI Example: ``salt cms2 cmha_served.seen cloudera-scm-server``
    """
    return cmha_served.seen(service, cluster_mounts)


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
