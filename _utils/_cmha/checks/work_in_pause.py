"""Whether what a host has in place of the pair's record is the work of this pause. Pure.

A resume renews the record. But a difference that is older than the pause is no sign that anybody wants it.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping
from typing import Any

from _cmha.cloudera import fitness
from _cmha.util.findings import ERROR, Finding

Report = Mapping[str, Any]

# As is_mount_lost of the start guard
_LOST_MOUNT = " isn't mounted on "


def list_earlier(report: Report) -> list[str]:
    """The field ``differed`` of a pause that begins now."""
    texts = (it for each in report["hosts"].values() for it in each.get("differences", {}).values())
    # a host outside its cluster can't read the record
    untold = (node for node, state in report["nodes"].items() if state in ("silent", "stopped"))
    return [*map(_digest, texts), *untold]


def find_unmeant(report: Report, host: str, differed: Collection[str]) -> list[Finding]:
    """Against a first start on that host. What both hosts have is the site's own choice, but a missing
    mount is nobody's."""
    seen = report["hosts"].get(host, {})
    of_peer: Report = next((it for other, it in report["hosts"].items() if other != host), {})
    advice = f"if that is a mistake, correct it on {host}"
    return [
        Finding(
            fitness.REFUSED,
            ERROR,
            f"{text}, and nothing shows that this is intended",
            advice,
            host,
            subject=subject,
        )
        for subject, text in seen.get("differences", {}).items()
        if _LOST_MOUNT in text
        or (
            (_digest(text) in differed or seen["node"] in differed)
            and subject not in of_peer.get("differences", {})
        )
    ]


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:8]
