"""Of ``cmha_key`` in ca57d25."""

from __future__ import annotations

from _cmha.corosync import authkey

__all__ = ["made"]


def made(
    major: int = 3,
    recipient: str | None = None,
    gnupghome: str | None = None,
    *,
    generation: int | None = None,
) -> str:
    """Make a key. ``generation`` is the old name of ``major``."""
    text: str = authkey.made(major if generation is None else generation, recipient, gnupghome)
    return text
