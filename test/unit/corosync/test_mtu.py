"""Two hosts on the loopback interface, and a network between them that loses packets."""

import itertools
import socket
from concurrent.futures import ThreadPoolExecutor

import pytest

from _cmha.checks.mtu import find_lost_packets
from _cmha.corosync import mtu

ONE, TWO = "127.0.0.1", "127.0.0.2"
HEADERS = 28


@pytest.fixture
def measure(monkeypatch):
    """What ONE and TWO measure where ``arrives`` decides on each packet, by its receiver and size."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as free:
        free.bind((ONE, 0))
        port = free.getsockname()[1]

    def both(arrives):
        class Lossy(socket.socket):
            def sendto(self, packet, address):
                if arrives(address[0], len(packet) + HEADERS):
                    super().sendto(packet, address)

        monkeypatch.setattr(socket, "socket", Lossy)
        with ThreadPoolExecutor() as pool:
            there = pool.submit(mtu.measure, TWO, ONE, port, 1500, 1)
            return mtu.measure(ONE, TWO, port, 1500, 1), there.result()

    return both


def test_a_path_that_drops_large_packets_in_one_direction(measure):
    assert measure(lambda receiver, size: receiver == ONE or size <= 1371) == (1500, 1371)


def test_a_few_lost_packets_are_no_small_mtu(measure):
    full = itertools.count()
    assert measure(lambda _, size: size < 1500 or next(full) > 12) == (1500, 1500)


def test_silence_tells_nothing(measure):
    assert measure(lambda *_: False) == (None, None)


def test_a_peer_that_is_heard_for_a_moment_tells_nothing(measure):
    small = itertools.count()
    assert measure(lambda _, size: size < 100 and next(small) < 8) == (None, None)


def test_an_address_that_is_not_this_hosts():
    assert mtu.measure("192.0.2.1", TWO, 5404, 1500, 1) is None
    assert mtu.route_mtu("192.0.2.1", TWO, 5404) is None


@pytest.mark.parametrize(
    ("largest", "said"),
    [
        (1500, None),
        (None, None),
        (
            1371,
            "has an MTU of 1371; raise the network's MTU to 1500, or set corosync:totem:netmtu: 1371",
        ),
        (44, "even packets of 576 bytes are dropped"),
    ],
)
def test_what_is_said_of_a_path(largest, said):
    end = {"link": 0, "key": "netmtu", "size": 1500, "largest": largest, "mtu": 1500}
    lines = [each.line for each in find_lost_packets({"cms1": {"packets": [end]}})]
    assert [said in line for line in lines] == ([True] if said else [])
