"""Processes and files of other users than root, before the resource agents and the modules."""

import os
import pwd
import shutil
import signal
import subprocess
import sys

import pytest
from agent_host import AgentHost
from server_host import ServerHost

from _cmha.cloudera import roles
from _cmha.util import processes

SUCCESS, GENERIC, NOT_RUNNING = 0, 1, 7
NOBODY = pwd.getpwnam("nobody").pw_uid
LOG = "var/log/cloudera-scm-server/cloudera-scm-server.log"


@pytest.fixture
def spawn(tmp_path):
    """A process of the user nobody, which also shows in the /proc at ``tmp_path``."""
    if os.geteuid():
        pytest.skip("only root can start another user's process")
    started = []
    tmp_path.chmod(0o755)

    def start(name, *arguments, **variables):
        shutil.copy("/bin/sh", tmp_path / "bin" / name)
        command = [f"bin/{name}", "-c", "echo; read line", *arguments]
        pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE)
        process = subprocess.Popen(command, cwd=tmp_path, env=variables, user=NOBODY, **pipes)
        started.append(process)
        process.stdout.readline()
        (tmp_path / str(process.pid)).symlink_to(f"/proc/{process.pid}")
        return process

    (tmp_path / "bin").mkdir(exist_ok=True)
    yield start
    for process in started:
        with process:
            process.kill()


@pytest.fixture
def server(formula, tmp_path):
    host = ServerHost(formula, tmp_path)
    host.logs("started")
    yield host
    host.clean()


@pytest.fixture
def agent(formula, tmp_path):
    host = AgentHost(formula, tmp_path)
    host.install("next_stop_hard")
    yield host
    host.clean()


@pytest.mark.parametrize("named_by", ["unit", "script", "log"])
def test_only_the_servers_user_runs_a_server(server, spawn, tmp_path, named_by):
    spawn("java", server._main)
    assert server.run("monitor").returncode == NOT_RUNNING
    if named_by == "unit":
        server.set("user", "nobody")
    elif named_by == "script":
        server.set("etc/init.d/cloudera-scm-server", '#!/bin/sh\nUSER="nobody"\nexit 3')
    else:
        os.chown(tmp_path / LOG, NOBODY, -1)
    assert server.run("monitor").returncode == SUCCESS


def give_nobody_a_role(run_directory):
    directory = run_directory / "process/1-cloudera-mgmt-A"
    directory.mkdir(parents=True)
    os.chown(directory, NOBODY, -1)


def test_only_a_roles_user_runs_a_role(agent, spawn, tmp_path):
    process = spawn("java", SUPERVISOR_PROCESS_NAME=f"1-{agent._mark}-A")
    assert agent.run("monitor").returncode == NOT_RUNNING
    assert agent.run("has-roles").returncode == GENERIC
    assert (agent.run("stop", 60_000).returncode, process.poll()) == (SUCCESS, None)
    give_nobody_a_role(tmp_path / "run/cloudera-scm-agent")
    assert agent.run("monitor").returncode == GENERIC
    assert agent.run("has-roles").returncode == SUCCESS
    assert (agent.run("stop", 60_000).returncode, process.poll()) == (SUCCESS, -signal.SIGTERM)


def test_status_sees_only_the_role_of_a_roles_user(spawn, tmp_path, monkeypatch):
    monkeypatch.setattr(roles, "_RUN_DIRECTORY", str(tmp_path))
    spawn("java", SUPERVISOR_PROCESS_NAME="1-cloudera-mgmt-A")
    assert roles.find_ages(str(tmp_path)) == {}
    give_nobody_a_role(tmp_path)
    assert list(roles.find_ages(str(tmp_path))) == ["A"]


def freeze(process):
    process.send_signal(signal.SIGSTOP)
    os.waitpid(process.pid, os.WUNTRACED)
    return process.pid


def test_only_the_clusters_users_run_its_daemons(spawn, load_file, tmp_path, monkeypatch):
    module = load_file("host/system/cmha_daemons.py")
    module._PROC = str(tmp_path)
    freeze(spawn("corosync"))
    assert module.hanging() == []
    monkeypatch.setattr(pwd, "getpwnam", {"hacluster": pwd.getpwuid(NOBODY)}.get)
    assert module.hanging() == ["corosync"]


