"""cmha.recover looks, takes the first step of ``checks/recovery.py``, and looks again."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace
from typing import Any

from _cmha.actions import advice, clients, life_signs, proof, recording, restart, start
from _cmha.actions.joining import Joining
from _cmha.actions.pair import Pair, refusal
from _cmha.actions.stepwise import Outcome, Report
from _cmha.checks import brief, recovery, situation
from _cmha.checks.recovery import Kind, Plan, State, Step
from _cmha.checks.situation import Known, Situation
from _cmha.master import arguments, lock
from _cmha.master.client import CURED_BY_SYNC, HostError, Interrupted
from _cmha.pacemaker import crm_mon
from _cmha.reports import patch_runs
from _cmha.util.findings import Finding

Opts = dict[str, Any]
# Which of a plan's steps are meant
Aim = Callable[[Plan], tuple[Step, ...]]

# Of findings: the report has to fit on a screen
_SHOWN = 3
# By what ``log_ends`` says
_ENDS = {
    "shutdown": "a clean shutdown",
    "fencing": "a fencing",
    "abrupt": "an end without a shutdown or a fencing, as after a crash or a loss of power",
}
_PATCH_SECONDS = 3600


def recover(
    opts: Opts, site: str, pairs: list[dict[str, Any]], confirm: bool, **words: list[str]
) -> dict[str, Outcome]:
    """By pair, what docs/commands.md describes. ``words``: the nodes of ``is_off`` and ``use``."""
    if not confirm and (holder := lock.find_holder(opts, site)):
        raise refusal("site-locked", holder, "wait until that has ended")
    pairs = sorted(pairs, key=lambda each: each["role"] != "server")
    reports = clients.seen(opts, [(site, pair) for pair in pairs])[0]
    actions = [_Recover(opts, site, pair, report) for pair, report in zip(pairs, reports)]
    for action in actions:
        action.prepare(words["is_off"], words["use"])
    if confirm:
        _restore_service(actions)
        _restore_standbys(actions)
    return {action.pair["pair"]: action.outcome(confirm) for action in actions}


def what_next(site: str, pairs: dict[str, Outcome], confirm: bool) -> str | None:
    if unknown := [each["needs_off"] for each in pairs.values() if each["needs_off"]]:
        return advice.ask_for_word(site, unknown)
    is_listed = not confirm and any(each["steps"] for each in pairs.values())
    return "nothing was touched; confirm=True does it" if is_listed else None


def _tell_end(causes: dict[str, Any]) -> str | None:
    """Of what ``cmha_causes.causes`` returns."""
    ends = causes.get("ends")
    if not ends:
        return None
    if (causes["cib_written"] or 0) <= causes["booted"]:
        shown = _ENDS.get(ends["boot"])
        return f"before the last boot, the log shows {shown}" if shown else None
    shown = (
        "a crash of Corosync or Pacemaker"
        if ends["cluster"] == "abrupt"
        else _ENDS.get(ends["cluster"])
    )
    return f"the host has stayed up, and its cluster's log shows {shown}" if shown else None


def _restore_service(actions: list[_Recover]) -> None:
    """The servers come first, since the roles need them."""
    for number, action in enumerate(actions):
        earlier = [each for each in actions[:number] if each.taken]
        if earlier and action.report["findings"]:
            action.look()
            is_back = any(each.pair["role"] == "server" and each.seen.is_served for each in earlier)
            action.learn(is_server_new=is_back and action.pair["role"] == "agent")
        servers = [each for each in actions[:number] if each.pair["role"] == "server"]
        if action.pair["role"] == "agent" and servers:
            action.learn(is_server_away=not any(each.seen.is_served for each in servers))
        action.go(lambda plan: plan.to_service)
        action.learn(is_server_new=False)


def _restore_standbys(actions: list[_Recover]) -> None:
    for action in actions:
        if action.report["findings"] and any(each.taken for each in actions if each is not action):
            action.look()
        action.go(lambda plan: plan.to_good)


class _Recover(Pair):
    action: Any = "recover"

    def __init__(self, opts: Opts, site: str, pair: dict[str, Any], report: Report):
        super().__init__(opts, site, pair)  # type: ignore[no-untyped-call]
        self.opts, self.report, self.known = opts, report, Known()
        self.joining = Joining(self)
        self.happened: list[str] = []
        self.taken: list[Step] = []
        self.error: HostError | None = None

    @property
    def seen(self) -> Situation:
        return situation.read(self.site, self.pair, self.report, self.known)

    @property
    def plan(self) -> Plan:
        return recovery.plan(self.seen)

    def apply(self, hosts: list[str], *sls: str, **pillar: Any) -> None:
        super().apply(hosts, *sls, cmha_as_it_is=True, **pillar)  # type: ignore[no-untyped-call]

    def learn(self, **facts: Any) -> None:
        self.known = replace(self.known, **facts)

    def look(self) -> None:
        self.report = clients.seen(self.opts, [(self.site, self.pair)])[0][0]

    def prepare(self, is_off: Collection[str], use: Collection[str]) -> None:
        """Checks the person's word, and finds out what has happened. Raises ``HostError``."""
        self.known = advice.recall(self.opts, self.site, self.pair)
        self.learn(off=self._nodes(is_off), used=self._nodes(use))
        for node in self.known.off:
            life_signs.refuse_if_any(self, self.report, node, is_thorough=True)
        if outdated := [host for host in self.hosts if self._is_outdated(host)]:
            self.master.sync(outdated)
            self.look()
        self._ask_silent_hosts()
        self.happened = [each.text for each in brief.select(self.pair, self.report)[:_SHOWN]]
        stopped = [node for node, state in self.report["nodes"].items() if state == "stopped"]
        self.happened += self._why_down([each for each in stopped if not self._is_taken_out(each)])

    def go(self, aim: Aim) -> None:
        # a service that lacks a role still needs its standby
        runs_on = self.plan.state is State.NOT_SERVING and not self.plan.to_service
        if (self.error and not runs_on) or not self._next(aim):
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

    def outcome(self, confirm: bool) -> Outcome:
        seen, plan = self.seen, self.plan
        steps = self.taken if confirm else plan.steps
        is_open = self._next(lambda each: each.steps) is not None
        uncured = [] if is_open and not confirm else self.report["findings"]
        found = list(dict.fromkeys([*(self.error.findings if self.error else ()), *uncured]))
        left = self._tell_what_is_left(plan) if uncured else [each.line for each in plan.notes]
        happened = [
            line for line in self.happened if not any(each.startswith(line) for each in left)
        ]
        return {
            "health": self.report["health"],
            "service": self.report["service"],
            "is_served": seen.is_served,
            "is_done": seen.is_served and not is_open and not self.error,
            "happened": happened if steps else [],
            "steps": [each.line for each in steps],
            "left": left,
            "needs_off": plan.needs_off,
            "error": self.error and str(self.error),
            "findings": found,
        }

    def _tell_what_is_left(self, plan: Plan) -> list[str]:
        """The causes, and then what happens next. A note takes the place of a finding's own advice."""
        is_explained = plan.needs_off or plan.notes
        told = []
        for each in brief.select(self.pair, self.report)[:_SHOWN]:
            if why := self._why_not_mounted(each):
                told.append(f"{each.text}; {why}")
            elif brief.is_fault_of_host(each, self.report):
                told.append(each.line)
            elif not self.error:
                told.append(each.text if is_explained else each.line)
        told += [each.line for each in plan.notes]
        if recovery.goes_on_by_itself(self.seen):
            told.append("once that is fixed, the pair goes on by itself")
        return told

    def _why_not_mounted(self, finding: Finding) -> str | None:
        """What this run has met, where it has tried the mount that a finding is about."""
        reasons = {
            node.name: self.known.unmountable[node.name]
            for node in self.seen.nodes
            if finding.host in (None, node.host)
            and finding.subject in node.unmounted
            and node.name in self.known.unmountable
        }
        if len(set(reasons.values())) > 1:
            return "; ".join(f"on {node}: {why}" for node, why in reasons.items())
        return next(iter(reasons.values()), None)

    # --- from step to step -----------------------------------------------------------------------

    def _walk(self, aim: Aim) -> None:
        """No step is taken twice. A proof that fails may show that a move is the next one."""
        # of a service that lacks a role, a standby's return doesn't have to bring that role back
        was_incomplete = self.plan.state is State.NOT_SERVING and not self.plan.to_service
        while self._next(aim):
            self._take_steps(aim)
            if was_incomplete:
                self.look()
                if self.plan.state is State.NOT_SERVING:
                    return
            try:
                self._prove()
            except Interrupted:
                raise
            except HostError:
                self.look()
                if not self._next(aim):
                    raise

    def _take_steps(self, aim: Aim) -> None:
        takers = {
            Kind.MOUNT: self._mount,
            Kind.START: self._start,
            Kind.ALONE: self._go_on_alone,
            Kind.FENCE: self._fence,
            Kind.JOIN: self._join,
            Kind.MANAGE: self._end_maintenance,
            Kind.CLEANUP: self._clean_up,
            Kind.MOVE: self._move,
            Kind.RESTART: self._restart,
        }
        while step := self._next(aim):
            self.taken.append(step)
            if step.kind is Kind.WAIT:  # the proof does that
                self.learn(is_server_new=False)
                return
            with self.step(step.line.partition(": ")[0], [self.host_of[step.node]]):
                takers[step.kind](step)
            self._look_at_hosts()

    def _look_at_hosts(self) -> None:
        """What clients have met is asked again only where a move may follow from it."""
        if self.seen.service.is_shut_in:
            self.look()
        else:
            self.report = self.health()

    def _next(self, aim: Aim) -> Step | None:
        return next((step for step in aim(self.plan) if not step.is_among(self.taken)), None)

    def _prove(self) -> None:
        """Nobody waits for a start that Pacemaker won't make, or that is certain to fail. And a host
        whose minion is silent can prove nothing."""
        seen = self.seen
        is_held_up = seen.maintenance != "off" or any(each.is_unclean for each in seen.nodes)
        candidates = [seen.active] if seen.active else seen.members
        lacks_something = all(each.faults for each in candidates) or self.known.is_server_away
        is_hopeless = not seen.is_served and lacks_something
        if is_held_up or is_hopeless or not any(each.is_member for each in candidates):
            self.look()
            return
        members = [each.host for each in seen.members]
        if not self.roles and self.pair["role"] == "agent":
            self.health()
        self.roles = dict.fromkeys(self.roles, self.known_roles)
        with (
            self.step(proof.describe(self, self.report), members),
            proof.watching(self, self.report) as proven,
        ):
            proven.demand(proven.wait(members))
        self.report = proven.report

    # --- the steps -------------------------------------------------------------------------------

    def _mount(self, step: Step) -> None:
        """On both hosts at once where they lack the same: a filer that is away costs one wait. A mount that
        fails has changed nothing, and is no step."""
        self.taken.pop()
        alike = (each for each in self.plan.steps if each.kind is Kind.MOUNT)
        steps = {
            self.host_of[each.node]: each for each in alike if each.resources == step.resources
        }
        for host, why in self.master.ask(
            list(steps), "cmha_start.mount", list(step.resources)
        ).items():
            if why:
                self.learn(unmountable={**self.known.unmountable, steps[host].node: str(why)})
            else:
                self.taken.append(steps[host])

    def _start(self, step: Step) -> None:
        if not self._is_still_due_after_patch(step):
            return
        if not self._have_same_files():  # a reconfiguration has come half-way
            self.apply(self.hosts, "cmha.corosync")
        self._start_as_it_is(self.hosts)

    def _go_on_alone(self, step: Step) -> None:
        if self._is_still_due_after_patch(step):
            self._start_alone(step.node, is_peer_off=True)

    def _fence(self, step: Step) -> None:
        if not self._is_still_due_after_patch(step):
            return
        self._ask_silent_hosts()  # the other pair may have taken minutes
        if step not in self.plan.steps:
            self.taken.pop()
            return
        recording.note_fencing(self.peer_of(step.node))
        self._start_alone(step.node, is_peer_off=False)
        self.learn(has_tried_fencing=True)

    def _join(self, step: Step) -> None:
        node, host, peer = step.node, self.host_of[step.node], self.peer_of(step.node)
        is_needed = step in self.plan.to_service
        if is_needed and not self._is_still_due_after_patch(step):
            return
        report = self.report
        service = "running" if node in report["service"]["seen"] else "stopped"
        self.joining.refuse(report, node, peer, service)
        left = self.joining.drawn_back(report, node)
        if why := self._why_it_would_move(step, left) or self._why_its_patch_keeps_it(node):
            self._hold(node, why)
            return
        self._take_over_from_patch(node)
        if left:
            self.joining.clear(node, peer, left, [])
        try:
            self.joining.refuse_drift(report, node, peer)
        except HostError:
            if not self._have_same_files():
                raise
            self._start_as_it_is([host])
            self.joining.clean_up(host, node=node)
        else:
            self.joining.bring_back(host, node, True, [])

    def _end_maintenance(self, step: Step) -> None:
        host = self.host_of[step.node]
        self.master.need([host], "cmha_pause.probe", self.resource)
        if ends := self.master.need([host], "cmha_maintenance.ends", self.resource)[host]:
            raise refusal(
                "resume-would-interrupt",
                f"Pacemaker would then {ends[0]}",
                "see salt-run cmha.plan",
            )
        self.master.need([host], "cmha_maintenance.leave")
        if any(each.is_unclean and each.may_be_off for each in self.seen.nodes):
            self._start_alone(step.node, is_peer_off=False)  # Pacemaker fences nobody in that mode

    def _clean_up(self, step: Step) -> None:
        if why := self._why_it_would_move(step, []):
            self._hold(step.node, why)
            return
        for resource in step.resources:
            self.joining.clean_up(self.host_of[step.node], resource, node=step.node)

    def _move(self, step: Step) -> None:
        before, node, origin = self.seen, step.node, self.peer_of(step.node)
        report = self.health()
        try:
            self.refuse_unless_it_moves(report, origin, node)
        except Interrupted:
            raise
        except HostError as error:
            self._hold(node, str(error))
            return
        self.clear_moves(report)
        # with roles, the target would take the move back by itself, whatever speaks against the origin
        self.roles = {each: [] for each in self.roles}
        try:
            proof.move(self, report, node)
        except HostError as error:
            self._after_failed_move(before, node, error)

    def _after_failed_move(self, before: Situation, node: str, error: HostError) -> None:
        """On its old host the service has a new process, which may serve: the proof shows that."""
        origin = self.peer_of(node)
        if isinstance(error, Interrupted):
            raise error
        service = self.health()["service"]
        where, has_a_role = service["nodes"], bool(service.get("roles", {}).get(node))
        if where == [node] and (has_a_role or not recovery.may_move_back(before, origin)):
            raise error.retold(f"{self.resource} has moved to {node}, but {error}") from None
        if where == [node]:
            self.move(node, origin, [])
        elif where != [origin]:
            raise error
        why = f"the move didn't help, and {self.resource} is on {origin} again: {error}"
        self.learn(held={**self.known.held, node: why})

    def _restart(self, _step: Step) -> None:
        done = restart.restart(self.opts, self.site, self.pair, confirm=True)
        if done["error"]:
            raise HostError(done["error"], findings=done["findings"])

    # --- what the steps share --------------------------------------------------------------------

    def _start_alone(self, node: str, is_peer_off: bool) -> None:
        host, peer = self.host_of[node], self.peer_of(node)
        if self.report["nodes"][peer] == "stopped":
            self.master.need([self.host_of[peer]], "cmha_corosync.leave")
        self.apply([host], "cmha.firewall")
        seconds = self.pair["timeouts"]["online"]
        self.master.need([host], "cmha_start.alone", peer, is_peer_off, seconds)

    def _start_as_it_is(self, hosts: list[str]) -> None:
        start.note_preparation(hosts)
        self.apply(hosts, "cmha.firewall")
        with start.guarded(self.master, self.pair, hosts):
            self.master.need(hosts, "cmha_start.with_peer", self.pair["timeouts"]["online"])

    def _have_same_files(self) -> bool:
        first, second = self.master.need(self.hosts, "cmha_host.pending", planned=True).values()
        return bool(first["unwritten"] == second["unwritten"])

    def _why_it_would_move(self, step: Step, cleared: list[str]) -> str | None:
        """To stop a service that runs is for a person to choose, unless its host is at fault."""
        if step in self.plan.to_service:
            return None
        moves = self.joining.moves_back(self.report, step.node, self.peer_of(step.node), cleared)
        return moves and f"{step.node} is left as it is. {moves}"

    def _hold(self, node: str, why: str) -> None:
        """The last step isn't taken after all."""
        self.taken.pop()
        self.learn(held={**self.known.held, node: why})

    def _record_return(self, node: str) -> None:
        """An entry names one node, and that of this run names the fenced one."""
        place, cause = (self.site, self.pair["pair"]), f"cmha.recover use={node}"
        with recording.of_action(self.opts, place, "rejoin", cause, node) as entry:
            entry.note_step(cause)
            entry.end(None)

    # --- a host that a patch has out -------------------------------------------------------------

    def _is_still_due_after_patch(self, step: Step) -> bool:
        """Waits for the node's packages, since no other host can serve. They may change the host."""
        node = self.known.patching
        if node is None or (node != step.node and step.kind is not Kind.START):
            return True
        host = self.host_of[node]
        if not self._ask_for_patch(host, self.pair["timeouts"].get("patch", _PATCH_SECONDS)):
            raise refusal(
                "host-busy", f"{host} still installs its packages", "wait for their end", host
            )
        self._look_at_hosts()
        if step not in self.plan.to_service:
            self.taken.pop()
            return False
        self._take_over_from_patch(node)
        return True

    def _why_its_patch_keeps_it(self, node: str) -> str | None:
        if node != self.known.patching:
            return None
        outcome = self._ask_for_patch(self.host_of[node], 0)
        if outcome and (node in self.known.used or not (outcome["patch"] or {}).get("error")):
            return None
        how = "has failed" if outcome else "is still running"
        command = patch_runs.load(self.opts, self.site, self.pair["pair"]).command
        return f"the patch of {node} {how}; to continue: {command or 'repeat it'}"

    def _ask_for_patch(self, host: str, seconds: int) -> dict[str, Any] | None:
        """``None`` while it is still running."""
        run = patch_runs.load(self.opts, self.site, self.pair["pair"])
        answers = self.master.need([host], "cmha_patch.outcome", run.id, seconds)
        outcome: dict[str, Any] | None = answers[host]
        return outcome

    def _take_over_from_patch(self, node: str) -> None:
        if node == self.known.patching:
            place = (self.opts, self.site, self.pair["pair"])
            run = replace(patch_runs.load(*place), node=None, boot_id=None, deadline=0)
            patch_runs.save(patch_runs.path_of(*place), run)
            self.learn(patching=None)

    # --- before the first step -------------------------------------------------------------------

    def _ask_silent_hosts(self) -> None:
        """A host that has crashed may be fenced though it answers a ping. One that is out may not."""
        seen = self.seen
        is_fencing_already = bool(seen.members) and seen.has_fencing and not seen.lacks_quorum
        signs = {}
        for node in seen.nodes:
            is_out = self._is_taken_out(node.name)
            if node.may_be_off and (is_out or not (seen.active or is_fencing_already)):
                signs[node.name] = life_signs.find(self, self.report, node.name, is_thorough=is_out)
        found = {node: sign for node, sign in signs.items() if sign}
        is_reached = bool(found) and not seen.active and life_signs.are_clients_served(self.pair)
        self.learn(signs_of_life=found, is_reached=is_reached)

    def _is_taken_out(self, node: str) -> bool:
        return node in self.known.left or node == self.known.patching

    def _is_outdated(self, host: str) -> bool:
        if why := self.report["silent"].get(host):
            return why.code in CURED_BY_SYNC
        return (
            self.report["nodes"][self.name_of[host]] == "stopped"
            and "saved" not in self.report["hosts"][host]
        )

    def _why_down(self, nodes: list[str]) -> list[str]:
        """One line for what the logs of both hosts show."""
        fencings = self.report["fencing"]["last"]
        told = [
            self.joining.how_fenced(node, self.peer_of(node), fencings[node])
            for node in nodes
            if fencings.get(node)
        ]
        hosts = [self.host_of[node] for node in nodes if not fencings.get(node)]
        by_end: dict[str, list[str]] = {}
        for host, causes in (self.master.ask(hosts, "cmha_causes.causes") if hosts else {}).items():
            if not isinstance(causes, HostError) and (end := _tell_end(causes)):
                by_end.setdefault(end, []).append(host)
        return told + [f"{' and '.join(each)}: {end}" for end, each in by_end.items()]

    def _nodes(self, words: Collection[str]) -> list[str]:
        return [
            node["name"] for word in words for node in arguments.nodes(word, self.pair["nodes"])
        ]
