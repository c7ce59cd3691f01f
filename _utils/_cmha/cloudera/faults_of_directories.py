"""The rows of ``fitness.ITEMS`` about the directories that both hosts share."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from _cmha.cloudera import needs_agent, needs_server
from _cmha.cloudera.host_files import USER
from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.util.host_facts import Directory, Disk, Mount
from _cmha.util.ip_addresses import is_address

_USERS = (needs_server.DIRECTORY, *needs_agent.ROLE_DIRECTORIES)
_MIB = 1024 * 1024
_FULL_BYTES, _LOW_BYTES = 64 * 1024, 100 * _MIB
# An NFS client may show an older state for a minute, and clocks differ
_SETTLED_SECONDS = 300
# Others may number their files anew on each host
_WITH_STABLE_INODES = ("nfs", "fuse.glusterfs", "ceph", "gfs2", "ocfs2", "gpfs", "ext", "xfs")
_OF_DISKS = ("ext", "xfs", "btrfs", "zfs", "jfs", "reiserfs", "f2fs", "fuseblk")
_FOR_A_DISK = (
    "never mount one disk on both hosts at the same time, because that corrupts its file system. "
    "Let a Filesystem resource of Pacemaker mount the disk, with noauto in /etc/fstab, or share the "
    "directory by NFS. Two separate disks don't share their data"
)


def disk_of_its_own(host: Host) -> Iterator[Fault]:
    """Hosts may have two names for one disk. A directory that Pacemaker mounts counts too."""
    for path, each in host.needs["directories"].items():
        if (disk := each.get("disk")) and disk["point"] in (path, each["real"]):
            yield _in_fstab(host.name, path, disk)


def same_disk(host: Host, peer: Host) -> Iterator[Fault]:
    """A disk that a link or a bind mount leads to may be a local one, unless both hosts name it alike, or
    it is one LUN."""
    others = [disk for it in peer.needs["directories"].values() if (disk := it.get("disk"))]
    for path, each in host.needs["directories"].items():
        if not (disk := each.get("disk")):
            continue
        aliases = [it["device"] for it in others if "lun" in it and it["lun"] == disk.get("lun")]
        if any(it["device"] == disk["device"] for it in others):
            yield _in_fstab(f"{host.name} and on {peer.name}", path, disk)
        elif aliases:
            fault = _in_fstab(host.name, path, disk)
            text = (
                f"{fault.text}, and /etc/fstab on {peer.name} mounts the same disk as {aliases[0]}"
            )
            yield fault._replace(text=text)


def _in_fstab(hosts: str, path: str, disk: Disk) -> Fault:
    text = f"/etc/fstab on {hosts} mounts the disk {disk['device']} ({disk['kind']}) for {path}"
    return Fault(f"disk {disk['point']}", text, _FOR_A_DISK)


def _unless_disk(advice: str, *directories: Directory) -> str:
    """An advice to mount is only for what two hosts may mount at once."""
    kinds = (each["source"]["kind"] for each in directories if each["source"])
    is_named = any(each.get("disk") for each in directories)
    return _FOR_A_DISK if is_named or any(it.startswith(_OF_DISKS) for it in kinds) else advice


def hanging(host: Host) -> Iterator[Fault]:
    for path, each in host.directories.items():
        if each["error"]:
            text = f"{path} hangs or is broken on {host.name} ({each['error']})"
            yield Fault(
                path,
                text,
                _unless_disk("check the file server, then mount the directory again", each),
            )


def unmounted(host: Host) -> Iterator[Fault]:
    for each in host.directories.values():
        if point := each["unmounted"]:
            text = f"{point} isn't mounted on {host.name}, though /etc/fstab names it"
            yield Fault(
                point, text, _unless_disk(f"on {host.name}: mount {shlex.quote(point)}", each)
            )


def not_shared(host: Host, peer: Host) -> Iterator[Fault]:
    for path, own, other in _on_both(host, peer):
        if (mount := other["source"]) and not (own["source"] or own["unmounted"] or own["error"]):
            text = (
                f"{path} is local on {host.name}, and mounted from {_source(mount)} on {peer.name}"
            )
            advice = f"add that mount to /etc/fstab on {host.name}, and mount it"
            if path in host.layout["local_data"]:
                advice += (
                    ". The mount hides the local data: to keep the data, first stop the service and copy "
                    "the data to the shared storage"
                )
            advice = _unless_disk(advice, other)
            yield Fault(path, text, advice, bool(show_the_same(own, other, host.now)))


def local_on_peer(host: Host, peer: Host) -> Iterator[Fault]:
    """The mount lacks what the peer has written."""
    return not_shared(peer, host)


def other_source(host: Host, peer: Host) -> Iterator[Fault]:
    """One file system may have two names, and two disks one."""
    for path, own, other in _on_both(host, peer):
        one, two = own["source"], other["source"]
        if not one or not two:
            continue
        has_one_name = one["path"] == two["path"] and _is_same_device(one, two)
        is_same = show_the_same(own, other, host.now)
        if is_same or (is_same is None and has_one_name):
            continue
        here, there = _source(one), _source(two)
        text = f"{path} is mounted from {here} on {host.name}, and from {there} on {peer.name}"
        text += "" if is_same is None else ", and the two mounts hold different files"
        advice = _unless_disk("mount the same source on both", own, other)
        yield Fault(path, text, advice, not _are_two(own, other))


def show_the_same(own: Directory, other: Directory, now: float) -> bool | None:
    """``None`` where all that both show has just changed."""
    one, two = own.get("entries", {}), other.get("entries", {})
    times = [(one[name]["changed"], two[name]["changed"]) for name in one.keys() & two.keys()]
    settled = [each for each in times if max(each) < now - _SETTLED_SECONDS]
    if _are_two(own, other) or any(abs(first - second) > 1 for first, second in settled):
        return False
    return any(each == two.get(name) for name, each in one.items()) or None


def _are_two(*directories: Directory) -> bool:
    mounts = (each["source"] for each in directories)
    kinds = {each["kind"].rstrip("4") if each else "" for each in mounts}
    inodes = {
        each["entries"]["."]["inode"] for each in directories if "." in each.get("entries", ())
    }
    return len(inodes) > len(kinds) and kinds.pop().startswith(_WITH_STABLE_INODES)


def missing(host: Host, peer: Host) -> Iterator[Fault]:
    for path, own, other in _on_both(host, peer):
        if own["exists"] is False and other["exists"] and path in host.usable_directories():
            text = f"{path} is missing on {host.name}, but exists on {peer.name}"
            advice = _unless_disk("create it, and mount the shared storage there", other)
            yield Fault(path, text, advice)


def missing_on_both(host: Host, peer: Host) -> Iterator[Fault]:
    """A mistyped path in pillar would else be watched in silence."""
    for path, own, other in _on_both(host, peer):
        is_nowhere = own["exists"] is False and other["exists"] is False
        if own.get("is_declared") and is_nowhere and path in host.usable_directories():
            text = f"{path}, listed in shared_directories, is missing on {host.name} and on {peer.name}"
            yield Fault(path, text, "correct pillar, or create the directory on shared storage")


def read_only(host: Host) -> Iterator[Fault]:
    for path, each in _written(host).items():
        if each["read_only"]:
            advice = (
                _FOR_A_DISK
                if each.get("disk")
                else "export and mount the directory with the rw option"
            )
            yield Fault(path, f"{path} is read-only on {host.name}", advice)


def is_users(path: str, is_declared: bool | None) -> bool:
    """Whether Cloudera Manager's user has to write there."""
    return path not in needs_agent.OWN_DIRECTORIES if is_declared else path in _USERS


