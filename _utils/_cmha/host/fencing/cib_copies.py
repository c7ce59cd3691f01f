"""Pacemaker's own copies of earlier CIBs, which have a fence password long after the CIB has lost it."""

from __future__ import annotations

import bz2
from pathlib import Path
from typing import Any

from _cmha.cib import configuration
from _cmha.fencing import passwords

_PACEMAKER = Path(configuration.file()).parents[1]


def find(kept: list[dict[str, Any]]) -> list[Path]:
    """Those with a password that is ``kept`` in a file: the scheduler's inputs, then the archived CIBs."""
    archived = [path for path in _PACEMAKER.glob("cib/cib-*.raw") if _file_has_password(path, kept)]
    if not archived:  # the scheduler keeps thousands, too many to read in each run
        return []
    inputs = [
        path for path in _PACEMAKER.glob("pengine/pe-*.bz2") if _file_has_password(path, kept)
    ]
    return sorted(inputs) + sorted(archived)


def remove(copies: list[Path]) -> None:
    """In the order of ``find``, so that the next run finds what this one has left."""
    for path in copies:
        Path(f"{path}.sig").unlink(missing_ok=True)
        path.unlink(missing_ok=True)


def has_password(xml: str, kept: list[dict[str, Any]]) -> bool:
    if not any(f'name="{each["param"]}"' in xml for each in kept):
        return False
    sections = configuration.model(xml, ["primitives", "templates"])
    return any(passwords.is_told(each, sections) for each in kept)


def _file_has_password(path: Path, kept: list[dict[str, Any]]) -> bool:
    try:
        content = path.read_bytes()
        xml = (bz2.decompress(content) if path.suffix == ".bz2" else content).decode()
        return has_password(xml, kept)
    except (OSError, EOFError, ValueError):  # Pacemaker is writing or replacing it
        return False
