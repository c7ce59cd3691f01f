"""
How a pair is, found in the facts that its hosts give.

Pure functions. The facts are ``cmha_host.health``'s.
"""

from dataclasses import replace

from _cmha.checks import api as api_checks
from _cmha.checks import (
    database_change,
    failed_start,
    host_findings,
    layout,
    ring,
    site_server,
    standby,
    status_guard,
    status_heal,
    status_life,
    status_pause,
    status_report,
    status_warnings,
    takeover,
)
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import pause as pause_checks
from _cmha.checks import roles as role_checks
from _cmha.checks import server as server_checks
from _cmha.checks import status_fencing as cmha_fenced
from _cmha.checks import status_service as cmha_service
from _cmha.cloudera import database as scm_database
from _cmha.fencing import sbd as cmha_sbd
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon
from _cmha.pacemaker import feature_sets as pacemaker_versions
from _cmha.pillar import site as cmha_site
from _cmha.util import commands as cmha_advice
from _cmha.util.findings import ERROR, UNKNOWN, WARNING, Finding, lines, only_host

# By the severity of the worst finding, the worst first
_HEALTH = {ERROR: "bad", UNKNOWN: "unknown", WARNING: "poor"}


def judge(pair, facts, silent, lacks=()):
    """
    How a pair is.

    pair
        The pair, as ``cmha.sites`` lists it, and perhaps its ``site``, for what is advised.
    facts
        By minion id, what ``cmha_host.health`` returned.
    silent
        By minion id, why nothing is known of a host: a ``cmha_master.HostError``, or a text without
        the host's name.
    lacks
        Findings: what the service needs of its site, and doesn't have.

    Returns a mapping. What is called a line in ``silent``, ``survival``, ``depends``, ``hangs``, ``unable``
    and ``drift`` is a finding until ``findings.to_plain`` has made the report.

    ``health``
        ``good``; ``poor`` (the service runs, but something isn't as it should be, or it wouldn't survive its
        host); ``bad`` (it doesn't run on exactly one host, or doesn't answer there); ``unknown``.
    ``findings``, ``problems``
        The findings, the worst first; and the line of each.
    ``outlook``
        Lines: what happens next when the active node dies, or the network between the hosts is cut. What is a
        problem isn't among them. Then the line of each warning.
    ``warnings``
        Perhaps ``findings``: what doesn't change the health, see ``status_warnings``.
    ``cluster_name``, ``dc``, ``quorum``
        As Corosync and Pacemaker have them; ``None`` where no cluster runs.
    ``nodes``
        By name: ``online``, ``standby``, ``in maintenance``, ``pending``, ``shutting down``, ``unclean``,
        ``offline``, ``stopped`` (the host is there, its cluster isn't), ``hanging`` (its cluster doesn't
        answer, and no other host can say how it is) or ``silent``.
    ``service``
        ``resource``; ``state``, which ``service_state.read`` reads; ``nodes`` where Pacemaker has it
        started, and ``since`` (ISO 8601, UTC, or ``None``);
        ``seen``, the nodes whose own service manager or agent says that it runs there; ``answers``, by node,
        whether its port gives a page; ``lost``, those of ``nodes`` where it may be no more: Pacemaker waits
        until they are fenced; of the Management Service, ``roles``, by node those that run, and
        ``api``, see ``cloudera.api.ask``; perhaps ``left``, the nodes where roles run without their agent;
        ``broken``, those whose server answers with an error; ``slow``, by node the seconds of a slow page;
        ``is_tried_again``, see
        ``status_heal``; ``is_starting``, see ``start_times``; ``is_unmanaged``, if Pacemaker leaves it alone
        outside maintenance mode; ``stopped_by_hand``, see ``stop_by_hand.of_service``;
        and ``is_missing``, if a cluster runs and has no such resource.
    ``others``
        What else runs in the cluster, fence devices apart, a list of names.
    ``survival``
        By node that runs the service: what happens when it dies now. ``takes_over``, a node or ``None``;
        ``why``, a list of lines; perhaps ``unfit``, the node where it would be started, and wouldn't work.
    ``fitness``
        By minion id, of a host with ``findings`` by ``fitness.ITEMS``: these, and whether it is ``fit``.
    ``layout``
        Perhaps ``findings``: the warnings of ``layout.judge``, whose lines are in ``outlook``.
    ``unproven``
        Perhaps, by minion id: lines on the server's options that neither a start nor Java has proven.
    ``served``
        By node whose host answers, see ``last_served.of_host``.
    ``twice``
        The nodes that would both run the service when the network between them is cut, where nothing keeps
        them from that.
    ``depends``
        Lines: why the service stops, too, when the node dies that doesn't run it.
    ``fencing``
        See ``cmha_fenced.seen``.
    ``hangs``, ``unable``
        By minion id, lists of lines: daemons that don't answer; why the service couldn't start there.
    ``unsure``
        By minion id, why it can't foresee what its cluster would do.
    ``wrong``
        By minion id, what is wrong with its pillar or platform.
    ``silent``
        By minion id, why nothing is known of it.
    ``failures``, ``leftovers``
        What ``crm.status`` and ``cib.move_constraints`` list.
    ``maintenance``
        ``off``, ``cmha`` or ``somebody``.
    ``paused``
        ``by``, ``since`` and ``reason``, where that somebody has used ``cmha.pause``; else ``None``.
    ``brief``
        Added with the advice, see ``brief.summarize``.
    ``drift``, ``at_boot``
        By minion id, lists of what isn't as pillar says, and of what starts at boot.
    ``device``
        By minion id, what ``qdevice.status`` says of the quorum device, where the pair has one.
    ``pacemaker``
        By minion id, its ``version`` and ``feature_set``, where a host says it.
    ``hosts``
        By minion id, of each host that answers: ``node``, its name in the cluster; ``booted`` (ISO 8601,
        UTC); the versions of ``corosync`` and ``pacemaker``; ``None`` where a host doesn't say it.
        Perhaps ``cloudera``, its packages, and ``unfinished``, those that are half installed;
        ``differences``, by subject how the host differs from what the service last served with;
        ``certificates``, when each expires; ``unmounted``, by each point that fstab names
        whether its mount has failed at boot; ``saved``,
        see ``host_facts.Health``; ``start_seconds``, ``deaths`` and ``died``, see ``host_facts.Life``;
        ``has_served``, before or between those deaths;
        and ``cannot_start``, if the service's own agent says so.
    """
    return _judge_survey(pair, status_report.build(pair, facts, silent, lacks), lacks)


