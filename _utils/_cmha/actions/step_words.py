"""
How the progress names a step of the orchestration.

A step keeps its id and its events whether it has something to do or not. The progress tells only what
happens: a step that preflight has found nothing to do for appears only if it takes long, and then as a check.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.actions import orchestration_notes, steps
from _cmha.master.progress import Words
from _cmha.screens.orchestration_run import PairRun

Pair = Mapping[str, Any]


def choose(pair: Pair, hosts: Sequence[str], sls: Sequence[str], what: str, is_test: bool) -> Words:
    """``what`` is the step's name in its events."""
    noted = orchestration_notes.get_pair(pair)
    is_ours = noted is not None and f"{noted.site} {noted.name}: {what}" in noted.steps
    words = _choose(noted, pair, " and ".join(hosts), sls) if noted and is_ours else None
    words = words or Words(what)
    return words._replace(text=f"{words.text} (dry run)") if is_test else words


def _choose(noted: PairRun, pair: Pair, hosts: str, sls: Sequence[str]) -> Words | None:
    cluster, to_do = pair["cluster_name"], noted.files_to_do
    if "cmha.verify" in sls:
        return Words(f"verify that {pair['resource']} runs on exactly one host")
    if "cmha.start" in sls:  # a start is told where it happens
        return _check(f"that the cluster {cluster} runs on {hosts}")
    if "cmha.prepare" in sls:
        _, *later = steps.state_files(pair)
        return None if to_do is None or to_do - set(later) else _check(f"the setup of {hosts}")
    if "cmha.fencing" in sls:
        return Words(f"check that {hosts} can fence each other")
    if "cmha.managed" in sls:
        return _choose_for_cluster(noted, pair, sls)
    return _choose_for_others(noted, hosts, sls)


def _choose_for_cluster(noted: PairRun, pair: Pair, sls: Sequence[str]) -> Words:
    """With fence devices, leaving maintenance mode is a step of its own, before this one configures."""
    cluster, to_do = pair["cluster_name"], noted.files_to_do
    configures = "cmha.cluster" in sls
    actions = []
    if noted.in_maintenance and configures != pair["has_fence_devices"]:
        actions.append("leave maintenance mode")
    if configures and (to_do is None or "cmha.cluster" in to_do):
        actions.append(f"configure the cluster {cluster}")
    if not actions:
        return _check(f"the configuration of the cluster {cluster}")
    return Words(", and ".join(actions))


def _choose_for_others(noted: PairRun, hosts: str, sls: Sequence[str]) -> Words | None:
    if "cmha.qdevice" in sls:
        return Words(f"check that {hosts} can connect to the quorum device")
    if "cmha.qnetd" in sls and noted.files_to_do is not None:
        return _check(f"the quorum device {hosts}")
    if "cmha.fence_passwords" not in sls:
        return None
    if noted.files_to_do is None or "cmha.fence_passwords" in noted.files_to_do:
        return Words(f"store the passwords of the fence devices on {hosts}")
    return _check(f"the passwords of the fence devices on {hosts}")


def _check(what: str) -> Words:
    return Words(f"check {what}", at_once=False)
