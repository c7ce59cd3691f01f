"""Whether Corosync's ring delivers messages. Both nodes stay online as long as its token passes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_facts import Health

STALLED = Finding(
    "ring-stalled",
    WARNING,
    "both nodes are online, but Corosync delivers no Pacemaker messages between them, which may lead to a "
    "cluster partition",
    "check the firewalls and the MTU between the hosts",
)


def find_stall(facts: Mapping[str, Health]) -> dict[str, list[Finding]]:
    """By host. What only one host says is a controller's fault, or its peer's death."""
    deaf = [
        host for host, each in facts.items() if (its := each.get("ring")) and its["hears"] is False
    ]
    return {host: [STALLED] for host in deaf} if len(deaf) > 1 else {}


def find_missing_rules(facts: Mapping[str, Health]) -> Iterator[Finding]:
    """Where the cluster runs on both hosts, and neither hears the other."""
    deaf = {
        host: its for host, each in facts.items() if (its := each.get("ring")) and not its["hears"]
    }
    for host, its in deaf.items():
        if len(deaf) > 1 and its["missing_rules"]:
            text = f"cmha's rules are missing from the firewall ({', '.join(its['missing_rules'])})"
            advice = (
                f"run salt {host} state.apply cmha.firewall, and add the "
                "rules to the tool that removed them"
            )
            yield Finding("firewall-rules-missing", WARNING, text, advice).on(host)
