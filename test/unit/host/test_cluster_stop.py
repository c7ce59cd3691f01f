"""In maintenance mode, a host with SBD leaves a running service only to a peer that knows of that mode."""

from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError
from wording import has_facts

from _cmha.host.actions import cluster_stop


class Cluster:
    """A paused pair with SBD and a quorum device, whose service runs on cms1."""

    def __init__(self):
        self.online, self.epoch, self.attributes = {"cms1", "cms2"}, 7, {}
        self.has_sbd, self.is_two_node, self.node = True, False, None
        self.resources = {"cm": {"agent": "ocf:cm:server", "nodes": ["cms1"]}}

    def status(self):
        nodes = {
            name: {"online": name in self.online, "unclean": False, "remote": False}
            for name in ("cms1", "cms2")
        }
        return {"maintenance": True, "nodes": nodes, "resources": self.resources}

    def run(self, command):
        node = command[command.index("--node") + 1]
        if "--update" in command:
            self.attributes[node] = command[-1]
        return {"stdout": f'host="{node}" value="{self.attributes.get(node, "")}"'}

    def leave(self):
        self.online.remove(self.node)
        self.attributes.pop(self.node, None)
        return True

    def stop(self, node, force=False):
        self.node = node
        return cluster_stop.stop(force)


@pytest.fixture
def pair(monkeypatch):
    made = Cluster()
    parts = {
        "crm": SimpleNamespace(
            running=lambda: True,
            status=made.status,
            node=lambda: made.node,
            query_live=lambda: f'<cib epoch="{made.epoch}"/>',
        ),
        "cmha_corosync": SimpleNamespace(two_node=lambda: made.is_two_node, stop=made.leave),
        "cmha_sbd": SimpleNamespace(running=lambda: made.has_sbd),
        "cmha_bounded": SimpleNamespace(run=made.run),
    }
    for name, part in parts.items():
        monkeypatch.setattr(cluster_stop, name, part)
    return made


@pytest.mark.parametrize("order", [("cms1", "cms2"), ("cms2", "cms1")])
def test_the_hosts_of_a_whole_pair_stop_in_any_order(pair, order):
    assert [pair.stop(node) for node in order] == [True, True]


def test_the_active_host_doesnt_stop_beside_a_lost_peer(pair):
    pair.online.remove("cms2")
    with pytest.raises(CommandExecutionError) as refusal:
        pair.stop("cms1")
    assert has_facts(str(refusal.value), "cms1 … cms2 … cmha.recover … stop=True")
    assert pair.online == {"cms1"}


def test_a_stop_in_an_earlier_pause_proves_nothing(pair):
    pair.stop("cms2")
    pair.epoch += 2
    with pytest.raises(CommandExecutionError, match="cms2"):
        pair.stop("cms1")


@pytest.mark.parametrize(
    "harmless",
    [
        {"has_sbd": False},
        {"is_two_node": True},
        {"resources": {"cm": {"agent": "ocf:cm:server", "nodes": []}}},
        {"resources": {"fence-cms2": {"agent": "stonith:fence_sbd", "nodes": ["cms1"]}}},
    ],
    ids=["no timer", "the peer can't start alone", "the service is stopped", "only a device runs"],
)
def test_a_sole_host_stops_where_no_second_service_can_follow(pair, harmless):
    pair.online.remove("cms2")
    vars(pair).update(harmless)
    assert pair.stop("cms1") is True


def test_the_orchestration_stops_a_sole_host(pair):
    pair.online.remove("cms2")
    assert pair.stop("cms1", force=True) is True
