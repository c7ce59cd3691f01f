"""
Prints what the runner cmha returns for people: the bad news first, short, aligned.

Every other format (``--out=json``) gets the data as they are.
"""

import os
import sys

import salt.utils.color

# Salt's loader of outputters doesn't put the utilities on Python's path
_UTILS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "utils")
if "_cmha" not in sys.modules and _UTILS not in sys.path:
    sys.path.append(_UTILS)

import _cmha

_cmha.refresh()

from _cmha.actions import orchestration_output
from _cmha.checks import service_state
from _cmha.checks.service_state import Phase
from _cmha.master import terminal
from _cmha.pacemaker import crm_mon
from _cmha.reports import incidents, plan_screen, time_away
from _cmha.util import ages, enumeration, printable, repeated_lines
from _cmha.util.findings import to_plain

_COLORS = {"bad": "LIGHT_RED", "unknown": "LIGHT_RED", "poor": "YELLOW", "good": "GREEN"}
_ORDER = ("bad", "unknown", "poor", "good")
# Reports that quote files, logs or examples, whose times stay as they are
_QUOTING = ("plan", "rejoin", "help")
# With one of these findings, preflight hasn't judged anything
_UNCHECKED = ("bad-argument", "interrupted")
_PACKAGES = 8  # that patch names without verbose
_LOG_LINES = 10  # that rejoin shows without verbose


def __virtual__():
    return True


def output(data, **_):
    """
    A report as text. Of a command that prints data, all else goes to standard error.

    data
        What a function of the runner ``cmha`` returned.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.status --out=cmha
    """
    if terminal.is_orchestration(__opts__):
        return orchestration_output.render(data, __opts__, _printed)
    if not isinstance(data, dict) or data.get("report") not in terminal.DATA_COMMANDS:
        return "\n".join(_printed(line) for line in lines(data))
    for line, _ in lines(data):
        print(printable.without_jinja(_visible(line)), file=sys.stderr)
    text = data.get("yaml") or data.get("text", "")
    return printable.without_jinja("\n".join(map(_visible, text.splitlines())))


def lines(data):
    """A report as a list of pairs of a line and its health: ``bad``, ``poor``, ``good`` or ``None``."""
    if not isinstance(data, dict) or data.get("report") not in _REPORTS:
        return [(str(data), "bad")]
    if plan_screen.is_due(data):
        return plan_screen.to_lines(data)
    first = [(line, "bad") for line in [*data.get("errors", []), data.get("error")] if line]
    if data["report"] == "preflight":
        first = [(f"error: {line}", health) for line, health in first]
    warnings = repeated_lines.merge(data.get("warnings", []))
    first += [(f"warning: {line}", "poor") for line in warnings]
    first = _with_times([(ages.shorten_since(line), health) for line, health in first])
    body = _REPORTS[data["report"]](data) + _managed_hosts(data) + _verdict_of_drill(data)
    found = first + (body if data["report"] in _QUOTING else _with_times(body))
    if data.get("test") is True and not data.get("error") and not data.get("errors"):
        found.append(("this was a dry run; to act, leave out test=True", None))
    return found


def _with_times(found):
    return [(ages.for_people(line), health) for line, health in found]


def _notes(done, indent=""):
    return [(f"{indent}{note}", "poor") for note in done.get("notes", ())]


def _managed_hosts(done, indent=""):
    """An error has told its hosts already."""
    return [
        (
            f"{indent}{each['line']}",
            "poor" if each["missing"] else "good" if each["expected"] else None,
        )
        for each in done.get("managed_hosts", ())
        if each["line"] not in (done.get("error") or "")
    ]


def _printed(line):
    text, health = _visible(line[0]), line[1]
    if health is None:
        return text
    colors = salt.utils.color.get_colors(__opts__.get("color"), __opts__.get("color_theme"))
    return f"{colors[_COLORS[health]]}{text}{colors['ENDC']}"


def _visible(text):
    """A line in which nothing is left that a terminal could take for a command, or for another line."""
    return text if text.isprintable() else "".join(map(_visible_character, text))


def _visible_character(character):
    if character == "\t":
        return " "
    return character if character.isprintable() else ascii(character)[1:-1]


