"""The start of a host's cluster for cmha.recover: with its peer, or alone."""

from types import SimpleNamespace

import facts
import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host.actions import cold_start


class Host:
    """``done`` lists what has changed something. Pacemaker has a DC from its second look on."""

    def __init__(self):
        self.done, self.running, self.unstartable = [], set(), set()
        self.hears_peer, self.fences, self.has_device = False, True, False
        self.peer, self.fencings, self.maintenance = {"online": False, "unclean": True}, [], False
        self.looks, self.dc_after, self.confirms_after = 0, 1, 0
        self.signs, self.devices = set(), {}
        self.quorum_after = 0

    def start(self, name):
        self.done.append(f"start {name}")
        self.running |= {name} - self.unstartable
        return ["its log"]

    def status(self):
        self.looks += 1
        own = {**facts.FLAGS, "online": True}
        return {
            "dc": "a" if self.looks > self.dc_after else None,
            "with_quorum": "quorum" in self.done and self.looks > self.quorum_after,
            "nodes": {"a": own, "b": {**own, **self.peer}},
            "fencings": self.fencings,
            "maintenance": self.maintenance,
        }

    def confirm_off(self, _peer, with_quorum):
        assert not with_quorum
        self.done += [] if "confirm" in self.done else ["confirm"]
        if self.looks > self.confirms_after:
            self.peer = {"online": False}


@pytest.fixture
def host(monkeypatch):
    host = Host()

    def until(condition, seconds):
        is_so = any(condition() for _ in range(5))
        host.done += [] if is_so or seconds != 120 else ["time is up"]
        return is_so

    def members():
        return {1: {"status": "joined"}, 2: {"status": "joined" if host.hears_peer else "left"}}

    played = {
        "polling": {"until": until},
        "crm": {
            "running": lambda: "pacemaker" in host.running,
            "status": host.status,
            "query": str,
        },
        "cmha_corosync": {
            "members": members,
            "leave": lambda: host.done.append("leave"),
            "conf": str,
        },
        "conf": {"keys": lambda _: ["quorum.device.model"] if host.has_device else []},
        "cmha_services": {"seen": lambda name: {"active": name in host.running}},
        "cmha_logs": {"try_start": host.start},
        "cmha_served": {"last": str},
        "cmha_journal": {"note_boot": str, "note_down": lambda *_: host.done.append("note down")},
        "cmha_fencing": {
            "on": lambda: host.fences,
            "confirm_off": host.confirm_off,
            "stop_waiting_for_all": lambda: host.done.append("quorum"),
            "has_power": lambda _agent, params, _peer: params["ip"] in host.signs,
        },
        "tcp": {"answering_ports": lambda *_: "tcp" in host.signs},
        "cmha_bounded": {"run": lambda _: {"retcode": 0 if "ping" in host.signs else 1}},
        "in_cib": {"fence_devices": lambda _: host.devices},
    }
    for name, functions in played.items():
        monkeypatch.setattr(cold_start, name, SimpleNamespace(**functions))
    return host


def alone(is_down):
    cold_start.alone("b", is_down, "systemd", 120)


COLD = ["start corosync", "note down", "start pacemaker"]


def test_a_peer_that_is_off_is_confirmed_before_there_is_quorum(host):
    host.confirms_after = 3
    alone(is_down=True)
    assert (host.done, host.peer) == ([*COLD, "confirm", "quorum"], {"online": False})


def test_a_confirmation_that_pacemaker_doesnt_take_gives_no_quorum(host):
    host.confirms_after = 100
    with pytest.raises(CommandExecutionError, match="still waits for b"):
        alone(is_down=True)
    assert "quorum" not in host.done


@pytest.mark.parametrize("fences", [True, False])
def test_with_fencing_the_start_ends_when_pacemaker_knows_of_its_quorum(host, fences):
    host.fences, host.peer, host.quorum_after = fences, {"online": False}, 6
    alone(is_down=True)
    assert host.status()["with_quorum"] == fences


def test_a_quorum_that_never_comes_is_left_to_the_next_look(host):
    host.quorum_after = 100
    alone(is_down=True)
    assert host.done == [*COLD, "confirm", "quorum"]


def test_without_a_dc_there_is_no_quorum(host):
    host.dc_after = 100
    with pytest.raises(CommandExecutionError, match="has no DC"):
        alone(is_down=False)


def test_without_fencing_nothing_is_confirmed(host):
    host.fences, host.peer = False, {"online": False}
    alone(is_down=True)
    assert host.done == [*COLD, "quorum"]


@pytest.mark.parametrize(
    ("seen", "has_ended"),
    [
        ({"fencings": [{"node": "b", "status": "pending"}]}, False),
        ({"fencings": [{"node": "b", "status": "failed"}]}, True),
        ({"maintenance": True}, True),
        ({"peer": {"online": False}}, True),
    ],
)
def test_a_peer_that_may_be_on_is_never_confirmed_and_its_fencing_is_awaited(host, seen, has_ended):
    vars(host).update(seen)
    alone(is_down=False)
    assert host.done == [*COLD, "quorum", *([] if has_ended else ["time is up"])]


def test_a_cluster_that_runs_is_only_told(host):
    host.running = {"corosync", "pacemaker"}
    alone(is_down=True)
    assert host.done == ["confirm", "quorum"]


@pytest.mark.parametrize(
    ("running", "done"), [(set(), ["start corosync", "leave"]), ({"corosync", "pacemaker"}, [])]
)
@pytest.mark.parametrize("is_down", [True, False])
def test_a_peer_that_corosync_hears_is_on_whatever_a_person_says(host, running, done, is_down):
    host.hears_peer, host.running = True, set(running)
    with pytest.raises(CommandExecutionError, match="Corosync is still connected to b"):
        alone(is_down)
    assert host.done == done


@pytest.mark.parametrize("has_device", [True, False])
def test_pacemaker_starts_once_corosync_has_its_peer(host, has_device):
    host.hears_peer, host.peer, host.has_device = True, {}, has_device
    cold_start.with_peer("systemd", 120)
    device = ["start corosync-qdevice.service"] if has_device else []
    assert host.done == ["start corosync", *device, "start pacemaker"]


@pytest.mark.parametrize("has_device", [True, False])
def test_pacemaker_doesnt_start_without_the_peer(host, has_device):
    host.has_device = has_device
    with pytest.raises(CommandExecutionError, match="hasn't found its peer"):
        cold_start.with_peer("systemd", 120)
    assert host.running == {"corosync"}


def test_both_nodes_have_to_come_online(host):
    host.hears_peer = True
    with pytest.raises(CommandExecutionError, match="aren't both online"):
        cold_start.with_peer("systemd", 120)


def test_a_daemon_that_doesnt_start_is_named_with_its_log(host):
    host.unstartable = {"corosync"}
    with pytest.raises(CommandExecutionError, match="corosync didn't start; its log"):
        alone(is_down=True)


@pytest.mark.parametrize(
    ("signs", "said"),
    [
        (set(), None),
        ({"tcp"}, "192.0.2.12 answers on a TCP port"),
        ({"ping"}, "192.0.2.12 answers a ping"),
        ({"bmc-b"}, "the fence device fence-b reports that the host is powered on"),
        ({"bmc-a"}, None),
    ],
)
def test_each_sign_of_life_counts(host, signs, said):
    host.signs = signs
    host.devices = {
        f"fence-{node}": {"agent": "", "params": {"pcmk_host_list": node, "ip": f"bmc-{node}"}}
        for node in "ab"
    }
    assert cold_start.find_sign_of_life("b", ["192.0.2.12"], 7180) == said
