"""Which Hadoop hosts count around a stop of the server, and the lines on them."""

from __future__ import annotations

import datetime
import statistics
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from _cmha.cloudera.api_inventory import Host, Inventory
from _cmha.util import ages
from _cmha.util.findings import ERROR, WARNING, Finding

# The screen names so many hosts, or commands
_NAMED = 10
# The server tells its time in whole seconds, and agents aren't punctual
_SLACK_SECONDS = 2
# A last heartbeat so near to an outage may have to do with it. Clocks differ, and a hang begins unseen.
_NEAR_SECONDS = 3600


@dataclass(frozen=True)
class Outage:
    """How many seconds ago the last server stopped serving, and the present one was started."""

    began: float
    ended: float

    def may_explain(self, silent_seconds: int | None) -> bool:
        """A new server may know no earlier heartbeat at all."""
        if silent_seconds is None or silent_seconds <= _NEAR_SECONDS:
            return True
        return self.ended - _NEAR_SECONDS <= silent_seconds <= self.began + _NEAR_SECONDS


@dataclass(frozen=True)
class Selection:
    """The hosts that are expected to report, by id; and those that nobody waits for."""

    expected: Mapping[str, Host]
    silent: Sequence[Host]
    in_maintenance: Sequence[Host]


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
    # Counted apart: they were silent anyway, or are in Cloudera Manager's maintenance mode
    silent: Sequence[Host] = ()
    in_maintenance: Sequence[Host] = ()
    # The server has been started again since, perhaps elsewhere
    is_past: bool = False

    @property
    def is_loss(self) -> bool:
        return bool(self.missing) and self.is_sure and not self.fault

    def to_finding(self) -> Finding:
        text, cause = self._tell_numbers(), self._tell_cause() + self._tell_uncounted()
        return Finding("hosts-not-reporting", ERROR, text, cause, subject=self.node, separator=". ")

    def to_json(self) -> dict[str, Any]:
        is_checked = bool(self.expected) and not self.fault
        return {
            "node": self.node,
            "expected": self.expected if is_checked else None,
            "missing": list(self.missing) if is_checked else [],
            "silent": [host["name"] for host in self.silent],
            "in_maintenance": [host["name"] for host in self.in_maintenance],
            "line": self._tell_result() if is_checked else self._tell_why_unchecked(),
        }

    def _tell_result(self) -> str:
        if self.missing:
            return self.to_finding().line
        return self._tell_numbers() + self._tell_uncounted()

    def _tell_why_unchecked(self) -> str:
        why = "none is expected to report" if self.in_maintenance else "none has reported before"
        line = f"cmha hasn't checked the Hadoop hosts: {self.fault or why}"
        if self.missing:
            line += f". At the last check, {self._tell_numbers()}"
        return line + self._tell_uncounted()

    def _tell_uncounted(self) -> str:
        hosts = [
            *(f"{host['name']} ({_tell_silence(host)})" for host in self.silent),
            *(f"{host['name']} (in maintenance mode)" for host in self.in_maintenance),
        ]
        return f". Not counted: {_list_some(hosts)}" if hosts else ""

    def _tell_numbers(self) -> str:
        hosts = f"{self.expected - len(self.missing)} of {self.expected} hosts"
        verb = "reported" if self.is_past else "report"
        if self.expected == 1:
            hosts = "no host" if self.missing else "the only host"
            verb = "reported" if self.is_past else "reports"
        text = f"{hosts} {verb} to {self.node}"
        text += " while the server ran there" if self.is_past else ""
        return f"{text}; missing: {_list_some(self.missing)}" if self.missing else text

    def _tell_cause(self) -> str:
        if self.is_own_fault:
            return (
                "Their agents have probably stopped or are hung; see /var/log/cloudera-scm-agent on each "
                "host"
            )
        doubt = "" if self.is_sure else "They may have stopped reporting earlier. "
        other = self.origin if self.origin not in (None, self.node) else "the other CMS host"
        obstacle = "a firewall"
        if len(self.missing) == self.expected:
            obstacle = "the balancer, a firewall or the server's certificate"
        return (
            f"{doubt}Check whether server_host in their /etc/cloudera-scm-agent/config.ini names {other} "
            f"instead of the balancer, and whether {obstacle} blocks their access to port 7182 of {self.node}"
        )


