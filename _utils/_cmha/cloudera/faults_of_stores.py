"""The rows of ``fitness.ITEMS`` about data that a move would leave on the other host's own disk."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from _cmha.cloudera import disks, faults_of_directories, needs_agent, needs_server, stores
from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.util.host_facts import Store
from _cmha.util.mounts import is_within

_LOSSES = {
    needs_server.DIRECTORY: "the server's files, such as command results and the "
    "Auto-TLS certificate authority",
    "/var/lib/cloudera-host-monitor": "Host Monitor's history",
    "/var/lib/cloudera-service-monitor": "Service Monitor's history",
    "/var/lib/cloudera-scm-eventserver": "Event Server's events",
    "/var/lib/cloudera-scm-headlamp": "Reports Manager's index",
    "/var/lib/cloudera-scm-navigator": "Navigator's metadata",
}
_SHARE = "copy the data to shared storage while the service is stopped, and mount that storage on both hosts"


def left_behind(host: Host, peer: Host) -> Iterator[Fault]:
    if not host.would_take_over or "layout" not in host.needs:
        return
    for path in sorted(peer.layout["local_data"]):
        if _is_local_on_both(path, host, peer) and not _is_given_up(path, [host, peer]):
            text = (
                f"{path} has data on {peer.name}, and is local on both hosts, so a failover loses "
                f"{_name_loss(path, [host, peer])}"
            )
            yield Fault(path, text, _SHARE)


def unwatched_and_local(host: Host, peer: Host) -> Iterator[Fault]:
    for role, store in list_unwatched(peer) if host.would_take_over else ():
        if store.get("is_local"):
            text = (
                f"{role} keeps its data in {store['path']}, on a local disk of {peer.name}, so a failover "
                "loses that data"
            )
            yield Fault(store["path"], text, f"{_SHARE}. Then list it in shared_directories")


def list_unwatched(host: Host) -> list[tuple[str, Store]]:
    """The stores of the roles that run there, outside of the directories that cmha checks."""
    directories = host.needs["directories"]
    if any(each["error"] for each in directories.values()):
        return []  # a directory that hangs may be a link to the store
    return [
        (role, store)
        for role, its in sorted(host.layout["roles"].items())
        for store in its["stores"]
        if host.needs["server"] is None
        and not host.is_mounted_by_cluster(store["path"], store["real"])
        and not any(stores.holds(path, each["real"], store) for path, each in directories.items())
    ]


def _name_loss(path: str, hosts: Collection[Host]) -> str:
    inside = " and ".join(sorted(_find_roles_inside(path, hosts)))
    return _LOSSES.get(path, f"the data of {inside}" if inside else "that data")


def _find_roles_inside(path: str, hosts: Collection[Host]) -> set[str]:
    return {
        role
        for host in hosts
        for role, its in host.layout["roles"].items()
        if any(is_within(each["real"], host.directories[path]["real"]) for each in its["stores"])
    }


def _is_local_on_both(path: str, host: Host, peer: Host) -> bool:
    own, other = (each.usable_directories().get(path) for each in (host, peer))
    if not own or not other:
        return False
    if any(each["source"] and not each.get("disk") for each in (own, other)):
        return False
    points = [each.layout["local_data"].get(path, "/") for each in (host, peer)]
    if any(point in disks.OF_THE_SYSTEM for point in points):
        return True
    # a mount above the directory may be shared by means that cmha doesn't know
    inodes = {top["inode"] for each in (own, other) if (top := each.get("entries", {}).get("."))}
    return len(inodes) > 1 or faults_of_directories.show_the_same(own, other, host.now) is False


def _is_given_up(path: str, hosts: Collection[Host]) -> bool:
    """Whether the roles of a usual directory keep their data elsewhere now."""
    known = {role for host in hosts for role, its in host.layout["roles"].items() if its["stores"]}
    are_known = bool(known.intersection(needs_agent.ROLE_DIRECTORIES.get(path, ())))
    return are_known and not _find_roles_inside(path, hosts)
