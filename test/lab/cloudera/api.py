"""What the server's API says of the Management Service, by the beats of the lab's agents and roles; and of
managed hosts, commands and settings, by inventory.py.

Paths and fields are those of Cloudera's client, cm-client. A role's state is what a person has ordered, so a
role that has died or hangs is STARTED and BAD.
"""

import base64
import contextlib
import datetime
import functools
import json
import mmap
import re
import time
import urllib.parse

import heart
import inventory

VERSION = 19
LOGINS = ("admin:admin", "reader:may only look")
HOST_ID = "0b6f1d52-7c3e-4a19-9d44-5e2a8c90f7b1"
# By type, the beginning of the names of its health checks
ROLES = {"EVENTSERVER": "EVENT_SERVER", "HOSTMONITOR": "HOST_MONITOR"}
SILENT_SECONDS = 3
CLUSTER, SERVICES = "Cluster 1", ("hdfs", "yarn")
# Each lists only the commands of its own level
WITH_COMMANDS = (
    "/cm",
    "/cm/service",
    f"/clusters/{CLUSTER}",
    *(f"/clusters/{CLUSTER}/services/{name}" for name in SERVICES),
)
DEFAULTS = {"HEARTBEAT_INTERVAL": "15"}


def answer(target, authorization):
    """Status, text and headers."""
    if authorization not in [
        f"Basic {base64.b64encode(each.encode()).decode()}" for each in LOGINS
    ]:
        return 401, "", {"WWW-Authenticate": 'Basic realm="Cloudera Manager"'}
    path, _, query = urllib.parse.unquote(target).partition("?")
    if path == "/api/version":
        return 200, f"v{VERSION}", {"Content-Type": "text/plain"}
    asked = re.fullmatch(r"/api/v([0-9]+)(/.*)", path)
    resources = _resources(is_full="view=full" in query.lower().split("&"))
    if not asked or int(asked[1]) > VERSION or asked[2] not in resources:
        return _as_json(404, {"message": "Not found."})
    return _as_json(200, resources[asked[2]]())


def _resources(is_full):
    return {
        "/cm/service/roles": _roles,
        "/cm/config": lambda: _config(is_full),
        "/hosts": lambda: _hosts(is_full),
        f"/hosts/{HOST_ID}": _host,
        "/clusters": lambda: {"items": [{"name": CLUSTER, "displayName": CLUSTER}]},
        f"/clusters/{CLUSTER}/services": _services,
        **{f"{level}/commands": functools.partial(_commands, level) for level in WITH_COMMANDS},
    }


def _as_json(status, body):
    return status, json.dumps(body), {"Content-Type": "application/json"}


def _roles():
    return {"items": [_role(kind, check) for kind, check in ROLES.items()]}


def _role(kind, check):
    silent = _silent_seconds(f"cloudera-mgmt-{kind.lower()}")
    health = "GOOD" if silent is not None and silent < SILENT_SECONDS else "BAD"
    return {
        "name": f"mgmt-{kind}-{HOST_ID[:8]}",
        "type": kind,
        "serviceRef": {"serviceName": "mgmt"},
        "hostRef": {"hostId": HOST_ID},
        "roleState": "STARTED",
        "healthSummary": health,
        "healthChecks": [{"name": f"{check}_SCM_HEALTH", "summary": health, "suppressed": False}],
        "maintenanceMode": False,
    }


def _host():
    silent = _silent_seconds("cloudera-scm-agent")
    heard = None if silent is None else time.time() - silent
    return _describe_host(HOST_ID, "mgmt.example.com", heard, "COMMISSIONED")


def _hosts(is_full):
    states = inventory.read("states")
    hosts = [_host()] + [
        _describe_host(f"id-of-{name}", name, heard, states.get(name, "COMMISSIONED"))
        for name, heard in inventory.read_heartbeats().items()
    ]
    for host in () if is_full else hosts:
        host.pop("lastHeartbeat", None)
    return {"items": hosts}


def _describe_host(host_id, name, heard, state):
    host = {"hostId": host_id, "hostname": name, "maintenanceMode": False, "commissionState": state}
    return host if heard is None else {**host, "lastHeartbeat": _as_text(heard)}


def _as_text(seconds):
    then = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
    return then.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _config(is_full):
    """Only the full view has what nobody has set."""
    items = {
        name: {"name": name, "value": value} for name, value in inventory.read("config").items()
    }
    for name, default in DEFAULTS.items() if is_full else ():
        items.setdefault(name, {"name": name})["default"] = default
    return {"items": list(items.values())}


def _services():
    return {"items": [{"name": name, "type": name.upper()} for name in SERVICES]}


def _commands(level):
    names = enumerate(inventory.read("commands").get(level, []), 1000 * WITH_COMMANDS.index(level))
    running = {"startTime": _as_text(time.time() - 300), "active": True}
    return {"items": [{"id": number, "name": name, **running} for number, name in names]}


def _silent_seconds(service):
    """Since its last beat on any host; ``None`` if it never had one."""
    with (
        contextlib.suppress(OSError, ValueError),
        open(heart.LOG, "rb") as file,
        mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as log,
    ):
        end = log.rfind(f" {service} ".encode())
        if end >= 0:
            return time.monotonic() - float(log[log.rfind(b"\n", 0, end) + 1 : end].split()[0])
    return None
