"""Of ``cmha_pillar`` in ca57d25."""

from __future__ import annotations

from _cmha.pillar.schema import IGNORABLE_CHECKS as PREFLIGHT_CHECKS
from _cmha.pillar.validators import authkey, below
from _cmha.util.errors import nearest

__all__ = ["PREFLIGHT_CHECKS", "authkey", "below", "nearest"]
