"""
What the runner asks of a host: facts for preflight, plan and status.

Pillar is compiled anew for each answer, so that none is given from an old one; once for those of one look
(see ``bounded.look``). No answer holds a secret.
"""

import contextlib
import os
import socket
import time
from dataclasses import replace

import salt.utils.network
from salt.exceptions import CommandExecutionError, SaltException

from _cmha.checks import host_findings, takeover
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import guard_tag, heal_constraint, pause_mark
from _cmha.cloudera import api as scm_api
from _cmha.cloudera import database as scm_database
from _cmha.cloudera import heal_note, http_check, needs_layout
from _cmha.cloudera.needs import with_replaced
from _cmha.corosync import quorum_device
from _cmha.corosync import totem as corosync_totem
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import manual, stop_timeout
from _cmha.host.answers import (
    cmha_highstate,
    cmha_seen,
    cmha_takeover,
    crm_forecast,
    pacemaker_package,
    site_salt,
)
from _cmha.host.cloudera import (
    cmha_failed_start,
    cmha_life,
    cmha_needs,
    cmha_roles,
    cmha_served,
    cmha_stores,
    scm_settings,
)
from _cmha.host.configuration import crm_change, formula_map, hold_map
from _cmha.host.corosync import (
    cmha_conf,
    cmha_corosync,
    cmha_packet_filter,
    cmha_qdevice,
    corosync_mtu,
    corosync_ports,
    shared_key,
)
from _cmha.host.dunders import __grains__, __opts__, __pillar__, __salt__
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import cib_disk, cmha_resource_agent, crm, crm_agents
from _cmha.host.sbd import cmha_sbd, sbd_devices
from _cmha.host.system import (
    automatic_reboots,
    cmha_bounded,
    cmha_daemons,
    cmha_services,
    start_guard,
)
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import api_login, spelling
from _cmha.pillar import platform as cmha_platform
from _cmha.pillar import site as cmha_site
from _cmha.util import commands as cmha_advice
from _cmha.util import findings, host_fault, refused_logins, salt_internals
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_fault import HostFaultError

# Seconds in which a tool that a look needs has to answer; and all of them
_FOR_EACH, _FOR_ALL = 4, 10
_API_SECONDS = 4
# What is seen of the cluster for this host alone
_NO_ANSWER = ("cib", "waits")
# The items of preflight:skip that connect, log in or run agents: without pillar, nobody knows that they may
_ONLY_WITH_PILLAR = ("database", "database login", "server", "dependencies")


# --- facts ---------------------------------------------------------------------------------------


def fitness(saltenv=None, pillarenv=None, is_idle=False):
    """What preflight has to know about this host. One that ``is_idle`` doesn't render its highstate."""
    with cmha_bounded.look():
        return _fitness(saltenv, pillarenv, is_idle)


