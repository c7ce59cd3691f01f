"""
What the CIB's status records of the operation by which a resource runs.

The record has digests of the resource's parameters. Where these differ from the configuration's, Pacemaker
restarts the resource, and the restart writes a new record. Source: "Pacemaker Explained", operation history.
"""

from __future__ import annotations

from xml.etree import ElementTree

# Without the second one, Pacemaker would reload an agent that can
_DIGESTS = ("op-digest", "op-restart-digest")
OUTDATED = "0" * 32


def path(resource: str, node: str) -> str:
    """The record's XPath. Pillar lets no quote into these names."""
    return (
        f"//node_state[@uname='{node}']//lrm_resource[@id='{resource}']"
        f"/lrm_rsc_op[@id='{resource}_last_0']"
    )


def digests(xml: str, resource: str, node: str) -> dict[str, str]:
    """By attribute; empty where there is no record."""
    record = ElementTree.fromstring(xml).find(f".{path(resource, node)}")
    found = {} if record is None else record.attrib
    return {name: found[name] for name in _DIGESTS if name in found}


def time_of_failure(xml: str, resource: str, node: str) -> int | None:
    """Of the resource's last failed operation there, in seconds since 1970 by that node's clock."""
    of_failure = path(resource, node).replace("_last_0']", "_last_failure_0']")
    record = ElementTree.fromstring(xml).find(f".{of_failure}")
    seconds = "" if record is None else record.get("last-rc-change", "")
    return int(seconds) if seconds.isdecimal() else None


def update(resource: str, new_digests: dict[str, str]) -> str:
    """What ``cibadmin --modify`` takes."""
    record = ElementTree.Element("lrm_rsc_op", {"id": f"{resource}_last_0", **new_digests})
    return ElementTree.tostring(record, encoding="unicode")


def outdate(xml: str, resource: str, node: str) -> str:
    """The CIB in which the resource is due for a restart."""
    root = ElementTree.fromstring(xml)
    for record in root.iterfind(f".{path(resource, node)}"):
        record.attrib.update({name: OUTDATED for name in _DIGESTS if name in record.attrib})
    return ElementTree.tostring(root, encoding="unicode")
