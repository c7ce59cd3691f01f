"""What the kernel denies the service here, by the probes of status, in a process that can be killed."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from _cmha.cloudera import faults_of_directories, hang_ups, lookups, needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.inspected_host import REACH
from _cmha.cloudera.needs import Looks, list_mountable
from _cmha.util import mounts, tcp
from _cmha.util.deadline import call_all_within
from _cmha.util.forked_call import ForkedCall
from _cmha.util.host_facts import Reach

# The states of a need. Healers store them, and exchange them with a peer of the last release, so none may be
# reworded. A healer takes one that it doesn't know for a lack.
THERE, UNKNOWN = "there", "unknown"
UNREACHED, HANGS = "didn't reach", "got no answer from"
HUNG_UP, UNRESOLVED = "was hung up on by", "couldn't resolve"
BROKEN, UNMOUNTED, READ_ONLY = "got errors from", "had no mount at", "couldn't write to"

# What people read, as in "cms1 … for 90 s"
_WORDS = {
    UNREACHED: "didn't reach {}",
    UNRESOLVED: "couldn't resolve the name of {}",
    HUNG_UP: "found no database behind the proxy at {}",
    HANGS: "got no answer from {}",
    BROKEN: "got errors from {}",
    UNMOUNTED: "had no mount at {}",
    READ_ONLY: "couldn't write to {}",
}
_OF_CONNECTION = {
    None: THERE,
    tcp.LATE_LOOKUP: UNKNOWN,
    tcp.UNRESOLVED: UNRESOLVED,
    tcp.HANGS_UP: HUNG_UP,
}

_LOOK_SECONDS, _CONNECTION_SECONDS = 7, 6
_SERVERS = "servers"


def is_lack(state: str) -> bool:
    return state not in (THERE, UNKNOWN)


def describe(state: str, need: str) -> str:
    """A lack, as the words after a host's name. A later release may send states of its own."""
    return _WORDS.get(state, "couldn't use {}").format(need)


def continues(state: str, before: str | None) -> bool:
    """Whether a need's time goes on from the look before. A mount that hangs and then gives errors has been
    lacking all the time, and so has a name while the resolver's verdict was awaited."""
    if before is None:
        return False
    are_lacks = is_lack(state) and is_lack(before)
    return state == before or are_lacks or (before, state) == (UNKNOWN, UNRESOLVED)


@dataclass(frozen=True)
class Hints:
    """
    What the healer knows that changes a look.

    is_started_here
        Pacemaker's start has ended well, and no stop has begun.
    is_suspected
        A proxy before the database may hang up, though the page hasn't failed here.
    peer_misses, peer_reaches
        Of a database with several servers: the peer doesn't reach one; and those that only the peer reaches.
    has_settings, peers_server
        Pacemaker mounts the agent's settings where the service is. Elsewhere, the address that the active
        host names counts.
    """

    is_started_here: bool = False
    is_suspected: bool = False
    peer_misses: bool = False
    peer_reaches: Collection[str] = ()
    has_settings: bool = True
    peers_server: str | None = None


@dataclass
class Shared:
    """The directories that have been seen on a mount: of fstab, or another one, as of a mount unit."""

    by_fstab: list[str] = field(default_factory=list)
    by_others: list[str] = field(default_factory=list)


