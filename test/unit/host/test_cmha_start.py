"""A host is taken out after a start that failed: what is stopped, what is killed, and what never is."""

import contextlib
import copy
import os
from types import SimpleNamespace

import facts
import pytest
from salt.exceptions import CommandExecutionError

PROCESSES = {
    "pacemaker": {31: "pacemaker-contr", 32: "pacemakerd"},
    "corosync-qdevice": {},
    "corosync": {20: "corosync"},
}


@pytest.fixture(params=["systemd", "sysvinit"])
def host(load_file, monkeypatch, tmp_path, clock, request):
    """Its /proc is a folder. The services in ``hang`` don't stop."""
    there = SimpleNamespace(hang=set(), stopped=[], killed=[], service=["stopped"], sbd=False)
    there.cluster = {"dc": None, "nodes": {}, "resources": {}}

    def spawn(pid, name, namespace="ours"):
        (tmp_path / str(pid) / "ns").mkdir(parents=True)
        (tmp_path / str(pid) / "ns/pid").symlink_to(namespace)
        (tmp_path / str(pid) / "stat").write_text(f"{pid} ({name}) S 1")

    def run(command, seconds):
        systemd = request.param == "systemd"
        name = command[2].removesuffix(".service") if systemd else command[1]
        assert command[0] == ("systemctl" if systemd else "service")
        there.stopped.append(name)
        for pid in () if name in there.hang else PROCESSES[name]:
            (tmp_path / str(pid) / "stat").unlink(missing_ok=True)

    def kill(pid, _):
        there.killed.append(pid)
        (tmp_path / str(pid) / "stat").write_text(f"{pid} (corosync) Z 1")

    def service(*_):
        state = there.service.pop(0) if there.service[1:] else there.service[0]
        if isinstance(state, Exception):
            raise state
        return state

    spawn("self", "salt-minion")
    spawn(99, "corosync", "a container's")
    for processes in PROCESSES.values():
        for pid, name in processes.items():
            spawn(pid, name)
    salt = {
        "cmha_bounded.run": run,
        "cmha_bounded.hurry": lambda *_: contextlib.nullcontext(),
        "cmha_host.service": service,
        "cmha_sbd.running": lambda: there.sbd,
        "crm.running": lambda: True,
        "crm.status": lambda: there.cluster,
        "crm.node": lambda: "cms2",
    }
    module = load_file("host/actions/cmha_start.py", salt=salt)
    module._PROC, module.time = str(tmp_path), clock
    module.os = SimpleNamespace(**{**vars(os), "kill": kill})
    monkeypatch.setattr("salt.utils.systemd.booted", lambda: request.param == "systemd")
    there.take_out = lambda **objections: tuple(module.take_out("cm", **objections).values())
    return there


def test_an_orderly_stop(host):
    assert host.take_out(spare="cms1 would fence cms2") == ("stopped", None, None)
    assert (host.stopped, host.killed) == (["pacemaker", "corosync-qdevice", "corosync"], [])
    assert host.take_out(keep="whatever") == ("out", None, None)


def test_what_hangs_is_killed_pacemakerd_first(host):
    host.hang = {"pacemaker", "corosync"}
    assert host.take_out() == ("killed", "pacemaker and corosync", None)
    assert host.killed == [32, 31, 20]


@pytest.mark.parametrize(
    ("service", "cluster", "why"),
    [
        ("running", {}, "cm runs there"),
        ("stopped", {"resources": {"cm": {"nodes": ["cms2"]}}}, "cm runs there"),
        (
            CommandExecutionError("no pillar"),
            {},
            "it is unknown whether cm runs there: no pillar",
        ),
        (
            "stopped",
            {"dc": "cms1", "nodes": {name: {**facts.FLAGS, "online": True} for name in "ab"}},
            "both nodes are online",
        ),
    ],
)
def test_where_nothing_is_stopped(host, service, cluster, why):
    host.service = [service]
    host.cluster.update(cluster)
    assert (host.take_out(), host.stopped) == (("kept", None, why), [])


def test_nothing_is_stopped_against_the_peer(host):
    assert (host.take_out(keep="SBD"), host.stopped) == (("kept", None, "SBD"), [])


@pytest.mark.parametrize(
    ("facts_", "spare", "why"),
    [
        ({}, "cms1 would fence cms2", "cms1 would fence cms2"),
        ({"sbd": True}, None, "SBD would reboot the host"),
        ({"service": ["stopped", "running"]}, None, "cm runs there"),
        (
            {"cluster": {"resources": {"disk": {"nodes": ["cms2"]}}}},
            None,
            "disk would keep running",
        ),
    ],
)
def test_where_pacemaker_is_not_killed_nor_corosync_stopped_under_it(host, facts_, spare, why):
    host.hang = {"pacemaker"}
    vars(host).update(copy.deepcopy(facts_))
    assert host.take_out(spare=spare) == ("hangs", "pacemaker", why)
    assert (host.stopped, host.killed) == (["pacemaker"], [])


def test_corosync_without_pacemaker_is_killed_under_fencing_but_not_under_sbd(host):
    host.hang, host.sbd = {"corosync"}, True
    assert host.take_out() == ("hangs", "corosync", "SBD would reboot the host")
    host.sbd = False
    assert host.take_out(spare="cms1 would fence cms2") == ("killed", "corosync", None)