def _judge_survey(pair, survey, lacks):
    report, facts, of_node, views, view, found, copies = survey
    silent, cluster = report["silent"], view["cluster"] if view else None
    unfit, doubts = standby.problems_and_warnings(pair, facts, report, lacks)
    doubts += pause_checks.note_leftover(pair, view)
    bad = [
        *_bad(pair, survey),
        *_runs_on_copy_of_active(pair, report["service"], copies),
        *cmha_service.bad(pair, report["service"], found, of_node, report["survival"]),
    ]
    bad = status_pause.retell(pair, report, bad)
    if "roles" in report["service"]:
        faults, notes = role_checks.judge(pair, facts, report["service"], bad)
        # no wait brings roles to a host that is certain to fail, as while the server is down
        notes = [
            replace(each, advice=None) if standby.why_unfit(report, each.host) else each
            for each in notes
        ]
        bad, doubts = bad + faults, doubts + notes
    news = []
    if node := api_checks.asking_node(pair, facts, report["service"]):
        faults, notes, news = api_checks.judge(pair, node, facts[node["id"]], bad)
        bad += [each for each in faults if each.severity == ERROR]
        unfit, doubts = unfit + [each for each in faults if each not in bad], [*doubts, *notes]
    unknown = [] if views else _nobody_knows(report, silent)
    poor = _apart(views) + status_life.find(pair, of_node)
    poor += _poor(pair, report, silent if views else {}, view, of_node, bad)
    poor += [*ring.find_missing_rules(facts), *status_heal.find_stopped(facts)]
    if not bad:  # only a service that serves has a record
        poor += status_guard.find_gaps(pair, facts)
    laid_out = _judge_layout(pair, facts, report)
    warned = status_warnings.find(pair, facts, report, [*doubts, *laid_out.warnings])
    poor += server_checks.find_unseen_death(pair, facts)
    poor += takeover.find_extra_nodes(pair, cluster) + laid_out.problems
    poor += [finding for finding in unfit if finding not in cmha_outlook.causes_of_doom(report)]
    poor = [*database_change.find(pair, facts), *_with_last_start(pair, facts, report, poor, lacks)]
    poor += failed_start.find(pair, facts, report, list(poor))
    poor = [status_heal.without_cleanup(each, report) for each in poor]
    findings = sorted(bad + unknown + poor, key=lambda each: list(_HEALTH).index(each.severity))
    return {
        **status_warnings.to_fields(report, warned, [*news, *status_heal.outlook(facts)]),
        "health": _HEALTH[findings[0].severity] if findings else "good",
        "findings": findings,
        "problems": lines(findings),
        **({"layout": {"findings": laid_out.warnings}} if laid_out.warnings else {}),
        **report,
    }


