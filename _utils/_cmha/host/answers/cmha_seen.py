"""
How this host's cluster and service are, whatever pillar says. Touches nothing, and holds no secret.

For ``cmha_host.health``, which sets a limit in time, and compares with pillar.
"""

import contextlib
import time

import salt.utils.systemd
from salt.exceptions import CommandExecutionError

from _cmha.checks import host_findings
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import pause_mark
from _cmha.fencing import devices as cmha_fencing
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import manual
from _cmha.host.answers import crm_forecast, planned_work
from _cmha.host.cloudera import cmha_life, cmha_page, scm_active, scm_settings
from _cmha.host.configuration import formula_map
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_daemons, move_lock, uptime
from _cmha.pacemaker import values as cib_values
from _cmha.util import versions as version_order
from _cmha.util.findings import WARNING, Finding
from _cmha.util.processes import is_being_started

# Daemons without which the cluster goes on when they are replaced
_REPLACED = ("pacemaker-execd", "pacemaker-sched", "pacemaker-attrd", "pacemaker-fence")
# Daemons that Pacemaker's tools wait for
_ASKED = ("corosync", "pacemakerd", "pacemaker-based", "cib")
# A page that takes longer is called slow
_QUICK_SECONDS = 1


def cluster():
    """
    What Corosync and Pacemaker say here, and which of their daemons hang.

    Returns a mapping: ``hangs``, ``recovers``, ``corosync``, ``cluster``, ``leftovers``, ``maintenance``,
    ``pause``, ``pacemaker`` and ``host`` (see ``host_facts.Health``); ``cib``, its text with
    secrets masked, or ``None``; ``waits``, whether a tool would have to wait for something that hangs.
    """
    stopped = cmha_daemons.hanging()
    replaced = [name for name in stopped if _is_replaced(name)]
    hangs = [
        Finding("daemon-stopped", WARNING, f"{name} hangs: it is stopped", subject=name)
        for name in stopped
        if name not in replaced
    ]
    recovers = [
        Finding(
            "daemon-restarting",
            WARNING,
            f"{name} hangs: it is stopped",
            "pacemakerd restarts it within a minute",
            subject=name,
        )
        for name in replaced
    ]
    # asked before and after the CIB is read, since a move may begin or end in between
    was_moving = move_lock.is_held()
    seen = _of_cluster(hangs)
    is_moving = was_moving or move_lock.is_held()
    constraints = cib_configuration.move_constraints(seen["cib"]) if seen["cib"] else []
    waits = bool(hangs or recovers)
    recovers += [] if waits else _given_up()
    return {
        "hangs": host_findings.to_json(hangs),
        "recovers": host_findings.to_json(recovers),
        "waits": waits,
        **seen,
        "leftovers": [
            {**each, "is_in_use": is_moving} if each.get("is_own") else each for each in constraints
        ],
        "maintenance": cib_configuration.maintenance(seen["cib"]) if seen["cib"] else None,
        "pause": pause_mark.read(seen["cib"]) if seen["cib"] else None,
        "pacemaker": _pacemaker(),
        "host": {
            "booted": uptime.booted(),
            "corosync": cmha_corosync.version(),
        },
    }


