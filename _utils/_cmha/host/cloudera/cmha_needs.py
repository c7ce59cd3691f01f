"""
What this host has of all that Cloudera Manager needs there. Touches nothing, and tells no secret.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from _cmha.cib import configuration, guard_tag, record
from _cmha.cib.dependencies import Dependencies, list_mounts, list_values, read_primitives
from _cmha.cloudera import (
    admission,
    fitness,
    lookups,
    needs,
    needs_agent,
    needs_layout,
    needs_server,
    needs_unit,
    packages,
)
from _cmha.cloudera.disks import OF_THE_SYSTEM
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.server_names import FLOATING_IPS
from _cmha.host.cloudera import cmha_roles
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded, start_guard
from _cmha.util.deadline import try_within
from _cmha.util.host_facts import Difference
from _cmha.util.mounts import is_within, read_fstab

# The resolver waits 5 s for a silent name server before it asks the next
_LOOK_SECONDS = 7
# MySQL looks the client's name up before it greets
_GREETING_SECONDS = 15
_HOST = HostFiles()
_INTERFACES = "ocf:heartbeat:iface-"


def gather(
    role: str,
    resource: str | None = None,
    cib: str | None = None,
    declared: dict[str, Any] | None = None,
    cluster: dict[str, Any] | None = None,
    *,
    skipped: Collection[str] = (),
    units: Sequence[str] = (),
    has_page_failed: bool = False,
    site: needs_layout.Site | None = None,
) -> dict[str, Any] | None:
    """
    The facts by which the master judges whether the service would work here. Mounts, names and connections
    have seven seconds, side by side; more on a busy host.

    role
        ``server`` or ``agent``.
    resource, cib, cluster
        The service's id, the CIB as text, and what ``crm.status`` says. With these, the resources that the
        service depends on are validated.
    declared
        The primitives in pillar, by id.
    skipped
        The items that pillar switches off. Their logins and validations aren't tried. With all of them
        nothing is looked at, and ``None`` is returned.
    units
        What systemd starts for the service.
    has_page_failed
        The server runs here, and gives no page: see ``cloudera.hang_ups``.
    site
        What pillar says of further directories, and of the server's hosts. Without it, nothing is
        discovered: pillar may list a store.

    Returns ``host_facts.Needs``.
    """
    if set(fitness.NAMES) <= set(skipped):
        return None
    found = cmha_bounded.once(
        ("needs", role), lambda: _of_host(role, skipped, units, has_page_failed, site)
    )
    in_cib = read_primitives(cib) if cib else {}
    known = [*in_cib.values(), *(declared or {}).values()]
    cluster_mounts = list_mounts(known)
    differences = _compare(cib, found["directories"], cluster_mounts) if cib and cluster else []
    return {
        **found,
        **({"differences": differences} if differences else {}),
        "cluster_mounts": cluster_mounts,
        "cluster_addresses": list_values(known, FLOATING_IPS, "ip"),
        "dependencies": _validate(resource, cib, in_cib, cluster)
        if resource and cib and cluster and "dependencies" not in skipped
        else [],
    }


def _compare(cib: str, directories: dict[str, Any], cluster_mounts: list[str]) -> list[Difference]:
    """With the pair's record. A start mounts what fstab or the cluster has, and other checks tell of that."""
    if not guard_tag.is_in(cib):
        return []
    served, meant = record.read(cib, record.SERVED), record.read(cib, record.MEANT)
    usable = {
        path: each["real"]
        for path, each in directories.items()
        if not (each["error"] or each["unmounted"])
    }
    stores = [each for each in record.list_stores(f"{served} {meant}") if each not in directories]
    as_they_stay = [
        path
        for path, real in {**_resolve_safe(stores), **usable}.items()
        if not any(is_within(it, point) for it in (path, real) for point in cluster_mounts)
    ]
    is_judged = not configuration.maintenance(cib)["on"]
    return start_guard.list_differences(served, meant, as_they_stay, is_judged=is_judged)


def _resolve_safe(paths: list[str]) -> dict[str, str]:
    """The real path of each in which a look mounts nothing."""
    if not paths:
        return {}
    disks = _HOST.disks()
    return {path: disks.resolve(path) for path in paths if not disks.awaits_automount(path)}


