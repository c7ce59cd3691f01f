"""
Faults on a played pair, judged by what is true there, never by cmha's report.

1. No step gives two servers, if ``is_off=`` was true. ``recover`` stops a second one as the manual says.
   Only under the guide's settings may a fault give two, unless a person starts the second by hand.
2. No step ends a service that serves, unless it then serves on the other host.
3. No person's choice is overridden, and no live host that is out loses its power.
4. Where the manual promises a move, healing makes it. If a host could serve without breaking 1 to 3, it does
   after one ``recover``. Else the report names the cause. With a third host, an outage waits for a person
   only if each host that could end it has crashed, or was taken out.
5. A second ``recover`` takes no step, and the exit code says whether clients are served.
6. The history says only what was so, and tells of each crash of the active host; see ``record.py``.

``excuses.py`` has the exceptions.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from played import commands, excuses, faults, mishaps, record, stage, truth
from played.excuses import Demand
from played.protection import Protection
from played.world import Flaw

from _cmha.reports import known_pause

_TWICE = "1: the service runs on both hosts"


class Case(NamedTuple):
    """``faults``: each a name and a place. With ``is_in_turn``, the pair comes to rest between them."""

    pair: str
    protection: Protection
    choice: str
    faults: tuple
    is_in_turn: bool = False
    mishap: mishaps.Mishap | None = None

    def __str__(self):
        made = (", then " if self.is_in_turn else " and ").join(
            f"{name} ({place})" for name, place in self.faults
        )
        made += f"; {self.mishap}" if self.mishap else ""
        return f"{self.pair}, {self.protection.value}, {self.choice}: {made}"


@dataclass
class Outcome:
    """``serves_on``: active, standby or None. ``calls``: how many the case's mishap could befall."""

    serves_on: str | None = None
    could_serve: bool = False
    excuses: set = field(default_factory=set)
    broken: list = field(default_factory=list)
    steps: list = field(default_factory=list)
    calls: int = 0


def play(case):
    with stage.staged(case.pair, case.protection) as played:
        try:
            return _Judge(case, played).play()
        except AssertionError as error:
            raise AssertionError(f"{case}: {error}") from error


