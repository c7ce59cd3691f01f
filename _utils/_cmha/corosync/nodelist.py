"""The nodes of a corosync.conf, by address or by host name, and whether they are a pair's."""

from __future__ import annotations

import ipaddress
import re
import socket
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from _cmha.util.ip_addresses import is_address

Node = Mapping[str, Any]
Resolver = Callable[[str], Sequence[str]]

CMHAS_HEAD = "# Written by Salt (cmha)"

_HOST = re.compile(r"^\s*(ring\d+_addr|memberaddr|bindnetaddr)\s*:\s*(\S+)", re.MULTILINE)
_OF_A_NODE = re.compile(r"nodelist\.node\.(\d+)\.(\w+)")
_LINK = re.compile(r"ring(\d+)_addr")


@dataclass(frozen=True)
class Entry:
    """A block ``node``. ``hosts`` has an address or a host name by link."""

    hosts: dict[int, str]
    name: str | None
    nodeid: str | None
    votes: str


def entries(keys: Mapping[str, str]) -> list[Entry]:
    """The node list, from what ``conf.keys`` returns."""
    blocks: dict[str, dict[str, str]] = {}
    for key, value in keys.items():
        if match := _OF_A_NODE.fullmatch(key):
            blocks.setdefault(match[1], {})[match[2]] = value
    return [
        Entry(
            {int(link[1]): block[key] for key in sorted(block) if (link := _LINK.fullmatch(key))},
            block.get("name"),
            block.get("nodeid"),
            block.get("quorum_votes", "1"),
        )
        for block in blocks.values()
    ]


def hosts(text: str) -> list[str]:
    """Every address and host name of a node that a corosync.conf has."""
    return [host for key, host in _HOST.findall(text) if key != "bindnetaddr"]


def resolve(host: str) -> list[str]:
    """The addresses of a host as this one finds them, but for loopback: Debian gives its own name one."""
    if is_address(host):
        return [str(ipaddress.ip_address(host))]
    try:
        found = socket.getaddrinfo(host, None, type=socket.SOCK_DGRAM)
    except (OSError, UnicodeError):
        return []
    addresses = dict.fromkeys(str(address[0]) for *_, address in found)
    return [each for each in addresses if not _is_loopback(each)]


def node_of(host: str, nodes: Sequence[Node], resolver: Resolver) -> Node | None:
    """The node of a pair that an address or a host name means. DNS is asked last."""
    named = (node for node in nodes if not is_address(host) and _goes_by(node, host))
    found = next(named, None)
    if found:
        return found
    addresses = set(resolver(host))
    return next((node for node in nodes if addresses & {*_addresses(node)}), None)


def whose(text: str, nodes: Sequence[Node], resolver: Resolver) -> str:
    """Whose file a corosync.conf is: ``none``, ``cmha``, ``this pair``, ``packaged`` or ``another``."""
    if not text.strip():
        return "none"
    if text.startswith(CMHAS_HEAD):
        return "cmha"
    said = [(key, host) for key, host in _HOST.findall(text) if not _is_loopback(host)]
    if not said:
        return "packaged"
    listed = [host for key, host in said if key != "bindnetaddr"]
    if not listed:  # multicast needs no list
        is_ours = any(_binds_to(host, nodes, resolver) for _, host in said)
        return "this pair" if is_ours else "another"
    found = [node_of(host, nodes, resolver) for host in listed]
    # beside both nodes it may have a third one, or a link that pillar lacks
    is_ours = all(found) or all(node in found for node in nodes)
    return "this pair" if is_ours else "another"


def is_same_host(one: str, other: str) -> bool:
    """Whether two host names are equal, with or without the domain."""
    short, long = sorted((one.lower(), other.lower()), key=len)
    return long == short or long.startswith(f"{short}.")


def is_respelt(key: str, old: str | None, new: str | None, resolver: Resolver) -> bool:
    """Whether a change of the node list only gives a node its name, or a host name's address."""
    match = _OF_A_NODE.fullmatch(key)
    if not match:
        return False
    if _LINK.fullmatch(match[2]):
        return bool(old and new and not is_address(old) and [new] == list(resolver(old)))
    return (match[2], old) == ("name", None) or (match[2], old, new) == ("quorum_votes", "1", None)


def _goes_by(node: Node, host: str) -> bool:
    return any(is_same_host(host, node[key]) for key in ("name", "id") if key in node)


def _addresses(node: Node) -> Sequence[str]:
    addresses: Sequence[str] = node.get("addresses") or [node["address"]]
    return addresses


def _is_loopback(host: str) -> bool:
    if is_address(host):
        return ipaddress.ip_address(host).is_loopback
    return host.lower().partition(".")[0] in ("localhost", "localhost6", "ip6-localhost")


def _binds_to(host: str, nodes: Sequence[Node], resolver: Resolver) -> bool:
    """``bindnetaddr`` is a node's address, or that of its network, whose size the file doesn't say."""
    if node_of(host, nodes, resolver):
        return True
    return is_address(host) and any(
        ipaddress.ip_network((address, size), strict=False).network_address
        == ipaddress.ip_address(host)
        for node in nodes
        for address in _addresses(node)
        for size in range(8, ipaddress.ip_address(address).max_prefixlen)
    )
