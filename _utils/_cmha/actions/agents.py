"""Whether agents still get through to the server after a move.

A balancer takes connections without a server, and TLS needs an agent's own key and authorities. So the hosts
of the site's Management Service try, as they do for status.
"""

from __future__ import annotations

from collections.abc import Container, Mapping
from typing import Any

from _cmha.actions.pair import Pair
from _cmha.util import tcp
from _cmha.util.findings import ERROR, Finding


def with_agents(pair: Mapping[str, Any], site: Mapping[str, Any]) -> dict[str, Any]:
    """A server's outline with ``agents``, the pairs that depend on it."""
    agents = [each for each in site["pairs"] if each["role"] == "agent"]
    if pair["role"] == "server" and agents:
        return {**pair, "agents": agents}
    return dict(pair)


def list_admitted(action: Pair) -> list[str]:
    """The hosts whose agent gets through now. Without a ``client_address``, nobody has said that agents
    follow a move by themselves."""
    if not action.pair.get("clients"):
        return []
    return [host for host, fault in _try_server(action).items() if not fault]


def find_shut_out(action: Pair, admitted: Container[str], origin: str, node: str) -> list[Finding]:
    """While one of the hosts that were ``admitted`` gets through, the server isn't to blame."""
    faults = {host: fault for host, fault in _try_server(action).items() if host in admitted}
    if not faults or not all(faults.values()):
        return []
    met = ", ".join(f"{fault} (from {host})" for host, fault in faults.items())
    text = f"agents can't reach {action.resource} on {node}, although they could on {origin}: {met}"
    advice = (
        f"compare the firewall, the keystore and the truststore of {node} with those of {origin}"
    )
    return [Finding("client-address-not-served", ERROR, text, advice, subject=node)]


def _try_server(action: Pair) -> dict[str, str | None]:
    """By each host that has tried, what its agent meets; ``None`` if it gets through."""
    faults: dict[str, str | None] = {}
    for pair in action.pair.get("agents", ()):
        for host, facts in action.gather_facts(pair).items():
            needs = facts.get("needs") or {}
            if (needs.get("late") or {}).get("server"):
                faults[host] = tcp.HANGS_UP
            elif reach := needs.get("reach"):
                faults[host] = reach["fault"] or (needs.get("admission") or {}).get("refusal")
    return faults
