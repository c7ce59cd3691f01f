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
from collections.abc import Callable, Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import salt.utils.event

from _cmha.util import polling

log = logging.getLogger(__name__)

_BEGAN = time.monotonic()

# To a terminal: the line that is there is written once more; and how wide the time before it is
_BEGUN_ANEW = "\r\x1b[K"
_TIME = 11

# Seconds between two looks at a step that goes on
_PATIENCE = 5
# Seconds until a log gets the same line again. They double each time; CI ends a job that is silent for long.
_FIRST_REPEAT, _LONGEST_SILENCE = 120, 300

# So many hosts are named in a line
_NAMED = 6

# What a person reads; in other formats a progress is nobody's
_FOR_PEOPLE = (None, "nested", "highstate", "cmha")

# Where many are worked at side by side: those, and the one that is this thread's
_mine = contextvars.ContextVar("cmha_progress", default=None)
# The step that is printed
_step = contextvars.ContextVar("cmha_step", default=None)
# Whether the steps within that one print nothing
_is_whole = contextvars.ContextVar("cmha_is_whole", default=False)
# Among the hosts that a step waits for, while a step within it prints its own line
_INNER_STEP = object()


class Words(NamedTuple):
    """How the terminal names a step, where its events name it otherwise."""

    text: str
    at_once: bool = True  # else only when it takes long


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
def announced(opts, site, pair, action, *, what, hosts, words=None):
    """
    While the body runs, say so: events when it begins and when it is done or failed; on the terminal of
    salt-run (its standard error), a line when it begins, and then what it waits for.

    opts
        The master's configuration.
    site, pair, action
        See ``tell``.
    what
        The step, in words.
    hosts
        The minions that work at it.
    words
        ``Words`` for the terminal; the default is ``what``.

    Gives a mapping, whose ``failed`` the body sets to a text when it failed without an exception.
    """
    outcome = {"failed": None}
    data = {"step": what, "hosts": list(hosts)}
    tell(opts, site, pair, action, "begin", **data)
    began = time.monotonic()
    try:
        text, at_once = words or Words(what)
        with printed(opts, f"{site} {pair}: {text}", at_once, hosts):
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
def printed(opts, line, at_once=True, hosts=()):
    """
    While the body runs, say so on the terminal of salt-run, as ``announced`` does, and nowhere else.

    opts
        The master's configuration.
    line
        What is done, in words.
    at_once
        Whether to say it when it begins, and not only when it takes long.
    hosts
        Those that work at it. That all of them are awaited is no news for a log.
    """
    if _is_whole.get():
        yield
        return
    if _mine.get():
        many, name = _mine.get()
        with many.at(name, line):
            yield
        return
    if not _somebody_reads(opts):
        yield
        return
    step, over = _Step(line, hosts), threading.Event()
    clock = threading.Thread(target=step.tell_until, args=[over], daemon=True)
    with waiting_for([_INNER_STEP]):
        if at_once:
            step.begin()
        clock.start()
        before = _step.set(step)
        try:
            with polling.heard_by(step.hear):
                yield
        finally:
            _step.reset(before)
            over.set()
            clock.join()


@contextlib.contextmanager
def as_one_step(opts: dict, line: str, at_once: bool = True) -> Iterator[None]:
    """As ``printed``, but the steps within it print nothing, and the line names no host that is asked."""
    with printed(opts, line, at_once), explained_by(lambda: None):
        before = _is_whole.set(True)
        try:
            yield
        finally:
            _is_whole.reset(before)


@contextlib.contextmanager
def explained_by(explain: Callable[[], "str | None"]) -> Iterator[None]:
    """While the body runs, the line that is ``printed`` has these words in place of hosts. Another thread
    asks for them, and only if the step takes long and somebody reads."""
    step = _step.get() or _Step("")
    before, step.explain = step.explain, explain
    try:
        yield
    finally:
        step.explain = before


@contextlib.contextmanager
def waiting_for(hosts):
    """
    While the body runs, the line that is ``printed`` names these hosts.

    hosts
        Minion ids.

    Gives a function, which any thread calls with a host that has answered.
    """
    waiting = (_step.get() or _Step("")).waiting
    waiting.update(hosts)
    try:
        yield waiting.discard
    finally:
        waiting.difference_update(hosts)


