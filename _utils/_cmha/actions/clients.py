"""Ask at a pair's ``client_address``: for status, and around each action.

The master asks first, since it is outside the pair as clients are. The hosts ask if it gets no answer.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Collection, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from _cmha.actions import agents
from _cmha.actions import pair as pairs
from _cmha.checks import clients as checks
from _cmha.checks import service_state, status_service
from _cmha.cloudera import client_check
from _cmha.cloudera.client_check import Address
from _cmha.master.client import Interrupted, Master
from _cmha.util import polling
from _cmha.util.findings import Finding

Pair = dict[str, Any]
Report = dict[str, Any]

# timeouts:clients
_LAG_SECONDS = 30
# Answers in a row that count as served; after a fault more, lest one of many tries be lucky
_AT_FIRST, _AFTER_A_FAULT = 4, 12
_RETRY_SECONDS = 0.5
# While an outage is measured: between two questions, and the least for an answer
_PAUSE_SECONDS, _LEAST_SECONDS = 0.1, 1


def seen(
    opts: dict[str, Any], asked: Sequence[tuple[str, Pair]], *, only_looks: bool = False
) -> tuple[list[Report], Any]:
    """As ``pair.seen``, with what clients meet. The master asks there while it waits for the hosts.
    If the caller ``only_looks``, Ctrl-C ends just the wait for a balancer."""
    named = {(site, pair["pair"]): pair for site, pair in asked if pair.get("clients")}
    with ThreadPoolExecutor(max_workers=len(named) or 1) as pool:
        first = {
            key: pool.submit(client_check.fault, address_of(pair), _AT_FIRST)
            for key, pair in named.items()
        }
        reports, digests = pairs.seen(opts, asked)
    by_key = {(site, pair["pair"]): report for (site, pair), report in zip(asked, reports)}
    faults: dict[tuple[str, str], checks.Faults] = {
        key: {checks.MASTER: first[key].result()}
        for key in named
        if checks.is_worth_asking(by_key[key])
    }

    blocked: dict[tuple[str, str], list[int]] = {}

    def ask_again(site: str, pair: Pair) -> checks.Faults:
        master, report = Master(opts), by_key[site, pair["pair"]]
        hosts = [node["id"] for node in pair["nodes"] if node["id"] not in report["silent"]]
        try:
            with master.printed(f"{site} {pair['pair']}: wait for {address_of(pair)}"):
                met = _wait_until_served(master, pair, hosts, _possible_lag(pair, report))
        except Interrupted:
            if not only_looks:
                raise
            return faults[site, pair["pair"]]
        if not checks.is_served(met):
            blocked[site, pair["pair"]] = _blocked(pair, service_state.of_report(report).listed[0])
        return met

    again = [key for key in faults if not checks.is_served(faults[key])]
    if again:
        doubted = [(key[0], named[key]) for key in again]
        faults.update(zip(again, pairs.side_by_side(opts, doubted, ask_again)))
    for key, pair in named.items():
        by_key[key] = checks.judge(pair, by_key[key], faults.get(key, {}), blocked.get(key, ()))
    return list(by_key.values()), digests


def _lag(pair: Pair) -> float:
    return float(pair["timeouts"].get("clients", _LAG_SECONDS))


def _possible_lag(pair: Pair, report: Report) -> float:
    """A server may first answer long after Pacemaker has started it, and the balancer follows that."""
    return _lag(pair) if status_service.is_young(pair, report["service"], _lag(pair)) else 0


def _wait_until_served(
    master: Master, pair: Pair, hosts: list[str], seconds: float
) -> checks.Faults:
    """After the master has met a fault. Everybody asks at least once."""

    def ask() -> checks.Faults:
        answers = master.ask(hosts, "cmha_clients.ask", **pair["clients"], times=_AFTER_A_FAULT)
        for answer in answers.values():
            if isinstance(answer, Interrupted):
                raise answer
        faults = {host: each["fault"] for host, each in answers.items() if isinstance(each, dict)}
        if not checks.is_served(faults):
            own = client_check.fault(address_of(pair), _AFTER_A_FAULT)
            faults = {checks.MASTER: own, **faults}
        return faults

    return polling.until(ask, seconds, _RETRY_SECONDS, is_reached=checks.is_served).seen


def address_of(pair: Pair) -> Address:
    return Address(**pair["clients"])


def _address_of(pair: Pair, node: str) -> str:
    return str(next(each["address"] for each in pair["nodes"] if each["name"] == node))


def _blocked(pair: Pair, node: str, open_before: Collection[int] = ()) -> list[int]:
    """The ports that the active node shuts, and its peer doesn't. Both may keep only the master out."""
    address = address_of(pair)
    ports = sorted(filter(None, {pair["port"] or address.port, address.agent_port}))
    shut = client_check.blocked_ports(_address_of(pair, node), ports, address.role == "server")
    peer = next(each["address"] for each in pair["nodes"] if each["name"] != node)
    on_both = client_check.blocked_ports(peer, shut, listens=False)
    return [port for port in shut if port in open_before or port not in on_both]


