"""Planned work on a pair: Pacemaker keeps its hands off the service from a pause until its resume."""

from __future__ import annotations

import time
from collections.abc import Sequence
from typing import Any

from _cmha.actions import recording
from _cmha.actions.paused_pair import PlannedWork, find_change, list_last_nodes, stop_service
from _cmha.actions.resume import Resume
from _cmha.actions.stepwise import Outcome
from _cmha.checks import outlook, package_change, service_state, standby, work_in_pause
from _cmha.checks import pause as pause_checks
from _cmha.checks.service_state import Phase, ServiceState
from _cmha.cib import holder, pause_mark
from _cmha.master.client import HostError
from _cmha.reports import known_pause
from _cmha.util import commands
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import Pause

Opts = dict[str, Any]
Report = dict[str, Any]
Answers = dict[Any, Any]  # see ``Pair.answers``


def pause(
    opts: Opts,
    site: str,
    pair: dict[str, Any],
    *,
    by: str,
    reason: str | None,
    confirm: bool,
    stop: bool = False,
) -> Outcome:
    """Put a pair's cluster in maintenance mode, and note who did and why. ``stop``: then stop the service.
    Returns what ``PlannedWork`` does, and perhaps ``unaware``, see ``pause_checks.list_unaware``."""
    action = _Pause(opts, site, pair, confirm)
    outcome = action.run(lambda report: action.pause(report, by, reason, stop))
    if action.unaware:
        outcome["unaware"] = action.unaware
    return {**outcome, "paused": action.earlier_pause} if action.earlier_pause else outcome


def check(opts: Opts, site: str, pair: dict[str, Any], *, stop: bool) -> Outcome:
    """Only the refusals of ``pause``."""
    action = _Pause(opts, site, pair, False)
    return action.run(lambda report: action.refuse_if_unsafe(report, stop))


def check_resume(
    opts: Opts, site: str, pair: dict[str, Any], *, force: bool, answers: Answers
) -> Outcome:
    """Only those refusals of ``resume`` that are known before the site's server is back. What the hosts have
    said, the server's too, is added to ``answers``."""
    action = Resume(opts, site, pair, False, force)
    action.with_site = action.is_server_due = True
    outcome = action.run(action.check)
    answers.update(action.answers)
    return {**outcome, **action.more}


def resume(
    opts: Opts,
    site: str,
    pair: dict[str, Any],
    *,
    force: bool,
    confirm: bool,
    with_site: bool = False,
    is_server_due: bool = False,
    answers: Answers | None = None,
) -> Outcome:
    """
    End a pair's maintenance mode. ``force``: whatever speaks against that.

    ``with_site``: the site's other pairs are resumed too. ``is_server_due``: in a dry run, the site's server
    would have been resumed by now. ``answers``: those that ``check_resume`` has just got.

    Beside what ``PlannedWork`` returns: perhaps ``outside``, the hosts that are out of their cluster, and
    ``left``, those of them that a person has taken out, and ``silent``, those that don't answer;
    ``needs_off``, the hosts that a person may have to declare off; and after a first start that has failed,
    ``next_steps``, the way back.
    """
    action = Resume(opts, site, pair, confirm, force)
    action.with_site, action.is_server_due = with_site, is_server_due
    action.given_answers = answers or {}
    return {**action.run(action.resume), **action.more}


