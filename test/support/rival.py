"""Seeded stories, each played twice: with cmha, and with systemd's restart in place alone.

The service has served on its first host for a while when the trouble begins. The rival has only that host.
"""

import contextlib
import itertools
import math
import random
from dataclasses import dataclass, replace
from typing import NamedTuple

import clocked_healers
from clocked_host import INTERVAL, TIMEOUTS
from clocked_pair import ClockedPair
from clocked_unit import Habits, Unit

HOUR = 3600
TROUBLE, END = 1500, 1500 + 2 * HOUR
# Until a monitor has found a hang; and for how long a start is tried whose processes end at once
HANG_SECONDS, TRIAL_SECONDS = 150, 60


class Span(NamedTuple):
    begin: int = 0
    seconds: float = 0

    def has(self, now):
        return self.begin <= now < self.begin + self.seconds


NEVER = Span()


@dataclass(frozen=True)
class Story:
    """
    home, standby
        The habits of each host. The standby has its fault from the beginning, and no check sees it.
    kills, hangs
        These strike the process that runs then, on whichever host.
    loop, life
        Meanwhile each process on the first host dies at that age.
    cut, away
        The first host has no database; or neither has.
    stopped
        A person stops the service by hand, and starts it again on that host.
    """

    role: str
    heals: bool
    failure_timeout: int
    home: Habits
    standby: Habits
    standby_lacks_mount: bool = False
    kills: tuple = ()
    hangs: tuple = ()
    loop: Span = NEVER
    life: int = 0
    cut: Span = NEVER
    away: Span = NEVER
    healing_sees_database: bool = True
    stopped: Span = NEVER

    def strike(self, *units):
        """Each second. The first unit is that of the first host."""
        now = units[0].now
        units[0].habits.dies_after = self.life if self.loop.has(now) else 0
        for unit in units:
            is_cut = unit is units[0] and self.cut.has(now)
            unit.habits.has_database = not is_cut and not self.away.has(now)
            if now in self.kills:
                unit.kill()
            for hang in self.hangs:
                if now == hang.begin and unit.serves:
                    unit.hangs_until = now + hang.seconds


def draw(seed):
    dice = random.Random(seed)
    role = dice.choice(["server", "server", "agent"])
    start = dice.choice([41, 80, 190, 317]) if role == "server" else dice.choice([20, 60])
    home = Habits(
        start,
        stop=dice.choice([2, 20, 60]),
        hangs_as=dice.choice(["silent", "closed", "503"]),
        systemd=dice.choice([219, 252]),
        page_seconds=dice.choice([0, 0, 2, 15]),
        needs_database_at=dice.choice([5, start - 10]),
    )
    story = Story(role, dice.random() < 0.5, dice.choice([0, 600]), home, replace(home))
    for part in (_draw_standby, _draw_trouble, _draw_database, _draw_stop_by_hand):
        story = replace(story, **part(dice, story))
    return story


