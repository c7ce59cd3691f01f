"""The end of a pause: what the work has left to do, the checks, and Pacemaker's taking over."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from _cmha.actions import advice, proof, rejoin, restart
from _cmha.actions.first_start import FirstStart
from _cmha.actions.paused_pair import PlannedWork, find_change, stop_service
from _cmha.actions.stepwise import Outcome, Report
from _cmha.checks import (
    next_start,
    outlook,
    package_change,
    resume_host,
    service_state,
    work_in_pause,
)
from _cmha.checks import pause as pause_checks
from _cmha.checks.resume_host import Choice
from _cmha.checks.service_state import Phase
from _cmha.cib import pause_mark
from _cmha.master.client import HostError, Interrupted
from _cmha.pacemaker import crm_mon, crm_simulate
from _cmha.reports import history, known_pause, server_version
from _cmha.util import commands
from _cmha.util.findings import ERROR, WARNING, Concern, Finding
from _cmha.util.host_facts import Pause

_REFUSED = "refused, the pair stays in maintenance mode: "
# What the hosts of the Management Service say of a server that is stopped, or still starting
_WHILE_SERVER_IS_DOWN = ("server-down", "server-unreachable", "server-refuses")


class Resume(PlannedWork):
    action = "resume"
    with_site = is_server_due = False

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        # Further keys of the outcome
        self.more: Outcome = {}
        # In a dry run, the nodes that would have rejoined by now
        self._rejoining: list[str] = []
        # The step that ends the pause, and its past tense
        self._ending = self._ended = ""
        # What the mark of the pause says, where it is a person's
        self._change: package_change.Change | None = None
        self._has_started = False

    def resume(self, report: Report) -> str | None:
        if self._is_cluster_stopped(report) and (remembered := known_pause.load(*self.memory)):
            return self._forget(remembered)
        host = self.member(report)
        then = (
            self._finish(report, host)
            if report["maintenance"] == "off"
            else self._resume(report, host)
        )
        if not then or self.with_site or not self.state:
            return then
        left = "; ".join(self._list_what_is_left())  # a period would be copied with a command
        return f"{then}. {left}" if left else then

    def check(self, report: Report) -> None:
        """Of a pair whose turn comes later. It asks the hosts nothing more, since the server waits for it."""
        self._is_cluster_stopped(report)
        host = self.member(report)
        if report["maintenance"] != "off":
            self._refuse_what_no_step_cures(report)
            if self._needs_vote(report, peer := self.peer_of(self.name_of[host])):
                report = _foresee_return(report, peer)
            holders = [*service_state.of_report(report).nodes, self.name_of[host]]
            choice = self._choose_host(report, holders[0])
            self._refuse(self._obstacles(report, host, [], choice=choice))

    def member(self, report: Report) -> str:
        """If the only host that answers has the pause in a cluster that is stopped, the refusal says what
        to do about the silent one."""
        silent = [host for host, why in report["silent"].items() if why.code == "host-silent"]
        saved = [each.get("saved") or {} for each in report["hosts"].values()]
        if silent and any(each.get("is_paused") for each in saved):
            self.more.update(needs_off=silent, next=advise_on_dead_hosts(self.site, silent))
        return super().member(report)

    def tell_how_far(self, report: Report) -> str:
        is_seen = bool(self.members(report))
        if (
            self._ending
            and self._ending not in self.steps
            and is_seen
            and report["maintenance"] == "off"
        ):
            self.note_done(self._ending, self._ended)  # only the answer was lost
            known_pause.forget(*self.memory)
        if self._ending in self.steps:
            return "the pause has ended, but cmha couldn't verify the service"
        if "next_steps" not in self.more:  # the way back of an upgrade stays
            self.more["next"] = f"To continue: {self._name_command()}"
        if report["maintenance"] != "off":
            return "the pair stays paused"
        return super().tell_how_far(report)

    def _is_cluster_stopped(self, report: Report) -> bool:
        """A resume of the site is refused then."""
        # the cluster of a silent host may run, and be paused
        is_stopped = not self.members(report) and (self.force or not report["silent"])
        if is_stopped and self.with_site:
            text = "the cluster runs on no host"
            command = f"{commands.recover(self.site)} confirm=True"
            then = f"start it with {command} (a pause stays in effect), then resume"
            raise HostError.of(Finding("cluster-stopped", ERROR, text, then), lead="refused: ")
        return bool(is_stopped)

    def _resume(self, report: Report, host: str) -> str | None:
        self._refuse_what_no_step_cures(report)
        # an orchestration's maintenance mode ends only by force, and is no time for an upgrade
        change = find_change(self, report, host) if report["maintenance"] != "cmha" else None
        self._change = change
        if change and change.why_apply:
            report = self._apply_state(report, change)
        is_upgraded = bool(change and change.is_new_version)
        is_new_server = is_upgraded and self.pair["role"] == "server"
        report = self._rejoin_rebooted_host(report, host, change if is_new_server else None)
        self._note_outsiders(report)
        choice = self._choose_first_start(report, change, is_new_server) if change else None
        if change and choice and self._start_first(report, host, change, choice):
            if not self.confirm:
                then = self._what_follows([choice.node], self._foresee(host), [], is_due=True)
                self.steps += [f"end {_name_mode(report)}: {then}", proof.describe(self, report)]
                return None
            report = self.health()
            host = host if host in self.members(report) else self.member(report)
        return self._end_pause(report, host, is_upgraded, choice)

    def _choose_first_start(
        self, report: Report, change: package_change.Change, is_new_server: bool
    ) -> Choice | None:
        """``None`` where a service runs that needs no watching. An upgrade begins on the holder, which a
        package may have started already."""
        service = service_state.of_report(report)
        if service.seen:
            has_failed = service.phase is Phase.FIRST_START_FAILED
            is_first = (
                is_new_server or has_failed or (change.stop and self.pair["role"] == "server")
            )
            return Choice(service.seen[0]) if is_first else None
        if is_new_server and not _is_off(report, change.holder):
            return Choice(change.holder)
        if is_new_server:
            return Choice(self.peer_of(change.holder), f"{change.holder} is down")
        return self._choose_host(report, change.holder)

    def _finish(self, report: Report, host: str) -> str | None:
        """Of a pair that isn't paused."""
        self._note_outsiders(report)
        if self.confirm and self.master.need([host], "cmha_pause.end")[host]:
            marker = "the leftover marker of a pause that was ended manually"
            self.note_done(f"remove {marker}", f"removed {marker}")
        if "stopped_by_hand" in report["service"]:
            return self._end_stop_by_hand()
        codes = {each.code for each in report["findings"]}
        is_starting = service_state.of_report(report).phase is Phase.STARTING
        if not (self.with_site and (is_starting or "service-in-transition" in codes)):
            if self.with_site and report["health"] == "bad":  # as after a resume that has failed
                self.more["is_bad"] = True
            if self.steps:
                return "the pair isn't paused" if self.confirm else None
            return "nothing to do: the pair isn't paused"
        # as after a resume that was interrupted; the next pair needs this one
        with self.watching(report) as proven:
            line = f"wait until Pacemaker has started {self.resource}"
            wait = partial(self._wait_for_start, proven, host)
            self.do(line, f"waited for {self.resource} to start", self.hosts, wait)
        return f"{self.resource} is running" if self.confirm else None

    def _end_stop_by_hand(self) -> str | None:
        done = restart.restart(
            self.memory[0], self.site, self.pair, confirm=self.confirm, force=bool(self.force)
        )
        for line in done["steps"]:
            self.note_done(line, line)
        if any(each.code == Interrupted.code for each in done.get("findings", ())):
            raise Interrupted(done["error"])
        if done["error"]:
            raise HostError(done["error"], findings=done["findings"])
        if not self.confirm:
            return None
        self.note_state(self.health())
        return str(done["next"])

    def _wait_for_start(self, proven: Any, host: str) -> None:
        self.wait_for_service(proven, host)
        self.note_state(self.health())

    def _refuse_what_no_step_cures(self, report: Report) -> None:
        """Before the first step. No doubt of cmha's is behind these, so the refusal offers no way around."""
        unchecked = pause_checks.find_unchecked_hosts(self.place, report)
        down = [each for each in unchecked if report["silent"][each.host].code == "host-down"]
        if not report["paused"]:  # only the mark of a pause can keep a person's word
            down = []
        obstacles = pause_checks.find_obstacles_to_resume(self.place, report)
        versions = [each for each in obstacles if each.code == "cloudera-version-mismatch"]
        if self.force or not (down or versions):
            self._refuse(versions)
            return
        if down:
            hosts = [str(each.host) for each in down]
            self.more.update(needs_off=hosts, next=advise_on_dead_hosts(self.site, hosts))
        raise HostError.of(*down, *versions, lead=_REFUSED)

    def _choose_host(self, report: Report, holder: str) -> Choice | None:
        """``None`` while the service runs."""
        return (
            None
            if service_state.of_report(report).seen
            else resume_host.choose(self.pair, report, holder)
        )

    def _list_what_is_left(self) -> list[str]:
        """After a resume of this pair alone."""
        opts, site, name = self.memory
        lines = list_ways_in(site, [self.more])
        if others := [each for each in known_pause.list_paused(opts, site) if each != name]:
            command = pause_checks.resume_of_site(site)
            lines.append(f"{' and '.join(others)} stays paused; to resume it: {command}")
        return lines

    def _apply_state(self, report: Report, change: package_change.Change) -> Report:
        """Most checks follow the state, which may be what they need. Returns how the pair is afterwards."""
        hosts = [each for each in self.hosts if each not in report["silent"]]

        def apply() -> None:
            self.apply(hosts, "cmha")

        what = f"the state cmha on {' and '.join(hosts)}: {change.why_apply}"
        try:
            self._attempt(lambda: self.do(f"apply {what}", f"applied {what}", hosts, apply))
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
        if new_server and new_server.holder == node and not service_state.of_report(report).seen:
            reason = "the first start is due there"
        elif self._would_fence(host, node):
            reason = "would otherwise be fenced"
        elif self._needs_vote(report, node):
            reason = "its vote is needed for quorum"
        else:
            return report
        line = f"bring {node} back into its cluster: it left during the pause, and {reason}"
        if not self.confirm:
            self.steps.append(line)
            self._rejoining.append(node)
            return _foresee_return(report, node)
        done = rejoin.rejoin(self.memory[0], self.site, self.pair, self.host_of[node], confirm=True)
        if any(each.code == Interrupted.code for each in done.get("findings", ())):
            raise Interrupted(done["error"])
        if done["error"]:  # no reason to keep the service down
            text = f"{node} can't rejoin its cluster: {done['error']}"
            self.steps += self.warn_of(
                Finding("node-stopped", WARNING, text, host=self.host_of[node])
            )
        else:
            self.note_done(
                line, f"brought {node} back into its cluster, which it had left during the pause"
            )
        return dict(self.health())

    def _needs_vote(self, report: Report, node: str) -> bool:
        """Whether that node has to rejoin for quorum, and may."""
        is_free = report["nodes"][node] == "stopped" and node not in self._list_taken_out()
        return bool(report["paused"]) and _lacks_quorum(report) and is_free

    def _would_fence(self, host: str, node: str) -> bool:
        """A node that leaves in maintenance mode stops none of its resources, not even a fence device. So
        Pacemaker would reset that host when the pause ends."""
        effects = self._foresee(host)
        return any((each["action"], each["what"]) == ("Fence", node) for each in effects)

    def _list_taken_out(self) -> list[str]:
        opts, site, _ = self.memory
        return list(history.find_left(opts, site, self.pair)) if "cachedir" in opts else []

    def _note_outsiders(self, report: Report) -> None:
        if outside := [each for each in self.hosts if each not in self.members(report)]:
            self.more["outside"] = outside
            left = self._list_taken_out()
            if hosts := [each for each in outside if self.name_of[each] in left]:
                self.more["left"] = hosts
            if hosts := [each for each in outside if each in report["silent"]]:
                self.more["silent"] = hosts

    def _start_first(
        self, report: Report, host: str, change: package_change.Change, choice: Choice
    ) -> bool:
        """Returns ``False`` where the start has to be left to Pacemaker."""
        service, node = service_state.of_report(report), choice.node
        is_new_server = change.is_new_version and self.pair["role"] == "server"
        if not self._can_start_first(report, change, node):
            self._refuse(self._obstacles(report, host, [], choice=choice))
            if is_new_server:
                self._refuse([] if service.seen else [self._find_holder_outside(node)])
            self._leave_first_start_to_pacemaker(report, host, is_new_server)
            return False
        starter = self.host_of[node]
        holder = starter if choice.why else self.host_of[change.holder]
        self._refuse(self._obstacles(report, host, [], starter, holder, choice=choice))
        if node in service.answering and package_change.has_changed_since_start(
            self.pair, report, node
        ):
            text = (
                f"{self.resource} on {node} has not been restarted since its packages changed, so "
                "its next start would upgrade the database, and the start guard refuses that after a crash"
            )
            advice = (
                f"To upgrade it now, run {pause_checks.stop_of_site(self.site)}, and resume again"
            )
            self.steps += self.warn_of(
                Finding("first-start-due", WARNING, text, advice, starter, separator=". ")
            )
        if not service.seen:
            self._warn_of_start(report, node)
        if self.confirm and is_new_server:
            self._attempt(partial(self.master.need, [host], "cmha_pause.note_change", node))
        if not service.seen:
            self._stop_what_is_unseen(report)
            self._clear_the_way(report, host, choice)
            if self.confirm and self.force:
                self._attempt(partial(self.force_next_start, report, node))
        self._start_and_wait(report, choice, change)
        self._has_started = not service.seen
        self._tell_pacemaker(host, f"where {self.resource} runs")
        return True

    def _can_start_first(self, report: Report, change: package_change.Change, node: str) -> bool:
        """Beside a holder that may be on, only Pacemaker starts, which fences it first."""
        state, holder = report["nodes"][node], change.holder
        if service_state.of_report(report).seen:
            return len(service_state.of_report(report).seen) == 1 and bool(crm_mon.is_in(state))
        may_be_on = report["nodes"][holder] == "silent" and not _is_off(report, holder)
        is_ready = state == "online" or (change.is_new_version and crm_mon.is_in(state))
        return bool(is_ready) and not may_be_on

    def _clear_the_way(self, report: Report, host: str, choice: Choice) -> None:
        """The start guard refuses while Pacemaker lists the service on the peer."""
        peer = self.peer_of(choice.node)
        if peer in service_state.of_report(report).listed:
            self._tell_pacemaker(host, f"that {self.resource} is stopped")
        if (
            self.confirm
            and choice.why
            and report["others"]
            and crm_mon.is_in(report["nodes"][peer])
        ):
            there = [self.host_of[peer]]
            self._attempt(
                partial(self.master.need, there, "cmha_pause.stop_dependencies", self.resource)
            )

    def _leave_first_start_to_pacemaker(
        self, report: Report, host: str, is_new_server: bool
    ) -> None:
        """The mark of the pause is the only sign that the new version is meant, and it is about to go."""
        if self.confirm and not service_state.of_report(report).seen:
            self._attempt(partial(self.force_next_start, report, self.name_of[host]))
        if not is_new_server:
            return
        if not service_state.of_report(report).seen:
            text = f"Pacemaker makes the first start of the new {self.resource}, outside the pause"
            self.steps += self.warn_of(Finding("first-start-at-risk", WARNING, text))
        installed = [each.get("cloudera", {}) for each in report["hosts"].values()]
        is_agreed = all(each == installed[0] for each in installed)
        if self.confirm and is_agreed and "cachedir" in self.master.opts:
            server_version.save(*self.memory, installed[0])

    def _warn_of_start(self, report: Report, node: str) -> None:
        doubts = next_start.select(report, Concern.START)
        there = [each for each in doubts if each.host == self.host_of[node]]
        self.steps += self.warn_of(*there)

    def _tell_pacemaker(self, host: str, what: str) -> None:
        probe = partial(self.master.need, [host], "cmha_pause.probe", self.resource)
        line, past = f"tell Pacemaker {what}", f"told Pacemaker {what}"
        self._attempt(lambda: self.do(line, past, [host], probe))

    def _start_and_wait(
        self, report: Report, choice: Choice, change: package_change.Change
    ) -> None:
        """Not even ``force`` hands a server to Pacemaker that may still be starting."""
        service, node = service_state.of_report(report), choice.node
        there, first = [self.host_of[node]], FirstStart(self, node, change.stop)
        try:
            if not service.seen:
                what, why = (
                    f"{self.resource} on {node}",
                    f", because {choice.why}" if choice.why else "",
                )
                line = f"start {what}: the pair is still paused"
                line += f". It starts there{why}" if why else ""
                with self._telling_choice_at_error(choice):
                    self.do(line, f"started {what}, still in the pause{why}", there, first.start)
            if self.pair["role"] == "server" and node not in service.answering:
                version = f" {change.now}" if change.now and change.is_new_version else ""
                what = f"the first start of {self.resource}{version} on {node}"
                line = f"wait for {what}"
                if change.is_new_version:
                    line += ": it may upgrade the database, which can take a long time"
                self.do(line, f"waited for {what}", there, first.wait)
        except HostError as error:
            if not first.has_failed:
                self.more["next"] = (
                    f"the pair stays paused. To continue waiting: {self._name_command()}"
                )
                raise
            if not self.force:
                self._advise_way_back(change, first)
                raise
            self._refuse(error.findings)

    def _advise_way_back(
        self, change: package_change.Change, first: FirstStart | None = None
    ) -> None:
        lines, stop = ["the pair stays paused"], pause_checks.stop_of_site(self.site)
        if first and first.is_retried:
            lines.append(
                f"systemd keeps restarting {self.resource}, so run {stop} before any work on the database"
            )
        if change.is_new_version and (not first or first.has_run):
            lines.append("Fix the cause and repeat this command, or roll back:")
            self.more["next_steps"] = pause_checks.list_way_back(self.site, change.before)
        else:
            lines.append("Fix the cause and repeat this command")
        if first and not change.is_new_version:
            lines.append(
                "If no restore is under way, force=True leaves the start to Pacemaker, which also tries "
                "the other host"
            )
        self.more["next"] = ". ".join(lines)

    def _name_command(self) -> str:
        if self.with_site:
            return pause_checks.resume_of_site(self.site)
        return f"{commands.on_pair('resume', self.place)} confirm=True"

    def _find_holder_outside(self, node: str) -> Finding:
        text = f"the first start of {self.resource} is due on {node}, which is out of its cluster"
        host = self.host_of[node]
        then = f"bring the node back with salt-run cmha.rejoin node={host} confirm=True, and resume again"
        return Finding("node-stopped", ERROR, text, then, host)

    def _refuse(self, obstacles: list[Finding]) -> None:
        """Unless it is forced. An obstacle is told once, though the pair is checked several times."""
        self.refuse_unless_forced(obstacles, _REFUSED)
        self.steps += [line for line in dict.fromkeys(self.overridden) if line not in self.steps]

    def _end_pause(
        self, report: Report, host: str, is_upgraded: bool, choice: Choice | None
    ) -> str | None:
        service, effects = service_state.of_report(report), self._foresee(host)
        obstacles = self._obstacles(report, host, effects, choice=choice)
        # so far it has run nowhere, and a move loses nothing
        if self._has_started and not is_upgraded:
            obstacles = [each for each in obstacles if each.code != "resume-would-interrupt"]
        self._refuse(obstacles)
        self.managed.before = known_pause.load_hosts(*self.memory)
        if obstacles or not all(crm_mon.is_in(report["nodes"][node]) for node in service.seen):
            self.steps += self.warn_of(*self.managed.look_before_stop(report))
        with self.watching(report) as proven:
            self._stop_what_is_unseen(report)
            self._tell_where_it_is(report, host)
            mode = _name_mode(report)
            self._ending = line = (
                f"end {mode}: {self._what_follows(service.seen, effects, obstacles)}"
            )
            self._ended = f"ended {mode}"
            self.do(line, self._ended, [host], partial(self._end, host))
            # it may wait for a person who says that the host is off, and who needs the site's lock
            if self._may_wait_for_fencing(report):
                self.state = None
                return (
                    "salt-run cmha.status shows whether the service has started" if proven else None
                )
            line = proof.describe(self, report)
            verify = partial(self._verify, proven, host, is_upgraded, choice)
            self.do(line, proof.describe(self, report, "verified"), self.hosts, verify)
        if proven:
            self._tell_where(proven.report, choice)
        return self.outlook(proven)

    @contextlib.contextmanager
    def _telling_choice_at_error(self, choice: Choice | None) -> Iterator[None]:
        """Also after Ctrl-C, the host goes on with the start, and no later screen knows the reason."""
        try:
            yield
        except HostError:
            if choice and choice.why:
                line = f"{choice.node} was chosen for {self.resource}, because {choice.why}"
                self.steps.append(line)
            raise

    def _may_wait_for_fencing(self, report: Report) -> bool:
        nodes = service_state.of_report(report).listed
        return any(
            report["nodes"].get(each) == "silent" and not _is_off(report, each) for each in nodes
        )

    def _end(self, host: str) -> None:
        stop = self._change.stop if self._change else None
        self.lookout.outlast(partial(self.master.need, [host], "cmha_pause.end", stop))
        known_pause.forget(*self.memory)

    def _tell_where(self, report: Report, choice: Choice | None) -> None:
        """``report`` is the look after the start."""
        self.note_state(report)
        nodes = service_state.of_report(report).nodes
        if not choice or len(nodes) != 1:
            return
        started = f"Pacemaker started {self.resource} on {nodes[0]}"
        if nodes[0] != choice.node:
            why = resume_host.explain_other_host(report, choice.node)
            self.complete(self._ending, f"{started}, because {why}")
        elif choice.why and not self._has_started:
            self.complete(self._ending, f"{started}, because {choice.why}")

    def _forget(self, remembered: Pause) -> str | None:
        """No cluster runs. A host that was out when the pause began knows nothing of it."""
        line = f"end {_name_pause(remembered)}, which is recorded on this master"
        past = f"ended {_name_pause(remembered)}, which was recorded on this master"
        self.do(line, past, [], lambda: known_pause.forget(*self.memory))
        return f"no cluster runs; see {commands.recover(self.site)}" if self.confirm else None

    def _stop_what_is_unseen(self, report: Report) -> None:
        """What Pacemaker can't see, it would start a second time."""
        service = service_state.of_report(report)
        for node in service.occupied:
            stop, there = partial(stop_service, self, [self.host_of[node]]), [self.host_of[node]]
            if not crm_mon.is_in(report["nodes"][node]):
                what = f"{self.resource} on {node}, outside the cluster"
                self.do(f"stop {what}", f"stopped {what}", there, stop)
            elif node not in service.seen:
                what = f"any remaining processes of {self.resource} on {node}"
                self.do(f"stop {what}", f"stopped {what}", there, partial(self._attempt, stop))

    def _tell_where_it_is(self, report: Report, host: str) -> None:
        """Else Pacemaker's first monitor would fail, which counts against the host."""
        service = service_state.of_report(report)
        if not service.seen or service.seen != service.listed:
            self.do(*self._name_probe(report), [host], partial(self._probe, report, host))

    def _name_probe(self, report: Report) -> tuple[str, str]:
        """The step, and its past tense."""
        what = f"that {self.resource} is stopped"
        if service_state.of_report(report).seen:
            what = f"where {self.resource} runs"
        return f"tell Pacemaker {what}", f"told Pacemaker {what}"

    def _probe(self, report: Report, host: str) -> None:
        if self._attempt(partial(self.master.need, [host], "cmha_pause.probe", self.resource)):
            return
        for node in service_state.of_report(report).seen:
            if node not in service_state.of_report(report).listed and crm_mon.is_in(
                report["nodes"][node]
            ):
                stop_service(self, [self.host_of[node]])
                what = f"{self.resource} on {node}, where Pacemaker doesn't see it"
                self.note_done(f"stop {what}", f"stopped {what}")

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
        self,
        report: Report,
        host: str,
        effects: list[dict[str, str]],
        *first_start: str,
        choice: Choice | None = None,
    ) -> list[Finding]:
        """``first_start``: the starter and the holder, see ``find_obstacles_to_resume``."""
        found = [outlook.MAINTENANCE["cmha"]] if report["maintenance"] == "cmha" else []
        passed_over = self.host_of[self.peer_of(choice.node)] if choice and choice.why else None
        found += pause_checks.find_obstacles_to_resume(
            self.place, report, *first_start, passed_over=passed_over
        )
        if choice and self._change and not service_state.of_report(report).seen:
            starter = self.host_of[choice.node]
            found += work_in_pause.find_unmeant(report, starter, self._change.differed)
        if self.is_server_due:
            found = [each for each in found if each.code not in _WHILE_SERVER_IS_DOWN]
        # a scheduler that fails names no effects either
        if host in report["unsure"] and service_state.of_report(report).seen:
            text = f"it is unknown whether {self.resource} would keep running: {report['unsure'][host]}"
            found.append(Finding("forecast-failed", ERROR, text, host=host))
        ends = [each for each in crm_simulate.disruptive(effects) if each["what"] == self.resource]
        if ends and service_state.of_report(report).seen:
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
        self,
        seen: Sequence[str],
        effects: list[dict[str, str]],
        obstacles: list[Finding],
        is_due: bool = False,
    ) -> str:
        """``is_due``: in a dry run, the first start has yet to come."""
        if obstacles:
            own = f"Pacemaker manages {self.resource} again"
        elif seen:
            own = f"{self.resource} stays on {seen[0]}"
        else:
            own = f"Pacemaker starts {self.resource}"
        if is_due:  # the forecast knows nothing of it, so its hosts for what starts may be wrong
            effects = [each for each in effects if each["action"] != "Start"]
        others = [crm_simulate.described(each) for each in effects if each["what"] != self.resource]
        return f"{own}. Also: {', '.join(others)}" if others else own

    def _verify(self, proven: Any, host: str, is_upgraded: bool, choice: Choice | None) -> None:
        before = service_state.of_report(proven.report).seen
        try:
            node = self.wait_for_service(proven, host)
            # a person or a package may have started the service that the pause has stopped
            is_restarted = (
                is_upgraded or self._has_started or not before or self.managed.before is not None
            )
            is_passed_over = choice and choice.why
            proven.demand(
                node,
                is_restarted=is_restarted,
                way_back=None if is_passed_over else proven.move_back,
            )
        except HostError as error:
            raise error.retold(f"the pause has ended, but {error}") from None
        if before and (node,) != before and not self.force and not self._has_started:
            text = f"the pause has ended, and {self.resource} has moved from {before[0]} to {node}"
            raise HostError.of(
                Finding("service-misplaced", ERROR, text, "see salt-run cmha.status")
            )