def service(seen, resource, service, port, seconds):
    """
    How the pair's service is here, and what would happen when its node dies.

    seen
        What ``cluster`` returned.
    resource, service, port
        The service's name as Pacemaker and as the service manager have it, and the port of its page;
        ``None``, where nobody knows it or it has none.
    seconds
        The most that the HTTP check may take.

    Returns a mapping: ``since``, ``service``, ``answers``, ``database``, ``frozen``, ``frozen_pid``,
    ``unable``, ``survival``, ``twice``, ``depends``, ``unfenced``, ``duel``, ``unsure``, ``broken``,
    ``slow_page``, ``unasked_page``, ``blind_spot``, ``protection`` and ``planned_work``, see
    ``host_facts.Health``.
    """
    cib, cluster = seen["cib"], seen["cluster"]
    known = cib_configuration.primitive(cib, resource) if cib else None
    agent = known["agent"] if known else f"service:{service}"
    params = known.get("params") if known else None
    here = cluster["resources"].get(resource, {}).get("started", []) if cluster else []
    every = _watched_every(cib, known)
    survival, twice, hindered, depends, unsure = {}, [], [], [], None
    if cluster:
        try:
            survival = crm_forecast.survival(resource)
            # maintenance mode has a line of its own
            if not here and not seen["maintenance"]["on"]:
                hindered = crm_forecast.hindrances(resource)
            depends = crm_forecast.dependent(resource) if here else []
            twice = _twice(survival, resource)
            every = every if _is_restarted(resource, every, here, cluster) else None
        except CommandExecutionError as error:
            unsure = str(error)
    agent_says = cmha_resource_agent.seen(agent, params, service)
    page = _page(port, seconds, bool(here)) if port else {}
    if page.get("slow_page"):  # a process that stood still has gone on meanwhile
        agent_says = {**agent_says, "frozen": None, "frozen_pid": None}
    is_server = bool(port) and service != "cloudera-scm-agent"
    since = {node: cib_configuration.since(cib, resource, node) for node in here}
    started = min(filter(None, since.values()), default=None)
    is_starting = cluster and known and not here and is_being_started("/proc", resource)
    stopped_by_hand = cmha_life.describe_stop_by_hand(cib)
    faults = [agent_says["fault"]] if known and agent_says["fault"] else []
    unfenced = _unfenced(cluster, here) if cluster else []
    duel = _duel(cluster, cib) if cluster else []
    return {
        "since": since,
        "service": {
            **{key: agent_says[key] for key in ("running", "text", "left")},
            "unfit": agent_says["fault"] is not None,
            **({"is_starting": True} if is_starting else {}),
            **stopped_by_hand,
            "every": every,
            "owner": scm_active.owner(service, started) if port else None,
        },
        **dict.fromkeys(("answers", "broken", "slow_page", "unasked_page")),
        **page,
        "planned_work": planned_work.seen(service, cib or _saved_cib(seen), bool(stopped_by_hand)),
        "blind_spot": _blind_spot(agent, service) if is_server and known else None,
        "protection": scm_settings.protection(service) if is_server else None,
        "database": scm_settings.database() if port else None,
        "frozen": agent_says["frozen"],
        "frozen_pid": agent_says.get("frozen_pid"),
        "unable": host_findings.to_json(faults + hindered),
        "survival": {
            node: {**each, "why": host_findings.to_json(each["why"])}
            for node, each in survival.items()
        },
        "twice": twice,
        "depends": depends,
        "unfenced": host_findings.to_json(unfenced),
        "duel": host_findings.to_json(duel),
        "unsure": unsure,
    }


def _saved_cib(seen):
    with contextlib.suppress(CommandExecutionError):
        return None if seen["waits"] else crm.query()
    return None


def _page(port, seconds, is_started):
    began = time.monotonic()
    try:
        fault = cmha_page.fault(port, seconds=seconds)
    except CommandExecutionError as error:
        return {"unasked_page": str(error)}
    if fault:
        return {"answers": False, "broken": fault["detail"] if is_started else None}
    took = round(time.monotonic() - began, 1)
    return {"answers": True, "slow_page": took if took > _QUICK_SECONDS else None}


def _blind_spot(agent, service):
    misses = formula_map.blind_spot(agent, service)
    return misses and {"agent": agent, "misses": misses}


def _watched_every(cib, known):
    if not known:
        return None
    by_default = cib_configuration.model(cib, ["op_defaults"])["op_defaults"]
    return cib_configuration.monitored_every(known.get("operations", {}), by_default)


def _given_up():
    """What pacemakerd doesn't start again, as a process of its own that takes its place would."""
    gone = cmha_daemons.missing()
    if not gone:
        return []
    then = "" if salt.utils.systemd.booted() else ", then service pacemaker start"
    return [
        Finding(
            "daemon-missing",
            WARNING,
            f"{' and '.join(gone)} isn't running, and Pacemaker doesn't restart it. In this state, "
            "stopping Pacemaker takes 20 minutes or more",
            f"on this host: pkill -KILL pacemakerd{then} (the resources keep running, and the missing "
            "daemon is started)",
        )
    ]


