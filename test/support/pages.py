"""Pages of a server on this machine, plain or encrypted."""

import contextlib
import ssl
import subprocess
import threading
import warnings
from http.server import BaseHTTPRequestHandler, HTTPServer


@contextlib.contextmanager
def serving(status=200, context=None):
    """The port of a server that answers everything with this status."""

    class Page(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_):
            pass

    with HTTPServer(("127.0.0.1", 0), Page) as server:
        server.handle_error = lambda *_: None
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
            thread.join()


def encrypted(directory):
    """The context of a server that has a certificate of its own."""
    key, certificate = directory / "key", directory / "certificate"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=x", "-keyout", key,
         "-out", certificate],
        check=True, capture_output=True,
    )  # fmt: skip
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    return context


def wants_certificate(directory):
    """One that talks to nobody who hasn't got a certificate."""
    context = encrypted(directory)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(directory / "certificate")
    return context


def is_old(directory):
    """One that speaks a TLS which today's clients refuse."""
    context = encrypted(directory)
    context.set_ciphers("ALL:@SECLEVEL=0")
    with warnings.catch_warnings():  # Python, too, says that it is old
        warnings.simplefilter("ignore", DeprecationWarning)
        context.minimum_version = context.maximum_version = ssl.TLSVersion.TLSv1
    return context
