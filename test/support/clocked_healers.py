"""The real healers beside the real resource agents of a clocked pair.

They get their tools and probes from ``played/healers.py``, for which a played pair mirrors the clocked one.
"""

import contextlib
from unittest import mock

from clocked_host import BOOTED
from played import healers, world
from played.world import Flaw, Process

from _cmha.cib import heal_constraint
from _cmha.cloudera import heal_note, life
from _cmha.cloudera.host_files import HostFiles

_LOAD_LIFE = life.load


@contextlib.contextmanager
def healing(pair, sees_database=True):
    """``sees_database``: one that is away takes no connections. One in recovery does."""
    both = _Healers(pair, sees_database)
    with contextlib.ExitStack() as undo:
        for owner, name, value in both.patches():
            undo.enter_context(mock.patch.object(owner, name, value))
        pair.lookers.append(both.look_if_due)
        yield


class _Healers(healers.Healers):
    def __init__(self, pair, sees_database):
        super().__init__(world.Site(("cms", "mgmt")))
        self._clocked, self._sees_database, self._written = pair, sees_database, {}
        self._mirror = self.site.pairs["cms" if pair.role == "server" else "mgmt"]
        self._originals = dict(zip(self._mirror.hosts, pair.hosts))
        self._mirror.clean_up = lambda host, _resource: pair.clean_up(self._originals[host])

    def patches(self):
        return [
            *super().patches(),
            (healers, "SECONDS", heal_constraint.DEFAULT_SECONDS),
            (heal_note, "now", lambda: self._clocked.now + BOOTED),
            (life, "load", self._load_life),
        ]

    def look_if_due(self):
        if self._clocked.now % world.TICK:
            return
        self._renew_mirror()
        self.look_on_all(self._mirror)
        with_points = (original for host, original in self._originals.items() if host.has_points)
        self._clocked.drawn_to = next(with_points, None)

    def _renew_mirror(self):
        pair, mirror = self._clocked, self._mirror
        self.site.now, mirror.where, mirror.failures = pair.now, None, {}
        mirror.operation = (pair.action, None) if pair.action in ("start", "stop") else None
        for host, original in self._originals.items():
            host.is_on, host.stop = original in pair.online, pair.record.get("cmha-stopped")
            host.process = Process.RUNS if original.unit.state == "active" else Process.NONE
            is_cut_off = self._sees_database and not original.habits.has_database
            host.flaws = {Flaw.NO_PORT} if is_cut_off else set()
            if original is pair.active:
                mirror.where = host
            if host.is_on and original not in pair.usable:
                mirror.failures[host, mirror.resource] = "start"

    def _load_life(self, _files, role):
        return _LOAD_LIFE(HostFiles(str(self._originals[self._host].folder)), role)

    def _save(self, word, answered, note):
        super()._save(word, answered, note)
        words = word, note["standby"], note["lacked"]
        if self._written.get(self._host) != words:
            self._originals[self._host].note_healing(*words)
            self._written[self._host] = words
