"""What holds for several pairs is said once, with their names."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from _cmha.util.findings import Finding


def merge(findings: Iterable[Finding]) -> list[str]:
    """The lines of findings in their order; those that differ only in site and pair become one."""
    places: dict[tuple[str, bool], dict[str, list[str]]] = {}
    for each in {each.line: each for each in findings}.values():
        if each.site and each.pair:
            text = replace(each, site=None, pair=None).line
            places.setdefault((text, True), {}).setdefault(each.site, []).append(each.pair)
        else:
            places[each.line, False] = {}
    return [f"{_name(pairs)}: {text}" if pairs else text for (text, _), pairs in places.items()]


def _name(pairs_by_site: dict[str, list[str]]) -> str:
    sites_by_pairs: dict[tuple[str, ...], list[str]] = {}
    for site, pairs in pairs_by_site.items():
        sites_by_pairs.setdefault(tuple(pairs), []).append(site)
    return "; ".join(
        f"{_list('site', sites)}, {_list('pair', pairs)}" for pairs, sites in sites_by_pairs.items()
    )


def _list(noun: str, names: Sequence[str]) -> str:
    *others, last = names
    return f"{noun}s {', '.join(others)} and {last}" if others else f"{noun} {last}"
