"""What the Management Service needs of a host: its identity in Cloudera Manager, and the agent's settings."""

from __future__ import annotations

import configparser
import contextlib
import os
import re
import stat
from typing import Any

from _cmha.cloudera.host_files import HostFiles
from _cmha.util import regular_file, tcp
from _cmha.util.host_facts import File, Listening, Needs, Reach

SETTINGS_DIRECTORY, STATE_DIRECTORY = "/etc/cloudera-scm-agent", "/var/lib/cloudera-scm-agent"
# By directory, the types of the roles that need it
ROLE_DIRECTORIES = {
    "/var/lib/cloudera-host-monitor": {"HOSTMONITOR"},
    "/var/lib/cloudera-service-monitor": {"SERVICEMONITOR"},
    "/var/lib/cloudera-scm-eventserver": {"EVENTSERVER"},
    "/var/lib/cloudera-scm-headlamp": {"REPORTSMANAGER"},
    "/var/lib/cloudera-scm-navigator": {"NAVIGATOR", "NAVIGATORMETASERVER"},
}
_USUAL_ROLES = {"HOSTMONITOR", "SERVICEMONITOR", "EVENTSERVER"}
# The agent runs as root
OWN_DIRECTORIES = (SETTINGS_DIRECTORY, STATE_DIRECTORY)
DIRECTORIES = (*OWN_DIRECTORIES, *ROLE_DIRECTORIES)
CONFIG = f"{SETTINGS_DIRECTORY}/config.ini"

_DEFAULTS = {
    "server_host": "localhost",
    "server_port": "7182",
    "listening_hostname": "",
    "listening_ip": "",
    "reported_hostname": "",
    "listening_port": "9000",
}
_TLS_FILES = {
    "verify_cert_file": "trust",
    "client_cert_file": "certificate",
    "client_key_file": "key",
    "client_keypw_file": "key",
}
_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
# Python's parser takes quadratic time to list wrong lines
_MOST_LINES = 4000


class _Parser(configparser.RawConfigParser):
    # Python's own takes quadratic time for blanks, which the parser strips anyway
    OPTCRE = re.compile(r"(?P<option>[^=:]*)(?P<vi>[=:])(?P<value>.*)")


def unused_directories(roles: set[str]) -> set[str]:
    """``roles`` are those in use; while none is known, the usual ones count. So too in ``ocf:cm:agent``."""
    return {path for path, its in ROLE_DIRECTORIES.items() if not its & (roles or _USUAL_ROLES)}


def without_unused_directories(needs: Needs, roles: set[str]) -> Needs:
    unused = unused_directories(roles)
    used = {
        path: each
        for path, each in needs["directories"].items()
        if path not in unused or (each and each.get("is_declared"))
    }
    return {**needs, "directories": used}


def would_mount_disk(host: HostFiles) -> bool:
    """Whether to read the agent's files would set off the automount of a disk, which the peer may have."""
    return host.disks().is_mounted_by_access(SETTINGS_DIRECTORY, STATE_DIRECTORY)


def find_lib_dir(host: HostFiles) -> str:
    named = (read_section(host, "General") or {}).get("lib_dir", "")
    return os.path.normpath(named) if named.startswith("/") else STATE_DIRECTORY


def inspect_lib_dir(host: HostFiles) -> dict[str, Any] | None:
    path = find_lib_dir(host)
    return None if path == STATE_DIRECTORY else host.directory(path)


def list_drivers(host: HostFiles) -> list[str]:
    """For the roles that have a database."""
    named = read_section(host, "JDBC") or {}
    return [
        named.get(f"cloudera_{kind}_{word}_jar") or f"/usr/share/java/{kind}-connector-java.jar"
        for kind, word in (("mysql", "connector"), ("oracle", "connector"), ("postgresql", "jdbc"))
    ]


