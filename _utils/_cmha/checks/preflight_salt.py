"""What a site's own Salt has that stands against an orchestration."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import Fitness


def find_test_mode(facts: Mapping[str, Fitness], test: bool | None) -> Iterator[Finding]:
    """``test``: the run's own argument."""
    for host, each in facts.items():
        if test is not False and (place := each["test_mode"]):
            text = f"{host} runs states in test mode only, because {place} has test: True"
            advice = "add test=False to the orchestration, or remove that setting"
            yield Finding("minion-test-mode", WARNING if test else ERROR, text, advice, host)


def find_rivals(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    for host, each in facts.items():
        for line in each["rivals"]:
            text = (
                f"{line}, so a highstate can start a second instance of the "
                "service, or stop the active one"
            )
            advice = "exclude the pair's hosts from that state"
            yield Finding("rival-state", WARNING, text, advice).on(host)


def find_upgrades(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    for host, each in facts.items():
        for line in each["upgraders"]:
            text = f"{line}, so both hosts may stop the service at the same time"
            advice = (
                "disable that state or setting on the pair's hosts, and patch the hosts with salt-run "
                "cmha.patch"
            )
            yield Finding("uncoordinated-upgrade", WARNING, text, advice).on(host)
