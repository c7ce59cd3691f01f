"""
What stands against working on a pair, found in the facts that its hosts give.

Pure functions. The facts are ``cmha_host.fitness``'s.
"""

import re
from collections import namedtuple

from _cmha.checks import (
    database_change,
    host_findings,
    joiners,
    layout,
    mtu,
    pause,
    preflight_corosync,
    preflight_packages,
    preflight_pillar,
    preflight_salt,
    standby,
    status_guard,
    stop_by_hand,
    takeover,
)
from _cmha.checks import preflight_fencing as cmha_fence_checks
from _cmha.checks import server as server_checks
from _cmha.checks import status_service as cmha_service
from _cmha.cloudera import database as scm_database
from _cmha.corosync import quorum_device
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import values as cib_values
from _cmha.util import commands
from _cmha.util import versions as version_order
from _cmha.util.findings import ERROR, WARNING, Finding, only_host

# The guide's. Before it, crm_resource can't take back what a move leaves in the CIB.
_OLDEST_PACEMAKER = "1.1.10"
# The first that reads the unit of a fence device's times
_FIRST_WITH_UNITS = "2.1.8"


def judge(pair, facts, pillar, asked, answered, test=None):  # noqa: PLR0917
    """
    What is wrong with a pair before anything is touched.

    pair
        The pair, as ``cmha_site.site`` makes it; perhaps with ``last_served``, see ``server_version.load``.
    facts
        By minion id, what ``cmha_host.fitness`` returned, of those hosts that answered.
    pillar
        The digest of the pillar that the master compiled for these hosts.
    asked, answered
        When the hosts were asked and had answered, by the master's clock, in seconds of the epoch.
    test
        The run's argument ``test``, if it has one.

    Returns ``(errors, warnings)``, two lists of findings.
    What the pillar's ``preflight:ignore`` names is a warning.
    """
    case = _Case(pair, facts, pillar, asked, answered, test)
    elsewhere = _pillars(case)
    if elsewhere:
        # what such a host says of the pair is about another pair
        return elsewhere, []
    errors, warnings = [], []
    all_answered = len(facts) == len(pair["nodes"])
    for check in _CHECKS:
        if check.needs_all and not all_answered:
            continue
        may_stop = check.weight == _ALWAYS or (
            check.weight == _UNLESS_IGNORED and check.name not in pair["preflight"]["ignore"]
        )
        for finding in check.find(case):
            if may_stop and finding.severity == ERROR:
                errors.append(finding)
            else:
                warnings.append(finding.with_severity(WARNING))
    return errors, warnings


def ignorable():
    """The names of the checks that pillar may ignore (``preflight:ignore``)."""
    names = (check.name for check in _CHECKS if check.weight == _UNLESS_IGNORED)
    return tuple(dict.fromkeys(names))


def _pillars(case):
    return [
        Finding(
            "pillar-differs",
            ERROR,
            f"the pillar on {host} differs from the pillar that this master compiles for it",
            f"check the minion's pillarenv, saltenv and grains, and run salt {host} saltutil.refresh_pillar",
            host,
        )
        for host, each in case.facts.items()
        if each["pillar"] != case.pillar
    ]


def _nodes(pair):
    return {node["id"]: node for node in pair["nodes"]}


def _peer(pair, host):
    return next(node for node in pair["nodes"] if node["id"] != host)


# --- each check: findings of one pair ------------------------------------------------------------


def _wrong_servers(case):
    return joiners.find_for_preflight(case.pair, case.facts, case.pair.get("last_served", {}))


def _unfit_hosts(case):
    """Without a warning of what is refused."""
    refused = {each.code for each in _wrong_servers(case)}
    found = standby.find_for_preflight(case.pair, case.facts)
    return [each for each in found if each.code not in refused]


def _stopped_by_hand(case):
    return stop_by_hand.find_for_preflight(case.pair, case.facts)


def _foreign(case):
    return [
        takeover.foreign(host, each["cluster"])
        for host, each in case.facts.items()
        if "another" in (each["cluster"]["is"], each["conf"])
    ]


def _accidents(case):
    return takeover.find_accidents(case.facts)


