"""A host's ``needs``, without the facts that say nothing of how the service would find them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, NamedTuple

from _cmha.cloudera import needs_agent
from _cmha.util.host_facts import Directory, File, Layout, Needs
from _cmha.util.mounts import is_within

# The subject of a fault in the connection that the service makes: to its database, or to its server
REACH = "connection"
_NO_LAYOUT: Layout = {"roles": {}, "local_data": {}, "agent_tie": None, "parcels": None}


class Fault(NamedTuple):
    """
    is_guess
        In this case nothing has refused anything, whatever the row of the table says.
    proofs
        Names in the note of the service's start. If one has been replaced, the service started without this
        fault.
    """

    subject: str
    text: str
    advice: str
    is_guess: bool = False
    proofs: tuple[str, ...] = ()


class Host:
    """
    A directory that the cluster mounts is left out where it isn't mounted now. So is each file in such a
    directory, or in one whose mount hangs or is missing: the file that counts is on the mount.
    """

    def __init__(
        self,
        name: str,
        needs: Needs,
        peer_needs: Needs | None,
        now: float,
        client_name: str | None = None,
        *,
        server_pair: str | None = None,
        peer_names: Collection[str] = (),
        would_take_over: bool = False,
    ) -> None:
        self.name, self.needs, self.now, self.client_name = name, needs, now, client_name
        self.server_pair = server_pair
        self.would_take_over = would_take_over  # the peer has the service, or may get it first
        self.peer_names = peer_names  # the other node's minion id, name and addresses, by pillar
        both = (needs, peer_needs or needs)
        managed = {path for each in both for path in each["cluster_mounts"]}
        self.floating = {address for each in both for address in each["cluster_addresses"]}
        self._managed = managed
        self.directories = {
            path: each
            for path, each in needs["directories"].items()
            if each["source"] or each["error"] or not _is_below({path, each["real"]}, managed)
        }
        self._blind = {
            path
            for path, each in needs["directories"].items()
            if path not in self.directories or each["error"] or each["unmounted"]
        }
        self.files: dict[str, File] = self._visible(needs["files"])
        self.identity: dict[str, str | None] = self._visible(needs["identity"] or {})
        self.unit: dict[str, str] = self._visible(needs.get("unit") or {})
        self.likely: dict[str, str | None] = self._visible(needs.get("likely") or {})
        self.descriptors: dict[str, int] = self._visible(needs.get("descriptors") or {})
        self.layout = needs.get("layout", _NO_LAYOUT)
        self.running = needs.get("running") or {"java": None, "own": [], "others": []}
        # Of the host that runs the service, whichever that is
        self.running_java = next(filter(None, map(_running_java, both)), None)
        self.has_runner_its_java = any(
            _running_java(each) in (each.get("javas") or ()) for each in both
        )
        self.runner = next(filter(_running_java, both), None)
        self.replaced = {name: it for each in both for name, it in each.get("replaced", {}).items()}
        self.while_stopped = needs.get("while_stopped")
        self.reads_more = _reads_more(needs)
        self.runner_reads_more = any(_reads_more(each) for each in both if _running_java(each))
        sees_config = self.sees(needs_agent.CONFIG)
        self.late: dict[str, str] = (needs.get("late") or {}) if sees_config else {}
        self.agent = needs["agent"] if sees_config else None
        self.listening = needs["listening"] if sees_config else None
        self.reach = needs["reach"] if sees_config else None
        sees_all = sees_config and len(self.files) == len(needs["files"])
        is_of_database = needs["server"] is not None
        self.admission = needs.get("admission") if sees_all or is_of_database else None
        self.instance: str | None = self.admission["instance"] if self.admission else None

    @property
    def where_server_is_told(self) -> str:
        """An advice for an agent's host."""
        pair = f"the pair {self.server_pair}" if self.server_pair else "the server's pair"
        return f"check {pair} with salt-run cmha.status"

    def usable_directories(self) -> dict[str, Directory]:
        """Those that the service would get as they are now."""
        return {path: each for path, each in self.directories.items() if path not in self._blind}

    def is_mounted_by_cluster(self, *paths: str) -> bool:
        return _is_below(paths, self._managed)

    def _visible(self, by_path: Mapping[str, Any]) -> dict[str, Any]:
        return {path: each for path, each in by_path.items() if self.sees(path)}

    def sees(self, path: str) -> bool:
        """Whether the host shows now what the service would find at a path."""
        if _is_below({path}, self._blind):
            return False
        return _is_below({path}, self.directories) or not _is_below({path}, self._managed)


def _reads_more(needs: Needs) -> bool:
    return bool(needs["server"] and needs["server"]["reads_more"])


def _running_java(needs: Needs) -> str | None:
    running = needs.get("running")
    return running["java"] if running else None


def _is_below(paths: Collection[str], directories: Collection[str]) -> bool:
    return any(is_within(path, directory) for path in paths for directory in directories)
