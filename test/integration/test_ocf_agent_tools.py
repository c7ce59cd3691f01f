"""The OCF agents before the judges that resource-agents brings: `ocf-tester`, and its schemas of metadata."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from agent_host import VARIANTS, AgentHost
from server_host import ServerHost


@pytest.fixture(scope="module")
def tools(pacemaker_tools):
    """Runs a tool on the path; those of the machine itself need resource-agents and libxml2-utils there."""
    path = f"{pacemaker_tools}:{os.environ['PATH']}"
    for tool in ("ocf-tester", "xmllint"):
        if not shutil.which(tool, path=path):
            pytest.skip(f"needs {tool}")

    def run(environment, *command, **options):
        environment = {**environment, "PATH": f"{pacemaker_tools}:{environment['PATH']}"}
        return subprocess.run(
            command, env=environment, capture_output=True, text=True, check=False, **options
        )

    return run


@pytest.fixture(scope="module")
def schemas(pacemaker_tools):
    found = Path(pacemaker_tools).parent / "usr/share/resource-agents"
    return found if found.exists() else Path("/usr/share/resource-agents")


@pytest.fixture
def directory():
    """Where ocf-tester's nobody, whose permissions it checks, can read the agent: not below tmp_path."""
    directory = Path(tempfile.mkdtemp())
    directory.chmod(0o755)
    yield directory
    shutil.rmtree(directory)


@pytest.fixture(params=VARIANTS)
def agent(formula, directory, request):
    host = AgentHost(formula, directory)
    host.install(request.param)
    yield host
    host.clean()


@pytest.fixture
def server(formula, directory):
    host = ServerHost(formula, directory)
    yield host
    host.clean()


@pytest.mark.parametrize("state", ["stopped", "running", "failed"])
def test_it_passes_ocf_tester(agent, tools, state):
    if state != "stopped":
        agent.run("start")
    agent.set("agent", state)
    name = "cloudera-scm-agent"
    done = tools(agent.environment(), "ocf-tester", "-v", "-n", name, agent.script)
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{agent.script} passed all tests" in done.stdout
    assert not agent.has_roles()


@pytest.mark.parametrize("runs", [False, True])
def test_the_servers_passes_ocf_tester(server, tools, runs):
    if runs:
        server.run("start")
    name = "cloudera-scm-server"
    done = tools(server.environment(), "ocf-tester", "-v", "-n", name, server.script)
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{server.script} passed all tests" in done.stdout
    assert not server.is_alive()


SCHEMAS = pytest.mark.parametrize(
    "schema", [["--dtdvalid", "ra-api-1.dtd"], ["--relaxng", "metadata.rng"]], ids=lambda it: it[1]
)


@pytest.fixture
def judged(tools, schemas):
    def by(schema, host):
        return tools(
            host.environment(),
            *("xmllint", "--noout", *schema, "-"),
            input=host.run("meta-data").stdout,
            cwd=schemas,
        )

    return by


@SCHEMAS
def test_its_metadata_is_valid(agent, judged, schema):
    done = judged(schema, agent)
    assert (done.returncode, done.stdout) == (0, ""), done.stderr


@SCHEMAS
def test_the_servers_metadata_is_valid(server, judged, schema):
    done = judged(schema, server)
    assert (done.returncode, done.stdout) == (0, ""), done.stderr


CIB = """<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"><instance_attributes id="n">
<nvpair id="s" name="standby" value="{}"/></instance_attributes></node></nodes>
<resources><primitive id="cm" class="ocf" provider="cm" type="agent"/></resources><constraints/>
<rsc_defaults><meta_attributes id="d"><nvpair id="e" name="{name}" value="{value}"/></meta_attributes>
</rsc_defaults></configuration>
<status><node_state id="1" uname="a" join="member"/><node_state id="2" uname="b" join="{}">
<transient_attributes id="2"><instance_attributes id="t">
<nvpair id="f" name="fail-count-cm#start_0" value="{}"/>
</instance_attributes></transient_attributes></node_state></status></cib>"""


