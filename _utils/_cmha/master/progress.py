"""
How the master says what happens: as events under ``cmha/``, and on the terminal of whoever waits for a runner
or an orchestration.
"""

import contextlib
import contextvars
import logging
import shutil
import sys
import threading
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor

import salt.utils.event

log = logging.getLogger(__name__)

_BEGAN = time.monotonic()

# To a terminal: the line that is there is written once more; and how wide the time before it is
_BEGUN_ANEW = "\r\x1b[K"
_TIME = 11

# Seconds between two lines of a step that goes on
_PATIENCE = 5

# So many hosts are named in a line
_NAMED = 6

# What a person reads; in other formats a progress is nobody's
_FOR_PEOPLE = (None, "nested", "highstate", "cmha")

# Where many are worked at side by side: those, and the one that is this thread's
_mine = contextvars.ContextVar("cmha_progress", default=None)
# The hosts that haven't answered, of the step that is printed
_waiting = contextvars.ContextVar("cmha_waiting", default=None)
# Among those while a step within that step prints its own line
_INNER_STEP = object()


def tell(opts, site, pair, action, outcome, **data):
    """
    Put an event on the master's bus: ``cmha/SITE/PAIR/ACTION/OUTCOME``.

    opts
        The master's configuration.
    site, pair
        Their names.
    action
        ``orchestrate``, ``failover``, ``rejoin``, ``fence``, ``clean``.
    outcome
        ``begin``, ``done`` or ``failed``.
    data
        What the event carries beside ``site`` and ``pair``.
    """
    event = {"site": site, "pair": pair, **data}, "/".join(("cmha", site, pair, action, outcome))
    if _mine.get():
        many, _ = _mine.get()
        many.events.put(event)
    else:
        _fire(opts, [event])


def _fire(opts, events):
    with salt.utils.event.get_master_event(opts, opts["sock_dir"], listen=False) as bus:
        for data, tag in events:
            if bus.fire_event(data, tag) is False:
                return  # no master is there, and each would wait for one


class _Events:
    """The events of many who work side by side, in their order. Those that come together share a connection
    to the bus: to make one costs more than all else that a step does at the master."""

    def __init__(self, opts):
        self._opts, self._waiting = opts, deque()
        self._sender = ThreadPoolExecutor(max_workers=1)
        # its thread begins now: there may be no room for one when all others have theirs
        self._sender.submit(self._send)

    def put(self, event):
        """Nobody waits until it is sent."""
        self._waiting.append(event)
        # it may be closed: who interrupts twice leaves others at work
        with contextlib.suppress(RuntimeError):
            self._sender.submit(self._send)

    def close(self):
        """Returns when all are sent."""
        self._sender.shutdown()

    def _send(self):
        events = [self._waiting.popleft() for _ in range(len(self._waiting))]
        try:
            if events:
                _fire(self._opts, events)
        except Exception as error:  # whatever Salt's transport raises ends no site's work
            log.warning("events under cmha/ may be lost: %r", error)


@contextlib.contextmanager
def announced(opts, site, pair, action, *, what, hosts):
    """
    While the body runs, say so: events when it begins and when it is done or failed; on the terminal of
    salt-run (its standard error), a line when it begins, and one every few seconds with the time so far and
    the hosts that haven't returned.

    opts
        The master's configuration.
    site, pair, action
        See ``tell``.
    what
        The step, in words.
    hosts
        The minions that work at it.

    Gives a mapping, whose ``failed`` the body sets to a text when it failed without an exception.
    """
    outcome = {"failed": None}
    data = {"step": what, "hosts": list(hosts)}
    tell(opts, site, pair, action, "begin", **data)
    began = time.monotonic()
    try:
        with printed(opts, f"{site} {pair}: {what}"):
            yield outcome
    except BaseException as error:
        outcome["failed"] = str(error) or type(error).__name__
        raise
    finally:
        data["seconds"] = round(time.monotonic() - began, 1)
        if outcome["failed"] is None:
            tell(opts, site, pair, action, "done", **data)
        else:
            tell(opts, site, pair, action, "failed", **data, why=outcome["failed"])


@contextlib.contextmanager
def printed(opts, line, at_once=True):
    """
    While the body runs, say so on the terminal of salt-run, as ``announced`` does, and nowhere else.

    opts
        The master's configuration.
    line
        What is done, in words.
    at_once
        Whether to say it when it begins, and not only when it takes long.
    """
    if _mine.get():
        many, name = _mine.get()
        with many.at(name, line):
            yield
        return
    if not _somebody_reads(opts):
        yield
        return
    if at_once:
        _print(line)
    over, waiting = threading.Event(), set()
    clock = threading.Thread(target=_go_on, args=(line, waiting, over), daemon=True)
    clock.start()
    with waiting_for([_INNER_STEP]):
        before = _waiting.set(waiting)
        try:
            yield
        finally:
            _waiting.reset(before)
            over.set()
            clock.join()


