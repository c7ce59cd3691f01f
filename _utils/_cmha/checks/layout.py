"""
What a failover would leave behind, though the service would start: data on one host, and whoever names one
host as the server. Pure; ``cloudera/needs_layout.py`` has the facts.

No finding here is a fault of a host. So none reaches the gate, and none causes or prevents a mount, a start
or a move.
"""

from __future__ import annotations

import itertools
import json
import re
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, NamedTuple, cast

from _cmha.checks import roles, standby
from _cmha.cloudera import disks, faults_of_directories, needs_agent, needs_layout, needs_server
from _cmha.cloudera.inspected_host import Host
from _cmha.util import commands
from _cmha.util.findings import WARNING, Concern, Finding, only_host
from _cmha.util.host_facts import ClouderaFacts, Fitness, Store, Tie
from _cmha.util.mounts import is_within

Pair = Mapping[str, Any]

_LOSSES = {
    needs_server.DIRECTORY: "the server's files, such as command results and the "
    "Auto-TLS certificate authority",
    "/var/lib/cloudera-host-monitor": "Host Monitor's history",
    "/var/lib/cloudera-service-monitor": "Service Monitor's history",
    "/var/lib/cloudera-scm-eventserver": "Event Server's events",
    "/var/lib/cloudera-scm-headlamp": "Reports Manager's index",
    "/var/lib/cloudera-scm-navigator": "Navigator's metadata",
}
_MOST_NAMED = 3


class Verdict(NamedTuple):
    """``problems`` make a pair poor, and ``warnings`` don't."""

    problems: list[Finding]
    warnings: list[Finding]


def judge(pair: Pair, facts: Mapping[str, ClouderaFacts]) -> Verdict:
    """The pair may have ``server_host``, the minion id of the host where the site's server is now."""
    hosts, skipped = _inspect(facts), pair.get("skipped") or ()
    verdict = Verdict([], [])
    for tie, names in _group(_list_ties_of_agents(hosts)):
        is_certain = pair["role"] == "agent" and tie["is_its_own"]
        (verdict.problems if is_certain else verdict.warnings).append(_tied_agent(pair, tie, names))
    for host in hosts:
        verdict.warnings.extend(_tied_roles(pair, host))
        if pair["role"] == "server":
            verdict.warnings.extend(_stray_roles(host))
        elif needs_layout.STORES not in skipped:
            verdict.warnings.extend(_unwatched_stores(pair, host))
    if len(hosts) == 2 and all("layout" in each.needs for each in hosts):
        verdict.warnings.extend(_local_data(*hosts))
    return verdict


def find_for_preflight(pair: Pair, facts: Mapping[str, Fitness]) -> list[Finding]:
    servers = standby.find_running_hosts(pair, facts) if pair["role"] == "server" else set()
    known = {
        "skipped": pair["preflight"].get("skip", ()),
        "server_host": only_host(sorted(servers)),
    }
    verdict = judge({**pair, **known}, facts)
    return [*verdict.problems, *verdict.warnings, *_missing_parcels(facts)]


def _inspect(facts: Mapping[str, ClouderaFacts]) -> list[Host]:
    needs = {name: own for name, each in facts.items() if (own := each.get("needs"))}
    in_use = roles.known(cast(roles.Facts, facts))
    in_use.update(*(each["layout"]["roles"] for each in needs.values() if "layout" in each))
    hosts = []
    for name, own in needs.items():
        of_peer = next((each for other, each in needs.items() if other != name), None)
        used = needs_agent.without_unused_directories(own, in_use)
        hosts.append(Host(name, used, of_peer, time.time()))
    return hosts


# --- data ----------------------------------------------------------------------------------------


