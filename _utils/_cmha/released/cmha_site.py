"""Of ``cmha_site`` in ca57d25."""

from __future__ import annotations

from typing import Any

from _cmha.corosync import quorum_device
from _cmha.corosync.firewall_rules import rules as firewall_rules
from _cmha.corosync.quorum_device import declared as device
from _cmha.corosync.quorum_device import port as device_port
from _cmha.corosync.quorum_device import wants_certificate
from _cmha.pillar.paths import place_of
from _cmha.util.mappings import overlaid

__all__ = [
    "device", "device_port", "firewall_rules", "overlaid", "place_of", "taken_at_device",
    "wants_certificate",
]  # fmt: skip


def taken_at_device(
    site_model: dict[str, Any], pair: dict[str, Any], site_models: list[Any]
) -> str | None:
    """As ``quorum_device.taken_for_another``, which takes the name of the site."""
    problem: str | None = quorum_device.taken_for_another(site_model["site"], pair, site_models)
    return problem
