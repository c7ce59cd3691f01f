"""From how a pair is to the shortest safe way: to a served client, then to a good pair. Pure.

``cmha.recover`` goes that way, and status advises by it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from _cmha.checks import pause, standby, status_service
from _cmha.cloudera.faults_of_software import may_follow
from _cmha.pacemaker import crm_mon, feature_sets
from _cmha.util import commands
from _cmha.util.findings import ERROR

# With one of these, nobody can be sure where the service runs
_DOUBTS = (
    "split-brain", "service-runs-twice", "stray-process", "service-state-unknown", "minion-id-shared",
    "service-on-foreign-node", "master-down",
)  # fmt: skip
# The service runs, and doesn't serve
_UNSERVED = (
    "client-address-not-served",
    "roles-missing",
    "service-not-answering",
    "service-frozen",
)
_ON_ITS_WAY = (
    "service-in-transition",
    "service-dead",
    "database-owned",
    "no-dc",
    "service-not-answering",
)
_NO_BALANCER = {
    "connection refused",
    "no connection",
    "no route to host",
    "the name doesn't resolve",
}
# Errors beside which clients may be served
_SERVED_ANYWAY = ("no-dc", "no-quorum", "cluster-stopped", "service-outside-cluster")


class Step(NamedTuple):
    kind: str
    node: str
    line: str


@dataclass(frozen=True)
class Known:
    """
    What the hosts can't tell.

    kept_out
        By node, a line on why it stays out of its cluster.
    patching
        The node that an unfinished patch has out. It serves only if no other can.
    packages
        Cloudera's, of the server that has served last.
    """

    kept_out: Mapping[str, str] = field(default_factory=dict)
    patching: str | None = None
    packages: Mapping[str, str] = field(default_factory=dict)
    off: Collection[str] = ()
    spared: Collection[str] = ()  # nodes whose failures keep the service from moving there
    is_server_new: bool = False  # the site's server has just come back, and the roles need it
    has_tried_fencing: bool = False


class Way:
    """``notes`` say what is left alone; ``needs_off`` is a host that a person has to declare off."""

    def __init__(self, pair: Mapping[str, Any], report: Mapping[str, Any], known: Known) -> None:
        self._pair, self._report, self._known = pair, report, known
        self._resource = pair["resource"]
        self._service, self._states = report["service"], report["nodes"]
        self._host = {node["name"]: node["id"] for node in pair["nodes"]}
        self._peer = dict(zip(self._host, reversed(self._host)))
        self._codes = {each.code for each in report["findings"]}
        self._errors = {each.code for each in report["findings"] if each.severity == ERROR}
        self._members = [node for node, state in self._states.items() if crm_mon.is_in(state)]
        self._runs = bool(self._service["seen"]) or (
            "minion-silent" in self._codes and not self._errors
        )
        self.is_served = self._runs and not self._errors - {*_SERVED_ANYWAY}
        self.notes: list[str] = []
        self.needs_off: str | None = None
        self._free = [node for node in self._host if self._is_free(node)]
        self.to_service: list[Step] = []
        self.to_good: list[Step] = []
        if report["maintenance"] == "somebody":
            self._name_pause()
        elif not report["hangs"] and not self._codes.intersection(_DOUBTS):
            self.to_service = list(self._restore() if self._members else self._start())
            if self.to_service or (self.is_served and self._members):
                self.to_good = [each for each in self._complete() if each not in self.to_service]

    def _name_pause(self) -> None:
        paused, resume = self._report["paused"], commands.on_pair("resume", self._pair)
        lost = [node for node in self._service["nodes"] if self._states.get(node) == "silent"]
        when = (
            f"if {lost[0]} has no power: {resume} force=True" if lost else f"to end that: {resume}"
        )
        why = pause.describe(paused) if paused else "in somebody's maintenance mode"
        self.notes.append(f"the pair is {why}; {when} confirm=True")

    def _is_free(self, node: str) -> bool:
        """Whether its cluster is stopped, and may be started."""
        state, host, why = self._states.get(node), self._host[node], None
        if state in ("standby", "in maintenance") and self._report["maintenance"] == "off":
            name = state.removeprefix("in ")
            why = (
                f"{node} is in {name}; to end that, run there: crm_attribute -N {node} -n {name} -D"
            )
        elif state in ("stopped", "online") and not self._suits_database(node):
            why = f"{host} has another Cloudera Manager than the database; install that version"
        elif state == "stopped" and node in self._known.kept_out:
            said = "".join(f" is_off={self._host[each]}" for each in self._known.off)
            use = f"{commands.recover(self._pair['site'])}{said} use={host}"
            way_in = f"salt-run cmha.rejoin node={host}" if self.is_served else use
            is_patched = node == self._known.patching
            why = self._known.kept_out[node] + f"; to take it in: {way_in} confirm=True" * (
                not is_patched
            )
        self.notes += [why] if why else []
        unable = [
            each.host
            for each in self._report["findings"]
            if each.code == "pacemaker-too-old-to-join"
        ]
        return state == "stopped" and not why and not (self._members and host in unable)

    def _suits_database(self, node: str) -> bool:
        own, other = (self._of_host(each).get("cloudera", {}) for each in (node, self._peer[node]))
        if self._pair["role"] != "server" or own == other or node in self._service["seen"]:
            return True
        if last := self._known.packages or other:
            return may_follow(own, dict(last))
        return "cloudera-manager" not in str(
            (self._report["served"][node]["changed"] or {}).get("packages")
        )

    def _of_host(self, node: str) -> Any:
        return self._report["hosts"].get(self._host[node], {})

    def _start(self) -> Iterator[Step]:
        """Where no cluster runs."""
        built = [
            node for node in self._free if self._of_host(node).get("saved", {}).get("has_service")
        ]
        busy = {self._known.patching} - set(self._service["seen"])
        nodes = [node for node in built if node not in busy] or built
        if not nodes or not set(self._service["seen"]) <= set(nodes):
            return
        if len(nodes) == 1:
            yield from self._alone(nodes[0], self._of_host(nodes[0])["saved"]["fences"])
        elif not feature_sets.apart(self._report["pacemaker"]):
            yield Step("start", nodes[0], f"start Corosync and Pacemaker on {' and '.join(nodes)}")

    def _alone(self, node: str, can_fence: bool) -> Iterator[Step]:
        """Silence isn't "off"."""
        peer = self._peer[node]
        lead = f"{'let Pacemaker go on' if self._members else 'start the cluster'} on {node} alone"
        why = self._report["silent"].get(self._host[peer])
        # Pacemaker fences nobody in maintenance mode
        is_in_vain = self._known.has_tried_fencing and self._report["maintenance"] == "off"
        if self._states[peer] == "stopped":
            yield Step("alone", node, f"{lead}: nothing of it runs on {peer}")
        elif not why or why.code not in ("host-silent", "host-down"):
            return
        elif peer in self._known.off:
            yield Step("alone", node, f"{lead}: {peer} is off, as you say")
        elif can_fence and not is_in_vain:
            yield Step("fence", node, f"{lead}: Pacemaker first fences {peer}")
        else:
            self.needs_off = self._host[peer]

    def _restore(self) -> Iterator[Step]:
        """Where a cluster runs."""
        if outside := [node for node in self._free if node in self._service["seen"]]:
            yield self._join(outside[0])
        elif self._runs and not self.is_served:
            yield from self._move()
        elif not self._runs:
            yield from self._have_it_started(self._members[0])

    def _have_it_started(self, node: str) -> Iterator[Step]:
        fencing, peer = self._report["fencing"], self._peer[node]
        cures = [*self._manage(), *self._clean_up()]
        is_awaited = peer in fencing["unclean"] or (
            self._report["quorum"] is False and fencing["on"]
        )
        if not any(map(self._suits_database, self._members)):
            yield from map(self._join, self._free)
        elif peer not in self._members and (is_awaited or (cures and not fencing["on"])):
            has_failed = fencing["last"].get(peer, {}).get("status") == "failed"
            alone = list(self._alone(node, fencing["on"] and not has_failed))
            yield from (*alone, *cures) if alone else ()
        elif cures:
            yield from cures
        elif self._codes.intersection(_ON_ITS_WAY) or not self._report["unable"]:
            yield self._wait(node)
        else:
            yield from map(self._join, self._free)

    def _move(self) -> Iterator[Step]:
        active = self._service["seen"][0]
        peer, lacks = self._peer[active], standby.why_unfit(self._report, self._host[active])
        is_young = status_service.is_young(self._pair, self._service) and not lacks
        is_starting = is_young or "service-in-transition" in self._codes
        if self._known.is_server_new or (is_starting and self._errors.intersection(_ON_ITS_WAY)):
            yield self._wait(active)
            return
        if not self._could_move_help({each.code for each in lacks}) or not self._is_fit(peer):
            return
        first = [*map(self._join, self._free), *self._manage(), *self._clean_up()]
        if first or self._report["survival"].get(active, {}).get("takes_over"):
            yield from first
            yield Step(
                "move",
                peer,
                f"move {self._resource} from {active} to {peer}: back if that doesn't help",
            )

    def _could_move_help(self, lacks: set[str]) -> bool:
        clients = self._report.get("clients", {})
        faults = set(clients.get("faults", {}).values())
        is_balancer = bool(faults) and faults <= _NO_BALANCER and not clients.get("blocked")
        gone = str([each.text for each in self._report["findings"] if each.code == "roles-missing"])
        is_chosen = any(
            each["state"] == "STOPPED" and (each["type"] in gone or "no role" in gone)
            for each in self._service.get("api", {}).get("roles", ())
        )
        is_stuck = "mount-hangs" in lacks and not self._report["fencing"]["on"]
        causes = self._errors.intersection(_UNSERVED) - ({"roles-missing"} if is_chosen else set())
        return bool(causes) and not is_balancer and not is_stuck

    def _complete(self) -> Iterator[Step]:
        started = {each.node for each in self.to_service if each.kind in ("alone", "fence")}
        for off in {*self._known.off} & {*self._report["fencing"]["unclean"]}:
            yield from self._alone(self._peer[off], can_fence=False)
        if not any(each.kind == "start" for each in self.to_service):
            yield from (self._join(node) for node in self._free if node not in started)
        yield from self._manage()
        yield from self._clean_up()

    def _join(self, node: str) -> Step:
        return Step("join", node, f"take {node} into its cluster")

    def _wait(self, node: str) -> Step:
        return Step("wait", node, f"wait until Pacemaker has {self._resource} started")

    def _manage(self) -> Iterator[Step]:
        if (
            self._members
            and self._report["maintenance"] == "cmha"
            and "sbd-unfit" not in self._codes
        ):
            yield Step(
                "manage",
                self._members[0],
                "end the maintenance mode that an orchestration has left",
            )

    def _clean_up(self) -> Iterator[Step]:
        """Not while the cause is still there, or anything of a stop that has failed."""
        for node in self._members:
            tasks = {each["task"] for each in self._report["failures"] if each["node"] == node}
            is_there = node in (*self._service["seen"], *self._service.get("left", ()))
            if (
                tasks
                and node not in self._known.spared
                and self._is_fit(node)
                and not ("stop" in tasks and is_there)
            ):
                yield Step("cleanup", node, f"clean up the failures on {node}")

    def _is_fit(self, node: str) -> bool:
        is_candidate = node in (*self._members, *self._free) and self._suits_database(node)
        unfit = standby.why_unfit(self._report, self._host[node])
        return is_candidate and all(each.code == "cloudera-version-mismatch" for each in unfit)
