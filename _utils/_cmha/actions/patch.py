"""Patch day of a pair: each host leaves, is patched, reboots and rejoins, the standby first."""

from __future__ import annotations

import contextlib
import math
import shlex
import time
from collections.abc import Callable, Container, Iterable
from dataclasses import dataclass, replace
from typing import Any

import salt.version

from _cmha.actions import (
    api_verdict,
    clients,
    failover,
    leave,
    managed_hosts,
    patch_progress,
    recording,
    rejoin,
)
from _cmha.actions.stepwise import Outcome, Report, Stepwise
from _cmha.checks import host_state, next_start, patch_plan, service_state, status_fencing
from _cmha.master import caller, own_host, progress
from _cmha.master.client import HostError, environment, is_silent
from _cmha.reports import patch_runs
from _cmha.util import commands, polling
from _cmha.util.findings import ERROR, WARNING, Finding, read_warnings

_TIMEOUTS = {"patch": 3600, "reboot": 1800}
# How long a host holds back its answer for the end of its patch
_POLL_SECONDS = 5
# Salt waits 15 s for a host that is down. One of so many unanswered questions leaves a slow host that time.
_PATIENT_EVERY = 10
# It leaves, gets cmha's states, and rejoins
_STEPS_OF_EACH_HOST = 3
_NO_JAVA: dict[str, Any] = {"named": None, "running": None, "renamed": {}}
_NO_SURVEY = {"waiting": {}, "left": {}, "unknown": [], "roles": [], "java": _NO_JAVA}


@dataclass(frozen=True)
class Options:
    state: str | None = None
    reboot: str = "auto"
    back: bool = False
    confirm: bool = False
    keep: tuple[str, ...] = ()


def patch(opts: dict[str, Any], site: str, pair: dict[str, Any], options: Options) -> Outcome:
    """Returns what ``Stepwise`` does, and the other keys that docs/scripts.md describes."""
    action = _Patch(opts, site, pair, options)
    with recording.of_action(opts, (site, pair["pair"]), "patch", "cmha.patch") as entry:
        outcome = action.attempt()
        counts = {
            action.name_of[host]: len(each["packages"])
            for host, each in action.results.items()
            if each["packages"] is not None
        }
        entry.note(node=next(iter(counts), None))
        summary = ", ".join(f"{node} ({n} package{'s' * (n != 1)})" for node, n in counts.items())
        entry.end(outcome["error"], summary)
    done = {"done": action.told.list_done(), "verified": action.verified}
    return {
        **action.with_warnings(outcome),
        "hosts": action.results,
        "notes": action.notes,
        **(done if options.confirm else {}),
        "away_seconds": entry.away_seconds,
        **action.managed.summary(),
    }


