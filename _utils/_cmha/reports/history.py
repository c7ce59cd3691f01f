"""
The history of pairs: the hosts' journals are merged into the master's records, which give the entries.

Beside a pair's records lies a cache of its entries, which counts until the records or a journal change.
"""

from __future__ import annotations

import contextlib
import logging
import os
import zlib
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from _cmha.checks import roles
from _cmha.master import journals, site_cache
from _cmha.pacemaker import alert_journal
from _cmha.pillar import site_list
from _cmha.reports import entries, incidents, records, store
from _cmha.reports.entries import Entry
from _cmha.reports.records import Action, Alert, Record
from _cmha.util import versioned_json
from _cmha.util.findings import WARNING, Finding

log = logging.getLogger(__name__)

Opts = dict[str, Any]
Outline = dict[str, Any]  # a pair, as cmha.sites lists it
Place = tuple[str, str]  # the names of site and pair

# Raise it when the same records give other entries
_CACHE_VERSION = 9
_NAMED_HOSTS = 10


@dataclass
class History:
    """``entries``: the oldest first. ``warnings``: why some may be missing."""

    entries: list[Entry] = field(default_factory=list)
    warnings: list[Finding] = field(default_factory=list)


def known_pairs(opts: Opts) -> dict[Place, Outline | None]:
    """The pairs that this master has seen. One of which it only has records is ``None``."""
    pairs: dict[Place, Outline | None] = dict.fromkeys(store.list_pairs(opts))
    for name, known in site_cache.recall(opts).items():
        pairs.update({(name, pair["pair"]): pair for pair in known["site"]["pairs"]})
    return pairs


def read(
    opts: Opts, only: list[str] | None = None, pair: str | None = None, since: float | None = None
) -> History:
    """The history of sites, by names or globs, from a time on. ``None`` stands for all."""
    return of_pairs(opts, select(known_pairs(opts), only, pair), since)


def select(
    pairs: dict[Place, Outline | None], only: list[str] | None, pair: str | None
) -> dict[Place, Outline | None]:
    return {
        (site, name): outline
        for (site, name), outline in pairs.items()
        if site_list.is_meant(site, only) and pair in (None, name)
    }


def of_pairs(opts: Opts, pairs: dict[Place, Outline | None], since: float | None) -> History:
    hosts = _hosts(pairs.values())
    answers, silent = journals.ask_if_behind(opts, hosts)
    # the mine afterwards: a host that has missed the job has had time to send
    texts = {**journals.from_mine(opts, hosts), **answers}
    whole = History(warnings=[_unheard(silent)] if silent else [])
    first = entries.format_time(since or 0)
    for place in sorted(pairs):
        part = _of_pair(opts, place, pairs[place], texts)
        whole.entries += [each for each in part.entries if _latest_time(each) >= first]
        whole.warnings += [each.at(*place) for each in part.warnings]
    whole.entries.sort(key=lambda each: each["time"])
    return whole


def last_times(opts: Opts, pairs: dict[Place, Outline]) -> dict[Place, dict[str, Any]]:
    """
    For status: each pair's ``last_drill`` that went well, its ``last_failover``, and by node when the service
    ``last_ran`` there. If no fault has caused that failover, also the ``last_unplanned_failover``; and by
    each node that a person has taken out, when it has ``left``. If the last drill has failed, also
    ``last_failed_drill``, and perhaps ``drill_lost_hosts``; and after faults in the last day, their entries
    as ``faults``. Asks no host.
    """
    in_mine = journals.from_mine(opts, _hosts(pairs.values()))
    times = {}
    for place, outline in pairs.items():
        found = _of_pair(opts, place, outline, in_mine).entries
        newest_first = found[::-1]
        drills = (each["time"] for each in newest_first if each["kind"] == "drill" and each["ok"])
        good = (each for each in found if each["ok"])
        ran = {each[end]: each["time"] for each in good for end in ("from", "to") if each[end]}
        times[place] = {
            "last_drill": next(drills, None),
            **_last_failovers(newest_first),
            "last_ran": ran,
        }
        ended = (
            each for each in newest_first if each["kind"] == "drill" and each["ok"] is not None
        )
        if (drill := next(ended, None)) and not drill["ok"]:
            times[place]["last_failed_drill"] = drill["time"]
            if drill.get("lost_hosts"):
                times[place]["drill_lost_hosts"] = True
        if leaves := _open_leaves(opts, place, found):
            times[place]["left"] = {node: each["time"] for node, each in leaves.items()}
        if faults := incidents.list_recent(found):
            times[place]["faults"] = faults
    return times


