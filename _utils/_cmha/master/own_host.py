"""Which host of a pair is the machine that this master runs on, and what that costs."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from _cmha.util import salt_internals, tcp
from _cmha.util.findings import WARNING, Finding

Opts = dict[str, Any]
Pair = Mapping[str, Any]


def find(opts: Opts, pair: Pair) -> str | None:
    """
    The minion id of the host whose address this machine has.

    No host is asked, since the answer matters most when that host's minion is silent. A machine id wouldn't
    do: clones and containers share it.
    """
    for node in pair["nodes"]:
        if tcp.can_listen(node["address"]) and not _has_other_name(opts, node["id"]):
            return str(node["id"])
    return None


def find_for_preflight(opts: Opts, pair: Pair) -> list[Finding]:
    host = find(opts, pair)
    if not host:
        return []
    text = (
        f"salt-master runs on {host}. The pair fails over without the master, but while {host} is down, no "
        f"cmha command works and no alerts are forwarded. Fencing {host} cuts the master's power, and "
        f"cmha.patch requires you to reboot {host} manually"
    )
    advice = "move salt-master to a machine outside the pairs, or at least enable it at boot"
    return [Finding("master-on-pair", WARNING, text, advice, host)]


def _has_other_name(opts: Opts, host: str) -> bool:
    """The address of a pair's private link may also be that of a bridge on this machine."""
    name = (salt_internals.cached_grains(opts, host) or {}).get("nodename")
    return bool(name) and _shorten(str(name)) != _shorten(os.uname().nodename)


def _shorten(name: str) -> str:
    return name.partition(".")[0].lower()