def _judge_layout(pair, facts, report):
    if pair["role"] == "server":
        pair = {**pair, "server_host": site_server.find_host([(pair, report)])}
    return layout.judge(pair, facts)


def _with_last_start(pair, facts, report, poor, lacks):
    """One line takes the place of the two hosts' own, and of the forecast that tells only the standby's."""
    running = [node["id"] for node in pair["nodes"] if node["name"] in report["service"]["seen"]]
    last = standby.find_last_start(pair, facts, running, lacks) if report["fitness"] else None
    if not last:
        return poor
    finding, told = last
    dooms = [each for each in cmha_outlook.doom_findings(report) if each.code == told[1].code]
    untold = [each for each in cmha_outlook.causes_of_doom(report) if dooms and each not in told]
    return [finding, *untold, *(each for each in poor if each not in (*told, *dooms))]


def _runs_on_copy_of_active(pair, service, copies):
    """Its service would pass for the one that Pacemaker has started."""
    for node in service["seen"]:
        if node in service["nodes"] and (host := cmha_service.host_of(pair, node)) in copies:
            text = (
                f"{service['resource']} runs on {node}, outside the cluster, "
                "so two instances may be running"
            )
            yield Finding("service-outside-cluster", ERROR, text, host=host)


def warnings(report):
    """
    What one should know of a pair that runs: nobody takes the service over, a host can't fence the other, or
    something still isn't as pillar says, though it was just made so.

    report
        What ``judge`` returned.
    """
    differs = [f"{host}: {each}" for host, drift in report["drift"].items() for each in drift]
    differs += [ring.STALLED.line] if [ring.STALLED] in report.get("hangs", {}).values() else []
    return cmha_outlook.doomed(report) + lines(cmha_fenced.unable(report["fencing"])) + differs


def _nobody_knows(report, silent):
    return [each.with_severity(UNKNOWN) for each in [*silent.values(), *_on_hosts(report["hangs"])]]


def _on_hosts(by_host):
    return [finding.on(host) for host, findings in by_host.items() for finding in findings]


