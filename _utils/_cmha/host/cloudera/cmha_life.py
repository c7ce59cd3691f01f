"""The life of the service's process on this host, for status and the beacon. Times are of the epoch."""

from __future__ import annotations

import time
from collections.abc import Collection
from typing import Any

from _cmha.cib import record as pair_record
from _cmha.cloudera import life, role_deaths, running
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.cloudera import cmha_roles, cmha_served
from _cmha.host.system import start_guard
from _cmha.util.deadline import try_within
from _cmha.util.host_facts import Life

_HOST = HostFiles()
# The command line of a process whose storage hangs may hang too
_LOOK_SECONDS = 2


def seen(role: str, is_running: bool, answers: bool | None) -> Life:
    """The agent's record. Where that is behind, or no agent of cmha's keeps one, the kernel knows the
    process, and ``cmha_served`` whether it has served."""
    record = life.load(_HOST, role)
    is_current = is_running and life.is_current(_HOST, record)
    began = to_epoch(record.began) if is_current else None
    if is_running and not is_current and answers is False:
        server = try_within(_LOOK_SECONDS, "the server", lambda: running.find_server(_HOST))
        began = int(server.began) if server else None
    has_served = bool(answers) or (is_current and record.served > 0)
    if began and not has_served:
        has_served = (cmha_served.last() or 0) > began + 1
    return {
        "time": int(time.time()),
        "began": began,
        "has_served": has_served,
        "deadline": to_epoch(record.deadline) if is_current else None,
        "deaths": record.deaths,
        "died": to_epoch(record.died),
        "has_hung": life.Event(life.HANG, record.died) in record.events,
        "start_seconds": life.read_last_start(_HOST, role),
        "has_given_way": record.deaths > 0 and record.gave_way >= record.died,
        "has_any_served": record.longest > 0,
        "acquitted": to_epoch(record.acquitted),
    }


def describe_stop_by_hand(cib: str | None) -> dict[str, Any]:
    """The fields of ``host_facts.Service`` on such a stop, if the guard has one that holds."""
    stop = pair_record.read_stop(cib) if cib and start_guard.is_installed() else None
    if not stop:
        return {}
    return {"stopped_by_hand": stop.since, "stopped_on": stop.node, "stopped_by": stop.by}


def count_deaths_of_roles(since: float) -> dict[str, int]:
    return role_deaths.count(_HOST, since, time.time())


def list_events(role: str) -> tuple[life.Event, ...]:
    """With times since the boot, which stay when somebody sets the clock."""
    return life.load(_HOST, role).events


def note_start_of_roles(expected: Collection[str]) -> None:
    """The Management Service has started when its last role has. Its resource agent doesn't wait for that."""
    began = to_epoch(life.load(_HOST, "agent").began)
    if not began or time.time() - began > life.STEADY_SECONDS:
        return
    path = life.path_of_last_start(_HOST, "agent")
    if path.exists() and path.stat().st_mtime >= began:
        return
    starts = cmha_roles.started()
    # roles that are older than their agent have outlived its restart
    if starts and starts.keys() >= set(expected) and min(starts.values()) >= began - 1:
        life.write_last_start(_HOST, "agent", max(round(max(starts.values()) - began), 1))


def to_epoch(since_boot: int) -> int | None:
    booted = round(time.time() - time.clock_gettime(time.CLOCK_BOOTTIME))
    return booted + since_boot if since_boot else None
