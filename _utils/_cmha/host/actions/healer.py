"""The service cmha-heal looks every few seconds, and acts by ``checks/self_heal.py``. It needs no Salt."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import time
from dataclasses import asdict, fields
from typing import Any

from _cmha.checks.self_heal import Cluster, Healing, Message
from _cmha.cib import configuration, dependencies, heal_constraint
from _cmha.cloudera import heal_note, needs, needs_agent, needs_server, roles
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.lacks import Prober
from _cmha.fencing import in_cib
from _cmha.pacemaker import alert_spool, crm_mon
from _cmha.util.mounts import is_within

# A private node attribute: it reaches the peer, and neither the CIB nor the scheduler
_MESSAGE = "cmha-lacks-1"
_PAUSE_SECONDS, _IDLE_PAUSE_SECONDS = 5, 8
# How often Pacemaker's status is read while all is well
_CLUSTER_SECONDS = 30
# The process then ends when all is well, and its next one has the code of the last sync
_LIFE_SECONDS = 600
_TOOL_SECONDS = 20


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
        self._prober = Prober(HostFiles(), settings["role"], settings["skipped"])
        noted = heal_note.load().get("healing", {})
        self._healing = Healing(
            **{each.name: noted[each.name] for each in fields(Healing) if each.name in noted}
        )
        self._cluster: Cluster | None = None
        self._cluster_mounts: list[str] = []
        self._read_at, self._is_silent, self.is_alert = 0.0, False, False

    def step(self) -> None:
        word, line = "off", None
        try:
            if self._cluster or self._read_cluster():
                word, line = self._look_and_act()
        except (OSError, subprocess.SubprocessError):  # no cluster runs here, or it doesn't answer
            self._cluster = None
        if not self._cluster:
            self._healing, self.is_alert = Healing(next_move=self._healing.next_move), False
        heal_note.save(
            word, self._healing.agent_answered, {"healing": asdict(self._healing), "line": line}
        )

    def _look_and_act(self) -> tuple[str, str | None]:
        healing, began = self._healing, heal_note.now()
        healing.see(self._prober.look(self._directories()), began, heal_note.now())
        messages = self._read_messages()
        self.is_alert = bool(
            healing.lacking or healing.takes_over or healing.last_failure or messages
        )
        if self.is_alert or began - self._read_at >= _CLUSTER_SECONDS:
            self._read_cluster()
        if not (cluster := self._cluster):
            _set_attribute(0)
            return "off", None
        if self.is_alert or cluster.failures:
            healing.packages = self._packages()
        verdict = healing.decide(cluster, messages.get(cluster.peer, {}))
        if (message := healing.tell(cluster)) != messages.get(cluster.here, {}):
            _tell_peer(message)
        if verdict.cause:
            self._report("move", cluster.peer, verdict.cause)
        if self.is_alert:
            _set_attribute(cluster.seconds * healing.takes_over)
        if verdict.retry:
            self._report("retry", cluster.here, healing.last_failure)
            _run("crm_resource", "--cleanup", "--resource", self._resource, "--node", cluster.here)
        was_silent, self._is_silent = (
            self._is_silent,
            healing.is_agent_silent(cluster, self._prober.agent_answers),
        )
        if self._is_silent and not was_silent:
            self._report("restart", cluster.here, f"the agent on {cluster.here} has fallen silent")
        return (
            "silent" if self._is_silent else "lacking" if healing.lacking else "whole",
            verdict.line,
        )

    def _directories(self) -> set[str]:
        """Those in use by what this host or the active one knows. Pacemaker watches its own mounts."""
        paths = {needs_server.DIRECTORY}
        if self._settings["role"] == "agent":
            unused = needs_agent.unused_directories(
                set(roles.read_note(self._settings["roles_note"]))
            )
            if self._cluster and self._cluster.active == [self._cluster.peer]:
                unused -= self._healing.heard.get("states", {}).keys()
            paths = {*needs_agent.DIRECTORIES, self._prober.lib_dir} - unused
        return {
            path
            for path in paths
            if not any(is_within(path, each) for each in self._cluster_mounts)
        }

    def _read_cluster(self) -> Cluster | None:
        xml, self._read_at, self._cluster = _run("cibadmin", "--query"), heal_note.now(), None
        if not (seconds := heal_constraint.read_seconds(xml)):
            return None
        try:
            seen = crm_mon.status(_run("crm_mon", "-1", "--inactive", "--output-as=xml"))
        except subprocess.CalledProcessError:  # before Pacemaker 2.0.3
            seen = crm_mon.status(_run("crm_mon", "--as-xml", "--inactive"))
        service, nodes = seen["resources"][self._resource], self._settings["nodes"]
        online = {
            name for name, each in seen["nodes"].items() if crm_mon.condition(each) == "online"
        }
        is_managed = service["managed"] and not seen["maintenance"]
        is_moved = any(
            each["resource"] == self._resource for each in configuration.move_constraints(xml)
        )
        broken = {
            name
            for name, each in seen["resources"].items()
            if each["failed"] or not each["started"]
        }
        # only cmha's agents notice a process that is stuck in its end, and so have the host fenced
        is_ours = configuration.agent(xml, self._resource).startswith("ocf:cm:")
        devices = set(in_cib.devices(xml))
        has_device = not devices or bool(devices - broken)
        self._cluster_mounts = dependencies.list_mounts(
            list(dependencies.read_primitives(xml).values())
        )
        self._cluster = Cluster(
            here=nodes[0],
            peer=nodes[1],
            seconds=seconds,
            active=service["nodes"],
            is_started=bool(service["started"]) and not service["failed"],
            is_managed=is_managed,
            is_settled=is_managed and online >= set(nodes) and not is_moved,
            can_fence=is_ours and has_device and in_cib.fences(xml, seen["fencing"]),
            failures={
                each["node"]: each
                for each in seen["failures"]
                if each["resource"] == self._resource
            },
        )
        return self._cluster

    def _read_messages(self) -> dict[str, Message]:
        """By node. The tool also fails while no node has said anything."""
        printed = _run("attrd_updater", "--query", "--all", "--name", _MESSAGE, check=False)
        return {
            # newer Pacemakers print a backslash before each quote
            node: json.loads(text.replace(r"\"", '"') if text.startswith("{\\") else text)
            for node, text in re.findall(r'host="(.*?)" value="(\{.+\})"', printed)
        }

    def _packages(self) -> dict[str, str]:
        if self._settings["role"] != "server":
            return {}
        printed = _run(*needs.rpm_query("server"), check=False) if shutil.which("rpm") else ""
        return needs.rpm_packages(printed) or needs.debian_packages(HostFiles(), "server")

    def _report(self, task: str, node: str, text: str) -> None:
        print(f"{task} of {self._resource}: {text}", flush=True)
        if os.path.isdir(spool := self._settings["spool"]):
            alert_spool.leave(
                spool, kind="heal", task=task, node=node, rsc=self._resource, desc=text
            )


def _tell_peer(message: Message) -> None:
    _run("attrd_updater", "--private", "--name", _MESSAGE, "--update", json.dumps(message))


def _set_attribute(seconds: int) -> None:
    change = ("--update", str(seconds)) if seconds else ("--delete",)
    _run("attrd_updater", "--name", heal_constraint.ATTRIBUTE, *change)


def _run(*command: str, check: bool = True) -> str:
    return subprocess.run(
        command, capture_output=True, text=True, timeout=_TOOL_SECONDS, check=check
    ).stdout
