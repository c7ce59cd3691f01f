"""With ASKS_SERVER=yes, what the agent needs of its host, and of the server."""

import configparser
import functools
import json
import os
import socket
import ssl
import uuid
from pathlib import Path
from typing import Any

import role_needs
import troubles

ASKS_SERVER = os.environ.get("ASKS_SERVER") == "yes"
CONFIG = Path("/etc/cloudera-scm-agent/config.ini")


def read_address() -> tuple[str, int]:
    general = _config()["General"]
    name = general.get("listening_ip") or general.get("listening_hostname") or socket.gethostname()
    return name, general.getint("listening_port", 9000)


def start_roles(supervisor: Any) -> None:
    """If the server's answer to a heartbeat says so."""
    processes = supervisor.getAllProcessInfo()
    for each in processes:
        if each["spawnerr"]:
            troubles.note(f"{each['name']}: {each['spawnerr']}")
    try:
        _send_heartbeat()
        for each in processes:
            if "cloudera-mgmt" in each["name"] and not each["pid"]:
                role_needs.write_process_directory(each["name"])
    except (OSError, LookupError, ValueError) as error:
        troubles.note(f"heartbeat: {error!r}")
        return
    for each in supervisor.startProcessGroup("cm", False):
        if each["description"] != "OK":
            troubles.note(f"{each['name']}: {each['description']}")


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
