"""What status and preflight say of the start guard."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.cloudera import record_gaps
from _cmha.util import commands
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import Fitness, Health

_ITEMS = {
    record_gaps.PACKAGES: "the version of Cloudera Manager",
    record_gaps.DATABASE: "the database",
}


def warn(facts: Mapping[str, Health]) -> Iterator[Finding]:
    """A guard that is off, or that systemd doesn't ask, is no obstacle to a failover."""
    for host, each in facts.items():
        guard = each.get("start_guard")
        if guard and guard["is_off"]:
            text = (
                f"the start guard is off on {host} until the next boot, so nothing prevents a second "
                "instance of the service from starting there"
            )
            advice = f"on {host}: /usr/lib/cmha/guard on"
            yield Finding("start-guard-switched-off", WARNING, text, advice, host)
        if guard and guard["trouble"]:
            text = f"the start guard is broken on {host}: {guard['trouble']}"
            advice = f"salt {host} state.apply cmha"
            yield Finding("start-guard-broken", WARNING, text, advice, host)
        if each.get("record_gaps", {}) is None:
            text = f"cmha couldn't check on {host} whether the pair's record is complete"
            yield Finding("check-failed", WARNING, text, "see the minion's log there", host)


def find_gaps(pair: Mapping[str, Any], facts: Mapping[str, Health]) -> Iterator[Finding]:
    """A standby would start whatever it has in place of these items."""
    for host, each in facts.items():
        unprotected = [
            _ITEMS.get(subject, subject)
            for subject, item in (each.get("record_gaps") or {}).items()
            if item not in (pair.get("skipped") or ())
        ]
        if unprotected:
            text = (
                f"the pair's record lacks {', '.join(unprotected)}, so the start guard wouldn't refuse a "
                "standby that differs in that"
            )
            advice = f"salt {host} state.apply cmha completes the record"
            if _ITEMS[record_gaps.DATABASE] in unprotected:
                advice += (
                    "; if db.properties has changed since the server started, restart the server "
                    f"instead: {commands.on_pair('restart', pair)} confirm=True"
                )
            yield Finding("record-incomplete", WARNING, text, advice, host)


def advise(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    settings = {host: its for host, each in facts.items() if (its := each.get("start_guard"))}
    for host, its in settings.items():
        if its["is_on"] and not its["is_possible"]:
            text = (
                "start_guard needs systemd 219 or later, so nothing prevents a second instance of the "
                "service from starting on this host"
            )
            advice = "set start_guard: false for this pair"
            yield Finding("start-guard-impossible", WARNING, text, advice).on(host)
