"""The history on the page: a time line by day, the newest first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby
from xml.etree.ElementTree import Element

from _cmha.reports import time_away
from _cmha.reports.markup import element
from _cmha.reports.pair_state import Report
from _cmha.reports.readable_times import tell_cause

MOST_ENTRIES = 100

# Kinds that are failures by their name
_FAULTS = ("loss", "outage", "duplicate", "death")
# Kinds that stand out
_INCIDENTS = ("failover", "fencing", *_FAULTS)


def render(entries: Sequence[Report], warnings: Sequence[str]) -> Iterator[Element]:
    """The elements of the time line, of history's entries (the oldest first) and its warnings."""
    yield from (element("p", element("b", "Warning: "), line) for line in warnings)
    if not entries:
        yield element("p.soft", "Nothing is recorded.")
    newest = reversed(entries[-MOST_ENTRIES:])
    for day, of_day in groupby(newest, lambda entry: entry["time"][:10]):
        yield element("h3.day", day)
        yield element("ol.timeline", *map(_item, of_day))
    if len(entries) > MOST_ENTRIES:
        shown = f"These are the newest {MOST_ENTRIES} of {len(entries)} entries; see "
        yield element("p.soft", shown, element("code", "salt-run cmha.history since=365d"))


def _item(entry: Report) -> Element:
    outcome = {False: " (failed)", None: " (not ended)"}.get(entry["ok"])
    if entry.get("was_interrupted"):
        outcome = " (interrupted)"
    ending = element("b", outcome) if outcome and entry["kind"] not in _FAULTS else None
    is_marked = entry["kind"] in _INCIDENTS or entry["ok"] is False
    place = " ".join(filter(None, [entry["site"], entry["pair"]]))
    who = entry["by"] and f"by {entry['by']}"
    details = "; ".join(filter(None, [time_away.in_words(entry), who, tell_cause(entry)]))
    body = element(
        "div.marked" if is_marked else "div",
        element("p", f"{place}: ", element("b", entry["kind"]), _nodes(entry), ending),
        element("p.soft", details) if details else None,
    )
    return element("li", element("time.soft", entry["time"][11:16], datetime=entry["time"]), body)


def _nodes(entry: Report) -> str:
    """The node that the entry is about; or else the way of the service."""
    source, target = entry["from"], entry["to"]
    if source and target and source != target:
        way = f" from {source} to {target}{' and back' if entry.get('came_back') else ''}"
    else:
        way = f" on {source or target}" if source or target else ""
    if entry["node"] and entry["kind"] not in ("failover", "outage"):
        return f" of {entry['node']}{', service' if way else ''}{way}"
    return f", service{way}" if way and entry["kind"] == "orchestration" else way
