"""The master's terminal on a played site: the real runner and outputter, by the site's own clock."""

from __future__ import annotations

import atexit
import contextlib
import functools
import importlib.util
import logging
import shlex
import sys
import time
from concurrent.futures import Future
from pathlib import Path
from types import SimpleNamespace

from played import facts_of, stage
from played.journal import BEGINNING

import _cmha
from _cmha.actions import clients, recording, status
from _cmha.checks.site_server import with_servers
from _cmha.master import batching, caller, journals, lookup, progress, site_cache
from _cmha.pillar import site_list

_FORMULA = Path(_cmha.__file__).resolve().parents[2]
_WORDS = {"True": True, "False": False}


@functools.cache
def _load(path):
    spec = importlib.util.spec_from_file_location(Path(path).stem, _FORMULA / path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    module.__context__ = {}
    return module


class Terminal:
    """``on_step`` is called whenever a command announces a step."""

    def __init__(self, played):
        self._played, self._progress, self.on_step = played, [], lambda: None
        self._runner, self._outputter = _load("_runners/cmha.py"), _load("_output/cmha.py")
        played.opts.update({"__cli": "salt-run", "ret_port": None, "quiet": True})
        self._runner.__opts__ = played.opts
        self._outputter.__opts__ = {"color": False, "color_theme": None}
        # as pillar gives them: each command adds the neighbours that it needs
        pairs = [{key: it[key] for key in it if key != "servers"} for it in played.outlines]
        self._outline = {"site": stage.SITE, "pairs": pairs}
        self._known = {"sites": {stage.SITE: self._outline}, "hidden": [], "seen_anyway": {}}
        played.master.announced = self._announce
        played.site.lookers.insert(0, self._set_clocks)

    def run(self, command):
        """A line that begins with ``salt-run cmha.``. Returns its report, and all lines of its screen."""
        _, function, *words = shlex.split(command)
        named = dict(word.split("=", 1) for word in words if "=" in word)
        self._progress = []
        report = getattr(self._runner, function.removeprefix("cmha."))(
            *(word for word in words if "=" not in word),
            **{name: _WORDS.get(value, value) for name, value in named.items()},
        )
        return report, [*self._progress, *self._outputter.output(report).splitlines()]

    def patches(self):
        """What to replace with what, beside the patches of the stage."""
        site = self._played.site
        clock = SimpleNamespace(
            **{
                **vars(time),
                "time": lambda: BEGINNING + site.now,
                "gmtime": lambda seconds=None: time.gmtime(seconds or BEGINNING + site.now),
                "monotonic": lambda: site.now,
                "sleep": lambda _: site.tick(),
            }
        )
        library = [each for name, each in sys.modules.items() if name.startswith("_cmha.")]
        return [
            *((each, "time", clock) for each in library if "time" in vars(each)),
            (recording, "time", site.clock),
            (facts_of, "EPOCH", BEGINNING + site.now),
            (logging.Logger, "exception", _raise),
            (atexit, "register", lambda _: None),
            (caller, "name", lambda _: "alice"),
            (status, "health", self._find_health),
            (lookup, "sought", self._seek),
            (site_cache, "recall", lambda _: {stage.SITE: {"site": self._outline}}),
            (site_list, "wrong_with", lambda *_: None),
            (journals, "ask_if_behind", lambda *_: ({}, [])),
            (progress, "warn", lambda _, line: self._progress.append(line)),
            # without threads, the same story goes the same way each time
            (batching, "each", _each_in_turn),
            (clients, "ThreadPoolExecutor", _AtOnce),
            (clients.Watch, "measuring", contextlib.nullcontext),
        ]

    def _set_clocks(self):
        facts_of.EPOCH = BEGINNING + self._played.site.now

    @contextlib.contextmanager
    def _announce(self, site, pair, _action, what, _hosts):
        self._progress.append(f"{site} {pair}: {what}")
        self.on_step()
        yield {}

    def _select(self, name):
        outlines = self._outline["pairs"]
        return [(stage.SITE, each) for each in outlines if name in (None, each["pair"])]

    def _seek(self, _opts, _only, kind, name, **_):
        if kind == "pair":
            return self._known, self._select(name)
        pair, host = self._played.site.find(name)
        return self._known, [(*each, host.name) for each in self._select(pair.name)]

    def _find_health(self, opts, _only, name=None):
        pairs = [(site, with_servers(it, self._outline)) for site, it in self._select(name)]
        reports = clients.seen(opts, pairs, only_looks=True)[0]
        return self._known, {stage.SITE: {it["pair"]: its for (_, it), its in zip(pairs, reports)}}


def _raise(*_):
    """cmha logs a defect of its own, and goes on."""
    raise AssertionError("cmha has met a defect") from sys.exc_info()[1]


def _each_in_turn(_opts, _what, things, work, at_most=None, go_on=None):
    return {name: work(name, thing) for name, thing in things.items() if not go_on or go_on()}


class _AtOnce(contextlib.nullcontext):
    """A pool of threads that has none."""

    def __init__(self, **_):
        super().__init__(self)

    def submit(self, function, *arguments):
        future = Future()
        future.set_result(function(*arguments))
        return future
