"""The errors that a daemon has logged since it was told to start."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_logs


def try_start(name: str) -> list[str]:
    """
    Start a service. Returns the errors that it logged if the start fails, and otherwise an empty list.

    name
        The service.

    CLI Example: ``salt qnetd cmha_logs.try_start corosync-qnetd``
    """
    return cmha_logs.try_start(name)
