"""A played site with cmha's real code around it, and what a person types there."""

from __future__ import annotations

import contextlib
import functools
import os
import re
import tempfile
import time
from typing import NamedTuple

from played import faults, healers, master, shortcuts, world
from played.protection import Protection

from _cmha.actions import advice, clients, pause, recover
from _cmha.master.client import HostError
from _cmha.reports import known_pause, patch_runs, store
from _cmha.reports.records import Action

SITE = "east"
_MEMORY = "/dev/shm" if os.path.isdir("/dev/shm") else None
# For so long nothing has to happen. Healers that are alert may be counting, or pausing before a try.
_QUIET_SECONDS, _QUIET_WHILE_ALERT_SECONDS = 10, healers.SECONDS + 25
LONGEST_SECONDS = 600


class Recovered(NamedTuple):
    """``told`` is all that the report says; ``pairs`` has the outcome of each."""

    code: int
    steps: list
    next: str | None
    told: str
    pairs: dict


@contextlib.contextmanager
def replacing(patches):
    """Each of them is an owner, the name of its attribute, and the value that it has meanwhile."""
    with contextlib.ExitStack() as undo:
        for owner, name, value in patches:
            undo.callback(setattr, owner, name, getattr(owner, name))
            setattr(owner, name, value)
        yield


@contextlib.contextmanager
def staged(pair, protection=Protection.FENCING, does_time_pass=False):
    """A pair of agents has its pair of servers beside it. ``does_time_pass``: for cmha too, which then
    judges no two looks alike."""
    site = world.Site(dict.fromkeys(("cms", pair)), protection)
    with tempfile.TemporaryDirectory(dir=_MEMORY) as cachedir:
        played = Stage(site, site.pairs[pair], {"cachedir": cachedir, "cmha_caller": "alice"})
        remembered = shortcuts.TIMELESS if does_time_pass else shortcuts.PATCHES
        with replacing([*remembered, *played.master.patches(), *played.healers.patches()]):
            yield played


@contextlib.contextmanager
def without_healers(pair, protection=Protection.FENCING):
    """Whatever is done there, Pacemaker or a command has done."""
    with staged(pair, protection) as played:
        played.site.lookers.clear()
        yield played


class Stage:
    name = SITE

    def __init__(self, site, pair, opts):
        self.site, self.pair, self.opts = site, pair, opts
        self.master, self.healers = master.Master(site, opts), healers.Healers(site)
        self.outlines = master.outlines(site)
        site.lookers.append(functools.partial(self.healers.look_on_all, pair))

    @property
    def is_served(self):
        return all(each.is_served for each in self.site.pairs.values())

    # --- what happens ----------------------------------------------------------------------------

    def choose(self, choice):
        """One of ``faults.CHOICES``, about the standby. The master has seen the site well before."""
        standby, place = self.pair.hosts[1], (self.opts, SITE, self.pair.name)
        self.reports()
        self.site.tick()
        began = self.site.clock.time()
        faults.choose(self.pair, choice)
        ended = self.site.clock.time()
        if standby.has_left:
            left = Action("1", "leave", "alice", began, "cmha.leave", ended, True, standby.name)
            store.add(store.path_of(*place), left)
        if standby.patch:
            run = patch_runs.Run(saved=time.time(), node=standby.name)
            patch_runs.save(patch_runs.path_of(*place), run)
        if self.pair.is_paused:
            paused = Action("2", "pause", "alice", ended, "cmha.pause", ended, True)
            store.add(store.path_of(*place), paused)
            known_pause.save(*place, {"by": "alice", "since": None, "reason": None})

    def make(self, fault, place):
        faults.make(self.pair, fault, place)

    def after(self, **names):
        """Makes a fault at each of these places, and lets time pass."""
        for place, name in names.items():
            self.make(faults.BY_NAME[name], place)
        self.rest()
        self.let_starts_age()
        return self

    def rest(self):
        """Until nothing more happens; or for ten minutes, while starts are tried again and again."""
        end, last, since = self.site.now + LONGEST_SECONDS, None, self.site.now
        while True:
            self.site.tick()
            if self.site.now >= end + LONGEST_SECONDS:
                # systemd may still be restarting a slow server that has gone to the peer and back
                pairs = self.site.pairs.values()
                assert all(each.is_at_rest for each in pairs), "Pacemaker doesn't come to rest"
            is_at_rest = self.site.is_at_rest
            if not is_at_rest or last != len(self.pair.events):
                last, since = len(self.pair.events), self.site.now
            quiet = _QUIET_SECONDS if self.healers.are_idle else _QUIET_WHILE_ALERT_SECONDS
            if self.site.now - since >= quiet or (is_at_rest and self.site.now >= end):
                return

    def let_starts_age(self):
        """Status gives a service time after its start."""
        for pair in self.site.pairs.values():
            pair.since = world.LONG_AGO

    # --- what a person types ---------------------------------------------------------------------

    def reports(self):
        return clients.seen(self.opts, [(SITE, each) for each in self.outlines])[0]

    def advice(self):
        """The next command, by status."""
        return advice.advise(self.opts, SITE, list(zip(self.outlines, self.reports())))

    def truly_off(self, line):
        """Of the hosts that a line asks a person to declare off."""
        asked = re.search(r"is_off=(\S+)", line or "")
        names = asked[1].split(",") if asked else []
        return [name for name in names if not self.site.find(name)[1].is_on]

    def type(self, command):
        """One of ``commands.BEFORE``. Returns its error."""
        try:
            return command((self.opts, SITE, self.outlines[-1]), self.pair.hosts[0].name)["error"]
        except HostError as error:
            return str(error)

    def resume(self, force=False):
        return pause.resume(self.opts, SITE, self.outlines[-1], force=force, confirm=True)

    def recover(self, is_off=(), use=(), confirm=True):
        self.pair.actor = "recover"
        try:
            done = recover.recover(self.opts, SITE, self.outlines, confirm, is_off=is_off, use=use)
        except HostError as error:
            return Recovered(1, [], None, str(error), {})
        then = recover.what_next(SITE, done, confirm, list(use))
        told = [
            str(line)
            for each in done.values()
            for line in (each["error"], *each["left"], *each["findings"], then)
            if line
        ]
        code = 0 if all(each["is_done"] for each in done.values()) else 1
        steps = [step for each in done.values() for step in each["steps"]]
        return Recovered(code, steps, then, " | ".join(dict.fromkeys(told)), done)