class _Patch(Stepwise):
    action = "patch"

    def __init__(self, opts: dict[str, Any], site: str, pair: dict[str, Any], options: Options):
        super().__init__(opts, site, pair, options.confirm)
        self.opts, self.options, self.timeouts = opts, options, {**_TIMEOUTS, **pair["timeouts"]}
        self.path = patch_runs.path_of(opts, site, pair["pair"])
        self.progress = patch_runs.load(opts, site, pair["pair"])
        self.results: dict[str, dict[str, Any]] = {}
        # By host, its last answer to cmha_patch.outcome
        self.seen: dict[str, Any] = {}
        self.notes: list[str] = []
        # What Cloudera Manager's API says of the roles after the move
        self.verified: list[str] = []
        self.told = patch_progress.Steps(opts, site, pair["pair"])
        # By host and update, why it is left if the patch doesn't change it
        self.offered: dict[str, dict[str, str]] = {}
        self._watched = 0.0
        # Host and subject of each crash loop that was there before this run, which may cure it
        self._old_loops: set[tuple[str | None, str | None]] = set()
        self._health = "the pair is good"
        self._masters_host = own_host.find(opts, pair)

    def attempt(self) -> Outcome:
        try:
            return {"next": self._patch_pair(), "steps": self.steps, "error": None}
        except (KeyboardInterrupt, SystemExit):
            error = HostError.of(Finding("interrupted", ERROR, "interrupted"))
        except HostError as failure:
            error = failure
        if self.confirm and self.progress.saved:
            # else a later crash of a host that never left would pass for this run's doing
            is_cut_short = error.findings[0].code in ("interrupted", "active-node-lost")
            now = None if is_cut_short else self.health()
            is_in = now is not None and not self._out(now)
            # under another id, a state that is mended meanwhile counts as not applied yet
            self._note(None, **({"node": None, "id": patch_runs.Run().id} if is_in else {}))
            if now and any(each.code == "start-failed" for each in now["findings"]):
                drill = f"{commands.on_pair('failover', self.place)} drill=True"
                error = error.retold(
                    f"{error}. Fix the cause, then verify the fix with a drill: {drill}"
                )
            elif now and now["health"] == "bad" and not now["paused"]:
                recover = commands.recover(self.site)
                error = error.retold(f"{error}. First bring the service back: {recover}")
            error = error.retold(f"{error}. To continue: {self._command()}")
        return {"next": None, "steps": self.steps, **error.to_report()}

    def _patch_pair(self) -> str:
        self._tell_of_other_run()
        is_continued = self.confirm and self.progress.saved
        report = self._catch_up() if is_continued else self._status()
        report = self.without_own_constraint(report, self._status)
        active, out = self.active_node(report), self._out(report)
        # a standby with a crash loop would get the service, and the only sound host would then be out
        self._old_loops = {
            (each.host, each.subject)
            for each in next_start.find_crash_loops(report)
            if out or each.host == self.host_of[active]
        }
        if not out:
            self._need_good(
                report, "refused, the pair isn't good: ", self.hosts if self.progress.saved else []
            )
        self._survey([self.host_of[self.peer_of(active)], self.host_of[active]])
        due = [host for host in self.results if host == out or self._is_due(host)]
        if not out:
            with self.told.checking("check that the hosts can be patched"):
                self._refuse_beforehand(report, due)
        origin = self.progress.origin = self.progress.origin or active
        self._warn_beforehand(report, due, origin)
        self.told.total = self._count_steps(due, out, active, origin)
        for number, host in enumerate(due, 1):
            is_moved_by_leave = self.name_of[host] == active
            if host != out:
                self._wait_for_roles(self.host_of[self.peer_of(self.name_of[host])], active)
            if self.name_of[host] == active:
                self.refuse_if_start_loses_data(report, self._stays_on(active))
                self._list_move(report, active, self.peer_of(active))
                if self.confirm and (report["service"].get("api") or self.managed.is_on):
                    with self._numbered(self._name_move(active)):
                        self._move_and_ask_api(report, active)
                    is_moved_by_leave = False
                active = self.peer_of(active)
            self._take_out(host, is_half_done=bool(out), has_service=is_moved_by_leave)
            self._patch_host(host)
            if self.confirm:
                report, lead = self._status(), f"{host} is back, but the pair isn't good: "
                self._need_good(report, lead, self._getting_pacemaker(due[number:]))
                active = self.active_node(report)
        for host in due[-1:] or self.hosts:
            self._wait_for_roles(host, active)
        if self.options.back and active != origin:
            self._list_move(report, active, origin)
            if self.confirm:
                with self._numbered(self._name_move(active)):
                    self._move(report, active, origin)
                active = origin
        if is_continued and not self.managed.summary():  # an earlier run has moved the server
            self.managed.count(active, gone=())
        if self.confirm:
            self.path.unlink(missing_ok=True)
        return self._sum_up(active)

    def _count_steps(self, due: list[str], out: str | None, active: str, origin: str) -> int:
        """As many as ``_patch_pair`` takes or skips, and lists in a plan."""
        count, roles = 0, dict(self.progress.roles)
        for host in due:
            peer = self.peer_of(self.name_of[host])
            awaits_roles = host != out and bool(roles.get(self.host_of[peer]))
            has_service = self.name_of[host] == active
            may_reboot = self.options.reboot != "never"
            optional = [awaits_roles, has_service, self._needs_patch(host), may_reboot]
            count += _STEPS_OF_EACH_HOST + optional.count(True)
            active = peer if has_service else active
            roles.setdefault(host, self.results[host]["roles"])
        count += len([host for host in due[-1:] or self.hosts if roles.get(host)])
        return count + 1 if self.options.back and active != origin else count

    def take(self, line: str, hosts: list[str], step: Callable[[], object]) -> None:
        with self._numbered(line.partition(": ")[0]):
            super().take(line, hosts, step)

    def _numbered(self, *steps: str) -> contextlib.AbstractContextManager[None]:
        return self.told.numbered(*steps) if self.confirm else contextlib.nullcontext()

    def _name_move(self, source: str) -> str:
        return f"move {self.resource} from {source} to {self.peer_of(source)}"

    def _note_move(self, source: str) -> None:
        self.told.note_done(self.resource, f"moved from {source} to {self.peer_of(source)}")

    def _sum_up(self, active: str) -> str:
        hosts = self.results.values()
        is_stuck = any(
            why.startswith(patch_plan.STUCK) for each in hosts for why in each["left"].values()
        )
        is_owed = any(each["reboot_due"] and not each["rebooted"] for each in hosts)
        rest = "; some updates can't be installed" * is_stuck + "; a reboot is still due" * is_owed
        if not self.steps:
            return f"cmha.patch has nothing to install{rest}" if rest else "nothing to do"
        if not self.confirm:
            return "nothing was touched; to take these steps, add confirm=True"
        health = "the crash loop is still reported" if self._old_loops else self._health
        return f"{health}, and {self.resource} runs on {active}{rest}"

    def _refuse_beforehand(self, report: Report, due: list[str]) -> None:
        """What a later step would refuse, before the standby is touched."""
        self._need_good(report, "refused: ", self._getting_pacemaker(due))
        if self.host_of[self.active_node(report)] in due:
            self.refuse_if_start_loses_data(report, "refused: ")
        if self.confirm and len(due) > 1:
            self._do(leave.leave, due[-1])
        if self.confirm and due:
            self.rehearse(due, "cmha", "cmha.host", "cmha.corosync", "cmha.start")

    def _warn_beforehand(self, report: Report, due: list[str], origin: str) -> None:
        active = self.active_node(report)
        starts = [self.peer_of(active)] if self.host_of[active] in due else []
        if self.options.back and [active, *starts][-1] != origin:
            starts.append(origin)
        if starts:
            self._look_before_stop(report)
        self._warn(self.list_doubts(report, *starts))
        host = self._masters_host
        if host and host in due and self._may_reboot(host):
            text = f"salt-master runs on {host}, so this command stops before a reboot of {host}"
            advice = f"Reboot {host} yourself then, and when it is up again, run: {self._command()}"
            self._warn([Finding("master-on-pair", WARNING, text, advice, host, separator=". ")])

    def _may_reboot(self, host: str) -> bool:
        return self._needs_reboot(host) or (
            self._needs_patch(host) and self.options.reboot != "never"
        )

    def _stop_before_own_reboot(self, host: str) -> None:
        """A reboot would end this command without its report, and all else that the master does."""
        if self.confirm and host == self._masters_host:
            text = (
                f"{host} needs a reboot, but cmha doesn't reboot the host on which salt-master runs"
            )
            advice = f"reboot {host}, and wait until it is up"
            finding = Finding("master-on-pair", ERROR, text, advice, host)
            raise HostError.of(finding, lead=self._stays_out(host))

    def _look_before_stop(self, report: Report) -> None:
        self._warn(self.managed.look_before_stop(report))

    def _move(self, before: Report, source: str, target: str) -> None:
        self._look_before_stop(before)  # the last look may be an hour old
        self._do(failover.failover, to=target)
        self.steps.append(self._name_move(source))
        self._note_move(source)
        self.managed.follow(target, gone=())

    def _move_and_ask_api(self, before: Report, origin: str) -> None:
        """As a drill does: only the API knows whether hosts report, and roles that run also work."""
        target = self.peer_of(origin)
        self._move(before, origin, target)
        if self.managed.losses:
            lead = f"{self.host_of[origin]} isn't patched, and {self.resource} stays on {target}: "
            raise HostError.of(*self.managed.losses, lead=lead)
        worse = api_verdict.wait(self, before, target, self.verified)
        self.steps += self.verified
        if worse:
            self._do(failover.failover, to=origin)
            self._note_move(target)
            self.note_failure(target, worse)
            raise HostError.of(*worse, lead=f"{self.resource} runs on {origin} again: ")

    def _take_out(self, host: str, is_half_done: bool, has_service: bool) -> None:
        self.progress.roles.setdefault(host, self.results[host]["roles"])
        if self.confirm:
            self._note("started", node=self.name_of[host])
            move = [self._name_move(self.name_of[host])] if has_service else []
            with self._numbered(*move, f"stop Pacemaker and Corosync on {host}"):
                left = self._do(leave.leave, host, confirm=True)["steps"]
            self.steps += [line for line in left if line not in self.notes]
            if has_service:
                self._note_move(self.name_of[host])
            if left:  # else an earlier run has taken it out
                self.told.note_done(host, "left its cluster")
        elif is_half_done:  # leave would refuse as long as the other host is out
            self.steps.append(f"take {host} out of its cluster, unless it is already out")
        else:
            with self.told.checking(f"check that {host} can leave its cluster"):
                self.steps += self._do(leave.leave, host)["steps"][-1:]

    def _patch_host(self, host: str) -> None:
        needs_patch = self._needs_patch(host)
        if needs_patch:
            how = f"apply {self.options.state}" if self.options.state else "upgrade the packages"
            self.take(f"{how} on {host}", [host], lambda: self._install(host))
        self.take(f"apply the state cmha on {host}", [host], lambda: self._apply_cmha(host))
        if needs_patch:  # only that step shows whether the patch has failed
            self.told.note_done(host, "was patched")
        roles = self.results[host]["roles"]
        hit = f": this interrupts {', '.join(roles)}" if roles else ""
        reboot = f"reboot {host} yourself" if host == self._masters_host else f"reboot {host}"
        if self._needs_reboot(host):
            self._stop_before_own_reboot(host)
            self.take(
                f"{reboot}{hit}",
                [host],
                lambda: self._reboot(host, self.seen[host]["boot_id"]),
            )
            self.results[host]["rebooted"] = self.confirm
            self.told.note_done(host, "rebooted")
        elif self.confirm and self.options.reboot != "never":
            self.told.skip(f"skip the reboot, which {host} doesn't need")
        elif self.options.reboot != "never":
            self.steps.append(f"{reboot}{', if needed' * (self.options.reboot == 'auto')}{hit}")
        if self.confirm:
            self._note("started")
            with self._numbered(f"rejoin {host}"):
                self._do(rejoin.rejoin, host, confirm=True)
            self.told.note_done(host, "rejoined")
            self._note(None, node=None, done=[*self.progress.done, host])
        self.steps.append(f"rejoin {host}")

    def _catch_up(self) -> Report:
        """Waits for what an interrupted run has left going on: a reboot, a patch, a start, a stop, a move."""
        if host := self._out(self.health()):
            with self.told.checking(f"wait for the step that the last run began on {host}"):
                if self.progress.boot_id:
                    self._reboot(host, self.progress.boot_id)
                self._wait_for_patch(host)
                self.master.need_rest([host])
        report = self._wait_until_unchanging()
        self.progress.boot_id = None
        return report

    def _wait_until_unchanging(self) -> Report:
        """A move's job goes on without the master, for minutes, and has its own time limits."""
        change = polling.Streak()

        def is_stuck(report: Report) -> bool:
            is_at_work = "moving" in report and not report["silent"]
            return change.has_lasted(not is_at_work, self.timeouts["online"])

        def describe(report: Report) -> str:
            return "a move is under way" if "moving" in report else "a host joins or leaves"

        with self.told.checking("wait for what the last run began"):
            return polling.until(
                self._status,
                math.inf,
                1,
                is_reached=lambda report: "moving" not in report and not _is_changing(report),
                find_obstacle=is_stuck,
                describe=describe,
            ).seen

    def _survey(self, hosts: list[str]) -> None:
        sls = self.options.state
        with self.told.checking("check for updates"):
            self.seen = self.master.need(hosts, "cmha_patch.outcome", self.progress.id)
            for host in hosts:
                if not self.seen[host]:
                    busy = Finding(
                        "host-busy", ERROR, "a patch is running", "wait until it has finished"
                    )
                    raise HostError.of(busy.on(host))
            surveys = self._ask_for_surveys(hosts)
            tested = self.master.need(hosts, "state.apply", sls, test=True) if sls else {}
        found: list[Finding] = []
        for host, survey in surveys.items():
            if sls:
                found += patch_plan.judge_state(host, tested[host], survey["left"])
                survey.update(patch_plan.narrow_to_state(survey, tested[host]))
            self.offered[host] = {
                **dict.fromkeys(() if sls else survey["waiting"], "not installed"),
                **survey["left"],
            }
            self._remark(
                Finding(
                    "patch-keeps-nothing",
                    WARNING,
                    f"keep={each} matches no package on {host}",
                    host=host,
                )
                for each in survey["unknown"]
                if each in self.options.keep
            )
            self.results[host] = {
                "waiting": sorted(survey["waiting"]),
                "left": _without(survey["left"], survey["waiting"]),
                "roles": survey["roles"],
                "reboot_due": self.seen[host]["reboot_due"],
                "packages": None,
                "rebooted": False,
            }
        found += patch_plan.judge_java(surveys)
        self._remark(each for each in found if each.severity != ERROR)
        if errors := [each for each in found if each.severity == ERROR]:
            raise HostError.of(
                *(each for each in errors if each.host == errors[0].host), lead="refused: "
            )

    def _ask_for_surveys(self, hosts: list[str]) -> dict[str, Any]:
        surveys = self.master.ask(hosts, "cmha_patch.survey", self._order())
        for host in hosts:
            if isinstance(surveys[host], HostError):
                if not self.options.state:  # a state may mend the repository
                    raise surveys[host]
                text = f"cmha can't list the remaining updates: {surveys[host]}"
                self._remark([Finding("patch-updates-unknown", WARNING, text, host=host)])
                surveys[host] = dict(_NO_SURVEY)
        return {host: surveys[host] for host in hosts}

    def _order(self) -> dict[str, Any]:
        return {
            **{key: self.pair[key] for key in ("pinned", "service", "role")},
            "run": self.progress.id,
            "sls": self.options.state,
            "reboot": self.options.reboot,
            "environment": environment(self.opts),
            "keep": [*self.pair.get("keep", ()), *self.options.keep],
            "salt": salt.version.__version__,
        }

    def _warn(self, warnings: list[Finding]) -> None:
        self.warnings += warnings
        lines = next_start.to_lines(self.resource, warnings)
        self._say(line for line in lines if line not in self.notes)

    def _remark(self, warnings: Iterable[Finding]) -> None:
        """On the packages and the run. Their lines have no label."""
        for each in warnings:
            self.warnings.append(each)
            self._say([each.line])

    def _say(self, notes: Iterable[str]) -> None:
        """In the report, and at once to who watches the run."""
        for note in notes:
            self.notes.append(note)
            if self.confirm:
                progress.warn(self.opts, f"{self.site} {self.pair['pair']}: {note}")

    def _tell_of_other_run(self) -> None:
        if (earlier := self.progress.command) and earlier != self._command():
            undone = " and ".join(host for host in self.hosts if host not in self.progress.done)
            rest = (
                f"That run didn't finish on {undone}" if undone else "That run patched both hosts"
            )
            self.progress.replaced[earlier], self.progress.done = rest, []
        self.progress.replaced.pop(self._command(), None)
        lead = "this run replaces an unfinished run that had other arguments"
        self._remark(
            Finding("patch-replaces-run", WARNING, f"{lead}: {command}. {rest}")
            for command, rest in self.progress.replaced.items()
        )

    def _wait_for_roles(self, host: str, active: str) -> None:
        """Hadoop may have the two of a kind on just these hosts."""
        if roles := self.progress.roles.get(host):

            def ask() -> Any:
                return self.master.ask([host], "cmha_patch.roles")[host]

            def wait() -> None:
                waited = self._poll(host, "started", ask, set(roles).issubset, active)
                if isinstance(waited.seen, HostError):
                    raise waited.seen
                if not waited:
                    text = f"not all of these roles are running again on {host}: {', '.join(roles)}"
                    advice = f"start them in Cloudera Manager; to leave a role stopped, remove {self.path}"
                    raise HostError.of(Finding("patch-timed-out", ERROR, text, advice, host))

            self.take(f"wait until {', '.join(roles)} run on {host} again", [host], wait)

    def _out(self, report: Report) -> str | None:
        """The host that this run has taken out of its cluster."""
        node = self.progress.node
        return None if report["nodes"].get(node) == "online" else self.host_of.get(node)

    def _is_due(self, host: str) -> bool:
        return self._needs_patch(host) or self._needs_reboot(host)

    def _needs_patch(self, host: str) -> bool:
        last, sls = self.seen[host]["patch"], self.options.state
        # a state that runs a command always has something to do
        is_applied = last and sls and last["sls"] == sls
        return bool((last and last["error"]) or (self.results[host]["waiting"] and not is_applied))

    def _needs_reboot(self, host: str) -> bool:
        seen, mode = self.seen[host], self.options.reboot
        last, due = seen["patch"], seen["reboot_due"]
        if mode == "never" or (last and last["boot_id"] != seen["boot_id"]):
            return False
        return bool(due or (mode == "always" and (last or seen.get("is_patched_since_boot"))))

    def _getting_pacemaker(self, hosts: list[str]) -> list[str]:
        return [
            host
            for host in hosts
            if self.options.state or "pacemaker" in self.results[host]["waiting"]
        ]

    def _need_good(self, report: Report, lead: str, upgraded: list[str]) -> None:
        """An older Pacemaker is no fault of a host that will rejoin with the newer one."""
        loops = next_start.find_crash_loops(report)
        old = [each for each in loops if (each.host, each.subject) in self._old_loops]
        self._old_loops = {(each.host, each.subject) for each in old}
        faults = [
            each
            for each in status_fencing.list_faults(report)
            if each not in old
            and not (each.code == "pacemaker-too-old-to-join" and each.host in upgraded)
        ]
        if faults:
            raise HostError.of(*faults, lead=lead)
        if report["fencing"].get("is_manual"):  # such a pair is never good
            self._health = "both hosts are in the cluster"

    def _install(self, host: str) -> None:
        self.master.need([host], "cmha_patch.start", self._order())
        self._wait_for_patch(host)

    def _wait_for_patch(self, host: str) -> None:
        question = ("cmha_patch.outcome", self.progress.id, _POLL_SECONDS)
        waited = self._poll(host, "patch", lambda: self.master.ask([host], *question)[host])
        if waited.obstacle:
            what = f"still fails to report on its patch ({waited.seen})"
            if is_silent(waited.seen):
                what = "stopped answering during its patch, and isn't back"
            raise self._late(host, "reboot", what)
        if not waited:
            raise self._late(host, "patch", "hasn't finished its patch")
        self.seen[host] = waited.seen

    def _apply_cmha(self, host: str) -> None:
        """Also after a patch that has failed: what its packages have enabled mustn't start at a boot."""
        last = self.seen[host]["patch"] or {"packages": [], "error": None}
        result = self.results[host]
        result["left"] = _without(self.offered[host], set(last["packages"]))
        result.update(packages=last["packages"], reboot_due=self.seen[host]["reboot_due"])
        faults = patch_plan.changes_cloudera(
            host, "has changed", last["packages"], ", or undo that change"
        )
        if last["error"]:
            faults.append(
                Finding("patch-failed", ERROR, f"the patch failed: {last['error']}", host=host)
            )
        self._note("started")

        def apply() -> HostError | None:
            try:
                self.apply([host], "cmha", cmha_stay_out=True)
            except HostError as error:
                return error
            return None

        # a package may have salt-minion restarted after the patch has ended
        waited = polling.until(
            apply,
            self.timeouts["online"],
            is_reached=lambda error: not is_silent(error),
            describe=lambda _: f"{host} doesn't answer",
        )
        faults += waited.seen.findings if waited.seen else []
        if faults:
            raise HostError.of(*faults, lead=self._stays_out(host))

    def _reboot(self, host: str, boot_id: str) -> None:
        silences = 0

        def ask(question: str = "cmha_patch.boot", *words: str) -> Any:
            nonlocal silences
            is_patient = silences % _PATIENT_EVERY == _PATIENT_EVERY - 1
            master = self.master if is_patient else self.master.hurried()
            answer = master.ask([host], question, *words)[host]
            silences += isinstance(answer, HostError)
            return answer

        def request() -> Any:
            answer = ask("cmha_patch.reboot", boot_id)
            if isinstance(answer, HostError) and not is_silent(answer):
                raise answer
            return answer

        self._need_peer_serving(host)
        self.progress.boot_id = boot_id
        boot = self._poll(host, "reboot", request) and self._poll(
            host, "reboot", ask, lambda now: now["id"] != boot_id
        )
        if not boot:
            raise self._late(host, "reboot", "isn't back from its reboot")
        # salt-minion may start before the mounts. Some hosts never complete their boot, and work.
        if not boot.seen["is_complete"]:
            self._poll(host, "online", ask, lambda now: now["is_complete"])
        self.progress.boot_id = None

    def _poll(
        self,
        host: str,
        timeout: str,
        ask: Callable[[], Any],
        is_enough: Callable[[Any], bool] = bool,
        active: str | None = None,
    ) -> polling.Waited[Any]:
        """Meanwhile the minion or the master may be restarting, so the host may be without an answer for as
        long as a reboot may take. ``active``: the node with the service; by default, the host's peer."""
        self._note(timeout)
        silence, longest = polling.Streak(), self.timeouts["reboot"]
        active_host = self.host_of[active or self.peer_of(self.name_of[host])]

        def is_gone(answer: Any) -> bool:
            self._watch_active_host(active_host)
            return silence.has_lasted(isinstance(answer, HostError), longest)

        def describe(answer: Any) -> str | None:
            if not isinstance(answer, HostError):
                return None
            what = "doesn't answer" if is_silent(answer) else "answers with an error"
            return f"{host} {what}; waiting for up to {min(longest, self.timeouts[timeout]):g} s"

        return polling.until(
            ask,
            self.timeouts[timeout],
            is_reached=lambda answer: not isinstance(answer, HostError) and is_enough(answer),
            find_obstacle=is_gone,
            describe=describe,
        )

    def _watch_active_host(self, host: str) -> None:
        """The site's lock would keep people from recovering it. A silent minion alone is no outage."""
        if time.monotonic() < self._watched + _POLL_SECONDS:
            return
        self._watched = time.monotonic()
        runs = self.master.hurried().ask([host], "crm.running")[host]
        if is_silent(runs) and not self.takes_connections(host):
            runs = self.master.ask([host], "crm.running")[host]
            runs = getattr(runs, "state", None) != host_state.SILENT and runs
        if runs is False:
            raise self._lost(host, "has gone down")

    def _need_peer_serving(self, host: str) -> None:
        service, peer = service_state.of_report(self.health()), self.peer_of(self.name_of[host])
        if service.seen != (peer,) or peer in service.mute:
            raise self._lost(
                self.host_of[peer],
                f"has no working service, so {host} isn't rebooted",
            )

    def _lost(self, host: str, what: str) -> HostError:
        text = f"the active host {host} {what}"
        advice = f"{commands.recover(self.site)} confirm=True"
        error: HostError = HostError.of(Finding("active-node-lost", ERROR, text, advice, host))
        return error

    def _late(self, host: str, timeout: str, what: str) -> HostError:
        text = f"{host} {what} after {self.timeouts[timeout]:g} s (timeouts:{timeout})"
        finding = Finding("patch-timed-out", ERROR, text, "check the host's console", host)
        error: HostError = HostError.of(finding, lead=self._stays_out(host))
        return error

    def _stays_out(self, host: str) -> str:
        peer = self.peer_of(self.name_of[host])
        return f"{host} stays out of its cluster, and {self.resource} stays on {peer}: "

    def _list_move(self, report: Report, source: str, target: str) -> None:
        if not self.confirm:
            self.steps.append(self.describe_move(report, source, target))

    def _status(self) -> Report:
        with self.told.checking("check the pair"):
            return clients.seen(self.opts, [(self.site, self.pair)])[0][0]

    def _do(self, action: Callable[..., Outcome], *arguments: Any, **options: Any) -> Outcome:
        done = action(
            self.opts, self.site, managed_hosts.without_api(self.pair), *arguments, **options
        )
        self.warnings += read_warnings(done)
        if done["error"]:
            raise HostError(done["error"], findings=done["findings"])
        return done

    def _note(self, timeout: str | None, **fields: Any) -> None:
        """Store the progress; ``timeout`` names that of the step which begins."""
        deadline = time.time() + self.timeouts[timeout] if timeout else 0
        fields.update(by=caller.name(self.opts), command=self._command())
        self.progress = replace(self.progress, saved=time.time(), deadline=deadline, **fields)
        try:
            patch_runs.save(self.path, self.progress)
        except OSError as error:
            if timeout:  # no step begins that couldn't be continued
                text = f"{self.path} wasn't written: {error.strerror}"
                raise HostError.of(Finding("file-not-written", ERROR, text)) from None

    def _command(self) -> str:
        names = {"site": self.site, "pair": self.pair["pair"], **environment(self.opts)}
        words = [f"{key}={commands.argument(name)}" for key, name in names.items()]
        words += [
            f"{key}={shlex.quote(','.join(each) if key == 'keep' else str(each))}"
            for key, each in vars(self.options).items()
            if each != getattr(Options, key) and key != "confirm"
        ]
        return f"salt-run cmha.patch {' '.join(words)} confirm=True"


def _is_changing(report: Report) -> bool:
    return bool({"pending", "shutting down"} & {*report["nodes"].values()})


def _without(reasons: dict[str, str], names: Container[str]) -> dict[str, str]:
    return {name: why for name, why in reasons.items() if name not in names}