@pytest.mark.parametrize("agent", ["stop_supervisord"], indirect=True)
@pytest.mark.parametrize(
    ("peer", "code"),
    [("off member 0", 1), ("on member 0", 0), ("off down 0", 0), ("off member INFINITY", 0)],
)
@pytest.mark.parametrize("names_node", [True, False], ids=["Pacemaker 1.1.17", "Pacemaker 1.1.16"])
def test_a_dying_agent_gives_way_only_to_a_peer_that_can_start(
    agent, tools, directory, *, peer, code, names_node
):
    cib = CIB.format(*peer.split(), name="failure-timeout", value="10min")
    assert monitor_after_two_deaths(agent, tools, directory, cib, names_node) == code


@pytest.mark.parametrize("agent", ["stop_supervisord"], indirect=True)
@pytest.mark.parametrize(
    ("name", "value", "code"),
    [
        *(("failure-timeout", each, 1) for each in ("600", "90s", "1h", "PT1M30S", "600000ms")),
        *(("failure-timeout", each, 0) for each in ("0", "61min", "24h", "PT1H5M", "P1D")),
        ("resource-stickiness", "100", 0),
    ],
)
def test_without_healing_an_agent_gives_way_only_if_its_ban_will_end(
    agent, tools, directory, *, name, value, code
):
    cib = CIB.format("off", "member", "0", name=name, value=value)
    assert monitor_after_two_deaths(agent, tools, directory, cib) == code


SERVICE = '<primitive id="cm" class="ocf" provider="cm" type="agent"/>'
ADDRESS = '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>'
WITH_ADDRESS = '<rsc_colocation id="c" rsc="cm" with-rsc="ip" score="INFINITY"/>'


@pytest.mark.parametrize("agent", ["stop_supervisord"], indirect=True)
@pytest.mark.parametrize(
    ("resources", "constraints", "code"),
    [
        pytest.param(f'<group id="g">{ADDRESS}{SERVICE}</group>', "", 0, id="group"),
        pytest.param(ADDRESS + SERVICE, WITH_ADDRESS, 0, id="colocation"),
        pytest.param(ADDRESS + SERVICE, "", 1, id="unrelated"),
    ],
)
def test_an_agent_stays_if_a_resource_that_it_needs_is_banned_from_the_peer(
    agent, tools, directory, *, resources, constraints, code
):
    cib = CIB.format("off", "member", "INFINITY", name="failure-timeout", value="10min")
    cib = cib.replace("fail-count-cm", "fail-count-ip").replace(SERVICE, resources)
    cib = cib.replace("<constraints/>", f"<constraints>{constraints}</constraints>")
    assert monitor_after_two_deaths(agent, tools, directory, cib) == code


def monitor_after_two_deaths(agent, tools, directory, cib, names_node=True):
    for tool in ("cibadmin", "crm_resource"):
        (directory / "bin" / tool).unlink()
    agent.set("cib.xml", cib)
    agent.set("agent", "running")
    environment = {
        **agent.environment(),
        "CIB_file": str(directory / "cib.xml"),
        "OCF_RESOURCE_INSTANCE": "cm",
        "OCF_RESKEY_crm_feature_set": "3.0.11",
        **({"OCF_RESKEY_CRM_meta_on_node": "a"} if names_node else {}),
        "OCF_RESKEY_CRM_meta_interval": "30000",
    }
    # the real one asks a daemon
    (directory / "crm_node").write_text("#!/bin/sh\necho a\n")
    (directory / "crm_node").chmod(0o755)
    command = ["sh", "-c", f'PATH={directory}:$PATH exec "$0" monitor', agent.script]
    for restarts in range(3):
        agent.set("main-cloudera-scm-agent", f"ExecMainPID=1{restarts}\nNRestarts={restarts}")
        done = tools(environment, *command)
    return done.returncode
