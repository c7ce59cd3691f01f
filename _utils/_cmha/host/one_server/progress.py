"""
What this host has done: small text files, which the script of an earlier release may have written.

``stage`` is ``none``, ``stopped``, ``shared``, ``fetching`` or ``fetched`` on the old server, and ``none``,
``joining`` or ``joined`` on a new host.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterable
from pathlib import Path

# The number is the version of the format
DIRECTORY = Path("/var/lib/cmha-one-server-1")

STAGE = DIRECTORY / "stage"
# The end of the names of all that this migration sets aside. It also tells one migration from another.
SUFFIX = DIRECTORY / "suffix"
# On a new host, the command that has set it up
PART = DIRECTORY / "part"
# The directories that a step has mounted
MOUNTED = DIRECTORY / "mounted"
# The server's directories that the way back has found in fstab, before it takes them out
SHARED = DIRECTORY / "shared"
# Which of "running", "enabled" and "masked" the server was before step 4
FOUND = DIRECTORY / "found"
# What pillar said at the first step, for a way back without the master
SITE = DIRECTORY / "site.json"
# The type and the options of the recipe's mounts at that time, a line each
WAY_TO_MOUNT = DIRECTORY / "way-to-mount"
# Where step 5 has moved the database, and db.properties from before that
DATABASE = DIRECTORY / "database"
OLD_PROPERTIES = DIRECTORY / "db.properties"
# On the second server, what step 10 has replaced
OWN_SETTINGS = DIRECTORY / "own-settings.tar"


def read_lines(path: Path) -> list[str]:
    try:
        return [each for each in path.read_text(errors="surrogateescape").split("\n") if each]
    except FileNotFoundError:
        return []


def read(path: Path) -> str:
    return "\n".join(read_lines(path))


def write(path: Path, lines: Iterable[str]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    new = Path(f"{path}.new")
    new.write_text("".join(f"{each}\n" for each in lines), errors="surrogateescape")
    new.replace(path)


def add(path: Path, lines: Iterable[str]) -> None:
    write(path, sorted({*read_lines(path), *lines}))


def get_stage() -> str:
    return read(STAGE) or "none"


def set_stage(stage: str) -> None:
    write(STAGE, [stage])
    os.sync()


def is_new_host() -> bool:
    return PART.exists()


def record_of(action: str, directory: str) -> Path:
    """The file that says that this was done to the directory."""
    return DIRECTORY / f"{action}{directory.replace('/', '%')}"


def forget() -> None:
    STAGE.unlink(missing_ok=True)
    shutil.rmtree(DIRECTORY)
