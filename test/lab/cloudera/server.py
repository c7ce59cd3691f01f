"""Stands for Cloudera Manager Server: a process that, if it may, opens its ports a while after its start."""

import json
import os
import signal
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from http.server import ThreadingHTTPServer

import claim
import database
import heart
import inventory
import pages
import server_needs

AGENTS_PORT = 7182
NEW_CERTIFICATE = """
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=cms.example.com
"""


class Server(ThreadingHTTPServer):
    request_queue_size = 128  # as a Java server has some 100; Python's default is 5

    def handle_error(self, *_):
        """A client that hangs up, or speaks no TLS, is no news."""


class Listener(socketserver.BaseRequestHandler):
    """On the agents' port, the client speaks first."""

    def handle(self):
        inventory.note_heartbeat(json.loads(self.request.recv(1024)))


def listen():
    if database.IS_USED:
        server_needs.require_all()
    claim.begin()
    servers = [Server(("", pages.PORT), pages.Pages)]
    if os.environ["AGENTS_PORT"] == "open":
        handler = server_needs.Heartbeats if database.IS_USED else Listener
        servers.append(Server(("", AGENTS_PORT), handler))
    if os.environ["TLS"] == "yes":
        servers.append(_with_tls(Server(("", pages.TLS_PORT), pages.Pages)))
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()


def _with_tls(server):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    if database.IS_USED:
        server_needs.load_own_certificate(context)
    else:
        _load_new_certificate(context)
    server.socket = context.wrap_socket(
        server.socket, server_side=True, do_handshake_on_connect=False
    )
    return server


def _load_new_certificate(context):
    """One that no client trusts, for a name that isn't the host's: a balancer's."""
    with tempfile.NamedTemporaryFile() as pem:
        pem.write(subprocess.run(NEW_CERTIFICATE.split(), check=True, capture_output=True).stdout)
        pem.flush()
        context.load_cert_chain(pem.name)


def die_after(seconds):
    def wait_and_die():
        time.sleep(seconds)
        os.kill(os.getpid(), signal.SIGKILL)

    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})  # else this thread would take it
    threading.Thread(target=wait_and_die, daemon=True).start()


if os.environ["DIES_AFTER"]:
    die_after(heart.seconds("DIES_AFTER"))
heart.live("cloudera-scm-server", listen, heart.seconds("START_DELAY"), heart.seconds("STOP_DELAY"))
claim.end()
sys.exit(int(os.environ["EXIT_AT_STOP"]))
