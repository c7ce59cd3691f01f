"""Two hosts on the loopback interface that try whether they hear each other."""

import contextlib
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

ONE, TWO = "127.0.0.1", "127.0.0.2"


@pytest.fixture
def ports():
    """Two UDP ports that are free on both addresses."""
    found = []
    with contextlib.ExitStack() as stack:
        while len(found) < 2:
            first, second = (
                stack.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM)) for _ in "12"
            )
            first.bind((ONE, 0))
            port = first.getsockname()[1]
            with contextlib.suppress(OSError):
                second.bind((TWO, port))
                found.append(port)
    return found


@pytest.fixture
def reaches(load_file):
    return load_file("host/corosync/corosync_ports.py", grains={"id": "cms1"}).reaches


def every(ports, outcome):
    return {str(port): outcome for port in ports}


def test_two_hosts_that_hear_each_other(reaches, ports):
    with ThreadPoolExecutor() as pool:
        there = pool.submit(reaches, TWO, ONE, ports)
        assert reaches(ONE, TWO, ports) == every(ports, "heard")
        assert there.result() == every(ports, "heard")


def test_hosts_that_hear_each_other_do_not_wait_out_the_time(reaches, ports):
    began = time.monotonic()
    with ThreadPoolExecutor() as pool:
        there = pool.submit(reaches, TWO, ONE, ports, 30)
        reaches(ONE, TWO, ports, 30)
        there.result()
    assert time.monotonic() - began < 10


def test_a_peer_that_begins_later(reaches, ports):
    with ThreadPoolExecutor() as pool:
        here = pool.submit(reaches, ONE, TWO, ports)
        time.sleep(0.3)
        assert reaches(TWO, ONE, ports) == every(ports, "heard")
        assert here.result() == every(ports, "heard")


def test_a_peer_that_is_not_there(reaches, ports):
    assert reaches(ONE, TWO, ports, seconds=0.3) == every(ports, "silent")


def test_one_port_of_two(reaches, ports):
    first, second = ports
    with ThreadPoolExecutor() as pool:
        there = pool.submit(reaches, TWO, ONE, [first], 1)
        assert reaches(ONE, TWO, ports, 1) == {str(first): "heard", str(second): "silent"}
        assert there.result() == {str(first): "heard"}


@contextlib.contextmanager
def somebody(address, port, peer, words):
    """Says these words to a peer, again and again, whatever it hears."""
    over = threading.Event()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as line, ThreadPoolExecutor() as pool:
        line.bind((address, port))

        def talk():
            while not over.wait(0.05):
                for word in words:
                    line.sendto(word, (peer, port))

        pool.submit(talk)
        try:
            yield
        finally:
            over.set()


@pytest.mark.parametrize(
    ("sender", "words", "outcome"),
    [
        (TWO, [b"cmha: here"], "one way"),
        (TWO, [b"cmha: heard"], "heard"),
        (TWO, [b"cmha: here", b"cmha: heard"], "heard"),
        (TWO, [b"noise"], "silent"),
        ("127.0.0.3", [b"cmha: here", b"cmha: heard"], "silent"),
    ],
)
def test_what_is_heard(reaches, ports, sender, words, outcome):
    port = ports[0]
    with somebody(sender, port, ONE, words):
        assert reaches(ONE, TWO, [port], seconds=0.5) == {str(port): outcome}


def test_an_address_that_is_not_this_hosts(reaches, ports):
    assert reaches("192.0.2.1", TWO, ports, seconds=0.2) == every(
        ports, "can't be used on 192.0.2.1: Cannot assign requested address"
    )


def test_a_port_that_is_in_use(reaches, ports):
    port = ports[0]
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as taken:
        taken.bind((ONE, port))
        (outcome,) = reaches(ONE, TWO, [port], seconds=0.2).values()
    assert outcome == "can't be used on 127.0.0.1: Address already in use"


def test_a_corosync_that_may_run_gets_no_packet(reaches, ports):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as corosync:
        corosync.bind((TWO, max(ports)))
        assert reaches(ONE, TWO, ports, 0.3, may_run=True) == every(ports, "silent")
        with pytest.raises(BlockingIOError):
            corosync.recv(64, socket.MSG_DONTWAIT)


def test_a_peer_that_answers_on_the_lower_port_is_tried_on_both(reaches, ports):
    with ThreadPoolExecutor() as pool:
        there = pool.submit(reaches, TWO, ONE, ports, may_run=True)
        assert reaches(ONE, TWO, ports, may_run=True) == there.result() == every(ports, "heard")
