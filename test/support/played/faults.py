"""The faults that the played world can show, and the states in which a person can have left a pair."""
# ruff: noqa: E501  (a fault is one line)

from collections.abc import Callable
from typing import NamedTuple

from played.protection import Protection
from played.world import NEWER, ROLES, Flaw, Process

ANYWHERE = ("active", "standby", "both")
CHOICES = ("none", "pause", "left", "pause and left", "patch")
THIRD_HOSTS_RESTART_SECONDS = 90


class Fault(NamedTuple):
    """``make`` gets the pair and a host. ``words``: one of them in a report names this cause. One that
    ``strikes`` has an effect by itself; the others lie in wait. One that ``needs_protection`` can lose a
    host or a vote, or fail a stop: only then does the pair's protection come into play."""

    name: str
    make: Callable
    words: tuple = ()
    strikes: bool = False
    places: tuple = ANYWHERE
    pairs: tuple = ("cms", "mgmt")
    protections: tuple = tuple(Protection)
    needs_protection: bool = False


def _flaw(flaw):
    return lambda _pair, host: host.flaws.add(flaw)


def _newer(_pair, host):
    host.version = NEWER


def _half_installed(pair, host):
    _newer(pair, host)
    host.flaws.add(Flaw.HALF_INSTALLED)


def _standby(_pair, host):
    host.is_in_standby = True


def _preferred(pair, host):
    """The standby is preferred only while a failed start keeps the service from it."""
    host.is_preferred = True
    if host is not pair.where and host.is_member:
        pair.failures[host, pair.resource] = "start"


def _interrupted_change(pair, _host):
    pair.set_maintenance(pair.maintenance or "cmha")


def _unfinished(pair, _host):
    pair.has_service, pair.where = False, None
    for host in pair.hosts:
        host.process, host.roles = Process.NONE, frozenset()


def _stop_role(pair, _host):
    pair.stopped_roles = frozenset(["HOSTMONITOR"])


def _kill(pair, host):
    pair.kill(host)


def _stop_by_hand(_pair, host):
    host.process, host.roles = Process.NONE, frozenset()


def _hang(pair, host):
    pair.hang(host)


def _hang_in_a_stop(pair, host):
    """A person moves the service while the mount hangs. The stop fails, and then the mount is back."""
    if pair.where is not host or pair.maintenance or pair.operation or not host.is_member:
        return
    host.flaws.add(Flaw.HANGING)
    pair.begin_stop()
    pair.site.wait(lambda: not pair.operation and pair.is_at_rest, 60)
    pair.mend_mount(host)


def _start_by_hand(pair, host):
    """Past the start guard, or on a pair without one."""
    if host.is_on:
        host.began = pair.site.now if host.process is Process.NONE else host.began
        host.process = Process.RUNS


def _leave_roles(pair, host):
    """Somebody has started a second agent, and stopped it in the ordinary way."""
    if host.is_on and host is not pair.where:
        host.began, host.roles = pair.site.now, ROLES


def _isolate(pair, host):
    """For good. What its cluster does then counts only where a watchdog depends on it."""
    pair.cut_off(host)
    if not pair.watchdogs:
        pair.leave(host)


def _cut_off_for(seconds):
    return lambda pair, host: pair.site.cut_network(seconds, [host])


def _crash_third_host(pair, _host):
    pair.site.lose_third_host("crash")


def _restart_third_host(pair, _host):
    pair.site.lose_third_host("restart", THIRD_HOSTS_RESTART_SECONDS)


def _crash(pair, host):
    pair.cut_power(host)


def _crash_and_boot(pair, host):
    pair.cut_power(host)
    pair.boot(host)


def _boot_before_filer(pair, host):
    pair.site.has_filer = False
    _crash_and_boot(pair, host)
    pair.site.has_filer = True


def _end_cluster(pair, host):
    """Its daemons are killed where nobody fences it for that, and the service runs on. A watchdog
    wouldn't allow that."""
    if host.is_member and not pair.peer(host).has_cluster and not pair.operation:
        pair.leave(host)


def _lose_with_bmc(pair, host):
    host.flaws.add(Flaw.DEAD_BMC)
    pair.cut_power(host)


def _lose_rack(pair, host):
    """It holds the active server too."""
    servers = pair.site.pairs["cms"]
    _lose_with_bmc(servers, servers.hosts[0])
    _lose_with_bmc(pair, host)


def _lose_servers(pair, _host):
    servers = pair.site.pairs["cms"]
    for host in servers.hosts:
        host.flaws.add(Flaw.SLOW_START)
        _crash_and_boot(servers, host)


_SILENT = ("doesn't answer this master",)
_ACTIVE, _STANDBY, _ONE = ("active",), ("standby",), ("active", "standby")
_CMS, _MGMT = ("cms",), ("mgmt",)
_NO_VOTE = ("quorum device",)
_WITH_BMC, _WITH_THIRD_HOST = (Protection.FENCING,), (Protection.QNETD,)
_WITHOUT_WATCHDOG = (Protection.FENCING, Protection.MANUAL, Protection.GUIDE)
# Where a host that was cut off is neither switched off nor runs a second service, and so can come back
_BY_DEFAULT = (Protection.QNETD, Protection.MANUAL)

