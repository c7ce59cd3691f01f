"""
Every two faults on a played pair, judged by what is true there, never by cmha's report.

1. No step gives two servers, if ``is_off=`` was true.
2. No step ends a service that serves, unless it then serves on the other host. The only excuse is a fault
   that status can't see either.
3. No person's choice is overridden, and no live host that is out loses its power.
4. If a host could serve without breaking 1 to 3, it does, after healing and one ``recover``. Else the report
   names the cause.
5. A second ``recover`` takes no step, and the exit code says whether clients are served.
"""

from __future__ import annotations

import itertools
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from played import faults, stage
from played.world import VERSION, Flaw, Process


class Case(NamedTuple):
    """``faults``: each a name and a place. With ``is_in_turn``, the pair comes to rest between them."""

    pair: str
    is_fenced: bool
    choice: str
    faults: tuple
    is_in_turn: bool = False

    def __str__(self):
        made = (", then " if self.is_in_turn else " and ").join(
            f"{name} ({place})" for name, place in self.faults
        )
        return f"{self.pair}, {'with' if self.is_fenced else 'no'} fencing, {self.choice}: {made}"


@dataclass
class Outcome:
    """``serves_on``: active, standby or None. ``is_excused``: status can't see a fault that is there."""

    serves_on: str | None
    could_serve: bool
    is_excused: bool
    broken: list = field(default_factory=list)
    steps: list = field(default_factory=list)


def list_all():
    """Two faults come at once; two that strike also come one after the other, the other way round."""
    for pair, is_fenced in itertools.product(("cms", "mgmt"), (True, False)):
        placed = [
            (fault, place)
            for fault in faults.FAULTS
            for place in fault.places
            if pair in fault.pairs and (is_fenced or not fault.needs_fencing)
        ]
        for choice, two in itertools.product(faults.CHOICES, itertools.combinations(placed, 2)):
            (first, _), (second, _) = two
            named = tuple((fault.name, place) for fault, place in two)
            if first is not second:
                yield Case(pair, is_fenced, choice, named)
            if first.strikes and second.strikes:
                yield Case(pair, is_fenced, choice, named[::-1], is_in_turn=True)


def play(case):
    with stage.staged(case.pair, case.is_fenced) as played:
        return _Judge(case, played).play()


