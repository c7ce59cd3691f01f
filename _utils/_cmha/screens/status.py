"""What a person reads of ``cmha.status``: a row for each pair, the worst first. Pure."""

from _cmha.checks import service_state, status_fencing
from _cmha.checks.service_state import Phase
from _cmha.screens import layout, parts
from _cmha.util import ages
from _cmha.util.findings import to_plain

_ORDER = ("bad", "unknown", "poor", "good")


def to_lines(data):
    pairs = sorted(parts.list_pairs(data), key=lambda each: _ORDER.index(each[2]["health"]))
    found = []
    for (site, _, report), row in zip(pairs, _status_rows(pairs)):
        found.append((row, report["health"]))
        found += [(f"      {line}", None) for line in parts.incident(report)]
        roles = report["service"].get("roles", {}).items()
        found += [
            (f"      roles on {node}: {', '.join(each)}", None) for node, each in roles if each
        ]
        shown = report if data.get("verbose") else report.get("brief", report)
        then = data.get("next", {}).get(site)  # it is printed once
        told = [*_list_problems(shown, then), *shown["outlook"]]
        found += [(f"      {line}", None) for line in told]
        if report.get("last_drill") and (report["health"] != "bad" or data.get("verbose")):
            drill = "last drill that passed" if report.get("last_failed_drill") else "last drill"
            found.append((f"      {drill}: {_ago(report['last_drill'])}", None))
        if data.get("verbose"):
            found += [(f"      {_host(*each)}", None) for each in report["hosts"].items()]
            found += [(f"      {line}", None) for line in _changed(report.get("served", {}))]
            found += [(f"      {line}", None) for line in _fencing(report["fencing"])]
    if data.get("verbose") and "version" in data:
        found.append((f"cmha {data['version']} on this master", None))
    return found + parts.next_steps(data)


def _list_problems(report, then):
    """The lines of the findings, without the site's advice."""
    if then is None:
        return report["problems"]
    told = zip(to_plain(report)["findings"], report["problems"])
    return [finding["text"] if finding["advice"] == then else line for finding, line in told]


def _ago(moment):
    age = ages.age(moment)
    return f"{age} ago" if age else moment


def _host(host, seen):
    facts = [f"up {ages.for_how_long(seen['booted'])}" if seen["booted"] else ""]
    facts += [f"{name} {seen[name.lower()] or 'unknown'}" for name in ("Corosync", "Pacemaker")]
    return f"{host}: {', '.join(filter(None, facts))}"


def _changed(served):
    for node, each in served.items():
        for kind, names in (each["changed"] or {}).items():
            yield f"changed on {node}, {kind}: {', '.join(names)}"


def _fencing(seen):
    for device, nodes in seen["devices"].items():
        yield f"{device}: monitored from {' and '.join(nodes) or 'no node'}"
    for node, last in seen["last"].items():
        by = f" by {last['by']}" if last["by"] else ""
        when = last["when"] or "at an unknown time"
        if status_fencing.is_confirmed(last):
            yield f"{node}: last confirmed to be off {when}"
        else:
            yield f"{node}: last fenced {when}{by} ({last['action']}, {last['status']})"


def _status_rows(pairs):
    """A pair that isn't built has only the first two columns of the others."""
    built = [report for _, _, report in pairs if report.get("is_built", True)]
    rests = iter(layout.columns([_status_columns(report) for report in built]))
    return layout.columns(
        [
            (
                report["health"],
                f"{site} {pair}",
                next(rests) if report.get("is_built", True) else _not_built(report),
            )
            for site, pair, report in pairs
        ]
    )


def _status_columns(report):
    state = service_state.of_report(report)
    findings = to_plain(report).get("findings", ())
    half_started = {each["subject"] for each in findings if each["code"] == "node-half-started"}
    nodes = ", ".join(
        f"{name} {'not joined' if name in half_started else how}{' (DC)' if name == report['dc'] else ''}"
        for name, how in report["nodes"].items()
    )
    quorum = {True: "quorum", False: "no quorum", None: "no cluster"}[report["quorum"]]
    since = ages.for_how_long(state.since) if state.since else ""
    return _location(report["service"]["resource"], state), since, nodes, quorum


def _location(resource, state):
    where = " and ".join(state.nodes)
    return {
        Phase.SERVES: f"{resource} on {where}",
        Phase.STARTING: f"{resource} starting on {where}",
        Phase.FIRST_START_FAILED: f"{resource} failed to start on {where}",
        Phase.STOPPED_BY_HAND: f"{resource} stopped by hand on {where}",
        Phase.STOPPED_IN_PAUSE: f"{resource} stopped in a pause",
        Phase.DOWN: f"{resource} down on {where}" if where else f"{resource} on no host",
        Phase.ON_BOTH_HOSTS: f"{resource} on {where}",
        Phase.UNKNOWN: f"{resource}: state unknown",
    }[state.phase]


def _not_built(report):
    resource, seen = report["service"]["resource"], service_state.of_report(report).seen
    how = "is stopped"
    if len(seen) > 1:
        how = f"runs on both {' and '.join(seen)}; stop it on one of them"
    elif seen:
        how = f"runs on {seen[0]}, without failover"
    elif any(each["code"] == "service-state-unknown" for each in to_plain(report)["findings"]):
        how = "is in an unknown state"
    return f"not built yet  {resource} {how}"
