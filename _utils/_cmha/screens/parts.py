"""What several screens have in common. Pure."""

from _cmha.checks import service_state
from _cmha.checks.service_state import Phase
from _cmha.reports import incidents
from _cmha.reports.readable_times import ReadableTimes
from _cmha.util import ages
from _cmha.util.findings import WARNING, Finding


def with_times(found, *reports):
    times = ReadableTimes(*reports)
    return [(times.write(line), health) for line, health in found]


def list_warnings(data):
    """The findings of a report whose ``warnings`` are lines. An action tells its warnings among its steps."""
    lines = data.get("warnings")
    if not isinstance(lines, list):
        return []
    # JSON doesn't have what stands between text and advice
    by_line = {
        finding.line: finding
        for each in data.get("findings", ())
        for finding in (Finding(**each), Finding(**each, separator=". "))
    }
    return [by_line.get(line) or without_code(line) for line in lines]


def without_code(line):
    """A warning of which a screen has only the line."""
    return Finding("state-warning", WARNING, line)


def notes(done, indent=""):
    return [(f"{indent}{note}", "poor") for note in done.get("notes", ())]


def managed_hosts(done, indent=""):
    """An error has told its hosts already."""
    return [
        (
            f"{indent}{each['line']}",
            "poor" if each["missing"] else "good" if each["expected"] else None,
        )
        for each in done.get("managed_hosts", ())
        if each["line"] not in (done.get("error") or "")
    ]


def list_pairs(data):
    """The pairs of a report: site, pair and what is said of it."""
    return [
        (site, pair, each)
        for site, pairs in data.get("sites", {}).items()
        for pair, each in pairs.items()
    ]


def next_steps(data):
    is_one_site = len(data.get("sites", ())) == 1
    return [
        (f"next: {line}" if is_one_site else f"next for {site}: {line}", None)
        for site, line in data.get("next", {}).items()
    ]


def incident(report):
    return [incidents.describe(report)] if "incident" in report else []


def locate(service):
    resource, state = service["resource"], service_state.read(service)
    if state.lost:
        return (
            f"{resource} ran on {' and '.join(state.lost)}, which is lost: the service is down",
            "bad",
        )
    line = service_state.describe(resource, state)
    if state.phase is not Phase.SERVES:
        return line, "bad"
    return f"{line} {ages.for_how_long(state.since)}" if state.since else line, "good"


def verdict_of_drill(done):
    if "drill" not in done:
        return []
    result, nodes = done["drill"]["result"], done["drill"]["nodes"]
    resource = done.get("resource") or done["service"]["resource"]
    if result == "refused":
        return [(f"drill not started: {resource} was not moved", "bad")]
    if nodes is None:
        return [(f"drill {result}: salt-run cmha.status shows where {resource} runs now", "bad")]
    where = " and ".join(nodes) or "no host"
    if result == "failed":
        return [(f"drill failed: {resource} now runs on {where}", "bad")]
    return [(f"drill passed: {resource} now runs on {where}", "good")]


def dry_run(data):
    passed = "checked both hosts and Pacemaker's forecast; nothing was touched. The steps would be:"
    return [(passed, "good"), *((f"  {step}", None) for step in data["steps"])]
