"""The start guard of a played host: the real cmha/files/guard/rule.sh, which asks the played world."""

from __future__ import annotations

import functools
import subprocess
import urllib.parse
from pathlib import Path
from typing import NamedTuple

ALLOW, HOLD, REFUSE, LEAVE = "allow", "hold", "refuse", "leave_to_pacemaker"
_RULE = Path(__file__).parents[3] / "cmha/files/guard/rule.sh"


class Record(NamedTuple):
    """What a service runs with. Only a server has a database."""

    version: str
    database_host: str | None


class Stop(NamedTuple):
    """By hand. These are names of nodes."""

    node: str
    since: int
    holder: str | None
    released: str | None = None


def read_mark(host):
    return dict(urllib.parse.parse_qsl(host.mark if host.maintenance else ""))


def find_holder(host):
    """The name of the node that the pause in this host's CIB names, or ``None``."""
    return read_mark(host).get("holder")


def list_differences(pair, host):
    """As the guard's ``compare``: a text by subject."""
    own, last = pair.describe(host), host.served
    if not last or own == host.meant:
        return {}
    found = {}
    if own.version != last.version:
        found["packages"] = (
            f"Cloudera Manager is {own.version} on {host.name}, but the service last ran with {last.version}"
        )
    if own.database_host and last.database_host and own.database_host != last.database_host:
        found["/etc/cloudera-scm-server/db.properties"] = (
            f"db.properties on {host.name} names {own.database_host}, but the service last ran with "
            f"{last.database_host}"
        )
    return found


def judge(pair, host, asker):
    """One of the four answers."""
    peer, stop, holder = pair.peer(host), host.stop, find_holder(host)
    is_stopping = pair.where is host and bool(pair.operation) and pair.operation[0] == "stop"
    facts = {
        "is_off": False,
        "is_guarded": True,
        "is_stopped_by_pause": "stop" in read_mark(host),
        "is_stopped_by_hand": bool(stop),
        "is_stop_of_package": False,
        "is_stop_released": bool(stop) and stop.released == host.name,
        "is_holder_of_stop": bool(stop) and stop.holder == host.name,
        "was_stopped_here": bool(stop) and stop.node == host.name,
        "find_differences": bool(list_differences(pair, host)),
        "is_mount_lost": False,
        "has_joined": host.is_member,
        "has_say": pair.has_quorum,
        "is_being_stopped": is_stopping,
        "is_in_maintenance": bool(host.maintenance),
        "do_roles_run": bool(host.roles),
    }
    nodes = {
        "is_named_holder": {host.name: "here", peer.name: "peer"}.get(holder),
        "is_placed_on": {host: "here", peer: "peer"}.get(pair.where),
    }
    return _run(asker, tuple(facts.items()), tuple(nodes.items()))


@functools.cache
def _run(asker, facts, nodes):
    lines = [f"asker={asker} NODE=here PEER=peer"]
    lines += [f"{name}() {{ {str(is_so).lower()}; }}" for name, is_so in facts]
    lines += [f'{name}() {{ [ "$1" = {node} ]; }}' for name, node in nodes]
    lines += [f"{answer}() {{ echo {answer}; exit; }}" for answer in (ALLOW, HOLD, REFUSE, LEAVE)]
    script = "\n".join([*lines, _RULE.read_text(), "judge"])
    done = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=True)
    assert not done.stderr, done.stderr
    return done.stdout.strip()
