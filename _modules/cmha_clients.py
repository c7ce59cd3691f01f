"""Ask at the address that clients use, for a master that gets no answer there itself."""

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
    Whether a client on this host is served at a load balancer, or at a floating IP.

    host, port
        Its name or address, and its TCP port.
    role
        ``server`` or ``agent``: which of them has to answer.
    agent_port
        A port that has to take connections too.
    times
        How often in a row it has to answer.
    must_admit
        A refusal, such as the status 403, is a fault too.

    Returns a mapping with ``fault``, a text or ``None``. Returns ``None`` where the address is this host's
    own, as the name of the Management Service is on both its hosts: an answer would prove nothing.

    CLI Example: ``salt cms2 cmha_clients.ask cms.example.com 7180``
    """
    return cmha_clients.ask(host, port, role, agent_port, times, must_admit)
