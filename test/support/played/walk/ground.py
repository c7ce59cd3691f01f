"""What a walk needs of a site, whether that is played or booted."""

from __future__ import annotations

from enum import Enum
from typing import NamedTuple, Protocol

HOSTS = {"cms": ("cms1", "cms2"), "mgmt": ("mgmt1", "mgmt2")}
ALL_HOSTS = (*HOSTS["cms"], *HOSTS["mgmt"])
SERVICES = {"cms": "cloudera-scm-server", "mgmt": "cloudera-scm-agent"}


def pair_of(host):
    return next(pair for pair, hosts in HOSTS.items() if host in hosts)


def peer_of(host):
    return next(each for each in HOSTS[pair_of(host)] if each != host)


class Damage(Enum):
    """Of one host. It stays until somebody mends it."""

    START_FAILS = "each start of the service fails"
    RESET = "the service's settings are the package's own again"
    NO_FILE = "a file that the service needs is missing"
    NO_VOTE = "the third host is out of reach"


class Screen(NamedTuple):
    code: int
    lines: list[str]


class Truth(NamedTuple):
    """
    Of one pair; the first five are lists of hosts.

    running, serving
        The service has a process there; and it works for clients.
    starts
        Each process of the service since the story began.
    detail
        All else that a command can change, in any form that can be compared.
    is_vote_due
        One host is on, and waits for the vote of a third host that is restarting.
    """

    on: tuple
    members: tuple
    running: tuple
    serving: tuple
    starts: tuple
    is_paused: bool
    detail: object
    is_vote_due: bool = False


class Ground(Protocol):
    """Work on a host that is off does nothing."""

    site: str

    def begin(self, active):
        """The site is good, and these hosts have the services."""

    def type(self, command, host="master", during=None) -> Screen:
        """``during``: the number of a step that the command announces, and what happens then. That is a
        function, or ``None`` for Ctrl-C."""

    def rest(self):
        """Until nothing more happens by itself, or the same again and again."""

    def look(self) -> dict[str, Truth]: ...

    def list_twice(self) -> list[str]:
        """The pairs whose service has run on both hosts at once."""

    def list_old_servers(self) -> list[str]:
        """The hosts on which an old server was started on an upgraded database."""

    def list_unmeant_servers(self) -> list[str]:
        """The hosts on which a server was started on an abandoned database; by itself during a restore; or
        with a new version before anybody began an upgrade."""

    def list_false_records(self) -> list[str]:
        """What the history says that wasn't so, as far as the ground knows its own past."""

    def list_resets(self) -> list[str]:
        """The hosts that their watchdogs have reset, once for each time."""

    def list_warnings(self) -> list[str]:
        """The codes of status's warnings."""

    def back_up(self): ...

    def begin_restore(self): ...

    def end_restore(self): ...

    def install(self, host, is_new): ...

    def move_database(self):
        """Afterwards it is gone from its old server."""

    def name_new_database(self, host): ...

    def reboot(self, host): ...

    def crash(self, *hosts):
        """At the same moment. They boot again."""

    def destroy(self, host):
        """With its BMC, and for good."""

    def damage(self, host, damage): ...

    def mend(self, host, damage): ...


class WholeGround(Ground, Protocol):
    """One with every protection, on which the network and the third host can fail."""

    def list_problems(self) -> list[str]:
        """Those of the last status."""

    def start_by_package(self, host): ...

    def install_by_accident(self, host):
        """The new packages."""

    def bring_back(self, host):
        """After ``destroy``."""

    def cut_network(self):
        """Of all hosts, for two minutes."""

    def cut_off(self, host):
        """For two minutes."""

    def restart_third_host(self): ...

    def crash_third_host(self):
        """It stays off until ``start_third_host``."""

    def start_third_host(self): ...
