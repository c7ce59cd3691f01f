"""What a host checks before and after it stops a second service."""

import os
import time
from types import SimpleNamespace

import facts
import pytest
from salt.exceptions import CommandExecutionError

from _cmha.cloudera.host_files import HostFiles
from _cmha.host.actions import cmha_second
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK

SERVER = "java\0com.cloudera.server.cmf.Main\0"
AGENT = "python\0/opt/cloudera/cm-agent/bin/cm\0agent\0"
ROLE = "SUPERVISOR_PROCESS_NAME=9-cloudera-mgmt-HOSTMONITOR\0"
ARGUMENTS = ("cm", "cloudera-scm-server", "server")


def cib(*properties):
    pairs = "".join(f'<nvpair id="{each}" name="{each}" value="true"/>' for each in properties)
    options = f'<cluster_property_set id="cib-bootstrap-options">{pairs}</cluster_property_set>'
    return f"<cib><configuration><crm_config>{options}</crm_config></configuration></cib>"


@pytest.fixture
def host(monkeypatch, tmp_path):
    """cms2, while Pacemaker has the service on cms1."""
    host = SimpleNamespace(has_cluster=True, is_starting=False, cib=cib(), stops=[])
    host.peer = {**facts.FLAGS, "online": True}
    host.resource = {"nodes": ["cms1"], "started": ["cms1"], "failed": False}
    crm = SimpleNamespace(
        running=lambda: host.has_cluster,
        query=lambda: host.cib,
        status=lambda: {"nodes": {"cms1": host.peer}, "resources": {"cm": host.resource}},
    )
    monkeypatch.setattr(cmha_second, "crm", crm)
    monkeypatch.setattr(cmha_second, "__grains__", {"id": "cms2"})
    monkeypatch.setattr(cmha_second, "_HOST", HostFiles(str(tmp_path)))
    monkeypatch.setattr(cmha_second.cmha_pause, "stop", lambda *words: host.stops.append(words))
    monkeypatch.setattr(cmha_second.processes, "is_being_started", lambda *_: host.is_starting)
    return host


def add_process(root, pid, command, began=0, environment=""):
    folder = root / "proc" / str(pid)
    folder.mkdir(parents=True)
    (folder / "cmdline").write_text(command)
    (folder / "environ").write_text(environment)
    (folder / "stat").write_text(f"{pid} (x) S{' 0' * 18} {began * os.sysconf('SC_CLK_TCK')}")


def stop():
    return cmha_second.stop(*ARGUMENTS, "cms1")


@pytest.mark.parametrize(
    "how",
    [
        {},
        {"has_cluster": False, "resource": None},
        {"cib": cib("maintenance-mode", MAINTENANCE_MARK)},
    ],
)
def test_a_service_that_is_not_pacemakers_is_stopped(host, how):
    vars(host).update(how)
    assert (stop(), host.stops) == (None, [ARGUMENTS])


@pytest.mark.parametrize(
    "resource",
    [
        {"started": []},
        {"nodes": ["cms2"], "started": []},
        {"nodes": ["cms2"], "started": ["cms2"]},
        {"nodes": ["cms1", "cms2"]},
        {"failed": True},
    ],
)
def test_nothing_is_stopped_once_pacemaker_moves_the_service(host, resource):
    host.resource.update(resource)
    assert ("moving" in stop(), host.stops) == (True, [])


@pytest.mark.parametrize(
    ("how", "word"),
    [
        ({"is_starting": True}, "moving"),
        ({"cib": cib("maintenance-mode")}, "paused"),
        ({"peer": {**facts.FLAGS, "online": False}}, "cms1"),
        ({"peer": {**facts.FLAGS, "online": True, "unclean": True}}, "cms1"),
    ],
)
def test_nothing_is_stopped_in_an_unlisted_start_a_pause_or_a_cut(host, how, word):
    vars(host).update(how)
    assert (word in stop(), host.stops) == (True, [])


def test_a_server_that_outlives_its_unit_fails_the_stop(host, tmp_path):
    add_process(tmp_path, 41, SERVER)
    with pytest.raises(CommandExecutionError, match=r"cms2: .*pid 41"):
        stop()


def test_a_failed_stop_says_what_to_do(host, monkeypatch):
    def fail(*_):
        raise CommandExecutionError("cms2: it hangs")

    monkeypatch.setattr(cmha_second.cmha_pause, "stop", fail)
    with pytest.raises(CommandExecutionError, match=r"cms2: it hangs; .*power"):
        stop()


def test_the_ordinary_agent_is_no_part_of_a_server(host, tmp_path):
    add_process(tmp_path, 41, AGENT)
    assert (stop(), cmha_second.age("server")) == (None, None)


def test_a_service_is_as_old_as_a_role_that_has_outlived_a_restart(host, tmp_path, monkeypatch):
    monkeypatch.setattr(time, "clock_gettime", lambda _: 1000)
    add_process(tmp_path, 41, AGENT, began=990)
    add_process(tmp_path, 42, "java\0", began=400, environment=ROLE)
    assert cmha_second.age("agent") == 600