def _bad(pair, survey):
    report, views, found, of_node = survey.report, survey.views, survey.resource, survey.of_node
    if not views:
        if report["silent"] or report["hangs"]:
            return []
        advice = pacemaker_versions.apart(report["pacemaker"]) or _start(pair)
        return [
            Finding(
                "cluster-stopped",
                ERROR,
                f"the cluster {pair['cluster_name']} runs on no host",
                advice,
            )
        ]
    resource, where = report["service"]["resource"], report["service"]["nodes"]
    findings = []
    # where Pacemaker has it started though it doesn't run, there is a line for each
    alive = [
        node
        for node in where
        if node not in of_node or of_node[node]["service"]["running"] is not False
    ]
    if len(alive) != 1 and (alive or not where) and not cmha_service.on_its_way(found):
        both = len(set(where) & set(report["service"]["seen"])) > 1
        stop = f"stop it on one of them: {cmha_service.how_to_stop(pair)}" if both else None
        text = f"{resource} runs on {' and '.join(alive) or 'no host'}"
        findings.append(
            Finding("service-runs-twice" if alive else "service-stopped", ERROR, text, stop)
        )
    known = {node["name"] for node in pair["nodes"]}
    findings += [
        Finding(
            "service-on-foreign-node",
            ERROR,
            f"{resource} runs on {node}, which isn't a node of this pair, so cmha can't check it",
            subject=node,
        )
        for node in where
        if node not in known
    ]
    nobody = "" if report["service"]["seen"] else ", and the service is down"
    findings += [
        Finding(
            "active-node-lost",
            ERROR,
            f"{node}, where {resource} ran, is lost{nobody}: {cmha_outlook.after_fencing(report, node)}",
            host=cmha_service.host_of(pair, node),
        )
        for node in report["service"]["lost"]
    ]
    findings += _split(resource, views)
    if report["quorum"] is False and not _goes_on(survey.view):
        findings.append(_no_quorum(report))
    if report["dc"] is None:
        findings.append(Finding("no-dc", ERROR, "the cluster has no designated controller (DC)"))
    return findings


def _no_quorum(report):
    finding = Finding("no-quorum", ERROR, "the cluster has no quorum")
    if all(each["votes"] for each in report["device"].values()):
        return finding
    return replace(
        finding,
        text=f"{finding.text}: a host is missing, and the quorum device doesn't vote",
        advice="bring back either of them",
    )


def _goes_on(view):
    """Whether what runs is kept without quorum, as always on Corosync 1.x, where a host alone has none."""
    return view["cluster"]["goes_on"]


def _split(resource, views):
    """Each host may see itself alone, and the service with it."""
    places = {
        tuple(each["cluster"]["resources"].get(resource, {}).get("started", []))
        for each in views.values()
    }
    if len(places) < 2:
        return []
    seen = "; ".join(
        f"{host} sees {resource} on "
        f"{' and '.join(each['cluster']['resources'].get(resource, {}).get('started', [])) or 'no host'}"
        for host, each in views.items()
    )
    return [_disagree(ERROR, seen)]


def _disagree(severity, how):
    return Finding(
        "split-brain",
        severity,
        f"the hosts disagree: {how}",
        "Is the network between them cut?",
        separator=". ",
    )


def _apart(views):
    """One cluster has one DC, and its quorum. Before each side has acted, that shows that there are two."""
    seen = {
        host: (each["cluster"]["dc"], each["cluster"]["with_quorum"])
        for host, each in views.items()
    }
    if len(set(seen.values())) < 2 or any(dc is None for dc, _ in seen.values()):
        return []
    said = "; ".join(
        f"{host} sees {dc} as the DC and has {'quorum' if quorum else 'no quorum'}"
        for host, (dc, quorum) in seen.items()
    )
    return [_disagree(WARNING, said)]


