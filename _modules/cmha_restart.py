"""Pacemaker restarts a resource on this host, as it does after a change of its parameters."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_restart


def effects(resource: str) -> list[dict[str, str]]:
    """
    What Pacemaker would do at ``restart``. Touches nothing.

    resource
        Id of a primitive that runs here.

    Returns a list, as ``effects`` of ``crm.plan``.

    CLI Example: ``salt cms1 cmha_restart.effects cloudera-scm-server``
    """
    return cmha_restart.effects(resource)


def restart(resource: str, timeout: int = 600) -> bool:
    """
    Have Pacemaker restart a resource, and wait until it has begun. ``crm_resource.wait`` waits for the rest.

    resource
        Id of a primitive that runs here.
    timeout
        Seconds to wait.

    Returns ``True``. Raises ``CommandExecutionError`` where Pacemaker doesn't begin; it won't later either.

    CLI Example: none; ``salt-run cmha.restart`` is what a person types.
    """
    return cmha_restart.restart(resource, timeout)
