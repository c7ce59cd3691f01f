"""Whether a name for Cloudera Manager Server leads to one host of its pair, and so misses a failover."""

from __future__ import annotations

import ipaddress
from collections import defaultdict
from collections.abc import Mapping
from functools import partial
from typing import Any, TypedDict

from _cmha.cib.dependencies import list_values
from _cmha.util import tcp
from _cmha.util.deadline import call_all_within
from _cmha.util.host_facts import Tie
from _cmha.util.ip_addresses import is_address

FLOATING_IPS = ("ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr")


class Servers(TypedDict):
    """The names and addresses that pillar has for a site's server."""

    hosts: dict[str, list[str]]  # by minion id, those of one host
    following: list[str]  # those that follow a failover: client_address, then floating IPs


def of_site(site: Mapping[str, Any]) -> Servers:
    found: Servers = {"hosts": {}, "following": []}
    for pair in (each for each in site["pairs"] if each["role"] == "server"):
        for node in pair["nodes"]:
            found["hosts"][node["id"]] = [node["id"], node["name"], *node["addresses"]]
        if "clients" in pair:
            found["following"].append(pair["clients"]["host"])
        primitives = list(pair["pacemaker"]["primitives"].values())
        found["following"] += list_values(primitives, FLOATING_IPS, "ip")
    return found


def find_tie(name: str, servers: Servers, seconds: float, here: str | None = None) -> Tie | None:
    """``here`` is the server's host to which loopback leads, if any."""
    name, following = _normalize(name), set(map(_normalize, servers["following"]))
    hosts = {host: set(map(_normalize, its)) for host, its in servers["hosts"].items()}
    if name in following or not hosts:
        return None
    # Corosync may have a network of its own, so pillar's addresses aren't all that a host has
    resolved = _resolve_all({name}.union(following, *hosts.values()), seconds)
    if following and not resolved.keys() >= {name, *following}:
        return None  # a host's old name may have moved to the balancer
    resolved = defaultdict(set, resolved)
    remote = {each for each in resolved[name] if not ipaddress.ip_address(each).is_loopback}
    if any(remote & resolved[each] for each in following):
        return None
    reached = [
        host
        for host, its in hosts.items()
        if name in its or any(remote & resolved[each] for each in its)
    ]
    if here and resolved[name] and not remote and not reached:
        reached = [here]
    if len(reached) != 1:
        return None
    (host,) = reached
    return {
        "name": name,
        "host": host,
        "is_its_own": is_address(name) or any(_is_same_name(name, each) for each in hosts[host]),
        "instead": next(iter(servers["following"]), None),
    }


def _resolve_all(names: set[str], seconds: float) -> dict[str, set[str]]:
    """A name whose lookup is late is left out."""
    lookups = {name: partial(tcp.resolve, name) for name in names if not is_address(name)}
    found = call_all_within(seconds, lookups)
    resolved = {name: set(its) for name, its in found.items() if its is not None}
    return {**resolved, **{name: {name} for name in names if is_address(name)}}


def _is_same_name(one: str, other: str) -> bool:
    """With its domain, or without."""
    return f"{one}.".startswith(f"{other}.") or other.startswith(f"{one}.")


def _normalize(name: str) -> str:
    name = name.lower().strip("[]").removesuffix(".")
    return str(ipaddress.ip_address(name)) if is_address(name) else name
