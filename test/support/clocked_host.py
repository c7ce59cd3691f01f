"""A host on a played clock: its real resource agent, and the tools that this agent calls."""

import functools
import math
import os
import subprocess
from pathlib import Path
from typing import NamedTuple

import guarded_host
from clocked_unit import Unit
from played_host import agent_template

INTERVAL = 30
TIMEOUTS = {
    "server": {"start": 900, "stop": 300, "monitor": 120},
    "agent": {"start": 300, "stop": 300, "monitor": 60},
}
# The hosts' uptime when the clock begins
BOOTED = 5000
_FAR_AHEAD, _EPOCH = 10**6, 1_800_000_000
_NO_SUCH_OBJECT = 105


class Call(NamedTuple):
    host: "Host"
    action: str
    code: int
    began: int
    ended: int
    said: str


@functools.cache
def _rendered(formula, role):
    return agent_template(formula, role).render(
        service=f"cloudera-scm-{role}", port=7180, agent_processes="^NONE="
    )


class Host:
    """``attributes`` are its private node attributes. ``healer_says`` changes with its healer's words.
    ``jobs`` and ``properties`` are what systemd lists, and by unit what it shows. ``terminals`` has
    their lines. ``is_watched``: cmha-hold@ is active for the service's unit."""

    def __init__(self, pair, name, habits):
        self.pair, self.name, self.habits, self.unit = pair, name, habits, Unit(habits)
        self.folder, self.failed_at = pair.folder / name, -math.inf
        self.attributes, self.healer_says = {}, None
        self.jobs, self.properties, self.terminals = [], {}, []
        self.is_watched, self.version = True, "7.4.4"
        for each in ("etc", "proc", "run/systemd/system", "var/run/cmha-heal"):
            (self.folder / each).mkdir(parents=True)
        self._install("agent", _rendered(pair.formula, pair.role))

    def _install(self, name, text):
        text = text.replace("/proc/uptime", f"{self.pair.folder}/uptime")
        text = text.replace("=/run/cmha-guard", "=/var/run/cmha-guard")
        for path in ("/proc/", "/var/", "/etc/", "/run/systemd"):
            text = text.replace(path, f"{self.folder}{path}")
        text = text.replace("GUARD=/usr/lib/cmha/guard", f"GUARD={self.folder}/guard")
        (self.folder / name).write_text(Path(__file__).with_suffix(".sh").read_text() + text)

    @property
    def runs(self):
        return self.unit.runs

    @property
    def outside(self):
        """All that its resource agent could see change."""
        return self.unit.state, self.unit.pid, self.unit.page, self.healer_says

    def call(self, action, **variables):
        pair, began = self.pair, self.pair.now
        variables = {
            "PATH": os.environ["PATH"],
            "OCF_RESOURCE_INSTANCE": "service",
            "OCF_RESKEY_crm_feature_set": "3.16.1",
            **({"OCF_RESKEY_CRM_meta_on_node": self.name} if pair.names_nodes else {}),
            "OCF_RESKEY_CRM_meta_timeout": TIMEOUTS[pair.role][action] * 1000,
            "OCF_RESKEY_CRM_meta_interval": INTERVAL * 1000 if action == "monitor" else 0,
            **variables,
        }
        pair.action = action
        code, said = self._run([action], variables, began + TIMEOUTS[pair.role][action])
        pair.action = None
        pair.calls.append(Call(self, action, code, began, pair.now, said))
        return code

    def _run(self, words, variables, deadline, program="agent"):
        with subprocess.Popen(
            ["sh", self.folder / program, *words],
            env={name: str(value) for name, value in variables.items()},
            **dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE),
            text=True,
        ) as agent:
            try:
                self._answer(agent, deadline)
            except BaseException:
                agent.kill()
                raise
            said = agent.stderr.read()
        assert all(each.startswith("ocf-exit-reason:") for each in said.splitlines()), said
        return agent.returncode, said

    def _answer(self, agent, deadline):
        for line in agent.stdout:
            tool, *words = line.split()
            code, *printed = getattr(_Tools(self), tool)(*words)
            assert self.pair.now < deadline, f"{self.pair.action} has timed out"
            print(code, r"\n".join(printed), file=agent.stdin, flush=True)

    def heals(self, standby, is_lacking=False):
        """What cmha-heal has noted, for good."""
        word = "lacking" if is_lacking else "whole"
        self.note_healing(word, standby, _FAR_AHEAD if is_lacking else 0)

    def note_healing(self, word, standby, lacked):
        notes, self.healer_says = self.folder / "var/run/cmha-heal", (word, standby)
        (notes / "verdict").write_text(f"1 {_FAR_AHEAD} {word} 0\n")
        (notes / "standby").write_text(f"1 {standby} {lacked}\n")

    def lose_mount(self):
        point = self.folder / f"var/lib/cloudera-scm-{self.pair.role}"
        (self.folder / "etc/fstab").write_text(f"filer:/export {point} nfs rw 0 0\n")
        (self.folder / "proc/mounts").write_text("/dev/sda / ext4 rw 0 0\n")

    def by_hand(self, state):
        """``systemctl restart`` makes the unit active anew, and ``systemctl stop`` inactive."""
        self.unit.stop()
        if state == "active":
            self.unit.start()

    def install_guard(self):
        service, units = f"cloudera-scm-{self.pair.role}", self.folder / "etc/systemd/system"
        (units / f"{service}.service.d").mkdir(parents=True)
        (units / f"{service}.service.d/cmha-guard.conf").touch()
        (units / "cmha-hold@.service").touch()
        own = f"{service} cloudera-scm-supervisord" if self.pair.role == "agent" else service
        peer = "b" if self.name == "a" else "a"
        self._install(
            "guard", guarded_host.render(self.name, peer, service, resource="service", units=own)
        )

    def systemctl(self, verb):
        """A person's ``stop``, ``start`` or ``restart``. Returns whether the start guard has allowed it."""
        service = f"cloudera-scm-{self.pair.role}"
        if verb != "start":
            self.tell_of_stop(service, verb)
            self.unit.stop()
        if verb != "stop":
            self.jobs = [f"7 {service}.service start waiting"]
            is_allowed, self.jobs = self.tell("ask") == 0, []
            if not is_allowed:
                return False
            self.unit.start()
        return True

    def tell_of_stop(self, unit, verb="stop"):
        if self.is_watched:
            self.is_watched = False
            self.jobs += [f"7 {unit}.service {verb} waiting"]
            self.jobs += [f"8 cmha-hold@{unit}.service {verb} running"]
            self.tell("note-stop", unit)
            self.jobs = []

    def tell(self, *words):
        """The start guard. Returns its exit code."""
        return self._run(words, {"PATH": os.environ["PATH"]}, math.inf, "guard")[0]

    @property
    def is_held(self):
        return "cmha-stopped" in self.pair.record


