"""A second service, which ``cmha.recover`` stops."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_second


def age(role: str) -> float | None:
    """
    For how many seconds the service of a pair with this ``role``, or one of its roles, has run on this host.
    ``None`` where no process is found.

    CLI Example: ``salt mgmt2 cmha_second.age agent``
    """
    return cmha_second.age(role)


def stop(resource: str, service: str, role: str, peer: str) -> str | None:
    """
    Stop a pair's service on this host, with its roles. Where a cluster runs here, Pacemaker must have the
    service started on the other node, and the pair mustn't be paused.

    resource, service, role
        The pair's.
    peer
        The name of the other node.

    Returns why nothing was stopped, or ``None``. Raises ``CommandExecutionError`` if the stop fails.

    CLI Example: none; only ``salt-run cmha.recover`` knows whether the other host serves.
    """
    return cmha_second.stop(resource, service, role, str(peer))
