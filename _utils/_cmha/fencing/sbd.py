"""
SBD, which ends its host when the others take that for dead: what pillar says of it, and what that means for
the pair's fencing.

Pure functions. The names are those of SBD's own file of settings. Sources: ``sbd(8)``; ``fence_sbd(8)``.
"""

import math
import re

from _cmha.corosync import quorum_device
from _cmha.pacemaker import fence_device
from _cmha.util.errors import SiteError, matching
from _cmha.util.findings import WARNING, Finding

_DEVICE = re.compile(r"/dev/(?!.*\.\.)[\w./:@+-]*[\w:@+-]", re.ASCII)
# Names that the kernel gives disks as it finds them
_COUNTED = re.compile(r"/dev/([svh]d[a-z]+\d*|dasd[a-z]+\d*|nvme\d\w*|dm-\d+)")
_NO_DISK = re.compile(r"/dev/(null|zero|watchdog\d*)")
_MOST_DISKS = 3
_AGENT = "fence_sbd"
# By which parameter agents are told the disks
_DISKS = {"stonith:fence_sbd": "devices", "stonith:external/sbd": "sbd_device"}
# Seconds: SBD's own, for disks and watchdogs
_USUAL = 5
# Those that Pacemaker gives a fence device by itself
_USUAL_LIMIT = 60
# Seconds that a fencing by a watchdog may take beyond the watchdog's own time
MORE = 10
# Milliseconds for SBD to see that Corosync has the quorum device's vote
_MARGIN = 5000
# Seconds for a host to learn that it has no quorum, and for SBD to act on that
_TO_REACT = 10
# The link that cmha/files/sbd/softdog makes
SOFTDOG = "/run/cmha-softdog"


device = matching(_DEVICE, "a device, such as /dev/watchdog")
_a_disk = matching(_DEVICE, "a disk, such as /dev/disk/by-id/scsi-3600a0b80")


def _disk(value, path):
    if _NO_DISK.fullmatch(_a_disk(value, path)):
        raise SiteError(
            path, f"{value} isn't a disk", advice="name a shared disk in /dev/disk/by-id"
        )
    if _COUNTED.fullmatch(value):
        raise SiteError(
            path,
            f"the name {value} may refer to a different disk after a reboot or on the peer, and Corosync "
            "doesn't start without the SBD disk",
            advice="use the name of the disk in /dev/disk/by-id or /dev/disk/by-path",
        )
    return value


def disks(value, path):
    """A rule for the disks that both hosts share: one, or a list."""
    named = value if isinstance(value, list) else [value]
    if len(set(map(str, named))) < len(named) or not 1 <= len(named) <= _MOST_DISKS:
        raise SiteError(path, f"must list 1 to {_MOST_DISKS} different disks")
    return [_disk(each, path) for each in named]


def not_shared(found):
    """
    The disks that aren't one for all hosts.

    found
        By host, what ``sbd.disks_found`` says.

    Returns a list of their files.
    """
    names = dict.fromkeys(disk for each in found.values() for disk in each)
    ids = {disk: {each.get(disk) for each in found.values()} for disk in names}
    return [disk for disk, seen in ids.items() if None in seen or len(seen) > 1]


def unfit(text: str, advice: "str | None" = None) -> Finding:
    """Why SBD on a host wouldn't do what the cluster counts on."""
    return Finding("sbd-unfit", WARNING, text, advice)


def two_disks(found):
    """
    Findings of names by which each node finds a prepared disk, and not the same one. Each host by itself sees
    nothing wrong then.

    found
        By node, what ``sbd.disks_found`` says.
    """
    return [
        Finding(
            "sbd-disk-not-shared",
            WARNING,
            f"the SBD device {disk} isn't the same disk on {' and '.join(found)}, so a fenced host may miss "
            "the reset message and keep running",
            "Attach one disk to both hosts, and set fencing:sbd:SBD_DEVICE to a name that the disk has on "
            "both",
            subject=disk,
            separator=". ",
        )
        for disk in not_shared(found)
        if all(each.get(disk) for each in found.values())
    ]


def need_disks(agent, params, path):
    """
    Refuse a fence device of SBD whose disks aren't some, or may be others after the next boot.

    agent, params
        The device's.
    path
        Called with a parameter's name; where pillar says it.
    """
    for each in named_disks(agent, params):
        _disk(each, path(_DISKS[agent]))


def writes_to_disk(agent):
    """Whether a fence agent, as a primitive names it, writes to SBD's disks."""
    return agent in _DISKS


def named_disks(agent, params):
    """
    Those that a fence device names; none where it is another agent's.

    agent, params
        The device's.
    """
    return listed(params.get(_DISKS.get(agent)) or "")


def listed(said):
    """The disks in a text, as SBD and its agents read it."""
    return re.findall(r"[^\s,;]+", str(said))