def _fitness(saltenv, pillarenv, is_idle):
    now = time.time()
    pillar = _pillar(saltenv, pillarenv, whole=True)
    cmha = _mapping(pillar, saltenv)
    agent = cmha["pacemaker"]["primitives"][cmha["resource"]]["agent"]
    is_server = cmha["role"] == "server"
    running = cmha_corosync.running()
    members = cmha_corosync.members().values()
    # before a package manager is asked, which may take its time: the peer tries at the same time
    heard = {} if running else _ports(cmha, may_run=True)
    probed = corosync_mtu.probe(cmha, 2) if "heard" in heard.values() else []
    cib = crm.query()
    maintenance = cib_configuration.maintenance(cib)
    versions = {
        "corosync": cmha_corosync.version(),
        "pacemaker": crm.version(),
    }
    other_states = [] if is_idle else site_salt.read_other_states(__salt__)
    package = None
    if not versions["pacemaker"]:
        package = pacemaker_package.seek(__salt__, cmha["crmsh"], other_states)
    unfit_sbd = _sbd_unfit(cmha, running, cib)
    return {
        "pillar": cmha_site.digest(pillar),
        "time": now,
        "nodename": os.uname().nodename,
        "platform": cmha["platform"],
        "treated_as": cmha["treated_as"],
        "lacks_crmsh": cmha["crmsh"].get("missing", False),
        "addresses": _addresses(),
        "resolves": {node["name"]: _resolved(node["name"]) for node in cmha["nodes"]},
        **versions,
        "pacemaker_package": package,
        "to_come": {
            name: cmha_daemons.to_come(name, cmha["versions"].get(name))
            for name, version in versions.items()
            if not version
        },
        "agent": agent,
        "adopts": _agents_to_adopt(cmha),
        "has_agent": agent.startswith("ocf:cm:") or cmha_resource_agent.installed(agent),
        "service": cmha["service"],
        "has_service": cmha_services.there(cmha["service"]),
        "started": _started(cmha) if running else [],
        "outside": not crm.running() and _said_by_agent(cmha) == "running",
        "cluster": cmha_corosync.cluster(cmha["nodes"]),
        "conf": cmha_conf.whose(cmha["nodes"]),
        "takeover": cmha_takeover.changes(cmha, pillar),
        "running": running,
        "pacemaker_runs": crm.running(),
        "members": [each["address"] for each in members if each["status"] == "joined"],
        "ports": heard,
        "packets": probed,
        "firewall_open": all(
            _is_there(rule, cmha["firewall"]["backend"]) for rule in cmha["rules"]
        ),
        "firewall": cmha["firewall"]["backend"],
        "rules_not_loaded": _why_rules_are_not_loaded(cmha),
        "authenticated": cmha["authenticated"],
        "key": shared_key.describe(cmha),
        "corosync_lacks": _missing_features(cmha),
        "device_silent": _of_device(cmha, cmha_qdevice.reaches),
        "device_is_new": bool(_of_device(cmha, cmha_qdevice.is_new)),
        "device_host": _of_device(cmha, lambda host, _port: host),
        "own_failover": is_server and scm_settings.own_failover(cmha["service"]),
        "protection": scm_settings.protection(cmha["service"]) if is_server else None,
        "database": _database() if is_server else None,
        "needs": _needs_for_preflight(cmha, cib, running),
        "watchdog": host_findings.to_json(unfit_sbd),
        "certified": not cmha["wants_certificate"] or cmha_qdevice.certified(cmha["cluster_name"]),
        "fenced": _can_fence(cib) and not _loses_all_fencing(cmha, cib),
        "fence_devices": cib_fencing.devices(cib),
        "no_agent": host_findings.to_json(_missing_fence_agents(cmha)),
        "misunderstood": crm_agents.misunderstood(cmha["pacemaker"], cib),
        "in_our_maintenance": maintenance["on"] and maintenance["ours"],
        "paused": pause_mark.in_force(cib),
        "test_mode": site_salt.find_test_mode(__opts__, __grains__, __pillar__),
        "start_guard": {"is_on": cmha.get("start_guard"), "is_possible": start_guard.is_possible()},
        "stopped_by_hand": None,
        **cmha_life.describe_stop_by_hand(cib),
        "cannot_hold": hold_map.is_asked_in_vain(cmha),
        "rivals": site_salt.find_rival_states(other_states, _controlled(cmha)),
        "upgraders": site_salt.find_upgrading_states(other_states)
        + automatic_reboots.find_settings(__grains__.get("os_family")),
    }


def _loses_all_fencing(cmha, cib):
    """Pillar has lost the watchdogs, which the orchestration would take away."""
    return cmha["sbd_is_over"] and not cib_fencing.devices(cib)


def _can_fence(cib):
    return cmha_fencing.on(cib) and not manual.is_all(cib)


def _missing_fence_agents(cmha):
    if cmha["fencing"]["packages"]:  # who names a package has it installed
        return []
    return cmha_fencing.strangers(cmha["fence_devices"], bool(cmha["fence_plugins"]))


def _why_rules_are_not_loaded(cmha):
    firewall = cmha["firewall"]
    if firewall["backend"] != "iptables" or not firewall["save"] or not cmha["rules"]:
        return []
    finding = cmha_packet_filter.find_missing_loader(cmha["iptables_saved"], cmha["rules"])
    return host_findings.to_json([finding] if finding else [])


