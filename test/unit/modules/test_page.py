"""Whether a service gives a page: asked of real sockets."""

import contextlib
import socket
import threading
import time

import pytest
from pages import encrypted, is_old, serving, wants_certificate


@pytest.fixture
def page(load_file):
    return load_file("_modules/cmha_page.py")


@contextlib.contextmanager
def listening(say=None):
    """A port that takes connections, and says that, or nothing."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        if say is not None:
            threading.Thread(target=_say, args=(server, say), daemon=True).start()
        yield server.getsockname()[1]


def _say(server, text):
    with contextlib.suppress(OSError):
        while True:
            connection, _ = server.accept()
            with connection:
                connection.recv(1000)
                connection.sendall(text)


@pytest.mark.parametrize(
    ("status", "answers"),
    [(200, True), (302, True), (401, True), (404, True), (500, False), (503, False)],
)
def test_what_a_server_says(page, status, answers):
    with serving(status) as port:
        assert page.answers(port, seconds=5) is answers


def test_a_process_that_hangs_has_a_port_all_the_same(page):
    with listening() as port:
        assert page.answers(port, seconds=0.2) is False


@pytest.mark.parametrize("said", [b"", b"SSH-2.0-x\r\n", b"HTTP/1.1 banana\r\n\r\n"])
def test_what_is_no_page(page, said):
    with listening(said) as port:
        assert page.answers(port, seconds=1) is False


def test_nobody_listens(page):
    with listening() as port:
        pass
    assert page.answers(port, seconds=1) is False


@pytest.mark.parametrize("kind", [encrypted, wants_certificate, is_old])
def test_a_server_that_wants_encryption(page, tmp_path, kind):
    """Who refuses this client answers, too."""
    with serving(context=kind(tmp_path)) as port:
        assert page.answers(port, seconds=5) is True


def test_a_page_that_comes_byte_by_byte_is_none(page):
    """Each byte is in time, and all of them are not."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=_drip, args=(server,), daemon=True).start()
        assert page.answers(server.getsockname()[1], seconds=0.5) is False


def _drip(server):
    with contextlib.suppress(OSError):
        connection, _ = server.accept()
        with connection:
            for byte in b"HTTP/1.1 200 OK\r\n" * 20:
                connection.sendall(bytes([byte]))
                time.sleep(0.1)
            connection.sendall(b"\r\n")
