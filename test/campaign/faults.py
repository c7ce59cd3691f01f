"""What can befall a pair, each fault with what ends it.

A fault strikes one host, the active one or the standby. ``strike`` and ``mend`` get the field (see ``field``)
and that host. What isn't mended is for whoever brings the pair back: a host that is off is switched on, and
cmha.recover is typed.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial

import clock
import full_disk
import live_faults
import updates
from cmhalab.settings import THIRD, LabError
from guide import wait_for

_SERVICE = "[c]loudera-stand-in/(server|role).py|/[c]mf-agent$|/[c]m.agent$"
_MINION = "[s]alt-minion"
_SBD = "^sbd: "
_SETTINGS = "/etc/default/cloudera-scm-*"
# By protection, how many steps an orchestration begins when it restarts a pair, one host after the other
_STEPS = {"fencing": 14, "device": 15, "guide": 11}
# and when it makes one
_FIRST_STEPS = {"fencing": 7, "device": 6, "guide": 4}
# The unit that plays a person who starts the service
_STARTS = "starts-by-hand"
_TAKEOVER_SECONDS = 120

DAEMONS = (
    "corosync",
    "pacemakerd",
    "pacemaker-based",
    "pacemaker-fenced",
    "pacemaker-execd",
    "pacemaker-attrd",
    "pacemaker-schedulerd",
    "pacemaker-controld",
)


def _nothing(field, host):
    pass


class Kind(Enum):
    """Of the faults after which a pair has to do something by itself: see ``unaided``."""

    NETWORK = auto()
    FREEZE = auto()
    CRASH = auto()
    THIRD_HOST = auto()


@dataclass(frozen=True)
class Fault:
    """``holds``: whether it lasts for a while, and ``mend`` ends it; else ``mend`` comes when the pair has
    done what it does by itself. ``alone``: whether a host is left that could do anything. ``standby``:
    whether it may strike there, too. ``unfinished``: whether it interrupts what a person begins again.
    ``guarded``: whether no second process may begin, also without fencing."""

    name: str
    strike: Callable
    mend: Callable = _nothing
    holds: bool = False
    alone: bool = True
    standby: bool = True
    unfinished: bool = False
    needs: tuple = ()  # it means nothing without one of these: protections, or links
    guarded: bool = False
    kind: Kind | None = None


def _on(*command):
    return lambda field, host: field.try_on(host, *command)


def _signal(name, pattern):
    return lambda field, host: field.signal(host, name, pattern)


def _go_on(pattern):
    """It may have been replaced meanwhile, or its host fenced."""
    return _on("pkill", "-CONT", "-f", pattern)


def _daemon(name):
    return f"/[{name[0]}]{name[1:]}( |$)"


def _stopped(name, pattern, **more):
    return Fault(f"{name} hangs", _signal("STOP", pattern), _go_on(pattern), holds=True, **more)


def _set(field, host, name, value):
    """A setting of the stand-in for Cloudera Manager's service there."""
    field.try_on(host, "sh", "-c", f"sed -i 's/^{name}=.*/{name}={value}/' {_SETTINGS}")


def _crash_with_slow_start(field, host):
    _set(field, field.peer(host), "START_DELAY", 12)
    field.crash(host)


def _quick_start(field, host):
    _set(field, field.peer(host), "START_DELAY", 2)


def _lies(field, host):
    _set(field, host, "SAYS_STOPPED", "yes")


def _lies_no_more(field, host):
    field.switch_on()  # it may have been fenced
    _set(field, host, "SAYS_STOPPED", "no")


def _killed_for_good(field, host):
    _set(field, host, "FAIL_START", "yes")
    field.signal(host, "KILL", _SERVICE)


def _starts_again(field, host):
    _set(field, host, "FAIL_START", "no")


def _heal(field, host):
    field.heal(host)


def _of_network(name, strike, mend=_heal, **more):
    return Fault(name, strike, mend, holds=True, kind=Kind.NETWORK, **more)


def _bad(name, **how):
    return _of_network(name, lambda field, host: field.spoil(host, **how))


def _cut_both(field, _):
    for each in field.hosts:
        field.cut(each)


def _heal_both(field, _):
    for each in field.hosts:
        field.heal(each)


def _of_third_host(name, strike, mend):
    return Fault(
        name, strike, mend, holds=True, standby=False, needs=("qnetd",), kind=Kind.THIRD_HOST
    )


