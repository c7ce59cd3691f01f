"""Of ``corosync_totem`` in ca57d25."""

from __future__ import annotations

from typing import Any

from _cmha.corosync import totem as corosync_totem

__all__ = ["KEY_FILE", "is_authenticated"]

KEY_FILE = corosync_totem.key_file(None)


def is_authenticated(
    totem: dict[str, Any], major: int | None = None, *, generation: int | None = None
) -> bool:
    """Whether only who has the key is heard. ``generation`` is the old name of ``major``."""
    return bool(corosync_totem.is_authenticated(totem, major or generation))
