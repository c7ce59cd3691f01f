"""cmha.recover looks, takes the first step of ``checks/recovery.py``, and looks again."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import Any

from _cmha.actions import advice, clients, proof, recording, start
from _cmha.actions.pair import AGENT_PORT, refusal
from _cmha.actions.rejoin import Rejoin
from _cmha.actions.stepwise import Outcome, Report
from _cmha.checks.recovery import Step, Way
from _cmha.cloudera import client_check
from _cmha.master import arguments, lock
from _cmha.master.client import CURED_BY_SYNC, HostError, Interrupted
from _cmha.pacemaker import crm_mon
from _cmha.reports import patch_runs

Opts = dict[str, Any]

# Of findings, and of a host's log: the report has to fit on a screen
_SHOWN = 2
_PATCH_SECONDS = 3600


def recover(
    opts: Opts, site: str, pairs: list[dict[str, Any]], confirm: bool, **words: list[str]
) -> dict[str, Outcome]:
    """By pair, what docs/commands.md describes. ``words``: the nodes of ``is_off`` and ``use``."""
    if not confirm and (holder := lock.find_holder(opts, site)):
        raise refusal("site-locked", holder, "wait until that has ended")
    pairs = sorted(pairs, key=lambda each: each["role"] != "server")
    reports = clients.seen(opts, [(site, pair) for pair in pairs])[0]
    actions = [_Recover(opts, site, pair, report, words) for pair, report in zip(pairs, reports)]
    for action in actions:
        action.prepare()
    for aim in ("to_service", "to_good") if confirm else ():
        for action in actions:
            action.go(aim, is_stale=any(each.taken for each in actions if each is not action))
    return {action.pair["pair"]: action.outcome(confirm) for action in actions}


def what_next(site: str, pairs: dict[str, Outcome], confirm: bool) -> str | None:
    if unknown := [each["needs_off"] for each in pairs.values() if each["needs_off"]]:
        return advice.ask_for_word(site, unknown)
    is_listed = not confirm and any(each["steps"] for each in pairs.values())
    return "nothing was touched; confirm=True does it" if is_listed else None


class _Recover(Rejoin):
    action = "recover"

    def __init__(
        self,
        opts: Opts,
        site: str,
        pair: dict[str, Any],
        report: Report,
        words: dict[str, list[str]],
    ):
        super().__init__(opts, site, pair)  # type: ignore[no-untyped-call]
        self.opts, self.report = opts, report
        off, self.used = (self._nodes(words[each]) for each in ("is_off", "use"))
        known = advice.recall(opts, site, pair)
        kept_out = {node: why for node, why in known.kept_out.items() if node not in self.used}
        self.known = replace(known, off=off, kept_out=kept_out)
        self.happened: list[str] = []
        self.taken: list[Step] = []
        self.error: HostError | None = None

    @property
    def way(self) -> Way:
        return Way({**self.pair, "site": self.site}, self.report, self.known)

    def apply(self, hosts: list[str], *sls: str, **pillar: Any) -> None:
        super().apply(hosts, *sls, cmha_as_it_is=True, **pillar)  # type: ignore[no-untyped-call]

    def prepare(self) -> None:
        """Checks the person's word, and finds out what has happened. Raises ``HostError``."""
        for node in self.known.off:
            self._refuse_if_alive(node, must_be_off=True)
        if outdated := [host for host in self.hosts if self._is_outdated(host)]:
            self.master.sync(outdated)
            self._look()
        self.happened = [each.text for each in self.report["findings"][:1]]
        self.happened += map(crm_mon.failure, self.report["failures"][:_SHOWN])
        for node, state in self.report["nodes"].items():
            if state == "stopped" and node not in (
                *self.known.kept_out,
                *self.used,
                self.known.patching,
            ):
                self.happened += self._why_down(node)

    def go(self, aim: str, is_stale: bool) -> None:
        if is_stale and self.report["findings"]:
            self._look()
            self.known = replace(self.known, is_server_new=self.pair["role"] == "agent")
        if self.error or not getattr(self.way, aim):
            return
        cause = "".join(["cmha.recover", *(f" is_off={node}" for node in self.known.off)])
        place, node = (self.site, self.pair["pair"]), next(iter(self.used), None)
        with recording.of_action(self.opts, place, "recover", cause, node) as entry:
            before = len(self.taken)
            try:
                self._walk(aim)
            except Interrupted:
                raise
            except HostError as error:
                self.error = error
                self._look()
            entry.end(self.error, "; ".join(each.line for each in self.taken[before:]))

    def outcome(self, confirm: bool) -> Outcome:
        way, report = self.way, self.report
        steps = self.taken if confirm else way.to_service + way.to_good
        is_open = bool(way.to_service or way.to_good)
        uncured = [] if is_open and not confirm else report["findings"]
        found = self.error.findings if self.error else uncured
        shown = [each.text if way.needs_off or way.notes else each.line for each in found[:_SHOWN]]
        return {
            "health": report["health"],
            "service": report["service"],
            "is_served": way.is_served,
            "is_done": way.is_served and not is_open and not self.error,
            "happened": self.happened if steps else [],
            "steps": [each.line for each in steps],
            "left": [*([] if self.error else shown), *way.notes],
            "needs_off": way.needs_off,
            "error": self.error and str(self.error),
            "findings": found,
        }

    def _walk(self, aim: str) -> None:
        """No step is taken twice. A proof that fails may show that a move is the next one."""
        while self._next(aim):
            while step := self._next(aim):
                self.taken.append(step)
                if step.kind == "wait":
                    self.known = replace(self.known, is_server_new=False)
                    break
                with self.step(step.line.partition(": ")[0], [self.host_of[step.node]]):
                    getattr(self, f"_take_{step.kind}")(step.node, self.host_of[step.node])
                self.report = self.health()
            try:
                self._prove()
            except Interrupted:
                raise
            except HostError:
                self._look()
                if not self._next(aim):
                    raise

    def _next(self, aim: str) -> Step | None:
        done = {each[:2] for each in self.taken}
        steps: list[Step] = getattr(self.way, aim)
        return next((each for each in steps if each[:2] not in done), None)

    def _prove(self) -> None:
        members = [
            self.host_of[node] for node, its in self.report["nodes"].items() if crm_mon.is_in(its)
        ]
        if (
            members
            and self.report["maintenance"] == "off"
            and not self.report["fencing"]["unclean"]
        ):
            if not self.roles and self.pair["role"] == "agent":
                self.health()
            self.roles = dict.fromkeys(self.roles, self.known_roles)
            with (
                self.step(proof.describe(self, self.report), members),
                proof.watching(self, self.report) as proven,
            ):
                proven.demand(proven.wait(members))
            self.report = proven.report

    def _look(self) -> None:
        self.report = clients.seen(self.opts, [(self.site, self.pair)])[0][0]

    def _take_start(self, _node: str, _host: str) -> None:
        if not self._have_same_files():  # a reconfiguration has come half-way
            self.apply(self.hosts, "cmha.corosync")
        self._start_as_it_is(self.hosts)

    def _take_alone(self, node: str, host: str, is_down: bool = True) -> None:
        peer = self.peer_of(node)
        if self._end_patch(node, waits=True):  # that may have taken long, and changed the host
            self.report = self.health()
            if self.taken[-1] not in self.way.to_service:
                return
        if self.report["nodes"][peer] == "stopped":
            self.master.need([self.host_of[peer]], "cmha_corosync.leave")
        self.apply([host], "cmha.firewall")
        self.master.need([host], "cmha_start.alone", peer, is_down, self.pair["timeouts"]["online"])

    def _take_fence(self, node: str, host: str) -> None:
        peer = self.peer_of(node)
        if self.report["nodes"][node] == "stopped":  # else Pacemaker has decided already
            self._refuse_if_alive(peer, must_be_off=peer == self.known.patching)
        recording.note_fencing(peer)
        self._take_alone(node, host, is_down=False)
        self.known = replace(self.known, has_tried_fencing=True)

    def _take_join(self, node: str, host: str) -> None:
        report, peer = self.report, self.peer_of(node)
        self._refuse(
            report, node, peer, "running" if node in report["service"]["seen"] else "stopped"
        )
        left = self._drawn_back(report, node)
        if self._would_move(node, left) or self._end_patch(node, waits=False) is None:
            return
        if left:
            self._clear(node, peer, left, [])
        try:
            self._refuse_drift(report, node, peer)
        except HostError:
            if not self._have_same_files():
                raise
            self._start_as_it_is([host])
            self._clean_up(host, node=node)
        else:
            self._bring_back(host, node, True, [])

    def _take_manage(self, node: str, host: str) -> None:
        self.master.need([host], "cmha_pause.probe", self.resource)
        if ends := self.master.need([host], "cmha_maintenance.ends", self.resource)[host]:
            raise refusal(
                "resume-would-interrupt",
                f"Pacemaker would then {ends[0]}",
                "see salt-run cmha.plan",
            )
        self.master.need([host], "cmha_maintenance.leave")
        if self.report["fencing"]["unclean"]:  # Pacemaker fences nobody in that mode
            self._take_alone(node, host, is_down=False)

    def _take_cleanup(self, node: str, host: str) -> None:
        if not self._would_move(node, []):
            self._clean_up(host, node=node)

    def _take_move(self, node: str, _host: str) -> None:
        report, origin = self.health(), self.peer_of(node)
        self.refuse_unless_it_moves(report, origin, node)
        self.clear_moves(report)
        self.roles = dict.fromkeys(self.roles, self.known_roles)
        try:
            proof.move(self, report, node)
        except HostError as error:
            if isinstance(error, Interrupted) or self.health()["service"]["nodes"] != [node]:
                raise
            self.move(node, origin, [])
            raise error.retold(
                f"the move didn't help, and {self.resource} is on {origin} again: {error}"
            ) from None

    def _start_as_it_is(self, hosts: list[str]) -> None:
        start.note_preparation(hosts)
        self.apply(hosts, "cmha.firewall")
        with start.guarded(self.master, self.pair, hosts):
            self.master.need(hosts, "cmha_start.with_peer", self.pair["timeouts"]["online"])

    def _have_same_files(self) -> bool:
        first, second = self.master.need(self.hosts, "cmha_host.pending", planned=True).values()
        return bool(first["unwritten"] == second["unwritten"])

    def _would_move(self, node: str, cleared: list[str]) -> bool:
        """An outage of a service that serves is for a person to choose."""
        moves = self.way.is_served and self._moves_back(
            self.report, node, self.peer_of(node), cleared
        )
        if moves:
            self._keep_out(node, f"{node} is left as it is. {moves}")
        return bool(moves)

    def _end_patch(self, node: str, waits: bool) -> bool | None:
        """Takes a node over from an unfinished patch. False if it has none, ``None`` if that keeps it."""
        if node != self.known.patching:
            return False
        host, place = self.host_of[node], (self.opts, self.site, self.pair["pair"])
        run, seconds = patch_runs.load(*place), self.pair["timeouts"].get("patch", _PATCH_SECONDS)
        seen = self.master.need([host], "cmha_patch.outcome", run.id, seconds * waits)[host]
        if waits and not seen:
            raise refusal(
                "host-busy", f"{host} still installs its packages", "wait for their end", host
            )
        if not waits and not (
            seen and (node in self.used or not (seen["patch"] or {}).get("error"))
        ):
            how = "has failed" if seen else "is still running"
            self._keep_out(
                node, f"the patch of {node} {how}; to continue: {run.command or 'repeat it'}"
            )
            return None
        patch_runs.save(
            patch_runs.path_of(*place), replace(run, node=None, boot_id=None, deadline=0)
        )
        self.known = replace(self.known, patching=None)
        return True

    def _keep_out(self, node: str, why: str) -> None:
        self.taken.pop()
        self.known = replace(self.known, kept_out={**self.known.kept_out, node: why}, spared=[node])

    def _refuse_if_alive(self, node: str, must_be_off: bool) -> None:
        host, peer_host = self.host_of[node], self.host_of[self.peer_of(node)]
        (addresses,) = (each["addresses"] for each in self.pair["nodes"] if each["id"] == host)
        why, port, sign = self.report["silent"].get(host), self.pair["port"] or AGENT_PORT, None
        if not why or why.code not in ("host-silent", "host-down"):
            sign = why.text if why else "it answers this master"
        elif self.takes_connections(host):
            sign = f"its port {port} takes connections"
        elif (
            self.pair.get("clients")
            and not self.report["service"]["seen"]
            and not client_check.fault(clients.address_of(self.pair))
        ):
            sign = f"clients are served at {clients.address_of(self.pair)}"
        elif must_be_off and peer_host not in self.report["silent"]:
            sign = self.master.need([peer_host], "cmha_start.sign_of_life", addresses, port, node)[
                peer_host
            ]
        if sign:
            raise refusal(
                "host-is-on",
                f"{host} may be on: {sign}",
                "get its salt-minion to answer, or power it off",
                host,
            )

    def _is_outdated(self, host: str) -> bool:
        if why := self.report["silent"].get(host):
            return why.code in CURED_BY_SYNC
        return (
            self.report["nodes"][self.name_of[host]] == "stopped"
            and "saved" not in self.report["hosts"][host]
        )

    def _why_down(self, node: str) -> list[str]:
        host, fenced = self.host_of[node], self.report["fencing"]["last"].get(node)
        if fenced:
            return [self._how_fenced(node, self.peer_of(node), fenced)]
        causes = self.master.ask([host], "cmha_causes.causes")[host]
        if isinstance(causes, HostError) or not (logs := [*filter(None, causes["logs"].values())]):
            return []
        if (causes["cib_written"] or 0) > causes["booted"]:
            lead, last = f"{host} hasn't booted since its cluster ended", logs[-1][-1]
        else:
            lead, last = f"{host} booted at {self.report['hosts'][host]['booted']}", logs[0][-1]
        return [
            f"{lead}; its last log line before: {' '.join(last.split(']: ', 1)[-1].split())[:70]}"
        ]

    def _nodes(self, words: Collection[str]) -> list[str]:
        return [
            node["name"] for word in words for node in arguments.nodes(word, self.pair["nodes"])
        ]