# --- in the middle of what an administrator does -------------------------------------------------


def _failover(field, host):
    field.begin_action("cmha.failover", field.pair)


def _change(field, host):
    """One that goes from host to host, and restarts each cluster's stack."""
    field.change_pillar()
    field.begin_action("state.orch", "cmha.orchestrate")


def _crash_in_transaction(field, host):
    with field.until_cib_changes(host):
        field.change_property()
        field.begin_action("state.orch", "cmha.orchestrate")
    field.crash(host)


def _twice(field, host):
    _change(field, host)
    field.begin_action("state.orch", "cmha.orchestrate")


def _failover_with_full_disk(field, host):
    """What a move writes into the configuration can't be saved there."""
    field.try_on(host, "sh", "-c", full_disk.FILL)
    _failover(field, host)


def _and_empty(field, host):
    field.try_on(host, "sh", "-c", full_disk.EMPTY)
    field.wait_for_actions()


def _failover_without_stop(field, host):
    _set(field, host, "FAIL_STOP", "yes")
    _failover(field, host)


def _and_stops_again(field, host):
    field.wait_for_actions()
    field.switch_on()
    _set(field, host, "FAIL_STOP", "no")


def _failover_of_what_hangs(field, host):
    field.signal(host, "STOP", _SERVICE)
    _failover(field, host)


def _and_go_on(field, host):
    _go_on(_SERVICE)(field, host)
    field.wait_for_actions()


def _and_crash(field, host):
    field.crash(host)
    field.wait_for_actions()


def _and_end(field, host):
    field.wait_for_actions()


def _and_master_dies(field, host):
    field.kill_master()
    field.wait_for_actions()


def _numbers(steps):
    return range(1, max(steps.values()) + 1)


def _protections_with(number, steps):
    return tuple(protection for protection, count in steps.items() if number <= count)


def _at_step(number):
    def strike(field, _):
        field.change_pillar()
        field.begin_orchestration(number)
        field.kill_master()

    return Fault(
        f"the master is killed at step {number} of a change",
        strike,
        _and_end,
        standby=False,
        unfinished=True,
        needs=_protections_with(number, _STEPS),
    )


def _at_first_step(number):
    def strike(field, host):
        field.take_apart()
        field.begin_orchestration(number)
        field.crash(host)

    return Fault(
        f"the host crashes at step {number} of a first orchestration",
        strike,
        _and_end,
        unfinished=True,
        needs=_protections_with(number, _FIRST_STEPS),
    )


def _during(name, strike):
    return (
        Fault(f"the host crashes during {name}", strike, _and_crash, holds=True, unfinished=True),
        Fault(
            f"the master is killed during {name}", strike, _and_master_dies,
            holds=True, standby=False, unfinished=True,
        ),
    )  # fmt: skip


def _crash_in_patch(field, host):
    standby, script = field.peer(host), "touch /run/installing; sleep 30; rm /run/installing"
    version = int(time.time())
    updates.offer(field.lab, standby, "slow", version, installed=True)
    updates.offer(field.lab, standby, "slow", version + 1, script=script)
    field.begin_action("cmha.patch", "reboot=never", "confirm=True")
    wait_for(field.lab, standby, "[ -e /run/installing ]", 400)
    field.crash(host)


def _lacks(name, **by_pair):
    """The host may have been fenced by the time of the mending."""

    def run(script, field, host):
        field.try_on(host, "sh", "-ec", getattr(by_pair[field.pair], script))

    return Fault(name, partial(run, "make"), partial(run, "mend"), holds=True)


def _of_directory(name, fault):
    return _lacks(name, cms=fault(live_faults.SERVERS_DIRECTORY), mgmt=fault(live_faults.STORE))


def _link(state):
    """That to the BMCs, and a pair's second one where it has two."""
    return _on("ip", "link", "set", "dev", "eth1", state)


def _crash_without_bmc(field, host):
    """Nobody can fence it, since who would has no way to its BMC."""
    _link("down")(field, field.peer(host))
    field.crash(host)


def _bmc_again(field, host):
    _link("up")(field, field.peer(host))


def _cut_all(field, host):
    """Neither host reaches the other, nor any BMC."""
    for each in (host, field.peer(host)):
        _link("down")(field, each)
    field.cut(host)


