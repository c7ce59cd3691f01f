"""
The resolver's own verdict on the names that the service needs, where a look had no time for it.

With two silent name servers and a search domain, that verdict takes 40 s. A third server may yet answer.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from _cmha.cloudera import needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.util.deadline import call_all_within
from _cmha.util.host_facts import Lookups

SECONDS = 120


def await_all(host: HostFiles, role: str, connection_seconds: float) -> Lookups:
    """The fields ``reach`` and ``listening`` of a host's needs."""
    if role == "server":
        reach = needs_server.try_database(host, connection_seconds, lookup_seconds=SECONDS)
        return {"reach": reach, "listening": None}
    looks: dict[str, Any] = {
        "reach": partial(needs_agent.try_server, host, connection_seconds, lookup_seconds=SECONDS),
        "listening": partial(needs_agent.try_listening, host),
    }
    found: dict[str, Any] = call_all_within(SECONDS + connection_seconds + 1, looks)
    return {"reach": found.get("reach"), "listening": found.get("listening")}
