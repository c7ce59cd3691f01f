"""Planned work as the manual describes it. A procedure is a row of ``PROCEDURES``."""

from __future__ import annotations

from typing import NamedTuple

from played.walk.ground import ALL_HOSTS, HOSTS


class Command(NamedTuple):
    """Both fields may have ``{site}``, and of the story's pair ``{pair}``, ``{service}``, and the hosts
    ``{active}`` and ``{standby}`` as they were at the beginning."""

    line: str
    host: str = "master"


class Work(NamedTuple):
    """``act`` is a method of the ground. It gets the ``host``, if there is one, and the ``arguments``."""

    what: str
    act: str
    host: str | None = None
    arguments: tuple = ()


class Advised(NamedTuple):
    """What the screen of the pause has advised for this moment, if anything. ``words`` lead to it."""

    words: str


PAUSE = Command("salt-run cmha.pause site={site} stop=True confirm=True")
RESUME = Command("salt-run cmha.resume site={site} confirm=True")
BACK_UP = Work("back up the database", "back_up")
BEGIN_RESTORE = Work("begin to restore the database", "begin_restore")
END_RESTORE = Work("the restore ends", "end_restore")
RESTORE = (BEGIN_RESTORE, END_RESTORE)
UPGRADE = [Work("install the new packages", "install", host, (True,)) for host in ALL_HOSTS]
DOWNGRADE = [Work("install the old packages", "install", host, (False,)) for host in ALL_HOSTS]
MOVE = [
    Work("move the database to another server", "move_database"),
    *(Work("name the new database", "name_new_database", host) for host in HOSTS["cms"]),
]
CUT_NETWORK = Work("work on the network, which is away for two minutes", "cut_network")
ON_THE_NETWORK = "work on the network"

PROCEDURES = {
    "backup": (PAUSE, BACK_UP, RESUME),
    "restore": (BACK_UP, PAUSE, *RESTORE, RESUME),
    "upgrade": (PAUSE, BACK_UP, *UPGRADE, RESUME),
    "rollback": (PAUSE, BACK_UP, *UPGRADE, RESUME, PAUSE, *RESTORE, *DOWNGRADE, RESUME),
    "move of the database": (PAUSE, *MOVE, RESUME),
    "pause of one pair": (
        Command("salt-run cmha.pause {pair} site={site} stop=True confirm=True"),
        BACK_UP,
        Command("salt-run cmha.resume {pair} site={site} confirm=True"),
    ),
    "stop by hand": (
        Command("systemctl stop {service}", "{active}"),
        BACK_UP,
        Command("systemctl start {service}", "{active}"),
    ),
    "leave and rejoin": (
        Command("salt-run cmha.leave node={active} confirm=True"),
        Work("reboot", "reboot", "{active}"),
        Command("salt-run cmha.rejoin node={active} confirm=True"),
    ),
    "patch": (Command("salt-run cmha.patch site={site} confirm=True"),),
    "drill": (Command("salt-run cmha.failover {pair} site={site} drill=True"),),
    ON_THE_NETWORK: (
        Command("salt-run cmha.pause site={site} confirm=True"),
        Advised("Before work on the network"),
        CUT_NETWORK,
        Advised("After that work"),
        RESUME,
    ),
}
