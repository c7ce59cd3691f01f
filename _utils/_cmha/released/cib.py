"""Of ``cib`` in ca57d25."""

from __future__ import annotations

from _cmha.cib import configuration
from _cmha.cib.configuration import move_constraints as leftovers
from _cmha.cib.declaration import check, check_absent, check_purge, check_whole, sections
from _cmha.cib.document import nodes
from _cmha.pacemaker.patch import onto as patch_onto
from _cmha.pacemaker.values import at

__all__ = [
    "agent", "at", "check", "check_absent", "check_purge", "check_whole", "leftovers", "nodes",
    "patch_onto", "sections",
]  # fmt: skip


def agent(xml: str, name: str | None = None, *, primitive: str | None = None) -> str | None:
    """The agent of a primitive. ``primitive`` is the old name of ``name``."""
    found: str | None = configuration.agent(xml, name or primitive)
    return found