def list_recent_faults(opts: Opts, site: str, pair: Outline) -> list[Entry]:
    """See ``incidents.list_recent``. Asks no host."""
    texts = journals.from_mine(opts, _hosts([pair]))
    return incidents.list_recent(_of_pair(opts, (site, pair["pair"]), pair, texts).entries)


def _last_failovers(newest_first: list[Entry]) -> dict[str, str | None]:
    failovers = list(filter(_is_failover, newest_first))
    last = failovers[0]["time"] if failovers else None
    unplanned = next((each["time"] for each in failovers if each.get("is_fault")), None)
    if unplanned == last:
        return {"last_failover": last}
    return {"last_failover": last, "last_unplanned_failover": unplanned}


def find_left(opts: Opts, site: str, pair: Outline) -> dict[str, str]:
    """By each node that a person has taken out of its cluster, a line on that."""
    texts = journals.from_mine(opts, _hosts([pair]))
    place = (site, pair["pair"])
    leaves = _open_leaves(opts, place, _of_pair(opts, place, pair, texts).entries)
    return {
        node: f"{each['by']} took {node} out at {each['time']}" for node, each in leaves.items()
    }


def _open_leaves(opts: Opts, place: Place, found: list[Entry]) -> dict[str, Entry]:
    """By node, the entry of a ``leave`` after which nobody has brought the node back."""
    has_left = any(each["kind"] == "leave" for each in found)
    fencings = _fencings(store.path_of(opts, *place)) if has_left else set()
    left: dict[str, Entry] = {}
    for each in (each for each in found if each["ok"]):
        if each["kind"] == "leave":
            left[each["node"]] = each
        elif each["kind"] == "orchestration":
            left.clear()
        elif each["kind"] in ("rejoin", "recover") and (each["time"], each["node"]) not in fencings:
            left.pop(each["node"], None)
    return left


def _fencings(path: str) -> set[tuple[str, str | None]]:
    """Time and node of the actions whose entry names the node that they fenced, not one that they took in."""
    try:
        actions = [each for each in store.RecordFile(path).records if isinstance(each, Action)]
    except OSError:
        return set()
    return {(entries.format_time(each.time), each.node) for each in actions if each.fences}


def _latest_time(entry: Entry) -> str:
    return str(entry.get("until", entry["time"]))


def _is_failover(entry: Entry) -> bool:
    return entry["kind"] in ("failover", "fencing") and entry["ok"] and entry["from"] != entry["to"]


def _hosts(outlines: Iterable[Outline | None]) -> list[str]:
    return [node["id"] for outline in outlines if outline for node in outline["nodes"]]


def _of_pair(opts: Opts, place: Place, outline: Outline | None, texts: dict[str, str]) -> History:
    """Whatever one pair's journals say, the other pairs keep their history, and all their status."""
    try:
        return _merged(opts, place, outline, texts)
    except Exception as error:
        log.exception("site %s, pair %s: its history can't be made", *place)
        text = f"cmha can't build the history of this pair ({type(error).__name__})"
        return History(warnings=[Finding("internal-error", WARNING, text, "see the master's log")])


