"""
What a look had no time to wait for: the resolver's own verdict on a name, and the database's on a login.

With two silent name servers and a search domain, the resolver takes 40 s. A third server may yet answer.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from _cmha.cloudera import admission, needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.util.deadline import call_all_within
from _cmha.util.host_facts import Lookups, Reach

SECONDS = 120
_LOGIN_SECONDS = 30


def await_login(host: HostFiles) -> Reach | None:
    """A PgBouncer without its database lets logins wait for minutes. ``None`` where cmha can't tell."""
    seen = admission.try_login(host, _LOGIN_SECONDS)
    if seen is None or seen.get("hangs_up"):
        return None
    if "not_ready" in seen:
        return {"to": str(seen["to"]), "fault": None, "not_ready": str(seen["not_ready"])}
    silence = f"the login gets no answer within {_LOGIN_SECONDS} s"
    fault = silence if seen.get("is_silent") else seen["refusal"]
    return {"to": str(seen["to"]), "fault": str(fault) if fault else None}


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
