"""Whether the service would work on a host: one answer for preflight, status and the actions."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from _cmha.checks import roles
from _cmha.cloudera import fitness, needs_agent
from _cmha.cloudera.inspected_host import Host
from _cmha.util import commands
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import ClouderaFacts, Fitness

Pair = Mapping[str, Any]
Report = Mapping[str, Any]
Facts = Mapping[str, ClouderaFacts]  # by minion id

# The word for preflight:skip that the server's state shares with the checks of the agent's connection
SERVER_ITEM = "server"
# By a finding's code, the word in preflight:skip that ends its check
_ITEMS = {**{item.code: item.name for item in fitness.ITEMS}, "server-down": SERVER_ITEM}
# These stop a pair that has no cluster yet, also where its service already runs on one host
_LOSE_DATA = ("data-not-shared", "store-not-watched", "disk-in-fstab")


def judge_hosts(
    pair: Pair, facts: Facts, lacks: Sequence[Finding] = (), active: Collection[str] = ()
) -> dict[str, dict[str, Any]]:
    """The field ``fitness`` of a report. ``lacks`` is what stands against the service on any host;
    ``active`` has the hosts where the service is."""
    skipped = _skipped(pair, lacks)
    found = {host: [*lacks, *_judge(pair, facts, host, skipped, active)] for host in facts}
    return {
        host: {"fit": not _certain(findings), "findings": findings}
        for host, findings in found.items()
        if findings
    }


def active_hosts(pair: Pair, report: Report) -> set[str]:
    return {node["id"] for node in pair["nodes"] if node["name"] in report["service"]["nodes"]}


def why_unfit(report: Report, host: str) -> list[Finding]:
    """Why the service is certain to fail on a host."""
    return _certain(report.get("fitness", {}).get(host, {}).get("findings", ()))


def why_not_started(report: Report, host: str) -> list[Finding]:
    """``why_unfit``, after what keeps the service's own agent from starting it there."""
    return [*(each.on(host) for each in report["unable"].get(host, ())), *why_unfit(report, host)]


def ways_around(doubts: Iterable[Finding], takes_force: bool) -> str:
    """The end of a refusal that rests on a forecast."""
    items = ", ".join(dict.fromkeys(_ITEMS[each.code] for each in doubts if each.code in _ITEMS))
    ways = ["add force=True to continue anyway"] if takes_force else []
    ways += [f"set preflight:skip: [{items}] in pillar to skip the check"] if items else []
    return f". If this is a false alarm, {', or '.join(ways)}" if ways else ""


def correct_survival(pair: Pair, report: Report) -> dict[str, Any]:
    """Pacemaker's forecast, in which a node where the service is certain to fail takes nothing over."""
    host_of = {node["name"]: node["id"] for node in pair["nodes"]}
    survival = dict(report["survival"])
    for node, foreseen in report["survival"].items():
        standby = foreseen["takes_over"]
        why = _as_warnings(why_unfit(report, host_of.get(standby, "")))
        if why and node not in report["service"]["lost"]:
            survival[node] = {"takes_over": None, "unfit": standby, "why": why + foreseen["why"]}
    return survival


def problems_and_warnings(
    pair: Pair, facts: Facts, report: Report, lacks: Sequence[Finding] = ()
) -> tuple[list[Finding], list[Finding]]:
    """What makes a pair poor; and what only may fail, which doesn't."""
    active = active_hosts(pair, report)
    found = [*lacks, *_of_pair(pair, facts, active, _skipped(pair, lacks))]
    return _as_warnings(_certain(found)), [each for each in found if each.severity != ERROR]


def find_last_start(
    pair: Pair, facts: Facts, running: Collection[str], lacks: Sequence[Finding] = ()
) -> tuple[Finding, list[Finding]] | None:
    """That the service runs, and has a certain fault on both hosts: one finding, and the two that it tells.
    A difference between the hosts is the standby's fault alone."""
    if len(running) != 1 or len(facts) != len(pair["nodes"]):
        return None
    active, other = sorted(facts, key=lambda each: each not in running)
    skipped = _skipped(pair, lacks)
    of_active = _certain(_judge(pair, facts, active, skipped, [active], compare=False))
    of_standby = _certain(_judge(pair, facts, other, skipped, [active])) if of_active else []
    if not of_standby:
        return None
    alike = [
        (own, its)
        for own in of_active
        for its in of_standby
        if (own.code, own.subject) == (its.code, its.subject)
    ]
    own, its = alike[0] if alike else (of_active[0], of_standby[0])
    causes = f"{own.text}; {other} has the same fault" if alike else f"{own.text}; {its.text}"
    text = f"{pair['resource']} is running, but wouldn't start again on either host: {causes}"
    return replace(own, severity=WARNING, text=text, host=None), _as_warnings([own, its])


def warn_of_last_start(report: Report, running: Collection[str]) -> list[Finding]:
    """Before a stop on these hosts that a person has asked for."""
    faults = [fault for host in running for fault in why_unfit(report, host)]
    if not faults or not all(why_unfit(report, host) for host in report["hosts"]):
        return []
    text = f"the service may not start again on either host: {faults[0].text}"
    return [Finding(faults[0].code, WARNING, text, subject=faults[0].subject)]


def compares_databases(facts: Facts) -> bool:
    """Whether the checks of the standby have the server's settings of both hosts."""
    return len(facts) > 1 and all(
        (needs := each.get("needs")) and needs["server"] for each in facts.values()
    )


