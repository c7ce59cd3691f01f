"""A host as the OCF agent sees it: `service` and `systemctl` that play cloudera-scm-agent, and roles that
are real processes. How the real init script and the real systemd answer is the lab's to show."""

import os
import signal
import subprocess
import sys
import uuid
from contextlib import suppress
from pathlib import Path

from played_host import PlayedHost, agent_template

VARIANTS = ("next_stop_hard", "hard_stop_confirmed", "stop_supervisord")

# What a directory holds decides: agent (running, stopped, failed), role (its pid), hard (next_stop_hard
# was said), dead (and systemd doesn't know), fails-ACTION (exits like this), end (how roles end: now, later,
# never, or half: as one whose storage hangs, it has no environment any more; or by-signal: the service's stop
# leaves them), missing (a unit), generated (the agent's unit is made of its script), units/NAME (a
# supervisor's ExecStart), state-NAME (of that unit, where it isn't as the agent's), masked (a unit),
# main-NAME (that unit's ExecMainPID and NRestarts), user (of the agent's unit).
PLAY = """\
cd {play}
echo "$*" >> calls

answer() {{ # with what stands there for this action
    [ ! -e "fails-$1" ] || exit "$(cat "fails-$1")"
}}

start() {{
    [ "$(cat agent)" != running ] || return 0
    echo running > agent
    env -i SUPERVISOR_PROCESS_NAME=1-{mark}-HOSTMONITOR {role} >/dev/null 2>&1 &
    until [ -e role-runs ]; do :; done
    rm role-runs
    echo $! > role
}}

end_roles() {{
    [ -e role ] || return 0
    case $(cat end) in
        now) kill -s KILL "$(cat role)" 2>/dev/null ;;
        half)
            kill "$(cat role)"
            while grep -qs {mark} "/proc/$(cat role)/environ"; do :; done ;;
        later) (sleep 1.5; kill -s KILL "$(cat role)") >/dev/null 2>&1 & ;;
    esac
    :
}}
"""

ROLE = """\
#!{python}
import os, pathlib, signal
signal.signal(signal.SIGTERM, lambda *_: os.execve("/bin/sleep", ["sleep", "600"], {{}}))
pathlib.Path("role-runs").touch()
signal.pause()
"""

SERVICE = """\
#!/bin/sh
{play}
answer "$2"
case $2 in
    start) start ;;
    status) case $(cat agent) in running) ;; stopped) exit 3 ;; *) exit 1 ;; esac ;;
    next_stop_hard) touch hard ;;
    stop) # through systemd, which doesn't forget a failure, and calls no script for a unit that is stopped
        [ "$(cat agent)" != stopped ] || exit 0
        sed -i s/running/stopped/ agent
        [ ! -e hard ] || end_roles
        rm -f hard ;;
    hard_stop_confirmed)
        echo stopped > agent
        end_roles ;;
    *) exit 2 ;;
esac
"""

# Asks systemd when it is called, as Debian's and Red Hat's do, unless it is told not to
SCRIPT = """\
#!/bin/sh
{play}
if [ -z "$SYSTEMCTL_SKIP_REDIRECT" ] || [ -z "$SYSTEMD_NO_WRAP" ]; then
    [ "$1" = status ] && [ "$(cat agent)" = running ]
    exit
fi
case $1 in
    status) [ ! -e dead ] ;;
    stop)
        [ ! -e hard ] || end_roles
        rm -f hard ;;
    *) exit 2 ;;
esac
"""

SYSTEMCTL = """\
#!/bin/sh
{play}
answer "$1"
if [ -e busy ]; then # it says nothing, once
    rm busy
    exit 1
fi
case $1-$2 in
    restart-*-agent) start ;;
    start-*supervisord) # and the agent
        rm -f "state-$2"
        start ;;
    stop-*-agent) sed -i s/running/stopped/ agent ;;
    stop-*supervisord)
        rm -f "state-$2"
        end_roles ;;
    show---property=ActiveState)
        [ -e "state-$3" ] && state=state-$3 || state=agent
        sed 's/running/active/; s/stopped/inactive/; s/^/ActiveState=/' "$state" ;;
    show---property=ExecMainPID*) cat "main-$4" 2>/dev/null || printf '%s\\n' ExecMainPID=7 NRestarts=0 ;;
    show---property=User) echo "User=$(cat user)" ;;
    reset-failed-*-agent) sed -i s/failed/stopped/ agent ;;
    show---property=LoadState*)
        case $3 in
            "$(cat missing)") echo LoadState=not-found ;;
            "$(cat masked)") echo LoadState=masked ;;
            *-agent) echo LoadState=loaded ;;
            *) [ -e "units/$3" ] && echo LoadState=loaded || echo LoadState=not-found ;;
        esac
        case $2 in
            *SourcePath) [ -e generated ] && echo "SourcePath=$PWD/init.d/$3" || echo SourcePath= ;;
            *ExecStart) [ ! -e "units/$3" ] || echo "ExecStart={{ path=$(cat "units/$3") ; }}" ;;
        esac ;;
    *) exit 1 ;;
esac
"""

# In the place of the shell's own: no signal ends a role that the test wants to end later, or never.
KILL = """\
kill() {{
    case $(cat {play}/end) in now | by-signal) command kill "$@" ;; esac
}}
"""

SUPERVISOR_UNITS = {6: "supervisord", 7: "cloudera-scm-supervisord"}


