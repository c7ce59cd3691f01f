"""Which Hadoop hosts count around a stop of the server, and the lines on them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from _cmha.cloudera.api_inventory import Host, Inventory
from _cmha.util.findings import ERROR, Finding

# The screen names so many hosts, or commands
_NAMED = 10
# The server tells its time in whole seconds, and agents aren't punctual
_SLACK_SECONDS = 2


@dataclass(frozen=True)
class Count:
    """After one start of the server, on ``node``."""

    node: str
    expected: int = 0
    missing: Sequence[str] = ()
    # Where the server was before
    origin: str | None = None
    # Each host that is expected has reported before
    is_sure: bool = False
    # The missing hosts don't report where they did before either
    is_own_fault: bool = False
    # Why the check has no result
    fault: str | None = None

    @property
    def is_loss(self) -> bool:
        return bool(self.missing) and self.is_sure and not self.fault

    def to_finding(self) -> Finding:
        text, cause = self._tell_numbers(), self._tell_cause()
        return Finding("hosts-not-reporting", ERROR, text, cause, subject=self.node, separator=". ")

    def to_json(self) -> dict[str, Any]:
        if self.fault or not self.expected:
            line = (
                f"cmha hasn't checked the Hadoop hosts: {self.fault or 'none has reported before'}"
            )
            line += f". The last look found: {self._tell_numbers()}" if self.missing else ""
            return {"node": self.node, "expected": None, "missing": [], "line": line}
        line = self.to_finding().line if self.missing else self._tell_numbers()
        return {
            "node": self.node,
            "expected": self.expected,
            "missing": list(self.missing),
            "line": line,
        }

    def _tell_numbers(self) -> str:
        text = f"{self.expected - len(self.missing)} of {self.expected} hosts report to {self.node}"
        return f"{text}; not: {_list_some(self.missing)}" if self.missing else text

    def _tell_cause(self) -> str:
        if self.is_own_fault:
            return "Likely their agents have stopped or hang: see /var/log/cloudera-scm-agent there"
        doubt = "" if self.is_sure else "They may have been silent before. "
        other = self.origin if self.origin not in (None, self.node) else "the other CMS host"
        obstacle = "a firewall"
        if len(self.missing) == self.expected:
            obstacle = "the balancer, a firewall or the server's certificate"
        return (
            f"{doubt}Likely server_host in their /etc/cloudera-scm-agent/config.ini names {other} instead "
            f"of the balancer, or {obstacle} keeps them from port 7182 of {self.node}"
        )


def with_next(counts: list[Count], new: Count) -> list[Count]:
    """Who is missing at both servers isn't tied to either."""
    if not counts or not new.is_loss or not set(new.missing) <= set(counts[-1].missing):
        return [*counts, new]
    last = replace(counts[-1], is_own_fault=new.missing == counts[-1].missing)
    return [*counts[:-1], last, replace(new, is_own_fault=True)]


def list_reporting(seen: Inventory) -> set[str]:
    """The ids of the hosts that have missed one heartbeat at most. An unknown interval may be long."""
    longest = (2 if seen["knows_interval"] else 5) * seen["interval"] + _SLACK_SECONDS
    return {
        key
        for key, host in seen["hosts"].items()
        if host["silent_seconds"] is not None and host["silent_seconds"] <= longest
    }


def list_heard_since(first: Inventory, seen: Inventory) -> set[str]:
    """
    The ids of the hosts with another heartbeat than at ``first``, the first answer of a new server.

    No clock decides: the server may still show what its predecessor took, by that host's clock.
    """
    old = {key: host["heartbeat"] for key, host in first["hosts"].items()}
    return {
        key for key, host in seen["hosts"].items() if host["heartbeat"] not in (None, old.get(key))
    }


def select_expected(
    seen: Inventory, before: Collection[str] | None, gone: Sequence[Mapping[str, str]]
) -> dict[str, str]:
    """Names by id. ``before``: those that reported, if known. ``gone``: the pair's nodes that are down."""
    return {
        key: host["name"]
        for key, host in seen["hosts"].items()
        if (not host["in_maintenance"] if before is None else key in before)
        and not any(_is_node(host, node) for node in gone)
    }


def warn_before_stop(seen: Inventory) -> list[str]:
    lines = []
    if seen["commands"]:
        lines.append(
            "warning: commands are running in Cloudera Manager, and may fail when the server stops: "
            + _list_some(seen["commands"])
        )
    if seen["fault"]:
        lines.append(
            f"warning: cmha can't see the Hadoop hosts and running commands before the stop: {seen['fault']}"
        )
    elif seen["commands_fault"]:
        lines.append(f"warning: cmha can't list all running commands: {seen['commands_fault']}")
    return lines


def _is_node(host: Host, node: Mapping[str, str]) -> bool:
    """One side may have the short name, and Corosync a network of its own."""
    name = f"{host['name']}.".lower()
    own = (f"{node[key]}.".lower() for key in ("id", "name"))
    is_named = any(name.startswith(each) or each.startswith(name) for each in own)
    return is_named or host["address"] == node["address"]


def _list_some(names: Sequence[str]) -> str:
    more = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return ", ".join(names[:_NAMED]) + more