def _draw_standby(dice, story):
    start = story.home.start
    faults = [
        {},
        {"start": start * 3 // 2},
        {"dies_after": 5},
        {"dies_after": dice.randrange(12, start)},
        {"dies_after": dice.randrange(12, start)},
        {"dies_after": start + dice.choice([5, 60, 500])},
    ]
    if story.role == "server":
        faults += [{"hangs_after": start - 10}, {"hangs_after": start + 60}]
    if dice.random() < 0.2:
        return {"standby_lacks_mount": True}
    return {"standby": replace(story.standby, **dice.choice(faults))}


def _draw_trouble(dice, story):
    start = story.home.start
    gaps = [start + dice.randrange(-10, 700) for _ in range(dice.choice([1, 1, 3, 6]))]
    times = tuple(itertools.accumulate(gaps, initial=TROUBLE))
    lasting = Span(TROUBLE, dice.choice([600, 2000, math.inf]))
    troubles = [
        {"kills": times},
        {"kills": times},
        {"loop": lasting, "life": dice.choice([5, start - 8, start + 40, start + 600])},
    ]
    if story.role == "server":
        hangs = tuple(Span(each, dice.choice([60, 300, 300, math.inf])) for each in times)
        troubles += [{"hangs": hangs}, {"cut": lasting}]
    return dice.choice(troubles)


def _draw_database(dice, story):
    if story.role != "server" or dice.random() < 0.6:
        return {}
    away = Span(TROUBLE + dice.randrange(-100, HOUR), dice.choice([60, 400, 1500]))
    return {"away": away, "healing_sees_database": dice.random() < 0.5}


def _draw_stop_by_hand(dice, _story):
    if dice.random() < 0.6:
        return {}
    return {"stopped": Span(TROUBLE + dice.randrange(-300, HOUR), dice.choice([20, 200, 1200]))}


class _Person:
    """Stops the service and starts it again, on both sites. ``undone``: the seconds in which cmha has run it
    in between."""

    def __init__(self, span, rival, pair):
        self._span, self._rival, self._pair = span, rival, pair
        self._host, self.undone = None, 0

    def act(self):
        pair, span = self._pair, self._span
        if span.seconds and pair.now == span.begin:
            self._rival.stop()
            # a move that self-healing has ordered goes on
            if pair.active and pair.active.unit.state == "active" and not pair.drawn_to:
                self._host = pair.active
                self._host.systemctl("stop")
        elif span.seconds and pair.now == span.begin + span.seconds:
            self._rival.start()
            if self._host and self._host is pair.active:
                self._host.systemctl("start")
        elif self._host and span.has(pair.now):
            self.undone += any(each.unit.state == "active" for each in pair.hosts)


def price(story):
    """Of one failed move and its way back, by docs/outages.md."""
    home, standby = story.home, story.standby
    look = INTERVAL + home.page_seconds
    if 0 < standby.hangs_after < standby.start:
        on_standby = TIMEOUTS["server"]["start"]
    elif standby.hangs_after:
        on_standby = 2 * (standby.start + HANG_SECONDS) + standby.stop
    else:
        on_standby = max(2 * standby.start, TRIAL_SECONDS) + look
    return look + home.stop + on_standby + standby.stop + home.start


class Outcome(NamedTuple):
    """``excess``: in the worst hour, for how much longer cmha was without service. ``excused``: the restarts
    for a hang that would have passed, whose outages aren't in that. ``undone``: see ``_Person``."""

    excess: int
    excused: int
    ends_stopped: bool
    pair: ClockedPair
    undone: int


def play(story, formula, folder):
    pair = ClockedPair(formula, folder, replace(story.home), replace(story.standby), story.role)
    pair.failure_timeout = story.failure_timeout
    for host in pair.hosts if story.stopped.seconds else ():
        host.install_guard()
    if story.standby_lacks_mount:
        pair.second.lose_mount()
    rival, behind, would_pass = Unit(replace(story.home)), [0], set()
    rival.start()
    person = _Person(story.stopped, rival, pair)

    def each_second():
        rival.tick()
        person.act()
        story.strike(rival)
        story.strike(pair.first.unit, pair.second.unit)
        assert [each.unit.state for each in pair.hosts] != ["active", "active"]
        behind.append(rival.serves - pair.is_served)
        if pair.active and _has_passing_hang(story, pair.active.unit):
            would_pass.add(pair.now)

    pair.lookers.append(each_second)
    healers = clocked_healers.healing(pair, story.healing_sees_database)
    with healers if story.heals else contextlib.nullcontext():
        pair.live(END)
    excused = [
        each.ended
        for each in pair.failures
        if each.action == "monitor" and each.ended in would_pass and "HTTP check" in each.said
    ]
    for when in excused:
        _excuse(behind, when, story.home.stop + story.home.start)
    ends_stopped = rival.serves and pair.active is None and not pair.usable
    return Outcome(_worst_hour(behind), len(excused), ends_stopped, pair, person.undone)


def _has_passing_hang(story, unit):
    awaits_database = unit.page == "500" and story.cut.seconds < math.inf
    return awaits_database or unit.now < unit.hangs_until < math.inf


def _excuse(behind, since, seconds):
    """Takes the price of one restart off the first seconds in which only the rival serves."""
    lost = (now for now in range(since, min(since + HOUR, len(behind))) if behind[now] > 0)
    for now in itertools.islice(lost, seconds):
        behind[now] = 0


def _worst_hour(behind):
    sums = list(itertools.accumulate(behind))
    return max(later - earlier for earlier, later in zip(sums, sums[HOUR:]))
