"""The roles of the Cloudera Management Service on this host."""

from __future__ import annotations

from collections.abc import Callable

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_roles


def wait(
    expected: list[str],
    timeout: float = 600,
    watch: Callable[[], object] | None = None,
    resource: str | None = None,
) -> list[str]:
    """
    Wait until roles run here, each for at least three seconds.

    expected
        List of the roles' types.
    timeout
        Seconds within which their processes have to start.
    watch
        For modules: called without arguments ten times a second.
    resource
        Id of the agent's resource. The wait ends as soon as Pacemaker gives this host up for it.

    Returns ``expected``. Raises ``CommandExecutionError``, which names the roles that didn't start.

    CLI Example: ``salt mgmt2 cmha_roles.wait '[HOSTMONITOR, SERVICEMONITOR]'``
    """
    return cmha_roles.wait(expected, timeout, watch, resource)


def expect(more: list[str]) -> list[str]:
    """
    Record roles that run on the other host, so that they are also expected here. Status calls this function.

    more
        List of the roles' types.

    Returns all roles that are expected.

    CLI Example: ``salt mgmt2 cmha_roles.expect '[HOSTMONITOR]'``
    """
    return cmha_roles.expect(more)


def forget() -> list[str]:
    """
    Stop expecting the roles that don't run here now. Run it on both hosts when you have removed a role.

    Returns the roles that were expected.

    CLI Example: ``salt -L mgmt1,mgmt2 cmha_roles.forget``
    """
    return cmha_roles.forget()