def list_mount_points(role: str, declared: Collection[str]) -> list[str]:
    """Those of fstab that hold a directory of the service."""
    directories = {needs_server.DIRECTORY}
    if role == "agent":
        in_use = set((cmha_roles.seen(None) or {}).get("last_seen", ()))
        directories = {*needs_agent.DIRECTORIES} - needs_agent.unused_directories(in_use)
    paths = {it for path in (*directories, *declared) for it in (path, _HOST.disks().resolve(path))}
    points = set(read_fstab(_HOST.text("/etc/fstab"))) - set(OF_THE_SYSTEM)
    return sorted(point for point in points if any(is_within(path, point) for path in paths))


def java(home: str) -> dict[str, str | None] | None:
    """The Javas that Cloudera Manager's user can run in a directory, and in those beside it."""
    return try_within(_LOOK_SECONDS, home, lambda: needs.find_javas_near(_HOST, home))


def database(login: bool = False) -> dict[str, Any] | None:
    """The field ``reach``, where the peer's proxy hangs up; or where a ``login`` was late."""
    if login:
        reach = lookups.await_login(_HOST)
    else:
        reach = needs_server.try_database(_HOST, _LOOK_SECONDS, is_suspected=True)
    return dict(reach) if reach else None


def greeting() -> dict[str, Any] | None:
    """``to`` and ``refusal``, if a MySQL or MariaDB server turns this host away."""
    seconds = cmha_bounded.stretched(_GREETING_SECONDS)
    met = try_within(seconds, "the database", lambda: admission.read_greeting(_HOST, seconds))
    return dict(met) if met else None


def names(role: str) -> dict[str, Any]:
    """The fields ``reach`` and ``listening``, where a name server was late."""
    return dict(lookups.await_all(_HOST, role, cmha_bounded.stretched(_LOOK_SECONDS)))


def _of_host(
    role: str,
    skipped: Collection[str],
    units: Sequence[str],
    has_page_failed: bool,
    site: needs_layout.Site | None,
) -> dict[str, Any]:
    asks_systemd = units and __grains__.get("init") == "systemd" and "unit" not in skipped
    shown = cmha_bounded.run(needs_unit.command(units))["stdout"] if asks_systemd else ""
    seconds = cmha_bounded.stretched(_LOOK_SECONDS)
    found = needs.gather(
        role, seconds, _HOST, skipped, shown, has_page_failed=has_page_failed, site=site
    )
    if __grains__.get("os_family") in packages.WITH_RPM:
        printed = cmha_bounded.run(packages.rpm_query(role))["stdout"]
        found["packages"], found["unfinished"] = packages.read_rpm(printed)
    return found


def _validate(
    resource: str, cib: str, primitives: dict[str, Any], cluster: dict[str, Any]
) -> list[dict[str, Any]]:
    """Of what would have to start here. What runs nowhere is the scheduler's to foresee."""
    dependencies = Dependencies(cib)
    needed = dependencies.needed_by(resource) & primitives.keys()
    if not needed:
        return []
    here = crm.node()
    started = {name: cluster["resources"].get(name, {}).get("started", []) for name in needed}
    coming = {name for name in needed if started[name] and here not in started[name]}
    inherited, found = configuration.inherited(cib), []
    for name in sorted(coming):
        agent, params = primitives[name]["agent"], primitives[name].get("params", {})
        is_installed = cmha_resource_agent.installed(agent)
        # Pacemaker would pass other parameters than these
        if is_installed and (primitives[name].get("params_sets") or inherited.get(name)):
            continue
        fault = cmha_resource_agent.fault(agent, params)
        before = [primitives[each]["agent"] for each in dependencies.started_before(name) & coming]
        is_certain = not is_installed or not (
            name in dependencies.cloned or _may_provide(before, agent)
        )
        if fault:
            found.append({"resource": name, "fault": fault, "is_certain": is_certain})
    return found


def _may_provide(before: list[str], agent: str) -> bool:
    """Whether what starts earlier may bring what an agent misses now: a file, a device, an interface."""
    if agent in FLOATING_IPS:
        return any(each.startswith(_INTERFACES) for each in before)
    return agent.startswith("ocf:") and bool(before)
