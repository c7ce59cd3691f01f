"""Which names are those of secrets, also when mistyped; secrets within a value; messages without either."""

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
# Narrower than these two, since a value that fits is left out of an export: a node may be called key-1
_NAME_WITHIN = (
    r"(?:pass(?:wd|word|phrase|code)\d?|pwd|secret|token|community|authorization|signature"
    r"|(?:store|key|db|user|ssh)pass|(?:api|access|account|auth|private|secret)-?key"
    r"|(?<![a-z])(?:pass|pw|key|psk|sig))"
)
# What stands before a secret within a value
_BEFORE_SECRET = re.compile(
    "|".join(
        (
            rf"""{_NAME_WITHIN}(?:["']? ?= ?|["']:|: )(?=.)""",  # options, a query, JSON, a header
            rf"(?<!\S)--?[\w-]{{0,32}}{_NAME_WITHIN} (?! *-)",
            r"\b(?:mysql|mariadb|sshpass|ipmitool)\w{0,8} (?:.{0,200}? )?-p(?! ?\d{1,5}(?!\S))(?=\S| [^-])",
            r"(?<!\S)(?:-u ?|--user[ =])[^\s:%]{1,64}[:%]",  # curl, smbclient
            r"\buser(?:name)?=[^\s,%]{1,64}%(?![0-9a-f]{2})",  # mount.cifs
            r"://[^\s:/]{0,256}:(?!\d{1,5}/)(?=\S{1,512}@)|\bhttps?://(?=[^\s:/]{1,256}@)",
            r":thin:\w{1,128}/|\bbearer ",
            r"hooks\.slack\.com/services/|/webhookb2/|/api/webhooks/",  # the path is the secret
        )
    ),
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
    return _QUOTED.sub(_without_secrets, said)


def _without_secrets(quoted: re.Match[str]) -> str:
    said = _SAID_SECRETS.sub(rf"\1{MASK}", quoted[0])
    # the host of a URL helps to find the place
    return said if f"{MASK}@" in said else said[0] + mask_within(said[1:-1]) + said[-1]


def holds_secret(value: object) -> bool:
    """Whether a value has a secret within it, as mount options or a URL may; or the mask of one."""
    return isinstance(value, str) and (
        _BEFORE_SECRET.search(value) is not None or _has_masked_login(value)
    )


def mask_within(value: str) -> str:
    """A value up to the first secret within it. Only the program that reads a secret knows where it ends."""
    found = _BEFORE_SECRET.search(value)
    return value[: found.end()] + MASK if found else value


def is_masked(value: object) -> bool:
    """Whether a value is a mask, or has one in the place of a secret within it."""
    return value == MASK or (holds_secret(value) and MASK in str(value))


def _has_masked_login(value: str) -> bool:
    """A URL that ``mask_within`` has cut has no @ any more."""
    return "://" in value and value.endswith(MASK)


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
