"""
What a failover would leave behind, though the service would start: stores that nobody checks, and whoever
names one host as the server. Pure; ``cloudera/needs_layout.py`` has the facts.

No finding here is a fault of a host. So none reaches the gate, and none causes or prevents a mount, a start
or a move.
"""

from __future__ import annotations

import itertools
import json
import re
import time
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple, cast

from _cmha.checks import roles, standby
from _cmha.cloudera import faults_of_stores, needs_agent, needs_layout
from _cmha.cloudera.inspected_host import Host
from _cmha.util import commands
from _cmha.util.findings import WARNING, Concern, Finding, only_host
from _cmha.util.host_facts import ClouderaFacts, Fitness, Tie

Pair = Mapping[str, Any]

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
    """One finding for all, since they need one line in pillar. One that is local is a fault of the
    standby."""
    directories = host.needs["directories"]
    unwatched = [
        (role, store["path"])
        for role, store in faults_of_stores.list_unwatched(host)
        if not store.get("is_local")
    ]
    if not unwatched:
        return
    places = ", ".join(f"{role} in {path}" for role, path in unwatched)
    text = (
        f"roles on {host.name} store data in directories that cmha doesn't mount or heal, so a "
        f"failover fails if the other host lacks that storage: {places}"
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


def _as_yaml(path: str) -> str:
    """Jinja reads a pillar file first, and has to find nothing in a path."""
    if re.fullmatch(r"[\w/.-]+", path):
        return path
    return json.dumps(path, ensure_ascii=False).replace("{", r"\x7b")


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
