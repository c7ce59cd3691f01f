"""Of ``cib_fields`` in ca57d25."""

from __future__ import annotations

from _cmha.cib.fields import stated as whole

__all__ = ["whole"]
