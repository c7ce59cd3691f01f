"""A cluster in memory, which answers Pacemaker's commands, for the tests of the `crm` module and state."""

import ipaddress
import re
import socket
import time
from pathlib import Path
from types import SimpleNamespace
from xml.etree import ElementTree

import cib_texts
import pytest
from everything import EVERYTHING
from pair_at_master import (  # noqa: F401 (fixtures of several files)
    actions,
    clean,
    failover,
    fence,
    leave,
    master,
    pair,
    rejoin,
)
from sites_at_master import both_fit, fitness, master_of, noted  # noqa: F401 (as well)

CIB = """
<cib admin_epoch="0" epoch="5" num_updates="3" crm_feature_set="3.16.1" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources/>
    <constraints/>
  </configuration>
  <status/>
</cib>
"""

MON = """
<pacemaker-result>
  <summary>
    <current_dc present="true" name="cms1" id="1" version="2.1.5" with_quorum="true"/>
    <cluster_options maintenance-mode="false"/>
  </summary>
  <nodes>
    <node name="cms1" id="1" online="true" is_dc="true" resources_running="1"/>
    <node name="cms2" id="2" online="true" is_dc="false" resources_running="0"/>
  </nodes>
  <resources>
    <resource id="cm" resource_agent="lsb:cm" role="Started" active="true" managed="true">
      <node name="cms1" id="1"/>
    </resource>
  </resources>
</pacemaker-result>
"""


def without_version(xml):
    return re.sub(r'(epoch|num_updates)="\d+"', "", xml)


def as_crm_resource(command):
    """cmha makes a move's constraint with cibadmin. This is the command that has the same effect."""
    if command[:2] != ["cibadmin", "--create"]:
        return command
    location = ElementTree.fromstring(command[-1]).attrib
    return ["crm_resource", "--move", "--resource", location["rsc"], "--node", location["node"]]


class Cluster:
    """What the commands of Pacemaker do, as far as the module asks for it."""

    def __init__(self):
        self.cib = CIB
        self.mon = MON
        self.dc = "cms1"
        self.node = "cms1"
        self.controller = "S_IDLE"
        self.missing_agents = []
        self.not_understood = []
        self.options = None
        self.simulated = ""
        self.is_running = True
        self.version = (0, "Pacemaker 2.1.5\nWritten by Andrew Beekhof\n")
        self.check = (0, "ok")
        self.watchdog = {}  # by property, what is wrong with this host's SBD
        self.verdict = lambda xml: (0, "")
        self.before_patch = []
        self.commands = []
        self.stdins = []

    def run_all(self, command, stdin=None, **options):
        assert isinstance(command, list)
        assert all(isinstance(word, str) for word in command)
        assert options["python_shell"] is False
        assert options["output_loglevel"] == "quiet"
        self.commands.append(as_crm_resource(command))
        self.stdins.append(stdin)
        code, text = self.answer(command, stdin) if self.is_running else (102, "")
        output, error = (text, "") if code in (0, 1) else ("", text)
        return {"retcode": code, "stdout": output, "stderr": error, "pid": 1}

    def answer(self, command, stdin):
        return getattr(self, "_" + command[0])(command, stdin)

    def has_agent(self, agent):
        return agent not in self.missing_agents

    def sbd_unfit(self, properties):
        return [line for name, line in self.watchdog.items() if name in properties]

    def agents_faults(self, xml, changes, allowed):
        assert "<cib" in xml
        return [line for line in self.not_understood if not any(name in line for name in allowed)]

    def writes(self):
        return [command for command in self.commands if "--patch" in command]

    def somebody_edits(self, old, new):
        self.cib = self.cib.replace(old, new)
        self.cib = re.sub(
            r'( epoch=")(\d+)', lambda found: f"{found[1]}{int(found[2]) + 1}", self.cib
        )

    def _cibadmin(self, command, stdin):
        if "--create" in command:
            return self._crm_resource(as_crm_resource(command), stdin)
        return self._patch(stdin) if "--patch" in command else (0, self.cib)

    def _patch(self, stdin):
        if self.before_patch:
            self.before_patch.pop(0)(self)
        patch = ElementTree.fromstring(stdin)
        refusal = self._refusal_of(patch.find("version"))
        if refusal:
            return refusal
        if without_version(patch.find("old").text) != without_version(self.cib):
            return 78, "Call failed: Update does not conform to the configured schema"
        self.cib = patch.find("new").text
        self.somebody_edits("", "")
        return 0, ""

    def _refusal_of(self, version):
        """The rule of Pacemaker 3.0.2, check_patchset_versions() in lib/common/patchset.c."""
        names = ("admin_epoch", "epoch", "num_updates")
        now = [int(ElementTree.fromstring(self.cib).get(name)) for name in names]
        numbers = {"source": now, "target": [*now[:2], now[2] + 1]}
        for each in version:
            if not set(names) <= set(each.attrib):
                return 70, "Call failed: Invalid argument"
            numbers[each.tag] = [int(each.get(name)) for name in names]
        grows = any(new > old for old, new in zip(now, numbers["target"]))
        if numbers["source"] != now or not grows:
            return 103, "Call failed: Update was older than existing configuration"
        return None

    @staticmethod
    def _crm_diff(command, _stdin):
        old, new = (
            Path(command[command.index(option) + 1]).read_text()
            for option in ("--original", "--new")
        )
        patch = ElementTree.Element("diff", {"digest": "of all, the status too"})
        versions = {
            name: ElementTree.fromstring(old).get(name)
            for name in ("admin_epoch", "epoch", "num_updates")
        }
        version = ElementTree.SubElement(patch, "version")
        for tag in ("source", "target"):
            ElementTree.SubElement(version, tag, versions)
        ElementTree.SubElement(patch, "old").text = old
        ElementTree.SubElement(patch, "new").text = new
        return 1, ElementTree.tostring(patch, encoding="unicode")

    def _crm_simulate(self, _command, stdin):
        assert "<cib" in stdin
        return 0, self.simulated

    def _crm_verify(self, _command, stdin):
        return self.verdict(stdin)

    def _crmadmin(self, command, _stdin):
        if f"--status={self.dc}" in command:
            return 0, f"Controller on {self.dc} in state {self.controller}: ok"
        return (0, f"Designated Controller is: {self.dc}") if self.dc else (102, "timed out")

    def _crm_mon(self, _command, _stdin):
        return 0, self.mon

    def _crm_node(self, _command, _stdin):
        return 0, self.node + "\n"

    def _pacemakerd(self, _command, _stdin):
        return self.version

    def _crm_resource(self, command, _stdin):
        if "--force-check" in command:
            return self.check
        if "--move" in command and self.mon:
            target = command[command.index("--node") + 1]
            if target != "cms-that-never-starts":
                self.mon = re.sub(
                    r'<node name="\w+" id="\d"/>', f'<node name="{target}" id="2"/>', self.mon
                )
        return 0, ""


