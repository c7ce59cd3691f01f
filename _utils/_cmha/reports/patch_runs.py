"""How far a pair's unfinished ``cmha.patch`` has come. The file lies beside the pair's history."""

from __future__ import annotations

import uuid
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from _cmha.reports import entries, store
from _cmha.reports.records import Action
from _cmha.util import versioned_json

_VERSION = 1
# Who does one of these takes the pair over: a host that is out afterwards isn't the patch's to bring back
_BY_HAND = ("rejoin", "leave", "orchestration", "fencing", "clean")


@dataclass
class Run:
    id: str = field(default_factory=lambda: str(uuid.uuid4()))
    saved: float = 0
    origin: str | None = None  # the node that had the service
    node: str | None = None  # the one that is being patched
    boot_id: str | None = None  # of that node, while it is to reboot
    deadline: float = 0  # of the step that is under way
    by: str | None = None
    command: str | None = None  # that continues the run
    done: list[str] = field(default_factory=list)  # the hosts that this command has brought back
    replaced: dict[str, str] = field(
        default_factory=dict
    )  # by earlier command, what it left undone
    roles: dict[str, list[str]] = field(default_factory=dict)  # Hadoop's, on a host before its turn


def path_of(opts: dict[str, Any], site: str, pair: str) -> Path:
    return Path(store.path_of(opts, site, pair)).with_suffix(".patch")


def save(path: Path, run: Run) -> None:
    versioned_json.save(path, _VERSION, asdict(run))


def load(opts: dict[str, Any], site: str, pair: str) -> Run:
    """A new run, if there is none to continue."""
    try:
        run = Run(**versioned_json.load(path_of(opts, site, pair), _VERSION))
        records = store.RecordFile(store.path_of(opts, site, pair)).records if run.saved else []
    except (TypeError, OSError):
        return Run()
    later = [each for each in records if isinstance(each, Action) and each.time > run.saved]
    if any(each.ok and each.kind in _BY_HAND for each in later):
        return replace(run, id=Run().id, origin=None, node=None, boot_id=None, deadline=0)
    return run


def describe(opts: dict[str, Any], site: str, pair: str) -> list[str]:
    """A line on a run that has stopped with a host out."""
    run = load(opts, site, pair)
    stop = f"cmha.patch, run by {run.by or 'an unknown user'}, stopped at {entries.format_time(run.saved)}"
    when = f"once {run.node} is up and the service runs on the peer"
    then = f"; {when}, continue with: {run.command}" if run.command else ""
    return [f"{stop} and left {run.node} out of its cluster{then}"] if run.node else []


def for_status(opts: dict[str, Any], site: str, pair: str) -> dict[str, Any]:
    run = load(opts, site, pair)
    patching = {"node": run.node, "deadline": entries.format_time(run.deadline)}
    return {"patching": patching} if run.node and run.deadline else {}
