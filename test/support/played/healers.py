"""The real healers of a played pair. Pacemaker's tools, the probes, the survey and the clock are played."""

import functools
import json
import re
import subprocess
from pathlib import Path
from types import SimpleNamespace

from played import facts_of, mishaps
from played.protection import Protection
from played.world import Flaw, Process

from _cmha.cib import heal_constraint
from _cmha.cloudera import heal_note, lacks, life, mounting, packages, running
from _cmha.cloudera.inspected_host import REACH
from _cmha.fencing import manual
from _cmha.host.actions import heal_surveyor, heal_tools, healer
from _cmha.pacemaker import crm_mon

SECONDS = 30  # self_heal
_RESTART_SECONDS = 15
_WATCHDOG = """<cluster_property_set id="cib-bootstrap-options">
  <nvpair id="watchdog" name="stonith-watchdog-timeout" value="45s"/>
</cluster_property_set>"""
_STOP = """<cluster_property_set id="cmha-record">
  <nvpair id="stopped" name="cmha-stopped" value="version=1"/>
</cluster_property_set>"""
_FILES = Path(healer.__file__).resolve().parents[4] / "cmha/files/heal"


@functools.cache
def _commands_after_a_stop():
    """What the service's unit has Pacemaker's tools do."""
    if "heal release" not in (_FILES / "cmha-heal.service").read_text():
        return []
    lines = re.findall(r"attrd_updater .*", (_FILES / "heal.jinja").read_text())
    return [each.replace("'", "").split() for each in lines]


class Healers:
    """One for each host of the site. ``lateness``: seconds that a private attribute needs to the peer."""

    def __init__(self, site):
        self.site, self.lateness = site, 0
        self.lines, self.surveys, self.tools = {}, 0, mishaps.Counter()
        self._running, self._notes, self._back_at = {}, {}, {}
        self._pair = self._host = None

    def patches(self):
        surveyor = SimpleNamespace(take=self._survey, forget=lambda: None)
        return [
            (heal_tools, "run", self._run),
            (heal_surveyor, "Surveyor", lambda *_: surveyor),
            (mounting, "has_failed_at_boot", lambda *_: self._host.has_mount_failed_at_boot),
            (mounting, "list_next", lambda _, points: points),
            (mounting, "begin", self._mount),
            (crm_mon, "status", lambda _: facts_of.cluster(self._pair)),
            (lacks.Prober, "_run_apart", lambda _, looks: self._probe(looks)),
            (packages, "read_dpkg", facts_of.read_dpkg),
            (healer, "HostFiles", lambda: facts_of.files(self._pair, self._host)),
            (
                life,
                "load",
                lambda *_: life.Record(deaths=self._host.life.deaths, looked=heal_note.now()),
            ),
            (running, "find_processes", lambda *_: [self._host.process in facts_of.ALIVE]),
            (healer, "call_within", lambda _seconds, function, _otherwise: function()),
            (healer, "shutil", SimpleNamespace(which=lambda _: None)),
            (healer.Healer, "_report", lambda *_: None),
            (heal_note, "now", lambda: self.site.now - self._host.booted + 60),
            (heal_note, "load", lambda: json.loads(json.dumps(self._notes.get(self._life, {})))),
            (heal_note, "save", self._save),
        ]

    @property
    def are_idle(self):
        return not any(each.is_alert for each in self._running.values())

    def look_on_all(self, pair):
        for host in pair.hosts:
            is_moving = pair.operation and any(each.has_points for each in pair.hosts)
            if is_moving and Flaw.HEALER_RESTARTS in host.flaws:
                host.flaws.remove(Flaw.HEALER_RESTARTS)
                self.stop(pair, host)
                self._back_at[host] = self.site.now + _RESTART_SECONDS
            if self.site.now >= self._back_at.get(host, 0):
                self.look(pair, host)

    def look(self, pair, host):
        self._pair, self._host = pair, host
        self._running = {key: each for key, each in self._running.items() if _is_alive(*key)}
        if _is_alive(*self._life):
            if self._life not in self._running:
                self._running[self._life] = healer.Healer(_settings(pair, host))
            self._running[self._life].step()

    def stop(self, pair, host):
        """Its next look is that of a new process."""
        self._pair, self._host = pair, host
        self._running.pop(self._life, None)
        for command in _commands_after_a_stop() if host.is_member else ():
            self._run(*command)

    @property
    def _life(self):
        return self._host, self._host.booted

    def _save(self, _word, _answered, note):
        self._notes[self._life] = note
        self.lines[self._host.name] = note["line"]
        self._host.verdict = note["standby"]

    def _survey(self, question, _seconds):
        self.surveys += 1
        return facts_of.survey(self._pair, self._host, question["asks_devices"])

    def _probe(self, looks):
        """A directory that hangs gives no answer; the others of the agent are local."""
        pair, host = self._pair, self._host
        shared = facts_of.SHARED[pair.role]
        local = {"error": None, "unmounted": None, "source": None}
        found = {name: local for name in looks if name.startswith("/") and name != shared}
        if Flaw.HANGING not in host.flaws:
            found[shared] = facts_of.directory(host, shared)
        return {**found, REACH: facts_of.reach(pair, host), "agent": host.process is Process.RUNS}

    def _run(self, tool, *words, check=True):
        if not self._host.is_member:
            raise subprocess.CalledProcessError(102, tool)
        mishap = self.tools.count()
        if mishap is mishaps.Kind.TOOL_HANGS:
            raise subprocess.TimeoutExpired(tool, 20)
        if mishap and check:
            raise subprocess.CalledProcessError(1, tool)
        if mishap:
            return ""
        if tool == "cibadmin":
            return _cib(self._pair)
        if tool == "crm_resource":
            self._act()
            self._pair.clean_up(self._host, self._pair.resource)
        return self._attrd_updater(words) if tool == "attrd_updater" else ""

    def _mount(self, _files, _point):
        actor = self._pair.actor
        self._act()
        self._pair.mount(self._host)
        self._pair.actor = actor

    def _act(self):
        if self._pair.actor == "Pacemaker":
            self._pair.actor = "healing"

    def _attrd_updater(self, words):
        name, attributes = words[words.index("--name") + 1], self._host.attributes
        if "--query" in words:
            values = {each.name: self._value(each, name) for each in self._pair.members}
            return "".join(f'host="{node}" value="{value}"\n' for node, value in values.items())
        if "--private" in words:
            attributes[name] = [*attributes.get(name, ())[-20:], (self.site.now, words[-1])]
            return ""
        self._act()
        if "--delete" in words:
            attributes.pop(name, None)
        else:
            attributes[name], self._host.has_had_points = words[-1], True
        return ""

    def _value(self, host, name):
        latest = self.site.now - (0 if host is self._host else self.lateness)
        arrived = [value for sent, value in host.attributes.get(name, ()) if sent <= latest]
        return arrived[-1] if arrived else ""


