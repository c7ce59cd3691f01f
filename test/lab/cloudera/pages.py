"""What the server answers on its ports for people."""

import contextlib
import os
import re
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import api
import claim

PORT, TLS_PORT = 7180, 7183
SETTINGS = Path("/etc/default/cloudera-scm-server")
FRONT = '<head><meta http-equiv="refresh" content="0;url=/cmf/"></head>\n'


class Pages(BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(self._send_head())

    def do_HEAD(self):
        self._send_head()

    def log_message(self, *_):
        pass

    def _send_head(self):
        status, text, headers = self._answer(_settings())
        body = text.encode()
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        return body

    def _answer(self, settings):
        is_tls = self.server.server_port == TLS_PORT
        host = self.headers.get("Host", "localhost")
        if settings["TLS"] != "no" and not is_tls:
            name = settings["TLS_NAME"] or re.sub(r":\d+$", "", host)
            return 302, "", {"Location": f"https://{name}:{TLS_PORT}{self.path}"}
        path = self.path.partition("?")[0]
        if settings["PAGES"] == "forbidden":
            return 403, "Forbidden\n", {}
        if path == "/":
            return 200, FRONT, {"Content-Type": "text/html"}
        if path == "/cmf/login":
            time.sleep(float(settings.get("PAGE_DELAY", 0)))
        if settings["PAGES"] == "filer":
            with contextlib.suppress(OSError):
                os.statvfs("/var/lib/cloudera-scm-server")
        without = None if claim.HAS_DATABASE.is_set() else settings["WITHOUT_DATABASE"]
        if without == "hangs":
            claim.HAS_DATABASE.wait()
        if "broken" in (settings["PAGES"], without):
            return 500, "Server Error\n", {}
        return self._page(path, f"{'https' if is_tls else 'http'}://{host}")

    def _page(self, path, origin):
        if path == "/cmf/login":
            return 200, "<title>Login - Cloudera Manager</title>\n", {"Content-Type": "text/html"}
        if path.startswith("/cmf"):
            return 302, "", {"Location": f"{origin}/cmf/login"}
        if path.startswith("/api/"):
            return api.answer(self.path, self.headers.get("Authorization"))
        return 404, "Not Found\n", {}


def _settings():
    """As they are now; of two lines the last one counts."""
    return dict(re.findall(r"^(\w+)=(\S*)", SETTINGS.read_text(), re.MULTILINE))
