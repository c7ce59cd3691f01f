"""
What has changed on the hosts since the service stopped. Pure.

The checks of a host compare it with its peer, and with the running service. During planned work, and
after a start that has failed, no service runs, and both hosts may have the same fault. So the service's last
start stands in for the running one.
"""

from __future__ import annotations

from collections.abc import Mapping

from _cmha.util.host_facts import Health

Facts = Mapping[str, Health]  # by minion id


def add_to_needs(facts: Facts) -> Facts:
    """The facts, with ``replaced`` and ``while_stopped`` in each host's needs at such times."""
    notes = [note for each in facts.values() if (note := each.get("served")) and note["last"]]
    latest = max(notes, key=lambda each: each["last"] or 0, default=None)
    work = [each for fact in facts.values() if (each := fact.get("planned_work"))]
    # The host that has served may be dead. A file that a package has just put aside was replaced too.
    is_stopped = not any(each["service"]["running"] for each in facts.values())
    replaced = {path: False for each in work for path in each["copies"] if is_stopped}
    if latest and (work or _has_start_failed_since(facts, latest["last"] or 0)):
        replaced.update(latest.get("replaced_since_stop") or {})
    if not replaced:
        return facts
    return {host: _add_to_host(each, replaced) for host, each in facts.items()}


def _has_start_failed_since(facts: Facts, moment: float) -> bool:
    failures = filter(None, (each.get("failed_start") for each in facts.values()))
    return any(each["last"] > moment and not each["served_again"] for each in failures)


def _add_to_host(fact: Health, replaced: dict[str, bool]) -> Health:
    needs, work = fact.get("needs"), fact.get("planned_work")
    if not needs:
        return fact
    needs, fact = needs.copy(), fact.copy()
    needs["replaced"] = replaced
    needs["while_stopped"] = {"copies": work["copies"] if work else {}}
    fact["needs"] = needs
    return fact