def _unwatched_stores(pair: Pair, host: Host) -> Iterator[Finding]:
    """One finding for all, since they need one line in pillar."""
    directories = host.needs["directories"]
    if any(each["error"] for each in directories.values()):
        return  # a directory that hangs may be a link to the store
    unwatched = [
        (role, store["path"])
        for role, its in sorted(host.layout["roles"].items())
        for store in its["stores"]
        if not host.is_mounted_by_cluster(store["path"], store["real"])
        and not any(_holds(path, each["real"], store) for path, each in directories.items())
    ]
    if not unwatched:
        return
    places = ", ".join(f"{role} in {path}" for role, path in unwatched)
    text = (
        f"roles on {host.name} store data in directories that cmha doesn't check, and may start without "
        f"that data after a failover: {places}"
    )
    declared = [path for path, each in directories.items() if each.get("is_declared")]
    listed = ", ".join(map(_as_yaml, dict.fromkeys([*declared, *(path for _, path in unwatched)])))
    key = f"cmha:pairs:{pair['pair']}:shared_directories"
    advice = (
        "check each path in the role's configuration, copy any local data to shared storage while the role "
        f"is stopped, mount that storage on both hosts, and set {key}: [{listed}]"
    )
    finding = Finding("store-not-watched", WARNING, text, advice, host.name, key, unwatched[0][1])
    yield finding.concerning(Concern.MOVE)


def _holds(path: str, real: str, store: Store) -> bool:
    """To watch a directory says nothing of another mount below it."""
    if store["path"] == path:
        return True
    return is_within(store["real"], real) and is_within(real, store["mount"])


def _as_yaml(path: str) -> str:
    """Jinja reads a pillar file first, and has to find nothing in a path."""
    if re.fullmatch(r"[\w/.-]+", path):
        return path
    return json.dumps(path, ensure_ascii=False).replace("{", r"\x7b")


def _local_data(host: Host, peer: Host) -> Iterator[Finding]:
    for path in sorted({*host.layout["local_data"], *peer.layout["local_data"]}):
        if not _is_local_on_both(path, host, peer) or _is_given_up(path, [host, peer]):
            continue
        holders = [each.name for each in (host, peer) if path in each.layout["local_data"]]
        text = (
            f"{path} has data on {' and '.join(holders)}, and is local on both hosts, so a failover "
            f"loses {_name_loss(path, [host, peer])}"
        )
        advice = (
            "copy the data to shared storage while the service is stopped, and mount that storage on both "
            "hosts"
        )
        finding = Finding(
            "data-not-shared", WARNING, text, advice, only_host(holders), subject=path
        )
        yield finding.concerning(Concern.MOVE)


def _name_loss(path: str, hosts: Collection[Host]) -> str:
    inside = " and ".join(sorted(_find_roles_inside(path, hosts)))
    return _LOSSES.get(path, f"the data of {inside}" if inside else "that data")


def _find_roles_inside(path: str, hosts: Collection[Host]) -> set[str]:
    return {
        role
        for host in hosts
        for role, its in host.layout["roles"].items()
        if any(is_within(each["real"], host.directories[path]["real"]) for each in its["stores"])
    }


def _is_local_on_both(path: str, host: Host, peer: Host) -> bool:
    own, other = (each.usable_directories().get(path) for each in (host, peer))
    if not own or not other:
        return False
    if any(each["source"] and not each.get("disk") for each in (own, other)):
        return False
    points = [each.layout["local_data"].get(path, "/") for each in (host, peer)]
    if any(point in disks.OF_THE_SYSTEM for point in points):
        return True
    # a mount above the directory may be shared by means that cmha doesn't know
    inodes = {top["inode"] for each in (own, other) if (top := each.get("entries", {}).get("."))}
    return len(inodes) > 1 or faults_of_directories.show_the_same(own, other, host.now) is False


def _is_given_up(path: str, hosts: Collection[Host]) -> bool:
    """Whether the roles of a usual directory keep their data elsewhere now."""
    known = {role for host in hosts for role, its in host.layout["roles"].items() if its["stores"]}
    are_known = bool(known.intersection(needs_agent.ROLE_DIRECTORIES.get(path, ())))
    return are_known and not _find_roles_inside(path, hosts)


