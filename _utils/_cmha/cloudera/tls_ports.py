"""When the certificates expire that Cloudera Manager's TLS ports present. That covers its keystores too."""

from __future__ import annotations

import os

from _cmha.cloudera import needs_agent, needs_server
from _cmha.cloudera.host_files import LATEST, HostFiles
from _cmha.util import presented_certificate

_LOOPBACK, _ADMIN_PORT, _AGENTS_PORT = "127.0.0.1", 7183, 7182


def of_server(host: HostFiles, seconds: float) -> dict[str, int]:
    """A port that speaks plain HTTP would log each handshake, so the agents' is tried only with a reason."""
    found = _read({f"port {_ADMIN_PORT}": (_LOOPBACK, _ADMIN_PORT)}, seconds)
    if found or os.path.exists(host.root + needs_server.KEYSTORE):
        found.update(_read({f"port {_AGENTS_PORT}": (_LOOPBACK, _AGENTS_PORT)}, seconds))
    return found


def of_agent(host: HostFiles, seconds: float, with_server: bool) -> dict[str, int]:
    """The agent's own, and that of its server."""
    general = needs_agent.read_section(host, "General")
    if general is None or not needs_agent.uses_tls(host):
        return {}
    addresses = {}
    if (own := needs_agent.find_own_address(host)) is not None:
        addresses[f"port {own[1]}"] = own
    name, port = needs_agent.find_server(general)
    if with_server and port.isdecimal():
        addresses[f"{name}:{port}"] = (name, int(port))
    return _read(addresses, seconds)


def _read(addresses: dict[str, tuple[str, int]], seconds: float) -> dict[str, int]:
    ends = {
        label: presented_certificate.read_end(*each, seconds) for label, each in addresses.items()
    }
    # a certificate may end in the year 9999, which no master takes for a time
    return {label: min(max(end, 0), LATEST) for label, end in ends.items() if end is not None}
