"""The service's first start after planned work, while the pair is still paused. Nothing here ends a service
that runs."""

from __future__ import annotations

from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.cib.dependencies import Dependencies
from _cmha.host.actions import cmha_pause, service_holder
from _cmha.host.cloudera import cmha_page, scm_active
from _cmha.host.dunders import __grains__, __salt__
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded, cmha_services, start_guard
from _cmha.pacemaker import cli

_DEPENDENCY_SECONDS = 300


def start(resource: str, service: str, role: str, stop: str) -> bool:
    """See ``cmha_pause.start``."""
    if role == "server" and _may_be_running(resource, service):
        return False
    service_holder.take_over()
    _start_dependencies(resource)
    with start_guard.resuming(stop):
        if role == "server":
            _start_server(service)
        else:
            _start_agent(resource, service)
    return True


def stop_dependencies(resource: str) -> bool:
    """Those that have to follow the service to the other host."""
    dependencies, resources = Dependencies(crm.query()), crm.status()["resources"]
    following = dependencies.placed_with(resource) - dependencies.cloned
    for name in reversed(_list_dependencies(dependencies, resource)):
        if name in following and crm.node() in resources.get(name, {}).get("nodes", ()):
            _force("stop", name)
    return True


def _start_server(service: str) -> None:
    if __grains__.get("init") == "systemd":
        # its unit stays active when the process has died, and a start would then do nothing
        if cmha_services.hides_death(service):
            __salt__["service.stop"](service)
        cmha_bounded.run(["systemctl", "reset-failed", service])
    # not by cmha_bounded, whose time limit would end all that an init script has started
    if not __salt__["service.start"](service):
        raise CommandExecutionError(f"{__grains__['id']}: the start of {service} failed")


def _start_agent(resource: str, service: str) -> None:
    """Only its resource agent knows the supervisor of each release."""
    _, params = cmha_pause.find_agent(resource, service, "agent")
    answer = cmha_pause.call_agent("agent", "restart-in-place", params)
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: the start of {service} failed: {cli.said(answer)}"
        )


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


def _start_dependencies(resource: str) -> None:
    """After a reboot in a pause, Pacemaker has mounted nothing. The service would use an empty directory."""
    dependencies, cluster = Dependencies(crm.query()), crm.status()
    is_in_doubt = any(each["unclean"] for each in cluster["nodes"].values())
    for name in _list_dependencies(dependencies, resource):
        nodes = cluster["resources"].get(name, {}).get("nodes")
        is_clone = name in dependencies.cloned
        is_anywhere = not is_clone and name not in dependencies.placed_with(resource)
        if nodes is None or crm.node() in nodes or (nodes and is_anywhere):
            continue
        if not is_clone and (nodes or is_in_doubt):
            raise CommandExecutionError(
                f"{__grains__['id']}: {resource} needs the resource {name}, which may be running on the "
                "other host"
            )
        _force("start", name, *(["--force"] if is_clone else []))


def _list_dependencies(dependencies: Dependencies, resource: str) -> list[str]:
    """In the order of their starts."""
    needed = dependencies.needed_by(resource)
    before = {name: dependencies.started_before(name) for name in needed}
    return sorted(
        (name for name in needed if resource not in before[name]),
        key=lambda name: (len(before[name]), name),
    )


def _force(action: str, name: str, *options: str) -> None:
    """Past Pacemaker, which is told afterwards."""
    option = "--force-start" if action == "start" else "--force-stop"
    command = ["crm_resource", option, "--resource", name, *options]
    answer = cmha_bounded.run(command, seconds=_DEPENDENCY_SECONDS)
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: the {action} of the resource {name} failed: {cli.said(answer)}"
        )
    cmha_pause.probe(name)