def read_identity(host: HostFiles) -> dict[str, str | None]:
    """A file that only root can read counts only with a UUID in it: a secret may have been moved there."""
    paths = [f"{find_lib_dir(host)}/{name}" for name in ("uuid", "cm_guid")]
    found: dict[str, str | None] = dict.fromkeys(paths)
    for path in paths:
        with contextlib.suppress(OSError), regular_file.open_binary(host.root + path) as file:
            seen, text = os.fstat(file.fileno()), file.read(256).decode(errors="replace").strip()
            if seen.st_uid or seen.st_mode & stat.S_IROTH or not text or _UUID.fullmatch(text):
                found[path] = text[:64] or None
            else:
                del found[path]
    return found


def read_settings(host: HostFiles) -> dict[str, str] | None:
    general = read_section(host, "General")
    if general is None:
        return None
    found = {name: general.get(name, default).lower() for name, default in _DEFAULTS.items()}
    return {**found, "use_tls": "1" if uses_tls(host) else "0", "lib_dir": find_lib_dir(host)}


def find_files(host: HostFiles) -> dict[str, File]:
    security = (read_section(host, "Security") or {}) if uses_tls(host) else {}
    uses = {security.get(name, ""): use for name, use in _TLS_FILES.items()}
    uses = {CONFIG: "settings", **{path: use for path, use in uses.items() if path.startswith("/")}}
    found = {path: host.file(path, use, by_root=True) for path, use in uses.items()}
    if not found[CONFIG]["fault"] and read_section(host, "General") is None:
        found[CONFIG]["fault"] = "has a syntax error or no [General] section"
    return found


def find_server(general: dict[str, str]) -> tuple[str, str]:
    settings = {**_DEFAULTS, **general}
    return settings["server_host"], settings["server_port"]


def try_server(host: HostFiles, seconds: float, lookup_seconds: float = 0) -> Reach | None:
    general = read_section(host, "General")
    if general is None:
        return None
    name, port = find_server(general)
    fault: str | None = "no such port"
    if port.isdecimal():
        fault = tcp.why_unreachable(name, int(port), seconds, lookup_seconds)
    return {"to": f"{name}:{port}", "fault": fault}


def try_listening(host: HostFiles) -> Listening | None:
    """The agent listens on ``listening_ip``, or else on the address of ``listening_hostname``."""
    general = read_section(host, "General") or {}
    return _look_up(general.get("listening_ip") or general.get("listening_hostname"))


def try_reported_name(host: HostFiles) -> Listening | None:
    """Cloudera Manager knows the host by ``reported_hostname``, or else by ``listening_hostname``."""
    general = read_section(host, "General") or {}
    return _look_up(general.get("reported_hostname") or general.get("listening_hostname"))


def _look_up(name: str | None) -> Listening | None:
    if not name:
        return None
    address = next(iter(tcp.resolve(name)), None)
    return {"name": name, "address": address, "is_own": bool(address and tcp.can_listen(address))}


def find_own_address(host: HostFiles) -> tuple[str, int] | None:
    """Where the agent of this host listens; ``None`` if that is no address of this host's.
    ``ocf:cm:agent`` reads the port alike."""
    listening = try_listening(host)
    port = {**_DEFAULTS, **(read_section(host, "General") or {})}["listening_port"]
    if (listening and not listening["is_own"]) or not port.isdecimal():
        return None
    return listening["name"] if listening else os.uname().nodename, int(port)


def try_agent(host: HostFiles, seconds: float) -> bool:
    """Whether the agent's port here answers, be it by the agent or by its status server. One that speaks
    TLS hangs up, which is an answer too."""
    if (address := find_own_address(host)) is None:
        return False
    with contextlib.suppress(OSError, OverflowError), tcp.connect(*address, seconds) as agent:
        with contextlib.suppress(ConnectionResetError):
            agent.sendall(b"HEAD / HTTP/1.0\r\n\r\n")
            agent.recv(4096)
        return True
    return False


def uses_tls(host: HostFiles) -> bool:
    return (read_section(host, "Security") or {}).get("use_tls", "").lower() in (
        "1",
        "true",
        "yes",
        "on",
    )


def read_section(host: HostFiles, name: str) -> dict[str, str] | None:
    parser = _Parser(strict=False, inline_comment_prefixes=(";",))
    with contextlib.suppress(configparser.Error):
        parser.read_file(host.settings(CONFIG).split("\n")[:_MOST_LINES])
        return dict(parser[name]) if parser.has_section(name) else None
    return None