def _missing_parcels(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    repository = needs_layout.PARCEL_REPOSITORY
    parcels = {
        host.name: set(listed)
        for host in _inspect(facts)
        if (listed := host.layout["parcels"]) is not None and host.sees(repository)
    }
    for host, peer in itertools.permutations(parcels, 2):
        if missing := sorted(parcels[peer] - parcels[host]):
            more = f" and {len(missing) - _MOST_NAMED} more" if missing[_MOST_NAMED:] else ""
            text = (
                f"{host} lacks parcels that {peer} has, so a server on {host} can't distribute them to a "
                f"new host: {', '.join(missing[:_MOST_NAMED])}{more}"
            )
            advice = (
                f"copy {repository} from {peer}, or put that directory on shared storage and list it in "
                "shared_directories"
            )
            yield Finding("parcels-not-shared", WARNING, text, advice, host, subject=repository)


# --- what depends on one host of the server's pair -----------------------------------------------


def _list_ties_of_agents(hosts: Iterable[Host]) -> dict[str, Tie | None]:
    """Without its mount, a host shows another config.ini than the agent would get."""
    return {each.name: each.layout["agent_tie"] for each in hosts if each.sees(needs_agent.CONFIG)}


def _group(ties: Mapping[str, Tie | None]) -> Iterator[tuple[Tie, list[str]]]:
    """Each tie once, with all who have it."""
    distinct = {(tie["name"], tie["host"]): tie for tie in ties.values() if tie}
    for tie in distinct.values():
        yield tie, sorted(name for name, its in ties.items() if its == tie)


def _tied_agent(pair: Pair, tie: Tie, hosts: list[str]) -> Finding:
    who = "the Management Service" if pair["role"] == "agent" else "the local agent"
    text = f"server_host on {' and '.join(hosts)} {_describe(pair, tie, who)}"
    restart = "restart cloudera-scm-agent"
    if pair["role"] == "agent":
        restart = f"run {commands.on_pair('restart', pair)} confirm=True"
    advice = f"set server_host in {needs_agent.CONFIG} to {_name_instead(tie)}, then {restart}"
    if not tie["instead"]:
        advice += (
            f". If {tie['name']} is already such a name, set it as "
            "the server's client_address in pillar"
        )
    finding = Finding(
        "agent-tied-to-host", WARNING, text, advice, only_host(hosts), subject=tie["host"]
    )
    return finding.concerning(*_list_concerns_of_tie(pair))


def _tied_roles(pair: Pair, host: Host) -> Iterator[Finding]:
    for tie, names in _group({role: its["tie"] for role, its in host.layout["roles"].items()}):
        text = f"scm.server.url of {' and '.join(names)} on {host.name} {_describe(pair, tie, 'the role')}"
        advice = (
            f"set Cloudera Manager's Hostname Override to {_name_instead(tie)}, then restart the server, "
            "and restart the roles in Cloudera Manager"
        )
        if _has_server_left(pair, tie):
            advice += f". Until then, you can move the server back to {tie['host']}"
        finding = Finding(
            "role-tied-to-host", WARNING, text, advice, host.name, subject=tie["host"]
        )
        yield finding.concerning(*_list_concerns_of_tie(pair))


def _list_concerns_of_tie(pair: Pair) -> tuple[Concern, ...]:
    """A role that has lost its server may not start again."""
    return (Concern.MOVE,) if pair["role"] == "server" else (Concern.STOP, Concern.SERVER_MOVE)


def _has_server_left(pair: Pair, tie: Tie) -> bool:
    return pair.get("server_host") not in (None, tie["host"])


def _describe(pair: Pair, tie: Tie, who: str) -> str:
    leads = "" if tie["name"] == tie["host"] else f", which resolves to {tie['host']}"
    if _has_server_left(pair, tie):
        return (
            f"points to {tie['name']}{leads}, but the server runs on {pair['server_host']}, so {who} cannot "
            "reach the server"
        )
    return (
        f"points to {tie['name']}{leads}, so {who} loses its connection when the server moves away from "
        f"{tie['host']}"
    )


def _name_instead(tie: Tie) -> str:
    return tie["instead"] or "the name of the load balancer or floating IP"


def _stray_roles(host: Host) -> Iterator[Finding]:
    if names := ", ".join(sorted(host.layout["roles"])):
        text = (
            f"roles of the Management Service run on the server host {host.name}, and won't fail over if "
            f"that host goes down: {names}"
        )
        advice = "move them to the Management Service's pair in Cloudera Manager"
        finding = Finding("role-on-server-host", WARNING, text, advice, host.name)
        yield finding.concerning(Concern.MOVE)
