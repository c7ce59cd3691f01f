"""What a run of cmha.recover knows of a pair, and how it finds that out."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import Any

from _cmha.actions import advice, clients, life_signs
from _cmha.actions.pair import Pair
from _cmha.actions.stepwise import Report
from _cmha.checks import recovery, situation
from _cmha.checks.recovery import Plan, Step
from _cmha.checks.situation import Known, Situation
from _cmha.master import arguments

Opts = dict[str, Any]


class Recovering(Pair):
    """``report`` is the last look."""

    action: Any = "recover"

    def __init__(self, opts: Opts, site: str, pair: dict[str, Any], report: Report):
        super().__init__(opts, site, pair)  # type: ignore[no-untyped-call]
        self.opts, self.report, self.known = opts, report, Known()

    @property
    def seen(self) -> Situation:
        return situation.read(self.site, self.pair, self.report, self.known)

    @property
    def plan(self) -> Plan:
        return recovery.plan(self.seen)

    def apply(self, hosts: list[str], *sls: str, **pillar: Any) -> None:
        super().apply(hosts, *sls, cmha_as_it_is=True, **pillar)  # type: ignore[no-untyped-call]

    def learn(self, **facts: Any) -> None:
        self.known = replace(self.known, **facts)

    def hold(self, node: str, why: str) -> None:
        """The node stays as it is for the rest of this run."""
        self.learn(held={**self.known.held, node: why})

    def look(self) -> None:
        self.report = clients.seen(self.opts, [(self.site, self.pair)])[0][0]

    def look_at_hosts(self) -> None:
        """What clients have met is asked again only where a move may follow from it."""
        if self.seen.service.is_shut_in:
            self.look()
        else:
            self.report = self.health()

    def is_still_due(self, step: Step, report: Report) -> bool:
        """Just before a step stops the service, by a new look at the hosts: one late answer is no hang."""
        if self.seen.service.is_shut_in:
            self.look()
        else:
            self.report = report
        return step.is_among(self.plan.to_service)

    def prepare(self, is_off: Collection[str], use: Collection[str]) -> None:
        """Checks the person's word, and completes the first look. Raises ``HostError``."""
        self.known = advice.recall(self.opts, self.site, self.pair)
        self.learn(off=self._nodes(is_off), used=self._nodes(use))
        if any(each.name == self.known.patching for each in self.seen.members):
            self.learn(patching=None)  # the patch was interrupted before that node had left
        for node in self.known.off:
            life_signs.refuse_if_any(self, self.report, node, is_thorough=True)
        self.ask_silent_hosts()

    def ask_silent_hosts(self) -> None:
        """A host that has crashed may be fenced though it answers a ping. One that is out may not."""
        seen = self.seen
        is_fencing_already = bool(seen.members) and seen.has_fencing and not seen.lacks_quorum
        signs = {}
        for node in seen.nodes:
            is_out = self.is_taken_out(node.name)
            if node.may_be_off and (is_out or not (seen.active or is_fencing_already)):
                signs[node.name] = life_signs.find(self, self.report, node.name, is_thorough=is_out)
        found = {node: sign for node, sign in signs.items() if sign}
        # in a pause, Pacemaker doesn't check the service where the master can't either
        unchecked = (each for each in seen.nodes if each.name in seen.service.unchecked)
        is_hidden = bool(found) or any(not each.may_be_off for each in unchecked)
        is_reached = is_hidden and not seen.active and life_signs.are_clients_served(self.pair)
        self.learn(signs_of_life=found, is_reached=is_reached)

    def is_taken_out(self, node: str) -> bool:
        return node in self.known.left or node == self.known.patching

    def _nodes(self, words: Collection[str]) -> list[str]:
        return [
            node["name"] for word in words for node in arguments.nodes(word, self.pair["nodes"])
        ]
