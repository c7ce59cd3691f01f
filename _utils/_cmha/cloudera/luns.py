"""Which LUN a device of fstab is, whatever a host calls it. Only udev's links and sysfs are read, never the
disk. A file system's UUID is no such proof: a copy has it too."""

from __future__ import annotations

import contextlib
import os
import re
from pathlib import Path

_TAG = re.compile(r"""((?:PART)?(?:UUID|LABEL)|ID)=["']?([^"']+)["']?""")
# The kinds of SCSI identifier that are unique in the world
_WORLDWIDE = re.compile(r"(naa|eui)\.[0-9a-f]{16,}")
# A copy of a virtual disk may keep its identifier, and each tgt server (IET) hands out the same ones
_WITH_REPEATED_IDS = ("ATA", "BHYVE", "IET", "Msft", "QEMU", "VBOX", "VMware")
_PARTITION_OF_MAP = re.compile(r"part(\d+)-")


def identify(root: str, device: str) -> str | None:
    """Equal on two hosts only for one disk. ``None`` where nothing proves which disk it is. ``root`` is where
    the host's ``/`` is."""
    if tag := _TAG.fullmatch(device):
        device = f"/dev/disk/by-{tag[1].lower()}/{tag[2]}"
    if not device.startswith("/dev/"):
        return None
    name = os.path.basename(os.path.realpath(root + device))
    return _identify_block_device(Path(f"{root}/sys/class/block/{name}").resolve())


def _identify_block_device(directory: Path) -> str | None:
    if number := _read(directory / "partition"):
        return _name_part(_identify_block_device(directory.parent), number)
    if uuid := _read(directory / "dm/uuid"):
        return _identify_map(directory, uuid)
    wwid, vendor = _read(directory / "device/wwid"), _read(directory / "device/vendor")
    return wwid if _WORLDWIDE.fullmatch(wwid) and vendor not in _WITH_REPEATED_IDS else None


def _identify_map(directory: Path, uuid: str) -> str | None:
    """Of the device mapper. One host may use multipath, and the other a single path."""
    below = (_identify_block_device(each.resolve()) for each in directory.glob("slaves/*"))
    lun = min(filter(None, below), default=None)
    if uuid.startswith("mpath-"):
        return lun
    partition = _PARTITION_OF_MAP.match(uuid)
    return _name_part(lun, partition[1] if partition else uuid)


def _name_part(lun: str | None, part: str) -> str | None:
    return f"{lun}/{part}" if lun else None


def _read(path: Path) -> str:
    with contextlib.suppress(OSError):
        return path.read_text(errors="replace").strip()
    return ""
