"""Planned work on a pair: Pacemaker keeps its hands off the service from a pause until its resume."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from _cmha.actions import proof
from _cmha.actions.stepwise import Outcome, Stepwise
from _cmha.checks import outlook, standby
from _cmha.checks import pause as pause_checks
from _cmha.cib import holder, pause_mark
from _cmha.master.client import HostError, Interrupted
from _cmha.pacemaker import crm_mon, crm_simulate
from _cmha.reports import known_pause
from _cmha.util import commands
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Pause

Opts = dict[str, Any]
Report = dict[str, Any]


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
    Returns what ``Stepwise`` does."""
    action = _Pause(opts, site, pair, confirm)
    return action.run(lambda report: action.pause(report, by, reason, stop))


def resume(opts: Opts, site: str, pair: dict[str, Any], *, force: bool, confirm: bool) -> Outcome:
    """End a pair's maintenance mode. ``force``: whatever speaks against that."""
    action = _Resume(opts, site, pair, confirm, force)
    return action.run(action.resume)


def _stop(action: Stepwise, hosts: list[str]) -> None:
    pair = action.pair
    action.master.need(hosts, "cmha_pause.stop", action.resource, pair["service"], pair["role"])


class _Pause(Stepwise):
    action = "pause"

    def pause(self, report: Report, by: str, reason: str | None, stop: bool) -> str | None:
        way_back = f"When the work is done: {commands.on_pair('resume', self.place)} confirm=True"
        if report["paused"] and not stop:
            said = pause_checks.describe(report["paused"])
            return f"nothing to do: the pair is already {said}. {way_back}"
        host = self.member(report)
        # each half of a split cluster has its own CIB
        faults = [each for each in report["findings"] if each.code in ("split-brain", "no-dc")]
        if report["maintenance"] == "cmha":
            faults.append(outlook.MAINTENANCE["cmha"])
        if stop:
            service = report["service"]
            where = {*service["nodes"], *service["seen"], *service.get("left", ())}
            faults += [why for each, why in report["silent"].items() if self.name_of[each] in where]
        if faults:
            raise HostError.of(*faults, lead="refused: ")
        hosts = [each for each in self.hosts if each not in report["silent"]]
        line = f"enter maintenance mode: Pacemaker leaves {self.resource} as it is, and nothing fails over"
        if report["maintenance"] == "somebody":
            line = "turn the maintenance mode that somebody has set by hand into a pause"
        if stop:
            running = [self.host_of[node] for node in report["service"]["seen"]]
            self.steps += self.warn(standby.warn_of_last_start(report, running))
            # at the resume, Pacemaker starts it on a host of its choice
            self.steps += self.warn_of_next_start(report, *self.host_of) if running else []
        if not report["paused"]:
            self.take(line, self.hosts, lambda: self._begin(report, hosts, host, by, reason))
        if stop:
            if self.confirm and self.managed.before is not None:
                # the Management Service may be paused too, and is resumed after the server
                known_pause.save_hosts(*self.memory, self.managed.before - self.managed.mgmt_hosts)
            roles = ", with its roles" if self.pair["role"] == "agent" else ""
            try:
                self.take(f"stop {self.resource}{roles}", hosts, lambda: _stop(self, hosts))
            except HostError as error:
                raise error.retold(f"the pair is paused, but {error}") from None
        stopped = f", and {self.resource} is stopped" if stop else ""
        return f"the pair is paused{stopped}. {way_back}" if self.confirm else None

    def _begin(
        self, report: Report, hosts: list[str], host: str, by: str, reason: str | None
    ) -> None:
        # older modules would take the mark for a stranger's property, and purge it
        self.master.sync(hosts)
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        # also a service that runs nowhere gets a holder, so that a person can start it
        nodes = report["service"]["nodes"] or report["service"]["seen"] or [self.name_of[host]]
        mark = holder.put(pause_mark.encode(by, since, reason), nodes[0])
        self.master.need([host], "cmha_pause.begin", mark=mark)
        known_pause.save(*self.memory, {"by": by, "since": since, "reason": reason})