class _Tools:
    """Each returns its exit code, and the lines that it prints."""

    def __init__(self, host):
        self.host, self.pair, self.unit = host, host.pair, host.unit

    def sleep(self, seconds, end=0):
        """The agent sleeps for a second between two looks. Where nothing happens, that second is up to a
        minute."""
        longest, before = min(60, int(end) - BOOTED - self.pair.now), self.host.outside
        if self.unit.state != "active" or self.unit.age == 0 or longest <= 0:
            self.pair.advance(math.ceil(float(seconds)))
        else:
            self.pair.advance(longest, until=lambda: self.host.outside != before)
        return (0,)

    def date(self):
        return 0, str(_EPOCH + self.pair.now)

    def systemctl(self, verb, *words):
        if verb in ("is-system-running", "list-jobs"):
            return 0, *(self.host.jobs if verb == "list-jobs" else ["running"])
        if verb == "show" and "--all" in words:
            state = self.unit.state if words[-1].endswith(self.pair.role) else "active"
            usual = {"ActiveState": state, "Job": "", "ActiveEnterTimestampMonotonic": 1000}
            usual["MainPID"] = 7 if words[-1].endswith("supervisord") else ""
            shown = {**usual, **self.host.properties.get(words[-1], {})}
            return 0, *(f"{name}={value}" for name, value in shown.items())
        if verb == "show":
            return self._show(" ".join(words[:-1]), words[-1])
        if words[-1].startswith("cmha-hold@"):
            if f"cmha-hold@cloudera-scm-{self.pair.role}.service" in words:
                self.host.is_watched = verb == "start"
            return (0,)
        if words[-1].endswith("supervisord"):
            return (0,)
        if verb == "start":
            self.unit.start()
        if verb == "stop":
            seconds = self.unit.habits.stop if self.unit.state == "active" else 0
            self.unit.stop()
            self.pair.advance(seconds)
        return (0,)

    def _show(self, properties, name):
        if "LoadState" in properties:
            return 0, "LoadState=not-found" if name == "supervisord" else "LoadState=loaded"
        if "InactiveExitTimestamp" in properties:
            return 0, f"ActiveState={self.unit.state}", f"InactiveExitTimestamp=@{_EPOCH}"
        if "ActiveState" in properties:
            return 0, f"ActiveState={self.unit.state}"
        if "Job" in properties:
            return 0, "Job=7" if self.unit.starts_at > self.unit.now else "Job="
        if "ExecMainPID" not in properties:
            return (0,)
        return (0, "ExecMainPID=7") if name.endswith("supervisord") else self._show_process()

    def _show_process(self):
        process = self.host.folder / f"proc/{self.unit.pid}"
        if not process.exists():
            process.mkdir()
            (process / "stat").write_text(f"1 (java) S{' 0' * 18} {self.unit.began + BOOTED}00\n")
        if self.unit.habits.systemd < 235:  # RHEL 7's fails at a property that it doesn't know
            return 1, f"ExecMainPID={self.unit.pid}"
        return 0, f"ExecMainPID={self.unit.pid}", f"NRestarts={self.unit.restarts}"

    def crm_node(self):
        return 0, self.host.name

    def pgrep(self, *words):
        return (0 if "corosync" in words and self.host in self.pair.online else 1,)

    def rpm(self, *form):
        return 0, "0" if "INSTALLTIME" in form[0] else f"ii {self.host.version}"

    def crm_attribute(self, *words):
        name = _value("--name", words)
        self.pair.record.pop(name, None)
        if "--update" in words:
            self.pair.record[name] = " ".join(words[words.index("--update") + 1 :])
        return (0,)

    def _print_cib(self):
        """What the start guard reads of it. test_start_guard.py has the real one."""
        pair = self.pair
        properties = {**pair.record, "maintenance-mode": "true" if pair.is_paused else "false"}
        if pair.is_paused:
            properties["cmha-pause"] = "version=1&amp;by=ann&amp;since=&amp;reason=a%20restore"
        tags = ["cmha-start-guard", *(["cmha-hold"] if pair.holds else [])]
        return (
            '<cib have-quorum="1">',
            *(f'<nvpair name="{name}" value="{value}"/>' for name, value in properties.items()),
            '<primitive id="service" class="ocf" provider="cm"/>',
            *(f'<tag id="{tag}"><obj_ref id="service"/>' for tag in tags),
            *(f'<node_state uname="{each.name}" join="member">' for each in pair.online),
            f'<lrm_rsc_op id="service_last_0" on_node="{self.host.name}" op-status="0"/>',
        )

    def wall(self, *words):
        self.host.terminals += " ".join(words).split("|")
        return (0,)

    def journalctl(self, *words):
        (seconds,) = (each[len("--since=-") : -1] for each in words if each.startswith("--since"))
        since = self.pair.now - int(seconds)
        return 0, *(line for when, line in self.unit.journal if when >= since)

    def curl(self, *words):
        page, patience = self.unit.page, int(_value("--max-time", words))
        if page == "closed":
            return (7,)
        if page == "silent" or self.unit.habits.page_seconds > patience:
            self.pair.advance(patience)
            return (28,)
        self.pair.advance(self.unit.habits.page_seconds)
        needs_no_database = page == "500" and words[-1].endswith("/")
        return 0, f"{200 if needs_no_database else page}  0.000"

    def cibadmin(self, *words):
        """test_ocf_agent_tools.py has the real tool answer these queries."""
        query = " ".join(words)
        if query == "--query":
            return 0, *self._print_cib()
        if "cmha-peer-lacked-seconds" in query:
            is_found = self.pair.drawn_to is not None
        elif "node_state" in query:
            hosts = self.pair.usable if "fail-count" in query else self.pair.online
            is_found = bool(set(hosts) - {self.host})
        elif "cmha-self-heal" in query:
            is_found = (self.host.folder / "var/run/cmha-heal/verdict").exists()
        else:
            is_found = self.pair.is_moved
        return (0, query) if is_found else (_NO_SUCH_OBJECT,)

    def crm_resource(self, *words):
        if "--cleanup" in words:
            return (self.pair.clean_up(self.pair.host(_value("--node", words))),)
        if "--refresh" in words:
            host = self.pair.host(_value("--node", words))
            self.pair.active = None if self.pair.active is host else self.pair.active
            return (self.pair.clean_up(host),)
        if "--locate" in words:
            return (0, self.pair.active.name) if self.pair.active else (0,)
        seconds = self.pair.failure_timeout
        return (0, f"{seconds}s") if seconds else (_NO_SUCH_OBJECT,)

    def attrd_updater(self, node_of_environment, *words):
        name = _value("--name", words)
        if "--update" in words:
            host = self.pair.host(_value("--node", words)) if "--node" in words else self.host
            host.attributes[name] = _value("--update", words)
            return (0,)
        # Pacemaker 2.1.5 answers only for the node that the environment names, in spite of --all
        if "--node" in words:
            node_of_environment = _value("--node", words)
        return 0, *(
            f'name="{name}" host="{each.name}" value="{each.attributes[name]}"'
            for each in self.pair.online
            if name in each.attributes and node_of_environment in ("any", each.name)
        )


def _value(option, words):
    return words[words.index(option) + 1]
