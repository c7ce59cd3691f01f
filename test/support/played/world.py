"""What is true of a played site: its hosts, and as much of Pacemaker as the faults need."""

from __future__ import annotations

import functools
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from played import deaths, guard, journal, record
from played.deaths import LONG_AGO, LOOP_DEATHS
from played.protection import Protection
from played.watchdogs import Watchdogs

TICK = 5  # seconds
VERSION, NEWER = "7.4.4", "7.13.1"
ROLES = frozenset(("EVENTSERVER", "HOSTMONITOR"))
SLOW_START_SECONDS = 180
# For how long a server in a crash loop serves
LIFE_SECONDS = 30
# The points of a location. test/integration/test_played_placement.py asks crm_simulate whether they fit.
STICKINESS, PREFERENCE, HEALING = 100, 1000, 100_000
# The database's server, and the one to which it may be moved
DATABASE_HOST, NEW_DATABASE_HOST = "db.example.com", "db2.example.com"
THIRD_HOST = "third"
# After so many restarts by systemd, nobody expects another outcome
_ENDLESS_RESTARTS = 6


class Flaw(Enum):
    """What may be wrong with a host."""

    DEAD_BMC = auto()
    NO_FILE = auto()
    NO_JAVA = auto()
    REFUSED = auto()  # an agent, by the server's certificate
    MASKED = auto()
    HALF_INSTALLED = auto()
    START_FAILS = auto()
    SLOW_START = auto()
    DIES = auto()
    NO_MINION = auto()
    NO_HEALER = auto()
    HEALER_RESTARTS = auto()
    NO_PORT = auto()
    UNMOUNTED = auto()
    HANGING = auto()
    READ_ONLY = auto()
    FIREWALL = auto()
    ISOLATED = auto()
    NO_VOTE = auto()  # only the third host is out of reach
    RESET = auto()  # db.properties or config.ini is the package's own again


OF_MOUNTS = {Flaw.UNMOUNTED, Flaw.HANGING, Flaw.READ_ONLY}
_AGAINST_A_START = OF_MOUNTS | {
    Flaw.NO_FILE,
    Flaw.NO_JAVA,
    Flaw.MASKED,
    Flaw.HALF_INSTALLED,
    Flaw.START_FAILS,
}
_AGAINST_SERVING = _AGAINST_A_START | {
    Flaw.NO_PORT,
    Flaw.REFUSED,
    Flaw.FIREWALL,
    Flaw.ISOLATED,
    Flaw.DIES,
    Flaw.RESET,
}


class Process(Enum):
    NONE = auto()
    STARTING = auto()  # again, by systemd and unseen by Pacemaker
    RUNS = auto()
    HANGS = auto()
    STUCK = auto()  # in its end, on a mount that hangs


@dataclass
class FailedStart:
    """The note that a host keeps from a failed start until the service has served there again."""

    first: int
    last: int
    reason: str
    served_before: int
    served_again: int | None = None
    verdict: str | None = None


class Start(NamedTuple):
    """Of a service's process. The versions are the host's and the database's at that moment."""

    host: str
    version: str
    database: str
    is_restart: bool  # by systemd
    is_meant: bool = True  # on the site's own database, and not by itself during a restore


@dataclass(eq=False)
class Host:
    name: str
    address: str
    flaws: set = field(default_factory=set)
    is_on: bool = True
    booted: int = LONG_AGO
    has_cluster: bool = True
    # Under watchdogs: it has crashed, or somebody has stopped its cluster
    stays_out: bool = False
    process: Process = Process.NONE
    roles: frozenset = frozenset()
    version: str = VERSION
    served_version: str = VERSION
    served_at: int = LONG_AGO
    failed_start: FailedStart | None = None
    has_mount_failed_at_boot: bool = False
    boots: int = 1
    # What its db.properties names
    database_host: str = DATABASE_HOST
    # The service's unit. ``restarts`` are systemd's, since a start that wasn't Pacemaker's.
    is_enabled: bool = False
    restarts: int | None = None
    # The life of the service's process. The resource agent counts the deaths, and weighs a move until then.
    began: int = LONG_AGO
    began_with: guard.Record | None = None
    serves_from: int = LONG_AGO
    hangs_from: int | None = None
    life: deaths.Life = field(default_factory=deaths.Life)
    weighs_until: int = LONG_AGO
    # What its healer says of the peer.
    verdict: str = "unknown"
    # In the CIB on its disk
    maintenance: str | None = None
    mark: str = ""
    epoch: int = 0
    # The pair's record, in that CIB
    served: guard.Record | None = None
    meant: guard.Record | None = None
    stop: guard.Stop | None = None
    # Transient and private node attributes
    attributes: dict = field(default_factory=dict)
    has_had_points: bool = False
    # What a person has chosen
    has_left: bool = False
    is_in_standby: bool = False
    is_preferred: bool = False
    patch: str | None = None
    # The boot in which it got its updates
    patched_in: int | None = None

    @property
    def is_reachable(self):
        return self.is_on and Flaw.ISOLATED not in self.flaws

    @property
    def answers_salt(self):
        return self.is_reachable and Flaw.NO_MINION not in self.flaws

    @property
    def is_member(self):
        return self.is_reachable and self.has_cluster

    @property
    def start_seconds(self):
        return SLOW_START_SECONDS if Flaw.SLOW_START in self.flaws else TICK

    @property
    def has_points(self):
        return "cmha-peer-lacked-seconds" in self.attributes