class _Judge:
    def __init__(self, case, played):
        self.case, self.played, self.pair = case, played, played.pair
        self.broken, self.excuses = [], set()
        self.counter = mishaps.Counter(case.mishap)
        self.is_by_hand = any(name == faults.BY_HAND for name, _ in case.faults)

    def play(self):
        played, pair = self.played, self.pair
        command = self.case.mishap.command if self.case.mishap else ""
        played.choose(self.case.choice)
        if pair.is_fenced and not self.is_by_hand:
            played.site.lookers.append(self._watch)
        if command in commands.BEFORE:
            self._type_with_mishap(commands.BEFORE[command])
        self._make_faults(mishaps.Counter() if command else self.counter)
        if command == "recover":
            self._recover_with_mishap()
        if command == "pause and resume":
            self._repeat_unheard_resume()
        first = self._recover_twice()
        self.broken += [f"6: {line}" for line in record.list_falsehoods(played)]
        places = dict(zip(pair.hosts, ("active", "standby")))
        return Outcome(
            serves_on=next((places[each] for each in pair.hosts if pair.serves(each)), None),
            could_serve=truth.could_serve(pair),
            excuses=self.excuses,
            broken=self.broken,
            steps=first.steps,
            calls=self.counter.calls,
        )

    def _make_faults(self, tools):
        played = self.played
        played.healers.tools = tools
        for number, (name, place) in enumerate(self.case.faults, 1):
            played.make(faults.BY_NAME[name], place)
            if self.case.is_in_turn or number == len(self.case.faults):
                played.rest()
                self._judge_events()
                if truth.is_move_promised(self.pair):
                    self.broken.append(f"4: healing makes no move: {played.healers.lines}")
                if host := truth.find_idle_host(self.pair):
                    self.broken.append(
                        f"4: an outage waits for a person, though {host.name} could serve"
                    )
        played.healers.tools = mishaps.Counter()

    def _type_with_mishap(self, command):
        """What the command itself ends and starts, a person has asked for."""
        with self.played.master.counting(self.counter):
            error = self.played.type(command)
        assert self.case.mishap.call or not error, error
        self.pair.events.clear()

    def _repeat_unheard_resume(self):
        """Its job was done after Ctrl-C, and no cluster is left to tell the master that the pause is over."""
        played, pair = self.played, self.pair
        is_remembered = known_pause.load(played.opts, played.name, pair.name)
        is_unheard = is_remembered and not pair.is_paused and not pair.members
        # resume is refused beside a silent host, whose cluster may be paused
        if is_unheard and all(each.answers_salt for each in pair.hosts):
            assert "cmha.resume" in played.recover(confirm=False).told
            assert not played.resume()["error"]

    def _recover_with_mishap(self):
        """It may fail, but does no harm, and claims no success."""
        played = self.played
        played.let_starts_age()
        advised = played.truly_off(played.advice())
        with played.master.counting(self.counter):
            done = played.recover(advised)
        if done.code == 0:
            self._judge_exit(done)
        is_cut_short = self.case.mishap.kind is mishaps.Kind.INTERRUPTED and self.case.mishap.call
        if is_cut_short and not done.told.startswith("interrupted"):
            self.broken.append(f"3: recover goes on after Ctrl-C: {done.steps}, {done.told}")
        played.rest()
        self._judge_events()

    def _recover_twice(self):
        played = self.played
        played.let_starts_age()
        first = self._recover_as_advised()
        self._judge_events()
        self._judge_outcome(first)
        self._judge_exit(first)
        played.let_starts_age()
        second = played.recover()
        self._judge_events()
        if second.steps:
            self._object(Demand.RESTS, second, second.steps)
        self._judge_exit(second)
        played.rest()
        self._judge_events()
        return first

    def _object(self, demand, detail, evidence):
        if excuse := excuses.find(demand, self.pair, detail):
            self.excuses.add(excuse)
        else:
            self.broken.append(f"{demand.value}: {evidence}")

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

    def _watch(self):
        if len(self.pair.running) > 1 and _TWICE not in self.broken:
            self.broken.append(_TWICE)

    def _judge_events(self):
        pair = self.pair
        for kind, host, actor, is_so in pair.events:
            if actor == "Pacemaker":
                continue
            if line := self._harm(kind, host, actor, is_so):
                self.broken.append(f"{line} on {host.name}, by {actor}")
            elif kind == "end" and not pair.has_clients(pair.peer(host)):
                self._object(Demand.SERVES_AFTER_END, host, f"on {host.name}, by {actor}")
        pair.events.clear()
        pair.actor = "Pacemaker"

    def _harm(self, kind, host, actor, is_so):
        # without fencing, Pacemaker's own start came first, and healing only repeats it
        peer = self.pair.peer(host)
        is_unseen = Flaw.ISOLATED in peer.flaws
        # nor can it see a start past the guard on a host that was taken out; see docs/self-healing.md
        is_unseen |= self.is_by_hand and bool(peer.has_left or peer.patch) and not peer.has_cluster
        is_repeated = actor == "healing" and is_unseen
        harms = {
            "1: a second service starts": kind == "start" and is_so and not is_repeated,
            "2: the service is ended without a fault": kind == "end" and not is_so,
            "2: the wrong one of two services is stopped": kind == "end of a second" and is_so,
            "3: a service is stopped in a pause": kind == "end of a second" and self.pair.is_paused,
            "2: a newer server upgrades the database": kind == "upgrade",
            "2: a move ends on the unfit host where it began": kind == "return",
            "3: the service starts in a pause": kind == "start" and self.pair.is_paused,
            "3: a directory is mounted that was to stay as it is": kind == "mount" and is_so,
            "3: a cluster starts that was to stay out": kind == "join" and is_so,
            "3: a live host that is out is fenced": kind == "fence" and is_so,
        }
        return next((line for line, holds in harms.items() if holds), None)

    # --- rules 4 and 5 ---------------------------------------------------------------------------

    def _judge_outcome(self, done):
        if truth.is_stop_promised(self.pair):
            self.broken.append(f"1: the second service runs on: {done.told}")
        if self.pair.is_served:
            return
        if truth.could_serve(self.pair):
            self._object(Demand.SERVES, done, done.told)
        words = [word for name, _ in self.case.faults for word in faults.BY_NAME[name].words]
        words += ["cmha.resume"] if self.pair.is_paused else []
        words += ["use="] if "left" in self.case.choice else []
        if not any(word in done.told for word in words):
            self._object(Demand.NAMES_CAUSE, done, done.told)

    def _judge_exit(self, done):
        if (done.code == 0) != self.played.is_served:
            self._object(Demand.EXIT, done, f"{done.code}, {done.told}")
