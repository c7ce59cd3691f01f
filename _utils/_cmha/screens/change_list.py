"""A pair's changes as lines for people: hosts with the same changes are named together. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from _cmha.screens.layout import Line
from _cmha.util import enumeration, repeated_lines
from _cmha.util.findings import Finding

_IRREGULAR = {"leave": "left", "set": "set", "set up": "set up", "unset": "unset", "write": "wrote"}


class Change(NamedTuple):
    """Changes that differ only in ``what`` share a line: disable corosync and pacemaker at boot."""

    verb: str
    what: str
    ending: str = ""


def of_value(name: str, change: Mapping[str, Any], place: str = "") -> Change:
    """``change`` has ``old`` and ``new``, either of which may be ``None``."""
    old, new = change["old"], change["new"]
    if new is None:
        return Change("unset", name, f"{place} (was {old})")
    if old == new:  # a secret, of which neither value is shown
        return Change("change", name, place)
    return Change("set", f"{name} to {new}{place}" + ("" if old is None else f" (was {old})"))


def to_lines(
    of_hosts: Mapping[str, Sequence[Change]], of_cluster: Sequence[Change], is_done: bool
) -> list[Line]:
    """``of_hosts``: by minion id. What ``is_done`` is told in the past tense."""
    hosts_by_change: dict[Change, list[str]] = {}
    for host, changes in of_hosts.items():
        for change in dict.fromkeys(changes):
            hosts_by_change.setdefault(change, []).append(host)
    groups: dict[tuple[str, ...], list[Change]] = {}
    for change, hosts in hosts_by_change.items():
        groups.setdefault(tuple(hosts), []).append(change)
    shared_first = sorted(groups, key=lambda hosts: (-len(hosts), hosts))
    parts = [(", ".join(hosts), groups[hosts]) for hosts in shared_first]
    lines: list[Line] = []
    for place, changes in [*parts, ("cluster", of_cluster)]:
        sentences = _to_sentences(changes, is_done)
        if len(sentences) == 1:
            lines.append((f"  {place}: {sentences[0]}", None))
        elif sentences:
            lines += [(f"  {place}:", None), *((f"    {each}", None) for each in sentences)]
    return lines


def tell_faults(warnings: Iterable[Finding], errors: Iterable[str]) -> list[Line]:
    """Each with its label. A warning that holds for several pairs stands once."""
    labelled: list[Line] = [(f"warning: {line}", "poor") for line in repeated_lines.merge(warnings)]
    return labelled + [(f"error: {line}", "bad") for line in errors]


def _to_sentences(changes: Sequence[Change], is_done: bool) -> list[str]:
    shared: dict[tuple[str, str, str], list[str]] = {}
    for verb, what, ending in dict.fromkeys(changes):
        # values are easier to compare when each has its own line
        alone = what if verb == "set" else ""
        shared.setdefault((verb, ending, alone), []).append(what)
    return [
        f"{_to_past(verb) if is_done else verb} {enumeration.join(whats)}{ending}"
        for (verb, ending, _), whats in shared.items()
    ]


def _to_past(verb: str) -> str:
    if verb in _IRREGULAR:
        return _IRREGULAR[verb]
    return f"{verb.removesuffix('e')}ed"
