"""The service cmha-heal looks every few seconds, and acts by the rules in ``checks``."""

from __future__ import annotations

import os
import shutil
import subprocess
import time
from typing import Any

from _cmha.checks import heal_check, heal_retry, self_heal
from _cmha.checks.heal_check import Survey
from _cmha.checks.heal_memory import Check, Cluster, Failure, Memory, Moves, View
from _cmha.cib import configuration, dependencies, heal_constraint
from _cmha.cloudera import heal_note, lacks, needs_agent, needs_server, packages, roles
from _cmha.cloudera.host_files import HostFiles
from _cmha.fencing import in_cib
from _cmha.host.actions import heal_surveyor, heal_tools
from _cmha.pacemaker import alert_spool, crm_mon
from _cmha.util import mounts

_PAUSE_SECONDS, _IDLE_PAUSE_SECONDS = 5, 8
# How often Pacemaker's status is read while all is well
_CLUSTER_SECONDS = 30
# The process then ends when all is well, and its next one has the code of the last sync
_LIFE_SECONDS = 600
# For how long the standby's survey of itself counts, and the one that the active host sends
_OWN_SURVEY_SECONDS, _SENT_SURVEY_SECONDS = 60, 600
_NO_PACKAGES = packages.Installed({}, [])


def main(settings: dict[str, Any]) -> None:
    healer, end = Healer(settings), heal_note.now() + _LIFE_SECONDS
    while healer.is_alert or heal_note.now() < end:
        began = heal_note.now()
        healer.step()
        pause = _PAUSE_SECONDS if healer.is_alert else _IDLE_PAUSE_SECONDS
        time.sleep(max(began + pause - heal_note.now(), 1))