def _pacemaker():
    found = crm.version(), crm.feature_set()
    return dict(zip(("version", "feature_set"), found)) if all(found) else None


def _of_cluster(hangs):
    """What Corosync and Pacemaker say; who doesn't answer comes to ``hangs``."""
    seen = {"corosync": None, "cluster": None, "cib": None}
    with host_findings.catch(hangs, __grains__["id"]):
        if not _hangs("corosync", hangs):
            seen["corosync"] = cmha_corosync.running()
            if not seen["corosync"]:
                hangs += _deaf("corosync")
    # its tools would wait for these
    if not any(_hangs(name, hangs) for name in _ASKED):
        with host_findings.catch(hangs, __grains__["id"]):
            if crm.running():
                seen["cib"] = crm.query()
                cluster = crm.status()
                seen["cluster"] = {
                    **cluster,
                    "fencing": cib_fencing.fences(seen["cib"], cluster["fencing"]),
                    "is_manual": manual.is_all(seen["cib"]),
                    "goes_on": cib_fencing.goes_on_without_quorum(seen["cib"]),
                }
            elif seen["corosync"]:
                hangs += _deaf("pacemaker-based", "cib")
    return seen


def _deaf(*names):
    """Of daemons that are there, though no tool can connect to them."""
    return [
        Finding(
            "daemon-unreachable",
            WARNING,
            f"{name} hangs: it is running, but accepts no connections",
            "check whether /dev/shm is full (df /dev/shm)",
            subject=name,
        )
        for name in names
        if cmha_daemons.lasts(name)
    ]


def _is_replaced(daemon):
    """
    Since 2.1.3 pacemakerd kills what doesn't answer it. But a controller that begins anew when its peer has
    died meanwhile knows nothing of it and starts nothing; and with the CIB manager it begins anew too.
    """
    if not daemon.startswith(_REPLACED):
        return False
    return not version_order.is_before(crm.version(), "2.1.3")


def _hangs(name, hangs):
    return any(finding.subject == name for finding in hangs)


def _is_restarted(resource, every, here, cluster):
    """Whether Pacemaker acts when a monitor finds the service dead, as far as this host can tell. A pair in
    maintenance mode has a line of its own."""
    if not every or here != [crm.node()] or not cluster["resources"][resource].get("managed", True):
        return True
    return crm_forecast.restarts(resource, every)


def _twice(survival, resource):
    """A node that dies, and one that is merely cut off, are the same to who takes over."""
    return [
        name
        for node, each in survival.items()
        if each["takes_over"] and crm_forecast.stays(node, resource)
        for name in sorted([node, each["takes_over"]])
    ]


def _unfenced(cluster, here):
    """Why the node that has the service couldn't fence the other. The other says the same in ``survival``; a
    BMC of a node that is off has nothing to say."""
    faults = []
    with host_findings.catch(faults, __grains__["id"], code="cannot-fence"):
        if not cluster["fencing"] or cluster["is_manual"] or crm.node() not in here:
            return []
        for name, node in cluster["nodes"].items():
            if name not in here and node["online"] and not node["remote"]:
                faults += crm_forecast.unfenced(name)
    return faults


def _duel(cluster, cib):
    """Where each of two nodes keeps its quorum alone, each fences the other when the network is cut."""
    nodes = sorted(name for name, node in cluster["nodes"].items() if not node["remote"])
    if not cluster["fencing"] or len(nodes) != 2 or cib_fencing.has_watchdog(cib):
        return []
    configuration = cib_configuration.model(cib)
    policy = cib_values.quorum_policy(configuration["properties"])
    with contextlib.suppress(CommandExecutionError):  # that Corosync hangs is said already
        if policy == "ignore" or cmha_corosync.two_node():
            times = cib_fencing.times(cib)
            return cmha_fencing.duel(configuration, nodes, times)
    return []