def place(nodes, current):
    """Where Pacemaker wants the service. ``nodes`` are the hosts that may have it."""

    def score(host):
        points = STICKINESS if host is current else 0
        points += PREFERENCE if host.is_preferred else 0
        return points + (HEALING if host.has_points else 0)

    return max(nodes, key=score, default=None)


class Pair:
    """``where`` is the host on which Pacemaker has the service. ``events`` are for the judge."""

    def __init__(self, site, name, protection):
        self.site, self.name, self.protection = site, name, protection
        self.role = "server" if name == "cms" else "agent"
        self.resource = f"cloudera-scm-{self.role}"
        first = 11 if name == "cms" else 21
        self.hosts = [Host(f"{name}{n + 1}", f"192.0.2.{first + n}") for n in range(2)]
        self.journal, self.past = journal.Journal(self), record.Past(self)
        self.begin_on(self.hosts[0])
        self.write_record(served=self.describe(self.hosts[0]))
        self.watchdogs = Watchdogs(self) if protection is Protection.QNETD else None
        self.has_service, self.waits_for_all, self.is_paused = True, False, False
        self.database, self.stopped_roles = VERSION, frozenset()
        self.operation = None  # its name, and when it ends
        self.moves_to = self.stopped_on = self.recovers_on = None
        self.mover = None  # the host and the boot in which a move's job is at work
        self.failures, self.unclean, self.fencings = {}, set(), []
        self.actor, self.events = "Pacemaker", []
        self.database_host, self.is_being_restored, self.starts = DATABASE_HOST, False, []
        # They have left in maintenance mode, and so have stopped none of their resources
        self.left_unmanaged = set()

    def begin_on(self, host):
        """The service has run there for long."""
        self.where, self.served_last, self.since = host, host, LONG_AGO
        self.journal.begin_on(host)
        self.fenced_in = None  # the mark of the pause during which the last fencing succeeded
        host.served_at, self.peer(host).served_at = self.site.now, LONG_AGO
        host.process, host.roles = Process.RUNS, ROLES if self.role == "agent" else frozenset()
        self.peer(host).process, self.peer(host).roles = Process.NONE, frozenset()

    # --- what is so ------------------------------------------------------------------------------

    def peer(self, host):
        return next(each for each in self.hosts if each is not host)

    def host(self, name):
        return next(each for each in self.hosts if each.name == name)

    def describe(self, host):
        names_database = self.role == "server" and Flaw.RESET not in host.flaws
        return guard.Record(host.version, host.database_host if names_database else None)

    def write_record(self, **properties):
        for host in self.members:
            if any(getattr(host, name) != value for name, value in properties.items()):
                vars(host).update(properties, epoch=host.epoch + 1)

    @property
    def stop(self):
        """By hand, in the CIB of the cluster."""
        return next((each.stop for each in self.members), None)

    @property
    def members(self):
        return [each for each in self.hosts if each.is_member]

    @property
    def maintenance(self):
        return next((each.maintenance for each in self.members), None)

    @property
    def is_fenced(self):
        """As ``stonith-enabled``."""
        return self.protection is not Protection.GUIDE

    @property
    def ignores_quorum(self):
        return self.protection in (Protection.MANUAL, Protection.GUIDE)

    @property
    def has_quorum(self):
        if self.watchdogs:
            return any(map(self.watchdogs.has_quorum, self.hosts))
        return not self.waits_for_all

    @property
    def is_managing(self):
        """Whether Pacemaker starts, stops and fences."""
        may_act = self.has_quorum or self.ignores_quorum
        return bool(self.members) and not self.maintenance and may_act and self.has_service

    @property
    def running(self):
        """The process is there as soon as Pacemaker's start has begun."""
        return [
            each
            for each in self.hosts
            if each.process is not Process.NONE or (self._is_in_start(each) and each.is_member)
        ]

    def gives_page(self, host):
        """The server needs its database for that."""
        needs_port = self.role == "server" and Flaw.NO_PORT in host.flaws
        return host.process is Process.RUNS and not needs_port

    def answers_clients(self, host):
        return host.is_reachable and self.gives_page(host) and Flaw.FIREWALL not in host.flaws

    def has_clients(self, host):
        """The server, or at least one role."""
        return self.answers_clients(host) and (self.role == "server" or bool(host.roles))

    def serves(self, host):
        return self.has_clients(host) and (self.role == "server" or host.roles == ROLES)

    @property
    def is_served(self):
        return any(map(self.serves, self.hosts))

    def is_fit(self, host):
        return host.is_on and not host.flaws & _AGAINST_SERVING and host.version == self.database

    def finds_database(self, host):
        """By its db.properties. A database that has moved is gone from its old server."""
        return Flaw.RESET not in host.flaws and host.database_host == self.database_host

    def can_be_fenced(self, host):
        has_device = self.protection is Protection.FENCING and Flaw.DEAD_BMC not in host.flaws
        return self.has_service and (has_device or bool(self.watchdogs))

    def candidates(self, hosts):
        banned = {
            host
            for (host, resource), task in self.failures.items()
            if task == "start" and resource == self.resource
        }
        return [each for each in hosts if each not in banned and not each.is_in_standby]

    @property
    def is_blocked(self):
        return self.failures.get((self.where, self.resource)) == "stop"

    @property
    def target(self):
        """Between equals Pacemaker may choose either, so here it chooses the server that does harm."""
        nodes = sorted(self.candidates(self.members), key=lambda each: each.version != NEWER)
        return self.moves_to if self.moves_to in nodes else place(nodes, self.where)

    @property
    def is_at_rest(self):
        if self.watchdogs and not self.watchdogs.are_at_rest:
            return False
        if not self.is_managing:
            return True
        if self.unclean:
            return not any(self.can_be_fenced(it) and self._has_fencer(it) for it in self.unclean)
        is_done = not self.operation and self.target is self.where and not self._is_found_dead
        return self.is_blocked or is_done

    @property
    def _is_found_dead(self):
        """While a stop by hand holds, the monitor succeeds."""
        host = self.where
        return host is not None and host.process is Process.NONE and not host.stop

    def counts_deaths(self, host):
        is_watched = host is self.where and host.is_member and not self.maintenance
        return is_watched and not host.flaws & (OF_MOUNTS | {Flaw.NO_PORT})

    @property
    def awaits_process(self):
        """A crash loop that goes on after its second death counts as being at rest."""
        for host in self.hosts:
            if Flaw.DIES in host.flaws and host.process in (Process.STARTING, Process.RUNS):
                return self.counts_deaths(host) and host.life.deaths <= LOOP_DEATHS
        return any(
            each.process is Process.STARTING
            and (self._can_run(each) or (each.restarts or 0) < _ENDLESS_RESTARTS)
            for each in self.hosts
        )

    # --- what happens to a host ------------------------------------------------------------------

    def kill(self, host):
        """systemd starts a server again, and no agent."""
        is_in_start = self._is_in_start(host)
        was_alive = is_in_start or host.process not in (Process.NONE, Process.STUCK)
        if was_alive:
            self._note_death(host)
        asker = "pacemaker" if is_in_start else "systemd"
        if self.role == "agent" or not was_alive or self.ask_guard(host, asker) != guard.ALLOW:
            host.process, host.roles = Process.NONE, frozenset()
            return
        host.began, host.serves_from = self.site.now, self.site.now + host.start_seconds
        if is_in_start:
            self.operation = ("start", host.serves_from)
        else:
            host.process = Process.STARTING

    def stop_past_pacemaker(self, host):
        peer = self.peer(host)
        is_needed = self.has_clients(host) and not (
            self.has_clients(peer) and peer.roles >= host.roles
        )
        self.events.append(("end of a second", host, self.actor, is_needed or host is self.where))
        host.process, host.roles = Process.NONE, frozenset()

    def start_unit(self, host, asker="person"):
        """Past Pacemaker. Returns whether the start guard has allowed it."""
        if host.process is not Process.NONE:
            return True
        if self.ask_guard(host, asker) != guard.ALLOW:
            return False
        host.restarts = 0
        self._begin_process(host, is_asked_for=asker in ("person", "resume"))
        host.process = Process.STARTING
        return True

    def ask_guard(self, host, asker):
        """Its answer, and what it then writes into the record."""
        answer = guard.judge(self, host, asker)
        if answer == guard.ALLOW:
            self.renew(host)
            self.end_stop(host, "end" if asker in ("pacemaker", "resume") else "start")
            served = host.served and host.served._replace(version=host.version)
            self.write_record(served=served)
        elif answer == guard.LEAVE:
            self.end_stop(host, "start")
            for each in self.members:
                self.clean_up(each, self.resource)
            self.probe()
        return answer

    def end_stop(self, host, task):
        """``task``: ``start`` by hand, or ``end`` by a command."""
        if self.stop:
            self.journal.note_hold(host, task)
        self.write_record(stop=None)

    def renew(self, host):
        if guard.list_differences(self, host):
            self.write_record(meant=self.describe(host))

    def release_stop(self, host):
        """For Pacemaker's next start there."""
        self.renew(host)
        self.write_record(stop=host.stop and host.stop._replace(released=host.name))

    def stop_unit(self, host):
        """By a person. An agent's roles keep running."""
        peer = self.peer(host)
        is_standby = self.where is peer and peer.is_member
        if host.is_member and not (is_standby or host.stop or "stop" in guard.read_mark(host)):
            is_holder = self.where is host or not guard.list_differences(self, host)
            self.write_record(
                stop=guard.Stop(host.name, self.site.now, host.name if is_holder else None)
            )
            self.journal.note_hold(host, "stop")
            if not self.where and not self.maintenance:
                self.clean_up(host, self.resource)
        if self._is_in_start(host) and host.stop:
            self.operation = None
        host.process, host.restarts = Process.NONE, None

    def stop_in_pause(self, host):
        host.process, host.roles, host.restarts = Process.NONE, frozenset(), None

    def _begin_process(self, host, is_restart=False, is_asked_for=False):
        """A newer server upgrades the database before anything else."""
        if self.role == "server" and self.finds_database(host):
            is_meant = is_asked_for or not self.is_being_restored
            self.starts.append(Start(host.name, host.version, self.database, is_restart, is_meant))
            if host.version == NEWER != self.database:
                self.database = NEWER
                self.events.append(("upgrade", host, self.actor, True))
        else:
            is_meant = self.role != "server" or Flaw.RESET in host.flaws
            self.starts.append(Start(host.name, host.version, host.version, is_restart, is_meant))
        host.began, host.began_with = self.site.now, self.describe(host)
        host.serves_from = host.began + host.start_seconds

    def note_failed_start(self, host, reason):
        earlier, now = host.failed_start, self.site.now
        if earlier and earlier.served_again is None and earlier.verdict in (None, "counts"):
            earlier.last, earlier.reason = now, reason
        else:
            host.failed_start = FailedStart(now, now, reason, host.served_at)

    def hang(self, host):
        if host.process is Process.RUNS:
            host.process, host.hangs_from = Process.HANGS, self.site.now

    def _is_in_start(self, host):
        return host is self.where and bool(self.operation) and self.operation[0] == "start"

    def _note_death(self, host):
        if self.counts_deaths(host):
            host.life.note_death(self.site.now, host.process in (Process.RUNS, Process.HANGS))
            host.weighs_until, self.recovers_on = self.site.now + deaths.CHECK_SECONDS, host

    def lose(self, host):
        """Its peer no longer hears it."""
        if host.has_cluster and self.is_fenced:
            self.unclean.add(host)
        elif host.has_cluster:
            self.take_for_off(host)

    def cut_off(self, host):
        """From the network. Its cluster runs on."""
        self.past.note_loss(host)
        if host.is_member and self.peer(host).has_cluster:
            self.lose(host)
        host.flaws.add(Flaw.ISOLATED)

    def reconnect(self, *hosts):
        self.journal.note_members()
        for host in hosts:
            host.flaws.discard(Flaw.ISOLATED)
        for host in (each for each in hosts if each.has_cluster):
            if self.watchdogs and self.watchdogs.is_awaited(host):
                self.watchdogs.reset_latecomer(host)
            elif self.peer(host).is_member:
                self.take_for_off(host)
                self._merge()
            elif not self.is_blocked:  # only its peer had lost it
                self.unclean.discard(host)

    def stop_without_quorum(self, host):
        """Its peer doesn't learn of that."""
        if host is not self.where or host.maintenance:
            return
        is_stuck = host.process is not Process.NONE and Flaw.HANGING in host.flaws
        if host.process not in (Process.NONE, Process.STUCK):
            self._note_stop(host, is_stuck)
        self.past.has_failed = True
        host.process, host.roles = Process.STUCK if is_stuck else Process.NONE, frozenset()
        if not is_stuck and host not in self.unclean:
            self.where, self.operation = None, None

    def _note_stop(self, host, has_failed):
        self.journal.note_operation(host, "stop", 1 if has_failed else 0)
        self.past.has_failed |= has_failed

    def _note_failure(self, host, task):
        self.journal.note_failure(host, task)
        self.failures[host, self.resource], self.past.has_failed = task, True

    def cut_power(self, host):
        self.past.note_crash(host)
        self._go_off(host)

    def _go_off(self, host):
        self.lose(host)
        if self.watchdogs:
            self.watchdogs.note_crash(host)
        host.is_on, host.has_cluster, host.attributes = False, False, {}
        host.process, host.roles = Process.NONE, frozenset()
        host.restarts = None
        host.patch = host.patch and "failed"
        self._forget_if_stopped()

    def boot(self, host):
        host.is_on, host.booted, host.life = True, self.site.now, deaths.Life()
        host.boots += 1
        self.journal.note_boot(host)
        host.flaws -= OF_MOUNTS
        host.has_mount_failed_at_boot = not self.site.has_filer
        host.flaws |= set() if self.site.has_filer else {Flaw.UNMOUNTED}

    def reboot(self, host):
        """In order, so a patch that has ended stays as it is."""
        patch = "failed" if host.patch == "runs" else host.patch
        self.stop_cluster(host)
        self._go_off(host)
        self.boot(host)
        host.patch = patch

    def stop_cluster(self, host):
        """Pacemaker first stops the service there, except in maintenance mode. A cluster with fencing
        then keeps listing what the host had: the service, or a fence device."""
        has_resources = self.is_fenced and (host is self.where or not self.watchdogs)
        if host.is_member and self.maintenance and has_resources:
            self.left_unmanaged.add(host)
        elif host.is_member:
            if host is self.where and not self.maintenance:
                host.process, host.roles = Process.NONE, frozenset()
                self._note_stop(host, has_failed=False)
            self.take_for_off(host)
        self.leave(host)

    def mount(self, host):
        """As fstab says."""
        if Flaw.UNMOUNTED not in host.flaws or not self.site.has_filer:
            return
        has_other = any(self.serves(each) for each in self.hosts)
        is_chosen = self.is_paused or (has_other and not host.has_mount_failed_at_boot)
        self.events.append(
            ("mount", host, self.actor, is_chosen or host.process is not Process.NONE)
        )
        host.flaws.remove(Flaw.UNMOUNTED)
        host.has_mount_failed_at_boot = False

    def leave(self, host):
        if self.watchdogs and host.has_cluster:
            self.watchdogs.note_clean_stop(host)
        host.has_cluster, host.attributes, host.life.way = False, {}, None
        self.journal.note_members()
        self._forget_if_stopped()

    def take_for_off(self, host):
        if self.watchdogs:
            self.watchdogs.end_wait(host)
        self.unclean.discard(host)
        self.left_unmanaged.discard(host)
        self.failures = {key: task for key, task in self.failures.items() if key[0] is not host}
        if self.where is host:
            self.where, self.operation = None, None

    def confirm_off(self, host, is_by_person=False):
        self.take_for_off(host)
        self.journal.note_fencing(host, is_by_person)
        (self.past.declared if is_by_person else self.past.fenced).add(host.name)
        self.fencings.insert(0, (host, "confirmed" if is_by_person else "success"))
        self.fenced_in = next((each.mark for each in self.members), None)

    def start_cluster(self, *hosts):
        self.journal.note_members()
        is_cold = not self.members
        for host in hosts:
            is_late = self.watchdogs and self.watchdogs.is_awaited(host)
            host.has_cluster, host.stays_out = True, False
            if is_late:
                self.watchdogs.reset_latecomer(host)
                return
            self.take_for_off(host)
            self.events.append(("join", host, self.actor, host.has_left or host.patch == "runs"))
            host.patch = None
        if is_cold and self.is_fenced:
            self.unclean = {each for each in self.hosts if not each.is_member}
            self.waits_for_all = True
        self._merge()

    def _merge(self):
        """Of two CIBs, the newer one counts."""
        newest = max(self.members, key=lambda each: each.epoch, default=None)
        for host in self.members:
            host.maintenance, host.mark, host.epoch = newest.maintenance, newest.mark, newest.epoch
            host.served, host.meant, host.stop = newest.served, newest.meant, newest.stop
        self.waits_for_all &= len(self.members) < 2
        self.probe()

    def set_maintenance(self, whose, mark=""):
        for host in self.members:
            host.maintenance, host.mark, host.epoch = whose, mark, host.epoch + 1
        if not whose:
            self.unclean |= self.left_unmanaged
            for host in self.left_unmanaged:  # it has told of no stop, as after a crash
                self.past.note_loss(host)

    def probe(self):
        """Outside a pause, the host of a stop by hand says that it has the service."""
        found = [each for each in self.members if each.process is not Process.NONE]
        if not found and self.stop and not self.maintenance:
            found = [each for each in self.members if each.name == self.stop.node]
        if found or (self.where in self.members and not self.operation):
            self.where = next(iter(found), None)
        for host in found:
            self.journal.note_operation(host, "monitor", target_rc=7)

    def clean_up(self, host, resource=None):
        gone = [key for key in self.failures if key[0] is host and resource in (None, key[1])]
        tasks = [self.failures.pop(key) for key in gone]
        if "stop" in tasks:
            self.unclean.discard(host)
            self.probe()
        elif "start" in tasks and resource in (None, self.resource):
            self._probe_after_cleanup(host)

    def _probe_after_cleanup(self, host):
        if not self.where and host.is_member and host.process is not Process.NONE:
            self.where = host

    def mend_mount(self, host):
        host.flaws -= OF_MOUNTS
        if host.process is Process.STUCK:
            host.process = Process.NONE

    def _forget_if_stopped(self):
        if not any(each.has_cluster for each in self.hosts):
            for host in self.hosts:
                self.take_for_off(host)
            self.where, self.operation = None, None
            self.failures, self.unclean, self.fencings = {}, set(), []
            self.left_unmanaged, self.past.had_no_cluster = set(), True

    # --- what Pacemaker does ---------------------------------------------------------------------

    def tick(self):
        self._run_servers()
        self._run_roles()
        self.journal.watch()
        self.past.watch()
        for host in filter(self.serves, self.hosts):
            self._note_served(host)
        if self.watchdogs:
            self.watchdogs.tick()
        if not self.is_managing:
            return
        self._watch_devices()
        for host in list(self.unclean):
            self.fence(host)
        if self.operation:
            self._go_on()
        if self.where in self.members:
            self._watch_service(self.where)
        if not self.unclean and not self.operation and not self.is_blocked:
            self._schedule()

    def _run_servers(self):
        for host in self.hosts:
            age = self.site.now - host.serves_from
            if host.process is Process.STARTING and age >= 0:
                self._end_start_of_unit(host)
            elif host.process is Process.RUNS and Flaw.DIES in host.flaws and age >= LIFE_SECONDS:
                self.kill(host)

    def _end_start_of_unit(self, host):
        """In a pause nobody keeps systemd from starting a server again and again."""
        is_restarted = self.role == "server" and host.restarts is not None and host.maintenance
        if self._can_run(host):
            host.process = Process.RUNS
            if host.restarts is not None:
                host.served_version, self.served_last = host.version, host
        elif is_restarted and self.ask_guard(host, "systemd") == guard.ALLOW:
            host.restarts += 1
            self._begin_process(host, is_restart=True)
        else:
            host.process = Process.NONE

    def _note_served(self, host):
        host.served_at, failed = self.site.now, host.failed_start
        if failed and failed.served_again is None:
            failed.served_again = self.site.now

    def _watch_service(self, host):
        """As the resource agent does, in a start or a monitor."""
        if self.gives_page(host):
            self._note_service(host)
        elif self._is_found_hung(host):
            self._note_death(host)
            host.process, host.roles = Process.NONE, frozenset()
        is_stopping = self.operation and not self._is_in_start(host)
        if not self.unclean and not is_stopping and not self.is_blocked:
            self._weigh_move(host)

    def _note_service(self, host):
        peer, self.recovers_on = self.peer(host), None
        if host.meant and host.began_with == host.meant:
            self.write_record(served=host.meant, meant=None)
        if deaths.have_failed_alike(host.life, peer.life):
            self._lift_ban(peer)
            host.life.acquit(self.site.now, peer.life)
        host.life.note_service(self.site.now - host.serves_from)

    def _is_found_hung(self, host):
        """Only the healer asks Cloudera's agent."""
        is_asked = self.role == "server" or Flaw.NO_HEALER not in host.flaws
        if host.process is not Process.HANGS or host.hangs_from is None or not is_asked:
            return False
        return self.counts_deaths(host) and self.site.now - host.hangs_from >= deaths.HANG_SECONDS

    def _weigh_move(self, host):
        """After a death. The host gives way by a start that fails."""
        peer, now = self.peer(host), self.site.now
        if host.life.deaths < LOOP_DEATHS or now > host.weighs_until:
            return
        has_given_way = peer.life.way and peer.is_member and not peer.is_in_standby
        has_peer = has_given_way or peer in self.candidates(self.members)
        way = has_peer and deaths.choose_way(host.life, peer.life, now, self.moves_to is host)
        verdict = "unknown" if Flaw.NO_HEALER in host.flaws else host.verdict
        if way and verdict == "unknown" and (host.life.longest or now < host.weighs_until):
            return
        host.weighs_until = LONG_AGO
        if way and verdict != "unfit":
            self._lift_ban(peer)
            host.process = Process.NONE
            host.life.give_way(way, now, peer.life)
            self.where = self.operation = self.recovers_on = None
            self._note_failure(host, "monitor")
            self._note_failure(host, "start")
            self.actor = "healing"

    def _lift_ban(self, host):
        if host.life.way and self.failures.get((host, self.resource)) == "start":
            self.clean_up(host, self.resource)

    def _run_roles(self):
        for host in self.hosts if self.role == "agent" else ():
            is_kept_away = host.flaws & {Flaw.NO_PORT, Flaw.REFUSED, Flaw.RESET}
            has_server = not is_kept_away and self.site.pairs["cms"].is_served
            if host.process is Process.RUNS and has_server and not self.operation:
                host.roles = ROLES
            host.roles -= self.stopped_roles | (
                {"HOSTMONITOR"} if Flaw.READ_ONLY in host.flaws else set()
            )

    def _watch_devices(self):
        for host in self.members if self.protection is Protection.FENCING else ():
            if Flaw.DEAD_BMC in self.peer(host).flaws:
                self.failures[host, f"fence-{self.peer(host).name}"] = "start"

    def _has_fencer(self, host):
        """With a watchdog, a sole host fences itself."""
        return self.peer(host).is_member or bool(self.watchdogs and host.is_member)

    def fence(self, host):
        if not self._has_fencer(host):
            return
        if not self.can_be_fenced(host):  # each new try is pending for a while
            self.fencings = [(host, "pending"), (host, "failed")]
            self.journal.note_failed_fencing(host)
            return
        if self.watchdogs:
            self.watchdogs.fence(host)
            return
        is_out = host.is_on and (host.has_left or bool(host.patch))
        self.events.append(("fence", host, self.actor, is_out))
        if self.has_clients(host):
            self.events.append(("end", host, self.actor, True))
        comes_back = host.is_on
        self.cut_power(host)
        self.confirm_off(host)
        if comes_back:
            self.boot(host)

    def _schedule(self):
        if self._is_found_dead:
            self._note_failure(self.where, "monitor")
            self.where = None
        target = self.target
        if self.where and target is not self.where:
            self.begin_stop()
        elif target and not self.where:
            self._begin_start(target)

    def begin_stop(self):
        if self.has_clients(self.where):
            is_at_fault = not self.is_fit(self.where)
            self.events.append(("end", self.where, self.actor, is_at_fault))
        self.where.roles, self.recovers_on = frozenset(), None
        self.where.process = Process.STUCK if Flaw.HANGING in self.where.flaws else Process.NONE
        self.operation = ("stop", self.site.now + 2 * TICK)

    def _begin_start(self, host):
        answer = self.ask_guard(host, "pacemaker")
        if answer == guard.HOLD:  # the resource agent says that it has started
            self.where = host
            self.journal.note_operation(host, "start")
            return
        if answer == guard.REFUSE:
            self.stopped_on = None
            self._note_failure(host, "start")
            self.note_failed_start(host, "its start failed (refused)")
            if self.site.now - self.peer(host).life.gave_way < deaths.MOVES_APART_SECONDS:
                self._lift_ban(self.peer(host))
            return
        is_second = self.peer(host).process is not Process.NONE
        self.events.append(("start", host, self.actor, is_second))
        could_go_on = self.is_fit(self.peer(host)) and self.candidates(self.members) != [host]
        if host is self.stopped_on and not self.is_fit(host) and could_go_on:
            self.events.append(("return", host, self.actor, True))
        self.stopped_on = None
        self._mount_by_agent(host)
        self._begin_process(host)
        if host is not self.recovers_on:
            host.life.begin_anew(self.site.now)
        host.restarts = self.recovers_on = None
        self.where, self.operation = host, ("start", host.serves_from)

    def _go_on(self):
        (task, end), host = self.operation, self.where
        if self.site.now < end or not host.is_member:
            return
        self.operation = None
        if task == "stop":
            self._note_stop(host, host.process is Process.STUCK)
        if task == "stop" and host.process is Process.STUCK:
            self.failures[host, self.resource] = "stop"
            self.unclean |= {host} if self.is_fenced else set()
        elif task == "stop":
            self.where, self.stopped_on = None, host
        elif self._starts(host):
            host.process, self.since = Process.RUNS, self.site.now
            self.journal.note_operation(host, "start")
            host.served_version, self.served_last = host.version, host
            self._run_roles()
        else:
            self.where = None
            self._note_failure(host, "start")
            host.process, host.roles = Process.NONE, frozenset()  # a stop follows a failed start
            self.note_failed_start(host, "its start failed (error)")
            if self.site.now - self.peer(host).life.gave_way < deaths.MOVES_APART_SECONDS:
                self._lift_ban(self.peer(host))

    def _mount_by_agent(self, host):
        if self.site.has_filer:
            host.flaws.discard(Flaw.UNMOUNTED)
            host.has_mount_failed_at_boot = False

    def _starts(self, host):
        self._mount_by_agent(host)
        return self._can_run(host)

    def _can_run(self, host):
        is_usable = host.version == self.database and not self.is_being_restored
        lacks_database = Flaw.NO_PORT in host.flaws or not (is_usable and self.finds_database(host))
        return not host.flaws & _AGAINST_A_START and not (self.role == "server" and lacks_database)


