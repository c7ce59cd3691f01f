"""What the history is made of: actions at the master, and alerts of hosts. Each is a line of JSON."""

from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass, fields, replace
from typing import Any, Union

from _cmha.pacemaker import alert_journal
from _cmha.pacemaker.alert_series import Told
from _cmha.util import printable

VERSION = 1

# The codes of an action's error by which the history tells one end of a drill from another
INTERRUPTED, LOST_HOSTS = "interrupted", "hosts-not-reporting"
# Releases up to 202701-2 stored only the error's line, in these words
_IN_OLDER_CAUSE = {
    INTERRUPTED: re.compile(r"(^|: )interrupted\b"),
    LOST_HOSTS: re.compile(r"\bhosts? report(s|ed)? to \S+.*; missing: "),
}

# A pair's protection: a person's word; a device or watchdogs; a quorum device alone
MANUAL, FENCING, QUORUM = "manual", "fencing", "quorum"

# By so much a host's clock may differ from the master's
SKEW_SECONDS = 120
# An action whose end isn't stored is under way, or was killed. It is taken to last so long.
_LONGEST_ACTION_SECONDS = 1800
_LONGEST_PATCH_SECONDS = 4 * 3600

_LONGEST_TEXT = 300
LONGEST_LINE = 10_000
_LARGEST_NUMBER = 1e11
# A host's clock may be ahead by so much. What it dates later would stay the last failover for good.
_AHEAD_SECONDS = 24 * 3600


class NewerVersionError(ValueError):
    """A later release of cmha has written the line."""


@dataclass(frozen=True)
class Alert:
    """What Pacemaker said on the node ``teller``. ``of_service``: ``resource`` is the pair's own."""

    teller: str
    peer: str
    time: float
    kind: str
    node: str
    resource: str
    of_service: bool
    task: str
    rc: int
    target_rc: int
    text: str
    since: float | None = None  # of kind ``back``: when the host first missed the service
    # Of the last of a series: for how many equal alerts it stands, and the time of the first of these
    count: int | None = None
    first: float | None = None
    # Of the kinds ``node`` and ``fencing``: the pair's, when the master first got the alert
    protection: str | None = None

    def is_of_operation(self, *tasks: str) -> bool:
        return self.kind == "resource" and self.of_service and self.task in tasks

    @property
    def is_found_running(self) -> bool:
        """A journal has only the monitors that find what wasn't expected."""
        return self.is_of_operation("monitor") and self.rc == 0 and self.text != "Cancelled"

    @property
    def told(self) -> Told:
        what = self.kind, self.node, self.resource, self.task, self.rc, self.text
        first = self.time if self.first is None else self.first
        return Told(*what, self.time, first, self.count or 1)

    @property
    def key(self) -> tuple[object, ...]:
        return self.teller, self.time, self.kind, self.node, self.resource, self.task


@dataclass(frozen=True)
class Action:
    """
    What somebody had cmha do. It is stored when it begins, without ``ended`` and ``ok``, and again later.

    node, fences
        The node that it is about, and whether it has that one fenced.
    source, target, away_seconds
        Of a service that it has moved. A drill also moves it back. A pause that has stopped the service has
        only ``source``; a fencing and a restart have only ``away_seconds``, as clients saw them.
    codes
        Of its error's findings, with blanks between them.
    """

    id: str
    kind: str
    by: str
    time: float
    cause: str
    ended: float | None = None
    ok: bool | None = None
    node: str | None = None
    fences: bool = False
    source: str | None = None
    target: str | None = None
    away_seconds: float | None = None
    codes: str | None = None

    @property
    def key(self) -> tuple[object, ...]:
        return (self.id,)

    @property
    def latest_end(self) -> float:
        longest = _LONGEST_PATCH_SECONDS if self.kind == "patch" else _LONGEST_ACTION_SECONDS
        return self.ended or self.time + longest

    def has_code(self, code: str) -> bool:
        if self.codes is None:
            return bool(_IN_OLDER_CAUSE[code].search(self.cause))
        return code in self.codes.split()


Record = Union[Alert, Action]

