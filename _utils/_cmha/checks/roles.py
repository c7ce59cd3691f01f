"""Whether the Management Service's roles run, and only where their agent does."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from _cmha.cloudera.roles import ITEM
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import Health, Roles

Pair = Mapping[str, Any]
Facts = Mapping[str, Health]  # by minion id

# How long a role may be gone that has run since its agent's start
_RESTART_SECONDS = 120
_SEE_THERE = "check Cloudera Manager, and /var/log/cloudera-scm-agent on that host"
_SKIP = f"add {ITEM} to preflight:skip in pillar"


def by_node(pair: Pair, facts: Facts) -> dict[str, list[str]]:
    """The roles that run, on the nodes that can tell."""
    seen = {node["name"]: _seen(facts, node["id"]) for node in pair["nodes"]}
    return {name: each["running"] for name, each in seen.items() if each}


def working_by_node(pair: Pair, facts: Facts, findings: Sequence[Finding]) -> dict[str, list[str]]:
    """As ``by_node``, but none where the findings say that no role runs, whatever has just been started."""
    roles = by_node(pair, facts)
    missing_on = {each.host for each in findings if each.code == "roles-missing"}
    for node in pair["nodes"]:
        seen = _seen(facts, node["id"])
        if seen and node["id"] in missing_on and not _steady(seen):
            roles[node["name"]] = []
    return roles


def are_expected(pair: Pair) -> bool:
    return ITEM not in pair.get("skipped", ())


def known(facts: Facts) -> set[str]:
    """The roles that either host has seen."""
    return {role for host in facts if (seen := _seen(facts, host)) for role in seen["last_seen"]}


def judge(
    pair: Pair, facts: Facts, service: Mapping[str, Any], told: Sequence[Finding]
) -> tuple[list[Finding], list[Finding]]:
    """
    What is bad, and warnings of roles that still have time to come.

    ``told`` is what is bad anyway. It says more of a host than its roles do.
    """
    found = list(_find_faults(pair, facts, service, told))
    return (
        [each for each in found if each.severity == ERROR],
        [each for each in found if each.severity != ERROR],
    )


def nothing_to_drill(name: str, host: str) -> Finding:
    text = f"no role of the Management Service runs on {name}, so a drill would prove nothing"
    return Finding("roles-missing", ERROR, text, f"start the roles, or {_SKIP}", host)


def _find_faults(
    pair: Pair, facts: Facts, service: Mapping[str, Any], told: Sequence[Finding]
) -> Iterator[Finding]:
    if len(service["nodes"]) != 1 or any(each.code == "service-in-transition" for each in told):
        return
    for node in pair["nodes"]:
        host, name = node["id"], node["name"]
        seen = _seen(facts, host)
        if not seen or any(each.host == host for each in told):
            continue
        if name in service["nodes"]:
            if are_expected(pair):
                yield from _missing(pair, facts, host, name, seen)
        elif seen["running"]:
            text = f"Management Service roles are running on the standby {name}: {', '.join(seen['running'])}"
            advice = "stop them on that host: /usr/lib/ocf/resource.d/cm/agent stop"
            yield Finding("stray-process", ERROR, text, advice, host)


def _missing(pair: Pair, facts: Facts, host: str, name: str, seen: Roles) -> Iterator[Finding]:
    """Roles come minutes after their agent, and the supervisor starts one again that has died."""
    started = facts[host]["since"].get(name) or 0
    steady = _steady(seen)
    gone = sorted(known(facts) - steady)
    if steady and not gone:
        return

    def seconds_left(role: str | None) -> int:
        # only by this host's clock: on the peer, a role ran before the agent started here
        last, seconds = seen["last_seen"].get(role or "", 0), pair["timeouts"]["started"]
        end = last + min(seconds, _RESTART_SECONDS) if last > started else started + seconds
        return int(end - seen["time"])

    left = min(map(seconds_left, gone), default=seconds_left(None))
    if left > 0 and gone and set(gone) <= set(seen["running"]):
        return
    if steady:
        text = f"roles that ran before are no longer running on {name}: {', '.join(gone)}"
        hosts = ",".join(node["id"] for node in pair["nodes"])
        on_purpose = f"salt -L {hosts} cmha_roles.forget"
    else:
        text, on_purpose = f"no role of the Management Service runs on {name}", _SKIP
    if left > 0:
        advice = f"the roles may still be starting, so wait up to {left} s"
        if pair.get("is_server_unknown"):
            advice = "no role starts without Cloudera Manager Server, and it is unknown whether that runs"
        yield Finding("roles-missing", WARNING, text, advice, host)
    else:
        advice = f"{_SEE_THERE}. If the roles aren't meant to run there: {on_purpose}"
        yield Finding("roles-missing", ERROR, text, advice, host)


def _steady(seen: Roles) -> set[str]:
    """A role that dies at each start has a process now and then."""
    return {role for role in seen["running"] if seen["last_seen"].get(role) in (seen["time"], None)}


def _seen(facts: Facts, host: str) -> Roles | None:
    return facts[host].get("roles") if host in facts else None
