"""Whether Pacemaker has probed a resource anew, by the status section of its CIB. Pure."""

from __future__ import annotations

from xml.etree import ElementTree

_PENDING = "-1"


def list_results(xml: str, resource: str) -> dict[str, set[str]]:
    """By each node whose controller is online, the transition keys of the resource's finished operations."""
    return {
        node.get("uname", ""): {
            operation.get("transition-key", "")
            for each in node.iter("lrm_resource")
            for operation in each.iter("lrm_rsc_op")
            if each.get("id") == resource and operation.get("op-status") != _PENDING
        }
        for node in ElementTree.fromstring(xml).iter("node_state")
        if node.get("crmd", "offline") not in ("offline", "0")  # a time since Pacemaker 2.1.7
    }


def are_renewed(before: dict[str, set[str]], now: dict[str, set[str]]) -> bool:
    """Whether each node has a result, and none from before. Both are what ``list_results`` returns."""
    return bool(now) and all(
        keys and keys.isdisjoint(before.get(node, ())) for node, keys in now.items()
    )