def _nodenames(case):
    pair, facts = case.pair, case.facts
    nodes = _nodes(pair)
    return [
        Finding(
            "node-name-mismatch",
            ERROR,
            f"{host} has the host name {each['nodename']} (uname -n), but its node name in pillar is "
            f"{nodes[host]['name']}",
            f"set {_of_node(pair, host, 'name')}, or change the host name",
            host,
            _of_node(pair, host, "name"),
        )
        for host, each in facts.items()
        if not _same_host(each["nodename"], nodes[host]["name"])
        # a cluster that was made with these names goes on with them
        and each["cluster"]["is"] != "this pair"
    ]


def _of_node(pair, host, key):
    return f"cmha:pairs:{pair['pair']}:nodes:{host}:{key}"


def _same_host(one, other):
    short, long = sorted((one.lower(), other.lower()), key=len)
    return long == short or long.startswith(f"{short}.")


def _addresses(case):
    found = []
    for host, each in case.facts.items():
        wanted = _nodes(case.pair)[host]["addresses"]
        path = _of_node(case.pair, host, "addresses" if len(wanted) > 1 else "address")
        found += [
            Finding(
                "address-missing",
                ERROR,
                f"{host} doesn't have the address {address} (its addresses are "
                f"{', '.join(each['addresses'])})",
                f"set {path}",
                host,
                path,
            )
            for address in wanted
            if address not in each["addresses"]
        ]
    return found


def _names(case):
    pair, facts = case.pair, case.facts
    for host, each in facts.items():
        name = _peer(pair, host)["name"]
        found = each["resolves"].get(name)
        if not found:
            yield Finding(
                "peer-unresolved",
                ERROR,
                f"{host} can't resolve the name of its peer, {name}",
                "check DNS or /etc/hosts",
                host,
            )
        elif any(address == "::1" or address.startswith("127.") for address in found):
            yield Finding(
                "peer-resolves-to-loopback",
                ERROR,
                f"{host} resolves {name}, its peer's name, to a loopback address ({', '.join(found)})",
                "correct /etc/hosts on that host",
                host,
            )


def _ports(case):
    pair, facts = case.pair, case.facts
    for host, each in facts.items():
        peer = _peer(pair, host)
        if each["running"]:
            both_ours = all(_runs_this_pair(fact) for fact in facts.values())
            if both_ours and peer["address"] not in each["members"]:
                yield Finding(
                    "split-brain",
                    ERROR,
                    f"Corosync runs on {host} and {peer['id']}, but they haven't formed one cluster: the "
                    f"membership on {host} is {', '.join(each['members']) or 'empty'}",
                    f"check the network between the hosts, and {pair['corosync']['logging']['logfile']}. If "
                    "a pillar change caused this, restore the old values, and set preflight: {ignore: "
                    "[reach]} for this run",
                    host,
                )
            continue
        for port, outcome in each["ports"].items():
            if outcome != "heard" and _was_tried(facts):
                yield Finding(
                    "port-blocked",
                    ERROR,
                    f"{host} receives no packets from {peer['id']} on UDP port {port} ({outcome})",
                    "check the network and the firewalls between the hosts",
                    host,
                )


_FOR_SILENT_QNETD = (
    "check that qnetd in pillar is a minion id, and that this minion answers the master"
)


def _device(case):
    """A new one, that the running pair would get."""
    return _of_silent_device(case, lambda fact: fact["device_is_new"])


def _known_device(case):
    """Both hosts have the quorum without its vote."""
    return _of_silent_device(case, lambda fact: not fact["device_is_new"])


def _of_silent_device(case, is_meant):
    pair, facts = case.pair, case.facts
    if not quorum_device.declared(pair) or pair["qnetd"]:
        # what cmha sets up need not answer before
        return []
    net = quorum_device.declared(pair)["net"]
    return [
        Finding(
            "qdevice-unreachable",
            ERROR,
            f"{host} can't connect to the quorum device {net['host']} ({each['device_silent']})",
            _FOR_SILENT_QNETD
            if pair["finds_device"]
            else "check that corosync-qnetd is running on the quorum device, and check the network and the "
            "firewalls",
            host,
        )
        for host, each in facts.items()
        if each["device_silent"] and is_meant(each)
    ]


