"""Which resource agent runs Cloudera Manager Server where pillar names none, and what the others miss."""

from __future__ import annotations

import re
from typing import Any

from _cmha.util.mappings import overlaid

OCF = "ocf:cm:server"

# While the database is down, the start fails on both hosts. Nobody chose this agent, so nobody expects
# the server to stay stopped when the database is back.
_TRIES_AGAIN = {"meta": {"failure-timeout": "10min"}}

# What an agent that asks systemd doesn't see
DEATH = "death"
CRASH_LOOP = "crash loop"


def is_kept(agent: str | None, service: str) -> bool:
    """Whether a cluster with this agent goes on with it: another one would restart the server."""
    by_name = rf"(lsb|systemd|service):{re.escape(service)}(\.service)?"
    return agent == OCF or re.fullmatch(by_name, agent or "") is not None


def blind_spot(agent: str, *, has_unit: bool, script_hides_death: bool) -> str | None:
    """What this agent misses on a host with systemd, or ``None``."""
    if agent.startswith("ocf:"):
        return None
    if has_unit:
        return CRASH_LOOP
    return DEATH if script_hides_death else None


def with_ocf_operations(defaults: dict[str, Any]) -> dict[str, Any]:
    """The formula's defaults, in which the server's primitive has the operations of ``OCF``.

    ``timeouts`` stay: the master waits by them too, and doesn't know what the hosts choose.
    """
    primitive = overlaid(defaults["agents"][OCF]["primitive"], _TRIES_AGAIN)
    primitives = {defaults["roles"]["server"]["resource"]: primitive}
    changed: dict[str, Any] = overlaid(
        defaults, {"roles": {"server": {"pacemaker": {"primitives": primitives}}}}
    )
    return changed