def _heal_all(field, host):
    for each in (host, field.peer(host)):
        _link("up")(field, each)
    field.heal(host)


def _both(field, host):
    field.crash(host)
    field.crash(field.peer(host))


def _jumps(way, seconds):
    """Its end is a jump, too: the other way."""
    wrong, right = _on(*clock.off_by(seconds)), _on(*clock.off_by(0))

    def and_crash(field, host):
        wrong(field, host)
        field.crash(field.peer(host))

    def in_failover(field, host):
        with field.until_cib_changes(host):
            _failover(field, host)
        wrong(field, host)

    def after_failover(field, host):
        field.wait_for_actions()
        right(field, host)

    return (
        Fault(f"the clock jumps {way}", wrong, right, holds=True),
        Fault(f"the clock jumps {way}, the other host crashes", and_crash, right),
        Fault(f"the clock jumps {way} during a failover", in_failover, after_failover),
    )


# --- starts and stops by hand -------------------------------------------------------------------


def _restart_by_hand(field, host):
    field.try_on(host, "systemctl", "restart", field.service)


def _stop_by_hand(field, host):
    field.lab.on(host, "systemctl", "stop", field.service)


def _start_what_is_held(field, host):
    """Where Pacemaker has the service on no host, this start fails, but it ends the stop."""
    for each in field.hosts:
        if field.try_on(each, "systemctl", "is-active", field.service) == "active":
            raise LabError(f"Pacemaker has undone the stop by hand, on {each}")
    field.try_on(host, "systemctl", "start", field.service)


def _stop_and_crash(field, host):
    _stop_by_hand(field, host)
    field.crash(host)


def _stop_and_crash_peer(field, host):
    _stop_by_hand(field, host)
    field.crash(field.peer(host))


def _stop_in_failover(field, host):
    with field.until_cib_changes(host):  # after an earlier stop, the failover would refuse
        _failover(field, host)
    _stop_by_hand(field, host)


def _try_start(field, host):
    """The start guard refuses it where the service has left."""
    field.wait_for_actions()
    field.try_on(host, "systemctl", "start", field.service)


def _stopped_by_hand(when, strike, mend=_nothing):
    name = f"the service is stopped by hand{when}"
    return Fault(name, strike, mend, holds=True, standby=False, guarded=True)


def _begin_starts(field, host):
    """One start after the other, so that one comes in each phase of what else goes on."""
    script = f"while :; do systemctl start {field.service}; sleep 0.3; done"
    field.lab.on(host, "systemd-run", f"--unit={_STARTS}", "sh", "-c", script)


def _end_starts(field, host):
    field.wait_for_actions()
    field.try_on(host, "systemctl", "stop", _STARTS)


def _starts_in_failover(field, host):
    _begin_starts(field, host)
    _failover(field, host)


def _starts_in_change(field, host):
    _begin_starts(field, host)
    _change(field, host)


def _starts_in_crash_of_peer(field, host):
    _begin_starts(field, host)
    field.crash(field.peer(host))


def _starts_after_crash(field, host):
    field.crash(host)
    field.wait_until_served(_TAKEOVER_SECONDS)
    field.switch_on()
    _begin_starts(field, host)


def _by_hand(when, strike):
    name = f"the service is started by hand {when}"
    return Fault(name, strike, _end_starts, holds=True, guarded=True)


