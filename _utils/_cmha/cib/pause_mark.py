"""
The mark of a pause: a cluster property beside ``maintenance-mode`` that says who has paused, when and why.

Its value is a URL's query, ``version=1&by=…&since=…&reason=…``. So it is one word of ASCII to crmsh, pcs and
Pacemaker's log, whatever the reason holds. ``cib.holder`` adds a field.

Two further fields tell a resume what has happened to Cloudera's packages: ``cloudera=NODE:VERSION,…`` has
each host's version at the pause, and ``changed=1`` says that the holder has had another one since. The marks
of 202701-1 and earlier have neither.

``off=NODE`` names a host that a person has declared to be off during the pause.

``stop=NUMBER`` says that nothing may start before the resume. Each ``pause stop=True`` writes another
number, so that the jobs of an earlier resume can't undo it.

``differed=WORD,…`` has a digest of each difference that a host had from the pair's record when the pause
began, and the name of a node that didn't answer then. These are no work of this pause.
"""

from __future__ import annotations

import re
import urllib.parse
from collections.abc import Collection, Mapping
from typing import TypedDict

from _cmha.cib import configuration
from _cmha.cib.objects import MAINTENANCE
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK
from _cmha.util.host_facts import Pause

# What a resume removes
PROPERTIES = (MAINTENANCE, PAUSE_MARK, MAINTENANCE_MARK)

_VERSION = "1"
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")


class Notes(TypedDict):
    """What a mark tells a resume."""

    holder: str | None
    versions: dict[str, str]  # by node
    has_changed: bool
    stop: str  # empty unless the pause has stopped the service
    differed: list[str]


def encode(
    by: str,
    since: str,
    reason: str | None,
    versions: Mapping[str, str] | None = None,
    differed: Collection[str] = (),
) -> str:
    fields = {"version": _VERSION, "by": by, "since": since, "reason": reason or ""}
    if versions:
        fields["cloudera"] = ",".join(f"{node}:{version}" for node, version in versions.items())
    if differed:
        fields["differed"] = ",".join(differed)
    return urllib.parse.urlencode(fields, safe=":", errors="replace", quote_via=urllib.parse.quote)


def decode(value: str) -> Pause:
    """A damaged mark, or one of a later version, is still a pause. What can't be read is ``None``."""
    fields = dict(urllib.parse.parse_qsl(value))
    since = fields.get("since", "")
    return {
        "by": fields.get("by"),
        "since": since if _TIME.fullmatch(since) else None,
        "reason": fields.get("reason"),
    }


def decode_notes(value: str) -> Notes:
    fields = dict(urllib.parse.parse_qsl(value))
    entries = (each.partition(":") for each in fields.get("cloudera", "").split(","))
    return {
        "holder": fields.get("holder"),
        "versions": {node: version for node, colon, version in entries if colon},
        "has_changed": "changed" in fields,
        "stop": fields.get("stop", ""),
        "differed": [each for each in fields.get("differed", "").split(",") if each],
    }


def with_change(value: str) -> str:
    return value if decode_notes(value)["has_changed"] else f"{value}&changed=1"


def decode_off(value: str) -> str | None:
    return dict(urllib.parse.parse_qsl(value)).get("off")


def with_off(value: str, node: str) -> str:
    return _with_field(value, "off", node)


def with_stop(value: str, number: str) -> str:
    return _with_field(value, "stop", number)


def _with_field(value: str, name: str, content: str) -> str:
    fields = [each for each in value.split("&") if not each.startswith(f"{name}=")]
    return "&".join([*fields, f"{name}={urllib.parse.quote(content)}"])


def read(xml: str) -> Pause | None:
    """The mark in a CIB. It stays there when somebody ends maintenance mode by hand."""
    if PAUSE_MARK not in xml:
        return None
    value = configuration.model(xml, ["properties"])["properties"].get(PAUSE_MARK)
    return None if value is None else decode(value)


def in_force(xml: str) -> Pause | None:
    """The mark, unless maintenance mode is off or the orchestration's."""
    pause = read(xml)
    if pause is None:
        return None
    mode = configuration.maintenance(xml)
    return pause if mode["on"] and not mode["ours"] else None