def find_running_hosts(pair: Pair, facts: Mapping[str, Fitness]) -> set[str]:
    """Where the service runs by preflight's facts, in a cluster or outside."""
    started = {name for each in facts.values() for name in each["started"]}
    active = {node["id"] for node in pair["nodes"] if node["name"] in started}
    return active | {host for host, each in facts.items() if each.get("outside")}


def is_new(pair: Pair, facts: Mapping[str, Fitness]) -> bool:
    return not _has_cluster(facts) and not find_running_hosts(pair, facts)


def _has_cluster(facts: Mapping[str, Fitness]) -> bool:
    return any(each["cluster"]["is"] == "this pair" for each in facts.values())


def find_for_preflight(pair: Pair, facts: Mapping[str, Fitness]) -> list[Finding]:
    """Most faults stop only a new pair. One that exists needs its orchestration, whatever its standby lacks;
    ``joiners.py`` has the exception."""
    active = find_running_hosts(pair, facts)
    # before it has a cluster, a pair would lose the data of either host
    is_built = _has_cluster(facts)
    found = _of_pair(
        {**pair, "is_unbuilt": not is_built}, facts, active, pair["preflight"].get("skip", ())
    )
    # the check `database` compares them
    if all(each["database"] for each in facts.values()):
        found = [each for each in found if each.code != "database-mismatch"]
    exists = not is_new(pair, facts)
    # at a new site, the orchestration starts the server after this check, and its database may come later too
    awaited = {"server-unreachable"} | {
        code
        for code in ("database-unreachable", "database-refuses")
        if {each.host for each in found if each.code == code} == set(facts)
    }
    skipping = {**pair, "skipped": pair["preflight"].get("skip", ())}
    if last := find_last_start(skipping, facts, active):
        finding, told = last
        advice = f"{finding.advice}. Until then, make no change that restarts the service"
        found = [each for each in found if each.with_severity(WARNING) not in told]
        found.insert(0, replace(finding, advice=advice))
    return [
        each
        if each.code not in awaited and (not exists or (each.code in _LOSE_DATA and not is_built))
        else each.with_severity(WARNING)
        for each in found
    ]


def _skipped(pair: Pair, lacks: Sequence[Finding]) -> list[str]:
    """That a host doesn't reach a server that is down is no news."""
    return [*(pair.get("skipped") or ()), *(_ITEMS[each.code] for each in lacks)]


def _of_pair(
    pair: Pair, facts: Facts, active: Collection[str], skipped: Collection[str]
) -> list[Finding]:
    """A difference is told once: as the standby's fault, or else as that of the host that would refuse."""
    found: list[Finding] = []
    refusing = {host for host, each in facts.items() if _has_differences(each)}
    for host in sorted(facts, key=lambda each: (each in active, each not in refusing)):
        own = _judge(pair, facts, host, skipped, active, compare=False)
        told = {(each.code, each.subject, each.severity) for each in found}
        findings = own if host in active else _judge(pair, facts, host, skipped, active)
        found += [
            each
            for each in findings
            if each in own or (each.code, each.subject, each.severity) not in told
        ]
    return found


def _has_differences(fact: ClouderaFacts) -> bool:
    needs = fact.get("needs")
    return bool(needs and needs.get("differences"))


def _judge(
    pair: Pair,
    facts: Facts,
    host: str,
    skipped: Collection[str],
    active: Collection[str],
    *,
    compare: bool = True,
) -> list[Finding]:
    in_use = roles.known(cast(roles.Facts, facts))  # none in preflight
    layouts = (own.get("layout") for each in facts.values() if (own := each.get("needs")))
    in_use.update(*(each["roles"] for each in layouts if each))
    needs = {
        name: needs_agent.without_unused_directories(own, in_use)
        for name, each in facts.items()
        if (own := each.get("needs"))
    }
    if host not in needs:
        return []
    other = next((name for name in needs if name != host), None)
    now, client_name = time.time(), (pair.get("clients") or {}).get("host")
    server_pair = next((each["pair"] for each in pair.get("servers", ())), None)
    peer_needs = needs[other] if other else None
    peer_names = [
        name
        for node in pair.get("nodes", ())
        if node["id"] != host
        for name in (node["id"], node["name"], node.get("address"), *node.get("addresses", ()))
        if name
    ]
    here = Host(
        host,
        needs[host],
        peer_needs,
        now,
        client_name,
        server_pair=server_pair,
        peer_names=peer_names,
        would_take_over=other in active or pair.get("is_unbuilt", False),
    )
    peer = Host(other, needs[other], needs[host], now) if other else None
    found = fitness.judge(pair["role"], here, peer, skipped, compare, is_active=host in active)
    return [
        _advise_on_refusal(pair, each) if each.code == fitness.REFUSED else each for each in found
    ]


def _advise_on_refusal(pair: Pair, finding: Finding) -> Finding:
    if "pair" not in pair:  # a healer advises nobody
        return finding
    pause, resume = (commands.on_pair(each, pair) for each in ("pause", "resume"))
    advice = (
        f"if that is a mistake, correct it on {finding.host}. If it is intended, make that change on both "
        f"hosts, run {pause} stop=True confirm=True, and then {resume} confirm=True"
    )
    return replace(finding, advice=advice)


def _certain(findings: Iterable[Finding]) -> list[Finding]:
    return [each for each in findings if each.severity == ERROR]


def _as_warnings(findings: Iterable[Finding]) -> list[Finding]:
    return [each.with_severity(WARNING) for each in findings]
