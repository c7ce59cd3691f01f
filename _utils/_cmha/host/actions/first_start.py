"""The server's first start after an upgrade, in a pause. Nothing here ends a server that runs."""

from __future__ import annotations

from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.cib.dependencies import Dependencies
from _cmha.host.actions import cmha_pause
from _cmha.host.cloudera import cmha_page, scm_active
from _cmha.host.dunders import __grains__, __salt__
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded, cmha_services


def start(resource: str, service: str) -> bool:
    """Returns whether the server had to be started."""
    if _may_be_running(resource, service):
        return False
    _require_dependencies(resource)
    if __grains__.get("init") == "systemd":
        # its unit stays active when the process has died, and a start would then do nothing
        if cmha_services.hides_death(service):
            __salt__["service.stop"](service)
        cmha_bounded.run(["systemctl", "reset-failed", service])
    # not by cmha_bounded, whose time limit would end all that an init script has started
    if not __salt__["service.start"](service):
        raise CommandExecutionError(f"{__grains__['id']}: the start of {service} failed")
    return True


def look(resource: str, service: str, port: int | None) -> dict[str, Any]:
    """See ``cmha_pause.look_at_server``."""
    is_running = _may_be_running(resource, service)
    return {
        "is_running": is_running,
        "answers": is_running and (not port or cmha_page.answers(port)),
        "pid": cmha_resource_agent.main_process(service),
        "owner": scm_active.owner(service),
    }


def _may_be_running(resource: str, service: str) -> bool:
    """A probe without an answer mustn't end the wait for a server that upgrades its database."""
    agent, params = cmha_pause.find_agent(resource, service, "server")
    if not agent.startswith("ocf:") and cmha_services.hides_death(service):
        agent = f"lsb:{service}"
    return cmha_resource_agent.runs(agent, params)["running"] is not False


def _require_dependencies(resource: str) -> None:
    """After a reboot in a pause, Pacemaker has mounted nothing. The server would use an empty directory."""
    dependencies, resources = Dependencies(crm.query()), crm.status()["resources"]
    for name in sorted(dependencies.started_before(resource) - dependencies.cloned):
        if name in resources and not resources[name]["nodes"]:
            raise CommandExecutionError(
                f"{__grains__['id']}: {resource} needs the resource {name}, which is stopped; on this "
                f"host, run crm_resource --force-start --resource {name}, and then crm_resource --refresh"
            )
