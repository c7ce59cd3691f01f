"""The master of a played site: what its jobs do on the hosts, and what it meets on the network."""

import contextlib
import functools
from types import SimpleNamespace

from masters import PAIR, FakeMaster

from played import facts_of, mishaps
from played.world import Flaw, Process, place

from _cmha.actions import clients
from _cmha.actions import pair as pair_actions
from _cmha.checks import host_state, site_server, status_service
from _cmha.cloudera import client_check
from _cmha.master import journals, own_host
from _cmha.master.client import HostError, Interrupted
from _cmha.util import tcp

ONLINE_SECONDS, STARTED_SECONDS = 120, 300
_PORTS = {"server": 7180, "agent": 9000}
# What needs no more than a host that answers
_CONSTANTS = {
    **dict.fromkeys(
        ("cmha.firewall", "cmha.host", "cmha_roles.expect", "crm_resource.clear", "cmha_needs.java")
    ),
    **dict.fromkeys(("cmha", "cmha.corosync", "test run", "crm_forecast.ended_alone")),
    "cmha_causes.causes": {"logs": {}, "service": "stopped"},
    "cmha_causes.up": 100_000,
    "cmha_causes.why_fenced": None,
    "cmha_fencing.missing_passwords": [],
    "cmha_host.packets": {"packets": []},
    "cmha_host.pending": {"unwritten": []},
    "cmha_maintenance.ends": [],
    "cmha_pause.release": True,
    "cmha_pause.read_notes": {"holder": None, "versions": {}, "has_changed": False},
    "cmha_pause.note_change": True,
    "saltutil.is_running": [],
    "cib_disk.is_new": False,
    "crm.feature_set": "3.16.1",
}


def outlines(site):
    """The pairs, as ``cmha.sites`` lists them."""
    found = [_outline(pair) for pair in site.pairs.values()]
    return [site_server.with_servers(each, {"pairs": found}) for each in found]


def _outline(pair):
    return {
        **PAIR,
        "pair": pair.name,
        "role": pair.role,
        "resource": pair.resource,
        "service": pair.resource,
        "port": 7180 if pair.role == "server" else None,
        "timeouts": {"online": ONLINE_SECONDS, "started": STARTED_SECONDS, "clients": 5},
        "pinned": [],
        "has_fence_devices": pair.is_fenced,
        "clients": {"host": pair.name, "port": _PORTS[pair.role], "role": pair.role},
        "nodes": [
            {
                "id": each.name,
                "name": each.name,
                "address": each.address,
                "addresses": [each.address],
            }
            for each in pair.hosts
        ],
    }


class Master(FakeMaster):
    """Each function of a host is the method of ``_Jobs`` with its name, unless ``answers`` has it."""

    def __init__(self, site, opts):
        super().__init__({})
        self.site, self.opts = site, opts
        self.jobs, self.runs_on = mishaps.Counter(), None

    @contextlib.contextmanager
    def counting(self, jobs):
        self.jobs = jobs
        yield
        self.jobs = mishaps.Counter()

    def _answer(self, host, function, arguments, options):
        mishap = self.jobs.count() if self.site.find(host)[1].answers_salt else None
        if mishap is mishaps.Kind.JOB_FAILS:
            return HostError(f"{host}: {function} has failed")
        answer = self._run(host, function, arguments, options)
        if mishap is mishaps.Kind.INTERRUPTED:
            raise Interrupted(f"interrupted; {function} keeps running on {host}")
        return _silence(host) if mishap else answer

    def _run(self, host, function, arguments, options):
        pair, there = self.site.find(host)
        if not there.answers_salt:
            return _silence(host)
        if function in self.answers:
            return super()._answer(host, function, arguments, options)
        if function in _CONSTANTS:
            return _CONSTANTS[function]
        try:
            return getattr(_Jobs(pair, there), function.replace(".", "_"))(*arguments, **options)
        except HostError as error:
            return error

    def patches(self):
        """What to replace with what, so that cmha's master is this one."""
        clock = SimpleNamespace(monotonic=lambda: self.site.now, sleep=lambda _: self.site.tick())
        return [
            (pair_actions, "Master", self),
            (clients, "Master", self),
            (clients, "time", clock),
            (status_service, "time", SimpleNamespace(time=lambda: facts_of.EPOCH)),
            (own_host, "find", lambda *_: self.runs_on),
            (journals, "from_mine", lambda *_: {}),
            (client_check, "fault", functools.partial(_fault_of_clients, self.site)),
            (client_check, "_try_ports", self._try_ports),
            (tcp, "answering_ports", lambda *_: set()),
            (tcp, "why_unreachable", self._why_unreachable),
        ]

    def _try_ports(self, address, ports):
        return {port: self._why_unreachable(address, port, 0) for port in ports}

    def _why_unreachable(self, address, port, _seconds):
        pair, host = self.site.find(address)
        if not host.is_reachable or Flaw.FIREWALL in host.flaws:
            return "no answer"
        listens = host.process in (Process.RUNS, Process.HANGS) and port == _PORTS[pair.role]
        return None if listens else "connection refused"


