"""
The pair's record: cluster properties in the set ``cmha-record``. Only the start guard writes and judges
them, see ``cmha/files/guard``. Each value is a list of ``NAME=VALUE`` words, encoded as in a URL, and
begins with ``version=1``.

``cmha-served``
    What the service last served with: ``cloudera``, its version, and ``upgrading=1`` until a newer version
    has served; ``db-type``, ``db-servers`` and ``db-name``, which is the schema with Oracle; ``db-left``, the
    addresses that those servers have lost; and for each directory ``shared=`` or ``local=``,
    with its path, its source or its node, its inode and its time of change. On a disk that the
    host mounts by itself, two more fields follow: ``local`` if it has data, or else ``empty``; and the node.
    ``store=`` has the same fields, for a role's local store outside of those directories, and
    ``shared-store=`` for such a store on shared storage.
``cmha-meant``
    The same for a start that a person has asked for, until that start has served.
``cmha-stopped``
    A stop by hand: ``by``, ``since``, ``reason`` (``systemctl`` or ``package``), ``unit`` and ``node``. A
    person's start on the ``holder`` renews the record. Pacemaker's next start on ``released`` ends the stop.

The stop of a pause, and the holder during a pause, are in ``pause_mark``.
"""

from __future__ import annotations

import calendar
import contextlib
import time
import urllib.parse
from collections.abc import Collection
from typing import NamedTuple

from _cmha.cib import configuration

SERVED, MEANT, STOPPED = "cmha-served", "cmha-meant", "cmha-stopped"
_STORES = ("store", "shared-store")
_DIRECTORIES = ("shared", "local")


class Stop(NamedTuple):
    node: str
    since: int
    by: str


def read(xml: str, name: str) -> str:
    """One of the properties; empty where the CIB has none."""
    if name not in xml:
        return ""
    return str(configuration.model(xml, ["properties"])["properties"].get(name, ""))


def read_words(value: str) -> dict[str, str]:
    return dict(each.partition("=")[::2] for each in value.split())


def list_paths(value: str, kinds: Collection[str] = (*_DIRECTORIES, *_STORES)) -> list[str]:
    """Of the directories and the stores in ``cmha-served`` or ``cmha-meant``."""
    words = (each.partition(",")[0].partition("=") for each in value.split())
    return [urllib.parse.unquote(path) for name, _, path in words if name in kinds]


def list_stores(value: str) -> list[str]:
    return list_paths(value, _STORES)


def read_stop(xml: str) -> Stop | None:
    """A damaged one is still a stop."""
    if not (value := read(xml, STOPPED)):
        return None
    words, since = read_words(value), int(time.time())
    with contextlib.suppress(ValueError):
        since = calendar.timegm(time.strptime(words.get("since", ""), "%Y-%m-%dT%H:%M:%SZ"))
    by = "a package" if words.get("reason") == "package" else words.get("by", "somebody")
    return Stop(words.get("node", ""), since, urllib.parse.unquote(by))