class AgentHost(PlayedHost):
    """One host, in a directory of its own."""

    def __init__(self, formula, directory):
        self._template = agent_template(formula, "agent")
        super().__init__(directory)
        self._mark = (
            f"test-{uuid.uuid4().hex}"  # this machine may run labs, whose roles aren't ours
        )
        self.script = directory / "ocf-agent"
        (directory / "run").mkdir()
        self._calls = directory / "calls"
        self.set("agent", "stopped")
        self.set("end", "now")
        self.set("missing", "nothing")
        self.set("masked", "nothing")
        (directory / "units").mkdir()
        # stands for /opt/cloudera, and for each of Cloudera's directories
        self.clouderas = directory / self._mark
        self._others = []
        self._write_commands()

    def install(self, variant, processes=None):
        """The agent, as Salt renders it, on a host where it stops in this way."""
        text = self._template.render(
            service="cloudera-scm-agent",
            agent_stop=variant,
            opts={"cachedir": self._directory},
            agent_processes=processes or f"^SUPERVISOR_PROCESS_NAME=[0-9]+-{self._mark}-",
        )
        for path, own in {
            "/etc/init.d": self._directory / "init.d",
            "/var/run": self._directory / "run",
            "/run/systemd/system": self._directory / "systemd",
            "opt/cloudera|cmf/agent|cloudera-scm-agent": self._mark,
            "$PYTHON(": f"$PYTHON/{self._mark}$WORD(",
            "=cmflistener": f"={self._mark}",
            "/system\\.slice/": f"/{self._mark}/",
            "\nTYPE=agent\n": "\nTYPE=agent\n" + KILL.format(play=self._directory),
        }.items():
            assert path in text
            text = text.replace(path, str(own))
        self.script.write_text(text)
        self.script.chmod(0o755)
        if variant != "hard_stop_confirmed":
            self.boot_with_systemd()
        self.install_cloudera(7 if variant == "stop_supervisord" else 5)

    def play_clock(self, seconds_per_sleep):
        """From now on, time passes only while the agent sleeps. Returns the file that has the seconds."""
        clock = self._directory / "uptime"
        clock.write_text("0\n")
        sleep = f"sleep() {{ echo $(($(now) + {seconds_per_sleep})) >{clock}; }}\n"
        text = self.script.read_text().replace("/proc/uptime", str(clock))
        self.script.write_text(text.replace("\nTYPE=agent\n", f"\nTYPE=agent\n{sleep}"))
        return clock

    def boot_with_systemd(self):
        (self._directory / "systemd").mkdir(exist_ok=True)

    def install_cloudera(self, release):
        """Its packages, in the place of those that are there. What runs goes on."""
        script = self._directory / "init.d/cloudera-scm-agent"
        for file in (script, self._directory / "generated", *self._directory.glob("units/*")):
            file.unlink(missing_ok=True)
        if release == 5:
            self.write_script()
            self.set("generated")
        else:
            self.set(f"units/{SUPERVISOR_UNITS[release]}", self.clouderas / "bin/supervisord")

    def write_script(self, text=None):
        self._write_program("init.d/cloudera-scm-agent", text or SCRIPT.format(play=self._play()))

    def remove_cloudera(self):
        """A supervisor's unit stays."""
        (self._directory / "init.d/cloudera-scm-agent").unlink(missing_ok=True)
        self.set("missing", "cloudera-scm-agent")

    def spawn(self, program, *arguments, ignores_term=False, sockets=()):
        """A process of a program in Python that no service manager knows. It holds the ``sockets``."""
        program.parent.mkdir(parents=True, exist_ok=True)
        term = "SIG_IGN" if ignores_term else "SIG_DFL"
        program.write_text(
            f"import signal\nsignal.signal(signal.SIGTERM, signal.{term})\n"
            "print(flush=True)\nsignal.pause()\n"
        )
        process = subprocess.Popen(
            [sys.executable, program, *arguments],
            stdout=subprocess.PIPE,
            pass_fds=[each.fileno() for each in sockets],
        )
        self._others.append(process)
        with process.stdout:
            process.stdout.readline()
        return process

    def run(self, action, timeout_ms=0, **variables):
        """The agent's answer; ``calls`` are those that change something."""
        self._calls.unlink(missing_ok=True)
        variables["OCF_RESKEY_CRM_meta_timeout"] = str(timeout_ms)
        done = subprocess.run(
            [self.script, action],
            env={**self.environment(), **variables},
            capture_output=True,
            text=True,
            check=False,
        )
        calls = self._calls.read_text().splitlines() if self._calls.exists() else []
        looks = ("status", "show", "cat")
        done.calls = [call for call in calls if not set(looks) & set(call.split())]
        return done

    def has_roles(self):
        try:
            environment = Path(f"/proc/{self._role()}/environ").read_bytes()  # a zombie has none
            return self._mark.encode() in environment
        except (FileNotFoundError, ProcessLookupError):
            return False

    def clean(self):
        with suppress(FileNotFoundError, ProcessLookupError):
            os.kill(self._role(), signal.SIGKILL)
        for process in self._others:
            process.kill()
            process.wait()

    def _role(self):
        return int((self._directory / "role").read_text())

    def _play(self):
        return PLAY.format(play=self._directory, mark=self._mark, role=self._directory / "bin/role")

    def _write_commands(self):
        self._write_other_tools()
        self._write_program("bin/role", ROLE.format(python=sys.executable))
        self._write_program("bin/service", SERVICE.format(play=self._play()))
        self._write_program("bin/systemctl", SYSTEMCTL.format(play=self._play()))
