"""The service cmha-heal looks every few seconds, and acts by the rules in ``checks``."""

from __future__ import annotations

import os
import shutil
import sys
import time
from typing import Any

from _cmha.checks import heal_check, heal_retry, heal_standby, self_heal
from _cmha.checks.heal_check import Survey
from _cmha.checks.heal_memory import Check, Cluster, Failure, Memory, Moves, View
from _cmha.cib import configuration, dependencies, heal_constraint, record
from _cmha.cloudera import (
    heal_note,
    lacks,
    life,
    needs_agent,
    needs_server,
    packages,
    roles,
    running,
)
from _cmha.cloudera.disks import Disks
from _cmha.cloudera.host_files import HostFiles
from _cmha.fencing import in_cib
from _cmha.host.actions import heal_mounter, heal_surveyor, heal_tools, heal_trouble
from _cmha.pacemaker import alert_spool, crm_mon
from _cmha.util import mounts
from _cmha.util.deadline import call_within

_PAUSE_SECONDS, _IDLE_PAUSE_SECONDS = 5, 8
# How often Pacemaker's status is read while all is well
_CLUSTER_SECONDS = 30
# The process then ends when all is well, and its next one has the code of the last sync
_LIFE_SECONDS = 600
# For how long the standby's survey of itself counts, and the one that the active host sends
_OWN_SURVEY_SECONDS, _SENT_SURVEY_SECONDS = 60, 600
# The command line of a process whose storage hangs may hang too
_PROCESSES_SECONDS = 3
_NO_PACKAGES = packages.Installed({}, [])
_WEIGHTS = {"start": 1, "stop": 2}


def main(settings: dict[str, Any]) -> None:
    healer, end = Healer(settings), heal_note.now() + _LIFE_SECONDS
    python = _identify_python()
    while healer.is_alert or heal_note.now() < end:
        if _identify_python() != python:
            print("Python has changed on disk, so cmha-heal is restarting", flush=True)
            return
        began = heal_note.now()
        healer.step()
        pause = _PAUSE_SECONDS if healer.is_alert else _IDLE_PAUSE_SECONDS
        time.sleep(max(began + pause - heal_note.now(), 1))


def _identify_python() -> list[tuple[int, float]]:
    """An upgrade of Salt replaces it, and a process then fails at each module that it hasn't loaded yet."""
    try:
        return [
            (each.st_ino, each.st_mtime) for each in map(os.stat, (sys.executable, os.__file__))
        ]
    except OSError:
        return []


