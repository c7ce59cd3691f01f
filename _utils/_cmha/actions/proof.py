"""How each action on the service ends: it runs once, answers, has its roles, and clients reach it. To a new
server, the Hadoop hosts report again."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from _cmha.actions import clients, recording
from _cmha.actions.lost_job import Lookout
from _cmha.actions.pair import Pair
from _cmha.checks import outlook, service_state
from _cmha.checks.clients import find_refused
from _cmha.master import progress
from _cmha.master.client import HostError, Interrupted
from _cmha.util.findings import ERROR, Finding

Report = dict[str, Any]
Move = dict[str, Any]

# Status says so of a host that isn't to have the service, and has it, or a part of it
_ELSEWHERE = ("service-runs-twice", "service-outside-cluster", "split-brain", "stray-process")
_STOPPED_ROLES = "if they were stopped in Cloudera Manager, start them there"


@contextlib.contextmanager
def watching(action: Pair, before: Report) -> Iterator[Proof]:
    """Around an action. ``before`` is the last look at the pair."""
    proof = Proof(action, before)
    try:
        with proof.clients.measuring():
            yield proof
    finally:
        proof.record()
    proof.wait_for_hosts()


def move(action: Pair, before: Report, target: str, moves: list[Move] | None = None) -> Report:
    """Move the service, and prove it. Adds to ``moves``, and returns how the pair is then."""
    with watching(action, before) as proof:
        proof.moves = [] if moves is None else moves
        proof.move(target)
    return proof.report


def describe(action: Pair, before: Report, verb: str = "verify") -> str:
    """The step, for a list of steps."""
    pair, roles = action.pair, _roles_before(action, before) or action.known_roles
    parts = [
        "runs on exactly one host",
        f"answers on port {pair['port']}" if pair["port"] else "",
        f"has its roles ({', '.join(roles)})" if roles else "",
        f"is reachable at {clients.address_of(pair)}" if pair.get("clients") else "",
    ]
    *first, last = filter(None, parts)
    return f"{verb} that {action.resource} {' and '.join(filter(None, [', '.join(first), last]))}"


def _origin(action: Pair, before: Report) -> str | None:
    active = service_state.of_report(before).active
    return active if active in action.host_of else None


def _roles_before(action: Pair, before: Report) -> list[str]:
    return list(action.roles.get(_origin(action, before), ()))


class Proof:
    """``report`` is the newest look at the pair; ``lines`` say what has been shown."""

    def __init__(self, action: Pair, before: Report) -> None:
        self._action, self._silent = action, set(before["silent"])
        self._origin, self._roles = _origin(action, before), _roles_before(action, before)
        self._own_moves: list[Move] = []
        self._started_on: str | None = None
        self.report = before
        self.lines: list[str] = []
        self.moves: list[Move] = []
        is_mute = self._origin in service_state.of_report(before).mute
        self.clients = clients.Watch(action, self._origin, self._silent, is_mute)

    def wait(self, hosts: list[str]) -> str:
        """Waits until the service runs on one of these hosts, and answers there. Returns that node."""
        action = self._action
        with action.showing_what_is_awaited(hosts[0]):
            action.apply(hosts, "cmha.verify")
        where = action.master.need(hosts[:1], "crm.started", action.resource)[hosts[0]]
        if len(where) != 1 or where[0] not in action.host_of:
            raise self._not_proven(action.health(), None)
        return str(where[0])

    def move(self, target: str) -> None:
        """A move that its target doesn't serve, or serves worse, goes back."""
        action, origin = self._action, str(self._origin)
        lookout = Lookout(action, self.report, [action.host_of[target]])
        self.clients.note_how_agents_fare()
        has_moved = False
        try:
            self._move(origin, target)
            has_moved = True
            self._go_back_if_refused(target)
            self.demand(target, way_back=self.move_back if self.clients.were_served else None)
        except HostError as error:
            if loss := lookout.find_loss(error):
                move = f"the move of {action.resource} from {origin} to {target}"
                raise loss.to_error(f"cmha began {move}, but couldn't see it through") from None
            if has_moved or isinstance(error, Interrupted):
                raise
            raise error.retold(f"{error}{self._after_a_failed_move()}") from None

    def move_back(self, node: str) -> None:
        self._move(node, str(self._origin))

    def demand(
        self,
        node: str,
        *,
        is_restarted: bool = False,
        gone: str | None = None,
        way_back: Callable[[str], None] | None = None,
    ) -> None:
        """
        Raises ``HostError`` unless the service is whole on ``node``, where Pacemaker has started it.

        ``gone`` is a host that the action has ended. ``way_back`` takes the service from ``node`` to where it
        was, if clients don't reach it.
        """
        action = self._action
        self._silent |= {gone} if gone else set()
        is_new = is_restarted or node != self._origin
        roles = self._roles or (action.known_roles if is_new else [])
        has_roles = bool(roles) and node in action.roles
        if has_roles:
            self._wait_for_roles(node, roles)
        unserved = self.clients.follow(node, self._silent)
        if self._own_moves:
            self._own_moves[-1].update(self.clients.summary())
        if unserved:
            error = HostError.of(*unserved)
            if way_back and self._origin not in (None, node):
                error = error.retold(f"{error}. {self._go_back(node, way_back, error)}")
            raise error
        self.report = action.health()
        self._need_once(node)
        self._started_on = node if is_new else None
        self.lines = [f"{action.resource} runs on {node}"]
        self.lines += [f"roles on {node}: {', '.join(roles)}"] if has_roles else []

    def wait_for_hosts(self) -> None:
        """That is no outage. It may take minutes, so the next step gets a new look at the pair."""
        action, node = self._action, self._started_on
        if node and action.managed.is_on:
            action.managed.follow(node, self._silent)
            self.report = action.health()
            self._need_once(node)

    def outlook(self) -> list[str]:
        """What happens when the active node dies now."""
        return list(outlook.outlook(self.report))

    def record(self) -> None:
        """The history gets the outage that clients had, where that was longer than the hosts'."""
        if self._own_moves:
            first, last = self._own_moves[0], self._own_moves[-1]
            if "clients" in last:
                last.update(self.clients.summary())
            away = sum(each["away"] for each in self._own_moves)
            recording.note_move(first["from"], first["to"], max(away, self.clients.least_away))
        elif self._started_on and self.clients.least_away:  # as after a fencing or a restart
            recording.note_outage(self.clients.least_away)

    def _move(self, source: str, target: str) -> None:
        moved = self._action.move(source, target, self._roles)
        self._own_moves.append(moved)
        self.moves.append(moved)

    def _go_back_if_refused(self, node: str) -> None:
        """Without a ``client_address``, the target's own client stands for all. That one asks by an IP
        address and real clients by a name, so ``force`` has the last word."""
        action, refusal = self._action, self._own_moves[-1].pop("refusal", None)
        if not refusal or action.pair.get("clients") or action.force:
            return
        error = HostError.of(find_refused(action.pair, node, refusal))
        outcome = self._go_back(node, self.move_back, error)
        raise error.retold(
            f"{error}. {outcome}. If clients aren't affected, set client_address in pillar, so that "
            "cmha checks the address that they use"
        )

    def _go_back(self, node: str, way_back: Callable[[str], None], why: HostError) -> str:
        resource, origin = self._action.resource, str(self._origin)
        try:
            way_back(node)
            self.demand(origin)
            self._action.note_failure(node, why.findings)
        except Interrupted:
            raise
        except HostError as error:
            return f"The move back to {origin} also failed: {error}"
        return f"{resource} runs on {origin} again, and clients reach it"

    def _after_a_failed_move(self) -> str:
        """The target has taken the move back by itself, and hasn't waited for the old host to serve."""
        action, origin = self._action, str(self._origin)
        host = action.host_of[origin]
        served = origin in service_state.of_report(self.report).answering or self._roles
        try:
            if not served or service_state.of_report(action.health()).active != origin:
                return ""
            with action.master.printed(
                f"{action.site} {action.pair['pair']}: move back to {origin}"
            ):
                node = self.wait([host])
            if node == origin:
                self.demand(origin, gone=action.host_of[action.peer_of(origin)])
        except Interrupted:
            raise
        except HostError as error:
            return f". On {origin}: {error}"
        return ""

    def _wait_for_roles(self, node: str, roles: list[str]) -> None:
        action = self._action
        host = action.host_of[node]
        # the site's lock would keep people from starting the server meanwhile
        down = action.lacks_server
        seconds = 0 if down else action.pair["timeouts"]["started"]
        line = f"{action.site} {action.pair['pair']}: wait for the roles"
        try:
            with action.master.printed(line), progress.explained_by(lambda: _STOPPED_ROLES):
                action.master.need(
                    [host], "cmha_roles.wait", roles, seconds, resource=action.resource
                )
        except HostError as error:
            if error.findings[0].code != "host-error":
                raise
            where = action.master.need([host], "crm.started", action.resource)[host]
            if where != [node]:  # the agent itself is gone, which no forgotten role would cure
                there = " and ".join(where) or "no host"
                raise error.retold(f"{error}. Pacemaker now reports it on {there}") from None
            hosts = ",".join(action.hosts)
            advice = f"if that is intended, run: salt -L {hosts} cmha_roles.forget"
            missing = Finding("roles-missing", ERROR, f"on {error}", None if down else advice, host)
            if not down and node != self._origin:
                action.note_failure(node, [replace(missing, advice=None)])
            raise HostError.of(missing, *down) from None

    def _need_once(self, node: str) -> None:
        report, state = self.report, service_state.of_report(self.report)
        codes = {each.code for each in report["findings"]}
        if not state.is_only_on(node) or node in state.mute or codes.intersection(_ELSEWHERE):
            raise self._not_proven(report, node)
        doubts = [why for host, why in report["silent"].items() if host not in self._silent]
        doubts += [
            each
            for each in report["findings"]
            if each.code == "service-state-unknown" and each.host not in self._silent
        ]
        if doubts:
            resource = self._action.resource
            lead = (
                f"{resource} runs on {node}, but cmha can't verify that it runs on no other host: "
            )
            raise HostError.of(*doubts, lead=lead)

    def _not_proven(self, report: Report, node: str | None) -> HostError:
        """In the words of status, where that has any."""
        where = " and ".join(service_state.of_report(report).listed) or "no host"
        resource = self._action.resource
        text = f"{resource} should run on {node or 'one host'}, but Pacemaker reports it on {where}"
        causes = [each for each in report["findings"] if each.severity == ERROR]
        causes = causes or list(report["silent"].values())
        error: HostError = HostError.of(
            *causes or [Finding("move-not-verified", ERROR, text, "see salt-run cmha.status")]
        )
        return error
