"""What is asked of a host only when the first answers of its pair give a reason."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from _cmha.cloudera.faults_of_software import has_java
from _cmha.util import tcp
from _cmha.util.host_facts import Health, Lookups, Needs, Running

# Each pair, with its hosts' ``cmha_host.health`` by minion id. What is found is added to their ``needs``.
Answers = Iterable[tuple[Mapping[str, Any], Mapping[str, Health]]]

# Each status waits that long where the master is no client; a standby gets time for a second packet
_ACTIVE_SECONDS, _STANDBY_SECONDS = 0.08, 1.5
# Together they stay below the usual limit of open files
_MOST_PORTS, _MOST_THREADS = 24, 24


def seek_java(master: Any, answers: Answers) -> None:
    """Only a Java that the standby hasn't found by itself costs a job."""
    lacking: dict[str, dict[str, Needs]] = {}
    for _, used, standby, needs in _standbys(answers, "java"):
        if used["java"] and needs.get("javas") is not None and not has_java(needs, used["java"]):
            lacking.setdefault(used["java"], {})[standby["id"]] = needs
    for home, hosts in lacking.items():
        for host, found in master.ask(list(hosts), "cmha_needs.java", home).items():
            if isinstance(found, dict):
                hosts[host]["javas"] = {**(hosts[host]["javas"] or {}), **found}
                hosts[host]["sought_java"] = home


def try_proxy(master: Any, answers: Answers) -> None:
    """Where one host's database hangs up, the other one has to ask as deeply."""
    doubted: dict[str, Needs] = {}
    for _, facts in answers:
        needs = {host: its for host, each in facts.items() if (its := each.get("needs"))}
        faults = {host: each["reach"]["fault"] for host, each in needs.items() if each["reach"]}
        if tcp.HANGS_UP in faults.values():
            doubted.update({host: needs[host] for host, fault in faults.items() if not fault})
    for host, reach in (
        master.ask(list(doubted), "cmha_needs.database") if doubted else {}
    ).items():
        if isinstance(reach, dict) and reach["fault"] == tcp.HANGS_UP:
            doubted[host]["reach"] = {"to": reach["to"], "fault": reach["fault"]}


def await_names(
    master: Any, pair: Mapping[str, Any], facts: Mapping[str, Health], known: dict[str, Any]
) -> None:
    """
    For an action: the verdict of a name server, or of the database on a login, that was too late for status.

    ``known`` keeps the answers, so that an action waits once while that lateness lasts. A host that doesn't
    answer keeps its warning.
    """

    def ask(whom: str, kinds: set[str], *question: Any) -> list[tuple[Needs, Any]]:
        late = {
            host: needs
            for host, each in facts.items()
            if (needs := each.get("needs")) and kinds.intersection(needs.get("late") or ())
        }
        said = known[whom] = {host: it for host, it in known.get(whom, {}).items() if host in late}
        if due := [host for host in late if host not in said]:
            with master.printed(f"{pair['pair']}: wait for the {whom} of {' and '.join(due)}"):
                said.update(master.ask(due, *question))
        return [(late[host], each) for host, each in said.items() if isinstance(each, dict)]

    for needs, found in ask(
        "name servers", {"lookup", "own name"}, "cmha_needs.names", pair["role"]
    ):
        _add_lookups(needs, found)
    for needs, reach in ask("database", {"login"}, "cmha_needs.database", True):
        needs["reach"], needs["late"] = reach, {}


def _add_lookups(needs: Needs, found: Lookups) -> None:
    late = needs["late"] = dict(needs.get("late") or {})
    if found["reach"] and late.pop("lookup", None):
        needs["reach"] = found["reach"]
    if found["listening"] and late.pop("own name", None):
        needs["listening"] = found["listening"]


def try_ports(answers: Answers) -> None:
    """A refusal comes from behind the firewall, and silence doesn't."""

    def knock(active: Any, used: Running, standby: Any, needs: Needs) -> None:
        ports = sorted({each["port"] for each in used["own"]})[:_MOST_PORTS]
        passing = tcp.answering_ports(active["address"], ports, _ACTIVE_SECONDS)
        passed = tcp.answering_ports(standby["address"], passing, _STANDBY_SECONDS)
        needs["filtered"] = sorted(passing - passed)

    with ThreadPoolExecutor(_MOST_THREADS) as pool:
        list(pool.map(lambda each: knock(*each), _standbys(answers, "ports")))


def _standbys(answers: Answers, item: str) -> Iterator[tuple[Any, Running, Any, Needs]]:
    """The active node and what the service uses there; the other node and its needs."""
    for pair, facts in answers:
        needs = {host: each.get("needs") for host, each in facts.items()}
        for active, standby in zip(pair["nodes"], reversed(pair["nodes"])):
            own, other = (needs.get(each["id"]) for each in (active, standby))
            used = own and own.get("running")
            if used and other and item not in pair.get("skipped", ()):
                yield active, used, standby, other
