"""With ASKS_SERVER=yes, what the agent and its roles need of their host, and of the server."""

import configparser
import functools
import json
import os
import socket
import ssl
import threading
import uuid
from pathlib import Path
from typing import Any

import troubles

ASKS_SERVER = os.environ.get("ASKS_SERVER") == "yes"
CONFIG = Path("/etc/cloudera-scm-agent/config.ini")
# By role, its port and its store
ROLES = {
    "cloudera-mgmt-eventserver": (7184, Path("/var/lib/cloudera-scm-eventserver/store")),
    "cloudera-mgmt-hostmonitor": (9995, Path("/var/lib/cloudera-host-monitor/store")),
}


def read_address() -> tuple[str, int]:
    general = _config()["General"]
    name = general.get("listening_ip") or general.get("listening_hostname") or socket.gethostname()
    return name, general.getint("listening_port", 9000)


def start_roles(supervisor: Any) -> None:
    """If the server's answer to a heartbeat says so."""
    for each in supervisor.getAllProcessInfo():
        if each["spawnerr"]:
            troubles.note(f"{each['name']}: {each['spawnerr']}")
    try:
        _send_heartbeat()
    except (OSError, ValueError) as error:
        troubles.note(f"heartbeat: {error!r}")
        return
    for each in supervisor.startProcessGroup("cm", False):
        if each["description"] != "OK":
            troubles.note(f"{each['name']}: {each['description']}")


def serve_role(name: str) -> None:
    """Gives each client what its store has. A real role without one would begin anew, its data lost."""
    port, store = ROLES[name]

    def open_store() -> bytes:
        with store.open("r+b") as file:
            return file.read()

    def answer(listener: socket.socket, data: bytes) -> None:
        while True:
            with listener.accept()[0] as client:
                client.send(data)

    data = troubles.require(open_store)
    listener = socket.create_server(("", port))
    threading.Thread(target=answer, args=(listener, data), daemon=True).start()


@functools.cache
def _config() -> configparser.RawConfigParser:
    parser = configparser.RawConfigParser(strict=False)
    parser.read_string(CONFIG.read_text())
    return parser


def _send_heartbeat() -> None:
    lib_dir = Path(_config()["General"].get("lib_dir", "/var/lib/cloudera-scm-agent"))
    uuid_file, guid_file = lib_dir / "uuid", lib_dir / "cm_guid"
    if not uuid_file.exists():
        uuid_file.write_text(str(uuid.uuid4()))
    with _connect() as server:
        server.sendall(json.dumps({"uuid": uuid_file.read_text().strip()}).encode())
        answer = json.loads(server.recv(1024))
    if not guid_file.exists():
        guid_file.write_text(answer["guid"])
    if guid_file.read_text().strip() != answer["guid"]:
        raise ValueError("CM server guid updated")
    if not answer["has_roles"]:
        raise ValueError("the server has no roles for this uuid")


def _connect() -> socket.socket:
    general, security = _config()["General"], _config()["Security"]
    name = general.get("server_host", "localhost")
    plain = socket.create_connection((name, general.getint("server_port", 7182)), timeout=3)
    if not security.getboolean("use_tls", False):
        return plain
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(security["verify_cert_file"])
    context.load_cert_chain(security["client_cert_file"], security["client_key_file"])
    return context.wrap_socket(plain, server_hostname=name)
