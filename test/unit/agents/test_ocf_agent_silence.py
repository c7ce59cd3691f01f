"""ocf:cm:agent restarts the process that holds the agent's port, when cmha-heal finds that port silent."""

import signal
import socket
import time

import pytest
from agent_host import AgentHost

from _cmha.cloudera import needs_agent
from _cmha.cloudera.host_files import HostFiles

SUCCESS = 0
AGENT, STATUS_SERVER = ("cm-agent/bin/cm", "agent"), ("cm-agent/bin/../bin/cm", "status_server")
RESTART = ["restart cloudera-scm-agent"]


@pytest.fixture
def host(formula, tmp_path):
    host = AgentHost(formula, tmp_path)
    host.install("stop_supervisord")
    host.run("start")
    (tmp_path / "run/cmha-heal").mkdir()
    (tmp_path / needs_agent.CONFIG[1:]).parent.mkdir(parents=True)
    host.assigns(CONFIG=tmp_path / needs_agent.CONFIG[1:])
    yield host
    host.clean()


@pytest.fixture
def port(host):
    """The agent's. Whoever gets this socket holds it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        host.set(needs_agent.CONFIG[1:], f"[General]\nlistening_port={listener.getsockname()[1]}")
        yield listener


def spawn(host, words, *sockets):
    return host.spawn(host.clouderas / words[0], *words[1:], sockets=sockets)


def monitor(host, verdict="silent", answered=1):
    """The calls of a monitor. The last answer was ``answered`` seconds from now."""
    now = int(time.clock_gettime(time.CLOCK_BOOTTIME))
    host.set("run/cmha-heal/verdict", f"1 {now} {verdict} {now + answered}")
    done = host.run("monitor", 60_000, OCF_RESKEY_CRM_meta_interval="30000")
    assert done.returncode == SUCCESS
    return done.calls


def test_a_status_server_that_holds_the_port_is_ended_alone(host, port):
    agent, status_server = spawn(host, AGENT), spawn(host, STATUS_SERVER, port)
    assert monitor(host) == []
    assert status_server.wait(10) == -signal.SIGKILL
    assert (agent.poll(), host.has_roles()) == (None, True)


def test_an_agent_that_holds_the_port_is_restarted_alone(host, port):
    with socket.create_server(("127.0.0.1", 0)) as another_port:
        agent, status_server = spawn(host, AGENT, port), spawn(host, STATUS_SERVER, another_port)
    assert monitor(host) == RESTART
    assert agent.wait(10) == -signal.SIGKILL
    assert (status_server.poll(), host.has_roles()) == (None, True)


def test_the_agent_is_restarted_if_none_of_clouderas_processes_holds_the_port(host, port, tmp_path):
    agent, stranger = spawn(host, AGENT), host.spawn(tmp_path / "stranger", sockets=[port])
    assert monitor(host) == RESTART
    assert (agent.wait(10), stranger.poll()) == (-signal.SIGKILL, None)


@pytest.mark.parametrize(
    ("verdict", "answered"),
    [pytest.param("whole", 1, id="it answers"), pytest.param("silent", -30, id="it is starting")],
)
def test_a_status_server_that_has_not_fallen_silent_goes_on(host, port, verdict, answered):
    processes = spawn(host, AGENT), spawn(host, STATUS_SERVER, port)
    assert monitor(host, verdict, answered) == []
    assert [each.poll() for each in processes] == [None, None]


@pytest.mark.parametrize(
    "config",
    [
        "[General]\n# listening_port=1\nListening_Port : {} ; as the balancer has it",
        "[General]\r\nlistening_port=1\r\nlistening_port = {}\r\n",
        "[Other]\nlistening_port=1\n[General]\n  listening_port={}\n[Security]\nlistening_port=2",
    ],
)
def test_the_monitor_and_the_healer_read_the_port_alike(host, port, tmp_path, config):
    number = port.getsockname()[1]
    host.set(needs_agent.CONFIG[1:], config.format(number))
    assert needs_agent.find_own_address(HostFiles(str(tmp_path)))[1] == number
    status_server = spawn(host, STATUS_SERVER, port)
    monitor(host)
    assert status_server.wait(10) == -signal.SIGKILL


def test_a_stop_ends_a_status_server_whose_supervisor_has_died(host):
    status_server = spawn(host, STATUS_SERVER)
    assert host.run("stop", 60_000).returncode == SUCCESS
    assert status_server.poll() == -signal.SIGTERM