def _second_servers(case):
    """Nobody may ignore it: when its cluster starts, Pacemaker finds the service twice, and restarts it."""
    served = {node for each in case.facts.values() for node in each["started"]}
    stop = cmha_service.how_to_stop(case.pair)
    for node in case.pair["nodes"]:
        # of a host that has left in order, Pacemaker still says what ran there
        others = served - {node["name"]}
        if others and case.facts.get(node["id"], {}).get("outside"):
            yield Finding(
                "service-runs-twice",
                ERROR,
                f"{case.pair['resource']} runs on {node['id']} outside the cluster, and also runs on "
                f"{' and '.join(others)}",
                f"stop it on {node['id']} first: {stop}",
                node["id"],
            )


def _own_failovers(case):
    """Nobody may ignore it: Pacemaker keeps one server stopped, that mode wants both."""
    facts = case.facts
    return [
        Finding(
            "builtin-failover-on",
            ERROR,
            f"{host} has Cloudera Manager's built-in high availability enabled "
            "(-Dcom.cloudera.cmf.haMode=true in CMF_JAVA_OPTS), which needs both servers to run, but "
            "Pacemaker would keep one stopped",
            "either set that option to false, or remove this pair from pillar",
            host,
        )
        for host, each in facts.items()
        if each["own_failover"]
    ]


def _uncertified(case):
    """Nobody may ignore it: such a node would be stopped, and couldn't start."""
    pair, facts = case.pair, case.facts
    if pair["qnetd"]:
        return []
    return [
        Finding(
            "qdevice-no-certificate",
            ERROR,
            f"{host} has no quorum device certificate for the cluster {pair['cluster_name']}",
            _FOR_SILENT_QNETD
            if pair["finds_device"]
            else f"create one with corosync-qdevice-net-certutil (salt {host} state.apply cmha.packages "
            "installs that tool), or set tls: 'off' in corosync:quorum:device:net",
            host,
        )
        for host, each in facts.items()
        if not each["certified"]
    ]


def _runs_this_pair(fact):
    # and not the one-node cluster that Debian's packages start
    return fact["running"] and fact["cluster"]["is"] == "this pair"


def is_unheard(pair, facts):
    """
    Whether it stands against a pair that its hosts have tried to hear each other, and one of them didn't.

    pair, facts
        See ``judge``.
    """
    if len(facts) < 2 or "reach" in pair["preflight"]["ignore"] or not _was_tried(facts):
        return False
    return any({"silent", "one way"} & {*each["ports"].values()} for each in facts.values())


def _was_tried(facts):
    """Whether silence means anything: both hosts listened, and their own firewalls let the pair talk."""
    return all(not each["running"] and each["firewall_open"] for each in facts.values())


def _untried_ports(case):
    facts = case.facts
    if any(each["running"] for each in facts.values()) or _was_tried(facts):
        return []
    silent = {
        port
        for each in facts.values()
        for port, outcome in each["ports"].items()
        if outcome != "heard"
    }
    if not silent:
        return []
    return [
        Finding(
            "ports-untested",
            WARNING,
            f"the hosts can't reach each other on UDP {' and '.join(sorted(silent))} yet; cmha hasn't "
            "opened these ports in their firewalls",
        )
    ]


# What two versions of it mean for a pair
_MEANS = {
    "pacemaker": ". A host with an older Pacemaker may be unable to rejoin after it leaves the cluster"
}


def _versions(case):
    pair, facts = case.pair, case.facts
    yield from preflight_packages.find_unavailable_pacemaker(facts)
    for name in ("corosync", "pacemaker"):
        found = {host: _version(each, name) for host, each in facts.items()}
        found = {host: version for host, version in found.items() if version}
        if _differ(found, facts, name) and name not in pair["versions"]:
            there = ", ".join(
                f"{version} on {host}{'' if facts[host][name] else ' (to be installed)'}"
                for host, version in found.items()
            )
            yield Finding(
                "version-mismatch",
                ERROR,
                f"the hosts have different versions of {name}: {there}",
                "upgrade the older one, or set the version that you want in "
                f"cmha:versions{_MEANS.get(name, '')}",
                path="cmha:versions",
                subject=name,
            )
    for host, each in facts.items():
        version = _version(each, "pacemaker")
        if version and version_order.is_before(version, _OLDEST_PACEMAKER):
            has = "has" if each["pacemaker"] else "would get"
            yield Finding(
                "pacemaker-unsupported",
                ERROR,
                f"{host} {has} pacemaker {version}, but cmha needs {_OLDEST_PACEMAKER} or later",
                "upgrade Pacemaker",
                host,
            )


