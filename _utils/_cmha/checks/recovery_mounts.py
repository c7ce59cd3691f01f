"""Which directories ``cmha.recover`` mounts. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from _cmha.checks import gate
from _cmha.checks.situation import Node, Situation


def choose(pair: Situation, usable: Sequence[Node]) -> dict[str, list[str]]:
    """
    By node, the points to mount. ``usable`` are the nodes that no person keeps from the service.

    A mount that hasn't failed at boot may have been unmounted by a person. It is made only where the service
    runs nowhere, and the other host is unfit or has failed to start it.
    """
    if _is_paused(pair):
        return {}
    nodes = [
        each for each in usable if not each.has_remains and each.name not in pair.known.unmountable
    ]
    points = {each.name: _failed_at_boot(each) for each in nodes}
    untried = (each for each in usable if not pair.has_failed_start(each))
    can_start = any(_is_fit_with(each, points.get(each.name, ())) for each in untried)
    may_run = pair.active is not None or any(each.sign_of_life for each in pair.nodes)
    if not may_run and not can_start:
        points.update(
            {
                each.name: list(each.unmounted)
                for each in nodes
                if _is_fit_with(each, each.unmounted)
            }
        )
    return {node: each for node, each in points.items() if each}


def foresee(pair: Situation, points: Mapping[str, Collection[str]]) -> Situation:
    """The pair once these are mounted."""
    nodes = tuple(_with_mounts(each, points.get(each.name, ())) for each in pair.nodes)
    return replace(pair, nodes=nodes)


def _is_paused(pair: Situation) -> bool:
    if pair.members:
        return pair.maintenance == "somebody"
    return bool(pair.known.pause) or any(each.saved.is_paused for each in pair.nodes)


def _failed_at_boot(node: Node) -> list[str]:
    return [point for point, has_failed in node.unmounted.items() if has_failed]


def _is_fit_with(node: Node, points: Collection[str]) -> bool:
    return not gate.why_not_started(_with_mounts(node, points))


def _with_mounts(node: Node, points: Collection[str]) -> Node:
    return replace(node, faults=tuple(each for each in node.faults if each.subject not in points))
