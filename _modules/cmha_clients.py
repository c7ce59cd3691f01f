"""Test the address that clients use, on behalf of a master that can't reach it."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_clients


def ask(  # noqa: PLR0917
    host: str,
    port: int,
    role: str = "server",
    agent_port: int | None = None,
    times: int = 1,
    must_admit: bool = False,
) -> dict[str, Any] | None:
    """
    Test from this host whether the service answers at a load balancer or floating IP.

    host, port
        The name or address to test, and its TCP port.
    role
        ``server`` or ``agent``: which of them has to answer.
    agent_port
        A second port that must also accept connections.
    times
        The number of consecutive requests that must succeed.
    must_admit
        Also count a refusal, such as HTTP status 403, as a fault.

    Returns a mapping with ``fault``, a message or ``None``. Returns ``None`` if the address belongs to this
    host, because the test would prove nothing. That is the case for the Management Service's name on both of
    its hosts.

    CLI Example: ``salt cms2 cmha_clients.ask cms.example.com 7180``
    """
    return cmha_clients.ask(host, port, role, agent_port, times, must_admit)
