"""A copy of the start guard's rules, for a start that isn't Pacemaker's. The original is guard.jinja."""

from __future__ import annotations

import urllib.parse


def find_holder(host):
    """The name of the node that the pause in this host's CIB names, or ``None``."""
    fields = dict(urllib.parse.parse_qsl(host.mark if host.maintenance else ""))
    return fields.get("holder")


def allows(pair, host):
    peer, holder = pair.peer(host), find_holder(host)
    if holder == peer.name:
        return False
    is_peers_port_open = peer.is_reachable and pair.gives_page(peer)
    if not host.is_member or not pair.has_quorum:
        is_trusted = holder == host.name and _is_mark_trusted(pair, host)
        return not is_peers_port_open and (is_trusted or bool(host.roles))
    if pair.where is peer:
        return False
    if pair.where is host:
        return not pair.operation or pair.operation[0] == "start"
    return holder == host.name or (not is_peers_port_open and bool(host.roles))


def _is_mark_trusted(pair, host):
    """After a boot, only a server's closed port shows that the peer hasn't taken over."""
    return not host.is_released and pair.role == "server" and pair.peer(host).is_reachable
