"""A host of files, with a played clock and a played /proc, on which a shell runs a real resource agent."""

from __future__ import annotations

import functools
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

from played_host import agent_template

MAIN, SUPERVISOR, ROLE = 4001, 4002, 4003
BOOTED = 5000
TIMED_OUT = "timed out"
DASH, BASH = ("/bin/dash",), ("/bin/bash", "--posix")
FULL_DISK = "every file"

_HERE = Path(__file__).parent
_REAL_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
_PATHS = re.compile("/proc/|/var/|/etc/|/run/systemd|/usr/lib/cmha/")
_PLAYED = (
    "systemctl service init-script guard curl cibadmin crm_resource crm_node attrd_updater journalctl mount "
    "systemd-run stat sync timeout sleep date id getent signal"
).split()
# No signal leaves the played /proc. A write fails where a directory has the file's name, or by ulimit.
_PRELUDE = f"""
played() {{
    if [ -e "$SHIMS/$1" ]; then command "$@"; else (played_tool=$1 && shift && . "$SWEEP/tools.sh"); fi
}}
kill() {{ played signal "$@"; }}
timeout() {{ played timeout "$@"; }}
sleep() {{ export WAIT_ENDS="$END" && played sleep "$@"; }}
case $FAULTY_FILE in
    '') ;;
    '{FULL_DISK}') trap '' XFSZ && ulimit -S -f 0 ;;
    *.PID) PATH=$REAL_PATH mkdir -p "$HOST${{FAULTY_FILE%PID}}$$" ;;
    *) (PATH=$REAL_PATH && rm -rf "$HOST$FAULTY_FILE" && mkdir -p "$HOST$FAULTY_FILE") ;;
esac
"""
_PYTHON = "/opt/cloudera/cm-agent/bin/python3\0/opt/cloudera/cm-agent/bin/"
_COMMANDS = {
    "server": {MAIN: "java\0com.cloudera.server.cmf.Main\0"},
    "agent": {MAIN: f"{_PYTHON}cm\0agent\0", SUPERVISOR: f"{_PYTHON}supervisord\0", ROLE: "java\0"},
}


class Outcome(NamedTuple):
    """``running`` are the service's pids that are left. ``deeds`` are what the played tools have done,
    and ``hit`` the calls that a fault has hit."""

    code: int | str
    printed: frozenset[str]
    running: frozenset[int]
    deeds: frozenset[str]
    errors: str
    hit: list[str]


@functools.cache
def _render(formula, role):
    return agent_template(formula, role).render(
        service=f"cloudera-scm-{role}",
        port=7180,
        agent_port=7182,
        agent_processes="^SUPERVISOR_PROCESS_NAME=[0-9]+-cloudera-mgmt-",
    )


