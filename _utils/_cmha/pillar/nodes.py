"""
The nodes of a pair, as pillar lists them: ids, names and addresses.

Pure functions.
"""

from _cmha.pillar import corosync_conflicts as cmha_refusals
from _cmha.pillar.validators import SiteError
from _cmha.util import ip_addresses


def of_pair(nodes, path):
    """
    The two nodes of a pair.

    nodes
        By minion id, what pillar says.
    path
        The pair's pillar path.

    Returns a list of mappings, by ascending nodeid: ``id``, ``name``, ``nodeid``, ``address`` and
    ``addresses``. Raises SiteError.
    """
    if len(nodes) != 2:
        raise SiteError(f"{path}:nodes", f"a pair has two nodes, this one has {len(nodes)}")
    listed = []
    for minion_id, node in nodes.items():
        at = f"{path}:nodes:{minion_id}"
        if "nodeid" not in node:
            raise SiteError(f"{at}:nodeid", "is missing; for example nodeid: 1")
        addresses = _node_addresses(node, at)
        named = {"id": minion_id, "name": minion_id, **node}
        listed.append({**named, "address": addresses[0], "addresses": addresses})
    first, second = listed
    _need_same_links(first, second, path)
    if first["nodeid"] == second["nodeid"]:
        raise _taken(path, second["id"], "nodeid", second["nodeid"], first["id"])
    cmha_refusals.alike(
        [(node["name"], f"{path}:nodes:{node['id']}:name", node["id"]) for node in listed]
    )
    for address in second["addresses"]:
        if address in first["addresses"]:
            key = "address" if "address" in nodes[second["id"]] else "addresses"
            raise _taken(path, second["id"], key, address, first["id"])
    return sorted(listed, key=lambda node: node["nodeid"])


def _node_addresses(node, path):
    if ("address" in node) == ("addresses" in node):
        problem = (
            "a node has either one address or addresses, one for each link"
            if "address" in node
            else "is missing; or addresses, one for each link"
        )
        raise SiteError(f"{path}:address", problem)
    return node["addresses"] if "addresses" in node else [node["address"]]


def _need_same_links(first, second, path):
    one, other = len(first["addresses"]), len(second["addresses"])
    at = f"{path}:nodes:{second['id']}:addresses"
    if one != other:
        raise SiteError(
            at, f"has {other}, {first['id']} has {one}; a link needs an address on each node"
        )
    for pair in zip(first["addresses"], second["addresses"]):
        if len({ip_addresses.family(address) for address in pair}) > 1:
            raise SiteError(
                at, f"{pair[1]} and {first['id']}'s {pair[0]} are of one link, and of two families"
            )


def _taken(path, node, key, value, owner):
    return SiteError(
        f"{path}:nodes:{node}:{key}", f"{value} is {owner}'s too; each node needs its own"
    )


def refuse_shared(pairs):
    """
    Refuse a node, or an address, that two pairs of a site have.

    pairs
        Those of a site's model.

    Raises SiteError.
    """
    owner = {}
    for pair in pairs:
        for node in pair["nodes"]:
            for value in (node["id"], *node["addresses"]):
                if value in owner:
                    raise SiteError(
                        f"cmha:pairs:{pair['pair']}:nodes:{node['id']}",
                        f"{value} is in pair {owner[value]} already; a node belongs to one pair",
                    )
                owner[value] = pair["pair"]
