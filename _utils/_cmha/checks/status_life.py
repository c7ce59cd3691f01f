"""What status says of a service that starts, dies or hangs, by the life of its process. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.checks import roles, start_times
from _cmha.cloudera import role_deaths
from _cmha.cloudera.life import LOOP_DEATHS, STEADY_SECONDS
from _cmha.pacemaker import crm_mon
from _cmha.util import ages, commands
from _cmha.util.findings import WARNING, Concern, Finding
from _cmha.util.host_facts import Health, Life

Pair = Mapping[str, Any]
Facts = Mapping[str, Health]  # by node

# A process that began so soon after Pacemaker's start is that start's own
_SAME_START_SECONDS = 10
# A hung process has to be found and stopped before the next one begins
_RESTART_SECONDS = 600


def find_since(started: float | None, fact: Health | None) -> float | None:
    """Since when the service has run. Pacemaker doesn't see systemd's restarts."""
    life = fact.get("life") if fact else None
    began = life["began"] if life else None
    return began if began and started and began > started + _SAME_START_SECONDS else started


def of_service(pair: Pair, facts: Facts) -> dict[str, bool]:
    """The field ``is_starting`` of a server, where its host can tell."""
    for fact in facts.values():
        if (life := fact.get("life")) and life["began"] and fact["answers"] is not None:
            return {"is_starting": start_times.is_starting(life, pair["timeouts"]["started"])}
    return {}


def tell_start(resource: str, node: str, life: Life) -> str:
    """Of a process that is starting."""
    began, died = life["began"] or life["time"], life["died"] or 0
    if life["deaths"] and began - died < _RESTART_SECONDS:
        text = f"{resource} {_last_death(life)}, and is starting on {node}"
    else:
        text = f"{resource} has been starting on {node} for {ages.span(life['time'] - began)}"
    return text + tell_last_start(life)


def tell_last_start(life: Life | None) -> str:
    """The end of a line."""
    seconds = life["start_seconds"] if life else None
    return f"; its last start took {seconds} s" if seconds else ""


def find(pair: Pair, facts: Facts) -> list[Finding]:
    return [*_find_crash_loops(pair, facts), *_find_dying_roles(pair, facts)]


def _find_crash_loops(pair: Pair, facts: Facts) -> Iterator[Finding]:
    """A host keeps its deaths when Pacemaker forgets its failure: only a start there shows a cure."""
    for node in pair["nodes"]:
        name, fact = node["name"], facts.get(node["name"])
        life = fact.get("life") if fact else None
        if not fact or not life or not _has_crash_loop(life) or _is_acquitted(life, facts):
            continue
        text = (
            f"{pair['resource']} has failed {life['deaths']} times in a row on {name}, "
            f"and last {_last_death(life)}"
        )
        if life["deaths"] == 1:
            text = f"{pair['resource']} {_last_death(life)} while it was starting on {name}"
        advice = f"see {crm_mon.logs(pair['service'])} there, and fix the cause"
        if pair["role"] == "server":
            advice += ", such as a heap that is too small or a database that refuses connections"
        if not fact["service"]["running"]:
            advice += f"; then test {name}: {commands.on_pair('failover', pair)} drill=True"
        loop = Finding("crash-loop", WARNING, text, advice, node["id"], subject=pair["resource"])
        yield loop.concerning(Concern.START)


def _has_crash_loop(life: Life) -> bool:
    return life["deaths"] >= LOOP_DEATHS or life["has_given_way"]


def _is_acquitted(life: Life, facts: Facts) -> bool:
    """By the resource agent of a host that has served since. Ages are compared, and no two clocks."""
    lives = filter(None, (each.get("life") for each in facts.values()))
    ages_of_acquittals = [its["time"] - when for its in lives if (when := its.get("acquitted"))]
    return any(age < life["time"] - (life["died"] or 0) for age in ages_of_acquittals)


def _find_dying_roles(pair: Pair, facts: Facts) -> Iterator[Finding]:
    """Nothing moves for a role, which may die on the standby too."""
    if not roles.are_expected(pair):
        return
    for node in pair["nodes"]:
        fact = facts.get(node["name"])
        deaths = fact["role_deaths"] if fact else {}
        for role, count in sorted(deaths.items()):
            if count >= LOOP_DEATHS:
                text = f"the role {role} has died {count} times in a row on {node['name']}"
                advice = (
                    "check the role's heap size and its log file in Cloudera Manager, and see "
                    f"{role_deaths.LOG}"
                )
                loop = Finding("role-crash-loop", WARNING, text, advice, node["id"], subject=role)
                yield loop.concerning(Concern.START)


def warn_of_death(pair: Pair, facts: Facts) -> Iterator[Finding]:
    """Of one death that a restart has mended."""
    for node in pair["nodes"]:
        fact = facts.get(node["name"])
        life = fact.get("life") if fact and fact["answers"] is not False else None
        if life and life["deaths"] == 1 and life["has_served"]:
            text = (
                f"{pair['resource']} {_last_death(life)} on {node['name']}, and is running again; a second "
                f"failure within {STEADY_SECONDS // 60} min of its recovery may move it to the standby"
            )
            yield Finding("service-died", WARNING, text, host=node["id"])


def _last_death(life: Life) -> str:
    verb = "hung" if life["has_hung"] else "died"
    return f"{verb} {ages.span(life['time'] - (life['died'] or 0))} ago"