@pytest.fixture
def cib(pure):
    return pure("cib.configuration")


@pytest.fixture(scope="session")
def full(pure):
    """A CIB that holds everything that can be declared."""
    cib = pure("cib.configuration")
    return cib.difference(cib_texts.empty(cib), EVERYTHING)["xml"]


@pytest.fixture
def cluster():
    return Cluster()


@pytest.fixture
def crm(load_file, whole_crm, cluster, clock, monkeypatch):
    """The module, on a cluster in memory, with a clock that doesn't make one wait."""
    utils = {"cib.configuration.file": lambda: "/nonexistent/cib.xml"}
    module = load_file(
        "host/pacemaker/crm.py",
        salt={
            "cmd.run_all": cluster.run_all,
            "cmha_resource_agent.installed": cluster.has_agent,
            "cmha_sbd.problems": cluster.sbd_unfit,
            "crm_agents.faults": cluster.agents_faults,
            "crm_options.known": lambda: cluster.options,
        },
        utils=utils,
        grains={"id": "cms1"},
    )
    monkeypatch.setattr(module.salt.utils.path, "which", lambda name: f"/usr/sbin/{name}")
    monkeypatch.delenv("CIB_file", raising=False)
    whole_crm(module)
    return module


@pytest.fixture
def crm_resource(crm, beside, clock):
    """What is done to resources, on the same cluster."""
    module = beside(crm, "crm_resource")["crm_resource"]
    module.time = clock
    return module


@pytest.fixture(autouse=True)
def _loopback_only(monkeypatch):
    """The addresses of these tests are nobody's, and a network may use them all the same."""
    connect = socket.socket.connect

    def guarded(self, address):
        if self.type == socket.SOCK_STREAM and self.family != socket.AF_UNIX:
            host = address[0]
            if host != "localhost" and not ipaddress.ip_address(host).is_loopback:
                pytest.fail(f"a unit test connects to {host}")
        return connect(self, address)

    monkeypatch.setattr(socket.socket, "connect", guarded)


@pytest.fixture(autouse=True)
def _real_clock_afterwards(monkeypatch):
    """Several fixtures of one test may give the waits a clock, and end in any order."""
    monkeypatch.setattr("_cmha.util.polling.time", time)


@pytest.fixture
def clock(monkeypatch):
    """A clock that moves on when someone sleeps. Each wait goes by it, and it takes the place of a module's
    ``time``. The test runner's own threads live by the real one."""
    now = [0.0]
    played = SimpleNamespace(
        monotonic=lambda: now[0],
        time=lambda: now[0],
        sleep=lambda seconds: now.__setitem__(0, now[0] + seconds),
    )
    monkeypatch.setattr("_cmha.util.polling.time", played)
    return played


@pytest.fixture
def members():
    return {
        1: {"address": "10.1.0.11", "status": "joined"},
        2: {"address": "10.1.0.12", "status": "joined"},
    }


@pytest.fixture
def left():
    """What was called to leave the cluster."""
    return []


@pytest.fixture
def state(load_file, crm, crm_resource, beside, members, clock, left):  # noqa: PLR0917
    """The state, on the module, on the cluster in memory. ``state.opts["test"]`` may be set."""
    functions = "dc given_up node query query_unmasked running settled started status".split()
    salt = {f"crm.{name}": getattr(crm, name) for name in functions}
    salt |= {f"crm_change.{name}": getattr(crm, name) for name in ("apply", "differences", "plan")}
    salt["crm_resource.check"] = crm_resource.check
    salt["crm_scheduler.effects"] = beside(crm, "crm_scheduler")["crm_scheduler"].effects
    salt["cmha_corosync.members"] = lambda: members
    salt["cmha_corosync.leave"] = lambda: left.append("cmha_corosync.leave")
    salt["cmha_page.answers"] = lambda port: port == 7180
    opts = {"test": False}
    module = load_file("_states/crm.py", salt=salt, opts=opts, grains={"id": "cms1"})
    module.opts = opts
    module.time = clock
    return module


@pytest.fixture(autouse=True)
def accepted(monkeypatch):
    """The minions whose key the master has accepted."""

    names = ("h", "cms", "mgmt", "w-cms", "w-mgmt", "qnetd")
    status = {"minions": [f"{name}{number}" for name in names for number in ("", 1, 2)] + ["third"]}
    monkeypatch.setattr(
        "salt.key.get_key", lambda opts: SimpleNamespace(list_status=lambda _: status)
    )
    return status
