"""Stands for Cloudera Manager Agent: its supervisord starts the roles, which go on when the agent stops.

The real one learns from the server which roles to start. This one knows them, and needs no server,
unless ASKS_SERVER=yes: see agent_needs.py.
"""

import contextlib
import http.client
import http.server
import os
import socketserver
import subprocess
import sys
import threading
import time
import xmlrpc.client

import agent_needs
import heart
import troubles

CONFIGURATION = "/usr/lib/cloudera-stand-in/supervisord.conf"
SUPERVISOR = "http://127.0.0.1:19001/RPC2"
PORT = 9000
HEARTBEAT_SECONDS = 1 if agent_needs.ASKS_SERVER else 5
RETRY_SECONDS = 0.2


def main(supervisord=None, has_status_server=False):
    """``supervisord``: the program to start where none runs; without it, a unit has to.
    ``has_status_server``: a child of the supervisor holds the agent's port."""
    if os.environ.get("FAIL_START") == "yes":
        sys.exit("cloudera-scm-agent: told to fail (/etc/default/cloudera-scm-agent)")

    def begin():
        hold_port = _start_status_server if has_status_server else serve
        threading.Thread(target=hold_port, daemon=True).start()
        if supervisord and not _start_roles():
            subprocess.run(prepare_supervisor(supervisord), check=True)
            while not _start_roles():  # so that a stop finds its pid file
                time.sleep(RETRY_SECONDS)
        threading.Thread(target=_keep_roles_started, daemon=True).start()

    heart.live(
        "cloudera-scm-agent", begin, heart.seconds("START_DELAY"), heart.seconds("STOP_DELAY")
    )


def prepare_supervisor(program, *options):
    """Makes room for the supervisor's pid file; returns the command that starts it."""
    os.makedirs("/run/cloudera-scm-agent/supervisor", exist_ok=True)
    return [program, *options, "-c", CONFIGURATION]


class _Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(404)

    def log_message(self, *_):
        pass


def serve():
    """On the agent's own port, by which a load balancer knows the active host."""
    address = troubles.require(agent_needs.read_address) if agent_needs.ASKS_SERVER else ("", PORT)
    with socketserver.ThreadingTCPServer(address, _Page, bind_and_activate=False) as server:
        server.allow_reuse_address = server.daemon_threads = True
        server.handle_error = lambda *_: None  # a balancer's check resets its connection
        if agent_needs.ASKS_SERVER:
            troubles.require(server.server_bind)
        else:
            server.server_bind()
        server.server_activate()
        server.serve_forever()


def _start_status_server():
    while True:
        with _supervisor() as supervisor:
            supervisor.startProcessGroup("status_server", False)
            return
        time.sleep(RETRY_SECONDS)


def _keep_roles_started():
    while True:
        time.sleep(HEARTBEAT_SECONDS if _start_roles() else RETRY_SECONDS)


def _start_roles():
    """Starts those that don't run; returns whether a supervisor took the order."""
    with _supervisor() as supervisor:
        if agent_needs.ASKS_SERVER:
            agent_needs.start_roles(supervisor)
        else:
            supervisor.startProcessGroup("cm", False)
        return True
    return False


@contextlib.contextmanager
def _supervisor():
    """The body ends where the supervisor doesn't take an order."""
    failures = contextlib.suppress(OSError, http.client.HTTPException, xmlrpc.client.Error)
    with failures, xmlrpc.client.ServerProxy(SUPERVISOR) as proxy:
        yield proxy.supervisor
