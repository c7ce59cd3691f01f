"""
The nodes of a pair, as pillar lists them: ids, names and addresses.

Pure functions.
"""

from _cmha.pillar import corosync_conflicts as cmha_refusals
from _cmha.pillar.validators import SiteError
from _cmha.util import ip_addresses
from _cmha.util.errors import refuse_all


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
        raise SiteError(f"{path}:nodes", f"must list exactly two nodes, but lists {len(nodes)}")
    # a node that lacks a key is listed too, for the checks of the pair's other settings
    listed = []
    for minion_id, node in nodes.items():
        addresses = node.get("addresses", [node["address"]] if "address" in node else [])
        named = {"id": minion_id, "name": minion_id, **node}
        listed.append({**named, "address": next(iter(addresses), None), "addresses": addresses})
    are_distinct = listed[0]["name"] != listed[1]["name"]
    refuse_all(_mistakes(nodes, *listed, f"{path}:nodes"), listed if are_distinct else None)
    cmha_refusals.alike(
        [(node["name"], f"{path}:nodes:{node['id']}:name", node["id"]) for node in listed]
    )
    return sorted(listed, key=lambda node: node["nodeid"])


def _mistakes(nodes, first, second, path):
    for minion_id, node in nodes.items():
        at = f"{path}:{minion_id}"
        if "nodeid" not in node:
            yield SiteError(f"{at}:nodeid", "is missing", advice="for example nodeid: 1")
        if ("address" in node) == ("addresses" in node):
            keys = "address (one link) or addresses (a list, one entry for each link)"
            if "address" in node:
                yield SiteError(
                    f"{at}:address", "can't be combined with addresses", advice=f"set either {keys}"
                )
            else:
                yield SiteError(f"{at}:address", "is missing", advice=f"set {keys}")
    at = f"{path}:{second['id']}"
    taken, differ = f"is also used by {first['id']}", "give each node a different value"
    one, other = len(first["addresses"]), len(second["addresses"])
    if one and other and one != other:
        problem = (
            f"the nodes have different numbers of addresses ({other} here, {one} on {first['id']})"
        )
        yield SiteError(
            f"{at}:addresses", problem, advice="give each node one address for each link"
        )
    if "nodeid" in second and first.get("nodeid") == second["nodeid"]:
        yield SiteError(f"{at}:nodeid", f"{second['nodeid']} {taken}", advice=differ)
    for peers, own in zip(first["addresses"], second["addresses"]) if one == other else ():
        if ip_addresses.family(peers) != ip_addresses.family(own):
            problem = (
                f"{own} is on the same link as {peers} of {first['id']}, but one link can't mix IPv4 and "
                "IPv6"
            )
            yield SiteError(f"{at}:addresses", problem)
        elif own in first["addresses"]:
            key = "address" if "address" in nodes[second["id"]] else "addresses"
            yield SiteError(f"{at}:{key}", f"{own} {taken}", advice=differ)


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
                        f"{value} is already used in pair {owner[value]}; a node can belong to only one pair",
                    )
                owner[value] = pair["pair"]
