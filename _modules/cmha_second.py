"""A second instance of the service, running outside Pacemaker's control. ``cmha.recover`` stops it."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_second


def age(role: str) -> float | None:
    """
    Return the age in seconds of the service's oldest process on this host, including the Management Service's
    roles, or ``None`` if there is no process. ``role`` is ``server`` or ``agent``.

    CLI Example: ``salt mgmt2 cmha_second.age agent``
    """
    return cmha_second.age(role)


def stop(resource: str, service: str, role: str, peer: str) -> str | None:
    """
    Stop a pair's service on this host, with its roles. If the cluster is running on this host, Pacemaker must
    have started the service on the other node, and the pair mustn't be paused.

    resource, service, role
        The pair's resource id, service name and role.
    peer
        The name of the other node.

    Returns why nothing was stopped, or ``None``. Raises ``CommandExecutionError`` if the stop fails.

    CLI Example: none; only ``salt-run cmha.recover`` knows whether the service works on the other host.
    """
    return cmha_second.stop(resource, service, role, str(peer))
