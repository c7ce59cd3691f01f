"""logrotate's rule for Corosync's logs. Two rules for one file are an error to logrotate."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path, PurePath
from typing import Any

RULE = "/etc/logrotate.d/cmha"

# Only Corosync 3 can be told to reopen its log
_OPTIONS = ("daily", "rotate 31", "compress", "copytruncate", "missingok", "notifempty")
# Files that logrotate passes over, see tabooext in logrotate(8)
_TABOO = re.compile(r"(~|,v|\.(bak|cfsaved|disabled|swp|rpm\w+|(dpkg|ucf)-\w+))$")


def list_logs(settings: dict[str, Any]) -> list[str]:
    """Of pillar's ``corosync:logging``."""
    below = (log for each in settings.values() if isinstance(each, dict) for log in list_logs(each))
    return sorted({*below, settings.get("logfile", "")} - {""})


def make_rule(own: Path, logs: list[str]) -> str | None:
    """The text of the file ``own``; ``None`` where other rules have all these logs."""
    files = [own.parent.with_suffix(".conf"), *own.parent.glob("*")]
    taken = [
        name
        for each in files
        if each != own and not _TABOO.search(each.name)
        for name in _names(each)
    ]
    left = " ".join(f'"{log}"' for log in logs if not any(map(PurePath(log).match, taken)))
    options = "".join(f"    {each}\n" for each in _OPTIONS)
    return f"# Kept by Salt, cmha\n{left} {{\n{options}}}\n" if left else None


def _names(file: Path) -> Iterator[str]:
    with contextlib.suppress(OSError):
        heads = re.sub(r"(?m)^\s*#.*|\{[^}]*\}", " ", file.read_text(errors="replace"))
        yield from re.findall(r"""/[^\s"']+""", heads)
