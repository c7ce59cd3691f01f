"""What Pacemaker remembers of a resource's operations. Pure."""

from __future__ import annotations

from _cmha.cib.document import Document


def find_last_start(xml: str, resource: str, node: str) -> int | None:
    """When Pacemaker has last started a resource on a node, in seconds of the epoch by that node's clock.
    ``None`` where it has only found the resource running."""
    status = Document(xml).root.find("status")
    times = [
        operation.get("last-rc-change", "")
        for state in (status if status is not None else ())
        if state.get("uname") == node
        for each in state.iter("lrm_resource")
        if each.get("id") == resource
        for operation in each.findall("lrm_rsc_op")
        if operation.get("operation") == "start"
    ]
    return max((int(time) for time in times if time.isascii() and time.isdigit()), default=None)
