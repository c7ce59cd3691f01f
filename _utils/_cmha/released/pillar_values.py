"""What ``pillar_values`` has released, and ``pillar.validators`` no longer needs."""

from __future__ import annotations

from _cmha.util.errors import nearest

__all__ = ["nearest"]