class Prober:
    """
    ``skipped``: pillar's ``preflight:skip``; ``declared``: its ``shared_directories``.

    These are of the last look: ``agent_answers``, ``lib_dir``;
    ``unmounted``, the points that fstab names; of a database with several servers, those that this host
    ``reaches``, and those that it ``misses`` while that matters.
    """

    def __init__(
        self,
        host: HostFiles,
        role: str,
        skipped: Collection[str] = (),
        shared: Shared | None = None,
        declared: Collection[str] = (),
    ) -> None:
        self._host, self._role, self._skipped = host, role, skipped
        self._declared = declared
        # By each process that hasn't ended yet, its late probes. These get no second one.
        self._stuck: dict[int, set[str]] = {}
        # While the name server is late: the probe that waits for it, and the last result of one
        self._patient: ForkedCall | None = None
        self._awaited: Reach | None = None
        self._shared = shared or Shared()
        self.agent_answers: bool | None = None
        self.lib_dir = needs_agent.STATE_DIRECTORY
        self.unmounted: list[str] = []
        self.reaches: list[str] = []
        self.misses: list[str] = []

    def look(self, directories: Collection[str], hints: Hints | None = None) -> dict[str, str]:
        """The state of the service's connection, by its address, and of each directory that is shared."""
        hints, directories = hints or Hints(), () if "mounts" in self._skipped else directories
        has_page_failed = self._role == "server" and hang_ups.has_page_failed()
        # after a move, the lack lasts until that server is reached again
        is_still_missed = bool(set(self.misses) & set(hints.peer_reaches))
        do_misses_matter = has_page_failed if hints.is_started_here else is_still_missed
        looks: Looks = {path: partial(self._host.directory, path, True) for path in directories}
        if self._role == "server":
            looks.update(self._of_server(hints.is_suspected or has_page_failed))
        else:
            looks.update(self._of_agent(hints))
        if REACH in looks and self._role == "server" and (do_misses_matter or hints.peer_misses):
            looks[_SERVERS] = partial(needs_server.try_each_server, self._host, _CONNECTION_SECONDS)
        found = self._run_apart(looks)
        self._note(found, directories, do_misses_matter)
        states = {
            path: self._judge(path, found[path]) if path in found else HANGS for path in directories
        }
        # without that mount, the address is that of the package's own config.ini
        has_settings = not is_lack(states.get(needs_agent.SETTINGS_DIRECTORY) or THERE)
        reach = self._await_resolver(found.get(REACH), looks.get(REACH))
        if has_settings and reach:
            states[reach["to"]] = self._judge_connection(reach["fault"], hints, has_page_failed)
        return {need: state for need, state in states.items() if state}

    def _judge_connection(self, fault: str | None, hints: Hints, has_page_failed: bool) -> str:
        gives_page = self._role == "server" and hints.is_started_here and not has_page_failed
        if fault == tcp.UNRESOLVED and gives_page:
            return THERE  # its open connections need no name, and the peer may only have it cached
        if not fault and set(self.misses) & set(hints.peer_reaches):
            return UNREACHED
        return _OF_CONNECTION.get(fault, UNREACHED)

    def _await_resolver(self, reach: Reach | None, probe: Any) -> Reach | None:
        """A late lookup may yet succeed. The same probe then keeps waiting for it beside the looks."""
        is_late = reach is not None and reach["fault"] == tcp.LATE_LOOKUP
        if self._patient and (not is_late or self._patient.is_over()):
            self._stuck[self._patient.pid] = set()
            self._awaited, self._patient = self._patient.end(), None
        if not is_late:
            self._awaited = None
        elif not self._patient:
            self._patient = ForkedCall(partial(probe, lookup_seconds=lookups.SECONDS))
        return self._awaited or reach

    def _of_server(self, is_suspected: bool) -> Looks:
        database = partial(needs_server.try_database, self._host, _CONNECTION_SECONDS, is_suspected)
        return {} if "database" in self._skipped else {REACH: database}

    def _of_agent(self, hints: Hints) -> Looks:
        looks: Looks = {
            "agent": partial(self._with_settings, _ask_agent),
            "lib_dir": partial(self._with_settings, needs_agent.find_lib_dir),
        }
        if "server" in self._skipped:
            return looks
        if hints.has_settings:
            looks[REACH] = partial(self._with_settings, needs_agent.try_server, _CONNECTION_SECONDS)
        elif hints.peers_server:
            looks[REACH] = partial(_try_address, hints.peers_server)
        return looks

    def _with_settings(self, look: Callable[..., Any], *arguments: float, **options: float) -> Any:
        if needs_agent.would_mount_disk(self._host):
            return None
        return look(self._host, *arguments, **options)

    def _note(
        self, found: dict[str, Any], directories: Collection[str], do_misses_matter: bool
    ) -> None:
        self.agent_answers = found.get("agent")
        self.lib_dir = found.get("lib_dir") or self.lib_dir
        self.unmounted = list_mountable(found.get(path) for path in directories)
        servers = sorted((found.get(_SERVERS) or {}).items())
        self.reaches = [to for to, is_reached in servers if is_reached]
        self.misses = [to for to, is_reached in servers if do_misses_matter and not is_reached]

    def _judge(self, path: str, seen: dict[str, Any] | None) -> str | None:
        if seen is None:
            return UNKNOWN
        if seen["error"] or seen["unmounted"]:
            return BROKEN if seen["error"] else UNMOUNTED
        if not seen["source"]:  # one that fstab no longer names was given up
            return UNMOUNTED if path in self._shared.by_others else None
        self._remember(path, seen.get("real", path))
        is_written = path != needs_agent.SETTINGS_DIRECTORY and "directories" not in self._skipped
        is_users = faults_of_directories.is_users(path, path in self._declared)
        is_forbidden = seen["writable"] is False and not faults_of_directories.may_be_unwritable(
            path, seen.get("owner")
        )
        is_denied = seen["read_only"] or (is_users and is_forbidden)
        return READ_ONLY if is_written and is_denied else THERE

    def _remember(self, path: str, real: str) -> None:
        if path in self._shared.by_fstab:
            return
        holder = mounts.mount_of(
            real, mounts.read_mountinfo(self._host.text("/proc/self/mountinfo"))
        )
        named = mounts.read_fstab(self._host.text("/etc/fstab"))
        is_named = path in named or (holder is not None and holder.point in named)
        others = set(self._shared.by_others)
        self._shared.by_others[:] = sorted(others - {path} if is_named else others | {path})
        self._shared.by_fstab += [path] if is_named else []

    def _run_apart(self, looks: Looks) -> dict[str, Any]:
        """As ``call_all_within``. Of a process that fails or says nothing, each look is ``None``."""
        self._stuck = {
            pid: late for pid, late in self._stuck.items() if not os.waitpid(pid, os.WNOHANG)[0]
        }
        due = {name: looks[name] for name in set(looks).difference(*self._stuck.values())}
        call = ForkedCall(partial(call_all_within, _LOOK_SECONDS, due))
        found: dict[str, Any] | None = call.end(2 * _LOOK_SECONDS)
        self._stuck[call.pid] = due.keys() - (found or {}).keys()
        return dict.fromkeys(due) if found is None else found


def _ask_agent(host: HostFiles) -> bool | None:
    """``None`` where its name leads to no address here. An agent that can't be asked isn't silent."""
    address = needs_agent.find_own_address(host)
    if address is None or not tcp.resolve(address[0]):
        return None
    return needs_agent.try_agent(host, _CONNECTION_SECONDS)


def _try_address(to: str, lookup_seconds: float = 0) -> dict[str, str | None] | None:
    name, _, port = to.rpartition(":")
    if not port.isdecimal():
        return None
    fault = tcp.why_unreachable(name, int(port), _CONNECTION_SECONDS, lookup_seconds)
    return {"to": to, "fault": fault}
