"""A command's report as lines: its errors and warnings, and then its own screen. Pure."""

from _cmha.screens import (
    command_help,
    drills,
    failover,
    fence,
    history,
    parts,
    patch,
    plan,
    plan_verbose,
    planned_work,
    preflight,
    recover,
    rejoin,
    sites,
    status,
    stepwise,
)
from _cmha.util import repeated_lines

# Reports that quote files, logs, examples or people, whose times stay as they are
_QUOTING = ("plan", "rejoin", "help", "history")


def to_lines(data):
    """A report as a list of pairs of a line and its health: ``bad``, ``poor``, ``good`` or ``None``."""
    if not isinstance(data, dict) or data.get("report") not in _REPORTS:
        return [(str(data), "bad")]
    if plan.is_due(data):
        return plan.to_lines(data)
    first = [(line, "bad") for line in [*data.get("errors", []), data.get("error")] if line]
    if data["report"] == "preflight":
        first = [(f"error: {line}", health) for line, health in first]
    warnings = repeated_lines.merge(parts.list_warnings(data))
    first += [(f"warning: {line}", "poor") for line in warnings]
    body = _REPORTS[data["report"]](data) + parts.managed_hosts(data) + parts.verdict_of_drill(data)
    found = parts.with_times(first, data)
    found += body if data["report"] in _QUOTING else parts.with_times(body, data)
    if data.get("test") is True and not data.get("error") and not data.get("errors"):
        found.append(("this was a dry run; to act, leave out test=True", None))
    return found


def _only_errors(data):
    return []


def _published(data):
    return [(f"wrote {data['path']}", None)] if "path" in data else []


def _forget(data):
    return [(f"{data['site']} is forgotten", None)] if data.get("site") else []


_REPORTS = {
    "preflight": preflight.to_lines,
    "status": status.to_lines,
    "history": history.to_lines,
    "plan": plan_verbose.to_lines,
    "failover": failover.to_lines,
    "drills": drills.to_lines,
    "patch": patch.to_lines,
    "recover": recover.to_lines,
    "rejoin": rejoin.to_lines,
    "fence": fence.to_lines,
    **dict.fromkeys(("pause", "resume", "restart"), planned_work.to_lines),
    "leave": stepwise.to_lines,
    "clean": stepwise.to_lines,
    "forget": _forget,
    "metrics": _published,
    "report": _published,
    "adopt": _only_errors,
    "export": _only_errors,
    "sites": sites.to_lines,
    "help": command_help.to_lines,
    "keygen": _only_errors,
}