def _controlled(cmha):
    return [cmha["service"], *cmha["supervisors"], *cmha["daemons"]]


def ports(saltenv=None, pillarenv=None):
    """Try whether this host hears its peer."""
    return {"ports": _ports(_mapping(_pillar(saltenv, pillarenv), saltenv))}


def packets(saltenv=None, pillarenv=None):
    """Try whether packets of Corosync's full size arrive from the peer, which has to be asked at the same
    time."""
    cmha = _mapping(_of_this_host(_pillar(saltenv, pillarenv)), saltenv)
    return {"packets": corosync_mtu.probe(cmha)}


def digest(saltenv=None, pillarenv=None):
    """A digest of the pillar that this host sees, see ``cmha_site.digest``."""
    return cmha_site.digest(_pillar(saltenv, pillarenv))


def health(known=None, saltenv=None, pillarenv=None):
    """
    What status has to know about this host and its cluster. An invalid pillar is reported in the answer.

    known
        What the master knows of this host's pair: a mapping with ``resource``, ``service`` and ``port``; the
        default is what pillar says. It may also have ``tables``, the digest for ``cmha.tables``, and
        ``backs_off``, which skips a login that was recently refused.
    """
    backs_off = bool(known and known.get("backs_off"))
    with cmha_bounded.hurry(_FOR_EACH, _FOR_ALL), refused_logins.backing_off(backs_off):
        seen = cmha_seen.cluster()
        pillar, wanted, wrong = None, None, None
        if not seen["waits"]:
            pillar, wanted, wrong = _declared(saltenv, pillarenv, (known or {}).get("tables"))
        given = known or wanted or {}
        of_service = map(given.get, ("resource", "service", "port"))
        with _in_memory(pillar):
            here = cmha_seen.service(seen, *of_service, http_check.MOST_SECONDS)
            roles = _roles(given, wanted)
            # before the slow checks: a server that had no page, and has served since, would seem to hang
            life = _life(_role(given, wanted), here, roles)
            has_page_failed = bool(here["service"]["running"]) and here["answers"] is False
            compared = _compared(seen, wanted)
            facts = {
                **{key: each for key, each in seen.items() if key not in _NO_ANSWER},
                **here,
                "needs": _needs(given, wanted, seen["cib"], seen["cluster"], has_page_failed),
                **life,
                "roles": roles,
                "api": _api(pillar, wanted) if here["service"]["running"] else None,
                "wrong": host_findings.to_json(_list_mistakes(wrong) if wrong else []),
                "saved": None
                if seen["cluster"] or seen["waits"]
                else _saved(given.get("resource")),
                "self_heal": _self_heal(seen["cib"]),
                "hasty_devices": _hasty_devices(seen),
                "due_devices": _due_devices(seen),
                "start_guard": start_guard.inspect(
                    given.get("service"), guard_tag.is_in(seen["cib"] or "")
                ),
                "pillar": pillar and cmha_site.digest(pillar),
                **compared,
                "drift": host_findings.to_json(compared["drift"]),
            }
            failures = (seen["cluster"] or {}).get("failures", ())
            cmha_failed_start.note_failures(given.get("resource"), failures)
            served = _served(given.get("service"), wanted, facts)
            needs = with_replaced(facts["needs"], served)
            return {
                **facts,
                "needs": needs,
                "served": served,
                "failed_start": cmha_failed_start.seen(),
                "ring": _ring(seen, wanted),
                "record_gaps": _record_gaps(wanted, seen["cib"], facts),
            }


def _record_gaps(cmha, cib, facts):
    if not (cmha and cib and guard_tag.is_in(cib) and facts["service"]["running"]):
        return {}
    declared = [*cmha.get("shared_directories", ())]
    if lib_dir := ((facts["needs"] or {}).get("agent") or {}).get("lib_dir"):
        declared.append(lib_dir)
    return start_guard.find_gaps(cmha["role"], cib, declared)