def may_be_unwritable(path: str, owner: int | None) -> bool:
    """One of pillar's that belongs to root may be a mount point above a store, or only be read."""
    return owner == 0 and path not in _USERS


def forbidden(host: Host) -> Iterator[Fault]:
    """The agent is root, and sets the owner of a role's directory where that is local."""
    for path, each in _written(host).items():
        is_owner_kept = path == needs_server.DIRECTORY or each["source"]
        if each["writable"] is False and is_users(path, each.get("is_declared")) and is_owner_kept:
            text = f"{USER} can't write to {path} on {host.name}: its owner is uid {each['owner']}"
            yield Fault(path, text, f"make {USER} its owner, and give the owner write permission")


def forbidden_on_mount(host: Host) -> Iterator[Fault]:
    """A service that runs has its files open, and says nothing of the next start."""
    for fault in forbidden(host):
        each = host.directories[fault.subject]
        if each["source"] and not may_be_unwritable(fault.subject, each["owner"]):
            yield fault


def full(host: Host) -> Iterator[Fault]:
    for path, each in _written(host).items():
        if each["free"] is not None and each["free"] < _FULL_BYTES:
            yield Fault(path, f"{path} is full on {host.name}", "free up space or inodes there")


def nearly_full(host: Host) -> Iterator[Fault]:
    for path, each in _written(host).items():
        if each["free"] is not None and each["free"] < _LOW_BYTES:
            text = f"{path} has only {each['free'] // _MIB} MiB free on {host.name}"
            yield Fault(path, text, "free up space there")


def _written(host: Host) -> dict[str, Directory]:
    usable = host.usable_directories()
    return {path: each for path, each in usable.items() if path != needs_agent.SETTINGS_DIRECTORY}


def _on_both(host: Host, peer: Host) -> list[tuple[str, Directory, Directory]]:
    others = peer.directories
    return [(path, own, others[path]) for path, own in host.directories.items() if path in others]


def _is_same_device(one: Mount, other: Mount) -> bool:
    """A file server may have several names, and several addresses behind one name."""
    short, long = sorted((one["device"].lower(), other["device"].lower()), key=len)
    is_same_name = long == short or (long.startswith(f"{short}.") and not is_address(long))
    return is_same_name or (one["address"] is not None and one["address"] == other["address"])


def _source(mount: Mount) -> str:
    return f"{mount['device']}:{mount['path']}"
