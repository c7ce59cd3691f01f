"""Query Cloudera Manager's API on behalf of the master, before and after the server is stopped."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_api


def inventory(
    seconds: float = 30,
    with_commands: bool = False,
    saltenv: str | None = None,
    pillarenv: str | None = None,
) -> dict[str, Any]:
    """
    List the hosts that Cloudera Manager manages, using the login in pillar's ``api``. Changes nothing.

    seconds
        Timeout for all API requests together.
    with_commands
        List the running commands too.
    saltenv, pillarenv
        The environments of the pillar.

    Returns a mapping: ``hosts``, by their ids; ``interval``, the seconds between two heartbeats;
    ``commands``; and ``fault``, the reason why the hosts couldn't be listed, or ``None``.

    CLI Example: ``salt mgmt1 cmha_api.inventory with_commands=True``
    """
    return dict(cmha_api.inventory(seconds, with_commands, saltenv, pillarenv))
