"""
The key ``findings`` of a step's return: its warnings and errors with their codes, for scripts.

``warnings`` and ``comment`` have the same as lines, which is what Salt prints.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from _cmha.util import state_returns
from _cmha.util.findings import ERROR, WARNING, Finding

Return = dict[str, Any]


def add(ret: Return, findings: Iterable[Finding]) -> Return:
    sent = [each.to_json() for each in findings]
    return {**ret, "findings": [*ret.get("findings", ()), *sent]} if sent else ret


def warn(ret: Return, warnings: list[Finding]) -> Return:
    """The return with more warnings, in both forms."""
    if not warnings:
        return ret
    lines = [*ret.get("warnings", ()), *map(str, warnings)]
    return add({**ret, "warnings": lines}, warnings)


def complete(ret: Return, site: str | None, pair: str | None) -> Return:
    """With what the hosts' states warn of, a code for what has none yet, and the step's place."""
    severities = {each["severity"] for each in ret.get("findings", ())}
    if ret["result"] is False and ERROR not in severities:
        ret = add(ret, [Finding("step-failed", ERROR, str(ret["comment"]))])
    if WARNING not in severities:
        ret = add(
            ret, (Finding("state-warning", WARNING, line) for line in ret.get("warnings", ()))
        )
    ret = add(ret, _list_warnings_of_hosts(ret["changes"]))
    placed = [
        {**each, "site": each["site"] or site, "pair": each["pair"] or pair}
        for each in ret.get("findings", ())
    ]
    return {**ret, "findings": placed} if placed else ret


def _list_warnings_of_hosts(changes: Mapping[str, Any]) -> Iterator[Finding]:
    for host, states in changes["ret"].items() if changes.get("out") == "highstate" else ():
        for _, state in state_returns.in_order(states):
            for each in state.get("findings", ()):
                yield Finding(each["code"], WARNING, each["text"], host=host)
            for line in state.get("warnings", ()):
                yield Finding("state-warning", WARNING, str(line), host=host)
