"""A pair's service is stopped and started on the host where it runs."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from _cmha.actions import proof
from _cmha.actions.pair import in_maintenance
from _cmha.actions.stepwise import Outcome, Report, Stepwise
from _cmha.checks import next_start, service_state, stop_by_hand
from _cmha.master.client import HostError
from _cmha.pacemaker import crm_simulate
from _cmha.util.findings import ERROR, Finding

# What status finds of a service that a restart may cure
_CURABLE = (
    "service-not-answering",
    "service-dead",
    "service-frozen",
    "service-stopped-by-hand",
    "roles-missing",
    "host-not-heard",
)


def restart(
    opts: dict[str, Any], site: str, pair: dict[str, Any], *, confirm: bool, force: bool = False
) -> Outcome:
    """Have Pacemaker restart the service, and verify it. Returns what ``Stepwise`` does."""
    action = _Restart(opts, site, pair, confirm, force)
    return action.run(action.restart)


def restart_if(
    opts: dict[str, Any], site: str, pair: dict[str, Any], is_due: Callable[[Report], bool]
) -> Outcome:
    """As a confirmed ``restart``, which takes no step unless it ``is_due`` by its own look at the pair."""
    action = _Restart(opts, site, pair, confirm=True)
    return action.run(lambda report: action.restart(report) if is_due(report) else None)


class _Restart(Stepwise):
    action = "restart"

    def restart(self, report: Report) -> str | None:
        self.refuse_if_paused(report)
        if report["maintenance"] != "off":
            text = "the cluster is in maintenance mode, so Pacemaker can't restart the service"
            raise HostError.of(in_maintenance(text, report), lead="refused: ")
        stopped = report["service"].get("stopped_by_hand")
        active = stopped["node"] if stopped else self.active_node(report)
        host = self.host_of[active]
        lead = "refused, nothing was restarted: "
        # it runs elsewhere too, or the cluster can't act
        is_nowhere = not service_state.of_report(report).listed
        curable = (*_CURABLE, "service-stopped") if is_nowhere else _CURABLE
        faults = [
            each
            for each in report["findings"]
            if each.severity == ERROR and each.code not in curable
        ]
        if faults:
            raise HostError.of(*faults, lead=lead)
        if is_nowhere:
            return self._end_stop(report, host)
        self._refuse_unless_it_starts(report, lead, active)
        others = self._foresee(host, active)
        self.steps += self.overridden
        line = f"restart {self.resource} on {active}"
        costs = [] if self.confirm else [next_start.describe_outage(self.pair, report, active)]
        costs += [f"this also causes {', '.join(others)}"] if others else []
        line += f": {'; '.join(costs)}" if costs else ""
        with self.watching(report) as proven:
            self.take(line, [host], lambda: self._begin(active))
            self.take(
                proof.describe(self, report), self.hosts, lambda: self._verify(proven, active)
            )
        return self.outlook(proven)

    def _end_stop(self, report: Report, host: str) -> str | None:
        """With an ``lsb:`` or ``systemd:`` agent, Pacemaker has the stopped service on no host."""
        line = f"end the stop by hand: Pacemaker starts {self.resource}"
        with self.watching(report) as proven:
            self.take(
                line,
                [host],
                lambda: self.master.need([host], "cmha_restart.end_stop", self.resource),
            )
            self.take(proof.describe(self, report), self.hosts, lambda: self._await(proven, host))
        return self.outlook(proven)

    def _await(self, proven: Any, host: str) -> None:
        proven.demand(self.wait_for_service(proven, host), is_restarted=True)

    def _refuse_unless_it_starts(self, report: Report, lead: str, node: str) -> None:
        try:
            self.refuse_unless_it_works(report, lead, node)
        except HostError as error:
            if "stopped_by_hand" not in report["service"]:
                raise
            other_way = stop_by_hand.advise_move(self.place, report)
            raise error.retold(f"{error}. {other_way}") from None

    def _foresee(self, host: str, active: str) -> list[str]:
        """What else Pacemaker would do. Refuses unless it would restart the service in its place."""
        effects = self.master.need([host], "cmha_restart.effects", self.resource)[host]
        own = [crm_simulate.described(each) for each in effects if each["what"] == self.resource]
        if own != [f"Restart {self.resource} ({active})"]:
            finding = Finding(
                "restart-blocked",
                ERROR,
                f"Pacemaker would not restart {self.resource} on {active}. It would do this instead: "
                f"{', '.join(own) or 'nothing'}",
                "see salt-run cmha.status",
                host,
            )
            raise HostError.of(finding, lead="refused: ")
        return [crm_simulate.described(each) for each in effects if each["what"] != self.resource]

    def _begin(self, active: str) -> None:
        host, seconds = self.host_of[active], self.pair["timeouts"]["started"]
        with self.showing_what_is_awaited(host, leaving=active):
            self.master.need([host], "cmha_restart.restart", self.resource, seconds)

    def _verify(self, proven: Any, active: str) -> None:
        host = self.host_of[active]
        node = self.wait_for_service(proven, host, leaving=active)
        if node == active:
            proven.demand(node, is_restarted=True)
            return
        text = f"{self.resource} didn't start again on {active}, and now runs on {node}"
        faults = [
            Finding(
                "restart-failed", ERROR, text, "salt-run cmha.status shows what has failed", host
            )
        ]
        try:
            proven.demand(node)
        except HostError as error:
            faults += error.findings
        raise HostError.of(*faults)