def with_next(counts: list[Count], new: Count) -> list[Count]:
    """Who is missing at both servers isn't tied to either."""
    counts = [replace(each, is_past=True) for each in counts]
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


def find_outage(
    last_served: str | None, started: str | None, first: Inventory, heard: Collection[str]
) -> Outage:
    """
    By the times that the pair's hosts tell, and by ``first``, the server's first answer.

    The outage is at least as old as the newest heartbeat, and as the silence of most hosts that have been
    ``heard`` since. Where no host has reported for long, it hasn't ended for them.
    """
    silences = {
        key: host["silent_seconds"]
        for key, host in first["hosts"].items()
        if host["silent_seconds"] is not None
    }
    newest = min(silences.values(), default=0)
    usual = statistics.median_high([silences[key] for key in heard if key in silences] or [0])
    began = max(_seconds_since(last_served), _seconds_since(started), newest, usual)
    return Outage(began, ended=0 if newest > _NEAR_SECONDS else _seconds_since(started))


def select(
    seen: Inventory,
    before: Collection[str] | None,
    outage: Outage,
    gone: Sequence[Mapping[str, str]],
) -> Selection:
    """``before``: the ids of those that reported, if known. ``gone``: the pair's nodes that are down."""
    expected, silent, in_maintenance = {}, [], []
    reporting = list_reporting(seen)
    for key, host in sorted(seen["hosts"].items(), key=lambda each: each[1]["name"]):
        if any(_is_node(host, node) for node in gone):
            continue
        if before is not None and key in before:
            expected[key] = host
        elif host["in_maintenance"]:
            in_maintenance.append(host)
        elif before is not None:
            # the Management Service may be paused too, and its own status tells of it
            if key not in reporting and key not in seen["mgmt_hosts"]:
                silent.append(host)
        elif outage.may_explain(host["silent_seconds"]):
            expected[key] = host
        else:
            silent.append(host)
    return Selection(expected, silent, in_maintenance)


def warn_before_stop(seen: Inventory) -> list[Finding]:
    found = []
    if seen["commands"]:
        text = "commands are running in Cloudera Manager, and may fail when the server stops"
        found.append(
            Finding("commands-running", WARNING, f"{text}: {_list_some(seen['commands'])}")
        )
    if seen["fault"]:
        text = "cmha can't list the Hadoop hosts and running commands before the stop"
        found.append(Finding("api-failed", WARNING, f"{text}: {seen['fault']}"))
    elif seen["commands_fault"]:
        text = "cmha can't list all running commands"
        found.append(Finding("api-failed", WARNING, f"{text}: {seen['commands_fault']}"))
    return found


def _is_node(host: Host, node: Mapping[str, str]) -> bool:
    """One side may have the short name, and Corosync a network of its own."""
    name = f"{host['name']}.".lower()
    own = (f"{node[key]}.".lower() for key in ("id", "name"))
    is_named = any(name.startswith(each) or each.startswith(name) for each in own)
    return is_named or host["address"] == node["address"]


def _seconds_since(moment: str | None) -> float:
    if not moment:
        return 0
    return time.time() - datetime.datetime.strptime(moment, "%Y-%m-%dT%H:%M:%S%z").timestamp()


def _tell_silence(host: Host) -> str:
    seconds = host["silent_seconds"]
    return "silent before" if seconds is None else f"silent for {ages.span(seconds)}"


def _list_some(names: Sequence[str]) -> str:
    more = f" and {len(names) - _NAMED} more" if len(names) > _NAMED else ""
    return ", ".join(names[:_NAMED]) + more
