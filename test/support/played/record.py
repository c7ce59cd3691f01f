"""The history of a played pair, judged by what was true there."""

from __future__ import annotations

import calendar
import re
import time
from typing import NamedTuple

from played.journal import BEGINNING
from played.protection import Protection

from _cmha.reports import history, time_away

# What is true is noted at each tick, and an entry has whole seconds
_SLACK_SECONDS = 10


class Moment(NamedTuple):
    """``is_excused``: a person has paused the pair, or keeps its service stopped."""

    time: int
    is_served: bool
    is_excused: bool


class Past:
    """What has been true of a pair. Hosts have their names here."""

    def __init__(self, pair):
        self._pair, self.moments = pair, []
        self.fenced, self.declared, self.struck = set(), set(), set()
        self.has_run_twice = self.had_no_cluster = self.has_failed = False
        self.has_run_past_pacemaker = False
        # When a host crashed whose service Pacemaker managed, if it or its peer was there to tell of that
        self.crashes, self._crashed = [], None

    def watch(self):
        pair = self._pair
        # by the limits of docs/history.md, a host that was taken out tells nothing of a start by hand
        telling = (it for it in pair.hosts if it.is_member or not (it.has_left or it.patch))
        self.moments.append(Moment(pair.site.now, any(map(pair.serves, telling)), self._is_excused))
        self.has_run_twice |= len(pair.running) > 1
        self.has_run_past_pacemaker |= bool(pair.where and pair.peer(pair.where) in pair.running)
        if self._crashed and (self._crashed.is_on or pair.peer(self._crashed).is_member):
            self.crashes.append(pair.site.now)
        self._crashed = None

    def note_loss(self, host):
        """By a cut, or by a loss of power."""
        self.struck.add(host.name)

    def note_crash(self, host):
        pair = self._pair
        self.note_loss(host)
        has_served = pair.serves(host) and all(each.is_served for each in self.moments[-1:])
        if host.is_member and host is pair.where and has_served and not self._is_excused:
            self._crashed = host

    @property
    def _is_excused(self):
        return any(each.maintenance == "pause" or each.stop for each in self._pair.members)

    def find_longest_outage(self, since):
        """Of those that end after that time. The tick in which the service came back counts too."""
        longest, began = 0, None
        for earlier, moment in zip([Moment(0, True, False), *self.moments], self.moments):
            began = earlier.time if earlier.is_served or began is None else began
            if moment.time >= since:
                longest = max(longest, moment.time - began)
        return longest

    def was_excused(self, moment):
        near = [it for it in self.moments if abs(it.time - moment) <= _SLACK_SECONDS]
        return bool(near) and all(each.is_excused for each in near)


def read(played, pair):
    """The entries that ``cmha.history`` would show."""
    (outline,) = (each for each in played.outlines if each["pair"] == pair.name)
    found = history._merged(played.opts, (played.name, pair.name), outline, pair.journal.read())
    assert not found.warnings, found.warnings
    return found.entries


def list_falsehoods(played):
    """A line for each entry that says what wasn't so, and for each crash that none tells."""
    found = []
    for pair in played.site.pairs.values():
        entries = read(played, pair)
        for entry in (each for each in entries if each["by"] == "pacemaker"):
            found += [
                f"{wrong}: {entry['kind']} at {_find_time(entry)} s: {entry['cause']}"
                for wrong in _judge(entry, pair)
            ]
        found += [
            f"no entry tells of the crash in {pair.name} at {moment} s"
            for moment in pair.past.crashes
            if not any(_may_tell(each, moment) for each in entries)
        ]
    return found


def _find_time(entry):
    return calendar.timegm(time.strptime(entry["time"], "%Y-%m-%dT%H:%M:%SZ")) - BEGINNING


def _may_tell(entry, crashed):
    """A crash may be part of a fault that began earlier. One that a command has ordered has that entry."""
    is_told = entry.get("is_fault") or entry["kind"] in ("fencing", "drill")
    return is_told and _find_time(entry) <= crashed + _SLACK_SECONDS


def _judge(entry, pair):
    past, cause, began = pair.past, entry["cause"], _find_time(entry)
    # without fencing, the peer of a standby can't tell a shutdown from a crash
    is_unknown = pair.protection is Protection.GUIDE and entry["kind"] == "loss"
    least = entry["away_seconds"] if "at least" in (time_away.in_words(entry) or "") else None
    falsehoods = {
        "the service never ran twice": "ran on both hosts" in cause and not past.has_run_twice,
        "nothing has fenced it": _names_other(
            r"(\w+) was (?:lost and )?fenced", cause, past.fenced
        ),
        "nobody has declared it off": _names_other(
            r"(\w+) was (?:lost and )?declared off", cause, past.declared
        ),
        "a command has declared it off": "declared off by a person" in cause,
        "it has left in order": not is_unknown
        and _names_other(r"(\w+) was lost", cause, past.struck),
        "manual fencing only waits": pair.protection is Protection.MANUAL
        and bool(re.search(r"fencing \w+ failed", cause)),
        "one host stayed in its cluster": "both hosts were down" in cause
        and not past.had_no_cluster,
        "there was no fault": entry.get("is_fault")
        and not (past.struck or past.has_failed or past.has_run_twice)
        and not (entry["kind"] == "duplicate" and past.has_run_past_pacemaker),
        "a person had paused the pair, or stopped its service": entry["kind"] == "failover"
        and past.was_excused(began),
        f"no outage lasted {least} s": least
        and least > past.find_longest_outage(began) + _SLACK_SECONDS,
    }
    return [line for line, is_so in falsehoods.items() if is_so]


def _names_other(pattern, cause, hosts):
    return bool(set(re.findall(pattern, cause)) - hosts)
