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
    "set corosync:authkey (salt-run cmha.keygen creates a key), and remove transport, secauth, "
    "crypto_cipher and crypto_hash from corosync:totem if pillar has them"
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
