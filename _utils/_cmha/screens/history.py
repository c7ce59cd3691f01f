"""What a person reads of ``cmha.history``: a row for each entry. Pure."""

from _cmha.reports import time_away
from _cmha.reports.readable_times import tell_cause
from _cmha.screens import layout
from _cmha.util import ages


def to_lines(data):
    entries = data.get("entries")
    if not entries:
        more = (
            f" after {ages.for_people(data['since'])}; since=all goes further back"
            if data.get("since")
            else ""
        )
        return [] if data["errors"] else [(f"the history has no entry{more}", None)]
    rows = layout.columns([_history_row(each) for each in entries])
    return [
        (f"{row}: {tell_cause(each)}", "bad" if each["ok"] is False else None)
        for row, each in zip(rows, entries)
    ]


def _history_row(entry):
    kind, source, target = (entry[key] for key in ("kind", "from", "to"))
    where = entry["node"] or source or target or ""
    if source and target and source != target:
        where = " -> ".join(
            [source, target, source] if entry.get("came_back") else [source, target]
        )
    if entry.get("was_interrupted"):
        kind += " (interrupted)"
    elif entry["ok"] is None:
        kind += " (not ended)"
    elif not entry["ok"] and kind not in ("death", "loss", "outage", "duplicate"):
        kind += " (failed)"
    place = f"{entry['site']} {entry['pair']}"
    return (
        ages.for_people(entry["time"]),
        place,
        kind,
        where,
        time_away.in_words(entry) or "",
        f"by {entry['by']}",
    )
