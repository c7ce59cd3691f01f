"""Cloudera Manager's API and its managed hosts on a played clock, behind the real ``api_inventory``."""

import email.utils
import json
import time
from types import SimpleNamespace

from _cmha.actions import managed_hosts
from _cmha.cloudera import api, api_inventory
from _cmha.master import answers

FUNCTION = "cmha_api.inventory"
LOGIN = api.Login("http://cms.example.com:7180", "reader", "may only look")
BOTH = ("cms1", "cms2")
_EPOCH = 1_800_000_000


class PlayedApi:
    """``where`` gives the node that has the server. ``reaches``: by host, the nodes that it can report to."""

    def __init__(self, monkeypatch, where):
        self.where, self.now, self.interval = where, 0, 15
        self.reaches = dict.fromkeys(("worker1", "worker2", "worker3"), BOTH)
        self.heard = {}  # by host, by the clock of the server that heard it
        self.more = {}  # by host, further fields
        self.ahead = {}  # by node, the seconds by which its clock is wrong
        self.faults = {}  # by node, what its API raises
        self.commands, self.askers = [], []
        clock = SimpleNamespace(monotonic=lambda: self.now, sleep=self.sleep)
        monkeypatch.setattr(managed_hosts, "time", clock)
        monkeypatch.setattr("_cmha.util.polling.time", clock)
        monkeypatch.setattr(api.Client, "find_version", lambda client: self._log_in(client))  # noqa: PLW0108
        monkeypatch.setattr(api.Client, "get", lambda _, path: self._get(path))
        self.beat()

    def answer(self, host, seconds, with_commands):
        self.askers.append((host, seconds))
        found = api_inventory.ask(LOGIN, 60, with_commands)
        assert answers.problem(FUNCTION, found) is None
        return found

    def beat(self):
        node = self.where()
        self.heard.update({host: self._time() for host, to in self.reaches.items() if node in to})

    def fall_silent(self, host, seconds_ago):
        self.reaches[host], self.heard[host] = [], self._time() - seconds_ago

    def sleep(self, seconds):
        before, self.now = self.now, self.now + seconds
        if before // self.interval < self.now // self.interval:
            self.beat()

    def _time(self):
        return _EPOCH + self.now + self.ahead.get(self.where(), 0)

    def _log_in(self, client):
        client.has_connected = True
        if fault := self.faults.get(self.where()):
            raise fault
        return "v19"

    def _get(self, path):
        items = {
            "/hosts?view=full": [self._describe(host) for host in self.reaches],
            "/cm/service/roles": [{"hostRef": {"hostId": "id-mgmt"}}],
            "/cm/config": [{"name": "HEARTBEAT_INTERVAL", "value": str(self.interval)}],
            "/cm/commands": [{"id": n, "name": name} for n, name in enumerate(self.commands)],
        }.get(path.removeprefix("/api/v19"), [])
        return json.dumps({"items": items}), email.utils.formatdate(self._time(), usegmt=True)

    def _describe(self, host):
        said = {"hostId": f"id-{host}", "hostname": host, **self.more.get(host, {})}
        if host in self.heard:
            said["lastHeartbeat"] = time.strftime("%FT%T.000Z", time.gmtime(self.heard[host]))
        return said


def counts(outcome):
    return [
        (each["node"], each["expected"], each["missing"])
        for each in outcome.get("managed_hosts", ())
    ]


def list_uncounted(outcome):
    """At the last start: the hosts that were silent anyway, and those in maintenance mode."""
    last = outcome["managed_hosts"][-1]
    return last["silent"], last["in_maintenance"]
