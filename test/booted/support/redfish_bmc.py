"""A stand-in for a Redfish BMC whose host is on. It switches nothing. Arguments: port, file with key and
certificate."""

import http.server
import json
import ssl
import sys

# One answer serves for the service's root, the list of systems, and the system
ANSWER = {
    "Systems": {"@odata.id": "/redfish/v1/Systems"},
    "Members": [{"@odata.id": "/redfish/v1/Systems/1"}],
    "PowerState": "On",
}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps(ANSWER).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[2])
    server = http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.serve_forever()
