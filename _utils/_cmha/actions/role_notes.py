"""A standby learns which roles run: when the active host has crashed, nobody else can tell it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from _cmha.util.host_facts import Health


def pass_on(master: Any, answers_of_pairs: Iterable[Mapping[str, Health]]) -> None:
    """Takes each pair's ``cmha_host.health`` by minion id. Only a role that is new to a host costs a job."""
    hosts_by_roles: dict[tuple[str, ...], list[str]] = {}
    for answers in answers_of_pairs:
        seen = {
            host: roles
            for host, each in answers.items()
            if isinstance(each, Mapping) and (roles := each.get("roles"))
        }
        active = [each for host, each in seen.items() if answers[host]["service"]["running"]]
        running = {role for each in active for role in each["running"]}
        for host, each in seen.items():
            if new := running - {*each["last_seen"], *each["running"]}:
                hosts_by_roles.setdefault(tuple(sorted(new)), []).append(host)
    for names, hosts in hosts_by_roles.items():
        # a host that fails at it is told again at the next look
        master.ask(hosts, "cmha_roles.expect", list(names))
