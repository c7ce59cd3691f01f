"""With DATABASE=yes, what the server needs of its host, and what it answers to an agent's heartbeat."""

import json
import socketserver
import ssl
import subprocess
import sys
from pathlib import Path

import database
import inventory
import troubles

STATE = Path("/var/lib/cloudera-scm-server/state")
# Auto-TLS's names. The stand-in's stores are PEM files.
CERTIFICATES = Path("/var/lib/cloudera-scm-agent/agent-cert")

_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)


def require_all() -> None:
    for step in (_check_options, database.check_schema, _open_state, _load_certificates):
        troubles.require(step)


class Heartbeats(socketserver.BaseRequestHandler):
    """An agent says its uuid. It gets the server's guid, and whether the roles are this host's."""

    def handle(self) -> None:
        with _TLS.wrap_socket(self.request, server_side=True) as agent:
            said = json.loads(agent.recv(1024))
            inventory.note_heartbeat(said)
            uuid = said["uuid"]
            (guid,) = database.query("SELECT guid FROM cm_version")
            is_known = bool(database.query("SELECT 1 FROM hosts WHERE uuid = %s", uuid))
            agent.sendall(json.dumps({"guid": guid, "has_roles": is_known}).encode())


def _check_options() -> None:
    """As Java does."""
    java = [Path(__file__).with_name("java"), *sys.argv[1:], "-version"]
    asked = subprocess.run(java, capture_output=True, text=True, check=False)
    if asked.returncode:
        raise RuntimeError(asked.stderr)
    for option in sys.argv[1:]:
        if option.startswith("-javaagent:"):
            Path(option.removeprefix("-javaagent:").partition("=")[0]).read_bytes()


def _open_state() -> None:
    """The directory has to be the one that belongs to the database."""
    if (STATE.read_text().strip(),) != database.query("SELECT guid FROM cm_version"):
        raise RuntimeError(f"{STATE} belongs to another database")
    STATE.touch()
    STATE.with_name("new").write_text("written")
    STATE.with_name("new").unlink()


def load_own_certificate(context: ssl.SSLContext) -> None:
    context.load_cert_chain(
        CERTIFICATES / "cm-auto-host_cert_chain.pem", CERTIFICATES / "cm-auto-host_keystore.jks"
    )


def _load_certificates() -> None:
    load_own_certificate(_TLS)
    _TLS.load_verify_locations(CERTIFICATES / "cm-auto-global_truststore.jks")
    _TLS.verify_mode = ssl.CERT_REQUIRED
