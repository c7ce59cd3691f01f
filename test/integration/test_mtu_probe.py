"""The probe of Corosync's packet size, between two network namespaces and over the kernel's own IP."""

import contextlib
import json
import subprocess
import sys

import pytest

from _cmha.checks.mtu import find_lost_packets

ADDRESSES = {4: ("192.0.2.11", "192.0.2.12"), 6: ("2001:db8::11", "2001:DB8:0::12")}
HOSTS = ("cms1", "cms2")

# It begins when it is told to, so that both do at the same time
PROBE = """
import json, socket, sys
from _cmha.host.corosync import corosync_mtu
cmha, held = json.loads(sys.argv[1])
own = cmha["node"]["addresses"][0]
sockets = [socket.socket(socket.AF_INET6 if ":" in own else socket.AF_INET, socket.SOCK_DGRAM) for _ in held]
for each, port in zip(sockets, held):
    each.bind((own, port))
print("ready", flush=True)
sys.stdin.readline()
print(json.dumps(corosync_mtu.probe(cmha)))
"""


def inside(process, *command):
    return ["nsenter", f"--net=/proc/{process.pid}/ns/net", *command]


def ip(process, words):
    subprocess.run(inside(process, "ip", *words.split()), check=True)


def spawn(stack, command, **options):
    """A process that has said that it is ready, and ends with its input."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    process = stack.enter_context(subprocess.Popen(command, **pipes, **options))
    assert process.stdout.readline() == "ready\n"
    return process


@pytest.fixture
def probe(formula, monkeypatch):
    """The findings of two hosts with a cable for each of ``links``: IP's version, and the two MTUs."""
    if subprocess.run(["sh", "-c", "unshare --net ip link"], check=False).returncode:
        pytest.skip("it needs root, unshare and ip")
    monkeypatch.setenv("PYTHONPATH", f"{formula}/_utils:{formula}/_modules")

    def findings(*links, totem=None, held=()):
        nodes = [
            {"id": host, "addresses": [ADDRESSES[version][side] for version, _ in links]}
            for side, host in enumerate(HOSTS)
        ]
        pair = {"nodes": nodes, "corosync": {"totem": {"transport": "udpu", **(totem or {})}}}
        with contextlib.ExitStack() as stack:
            spaces = [
                spawn(stack, ["unshare", "--net", "sh", "-c", "echo ready; cat"]) for _ in HOSTS
            ]
            for version, mtus in links:
                cable = f"eth{version}"
                ip(spaces[0], f"link add {cable} type veth peer name {cable} netns {spaces[1].pid}")
                prefix = "24" if version == 4 else "64 nodad"
                for space, address, mtu in zip(spaces, ADDRESSES[version], mtus):
                    ip(space, f"address add {address}/{prefix} dev {cable}")
                    ip(space, f"link set {cable} mtu {mtu} up")
            arguments = (
                json.dumps([{**pair, "node": node}, ports])
                for node, ports in zip(nodes, (held, ()))
            )
            probes = [
                spawn(stack, inside(space, sys.executable, "-c", PROBE, argument))
                for space, argument in zip(spaces, arguments)
            ]
            for each in probes:
                each.stdin.close()
            facts = {host: {"packets": json.load(each.stdout)} for host, each in zip(HOSTS, probes)}
        assert all(end["largest"] for each in facts.values() for end in each["packets"])
        return [finding.line for finding in find_lost_packets(facts)]

    return findings


@pytest.mark.parametrize("version", [4, 6])
def test_one_host_with_a_small_mtu(probe, version):
    assert probe((version, (1500, 1400))) == [
        "Corosync's packets of 1500 bytes don't reach cms2: the MTU is 1500 on cms1 and 1400 on cms2; set "
        "the MTU to 1500 on cms2, or set corosync:totem:netmtu: 1400 in pillar and orchestrate"
    ]
    assert probe((version, (1500, 1400)), totem={"netmtu": 1400}) == []


@pytest.mark.parametrize("version", [4, 6])
def test_two_small_mtus_work_since_the_kernel_fragments(probe, version):
    assert probe((version, (1400, 1400))) == []


@pytest.mark.parametrize(("mtus", "losing"), [((1400, 1500), "cms1"), ((1500, 1400), "cms2")])
def test_a_running_corosync_holds_both_ports(probe, mtus, losing):
    (line,) = probe((4, mtus), totem={"transport": "udp"}, held=(5404, 5405))
    assert f"don't reach {losing}: " in line


def test_knet_is_left_to_find_the_mtu_unless_pillar_sets_it(probe):
    links = (4, (1500, 1500)), (6, (1400, 1500))
    assert probe(*links, totem={"transport": "knet"}) == []
    (line,) = probe(*links, totem={"transport": "knet", "knet_mtu": 1500})
    assert "don't reach cms1 on link 1: " in line
    assert "corosync:totem:knet_mtu: 1400" in line
