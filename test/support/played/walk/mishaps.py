"""What may go wrong in planned work. A mishap is a row of ``KINDS``."""
# ruff: noqa: E501  (a mishap is one line)

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto
from typing import NamedTuple

from played.protection import Protection
from played.walk.ground import ALL_HOSTS, HOSTS, Damage, pair_of, peer_of
from played.walk.procedures import Command, Work


class When(Enum):
    ANY_MOMENT = auto()  # between two steps, after the last one, or while a command runs
    BETWEEN_STEPS = auto()
    IN_A_COMMAND = auto()
    AT_A_COMMAND = auto()
    BEFORE_WORK = auto()
    BEFORE_ALL = auto()
    AT_WORK_ON_A_HOST = auto()


class Kind(NamedTuple):
    """``strike`` gets the walk, and one of the ``hosts``. Without one, the walk itself knows the mishap.
    One with ``only`` is of the network, and befalls sites with those protections. A booted ground knows
    only those with ``is_booted``."""

    name: str
    when: When
    strike: Callable | None = None
    hosts: tuple = (None,)
    only: tuple = ()
    is_booted: bool = True


def _damage(damage, on_both=False):
    def strike(walk, host):
        for each in (host, peer_of(host)) if on_both else (host,):
            walk.damage(each, damage)

    return strike


def _leave(walk, host):
    """Whichever host of that pair is the standby now."""
    standby = peer_of(host) if host in walk.ground.look()[pair_of(host)].running else host
    walk.type_aside(f"salt-run cmha.leave node={standby} confirm=True")


def _schedule(command):
    return lambda walk, _: walk.type_aside(command)


CTRL_C, TWICE, TOO_EARLY = (
    "Ctrl-C",
    "the command is typed twice",
    "the next command is typed too early",
)
FORGOTTEN = "a host is forgotten"
_FIRST_HOSTS = tuple(hosts[0] for hosts in HOSTS.values())
_WITH_THIRD_HOST, _BY_DEFAULT = (Protection.QNETD,), (Protection.QNETD, Protection.MANUAL)

# fmt: off
KINDS = (
    Kind("{host} reboots", When.ANY_MOMENT, lambda walk, host: walk.lose("reboot", host), ALL_HOSTS),
    Kind("{host} crashes, and boots", When.ANY_MOMENT, lambda walk, host: walk.lose("crash", host), ALL_HOSTS),
    Kind("{host} dies for good, with its BMC", When.ANY_MOMENT, lambda walk, host: walk.lose("destroy", host), ALL_HOSTS),
    Kind("the power fails, and comes back", When.ANY_MOMENT, lambda walk, _: walk.lose("crash", *ALL_HOSTS)),
    Kind(CTRL_C, When.IN_A_COMMAND),
    Kind(TWICE, When.AT_A_COMMAND),
    Kind(TOO_EARLY, When.BEFORE_WORK),
    Kind(FORGOTTEN, When.AT_WORK_ON_A_HOST),
    Kind("each start fails on {host}", When.BETWEEN_STEPS, _damage(Damage.START_FAILS), ALL_HOSTS),
    Kind("each start fails on {host} and its peer", When.BETWEEN_STEPS, _damage(Damage.START_FAILS, True), ("cms1",)),
    Kind("the settings are reset on {host}", When.BETWEEN_STEPS, _damage(Damage.RESET), ALL_HOSTS),
    Kind("the settings are reset on {host} and its peer", When.BETWEEN_STEPS, _damage(Damage.RESET, True), _FIRST_HOSTS),
    Kind("{host} loses a file that the service needs", When.BETWEEN_STEPS, _damage(Damage.NO_FILE), ALL_HOSTS),
    Kind("somebody takes the standby of {host}'s pair out", When.BETWEEN_STEPS, _leave, _FIRST_HOSTS),
    Kind("a scheduled highstate runs", When.BETWEEN_STEPS, _schedule("salt '*' state.apply cmha")),
    Kind("a scheduled orchestration runs", When.BETWEEN_STEPS, _schedule("salt-run state.orch cmha.orchestrate")),
    Kind("a package starts its service on {host}", When.ANY_MOMENT, lambda walk, host: walk.ground.start_by_package(host), ALL_HOSTS, is_booted=False),
    Kind("{host} is off for a while, with its BMC", When.ANY_MOMENT, lambda walk, host: walk.lose_for_a_while(host), ALL_HOSTS, is_booted=False),
    Kind("the server's standby has got the new packages", When.BEFORE_ALL, lambda walk, _: walk.upgrade_standby(), is_booted=False),
    Kind("the network is away for two minutes", When.BETWEEN_STEPS, lambda walk, _: walk.lose_network(), only=_BY_DEFAULT),
    Kind("{host} is cut off for two minutes", When.BETWEEN_STEPS, lambda walk, host: walk.lose("cut_off", host), ALL_HOSTS, _BY_DEFAULT),
    Kind("the third host restarts", When.ANY_MOMENT, lambda walk, _: walk.lose_third_host("restart_third_host"), only=_WITH_THIRD_HOST),
    Kind("the third host crashes", When.ANY_MOMENT, lambda walk, _: walk.lose_third_host("crash_third_host"), only=_WITH_THIRD_HOST),
    Kind("{host} is cut off from the third host", When.ANY_MOMENT, _damage(Damage.NO_VOTE), ALL_HOSTS, _WITH_THIRD_HOST),
)
# fmt: on

BY_NAME = {each.name: each for each in KINDS}


def list_kinds(protection):
    return [each for each in KINDS if not each.only or protection in each.only]


def is_of_cmha(step):
    return isinstance(step, Command) and step.host == "master"


def list_places(kind, steps):
    """The numbers of the steps that this kind can befall. The one after the last stands for the end."""
    if kind.when in (When.ANY_MOMENT, When.BETWEEN_STEPS):
        return list(range(len(steps) + 1))
    if kind.when is When.BEFORE_ALL:
        return [0]
    return [number for number, step in enumerate(steps) if _fits(kind.when, step, steps[:number])]


def _fits(when, step, earlier):
    if when is When.IN_A_COMMAND:
        return is_of_cmha(step)
    if when is When.AT_A_COMMAND:
        return isinstance(step, Command)
    if not isinstance(step, Work):
        return False
    if when is When.AT_WORK_ON_A_HOST:
        return step.host in ALL_HOSTS
    return any(isinstance(each, Command) for each in earlier)
