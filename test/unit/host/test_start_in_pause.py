"""How a host starts the server in a pause."""

import contextlib
from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError

CIB = """<cib><configuration><resources><group id="g">
<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>
<primitive id="cm" class="ocf" provider="cm" type="server"/>
</group></resources></configuration></cib>"""


@pytest.fixture
def host(load_file):
    state = SimpleNamespace(
        is_running=False, hides_death=False, mounted=["cms1"], starts=True, ran=[]
    )

    def start(service):
        state.ran.append("start")
        return state.starts

    def run(command, seconds=None):
        state.ran.append(" ".join(command[1:-1]))
        return {"retcode": 0}

    nodes = {"cms1": {"unclean": False}, "cms2": {"unclean": False}}
    salt = {
        "crm.node": lambda: "cms1",
        "service_holder.take_over": lambda: None,
        "start_guard.resuming": lambda stop: contextlib.nullcontext(),
        "cmha_pause.probe": lambda resource: None,
        "crm.query": lambda: CIB,
        "crm.status": lambda: {"nodes": nodes, "resources": {"fs": {"nodes": state.mounted}}},
        "cmha_pause.find_agent": lambda *_: ("ocf:cm:server", {}),
        "cmha_resource_agent.runs": lambda agent, params: {"running": state.is_running},
        "cmha_services.hides_death": lambda service: state.hides_death,
        "cmha_bounded.run": run,
        "service.start": start,
        "service.stop": lambda service: state.ran.append("stop"),
    }
    grains = {"id": "h1", "init": "systemd"}
    module = load_file("host/actions/first_start.py", salt=salt, grains=grains)
    state.start = lambda: module.start("cm", "cm-service", "server", "7")
    return state


def test_an_earlier_failure_does_not_keep_the_unit_from_starting(host):
    assert (host.start(), host.ran) == (True, ["reset-failed", "start"])


@pytest.mark.parametrize(
    ("is_running", "ran"), [(True, []), (False, ["stop", "reset-failed", "start"])]
)
def test_only_the_unit_of_a_dead_server_is_stopped_first(host, is_running, ran):
    host.is_running, host.hides_death = is_running, True
    assert (host.start(), host.ran) == (not is_running, ran)


def test_a_server_that_may_be_running_is_neither_stopped_nor_started(host):
    host.is_running, host.hides_death = None, True
    assert (host.start(), host.ran) == (False, [])


def test_the_mount_that_pacemaker_would_make_comes_before_the_server(host):
    host.mounted = []
    host.start()
    assert host.ran == ["--force-start --resource", "reset-failed", "start"]


def test_nothing_starts_while_the_peer_has_that_mount(host):
    host.mounted = ["cms2"]
    with pytest.raises(CommandExecutionError, match="fs, which may be running on the other host"):
        host.start()
    assert host.ran == []


def test_a_start_that_fails(host):
    host.starts = False
    with pytest.raises(CommandExecutionError, match="h1: the start of cm-service failed"):
        host.start()
