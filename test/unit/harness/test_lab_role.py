"""The lab's stand-in for a role of the Management Service, as its clients see it."""

import importlib
import socket
import struct
import sys

import pytest

RESET_AT_CLOSE = struct.pack("ii", 1, 0)


@pytest.fixture
def role_needs(formula, monkeypatch):
    monkeypatch.syspath_prepend(formula / "test/lab/cloudera")
    names = ("role_needs", "troubles")
    for name in names:
        monkeypatch.delitem(sys.modules, name, raising=False)
    yield importlib.import_module("role_needs")
    for name in names:
        del sys.modules[name]


def test_a_role_serves_on_after_a_client_has_reset_its_connection(
    role_needs, tmp_path, monkeypatch
):
    (tmp_path / "store").write_text("events")
    process = tmp_path / "1-cloudera-mgmt-EVENTSERVER"
    process.mkdir()
    (process / "stand-in.conf").write_bytes(role_needs._as_xml({"index": str(tmp_path)}))
    listener = socket.create_server(("127.0.0.1", 0))
    monkeypatch.setattr(socket, "create_server", lambda _address: listener)
    with socket.create_connection(listener.getsockname()) as impatient:
        impatient.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_AT_CLOSE)

    role_needs.serve(process)

    with socket.create_connection(listener.getsockname(), timeout=30) as client:
        assert client.recv(100) == b"events"
