"""A host as ocf:cm:server sees it: `service` and `systemctl` that play cloudera-scm-server, whose process is
a real one and gives a real page. How the real systemd answers is the lab's to show."""

import os
import socket
import subprocess
import sys
import time
from contextlib import contextmanager, suppress
from pathlib import Path

from played_host import PlayedHost, agent_template

# A server that does what the directory says: `page` is ready, unready (503), refused (it doesn't listen),
# silent (it takes connections), or slow: silent for one request; `lives`, for how many seconds.
SERVER = """\
import http.server, pathlib, signal, sys, time
home = pathlib.Path(sys.argv[1])
said = lambda name: (home / name).read_text().strip()
if (home / "stubborn").exists():
    signal.signal(signal.SIGTERM, signal.SIG_IGN)

class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        page = said("page")
        if page == "slow":
            (home / "page").write_text("ready")
        if page in ("silent", "slow"):
            time.sleep(600)
        self.send_response(503 if page == "unready" else 200)
        self.end_headers()

    def log_message(self, *_):
        pass

if said("page") != "refused":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(said("port"))), Page)
    import threading
    threading.Thread(target=server.serve_forever, daemon=True).start()
(home / "listens").touch()
time.sleep(float(said("lives")))
"""

PLAY = """\
cd {play}
echo "$*" >> calls

alive() {{
    [ ! -e immortal ] || return 0
    [ -s pid ] && grep -qs '^State:.[^Z]' "/proc/$(cat pid)/status" # which may vanish at any time
}}

start() {{
    [ ! -e fails-start ] || exit 1
    # to systemd it is still active, as a unit is that it made of an init script
    [ "$(cat unit)" != active ] || return 0
    echo active > unit
    rm -f listens
    tries=$(($(cat tries) + 1))
    echo "$tries" > tries
    for what in lives page; do
        [ ! -e "$what-$tries" ] || cp "$what-$tries" "$what"
    done
    if [ "$tries" -le "$(cat claims)" ]; then
        mkdir -p var/log/cloudera-scm-server
        echo "The database is owned by cms1\x1b[2J" >> var/log/cloudera-scm-server/cloudera-scm-server.log
    fi
    ./java server.py {play} {main} >/dev/null 2>&1 &
    echo $! | tee -a pids > pid
    until [ -e listens ]; do sleep 0.05; done
    [ ! -e ends-during-start ] || wait
}}

stop() {{
    [ ! -e hangs ] || sleep 600
    [ ! -e fails-stop ] || exit 1
    if [ ! -e spares ]; then # as KillMode=none does
        ! alive || kill "$(cat pid)"
        while alive; do sleep 0.05; done
    fi
    echo inactive > unit
}}
"""

SERVICE = """\
#!/bin/sh
{play}
case $2 in
    start | stop) "$2" ;;
    *) exit 2 ;;
esac
"""

# Asks systemd when it is called, as Debian's and Red Hat's do, unless it is told not to
SCRIPT = """\
#!/bin/sh
{play}
[ "$1" = status ] || exit 2
[ ! -e shell-says ] || echo "$0: $(cat shell-says)" >&2
[ ! -e fails-status ] || exit "$(cat fails-status)"
if [ -z "$SYSTEMCTL_SKIP_REDIRECT" ] || [ -z "$SYSTEMD_NO_WRAP" ]; then
    [ "$(cat unit)" = active ]
    exit
fi
alive || exit 3
"""

SYSTEMCTL = """\
#!/bin/sh
{play}
case $1 in
    kill) kill -s KILL "$(cat pid)" ;;
    start | stop) "$1" ;;
    show)
        case $2 in
            *LoadState)
                [ ! -e missing ] || exec echo LoadState=not-found
                [ ! -e masked ] && echo LoadState=loaded || echo LoadState=masked
                [ -e masked ] || [ -e native ] && echo SourcePath= || echo SourcePath=/etc/init.d/x
                ;;
            *User) echo "User=$(cat user)" ;;
            *ExecMainPID)
                echo "ExecMainPID=$(cat pid 2>/dev/null)"
                [ ! -e restart-count ] || echo "NRestarts=$(cat restart-count)"
                ;;
            *)
                if [ -e mute ]; then
                    rm mute
                elif [ -e restarts ]; then
                    printf '%s\n' ActiveState=activating SubState=auto-restart
                elif [ -e spares ] && [ "$(cat unit)" != active ]; then
                    echo ActiveState=inactive
                elif alive; then
                    echo ActiveState=active
                elif [ -e restarts-at-once ] && [ "$(cat unit)" = active ]; then
                    echo inactive > unit
                    start
                    echo ActiveState=active
                else
                    echo ActiveState=failed
                fi
                ;;
        esac ;;
    reset-failed) echo inactive > unit ;;
    *) exit 1 ;;
esac
"""


