"""
Whether a pair's service runs where Pacemaker says, and nowhere else: what its hosts themselves see of it.

Pure functions. The facts are ``cmha_host.health``'s.
"""

import datetime
import time
from functools import partial

from _cmha.checks import host_findings, service_state, status_fencing, status_life, stop_by_hand
from _cmha.checks.service_state import Phase
from _cmha.cloudera import http_check
from _cmha.pacemaker import crm_mon
from _cmha.util import ages
from _cmha.util import commands as cmha_advice
from _cmha.util.findings import ERROR, WARNING, Finding, lines

# What Pacemaker says of a resource while its agent works
_ON_ITS_WAY = ("Starting", "Stopping")


def bad(pair, service, found, facts, survival):
    """
    What keeps the service from being served by exactly one host.

    pair
        The pair, as ``cmha.sites`` lists it.
    service
        Where it is, see ``cmha_status.judge``.
    found
        What Pacemaker says of the resource, see ``crm.status``; ``None`` when nothing.
    facts
        By node, what its host said.
    survival
        See ``cmha_status.judge``.

    Returns a list of findings.
    """
    moving = on_its_way(found)
    lives = {node: facts[node].get("life") for node in facts if moving.get(node) == "Starting"}
    if moving:  # what the agents say meanwhile means nothing
        facts = {node: fact for node, fact in facts.items() if node not in moving}
    where = [node for node in service["nodes"] if node not in moving]
    # where Pacemaker has it started, it may be dead all the same: the one that runs isn't to be stopped then
    served = [
        node
        for node in where
        if node not in service["lost"]
        and (node not in facts or facts[node]["service"]["running"] is not False)
    ]
    beside = {node: facts[node] for node in service["seen"] if node in facts and node not in where}
    findings = [
        Finding(
            "service-in-transition",
            ERROR,
            f"Pacemaker is {role.lower()} {pair['resource']} on {node}"
            + status_life.tell_last_start(lives.get(node)),
            f"if that takes too long, see {crm_mon.logs(pair['service'])} there",
            host=host_of(pair, node),
        )
        for node, role in moving.items()
    ]
    findings += _elsewhere(pair, served, beside, found, _to_tell(pair, service["lost"], facts))
    findings += [
        finding
        for node, fact in facts.items()
        if found and node not in where and node not in service["seen"]
        for finding in _unseen(pair, node, fact)
    ]
    findings += [
        Finding(
            "stray-process",
            ERROR,
            f"processes of {pair['resource']} are still running on {node}: {fact['service']['text']}",
            f"stop them on that host: {how_to_stop(pair)}"
            if pair["role"] == "agent"
            else "stop the leftover processes on that host",
            host_of(pair, node),
        )
        for node, fact in facts.items()
        if node not in where and _is_half_there(fact)
    ]
    findings += stop_by_hand.find(pair, service)
    for node in where:
        if node in facts and node != service.get("stopped_by_hand", {}).get("node"):
            instead = status_fencing.can_move(survival, node)
            findings += _not_served(pair, node, facts[node], service, found, instead)
    return findings + ([_failed(pair, found, facts)] if found and found["failed"] else [])


def host_of(pair, node):
    """The minion id of a node; ``None`` of one that isn't the pair's."""
    return next((each["id"] for each in pair["nodes"] if each["name"] == node), None)


def on_its_way(found):
    """
    Where Pacemaker starts or stops the service right now: by node ``Starting`` or ``Stopping``.

    found
        See ``bad``.
    """
    roles = found["roles"] if found else {}
    return {node: role for node, role in roles.items() if role in _ON_ITS_WAY}


def with_own_starts(found, facts):
    """``found`` with the starts that the hosts themselves see at work. When a node joins, the CIB's status is
    built anew, without them."""
    starting = [node for node, fact in facts.items() if fact["service"].get("is_starting")]
    if not found or not starting:
        return found
    return {**found, "roles": {**found["roles"], **dict.fromkeys(starting, "Starting")}}


def is_young(pair, service, more=0):
    """
    Whether the service may not answer yet. The life of a server's process says that. Where a host doesn't
    tell of it, the time since the start counts, and a service is young if nobody knows that time.

    pair, service
        See ``bad``.
    more
        Seconds beside ``timeouts:started``, for a balancer that lags behind a server which has served.
    """
    if service.get("is_starting"):
        return True
    if "is_starting" in service and not more:
        return False
    if not service["since"]:
        return True
    since = datetime.datetime.strptime(service["since"], "%Y-%m-%dT%H:%M:%S%z")
    return time.time() - since.timestamp() < pair["timeouts"]["started"] + more


