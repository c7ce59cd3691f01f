"""Of ``cmha_corosync`` in ca57d25."""

from __future__ import annotations

from typing import Any

from _cmha.pillar import corosync_settings

__all__ = ["fitted"]


def fitted(pair: dict[str, Any], generation: int) -> dict[str, Any]:
    """As ``for_version``; the major version is also called ``generation``."""
    return {**corosync_settings.for_version(pair, generation), "generation": generation}