def _poor(pair, report, silent, view, of_node, bad):  # noqa: PLR0917
    names = {node["id"]: node["name"] for node in pair["nodes"]}
    host_of = {name: host for host, name in names.items()}
    found = []
    if view:
        found += _said_by(report["hangs"]) + _said_by(_unable_and_untold(report, bad))
    if report["quorum"] is False and _goes_on(view):
        found.append(
            Finding(
                "no-quorum",
                WARNING,
                "the cluster has no quorum, but keeps running (no-quorum-policy)",
            )
        )
    # both hosts say the same
    found += dict.fromkeys(
        finding for each in of_node.values() for finding in host_findings.from_json(each["duel"])
    )
    found += cmha_sbd.two_disks({name: each["disks"] for name, each in of_node.items()})
    found += _unsure(report, view, of_node)
    found += cmha_service.untold(pair, of_node)
    found += _databases(pair, of_node)
    found += [
        finding.on(host)
        for host in report["wrong"]
        for finding in host_findings.from_json(of_node[names[host]]["wrong"])
    ]
    found += _nodes_that_are_out(report, host_of, of_node)
    found += [
        Finding(
            "resource-failed",
            WARNING,
            f"{each['resource']}: {crm_mon.failure(each)} ({each['when']})",
            crm_mon.how_to_mend(each) + _may_move(report, each),
            host_of.get(each["node"]),
            subject=each["resource"],
        )
        for each in report["failures"]
    ]
    maintenance = report["maintenance"] != "off"
    found += cmha_fenced.problems(report["fencing"], report["nodes"], host_of, maintenance)
    found += [
        Finding(
            "move-constraint-left",
            WARNING,
            f"a move left behind the constraint {each['id']}, which pins {each['resource']} to "
            f"{each['node']} or bans it from that node",
            f"crm_resource --clear --resource {each['resource']} removes the constraint; the resource may "
            "then move",
            subject=each["id"],
        )
        for each in report["leftovers"]
    ]
    if maintenance:
        found.append(cmha_outlook.maintenance_finding(pair, view))
    if report["maintenance"] == "cmha" and "silent" in report["nodes"].values():
        found.append(
            Finding(
                "cmha-maintenance-alone",
                WARNING,
                "an orchestration needs both hosts, and maintenance mode prevents the remaining host from "
                f"starting {pair['resource']}",
                crm_commands.by_hand_out_of_maintenance(cmha_advice.on_pair("resume", pair)),
                separator=". ",
            )
        )
    found += _drift(report, names)
    found += [
        Finding(
            "qdevice-no-vote",
            WARNING,
            f"the quorum device doesn't vote ({device['state']})",
            "check corosync-qdevice on that host, and corosync-qnetd on the quorum device",
        ).on(host)
        for host, device in report["device"].items()
        if not device["votes"]
    ]
    found += pacemaker_versions.mixed(
        report["pacemaker"], [host for host, name in names.items() if _is_in(report, name)]
    )
    found += _wrong_at_boot(pair, report, names, of_node)
    first = [each.with_severity(WARNING) for each in silent.values()]
    first += cmha_outlook.doom_findings(report) + report["depends"]
    first += cmha_service.unwatched(pair, report["service"], report["maintenance"], of_node)
    told = cmha_outlook.causes_of_doom(report)
    return first + [finding for finding in found if finding not in told]


def _databases(pair, of_node):
    databases = {name: each["database"] for name, each in of_node.items()}
    found = [] if standby.compares_databases(of_node) else scm_database.different(databases)
    if "database" not in pair.get("ignored", ()):  # it may be a proxy
        found += scm_database.mortal(pair["nodes"], databases)
    return [finding.with_severity(WARNING) for finding in found]


def _nodes_that_are_out(report, host_of, of_node):
    is_running = any(each != "stopped" for each in report["nodes"].values())
    for node, state in report["nodes"].items():
        host = host_of[node]
        if state == "stopped" and is_running and of_node[node]["corosync"]:
            yield Finding(
                "node-half-started",
                WARNING,
                f"Corosync runs on {node}, but Pacemaker doesn't answer there: the node hasn't joined, so "
                "the service can't fail over to it, and the node may block Pacemaker on the other host",
                f"salt-run cmha.rejoin node={host} confirm=True completes the start; if it can't, it "
                "reports why and stops Corosync on that host",
                host,
                subject=node,
            )
        elif state == "stopped" and is_running and host not in report["silent"]:
            booted = report["hosts"][host]["booted"]
            since = f" (last boot: {booted})" if booted else ""
            yield Finding(
                "node-stopped",
                WARNING,
                f"the cluster is stopped on {node}{since}, so the service can't fail over to {node}",
                f"salt-run cmha.rejoin node={host} shows why; add confirm=True to start the cluster",
                host,
            )
        elif state not in ("online", "silent", "stopped"):
            yield Finding("node-not-online", WARNING, f"{node} is {state}", host=host, subject=node)


