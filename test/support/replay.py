"""
A host whose tools print what test/data/recordings has, for the real code of status, recover and the healer.

What no recording has is played: the service, the BMC, and the scheduler's forecast on a CIB of cmha's making.
"""

import functools
import json
import os
import subprocess
from pathlib import Path

import facts
import masters
import salt.config
import salt.loader
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.checks import host_findings, host_state, recovery, situation, status
from _cmha.cib import configuration
from _cmha.host.actions import heal_tools
from _cmha.host.answers import cmha_seen, crm_forecast
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded, cmha_daemons
from _cmha.master import answers
from _cmha.master.client import HostError
from _cmha.util import polling
from _cmha.util.findings import ERROR, Finding

RECORDINGS = Path(__file__).resolve().parents[1] / "data/recordings"
PLATFORMS = sorted(each.name for each in RECORDINGS.iterdir() if each.is_dir())
SERVER = "cloudera-scm-server"
PAIR = {
    **masters.PAIR,
    "site": "lab",
    "resource": SERVER,
    "service": SERVER,
    "has_fence_devices": True,
    "nodes": [{**node, "id": node["name"]} for node in masters.PAIR["nodes"]],
}
# Where a file lacks a command, this one of the same host has it
_COMPLETED_BY = {"peer-confirmed-off": "peer-lost-fencing-fails", "healing": "failed-start"}
# Only healthy.json has what a tool says of itself, or of an option that it doesn't know
_TIMELESS = ("pacemakerd --features", "corosync -v")
_NEWER_OPTIONS = ("--output-as=xml", "--timeout=5000ms")


def read(platform, name):
    return json.loads((RECORDINGS / platform / f"{name}.json").read_text())


@functools.cache
def _loader(host):
    own = {"id": host, "grains": {"id": host, "init": "systemd"}, "pillar": {}}
    local = {"file_client": "local", "extension_modules": os.devnull}
    return salt.loader.minion_mods({**salt.config.DEFAULT_MINION_OPTS, **own, **local})


class Replay:
    """``first`` has answers that come before the recorded ones, each once. ``asked`` lists the commands."""

    def __init__(self, platform, name, monkeypatch, clock):
        self.recorded = read(platform, name) + read(platform, _COMPLETED_BY.get(name, name))
        self._healthy = read(platform, "healthy")
        self.here = self.recorded[0]["host"]
        self.peer = "cms2" if self.here == "cms1" else "cms1"
        self.is_peer_lost = name.startswith("peer-")
        self.first, self.asked = [], []
        bmc = {"works": True, "why": None, "late": False}
        for owner, attribute, played in (
            (cmha_bounded, "_answer", lambda command, *_, **__: self.answer(command)),
            (cmha_bounded, "_of_itself", lambda _, find: find()),
            (heal_tools, "run", self._run_for_healer),
            (salt.utils.path, "which", lambda tool: None if tool == "corosync-objctl" else tool),
            (polling, "time", clock),
            (cmha_daemons, "hanging", list),
            (cmha_daemons, "missing", list),
            (cmha_daemons, "lasts", lambda _: False),
            (cmha_sbd, "goes_by_quorum", lambda: False),
            (configuration, "file", lambda: "/nonexistent/cib.xml"),
            (cmha_fencing, "ask", lambda *_, **__: bmc),
            (crm_forecast, "_after", lambda *_: {SERVER: {"started": [self.here]}}),
        ):
            monkeypatch.setattr(owner, attribute, played)

    def answer(self, command):
        command = list(command)
        self.asked.append(command)
        for each in self.first:
            if each["command"] == command:
                self.first.remove(each)
                return each
        for each in self.recorded:
            if each["command"] == command:
                return each
        for each in self._healthy:
            tool, option = each["command"][0], each["command"][-1]
            is_refused = option in _NEWER_OPTIONS and each["retcode"] != 0
            is_alike = (tool, option) == (command[0], command[-1])
            if is_alike and (is_refused or " ".join(command) in _TIMELESS):
                return each
        raise AssertionError(
            f"{' '.join(command)} isn't recorded; add it to test/recorder/on_host.py"
        )

    def _run_for_healer(self, *command, check=True):
        if {"--update", "--delete", "--cleanup"} & set(command):
            self.asked.append(list(command))
            return ""
        answer = self.answer(command)
        if answer["retcode"] in heal_tools.NOT_CONNECTED or (check and answer["retcode"]):
            raise subprocess.CalledProcessError(answer["retcode"], command[0])
        return answer["stdout"]

    def call(self, function, *arguments):
        """A function of the host's side, as the minion calls it."""
        return _loader(self.here).run(function, *arguments)

    def status(self):
        """The pair's report. A peer that is there has seen the same."""
        seen = self.call(self._look)
        hosts = [self.here] if self.is_peer_lost else [self.here, self.peer]
        health = {host: _with_service(seen, host) for host in hosts}
        for each in health.values():
            assert answers.problem("cmha_host.health", each) is None
        silence = Finding("host-silent", ERROR, f"{self.peer} doesn't answer", host=self.peer)
        silent = {self.peer: HostError.of(silence, state=host_state.SILENT)}
        return status.judge(PAIR, health, silent if self.is_peer_lost else {})

    def plan(self, **known):
        return recovery.plan(situation.read("lab", PAIR, self.status(), situation.Known(**known)))

    def _look(self):
        with cmha_bounded.hurry(4, 10):
            seen = {**cmha_seen.cluster(), "survival": {}, "since": {}}
            if not seen["cluster"]:
                return {**seen, "saved": {"has_service": True, "fences": True, "is_paused": False}}
            try:
                return {**seen, **self._foresee(seen)}
            except CommandExecutionError as error:
                return {**seen, "unsure": str(error)}

    def _foresee(self, seen):
        started = seen["cluster"]["resources"].get(SERVER, {}).get("started", [])
        hears = None if self.is_peer_lost else crm.hears(self.peer)
        return {
            "survival": {
                node: {**each, "why": host_findings.to_json(each["why"])}
                for node, each in crm_forecast.survival(SERVER).items()
            },
            "since": {node: configuration.since(seen["cib"], SERVER, node) for node in started},
            "ring": {"hears": hears, "missing_rules": []},
            "drift": cmha_fencing.unconfigured(seen["cib"]),
        }


def _with_service(seen, host):
    """The service runs where Pacemaker has started it."""
    told = {key: each for key, each in seen.items() if key not in ("cib", "waits")}
    runs = host in seen["since"]
    service = {**facts.answer("cmha_host.health")["service"], "running": runs}
    return facts.health(**told, service=service, answers=runs)
