"""A unit of systemd and its process, second by second."""

from dataclasses import dataclass


@dataclass
class Habits:
    """Of each process on a host. Times are seconds from its beginning, and 0 is never. A test may change
    them at any time."""

    start: int = 190
    stop: int = 0
    dies_after: int = 0
    hangs_after: int = 0
    hangs_as: str = "silent"
    restart: str = "yes"
    systemd: int = 252
    page_seconds: int = 0
    # Without the database, a process ends at this age. An older one gives an error page.
    has_database: bool = True
    needs_database_at: int = 5


class Unit:
    """``journal`` has systemd's lines with their times."""

    def __init__(self, habits):
        self.habits, self.now = habits, 0
        self.state, self.pid, self.restarts = "inactive", 9_999, 0
        self.started = self.began = self.hangs_until = 0
        self.starts_at = 0  # a start that waits for the start guard
        self.journal, self._ended_runs = [], []

    @property
    def age(self):
        return self.now - self.began

    @property
    def runs(self):
        """From when to when the unit was started."""
        current = [] if self.state == "inactive" else [(self.started, self.now)]
        return self._ended_runs + current

    @property
    def page(self):
        """A status, ``closed`` or ``silent``."""
        if self.state != "active":
            return "closed"
        if 0 < self.habits.hangs_after <= self.age or self.now < self.hangs_until:
            return self.habits.hangs_as
        if self.age < self.habits.start:
            return "closed"
        return "200" if self.habits.has_database else "500"

    @property
    def serves(self):
        return self.page == "200"

    def tick(self):
        self.now += 1
        if self.now == self.starts_at:
            self.start()
        misses_database = not self.habits.has_database and self.age == self.habits.needs_database_at
        if misses_database or 0 < self.habits.dies_after <= self.age:
            self.kill()

    def start(self):
        if self.state != "active":
            self.state, self.started, self.restarts = "active", self.now, 0
            self._begin_process()

    def stop(self):
        if self.state == "active":
            self.journal.append((self.now, "Stopping Cloudera..."))
        self._ended_runs, self.state = self.runs, "inactive"

    def kill(self):
        if self.state != "active":
            return
        if self.habits.restart != "yes":
            self.state = "failed"
            return
        self.journal.append((self.now, "holdoff time over, scheduling restart."))
        self.journal.append((self.now, "Stopping Cloudera..."))  # as systemd 219 may
        self.journal.append((self.now, "Started Cloudera."))
        self.restarts += 1
        self._begin_process()

    def _begin_process(self):
        self.pid, self.began, self.hangs_until = self.pid + 1, self.now, 0
