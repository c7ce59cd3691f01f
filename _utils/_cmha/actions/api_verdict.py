"""After a move of a drill: the wait until Cloudera Manager finds the Management Service as well as before."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from _cmha.checks import api, roles, service_state
from _cmha.util import polling
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import ApiAnswer

# Each look is a login, and the agent's heartbeats come every 15 s
_PAUSE_SECONDS = 5


class _Look(NamedTuple):
    answer: ApiAnswer | None
    worse: list[Finding]


def wait(action: Any, before: Mapping[str, Any], node: str, lines: list[str]) -> list[Finding]:
    """
    Returns what is still worse on the node after ``timeouts:started``, or that the service has left it.
    Adds what the API says to ``lines``.

    ``action`` is an ``actions.pair.Pair``, ``before`` its report from before the drill. An API that refuses
    the login isn't asked again and again: failed logins may lock the account.
    """
    first, host = before["service"].get("api"), action.host_of[node]
    if not first:
        return []
    if first["fault"]:
        lines += (
            [api.fault_line(host, first)] if service_state.of_report(before).active == node else []
        )
        return []
    began = time.monotonic()

    def look() -> _Look:
        service = action.health()["service"]
        answer, waited = service.get("api"), time.monotonic() - began
        listed = service_state.read(service).listed
        if listed not in ((), (node,)):  # the answer would be about the other host
            text = f"{action.resource} has left that host for {' and '.join(listed)}"
            return _Look(None, [Finding("service-misplaced", ERROR, text, host=host)])
        if not answer or (answer["fault"] and not answer.get("may_pass")):
            return _Look(answer, [])
        return _Look(answer, _find_worse(action.pair, host, first, answer, waited))

    with action.step(f"wait until Cloudera Manager reports healthy roles on {node}", [host]):
        answer, worse = polling.until(
            look,
            action.pair["timeouts"]["started"],
            _PAUSE_SECONDS,
            is_reached=lambda seen: not seen.worse,
            find_obstacle=lambda seen: not seen.answer,
            describe=_describe,
        ).seen
    if answer and not answer["fault"]:
        lines.append(api.summary(host, answer))
    elif answer and not worse:
        lines.append(api.fault_line(host, answer))
    lead = f"after the move to {node}, "
    return [replace(each, severity=ERROR, text=lead + each.text) for each in worse]


def _describe(seen: _Look) -> str:
    if seen.answer and seen.answer["fault"]:
        return "waiting for the API"
    return f"waiting for {', '.join(each.subject or 'a heartbeat' for each in seen.worse)}"


def _find_worse(
    pair: roles.Pair, host: str, first: ApiAnswer, answer: ApiAnswer, waited: float
) -> list[Finding]:
    if answer["fault"]:
        text = f"the health of the roles isn't known: {answer['fault']}"
        return [Finding("role-unhealthy", ERROR, text, host=host)]
    worse = []
    # both hosts are one to Cloudera Manager: an older heartbeat may be the other's
    if api.is_heard(first, api.SILENT_SECONDS) and not api.is_heard(answer, waited + 1):
        worse.append(api.not_heard(host, answer))
    if roles.are_expected(pair):
        known = {each.subject for each in api.find_faults_of_roles(host, first)}
        worse += [
            each for each in api.find_faults_of_roles(host, answer) if each.subject not in known
        ]
    return worse
