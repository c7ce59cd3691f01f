"""A name with several addresses, as Oracle's SCAN has."""

import socket
import threading

import pytest

from _cmha.util import tcp


@pytest.mark.parametrize(
    ("last", "why"), [("127.0.0.1", None), ("127.0.0.3", "connection refused")]
)
def test_an_address_that_is_silent_takes_no_time_from_the_others(monkeypatch, last, why):
    has_ended, usual = threading.Event(), tcp._try_address

    def try_address(address, *rest):
        return has_ended.wait() and "no answer" if address == "127.0.0.2" else usual(address, *rest)

    monkeypatch.setattr(tcp, "resolve", lambda _: ["127.0.0.2", last])
    monkeypatch.setattr(tcp, "_try_address", try_address)
    with socket.create_server(("127.0.0.1", 0)) as server:
        found = tcp.why_unreachable("scan", server.getsockname()[1], 2)
    has_ended.set()
    assert found == why