def _silence(host):
    return HostError.of(host_state.finding(host_state.SILENT, host), state=host_state.SILENT)


def _fault_of_clients(site, address, *_, **__):
    pair = site.pairs[address.host]
    return None if any(map(pair.answers_clients, pair.hosts)) else "HTTP status 503"


class _Jobs:
    def __init__(self, pair, host):
        self.pair, self.host, self.peer, self.site = pair, host, pair.peer(host), pair.site

    # --- questions -------------------------------------------------------------------------------

    def cmha_host_health(self, _known):
        return facts_of.health(self.pair, self.host)

    def cmha_clients_ask(self, host, **_):
        return {"fault": _fault_of_clients(self.site, SimpleNamespace(host=host))}

    def cmha_start_sign_of_life(self, *_):
        if self.peer.is_reachable:
            return f"{self.peer.address} answers a ping"
        has_power = self.peer.is_on and self.pair.can_be_fenced(self.peer)
        return "its fence device says that it has power" if has_power else None

    def cmha_second_age(self, _role):
        return self.site.now - self.host.began

    def cmha_fencing_on(self):
        return self.pair.is_fenced

    def crm_started(self, _resource):
        return [self.pair.where.name] if self.pair.where and not self.pair.operation else []

    def crm_plan(self, declared, _absent):
        if not declared:
            return {"effects": []}
        node = declared["locations"]["cmha-trial"]["node"]
        moves = self.pair.candidates([self.pair.host(node)]) and not self.pair.unclean
        effect = {"action": "Move", "what": self.pair.resource, "where": f"here -> {node}"}
        return {"effects": [effect] if moves else []}

    def crm_forecast_after_move(self, _resource, node):
        return [place(self.pair.candidates(self.pair.members), self.pair.host(node)).name]

    def crm_forecast_after_return(self, _resource, node, cleared):
        returned = [each for each in [self.pair.host(node)] if not each.is_in_standby]
        return [place([self.pair.where, *returned], self.pair.where).name]

    def cmha_restart_effects(self, resource):
        return [{"action": "Restart", "what": resource, "where": self.host.name}]

    def cmha_patch_outcome(self, _run, seconds=0):
        if seconds and self.host.patch == "runs":
            self.host.patch = "done"
        if self.host.patch == "runs":
            return None
        error = "it was cut short" if self.host.patch == "failed" else None
        last = {"error": error, "packages": ["curl"], "sls": None, "boot_id": "1"}
        return {"patch": last if self.host.patch else None, "reboot_due": None, "boot_id": "1"}

    def cmha_patch_survey(self, _order):
        java = {"named": None, "running": None, "renamed": {}}
        return {"waiting": {"curl": "8"}, "left": {}, "unknown": [], "roles": [], "java": java}

    # --- waits -----------------------------------------------------------------------------------

    def crm_resource_wait(self, seconds):
        self.site.wait(lambda: self.pair.is_at_rest, seconds)

    def cmha_verify(self, **_):
        """As the state ``crm.started``: it waits for a page, and not for a cluster that rests."""
        pair = self.pair
        self.crm_resource_wait(STARTED_SECONDS)
        if not self.crm_started(None) or pair.is_blocked:
            return f"{pair.resource} is started on no host"
        needs_page = pair.role == "server" and pair.where is self.host
        if needs_page and not self.site.wait(
            lambda: any(map(pair.gives_page, pair.members)), STARTED_SECONDS
        ):
            return "no page"
        return None

    def cmha_served_note_failure(self, reason):
        """Played hosts keep no such note, since no rule of healing or of recover reads it."""

    def cmha_roles_wait(self, roles, seconds):
        if not self.site.wait(lambda: self.host.roles >= set(roles), seconds):
            raise HostError(f"{self.host.name}: roles are missing")

    # --- steps -----------------------------------------------------------------------------------

    def cmha_start(self, **_):
        self.pair.start_cluster(self.host)

    def cmha_start_mount(self, points):
        self.pair.mount(self.host)
        return None if self.site.has_filer else f"mount {points[0]} got no answer within 15 s"

    def cmha_start_with_peer(self, _seconds):
        starting = [each for each in self.pair.hosts if not each.has_cluster]
        self.pair.start_cluster(*starting)

    def cmha_start_alone(self, _peer, is_down, seconds):
        if self.peer.is_member:
            raise HostError(f"Corosync is still connected to {self.peer.name}")
        if not self.host.has_cluster:
            self.pair.start_cluster(self.host)
        if is_down and self.pair.is_fenced:
            self.pair.confirm_off(self.peer)
        self.pair.has_quorum = True
        self.site.tick()
        if not self.pair.has_service and self.pair.unclean:
            raise HostError(f"after {seconds} s Pacemaker still waits; see the firewalls")

    def cmha_start_take_out(self, *_, **__):
        """A played start either happens or doesn't."""
        if self.host.has_cluster:
            return {"outcome": "kept", "daemons": None, "why": "both nodes are online"}
        return {"outcome": "out", "daemons": None, "why": None}

    def cmha_second_stop(self, *_):
        """Without the host's own check, so that the judge sees each wrong decision of the master."""
        self.pair.stop_past_pacemaker(self.host)

    def cmha_patch_start(self, _order):
        self.host.patch = "runs"

    def cmha_corosync_leave(self):
        self.pair.leave(self.host)

    def crm_resource_cleanup(self, resource=None, node=None):
        self.pair.clean_up(self.pair.host(node), resource)

    def cmha_pause_begin(self, mark):
        self.pair.set_maintenance("pause")
        self.pair.is_paused = True

    def cmha_pause_end(self):
        self.pair.set_maintenance(None)
        self.pair.is_paused = False

    def cmha_pause_probe(self, _resource):
        self.pair.probe()

    def cmha_maintenance_leave(self):
        self.pair.set_maintenance(None)

    def cmha_restart_restart(self, _resource, _seconds):
        """Stop and start are one transition, so the service stays on its host."""
        self.pair.begin_stop()
        self._move_to(self.host)

    def cmha_move_move(self, _resource, node, *_, roles=(), **__):
        """A move whose roles don't come is taken back."""
        pair, origin = self.pair, self.pair.where
        has_come = self._move_to(pair.host(node))
        if has_come and self.site.wait(lambda: self.host.roles >= set(roles), STARTED_SECONDS):
            return {"away": 1.0, "seen_by": "a client", "started": [node], "overcome": []}
        if has_come:
            self._move_to(origin)
        raise HostError(f"{node}: {pair.resource} doesn't work there")

    def _move_to(self, host):
        self.pair.moves_to = host
        self.crm_resource_wait(STARTED_SECONDS)
        self.pair.moves_to = None
        return self.pair.where is host