class Site:
    """``lookers`` are called at each tick, after Pacemaker."""

    def __init__(self, names, protection=Protection.FENCING):
        self.now, self.lookers, self.has_filer = 0, [], True
        # Why the third host is away; and what happens later, each with its time
        self.absences, self._due = [], []
        self.clock = journal.Clock(self)
        self.pairs = {name: Pair(self, name, protection) for name in names}

    @property
    def is_at_rest(self):
        pairs = self.pairs.values()
        return not self._due and all(each.is_at_rest and not each.awaits_process for each in pairs)

    def votes_for(self, host):
        """Whether the quorum device does."""
        return not self.absences and host.is_reachable and Flaw.NO_VOTE not in host.flaws

    def lose_third_host(self, why, seconds=None):
        self.absences.append(why)
        if seconds:
            self._let_happen(seconds, lambda: self.absences.remove(why))

    def cut_network(self, seconds, hosts=None):
        """Of these hosts, or else of all. One that is cut off already stays so."""
        for pair in self.pairs.values():
            struck = [each for each in pair.hosts if hosts is None or each in hosts]
            cut = [each for each in struck if Flaw.ISOLATED not in each.flaws]
            for host in cut:
                pair.cut_off(host)
            self._let_happen(seconds, functools.partial(pair.reconnect, *cut))

    def _let_happen(self, seconds, happen):
        self._due.append((self.now + seconds, happen))

    def find(self, name):
        """The pair of a host, and that host; by its name or its address."""
        return next(
            (pair, host)
            for pair in self.pairs.values()
            for host in pair.hosts
            if name in (host.name, host.address)
        )

    def tick(self):
        self.now += TICK
        for due in [each for each in self._due if each[0] <= self.now]:
            self._due.remove(due)
            due[1]()
        for pair in self.pairs.values():
            pair.tick()
        for look in self.lookers:
            look()

    def wait(self, condition, seconds):
        """Whether it came true in time."""
        end = self.now + seconds
        while not condition():
            if self.now >= end:
                return False
            self.tick()
        return True