def _version(facts, name):
    """The version that is there, or else the one that an installation would bring."""
    return facts[name] or facts["to_come"].get(name)


def _differ(found, facts, name):
    """Of what is to come only the version itself is known."""
    if not all(facts[host][name] for host in found):
        found = {host: re.match(r"[0-9.]*", version)[0] for host, version in found.items()}
    return len(set(found.values())) > 1


def _services(case):
    pair, facts = case.pair, case.facts
    found = []
    for host, each in facts.items():
        service, agent = each["service"], each["agent"]
        if not each["has_service"]:
            found.append(
                Finding(
                    "service-not-installed",
                    ERROR,
                    f"the service {service} isn't installed on {host}",
                    "install it first",
                    host,
                )
            )
        elif not each["has_agent"]:
            hint = (
                f"if the service is a systemd unit, set {_of_agent(pair)} to ocf:cm:server; that change "
                "restarts a running service"
            )
            found.append(
                Finding(
                    "resource-agent-missing",
                    ERROR,
                    f"{host} doesn't have the resource agent {agent}",
                    hint if agent.startswith("lsb:") else None,
                    host,
                )
            )
    return found or _agents(pair, facts)


def _agents(pair, facts):
    """Hosts choose by what they have, and one cluster has one agent."""
    found = {host: each["agent"] for host, each in facts.items()}
    if server_checks.agree_on_agent(facts):
        return []
    there = ", ".join(f"{agent} on {host}" for host, agent in found.items())
    return [
        Finding(
            "resource-agent-mismatch",
            ERROR,
            f"the hosts would use different resource agents for {pair['resource']}: {there}",
            f"install the same package on both hosts, or set {_of_agent(pair)}",
            path=_of_agent(pair),
        )
    ]


def _of_agent(pair):
    return f"cmha:pairs:{pair['pair']}:pacemaker:primitives:{pair['resource']}:agent"


def _changed_database(case):
    is_built = any(each.get("started") for each in case.facts.values())
    return [
        *database_change.find(case.pair, case.facts, is_built),
        *database_change.warn_of_moved_name(case.pair, case.facts, is_built),
    ]


def _databases(case):
    found = {host: each["database"] for host, each in case.facts.items()}
    return scm_database.different(found) + scm_database.mortal(case.pair["nodes"], found)


def _clocks(case):
    """A host's clock was read at some time between question and answer: only what is off for certain
    counts."""
    pair, facts, asked, answered = case.pair, case.facts, case.asked, case.answered
    bound = pair["preflight"]["clock_difference"]
    for host, each in facts.items():
        behind, ahead = asked - each["time"], each["time"] - answered
        off, way = max((behind, "behind"), (ahead, "ahead of"))
        if off > bound:
            yield Finding(
                "clock-skew",
                ERROR,
                f"{host}'s clock is {off:.0f} s {way} this master's; the allowed difference is {bound} s "
                "(cmha:preflight:clock_difference)",
                "check NTP on that host",
                host,
            )


# --- what is no error ----------------------------------------------------------------------------


def _heard_by_others(case):
    return list(case.pair["heard_by"])


def _unknown_platforms(case):
    taken = {}
    for host, each in case.facts.items():
        if each.get("treated_as"):
            taken.setdefault((each["platform"], each["treated_as"]), []).append(host)
    return [
        Finding(
            "platform-unknown",
            WARNING,
            f"{' and '.join(hosts)}: cmha has no data for the platform {platform} yet, and treats it as "
            f"{known}",
            "if another platform is a closer match, set cmha:platform in pillar",
            only_host(hosts),
            "cmha:platform",
        )
        for (platform, known), hosts in taken.items()
    ]


