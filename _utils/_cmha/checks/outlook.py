"""
What happens to a pair's service next: when its node dies, is fenced, or is cut off from the other one.

Pure functions. The facts are ``cmha_host.health``'s, a report is ``cmha_status.judge``'s.
"""

from dataclasses import replace

from _cmha.checks import host_findings, pause, start_times
from _cmha.util.findings import WARNING, Finding, join, summarize

MAINTENANCE = {
    "cmha": Finding(
        "cmha-maintenance",
        WARNING,
        "cmha's maintenance mode is on: nothing fails over",
        "run the orchestration, which ends maintenance mode",
    ),
    "somebody": Finding(
        "maintenance-mode",
        WARNING,
        "maintenance mode is on, and was set outside cmha: nothing fails over",
        "ask who set it. When that work is done: ",
    ),
}

# The subject where only Pacemaker's memory of a failure keeps the service from starting
FAILURES = "failures"

# The daemon that starts the others, and looks after them. While it hangs, they go on.
_ONLY_WATCHES = "pacemakerd"


def outlook(report):
    """
    What happens when the active node dies, a line for each node that runs the service.

    report
        What ``cmha_status.judge`` returned.
    """
    return [_foreseen(report, node) for node in _alive(report)]


def harmless(report, remarks=None):
    """What isn't ``doomed``, and what a cut network does. ``remarks`` end the lines, by who takes over."""
    return foresee_takeovers(report, remarks) + _of_a_cut(report)


def foresee_takeovers(report, remarks=None):
    """The lines of ``outlook`` that aren't ``doomed``."""
    return [
        _foreseen(report, node) + (remarks or {}).get(each["takes_over"], "")
        for node, each in _alive(report).items()
        if not _is_doomed(each)
    ]


def warn_of_cut(report):
    """That both hosts would run the service when the network between them is cut: a list of findings."""
    return [Finding("no-fencing", WARNING, line) for line in _of_a_cut(report)]


def _of_a_cut(report):
    lines = []
    if report["twice"]:
        lines.append(
            f"if the network between {' and '.join(report['twice'])} is cut, "
            f"{report['service']['resource']} runs on both: neither is fenced first, and no quorum device "
            "breaks the tie"
        )
    elif report["device"] and report["fencing"]["on"] is False:
        lines += [
            f"if the network between {node} and {each['takes_over']} is cut, the host that loses the quorum "
            f"device's vote stops {report['service']['resource']}; fencing is off, so both hosts run it "
            "until that stop has finished"
            for node, each in _alive(report).items()
            if each["takes_over"]
        ]
    return lines


def doomed(report):
    """
    Of ``outlook``, what says that nobody takes the service over, or not all that belongs to it.

    report
        What ``cmha_status.judge`` returned.
    """
    return [_foreseen(report, node) for node, each in _alive(report).items() if _is_doomed(each)]


def doom_findings(report):
    """The finding of each line of ``doomed``. It has the code of its first cause."""
    return [
        _doom(_lead(report, node), each["why"])
        for node, each in _alive(report).items()
        if _is_doomed(each)
    ]


def _doom(lead, causes):
    if not causes:
        return Finding("failover-blocked", WARNING, lead)
    return as_standby(summarize(lead, causes))


def as_standby(finding):
    """A finding about the host that would take over. That it can't start the service is the worse there."""
    if finding.code != "service-cannot-start":
        return finding
    return replace(finding, code="standby-cannot-start")


def causes_of_doom(report):
    """The findings that ``doom_findings`` tell as their causes."""
    return [cause for each in _alive(report).values() for cause in each["why"]]


def _is_doomed(foreseen):
    return foreseen["takes_over"] is None or bool(foreseen["why"])


def _alive(report):
    """What is foreseen of nodes that can still die."""
    lost = report["service"]["lost"]
    return {node: each for node, each in report["survival"].items() if node not in lost}


def _foreseen(report, node):
    return _lead(report, node) + join(report["survival"][node]["why"])


def _lead(report, node):
    """What stands before the causes."""
    resource, each = report["service"]["resource"], report["survival"][node]
    if each.get("unfit"):
        return f"if {node} dies, {resource} would not work on {each['unfit']}: "
    if each["takes_over"] is None:
        return f"if {node} dies, {resource} can't fail over: "
    starts = f"if {node} dies, {resource} starts on {each['takes_over']}"
    if each["why"]:
        return f"{starts}, but "
    takes = start_times.expected(report, each["takes_over"])
    return f"{starts} (a start takes {takes})" if takes else starts


