"""
The holder: the one node that may start a pair's service while Pacemaker keeps its hands off.

The mark of a pause and that of an orchestration name it in a last field, ``&holder=NODE``. So it comes and
goes with its mark, and each host has it in its saved CIB. The marks of 202701-1 and earlier name none.
The start guard reads the field too.
"""

from __future__ import annotations

import urllib.parse
from typing import NamedTuple

from _cmha.cib import configuration
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK

_FIELD = "holder"


class Mark(NamedTuple):
    """A cluster property."""

    name: str
    value: str

    @property
    def holder(self) -> str | None:
        return dict(urllib.parse.parse_qsl(self.value)).get(_FIELD)


def put(value: str, node: str | None) -> str:
    """The value of a mark, with that holder or with none."""
    fields = [each for each in value.split("&") if not each.startswith(f"{_FIELD}=")]
    if node:
        fields.append(f"{_FIELD}={urllib.parse.quote(node)}")
    return "&".join(fields)


def find_mark(xml: str) -> Mark | None:
    """The one in force. Beside an orchestration's mark, that of a pause is a leftover."""
    if not configuration.maintenance(xml)["on"]:
        return None
    properties = configuration.model(xml, ["properties"])["properties"]
    for name in (MAINTENANCE_MARK, PAUSE_MARK):
        if name in properties:
            return Mark(name, properties[name])
    return None
