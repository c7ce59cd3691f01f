"""A restart touches one record of the status, and takes that back where Pacemaker doesn't act."""

from xml.etree import ElementTree

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration, last_operation

DIGESTS = {"op-digest": "aa", "op-restart-digest": "bb"}
RECORD = """<lrm_resource id="cm">
<lrm_rsc_op id="cm_last_0" op-digest="aa" op-restart-digest="bb"/></lrm_resource>"""
CIB = f"""<cib><status><node_state uname="cms1"><lrm>{RECORD}</lrm></node_state>
<node_state uname="cms2"><lrm>{RECORD}</lrm></node_state></status></cib>"""


@pytest.fixture
def host(load_file, monkeypatch):
    monkeypatch.setattr("time.sleep", lambda seconds: None)
    root, written = ElementTree.fromstring(CIB), []

    def cibadmin(command, stdin):
        if "--modify" in command:
            update = ElementTree.fromstring(stdin).attrib
            root.find("." + command[command.index("--xpath") + 1]).attrib.update(update)
            written.append(update["op-digest"])
        return {"retcode": 0, "stdout": ElementTree.tostring(root, encoding="unicode")}

    salt = {"cmha_bounded.run": cibadmin, "crm.node": lambda: "cms2", "crm.settled": lambda: True}
    salt["start_guard.prepare_start"] = lambda: None
    salt["crm.version"] = lambda: "2.1.5"
    module = load_file("host/actions/cmha_restart.py", salt=salt, grains={"id": "h2"})
    module.root, module.written = root, written
    return module


def test_only_this_nodes_record_is_outdated():
    xml = last_operation.outdate(CIB, "cm", "cms2")
    assert last_operation.digests(xml, "cm", "cms1") == DIGESTS
    assert last_operation.digests(xml, "cm", "cms2") == dict.fromkeys(DIGESTS, "0" * 32)


def test_a_restart_that_begins(host):
    def stops():
        host.root.find("." + last_operation.path("cm", "cms2")).set("op-digest", "aa")

    host.__salt__["crm.settled"] = stops
    assert host.restart("cm") is True
    assert host.written == ["0" * 32]


def test_a_restart_that_does_not_begin_does_not_come_later(host):
    with pytest.raises(CommandExecutionError, match="h2: Pacemaker hasn't restarted cm"):
        host.restart("cm")
    assert ElementTree.tostring(host.root) == ElementTree.tostring(ElementTree.fromstring(CIB))


def test_what_does_not_run_here(host):
    with pytest.raises(CommandExecutionError, match="hasn't started other here"):
        host.restart("other")
    assert host.written == []


@pytest.fixture
def newer(host):
    """Returns what gives the resource an agent, and that agent an exit code."""
    cibadmin, host.calls = host.__salt__["cmha_bounded.run"], []

    def with_agent(agent, code=0):
        def run(command, stdin=None, **_):
            if command[0] == "cibadmin":
                return cibadmin(command, stdin)
            host.calls.append(command)
            return {"retcode": code, "stdout": "", "stderr": "it is still running"}

        declared = {"primitives": {"cm": {"agent": agent}}}
        xml = configuration.difference(configuration.empty(), declared)["xml"]
        host.__salt__.update(
            {"cmha_bounded.run": run, "crm.version": lambda: "3.0.0", "crm.query": lambda: xml}
        )
        return host

    return with_agent


def test_with_a_newer_pacemaker_the_resource_agent_restarts_its_service(newer):
    host = newer("ocf:cm:server")
    assert host.restart("cm") is True
    assert host.calls == [["/usr/lib/ocf/resource.d/cm/server", "restart-in-place"]]
    assert host.written == []


@pytest.mark.parametrize(
    ("agent", "code", "said"),
    [
        ("systemd:cm", 0, "cmha.pause"),
        ("ocf:cm:server", 3, "state.apply cmha"),
        ("ocf:cm:server", 1, "it is still running"),
    ],
)
def test_a_newer_pacemaker_and_no_restart(newer, agent, code, said):
    with pytest.raises(CommandExecutionError, match=said):
        newer(agent, code).restart("cm")