def _list_mistakes(error):
    return [replace(each, code="pillar-invalid") for each in host_fault.list_findings(error)]


def _life(role, facts, roles):
    is_running, deaths = bool(facts["service"]["running"]), {}
    if is_running and roles:
        cmha_life.note_start_of_roles(roles["last_seen"])
        started = max(filter(None, facts["since"].values()), default=0)
        deaths = cmha_life.count_deaths_of_roles(started)
    life = cmha_life.seen(role, is_running, facts["answers"]) if role else None
    return {"life": life, "role_deaths": deaths}


def _saved(resource):
    with contextlib.suppress(CommandExecutionError):
        cib = crm.query()
        at_start = cib_values.is_true(_properties(cib).get("startup-fencing", "true"))
        has_service = bool(resource and cib_configuration.agent(cib, resource))
        maintenance = cib_configuration.maintenance(cib)
        return {
            "has_service": has_service,
            "fences": at_start and _can_fence(cib),
            "is_paused": maintenance["on"] and not maintenance["ours"],
        }
    return None


def _hasty_devices(seen):
    is_fenced = seen["cluster"] and seen["cluster"]["fencing"] and seen["cib"]
    return stop_timeout.list_lacking(seen["cib"]) if is_fenced else []


def _due_devices(seen):
    cluster = seen["cluster"]
    if cluster and cluster["fencing"] and not seen["waits"]:
        with contextlib.suppress(CommandExecutionError):
            return crm_forecast.list_due_devices(cluster["resources"])
    return []


def _self_heal(cib):
    return heal_note.for_status() if cib and heal_constraint.read_seconds(cib) else None


def _ring(seen, cmha):
    """Missing rules count only where the peer isn't heard: a site's own may let Corosync in."""
    with contextlib.suppress(CommandExecutionError):
        if seen["cluster"] and not seen["waits"]:
            here, nodes = crm.node(), seen["cluster"]["nodes"].items()
            peers = [
                name
                for name, its in nodes
                if name != here and its["online"] and not its.get("remote")
            ]
            hears = crm.hears(peers[0]) if peers else None
            return {
                "hears": hears,
                "missing_rules": _missing_rules(cmha) if cmha and not hears else [],
            }
    return None


def _missing_rules(cmha):
    places = {}
    with contextlib.suppress(CommandExecutionError):
        for rule in cmha["rules"]:
            places.update(cmha_packet_filter.lines(cmha["firewall"]["backend"], rule))
    return [line for line, is_there in places.items() if not is_there]


def _served(service_, cmha, facts):
    if not service_:
        return None
    if facts["service"]["running"] and facts["answers"] is not False and not facts["frozen"]:
        needs_roles = not cmha or "roles" not in cmha["preflight"].get("skip", ())
        cmha_served.renew(service_, facts["roles"] if needs_roles else None)
        if cmha and cmha["role"] == "agent" and not cmha["alerts"]:  # else the beacon does
            cmha_stores.renew(cmha.get("shared_directories", ()))
    return cmha_served.seen(service_, (facts["needs"] or {}).get("cluster_mounts", ()))


@contextlib.contextmanager
def _in_memory(pillar):
    """Secrets are in no mapping: who compares them reads pillar itself, and would find what the minion got
    before somebody changed them."""
    before = __pillar__.get("cmha")
    __pillar__["cmha"] = pillar or before
    try:
        yield
    finally:
        __pillar__["cmha"] = before


def _declared(saltenv, pillarenv, digest_):
    """Pillar as it is now, and what ``_wanted`` says of it. Without pillar, why there is none."""
    try:
        pillar = _pillar(saltenv, pillarenv)
    except CommandExecutionError as error:
        return None, None, error
    return pillar, *_wanted(pillar, saltenv, digest_)