def _pairs(data):
    """The pairs of a report: site, pair and what is said of it."""
    return [
        (site, pair, each)
        for site, pairs in data.get("sites", {}).items()
        for pair, each in pairs.items()
    ]


def _since(moment):
    return ages.shorten_since(f"since {moment}")


def _columns(rows):
    widths = [max(map(len, column)) for column in zip(*rows)]
    return [
        "  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip() for row in rows
    ]


# --- one function a report -----------------------------------------------------------------------


def _preflight(data):
    if any(each["code"] in _UNCHECKED for each in data.get("findings", ())):
        return []
    errors = enumeration.count(len(data["errors"]), "error")
    warnings = enumeration.count(len(repeated_lines.merge(data.get("warnings", []))), "warning")
    if data["errors"]:
        return [(f"not ready for the orchestration: {errors}, {warnings}", "bad")]
    passed = [
        (f"{site}: {' and '.join(pairs)} passed preflight", "good")
        for site, pairs in data["sites"].items()
        if pairs
    ]
    return [*passed, (f"ready for the orchestration: {errors}, {warnings}", "good")]


def _status(data):
    pairs = sorted(_pairs(data), key=lambda each: _ORDER.index(each[2]["health"]))
    found = []
    for (site, _, report), row in zip(pairs, _status_rows(pairs)):
        found.append((row, report["health"]))
        found += [(f"      {line}", None) for line in _incident(report)]
        roles = report["service"].get("roles", {}).items()
        found += [
            (f"      roles on {node}: {', '.join(each)}", None) for node, each in roles if each
        ]
        shown = report if data.get("verbose") else report.get("brief", report)
        then = data.get("next", {}).get(site)  # it is printed once
        problems = (
            line.removesuffix(f"; {then}").removesuffix(f". {then}") for line in shown["problems"]
        )
        told = [*map(ages.shorten_since, problems), *shown["outlook"]]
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
    return found + _next(data)


def _next(data):
    is_one_site = len(data.get("sites", ())) == 1
    return [
        (f"next: {line}" if is_one_site else f"next for {site}: {line}", None)
        for site, line in data.get("next", {}).items()
    ]


def _incident(report):
    return [incidents.describe(report)] if "incident" in report else []


def _recover(data):
    """What happened comes first, and the verdict last. With no past to tell, the verdict is the heading."""
    found = []
    for site, pair, done in _pairs(data):
        past = [*_incident(done), *done["causes"]]
        story = _story_of_recovery(done, data.get("confirmed"))
        verdict = (f"{site} {pair} is {done['health']}: {_how_it_serves(done)}", done["health"])
        if past or done["results"]:
            found.append((" ".join([f"{site} {pair}:", *past[:1]]), None))
            found += [*((f"  {line}", None) for line in past[1:]), *story, verdict]
        else:
            found += [verdict, *story]
        found += _managed_hosts(done, "  ")
    return found + _next(data)


def _story_of_recovery(done, is_confirmed):
    """What is wrong, and then the steps."""
    label = "before" if is_confirmed else "found"
    story = [
        (f"  {label}: {line}", None) for line in done["happened"] if line not in done["causes"]
    ]
    story += [(f"  {ages.shorten_since(line)}", "poor") for line in done["left"]]
    story += _notes(done, "  ")
    if is_confirmed:
        story += [
            (f"  done: {each['line']}", None)
            if each["ok"]
            else (f"  failed: {each['line']}", "bad")
            for each in done["results"]
        ]
    else:
        story += [(f"  {number}. {step}", None) for number, step in enumerate(done["steps"], 1)]
    return story + ([(f"  error: {done['error']}", "bad")] if done["error"] else [])


def _how_it_serves(done):
    service, state = done["service"], service_state.read(done["service"])
    if state.is_stopped or state.phase is Phase.FIRST_START_FAILED:
        return service_state.describe(service["resource"], state)
    if done["health"] == "unknown" and not done["is_served"]:
        return f"cmha can't tell whether {service['resource']} works"
    active = state.nodes
    where = " and ".join(active)
    runs = f"runs on {where}" if where else "serves clients"
    how = runs if done["is_served"] else "doesn't work"
    if state.phase is Phase.ON_BOTH_HOSTS:
        how = "runs on both hosts"
    elif not done["is_served"] and service["seen"] and _lacks_roles(service):
        how = f"runs on {where}, but none of its roles is running yet"
    is_idle = done["is_done"] and not done["steps"]
    if done["health"] == "good":
        standby = " and ".join(node for node in done["nodes"] if node not in active)
        return (
            f"{service['resource']} {how}, standby {standby}{'; nothing to do' if is_idle else ''}"
        )
    return (
        f"{service['resource']} {how}{'; recover has no step for what is wrong' if is_idle else ''}"
    )


