"""Writes the holder into the mark of a pause or an orchestration, and takes it out. See ``cib.holder``."""

from __future__ import annotations

import contextlib

from salt.exceptions import CommandExecutionError

from _cmha.cib import guard_tag, holder
from _cmha.host.configuration import crm_change
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import crm_mon

_PROBE_SECONDS = 120


def note() -> None:
    """When maintenance mode has begun, and a move that was under way has ended. Unless Pacemaker has the
    service on exactly one node, the mark stays as it is."""
    xml = crm.query()
    mark, resource = holder.find_mark(xml), guard_tag.find_resource(xml)
    if not mark or not resource:
        return
    nodes = crm.status()["resources"].get(resource, {}).get("nodes", [])
    if len(nodes) == 1 and nodes != [mark.holder]:
        _write(mark, nodes[0])


def take_back() -> None:
    """Before maintenance mode ends. Pacemaker then starts a stopped service on a node of its choice, so it
    has to learn of a start on the holder since its last probe, and no such start may follow."""
    xml = crm.query()
    mark, resource = holder.find_mark(xml), guard_tag.find_resource(xml)
    if not mark or not mark.holder or not resource:
        return
    cluster = crm.status()
    if cluster["resources"].get(resource, {}).get("nodes"):
        return
    _write(mark, None)
    node = cluster["nodes"].get(mark.holder)
    if node and crm_mon.is_in(crm_mon.condition(node)):
        cmha_bounded.run(
            ["crm_resource", "--refresh", "--resource", resource, "--node", mark.holder]
        )
        # a cluster that never settles has to get out of maintenance mode too
        with contextlib.suppress(CommandExecutionError):
            crm_resource.wait(_PROBE_SECONDS)


def take_over() -> None:
    """This node becomes the holder, if the mark names one."""
    mark = holder.find_mark(crm.query())
    if mark and mark.holder not in (None, crm.node()):
        _write(mark, crm.node())


def _write(mark: holder.Mark, node: str | None) -> None:
    crm_change.apply({"properties": {mark.name: holder.put(mark.value, node)}})
