"""The real resource agents of two hosts on a played clock, called as Pacemaker calls them.

``clocked_host.sh`` plays systemd and the server. Pacemaker restarts in place after a failed monitor, takes
the other host after a failed start, and forgets that failure after ``failure-timeout``.
"""

import functools
import math
import os
import subprocess
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import NamedTuple

from played_host import agent_template

INTERVAL, FAILURE_TIMEOUT = 30, 600
TIMEOUTS = {
    "server": {"start": 900, "stop": 300, "monitor": 120},
    "agent": {"start": 300, "stop": 300, "monitor": 60},
}
_BOOTED, _FAR_AHEAD = 5000, 10**6
# Monitors that would find nothing new are left out for so long. A longer gap would look like a pause.
_LONGEST_LEAP = 120


@dataclass
class Habits:
    """Of each process on a host, in seconds from its beginning; 0 is never."""

    start: int = 190
    stop: int = 0
    dies_after: int = 0
    hangs_after: int = 0
    hangs_as: str = "silent"
    restart: str = "yes"
    systemd: int = 252


class Call(NamedTuple):
    host: "Host"
    action: str
    code: int
    began: int
    ended: int
    said: str


@functools.cache
def _rendered(formula, role):
    return agent_template(formula, role).render(
        service=f"cloudera-scm-{role}", port=7180, agent_processes="^NONE="
    )


class Host:
    def __init__(self, pair, name, habits):
        self.pair, self.name, self.habits = pair, name, habits
        self.folder, self.failed_at = pair.folder / name, -math.inf
        for each in ("proc", "run/systemd/system", "var/run/cmha-heal"):
            (self.folder / each).mkdir(parents=True)
        (self.folder / "unit").write_text("inactive 0 0\n")
        (self.folder / "runs").touch()
        text = _rendered(pair.formula, pair.role).replace("/proc/uptime", f"{pair.folder}/uptime")
        for path in ("/proc/", "/var/", "/etc/", "/run/systemd"):
            text = text.replace(path, f"{self.folder}{path}")
        played = Path(__file__).with_name("clocked_host.sh").read_text()
        (self.folder / "agent").write_text(played + text)

    def call(self, action, **variables):
        pair, began = self.pair, self.pair.now
        variables = {
            **{name.upper(): value for name, value in asdict(self.habits).items()},
            "PATH": os.environ["PATH"],
            "HOST": self.folder,
            "PAIR": pair.folder,
            "HAS_STANDBY": "yes" if set(pair.usable) - {self} else "no",
            "IS_MOVED": "yes" if pair.is_moved else "no",
            "OCF_RESOURCE_INSTANCE": "service",
            "OCF_RESKEY_CRM_meta_on_node": self.name,
            "OCF_RESKEY_CRM_meta_timeout": TIMEOUTS[pair.role][action] * 1000,
            "OCF_RESKEY_CRM_meta_interval": INTERVAL * 1000 if action == "monitor" else 0,
            **variables,
        }
        done = subprocess.run(
            ["sh", self.folder / "agent", action],
            env={name: str(value) for name, value in variables.items()},
            capture_output=True,
            text=True,
            check=False,
            timeout=300,
        )
        assert pair.now - began < TIMEOUTS[pair.role][action], f"{action} has timed out"
        assert all(each.startswith("ocf-exit-reason:") for each in done.stderr.splitlines()), done
        pair.calls.append(Call(self, action, done.returncode, began, pair.now, done.stderr))
        return done.returncode

    def heals(self, standby, is_lacking=False):
        """What cmha-heal has noted, for good."""
        notes, lacked = self.folder / "var/run/cmha-heal", _FAR_AHEAD if is_lacking else 0
        (notes / "verdict").write_text(f"1 {_FAR_AHEAD} {'lacking' if is_lacking else 'whole'} 0\n")
        (notes / "standby").write_text(f"1 {standby} {lacked}\n")

    def by_hand(self, state):
        """``systemctl restart`` makes the unit active anew, and ``systemctl stop`` inactive."""
        run = int((self.folder / "unit").read_text().split()[2])
        (self.folder / "unit").write_text(f"{state} {self.pair.now + _BOOTED} {run + 1}\n")
        (self.folder / "stopped-by-hand").touch()

    @property
    def quiet_seconds(self):
        """For how long its process stays as it is. One that hangs gets each monitor."""
        habits, age = self.habits, self.pair.now - self.runs[-1][0]
        if 0 < habits.hangs_after <= age:
            return 0
        age = age % habits.dies_after if habits.dies_after else age
        changes = (habits.start, habits.dies_after, habits.hangs_after)
        return min((each - age - 1 for each in changes if each > age), default=_LONGEST_LEAP)

    @property
    def runs(self):
        """From when to when its unit was started."""
        lines = (self.folder / "runs").read_text().splitlines()
        state, since, _ = (self.folder / "unit").read_text().split()
        lines += [f"{since} {self.pair.now + _BOOTED}"] if state == "active" else []
        return [tuple(int(word) - _BOOTED for word in line.split()) for line in lines]


class ClockedPair:
    def __init__(self, formula, folder, first, second, role="server"):
        self.formula, self.folder, self.role = formula, folder, role
        self.now, self.calls = 0, []
        self.first, self.second = Host(self, "a", first), Host(self, "b", second)
        self.online, self.active, self.is_moved = [self.first, self.second], None, False

    @property
    def now(self):
        return int((self.folder / "uptime").read_text()) - _BOOTED

    @now.setter
    def now(self, seconds):
        (self.folder / "uptime").write_text(f"{seconds + _BOOTED}\n")

    @property
    def usable(self):
        return [each for each in self.online if self.now - each.failed_at > FAILURE_TIMEOUT]

    @property
    def failures(self):
        return [each for each in self.calls if each.code]

    @property
    def moves(self):
        """When a host's unit was started after the other host's."""
        runs = sorted(
            (run[0], host.name) for host in (self.first, self.second) for run in host.runs
        )
        return [run[0] for before, run in zip(runs, runs[1:]) if before[1] != run[1]]

    def live(self, seconds, until=lambda: False):
        end = self.now + seconds
        while self.now < end and not until():
            if self.active is None:
                self.start(next(iter(self.usable), None))
            elif self.active.call("monitor"):
                assert self.active.call("stop") == 0
                self.start(self.active)
            else:
                quiet = min(self.active.quiet_seconds, end - self.now, _LONGEST_LEAP)
                self.now += max(quiet // INTERVAL, 1) * INTERVAL

    def start(self, host):
        self.active = host
        if host is None:
            self.now += INTERVAL
        elif host.call("start"):
            self.active, host.failed_at = None, self.now
            assert host.call("stop") == 0

    def fail_over(self):
        """As ``cmha.failover`` does."""
        (target,) = set(self.online) - {self.active}
        assert self.active.call("stop") == 0
        self.is_moved, target.failed_at = True, -math.inf
        self.start(target)
        self.is_moved = False
