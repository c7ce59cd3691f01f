"""A pair's ``shared_directories``: what its service needs beside Cloudera's usual directories."""

from __future__ import annotations

from typing import Any

from _cmha.cloudera import disks
from _cmha.pillar import validators
from _cmha.pillar.forms import takes
from _cmha.util.errors import SiteError, described

# Each has a thread in every look of the healer
_MOST = 32
# The name of a mount's lock file holds the whole path
_LONGEST_BYTES = 200
_OF_THE_KERNEL = ("dev", "proc", "sys")


def _check_one(value: Any, path: str) -> str:
    if not isinstance(value, str) or not value.startswith("/"):
        raise SiteError(
            path,
            f"contains {described(value)}, but each entry must be an absolute path, such as /data/1/hmon",
        )
    validators.need_printable(value, path)
    if len(value.encode()) > _LONGEST_BYTES:
        raise SiteError(
            path, f"has a path of more than {_LONGEST_BYTES} bytes", advice="use a shorter one"
        )
    names = [name for name in value.split("/") if name not in ("", ".")]
    if ".." in names:
        raise SiteError(path, f"contains {value!r}", advice="write the path without a .. component")
    directory = "/" + "/".join(names)
    if directory in disks.OF_THE_SYSTEM or names[0] in _OF_THE_KERNEL:
        raise SiteError(
            path,
            f"contains {directory}, a system directory that hosts can't share",
            advice="use the service's own directory",
        )
    return directory


@takes(items=_check_one)
def check(value: Any, path: str) -> list[str]:
    """The rule of the key. Returns each path once, spelt as the kernel spells it."""
    if not isinstance(value, list):
        raise SiteError(path, f"is {described(value)}, but must be a list, such as [/data/1/hmon]")
    if len(value) > _MOST:
        raise SiteError(path, f"has {len(value)} directories, but at most {_MOST} are allowed")
    return list(dict.fromkeys(_check_one(each, path) for each in value))
