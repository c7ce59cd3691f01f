"""How a host starts the server in a pause."""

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

    salt = {
        "crm.query": lambda: CIB,
        "crm.status": lambda: {"resources": {"fs": {"nodes": state.mounted}}},
        "cmha_pause.find_agent": lambda *_: ("ocf:cm:server", {}),
        "cmha_resource_agent.runs": lambda agent, params: {"running": state.is_running},
        "cmha_services.hides_death": lambda service: state.hides_death,
        "cmha_bounded.run": lambda command: state.ran.append(command[1]),
        "service.start": start,
        "service.stop": lambda service: state.ran.append("stop"),
    }
    grains = {"id": "h1", "init": "systemd"}
    module = load_file("host/actions/first_start.py", salt=salt, grains=grains)
    state.start = lambda: module.start("cm", "cm-service")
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


def test_no_server_starts_without_the_mount_that_pacemaker_makes_for_it(host):
    host.mounted = []
    with pytest.raises(CommandExecutionError, match="--force-start --resource fs"):
        host.start()
    assert host.ran == []


def test_a_start_that_fails(host):
    host.starts = False
    with pytest.raises(CommandExecutionError, match="h1: the start of cm-service failed"):
        host.start()