def _wanted(pillar, saltenv, digest_):
    """What the map gives this host, or why nothing. It asks the cluster, and would wait for what hangs."""
    try:
        return _mapping(pillar, saltenv, digest_), None
    except CommandExecutionError as error:
        wrong = error
    try:
        return _mapping(_of_this_host(pillar), saltenv), wrong
    except CommandExecutionError:
        return None, wrong


def _compared(seen, cmha):
    """What isn't as pillar says; ``drift`` has findings."""
    drift, at_boot = _unsaved(seen["cib"]) if seen["cluster"] else [], None
    if cmha is None:
        return {"drift": drift, "at_boot": at_boot, "device": None, "disks": {}}
    device = seen["corosync"] and quorum_device.declared(cmha)
    with host_findings.catch(drift, __grains__["id"]):
        at_boot = _at_boot(cmha)
    with host_findings.catch(drift, __grains__["id"]):
        drift += cmha_conf.drift(cmha)
        if cmha["fence_devices"]:
            drift += [
                Finding(
                    "pillar-drift",
                    WARNING,
                    f"the password file of {name} differs from pillar",
                    "run the orchestration, which tests the password from both hosts",
                    subject=name,
                )
                for name in cmha_fencing.unkept_passwords()
            ]
    if seen["cluster"] and cmha["alerts"] and not formula_map.by_ssh():
        drift += site_salt.find_idle_beacons(__salt__, __grains__["id"])
    if seen["cluster"] and seen["cluster"]["fencing"]:
        with host_findings.catch(drift, __grains__["id"]):
            drift += _unconfigured_devices(seen["cib"])
            drift += sbd_devices.missing(seen["cib"])
            properties = _properties(seen["cib"])
            drift += cmha_sbd.problems(properties, starts=True)
            quick = device and cmha_sbd.too_quick(properties, quorum_device.sync_timeout(device))
            drift += [replace(quick, code="watchdog-timeout-too-short")] if quick else []
    if seen["corosync"]:
        with host_findings.catch(drift, __grains__["id"]):
            drift += [
                Finding(
                    "pillar-drift",
                    WARNING,
                    f"SBD: {name} is {change['old'] or 'unset'}, but pillar says {change['new']}"
                    if change["new"] is not None
                    else "SBD runs, but pillar has no use for it",
                    "run the orchestration, which restarts the cluster while the service keeps running",
                )
                for name, change in _pending_of_sbd(cmha).items()
            ]
    return {
        "drift": drift + (_cib_drift(cmha) if seen["cluster"] else []),
        "at_boot": at_boot,
        "device": cmha_qdevice.status() if device else None,
        "disks": cmha_sbd.disks_found(cmha["fencing"]["sbd"]),
    }


def pending(planned=False, saltenv=None, pillarenv=None, key=None):
    """What only a reload or a restart applies to the running cluster of this host; with ``key``, once it has
    the key with that fingerprint."""
    with cmha_bounded.look():
        return _pending(planned, saltenv, pillarenv, key)


def _pending(planned, saltenv, pillarenv, key):
    pillar = _pillar(saltenv, pillarenv)
    cmha = _mapping(_of_this_host(pillar), saltenv, gets_key=bool(key))
    # the one-node cluster that Debian's packages start is taken away, and not changed
    running = cmha_corosync.cluster(cmha["nodes"])["runs"] == "this pair"
    declared = cmha_conf.declared(cmha, pillar, key) if planned else ()
    found = {"changes": {}, "way": None}
    if running:
        found = cmha_corosync.pending(*declared)
    unwritten = cmha_highstate.for_orchestration(cmha, *declared) if planned else []
    packages = cmha_daemons.other_versions(cmha["versions"]) if running else {}
    noted = cmha_corosync.refused() if found["changes"] else {}
    invalid = cmha_conf.refused(cmha, pillar) if unwritten else None
    if not invalid and (found["way"] not in (None, "reload") or packages):
        invalid = _no_restart(cmha)
    sbd = _pending_of_sbd(cmha) if running else {}
    waits = found["changes"] or packages or sbd
    accidents = cmha_takeover.changes(cmha, pillar) if planned else {}
    return {
        "running": running,
        "pacemaker": crm.running(),
        "corosync": found["changes"],
        "way": found["way"],
        "refused": [
            key
            for key, change in found["changes"].items()
            if key in noted and noted[key] == change["new"]
        ],
        "packages": packages,
        "downgrades": cmha_daemons.downgrades(packages),
        "sbd": sbd,
        "paused": pause_mark.in_force(crm.query()) if waits else None,
        "disks": cmha_sbd.disks_found(cmha["fencing"]["sbd"]),
        "unwritten": unwritten,
        "invalid": invalid,
        "takeover": takeover.unless_ignored(cmha, accidents),
        "key": shared_key.describe(cmha),
    }