def half_there(facts):
    """
    The nodes where something of the service runs without it, a list.

    facts
        See ``bad``.
    """
    return [node for node, fact in facts.items() if _is_half_there(fact)]


def of_pages(facts):
    """The keys ``broken`` and ``slow`` of a report's service, where a page is so. ``facts``: see ``bad``."""
    found = {
        "broken": [node for node, fact in facts.items() if fact.get("broken")],
        "slow": _slow_pages(facts),
    }
    return {key: nodes for key, nodes in found.items() if nodes}


def _slow_pages(facts):
    return {node: fact["slow_page"] for node, fact in facts.items() if fact.get("slow_page")}


def warn_of_pages(pair, facts):
    """Findings on a page that is slow or couldn't be asked for. Neither is a fault."""
    resource = pair["resource"]
    for node, seconds in _slow_pages(facts).items():
        text = (
            f"{resource} is slow on {node}: its login page took {seconds:g} s, and the check times out "
            f"after {http_check.PATIENCE_SECONDS} s"
        )
        advice = f"see {crm_mon.logs(pair['service'])} there"
        yield Finding("service-slow", WARNING, text, advice, host_of(pair, node))
    for node, fact in facts.items():
        if fact.get("unasked_page"):
            text = f"cmha can't check whether {resource} answers on {node}: {fact['unasked_page']}"
            yield Finding("check-failed", WARNING, text, host=host_of(pair, node))


def untold(pair, facts):
    """
    Where nobody can tell whether the service runs, though it could run there.

    pair, facts
        See ``bad``.

    Returns a list of findings, each with what the host said.
    """
    return [
        Finding(
            "service-state-unknown",
            WARNING,
            f"cmha can't determine whether {pair['resource']} runs on {node}: {fact['service']['text']}",
            host=host_of(pair, node),
        )
        for node, fact in facts.items()
        if _is_untold(fact) and fact["service"]["text"] and not _is_half_there(fact)
    ]


def unwatched(pair, service, maintenance, facts):
    """
    That nobody would start the service again when it dies and its host doesn't.

    pair, service, facts
        See ``bad``.
    maintenance
        See ``cmha_status.judge``. In maintenance mode that is so anyway.

    Returns a list of one finding, or none.
    """
    here = [facts[node] for node in service["nodes"] if node in facts and facts[node]["cluster"]]
    if maintenance != "off" or not here or any(each["service"]["every"] for each in here):
        return []
    resource = pair["resource"]
    return [
        Finding(
            "no-monitor",
            WARNING,
            f"if {resource} dies, Pacemaker won't restart it: no enabled monitor operation is set to "
            "recover it (on-fail)",
            f"check the resource's operations: crm_resource --resource {resource} --query-xml",
        )
    ]


def how_to_stop(pair):
    """
    The command by which a person stops the pair's service on a host, outside the cluster. The init script or
    unit of Cloudera's agent leaves the roles running.

    pair
        See ``bad``.
    """
    if pair["role"] == "agent":
        install = "if that file is missing, salt-call state.apply cmha installs it"
        return f"/usr/lib/ocf/resource.d/cm/agent stop ({install})"
    return f"service {pair['service']} stop"


def _is_untold(fact):
    """Whether the agent gave no answer; of one that can't be asked, others tell."""
    others = fact["service"]["unfit"] or fact["hangs"] or fact["frozen"]
    return fact["service"]["running"] is None and not others


def _is_half_there(fact):
    return _is_untold(fact) and fact["service"]["left"]


def _elsewhere(pair, where, running, found, to_tell):
    """Who runs it though the cluster doesn't know. Of two that run it, one has to be stopped at once."""
    resource, too = pair["resource"], " too" if where else ""
    code = "service-runs-twice" if where else "service-outside-cluster"
    for node, fact in running.items():
        host = host_of(pair, node)
        stop = f"stop it on {node}: {how_to_stop(pair)}" if where else None
        if fact["hangs"] or fact["recovers"]:
            # it may be the one that runs it, as long as nobody else's Pacemaker has it elsewhere
            if found:
                text = (
                    f"{resource} runs on {node}{too}, and the cluster on that host doesn't respond"
                )
                yield Finding(code, ERROR, text, stop, host)
        elif fact["cluster"] is None:
            also = f", and on {' and '.join(where)}" if where else ""
            text = f"{resource} runs on {node}, outside the cluster{also}"
            yield Finding(code, ERROR, text, stop, host)
        elif node in fact["cluster"]["resources"].get(resource, {}).get("started", ()):
            # the network is cut, and neither Pacemaker sees what the other does
            ends = "fix the network"
            if where:
                # what Pacemaker doesn't manage runs on without it
                then = "" if _is_managed(fact, resource) else f", then {how_to_stop(pair)}"
                ends = (
                    f"stop it on {node}: service pacemaker stop{then}. Then fix the network, and rejoin "
                    f"{node}"
                )
            text = f"{resource} runs on {node}{too}, in a separate cluster partition (split brain)"
            yield Finding("split-brain", ERROR, text, ends, host)
        else:
            text = f"{resource} runs on {node}{too}, but Pacemaker isn't aware of that"
            if where:
                yield Finding("service-runs-twice", ERROR, text, stop, host)
            elif found:
                yield to_tell(text, host=host)
            else:
                text += f": the cluster has no resource {resource}"
                yield Finding("resource-missing", ERROR, text, "see salt-run cmha.plan", host)


