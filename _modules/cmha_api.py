"""Ask Cloudera Manager's API for the master, around a stop of the server."""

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
    The hosts that Cloudera Manager manages, by the login in pillar's ``api``. It only reads.

    seconds
        How long the API may take for all of it.
    with_commands
        List the running commands too.
    saltenv, pillarenv
        The environments of the pillar.

    Returns a mapping: ``hosts``, by their ids; ``interval``, the seconds between two heartbeats;
    ``commands``; and ``fault``, a line on why the hosts aren't known, or ``None``.

    CLI Example: ``salt mgmt1 cmha_api.inventory with_commands=True``
    """
    return dict(cmha_api.inventory(seconds, with_commands, saltenv, pillarenv))
