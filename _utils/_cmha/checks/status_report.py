"""
What is so in a pair, by the facts that its hosts give: all of a report but its findings.

Pure functions. ``status.judge`` describes the fields, and judges them.
"""

import datetime
import operator
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple, Optional

from _cmha.checks import api as api_checks
from _cmha.checks import (
    certificates,
    host_findings,
    last_served,
    move_constraints,
    next_start,
    ring,
    service_state_rules,
    since_stop,
    standby,
    status_heal,
    status_life,
    stop_by_hand,
)
from _cmha.checks import host_state as cmha_presence
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import pause as pause_checks
from _cmha.checks import roles as role_checks
from _cmha.checks import status_fencing as cmha_fenced
from _cmha.checks import status_service as cmha_service
from _cmha.pacemaker import crm_mon, fence_agents
from _cmha.util.findings import ERROR, WARNING, Finding, lines
from _cmha.util.host_facts import Health, Resource


class Survey(NamedTuple):
    """A report without its findings, and what it was made of."""

    report: dict[str, Any]
    facts: Mapping[str, Health]  # by minion id, without a copy that runs nothing
    of_node: Mapping[str, Health]  # the same, by node
    views: Mapping[str, Health]  # of the hosts whose cluster runs
    view: Optional[Health]  # the one that counts
    resource: Optional[Resource]  # what Pacemaker says of the service
    copies: Mapping[str, Finding]  # see ``host_state.copies``


def build(
    pair: Mapping[str, Any], facts: Mapping[str, Health], silent: Mapping[str, Any], lacks: Any
) -> Survey:
    """See ``status.judge``."""
    copies = cmha_presence.copies(pair, facts)
    # of a copy, only a second service counts, or a part of one
    facts = {
        host: its
        for host, its in facts.items()
        if host not in copies or its["service"]["running"] or its["service"]["left"]
    }
    facts = since_stop.add_to_needs(facts)
    views = {host: each for host, each in facts.items() if each["cluster"]}
    view = _best(views)
    cluster = view["cluster"] if view else None
    silent = {**_with_what_peers_see(pair, silent, cluster), **copies}
    resource = pair["resource"]
    found = cluster["resources"].get(resource) if cluster else None
    where = found["started"] if found else []
    of_node = {node["name"]: facts[node["id"]] for node in pair["nodes"] if node["id"] in facts}
    found = cmha_service.with_own_starts(found, of_node)
    survival = cmha_outlook.survival_of(pair, view, facts)
    report = {
        "cluster_name": pair["cluster_name"],
        "dc": cluster["dc"] if cluster else None,
        "quorum": cluster["with_quorum"] if cluster else None,
        "nodes": {node["name"]: _node(node, facts, cluster) for node in pair["nodes"]},
        "silent": silent,
        "service": {
            "resource": resource,
            "nodes": where,
            "since": _since(view, where, of_node),
            **status_life.of_service(pair, of_node),
            "seen": [name for name, each in of_node.items() if each["service"]["running"]],
            "answers": {
                name: each["answers"]
                for name, each in of_node.items()
                if each["answers"] is not None
            },
        },
        "others": _others(cluster, resource),
        "survival": survival,
        "served": {name: last_served.of_host(each.get("served")) for name, each in of_node.items()},
        "twice": cmha_outlook.twice(view, survival),
        "depends": [
            Finding("depends-on-standby", WARNING, line, host=host)
            for host, each in facts.items()
            for line in each["depends"]
        ],
        "fencing": cmha_fenced.seen(cluster, facts),
        "failures": cluster["failures"] if cluster else [],
        **move_constraints.to_report(pair, view, views),
        "maintenance": cmha_outlook.maintenance_of(view),
        "paused": pause_checks.of_view(view),
        "hangs": _by_host(facts, cmha_outlook.daemon_faults) or ring.find_stall(facts),
        "unsure": _by_host(facts, operator.itemgetter("unsure")),
        "drift": _by_host(facts, lambda each: host_findings.from_json(each["drift"])),
        "unable": _by_host(facts, cmha_outlook.cannot_start),
        **{key: _by_host(facts, operator.itemgetter(key)) for key in ("at_boot", "device")},
        "wrong": _by_host(facts, _describe_wrong),
        "pacemaker": {
            host: each["pacemaker"] for host, each in facts.items() if each.get("pacemaker")
        },
        "hosts": {
            node["id"]: _host(node, facts[node["id"]])
            for node in pair["nodes"]
            if node["id"] in facts
        },
        **next_start.report_unproven(facts),
    }
    report["service"]["lost"] = cmha_outlook.lost(report)
    if left := cmha_service.half_there(of_node):
        report["service"]["left"] = left
    report["service"].update(cmha_service.of_pages(of_node))
    report["service"].update(
        _flags_of_resource(cluster, found, report["maintenance"]),
        **stop_by_hand.of_service(report, of_node),
    )
    if status_heal.is_at_work(facts, report):
        report["service"]["is_tried_again"] = True
        report["survival"] = {}  # no node has the service, so no crash can move it
    report["fitness"] = standby.judge_hosts(pair, facts, lacks, standby.active_hosts(pair, report))
    report["survival"] = standby.correct_survival(pair, report)
    report["survival"] = cmha_fenced.with_wait_for_person(report)
    if roles := role_checks.by_node(pair, facts):
        report["service"]["roles"] = roles
    if node := api_checks.asking_node(pair, facts, report["service"]):
        report["service"]["api"] = facts[node["id"]]["api"]
    state = service_state_rules.find(pair, report, of_node, cmha_service.on_its_way(found))
    report["service"]["state"] = state.to_json()
    return Survey(report, facts, of_node, views, view, found, copies)


