"""
What the Salt of tests does once in a process, and not each time: half of what it would do. ``salt-venv`` lets
Salt's loader call this at its end.

Salt lists the directories of modules anew for each of the loaders that a job makes, two dozen of them. It
asks every half second which installed package brings modules. And Salt 3008 counts all of a minion's settings
to see whether there are any. Python looks for garbage more seldom, and not at its end: most of what Salt
makes, modules and settings, is none.
"""

import atexit
import functools
import gc
import os
from contextlib import suppress

from salt.utils import entrypoints

try:
    from salt.utils import optsdict  # since Salt 3008
except ImportError:
    optsdict = None

_listed = {}
# By Python itself 700, 10, 10
_GARBAGE = (50_000, 20, 20)


def _changed(directory):
    """When something in it came, went or was renamed. What Python compiles meanwhile is no other module."""
    with suppress(OSError):
        return directory, os.stat(directory).st_mtime_ns
    return None


def _once(list_modules):
    def listed(loader):
        key = (
            tuple(map(_changed, loader.module_dirs)),
            tuple(loader.static_modules),
            tuple(loader.disabled),
            tuple(loader.suffix_order),
        )
        if key not in _listed:
            list_modules(loader)
            _listed[key] = loader.file_mapping, loader.suffix_map, loader.suffix_order
        mapping, suffixes, order = _listed[key]
        # of its own, since a loader may add to them
        loader.file_mapping = mapping.copy()
        loader.suffix_map = suffixes.copy()
        loader.suffix_order = order.copy()

    return listed


def _is_any(settings):
    return any(key in settings for key in settings._get_all_keys())


def quicken(lazy_loader):
    """Change Salt, whose ``LazyLoader`` this is."""
    gc.set_threshold(*_GARBAGE)
    atexit.register(gc.freeze)
    lazy_loader._refresh_file_mapping = _once(lazy_loader._refresh_file_mapping)
    entrypoints.iter_entry_points = functools.cache(entrypoints.iter_entry_points)
    if optsdict:
        optsdict.OptsDict.__bool__ = _is_any
