"""
How the master gets the hosts' journals, see ``pacemaker.alert_journal``.

Each host puts its journal into the mine, where Salt keeps it under the minion's own id. Reading it there
takes no job.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Collection
from pathlib import Path
from typing import Any

from _cmha.master import client
from _cmha.pacemaker import alert_journal
from _cmha.util import salt_internals, versioned_json

Opts = dict[str, Any]

# For so long after salt-master has started, a host may still be on its way back
_RECONNECT_SECONDS = 300
# and for so long all of them
_FIRST_ANSWER_SECONDS = 60
_HEARD = "cmha-heard.json"  # in the master's cachedir: who has answered since that start


def from_mine(opts: Opts, hosts: Collection[str]) -> dict[str, str]:
    """By host, the text of the journal that it has sent last."""
    kept = salt_internals.cached_mine(opts, hosts, alert_journal.MINE_FUNCTION)
    return {host: text for host, text in kept.items() if isinstance(text, str)}


def ask_if_behind(opts: Opts, hosts: Collection[str]) -> tuple[dict[str, str], list[str]]:
    """
    Ask the hosts whose journal in the mine may be old: around a start of salt-master, or without a mine.

    Returns the journals by host, and the hosts that are silent.
    """
    has_mine = opts.get("minion_data_cache", True) or opts.get("enforce_mine_cache")
    heard: set[str] = set()
    path = Path(opts["cachedir"], _HEARD)
    if has_mine and not client.is_master_down(opts):
        if _uptime(opts) > _RECONNECT_SECONDS:
            return {}, []
        note = versioned_json.load(path, 1)
        if note.get("started") == salt_internals.master_start_time(opts):
            heard = set(note.get("hosts") or ())
    unheard = sorted(set(hosts) - heard)
    if not unheard:
        return {}, []
    while True:
        answers = client.ask(opts, unheard, "cmha_journal.read")
        silent = [host for host in unheard if client.is_silent(answers[host])]
        # a job that is published before a minion has connected again never reaches it
        if heard or silent != unheard or _uptime(opts) > _FIRST_ANSWER_SECONDS:
            break
        time.sleep(1)
    started = salt_internals.master_start_time(opts)
    note = {"started": started, "hosts": sorted({*heard, *unheard} - set(silent))}
    with contextlib.suppress(OSError):  # then they are asked again
        versioned_json.save(path, 1, note)
    lists = {host: lines for host, lines in answers.items() if isinstance(lines, list)}
    return {host: "\n".join(map(str, lines)) for host, lines in lists.items()}, silent


def _uptime(opts: Opts) -> float:
    return abs(time.time() - salt_internals.master_start_time(opts))
