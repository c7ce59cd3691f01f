"""The real resource agents of two hosts on a played clock, called as Pacemaker calls them.

Pacemaker restarts in place after a failed monitor, takes the other host after a failed start, and forgets
that failure after ``failure-timeout`` or a cleanup.
"""

import math

from clocked_host import BOOTED, INTERVAL, Host
from clocked_unit import Habits

__all__ = ["INTERVAL", "ClockedPair", "Habits"]

# Monitors that would find nothing new are left out for so long. A longer gap would look like a pause.
_LONGEST_LEAP = 120


class ClockedPair:
    """``lookers`` are called each second, also while an agent is at work. ``drawn_to`` is the host that has
    the points of self-healing. ``holds``: the CIB says that a stop by hand does. ``record`` has the
    start guard's properties. ``names_nodes``:
    Pacemaker is 1.1.17 or later, and tells an agent the name of its node."""

    def __init__(self, formula, folder, first, second, role="server"):
        self.formula, self.folder, self.role = formula, folder, role
        self.first, self.second = self.hosts = Host(self, "a", first), Host(self, "b", second)
        self.online, self.active, self.is_moved = list(self.hosts), None, False
        self.failure_timeout, self.action, self.drawn_to = 600, None, None
        self.calls, self.lookers, self.record = [], [], {}
        self.holds, self.is_paused, self.names_nodes = True, False, True
        self.advance(0)

    @property
    def now(self):
        return self.first.unit.now

    def advance(self, seconds, until=lambda: False):
        """Pacemaker does nothing meanwhile."""
        for _ in range(seconds):
            for host in self.hosts:
                host.unit.tick()
            for look in self.lookers:
                look()
            if until():
                break
        (self.folder / "uptime").write_text(f"{self.now + BOOTED}\n")

    def host(self, name):
        return next(each for each in self.hosts if each.name == name)

    @property
    def usable(self):
        ban = self.failure_timeout or math.inf
        return [each for each in self.online if self.now - each.failed_at >= ban]

    @property
    def is_served(self):
        return any(each.unit.serves for each in self.hosts)

    @property
    def failures(self):
        return [each for each in self.calls if each.code]

    @property
    def moves(self):
        """When a host's unit was started after the other host's."""
        runs = sorted((run[0], host.name) for host in self.hosts for run in host.runs)
        return [run[0] for before, run in zip(runs, runs[1:]) if before[1] != run[1]]

    def live(self, seconds, until=lambda: False):
        end = self.now + seconds
        while self.now < end and not until():
            if self.active is None:
                self.start(next(iter(self.usable), None))
            elif self._is_drawn_away():
                target = self.drawn_to
                assert self.active.call("stop") == 0
                self.start(target)
            else:
                self._monitor(end)

    def _is_drawn_away(self):
        return self.drawn_to in self.usable and self.drawn_to is not self.active

    def _monitor(self, end):
        host, before = self.active, self.active.outside
        if host.call("monitor"):
            assert host.call("stop") == 0
            self.start(host)
            return
        for _ in range(_LONGEST_LEAP // INTERVAL):
            self.advance(INTERVAL, until=self._is_drawn_away)
            hangs = not host.unit.serves and host.unit.age >= host.habits.start
            if hangs or host.outside != before or self.now + INTERVAL > end:
                return

    def start(self, host):
        self.active = host
        if host is None:
            self.advance(INTERVAL, until=lambda: self.usable)
        elif host.call("start"):
            host.failed_at = self.now
            assert host.call("stop") == 0
            self.active = None

    def clean_up(self, host):
        """Returns the tool's exit code."""
        host.failed_at = -math.inf
        return 0

    def crash(self, host):
        host.unit.stop()
        self.online.remove(host)
        if self.active is host:
            self.active = None

    def fail_over(self):
        """As ``cmha.failover`` does."""
        (target,) = set(self.online) - {self.active}
        assert self.active.call("stop") == 0
        self.clean_up(target)
        self.is_moved = True
        self.start(target)
        self.is_moved = False
