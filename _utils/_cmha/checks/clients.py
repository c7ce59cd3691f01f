"""What it means for a pair that clients are served at its ``client_address``, or aren't."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Optional

from _cmha.checks import service_state
from _cmha.cloudera.client_check import Address
from _cmha.util.findings import ERROR, Finding, lines

# No minion id has a blank
MASTER = "the master"

# By who has asked, what it met there; None is an answer
Faults = Mapping[str, Optional[str]]


def is_served(faults: Faults) -> bool:
    """One answer is enough: a firewall may keep the others out, and some balancers their own backends."""
    return None in faults.values()


def find_unserved(
    pair: Mapping[str, Any], node: str, faults: Faults, blocked: Sequence[int] = ()
) -> Finding:
    """That nobody gets through to the node that runs the service, which keeps ``blocked`` ports shut."""
    askers: dict[str | None, list[str]] = {}
    for asker, fault in faults.items():
        askers.setdefault(fault, []).append(asker)
    met = ", ".join(f"{fault} (from {' and '.join(each)})" for fault, each in askers.items())
    address = Address(**pair["clients"])
    advice = (
        f"check that the firewall of {node} accepts client connections, and that the load balancer or "
        "floating IP "
    )
    advice += "forwards to that host; see docs/recipes.md"
    if blocked:
        advice = f"{_ports(blocked)} of {node} can't be reached directly either: check the firewall of {node}"
    return Finding(
        "client-address-not-served",
        ERROR,
        f"clients that connect to {address} can't reach {pair['resource']} on {node}: {met}",
        advice,
        path=f"cmha:pairs:{pair['pair']}:client_address",
        subject=str(address),
    )


def find_filtered(pair: Mapping[str, Any], node: str, origin: str, ports: Sequence[int]) -> Finding:
    """That the node serves some clients, and keeps out others whom the old one let in."""
    text = (
        f"clients can't reach {pair['resource']} on {_ports(ports)} of {node}, although they could on "
        f"{origin}"
    )
    advice = f"check the firewall of {node}"
    return Finding("client-address-not-served", ERROR, text, advice, subject=node)


def find_refused(pair: Mapping[str, Any], node: str, refusal: str) -> Finding:
    """That the node answers, and turns away clients who got the page before."""
    text = f"{pair['resource']} on {node} rejects client requests that succeeded before: {refusal}"
    advice = f"compare /etc/default/{pair['service']} on both hosts"
    if pair["role"] == "server":
        advice += ", especially CMF_FF_PREVENT_HOST_HEADER_INJECTION"
    return Finding("client-address-not-served", ERROR, text, advice, subject=node)


def _ports(ports: Sequence[int]) -> str:
    return f"port{'s' if len(ports) > 1 else ''} {', '.join(map(str, ports))}"


def is_worth_asking(report: Mapping[str, Any]) -> bool:
    """Where the pair itself serves nobody, the balancer isn't to blame."""
    return (
        report["health"] in ("good", "poor") and service_state.of_report(report).active is not None
    )


def judge(
    pair: Mapping[str, Any], report: Mapping[str, Any], faults: Faults, blocked: Sequence[int] = ()
) -> dict[str, Any]:
    """A pair's report with ``clients``. Without ``faults``, nobody has asked."""
    answers = is_served(faults) if faults else None
    seen = {"address": str(Address(**pair["clients"])), "answers": answers, "faults": dict(faults)}
    if answers is not False:
        return {**report, "clients": seen}
    findings = [find_unserved(pair, service_state.of_report(report).listed[0], faults, blocked)]
    findings += report["findings"]
    bad = {"health": "bad", "findings": findings, "problems": lines(findings)}
    return {**report, **bad, "clients": {**seen, **({"blocked": list(blocked)} if blocked else {})}}
