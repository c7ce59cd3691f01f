"""Which names are those of secrets, also when mistyped, and messages without their values."""

from __future__ import annotations

import difflib
import functools
import re
from collections.abc import Iterable

MASK = "********"
# By what the agents of fence-agents, cluster-glue and resource-agents call it; paths of files with one, too.
_SECRET = re.compile(
    r"pass(wd|word|phrase|code)|secret|credential|credstore"
    r"|(^|[_-])(pass|pw|token|cookies?|community|key|keyfile|kg|psk)($|[_-])"
    r"|(api|access|tls|ssl|ssh|private|auth|rsa)key|(user|db|my|admin)_?p(ass|wd)|pwd$|access_?token",
    re.I,
)
# A secret in a command, a URL, or a list of parameters that somebody has written into one value
_SAID_SECRETS = re.compile(
    r"""((?:pass\w{0,64}|pwd|secret|token|key)[=:]\s*|\s-(?:p|-password)[ =]?|\s-u\s*[^\s:]+:)[^\s'"]+"""
    r"""|(?<=://)[^/\s]+(?=@)""",
    re.I,
)
_QUOTED = re.compile(r"""'[^']*'|"[^"]*\"""")


def nearest(said: object, known: Iterable[str], cutoff: float = 0.6) -> str | None:
    """The known word that was likely meant, or ``None``."""
    return next(iter(difflib.get_close_matches(str(said), known, 1, cutoff)), None)


def without_secrets(path: object, said: str) -> str:
    """
    What is said of a value, without what may be secret in it.

    path
        The path of the value. Where a key on the way has the name of a secret, the value may be that, one
        level off.
    said
        Text with values in quotes, as ``repr`` writes them.
    """
    if has_secrets(path):
        return _QUOTED.sub(MASK, said)
    return _QUOTED.sub(lambda value: _SAID_SECRETS.sub(rf"\1{MASK}", value[0]), said)


def has_secrets(path: object) -> bool:
    """
    Whether what stands at a pillar path may be a secret. Corosync's ``token`` is a time.

    path
        The path.
    """
    words = re.findall(r"[\w-]+", str(path))
    if "corosync" in words:
        words = [word for word in words if word != "token"]
    return any(map(is_secret, words))


def is_secret(option: str) -> bool:
    """
    Whether a value is masked.

    option
        The name that it goes by.
    """
    return _SECRET.search(option) is not None or is_nearly_secret(option)


def is_nearly_secret(option: object) -> bool:
    """
    Whether somebody has meant a password, and mistyped its name.

    option
        The name that a value goes by.
    """
    return _is_nearly_secret(str(option).lower())


@functools.lru_cache(maxsize=1024)  # each of many sites has the same keys
def _is_nearly_secret(option: str) -> bool:
    return not _SECRET.search(option) and nearest(option, ("password", "passwd"), 0.8) is not None
