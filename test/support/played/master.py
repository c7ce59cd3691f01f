"""The master of a played site: what its jobs do on the hosts, and what it meets on the network."""

import contextlib
import functools
from types import SimpleNamespace

import facts
from masters import PAIR, FakeMaster

from played import facts_of, guard, mishaps
from played.protection import Protection
from played.world import THIRD_HOST, Flaw, Process, place

from _cmha.actions import clients, first_start, recording
from _cmha.actions import pair as pair_actions
from _cmha.checks import host_state, site_server, status_service
from _cmha.cib import holder, pause_mark
from _cmha.cloudera import client_check
from _cmha.master import journals, own_host
from _cmha.master.client import HostError, Interrupted
from _cmha.util import polling, tcp

ONLINE_SECONDS, STARTED_SECONDS = 120, 300
_PORTS = {"server": 7180, "agent": 9000}
_WITH_THIRD_HOST = {
    "qnetd": THIRD_HOST,
    "device": {"model": "net", "net": {"host": THIRD_HOST}},
    "resets_without_quorum": True,
}
# What needs no more than a host that answers
_CONSTANTS = {
    **dict.fromkeys(("cmha.firewall", "cmha_roles.expect", "cmha_needs.java")),
    **dict.fromkeys(("cmha.corosync", "test run")),
    "cmha_causes.causes": {"logs": {}, "service": "stopped"},
    "cmha_causes.up": 100_000,
    "cmha_causes.why_fenced": None,
    "cmha_fencing.missing_passwords": [],
    "cmha_host.packets": {"packets": []},
    "cmha_host.pending": facts.NOTHING_WAITS,
    "cmha_maintenance.ends": [],
    "cmha_patch.roles": [],
    "test.ping": True,
    "saltutil.is_running": [],
    "cib_disk.is_new": False,
    "cmha_pause.is_saved": True,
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
        "has_fence_devices": pair.protection is Protection.FENCING,
        "has_manual_fencing": pair.protection is Protection.MANUAL,
        **(_WITH_THIRD_HOST if pair.watchdogs else {}),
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
        answer = self.run_job(host, function, arguments, options)
        if mishap is mishaps.Kind.INTERRUPTED:
            raise Interrupted(f"interrupted; {function} keeps running on {host}")
        return _silence(host) if mishap else answer

    def run_job(self, host, function, arguments, options):
        pair, there = self.site.find(host)
        pair.journal.note_members()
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
            (first_start, "time", clock),
            (recording, "time", self.site.clock),
            (polling, "time", clock),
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
        self._boot = host.boots

    def _wait(self, condition, seconds):
        """Whether it came true in time. A job ends with its host."""
        has_come = self.site.wait(lambda: self._has_died() or condition(), seconds)
        if self._has_died():
            raise _silence(self.host.name)
        return has_come

    def _has_died(self):
        return not self.host.is_on or self.host.boots != self._boot

    def _need_cluster(self):
        if not self.host.has_cluster:
            raise HostError(f"{self.host.name}: the cluster isn't running on this host")

    def _start_cluster(self, *hosts):
        if watchdogs := self.pair.watchdogs:
            self._wait(lambda: all(map(watchdogs.may_start, hosts)), ONLINE_SECONDS)
        # one that was reset for lost quorum has started by itself meanwhile
        if stopped := [each for each in hosts if each.is_on and not each.has_cluster]:
            self.pair.start_cluster(*stopped)
        if self._has_died():
            raise _silence(self.host.name)

    # --- questions -------------------------------------------------------------------------------

    def cmha_host_health(self, _known):
        self.pair.journal.note_look(self.host)
        return facts_of.health(self.pair, self.host)

    def cmha_clients_ask(self, host, **_):
        return {"fault": _fault_of_clients(self.site, SimpleNamespace(host=host))}

    def cmha_start_sign_of_life(self, *_):
        if self.peer.is_reachable:
            return f"{self.peer.address} answers a ping"
        has_device = self.pair.can_be_fenced(self.peer) and not self.pair.watchdogs
        has_power = self.peer.is_on and has_device
        return "its fence device says that it has power" if has_power else None

    def cmha_second_age(self, _role):
        return self.site.now - self.host.began

    def cmha_fencing_on(self):
        return self.pair.is_fenced

    def crm_started(self, _resource):
        return [self.pair.where.name] if self.pair.where and not self.pair.operation else []

    def crm_plan(self, declared, _absent):
        if not declared:  # the end of a pause
            lost = [
                it for it in self.pair.hosts if it in self.pair.left_unmanaged | self.pair.unclean
            ]
            return {"effects": [{"action": "Fence", "what": it.name, "where": ""} for it in lost]}
        node = declared["locations"]["cmha-trial"]["node"]
        moves = self.pair.candidates([self.pair.host(node)]) and not self.pair.unclean
        effect = {"action": "Move", "what": self.pair.resource, "where": f"here -> {node}"}
        return {"effects": [effect] if moves else []}

    def crm_forecast_after_move(self, _resource, node):
        return [place(self.pair.candidates(self.pair.members), self.pair.host(node)).name]

    def crm_forecast_after_return(self, _resource, node, cleared):
        returned = [each for each in [self.pair.host(node)] if not each.is_in_standby]
        return [place([self.pair.where, *returned], self.pair.where).name]

    def crm_forecast_unfenced(self, node):
        return facts.faults("unfenced", *facts_of.unfenced(self.pair, self.pair.host(node)))

    def crm_forecast_ended_alone(self):
        return self.host.has_cluster and facts_of.lacks_vote(self.pair, self.host)

    def crm_running(self):
        return self.host.has_cluster

    def cmha_pause_read_notes(self):
        return pause_mark.decode_notes(self.host.mark)

    def cmha_pause_look_at_server(self, *_):
        is_running = self.host.process is not Process.NONE
        return {
            "is_running": is_running,
            "answers": self.pair.gives_page(self.host),
            "pid": 1000 + len(self.pair.starts) if is_running else None,
            "owner": None,
        }

    def cmha_patch_boot(self):
        return {"id": str(self.host.boots), "is_complete": True}

    def cmha_restart_effects(self, resource):
        return [{"action": "Restart", "what": resource, "where": self.host.name}]

    def cmha_patch_outcome(self, _run, seconds=0):
        if seconds and self.host.patch == "runs":
            self.host.patch, self.host.patched_in = "done", self.host.boots
        if self.host.patch == "runs":
            return None
        error = "it was cut short" if self.host.patch == "failed" else None
        boot = str(self.host.patched_in or self.host.boots)
        last = {"error": error, "packages": ["curl"], "sls": None, "boot_id": boot}
        return {
            "patch": last if self.host.patch else None,
            "reboot_due": "a new kernel" if self.host.patched_in == self.host.boots else None,
            "boot_id": str(self.host.boots),
        }

    def cmha_patch_survey(self, _order):
        java = {"named": None, "running": None, "renamed": {}}
        waiting = {} if self.host.patched_in else {"curl": "8"}
        return {"waiting": waiting, "left": {}, "unknown": [], "roles": [], "java": java}

    # --- waits -----------------------------------------------------------------------------------

    def crm_resource_wait(self, seconds, **_):
        self._wait(lambda: self.pair.is_at_rest, seconds)

    def crm_resource_comes_up(self, _resource, _node, seconds):
        self.crm_resource_wait(seconds)

    def cmha_verify(self, **_):
        """As the state ``crm.started``: it waits for a page, and not for a cluster that rests."""
        pair = self.pair
        self.crm_resource_wait(STARTED_SECONDS)
        if not self.crm_started(None) or pair.is_blocked:
            return f"{pair.resource} is started on no host"
        needs_page = pair.role == "server" and pair.where is self.host
        if needs_page and not self._wait(
            lambda: any(map(pair.gives_page, pair.members)), STARTED_SECONDS
        ):
            return "no page"
        return None

    def cmha_served_note_failure(self, reason):
        self.pair.note_failed_start(self.host, reason)

    def cmha_served_settle_failure(self, verdict):
        self.host.failed_start.verdict = verdict

    def cmha_roles_wait(self, roles, seconds, **_):
        if not self._wait_for_roles(roles, seconds):
            raise HostError(f"{self.host.name}: roles are missing")

    def _wait_for_roles(self, roles, seconds):
        """While Pacemaker keeps the agent here."""

        def is_given_up():
            return self.pair.where is not self.host and bool(
                self.pair.where or self.pair.is_at_rest
            )

        self._wait(lambda: self.host.roles >= set(roles) or is_given_up(), seconds)
        return self.host.roles >= set(roles)

    # --- steps -----------------------------------------------------------------------------------

    def cmha(self, **_):
        self.host.is_enabled = False

    cmha_host = cmha

    def cmha_start(self, **_):
        self._start_cluster(self.host)

    def cmha_start_mount(self, points):
        self.pair.mount(self.host)
        return None if self.site.has_filer else f"mount {points[0]} got no answer within 15 s"

    def cmha_start_with_peer(self, _seconds):
        self._start_cluster(*self.pair.hosts)

    def cmha_start_alone(self, _peer, is_down, seconds):
        if self.pair.watchdogs and not self.host.has_cluster:
            self._wait(lambda: self.pair.watchdogs.may_start(self.host), seconds)
        if self.peer.is_member:
            raise HostError(f"Corosync is still connected to {self.peer.name}")
        if not self.host.has_cluster:
            self.pair.journal.note_cold_start(self.host)
        self._start_cluster(self.host)
        if is_down and self.pair.is_fenced:
            self.pair.confirm_off(self.peer, is_by_person=True)
        self.pair.waits_for_all = False
        self.site.tick()
        if self.pair.watchdogs:
            self._wait(lambda: self.peer not in self.pair.unclean or self.host.maintenance, seconds)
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

    def cmha_patch_reboot(self, boot_id):
        if boot_id == str(self.host.boots):
            self.pair.reboot(self.host)
        return True

    def cmha_corosync_leave(self):
        self.pair.stop_cluster(self.host)

    def cmha_corosync_stop(self):
        if self.host.has_cluster and not self.host.maintenance:
            raise HostError(f"{self.host.name}: the cluster isn't in maintenance mode")
        self.pair.stop_cluster(self.host)

    def cmha_fencing_confirm_off(self, node, **_):
        self._need_cluster()
        self.pair.confirm_off(self.pair.host(node), is_by_person=True)
        self.pair.waits_for_all = False

    def cmha_fencing_fence(self, node):
        self._need_cluster()
        self.pair.unclean.add(self.pair.host(node))
        self.pair.fence(self.pair.host(node))
        if watchdogs := self.pair.watchdogs:
            self._wait(lambda: not watchdogs.is_awaited(self.pair.host(node)), ONLINE_SECONDS)
        if self.pair.host(node) in self.pair.unclean:
            raise HostError(f"{self.host.name}: {node} could not be fenced")
        self.site.tick()
        return {"seconds": 5.0, "said": f"{self.host.name} was able to reboot node {node}"}

    def crm_resource_clear(self, _resource, node=None, **_):
        self._need_cluster()
        if self.pair.moves_to and node in (None, self.pair.moves_to.name):
            self.pair.moves_to = None

    def crm_resource_cleanup(self, resource=None, node=None):
        self.pair.clean_up(self.pair.host(node), resource)

    def cmha_pause_begin(self, mark):
        """A start or a stop that is under way ends first."""
        self._need_cluster()
        self._wait(lambda: not self.pair.operation, STARTED_SECONDS)
        where, stop = self.pair.where, pause_mark.decode_notes(mark)["stop"]
        if stop and self.host.maintenance == "pause":
            mark = pause_mark.with_stop(self.host.mark, stop)
        self.pair.set_maintenance("pause", holder.put(mark, where.name) if where else mark)
        self.pair.is_paused = True

    def cmha_pause_end(self, stop=None):
        self._need_cluster()
        had_mark = self.host.maintenance == "pause"
        if had_mark and stop not in (None, pause_mark.decode_notes(self.host.mark)["stop"]):
            raise HostError(f"{self.host.name}: somebody has run cmha.pause meanwhile")
        if had_mark and not self.pair.where:
            self.pair.probe()
        if self.host.maintenance:
            self.pair.end_stop(self.host, "end")
        self.pair.set_maintenance(None)
        self.pair.is_paused = False
        return had_mark

    def cmha_pause_note_off(self, node):
        self._need_cluster()
        if self.host.maintenance != "pause":
            return False
        mark = pause_mark.with_off(self.host.mark, node)
        self.pair.set_maintenance("pause", holder.put(mark, self.host.name))
        return True

    def cmha_pause_note_change(self, node=None):
        self._need_cluster()
        if self.host.maintenance != "pause":
            return False
        mark = pause_mark.with_change(self.host.mark)
        self.pair.set_maintenance("pause", holder.put(mark, node or guard.find_holder(self.host)))
        return True

    def cmha_pause_stop(self, *_):
        self.pair.stop_in_pause(self.host)
        return True

    def cmha_pause_start(self, _resource, service, _role, stop):
        was_stopped = self.host.process is Process.NONE
        if was_stopped and guard.find_holder(self.host):
            self.pair.set_maintenance("pause", holder.put(self.host.mark, self.host.name))
        is_due = self.host.maintenance and stop == pause_mark.decode_notes(self.host.mark)["stop"]
        if not self.pair.start_unit(self.host, "resume" if is_due else "person"):
            raise HostError(f"{self.host.name}: the start of {service} failed")
        if self.pair.role == "agent":  # its resource agent looks at once
            self._wait(lambda: self.host.process is not Process.STARTING, STARTED_SECONDS)
            if self.host.process is Process.NONE:
                raise HostError(f"{self.host.name}: the start of {service} failed")
        return was_stopped

    def cmha_restart_force_next_start(self):
        self.pair.release_stop(self.host)

    def cmha_pause_probe(self, _resource):
        self._need_cluster()
        self.pair.probe()

    def cmha_maintenance_status(self):
        return {"on": bool(self.host.maintenance), "ours": self.host.maintenance == "cmha"}

    def cmha_maintenance_leave(self):
        self.pair.set_maintenance(None)

    def cmha_restart_restart(self, _resource, _seconds):
        """Stop and start are one transition, so the service stays on its host."""
        if guard.judge(self.pair, self.host, "person") != guard.ALLOW:
            raise HostError(f"{self.host.name}: the start guard refuses the start")
        self.pair.release_stop(self.host)
        self.pair.begin_stop()
        self._move_to(self.host)

    def cmha_move_move(self, _resource, node, *_, roles=(), **__):
        """A move whose roles don't come is taken back."""
        self._need_cluster()
        pair, origin = self.pair, self.pair.where
        has_come = self._move_to(pair.host(node))
        if has_come and self._wait_for_roles(roles, STARTED_SECONDS):
            return {"away": 1.0, "seen_by": "a client", "started": [node], "overcome": []}
        if has_come:
            self._move_to(origin)
        raise HostError(f"{node}: {pair.resource} doesn't work there")

    def _move_to(self, host):
        """If this host dies meanwhile, the constraint stays behind."""
        self.pair.moves_to, self.pair.mover = host, (self.host.name, self._boot)
        self.crm_resource_wait(STARTED_SECONDS)
        self.pair.moves_to = self.pair.mover = None
        return self.pair.where is host
