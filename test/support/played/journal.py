"""What the hosts of a played pair write into their journals: Pacemaker's alerts, and those of cmha."""

from __future__ import annotations

import journals as lines

# The time of day at which a site's clock begins: 2027-01-02 19:00:00 UTC
BEGINNING = 1_798_916_400
# Between two things that happen in one tick
_MOMENT = 0.001
# For so long the watch sees a second service before it tells of it
_SECOND_SECONDS = 15
_DAY = 86_400
_OUTCOMES = {0: "ok", 1: "error", 7: "not running"}


class Clock:
    """The time of day at a site. No two readings are the same, so a journal keeps the order within a tick."""

    def __init__(self, site):
        self._site, self._last = site, 0.0

    def time(self):
        self._last = max(self._last + _MOMENT, BEGINNING + self._site.now)
        return self._last


class Journal:
    """A host tells only what it can know."""

    def __init__(self, pair):
        self._pair, self._clock = pair, pair.site.clock
        self.begin_on(pair.hosts[0])

    def begin_on(self, host):
        first = lines.operation(BEGINNING - 2 * _DAY, host.name, "start", self._pair.resource)
        self._lines = {each: [first] if each is host else [] for each in self._pair.hosts}
        self._are_together, self._awaited = True, set()
        # By host: when the service last served there; and since when its watch misses it
        self._served, self._missed = {host: BEGINNING + self._pair.site.now}, {}
        self._seconds = {}  # by host: since when it runs the service that Pacemaker has elsewhere

    def read(self):
        """By host, as the mine has them in the end."""
        self.note_members()
        return {host.name: "\n".join(its) for host, its in self._lines.items()}

    def note_members(self):
        """Two hosts that go down in the same moment tell nothing of each other."""
        are_together = len(self._pair.members) == 2
        if are_together == self._are_together:
            return
        self._are_together = are_together
        self._awaited.clear()
        for host in (each for each in self._pair.hosts if each.is_on and each.has_cluster):
            change = lines.member if are_together else lines.lost
            self._lines[host].append(change(self._clock.time(), self._pair.peer(host).name))

    def note_operation(self, host, task, rc=0, target_rc=0):
        outcome = {"rc": rc, "target_rc": target_rc, "text": _OUTCOMES[rc]}
        self._write(host, "resource", host, task=task, **outcome)

    def note_failure(self, host, task):
        """A stop follows."""
        self.note_operation(host, task, 7 if task == "monitor" else 1)
        self.note_operation(host, "stop")

    def note_fencing(self, host, is_by_person=False):
        by = "a human" if is_by_person else self._pair.peer(host).name
        self._tell_fencing(host, 0, f"Operation off of {host.name} by {by} for a client: OK")

    def note_failed_fencing(self, host):
        """Pacemaker gives up after some tries. One stands for them all."""
        self.note_members()
        if host not in self._awaited:
            self._awaited.add(host)
            self._tell_fencing(host, 1, f"Operation reboot of {host.name} for a client: error")

    def note_hold(self, host, task):
        text = f"the service was stopped by hand on {host.name}, until it is started again"
        self._write(host, "hold", host, task=task, text=text if task == "stop" else "it has ended")

    def note_boot(self, host):
        """A boot takes longer than the peer needs to miss the host."""
        self.note_members()
        self._missed.pop(host, None)
        if host in self._served:
            self._lines[host].append(lines.line(self._served[host] + _MOMENT, "down", "_"))

    def note_cold_start(self, host):
        self._write(host, "down", self._pair.peer(host))

    def watch(self):
        """As the beacon cmha_watch, at each tick."""
        self.note_members()
        pair = self._pair
        for host in pair.hosts:
            self._watch_for_second(host)
            if not (host is pair.where and host.is_on and host.has_cluster):
                self._missed.pop(host, None)
            elif not self._is_serving(host):
                self._missed.setdefault(host, self._clock.time())
            else:
                self._served[host] = self._clock.time()
                if since := self._missed.pop(host, None):
                    self._write(host, "back", host, since=since)

    def note_look(self, host):
        """A command's look at a host notes that it serves, as the beacon's does."""
        if host is self._pair.where and self._is_serving(host):
            self._served[host] = self._clock.time()

    def _is_serving(self, host):
        return self._pair.gives_page(host) and (self._pair.role == "server" or host.roles)

    def _watch_for_second(self, host):
        pair, now = self._pair, self._pair.site.now
        is_second = host.is_member and pair.where is pair.peer(host) and host in pair.running
        if is_second and now - self._seconds.setdefault(host, now) == _SECOND_SECONDS:
            self._write(host, "second", host, text="it runs here too")
        elif not is_second and now - self._seconds.pop(host, now) > _SECOND_SECONDS:
            self._write(host, "second", host, text="over: it runs here too")

    def _tell_fencing(self, host, rc, text):
        for teller in self._pair.members:
            self._write(teller, "fencing", host, resource="", task="off", rc=rc, text=text)

    def _write(self, teller, kind, host, **fields):
        self.note_members()
        fields = {"resource": self._pair.resource, **fields}
        self._lines[teller].append(lines.line(self._clock.time(), kind, host.name, **fields))