class Healer:
    """``settings``: see ``formula_map.healer``."""

    def __init__(self, settings: dict[str, Any]) -> None:
        self._settings, self._resource = settings, settings["resource"]
        self._surveyor = heal_surveyor.Surveyor(settings, heal_note.SURVEY)
        noted = heal_note.load()
        self._memory = Memory.from_json(noted.get("healing", {}))
        self._trouble = heal_trouble.Trouble()
        # For the resource agents and status, see heal_note
        self._word, self._standby, self._lacked = (
            "off",
            heal_standby.UNKNOWN,
            noted.get("lacked", 0),
        )
        self._line: str | None = None
        role, skipped = settings["role"], settings["skipped"]
        self._declared = settings.get("directories", ())
        self._prober = lacks.Prober(HostFiles(), role, skipped, self._memory.shared, self._declared)
        self._mounter = heal_mounter.Mounter(HostFiles())
        self._installed = _NO_PACKAGES
        self._cluster: Cluster | None = None
        self._cluster_mounts: list[str] = []
        self._sent: tuple[int, Survey] | None = None
        self._read_at, self._is_silent, self.is_alert = 0.0, False, False

    def step(self) -> None:
        try:
            has_constraint = self._cluster or self._read_cluster()
            self._word, self._line = self._look_and_act() if has_constraint else ("off", None)
        except Exception as error:  # whatever it is, the next look goes on with what is known
            self._trouble.note(error)
            self._cluster, self._standby = None, heal_standby.UNKNOWN
            if self._trouble.is_cluster_stopped:
                self._rest()
            elif self._trouble.lasting:
                self._word, self._line, self.is_alert = "off", None, False
        else:
            self._trouble.end()
            if not self._cluster:
                self._rest()
        note = {
            "healing": self._memory.to_json(),
            "line": self._line,
            "standby": self._standby,
            "lacked": self._lacked,
            "trouble": self._trouble.lasting,
        }
        heal_note.save(self._word, self._memory.agent.agent_answered, note)

    def _rest(self) -> None:
        """No cluster runs here, or its CIB asks for no healing."""
        moves = Moves(next_move=self._memory.moves.next_move)
        self._memory = Memory(moves=moves, shared=self._memory.shared)
        self._surveyor.forget()
        self._word, self._line, self.is_alert = "off", None, False

    def _look_and_act(self) -> tuple[str, str | None]:
        """Returns the word for the resource agents, and a line for status."""
        memory, began = self._memory, heal_note.now()
        states = self._prober.look(self._directories(), self._hints())
        has_changed = states != memory.looks.states
        memory.looks.see(states, began, heal_note.now())
        if memory.looks.lacking:
            self._lacked = memory.looks.now
        is_expected = bool(memory.hearing.heard) and not self._trouble.has_last_look_failed
        messages = heal_tools.read_messages(is_expected)
        heard = messages.get(self._settings["nodes"][1], {})
        may_act = self._prober.misses or (self._prober.unmounted and self._mounter.is_due)
        has_news = has_changed or heard != memory.hearing.heard or bool(may_act)
        is_old = began - self._read_at >= _CLUSTER_SECONDS
        if (
            is_read := has_news
            or is_old
            or self.is_alert
            or self_heal.is_alert(memory, self._cluster)
        ):
            self._read_cluster()
        if not (cluster := self._cluster):
            return "off", None
        view = self._observe(cluster, heard, is_read)
        move, retry = self_heal.decide(view), heal_retry.decide(view)
        self._move(cluster, move)
        self._retry(cluster, retry)
        answer, self._standby = heal_standby.answer(view), heal_standby.hear(view)
        self._ask_for_survey(move.needs_check or retry.needs_check or answer.needs_check)
        points = self._prober.unmounted if heal_retry.may_mount(cluster) else []
        self._mounter.keep_trying(points, only_failed_at_boot=not heal_retry.is_start_due(cluster))
        self.is_alert = self_heal.is_alert(memory, cluster) or bool(view.misses or view.deaths)
        message = heal_standby.tell(self_heal.tell(view), view, answer).to_json()
        if message != messages.get(cluster.here, {}):
            heal_tools.send_message(message)
        return self._watch_agent(cluster), retry.line or move.line or answer.line

    def _hints(self) -> lacks.Hints:
        heard, cluster = self._memory.hearing.message, self._cluster
        is_down = cluster is not None and not cluster.is_started
        is_active = cluster is not None and cluster.here in cluster.active
        settings = needs_agent.SETTINGS_DIRECTORY
        return lacks.Hints(
            is_started_here=is_active and not is_down,
            is_suspected=lacks.HUNG_UP in heard.states.values()
            or (is_down and bool(self._memory.tries.last_failure)),
            peer_misses=bool(heard.misses),
            peer_reaches=heard.reaches,
            has_settings=is_active or not self._is_the_clusters(settings),
            peers_server=heard.server if heard.has_lack else None,
        )

    def _observe(self, cluster: Cluster, heard: dict[str, Any], is_read: bool) -> View:
        """``is_read``: the cluster was read in this look. The packages are read as often."""
        memory, now = self._memory, self._memory.looks.now
        memory.hearing.hear(heard, cluster, now)
        memory.moves.see(cluster, now)
        heal_retry.observe(memory, cluster)
        has_lack = memory.looks.lacking or memory.hearing.message.has_lack or self._prober.misses
        deaths = heal_standby.count_deaths(
            life.load(HostFiles(), self._settings["role"]), cluster, now
        )
        has_deaths = deaths or memory.hearing.message.deaths
        is_told = has_lack or has_deaths or self_heal.needs_versions(memory, cluster)
        if not is_told and not self_heal.is_alert(memory, cluster):
            self._installed = _NO_PACKAGES
        elif is_read or self._installed is _NO_PACKAGES:
            self._renew_packages()
        return View(
            cluster,
            memory,
            self._installed,
            self._survey(cluster),
            self._prober.misses,
            self._prober.reaches,
            deaths,
            self._runs_unknown(cluster),
        )

    def _move(self, cluster: Cluster, decision: self_heal.Decision) -> None:
        """The tool comes first, as in ``_retry``: what has failed is neither remembered nor reported."""
        if decision.draws_service:
            heal_tools.give_points(cluster.seconds)
        elif cluster.has_points or self._memory.moves.takes_over:
            heal_tools.take_points()
        self_heal.remember(self._memory, decision)
        if decision.cause:
            self._report("move", cluster.peer, decision.cause)

    def _retry(self, cluster: Cluster, decision: heal_retry.Decision) -> None:
        if decision.cleans_up:
            heal_tools.clean_up(cluster.failures[cluster.here].resource, cluster.here)
            self._report("retry", cluster.here, self._memory.tries.last_failure)
        heal_retry.remember(self._memory, decision)

    def _watch_agent(self, cluster: Cluster) -> str:
        was_silent = self._is_silent
        self._is_silent = self_heal.watch_agent(self._memory, cluster, self._prober.agent_answers)
        if self._is_silent and not was_silent:
            self._report(
                "restart", cluster.here, f"the agent's port on {cluster.here} has stopped answering"
            )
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
        return {path for path in (*paths, *self._declared) if not self._is_the_clusters(path)}

    def _is_the_clusters(self, path: str) -> bool:
        """As in status, a link counts for its target."""
        if not self._cluster_mounts:
            return False
        host = HostFiles()
        resolve = Disks(host.root, "", host.text("/proc/self/mountinfo")).resolve
        points = {*self._cluster_mounts, *map(resolve, self._cluster_mounts)}
        return any(mounts.is_within(it, each) for it in (path, resolve(path)) for each in points)

    def _runs_unknown(self, cluster: Cluster) -> bool:
        """Asked only while a start may be tried again."""
        if cluster.is_started or not cluster.failures or cluster.here in cluster.active:
            return False
        found = running.find_processes(HostFiles(), self._settings["role"])
        return call_within(_PROCESSES_SECONDS, lambda: any(found), False)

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
            is_online=here in online,
            has_fencing=is_ours and in_cib.fences(xml, seen["fencing"]),
            has_points=has_points,
            failures=self._select_failures(xml, seen["failures"]),
            is_stopped_by_hand=bool(record.read(xml, record.STOPPED)),
        )
        return self._cluster

    def _select_failures(self, xml: str, failures: list[dict[str, Any]]) -> dict[str, Failure]:
        """A cleanup takes a whole group, so a member's failed stop has to be known."""
        counted = {self._resource}
        if any(each["resource"] != self._resource for each in failures):
            counted |= dependencies.Dependencies(xml).needed_by(self._resource)
        worst_last = sorted(failures, key=lambda each: _WEIGHTS.get(each["task"], 0))
        return {
            each["node"]: Failure(each["task"], self._describe(each), each["resource"])
            for each in worst_last
            if each["resource"] in counted
        }

    def _describe(self, failure: dict[str, Any]) -> str:
        whose = "" if failure["resource"] == self._resource else f"{failure['resource']}: "
        return f"{whose}{crm_mon.failure(failure)}"

    def _renew_packages(self) -> None:
        """rpm fails alike for a package that is gone and for a busy database. A host without a version
        would pass the gate."""
        before, self._installed = self._installed, self._read_packages()
        if before.versions and not self._installed.versions:
            raise OSError("the package manager reports no installed version of the server")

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
