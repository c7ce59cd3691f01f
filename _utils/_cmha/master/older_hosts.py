"""A host that hasn't synced since 067bcce knows these modules only without ``cmha_`` in front. It is asked by
that name, so that a failover needs no sync."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

_MODULES = ("corosync", "daemons", "fencing", "maintenance", "qdevice", "qnetd")

Returns = Mapping[str, Any]


def completed(function: str, returns: Returns, ask: Callable[[list[str], str], Returns]) -> Returns:
    """The full returns of a job by host, with what those say to the short name that lack the function."""
    short = function.removeprefix("cmha_")
    older = [host for host, each in returns.items() if _lacks(function, each)]
    if not older or short == function or short.partition(".")[0] not in _MODULES:
        return returns
    again = ask(older, short)
    return {
        **returns,
        **{host: again.get(host) for host in older if not _lacks(short, again.get(host))},
    }


def _lacks(function: str, returned: Any) -> bool:
    said = returned.get("ret") if isinstance(returned, dict) else None
    return isinstance(said, str) and said.startswith(f"'{function}' is not available")
