"""States that have failed on hosts, whole, and laid out as Salt does. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.screens.layout import Line
from _cmha.util import enumeration, state_returns

_LABEL_WIDTH = 12
_INDENT = " " * (_LABEL_WIDTH + 2)


def to_lines(returns: Mapping[str, Any]) -> list[Line]:
    """``returns``: by host, what a run of states has returned. The same failure on two hosts stands once."""
    hosts_by_block: dict[tuple[str, ...], list[str]] = {}
    for host, states in returns.items():
        for block in _list_blocks(states):
            hosts_by_block.setdefault(block, []).append(host)
    lines: list[Line] = []
    for block, hosts in hosts_by_block.items():
        lines += [(f"  on {enumeration.join(hosts)}:", "bad"), *((each, None) for each in block)]
    return lines


def shorten(comment: str, returns: Mapping[str, Any]) -> str:
    """A step's comment, in which each failure that ``to_lines`` shows is cut to its first line."""
    told = set()
    for host, states in returns.items():
        for state in _select_failed(states).values():
            whole = str(state.get("comment"))
            first, *rest = whole.strip().splitlines() or [""]
            short = f"{first} (see above)" if rest else first
            quoted = f"{host}: {state_returns.quote(state)}"
            if quoted in comment:
                comment = comment.replace(
                    quoted, f"{host}: {'the same' if whole in told else short}"
                )
                told.add(whole)
    return comment


def _list_blocks(states: Any) -> Iterator[tuple[str, ...]]:
    if isinstance(states, list):  # Salt couldn't render the states
        yield tuple(f"    {line}" for each in states for line in str(each).splitlines())
    failed = _select_failed(states)
    skipped = sum(map(state_returns.is_skipped, failed.values()))
    blocks = [
        list(_lay_out(key, each))
        for key, each in failed.items()
        if not state_returns.is_skipped(each)
    ]
    if blocks and skipped:
        blocks[-1].append(
            f"    Salt has skipped {enumeration.count(skipped, 'state')} after this failure"
        )
    yield from map(tuple, blocks)


def _select_failed(states: Any) -> dict[str, Mapping[str, Any]]:
    return {
        key: each for key, each in state_returns.in_order(states) if each.get("result") is False
    }


def _lay_out(key: str, state: Mapping[str, Any]) -> Iterator[str]:
    parts = key.split("_|-")
    fields = {
        "ID": state.get("__id__", key),
        "Function": f"{parts[0]}.{parts[-1]}",
        "Name": state.get("name"),
        "Result": "False",
        "Comment": state.get("comment"),
        "Warnings": state.get("warnings"),
        "Changes": state.get("changes"),
    }
    for label, value in fields.items():
        if value and (label, value) != ("Name", fields["ID"]):
            first, *rest = list(_unfold(value)) or [""]
            yield f"{label:>{_LABEL_WIDTH}}: {first}"
            yield from (f"{_INDENT}{line}".rstrip() for line in rest)


def _unfold(value: Any) -> Iterator[str]:
    if isinstance(value, list):
        for each in value:
            yield from _unfold(each)
    elif isinstance(value, Mapping):
        for key, each in value.items():
            lines = list(_unfold(each))
            if len(lines) == 1 and not isinstance(each, Mapping):
                yield f"{key}: {lines[0]}"
            else:
                yield from (f"{key}:", *(f"  {line}" for line in lines))
    else:
        yield from str(value).splitlines()