def _missing_crmsh(case):
    hosts = [host for host, each in case.facts.items() if each.get("lacks_crmsh")]
    text = f"{' and '.join(hosts)}: crm isn't installed, and cmha doesn't need it"
    advice = (
        "to install crm, set cmha:crmsh:repository; to silence this warning, set cmha:crmsh:install to "
        "false"
    )
    finding = Finding("crmsh-missing", WARNING, text, advice, only_host(hosts), "cmha:crmsh")
    return [finding] if hosts else []


def _doubtful_fencing(case):
    versions = [_version(each, "pacemaker") or "" for each in case.facts.values()]
    is_old = any(version_order.is_before(version, _FIRST_WITH_UNITS) for version in versions)
    found = case.pair["fencing"]["findings"]
    return [Finding(**each) for each in found["doubts"] + (found["misread"] if is_old else [])]


def _shared_devices(case):
    return case.pair["fencing"].get("shared", [])


def _misunderstood(case):
    """What the agents don't know, Pacemaker would pass on all the same."""
    hosts = {}
    for host, each in case.facts.items():
        for line in each["misunderstood"]:
            hosts.setdefault(line, []).append(host)
    return [
        Finding(
            "unknown-parameter",
            ERROR,
            f"{line} (on {' and '.join(of)}; to use the parameter anyway, set allow_unknown: [NAME] in "
            "pillar)",
            host=only_host(of),
        )
        for line, of in hosts.items()
    ]


def _left_in_maintenance(case):
    """Told here too: what is refused may be what keeps the cluster in it."""
    paused = next(filter(None, (each.get("paused") for each in case.facts.values())), None)
    if paused:
        return [pause.to_finding(case.pair, paused)]
    if not any(each.get("in_our_maintenance") for each in case.facts.values()):
        return []
    return [
        Finding(
            "cmha-maintenance",
            WARNING,
            "an unfinished orchestration left the cluster in maintenance mode: nothing fails over until an "
            "orchestration completes",
            crm_commands.by_hand_out_of_maintenance(commands.on_pair("resume", case.pair)),
            separator=". ",
        )
    ]


def _policy(case):
    return cib_values.quorum_policy(case.pair["pacemaker"]["properties"])


def _a_vote_for_nothing(case):
    pair = case.pair
    if not quorum_device.declared(pair) or _policy(case) not in ("ignore", "freeze"):
        return []
    if _policy(case) == "freeze" and cib_values.fences(pair["pacemaker"]["properties"]):
        return []  # the host without the vote fences nobody
    return [
        Finding(
            "qdevice-no-effect",
            WARNING,
            f"the vote of the quorum device has no effect, since no-quorum-policy is {_policy(case)}",
            "set no-quorum-policy: stop",
        )
    ]


def _rules_that_a_boot_forgets(case):
    firewall, boot = case.pair["firewall"], case.pair["start_on_boot"]
    forgets = [host for host, each in case.facts.items() if each["firewall"] == "iptables"]
    if boot == "never" or not firewall["enabled"] or not forgets or firewall["save"]:
        return []
    return [
        Finding(
            "firewall-not-saved",
            WARNING,
            f"start_on_boot is {boot}, but the firewall rules don't survive a reboot of "
            f"{' and '.join(forgets)}: a host that can't reach its peer after a reboot may start a second "
            "server",
            "set firewall:save",
            only_host(forgets),
        )
    ]


def _rules_that_nothing_loads(case):
    return [
        finding.on(host)
        for host, each in case.facts.items()
        for finding in host_findings.from_json(each["rules_not_loaded"])
    ]


# --- all checks ----------------------------------------------------------------------------------

# What a pair's hosts said, and when
_Case = namedtuple("_Case", "pair facts pillar asked answered test")

# A check's name is the word by which pillar ignores it (preflight:ignore);
# weight, whether an error that it finds stays one; find, what gives its findings; needs_all, whether it needs
# the answers of all hosts
_Check = namedtuple("_Check", "name weight find needs_all", defaults=(False,))
_ALWAYS, _UNLESS_IGNORED, _NEVER = "always", "unless ignored", "never"

