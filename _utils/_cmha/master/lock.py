"""
One at a time: who works on a site from this master.

A lock is a file that its holder has locked (``flock(2)``). The kernel takes it away with the process that
holds it, however that ends: one that died leaves none behind.
"""

import contextlib
import fcntl
import json
import os
import threading
import time
import urllib.parse

from _cmha import open_locks as _kept
from _cmha.master import caller
from _cmha.util import polling, salt_internals
from _cmha.util.findings import ERROR, Finding

_DIRECTORY = "cmha_locks"  # of the master's cachedir


def take(opts, site, action):
    """
    Have a site for oneself until it is given back, or this process ends. Where no lock ``lasts``, it is only
    asked whether somebody else is at work.

    opts
        The master's configuration.
    site
        The site's name.
    action
        What is done there: ``orchestrate``.

    Returns ``None``, or a finding: somebody else works there.
    """
    path = _path(opts, site)
    if path in _kept:
        return None
    file, busy = _lock(opts, site, action)
    if file is not None:
        _kept[path] = file
        if not lasts():
            give_back(opts, site)
    return busy


def lasts():
    """
    Whether ``take`` keeps a site. In a process that goes on for ever nobody can tell when an action has
    ended: the reactor of a master runs an orchestration in a thread. There a site has to be ``held``.
    """
    return threading.current_thread() is threading.main_thread()


def give_back(opts, site):
    """
    No longer have a site for oneself.

    opts, site
        See ``take``.
    """
    file = _kept.pop(_path(opts, site), None)
    if file is not None:
        os.close(file)


@contextlib.contextmanager
def held(opts, site, action):
    """
    Have a site for oneself while the body runs.

    opts, site, action
        See ``take``.

    Gives what ``take`` returns: with a finding the body has nothing for itself.
    """
    is_mine = _path(opts, site) in _kept
    file, busy = (None, None) if is_mine else _lock(opts, site, action)
    try:
        yield busy
    finally:
        if file is not None:
            os.close(file)


def find_holder(opts: dict, site: str) -> "str | None":
    """A line on the command of another process or thread that is at work at a site."""
    with contextlib.suppress(OSError), open(_path(opts, site), "rb") as file:
        if _path(opts, site) not in _kept and not _try(file.fileno(), fcntl.LOCK_SH):
            return _holder(opts, file.fileno())
    return None


def _try(file: int, kind: int) -> bool:
    with contextlib.suppress(BlockingIOError):
        fcntl.flock(file, kind | fcntl.LOCK_NB)
        return True
    return False


def _wait_for_lookers(file: int) -> None:
    """``find_holder`` shares the lock for a moment."""
    if not polling.until(lambda: _try(file, fcntl.LOCK_EX), 0.1, 0.01):
        raise BlockingIOError


def _path(opts, site):
    return os.path.join(opts["cachedir"], _DIRECTORY, urllib.parse.quote(site, safe=""))


def _lock(opts, site, action):
    """The open file by which a site is locked, or who has it."""
    path = _path(opts, site)
    try:
        os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
        file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC | os.O_NOFOLLOW, 0o600)
    except OSError as error:
        return None, _cant(site, path, error)
    try:
        _wait_for_lookers(file)
    except BlockingIOError:
        holder = _holder(opts, file)
        os.close(file)
        return None, Finding(
            "site-locked",
            ERROR,
            holder,
            "nothing was done: try again when that command has finished",
        ).at(site)
    except OSError as error:
        os.close(file)
        return None, _cant(site, path, error)
    with contextlib.suppress(OSError):  # it is for people; the lock holds without
        os.ftruncate(file, 0)
        os.pwrite(file, json.dumps(_myself(opts, action)).encode(), 0)
    return file, None


def _cant(site, path, error):
    return Finding(
        "lock-failed",
        ERROR,
        f"cmha can't check whether another command is running on this site: {path} can't be locked "
        f"({error.strerror}); nothing was done",
    ).at(site)


def _myself(opts, action):
    since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return {"action": action, "user": caller.name(opts), "pid": os.getpid(), "since": since}


def _holder(opts, file):
    try:
        who = json.loads(os.pread(file, 4096, 0))
        return (
            f"{who['action']} is already running on this site, started by {who['user']} at {who['since']} "
            f"(process {who['pid']} on this master{_job(opts, who['pid'])})"
        )
    except (ValueError, TypeError, KeyError):  # it is about to write it
        return "another cmha command on this master is already running on this site"


def _job(opts, pid):
    """By which id Salt knows what a process of this master does."""
    jid = salt_internals.job_of_process(opts, pid)
    return f", job {jid}" if jid else ""
