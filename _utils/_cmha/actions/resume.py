"""The end of a pause: what the work has left to do, the checks, and Pacemaker's taking over."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from _cmha.actions import proof, rejoin
from _cmha.actions.first_start import FirstStart
from _cmha.actions.paused_pair import find_change, stop_service
from _cmha.actions.stepwise import Outcome, Report, Stepwise
from _cmha.checks import outlook, package_change
from _cmha.checks import pause as pause_checks
from _cmha.cib import pause_mark
from _cmha.master.client import HostError, Interrupted
from _cmha.pacemaker import crm_mon, crm_simulate
from _cmha.reports import known_pause
from _cmha.util import commands
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Pause

_REFUSED = "refused, the pair stays in maintenance mode: "


class Resume(Stepwise):
    action = "resume"
    with_site = is_server_due = False

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        # Further keys of the outcome
        self.more: Outcome = {}
        # In a dry run, the nodes that would have rejoined by now
        self._rejoining: list[str] = []

    def resume(self, report: Report) -> str | None:
        # the cluster of a silent host may run, and be paused
        is_stopped = not self.members(report) and (self.force or not report["silent"])
        if is_stopped and self.with_site:
            text = "the cluster runs on no host"
            advice = f"start it with {commands.recover(self.site)} (a pause stays in effect), then resume"
            raise HostError.of(Finding("cluster-stopped", ERROR, text, advice), lead="refused: ")
        if is_stopped and (remembered := known_pause.load(*self.memory)):
            return self._forget(remembered)
        host = self.member(report)
        if report["maintenance"] == "off":
            self._note_outsiders(report)
            return self._finish(report, host)
        # an orchestration's maintenance mode ends only by force, and is no time for an upgrade
        change = find_change(self, report, host) if report["maintenance"] != "cmha" else None
        if change and change.why_apply:
            report = self._apply_state(report, change)
        is_upgraded = bool(change and change.is_new_version)
        new_server = change if is_upgraded and self.pair["role"] == "server" else None
        report = self._rejoin_rebooted_host(report, host, new_server)
        self._note_outsiders(report)
        if new_server:
            starter = self._start_first(report, host, new_server)
            if starter and not self.confirm:
                line = f"end {_name_mode(report)}: {self.resource} stays on {starter}"
                self.steps += [line, proof.describe(self, report)]
                return None
            report = self.health() if self.confirm else report
        return self._end_pause(report, host, is_upgraded)

    def _finish(self, report: Report, host: str) -> str | None:
        """Of a pair that isn't paused."""
        if self.confirm and self.master.need([host], "cmha_pause.end")[host]:
            self.steps.append("remove the leftover marker of a pause that was ended manually")
        codes = {each.code for each in report["findings"]}
        is_starting = "service-in-transition" in codes or report["service"].get("is_starting")
        if not (self.with_site and is_starting):
            if self.with_site and report["health"] == "bad":  # as after a resume that has failed
                self.more["is_bad"] = True
            return "nothing to do: the pair isn't paused"
        # as after a resume that was interrupted; the next pair needs this one
        with self.watching(report) as proven:
            line = f"wait until Pacemaker has started {self.resource}"
            self.take(line, self.hosts, lambda: self.wait_for_service(proven, host))  # type: ignore[arg-type]
        return f"{self.resource} is running" if self.confirm else None

    def _apply_state(self, report: Report, change: package_change.Change) -> Report:
        """Returns how the pair is afterwards."""
        # the other checks follow the state, which may be what they need
        obstacles = pause_checks.find_obstacles_to_resume(self.place, report)
        self._refuse([each for each in obstacles if each.code == "cloudera-version-mismatch"])
        hosts = [each for each in self.hosts if each not in report["silent"]]

        def apply() -> None:
            self.master.sync(hosts)
            self.apply(hosts, "cmha")

        line = f"apply the state cmha on {' and '.join(hosts)}: {change.why_apply}"
        try:
            self._attempt(lambda: self.take(line, hosts, apply))
        except HostError as error:
            if change.is_new_version and not isinstance(error, Interrupted):
                self._advise_way_back(change)
            raise
        return self.health() if self.confirm else report

    def _rejoin_rebooted_host(
        self, report: Report, host: str, new_server: package_change.Change | None
    ) -> Report:
        """If the end of the pause needs that host. Returns how the pair is afterwards."""
        node = self.peer_of(self.name_of[host])
        if not report["paused"] or report["nodes"][node] != "stopped":
            return report
        if new_server and new_server.holder == node and not report["service"]["seen"]:
            reason = "the first start is due there"
        elif self._would_fence(host, node):
            reason = "would otherwise be fenced"
        else:
            return report
        line = f"bring {node} back into its cluster: it left during the pause, and {reason}"
        if not self.confirm:
            self.steps.append(line)
            self._rejoining.append(node)
            return {**report, "nodes": {**report["nodes"], node: "online"}}
        done = rejoin.rejoin(self.memory[0], self.site, self.pair, self.host_of[node], confirm=True)
        if any(each.code == Interrupted.code for each in done.get("findings", ())):
            raise Interrupted(done["error"])
        if done["error"]:  # no reason to keep the service down
            self.steps += self.warn([f"warning: {node} can't rejoin its cluster: {done['error']}"])
        else:
            self.steps.append(line)
        return dict(self.health())

    def _would_fence(self, host: str, node: str) -> bool:
        """A node that leaves in maintenance mode stops none of its resources, not even a fence device. So
        Pacemaker would reset that host when the pause ends."""
        effects = self._foresee(host)
        return any((each["action"], each["what"]) == ("Fence", node) for each in effects)

    def _note_outsiders(self, report: Report) -> None:
        if outside := [each for each in self.hosts if each not in self.members(report)]:
            self.more["outside"] = outside

    def _start_first(self, report: Report, host: str, change: package_change.Change) -> str | None:
        """Returns the node of the first start; ``None`` where ``force`` has to do without one."""
        service = report["service"]
        node = service["seen"][0] if service["seen"] else change.holder
        if len(service["seen"]) > 1 or not crm_mon.is_in(report["nodes"][node]):
            self._refuse(self._obstacles(report, host, []))
            self._refuse([] if service["seen"] else [self._find_holder_outside(node)])
            return None
        starter, holder = self.host_of[node], self.host_of[change.holder]
        self._refuse(self._obstacles(report, host, [], starter, holder))
        if service["answers"].get(node) and package_change.has_changed_since_start(
            self.pair, report, node
        ):
            line = (
                f"warning: {self.resource} on {node} has not been restarted since its packages changed, so "
                f"its next start upgrades the database. To upgrade it now, run "
                f"{pause_checks.stop_of_site(self.site)}, and resume again"
            )
            self.steps += self.warn([line])
        if self.confirm:
            self._attempt(partial(self.master.need, [host], "cmha_pause.note_change", node))
        if not service["seen"] and set(service["nodes"]) - {node}:  # the start guard would refuse
            self._tell_pacemaker(host, f"that {self.resource} is stopped")
        self._start_and_wait(report, node, change)
        self._tell_pacemaker(host, f"where {self.resource} runs")
        return node

    def _tell_pacemaker(self, host: str, what: str) -> None:
        probe = partial(self.master.need, [host], "cmha_pause.probe", self.resource)
        self._attempt(lambda: self.take(f"tell Pacemaker {what}", [host], probe))

    def _start_and_wait(self, report: Report, node: str, change: package_change.Change) -> None:
        """Not even ``force`` hands a server to Pacemaker that may still be starting."""
        service, there, first = report["service"], [self.host_of[node]], FirstStart(self, node)
        try:
            if not service["seen"]:
                line = f"start {self.resource} on {node}: the pair is still paused"
                self.take(line, there, first.start)
            if not service["answers"].get(node):
                version = f" {change.now}" if change.now else ""
                line = (
                    f"wait for the first start of {self.resource}{version} on {node}: it may upgrade the "
                    "database, which can take a long time"
                )
                self.take(line, there, first.wait)
        except HostError as error:
            if not first.has_failed:
                self.more["next"] = (
                    f"the pair stays paused. To continue waiting: {self._name_command()}"
                )
                raise
            if not self.force:
                self._advise_way_back(change)
                raise
            self._refuse(error.findings)

    def _advise_way_back(self, change: package_change.Change) -> None:
        self.more["next"] = (
            "the pair stays paused. Fix the cause and repeat this command, or roll back:"
        )
        self.more["next_steps"] = pause_checks.list_way_back(self.site, change.before)

    def _name_command(self) -> str:
        if self.with_site:
            return pause_checks.resume_of_site(self.site)
        return f"{commands.on_pair('resume', self.place)} confirm=True"

    def _find_holder_outside(self, node: str) -> Finding:
        text = f"the first start of {self.resource} is due on {node}, which is out of its cluster"
        host = self.host_of[node]
        advice = f"bring the node back with salt-run cmha.rejoin node={host} confirm=True, and resume again"
        return Finding("node-stopped", ERROR, text, advice, host)

    def _refuse(self, obstacles: list[Finding]) -> None:
        """Unless it is forced. An obstacle is told once, though the pair is checked several times."""
        self.refuse_unless_forced(obstacles, _REFUSED)
        self.steps += [line for line in dict.fromkeys(self.overridden) if line not in self.steps]

    def _end_pause(self, report: Report, host: str, is_upgraded: bool) -> str | None:
        service, effects = report["service"], self._foresee(host)
        obstacles = self._obstacles(report, host, effects)
        self._refuse(obstacles)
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
            verify = partial(self._verify, proven, host, is_upgraded)
            self.take(proof.describe(self, report), self.hosts, verify)
        return self.outlook(proven)

    def _end(self, host: str) -> None:
        self.master.need([host], "cmha_pause.end")
        known_pause.forget(*self.memory)

    def _forget(self, remembered: Pause) -> str | None:
        """No cluster runs. A host that was out when the pause began knows nothing of it."""
        line = (
            f"end the pause of {remembered['by'] or 'somebody'}, which is recorded on this master"
        )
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
            stop, there = partial(stop_service, self, [self.host_of[node]]), [self.host_of[node]]
            if not crm_mon.is_in(report["nodes"][node]):
                self.take(f"stop {self.resource} on {node}, outside the cluster", there, stop)
            elif node not in service["seen"]:
                line = f"stop any remaining processes of {self.resource} on {node}"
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
                stop_service(self, [self.host_of[node]])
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
        effects = plan["effects"] if plan else []
        return [each for each in effects if not {each["what"], each["where"]} & {*self._rejoining}]

    def _obstacles(
        self, report: Report, host: str, effects: list[dict[str, str]], *first_start: str
    ) -> list[Finding]:
        """``first_start``: the starter and the holder, see ``find_obstacles_to_resume``."""
        found = [outlook.MAINTENANCE["cmha"]] if report["maintenance"] == "cmha" else []
        found += pause_checks.find_obstacles_to_resume(self.place, report, *first_start)
        if self.is_server_due:
            found = [each for each in found if each.code != "server-down"]
        # a scheduler that fails names no effects either
        if host in report["unsure"] and report["service"]["seen"]:
            text = f"it is unknown whether {self.resource} would keep running: {report['unsure'][host]}"
            found.append(Finding("forecast-failed", ERROR, text, host=host))
        ends = [each for each in crm_simulate.disruptive(effects) if each["what"] == self.resource]
        if ends and report["service"]["seen"]:
            why = f" {ends[0]['why']}" if ends[0].get("why") else ""
            found.append(
                Finding(
                    "resume-would-interrupt",
                    ERROR,
                    f"Pacemaker would then {crm_simulate.described(ends[0])}{why}",
                    "undo the CIB change that causes this action (see crm configure show)",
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

    def _verify(self, proven: Any, host: str, is_upgraded: bool) -> None:
        before = proven.report["service"]["seen"]
        try:
            node = self.wait_for_service(proven, host)
            # a person or a package may have started the service that the pause has stopped
            is_restarted = is_upgraded or not before or self.managed.before is not None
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