def shuts_clients_out(pair: Pair, node: str) -> bool:
    """Where both hosts run the service, an answer at the ``client_address`` may be either's."""
    return bool(pair.get("clients") and _blocked(pair, node))


def find_unserved(action: pairs.Pair, report: Report) -> list[Finding]:
    """Why clients don't reach the service where it runs now, as status would find."""
    if not action.pair.get("clients") or not checks.is_worth_asking(report):
        return []
    faults = _ask(action, action.pair, report["silent"], _possible_lag(action.pair, report))
    (node,) = service_state.of_report(report).listed
    if checks.is_served(faults):
        return []
    return [checks.find_unserved(action.pair, node, faults, _blocked(action.pair, node))]


def _ask(
    action: pairs.Pair, pair: Pair, silent: Collection[str], seconds: float = 0
) -> checks.Faults:
    if client_check.fault(address_of(pair), _AFTER_A_FAULT) is None:
        return {checks.MASTER: None}
    hosts = [host for host in action.hosts if host not in silent]
    return _wait_until_served(action.master, pair, hosts, seconds)


class Watch:
    """What clients meet from before an action to its end. Without a ``client_address`` it asks nobody.
    Nobody waits once more for the page of a server that ``is_mute`` on its own host."""

    def __init__(
        self, action: pairs.Pair, origin: str | None, silent: Collection[str], is_mute: bool = False
    ) -> None:
        self._action, self._origin = action, origin
        self._address = address_of(action.pair) if action.pair.get("clients") else None
        self._outage: _Outage | None = None
        self._ports: list[int] = []
        self._answers, self._waited = False, 0.0
        self.were_served = False
        # The pair, whose address has to admit clients afterwards if it did before
        self._pair = action.pair
        self._admitted_agents: list[str] = []
        if not self._address:
            return
        if origin:
            self._ports = client_check.open_ports(self._address, _address_of(action.pair, origin))
        if not is_mute:
            self._note_how_clients_fare(silent)

    def note_how_agents_fare(self) -> None:
        """Before a move. It costs a job, which other actions are spared."""
        if self.were_served:
            self._admitted_agents = agents.list_admitted(self._action)

    @contextlib.contextmanager
    def measuring(self) -> Iterator[None]:
        if not self._outage:
            yield
            return
        ended = threading.Event()
        thread = threading.Thread(target=self._outage.measure_until, args=[ended], daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def follow(self, node: str, silent: Collection[str]) -> list[Finding]:
        """Waits for the balancer. Returns why clients don't reach the service on the node, if they don't."""
        action, pair, began = self._action, self._action.pair, time.monotonic()
        if not self._address:
            return []
        line = (
            f"{action.site} {pair['pair']}: wait until the load balancer at {self._address} forwards to "
            f"{node}"
        )
        with action.master.printed(line):
            found = polling.until(
                lambda: self._look(node, silent),
                _lag(pair),
                _RETRY_SECONDS,
                is_reached=lambda faults: not faults,
            ).seen
        self._answers = not found
        self._waited += time.monotonic() - began if found and self.were_served else 0
        return found

    def summary(self) -> dict[str, Any]:
        """The key ``clients`` of a move or a fencing, by the last ``follow``."""
        if not self._address:
            return {}
        away = self._outage.seconds if self._outage and self._answers else None
        return {"clients": {"address": str(self._address), "answers": self._answers, "away": away}}

    @property
    def least_away(self) -> float:
        """Seconds for which clients weren't served, as far as anybody saw it."""
        return max(self._waited, (self._outage.seconds or 0) if self._outage else 0)

    def _note_how_clients_fare(self, silent: Collection[str]) -> None:
        """The best that holds now is what the action has to restore."""
        usual = self._action.pair
        admitting = {**usual, "clients": {**usual["clients"], "must_admit": True}}
        for pair in (admitting, usual):
            self._outage = _Outage(address_of(pair))
            if self._outage.has_baseline:
                # a page that has failed once is no refusal
                is_admitted = pair is admitting or not client_check.fault(address_of(admitting))
                self._pair, self.were_served = admitting if is_admitted else usual, True
                return
        self.were_served = checks.is_served(_ask(self._action, usual, silent))
        if self.were_served and checks.is_served(_ask(self._action, admitting, silent)):
            self._pair = admitting

    def _look(self, node: str, silent: Collection[str]) -> list[Finding]:
        """A master that was served before stands for the clients. A host's answer can't make up for it."""
        pair, address = self._pair, address_of(self._pair)
        if self._outage and self._outage.has_baseline:
            faults: checks.Faults = {checks.MASTER: client_check.fault(address, _AFTER_A_FAULT)}
        else:
            faults = _ask(self._action, pair, silent)
        if not checks.is_served(faults):
            if address.must_admit and (refusal := client_check.refusal(address)):
                return [checks.find_refused(pair, node, f"{refusal} at {address}")]
            blocked = _blocked(pair, node, self._ports)
            unserved = checks.find_unserved(pair, node, faults, blocked)
            if_slow = (
                f". If the load balancer needs more than {_lag(pair):g} s, raise timeouts:clients"
            )
            return [unserved if blocked else unserved.followed_by(if_slow)]
        if node == self._origin:
            return []
        closed = client_check.filtered_ports(address, _address_of(pair, node), self._ports)
        if closed:
            return [checks.find_filtered(pair, node, str(self._origin), closed)]
        if self._admitted_agents:
            return agents.find_shut_out(
                self._action, self._admitted_agents, str(self._origin), node
            )
        return []


class _Outage:
    """For how long the master had no answer: each time from the last one to the next.

    A request to a host that has died may never end, and would hide the other host's first page. So each
    question after the first waits only twice as long as the one before took.
    """

    def __init__(self, address: Address) -> None:
        self._address, self._away, self._took = address, 0.0, 0.0
        self.has_baseline = self._is_answering = self._answers(None)
        self._last_answer = time.monotonic()

    @property
    def seconds(self) -> float | None:
        """``None`` unless it had an answer at first, and at last."""
        return round(self._away, 1) if self.has_baseline and self._is_answering else None

    def measure_until(self, ended: threading.Event) -> None:
        while self.has_baseline:
            is_last = ended.wait(_PAUSE_SECONDS)
            seconds = max(2 * self._took, _LEAST_SECONDS)
            answers, now = self._answers(seconds), time.monotonic()
            if answers:
                self._away += 0 if self._is_answering else now - self._last_answer
                self._last_answer = now
            self._is_answering = answers
            if is_last:
                return

    def _answers(self, seconds: float | None) -> bool:
        began = time.monotonic()
        fault = client_check.fault(self._address, seconds=seconds)
        self._took = time.monotonic() - began
        return fault is None
