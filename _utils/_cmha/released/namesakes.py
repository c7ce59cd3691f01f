"""Other people's modules that have the short name of one of cmha's. They are found by their text."""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from _cmha.util import salt_internals

_DIRECTORIES = {"modules": "module_dirs", "states": "states_dirs"}
_VIRTUAL_NAME = re.compile(r"""^__virtualname__\s*=\s*["'](\w+)["']""", re.MULTILINE)
_VIRTUAL = re.compile(r"^def __virtual__\(.*?(?=^\S|\Z)", re.MULTILINE | re.DOTALL)
_RETURNED_NAME = re.compile(r"""\breturn\s+["'](\w+)["']""")
_PUBLIC_FUNCTION = re.compile(r"^def ([A-Za-z]\w*)", re.MULTILINE)


class _Source(NamedTuple):
    virtual_names: frozenset[str]
    functions: frozenset[str]


def of(short: str, kind: str, opts: Mapping[str, Any]) -> dict[str, str]:
    """The paths of the modules that have this name, by the name of their file."""
    return {
        file: path
        for file, path in _files(kind, opts)
        if file == short or (not file.startswith("cmha") and short in _read(path).virtual_names)
    }


def load_first(short: str, kind: str) -> bool:
    """
    Have Salt load them before the module that it is loading: of two functions of one name, it keeps the
    first. Returns whether all of them could be loaded.
    """
    loader = salt_internals.running_loader()
    loaded = [
        salt_internals.load_file(loader, file)
        for file in sorted({short, *of(short, kind, loader.opts)})
    ]
    return all(loaded)


def yield_without_pillar(name: str) -> None:
    """On a host that is no part of a site, another execution module of this name goes before cmha's."""
    loader = salt_internals.running_loader()
    if "cmha" not in salt_internals.pillar_of_loader(loader):
        load_first(name, "modules")


def is_taken(short: str, kind: str, opts: Mapping[str, Any]) -> bool:
    """Whether a file has this name, or a module that calls itself so has a function that cmha's has."""
    others = of(short, kind, opts)
    if not others or short in others:
        return bool(others)
    own = _read(dict(_files(kind, opts)).get(f"cmha_{short}", "")).functions
    return any(own & _read(path).functions for path in others.values())


def _files(kind: str, opts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    synced = os.path.join(opts.get("extension_modules") or "/nonexistent", kind)
    for directory in (*(opts.get(_DIRECTORIES[kind]) or ()), synced):
        try:
            names = os.listdir(directory)
        except OSError:
            continue
        for name in names:
            if not name.startswith("_"):
                yield name.removesuffix(".py"), os.path.join(directory, name)


def _read(path: str) -> _Source:
    try:
        return _read_once(path, os.stat(path).st_mtime_ns)
    except OSError:  # a package, or a sync removes it at this moment
        return _Source(frozenset(), frozenset())


@functools.cache
def _read_once(path: str, _changed_at: int) -> _Source:
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    names = _VIRTUAL_NAME.findall(text) + _RETURNED_NAME.findall("".join(_VIRTUAL.findall(text)))
    return _Source(frozenset(names), frozenset(_PUBLIC_FUNCTION.findall(text)))