def as_devices(pair, nodes):
    """
    What a pair's ``fencing`` says, with a fence device for each node by SBD's disks. Where pillar names
    another agent, that fences, and SBD is only set up.

    pair
        The settings of a pair.
    nodes
        The pair's nodes.
    """
    fencing = pair["fencing"]
    shared = fencing.get("sbd", {}).get("SBD_DEVICE")
    if not shared or fencing.get("agent", _AGENT).removeprefix("stonith:") != _AGENT:
        return fencing
    own = fencing.get("nodes", {})
    # before fence-agents 4.7, the agent gives up after power_timeout, by default 20 s, whatever msgwait is
    params = {"devices": ",".join(shared), "power_timeout": _limit(fencing["sbd"], pair)}
    return {
        **fencing,
        "agent": _AGENT,
        "params": {**params, **fencing.get("params", {})},
        # by this name a host has its place on the disk
        "nodes": {
            **own,
            **{each["id"]: {"plug": each["name"], **own.get(each["id"], {})} for each in nodes},
        },
    }


def layer(pair):
    """
    What a pair has by default since pillar sets SBD up: without a disk Pacemaker counts on its watchdogs.

    pair
        The settings of a pair.

    Returns a layer of settings.
    """
    sbd = pair["fencing"].get("sbd")
    if sbd is None:
        return {}
    by_disk, limit = "SBD_DEVICE" in sbd, _limit(sbd, pair)
    times = {"stonith-watchdog-timeout": "0" if by_disk else f"{_wait(sbd, pair)}s"}
    if not by_disk or limit > _USUAL_LIMIT:
        times["stonith-timeout"] = f"{limit}s"
    return {"pacemaker": {"properties": times}}


def set_up(pair, nodes, stays_out=False):
    """
    How SBD is set up on the hosts of a pair.

    pair
        The settings of a pair, with ``fencing`` as ``as_devices`` makes it.
    nodes
        The pair's nodes.
    stays_out
        Whether pillar itself says that no cluster starts at boot.

    Returns a mapping: ``settings``, as its file has them, ``None`` for one that must be absent; ``names``, by
    minion id the name that SBD goes by; ``disks``, a list; ``timeout``, the seconds that pillar gives the
    watchdog, or ``None``; ``sync_timeout``, the quorum device's milliseconds, or ``None``;
    ``starts_after_reset``. ``None`` where pillar leaves SBD alone.
    """
    sbd = pair["fencing"].get("sbd")
    if sbd is None:
        return None
    shared = sbd.get("SBD_DEVICE", [])
    by_disk = shared and pair["fencing"].get("agent") == _AGENT
    own = pair["fencing"]["nodes"] if by_disk else {}
    return {
        "settings": {
            # sbd up to 1.4.0 exits if this is set and empty
            "SBD_DEVICE": f'"{";".join(shared)}"' if shared else None,
            "SBD_PACEMAKER": "yes",
            "SBD_WATCHDOG_DEV": sbd.get("SBD_WATCHDOG_DEV", SOFTDOG),
            "SBD_WATCHDOG_TIMEOUT": str(_timeout(sbd, pair)),
        },
        "names": {
            each["id"]: fence_device.plug(own.get(each["id"], {})) or each["name"] for each in nodes
        },
        "disks": shared,
        "timeout": sbd.get("SBD_WATCHDOG_TIMEOUT"),
        "sync_timeout": _sync_timeout(pair),
        "starts_after_reset": not shared and not stays_out,
    }


def least_timeout(sync_timeout):
    """
    Seconds that a watchdog has to wait at least. A host may learn only after ``sync_timeout`` that it has
    lost its quorum, so with a shorter time SBD doesn't trust the quorum.

    sync_timeout
        Milliseconds, see ``quorum_device.sync_timeout``.
    """
    return math.ceil((sync_timeout + _MARGIN) / 1000)


def least_wait(watchdog: int, sync_timeout: int) -> int:
    """Seconds after which a host that has lost its quorum is certain to be reset."""
    return math.ceil(sync_timeout / 1000) + watchdog + _TO_REACT


def usual_wait(watchdog: int, sync_timeout: "int | None") -> int:
    """Seconds that cmha gives a host to reset itself. Twice the watchdog's time is SBD's own rule."""
    return max(2 * watchdog, least_wait(watchdog, sync_timeout) if sync_timeout else 0)


def _sync_timeout(pair):
    voter = quorum_device.declared(pair)
    return quorum_device.sync_timeout(voter) if voter else None


def _timeout(sbd, pair):
    """Seconds."""
    sync_timeout = _sync_timeout(pair)
    return sbd.get("SBD_WATCHDOG_TIMEOUT", least_timeout(sync_timeout) if sync_timeout else _USUAL)


def _wait(sbd, pair):
    return usual_wait(_timeout(sbd, pair), _sync_timeout(pair))


def _limit(sbd, pair):
    """Seconds for a whole fencing."""
    return max(_wait(sbd, pair) + MORE, _USUAL_LIMIT)