def warn(opts: dict, line: str) -> None:
    """Print a line at once, also among many sites. Where nobody reads the progress, the log gets it."""
    if _somebody_reads(opts):
        _print(line)
    else:
        log.warning("%s", line)


def _somebody_reads(opts):
    # an API's or a reactor's runner has no one at its terminal
    is_there = opts.get("__cli") == "salt-run" and not opts.get("quiet")
    return is_there and opts.get("output") in _FOR_PEOPLE


class _Repeats:
    """A log gets news at once, and what it has had already ever more rarely."""

    def __init__(self) -> None:
        self._last, self._gap, self._due = None, _FIRST_REPEAT, 0.0

    def admits(self, news: object) -> bool:
        now = time.monotonic()
        if news != self._last:
            self._gap = _FIRST_REPEAT
        elif now >= self._due:
            self._gap = min(2 * self._gap, _LONGEST_SILENCE)
        else:
            return False
        self._last, self._due = news, now + self._gap
        return True


class _Step:
    """A step's line, with what the step waits for. Between these lines a terminal shows the time running."""

    def __init__(self, line: str, hosts: Collection[str] = ()) -> None:
        self._line, self._repeats = line, _Repeats()
        self._for_all = f"waiting for {_some(hosts)}"
        self.waiting: set = set()
        self.explain = None
        self._awaited = self._of_wait = None

    def hear(self, words: "str | None") -> None:
        """What a wait within the step says that it waits for."""
        self._of_wait = words

    def begin(self) -> None:
        self._repeats.admits(self._line)
        _print(self._line)

    def tell_until(self, over: threading.Event) -> None:
        while not over.wait(_PATIENCE):
            if _INNER_STEP not in self.waiting:
                self._tell()
        if _changes():
            _write(_BEGUN_ANEW)

    def _tell(self) -> None:
        explain, hosts = self.explain, self.waiting - {_INNER_STEP}  # other threads change both
        # between two questions, and without an answer, the last words still hold
        if explain:
            self._awaited = explain() or self._awaited
        elif hosts:
            self._awaited = f"waiting for {_some(hosts)}"
        awaited = self._of_wait or self._awaited
        line = f"{self._line} ({awaited})" if awaited else self._line
        if self._repeats.admits(self._line if awaited == self._for_all else line):
            _print(line)
        elif _changes():
            _print_in_place(awaited or line)


def _some(hosts):
    more = len(hosts) - _NAMED
    return ", ".join(sorted(hosts)[:_NAMED]) + (f" and {more} more" if more > 0 else "")


def _print(line, end="\n"):
    _write(f"{_BEGUN_ANEW if _changes() else ''}{_spent():7.1f} s  {line}{end}")


def _print_in_place(line: str, end: str = "") -> None:
    """The next line replaces this one, which works only within the terminal's width."""
    _print(line[: shutil.get_terminal_size().columns - _TIME - 1], end=end)


def _write(text: str) -> None:
    # nobody may be there to read it any more: no reason to stop in the middle
    with contextlib.suppress(OSError, ValueError):
        print(text, end="", file=sys.stderr, flush=True)


def _spent():
    return time.monotonic() - _BEGAN


def _changes():
    """Whether a line can change where it is read."""
    return not sys.stderr.closed and sys.stderr.isatty()


class Many:
    """
    What is said while many are worked at side by side: a line for all of them, which changes on a terminal
    and comes again elsewhere when there is news.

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
            _print(f"{name}: {failed}")

    @contextlib.contextmanager
    def at(self, name, line):
        """While the body runs, this is done for the one of this name."""
        since = time.monotonic()

        def hear(words):
            with self._lock:
                self._under_way[name] = (f"{line}: {words}" if words else line, since)

        with self._lock:
            before = self._under_way.get(name)
        hear(None)
        try:
            with polling.heard_by(hear):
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
        return f"{', '.join(counts)}; slowest step: {slowest} ({spent - since:.0f} s)"

    def _go_on(self):
        repeats = _Repeats()
        while not self._over.wait(1 if _changes() else _PATIENCE):
            with self._lock:
                news = (self._done, self._failed, dict(self._under_way))
            if _changes() or repeats.admits(news):
                self._say(self.line(), end="")
        if _changes():
            self._say(self.line())

    @staticmethod
    def _say(line, end="\n"):
        if not _changes():
            _print(line)
            return
        _print_in_place(line, end)