_CLASSES: dict[str, type[Alert] | type[Action]] = {"alert": Alert, "action": Action}
_TYPES: dict[str, list[type]] = {
    "str": [str],
    "float": [float, int],
    "int": [int],
    "bool": [bool],
    "None": [type(None)],
}
# By class and field, the types that its annotation allows
_ALLOWED = {
    kind: {
        field.name: [each for name in str(field.type).split(" | ") for each in _TYPES[name]]
        for field in fields(kind)
    }
    for kind in _CLASSES.values()
}


def to_line(record: Record) -> bytes:
    name = "alert" if isinstance(record, Alert) else "action"
    values = {key: _as_text(value) for key, value in vars(record).items()}
    # escapes would make a line longer than what is read back
    return json.dumps({"version": VERSION, "record": name, **values}, ensure_ascii=False).encode()


def from_line(line: bytes) -> Record:
    """Raises ValueError."""
    values = _decoded(line, VERSION)
    kind = _CLASSES.get(str(values.get("record")))
    if kind is None:
        raise ValueError("neither an alert nor an action")
    return kind(**_checked(kind, values))


def from_journal(line: str, site: str, pair: dict[str, Any], host: str) -> Alert | None:
    """
    A line of a host's journal, which counts only for the pair in which the master knows the host.

    Returns ``None`` for a line on another pair, or on what the host can't know. Raises ValueError.
    """
    values = _decoded(line, alert_journal.VERSION)
    (teller,) = (node["name"] for node in pair["nodes"] if node["id"] == host)
    (peer,) = (node["name"] for node in pair["nodes"] if node["id"] != host)
    known = {"teller": teller, "peer": peer, "of_service": False, "protection": None}
    alert = Alert(**_checked(Alert, {**values, **known}))
    alert = replace(alert, node=teller) if alert.node == alert_journal.THIS_NODE else alert
    if alert.time > time.time() + _AHEAD_SECONDS:
        raise ValueError("its time is in the future")
    speaks_of = {"node": [peer], **{kind: [teller, peer] for kind in ("fencing", "heal", "down")}}
    own_kinds = ("resource", "second", "back", "death", "refusal", "hold")
    speaks_of.update({kind: [teller] for kind in own_kinds})
    is_here = (values.get("site", site), values.get("pair", pair["pair"])) == (site, pair["pair"])
    if not is_here or alert.node not in speaks_of.get(alert.kind, ()):
        return None
    protection = _name_protection(pair) if alert.kind in ("node", "fencing") else None
    return replace(alert, of_service=alert.resource == pair["resource"], protection=protection)


def _name_protection(pair: dict[str, Any]) -> str | None:
    if pair.get("has_manual_fencing"):
        return MANUAL
    if pair.get("has_fence_devices") or pair.get("resets_without_quorum"):
        return FENCING
    return QUORUM if pair.get("device") or pair.get("qnetd") else None


def _decoded(line: str | bytes, version: int) -> dict[str, Any]:
    try:
        values = json.loads(line[:LONGEST_LINE])
    except (ValueError, RecursionError):
        raise ValueError("it isn't valid JSON") from None
    if not isinstance(values, dict) or not isinstance(values.get("version"), int):
        raise ValueError("it has no version")
    if values["version"] > version:
        raise NewerVersionError("it was written by a newer version of cmha")
    return values


def _checked(kind: type[Record], values: dict[str, Any]) -> dict[str, Any]:
    checked = {}
    for name, types in _ALLOWED[kind].items():
        value = values.get(name)
        is_number = int in types and value is not None
        least = 0 if float in types else -_LARGEST_NUMBER
        if type(value) not in types or (is_number and not least <= values[name] < _LARGEST_NUMBER):
            raise ValueError(f"its {name} is wrong")
        checked[name] = _as_text(value)
    if not _is_count_right(checked):
        raise ValueError("its count is wrong")
    return checked


def _is_count_right(values: dict[str, Any]) -> bool:
    count, first = values.get("count"), values.get("first")
    if count is None or first is None:
        return count is None and first is None
    return bool(count > 1 and first <= values["time"])


def _as_text(value: object) -> object:
    if not isinstance(value, str) or (len(value) <= _LONGEST_TEXT and value.isprintable()):
        return value
    return printable.line(value, _LONGEST_TEXT)
