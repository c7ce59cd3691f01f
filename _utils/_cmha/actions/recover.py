"""cmha.recover looks, takes the first step of ``checks/recovery.py``, and looks again."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection
from typing import Any

from _cmha.actions import (
    advice,
    clients,
    managed_hosts,
    proof,
    recording,
    recover_lines,
    recover_steps,
)
from _cmha.actions.pair import refusal
from _cmha.actions.recover_pair import Opts, Recovering
from _cmha.actions.stepwise import Outcome, Report
from _cmha.checks import recovery, service_state, status_service
from _cmha.checks.recovery import Kind, Plan, State, Step
from _cmha.master import lock
from _cmha.master.client import HostError, Interrupted
from _cmha.pacemaker import crm_mon
from _cmha.reports import history, incidents
from _cmha.util.findings import Finding, to_warnings

# Which of a plan's steps are meant
Aim = Callable[[Plan], tuple[Step, ...]]


# With pillar's default, that is an hour
_MOST_WAITS = 6
_STOPS = (Kind.MOVE, Kind.RESTART)


def recover(
    opts: Opts, site: str, pairs: list[dict[str, Any]], confirm: bool, **words: list[str]
) -> dict[str, Outcome]:
    """By pair, what docs/scripts.md describes. ``words``: the nodes of ``is_off`` and ``use``."""
    if not confirm and (holder := lock.find_holder(opts, site)):
        raise refusal("site-locked", holder, "wait until that command has ended")
    pairs = sorted(pairs, key=lambda each: each["role"] != "server")
    reports = clients.seen(opts, [(site, pair) for pair in pairs])[0]
    actions = [_Recover(opts, site, pair, report) for pair, report in zip(pairs, reports)]
    for action in actions:
        action.prepare(words["is_off"], words["use"])
    if confirm:
        _stop_second_services(actions)
        _restore_service(actions)
        _restore_standbys(actions)
    with contextlib.suppress(Interrupted):  # the report of the repairs counts more
        for action in actions:
            action.ask_api(confirm)
    return {action.pair["pair"]: action.outcome(confirm) for action in actions}


def what_next(site: str, pairs: dict[str, Outcome], confirm: bool, use: list[str]) -> str | None:
    """``use``: the nodes of this site that the command has named so."""
    if unknown := [each["needs_off"] for each in pairs.values() if each["needs_off"]]:
        return advice.ask_for_word(site, unknown, use)
    is_listed = not confirm and any(each["steps"] for each in pairs.values())
    return "to take these steps, add confirm=True; nothing was touched" if is_listed else None


def _stop_second_services(actions: list[_Recover]) -> None:
    """Roles on both hosts damage their stores, so they don't wait for a server's start."""
    for action in actions:
        if action.plan.state is State.TWICE:
            action.go(_select_stop)


def _select_stop(plan: Plan) -> tuple[Step, ...]:
    return tuple(each for each in plan.steps if each.kind is Kind.STOP)


def _restore_service(actions: list[_Recover]) -> None:
    """The servers come first, since the roles need them."""
    servers = [each for each in actions if each.pair["role"] == "server"]
    for action in actions:
        if servers and action not in servers:
            served = [each for each in servers if each.seen.is_served]
            kinds = {step.kind for each in served for step in each.taken}
            is_new = bool(action.report["findings"]) and bool(kinds - {Kind.STOP})
            action.learn(is_server_new=is_new, is_server_away=not served)
        _look_after_other_pairs(action, actions)
        action.learn(untried_at_first=recovery.list_untried(action.seen))
        action.go(lambda plan: plan.to_service)
        action.learn(is_server_new=False)


def _restore_standbys(actions: list[_Recover]) -> None:
    for action in actions:
        _look_after_other_pairs(action, actions)
        action.go(lambda plan: plan.to_good)


def _look_after_other_pairs(action: _Recover, actions: list[_Recover]) -> None:
    """Their steps may have taken minutes."""
    if action.report["findings"] and any(each.taken for each in actions if each is not action):
        action.look()


class _Recover(Recovering):
    def __init__(self, opts: Opts, site: str, pair: dict[str, Any], report: Report):
        # no step waits for the Hadoop hosts, since the next repair would have to
        super().__init__(opts, site, managed_hosts.without_api(pair), report)
        self._hadoop = managed_hosts.Watch(self.master, site, pair)
        self._hadoop.note_times(report)
        self._was_served = self.seen.is_served
        self._api_warnings: list[str] = []
        self.was_wrong: list[str] = []
        self.happened: list[str] = []
        self.results: list[dict[str, Any]] = []
        # By line; None for one that only says why a step was left out
        self.doubts: dict[str, Finding | None] = {}
        self.taken: list[Step] = []
        self.error: HostError | None = None

    def prepare(self, is_off: Collection[str], use: Collection[str]) -> None:
        super().prepare(is_off, use)
        self.was_wrong = recover_lines.tell_what_is_wrong(self)
        self.happened = recover_lines.tell_what_happened(self)

    def go(self, aim: Aim) -> None:
        # a service that lacks a role still needs its standby
        if self.error and not self._stays_incomplete():
            return
        cause = "".join(["cmha.recover", *(f" is_off={node}" for node in self.known.off)])
        place, used = (self.site, self.pair["pair"]), next(iter(self.known.used), None)
        before = len(self.taken)
        with recording.of_action(self.opts, place, "recover", cause, used) as entry:
            try:
                self._walk(aim)
            except Interrupted:
                raise
            except HostError as error:
                self.error = error
                self.look()
            entry.end(self.error, "; ".join(each.line for each in self.taken[before:]))
        has_fenced = any(each.kind is Kind.FENCE for each in self.taken[before:])
        if used and has_fenced and crm_mon.is_in(self.report["nodes"][used]):
            self._record_return(used)

    def ask_api(self, confirm: bool) -> None:
        """After all repairs. A pair that has nothing to repair, and no new server, gets no good news."""
        if not self._hadoop.is_on:
            return
        self._hadoop.note_times(self.report)
        service, gone = self.report["service"], self.report["silent"]
        is_young = status_service.is_young(self.pair, service, managed_hosts.USUAL_WAIT_SECONDS)
        is_new = is_young or not self._was_served
        if not confirm and any(each.kind in _STOPS for each in self.plan.steps):
            self._warn_of_commands()
        elif self.seen.is_served and (active := service_state.read(service).active):
            if confirm and is_new:
                self._hadoop.follow(active, gone)
            else:
                is_idle = not (is_new or self.taken or self.report["findings"])
                self._hadoop.count(active, gone, only_if_missing=is_idle)

    def _warn_of_commands(self) -> None:
        self._api_warnings += self.warn_of(*self._hadoop.look_before_stop(self.report))

    def outcome(self, confirm: bool) -> Outcome:
        seen, plan = self.seen, self.plan
        steps = self.taken if confirm else plan.steps
        is_open = self._next(lambda each: each.steps) is not None
        uncured = [] if is_open and not confirm else self.report["findings"]
        found = list(dict.fromkeys([*(self.error.findings if self.error else ()), *uncured]))
        left = [each.line for each in plan.notes]
        if uncured:
            left = recover_lines.tell_what_is_left(self, has_failed=bool(self.error))
        was_wrong = [
            line for line in self.was_wrong if not any(each.startswith(line) for each in left)
        ]
        # only now, since a failover may have ended while this run has waited
        faults = history.list_recent_faults(self.opts, self.site, self.pair)
        doubts = self.doubts if confirm else recover_lines.list_doubts(self, steps)
        return {
            "health": self.report["health"],
            "service": self.report["service"],
            "is_served": seen.is_served,
            "is_done": seen.is_served and not is_open and not self.error,
            "nodes": self.report["nodes"],
            **incidents.choose(faults, self.report["nodes"]),
            "happened": was_wrong + self.happened if steps else [],
            "causes": self.happened if steps else [],
            "notes": [*self._api_warnings, *doubts],
            **to_warnings([*self.warnings, *filter(None, doubts.values())]),
            "steps": [each.line for each in steps],
            "results": self.results,
            "left": left,
            **({"paused": paused} if (paused := seen.paused or seen.known.pause) else {}),
            "needs_off": plan.needs_off,
            "error": self.error and str(self.error),
            "findings": found,
            **self._hadoop.summary(),
        }

    def _walk(self, aim: Aim) -> None:
        """Each step is tried once, whatever its outcome, so the walk ends. A proof that fails may show
        the next step."""
        tried: list[Step] = []
        # a standby's return doesn't have to bring a missing role back
        was_incomplete = self._stays_incomplete()
        while self._next(aim, tried):
            while step := self._next(aim, tried):
                tried.append(step)
                self._take(step)
                if step.kind is Kind.WAIT:
                    break
            if all(each.kind is Kind.STOP for each in tried):  # no start has to be awaited
                self.look()
                return
            if was_incomplete:
                self.look()
                if self.plan.state is State.NOT_SERVING:
                    return
            try:
                self._prove()
            except Interrupted:
                raise
            except HostError:
                self.learn(has_waited_in_vain=True)
                self.look()
                if not self._next(aim, tried):
                    raise

    def _take(self, step: Step) -> None:
        if step.kind is Kind.WAIT:  # the proof does that
            self._note_taken([step])
            self.learn(is_server_new=False)
            return
        if step.kind in _STOPS:
            self._warn_of_commands()
        earlier = self.doubts
        self.doubts = {**earlier, **recover_lines.list_doubts(self, [step])}
        try:
            self._note_taken(recover_steps.take(self, step))
        except HostError:
            self.taken.append(step)  # the report shows the error below its step
            self.results.append(recover_lines.tell_failure(step))
            raise
        if step.kind in _STOPS and not step.is_among(self.taken) and self.seen.is_whole:
            line = f"{self.resource} passed a second check, so it wasn't stopped"
            self.doubts = {**earlier, line: None}
        else:
            self.look_at_hosts()

    def _note_taken(self, steps: list[Step]) -> None:
        self.taken += steps
        self.results += [recover_lines.tell_result(self, each) for each in steps]

    def _next(self, aim: Aim, tried: Collection[Step] = ()) -> Step | None:
        plan, past = self.plan, [*self.taken, *tried]
        # a join or a cleanup shows Pacemaker the second service, and it then stops both
        steps = _select_stop(plan) if plan.state is State.TWICE else aim(plan)
        return next((step for step in steps if not step.is_among(past)), None)

    def _stays_incomplete(self) -> bool:
        """The service runs without serving in full, and no step would change that."""
        plan = self.plan
        return plan.state is State.NOT_SERVING and not plan.to_service

    def _prove(self) -> None:
        """Nobody waits for a start that Pacemaker won't make, or that is certain to fail. And a host
        whose minion is silent can prove nothing."""
        seen = self.seen
        is_held_up = seen.maintenance != "off" or any(each.is_unclean for each in seen.nodes)
        is_held_up = is_held_up or seen.service.stopped_by_hand_on is not None
        candidates = [seen.active] if seen.active else seen.members
        lacks_something = all(each.faults for each in candidates) or self.known.is_server_away
        is_hopeless = not seen.is_served and lacks_something
        if is_held_up or is_hopeless or not any(each.is_member for each in candidates):
            self.look()
            return
        members = [each.host for each in seen.members]
        if self.pair["role"] == "agent":
            self.health()  # for the roles that either host has seen
        self.roles = dict.fromkeys(self.roles, self.known_roles)
        line = proof.describe(self, self.report)
        with self.step(line, members), proof.watching(self, self.report) as proven:
            proven.demand(self._wait(proven, members))
        self.report = proven.report

    def _wait(self, proven: proof.Proof, hosts: list[str]) -> str:
        """One wait lasts ``timeouts:started``, and the host may give a start that lives more time."""
        for _ in range(_MOST_WAITS - 1):
            try:
                return proven.wait(hosts)
            except Interrupted:
                raise
            except HostError:
                self.look_at_hosts()
                if not recovery.is_worth_waiting(self.seen):
                    raise
        return proven.wait(hosts)

    def _record_return(self, node: str) -> None:
        """An entry names one node, and that of this run names the fenced one."""
        place, cause = (self.site, self.pair["pair"]), f"cmha.recover use={node}"
        with recording.of_action(self.opts, place, "rejoin", cause, node) as entry:
            entry.note_step(cause)
            entry.end(None)
