"""
What preflight finds about the Corosync that a pair's hosts have, and the settings that it gets.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from _cmha.corosync.build import UNENCRYPTED
from _cmha.util.findings import ERROR, WARNING, Finding, only_host
from _cmha.util.host_facts import Fitness

_USE_KNET = "set corosync:totem:transport: knet"
_ENCRYPT = (
    "remove secauth, crypto_cipher, crypto_hash and a transport other than knet from corosync:totem in "
    "pillar, then run the orchestration"
)


def find_missing_features(case: Any) -> Iterator[Finding]:
    """Nobody may ignore it: such a Corosync refuses its corosync.conf."""
    hosts_by_missing: dict[tuple[str, ...], list[str]] = {}
    facts: Fitness
    for host, facts in case.facts.items():
        if facts.get("corosync_lacks"):
            hosts_by_missing.setdefault(tuple(facts["corosync_lacks"]), []).append(host)
    for missing, hosts in hosts_by_missing.items():
        yield Finding(
            "corosync-build",
            ERROR,
            f"Corosync on {' and '.join(hosts)} is built without {' and '.join(missing)} (corosync -v), so "
            "it wouldn't start with this pillar",
            _ENCRYPT if UNENCRYPTED in missing else _USE_KNET,
            host=only_host(hosts),
        )


def find_open_traffic(case: Any) -> Iterator[Finding]:
    """Pillar has chosen that, or the pair is older than its first orchestration with a key."""
    open_hosts = [facts for facts in case.facts.values() if not facts["authenticated"]]
    if open_hosts:
        is_awaited = all(facts["key"] for facts in open_hosts)
        yield Finding(
            "no-authentication",
            WARNING,
            "cluster traffic isn't authenticated: anyone who can reach Corosync's UDP ports can disrupt the "
            "cluster",
            "run the orchestration, which creates a key" if is_awaited else _ENCRYPT,
        )


def find_other_keys(case: Any) -> Iterator[Finding]:
    """Pillar has none: each host goes by its own file."""
    keys = [facts["key"]["fingerprint"] for facts in case.facts.values() if facts["key"]]
    if len(set(filter(None, keys))) > 1:
        yield Finding(
            "authkey-mismatch",
            WARNING,
            f"{' and '.join(case.facts)} have different Corosync keys, so they can't form a cluster",
            "run the orchestration, which gives both hosts the key that is in use",
        )


def find_sctp_links(case: Any) -> Iterator[Finding]:
    """Kronosnet 2 drops SCTP."""
    for number, link in case.pair["corosync"].get("interface", {}).items():
        if link.get("knet_transport") == "sctp":
            yield Finding(
                "sctp-deprecated",
                WARNING,
                f"Corosync's link {number} uses SCTP, which Corosync 3.1.10 deprecates",
                f"remove corosync:interface:{number}:knet_transport before you upgrade Corosync",
            )
