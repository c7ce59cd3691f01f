"""
The formula's map: defaults, platform and pillar as one mapping, for state files.
"""

import glob
import json
import os
import shlex
import sys

import salt.serializers.yaml
import salt.utils.files
import salt.utils.path
import salt.utils.yaml
from salt.exceptions import CommandExecutionError

from _cmha.checks import host_findings
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import declaration as cib_declared
from _cmha.cib import heal_constraint
from _cmha.cloudera import roles, server_agent, server_names, supervisor
from _cmha.corosync import build as corosync_build
from _cmha.corosync import firewall_rules as cmha_firewall
from _cmha.corosync import firewall_syntax as packet_rules
from _cmha.corosync import log_rotation, quorum_device
from _cmha.fencing import devices as cmha_fencing
from _cmha.fencing import packages as cmha_fence_packages
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.host.configuration import fencing_map, guard_map, hold_map
from _cmha.host.corosync import cmha_conf, cmha_corosync, cmha_packet_filter, shared_key
from _cmha.host.dunders import __grains__, __opts__, __pillar__, __salt__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded, cmha_daemons, cmha_services
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import corosync_conflicts as cmha_refusals
from _cmha.pillar import corosync_settings
from _cmha.pillar import platform as cmha_platform
from _cmha.pillar import site as cmha_site
from _cmha.util import code_digest as cmha_code
from _cmha.util import commands as cmha_advice
from _cmha.util import host_fault
from _cmha.util import versions as version_order
from _cmha.util.errors import SiteError
from _cmha.util.findings import to_plain
from _cmha.util.host_fault import HostFaultError

# The last part of Salt's root directory on a host where salt-ssh runs it
_OF_SALT_SSH = "running_data"

_FIRST_WITH_ALERTS = "1.1.15"
_FIRST_COROSYNC_WITH_VOTES = "2.0"


def by_ssh():
    """Whether salt-ssh runs Salt on this host, and no minion or ``salt-call``."""
    return os.path.basename(__opts__.get("root_dir") or "") == _OF_SALT_SSH


def has_minion():
    """Whether a master's jobs run this, and so can bring this host a key."""
    return __opts__.get("file_client") != "local" and not by_ssh()


def tables(saltenv=None, digest=None):
    """What the formula knows by itself: the content of ``cmha/defaults.yaml`` and of
    ``cmha/platforms.yaml``."""
    _need_pillar()
    saltenv = saltenv or __opts__.get("saltenv") or "base"
    return cmha_bounded.once(
        ("tables", saltenv), lambda: list(map(_read, _kept(saltenv, digest) or _fetched(saltenv)))
    )


def _kept(saltenv, digest):
    """The paths of the tables in the minion's cache, if they are the master's."""
    if not digest:
        return None
    names = cmha_code.tables()
    paths = [os.path.join(__opts__["cachedir"], "files", saltenv, name) for name in names]
    is_there = all(map(os.path.isfile, paths))
    return paths if is_there and cmha_code.of_tables(saltenv, paths) == digest else None


def _fetched(saltenv):
    names = [f"salt://{name}" for name in cmha_code.tables()]
    paths = __salt__["cp.cache_files"](names, saltenv=saltenv)
    for name, path in zip(names, paths):
        if not path:
            raise HostFaultError(
                f"{__grains__['id']}: the master has no {name} in the environment {saltenv}",
                "set this minion's saltenv, or add saltenv=… to the command",
            )
    return paths


def _read(path):
    with salt.utils.files.fopen(path, encoding="utf-8") as file:
        return salt.utils.yaml.safe_load(file)


