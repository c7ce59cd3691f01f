"""When the service last served on this host, and what has changed here since."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_failed_start, cmha_served


def seen(service: str, cluster_mounts: Collection[str] = ()) -> dict[str, Any] | None:
    """
    This host's note, compared with the host as it is now.

    service
        The service's name.
    cluster_mounts
        The mount points that come and go with the service.

    Returns a mapping: ``last``, when the service last served here, or ``None``; whether it ``never`` has;
    ``since`` when the host takes notes; ``changed``, names by kind, or ``None`` if that isn't known;
    ``unchecked``, the kinds that couldn't be compared. Or ``None`` on a minion without a key.

    CLI Example: ``salt cms2 cmha_served.seen cloudera-scm-server``
    """
    return cmha_served.seen(service, cluster_mounts)


def note_failure(reason: str) -> bool:
    """
    Note that the service has not worked on this host. Its pair is then poor until it has.

    reason
        What status shows.

    CLI Example: ``salt cms2 cmha_served.note_failure 'clients did not reach it'``
    """
    cmha_failed_start.note(str(reason))
    return True


def settle_failure(verdict: str) -> bool:
    """
    Keep the master's verdict on the failure that this host has noted.

    verdict
        ``counts``; or why it doesn't count against this host: ``named`` by a check, or ``shared`` with
        the peer.

    CLI Example: ``salt cms2 cmha_served.settle_failure counts``
    """
    cmha_failed_start.settle(str(verdict))
    return True
