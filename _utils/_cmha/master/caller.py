"""Who has called cmha: a person at salt-run, a user of salt-api, a reactor, or the master's schedule."""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextvars import ContextVar
from types import MappingProxyType
from typing import Any

import salt.utils.user

from _cmha.util import salt_internals

Opts = dict[str, Any]

# What Salt has passed to the running command beside its arguments. A reactor runs commands in threads.
passed: ContextVar[Mapping[str, Any]] = ContextVar("passed", default=MappingProxyType({}))


def with_caller(opts: Opts, user: str | None) -> Opts:
    """The master's configuration for one call. ``user``: whom Salt names as the caller."""
    is_named = user not in (None, "UNKNOWN") and opts.get("__cli") != "salt-run"
    own = {"user": salt_internals.master_user(opts)} if "conf_file" in opts else {}
    return {**opts, **own, **({"cmha_caller": user} if is_named else {})}


def name(opts: Opts) -> str:
    """As Salt names users: ``sudo_NAME`` is who has typed ``sudo salt-run``."""
    # salt-run of a master that isn't root's has become the master's user by now
    sudo = os.environ.get("SUDO_USER")
    typist = f"sudo_{sudo}" if sudo else salt.utils.user.get_specific_user()
    return str(opts.get("cmha_caller") or typist)
