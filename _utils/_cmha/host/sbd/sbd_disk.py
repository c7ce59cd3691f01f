"""
The small disks by which hosts that SBD runs on fence each other: what is on them, and their preparation.
"""

import os
import re
import stat

from salt.exceptions import CommandExecutionError

from _cmha.fencing import sbd
from _cmha.host.system import cmha_bounded
from _cmha.util.findings import Finding

# All that SBD writes lies in this, and so does what tells that a disk holds something: a table of
# partitions, a file system, a volume of LVM
_BEGINNING = 1024 * 1024

# The head of a prepared disk: its first bytes, as od says them; where two numbers of four bytes are; and at
# its end what tells the disk from others, where SBD is new enough
_MAGIC = "53 42 44 5f 53 42 44 5f"
_WATCHDOG, _MSGWAIT, _ID = 16, 28, 33
_LONG = 49


def head(disk):
    """
    What SBD has written on a disk for all hosts that share it.

    disk
        Its file, as ``/dev/disk/by-id/scsi-3600a0b80``.

    Returns a mapping: ``watchdog``, the seconds after which a host ends itself; ``msgwait``, those after
    which the others take it for ended; and ``id``, which tells the disk from others. ``None`` where SBD's
    ``create`` hasn't prepared the disk. Raises ``CommandExecutionError`` when it can't be read.

    Source: ``sbd(8)``, "create"; the header in SBD's sbd.h.
    """
    said = _dump(disk, _LONG)
    if not said.startswith(_MAGIC):
        return None
    content = bytes.fromhex(said)
    return {
        "watchdog": int.from_bytes(content[_WATCHDOG:][:4], "big"),
        "msgwait": int.from_bytes(content[_MSGWAIT:][:4], "big"),
        "id": content[_ID:].hex(),
    }


def is_empty(disk):
    """
    Whether nothing is on a disk, as on a new one: its first MiB is all zeros.

    disk
        See ``head``.
    """
    return set(_dump(disk, _BEGINNING).split()) <= {"00", "*"}


def unfit(disk, wanted):
    """
    Why SBD couldn't use a disk on this host; ``None`` where it can, or could when that is prepared.

    disk
        See ``head``.
    wanted
        See ``cmha_sbd.set_up``.
    """
    watchdog, sync_timeout = wanted["timeout"], wanted["sync_timeout"]
    try:
        there = head(disk)
        if there is None and not is_empty(disk):
            return sbd.unfit(
                f"{disk} has data on it, and isn't prepared for SBD",
                f"if the data is no longer needed, run {' '.join(_create(disk, watchdog, sync_timeout))}",
            )
    except CommandExecutionError as error:
        return sbd.unfit(str(error))
    if there and watchdog not in (None, there["watchdog"]):
        return sbd.unfit(
            f"SBD uses the watchdog timeout that is stored on {disk}, {there['watchdog']} s, but pillar's "
            f"SBD_WATCHDOG_TIMEOUT is {watchdog}",
            "remove that key, or stop the cluster on both hosts and "
            f"run {' '.join(_create(disk, watchdog, sync_timeout))}",
        )
    return too_quick(disk, there, sync_timeout, watchdog) if sync_timeout else None


def too_quick(
    disk: str, there: "dict | None", sync_timeout: int, watchdog=None
) -> "Finding | None":
    """Why the times in a disk's ``head`` don't suit a quorum device. ``watchdog`` is pillar's."""
    if not there:
        return None
    if there["watchdog"] * 1000 <= sync_timeout:
        fault = (
            f"the watchdog timeout on {disk} is {there['watchdog']} s, but Corosync waits up to "
            f"{sync_timeout / 1000:g} s for the quorum device, so SBD would reset both hosts if the disk "
            "is away for that long"
        )
    elif there["msgwait"] < sbd.least_wait(there["watchdog"], sync_timeout):
        fault = (
            f"msgwait on {disk} is {there['msgwait']} s, so the standby may start the service before a "
            "host without quorum is reset"
        )
    else:
        return None
    command = " ".join(_create(disk, watchdog, sync_timeout))
    return sbd.unfit(
        fault, f"run {command} while SBD is stopped; see docs/fencing.md, Change a disk's times"
    )


def create(disk, wanted):
    """
    Prepare an empty disk for SBD.

    disk
        See ``head``.
    wanted
        See ``cmha_sbd.set_up``.

    Raises ``CommandExecutionError`` when the disk holds anything, or can't be prepared.

    Source: ``sbd(8)``, "create".
    """
    if not is_empty(disk):
        raise CommandExecutionError(
            f"{disk} has data on it, so cmha didn't prepare the disk for SBD"
        )
    answer = cmha_bounded.run(_create(disk, wanted["timeout"], wanted["sync_timeout"]))
    if head(disk) is None:
        said = (answer["stderr"] or answer["stdout"]).strip().splitlines() or [
            "sbd printed no error"
        ]
        raise CommandExecutionError(f"{disk} can't be prepared for SBD: {said[-1]}")


def _create(disk, watchdog, sync_timeout):
    watchdog = watchdog or (sync_timeout and sbd.least_timeout(sync_timeout))
    wait = (
        ["-1", str(watchdog), "-4", str(sbd.usual_wait(watchdog, sync_timeout))] if watchdog else []
    )
    return ["sbd", "-d", disk, *wait, "create"]


def _dump(disk, number):
    """The first bytes in hexadecimal. A disk that is lost may never answer: a process of its own reads it."""
    try:
        if not stat.S_ISBLK(os.stat(disk).st_mode):
            raise CommandExecutionError(f"{disk} isn't a block device")
    except OSError as error:
        raise CommandExecutionError(f"{disk}: {error.strerror}") from None
    # without -v it says once what repeats itself
    whole = ["-v"] if number == _LONG else []
    answer = cmha_bounded.run(["od", "-An", "-tx1", *whole, f"-N{number}", disk])
    if answer["retcode"] != 0:
        said = answer["stderr"].strip().splitlines() or ["it doesn't answer"]
        raise CommandExecutionError(f"{disk} can't be read: {said[-1]}")
    return re.sub(r"\s+", " ", answer["stdout"]).strip()
