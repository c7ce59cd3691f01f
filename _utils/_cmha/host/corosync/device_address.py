"""The address of a quorum device for which pillar names only a minion.

Only the master can ask that minion, so the orchestration has each node choose among its addresses, and keep
the choice for highstates. A name would make each reconnection depend on DNS.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from pathlib import Path

from _cmha.corosync import nodelist
from _cmha.util import versioned_json

NOTE = Path("/var/lib/cmha-qnetd.json")
_VERSION = 1


def read(minion: str) -> str | None:
    """``None`` before the first orchestration with that minion."""
    noted = versioned_json.load(NOTE, _VERSION)
    return str(noted["address"]) if noted.get("minion") == minion and "address" in noted else None


def choose(minion: str, addresses: Sequence[str], own: str) -> str:
    """The one in use; else one that the minion's name resolves to; else the nearest to the node's ``own``."""
    if (noted := read(minion)) in addresses:
        return str(noted)
    named = sorted(set(addresses).intersection(nodelist.resolve(minion)))
    return max(named or addresses, key=lambda each: _count_common_bits(each, own))


def keep(minion: str, address: str) -> None:
    versioned_json.save(NOTE, _VERSION, {"minion": minion, "address": address})


def _count_common_bits(one: str, other: str) -> int:
    """-1 for two versions of IP."""
    first, second = map(ipaddress.ip_address, (one, other))
    if first.version != second.version:
        return -1
    return first.max_prefixlen - (int(first) ^ int(second)).bit_length()
