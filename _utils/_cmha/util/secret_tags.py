"""How two hosts compare a secret, though their answers stay in the master's job cache."""

from __future__ import annotations

import hmac

_KEYLESS = "keyless"


def make_tag(secret: str, key: bytes | None) -> str:
    """
    ``key`` is one that both hosts have, and the job cache hasn't. Without one the tag is a single byte: one
    in 256 of all guesses fits it, so it confirms none, and one in 256 differences goes unseen.
    """
    if not key:
        return f"{_KEYLESS}:{_digest(b'', f'secret {secret}')[:2]}"
    return f"{_digest(key, 'key')[:8]}:{_digest(key, f'secret {secret}')[:16]}"


def differ(tag: str | None, other: str | None) -> bool:
    """Whether two secrets differ for certain. Tags of two keys say nothing."""
    if not tag or not other:
        return False
    return tag != other and tag.partition(":")[0] == other.partition(":")[0]


def _digest(key: bytes, text: str) -> str:
    # HMAC replaces a long key by its plain digest, which must not be one that is told elsewhere
    return hmac.new(b"cmha tag " + key, text.encode(errors="replace"), "sha256").hexdigest()
