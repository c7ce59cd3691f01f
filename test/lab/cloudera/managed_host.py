"""Stands for the agent of a Hadoop host: it reads its config.ini once, and sends heartbeats to server_host.

    python3 managed_host.py NAME CONFIG.INI

Several can share a host of the lab: each sends from its own listening_ip, so a firewall tells them apart.
"""

import configparser
import json
import socket
import ssl
import sys
import time

HEARTBEAT_SECONDS = 1


class Agent:
    def __init__(self, name: str, path: str) -> None:
        config = configparser.RawConfigParser(strict=False)
        config.read(path)
        self._name, self._general, self._tls = name, config["General"], None
        if config.getboolean("Security", "use_tls", fallback=False):
            security = config["Security"]
            self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            self._tls.load_verify_locations(security["verify_cert_file"])
            self._tls.load_cert_chain(security["client_cert_file"], security["client_key_file"])

    def send_heartbeat(self) -> None:
        host = self._general.get("server_host", "localhost")
        port = self._general.getint("server_port", 7182)
        source = (self._general.get("listening_ip", ""), 0)
        server = socket.create_connection((host, port), 3, source)
        with self._tls.wrap_socket(server, server_hostname=host) if self._tls else server as line:
            line.sendall(json.dumps({"uuid": self._name, "hostname": self._name}).encode())
            line.recv(1024)


if __name__ == "__main__":
    agent = Agent(*sys.argv[1:])
    while True:
        try:
            agent.send_heartbeat()
        except OSError as error:
            print(f"heartbeat: {error!r}", flush=True)
        time.sleep(HEARTBEAT_SECONDS)
