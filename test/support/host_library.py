"""Calls the host's side of the library, which has no functions in Salt. For booted hosts this file is an
execution module, see ``Lab.library``."""

import importlib
from pathlib import Path

import salt.utils.args

import _cmha
from _cmha.util.findings import to_plain


def call(name, *arguments, **named):
    """Call a function by its module and name, as ``cmha_sbd.running``. Needs a running loader."""
    module, _, function = name.partition(".")
    (path,) = Path(_cmha.__file__).parent.glob(f"host/*/{module}.py")
    found = getattr(importlib.import_module(f"_cmha.host.{path.parent.name}.{module}"), function)
    return to_plain(found(*arguments, **salt.utils.args.clean_kwargs(**named)))