def _lacks_roles(service):
    return "roles" in service and not any(service["roles"].values())


def _ago(moment):
    age = ages.age(moment)
    return f"{age} ago" if age else moment


def _host(host, seen):
    facts = [f"up {_since(seen['booted'])}" if seen["booted"] else ""]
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
        yield f"{node}: last fenced {when}{by} ({last['action']}, {last['status']})"


def _status_rows(pairs):
    """A pair that isn't built has only the first two columns of the others."""
    built = [report for _, _, report in pairs if report.get("is_built", True)]
    rests = iter(_columns([_status_columns(report) for report in built]))
    return _columns(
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
    state = service_state.read(report["service"])
    findings = to_plain(report).get("findings", ())
    half_started = {each["subject"] for each in findings if each["code"] == "node-half-started"}
    nodes = ", ".join(
        f"{name} {'not joined' if name in half_started else how}{' (DC)' if name == report['dc'] else ''}"
        for name, how in report["nodes"].items()
    )
    quorum = {True: "quorum", False: "no quorum", None: "no cluster"}[report["quorum"]]
    since = _since(state.since) if state.since else ""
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
    resource, seen = report["service"]["resource"], report["service"]["seen"]
    how = "is stopped"
    if len(seen) > 1:
        how = f"runs on both {' and '.join(seen)}; stop it on one of them"
    elif seen:
        how = f"runs on {seen[0]}, without failover"
    elif any(each["code"] == "service-state-unknown" for each in to_plain(report)["findings"]):
        how = "is in an unknown state"
    return f"not built yet  {resource} {how}"


def _history(data):
    entries = data.get("entries")
    if not entries:
        more = f" after {data['since']}; since=all goes further back" if data.get("since") else ""
        return [] if data["errors"] else [(f"the history has no entry{more}", None)]
    rows = _columns([_history_row(each) for each in entries])
    return [
        (f"{row}: {each['cause']}", "bad" if each["ok"] is False else None)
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
    return entry["time"], place, kind, where, time_away.in_words(entry) or "", f"by {entry['by']}"


def _plan(data):
    found = []
    for site, pair, plan in _pairs(data):
        body = [*_plan_of_cluster(plan), *_plan_of_restart(plan), *_plan_of_hosts(plan)]
        heading = f"{site} {pair}{'' if body or plan['error'] else ': nothing differs'}"
        found.append((heading, "bad" if plan["error"] else "good"))
        found += body
    return found


def _plan_of_cluster(plan):
    cluster = plan["cluster"]
    if not cluster or not cluster["changes"]:
        return []
    stops, *rest = cluster["summary"]
    return [
        (f"  {stops}", "bad" if cluster.get("disruptive") else None),
        *((f"  {line}", None) for line in rest),
        *((f"  warning: {line}", "poor") for line in cluster["warnings"]),
    ]


def _plan_of_restart(plan):
    restart = plan["restart"]
    if not restart or not restart["changes"]:
        return []
    found = [(f"  {restart['comment']}; the service keeps running", "poor")]
    for host, change in restart["changes"].items():
        for kind in ("corosync", "packages"):
            found += [
                (f"    {host}: {key} {_value(each['old'])} -> {_value(each['new'])}", None)
                for key, each in change.get(kind, {}).items()
            ]
    return found


def _value(value):
    return "(not set)" if value is None else value


def _first_sentence(comment):
    """Salt's file states end their first line with a colon, and name the files below it."""
    first, *rest = str(comment).splitlines() or [""]
    return f"{first} {', '.join(filter(None, rest))}".rstrip() if first.endswith(":") else first


def _plan_of_hosts(plan):
    found = []
    for host, changes in plan["hosts"].items():
        for change in changes:
            comment = _first_sentence(change["comment"])
            found.append((f"  {host}: {change['state']}: {comment}", None))
            diff = change["changes"].get("diff") if isinstance(change["changes"], dict) else None
            found += [(f"      {line}", None) for line in str(diff or "").splitlines()]
    return found


def _failover(data):
    if "moves" not in data:
        return []
    found = [
        (f"cleared {each}, a constraint that an earlier move left behind", None)
        for each in data["cleared"]
    ]
    found += [(line, "poor") for line in data.get("overridden", ())]
    if data.get("steps"):
        return found + _dry_run(data)
    found += [
        (
            f"{data['resource']} moved from {move['from']} to {move['to']}; outage "
            f"{move['away']} s, measured by {move['seen_by'].replace('the page on', 'HTTP on')}"
            f"{_for_clients(move.get('clients'))}",
            "good" if move.get("clients", {}).get("answers", True) else "bad",
        )
        for move in data["moves"]
    ]
    found += [
        (f"during the move, {line}; the failure was temporary, and is cleaned up", "poor")
        for move in data["moves"]
        for line in move["overcome"]
    ]
    found += [(line, None) for line in data["outlook"]]
    if not data["moves"] and not data["error"]:
        found.append((f"{data['resource']} already runs on that node; nothing was moved", "good"))
    return found


def _verdict_of_drill(done):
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


def _dry_run(data):
    passed = "checked both hosts and Pacemaker's forecast; nothing was touched. The steps would be:"
    return [(passed, "good"), *((f"  {step}", None) for step in data["steps"])]


def _for_clients(seen):
    if not seen:
        return ""
    if not seen["answers"]:
        return ", and clients couldn't connect to it there"
    if seen["away"] is None:
        return f"; not measured at {seen['address']}, which didn't answer the master"
    return f"; {seen['away']} s at {seen['address']}"


def _drills(data):
    """The sites where it went wrong first."""
    found, sites = [], data.get("sites", {})
    for site, done in sorted(sites.items(), key=lambda each: (not each[1]["error"], each[0])):
        lines_ = [(done["error"], "bad")] if done["error"] else []
        lines_ += _failover(done) if "moves" in done else _fence(done)
        lines_ += _managed_hosts(done) + _verdict_of_drill(done)
        found += [(f"{site} {data['pair']}: {line}", health) for line, health in lines_]
    left = data.get("not_begun", [])
    return found + ([(f"not started: {', '.join(left)}", "poor")] if left else [])


def _patch(data):
    found = []
    for site, pair, done in sorted(_pairs(data), key=lambda each: not each[2]["error"]):
        away = f"; outage {done['away_seconds']} s" if done["away_seconds"] else ""
        line = done["error"] or done["next"] + away
        found.append((f"{site} {pair}: {line}", "bad" if done["error"] else "good"))
        found += _notes(done, "  ")
        for host, each in done["hosts"].items():
            found += _patch_of_host(host, each, data.get("verbose"))
        if "done" in done:
            found += [(f"  done: {line}", None) for line in done["done"]]
            found += [(f"  {line}", None) for line in done["verified"]]
        else:
            found += [
                (f"  {number:2}. {step}", None) for number, step in enumerate(done["steps"], 1)
            ]
        found += _managed_hosts(done, "  ")
    left = data.get("not_begun")
    return found + ([(f"not started: {', '.join(left)}", "poor")] if left else [])


def _patch_of_host(host, seen, is_verbose):
    def listed(word, names):
        if is_verbose or len(names) <= _PACKAGES:
            return f"{len(names)} {word}: {', '.join(names)}" if names else f"no package {word}"
        return f"{len(names)} {word}: {', '.join(names[:_PACKAGES])}, … (verbose=True lists all)"

    left, is_owed = seen.get("left", {}), seen["reboot_due"] and not seen["rebooted"]
    word, key = ("waiting", "waiting") if seen["packages"] is None else ("changed", "packages")
    yield f"  {host}: {listed(word, seen[key])}{'; a reboot is due' if is_owed else ''}", None
    for why in sorted(set(left.values())):
        yield f"    {listed('left', [name for name in left if left[name] == why])} ({why})", "poor"


def _rejoin(data):
    if "host" not in data:
        return []
    found = _notes(data) + ([(data["next"], None)] if data["next"] else [])
    if data["done"] and not data["error"]:
        found.append((f"{data['host']} is in its cluster", "good"))
    found += [(line, "good") for line in data["done"]] or [_where(data["service"])]
    for each in data["failures"]:
        logs = crm_mon.logs(each["resource"])
        found.append((f"{each['resource']}: {crm_mon.failure(each)}; see {logs} there", "poor"))
    found += [(data["fenced"], "poor")] if data["fenced"] else []
    found += [(data["patch"], "poor")] if data.get("patch") else []
    found = _with_times(found)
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


def _where(service):
    resource, lost, state = service["resource"], service["lost"], service_state.read(service)
    if lost:
        return f"{resource} ran on {' and '.join(lost)}, which is lost: the service is down", "bad"
    line = service_state.describe(resource, state)
    if state.phase is not Phase.SERVES:
        return line, "bad"
    return f"{line} {_since(state.since)}" if state.since else line, "good"


def _fence(data):
    if not data.get("host"):
        return []
    if data.get("steps"):
        return _notes(data) + _dry_run(data)
    found = [(line, "good") for line in data["done"]] or [_where(data["service"])]
    return _notes(data) + found + ([(data["next"], None)] if data["next"] else [])


def _stepwise(data):
    found = [(f"  {step}", None) for step in data.get("steps", [])]
    return found + ([(data["next"], None)] if data.get("next") else [])


def _planned_work(data):
    then = data.get("next") and ages.shorten_since(data["next"])
    if "done" in data:
        found = _story_of_work(data) + ([(then, None)] if then else [])
    else:
        found = _stepwise({**data, "next": then})
    steps = enumerate(data.get("next_steps", ()), 1)
    return found + [(f"  {number}. {step}", None) for number, step in steps]


def _story_of_work(data):
    """Of a pause or a resume that was confirmed: what was done, and where each service is now."""
    found = _notes(data, "  ") + [(f"  done: {line}", None) for line in data["done"]]
    for done in data["pairs"].values() if "pairs" in data else [data]:
        if "state" in done:
            state = service_state.read(done)
            line = service_state.describe(done["resource"], state)
            found.append((line, "good" if state.phase is Phase.SERVES else "poor"))
            if "pairs" in data and data["report"] == "resume" and done["done"]:
                found.append((f"  {done['next']}", None))
    return found


def _only_errors(data):
    return []


def _sites(data):
    rows = [
        (
            f"{site['site']} {pair['pair']}",
            pair["resource"],
            f"cluster {pair['cluster_name']}",
            ", ".join(f"{node['id']} ({node['address']})" for node in pair["nodes"]),
        )
        for site in data["sites"]
        for pair in site["pairs"]
    ]
    return [(row, None) for row in _columns(rows)]


def _help(data):
    if "text" in data:
        more = f"cmha {data['version']}; docs/commands.md has more"
        return [(line, None) for line in [*data["text"].splitlines(), "", more]]
    if "tasks" not in data:
        return []
    commands = [each for task in data["tasks"] for each in task["commands"]]
    rows = iter(_columns([(f"  salt-run {each['usage']}", each["summary"]) for each in commands]))
    found = []
    for task in data["tasks"]:
        found += [f"{task['task']}:", *(next(rows) for _ in task["commands"]), ""]
    more = f"cmha {data['version']}; salt-run cmha.help NAME explains a command"
    return [(line, None) for line in [*found, more]]


def _published(data):
    return [(f"wrote {data['path']}", None)] if "path" in data else []


def _forget(data):
    return [(f"{data['site']} is forgotten", None)] if data.get("site") else []


_REPORTS = {
    "preflight": _preflight,
    "status": _status,
    "history": _history,
    "plan": _plan,
    "failover": _failover,
    "drills": _drills,
    "patch": _patch,
    "recover": _recover,
    "rejoin": _rejoin,
    "fence": _fence,
    **dict.fromkeys(("pause", "resume", "restart"), _planned_work),
    "leave": _stepwise,
    "clean": _stepwise,
    "forget": _forget,
    "metrics": _published,
    "report": _published,
    "adopt": _only_errors,
    "export": _only_errors,
    "sites": _sites,
    "help": _help,
    "keygen": _only_errors,
}
