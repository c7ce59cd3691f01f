"""What Cloudera Manager's API says of the hosts that it manages, and of its running commands."""

# No postponed annotations: the master checks answers against these types

import json
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any, Optional, TypedDict

from _cmha.cloudera import api
from _cmha.util import printable
from _cmha.util.deadline import call_within, need_all_within

USUAL_INTERVAL, LONGEST_INTERVAL = 15, 600
_MOST_BYTES, _MOST_ITEMS = 64 * 2**20, 50_000
_LONGEST_NAME = 100


class Host(TypedDict):
    name: str
    address: str
    heartbeat: Optional[str]  # the last one's time, as the server writes it
    silent_seconds: Optional[int]  # by the server's clock
    in_maintenance: bool


class Inventory(TypedDict):
    fault: Optional[str]  # why the hosts aren't known
    may_pass: bool  # to ask again may end the fault, and locks no account
    is_unreached: bool  # the API is out of this host's reach, and another host may try
    hosts: dict[str, Host]  # by id, without the decommissioned ones
    mgmt_hosts: list[str]  # the ids of those with a role of the Management Service
    interval: int
    knows_interval: bool  # else it is the usual one
    commands: list[str]
    commands_fault: Optional[str]  # why there may be more


def unknown(fault: Optional[str] = None) -> Inventory:
    return {
        "fault": fault,
        "may_pass": False,
        "is_unreached": False,
        "hosts": {},
        "mgmt_hosts": [],
        "interval": USUAL_INTERVAL,
        "knows_interval": False,
        "commands": [],
        "commands_fault": None,
    }


def ask(login: api.Login, seconds: float, with_commands: bool) -> Inventory:
    """Takes no more than these seconds, and one login. A part that fails doesn't cost the others."""
    end, reader = time.monotonic() + seconds, _Reader(login, seconds + 1)
    late = api.PassingFault(f"doesn't answer within {seconds:g} s")
    fault, commands_fault = call_within(seconds, lambda: api.attempt(reader.log_in), late), None
    if not fault:
        api.account_of(login).note_success()
        parts = {
            "hosts": lambda: api.attempt(reader.read_hosts),
            "mgmt": lambda: api.attempt(reader.read_mgmt_hosts),
            "interval": lambda: api.attempt(reader.read_interval),
            "commands": lambda: api.attempt(reader.read_commands) if with_commands else None,
        }
        faults = need_all_within(end - time.monotonic(), parts)
        fault, commands_fault = faults.get("hosts", late), faults.get("commands", late)
    return {
        "fault": fault.describe(login) if fault else None,
        "may_pass": isinstance(fault, api.PassingFault),
        "is_unreached": fault is not late and not reader.is_reached,
        "hosts": reader.hosts,
        "mgmt_hosts": reader.mgmt_hosts,
        "interval": reader.interval,
        "knows_interval": reader.knows_interval,
        "commands": list(reader.commands.values()),
        "commands_fault": commands_fault.describe(login) if commands_fault else None,
    }


class _Reader:
    def __init__(self, login: api.Login, seconds: float) -> None:
        self._version = ""
        self._client = api.Client(login, seconds, _MOST_BYTES)
        self.hosts: dict[str, Host] = {}
        self.commands: dict[object, str] = {}
        self.mgmt_hosts: list[str] = []
        self.interval, self.knows_interval = USUAL_INTERVAL, False
        self._skipped: list[api.Fault] = []

    @property
    def is_reached(self) -> bool:
        return self._client.has_connected

    def log_in(self) -> None:
        self._version = self._client.find_version()

    def read_hosts(self) -> None:
        began = time.monotonic()
        body, date = self._client.get(f"/api/{self._version}/hosts?view=full")
        took = int(time.monotonic() - began)
        self.hosts = {
            _name(each["hostId"]): _host(each, date, took)
            for each in _items(body)
            if each.get("commissionState") != "DECOMMISSIONED"
        }

    def read_mgmt_hosts(self) -> None:
        roles = self._list("/cm/service/roles")
        self.mgmt_hosts = sorted({_name(each["hostRef"]["hostId"]) for each in roles})

    def read_interval(self) -> None:
        for each in self._list("/cm/config"):
            if each["name"].upper() == "HEARTBEAT_INTERVAL" and int(each["value"]) > 0:
                self.interval = min(int(each["value"]), LONGEST_INTERVAL)
        self.knows_interval = True

    def read_commands(self) -> None:
        """A command may show on several levels, and has its parts on those below."""
        seen = set()
        for path, place in self._levels():
            for each in self._list_or_skip(f"{path}/commands"):
                is_part = (each.get("parent") or {}).get("id") in seen
                seen.add(each["id"])
                if not is_part and each.get("active") is not False:
                    self.commands.setdefault(each["id"], f"{_name(each['name'])}{place}")
        if self._skipped:
            raise self._skipped[0]

    def _levels(self) -> Iterator[tuple[str, str]]:
        """Each path that has commands, and words for it. Roles are left out: there are thousands."""
        yield "/cm", ""
        for cluster in self._list_or_skip("/clusters?clusterType=any"):
            path = f"/clusters/{urllib.parse.quote(cluster['name'], safe='')}"
            name = _name(cluster.get("displayName") or cluster["name"])
            yield path, f" of {name}"
            for service in self._list_or_skip(f"{path}/services"):
                below = f"{path}/services/{urllib.parse.quote(service['name'], safe='')}"
                yield below, f" of {_name(service['name'])} in {name}"
        yield "/cm/service", " of the Management Service"

    def _list(self, path: str) -> list[Any]:
        return _items(self._client.get(f"/api/{self._version}{path}")[0])

    def _list_or_skip(self, path: str) -> list[Any]:
        """404 is no fault: a site needn't have a Management Service."""
        found = api.attempt(lambda: self._list(path))
        if isinstance(found, api.RefusedLogin):
            raise found
        if isinstance(found, api.Fault):
            self._skipped += [] if isinstance(found, api.NotFound) else [found]
            return []
        return found


def _items(body: bytes) -> list[Any]:
    said = json.loads(body)
    items = [] if said == {} else said["items"]
    if not isinstance(items, list) or len(items) > _MOST_ITEMS:
        raise ValueError("the answer isn't a list from Cloudera Manager")
    return items


def _host(said: dict[str, Any], date: Optional[str], took: int) -> Host:
    """A host isn't silent for the seconds that the list ``took``."""
    heartbeat = said.get("lastHeartbeat")
    age = api.age(heartbeat, date)
    return {
        "name": _name(said.get("hostname") or said["hostId"]),
        "address": _name(said.get("ipAddress") or ""),
        "heartbeat": _name(heartbeat) if heartbeat else None,
        "silent_seconds": None if age is None else max(age - took, 0),
        "in_maintenance": api.is_in_maintenance(said),
    }


def _name(said: object) -> str:
    return str(printable.without_jinja(printable.line(str(said), _LONGEST_NAME)))
