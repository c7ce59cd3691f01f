"""Whether a stop by hand holds on this host. cmha/files/ocf-hold.sh keeps the notes, and has their form."""

from __future__ import annotations

import contextlib
from pathlib import Path

from _cmha.cloudera.host_files import HostFiles

NOTES = "/var/run/cmha-hold"


def find_beginning(host: HostFiles) -> int | None:
    """In seconds since the boot, or ``None`` if nothing holds."""
    times = []
    with contextlib.suppress(OSError):
        for note in list(Path(f"{host.root}{NOTES}").iterdir()):
            with contextlib.suppress(OSError, ValueError):
                version, since, *_ = note.read_text().split()
                times += [int(since)] if version == "1" else []
    return min(times, default=None)
