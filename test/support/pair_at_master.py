"""A pair as its hosts answer the master, for the tests of what the master does with one."""

import facts
import pytest
from masters import PAIR, FakeMaster

from _cmha.actions import clean as cmha_clean
from _cmha.actions import failover as cmha_failover
from _cmha.actions import fence as cmha_fence
from _cmha.actions import leave as cmha_leave
from _cmha.actions import pair as cmha_pair
from _cmha.actions import rejoin as cmha_rejoin
from _cmha.checks import host_state as cmha_presence
from _cmha.cloudera import client_check
from _cmha.master.client import HostError

FAILURE = {
    **facts.FAILURE,
    "resource": "cm",
    "task": "start",
    "reason": "timed out",
    "when": "today",
}
STAYS = "refused, cm stays on cms1: "
LEFTOVER = {"id": "cli-prefer-cm", "resource": "cm", "node": "cms1"}


class Pair:
    """A pair that does as it is told. ``where`` is the node that runs the service."""

    def __init__(self):
        self.where = ["cms1"]
        self.running = {"h1", "h2"}
        self.unfit = {}
        self.silent, self.only_faulty = {}, set()
        self.unable = {}
        self.closed = {}  # by address and port, why the master's connection fails
        self.hangs = []
        self.failures, self.leftovers = [], []
        self.maintenance = {"on": False, "ours": False}
        self.foreseen, self.planned_without, self.drawn_to, self.then = None, None, None, None
        self.depends, self.why = [], []
        self.planned_sbd = {}
        self.planned, self.unfenced, self.follows = {}, [], True
        self.up, self.boots_when_fenced = {"h1": 1000.5, "h2": 1000.5}, True
        self.feature_sets = {"h1": "3.16.1", "h2": "3.16.1"}
        self.services = {"h1": "running", "h2": "stopped"}
        self.answers = {
            "cmha_host.health": self.health,
            "cmha_causes.up": lambda host: self.up[host],
            "cmha_causes.causes": lambda host: {"logs": {}, "service": self.services[host]},
            "cmha_move.move": self.move,
            "cmha_host.pending": lambda host, planned: {
                **facts.NOTHING_WAITS,
                "corosync": self.planned,
                "sbd": self.planned_sbd,
            },
            **dict.fromkeys(("cmha_corosync.stop", "cmha_corosync.leave"), self.stop),
            "crm.feature_set": lambda host: self.feature_sets[host],
            "crm_resource.clear": lambda host, resource, **_: self.leftovers.clear(),
            "crm.plan": self.plan,
            "crm_forecast.after_move": lambda host, _, node: [self.drawn_to or node],
            "crm_forecast.after_return": lambda host, _, node, cleared: self.then or self.where,
            "crm.started": lambda host, resource: self.where,
            "crm_forecast.unfenced": lambda host, node: facts.faults("unfenced", *self.unfenced),
            "cmha_fencing.fence": self.fence,
            "cmha_fencing.confirm_off": self.told_off,
            "cmha_maintenance.status": lambda host: self.maintenance,
            "cmha_pause.read_notes": facts.answer("cmha_pause.read_notes"),
            "cmha_pause.stop": lambda host, *_: self.set_service(host, "stopped"),
            "cmha_pause.start": lambda host, *_: self.set_service(host, "running"),
            "cmha_pause.look_at_server": self.look_at_server,
            "service.status": lambda host, service: self.services[host] == "running",
            "cmha_start.take_out": {"outcome": "stopped", "daemons": None, "why": None},
            "test.ping": self.ping,
        }

    def set_service(self, host, state):
        self.services = {**self.services, host: state}

    def look_at_server(self, host, *_):
        runs = self.services[host] == "running"
        return {"is_running": runs, "answers": runs, "pid": 7 if runs else None, "owner": None}

    def ping(self, host):
        if host in self.silent and host not in self.only_faulty:
            raise HostError(self.silent[host], cmha_presence.SILENT)
        return True

    def health(self, host, known):
        service = {"resource": "cm", "service": "cm-service", "port": 7180}
        assert known in (service, {**service, "backs_off": True})
        if host in self.silent:
            raise HostError(self.silent[host])
        nodes = {
            name: {**facts.FLAGS, "online": each in self.running, **self.unfit.get(name, {})}
            for each, name in (("h1", "cms1"), ("h2", "cms2"))
        }
        cluster = {
            "dc": "cms1",
            "with_quorum": True,
            "nodes": nodes,
            "resources": {
                "cm": {
                    **dict.fromkeys(("started", "nodes"), self.where),
                    "failed": False,
                    "blocked": False,
                    "managed": True,
                }
            },
            "failures": self.failures,
        }
        runs = self.services[host] == "running"
        hangs = self.hangs if host == "h2" else []
        hangs = [
            facts.sent("daemon-stopped", line, line.split()[0])
            if line.endswith("it is stopped")
            else line
            for line in hangs
        ]
        return facts.health(
            cluster if host in self.running else None,
            hangs=hangs,
            service={"running": runs, "text": "", "every": 30, "owner": None},
            answers=runs,
            unable=self.unable.get(host, []),
            survival={
                node: {"takes_over": "cms2" if node == "cms1" else "cms1", "why": self.why}
                for node in self.where
            },
            pillar="a digest",
            depends=self.depends if host in ("h1", "h2")[: len(self.running)] and runs else [],
            leftovers=list(self.leftovers),
            maintenance=self.maintenance,
            since={},
        )

    def move(self, host, resource, target, *rest, service):
        assert (resource, *rest) == ("cm", ["192.0.2.11", "192.0.2.12"], 7180, 6)
        assert service == PAIR["service"]
        self.where = [target]
        self.services = {
            each: "running" if target == name else "stopped"
            for each, name in (("h1", "cms1"), ("h2", "cms2"))
        }
        return {
            "away": 1.5,
            "seen_by": "the page on port 7180",
            "started": [target],
            "overcome": [],
        }

    def fence(self, host, node):
        self.running = {host}
        (fenced,) = {"h1", "h2"} - {host}
        if self.boots_when_fenced:
            self.up[fenced] = 0.0
        if node in self.where and self.follows:
            self.where = ["cms2" if node == "cms1" else "cms1"]
            self.services = {"h1": "stopped", "h2": "stopped", host: "running"}
        return {"seconds": 4.25, "said": f"was able to reboot {node}"}

    def told_off(self, host, node):
        self.unfit = {}
        self.fence(host, node)

    def stop(self, host, force=False):
        self.running = self.running - {host}
        return True

    def plan(self, host, declared, absent):
        self.planned_without = absent["locations"]
        (trial,) = declared["locations"].values()
        assert trial == {"rsc": "cm", "node": trial["node"], "score": "INFINITY"}
        effect = {"action": "Move", "what": "cm", "where": f"{self.where[0]} -> {trial['node']}"}
        return {"effects": [effect] if self.foreseen is None else self.foreseen}


@pytest.fixture
def pair():
    return Pair()


@pytest.fixture
def master(pair, monkeypatch):
    """The master of that pair; it notes what hosts were asked."""
    master = FakeMaster(pair.answers)
    monkeypatch.setattr(cmha_pair, "Master", master)
    monkeypatch.setattr(
        client_check.tcp, "why_unreachable", lambda host, port, _: pair.closed.get((host, port))
    )
    return master


@pytest.fixture
def actions(master):
    return master.actions


@pytest.fixture
def failover(master):
    return lambda **options: cmha_failover.failover({}, "east", PAIR, **options)


@pytest.fixture
def rejoin(master):
    return lambda host="h2", **options: cmha_rejoin.rejoin({}, "east", PAIR, host, **options)


@pytest.fixture
def leave(master):
    return lambda host, **options: cmha_leave.leave({}, "east", PAIR, host, **options)


@pytest.fixture
def fence(master):
    return lambda host="h1", **options: cmha_fence.fence({}, "east", PAIR, host, **options)


@pytest.fixture
def clean(master):
    return lambda keep="cms1", **options: cmha_clean.clean({}, "east", PAIR, keep, **options)


def fails(text):
    def answer(*_, **__):
        raise HostError(text)

    return answer