def _is_managed(fact, resource):
    return fact["cluster"]["resources"][resource]["managed"]


def _to_tell(pair, lost, facts):
    """How Pacemaker learns of what a person has started, and neither stops it nor starts it a second time:
    what makes the finding of its text."""
    resource = pair["resource"]
    refresh = f"crm_resource --refresh --resource {resource}"
    if lost:
        host = host_of(pair, lost[0]) or lost[0]
        advice = (
            f"If {lost[0]} is powered off, confirm that with salt-run cmha.fence node={host} is_off=True; "
            f"if {lost[0]} is up, stop the service on one of the two hosts"
        )
        return partial(Finding, "node-unclean", ERROR, advice=advice, separator=". ")
    seen = [fact for fact in facts.values() if fact["cluster"]]
    if any(fact["maintenance"] and fact["maintenance"]["on"] for fact in seen):
        advice = (
            f"run {refresh} before maintenance mode ends, or Pacemaker starts a second instance"
        )
        return partial(Finding, "started-by-hand", ERROR, advice=advice)
    unable = host_findings.from_json(each for fact in seen for each in fact["unable"])
    hindered = list(dict.fromkeys(lines(unable)))
    if not hindered and not any(fact["unsure"] for fact in seen):
        advice = (
            f"run {refresh}. Pacemaker then manages the running service, and moves it if a constraint bans "
            "it from that host"
        )
        return partial(Finding, "started-by-hand", ERROR, advice=advice)
    managed = f"crm_resource --resource {resource} --meta"
    advice = (
        f"Pacemaker would stop {resource} as soon as a probe detects it. To keep the service running: (1) "
        f"{managed} --set-parameter is-managed --parameter-value false; (2) {refresh}; (3) fix what keeps "
        f"Pacemaker from starting the service{' (' + '; '.join(hindered) + ')' if hindered else ''}; (4) "
        f"{managed} --delete-parameter is-managed"
    )
    return partial(Finding, "started-by-hand-blocked", ERROR, advice=advice, separator=". ")


def _unseen(pair, node, fact):
    """Of a service that its own agent doesn't see, though it is there: it hangs, or gives a page."""
    resource, host = pair["resource"], host_of(pair, node)
    if fact["frozen"]:
        yield Finding(
            "stray-process",
            ERROR,
            f"{resource} hangs on {node}, where it shouldn't be running: {fact['frozen']}",
            "stop the leftover processes on that host",
            host,
        )
    if fact["answers"]:
        yield Finding(
            "stray-process",
            ERROR,
            f"port {pair['port']} of {node} answers HTTP requests, although {resource} shouldn't run there "
            "and its status check reports it as stopped",
            "check which process listens on that port (ss -ltnp), and stop it if it is a second server",
            host,
        )


