"""What a client meets at a load balancer: real sockets on this machine."""

import contextlib
import itertools
import socket
import socketserver
import threading

import pages
import pytest
from login_pages import closed, redirecting, serving

from _cmha.cloudera.client_check import Address, fault

CLOSED = "connection closed without an answer"


@contextlib.contextmanager
def handling(handle):
    """The port of a server that calls ``handle`` with each connection, and closes it."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), lambda one, *_: handle(one)) as server:
        server.handle_error = lambda *_: None
        thread = threading.Thread(target=server.serve_forever, args=[0.02])
        thread.start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
            thread.join()


def answer(connection, status=200):
    connection.recv(4096)
    connection.sendall(f"HTTP/1.0 {status} So\r\n\r\n".encode())


def ends_tls(directory):
    """It has no backend."""
    context = pages.encrypted(directory)
    return handling(lambda one: context.wrap_socket(one, server_side=True).close())


def as_nginx(directory):
    context = pages.encrypted(directory)

    def handle(connection):
        if connection.recv(1, socket.MSG_PEEK) == b"G":
            return answer(connection, 400)
        with context.wrap_socket(connection, server_side=True) as encrypted:
            return answer(encrypted, 502)

    return handling(handle)


BALANCERS = {
    "plain": (lambda _: serving(), None),
    "TLS": (lambda at: serving(context=pages.encrypted(at)), None),
    "redirect to TLS": (lambda at: redirecting(serving(context=pages.encrypted(at))), None),
    "wants a certificate": (lambda at: serving(context=pages.wants_certificate(at)), None),
    "old TLS": (lambda at: serving(context=pages.is_old(at)), None),
    "refuses the name": (lambda _: serving(403), None),
    "login service": (lambda _: redirecting(closed(), "https://idp.invalid:{}/sso"), None),
    "redirect to itself": (lambda _: serving(302, location="http://127.0.0.1:{port}/cmf/"), None),
    "odd redirect": (lambda _: serving(302, location="http://[:x/cmf/"), None),
    "down": (lambda _: closed(), "connection refused"),
    "TCP, no backend": (lambda _: handling(lambda _: None), CLOSED),
    "HTTP, no backend": (lambda _: serving(503, 503), "HTTP status 503"),
    "ends TLS, no backend": (ends_tls, CLOSED),
    "nginx, no backend": (as_nginx, "HTTP status 502"),
    "another web server": (lambda _: serving(404), "HTTP status 404"),
    "no port for TLS": (lambda _: redirecting(closed()), "connection refused on port"),
}


@pytest.mark.parametrize("name", BALANCERS)
def test_what_a_client_meets(name, tmp_path):
    make, expected = BALANCERS[name]
    with make(tmp_path) as port:
        found = fault(Address("127.0.0.1", port, "server"), times=12)
    assert (found and found[: len(expected or found)]) == expected


@pytest.mark.parametrize("has_tls", [False, True])
@pytest.mark.parametrize("with_agents", [False, True])
@pytest.mark.parametrize("first", [0, 1])
def test_a_balancer_that_takes_turns_between_both_hosts(tmp_path, has_tls, with_agents, first):
    """A connection that needs no answer mustn't use up the standby's turn each time."""
    context, turns = pages.encrypted(tmp_path), itertools.count(first)

    def handle(connection):
        if next(turns) % 2:
            return
        with context.wrap_socket(connection, server_side=True) if has_tls else connection as one:
            answer(one)

    with handling(handle) as port:
        assert CLOSED in fault(Address("127.0.0.1", port, "server", with_agents and port), 4)


def test_one_that_holds_the_connection():
    with socket.create_server(("127.0.0.1", 0)) as mute:
        address = Address("127.0.0.1", mute.getsockname()[1], "server")
        assert fault(address, seconds=0.2) == "no answer"


def test_the_agents_need_their_port():
    with serving() as port, closed() as agents:
        assert fault(Address("127.0.0.1", port, "server", port)) is None
        assert fault(Address("127.0.0.1", port, "server", agents)) == (
            f"connection refused on port {agents}, which the agents use"
        )


@pytest.mark.parametrize(("status", "expected"), [(404, None), (503, "HTTP status 503")])
def test_any_page_of_an_agent_is_an_answer(status, expected):
    with serving(root=status) as port:
        assert fault(Address("127.0.0.1", port, "agent")) == expected


def test_a_name_that_does_not_resolve(monkeypatch):
    def unknown(*_):
        raise socket.gaierror

    monkeypatch.setattr(socket, "getaddrinfo", unknown)
    assert fault(Address("cm.invalid", 7180, "server")) == "the name doesn't resolve"


def test_a_check_that_breaks_is_not_called_a_hang(monkeypatch):
    def broken(*_):
        raise LookupError

    monkeypatch.setattr(socket, "getaddrinfo", broken)
    assert "LookupError" in fault(Address("127.0.0.1", 7180, "server"))


def test_a_host_does_not_ask_itself(load_file, monkeypatch):
    module = load_file("host/cloudera/cmha_clients.py")
    with serving(503) as port:
        assert module.ask("127.0.0.1", port) is None
        monkeypatch.setattr(module.tcp, "can_listen", lambda _: False)
        assert module.ask("127.0.0.1", port) == {"fault": "HTTP status 503"}
