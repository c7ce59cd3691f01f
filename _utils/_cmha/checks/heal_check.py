"""From the surveys of both hosts to the healer's costly check, by the rules of status. Pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, TypedDict

from _cmha.checks import gate, standby
from _cmha.checks.heal_memory import Check, Cluster
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Needs, Roles


class Survey(TypedDict):
    """
    What status would ask of a host before a move.

    needs, roles
        As in ``host_facts.Health``.
    fault
        Why the service's own agent couldn't start it here, or no role would start.
    unfenced
        Why this host couldn't fence its peer.
    """

    needs: Needs | None
    roles: Roles | None
    fault: str | None
    unfenced: list[str]


def judge(
    role: str, skipped: Collection[str], cluster: Cluster, own: Survey, of_peer: Survey
) -> Check:
    facts: dict[str, Any] = {cluster.here: own, cluster.peer: of_peer}
    fitness = standby.judge_hosts({"role": role, "skipped": skipped}, facts, active=[cluster.peer])
    faults = gate.select_faults(standby.why_unfit({"fitness": fitness}, cluster.here))
    if own["fault"]:
        faults = (Finding("service-cannot-start", ERROR, own["fault"]).on(cluster.here), *faults)
    return Check(faults, can_fence=not own["unfenced"])


def for_peer(survey: Survey, unmounted: Collection[str]) -> Survey:
    """
    What the active host sends. Pacemaker logs it, so the tags of secrets stay here: no certain fault rests on
    them.

    ``unmounted`` are the directories whose mount the healer has seen go. Where fstab doesn't name a mount,
    the standby's would else count as the odd one.
    """
    needs: Any = survey["needs"]
    if needs is None:
        return survey
    directories = {
        path: {**each, "unmounted": each["unmounted"] or path} if path in unmounted else each
        for path, each in needs["directories"].items()
    }
    needs = {**needs, "directories": directories}
    if server := needs["server"]:
        needs["server"] = {**server, "password": None, "variables": {}}
        if trial := server.get("java_trial"):
            needs["server"]["java_trial"] = {**trial, "words": None}
    return {**survey, "needs": needs}