class _Resume(Stepwise):
    action = "resume"

    def resume(self, report: Report) -> str | None:
        # the cluster of a silent host may run, and be paused
        is_stopped = not self.members(report) and (self.force or not report["silent"])
        if is_stopped and (remembered := known_pause.load(*self.memory)):
            return self._forget(remembered)
        host = self.member(report)
        if report["maintenance"] == "off":
            if self.confirm and self.master.need([host], "cmha_pause.end")[host]:
                self.steps.append("remove the mark of a pause that somebody has ended by hand")
            return "nothing to do: the pair isn't paused"
        service, effects = report["service"], self._foresee(host)
        obstacles = self._obstacles(report, host, effects)
        self.refuse_unless_forced(obstacles, "refused, the pair stays in maintenance mode: ")
        self.steps += self.overridden
        self.managed.before = known_pause.load_hosts(*self.memory)
        if obstacles or not all(crm_mon.is_in(report["nodes"][node]) for node in service["seen"]):
            self.steps += self.warn(self.managed.look_before_stop(report))
        with self.watching(report) as proven:
            self._release(report)
            self._prepare(report, host)
            follows = self._what_follows(service["seen"], effects, obstacles)
            line = f"end {_name_mode(report)}: {follows}"
            self.take(line, [host], lambda: self._end(host))
            # it may wait for a person who says that the host is off, and who needs the site's lock
            if any(report["nodes"].get(node) == "silent" for node in service["nodes"]):
                return (
                    "salt-run cmha.status shows whether the service has started" if proven else None
                )
            self.take(proof.describe(self, report), self.hosts, lambda: self._verify(proven, host))
        return self.outlook(proven)

    def _end(self, host: str) -> None:
        self.master.need([host], "cmha_pause.end")
        known_pause.forget(*self.memory)

    def _forget(self, remembered: Pause) -> str | None:
        """No cluster runs. A host that was out when the pause began knows nothing of it."""
        line = f"end the pause of {remembered['by'] or 'somebody'}, which this master remembers"
        self.take(line, [], lambda: known_pause.forget(*self.memory))
        return f"no cluster runs; see {commands.recover(self.site)}" if self.confirm else None

    def _release(self, report: Report) -> None:
        """A host outside the cluster keeps the pause in its saved CIB, and may be its holder."""
        outside = [host for host in self.hosts if report["nodes"][self.name_of[host]] == "stopped"]
        if self.confirm and outside:
            self.master.ask(outside, "cmha_pause.release")

    def _prepare(self, report: Report, host: str) -> None:
        """Pacemaker has to know where the service is. What it can't see, it would start a second time."""
        service = report["service"]
        for node in (*service["seen"], *service.get("left", ())):
            stop, there = partial(_stop, self, [self.host_of[node]]), [self.host_of[node]]
            if not crm_mon.is_in(report["nodes"][node]):
                self.take(f"stop {self.resource} on {node}, outside the cluster", there, stop)
            elif node not in service["seen"]:
                line = f"stop what is left of {self.resource} on {node}"
                self.take(line, there, lambda stop=stop: self._attempt(stop))  # type: ignore[misc]
        if not service["seen"] or service["seen"] != service["nodes"]:
            # else its first monitor would fail, which counts against the host
            line = f"tell Pacemaker {'where' if service['seen'] else 'that'} {self.resource} "
            line += "runs" if service["seen"] else "is stopped"
            self.take(line, [host], lambda: self._probe(report, host))

    def _probe(self, report: Report, host: str) -> None:
        if self._attempt(partial(self.master.need, [host], "cmha_pause.probe", self.resource)):
            return
        for node in report["service"]["seen"]:
            if node not in report["service"]["nodes"] and crm_mon.is_in(report["nodes"][node]):
                _stop(self, [self.host_of[node]])
                self.steps.append(f"stop {self.resource} on {node}, where Pacemaker doesn't see it")

    def _attempt(self, step: Callable[[], Any]) -> Any:
        """Nothing that fails keeps ``force`` from ending the pause."""
        try:
            return step()
        except HostError as error:
            if isinstance(error, Interrupted):
                raise
            self.refuse_unless_forced(error.findings, "the pair stays in maintenance mode: ")
            self.steps += self.overridden[-len(error.findings) :]
        return None

    def _foresee(self, host: str) -> list[dict[str, str]]:
        absent = {"properties": list(pause_mark.PROPERTIES)}
        plan = self._attempt(lambda: self.master.need([host], "crm.plan", {}, absent)[host])
        return list(plan["effects"]) if plan else []

    def _obstacles(self, report: Report, host: str, effects: list[dict[str, str]]) -> list[Finding]:
        found = [outlook.MAINTENANCE["cmha"]] if report["maintenance"] == "cmha" else []
        found += pause_checks.find_obstacles_to_resume(self.place, report)
        # a scheduler that fails names no effects either
        if host in report["unsure"] and report["service"]["seen"]:
            text = f"nobody can tell whether {self.resource} would keep running: {report['unsure'][host]}"
            found.append(Finding("forecast-failed", ERROR, text, host=host))
        ends = [each for each in crm_simulate.disruptive(effects) if each["what"] == self.resource]
        if ends and report["service"]["seen"]:
            why = f" {ends[0]['why']}" if ends[0].get("why") else ""
            found.append(
                Finding(
                    "resume-would-interrupt",
                    ERROR,
                    f"Pacemaker would then {crm_simulate.described(ends[0])}{why}",
                    "undo the change of the CIB that causes it (see crm configure show)",
                    subject=self.resource,
                )
            )
        return found

    def _what_follows(
        self, seen: list[str], effects: list[dict[str, str]], obstacles: list[Finding]
    ) -> str:
        if obstacles:
            own = f"Pacemaker manages {self.resource} again"
        else:
            own = (
                f"{self.resource} stays on {seen[0]}"
                if seen
                else f"Pacemaker starts {self.resource}"
            )
        others = [crm_simulate.described(each) for each in effects if each["what"] != self.resource]
        return f"{own}. Also: {', '.join(others)}" if others else own

    def _verify(self, proven: Any, host: str) -> None:
        before = proven.report["service"]["seen"]
        try:
            node = self.wait_for_service(proven, host)
            # in an upgrade, a person starts the server that the pause has stopped
            is_restarted = not before or self.managed.before is not None
            # Pacemaker starts a stopped service on either host
            proven.demand(node, is_restarted=is_restarted, way_back=proven.move_back)
        except HostError as error:
            raise error.retold(f"the pause has ended, but {error}") from None
        if before and [node] != before and not self.force:
            text = f"the pause has ended, and {self.resource} has moved from {before[0]} to {node}"
            raise HostError.of(
                Finding("service-misplaced", ERROR, text, "see salt-run cmha.status")
            )


def _name_mode(report: Report) -> str:
    if report["paused"]:
        return f"the pause of {report['paused']['by'] or 'somebody'}"
    if report["maintenance"] == "cmha":
        return "the orchestration's maintenance mode"
    return "the maintenance mode that somebody has set by hand"
