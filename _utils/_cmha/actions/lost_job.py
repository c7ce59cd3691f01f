"""A job has ended without its result: its host has died or rebooted, or salt-master or the minion has
restarted. Pacemaker goes on meanwhile, and whichever host answers can tell what has come of it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

from _cmha.actions.pair import Pair
from _cmha.checks import gate, recovery, service_state, situation
from _cmha.checks.recovery import State
from _cmha.master.client import HostError, Interrupted, is_silent
from _cmha.util import commands, polling
from _cmha.util.findings import ERROR, Finding, join

Report = dict[str, Any]
Result = TypeVar("Result")

_NO_ANSWER = ("host-silent", "master-down")
# A job fails so on a host that is going down, or has just booted
_OF_A_JOB = ("host-error", "state-failed")
_GONE = ("silent", "stopped", "offline", "shutting down")
_LOOK_SECONDS = 2


class Loss(NamedTuple):
    """``report`` is how the pair is once Pacemaker has done what it can."""

    report: Report
    causes: list[Finding]

    def to_error(self, done: str) -> HostError:
        """``done`` says how far the command has come."""
        service = self.report["service"]
        where = service_state.describe(service["resource"], service_state.read(service))
        return HostError(f"{done}. {where}. {join(self.causes)}", findings=self.causes)


class Lookout:
    """Of one command. ``before`` is its look at the pair: of the ``hosts`` that get its jobs, only one
    that was in its cluster can be lost."""

    def __init__(self, action: Pair, before: Report, hosts: list[str]) -> None:
        self._action, self._silence = action, polling.Streak()
        self._hosts = [host for host in hosts if before["nodes"][action.name_of[host]] not in _GONE]

    def outlast(self, job: Callable[[], Result]) -> Result:
        """A job that can be repeated is repeated after a restart of Salt."""
        try:
            return job()
        except HostError as error:
            if not is_silent(error) or self._list_gone(self._wait()):
                raise
        return job()

    def find_loss(self, error: HostError) -> Loss | None:
        """``None`` if the error has another cause."""
        if isinstance(error, Interrupted):
            return None
        action = self._action
        own = [each for each in error.findings if each.host in (None, *self._hosts)]
        codes = {each.code for each in own}
        is_unanswered = bool(own) and (is_silent(error) or not codes.isdisjoint(_NO_ANSWER))
        if not is_unanswered:
            if codes.isdisjoint((*_OF_A_JOB, "first-start-failed")):
                return None
            gone = self._list_gone(action.health())
            if not any(each.host in (None, host) for each in own for host in gone):
                return None
        report = self._wait()
        action.clear_own_move(report)
        causes = [self._tell_of(report, host) for host in self._list_gone(report)]
        others = [each for each in error.findings if each.code not in (*_NO_ANSWER, *_OF_A_JOB)]
        return Loss(report, [*(causes or [_tell_of_restart(own[0].host)]), *others])

    def _list_gone(self, report: Report) -> list[str]:
        name_of = self._action.name_of
        return [host for host in self._hosts if report["nodes"][name_of[host]] in _GONE]

    def _wait(self) -> Report:
        action = self._action
        timeouts = action.pair["timeouts"]

        def look() -> tuple[Report, str | None]:
            report = action.health()
            # nobody waits for a host that its peer sees down
            silent = [
                host
                for host, why in report["silent"].items()
                if host in self._hosts and why.code != "host-down"
            ]
            if not self._silence.has_lasted(silent, timeouts["online"]) and silent:
                return report, f"{silent[0]} doesn't answer"
            return report, None if silent else self._name_pacemakers_work(report)

        with action.master.printed(f"{action.site} {action.pair['pair']}: find the service"):
            waited = polling.until(
                look,
                timeouts["online"] + timeouts["started"],
                _LOOK_SECONDS,
                is_reached=lambda seen: not seen[1],
                describe=lambda seen: seen[1],
            )
        return waited.seen[0]

    def _name_pacemakers_work(self, report: Report) -> str | None:
        """``None`` also where it waits for a person, who needs the site's lock."""
        action = self._action
        pair = situation.read(action.site, action.pair, report, situation.Known())
        if not pair.members or pair.maintenance != "off":
            return None
        if "moving" in report or "shutting down" in report["nodes"].values():
            return f"Pacemaker is moving {action.resource}"
        if pair.is_whole:
            return None
        if unclean := [each for each in pair.nodes if each.is_unclean]:
            can_fence = unclean[0].fencing is gate.Fencing.WORKS and not pair.lacks_quorum
            return f"waiting for the fencing of {unclean[0].name}" if can_fence else None
        is_on_its_way = recovery.plan(pair).state in (State.STARTING, State.ON_ITS_WAY)
        return f"Pacemaker is starting {action.resource}" if is_on_its_way else None

    def _tell_of(self, report: Report, host: str) -> Finding:
        text = f"{host} has left its cluster, as in a reboot"
        advice = f"to bring it back, see {commands.recover(self._action.site)}"
        return report["silent"].get(host) or Finding("node-stopped", ERROR, text, advice, host)


def _tell_of_restart(host: str | None) -> Finding:
    text = f"{host or 'a host'} didn't answer for a while, as in a restart of salt-master or salt-minion"
    return Finding("host-silent", ERROR, text, "see salt-run cmha.status", host)