def _said_by(by_host):
    """By host, lists of findings: each once, with the hosts that have it."""
    hosts = {}
    for host, findings in by_host.items():
        for finding in findings:
            hosts.setdefault(finding, []).append(host)
    return [
        replace(finding.on(" and ".join(each)), host=only_host(each))
        for finding, each in hosts.items()
    ]


def _unable_and_untold(report, bad):
    """Of what keeps the service from starting, a worse finding may say what has to be done first."""
    if any(finding.code == "started-by-hand-blocked" for finding in bad):
        return {}
    lost = report["service"]["lost"]
    told = [cause for node in lost for cause in cmha_outlook.causes_beside_fencing(report, node)]
    return {
        host: [finding for finding in findings if finding.on(host) not in told]
        for host, findings in report["unable"].items()
    }


def _drift(report, names):
    """What to do is said once for a host, by the last difference without an advice of its own. Where the
    cluster doesn't run, the host is to rejoin it first."""
    for host, drift in report["drift"].items():
        plain = [each for each in drift if each.code == "pillar-drift" and each.advice is None]
        last = plain[-1:] if report["nodes"][names[host]] != "stopped" else []
        for each in drift:
            yield (replace(each, advice=_BY_PLAN) if each in last else each).on(host)


_BY_PLAN = "salt-run cmha.plan shows what an orchestration would change"


def _may_move(report, failure):
    """What failed there may be what keeps it from there."""
    service = report["service"]
    if failure["resource"] != service["resource"] or failure["node"] in (None, *service["nodes"]):
        return ""
    return f"; the service may then move back to {failure['node']}" if service["nodes"] else ""


def _is_in(report, node):
    return crm_mon.is_in(report["nodes"][node])


def _unsure(report, view, of_node):
    """It is the others that would act: one that can't foresee what it does is never foreseen to do well."""
    if not view:
        return []
    where = report["service"]["nodes"]
    others = [each["unsure"] for node, each in of_node.items() if node not in where]
    said = next(filter(None, [*others, view["unsure"]]), None)
    if said is None and (len(where) != 1 or where[0] in report["survival"]):
        return []
    return [
        Finding(
            "forecast-failed",
            WARNING,
            f"cmha can't predict a failover: {said or 'no host sent a forecast'}",
        )
    ]


def _wrong_at_boot(pair, report, names, of_node):
    shall = cmha_site.at_boot(pair["start_on_boot"], bool(pair["device"]))
    hosts = [host for host, does in report["at_boot"].items() if set(does) - set(shall)]
    target = f"{'-L ' if len(hosts) > 1 else ''}{','.join(hosts)}"
    for host, name in names.items():
        if name not in of_node or of_node[name]["at_boot"] is None:
            continue
        does = report["at_boot"].get(host, [])
        wrong = [each for each in does if each not in shall]
        if wrong:
            verb = "starts" if len(wrong) == 1 else "start"
            yield Finding(
                "enabled-at-boot",
                WARNING,
                f"{' and '.join(wrong)} {verb} at boot",
                f"salt {target} state.apply cmha disables the start at boot; if the warning returns, "
                "salt-run cmha.preflight names the Salt state that causes it",
            ).on(host)
        missing = [each for each in shall if each not in does]
        if missing:
            verb = "doesn't" if len(missing) == 1 else "don't"
            text = f"{' and '.join(missing)} {verb} start at boot (start_on_boot: {pair['start_on_boot']})"
            yield Finding(
                "disabled-at-boot", WARNING, text, "run a highstate to enable the start at boot"
            ).on(host)


def _start(pair):
    command = "salt-run state.orch cmha.orchestrate"
    if "site" in pair:
        command = cmha_advice.orchestrate(pair["site"], pair["pair"])
    return f"{command} starts the cluster; first find out why it stopped"
