"""What ``cmha.history`` takes with a year of entries, against a ``salt-run`` that does nothing.

A pair's year: each month a drill and an orchestration that changes something, each quarter both hosts leave
and rejoin, and two crashes: 44 entries. The hosts' journals lie in the master's mine.
"""

import json
import os
import statistics
import time
from pathlib import Path

import figures
from journals import fenced, lost, member, operation, put_into_mine

from _cmha.reports import records, store
from _cmha.reports.records import Action

ENTRIES = 44
RUNS = 5
MONTH = 30 * 86400
NOTHING = ("test.arg",)
COMMANDS = {"history": ("cmha.history",), "history since=1y": ("cmha.history", "since=1y")}


class Years:
    """Of one pair, whose service is on ``active``."""

    def __init__(self, pair, number=1):
        self.active, self.standby = (node["name"] for node in pair["nodes"])
        self.resource, self.actions = pair["resource"], []
        self.journals = {self.active: [], self.standby: []}
        now = time.time()
        for month in range(12 * number):
            at = now - 86400 - (12 * number - 1 - month) * MONTH
            self.act(at, "drill", source=self.active, target=self.standby, away_seconds=9.0)
            self.move(at + 1)
            self.move(at + 20)
            self.act(at + 1000, "orchestration")
            for later in (2000, 4000) if month % 3 == 0 else ():
                self.act(at + later, "leave", node=self.active)
                self.move(at + later + 1)
                self.journals[self.active].append(lost(at + later + 20, self.standby))
                self.rejoin(at + later + 1000)
            if month % 6 == 0:
                self.crash(at + 8000)

    def act(self, at, kind, **fields):
        self.actions.append(
            Action(str(at), kind, "root", at, f"cmha.{kind}", at + 60, True, **fields)
        )

    def start_on_standby(self, at):
        self.journals[self.standby].append(operation(at, self.standby, "start", self.resource))
        self.active, self.standby = self.standby, self.active

    def move(self, at):
        self.journals[self.active].append(operation(at, self.active, "stop", self.resource))
        self.start_on_standby(at + 5)

    def rejoin(self, at):
        self.act(at, "rejoin", node=self.standby)
        self.journals[self.active].append(member(at + 10, self.standby))

    def crash(self, at):
        self.journals[self.standby] += [lost(at, self.active), fenced(at + 3, self.active)]
        self.start_on_standby(at + 9)
        self.rejoin(at + 1000)


def fill(opts, sites):
    for site in sites:
        for pair in site.model["pairs"]:
            year = Years(pair)
            path = store.path_of(opts, site.model["site"], pair["pair"])
            with store.locked(path):
                file = store.RecordFile(path)
                file.add(year.actions)
                file.save()
            for node in pair["nodes"]:
                put_into_mine(opts, node["id"], year.journals[node["name"]])


def to_file(site, pair, years):
    """The text of the master's file of a pair, with the journals of so many years merged into it."""
    past = Years(pair, years)
    alerts = [
        records.from_journal(line, site, pair, node["id"])
        for node in pair["nodes"]
        for line in past.journals[node["name"]]
    ]
    return b"".join(records.to_line(each) + b"\n" for each in [*past.actions, *alerts]).decode()


def compare(master):
    """Prints and keeps the rows. The master has the year's entries afterwards."""
    rows = _measure(master)
    columns = ("seconds", "its_seconds", "ratio", "first_ratio")
    print(f"\n{f'{len(master.sites)} sites':24}" + "".join(f"{each:>14}" for each in columns))
    for name, row in rows.items():
        print(f"{name:24}" + "".join(f"{row[each]:14}" for each in columns))
    figures.keep(history={"sites": len(master.sites), **rows})


def _measure(master):
    """By command, a row of medians. The runs alternate. ``first_ratio``: of the run that merges the year."""
    fill(master.opts, master.sites)
    _backdate_start(master.opts)
    first, printed = _timed(master, COMMANDS["history since=1y"])
    found = len(json.loads(printed)["entries"])
    if found < ENTRIES * 2 * len(master.sites):
        raise RuntimeError(f"the history has only {found} entries")
    seconds = {command: [] for command in (NOTHING, *COMMANDS.values())}
    for _ in range(RUNS):
        for command, runs in seconds.items():
            runs.append(_timed(master, command)[0])
    nothing = statistics.median(seconds[NOTHING])
    return {
        name: {
            **figures.row(statistics.median(seconds[command]), "salt-run test.arg", nothing),
            "first_ratio": round(first / nothing, 2),
        }
        for name, command in COMMANDS.items()
    }


def _backdate_start(opts):
    """Soon after the master's start, cmha would ask the hosts for their journals, and not the mine."""
    then = time.time() - 3600
    for path in (Path(opts["pidfile"]), Path(opts["sock_dir"], "master_event_pub.ipc")):
        if path.exists():
            os.utime(path, (then, then))


def _timed(master, command):
    began = time.monotonic()
    done = master.run(*command)
    done.check_returncode()
    return time.monotonic() - began, done.stdout
