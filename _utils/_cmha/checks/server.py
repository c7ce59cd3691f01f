"""Checks for a pair of servers: its resource agent, and Cloudera Manager's own protection."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.cloudera import server_agent
from _cmha.util.findings import WARNING, Finding, only_host
from _cmha.util.host_facts import ClouderaFacts, Fitness, Health

Pair = Mapping[str, Any]


def agree_on_agent(facts: Mapping[str, Fitness]) -> bool:
    """Whether the hosts come to one resource agent. A new host takes its peer's when it joins."""
    agents = {each["agent"] for each in facts.values()}
    settled = {each["agent"] for each in facts.values() if not each["adopts"]}
    adopted = (settled <= {each["agent"], *each["adopts"]} for each in facts.values())
    return len(agents) <= 1 or (bool(settled) and all(adopted))


def find_unprotected(facts: Mapping[str, ClouderaFacts]) -> Iterator[Finding]:
    """The hosts whose server would run on beside another one."""
    for host, each in facts.items():
        protection = each["protection"]
        if not protection:
            continue
        off = f"Cloudera Manager's built-in protection against a second server is off on {host}"
        if protection["loopback"]:
            yield Finding(
                "own-name-is-loopback",
                WARNING,
                f"{off}: the host's name resolves to {protection['loopback']}",
                "map that name to the host's real address in /etc/hosts before the server's next start",
                host,
            )
        if protection["disabled_in"]:
            yield Finding(
                "kill-on-error-off",
                WARNING,
                f"{off}: {protection['disabled_in']} sets scmActive.killOnError to false",
                "remove that option before the server's next start",
                host,
            )


def find_unseen_death(pair: Pair, facts: Mapping[str, Health]) -> Iterator[Finding]:
    """That Pacemaker wouldn't start a dead server again."""
    for agent, hosts in _hosts_by_agent(facts, server_agent.DEATH).items():
        yield Finding(
            "resource-agent-blind",
            WARNING,
            f"on {' and '.join(hosts)}, {agent} can't tell a dead server from a running one: the init "
            "script relies on systemd, and declares no pid file",
            _how_to_change(pair),
            only_host(hosts),
            _path(pair),
            agent,
        )


def warn(pair: Pair, facts: Mapping[str, Health]) -> list[Finding]:
    """What a person should know, and the pair is good all the same."""
    missed = [
        Finding(
            "resource-agent-blind",
            WARNING,
            f"if {pair['resource']} hangs, or systemd restarts it after each crash, {agent} doesn't notice "
            "and nothing fails over",
            _how_to_change(pair),
            path=_path(pair),
            subject=agent,
        )
        for agent in _hosts_by_agent(facts, server_agent.CRASH_LOOP)
    ]
    return [*missed, *find_unprotected(facts)]


def _hosts_by_agent(facts: Mapping[str, Health], misses: str) -> dict[str, list[str]]:
    hosts: dict[str, list[str]] = {}
    for host, each in facts.items():
        spot = each.get("blind_spot")
        if spot and spot["misses"] == misses:
            hosts.setdefault(spot["agent"], []).append(host)
    return hosts


def _path(pair: Pair) -> str:
    return f"cmha:pairs:{pair['pair']}:resource"


def _how_to_change(pair: Pair) -> str:
    return (
        f"set {_path(pair)} to {server_agent.OCF} and orchestrate, which restarts the server once"
    )
