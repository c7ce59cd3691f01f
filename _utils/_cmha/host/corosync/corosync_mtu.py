"""
Whether packets of Corosync's full size arrive from the peer.
"""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from _cmha.corosync import mtu, totem


def probe(cmha: dict[str, Any], seconds: float = 10) -> list[dict[str, Any]]:
    """
    Exchange packets with the peer on each link, whether or not Corosync runs. Both hosts have to do that at
    the same time.

    cmha
        This host's mapping, see ``cmha.mapping``.
    seconds
        How long to wait for the peer's first packet.

    Returns a list of mappings, one for each link: ``link``, its number; ``key`` and ``size``, the setting of
    ``totem`` that limits packets, and its value; ``largest``, the size of the largest packet that arrived, or
    ``None`` where too little arrived to tell; ``mtu``, of this host's route to the peer, or ``None``. The
    list is empty where knet finds the MTU itself.
    """
    limit = mtu.full_size(cmha["corosync"]["totem"])
    links = [link for link in totem.links(cmha) if link["proto"] == "udp"]
    if not limit or not links:
        return []
    key, size = limit
    here = cmha["node"]
    (peer,) = (node for node in cmha["nodes"] if node["id"] != here["id"])

    def probe_link(link: dict[str, Any]) -> dict[str, Any]:
        number = link["number"]
        # of two ports, a running Corosync doesn't read the lower one, and the firewall is open for it
        ends = here["addresses"][number], peer["addresses"][number], link["ports"][0]
        return {
            "link": number,
            "key": key,
            "size": size,
            "largest": mtu.measure(*ends, size, seconds),
            "mtu": mtu.route_mtu(*ends),
        }

    with ThreadPoolExecutor(len(links)) as pool:
        return list(pool.map(probe_link, links))