def _is_alive(host, booted):
    return host.is_on and host.booted == booted and Flaw.NO_HEALER not in host.flaws


def _settings(pair, host):
    return {
        "role": pair.role,
        "resource": pair.resource,
        "nodes": [host.name, pair.peer(host).name],
        "skipped": [],
        "roles_note": "/nonexistent",
        "spool": "/nonexistent",
    }


def _cib(pair):
    if not pair.has_service:
        return "<cib><configuration><constraints/></configuration></cib>"
    agents = {
        Protection.FENCING: {f"fence-{each.name}": "fence_ipmilan" for each in pair.hosts},
        Protection.MANUAL: {manual.ID: "fence_cmha_manual"},
    }.get(pair.protection, {})
    devices = [f'<primitive id="{it}" class="stonith" type="{agents[it]}"/>' for it in agents]
    states = [
        f'<node_state uname="{each.name}"><nvpair name="{heal_constraint.ATTRIBUTE}"/></node_state>'
        for each in pair.hosts
        if each.has_points
    ]
    return f"""<cib><configuration><crm_config>{_WATCHDOG if pair.watchdogs else ""}
      {_STOP if pair.stop else ""}</crm_config><nodes/>
      <resources>
        <primitive id="{pair.resource}" class="ocf" provider="cm" type="{pair.role}"/>{"".join(devices)}
      </resources>
      <constraints>
        <rsc_location id="{heal_constraint.ID}" rsc="{pair.resource}">
          <rule><expression value="{SECONDS}"/></rule>
        </rsc_location>
      </constraints>
    </configuration><status>{"".join(states)}</status></cib>"""