class ServerHost(PlayedHost):
    """One host, in a directory of its own; ``script`` is the agent there."""

    def __init__(self, formula, directory):
        super().__init__(directory)
        self.port = port = _free_port()
        text = agent_template(formula, "server").render(service="cloudera-scm-server", port=port)
        for path in ("/etc/init.d", "/etc/default", "/var/run", "/run", "/var/log"):
            text = text.replace(f"={path}/", f"={directory}{path}/")
            text = text.replace(f'"{path}/', f'"{directory}{path}/')
            text = text.replace(f"-d {path}/", f"-d {directory}{path}/")
        text = text.replace("=/var/lib/cmha-", f"={directory}/cmha-")
        # this machine may have other tests' servers
        self._main = main = f"com.cloudera.server.cmf.Main-{port}"
        text = text.replace("MAIN=com.cloudera.server.cmf.Main", f"MAIN={main}")
        (directory / "java").symlink_to(sys.executable)
        self.script = directory / "ocf-server"
        self._write_program("ocf-server", text)
        play = PLAY.format(play=directory, main=main)
        self._write_other_tools()
        self._write_program("bin/service", SERVICE.format(play=play))
        self._write_program("bin/systemctl", SYSTEMCTL.format(play=play))
        self._write_program("etc/init.d/cloudera-scm-server", SCRIPT.format(play=play))
        (directory / "server.py").write_text(SERVER)
        for name, value in (("unit", "inactive"), ("page", "ready"), ("lives", 600), ("tries", 0)):
            self.set(name, value)
        self.set("port", port)
        self.set("claims", 0)  # so many starts find another one's claim on the database
        self._write_program("bin/hostname", "#!/bin/sh\necho cms1.example.com")
        self.has_systemd(True)

    def said(self, name):
        return (self._directory / name).read_text().strip()

    def kills_server(self):
        os.kill(int(self.said("pid")), 9)
        while self.is_alive():
            time.sleep(0.01)

    def has_systemd(self, there):
        directory = self._directory / "run/systemd/system"
        directory.mkdir(parents=True, exist_ok=True)
        if not there:
            directory.rmdir()

    def is_unit_only(self):
        (self._directory / "etc/init.d/cloudera-scm-server").unlink()

    def has_old_script(self):
        """Beside its own unit, what an older package has left: it looks for a pid file that nobody writes."""
        self.set("native")
        self._write_program("etc/init.d/cloudera-scm-server", "#!/bin/sh\nexit 3")

    def starts_by_hand(self):
        subprocess.run([self._directory / "bin/systemctl", "start"], check=True)

    def without_curl(self, instead):
        self._write_program("bin/curl", instead)

    def notes(self, text):
        path = self._directory / "var/run/cmha-server/life"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"{text}\n")

    def no_notes(self):
        (self._directory / "var/run").mkdir(parents=True, exist_ok=True)
        (self._directory / "var/run/cmha-server").write_text("a file where a directory should be")

    def logs(self, *lines):
        log = self._directory / "var/log/cloudera-scm-server/cloudera-scm-server.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text("\n".join(lines))

    def run(self, action, seconds=60, interval=0, **variables):
        """The agent's answer, when Pacemaker gives it these seconds; ``took`` are those that it took."""
        (self._directory / "calls").unlink(missing_ok=True)
        variables.setdefault("OCF_RESKEY_CRM_meta_timeout", str(seconds * 1000))
        variables.setdefault("OCF_RESKEY_CRM_meta_interval", str(interval * 1000))
        began = time.monotonic()
        done = subprocess.run(
            [self.script, action],
            env={**self.environment(), **variables},
            capture_output=True,
            text=True,
            check=False,
        )
        done.took = time.monotonic() - began
        return done

    @contextmanager
    def somebody_looks_for_it(self):
        looking = subprocess.Popen(
            [sys.executable, "-c", "input()", self._main], stdin=subprocess.PIPE
        )
        yield
        looking.communicate(b"\n")

    def is_alive(self):
        with suppress(OSError, ValueError):
            status = Path(f"/proc/{int(self.said('pid'))}/status").read_text()
            return "State:\tZ" not in status
        return False

    def clean(self):
        """Ends every server that was started here."""
        with suppress(OSError):
            for pid in self.said("pids").split():
                with suppress(OSError):
                    os.kill(int(pid), 9)


def _free_port():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return free.getsockname()[1]
