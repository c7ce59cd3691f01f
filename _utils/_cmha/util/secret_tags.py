"""How two hosts compare a secret, though their answers stay in the master's job cache."""

from __future__ import annotations

import hmac
import re

from _cmha.util import masking

# The first form, "keyless", covered secrets too
_KEYLESS = "keyless2"
_SECRET_WORD = re.compile(r"pass|pwd|secret|token|credential", re.IGNORECASE)
_LONGEST_OPTION = 500


def make_options_tag(name: str, value: str, key: bytes | None) -> str:
    """
    Of a variable's words, in any order. Without a key, the options that look secret are left out, and the
    tag is a single byte, in case another one is secret too: one in 256 differences then goes unseen.
    """
    if key:
        return make_tag(" ".join(sorted(value.split())), key)
    options = [] if _looks_secret(name) else re.split(r"\s(?=-)", value)
    words = (word for each in options if not _looks_secret(each) for word in each.split())
    return f"{_KEYLESS}:{_digest(b'', ' '.join(sorted(words)))[:2]}"


def _looks_secret(option: str) -> bool:
    return bool(_SECRET_WORD.search(option) or masking.holds_secret(option[:_LONGEST_OPTION]))


def make_tag(secret: str, key: bytes) -> str:
    """``key`` is one that both hosts have, and the job cache hasn't."""
    return f"{_digest(key, 'key')[:8]}:{_digest(key, f'secret {secret}')[:16]}"


def differ(tag: str | None, other: str | None) -> bool:
    """Whether two secrets differ for certain. Tags of two keys say nothing."""
    if not tag or not other:
        return False
    return tag != other and tag.partition(":")[0] == other.partition(":")[0]


def _digest(key: bytes, text: str) -> str:
    # HMAC replaces a long key by its plain digest, which must not be one that is told elsewhere
    return hmac.new(b"cmha tag " + key, text.encode(errors="replace"), "sha256").hexdigest()
