"""
A key for Corosync that pillar doesn't have: this host seals it for its pair, or takes it from its peer.

``sealed_key`` is imported late: all else works with a Salt that has no ``cryptography``.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.corosync import conf, totem
from _cmha.host.corosync import cmha_corosync, corosync_authkey
from _cmha.host.dunders import __grains__, __opts__, __pillar__
from _cmha.util import salt_internals
from _cmha.util.host_facts import OwnKey, SealedKey

Settings = Mapping[str, Any]  # see ``cmha.mapping``


def describe(cmha: Settings) -> OwnKey | None:
    """``None`` where pillar has the key, or turns it off."""
    if cmha["key_size"] or not (cmha["authenticated"] or cmha["awaits_key"]):
        return None
    running = cmha_corosync.cmap()
    is_read = bool(running) and totem.authenticates(conf.memory(running), cmha["major"])
    return {
        "fingerprint": corosync_authkey.fingerprint(cmha["key_file"]),
        "is_in_use": is_read and corosync_authkey.is_held(cmha["key_file"]),
        "is_awaited": cmha["awaits_key"],
    }


def get_handed() -> dict[str, Any]:
    """What the master has handed to this run of states, see ``actions/key_sharing.py``; often nothing."""
    return salt_internals.unmask(__pillar__.get(totem.HANDED_KEY)) or {}


def seal(path: str, label: str, public_keys: Mapping[str, str]) -> SealedKey:
    """Seal the key of that file, or a new one if there is none. Writes nothing."""
    try:
        from _cmha.corosync import sealed_key  # noqa: PLC0415

        # every version of Corosync reads a key of this size
        key = (
            Path(path).read_bytes() if os.path.exists(path) else os.urandom(totem.KEY_SIZE_UNTIL_2)
        )
        return sealed_key.seal(key, label, _read_minion_key(), public_keys)
    except (ImportError, OSError, ValueError) as error:
        raise _to_error(f"can't encrypt Corosync's key for its peer: {error}") from None


def take(path: str) -> dict[str, Any]:
    """Place the key that was handed to this run of states. Returns the changes, which show no key."""
    handed = get_handed()
    try:
        from _cmha.corosync import sealed_key  # noqa: PLC0415

        key = sealed_key.unseal(
            handed["sealed"],
            handed["label"],
            handed["sender_key"],
            __grains__["id"],
            _read_minion_key(),
        )
    except (ImportError, OSError, ValueError) as error:
        raise _to_error(f"can't accept Corosync's key from {handed['sender']}: {error}") from None
    changes: dict[str, Any] = corosync_authkey.place(path, key)
    return changes


def foresee(path: str) -> dict[str, Any]:
    """The changes of ``take``, in a test run."""
    there = corosync_authkey.fingerprint(path)
    return {} if there == get_handed()["foreseen"] else corosync_authkey.describe_new_key(there)


def _read_minion_key() -> bytes:
    return Path(salt_internals.minion_key_file(__opts__)).read_bytes()


def _to_error(text: str) -> Exception:
    error: Exception = CommandExecutionError(
        f"{__grains__['id']}: {text}; if this recurs, set cmha:corosync:authkey in pillar (salt-run "
        "cmha.keygen creates a key)"
    )
    return error