@contextlib.contextmanager
def waiting_for(hosts):
    """
    While the body runs, the line that is ``printed`` names these hosts.

    hosts
        Minion ids.

    Gives a function, which any thread calls with a host that has answered.
    """
    waiting = _waiting.get()
    if waiting is None:
        waiting = set()
    waiting.update(hosts)
    try:
        yield waiting.discard
    finally:
        waiting.difference_update(hosts)


def warn(opts: dict, line: str) -> None:
    """Print a line at once, also among many sites. Where nobody reads the progress, the log gets it."""
    if _somebody_reads(opts):
        _print(line, start=_BEGUN_ANEW if _changes() else "")
    else:
        log.warning("%s", line)


def _somebody_reads(opts):
    # an API's or a reactor's runner has no one at its terminal
    is_there = opts.get("__cli") == "salt-run" and not opts.get("quiet")
    return is_there and opts.get("output") in _FOR_PEOPLE


def _go_on(line, waiting, over):
    """Until the step is over, say every few seconds that it goes on, and for whom it waits."""
    while not over.wait(_PATIENCE):
        hosts = waiting.copy()  # other threads change it
        if _INNER_STEP not in hosts:
            _print(line + (f" (waiting for {_some(hosts)})" if hosts else ""))


def _some(hosts):
    more = len(hosts) - _NAMED
    return ", ".join(sorted(hosts)[:_NAMED]) + (f" and {more} more" if more > 0 else "")


def _print(line, start="", end="\n"):
    # nobody may be there to read it any more: no reason to stop in the middle
    with contextlib.suppress(OSError, ValueError):
        print(f"{start}{_spent():7.1f} s  {line}", end=end, file=sys.stderr, flush=True)


def _spent():
    return time.monotonic() - _BEGAN


def _changes():
    """Whether a line can change where it is read."""
    return sys.stderr.isatty()


class Many:
    """
    What is said while many are worked at side by side: a line for all of them, which changes on a terminal
    and comes every few seconds elsewhere.

    opts
        The master's configuration.
    what
        What is counted, in words: ``sites done``.
    number
        How many they are.
    """

    def __init__(self, opts, what, number):
        self._reads = _somebody_reads(opts)
        self._what, self._number = what, number
        self.events = _Events(opts)
        self._lock = threading.Lock()
        self._done, self._failed, self._under_way = 0, 0, {}
        self._over = threading.Event()
        self._clock = threading.Thread(target=self._go_on, daemon=True)

    def __enter__(self):
        if self._reads:
            self._clock.start()
        return self

    def __exit__(self, *_):
        self.events.close()
        self._over.set()
        if self._reads:
            self._clock.join()

    def mine(self, name):
        """From now on, what this thread shows is of the one of this name."""
        _mine.set((self, name))
        with self._lock:
            self._under_way[name] = (name, time.monotonic())

    def over(self, name, failed=None):
        """One is done; or has failed: a line on its own."""
        with self._lock:
            self._under_way.pop(name, None)
            self._done += not failed
            self._failed += bool(failed)
        if failed and self._reads:
            _print(f"{name}: {failed}", start=_BEGUN_ANEW if _changes() else "")

    @contextlib.contextmanager
    def at(self, name, line):
        """While the body runs, this is done for the one of this name."""
        with self._lock:
            before = self._under_way.get(name)
            self._under_way[name] = (line, time.monotonic())
        try:
            yield
        finally:
            with self._lock:
                if before and name in self._under_way:
                    # between two steps the last one is what there is to tell
                    is_step = before[0] != name
                    self._under_way[name] = before if is_step else (line, time.monotonic())

    def line(self):
        """How far all of them are."""
        with self._lock:
            under_way = sorted(self._under_way.values(), key=lambda each: each[1])
            counts = [f"{self._done} of {self._number} {self._what}"]
            if self._failed:
                counts.append(f"{self._failed} failed")
        if not under_way:
            return ", ".join(counts)
        (slowest, since), spent = under_way[0], time.monotonic()
        counts.append(f"{len(under_way)} under way")
        return f"{', '.join(counts)}; longest at one step: {slowest} ({spent - since:.0f} s)"

    def _go_on(self):
        while not self._over.wait(1 if _changes() else _PATIENCE):
            self._say(self.line(), end="" if _changes() else "\n")
        if _changes():
            self._say(self.line())

    @staticmethod
    def _say(line, end="\n"):
        if not _changes():
            _print(line)
            return
        width = shutil.get_terminal_size().columns
        _print(line[: width - _TIME - 1], start=_BEGUN_ANEW, end=end)
