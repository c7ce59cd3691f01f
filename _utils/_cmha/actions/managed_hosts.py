"""With ``api``: what runs in Cloudera Manager before the server stops, and which hosts report after it."""

from __future__ import annotations

import math
import time
from collections.abc import Collection
from dataclasses import replace
from typing import Any, NamedTuple

from _cmha.checks import managed_hosts as checks
from _cmha.checks import service_state
from _cmha.cloudera import api_inventory
from _cmha.cloudera.api_inventory import Inventory
from _cmha.master.client import HostError, Interrupted, Master
from _cmha.util import polling
from _cmha.util.findings import Finding

Report = dict[str, Any]

# After so many, Cloudera Manager itself calls a host bad
_HEARTBEATS = 10
USUAL_WAIT_SECONDS = _HEARTBEATS * api_inventory.USUAL_INTERVAL
# After how many heartbeats to look. Most hosts are back after one, and the list is work for a new server.
_LOOKS = (1 / 3, 1, 4 / 3, 2, 3, 5, 7, _HEARTBEATS)
# For one look; and for one that holds up the repair of an outage
_SECONDS, _HURRIED_SECONDS = 30, 4
# A new server's API, and its balancer, may fail for so long
_PATIENCE_SECONDS = 30


class _Look(NamedTuple):
    waited: float
    missing: int
    fault: str | None


def without_api(pair: dict[str, Any]) -> dict[str, Any]:
    """The outline for the parts of a command that has one ``Watch`` for them all."""
    return {**pair, "api_hosts": []} if pair.get("api_hosts") else pair


