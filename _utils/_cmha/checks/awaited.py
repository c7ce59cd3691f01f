"""What a command waits for while Pacemaker stops and starts the service. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.pacemaker import fence_agents


class Awaited:
    """Follows one stop and start. ``leaving`` is the node where the service is about to stop: Pacemaker 1.1
    records no pending operation, so the service looks started until its stop has ended, and then stopped."""

    def __init__(self, pair: Mapping[str, Any], leaving: str | None = None) -> None:
        self._pair, self._leaving = pair, leaving
        self._is_started_anew = leaving is not None

    def describe(self, cluster: Mapping[str, Any]) -> str | None:
        """A few words, by what ``crm.status`` says."""
        resource = self._pair["resource"]
        seen = cluster["resources"].get(resource)
        if not seen:
            return None
        where, states = " and ".join(seen["nodes"]), (seen["pending"], seen["role"])
        if "Starting" in states or where != self._leaving:
            self._leaving = None
        if unclean := [name for name, node in cluster["nodes"].items() if node["unclean"]]:
            return f"waiting for the fencing of {' and '.join(unclean)}"
        if "Starting" in states or not where:
            return f"starting on {where}" if where else "starting"
        if seen["failed"]:
            return f"failed on {where}"
        if "Stopping" in states or self._leaving:
            return f"stopping on {where}"
        what = "the login page" if self._pair["role"] == "server" else "the roles"
        what = " and ".join(_list_busy(cluster, resource)) or what
        state = "starting" if self._is_started_anew else "started"
        return f"{state} on {where}: waiting for {what}"


def _list_busy(cluster: Mapping[str, Any], service: str) -> list[str]:
    """The other resources with an operation under way. Nobody waits for a fence device."""
    return [
        name
        for name, each in cluster["resources"].items()
        if name != service and each["pending"] and not fence_agents.can_fence(each["agent"])
    ]