def mapping(defaults, platforms, pillar=None, gets_key=False):
    """Make one mapping of defaults, platform and pillar: what the state files print. With ``gets_key``, as
    it is once this host has a key for Corosync."""
    gets_key = gets_key or bool(shared_key.get_handed())
    try:
        _need_own_crm()
        site, pair, node = _here(defaults, _own_pillar() if pillar is None else pillar)
        supervisors = _supervisors(pair)
        is_unit = bool(supervisors) or _is_unit_only(pair["service"])
        platform = cmha_platform.platform(platforms, __grains__, is_unit, pair["platform"])
        # what is written for it before it is there has to suit what comes, whatever the platform has had
        version = cmha_corosync.version() or cmha_daemons.to_come(
            "corosync", pair["versions"].get("corosync")
        )
        major = cmha_corosync.major(platform["corosync_major"], version)
        pair = fencing_map.with_token(_for_corosync(pair, major, version, gets_key))
        rules = cmha_firewall.rules(pair)
        firewall = _firewall(pair["firewall"], platform) if rules else pair["firewall"]
        backend = firewall["backend"] if rules else None
        has_device = bool(quorum_device.declared(pair))
        devices = cmha_fencing.devices(pair, node["name"])
        for_fencing, for_sbd = _fence_packages(platform, pair, devices)
        crmsh = _crmsh(platform, pair["crmsh"])
        packages = cmha_platform.packages(platform, crmsh, backend, has_device, for_fencing)
        daemons = _services(cmha_site.daemons(has_device))
    except SiteError as error:
        mistakes = host_findings.to_json(each.to_finding() for each in error.mistakes)
        return {"error": str(error), "mistakes": mistakes}
    except (ValueError, CommandExecutionError) as error:
        mistakes = host_findings.to_json(host_fault.list_findings(error))
        return {"error": str(error), "mistakes": mistakes}
    cmha = {
        **platform,
        **pair,
        "heard_by": to_plain(pair["heard_by"]),
        "platform": platform["platform"],
        "saltenv": __opts__.get("saltenv") or "base",
        "site": site["site"],
        "server_names": server_names.of_site(site),
        "node": node,
        "orchestrate": cmha_advice.orchestrate(site["site"], pair["pair"]),
        "firewall": firewall,
        "rules": rules,
        "iptables_commands": [
            packet_rules.iptables_command(rule) for rule in rules if backend == "iptables"
        ],
        "crmsh": crmsh,
        "packages": packages + _knet_packages(platform, pair),
        "sbd_packages": for_sbd,
        "fence_devices": devices,
        "fence_delays": cmha_fencing.delays(devices),
        "fence_passwords": cmha_fence_passwords.place(),
        "fence_wrappers": fencing_map.list_wrappers(),
        "sbd_settings": os.path.join(os.path.dirname(platform["defaults_file"]), "sbd"),
        "sbd_files": fencing_map.SBD_FILES,
        "wants_certificate": quorum_device.wants_certificate(pair),
        "device_port": quorum_device.port(pair),
        "keeps_vote": has_device and __grains__.get("init") == "systemd",
        "daemons": daemons,
        "supervisors": supervisors,
        "idle_daemons": [
            each for each in _services(cmha_site.daemons(True)) if each not in daemons
        ],
        "at_boot": _services(cmha_site.at_boot(pair["start_on_boot"], has_device)),
        "alert": _alert(defaults),
        "healer": healer(pair, node, _alert(defaults)["spool"]),
        "log_rule": log_rotation.RULE,
    }
    return hold_map.with_files(guard_map.with_files(cmha))


def _for_corosync(pair, major, version, gets_key):
    """A pair that exists without a key keeps the guide's settings until the orchestration brings one, so that
    highstate, ``cmha.rejoin`` and ``cmha.patch`` work meanwhile. ``awaits_key`` says so."""
    wanted = corosync_settings.for_version(pair, major, version)
    needs_own_key = wanted["authenticated"] and not wanted["key_size"]
    has_key = gets_key or (has_minion() and os.path.exists(wanted["key_file"]))
    if needs_own_key and not has_key and cmha_conf.is_unauthenticated(pair["nodes"], major):
        wanted = corosync_settings.for_version(pair, major, version, key_by_default=False)
    return {
        **wanted,
        "gets_key": needs_own_key and gets_key,
        "awaits_key": needs_own_key and not wanted["authenticated"],
    }


def _crmsh(platform, wanted):
    """The setting as this host can follow it; ``missing`` where people would look for ``crm`` in vain."""
    source, which = platform["crmsh_from"], salt.utils.path.which
    if not wanted["install"] or wanted["repository"] or source == "distribution":
        return wanted
    if source == "host" and (which("crm") or not which("yum") or cmha_daemons.to_come("crmsh")):
        return wanted
    return {**wanted, "install": False, "missing": not which("crm")}


def _knet_packages(platform, pair):
    """Without its plugin, Corosync passes the check of its file and then doesn't start."""
    needed = corosync_build.plugin_packages(pair["corosync"]["totem"], platform.get("knet_plugins"))
    return [name for file, name in needed.items() if not glob.glob(f"/usr/lib*/kronosnet/{file}")]