_CHECKS = (
    _Check("maintenance", _NEVER, _left_in_maintenance),
    _Check("doubtful pillar", _NEVER, preflight_pillar.doubts),
    _Check("keys without effect", _NEVER, preflight_pillar.keys_without_effect),
    _Check("heard by others", _NEVER, _heard_by_others),
    _Check("platform", _NEVER, _unknown_platforms),
    _Check("crmsh", _NEVER, _missing_crmsh),
    _Check("authentication", _NEVER, preflight_corosync.find_open_traffic),
    _Check("fencing", _NEVER, cmha_fence_checks.off),
    _Check("weak fencing", _NEVER, cmha_fence_checks.weak),
    _Check("open passwords", _NEVER, cmha_fence_checks.open_passwords),
    _Check("other fence devices", _NEVER, cmha_fence_checks.others),
    _Check("votes", _NEVER, _a_vote_for_nothing),
    _Check("firewall at boot", _NEVER, _rules_that_a_boot_forgets),
    _Check("firewall at boot", _NEVER, _rules_that_nothing_loads),
    _Check("own protection", _NEVER, lambda case: server_checks.find_unprotected(case.facts)),
    _Check("start guard", _NEVER, lambda case: status_guard.advise(case.facts)),
    _Check("hold", _NEVER, lambda case: stop_by_hand.find_impossible(case.facts)),
    _Check("rival states", _NEVER, lambda case: preflight_salt.find_rivals(case.facts)),
    _Check("upgrades", _NEVER, lambda case: preflight_salt.find_upgrades(case.facts)),
    _Check("layout", _NEVER, lambda case: layout.find_for_preflight(case.pair, case.facts)),
    _Check("database in use", _NEVER, _changed_database),
    _Check("test mode", _ALWAYS, lambda case: preflight_salt.find_test_mode(case.facts, case.test)),
    _Check("stop by hand", _ALWAYS, _stopped_by_hand),
    _Check("foreign", _ALWAYS, _foreign),
    _Check("takeover", _UNLESS_IGNORED, _accidents),
    _Check("accidents", _ALWAYS, lambda case: takeover.find_accidents(case.facts, takeover.AFTER)),
    _Check("nodename", _UNLESS_IGNORED, _nodenames),
    _Check("address", _UNLESS_IGNORED, _addresses),
    _Check("keys", _NEVER, preflight_corosync.find_other_keys),
    _Check("corosync build", _ALWAYS, preflight_corosync.find_missing_features),
    _Check("sctp", _NEVER, preflight_corosync.find_sctp_links),
    _Check("resolve", _UNLESS_IGNORED, _names),
    _Check("reach", _UNLESS_IGNORED, _ports, needs_all=True),
    _Check("reach", _UNLESS_IGNORED, _device),
    _Check(mtu.CHECK, _UNLESS_IGNORED, lambda case: mtu.find_lost_packets(case.facts)),
    _Check("vote", _NEVER, _known_device),
    _Check("versions", _UNLESS_IGNORED, _versions),
    _Check("service", _UNLESS_IGNORED, _services),
    _Check("database", _UNLESS_IGNORED, _databases),
    _Check("standby", _UNLESS_IGNORED, _unfit_hosts),
    _Check("server version", _ALWAYS, _wrong_servers),
    _Check("other sites", _UNLESS_IGNORED, _shared_devices),
    _Check("clock", _UNLESS_IGNORED, _clocks),
    _Check("fence devices", _UNLESS_IGNORED, _doubtful_fencing),
    _Check("second server", _ALWAYS, _second_servers),
    _Check("own failover", _ALWAYS, _own_failovers),
    _Check("watchdog", _ALWAYS, cmha_fence_checks.watchdogs),
    _Check("fence agents", _ALWAYS, cmha_fence_checks.strangers),
    _Check("parameters", _ALWAYS, _misunderstood),
    _Check("fencing forgotten", _ALWAYS, cmha_fence_checks.forgotten),
    _Check("no fence device", _ALWAYS, cmha_fence_checks.missing_devices),
    _Check("certificate", _ALWAYS, _uncertified),
    _Check("untried ports", _NEVER, _untried_ports, needs_all=True),
)
