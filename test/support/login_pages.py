"""The ports of a Cloudera Manager Server on this machine, in the states that a check has to tell apart."""

import contextlib
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pages import encrypted

NAME = "cms1.example.com"


@contextlib.contextmanager
def serving(login=200, root=200, *, location=None, context=None, knows=None):
    """The port of a server with these statuses; it says 403 to all names but the one that it ``knows``."""

    class Page(BaseHTTPRequestHandler):
        def do_GET(self):
            status = login if self.path == "/cmf/login" else root
            if knows and self.headers["Host"].partition(":")[0] != knows:
                status = 403
            self.send_response(status)
            if location:
                self.send_header("Location", location.format(port=self.server.server_port))
            self.end_headers()

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        server.handle_error = lambda *_: None
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = threading.Thread(target=server.serve_forever, args=[0.02])
        thread.start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
            thread.join()


@contextlib.contextmanager
def closed():
    """A port that refuses connections, and that nobody else gets meanwhile."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield bound.getsockname()[1]


@contextlib.contextmanager
def redirecting(target, to="https://balancer.invalid:{}/cmf/login"):
    with target as port, serving(302, 302, location=to.format(port)) as first:
        yield first


def _with_tls(directory, **statuses):
    return redirecting(serving(context=encrypted(directory), **statuses))


CLOSED = r"it redirects to port \d+, which is closed"
BROKEN = "its login page has the status 500"

# By name: what makes the server, given a directory; and a pattern of what is wrong with it, or None
SERVERS = {
    "plain": (lambda _: serving(), None),
    "TLS, self-signed": (_with_tls, None),
    "TLS, closed": (lambda _: redirecting(closed()), CLOSED),
    "TLS, closed, to its root": (lambda _: redirecting(closed(), "https://[::1]:{}"), CLOSED),
    "TLS, broken": (lambda directory: _with_tls(directory, login=500), BROKEN),
    "only the fixed page": (lambda _: serving(login=500), BROKEN),
    "knows its name": (lambda _: serving(knows=NAME), None),
    "knows its name, broken": (lambda _: serving(login=500, knows=NAME), BROKEN),
    "knows only the balancer": (lambda _: serving(knows="balancer.invalid"), None),
    "sends to a login service": (
        lambda _: redirecting(closed(), "https://idp.invalid:{}/sso?back=/cmf/"),
        None,
    ),
    "sends to a balancer": (lambda _: serving(302, location="https://cm.invalid/cmf/login"), None),
    "sends to itself": (lambda _: serving(302, location="http://127.0.0.1:{port}/cmf/x"), None),
}
