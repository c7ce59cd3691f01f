"""Restarts a resource on this host: by Pacemaker, or from Pacemaker 2.1.7 on by cmha's resource agent."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_restart
from _cmha.host.system import start_guard


def effects(resource: str) -> list[dict[str, str]]:
    """
    Show the actions that Pacemaker would take for ``restart``. Changes nothing.

    resource
        Id of a primitive that runs here.

    Returns a list, as ``effects`` of ``crm.plan``.

    CLI Example: ``salt cms1 cmha_restart.effects cloudera-scm-server``
    """
    return cmha_restart.effects(resource)


def restart(resource: str, timeout: int = 600) -> bool:
    """
    Make Pacemaker restart a resource, and wait until the restart has begun. ``crm_resource.wait`` waits for
    the rest. From Pacemaker 2.1.7 on, cmha's resource agent stops and starts the service instead.

    resource
        Id of a primitive that runs here.
    timeout
        Seconds to wait.

    Returns ``True``. Raises ``CommandExecutionError`` if the restart doesn't begin; it then won't happen
    later either.

    CLI Example: none; use ``salt-run cmha.restart``.
    """
    return cmha_restart.restart(resource, timeout)


def end_stop(resource: str) -> bool:
    """
    End a stop by hand of a service that Pacemaker has on no host, and have Pacemaker start it.

    resource
        The pair's.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; use ``salt-run cmha.restart``.
    """
    return cmha_restart.end_stop(resource)


def force_next_start() -> bool:
    """
    Have the start guard allow Pacemaker's next start on this host, in spite of a stop by hand and of whatever
    differs from the service's last start.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; it is a part of ``force=True``.
    """
    start_guard.prepare_start(force=True)
    return True
