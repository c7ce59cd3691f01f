"""Whether a host is on though its minion is silent."""

from __future__ import annotations

from typing import Any

from _cmha.actions import clients
from _cmha.actions.pair import AGENT_PORT, Pair, refusal
from _cmha.checks import service_state
from _cmha.cloudera import client_check
from _cmha.master import own_host

Report = dict[str, Any]


def find(action: Pair, report: Report, node: str, is_thorough: bool) -> str | None:
    """How the node answers. Unless ``is_thorough``, only a sign of its service counts; else its peer also
    tries TCP, a ping and the fence devices."""
    host, peer_host = action.host_of[node], action.host_of[action.peer_of(node)]
    why, port = report["silent"].get(host), action.pair["port"] or AGENT_PORT
    if not why:
        return "it answers this master"
    if why.code not in ("host-silent", "host-down"):
        return str(why.text)
    if action.takes_connections(host):
        return f"its port {port} accepts connections"
    if not service_state.of_report(report).seen and are_clients_served(action.pair):
        return f"the service answers at {clients.address_of(action.pair)}"
    if not is_thorough or peer_host in report["silent"]:
        return None
    (addresses,) = (each["addresses"] for each in action.pair["nodes"] if each["id"] == host)
    answers = action.master.need([peer_host], "cmha_start.sign_of_life", addresses, port, node)
    sign: str | None = answers[peer_host]
    return sign


def refuse_if_any(action: Pair, report: Report, node: str, is_thorough: bool) -> None:
    host = action.host_of[node]
    if host == own_host.find(action.master.opts, action.pair):
        raise refusal(
            "host-is-on",
            f"{host} is powered on (salt-master runs on it)",
            "remove that host from is_off=",
            host,
        )
    if sign := find(action, report, node, is_thorough):
        advice = "fix salt-minion on that host, or power the host off"
        raise refusal("host-is-on", f"{host} may still be powered on: {sign}", advice, host)


def are_clients_served(pair: dict[str, Any]) -> bool:
    return bool(pair.get("clients")) and not client_check.fault(clients.address_of(pair))