def advise_on_dead_hosts(site: str, hosts: list[str]) -> str:
    word = advice.ask_for_word(site, hosts)
    return f"bring {' and '.join(hosts)} back, or, {word}; then resume again"


def list_ways_in(site: str, outcomes: list[Outcome]) -> list[str]:
    """A sentence on each kind of host that is out of its cluster. ``recover`` takes no host back that a
    person has taken out, and none that doesn't answer."""
    outside, left, silent = (
        [host for each in outcomes for host in each.get(key, ())]
        for key in ("outside", "left", "silent")
    )
    others = [host for host in outside if host not in (*left, *silent)]
    lines = [
        f"{host} was taken out of its cluster. Next: salt-run cmha.rejoin node={host} confirm=True"
        for host in left
        if host not in silent
    ]
    if others:
        verb = "is" if len(others) == 1 else "are"
        lines.append(
            f"{' and '.join(others)} {verb} out of the cluster. Next: {commands.recover(site)}"
        )
    lines += [
        f"{host} doesn't answer. When it is back: salt-run cmha.rejoin node={host} confirm=True"
        for host in silent
    ]
    return lines


def _lacks_quorum(report: Report) -> bool:
    return any((each.code, each.severity) == ("no-quorum", ERROR) for each in report["findings"])


def _foresee_return(report: Report, node: str) -> Report:
    """Two nodes have quorum."""
    findings = [each for each in report["findings"] if each.code != "no-quorum"]
    nodes = {**report["nodes"], node: "online"}
    return {**report, "nodes": nodes, "quorum": True, "findings": findings}


def _is_off(report: Report, node: str) -> bool:
    """Of a pair that is paused."""
    is_checked = node not in service_state.of_report(report).unchecked
    return bool(report["paused"]) and report["nodes"][node] == "silent" and is_checked


def _name_pause(pause: Pause) -> str:
    return f"the pause that {pause['by'] or 'somebody'} began"


def _name_mode(report: Report) -> str:
    if report["paused"]:
        return _name_pause(report["paused"])
    if report["maintenance"] == "cmha":
        return "the orchestration's maintenance mode"
    return "the maintenance mode that somebody has set by hand"