def seal_key(label, public_keys, saltenv=None, pillarenv=None):
    """This host's key for Corosync, or a new one, encrypted for the hosts of its pair."""
    cmha = _mapping(_of_this_host(_pillar(saltenv, pillarenv)), saltenv)
    return shared_key.seal(cmha["key_file"], label, public_keys)


def plan(saltenv=None, pillarenv=None):
    """What pillar would change in this host's cluster, and what the cluster would do then; see
    ``crm.plan``."""
    cmha = _mapping(_of_this_host(_pillar(saltenv, pillarenv)), saltenv)
    return _plan(cmha, cmha["serves"])


def service(saltenv=None, pillarenv=None):
    """What the service's own agent says on this host, whatever the cluster believes: ``running``,
    ``stopped``, or why nobody can tell."""
    return _said_by_agent(_mapping(_of_this_host(_pillar(saltenv, pillarenv)), saltenv))


# --- helpers -------------------------------------------------------------------------------------


def _pillar(saltenv, pillarenv, whole=False):
    """What this host sees below ``cmha``. Where ``whole``, nothing else of its pillar may be wrong either:
    Salt would apply no states."""
    said = {"saltenv": saltenv, "pillarenv": pillarenv}
    environment = {key: value for key, value in said.items() if value}
    found = cmha_bounded.once(
        ("pillar", saltenv, pillarenv), lambda: _of_tested_states() or _compiled(**environment)
    )
    if whole and found.get("_errors"):
        why = " ".join(str(found["_errors"][0]).split())
        raise CommandExecutionError(
            f"{__grains__['id']}: part of this host's pillar fails to render, so Salt applies no states "
            f"on it: {why}"
        )
    return found.get("cmha")


def _of_tested_states():
    """What was compiled for states that were tested in this look, if any: that is most of a master's work."""
    found = cmha_bounded.once(("pillar of states",), dict)
    return {key: salt_internals.unmask(each) for key, each in found.items()}


def _compiled(**environment):
    try:
        return __salt__["pillar.items"](**salt_internals.UNMASK, **environment)
    except SaltException as error:
        raise cmha_advice.no_pillar(error) from None


def _of_this_host(pillar):
    return cmha_site.of_host(pillar, __grains__["id"])


def _mapping(pillar, saltenv, digest_=None, gets_key=False):
    saltenv = saltenv or __opts__.get("saltenv") or "base"
    tables = formula_map.tables(saltenv, digest_)
    cmha = cmha_bounded.once(
        ("mapping", saltenv, repr(pillar), gets_key),
        lambda: formula_map.mapping(*tables, pillar=pillar, gets_key=gets_key),
    )
    if "error" in cmha:
        raise HostFaultError.of(host_findings.from_json(cmha["mistakes"]))
    return {**cmha, "saltenv": saltenv}


def _addresses():
    """Salt's module ``network`` would start five programs for them."""
    seen = salt.utils.network.interfaces()
    return [
        *salt.utils.network.ip_addrs(interface_data=seen),
        *salt.utils.network.ip_addrs6(interface_data=seen),
    ]


def _resolved(name):
    try:
        found = socket.getaddrinfo(name, None, type=socket.SOCK_DGRAM)
    except (OSError, UnicodeError):  # a name that can't be one, as a..b
        return []
    return sorted({address[0] for *_, address in found})