class Host:
    """Each run begins with the scenario's files."""

    def __init__(self, formula, folder, scenario):
        self.scenario, self.root, self._folder = scenario, folder / "host", folder
        self._service = f"cloudera-scm-{scenario.role}"
        text = _PATHS.sub(lambda path: f"{self.root}{path[0]}", _render(formula, scenario.role))
        (folder / "agent").write_text(text.replace("\nTYPE=", f"{_PRELUDE}TYPE=", 1))
        (folder / "agent").chmod(0o755)
        self._link("tools", _PLAYED, "tools.sh")
        files = {**self._list_usual_files(), **scenario.files}
        for pid, command in _COMMANDS[scenario.role].items():
            files |= self._list_files_of_process(pid, command)
        self._files = {
            f"{self.root}/{name.format(service=self._service)}": text.replace("@/", f"{self.root}/")
            for name, text in files.items()
        }
        self._folders = {str(each) for name in self._files for each in Path(name).parents}
        shutil.rmtree(self.root, ignore_errors=True)
        self.root.mkdir()

    def observe(self, shell):
        """A run without a fault, and with a shim before each program that this machine has. Returns its
        outcome, the calls in their order, and the files that were written."""
        programs = {name for folder in _REAL_PATH.split(":") for name in os.listdir(folder)}
        outcome = self._run(
            shell, self._link("shims", {*programs, *_PLAYED} - {"signal"}, "shim.sh"), {}
        )
        calls = self._read("play/calls").replace(str(self.root), "").split("\0")[:-1]
        left = (each for each in self.root.glob("var/**/*") if each.is_file())
        written = {str(each) for each in left if each.stat().st_mtime}
        written.update(self._read("play/writes").splitlines())
        return outcome, calls, sorted(each.removeprefix(str(self.root)) for each in written)

    def run_with_tool(self, shell, tool, fault, call):
        shims = self._link(f"shim-of-{tool}", [tool], "shim.sh")
        outcome = self._run(shell, shims, {"FAULT": fault, "FAULT_CALL": call})
        assert outcome.hit, f"{tool} has had no call {call}"
        return outcome

    def run_without_write(self, shell, path):
        return self._run(shell, self._link("no-shims", [], "shim.sh"), {"FAULTY_FILE": path})

    def _link(self, folder, names, script):
        folder = self._folder / folder
        if not folder.exists():
            folder.mkdir()
            for name in names:
                (folder / name).symlink_to(_HERE / script)
        return folder

    def _run(self, shell, shims, fault):
        self._build()
        scenario, tools = self.scenario, self._folder / "tools"
        variables = {
            "PATH": f"{shims}:{tools}:{_REAL_PATH}",
            "REAL_PATH": _REAL_PATH,
            "SWEEP": _HERE,
            "SWEEP_TOOLS": tools,
            "SHIMS": shims,
            "HOST": self.root,
            "TMPDIR": self.root / "tmp",
            "ACTION_ENDS": BOOTED + scenario.seconds,
            "SERVICE": self._service,
            "SUPERVISOR": scenario.supervisor,
            **{"MAIN_PID": MAIN, "SUPERVISOR_PID": SUPERVISOR, "ROLE_PID": ROLE},
            **scenario.variables,
            **fault,
        }
        done = subprocess.run(
            [*shell, self._folder / "agent", scenario.command],
            env={name: str(value) for name, value in variables.items()},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            start_new_session=True,  # clock.sh ends this group
        )
        pids = _COMMANDS[scenario.role]
        return Outcome(
            TIMED_OUT if done.returncode < 0 else done.returncode,
            frozenset(done.stdout.replace(str(self.root), "").splitlines()),
            frozenset(pid for pid in pids if (self.root / f"proc/{pid}").exists()),
            frozenset(self._read("play/deeds").replace(str(self.root), "").splitlines()),
            done.stderr.replace(str(self.root), ""),
            self._read("play/hit").split("\0")[:-1],
        )

    def _read(self, name):
        path = self.root / name
        return path.read_text() if path.exists() else ""

    def _build(self):
        for path in self._files.keys() - set(self._remove_changes(str(self.root))):
            text = self._files[path]
            os.makedirs(os.path.dirname(path), exist_ok=True)
            if text.startswith("-> "):
                os.symlink(text[3:], path)
            else:
                with open(os.open(path, os.O_CREAT | os.O_WRONLY, 0o755), "w") as file:
                    file.write(text if "\0" in text else f"{text}\n")
                os.utime(path, (0, 0))  # what has another time was written in a run

    def _remove_changes(self, folder):
        """Yields the files that the last run has left as they were."""
        for entry in list(os.scandir(folder)):
            if entry.is_dir(follow_symlinks=False):
                if entry.path in self._folders:
                    yield from self._remove_changes(entry.path)
                else:
                    shutil.rmtree(entry)
            elif entry.path in self._files and (entry.is_symlink() or not entry.stat().st_mtime):
                yield entry.path
            else:
                os.unlink(entry)

    def _list_usual_files(self):
        scenario, units = self.scenario, "etc/systemd/system"
        files = {
            "proc/uptime": str(BOOTED),
            "proc/mounts": "/dev/sda / ext4 rw 0 0",
            "proc/sys/kernel/hostname": "a",
            "proc/net/tcp": "sl local_address",
            "proc/net/tcp6": "sl local_address",
            "etc/fstab": "/dev/sda / ext4 rw 0 0",
            **{
                f"{each}/.empty": ""
                for each in ("tmp", "var/run", "var/lib", "play/ended", "proc/1/fd")
            },
            "play/count": "0 never",
            "play/sleeps": "0 0",
            "play/state": "active" if scenario.is_active else "inactive",
            "play/restarts": "NRestarts=0",
            **{f"proc/1/{name}": "" for name in ("cmdline", "environ", "cgroup", "status")},
        }
        if scenario.manager == "units":
            files["play/units"] = ""
        else:
            files["etc/init.d/{service}"] = '#!/bin/sh\nexec init-script "$@"'
        if scenario.manager != "sysvinit":
            files["run/systemd/system/empty"] = files[f"{units}/cmha-hold@.service"] = ""
            files[f"{units}/{{service}}.service.d/cmha-guard.conf"] = ""
            files["usr/lib/cmha/guard"] = 'exec guard "$@"'
        return files

    def _list_files_of_process(self, pid, command):
        scenario = self.scenario
        folder = f"proc/{pid}" if pid in scenario.running else f"play/ended/{pid}"
        unit = self._service if pid == MAIN else scenario.supervisor
        is_in_unit = scenario.manager == "units" and scenario.is_active
        uid = scenario.uid if pid == ROLE or scenario.role == "server" else 0
        mark = "1-cloudera-mgmt-HOSTMONITOR" if pid == ROLE else ""
        status = (
            f"State:\tS (sleeping)\nPPid:\t{SUPERVISOR if pid == ROLE else 1}\nUid:\t{uid}\t{uid}"
        )
        files = {
            "cmdline": command,
            "comm": "java" if command.startswith("java") else "python3",
            "environ": f"SUPERVISOR_PROCESS_NAME={mark}\0",
            "cgroup": f"0::/system.slice/{unit if is_in_unit else 'cron'}.service",
            "stat": f"{pid} (a b) S{' 0' * 18} {BOOTED - 100}00",
            "status": status,
            f"task/{pid}/status": status,
            "root": "-> /",
            "fd/0": "-> /dev/null",
        }
        return {f"{folder}/{name}": text for name, text in files.items()}