class _Pause(PlannedWork):
    action = "pause"
    earlier_pause: Pause | None = None
    unaware: Sequence[str] = ()

    def pause(self, report: Report, by: str, reason: str | None, stop: bool) -> str | None:
        way_back = f"When the work is done: {commands.on_pair('resume', self.place)} confirm=True"
        self.unaware = pause_checks.list_unaware(self.pair, report)
        of_network = pause_checks.advise_on_network(self.site, [self.pair], self.unaware)
        then = f"{of_network}. {way_back}" if of_network else way_back
        if report["paused"] and not stop:
            self.earlier_pause = report["paused"]
            self._require_saved(report)
            said = pause_checks.describe(report["paused"])
            return f"nothing to do: the pair has already been {said}. {then}"
        self.refuse_if_unsafe(report, stop)
        host = self.member(report)
        hosts = [each for each in self.hosts if each not in report["silent"]]
        line = f"enter maintenance mode: Pacemaker stops managing {self.resource}, and nothing fails over"
        if report["maintenance"] == "somebody":
            line = "convert the maintenance mode that was set by hand into a pause"
        if stop:
            running = [self.host_of[node] for node in service_state.of_report(report).seen]
            self.steps += self.warn_of(*standby.warn_of_last_start(report, running))
            # at the resume, the other host gets it if the start fails
            self.steps += self.warn_of_next_start(report, *self.host_of) if running else []
        if not report["paused"]:
            past = (
                f"paused the pair: Pacemaker doesn't manage {self.resource}, and nothing fails over"
            )
            self.do(line, past, self.hosts, lambda: self._begin(report, host, by, reason, stop))
        else:
            self._note_change(report, host)
            if self.confirm:  # also if the job of an interrupted resume has ended the pause since
                self._begin(report, host, by, reason, stop)
        self._require_saved(report)
        if stop:
            if self.confirm and self.managed.before is not None:
                # the Management Service may be paused too, and is resumed after the server
                known_pause.save_hosts(*self.memory, self.managed.before - self.managed.mgmt_hosts)
            roles = ", with its roles" if self.pair["role"] == "agent" else ""
            line, past = f"stop {self.resource}{roles}", f"stopped {self.resource}{roles}"
            try:
                self.do(line, past, hosts, lambda: self._stop(hosts))
            except HostError as error:
                raise error.retold(f"the pair is paused, but {error}") from None
            node = next(iter(list_last_nodes(report)), self.name_of[host])
            recording.note_stop(node)
            self.state = ServiceState(Phase.STOPPED_IN_PAUSE, (node,))
        stopped = f", and {self.resource} is stopped" if stop else ""
        return f"the pair is paused{stopped}. {then}" if self.confirm else None

    def refuse_if_unsafe(self, report: Report, stop: bool) -> None:
        self.member(report)
        # each half of a split cluster has its own CIB
        faults = [each for each in report["findings"] if each.code in ("split-brain", "no-dc")]
        if report["maintenance"] == "cmha":
            faults.append(outlook.MAINTENANCE["cmha"])
        if stop:
            state = service_state.of_report(report)
            where = {*state.listed, *state.occupied}
            faults += [why for each, why in report["silent"].items() if self.name_of[each] in where]
            faults += pause_checks.find_upgrade_under_way(self.place, report)
        if faults:
            raise HostError.of(*faults, lead="refused: ")

    def _note_change(self, report: Report, host: str) -> None:
        """A repeated pause may begin a rollback, after which the versions are those of the mark again."""
        if self.confirm and find_change(self, report, host).is_new_version:
            self.master.need([host], "cmha_pause.note_change")

    def _begin(self, report: Report, host: str, by: str, reason: str | None, stop: bool) -> None:
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        # also a service that runs nowhere gets a holder, so that a person can start it
        nodes = list_last_nodes(report) or [self.name_of[host]]
        versions = package_change.list_versions(report)
        mark = pause_mark.encode(by, since, reason, versions, work_in_pause.list_earlier(report))
        if stop:
            mark = pause_mark.with_stop(mark, str(time.time_ns()))
        self.master.need([host], "cmha_pause.begin", mark=holder.put(mark, nodes[0]))
        known_pause.save(
            *self.memory, report["paused"] or {"by": by, "since": since, "reason": reason}
        )

    def _require_saved(self, report: Report) -> None:
        """One disk with the pause is enough for ``recover``, which starts no other host alone."""
        if not self.confirm:
            return
        answers = self.master.ask(self.members(report), "cmha_pause.is_saved")
        unsaved = [host for host, answer in answers.items() if answer is False]
        if not unsaved:
            return
        text = f"Pacemaker can't save the pause on {' and '.join(unsaved)}, perhaps because the disk is full"
        advice = "free up space in /var/lib/pacemaker, and repeat this command"
        if len(unsaved) < len(answers):
            self.steps += self.warn_of(Finding("cib-not-saved", WARNING, text, advice, unsaved[0]))
            return
        finding = Finding("cib-not-saved", ERROR, f"{text}, so a crash would end the pause", advice)
        raise HostError.of(finding, lead="the pair is paused, but ")

    def _stop(self, hosts: list[str]) -> None:
        """A start that was under way may have come after the stop on its host."""
        stop_service(self, hosts)
        report = self.health()
        state = service_state.of_report(report)
        nodes = set(state.occupied)
        nodes.update(state.nodes if state.phase is Phase.STARTING else ())
        if nodes:
            text = f"{self.resource} has started again on {' and '.join(sorted(nodes))}"
            raise HostError.of(Finding("service-misplaced", ERROR, text, "repeat this command"))