def _fence_packages(platform, pair, devices):
    """What pillar names; else what the devices need and isn't there. Apart from them what belongs to an SBD
    that pillar sets up: with its package alone, Corosync doesn't start."""
    needed = _needed_for_fencing(platform, pair, devices)
    of_sbd = [name for name in needed if pair["fencing"]["sbd"] and "sbd" in name]
    return [name for name in needed if name not in of_sbd], of_sbd


def _needed_for_fencing(platform, pair, devices):
    named = pair["fencing"]["packages"]
    if named is not None:
        return named
    agents = [each["agent"] for each in devices.values()]
    needed = cmha_fence_packages.by_program(
        agents,
        platform["fence_agents"],
        platform["fence_plugins"],
        sbd=bool(pair["fencing"]["sbd"]),
    )
    missing = (name for program, name in needed.items() if not salt.utils.path.which(program))
    return list(dict.fromkeys(missing))


def _alert(defaults):
    """What the cluster's alert calls on each host, and where that leaves what it hears."""
    alert = defaults["pacemaker"]["alerts"]["cmha"]
    (spool,) = alert["recipients"].values()
    return {"agent": alert["path"], "spool": spool}


def _need_own_crm():
    """Other formulas have a module of this name, too. Where cmha's own is there, Salt loads that."""
    if "crm.export" not in __salt__:
        raise CommandExecutionError(
            f"{__grains__['id']}: the module crm on this host isn't cmha's; to install cmha's module, run "
            f"salt '{__grains__['id']}' saltutil.sync_all. See docs/platforms.md, Another module crm"
        )


def _need_pillar():
    """salt-ssh runs modules on the host while state files are rendered, and gives them no pillar. Or somebody
    has typed ``salt-run state.orch cmha``."""
    if __opts__.get("__role") == "master":
        raise HostFaultError(
            "this state is for the pair's hosts, not for the master",
            "did you mean salt-run state.orch cmha.orchestrate?",
        )
    if _is_rendered_by_ssh():
        raise CommandExecutionError(_not_by_ssh())


def _is_rendered_by_ssh():
    return by_ssh() and not __pillar__


def _not_by_ssh():
    return (
        f"{__grains__['id']}: with salt-ssh, only the whole state cmha can be applied: run salt-ssh "
        f"{__grains__['id']} state.apply cmha. See docs/salt-setups.md, Without a master"
    )


def declared(secrets=False):
    """The configuration of Pacemaker that pillar, with the defaults, declares for this host's cluster."""
    defaults, _ = tables()
    try:
        _, pair, _ = _here(defaults, __pillar__.get("cmha"))
    except ValueError as error:
        raise CommandExecutionError(f"{__grains__['id']}: {error}") from None
    return pair["pacemaker"] if secrets else cib_configuration.masked(pair["pacemaker"])


def blind_spot(agent, service):
    """What a resource agent of the server misses on this host: ``death``, ``crash loop`` or ``None``."""
    if __grains__.get("init") != "systemd":
        return None
    has_script = cmha_services.has_script(service)
    return server_agent.blind_spot(
        agent,
        has_unit=cmha_services.has_unit(service),
        script_hides_death=has_script and cmha_services.hides_death(service),
    )


def _own_pillar():
    cmha_refusals.beside(__pillar__)
    pillar = __pillar__.get("cmha")
    if not (__pillar__.get("cmha_only") or {}).get("pair"):
        return pillar
    return cmha_site.of_host(pillar, __grains__["id"])


def _here(defaults, pillar):
    """The site, the pair and the node of this host, by its pillar."""
    site = cmha_site.site(pillar, defaults, cib_declared.check_whole)
    pair, node = cmha_site.pair_of(site, __grains__["id"])
    is_new = False
    if pair["agent_by_host"]:
        agent, is_new = _agent(pair)
        if agent == server_agent.OCF:
            longer = server_agent.with_ocf_operations(defaults)
            site = cmha_site.site(pillar, longer, cib_declared.check_whole)
            pair, _ = cmha_site.pair_of(site, __grains__["id"])
        pair = cmha_site.with_agent(pair, agent)
    xml = crm.query()
    pair = _with_self_heal({**pair, "agent_is_new": is_new}, xml)
    pair = guard_map.with_setting(pair, xml)
    pair = hold_map.with_setting(pair, xml)
    pair = fencing_map.with_settings(pair, node, xml)
    is_before = version_order.is_before
    stops = cib_values.quorum_policy(pair["pacemaker"]["properties"]) == "stop"
    if stops and is_before(cmha_corosync.version(), _FIRST_COROSYNC_WITH_VOTES):
        pair = cmha_fencing.without_votes(pair)
    # what will yet be installed has them
    if pair["alerts"] and is_before(crm.version(), _FIRST_WITH_ALERTS):
        pair = cmha_site.without_alerts(pair)
    return site, pair, node


