"""
Other people's execution modules that have the name of one of cmha's, or its short name.

A sync keeps only one file of a name. So where a user may well have a ``NAME.py``, cmha's is called
``cmha_NAME.py``. Of two functions with one name, Salt keeps the one that it has loaded first.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.util import salt_internals

_VIRTUAL_NAME = re.compile(r"""^__virtualname__\s*=\s*["'](\w+)["']""", re.MULTILINE)
_VIRTUAL = re.compile(r"^def __virtual__\(.*?(?=^\S|\Z)", re.MULTILINE | re.DOTALL)
_RETURNED_NAME = re.compile(r"""\breturn\s+["'](\w+)["']""")


def claim_alias(name: str) -> tuple[str, ...]:
    """
    The ``__virtual_aliases__`` of the module that Salt is loading, whose functions come after those of its
    namesakes. A namesake that can't be loaded keeps the name, so that Salt tells its user why.
    """
    return (name,) if _load_first(name) else ()


def yield_without_pillar(name: str) -> None:
    """On a host that is no part of a site, another module of this name goes before cmha's."""
    if "cmha" not in salt_internals.pillar_of_loader(salt_internals.running_loader()):
        _load_first(name)


def _load_first(name: str) -> bool:
    """Have Salt load the modules of this name now. Returns whether all of them could be loaded."""
    loader = salt_internals.running_loader()
    files = {
        file
        for file, path in _list_files(loader.opts)
        if not file.startswith("cmha") and name in _read_virtual_names(path)
    }
    loaded = [salt_internals.load_file(loader, file) for file in sorted({name, *files})]
    return all(loaded)


def _list_files(opts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    synced = os.path.join(opts.get("extension_modules") or "/nonexistent", "modules")
    for directory in (*(opts.get("module_dirs") or ()), synced):
        try:
            names = os.listdir(directory)
        except OSError:
            continue
        for name in names:
            if not name.startswith("_"):
                yield name.removesuffix(".py"), os.path.join(directory, name)


def _read_virtual_names(path: str) -> list[str]:
    """The names that a module may give itself, by its text: to load it would run it."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            text = file.read()
    except OSError:  # a package, or a sync removes it at this moment
        return []
    return _VIRTUAL_NAME.findall(text) + _RETURNED_NAME.findall("".join(_VIRTUAL.findall(text)))
