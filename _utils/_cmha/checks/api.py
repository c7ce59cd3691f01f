"""How Cloudera Manager itself finds the Management Service, by ``cloudera.api.ask``'s answer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from _cmha.checks.roles import Facts, Pair, are_expected
from _cmha.util.findings import ERROR, WARNING, Finding, Severity
from _cmha.util.host_facts import ApiAnswer, ApiRole, Health

# Four of the agent's heartbeats
SILENT_SECONDS = 60
# BUSY: a command runs on it
_STARTED = ("STARTED", "BUSY")
# DISABLED: somebody has switched its checks off. Without the Service Monitor, no health is known.
_WELL = ("GOOD", "CONCERNING", "DISABLED")


class Verdict(NamedTuple):
    """``warnings`` don't change a pair's health. ``news`` are lines on what is well."""

    faults: Sequence[Finding] = ()
    warnings: Sequence[Finding] = ()
    news: Sequence[str] = ()


def asking_node(pair: Pair, facts: Facts, service: Mapping[str, Any]) -> Mapping[str, str] | None:
    """The active node, if it has asked."""
    active = [node for node in pair["nodes"] if [node["name"]] == service["nodes"]]
    return next(
        (node for node in active if node["id"] in facts and facts[node["id"]].get("api")), None
    )


def judge(pair: Pair, node: Mapping[str, str], fact: Health, told: Sequence[Finding]) -> Verdict:
    """What is bad of the host anyway, ``told``, says more."""
    answer = fact["api"]
    if answer and answer["fault"]:
        fault = Finding("api-failed", WARNING, fault_line(node["id"], answer), host=node["id"])
        return Verdict(warnings=[fault])
    if not answer or any(each.host == node["id"] for each in told):
        return Verdict()
    longest = pair["timeouts"]["started"]
    found = []
    if not is_heard(answer, SILENT_SECONDS):
        severity: Severity = WARNING if is_heard(answer, longest) else ERROR
        found.append(not_heard(node["id"], answer).with_severity(severity))
    if are_expected(pair):
        found += find_faults_of_roles(node["id"], answer)
    if not found:
        return Verdict(news=[summary(node["id"], answer)])
    started, roles = fact["since"].get(node["name"]), fact.get("roles")
    if started and roles and (now := roles["time"]) and now - started < longest:
        wait = f"the roles may still be starting, so wait up to {started + longest - now} s"
        return Verdict(warnings=[replace(each, severity=WARNING, advice=wait) for each in found])
    return Verdict(faults=found)


def is_heard(answer: ApiAnswer, within_seconds: float) -> bool:
    return answer["silent_seconds"] is not None and answer["silent_seconds"] <= within_seconds


def not_heard(host: str, answer: ApiAnswer) -> Finding:
    seconds = answer["silent_seconds"]
    since = "" if seconds is None else f" for {seconds} s"
    return Finding(
        "host-not-heard",
        ERROR,
        f"Cloudera Manager has had no heartbeat from {host}{since}",
        "see /var/log/cloudera-scm-agent on that host",
        host,
    )


def find_faults_of_roles(host: str, answer: ApiAnswer) -> Iterator[Finding]:
    """Maintenance mode is how one tells Cloudera Manager that a role's state is meant."""
    advice = (
        "check the role in Cloudera Manager. If the role is meant to be in that state, put the role in "
        "Cloudera Manager's maintenance mode"
    )
    for role in answer["roles"]:
        is_started = role["state"] in _STARTED
        if role["in_maintenance"] or (is_started and role["health"] in _WELL):
            continue
        health = "bad" if role["health"] == "BAD" else "unknown"
        how = f"has {health} health{_checks(role)}" if is_started else f"is {role['state'].lower()}"
        text = f"Cloudera Manager says that {role['type']} {how}"
        yield Finding("role-unhealthy", WARNING, text, advice, host, subject=role["type"])


def fault_line(host: str, answer: ApiAnswer) -> str:
    return f"{host}: {answer['fault']}"


def summary(host: str, answer: ApiAnswer) -> str:
    if not answer["roles"]:
        return "Cloudera Manager lists no roles for the Management Service"
    roles = ", ".join(f"{role['type']} {_condition(role)}" for role in answer["roles"])
    hears = (
        "receives heartbeats from"
        if is_heard(answer, SILENT_SECONDS)
        else "receives no heartbeats from"
    )
    return f"Cloudera Manager {hears} {host}, and reports: {roles}"


def _condition(role: ApiRole) -> str:
    word = role["health"] if role["state"] in _STARTED else role["state"]
    return f"{word.lower().replace('_', ' ')}{_checks(role)}"


def _checks(role: ApiRole) -> str:
    return f" ({', '.join(role['failed_checks'])})" if role["failed_checks"] else ""