def _merged(opts: Opts, place: Place, outline: Outline | None, texts: dict[str, str]) -> History:
    path = store.path_of(opts, *place)
    own = {host: texts[host] for host in _hosts([outline]) if host in texts}
    if not own and not os.path.lexists(path):
        return History()
    cached = _cached(path, own)
    if cached is not None:
        return History(cached)
    alerts, warnings = _parse_journals(place[0], outline, own) if outline else ([], [])
    has_roles = bool(outline and outline["role"] == "agent" and roles.are_expected(outline))
    try:
        with store.locked(path):
            file = store.RecordFile(path)
            file.add(alerts)
            file.save()
            found = entries.of_pair(*place, file.records, has_roles)
            warnings += _damaged(path)
            if not warnings and not file.faults:
                _cache(path, own, found)
    except OSError as error:
        known, warning = _without_writing(path, alerts, error)
        return History(entries.of_pair(*place, known, has_roles), [warning])
    return History(found, [*warnings, *_unreadable(path, file.faults)])


def _without_writing(path: str, alerts: list[Alert], why: OSError) -> tuple[list[Record], Finding]:
    known: list[Record] = sorted(alerts, key=lambda each: each.time)
    verb = "read"
    with contextlib.suppress(OSError):
        file = store.RecordFile(path)
        file.add(alerts)
        known, verb = file.records, "written"
    text = f"{path} can't be {verb} ({why.strerror or why}), so entries may be missing"
    advice = "check the file's owner and the free disk space"
    return known, Finding("history-not-stored", WARNING, text, advice)


def _parse_journals(
    site: str, outline: Outline, texts: dict[str, str]
) -> tuple[list[Alert], list[Finding]]:
    alerts, warnings = [], []
    for host, text in texts.items():
        faults = []
        lines = text.split("\n", alert_journal.MOST_LINES)[: alert_journal.MOST_LINES]
        for number, line in enumerate(lines, 1):
            try:
                alerts.append(records.from_journal(line, site, outline, host) if line else None)
            except ValueError as error:
                faults.append((number, error))
        warnings += [each.on(host) for each in _unreadable("its journal of alerts", faults)]
    return [each for each in alerts if each], warnings


def _unreadable(where: str, faults: list[tuple[int, ValueError]]) -> list[Finding]:
    if not faults:
        return []
    number, error = faults[0]
    more = f", as are {len(faults) - 1} more" if len(faults) > 1 else ""
    is_newer = isinstance(error, records.NewerVersionError)
    advice = "upgrade cmha on this master" if is_newer else "correct or delete the line"
    text = f"line {number} of {where} is kept but not shown{more}: {error}"
    return [Finding("history-unreadable", WARNING, text, advice)]


def _damaged(path: str) -> list[Finding]:
    copy = path + store.DAMAGED
    text = f"{path} was damaged, so entries may be missing; a copy of the damaged file is in {copy}"
    finding = Finding("history-unreadable", WARNING, text, "check that copy, then delete it")
    return [finding] if os.path.lexists(copy) else []


def _unheard(hosts: list[str]) -> Finding:
    names = ", ".join([*hosts[:_NAMED_HOSTS], "…"] if len(hosts) > _NAMED_HOSTS else hosts)
    text = f"no answer from {names}, so Pacemaker's latest events there may be missing"
    return Finding(
        "history-incomplete", WARNING, text, "the events are added when the host answers again"
    )


def _stamp(path: str, texts: dict[str, str]) -> list[int]:
    about = os.stat(path)
    sums = [zlib.crc32(text.encode(errors="replace")) for text in texts.values()]
    return [about.st_ino, about.st_size, about.st_mtime_ns, *sums]


def _cached(path: str, texts: dict[str, str]) -> list[Entry] | None:
    try:
        cache = versioned_json.load(Path(f"{path}.cache"), _CACHE_VERSION)
        return list(cache["entries"]) if cache["stamp"] == _stamp(path, texts) else None
    except (OSError, KeyError, TypeError):
        return None


def _cache(path: str, texts: dict[str, str], found: list[Entry]) -> None:
    with contextlib.suppress(OSError):  # then the entries are made anew
        cache = {"stamp": _stamp(path, texts), "entries": found}
        versioned_json.save(Path(f"{path}.cache"), _CACHE_VERSION, cache)
