"""The rows of ``fitness.ITEMS`` about where the agent listens, and the name under which it reports."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator

from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.cloudera.needs_agent import CONFIG
from _cmha.util.host_facts import Agent, Listening
from _cmha.util.ip_addresses import is_address

_LISTENING = "listening address"
_PAIRS_NAME = "the name of the load balancer or floating IP"
_ADVICE = {
    "listening_ip": f"remove listening_ip from {CONFIG}",
    "listening_hostname": f"set listening_hostname in {CONFIG} to {_PAIRS_NAME}",
    "reported_hostname": f"remove reported_hostname from {CONFIG}, or set it to {_PAIRS_NAME}",
}


def cannot_listen(host: Host) -> Iterator[Fault]:
    seen = host.listening
    if not seen or seen["is_own"] or seen["address"] in host.floating:
        return
    key = _find_listening_key(host.agent, seen)
    if is_address(seen["name"]):
        why = "which isn't an address of that host"
    elif seen["address"]:
        why = f"which resolves to {seen['address']} there, and that isn't an address of that host"
    else:
        why = "which doesn't resolve on that host"
    text = f"{key} makes the agent on {host.name} listen on {seen['name']}, {why}"
    yield Fault(_LISTENING, text, _advise_on_listening(host, key, seen["name"]))


def listens_on_loopback(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = host.listening, peer.listening
    if own and _is_loopback(own["address"]) and not (other and _is_loopback(other["address"])):
        key = _find_listening_key(host.agent, own)
        why = (
            "is a loopback address"
            if is_address(own["name"])
            else f"resolves to the loopback address {own['address']} there"
        )
        text = f"{key} makes the agent on {host.name} listen on {own['name']}, which {why}"
        yield Fault(_LISTENING, text, _advise_on_listening(host, key, own["name"]))


def reports_as_peer(host: Host) -> Iterator[Fault]:
    """So does one host of each pair that shares a config.ini with a host's own name in it."""
    seen = host.needs.get("reported_name")
    if not host.agent or not seen or seen["address"] in host.floating:
        return
    if seen["is_own"] and not _is_loopback(seen["address"]):
        return  # each host maps the pair's name to itself, and that may once have been a host's
    leads_to_peer = not seen["is_own"] and _names_peer(host, seen["address"] or "")
    if leads_to_peer or _names_peer(host, seen["name"]):
        yield _reporting_as_peer(host, host.agent, seen["name"])


def would_get_peers_settings(host: Host, peer: Host) -> Iterator[Fault]:
    """Where the cluster mounts config.ini, a standby can't try what the file says."""
    if host.agent or not peer.agent or not host.is_mounted_by_cluster(CONFIG):
        return
    address = peer.agent["listening_ip"]
    if _is_only_peers(host, peer, address):
        text = f"listening_ip would make the agent on {host.name} listen on {peer.name}'s address {address}"
        yield Fault(_LISTENING, text, _ADVICE["listening_ip"])
    # the peer maps the pair's name to its own address, so only the name itself tells
    seen = peer.needs.get("reported_name")
    if seen and seen["address"] not in host.floating and _names_peer(host, seen["name"]):
        yield _reporting_as_peer(host, peer.agent, seen["name"])


def _is_only_peers(host: Host, peer: Host, address: str) -> bool:
    """Corosync may have a network of its own, so pillar's addresses aren't all that the peer has."""
    if not is_address(address) or address in host.floating or _is_loopback(address):
        return False
    is_peers = bool(peer.listening and peer.listening["is_own"])
    return is_peers and not ipaddress.ip_address(address).is_unspecified


def _reporting_as_peer(host: Host, agent: Agent, name: str) -> Fault:
    key = "reported_hostname" if agent["reported_hostname"] else "listening_hostname"
    text = (
        f"{key} makes the agent on {host.name} report as {name}, so Cloudera Manager would look for its "
        "roles on the other host"
    )
    return Fault(_LISTENING if key == "listening_hostname" else key, text, _ADVICE[key])


def _find_listening_key(agent: Agent | None, seen: Listening) -> str:
    if agent:
        return "listening_ip" if agent["listening_ip"] else "listening_hostname"
    # the look at config.ini was late
    return "listening_ip" if is_address(seen["name"]) else "listening_hostname"


def _advise_on_listening(host: Host, key: str, name: str) -> str:
    """No line of /etc/hosts changes an address, and one for the peer's name would hide the peer."""
    if key == "listening_ip" or is_address(name) or _names_peer(host, name):
        return _ADVICE[key]
    return "map that name to the host's own address in its /etc/hosts"


def _names_peer(host: Host, name: str) -> bool:
    """With its domain, or without."""
    name = _normalize(name)
    if not name or name == _normalize(host.client_name or ""):
        return False
    known = set(map(_normalize, host.peer_names))
    if is_address(name):
        return name in known
    return any(f"{name}.".startswith(f"{each}.") or each.startswith(f"{name}.") for each in known)


def _normalize(name: str) -> str:
    return str(ipaddress.ip_address(name)) if is_address(name) else name.lower().removesuffix(".")


def _is_loopback(address: str | None) -> bool:
    return bool(address and is_address(address) and ipaddress.ip_address(address).is_loopback)