def _not_served(pair, node, fact, service, found, instead):  # noqa: PLR0917
    """Why nobody is served by the host where Pacemaker has it started; ``instead``: another one could."""
    resource, here = pair["resource"], fact["service"]
    where = f" site={cmha_advice.argument(pair['site'])}" if "site" in pair else ""
    is_managed = not found or found["managed"]
    mend = f"{cmha_advice.on_pair('restart', pair)} confirm=True"
    if not is_managed:  # Pacemaker's tool would restart nothing, and say that all is well
        mend = f"on {node}: {how_to_stop(pair)}, then service {pair['service']} start"
    elif instead:
        mend = f"salt-run cmha.failover {pair['pair']}{where}"
    every = here["every"]
    looks = (
        f"Pacemaker will detect the failure within {every:g} s"
        if every
        else "Pacemaker won't restart it: no enabled monitor operation is set to recover it"
    )
    if not is_managed:
        looks = (
            f"the resource is unmanaged; run crm_resource --refresh --resource {resource} before Pacemaker "
            "manages it again"
        )
    if fact["cluster"] is None and not fact["hangs"]:
        looks = f"the cluster is stopped on {node}"
    starts_again = bool(every) and is_managed
    host = host_of(pair, node)
    look_there = f"{looks}; see {crm_mon.logs(pair['service'])} there"
    if here["running"] is False:
        text = f"{resource} doesn't run on {node}, though Pacemaker lists it as started"
        if here["owner"]:
            why = f"{looks}; the server's log says: the database is owned by {here['owner']}"
            return [Finding("database-owned", ERROR, text, why, host)]
        return [Finding("service-dead", ERROR, text, look_there, host)]
    if fact["frozen"]:
        text = f"{resource} hangs on {node}: {fact['frozen']}"
        advice = _wake(pair, node, fact, mend, starts_again)
        return [Finding("service-frozen", ERROR, text, advice, host)]
    if _is_half_there(fact):
        text = (
            f"{resource} has failed on {node}, though Pacemaker lists it as started: {here['text']}"
        )
        return [Finding("service-dead", ERROR, text, look_there, host)]
    if fact["answers"] is False:
        text, advice = _why_silent(pair, node, fact, service, mend)
        facts = {"running_since": service["since"]} if service["since"] else {}
        return [Finding("service-not-answering", ERROR, text, advice, host, facts=facts)]
    return []


def _why_silent(pair, node, fact, service, mend):
    """The text and the advice for a server that runs, and gives no page."""
    resource, life, logs = pair["resource"], fact.get("life"), crm_mon.logs(pair["service"])
    silent = f"{resource} doesn't answer on port {pair['port']} of {node}"
    if fact.get("broken"):
        return f"{silent}: {fact['broken']}", mend
    if life and life["has_served"]:
        return (
            f"{silent}, though the same process answered earlier",
            f"see {logs} there; if it hangs: {mend}",
        )
    state, since = service_state.read(service), service["since"]
    if state.is_upgrading:
        advice = f"wait, because the first start of a new version upgrades the database; see {logs} there"
        return f"{silent}, and may still be starting", advice
    if state.phase is Phase.STARTING and life and life["began"]:
        return status_life.tell_start(resource, node, life), f"wait, and watch {logs} on that host"
    began = f" {ages.since(since)}" if since else ""
    text = f"{silent}; it has been running{began} and may still be starting"
    return text, f"see {logs} there; if it hangs: {mend}"


def _wake(pair, node, fact, mend, starts_again):
    """A process that is stopped doesn't end when it is told to: a failover would wait for it for minutes."""
    process = fact["frozen_pid"]
    if not process:
        return mend
    then = (
        "Pacemaker restarts the service"
        if starts_again
        else f"then run service {pair['service']} start"
    )
    return f"on {node}: kill -CONT {process}; if the process still hangs, kill -KILL {process}, and {then}"


def _failed(pair, found, facts):
    resource, nodes = pair["resource"], found["nodes"]
    failed = f"{resource} has failed on {' and '.join(nodes) or 'no host'}"
    host = host_of(pair, nodes[0]) if len(nodes) == 1 else None
    clean_up = f"crm_resource --cleanup --resource {resource}"
    # as after a stop that failed; Pacemaker then says, too, that it doesn't manage it
    if found["blocked"]:
        text = f"{failed} and is blocked, so Pacemaker won't recover it"
        return Finding(
            "service-blocked",
            ERROR,
            text,
            f"make sure that the service is stopped on that host, then run {clean_up}",
            host,
        )
    if not found["managed"]:  # a node or a cluster in maintenance, too
        text = f"{failed} and is unmanaged, so Pacemaker won't recover it"
        return Finding("service-unmanaged", ERROR, text, host=host)
    if any(_waits_for_fencing(node, facts) for node in nodes):
        text = f"{failed}, and Pacemaker is waiting for that host to be fenced"
        return Finding("fencing-pending", ERROR, text, host=host)
    if any(node in facts and facts[node]["service"]["every"] is None for node in nodes):
        text = (
            f"{failed}, and Pacemaker won't restart it: no enabled monitor operation is set to recover it "
            "(on-fail)"
        )
        return Finding("no-monitor", ERROR, text, f"fix the cause, then run {clean_up}", host)
    text, logs = f"{failed}; Pacemaker is recovering it", crm_mon.logs(pair["service"])
    return Finding("service-in-transition", ERROR, text, f"see {logs} there", host)


def _waits_for_fencing(node, facts):
    seen = [fact["cluster"]["nodes"].get(node) for fact in facts.values() if fact["cluster"]]
    return any(each and each["unclean"] for each in seen)