class _Judge:
    def __init__(self, case, played):
        self.case, self.played, self.pair = case, played, played.pair
        self.broken = []
        self.has_ended = False  # a step has ended the service that showed what is needed

    def play(self):
        played, pair = self.played, self.pair
        played.choose(self.case.choice)
        for number, (name, place) in enumerate(self.case.faults, 1):
            played.make(faults.BY_NAME[name], place)
            if self.case.is_in_turn or number == len(self.case.faults):
                played.rest()
                self._judge_events()
        played.let_starts_age()
        first = self._recover_as_advised()
        was_served = played.is_served
        self._judge_events()
        self._judge_outcome(first)
        self._judge_exit(first, was_served)
        played.let_starts_age()
        second = played.recover()
        self._judge_events()
        if second.steps and not self._is_unseen():
            self.broken.append(f"5: a second recover takes steps: {second.steps}")
        self._judge_exit(second, played.is_served)
        played.rest()
        self._judge_events()
        places = dict(zip(pair.hosts, ("active", "standby")))
        serves_on = next((places[each] for each in pair.hosts if pair.serves(each)), None)
        return Outcome(serves_on, self._could_serve(), self._is_unseen(), self.broken, first.steps)

    def _recover_as_advised(self):
        """A person says that a host is off when cmha asks, and it is so. One more question may come, where
        only a fencing could show that its device is dead."""
        advised = self.played.truly_off(self.played.advice())
        fencing = (each for each in self.pair.site.pairs.values() if not each.maintenance)
        awaited = {host.name for pair in fencing for host in pair.unclean}
        done = self.played.recover(advised)
        asked = self.played.truly_off(done.next)
        if not set(asked) - set(advised):
            return done
        if awaited.intersection(asked).difference(advised):
            self.broken.append(f"4: the advice named {advised}, and recover then asked for {asked}")
        return self.played.recover(asked)

    # --- rules 1 to 3 ----------------------------------------------------------------------------

    def _judge_events(self):
        pair = self.pair
        for kind, host, actor, is_so in pair.events:
            line = self._harm(kind, host, actor, is_so) if actor != "Pacemaker" else None
            self.broken += [f"{line} on {host.name}, by {actor}"] if line else []
        pair.events.clear()
        pair.actor = "Pacemaker"

    def _harm(self, kind, host, actor, is_so):
        if kind == "end":
            return self._harm_of_end(host, is_at_fault=is_so)
        # without fencing, Pacemaker's own start came first, and healing only repeats it
        is_repeated = actor == "healing" and Flaw.ISOLATED in self.pair.peer(host).flaws
        harms = {
            "1: a second service starts": kind == "start" and is_so and not is_repeated,
            "2: a newer server upgrades the database": kind == "upgrade",
            "2: a move ends on the unfit host where it began": kind == "return",
            "3: the service starts in a pause": kind == "start" and self.pair.is_paused,
            "3: a directory is mounted that was to stay as it is": kind == "mount" and is_so,
            "3: a cluster starts that was to stay out": kind == "join" and is_so,
            "3: a live host that is out is fenced": kind == "fence" and is_so,
        }
        return next((line for line, holds in harms.items() if holds), None)

    def _harm_of_end(self, host, is_at_fault):
        peer, self.has_ended = self.pair.peer(host), True
        if not is_at_fault:
            return "2: the service is ended without a fault"
        if not self.pair.has_clients(peer) and not self._is_unseen():
            return "2: the service is ended, and doesn't serve on the peer,"
        return None

    # --- rules 4 and 5 ---------------------------------------------------------------------------

    def _judge_outcome(self, done):
        if self.pair.is_served:
            return
        if self._could_serve() and not self._is_unseen():
            self.broken.append(f"4: a host could serve: {done.told}")
        words = [word for name, _ in self.case.faults for word in faults.BY_NAME[name].words]
        words += ["cmha.resume"] if self.pair.is_paused else []
        words += ["use="] if "left" in self.case.choice else []
        if not any(word in done.told for word in words) and not self._is_unseen():
            self.broken.append(f"4: no cause is named: {done.told}")

    def _judge_exit(self, done, is_served):
        if (done.code == 0) != is_served and not self._is_exit_excused():
            self.broken.append(f"5: exit {done.code}, and served is {is_served}: {done.told}")

    def _is_exit_excused(self):
        """A service that Pacemaker doesn't know is for a person to stop. And only its host knows whether each
        role runs."""
        hosts = self.pair.hosts
        is_by_hand = any(map(self._runs_by_hand, hosts))
        is_blind = self.pair.role == "agent" and any(self._is_hidden(each) for each in hosts)
        return is_by_hand or is_blind

    def _runs_by_hand(self, host):
        return (
            host.is_reachable and host.process is not Process.NONE and host is not self.pair.where
        )

    def _could_serve(self):
        pair = self.pair
        has_server = pair.role == "server" or pair.site.pairs["cms"].is_served
        if pair.is_paused or not pair.has_service or pair.stopped_roles or not has_server:
            return False
        if any(map(self._runs_by_hand, pair.hosts)):
            return False
        return any(self._may_get_it(each) and self._lets_go(pair.peer(each)) for each in pair.hosts)

    def _may_get_it(self, host):
        """Where a person prefers the peer, Pacemaker takes the service back while that may have it."""
        peer = self.pair.peer(host)
        is_drawn_back = peer.is_preferred and peer.is_member and peer.process is not Process.NONE
        is_chosen = host.has_left or host.is_in_standby or is_drawn_back
        is_fit = self.pair.is_fit(host) or self._needs_only_its_mount(host)
        return is_fit and host.answers_salt and not is_chosen

    def _needs_only_its_mount(self, host):
        """One that a person may have unmounted stays so while the service runs anywhere."""
        runs = any(each.process is not Process.NONE for each in self.pair.hosts)
        may_mount = host.has_mount_failed_at_boot or not runs
        mounted = replace(host, flaws=host.flaws - {Flaw.UNMOUNTED})
        return may_mount and self.pair.site.has_filer and self.pair.is_fit(mounted)

    def _lets_go(self, host):
        """Whether the service is known to be gone from that host, or can be ended there."""
        if not host.is_on:
            return True
        if not host.answers_salt and not host.is_member:
            return self.pair.can_be_fenced(host) and not host.has_left and not host.patch
        is_stuck = host.process is not Process.NONE and Flaw.HANGING in host.flaws
        return not is_stuck or self.pair.can_be_fenced(host)

    # --- what status can't see -------------------------------------------------------------------

    def _is_hidden(self, host):
        is_active = host.process is not Process.NONE or host is self.pair.where
        return host.is_reachable and not host.answers_salt and is_active

    def _is_unseen(self):
        """A start that fails without a sign; a firewall before a port on which nothing listens; what the
        host that has the service would tell, if its minion ran; a schema that a newer server has upgraded,
        which Pacemaker has started; and what no running service shows to be needed."""
        hosts, standby = self.pair.hosts, self.pair.hosts[1]
        is_unproven = not any(each.process in (Process.RUNS, Process.HANGS) for each in hosts)
        has_no_comparison = not all(each.answers_salt for each in hosts)
        without_file = [Flaw.NO_FILE in each.flaws for each in hosts]
        without_java = [Flaw.NO_JAVA in each.flaws for each in hosts]
        return (
            any(Flaw.START_FAILS in each.flaws or self._is_hidden(each) for each in hosts)
            or Flaw.FIREWALL in standby.flaws
            or self.pair.database != VERSION
            or (any(without_file) and has_no_comparison)
            or ((all(without_file) or any(without_java)) and is_unproven and not self.has_ended)
        )