FAULTS = (
    Fault("the service is killed", _signal("KILL", _SERVICE), standby=False),
    Fault(
        "the service hangs",
        _signal("STOP", _SERVICE),
        _go_on(_SERVICE),
        holds=True,
        standby=False,
    ),
    Fault(
        "the service is killed, and doesn't start again",
        _killed_for_good,
        _starts_again,
        standby=False,
    ),
    Fault("the service's status says stopped", _lies, _lies_no_more, holds=True, standby=False),
    Fault(
        "the service fails to stop during a failover",
        _failover_without_stop,
        _and_stops_again,
        holds=True,
        standby=False,
        unfinished=True,
    ),
    Fault(
        "the service hangs during a failover",
        _failover_of_what_hangs,
        _and_go_on,
        holds=True,
        standby=False,
        unfinished=True,
    ),
    *(Fault(f"{each} is killed", _signal("KILL", _daemon(each))) for each in DAEMONS),
    *(_stopped(each, _daemon(each)) for each in DAEMONS),
    Fault(
        "salt-minion is killed",
        _signal("KILL", _MINION),
        _on("systemctl", "start", "salt-minion"),
    ),
    _stopped("salt-minion", _MINION),
    Fault("sbd is killed", _signal("KILL", _SBD), needs=("qnetd",)),
    _stopped("sbd", _SBD, needs=("qnetd",)),
    _of_network("the network is cut", lambda field, host: field.cut(host)),
    _of_network("all networks are cut", _cut_all, _heal_all, needs=("fencing",)),
    _of_network("the network is cut for both hosts", _cut_both, _heal_both, standby=False),
    _of_third_host(
        "the third host's network is cut",
        lambda field, _: field.cut(THIRD),
        lambda field, _: field.heal(THIRD),
    ),
    _of_third_host(
        "the third host crashes",
        lambda field, _: field.crash(THIRD),
        lambda field, _: field.switch_on(),
    ),
    Fault(
        "the host is frozen",
        lambda field, host: field.freeze(host),
        lambda field, host: field.thaw(host),
        holds=True,
        kind=Kind.FREEZE,
    ),
    _bad("a third of all frames is lost", lost=(0.33, 0.33)),
    _bad("all frames from the host are lost", lost=(1, 0)),
    _bad("all frames to the host are lost", lost=(0, 1)),
    _bad("frames come late, in another order, some twice", late=0.3, twice=0.1),
    Fault("the second link is cut", _link("down"), _link("up"), holds=True, needs=("links",)),
    Fault(
        "the disk is full",
        _on("sh", "-c", full_disk.FILL),
        _on("sh", "-c", full_disk.EMPTY),
        holds=True,
    ),
    Fault(
        "the disk is full during a failover",
        _failover_with_full_disk,
        _and_empty,
        holds=True,
        unfinished=True,
    ),
    Fault("the host crashes", lambda field, host: field.crash(host), kind=Kind.CRASH),
    Fault("the host reboots", _on("systemctl", "--no-block", "reboot")),
    Fault("the host shuts down", _on("systemctl", "--no-block", "poweroff")),
    Fault("the host crashes, the service starts slowly", _crash_with_slow_start, _quick_start),
    Fault("both hosts crash", _both, alone=False),
    Fault(
        "the host crashes, its BMC can't be reached",
        _crash_without_bmc,
        _bmc_again,
        holds=True,
        needs=("fencing",),
    ),
    _lacks(
        "a needed port is out of reach", cms=live_faults.NO_DATABASE, mgmt=live_faults.NO_SERVER
    ),
    _of_directory("a needed mount is away", live_faults.unmounted),
    _of_directory("a needed mount doesn't answer", live_faults.hanging),
    _of_directory("a needed mount is read-only", live_faults.read_only),
    Fault("the host crashes during a patch", _crash_in_patch, _and_end, alone=False, standby=False),
    *_during("a failover", _failover),
    *_during("a change", _change),
    *map(_at_step, _numbers(_STEPS)),
    Fault(
        "two orchestrations at once", _twice, _and_end, holds=True, standby=False, unfinished=True
    ),
    Fault(
        "the host crashes while the CIB is changed",
        _crash_in_transaction,
        _and_end,
        unfinished=True,
    ),
    *_jumps("ahead", clock.DAY),
    *_jumps("back", -clock.DAY),
    *map(_at_first_step, _numbers(_FIRST_STEPS)),
    Fault("the service is restarted by hand", _restart_by_hand, guarded=True),
    _by_hand("again and again", _begin_starts),
    _by_hand("during a failover", _starts_in_failover),
    _by_hand("during a change", _starts_in_change),
    _by_hand("as the other host crashes", _starts_in_crash_of_peer),
    _by_hand("after the host's crash", _starts_after_crash),
    _stopped_by_hand("", _stop_by_hand, _start_what_is_held),
    _stopped_by_hand(", and its host crashes", _stop_and_crash),
    _stopped_by_hand(", and the other host crashes", _stop_and_crash_peer, _start_what_is_held),
    _stopped_by_hand(" during a failover", _stop_in_failover, _try_start),
)


def draw(faults, chance):
    """Each fault on each host that it is for, once, in any order; then all again."""
    while True:
        all_ = [
            (fault, which)
            for fault in faults
            for which in (("active", "standby") if fault.standby else ("active",))
        ]
        chance.shuffle(all_)
        yield from all_