class Watch:
    """
    Of one command on one pair. It asks nobody unless the pair has the server, and its site ``api``.

    Only the API's first fault is told. One that won't pass ends all questions: a refused login may lock the
    account.
    """

    def __init__(self, master: Master, site: str, pair: dict[str, Any]) -> None:
        self._master, self._site, self._pair = master, site, pair
        self._askers: list[str] = list(pair.get("api_hosts") or ())
        self._has_sorted_askers = False
        self._has_told_fault = False
        self._counts: list[checks.Count] = []
        # Where the server was before the stop, and the ids of the hosts that reported, if anybody saw that
        self._origin: str | None = None
        self.before: set[str] | None = None
        self.mgmt_hosts: set[str] = set()
        # When the last server was seen serving, and when the present one was started
        self._last_served: str | None = None
        self._started: str | None = None

    @property
    def is_on(self) -> bool:
        return bool(self._askers)

    @property
    def losses(self) -> list[Finding]:
        """Of hosts that reported before, and haven't come back."""
        return [each.to_finding() for each in self._counts if each.is_loss]

    def note_times(self, report: Report) -> None:
        """At each look at the pair. After a crash, they tell which hosts fell silent with it."""
        if not self.is_on:
            return
        self._started = report["service"]["since"]
        # a host that doesn't answer may be the one that served last
        if not _list_serving(report) and not report["silent"]:
            times = [each["last"] for each in report["served"].values() if each["last"]]
            self._last_served = max(times, default=None)

    def look_before_stop(self, report: Report, *, is_way_back: bool = False) -> list[Finding]:
        """Notes who reports, and returns warnings. Nobody waits for the API of a server without a page."""
        serving = _list_serving(report)
        if not self.is_on or not serving:
            return []
        with self._master.printed(self._at("ask Cloudera Manager for its hosts and commands")):
            seen = self._ask_before_stop(report)
        self._origin, self.before = serving[0], self.before if is_way_back else None
        if seen["fault"]:
            self._askers = self._askers if seen["may_pass"] else []
            was_told, self._has_told_fault = self._has_told_fault, True
            return [] if was_told else checks.warn_before_stop(seen)
        self.before = checks.list_reporting(seen).union(self.before or ())
        self.mgmt_hosts = set(seen["mgmt_hosts"])
        return checks.warn_before_stop(seen)

    def follow(self, node: str, gone: Collection[str]) -> None:
        """Waits for the hosts, once the new server runs alone. ``gone``: the pair's hosts that are down."""
        if not self.is_on:
            return
        try:
            with self._master.printed(self._at(f"wait until the hosts report to {node}")):
                self._wait(node, gone)
        except (KeyboardInterrupt, SystemExit):
            raise Interrupted(
                f"interrupted while waiting for the Hadoop hosts; {self._pair['resource']} runs on {node}"
            ) from None

    def count(self, node: str, gone: Collection[str], *, only_if_missing: bool = False) -> None:
        """As ``follow``, by one look."""
        if not self.is_on:
            return
        with self._master.printed(self._at("ask Cloudera Manager for its hosts")):
            seen = self._ask(gone)
        count = self._count(seen, seen, checks.list_reporting(seen), node, gone)
        if count.missing or count.silent or not only_if_missing:
            self._note(count, seen["fault"])

    def end_drill(self, node: str) -> list[Finding]:
        """What the drill fails for."""
        if self._pair["role"] == "server" and not self._pair.get("api_hosts"):
            self._note(checks.Count(node), "pillar has no api")
        return self.losses

    def summary(self) -> dict[str, Any]:
        """The key ``managed_hosts`` of a command's outcome."""
        return {"managed_hosts": [each.to_json() for each in self._counts]} if self._counts else {}

    def _wait(self, node: str, gone: Collection[str]) -> None:
        first = self._ask_patiently(gone)
        interval = min(max(first["interval"], 1), api_inventory.LONGEST_INTERVAL)
        began, unread = time.monotonic(), [first]
        result = checks.Count(node)

        def look() -> _Look:
            nonlocal result
            waited = time.monotonic() - began
            seen = unread.pop() if unread else self._ask_patiently(gone)
            if seen["fault"]:
                return _Look(waited, 0, seen["fault"])
            count = self._count(first, seen, checks.list_heard_since(first, seen), node, gone)
            # until each host has had its turn, it says nothing that one is missing
            if not count.missing or waited > interval:
                result = count
            return _Look(waited, len(count.missing), None)

        # the limit goes by when a list was asked for: a slow one may be older than the last heartbeat
        last = polling.until(
            look,
            math.inf,
            lambda: _until_next_look(time.monotonic() - began, interval),
            is_reached=lambda it: not it.missing and not it.fault,
            find_obstacle=lambda it: it.fault or it.waited >= _HEARTBEATS * interval,
            describe=lambda it: f"waiting for {it.missing} of them",
        ).seen
        self._note(result, last.fault)

    def _count(
        self, first: Inventory, seen: Inventory, heard: set[str], node: str, gone: Collection[str]
    ) -> checks.Count:
        down = [each for each in self._pair["nodes"] if each["id"] in gone]
        outage = checks.find_outage(self._last_served, self._started, first, heard)
        hosts = checks.select(seen, self.before, outage, down)
        is_sure = self.before is not None
        return checks.Count(
            node,
            expected=len(hosts.expected),
            missing=[host["name"] for key, host in hosts.expected.items() if key not in heard],
            origin=self._origin,
            is_sure=is_sure,
            is_own_fault=is_sure and node == self._origin,
            silent=hosts.silent,
            in_maintenance=hosts.in_maintenance,
        )

    def _note(self, count: checks.Count, fault: str | None) -> None:
        if fault:
            self._askers = []
        if not (fault and self._has_told_fault):
            self._counts = checks.with_next(self._counts, replace(count, fault=fault))

    def _ask_before_stop(self, report: Report) -> Inventory:
        """Without this answer no drill can fail, so a fault that came at once gets a second try."""
        is_hurried, end = report["health"] == "bad", time.monotonic() + _SECONDS
        seen = self._ask(report["silent"], with_commands=True, is_hurried=is_hurried)
        if seen["may_pass"] and not is_hurried and time.monotonic() < end:
            return self._ask(report["silent"], with_commands=True)
        return seen

    def _ask_patiently(self, gone: Collection[str]) -> Inventory:
        return polling.until(
            lambda: self._ask(gone),
            max(_PATIENCE_SECONDS, self._pair["timeouts"].get("clients", 0)),
            _HURRIED_SECONDS,
            is_reached=lambda seen: not seen["fault"],
            find_obstacle=lambda seen: not seen["may_pass"],
            describe=lambda _: "waiting for the API",
        ).seen

    def _ask(
        self, gone: Collection[str], *, with_commands: bool = False, is_hurried: bool = False
    ) -> Inventory:
        """By the first host that reaches the API. That host is asked first from then on."""
        seconds, failed = _HURRIED_SECONDS if is_hurried else _SECONDS, []
        for host in self._list_askers(gone)[: 1 if is_hurried else None]:
            try:
                seen: Inventory = self._master.need(
                    [host], "cmha_api.inventory", seconds, with_commands
                )[host]
            except Interrupted:
                raise
            except HostError as error:
                failed.append(api_inventory.unknown(str(error)))
                continue
            if not seen["is_unreached"]:
                self._askers = [host, *(each for each in self._askers if each != host)]
                return seen
            failed.append({**seen, "fault": f"{host}: {seen['fault']}"})
        nobody = api_inventory.unknown("no host is available to query the API")
        return max(failed, key=lambda each: each["may_pass"], default=nobody)

    def _list_askers(self, gone: Collection[str]) -> list[str]:
        """Those that answer come first: Salt waits 15 s for a host that is down."""
        if not self._has_sorted_askers:
            there = [host for host in self._askers if host not in gone]
            pings = self._master.hurried().ask(there, "test.ping")
            self._askers.sort(key=lambda host: pings.get(host) is not True)
            self._has_sorted_askers = True
        return [host for host in self._askers if host not in gone]

    def _at(self, words: str) -> str:
        return f"{self._site} {self._pair['pair']}: {words}"


def _list_serving(report: Report) -> list[str]:
    service = service_state.of_report(report)
    return [node for node in service.seen if node not in service.mute]


def _until_next_look(waited: float, interval: int) -> float:
    """A server that is slow with its list gets a pause too."""
    due = next((each * interval for each in _LOOKS if each * interval > waited), waited)
    return max(due - waited, _LOOKS[0] * interval)
