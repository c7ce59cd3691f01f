"""
What the Salt of tests does once in a process, and not each time: half of what it would do. ``salt-venv`` lets
Salt's loader call this at its end.

Salt lists the directories of modules anew for each of the loaders that a job makes, two dozen of them. It
asks every half second which installed package brings modules. And Salt 3008 counts all of a minion's settings
to see whether there are any. Python looks for garbage more seldom, and not at its end: most of what Salt
makes, modules and settings, is none.

Salt also compiles each template anew in each job. And a starting master loads all runners, and all that they
import, to look for a private attribute.
"""

import atexit
import functools
import gc
import hashlib
import marshal
import os
import sys
from contextlib import suppress

import jinja2
from salt.utils import entrypoints

try:
    from salt.utils import optsdict  # since Salt 3008
except ImportError:
    optsdict = None

_listed = {}
# By Python itself 700, 10, 10
_GARBAGE = (50_000, 20, 20)
_TEMPLATES = "/var/cache/salt/minion/compiled-templates"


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


def _without_private_modules(find):
    def found(loader, name):
        if name == "_dunder_salt":
            raise AttributeError(name)
        return find(loader, name)

    return found


def _kept_on_disk(compile_template):
    def compiled(environment, source, *words, **options):
        settings = [it for it in vars(environment).values() if isinstance(it, (str, bool))]
        key = repr((sys.prefix, source, words, options, settings, sorted(environment.extensions)))
        path = f"{_TEMPLATES}/{hashlib.sha256(key.encode()).hexdigest()}"
        with suppress(FileNotFoundError, EOFError), open(path, "rb") as file:
            return marshal.loads(file.read())
        code = compile_template(environment, source, *words, **options)
        with suppress(OSError):  # a test has filled the disk
            os.makedirs(_TEMPLATES, exist_ok=True)
            with open(f"{path}.{os.getpid()}", "wb") as file:
                marshal.dump(code, file)
            os.replace(file.name, path)
        return code

    return compiled


def quicken(lazy_loader):
    """Change Salt, whose ``LazyLoader`` this is."""
    gc.set_threshold(*_GARBAGE)
    atexit.register(gc.freeze)
    lazy_loader._refresh_file_mapping = _once(lazy_loader._refresh_file_mapping)
    entrypoints.iter_entry_points = functools.cache(entrypoints.iter_entry_points)
    lazy_loader.__getattr__ = _without_private_modules(lazy_loader.__getattr__)
    if sys.argv[0].endswith("/salt-minion") and os.path.isdir("/mnt/cm-shared"):  # a lab's host
        jinja2.Environment.compile = _kept_on_disk(jinja2.Environment.compile)
    if optsdict:
        optsdict.OptsDict.__bool__ = _is_any
