"""What a person reads of ``cmha.rejoin``. Pure."""

from _cmha.pacemaker import crm_mon
from _cmha.screens import parts

_LOG_LINES = 10  # that rejoin shows without verbose


def to_lines(data):
    if "host" not in data:
        return []
    found = parts.notes(data) + ([(data["next"], None)] if data["next"] else [])
    if data["done"] and not data["error"]:
        found.append((f"{data['host']} is in its cluster", "good"))
    found += [(line, "good") for line in data["done"]] or [parts.locate(data["service"])]
    for each in data["failures"]:
        logs = crm_mon.logs(each["resource"])
        found.append((f"{each['resource']}: {crm_mon.failure(each)}; see {logs} there", "poor"))
    found += [(data["fenced"], "poor")] if data["fenced"] else []
    found += [(data["patch"], "poor")] if data.get("patch") else []
    found = parts.with_times(found)
    logs = data["causes"]["logs"] if data["causes"] and not data["done"] else {}
    shown = logs if data.get("verbose") else _ends(logs)
    for name in filter(shown.get, shown):
        found.append((f"{data['host']}, {name}:", None))
        found += [(f"    {line}", None) for line in shown[name]]
    return found + ([("verbose=True shows more of these logs", None)] if shown != logs else [])


def _ends(logs):
    """The last lines of some logs, which share ``_LOG_LINES`` evenly."""
    ends = {name: list(log) for name, log in logs.items()}
    while sum(map(len, ends.values())) > _LOG_LINES:
        max(ends.values(), key=len).pop(0)
    return ends