def _describe_wrong(fact):
    return "\n".join(lines(host_findings.from_json(fact["wrong"])))


def _flags_of_resource(cluster, found, maintenance):
    if cluster and not found:
        return {"is_missing": True}
    if found and not found["managed"] and maintenance == "off":
        return {"is_unmanaged": True}
    return {}


def _since(view, where, of_node):
    if len(where) != 1:
        return None
    return _iso(status_life.find_since(view["since"].get(where[0]), of_node.get(where[0])))


def _others(cluster, resource):
    resources = cluster["resources"] if cluster else {}
    return [
        name
        for name, each in resources.items()
        if name != resource and each["started"] and not fence_agents.is_one(each["agent"])
    ]


def _host(node, fact):
    seen, pacemaker = fact.get("host") or {}, fact.get("pacemaker") or {}
    needs, life = fact.get("needs") or {}, fact.get("life") or {}
    more = {
        "start_seconds": int(life.get("start_seconds") or 0),
        "deaths": life.get("deaths"),
        "died": _iso(life.get("died")),
        "has_served": bool(life.get("deaths") and life.get("has_any_served")),
        "cloudera": needs.get("packages"),
        "differences": {each["subject"]: each["text"] for each in needs.get("differences", ())},
        "unfinished": needs.get("unfinished"),
        "certificates": certificates.list_ends(fact),
        "saved": fact.get("saved"),
        "cannot_start": fact["service"]["unfit"],
        "unmounted": {
            point: point in needs.get("failed_at_boot", ())
            for each in needs.get("directories", {}).values()
            if (point := each["unmounted"]) and not each.get("disk")
        },
    }
    return {
        "node": node["name"],
        "booted": _iso(seen.get("booted")),
        "corosync": seen.get("corosync"),
        "pacemaker": pacemaker.get("version"),
        **{key: each for key, each in more.items() if each},
    }


def _by_host(facts, said):
    """Of the hosts that say something there, what they say."""
    found = {host: said(each) for host, each in facts.items()}
    return {host: each for host, each in found.items() if each}


def _best(views):
    """One host's view of the cluster: of the partition that has quorum, and a DC. Of two that are alike, the
    one that has served for longer: what is advised is to stop the other one."""
    ranked = sorted(
        views.values(),
        key=lambda each: (
            not each["cluster"]["with_quorum"],
            each["cluster"]["dc"] is None,
            -sum(node["online"] for node in each["cluster"]["nodes"].values()),
            min(filter(None, each["since"].values()), default=float("inf")),
        ),
    )
    return ranked[0] if ranked else None


def _node(node, facts, cluster):
    if node["id"] not in facts:
        return "silent"
    fact = facts[node["id"]]
    if not fact["cluster"] and not (fact["hangs"] and cluster):
        return "hanging" if fact["hangs"] else "stopped"
    seen = cluster["nodes"].get(node["name"])
    return crm_mon.condition(seen) if seen else "offline"


def _iso(seconds):
    if not seconds:
        return None
    moment = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


def _with_what_peers_see(pair, silent, cluster):
    """Of a host that is merely silent, its peer knows more."""
    findings = {}
    for node in pair["nodes"]:
        host, why = node["id"], silent.get(node["id"])
        if getattr(why, "state", None) == cmha_presence.SILENT:
            (peer,) = (each["id"] for each in pair["nodes"] if each["id"] != host)
            seen = cluster["nodes"].get(node["name"], {}) if cluster else {}
            findings[host] = cmha_presence.seen_by_peer(host, peer, seen.get("online"))
        elif isinstance(why, str):
            findings[host] = Finding("host-error", ERROR, why).on(host)
        elif why is not None:
            findings[host] = replace(why.findings[0], host=host)
    return findings