class Healer:
    """``settings``: see ``formula_map.healer``."""

    def __init__(self, settings: dict[str, Any]) -> None:
        self._settings, self._resource = settings, settings["resource"]
        self._prober = lacks.Prober(HostFiles(), settings["role"], settings["skipped"])
        self._surveyor = heal_surveyor.Surveyor(settings, heal_note.SURVEY)
        self._memory = Memory.from_json(heal_note.load().get("healing", {}))
        self._cluster: Cluster | None = None
        self._cluster_mounts: list[str] = []
        self._sent: tuple[int, Survey] | None = None
        self._read_at, self._is_silent, self.is_alert = 0.0, False, False

    def step(self) -> None:
        word, line = "off", None
        try:
            if self._cluster or self._read_cluster():
                word, line = self._look_and_act()
        except (OSError, subprocess.SubprocessError):  # no cluster runs here, or it doesn't answer
            self._cluster = None
        if not self._cluster:
            self._memory = Memory(moves=Moves(next_move=self._memory.moves.next_move))
            self._surveyor.forget()
            self.is_alert = False
        note = {"healing": self._memory.to_json(), "line": line}
        heal_note.save(word, self._memory.agent.agent_answered, note)

    def _look_and_act(self) -> tuple[str, str | None]:
        """Returns the word for the resource agents, and a line for status."""
        memory, began = self._memory, heal_note.now()
        is_suspected = lacks.HUNG_UP in memory.hearing.message.states.values() or bool(
            memory.tries.last_failure
        )
        states = self._prober.look(self._directories(), is_suspected)
        memory.looks.see(states, began, heal_note.now())
        messages = heal_tools.read_messages()
        self.is_alert = bool(
            memory.looks.lacking or memory.moves.takes_over or memory.tries.last_failure or messages
        )
        if self.is_alert or began - self._read_at >= _CLUSTER_SECONDS:
            self._read_cluster()
        if not (cluster := self._cluster):
            return "off", None
        view = self._observe(cluster, messages.get(cluster.peer, {}))
        move, retry = self_heal.decide(view), heal_retry.decide(view)
        self._move(cluster, move)
        self._retry(cluster, retry)
        self._ask_for_survey(move.needs_check or retry.needs_check)
        if (message := self_heal.tell(view).to_json()) != messages.get(cluster.here, {}):
            heal_tools.send_message(message)
        return self._watch_agent(cluster), retry.line or move.line

    def _observe(self, cluster: Cluster, heard: dict[str, Any]) -> View:
        memory, now = self._memory, self._memory.looks.now
        memory.hearing.hear(heard, cluster, now)
        memory.moves.see(cluster, now)
        heal_retry.observe(memory, cluster)
        installed = self._read_packages() if self.is_alert or cluster.failures else _NO_PACKAGES
        return View(cluster, memory, installed, self._survey(cluster))

    def _move(self, cluster: Cluster, decision: self_heal.Decision) -> None:
        had_points = cluster.has_points or self._memory.moves.takes_over
        self_heal.remember(self._memory, decision)
        if decision.cause:
            self._report("move", cluster.peer, decision.cause)
        if decision.draws_service:
            heal_tools.give_points(cluster.seconds)
        elif had_points:
            heal_tools.take_points()

    def _retry(self, cluster: Cluster, decision: heal_retry.Decision) -> None:
        heal_retry.remember(self._memory, decision)
        if decision.cleans_up:
            self._report("retry", cluster.here, self._memory.tries.last_failure)
            heal_tools.clean_up(self._resource, cluster.here)

    def _watch_agent(self, cluster: Cluster) -> str:
        was_silent = self._is_silent
        self._is_silent = self_heal.watch_agent(self._memory, cluster, self._prober.agent_answers)
        if self._is_silent and not was_silent:
            self._report("restart", cluster.here, f"the agent on {cluster.here} has fallen silent")
        if self._is_silent:
            return "silent"
        return "lacking" if self._memory.looks.lacking else "whole"

    # --- the costly checks -----------------------------------------------------------------------

    def _ask_for_survey(self, is_needed: bool) -> None:
        """The next message asks. Its number tells the answer from one to an earlier request."""
        moves = self._memory.moves
        if not is_needed:
            moves.asked_at = 0
        elif not moves.asked_at:
            moves.asked_at = int(self._memory.looks.now)

    def _survey(self, cluster: Cluster) -> Check | None:
        """The standby asks, the active host answers, and the standby compares."""
        if self._memory.moves.asked_at:
            return self._check(cluster)
        if request := self._memory.hearing.message.asks:
            self._answer(request)
        else:
            self._surveyor.forget()
        return None

    def _check(self, cluster: Cluster) -> Check | None:
        of_peer = heal_tools.read_survey(cluster.peer, self._memory.moves.asked_at)
        if of_peer is None:
            return None
        running = (of_peer["needs"] or {}).get("running") or {}
        hangs = lacks.HANGS in self._memory.hearing.message.states.values()
        question = {"java": running.get("java"), "asks_devices": hangs}
        own = self._surveyor.take(question, _OWN_SURVEY_SECONDS)
        if own is None:
            return None
        role, skipped = self._settings["role"], self._settings["skipped"]
        return heal_check.judge(role, skipped, cluster, own, of_peer)

    def _answer(self, request: int) -> None:
        survey = self._surveyor.take({"java": None, "asks_devices": False}, _SENT_SURVEY_SECONDS)
        if survey is None or self._sent == (request, survey):
            return
        states = self._memory.looks.states
        unmounted = [path for path, state in states.items() if state == lacks.UNMOUNTED]
        heal_tools.send_survey(request, heal_check.for_peer(survey, unmounted))
        self._sent = (request, survey)

    # --- what is there ---------------------------------------------------------------------------

    def _directories(self) -> set[str]:
        """Those in use by what this host or the active one knows. Pacemaker watches its own mounts."""
        paths = {needs_server.DIRECTORY}
        if self._settings["role"] == "agent":
            known_roles = set(roles.read_note(self._settings["roles_note"]))
            unused = needs_agent.unused_directories(known_roles)
            if self._cluster and self._cluster.active == [self._cluster.peer]:
                unused -= self._memory.hearing.message.states.keys()
            paths = {*needs_agent.DIRECTORIES, self._prober.lib_dir} - unused
        return {
            path
            for path in paths
            if not any(mounts.is_within(path, each) for each in self._cluster_mounts)
        }

    def _read_cluster(self) -> Cluster | None:
        """``None`` where the CIB has no constraint for healing."""
        self._cluster = None
        xml, self._read_at = heal_tools.read_cib(), heal_note.now()
        here, peer = self._settings["nodes"]
        has_points = heal_constraint.has_points(xml, here)
        if not (seconds := heal_constraint.read_seconds(xml)):
            if has_points:
                heal_tools.take_points()
            return None
        seen = heal_tools.read_status()
        service = seen["resources"][self._resource]
        online = {
            name for name, each in seen["nodes"].items() if crm_mon.condition(each) == "online"
        }
        is_managed = service["managed"] and not seen["maintenance"]
        is_moved = any(
            each["resource"] == self._resource for each in configuration.move_constraints(xml)
        )
        # only cmha's agents notice a process that is stuck in its end, and so have the host fenced
        is_ours = configuration.agent(xml, self._resource).startswith("ocf:cm:")
        primitives = dependencies.read_primitives(xml)
        self._cluster_mounts = dependencies.list_mounts(list(primitives.values()))
        self._cluster = Cluster(
            here=here,
            peer=peer,
            seconds=seconds,
            active=service["nodes"],
            is_started=bool(service["started"]) and not service["failed"],
            is_managed=is_managed,
            is_settled=is_managed and online >= {here, peer} and not is_moved,
            has_fencing=is_ours and in_cib.fences(xml, seen["fencing"]),
            has_points=has_points,
            failures={
                each["node"]: Failure(each["task"], crm_mon.failure(each))
                for each in seen["failures"]
                if each["resource"] == self._resource
            },
        )
        return self._cluster

    def _read_packages(self) -> packages.Installed:
        if self._settings["role"] != "server":
            return _NO_PACKAGES
        if shutil.which("rpm"):
            found = packages.read_rpm(heal_tools.run(*packages.rpm_query("server"), check=False))
            if found.versions:
                return found
        return packages.read_dpkg(HostFiles(), "server")

    def _report(self, task: str, node: str, text: str) -> None:
        print(f"{task} of {self._resource}: {text}", flush=True)
        if os.path.isdir(spool := self._settings["spool"]):
            alert_spool.leave(
                spool, kind="heal", task=task, node=node, rsc=self._resource, desc=text
            )
