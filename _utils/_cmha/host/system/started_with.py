"""
What a daemon that runs here has of a file that it reads when it starts, and of which it tells nobody: the
key of Corosync, the settings of SBD.

Where cmha changes the file, it notes that the running daemon has what was there before. The daemon is known
by its process id and its start since boot. A change by hand shows only in the file's time, which is less
certain, since a clock may be set.
"""

import contextlib
import json
import logging
import os
import re
import time

import salt.utils.files

from _cmha.util import private_file
from _cmha.util.processes import cluster_pids

_PLACE = "/var/run"
_PROC = "/proc"
_MODE = 0o400
# Of a note's form; ca57d25 and 067bcce wrote the same keys without it
_VERSION = 1
# Seconds by which the time of the boot may be rounded
_ROUNDING = 2

log = logging.getLogger(__name__)


def note(what, daemon, now):
    """
    Remember what the daemon that runs here has of a file, before that is changed.

    what
        What the file holds, a word: ``authkey``.
    daemon
        The name of its process.
    now
        What the daemon would read now: a digest of the file, or of what matters in it; ``None`` where there
        is no file.
    """
    running = _processes(daemon)
    # with the same process as at the last change, what it has is noted already
    if running and not running & _noted(what)["processes"]:
        noted = {"version": _VERSION, "processes": sorted(running), "digest": now}
        private_file.put(_file(what), json.dumps(noted).encode(), _MODE)


def digest(what, daemon, now):
    """
    The digest of a file as the daemon that runs here has read it; where none runs, as the next one will.

    what, daemon, now
        See ``note``.
    """
    noted = _noted(what)
    return noted["digest"] if noted["processes"] & _processes(daemon) else now


def is_changed_since_start(path, daemon):
    """Whether a file was written or removed while the daemon has been running here."""
    starts = [int(process.split()[-1]) for process in _processes(daemon)]
    if not starts or not os.path.exists(path):
        return bool(starts)
    booted = int(re.search(r"^btime (\d+)", _content("stat"), re.MULTILINE)[1])
    started = booted + min(starts) / os.sysconf("SC_CLK_TCK")
    # a time in the future is that of another host's clock
    return started + _ROUNDING < os.path.getmtime(path) <= time.time()


def _file(what):
    return os.path.join(_PLACE, f"cmha-{what}")


def _noted(what):
    try:
        with salt.utils.files.fopen(_file(what)) as file:
            noted = json.load(file)
        return {"processes": set(noted["processes"]), "digest": noted.get("digest")}
    except FileNotFoundError:
        pass
    except (ValueError, KeyError, TypeError):
        log.warning(
            "%s is unreadable, so cmha assumes that the running daemon uses the current %s; restart the "
            "daemon if that has changed since its start, and remove the unreadable file",
            *(_file(what), what),
        )
    return {"processes": set(), "digest": None}


def _processes(daemon):
    """Those that run here, each by this boot, its process id and its start since boot (proc(5))."""
    boot = _content("sys/kernel/random/boot_id")
    found = set()
    for process in cluster_pids(_PROC):
        with contextlib.suppress(OSError):  # it has ended meanwhile
            if _content(f"{process}/comm") == daemon:
                # its name, in brackets, may hold anything
                start = _content(f"{process}/stat").rpartition(")")[2].split()[19]
                found.add(f"{boot} {process} {start}")
    return found


def _content(path):
    with salt.utils.files.fopen(os.path.join(_PROC, path)) as file:
        return file.read().strip()
