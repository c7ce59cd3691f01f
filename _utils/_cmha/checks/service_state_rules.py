"""
From what the hosts and Pacemaker say to the state of the service. Pure.

A host's own word counts before Pacemaker's, which asks nobody during a pause.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from _cmha.checks import last_served, package_change, roles, status_fencing, status_service
from _cmha.checks.service_state import Phase, ServiceState
from _cmha.cib import pause_mark
from _cmha.cib.pause_mark import Notes
from _cmha.util.host_facts import Health, UnitRun

Pair = Mapping[str, Any]
Report = Mapping[str, Any]

# A claim on the database may end one process, and a package's restart another
MOST_ENDS = 3


def find(
    pair: Pair, report: Report, facts: Mapping[str, Health], moving: Mapping[str, str]
) -> ServiceState:
    """``report`` has all but its findings. ``facts`` are by node; ``moving``: see ``on_its_way``."""
    look = _Look(pair, report, facts, moving)
    state = look.find_phase()
    return replace(state, running=look.running, unchecked=look.unchecked)


class _Look:
    def __init__(
        self, pair: Pair, report: Report, facts: Mapping[str, Health], moving: Mapping[str, str]
    ) -> None:
        self._pair, self._report, self._facts, self._moving = pair, report, facts, moving
        self._service = report["service"]
        self._silence = {
            node["name"]: report["silent"][node["id"]].code
            for node in pair["nodes"]
            if node["id"] in report["silent"]
        }
        self._has_cluster = report["quorum"] is not None
        self._is_paused = report["maintenance"] == "somebody" or self._was_paused()
        marks = (work["mark"] for each in facts.values() if (work := each.get("planned_work")))
        self._mark = next(filter(None, marks), None)
        self.running = tuple(
            node["name"]
            for node in pair["nodes"]
            if node["name"] in self._service["seen"] or self._runs_by_pacemakers_word(node["name"])
        )
        self.unchecked = tuple(
            node["name"]
            for node in pair["nodes"]
            if self._is_paused and self._is_unchecked(node["name"])
        )

    def find_phase(self) -> ServiceState:
        """The first rule that applies counts."""
        rules = (
            self._find_two,
            self._find_stop_by_hand,
            self._find_failed_start,
            self._find_process,
            self._find_start_without_process,
            self._find_roles_without_agent,
            self._find_doubt,
            self._find_stop_in_pause,
        )
        found = (rule() for rule in rules)
        return next(filter(None, found), ServiceState(Phase.DOWN, tuple(self._service["nodes"])))

    def _find_two(self) -> ServiceState | None:
        nodes = sorted({*self.running, *self._service.get("left", ())})
        return ServiceState(Phase.ON_BOTH_HOSTS, tuple(nodes)) if len(nodes) > 1 else None

    def _find_stop_by_hand(self) -> ServiceState | None:
        if stop := self._service.get("stopped_by_hand"):
            return ServiceState(Phase.STOPPED_BY_HAND, (stop["node"],), since=stop["since"])
        return None

    def _find_process(self) -> ServiceState | None:
        if not self.running:
            return None
        (node,) = self.running
        since = self._service["since"] if self._service["nodes"] == [node] else None
        since = self._find_beginning(node) or since
        if self._serves(node):
            return ServiceState(Phase.SERVES, (node,), since=since)
        if self._moving.get(node) == "Starting":
            return ServiceState(Phase.STARTING, (node,), since=since)
        is_upgrading = self._is_upgrading(node)
        if self._may_be_starting(node) and (is_upgrading or self._is_young(since)):
            return ServiceState(Phase.STARTING, (node,), since=since, is_upgrading=is_upgrading)
        return ServiceState(Phase.DOWN, (node,))

    def _find_start_without_process(self) -> ServiceState | None:
        nodes = [node for node, role in self._moving.items() if role == "Starting"]
        return ServiceState(Phase.STARTING, tuple(nodes)) if nodes else None

    def _find_roles_without_agent(self) -> ServiceState | None:
        nodes = self._service.get("left")
        return ServiceState(Phase.DOWN, tuple(nodes)) if nodes else None

    def _find_doubt(self) -> ServiceState | None:
        nodes = tuple(self._service["nodes"])
        return ServiceState(Phase.UNKNOWN, nodes) if self._is_unknown() else None

    def _find_stop_in_pause(self) -> ServiceState | None:
        if not self._is_paused:
            return None
        return ServiceState(Phase.STOPPED_IN_PAUSE, self._find_holders(), since=self._find_end())

    # --- a service that has a process ---

    def _runs_by_pacemakers_word(self, node: str) -> bool:
        """Its monitor looks where the master can't."""
        is_listed = node in self._service["nodes"] and not self._is_paused
        return is_listed and self._silence.get(node) == "minion-silent"

    def _serves(self, node: str) -> bool:
        """Where there is no HTTP check, or it couldn't be made, the process and its roles count."""
        fact = self._facts.get(node)
        if fact is None or fact["answers"]:
            return True
        is_well = not fact["frozen"] and not self._lacks_roles(node)
        return fact["answers"] is None and is_well and self._moving.get(node) != "Starting"

    def _may_be_starting(self, node: str) -> bool:
        fact = self._facts[node]
        life = fact.get("life")
        has_served = fact["answers"] is False and life is not None and life["has_served"]
        return not (fact["frozen"] or fact.get("broken") or has_served)

    def _is_young(self, since: str | None) -> bool:
        service = {**self._service, "since": since}
        return "timeouts" not in self._pair or bool(status_service.is_young(self._pair, service))

    def _lacks_roles(self, node: str) -> bool:
        """A site may have no roles yet."""
        has_none = self._service.get("roles", {}).get(node) == []
        return has_none and roles.are_expected(self._pair) and bool(roles.known(self._facts))

    def _is_upgrading(self, node: str) -> bool:
        if not self._is_paused or self._pair["role"] != "server":
            return False
        notes: Notes = {**pause_mark.decode_notes(""), "holder": node}
        if self._mark:
            notes["versions"] = self._mark["versions"]
            notes["has_changed"] = self._mark["has_changed"]
        return package_change.find(self._pair, self._report, notes, node, "").is_new_version

    def _find_failed_start(self) -> ServiceState | None:
        """No resource agent counts deaths in a pause, so this goes by systemd."""
        if not self._is_paused or self._pair["role"] != "server":
            return None
        for node in self.running or self._facts:
            unit = self._find_unit(node)
            if not unit or self._facts[node]["answers"] or self._has_served_since(node, unit):
                continue
            is_retried = unit["is_restarting"] or node in self.running
            if unit["has_failed"] or (is_retried and unit["restarts"] >= MOST_ENDS):
                return ServiceState(
                    Phase.FIRST_START_FAILED,
                    (node,),
                    failures=max(unit["restarts"], 1),
                    is_retried=is_retried,
                )
            if unit["is_restarting"]:
                return ServiceState(Phase.STARTING, (node,), is_upgrading=self._is_upgrading(node))
        return None

    def _has_served_since(self, node: str, unit: UnitRun) -> bool:
        """On either host: a standby's unit may have failed long ago."""
        life = self._facts[node].get("life")
        if node in self.running and life and life["has_served"]:
            return True
        return self._find_last_service() > (unit["began"] or 0)

    # --- a service that has none ---

    def _was_paused(self) -> bool:
        """When the cluster last ran."""
        saved = (each.get("saved") or {} for each in self._report["hosts"].values())
        return not self._has_cluster and any(each.get("is_paused") for each in saved)

    def _is_untold(self, node: str) -> bool:
        """A unit that is masked or missing runs nothing."""
        if node not in self._facts:
            return True
        said = self._facts[node]["service"]
        is_explained = said["left"] or said["unfit"] or self._facts[node]["frozen"]
        return said["running"] is None and not is_explained

    def _is_unchecked(self, node: str) -> bool:
        return self._is_untold(node) and not self._is_known_to_be_off(node)

    def _is_known_to_be_off(self, node: str) -> bool:
        """By a person's word, or as Pacemaker knows it: the host was fenced in this pause, or has left in
        order. A holder that has left may still start the service."""
        if self._silence.get(node) != "host-down":
            return False
        is_holder = node in self._find_holders()
        if self._mark and self._mark["off"] == node and not is_holder:
            return True
        fencing = self._report["fencing"]
        if not fencing["on"] or node in fencing["unclean"] or not self._report["quorum"]:
            return False
        began = (self._report["paused"] or {}).get("since")
        return not is_holder or bool(
            status_fencing.has_succeeded_since(fencing["last"].get(node), began)
        )

    def _is_unknown(self) -> bool:
        if not self._has_cluster:
            return any(self._is_untold(node["name"]) for node in self._pair["nodes"])
        if self._is_paused:
            return any(node in self.unchecked for node in self._find_holders())
        listed = [node for node in self._service["nodes"] if node not in self._service["lost"]]
        return any(map(self._is_untold, listed))

    def _find_holders(self) -> tuple[str, ...]:
        if self._mark and self._mark["holder"]:
            return (self._mark["holder"],)
        return tuple(self._service["nodes"] or last_served.find_latest(self._report))

    # --- times ---

    def _find_unit(self, node: str) -> UnitRun | None:
        work = self._facts[node].get("planned_work") if node in self._facts else None
        return work["unit"] if work else None

    def _find_beginning(self, node: str) -> str | None:
        """In a pause, Pacemaker's time may be that of a process which has ended."""
        unit = self._find_unit(node) if self._is_paused else None
        return _format_time(unit["began"]) if unit else None

    def _find_last_service(self) -> float:
        notes = filter(None, (each.get("served") for each in self._facts.values()))
        return max((each["last"] or 0 for each in notes), default=0)

    def _find_end(self) -> str | None:
        """systemd forgets it at a boot."""
        units = filter(None, map(self._find_unit, self._facts))
        return _format_time(max([self._find_last_service(), *(it["ended"] or 0 for it in units)]))


def _format_time(seconds: float | None) -> str | None:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds)) if seconds else None