def _agents_to_adopt(cmha):
    """Those that need no file of cmha's: a host is prepared before it joins."""
    if not cmha["agent_is_new"]:
        return []
    service = cmha["service"]
    has = {
        "lsb": cmha_services.has_script(service),
        "systemd": __grains__.get("init") == "systemd",
        "service": True,
    }
    return [f"{standard}:{service}" for standard, works in has.items() if works]


def _missing_features(cmha):
    """The orchestration takes a pair that awaits its key to knet with encryption, which every build has."""
    return [] if cmha["awaits_key"] else cmha_corosync.missing_features(cmha["corosync"]["totem"])


def _database():
    """Of two names, nobody else can tell whether they are one host's."""
    found = scm_settings.database()
    hosts = scm_database.places(found) if found else []
    addresses = [address for host in hosts for address in _resolved(host)]
    return {**found, "addresses": addresses} if hosts else found


def _role(pair, cmha):
    """Without pillar, only Cloudera's own name of the service tells the role."""
    roles = {"cloudera-scm-server": "server", "cloudera-scm-agent": "agent"}
    return cmha["role"] if cmha else roles.get(pair.get("service"))


def _roles(pair, cmha):
    if _role(pair, cmha) != "agent":
        return None
    if not cmha:
        return cmha_roles.seen(None)
    params = cmha["pacemaker"]["primitives"][cmha["resource"]].get("params") or {}
    return cmha_roles.seen(params.get("processes", cmha["agent_processes"]))


def _api(pillar, cmha):
    if not cmha or cmha["role"] != "agent":
        return None
    login = api_login.read(spelling.normalize(pillar))
    return login and scm_api.ask(login, cmha_bounded.stretched(_API_SECONDS))


def _needs_for_preflight(cmha, cib, running):
    needs = _needs(cmha, cmha, cib, _cluster() if running else None)
    if not needs or not running or cmha["node"]["name"] not in _started(cmha):
        return needs
    noted = cmha_served.seen(cmha["service"], needs["cluster_mounts"])
    return with_replaced(needs, noted)


def _needs(pair, cmha, cib, cluster, has_page_failed=False):
    role = _role(pair, cmha)
    declared = cmha["pacemaker"]["primitives"] if cmha else None
    skipped = cmha["preflight"].get("skip", ()) if cmha else _ONLY_WITH_PILLAR
    units = [pair.get("service"), *(cmha["supervisors"] if cmha else ())]
    try:
        return role and cmha_needs.gather(
            role,
            pair["resource"],
            cib,
            declared,
            cluster,
            skipped=skipped,
            units=units,
            has_page_failed=has_page_failed,
            site=_site(cmha) if cmha else None,
        )
    except CommandExecutionError:  # that a tool fails is told by who asks it first
        return None


def _site(cmha):
    directories = cmha.get("shared_directories", ())
    return needs_layout.Site(directories, cmha["server_names"], cmha["node"]["id"])


def _cluster():
    with contextlib.suppress(CommandExecutionError):
        return crm.status() if crm.running() else None
    return None


def _pending_of_sbd(cmha):
    return cmha_sbd.pending(cmha["fencing"]["sbd"], cmha["sbd_is_over"])


def _sbd_unfit(cmha, running, cib):
    """Of one that pillar sets up it doesn't matter whether it is there yet."""
    wanted, declared = cmha["fencing"]["sbd"], cmha["pacemaker"]
    unsafe = sbd_devices.foreseen(cib, wanted, declared, cmha["node"]["name"])
    if unsafe:
        return unsafe
    left = sbd_devices.left_behind(cib, wanted, declared)
    if wanted:
        return cmha_sbd.unfit(wanted) + left
    if left or cmha["sbd_is_over"]:
        return left
    # a cluster that starts does so with what it has, whatever pillar says
    faults = [] if running else cmha_sbd.problems(_properties(cib), starts=True)
    faults = faults or cmha_sbd.problems(declared["properties"], starts=not running)
    device = quorum_device.declared(cmha)
    quick = device and cmha_sbd.too_quick(
        declared["properties"], quorum_device.sync_timeout(device)
    )
    return faults or (
        [quick] if quick else cmha_sbd.in_the_way(declared["properties"], bool(device))
    )


