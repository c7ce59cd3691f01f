"""Cloudera's services on this host: holding, starting and awaiting them."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Callable
from pathlib import Path

from _cmha.cloudera import http_check, needs_agent
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.one_server import progress, terminal
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import polling, tcp

SERVER, AGENT = "cloudera-scm-server", "cloudera-scm-agent"
SUPERVISOR = "cloudera-scm-supervisord"

_UNITS = Path("/etc/systemd/system")
_SERVER_UNIT = _UNITS / f"{SERVER}.service"
# In the place of a mask, where the site's own unit file has the mask's path
_DROP_IN = _UNITS / f"{SERVER}.service.d/cmha-one-server.conf"
_SERVER_PORT, _AGENT_PORT = 7180, 9000
# As long as Pacemaker waits for a start
_SERVER_SECONDS, _AGENT_SECONDS = 900, 300
_ROLE = re.compile(rb"(^|\0)(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/[^\0]*/)[0-9]+-cloudera-mgmt-")
_LISTENING = "0A"


def systemctl(*words: str) -> None:
    terminal.run("systemctl", *words)


def is_active(unit: str) -> bool:
    return terminal.attempt("systemctl", "is-active", "--quiet", unit).returncode == 0


def is_enabled(unit: str) -> bool:
    return terminal.attempt("systemctl", "is-enabled", "--quiet", unit).returncode == 0


def disable(unit: str) -> None:
    """systemctl would also remove a link to a unit file that the site keeps elsewhere."""
    path = _UNITS / f"{unit}.service"
    target = os.readlink(path) if path.is_symlink() else None
    systemctl("disable", unit)
    if target and not path.is_symlink():
        path.symlink_to(target)
        systemctl("daemon-reload")


def is_server_running() -> bool:
    process = terminal.attempt("pgrep", "-f", r"java .*com\.cloudera\.server\.cmf\.Main")
    return is_active(SERVER) or process.returncode == 0


def are_roles_running() -> bool:
    for environment in Path("/proc").glob("[0-9]*/environ"):
        with contextlib.suppress(OSError):
            if _ROLE.search(environment.read_bytes()):
                return True
    return False


def find_serving_peer(site: Site | None) -> str | None:
    """The other host of this host's pair, if the pair's service listens there."""
    if site is None:
        return None
    port = _get_server_port(site) if site.role == "server" else _read_agent_port()
    for host, address in site.list_peers().items():
        if tcp.why_unreachable(address, port, http_check.CONNECT_SECONDS) is None:
            return host
    return None


def describe_server() -> list[str]:
    """For ``progress.FOUND``."""
    facts = {"running": is_server_running(), "enabled": is_enabled(SERVER), "masked": _is_masked()}
    return [name for name, is_so in facts.items() if is_so]


def _is_masked() -> bool:
    return _SERVER_UNIT.is_symlink() and os.readlink(_SERVER_UNIT) == "/dev/null"


def is_server_held() -> bool:
    return _is_masked() or _DROP_IN.exists()


def hold_server() -> None:
    """Stops the server. While it is held, neither a highstate nor a boot starts it."""
    if not is_server_held():
        # The server may have run on the new database, so the old one is no way back any more
        progress.OLD_PROPERTIES.unlink(missing_ok=True)
        if os.path.lexists(_SERVER_UNIT):
            remark = "# cmha-one-server keeps the server from starting until its data are copied"
            progress.write(_DROP_IN, [remark, "[Unit]", f"AssertPathExists=!{_DROP_IN}"])
        else:
            systemctl("mask", SERVER)
    systemctl("daemon-reload")
    systemctl("stop", SERVER)
    if is_server_running():
        raise Refusal(
            "Cloudera Manager Server still runs, outside of systemd. Stop its process, and run this "
            "command again"
        )


def release_server(starts_at_boot: bool) -> None:
    if _is_masked():
        systemctl("unmask", SERVER)
    if _DROP_IN.exists():
        _DROP_IN.unlink()
        with contextlib.suppress(OSError):  # it has other drop-ins
            _DROP_IN.parent.rmdir()
        systemctl("daemon-reload")
    if starts_at_boot:
        systemctl("enable", SERVER)
    else:
        disable(SERVER)


def await_server(site: Site | None) -> None:
    address = site.pairs[site.role].addresses[site.id] if site else "127.0.0.1"
    port = _get_server_port(site)

    def serves() -> bool:
        return http_check.fault(address, port, None, http_check.PATIENCE_SECONDS) is None

    _await(SERVER, serves, f"serve its login page on port {port}", _SERVER_SECONDS)


def await_agent() -> None:
    port = _read_agent_port()
    _await(AGENT, lambda: _is_listened_on(port), f"listen on port {port}", _AGENT_SECONDS)


def _await(unit: str, serves: Callable[[], bool], goal: str, seconds: int) -> None:
    def has_ended() -> bool:
        state = terminal.attempt("systemctl", "is-active", unit)
        return state.returncode != 0 and state.stdout.strip() != "activating"

    if serves():
        return
    terminal.say(f"waiting up to {seconds // 60} minutes for {unit} to {goal}")
    polling.until(lambda: serves() or has_ended(), seconds)
    if not serves():
        what = "has stopped" if has_ended() else f"doesn't {goal}"
        raise Refusal(
            f"this step is done, and has started {unit}, but that service {what}. "
            f"See /var/log/{unit} and journalctl -u {unit}, fix the cause, and start it again"
        )


def _get_server_port(site: Site | None) -> int:
    return (site.pairs["server"].port if site else None) or _SERVER_PORT


def _read_agent_port() -> int:
    port = (needs_agent.read_settings(HostFiles()) or {}).get("listening_port", "")
    return int(port) if port.isdecimal() else _AGENT_PORT


def _is_listened_on(port: int) -> bool:
    tables = "".join(HostFiles().text(f"/proc/net/{name}") for name in ("tcp", "tcp6"))
    rows = (line.split() for line in tables.splitlines())
    return any(row[1].endswith(f":{port:04X}") and row[3] == _LISTENING for row in rows)
