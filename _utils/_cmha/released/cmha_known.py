"""Of ``cmha_known`` in 067bcce."""

from _cmha.actions.status import health

__all__ = ["health"]
