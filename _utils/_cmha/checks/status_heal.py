"""What status and preflight say of a pair's healing of itself."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import Fitness, Health


def outlook(facts: Mapping[str, Health]) -> list[str]:
    """A move or a try that is due, or why none is. These lines are some seconds old, and so no findings."""
    return [
        its["line"] for each in facts.values() if (its := each.get("self_heal")) and its["line"]
    ]


def find_stopped(facts: Mapping[str, Health]) -> Iterator[Finding]:
    for host, each in facts.items():
        if (its := each.get("self_heal")) and not its["runs"]:
            text = "the service cmha-heal doesn't work, so the pair doesn't mend itself"
            advice = f"salt {host} state.apply cmha; if this line stays, see journalctl -u cmha-heal there"
            yield Finding("self-heal-stopped", WARNING, text, advice).on(host)


def find_unasked(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    if any(each.get("could_heal") for each in facts.values()):
        text = "the service stays on a host that has lost its database or a mount"
        advice = (
            "add self_heal: true below cmha in pillar, which restarts nothing; or self_heal: false"
        )
        yield Finding("self-heal-off", WARNING, text, advice, path="cmha:self_heal")
