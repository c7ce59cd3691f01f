"""The packet filter's rules, without what a reboot changes. Sources: ``iptables-save(8)``, ``nft(8)``."""

from __future__ import annotations

import itertools
import re

Chains = dict[str, list[str]]

# cmha's rules for Corosync and the quorum device, which a rejoin adds; those of fail2ban and of containers
_IGNORED = re.compile(
    r"-p (udp|sctp) -m multiport --dports \S+ -j ACCEPT$|comment \"cmha\"|udp .*dports? 540\d\b.*accept$"
    r"|OUTPUT -d \S+ -p tcp -m multiport --dports \d+ -j ACCEPT$|f2b-|docker|kube-|libvirt|forward"
    r"|\bbr-[0-9a-f]{12}\b|policy accept;?$|policy -$",
    re.IGNORECASE,
)


def read_iptables(family: str, text: str) -> Chains:
    chains: Chains = {}
    table = ""
    for line in text.splitlines():
        if line.startswith("*"):
            table = line[1:]
        elif found := re.match(r":(\S+) (\S+)|-A (\S+) (.*\S)", line):
            rules = chains.setdefault(f"{family} {table} {found[1] or found[3]}", [])
            rules.append(found[4] or f"policy {found[2]}")
    return chains


def read_nft(text: str) -> Chains:
    """Of ``nft --stateless list ruleset``. A set counts as a chain, unless packets fill it."""
    chains = {}
    for table, body in re.findall(r"^table (\S+ \S+) \{(.*?)^\}", text, re.M | re.S):
        for kind, name, rules in re.findall(r"^\t(\w+) (\S+) \{\n(.*?)^\t\}", body, re.M | re.S):
            if kind == "chain":
                chains[f"{table} {name}"] = [line.strip() for line in rules.splitlines()]
            elif not re.search("dynamic|timeout", rules):
                chains[f"{table} @{name}"] = [" ".join(sorted(rules.replace(",", " ").split()))]
    return chains


def normalize(chains: Chains) -> dict[str, str]:
    """Among neighbours with the same verdict, order and repetition mean nothing."""
    found = {}
    for name, rules in chains.items():
        counted = [rule for rule in rules if not _IGNORED.search(f"{name} {rule}")]
        runs = itertools.groupby(counted, lambda rule: re.findall("(?i)accept|drop|reject", rule))
        if counted:
            found[name] = str([sorted(set(run)) for _, run in runs])
    return found
