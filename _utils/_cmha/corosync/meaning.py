"""
What the keys of a corosync.conf mean to Corosync, however people and tools spell them.

Keys are those of ``conf.keys``, as ``totem.token``. Source: ``corosync.conf(5)``, ``votequorum(5)``.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

Keys = Mapping[str, str]

ENCRYPTION = ("totem.secauth", "totem.crypto_cipher", "totem.crypto_hash")

_DEFAULTS = {
    "totem.version": "2",
    "totem.link_mode": "passive",
    "totem.rrp_mode": "none",
    "totem.clear_node_high_bit": "no",
    "totem.threads": "0",
    "totem.vsftype": "none",
    "quorum.two_node": "0",
    "quorum.auto_tie_breaker": "0",
    "quorum.last_man_standing": "0",
    "quorum.allow_downscale": "0",
    "logging.fileline": "off",
    "logging.debug": "off",
    "logging.to_logfile": "no",
    "logging.to_syslog": "yes",
}
_OF_A_LINK = re.compile(r"totem\.interface\.(\d+)\.(\w+)")
# The node list is compared by node; the rest is what Corosync passes over, or Pacemaker's place in 1.x
_NO_SETTING = re.compile(
    r"(nodelist|service|amf|aisexec)\..*|compatibility|.*\.tags|totem\.(nodeid|crypto_compat)"
    r"|totem\.interface\.\d+\.(ringnumber|linknumber|member\..*)"
)


def default(key: str, major: int) -> str | None:
    """What Corosync takes where its file doesn't have a key; ``None`` where cmha needn't know."""
    by_version = {
        "totem.transport": "knet" if major > 2 else "udp",
        "totem.secauth": "off" if major > 2 else "on",
        "logging.timestamp": "on" if major > 2 else "off",
    }
    return by_version.get(key, _DEFAULTS.get(key))


def value(keys: Keys, key: str, major: int) -> str | None:
    """What counts: the file's value, or else the default."""
    return keys.get(key, default(key, major))


def encryption(keys: Keys, major: int) -> tuple[str, str]:
    """The cipher and the hash of the cluster's traffic; ``none`` for one that it doesn't have."""
    is_on = value(keys, "totem.secauth", major) == "on"
    implied = ("aes256", "sha256" if major > 2 else "sha1") if is_on else ("none", "none")
    return keys.get("totem.crypto_cipher", implied[0]), keys.get("totem.crypto_hash", implied[1])


def has_effect(keys: Keys, key: str, major: int) -> bool:
    """Whether a Corosync would run otherwise without this setting of the file."""
    if _NO_SETTING.fullmatch(key):
        return False
    of_link = _OF_A_LINK.fullmatch(key)
    if of_link:
        return _has_effect_on_link(keys, key, int(of_link[1]), of_link[2], major)
    if key == "quorum.expected_votes":
        # with a node list Corosync counts the votes itself
        return keys[key] != ("3" if "quorum.device.model" in keys else "2")
    if key == "logging.logfile":
        return value(keys, "logging.to_logfile", major) == "yes"
    return not (major > 2 and key in ("totem.rrp_mode", "totem.vsftype", "totem.threads"))


def _has_effect_on_link(keys: Keys, key: str, number: int, name: str, major: int) -> bool:
    transport = value(keys, "totem.transport", major)
    if name == "bindnetaddr":  # cmha binds to the node's address
        return False
    if name in ("mcastaddr", "broadcast", "ttl") and transport != "udp":
        return False
    port = 5405 + number if transport == "knet" else 5405
    return keys[key] != {"mcastport": str(port), "ttl": "1"}.get(name)


def is_same(held: Keys, wanted: Keys, key: str, major: int) -> bool:
    """Whether two files that differ in this key mean the same by it."""
    if key in ENCRYPTION:
        return encryption(held, major) == encryption(wanted, major)
    if not any(key in each and has_effect(each, key, major) for each in (held, wanted)):
        return not key.startswith("nodelist.")
    return value(held, key, major) == value(wanted, key, major)


def is_respelt(held: Keys, wanted: Keys, key: str, major: int) -> bool:
    """Whether one of two files has a key, and the other means the same without it."""
    # 1.x holds a link's keys without its number
    return major > 1 and (key in held) != (key in wanted) and is_same(held, wanted, key, major)
