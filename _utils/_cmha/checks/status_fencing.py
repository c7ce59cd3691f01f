"""
What is seen of a cluster's fencing: its devices, and who was fenced.

Pure functions. The facts are ``crm.status``'s.
"""

import datetime
import re
from collections.abc import Mapping
from dataclasses import replace

from _cmha.checks import host_findings
from _cmha.fencing import manual
from _cmha.pacemaker import crm_mon, fence_agents
from _cmha.util.findings import WARNING, Finding

_CLOCK_SKEW_SECONDS = 5

# The causes that keep the peer from taking over only once the node is gone
AFTER_A_LOSS = frozenset(("cannot-fence", "survivor-has-no-quorum"))


def seen(cluster, facts):
    """
    What Pacemaker says of fencing.

    cluster
        See ``crm.status``; ``None`` where none runs.
    facts
        By minion id, what ``cmha_host.health`` returned.

    Returns a mapping: ``on``, ``None`` when Pacemaker doesn't say; ``devices``, by name a list of the nodes
    from which Pacemaker watches whether it works; ``stopped``, those that somebody has stopped; ``last``, by
    node the last fencing that it remembers: ``action``, ``status`` (``success``, ``failed`` or ``pending``),
    ``by`` (the node whose device did it), ``asked_by``, ``reason`` and ``when``, texts or ``None``;
    ``unclean``, names of nodes that may be on, so that nothing of theirs starts elsewhere before they are
    fenced; ``to_be_ended``, those of them that are in the cluster, where something didn't stop; ``unable``,
    by minion id why the host, where the service is, couldn't fence the other, findings; perhaps
    ``in_vain``, the unclean nodes whose last fencing that has ended has failed; and ``starting``, the devices
    that Pacemaker is starting, or is about to start; ``is_manual``, if the pair has manual fencing.
    """
    if not cluster:
        cluster = {"resources": {}, "nodes": {}, "fencing": None, "fencings": []}
        facts = {}
    of_them = {
        name: each
        for name, each in cluster["resources"].items()
        if fence_agents.can_fence(each["agent"])
    }
    stopped = [
        name for name, each in of_them.items() if str(each["target_role"]).lower() == "stopped"
    ]
    last = {}
    is_manual = cluster["fencing"] and cluster["is_manual"]
    for event in cluster["fencings"]:  # the newest comes first
        # manual fencing is meant to fail
        if not is_manual or event["status"] == "success":
            last.setdefault(event["node"], {key: event[key] for key in event if key != "node"})
    unable = {
        host: host_findings.from_json(each["unfenced"])
        for host, each in facts.items()
        if each["unfenced"]
    }
    unclean = {name: node for name, node in cluster["nodes"].items() if node["unclean"]}
    in_vain = [name for name in unclean if _has_failed(name, cluster["fencings"])]
    due = {name for host in facts for name in facts[host]["due_devices"]}
    starting = [name for name, each in of_them.items() if name in due and not each["started"]]
    return {
        **({"in_vain": in_vain} if in_vain else {}),
        **({"starting": starting} if starting else {}),
        **({"is_manual": True} if is_manual else {}),
        "on": cluster["fencing"],
        "devices": {name: each["started"] for name, each in of_them.items()},
        "stopped": stopped,
        "last": last,
        "unclean": list(unclean),
        "to_be_ended": [name for name, node in unclean.items() if node["online"]],
        "unable": unable,
    }


def with_wait_for_person(report: dict) -> dict:
    """A report's ``survival``, in which a standby that only waits for manual fencing takes nothing over."""
    if not report["fencing"].get("is_manual") or report["twice"]:
        return report["survival"]
    waits = replace(manual.WAITS, subject=manual.ID)
    return {
        node: {"takes_over": None, "why": [waits, *each["why"]]} if each["takes_over"] else each
        for node, each in report["survival"].items()
    }


def is_good_or_manual(report: Mapping) -> bool:
    """Whether nothing is wrong with a pair that its pillar doesn't ask for."""
    return report["health"] == "good" or (report["health"] == "poor" and not list_faults(report))


def list_faults(report: Mapping) -> list[Finding]:
    """A report's findings, without the one that says only that the pair has manual fencing."""
    causes = [cause for each in report["survival"].values() for cause in each["why"]]
    is_only_cause = [cause.subject for cause in causes] == [manual.ID]
    return [it for it in report["findings"] if not (is_only_cause and it.subject == manual.ID)]


def can_move(survival: Mapping, node: str) -> bool:
    """Whether the peer would start the service once it has stopped on that node. Both hosts stay up."""
    foreseen = survival.get(node)
    if not foreseen:
        return False
    causes = {each.code for each in foreseen["why"]}
    return bool(foreseen["takes_over"]) or (bool(causes) and causes <= AFTER_A_LOSS)


def _has_failed(node, events):
    """Pacemaker tries again and again, and each try is pending for a while."""
    ended = (each for each in events if each["node"] == node and each["status"] != "pending")
    return next((each["status"] == "failed" for each in ended), False)