def _with_self_heal(pair: dict, xml: str) -> dict:
    """A pair with cmha's agent heals, unless pillar says no. salt-ssh leaves no library on the host."""
    said, resource = pair.get("self_heal"), pair["resource"]
    is_able = (
        pair["pacemaker"]["primitives"][resource]["agent"].startswith("ocf:cm:") and not by_ssh()
    )
    is_new = said is None and is_able and not cib_configuration.agent(xml, resource)
    if said is True or (said is None and (is_able or heal_constraint.read_seconds(xml))):
        said = heal_constraint.DEFAULT_SECONDS
    if said is not None:
        pair = {**pair, "pacemaker": heal_constraint.declare(pair["pacemaker"], resource, said)}
    return {**pair, "self_heal": said, "heal_is_new": is_new}


def healer(pair: dict, node: dict, spool: str) -> "dict | None":
    """What the script of cmha-heal is made of, quoted for the shell."""
    if by_ssh() or not pair["self_heal"]:
        return None
    settings = {
        "role": pair["role"],
        "resource": pair["resource"],
        "units": [pair["service"], *_supervisors(pair)],
        "nodes": [
            node["name"],
            *(each["name"] for each in pair["nodes"] if each["id"] != node["id"]),
        ],
        "skipped": pair["preflight"].get("skip", []),
        "roles_note": os.path.join(__opts__["cachedir"], roles.NOTE),
        "pki_dir": __opts__.get("pki_dir", ""),
        "spool": spool,
    }
    if pair.get("shared_directories"):
        settings["directories"] = pair["shared_directories"]
    # an upgrade of Salt's package takes the name with the version away
    python = os.path.join(os.path.dirname(sys.executable), "python3")
    is_same = os.path.realpath(python) == os.path.realpath(sys.executable)
    return {
        "is_unit": __grains__.get("init") == "systemd",
        "python": shlex.quote(python if is_same else sys.executable),
        "library": shlex.quote(os.path.join(__opts__["extension_modules"], "utils")),
        "settings": shlex.quote(json.dumps(settings)),
    }


def _firewall(settings, platform):
    """The settings of the firewall, with the backend of this host."""
    backend = packet_rules.choose(
        settings["backend"],
        cmha_packet_filter.active(),
        platform["firewall_backend"],
        __grains__["id"],
    )
    cmha_platform.need_place_to_save(platform, backend, settings["save"])
    return {**settings, "backend": backend}


def _agent(pair):
    """By which agent the service is run, and whether that is a new choice. What its cluster has stays, also
    when a package brings a unit in place of an init script: another agent restarts the service, and that is
    for pillar to ask for."""
    resource = pair["resource"]
    script = pair["pacemaker"]["primitives"][resource]["agent"]
    name = script.partition(":")[2]
    there = cib_configuration.agent(crm.query(), resource)
    if server_agent.is_kept(there, name):
        return there, False
    return (server_agent.OCF if blind_spot(script, name) else script), True


def _supervisors(pair):
    """On a server's host, the agent and its supervisor are none of the pair's."""
    if pair["role"] != "agent" or __grains__.get("init") != "systemd":
        return []
    has_unit, shared = cmha_services.has_unit, supervisor.SHARED_UNIT
    units = [supervisor.OWN_UNIT] if has_unit(supervisor.OWN_UNIT) else []
    if has_unit(shared) and supervisor.is_clouderas(cmha_services.exec_start(shared)):
        units.append(shared)
    return units


def _services(daemons):
    init = __grains__.get("init")
    return [cmha_platform.service(daemon, init) for daemon in daemons]


def _is_unit_only(service):
    """Whether the service is a unit of its own. One that isn't there, or not yet, is none."""
    return not cmha_services.has_script(service) and cmha_services.has_unit(service)