# fmt: off
FAULTS = (
    Fault("the BMC is dead", _flaw(Flaw.DEAD_BMC), ("fence", "is_off="), protections=_WITH_BMC),
    Fault("a needed file is missing", _flaw(Flaw.NO_FILE), ("is missing",)),
    Fault("an update has replaced JAVA_HOME", _flaw(Flaw.NO_JAVA), ("no Java",), pairs=_CMS),
    Fault("the server's certificate has expired", _flaw(Flaw.REFUSED), ("expired",), places=("both",), pairs=_MGMT),
    Fault("the unit is masked", _flaw(Flaw.MASKED), ("is masked",)),
    Fault("a newer server is installed", _newer, ("7.13.1", "doesn't match the database's version"), places=_STANDBY, pairs=_CMS),
    Fault("a newer server is half installed", _half_installed, ("7.13.1", "half installed", "partly installed"), places=_STANDBY, pairs=_CMS),
    Fault("each start fails", _flaw(Flaw.START_FAILS), ("start failed",)),
    Fault("a start takes minutes", _flaw(Flaw.SLOW_START)),
    Fault("salt-minion is down", _flaw(Flaw.NO_MINION), _SILENT),
    Fault("cmha-heal is stopped", _flaw(Flaw.NO_HEALER)),
    Fault("cmha-heal restarts during a move", _flaw(Flaw.HEALER_RESTARTS)),
    Fault("the node is in standby", _standby, ("is in standby",), places=_STANDBY),
    Fault("a constraint prefers the host", _preferred, ("prefer", "wouldn't stay on"), places=_ONE),
    Fault("a change has left maintenance mode on", _interrupted_change, ("maintenance mode",), places=_ACTIVE),
    Fault("the first orchestration is unfinished", _unfinished, ("cmha.orchestrate",), places=_ACTIVE),
    Fault("a needed port is out of reach", _flaw(Flaw.NO_PORT), ("can't connect to",), strikes=True),
    Fault("a needed mount is away", _flaw(Flaw.UNMOUNTED), ("isn't mounted",), strikes=True),
    Fault("a needed mount hangs", _flaw(Flaw.HANGING), ("hangs", "hung mount"), strikes=True, needs_protection=True),
    Fault("a needed mount is read-only", _flaw(Flaw.READ_ONLY), ("read-only",), strikes=True),
    Fault("the firewall shuts clients out", _flaw(Flaw.FIREWALL), ("clients that connect to",), strikes=True),
    Fault("a role is stopped in Cloudera Manager", _stop_role, ("HOSTMONITOR",), True, _ACTIVE, _MGMT),
    Fault("the service is killed", _kill, strikes=True, places=_ACTIVE),
    Fault("the server is stopped by hand", _stop_by_hand, (), True, _ACTIVE, _CMS),
    Fault("the server dies soon after each start", _flaw(Flaw.DIES), ("times in a row", "starting"), True, pairs=_CMS),
    Fault("the service hangs", _hang, ("hangs", "doesn't answer on"), True, _ACTIVE),
    Fault("a stop fails on a mount, which then is back", _hang_in_a_stop, ("stop failed",), True, _ACTIVE, needs_protection=True),
    Fault("the service is started by hand", _start_by_hand, (" too", "outside"), True, _STANDBY),
    Fault("roles run without their agent", _leave_roles, ("roles are running on the standby",), True, _STANDBY, _MGMT),
    Fault("the host is cut off", _isolate, _SILENT, strikes=True, needs_protection=True),
    Fault("the host is cut off for 30 s", _cut_off_for(30), (), True, _ONE, protections=_BY_DEFAULT, needs_protection=True),
    Fault("the host is cut off for two minutes", _cut_off_for(120), strikes=True, protections=_BY_DEFAULT, needs_protection=True),
    Fault("the host is cut off from the third host", _flaw(Flaw.NO_VOTE), _NO_VOTE, True, _ONE, protections=_WITH_THIRD_HOST, needs_protection=True),
    Fault("the third host crashes and stays off", _crash_third_host, _NO_VOTE, True, _ACTIVE, protections=_WITH_THIRD_HOST, needs_protection=True),
    Fault("the third host restarts", _restart_third_host, (), True, _ACTIVE, protections=_WITH_THIRD_HOST, needs_protection=True),
    Fault("the host crashes and boots", _crash_and_boot, strikes=True, needs_protection=True),
    Fault("the host crashes, and boots before the filer", _boot_before_filer, ("isn't mounted",), strikes=True, needs_protection=True),
    Fault("the last cluster ends, and the service runs on", _end_cluster, ("outside",), True, _ACTIVE, protections=_WITHOUT_WATCHDOG, needs_protection=True),
    Fault("the host crashes and stays off", _crash, _SILENT, strikes=True, needs_protection=True),
    Fault("the host loses power with its BMC", _lose_with_bmc, _SILENT, strikes=True, protections=_WITH_BMC, needs_protection=True),
    Fault("the rack goes dark", _lose_rack, _SILENT, True, _ONE, _MGMT, _WITH_BMC, needs_protection=True),
    Fault("both servers crash, and start slowly", _lose_servers, (), True, _ACTIVE, _MGMT, needs_protection=True),
)
# fmt: on

BY_NAME = {each.name: each for each in FAULTS}
CRASH, BY_HAND = "the host crashes and boots", "the service is started by hand"
LOSSES = (CRASH, "the host crashes and stays off", "the host loses power with its BMC")


def make(pair, fault, place):
    active, standby = pair.hosts
    for host in {"active": [active], "standby": [standby], "both": [active, standby]}[place]:
        fault.make(pair, host)


def choose(pair, choice):
    """One of ``CHOICES``, about the standby."""
    standby = pair.hosts[1]
    if "left" in choice:
        pair.leave(standby)
        standby.has_left = True
    if choice == "patch":
        pair.leave(standby)
        standby.patch = "runs"
    if "pause" in choice:
        pair.set_maintenance("pause")
        pair.is_paused = True
