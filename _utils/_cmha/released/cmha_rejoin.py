"""What ``cmha_rejoin`` offered in a release, and ``actions/rejoin.py`` no longer has."""

from _cmha.actions.pair import refusal

__all__ = ["refusal"]
