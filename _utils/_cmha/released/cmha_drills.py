"""Of ``cmha_drills`` in 067bcce."""

from _cmha.master.client import line_on

__all__ = ["line_on"]