@pytest.mark.parametrize(
    ("group", "root", "is_stranger"),
    [
        ("/system.slice/cm.service", "/", False),
        ("/system.slice/cm.service", "/usr", True),
        ("/system.slice/cron.service", "/", True),
        ("/user.slice/user@7.service/system.slice/cm.service", "/", True),
    ],
)
def test_any_user_counts_within_the_services_unit(tmp_path, group, root, is_stranger):
    (tmp_path / "status").write_text("Name:\tjava\nUid:\t7\t0\t0\t0\n")
    (tmp_path / "cgroup").write_text(f"0::{group}\n")
    (tmp_path / "root").symlink_to(root)
    assert processes.is_stranger(str(tmp_path), {0}, ["cm"]) is is_stranger


@pytest.mark.parametrize("kind", ["FIFO", "link", "huge"])
def test_no_log_holds_the_servers_agent_up(server, tmp_path, kind):
    log = tmp_path / LOG
    server.logs("The database is owned by cms1")
    log.rename(tmp_path / "of-root")
    if kind == "FIFO":
        os.mkfifo(log)
    elif kind == "link":
        log.symlink_to(tmp_path / "of-root")
    else:
        with log.open("wb") as file:
            file.seek(2**40)
            file.write(b"\nThe database is owned by cms1\n")
    assert server.run("stop").returncode == SUCCESS
    assert server.run("monitor", interval=30).returncode == NOT_RUNNING
    (note,) = tmp_path.rglob("life")  # its 14th word stands for the claim that was read
    assert (note.read_text().split()[13] != "none") == (kind == "huge")
    assert "owned by cms1" not in server.run("start", seconds=5).stderr
    assert server.run("start").returncode == SUCCESS
    log.unlink()


def test_the_servers_script_hangs_on_its_pid_file(server, tmp_path):
    server.run("start")
    os.mkfifo(tmp_path / "fails-status")
    assert server.run("monitor", seconds=8).returncode == SUCCESS
    server.kills_server()
    assert server.run("stop", seconds=8).returncode == SUCCESS


def test_the_agents_script_hangs_on_its_pid_file(agent, tmp_path):
    agent.run("start")
    agent.spawn(agent.clouderas / "cmf-agent")
    os.mkfifo(tmp_path / "pid")
    agent.write_script(f"#!/bin/sh\ncat {tmp_path}/pid")
    assert agent.run("monitor").returncode == SUCCESS


def test_a_pid_file_is_a_regular_file_and_names_no_stranger(spawn, load_file, tmp_path):
    module = load_file("host/pacemaker/cmha_resource_agent.py", grains={"init": "sysvinit"})
    module._RUN = str(tmp_path)
    (tmp_path / "cm").mkdir()
    os.mkfifo(tmp_path / "cm/cm.pid")
    pid = freeze(spawn("java"))
    (tmp_path / "cm.pid").write_text(f"{pid}\n")
    assert module.seen("lsb:cm")["frozen_pid"] is None
    os.chown(tmp_path / "cm.pid", NOBODY, -1)
    assert module.seen("lsb:cm")["frozen_pid"] == pid


def test_the_note_of_the_roles_is_written_through_no_link(tmp_path):
    note, other = tmp_path / "cmha-roles.json", tmp_path / "other"
    other.write_text("kept")
    note.symlink_to(other)
    roles.write_note(str(note), {"HOSTMONITOR": 1})
    assert (other.read_text(), roles.read_note(str(note))) == ("kept", {"HOSTMONITOR": 1})


def test_bash_misses_no_process_whose_state_changes_while_it_is_read(formula):
    """bash seeks after each line, and the kernel then writes the file anew."""
    parts = [(formula / f"cmha/files/ocf-{each}.sh").read_text() for each in ("look", "processes")]
    clock = "NEWLINE='\n' END=999 RESERVE=5; read_clock() { clock=0; }; is_over() { false; }"
    looks = 'for _ in $(seq 400); do without_strangers "$1"; done'
    with subprocess.Popen([sys.executable, "-c", "import time\nwhile 1: time.sleep(2e-4)"]) as busy:
        script = "\n".join([clock, *parts, looks])
        command = ["bash", "--posix", "-c", script, "bash", str(busy.pid)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        busy.kill()
    assert done.stdout.split() == [str(busy.pid)] * 400