def problems(fencing, nodes, host_of, maintenance=False):
    """
    What is wrong with fencing, or goes on.

    fencing
        See ``seen``.
    nodes
        The state of each node, see ``cmha_status.judge``.
    host_of
        By name of a node, its minion id.
    maintenance
        Whether the cluster is in maintenance mode: it starts nothing then.

    Returns a list of findings.
    """
    found = unable(fencing)
    found += [
        Finding(
            "fencing-failed",
            WARNING,
            line(node, event),
            f"fix the cause, then run stonith_admin --cleanup --history {node}",
            host_of.get(node),
        )
        for node, event in fencing["last"].items()
        if event["status"] == "failed"
    ]
    found += [
        Finding("fencing-pending", WARNING, line(node, event), host=host_of.get(node))
        for node, event in fencing["last"].items()
        if event["status"] == "pending"
    ]
    # whatever its last fencing says: that may be of an earlier crash
    if fencing["on"]:
        found += [
            Finding(
                "node-unclean",
                WARNING,
                f"Pacemaker has no confirmation yet that {node} is powered off, so the resources of {node} "
                "can't fail over",
                _how_it_learns(node, nodes.get(node), host_of.get(node, node)),
                host_of.get(node),
            )
            for node in fencing["unclean"]
            if node not in fencing["to_be_ended"]
        ]
        found += [
            Finding(
                "fencing-pending",
                WARNING,
                f"Pacemaker is waiting for {node} to be fenced, because a resource failed to stop there; "
                f"until then, the resources of {node} can't fail over",
                host=host_of.get(node),
            )
            for node in fencing["to_be_ended"]
        ]
    # a device may not run on the node that it fences, so one without the other may have none
    if fencing["on"] and not maintenance and set(nodes.values()) == {"online"}:
        found += [
            _not_running(name, name in fencing["stopped"])
            for name, where in fencing["devices"].items()
            if not where and name not in fencing.get("starting", ())
        ]
    return found


def _not_running(device, is_stopped):
    text = f"the fence device {device} isn't started on any node, so Pacemaker doesn't monitor it"
    if is_stopped:
        start = f"crm_resource --resource {device} --meta --delete-parameter target-role"
        return Finding("fence-device-stopped", WARNING, text, start, subject=device)
    clean_up = f"crm_resource --cleanup --resource {device}"
    return Finding("fence-device-failed", WARNING, text, clean_up, subject=device)


def _how_it_learns(node, state, host):
    if state == "stopped":  # it answers: it has booted again
        return (
            f"run salt-run cmha.rejoin node={host} to see why the host went down, and add confirm=True to "
            "start the cluster on it"
        )
    return f"if you have verified that {node} is powered off: salt-run cmha.fence node={host} is_off=True"


def unable(fencing):
    """
    Why a host couldn't fence the other.

    fencing
        See ``seen``.

    Returns a list of findings.
    """
    return [why.on(host) for host, all_ in fencing["unable"].items() for why in all_]


def is_history(event: dict, cib_written) -> bool:
    """Whether the node's Pacemaker has run since that fencing. ``cib_written``: see ``cmha_causes``."""
    fenced = _read_time(event["when"])
    return fenced is not None and (cib_written or 0) > fenced + _CLOCK_SKEW_SECONDS


def has_succeeded_since(event: "dict | None", moment: "str | None") -> bool:
    """Of a node's last fencing, if it has one. ``moment`` is in ISO 8601."""
    if not event or event["status"] != "success":
        return False
    fenced, since = _read_time(event["when"]), _read_time((moment or "").replace("T", " "))
    return fenced is not None and since is not None and fenced >= since


def _read_time(text: "str | None") -> "float | None":
    moment = re.sub(r"\.\d+| ", "", text or "")
    try:
        return datetime.datetime.strptime(moment, "%Y-%m-%d%H:%M:%S%z").timestamp()
    except ValueError:
        return None


def is_confirmed(event: Mapping) -> bool:
    """Whether nothing has fenced the node, and a person has said that it is off."""
    return bool(event["by"] == crm_mon.PERSON)


def line(node, event):
    """
    What is known of a fencing, a line.

    node
        The node's name.
    event
        See ``seen``, ``last``.
    """
    when = f" at {event['when']}" if event["when"] else ""
    by = f" by {event['by']}" if event["by"] else ""
    asked = f", requested by {event['asked_by']}" if event["asked_by"] else ""
    why = f": {event['reason']}" if event["reason"] else "; see journalctl -u pacemaker"
    if is_confirmed(event):
        return f"{node} was confirmed to be off{when}"
    if event["status"] == "pending":
        return f"{node} is being fenced ({event['action']}){asked}"
    if event["status"] == "failed":
        return f"{node} could not be fenced ({event['action']}){when}{by}{asked}{why}"
    return f"{node} was fenced ({event['action']}){when}{by}{asked}"