def lost(report):
    """
    The nodes where Pacemaker has the service started, and may be wrong: it waits until they are fenced.

    report
        What is known so far of what ``cmha_status.judge`` returns.
    """
    service, fencing = report["service"], report["fencing"]
    gone = [node for node in fencing["unclean"] if node not in fencing["to_be_ended"]]
    return [node for node in service["nodes"] if node in gone and node not in service["seen"]]


def after_fencing(report, node):
    """
    What happens to the service when its node, which is lost, is fenced: it may need more than that.

    report
        See ``lost``.
    node
        The node's name.

    Returns a part of a line.
    """
    others = causes_beside_fencing(report, node)
    if others:
        return f"Pacemaker can't start the service on any node, even after {node} is fenced: {join(others)}"
    how = "confirmed to be off" if report["fencing"].get("is_manual") else "fenced"
    return f"Pacemaker starts the service on the peer once {node} is {how}"


def causes_beside_fencing(report, node):
    """Why nobody takes over from a lost node even when it is fenced: a list of findings."""
    foreseen = report["survival"].get(node)
    if not foreseen or foreseen["takes_over"]:
        return []
    return [cause for cause in foreseen["why"] if cause.code != "cannot-fence"]


def cannot_start(fact):
    """Why a host couldn't start the service: a list of findings, which don't name it yet."""
    return [
        replace(
            each,
            code="service-cannot-start",
            subject=FAILURES if each.code == "resource-failed" else None,
        )
        for each in host_findings.from_json(fact["unable"])
    ]


def daemon_faults(fact):
    """The daemons of a host that don't answer: a list of findings, which don't name it yet."""
    return host_findings.from_json([*fact["hangs"], *fact["recovers"]])


def survival_of(pair, view, facts):
    """
    What the scheduler foresees, and what it can't know: whether the host that takes over could do it.

    pair, facts
        See ``cmha_status.judge``.
    view
        What the host said whose view of the cluster counts, or ``None``.

    Returns a mapping, the field ``survival`` of a report.
    """
    host_of = {node["name"]: node["id"] for node in pair["nodes"]}
    maintenance = maintenance_of(view)
    survival = {}
    for node in view["survival"] if view else ():
        foreseen = _with_findings(pair, node, _who_is_left(pair, node, facts) or view)
        host = host_of.get(foreseen["takes_over"])
        there = facts.get(host)
        if there and there["unsure"]:  # it would act, and can't foresee what it does
            continue
        # what it can't start, and what in it doesn't answer. A daemon that pacemakerd replaces may take the
        # controller along, which then never learns that the other node has died.
        faults = cannot_start(there) + daemon_faults(there) if there else []
        why = [fault.on(host) for fault in faults if fault.subject != _ONLY_WATCHES]
        if maintenance != "off":
            why = [maintenance_finding(pair, view)]
        if host and not there:
            unasked = Finding("standby-not-asked", WARNING, f"{host} can't be checked", host=host)
            foreseen = {**foreseen, "why": [*foreseen["why"], unasked]}
        survival[node] = {"takes_over": None, "why": why} if why else foreseen
    return survival


def _who_is_left(pair, node, facts):
    """It is the other host that would act, with the votes that it counts itself."""
    left = [
        facts[each["id"]] for each in pair["nodes"] if each["name"] != node and each["id"] in facts
    ]
    return next((each for each in left if node in each["survival"]), None)


def _with_findings(pair, node, fact):
    """What a host foresees when a node dies. The causes are about the other one."""
    foreseen = fact["survival"][node]
    standby = next(each["id"] for each in pair["nodes"] if each["name"] != node)
    causes = host_findings.from_json(foreseen["why"])
    return {**foreseen, "why": [replace(cause, host=standby) for cause in causes]}


def twice(view, survival):
    """
    The nodes that would both run the service when the network between them is cut.

    view, survival
        See ``survival_of``, and what it returned.
    """
    foreseen = any(each["takes_over"] for each in survival.values())
    return view["twice"] if view and foreseen else []


def maintenance_finding(pair, view):
    """The finding of a cluster in maintenance mode. ``pair``, ``view``: see ``survival_of``."""
    paused = pause.of_view(view)
    if paused:
        return pause.to_finding(pair, paused)
    if maintenance_of(view) == "cmha":
        return MAINTENANCE["cmha"]
    return MAINTENANCE["somebody"].followed_by(pause.name_resume(pair))


def maintenance_of(view):
    """
    Whose maintenance mode is on: ``off``, ``cmha`` or ``somebody``.

    view
        See ``survival_of``.
    """
    maintenance = view and view["maintenance"]
    if not maintenance or not maintenance["on"]:
        return "off"
    return "cmha" if maintenance["ours"] else "somebody"