def _no_restart(cmha):
    """Why Pacemaker wouldn't come back from one: it starts with the properties that it has now."""
    if cmha["fencing"]["sbd"]:
        return None
    faults = cmha_sbd.problems(_properties(crm.query()), starts=True)
    advice = "apply that fix with the orchestration first, before any change that needs a restart"
    return findings.join([*faults, advice]) if faults else None


def _properties(cib):
    return cib_configuration.model(cib, ["properties"])["properties"]


def _started(cmha):
    try:
        return crm.started(cmha["resource"])
    except CommandExecutionError:  # no such resource yet, or nobody who would know
        return []


def _said_by_agent(cmha):
    """See ``service``."""
    primitive = cmha["pacemaker"]["primitives"][cmha["resource"]]
    agent = primitive["agent"]
    # an agent of cmha's comes with the first preparation; before that whoever starts the service tells
    if agent.startswith("ocf:cm:") and not cmha_resource_agent.installed(agent):
        agent = f"service:{cmha['service']}"
    try:
        return cmha_resource_agent.monitor(agent, primitive.get("params"))
    except CommandExecutionError as error:
        return str(error)


def _ports(cmha, may_run=False):
    here = cmha["node"]
    (peer,) = (node for node in cmha["nodes"] if node["id"] != here["id"])
    seen = {}
    for link in corosync_totem.links(cmha):
        number = link["number"]
        own, other = here["addresses"][number], peer["addresses"][number]
        if link["proto"] == "udp":  # the other, sctp, can't be tried with packets
            found = corosync_ports.reaches(own, other, link["ports"], may_run=may_run)
            at = f" (link {number})" if number else ""
            seen.update({f"{port}{at}": outcome for port, outcome in found.items()})
    return seen


def _at_boot(cmha):
    """What starts at boot, by the daemons' own names."""
    daemons = cmha_site.daemons(bool(quorum_device.declared(cmha)))
    return [
        daemon
        for daemon in (*daemons, "cmha-boot", cmha["service"], *cmha["supervisors"])
        if cmha_services.at_boot(cmha_platform.service(daemon, __grains__.get("init")))
    ]


def _of_device(cmha, question):
    device = quorum_device.declared(cmha)
    if not device:
        return None
    return question(device["net"]["host"], cmha["device_port"])


def _is_there(rule, backend):
    return all(cmha_packet_filter.lines(backend, rule).values())


def _unsaved(xml):
    """What would be gone when all hosts of the cluster have been down."""
    versions = cib_disk.outdated(xml)
    if not versions:
        return []
    return [
        Finding(
            "cib-not-saved",
            WARNING,
            "Pacemaker has stopped saving its configuration on this host, perhaps because the disk was "
            f"full (version {versions[0]} is saved, the cluster has {versions[1]}), so the changes would "
            "be lost if both hosts go down",
            f"free up space in {os.path.dirname(cib_configuration.file())}, then run salt {__grains__['id']} "
            "cib_disk.save",
        )
    ]


def _unconfigured_devices(xml):
    return [
        Finding(
            "fence-device-stale",
            WARNING,
            f"the fence device {name} is no longer in the CIB, but Pacemaker on this host would still use it",
            f"on this host: stonith_admin --deregister {name} (if this warning persists: pkill -KILL -x "
            "pacemaker-fence; Pacemaker restarts that daemon)",
            subject=name,
        )
        for name in cmha_fencing.unconfigured(xml)
    ]


def _cib_drift(cmha):
    drift = []
    with host_findings.catch(drift, __grains__["id"]):
        drift += [
            Finding(
                "pillar-drift", WARNING, f"Pacemaker's configuration differs from pillar at {path}"
            )
            for path in _plan(cmha)["changes"]
        ]
    return drift


def _plan(cmha, serves=None):
    return crm_change.plan(cmha["pacemaker"], None, None, serves)
