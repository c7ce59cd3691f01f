"""
Corosync's key on this host: whether it is what pillar says, and whether the Corosync that runs has it.
"""

import hashlib
import os
import stat

from salt.exceptions import CommandExecutionError

from _cmha.corosync import totem as corosync_totem
from _cmha.host.dunders import __grains__, __pillar__
from _cmha.host.system import started_with
from _cmha.pillar import site as cmha_site
from _cmha.util import private_file

_OWNER, _MODE = "0:0", 0o400

# For ``started_with``: of which file, and whose
_READS = ("authkey", "corosync")

_SECRET = "(secret)"
# In place of the digest of a key whose file somebody has replaced or removed
_UNKNOWN = "unknown"


def compared(path=None):
    """
    What would change if the key that pillar has for this host were placed. Shows no key.

    path
        The key file; the default is ``/etc/corosync/authkey``.

    Returns a mapping: ``in_pillar`` and ``there``, whether there is a key in pillar and on this host;
    ``changes``, ``{'key': {'old': '(secret)' or None, 'new': '(secret)'}, 'mode': {…}, 'owner': {…}}``, empty
    without a key in pillar. Raises CommandExecutionError when pillar has something else than a key.
    """
    path = corosync_totem.key_file(path)
    key = _pillar_key()
    changes = {} if key is None else _compare(path, key)
    return {"in_pillar": key is not None, "there": os.path.exists(path), "changes": changes}


def describe_new_key(had_one):
    """The changes of a state that places a key."""
    return {"key": {"old": _SECRET if had_one else None, "new": _SECRET}}


def _compare(path, key):
    there = private_file.digest(path)
    changes = {} if there == hashlib.sha256(key).hexdigest() else describe_new_key(there)
    if there:
        seen = os.stat(path)
        mode, owner = f"{stat.S_IMODE(seen.st_mode):04o}", f"{seen.st_uid}:{seen.st_gid}"
        if mode != f"{_MODE:04o}":
            changes["mode"] = {"old": mode, "new": f"{_MODE:04o}"}
        if owner != _OWNER:
            changes["owner"] = {"old": owner, "new": _OWNER}
    return changes


def fingerprint(path=None):
    """
    By what the keys of two hosts are compared, where pillar has none: a part of the key's SHA-256. ``None``
    where there is no key.

    path
        The key file; the default is ``/etc/corosync/authkey``.
    """
    digest = private_file.digest(corosync_totem.key_file(path))
    return digest and digest[:16]


def place(path=None, key=None):
    """
    Place a key: at once as a whole, readable by root alone. A running Corosync goes on with the key that it
    has.

    path
        The key file; the default is ``/etc/corosync/authkey``.
    key
        Bytes; the default is the key that pillar has for this host.

    Returns what has changed, as ``compared`` does.
    """
    path = corosync_totem.key_file(path)
    key = key or _pillar_key()
    changes = {} if key is None else _compare(path, key)
    if changes:
        # first: should this end between the two, the running key isn't taken for the new one
        started_with.note(*_READS, _digest_at_start(path))
        private_file.put(path, key, _MODE)
    return changes


def note_start(path=None):
    """Right after Corosync's start: note its key, so that a later change by hand is known for certain."""
    started_with.note(*_READS, private_file.digest(corosync_totem.key_file(path)))


def is_held(path=None, key=None):
    """
    Whether the Corosync that runs here has the key of a file; where none runs, the next one will.

    path
        The key file; the default is ``/etc/corosync/authkey``.
    key
        SHA-256 of another key, in hexadecimal, or its ``fingerprint``, to ask for that.
    """
    path = corosync_totem.key_file(path)
    held = started_with.digest(*_READS, _digest_at_start(path))
    return (held or "").startswith(key) if key else held == private_file.digest(path)


def _digest_at_start(path):
    """As far as the file tells; a note knows better."""
    is_changed = started_with.is_changed_since_start(path, "corosync")
    return _UNKNOWN if is_changed else private_file.digest(path)


def _pillar_key():
    try:
        return cmha_site.authkey(__pillar__["cmha"], __grains__["id"])
    except ValueError as error:
        raise CommandExecutionError(str(error)) from None
