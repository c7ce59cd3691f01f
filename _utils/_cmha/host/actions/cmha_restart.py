"""
Pacemaker restarts a resource on this host, as it does after a change of its parameters.

Only the CIB's status is touched, once, and Pacemaker does the rest by itself. So nothing is left to clean up
if this job or this host dies, and the resource can fail over at every moment.

A newer Pacemaker undoes that change. There the resource agent restarts its service, see
``cmha/files/ocf-restart.sh``.
"""

from __future__ import annotations

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration, last_operation
from _cmha.host.actions import cmha_pause
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_scheduler
from _cmha.host.system import cmha_bounded, start_guard
from _cmha.pacemaker import cli
from _cmha.util import polling, versions
from _cmha.util.host_fault import HostFaultError

_PAUSE_SECONDS = 0.5
# Looks in a row at a cluster that rests, after which it won't act any more
_PATIENCE = 20
# It rebuilds the CIB's status when cibadmin has changed that
_FIRST_THAT_REBUILDS_STATUS = "2.1.7"
_OWN_AGENTS, _OWN_PROVIDER = "/usr/lib/ocf/resource.d/cm", "ocf:cm:"
# As the resource agents advise it to Pacemaker
_STOP_SECONDS = 300
_UNIMPLEMENTED = 3  # OCF_ERR_UNIMPLEMENTED


def effects(resource: str) -> list[dict[str, str]]:
    """What Pacemaker would do at ``restart``."""
    # crm.query masks secrets, and each resource that has one would look changed
    xml = last_operation.outdate(_cibadmin("--query"), resource, crm.node())
    found: list[dict[str, str]] = crm_scheduler.effects(xml)
    if not _rebuilds_status():
        return found
    _find_own_agent(resource)
    return [each for each in found if each["what"] == resource]


def restart(resource: str, timeout: int = 600) -> bool:
    """Have Pacemaker restart a resource, and wait until it has begun."""
    node = crm.node()
    before = _digests(resource, node)
    if not before:
        raise CommandExecutionError(f"{__grains__['id']}: Pacemaker hasn't started {resource} here")
    start_guard.prepare_start()
    if _rebuilds_status():
        _restart_in_place(resource, timeout)
        return True
    outdated = dict.fromkeys(before, last_operation.OUTDATED)
    _record(resource, node, outdated)
    rests = polling.Streak()
    if not polling.until(
        lambda: _digests(resource, node) != outdated,
        timeout,
        _PAUSE_SECONDS,
        find_obstacle=lambda _: rests.count_looks(crm.settled()) > _PATIENCE,
    ):
        _record(resource, node, before)
        raise HostFaultError(
            f"{__grains__['id']}: Pacemaker hasn't restarted {resource}", "see salt-run cmha.status"
        )
    return True


def end_stop(resource: str) -> bool:
    """Of a stop by hand, after which Pacemaker's starts have failed on both hosts."""
    start_guard.prepare_start()
    start_guard.end_stop()
    return cmha_pause.probe(resource)


def _rebuilds_status() -> bool:
    version = crm.version()
    return version is not None and not versions.is_before(version, _FIRST_THAT_REBUILDS_STATUS)


def _find_own_agent(resource: str) -> tuple[str, dict[str, object]]:
    """Its path, and the resource's parameters."""
    primitive = configuration.primitive(crm.query(), resource)
    if not primitive["agent"].startswith(_OWN_PROVIDER):
        raise HostFaultError(
            f"{__grains__['id']}: with Pacemaker {crm.version()}, cmha can restart {resource} only if the "
            f"resource uses cmha's resource agent, not {primitive['agent']}",
            "use salt-run cmha.pause with stop=True, and then cmha.resume",
        )
    name = primitive["agent"].removeprefix(_OWN_PROVIDER)
    return f"{_OWN_AGENTS}/{name}", primitive.get("params", {})


def _restart_in_place(resource: str, timeout: int) -> None:
    path, params = _find_own_agent(resource)
    given = {**params, "CRM_meta_timeout": _STOP_SECONDS * 1000}
    environment = {f"OCF_RESKEY_{key}": str(value) for key, value in given.items()}
    command = [path, "restart-in-place"]
    answer = cmha_bounded.run(command, seconds=_STOP_SECONDS + timeout, env=environment)
    if answer["retcode"] == _UNIMPLEMENTED:
        host = __grains__["id"]
        raise HostFaultError(
            f"{host}: its resource agent is too old to restart {resource}",
            f"run salt {host} state.apply cmha",
        )
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: the restart of {resource} failed: {cli.said(answer)}; Pacemaker will "
            "recover the service, see salt-run cmha.status"
        )


def _digests(resource: str, node: str) -> dict[str, str]:
    return last_operation.digests(_cibadmin("--query"), resource, node)


def _record(resource: str, node: str, digests: dict[str, str]) -> None:
    path, update = last_operation.path(resource, node), last_operation.update(resource, digests)
    _cibadmin("--modify", "--xpath", path, "--xml-pipe", stdin=update)


def _cibadmin(*options: str, stdin: str | None = None) -> str:
    answer = cmha_bounded.run(["cibadmin", *options], stdin=stdin)
    if answer["retcode"] != 0:
        raise CommandExecutionError(f"{__grains__['id']}: cibadmin failed: {cli.said(answer)}")
    return str(answer["stdout"])
