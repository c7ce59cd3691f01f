"""
What pillar would change by accident in a pair that exists.

Nothing that protects a pair changes because pillar is silent, and nothing that says who is who in it changes
at all. Until cmha has written the pair's corosync.conf, that holds for its other settings too.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from _cmha.checks import host_state
from _cmha.cib import configuration, document
from _cmha.corosync import meaning, nodelist
from _cmha.corosync.meaning import Keys
from _cmha.pacemaker import fence_agents, values
from _cmha.util import commands, masking
from _cmha.util.findings import ERROR, WARNING, Finding, only_host
from _cmha.util.host_facts import Fitness, Owner
from _cmha.util.mappings import mapping

Pair = Mapping[str, Any]
Layers = Sequence[Mapping[str, Any]]

# The word by which pillar ignores the changes of a takeover (preflight:ignore)
CHECK = "takeover"
SILENT, IDENTITY = "silent", "identity"
# Of a pair that cmha manages. Nobody may ignore these: that word is often left in pillar after a takeover.
ENCRYPTION, QUORUM, NODES = "encryption", "quorum", "nodes"
BEFORE, AFTER = (SILENT, IDENTITY), (ENCRYPTION, QUORUM, NODES)

_TIMES = ("timeout", "interval")
# In the name or the agent of a resource that may run a service of Cloudera Manager
_CLOUDERAS = re.compile(r"cloudera|(?<![a-z])(?:s?cms?|cmf|mgmt)(?![a-z])", re.IGNORECASE)
# Agents for addresses, file systems and the like
_RUNS_NO_SERVICE = re.compile(r"ocf:(?:heartbeat|pacemaker):(?!anything$).*")


class Change(NamedTuple):
    """A setting, by its keys below the pair in pillar, with the pair's value and the one it would get."""

    path: tuple[str, ...]
    old: object
    new: object

    def __str__(self) -> str:
        path = ":".join(self.path)
        # a parameter may be a secret; of Corosync only the key is one
        is_secret = path == "corosync:totem:key" or (
            self.path[0] != "corosync" and masking.has_secrets(self.path[-1])
        )
        old, new = (
            "none" if each is None else masking.MASK if is_secret else each for each in self[1:]
        )
        return f"{path} {old} -> {new}"


def find_changes(
    pair: Pair, pillar: Any, confs: tuple[Keys, Keys], cib: str, resolver: nodelist.Resolver
) -> dict[str, list[Change]]:
    """
    The changes by kind, ``SILENT`` and ``IDENTITY``.

    ``pair`` is fitted to its Corosync (``corosync_settings.for_version``). ``confs`` has the keys of the
    corosync.conf that is there, and of the one that cmha would write.
    """
    layers = _layers(pair, pillar)
    return {
        SILENT: [*_of_corosync(pair, layers, *confs), *_of_cib(pair, layers, cib)],
        IDENTITY: list(_of_identity(pair, confs[0], cib, resolver)),
    }


def find_losses(
    pair: Pair, pillar: Any, confs: tuple[Keys, Keys], cib: str
) -> dict[str, list[Change]]:
    """As ``find_changes``, where cmha has written corosync.conf: the kinds of ``AFTER``."""
    ids = document.nodes(cib)
    if not any(node["name"] in ids for node in pair["nodes"]):  # the pair has never run here
        return {}
    said = _said(_layers(pair, pillar))
    return {
        ENCRYPTION: list(_lost_encryption(pair, said, *confs)),
        QUORUM: list(_lost_quorum(said, *confs)),
        NODES: list(_mistaken_nodes(pair, confs[0], ids)),
    }


def unless_ignored(pair: Pair, changes: Mapping[str, list[str]]) -> dict[str, list[str]]:
    ignored = BEFORE if CHECK in pair["preflight"]["ignore"] else ()
    return {kind: each for kind, each in changes.items() if kind not in ignored}


def _layers(pair: Pair, pillar: Any) -> Layers:
    pillar = mapping(pillar)
    return [
        pillar,
        mapping(mapping(pillar.get("roles")).get(pair["role"])),
        mapping(mapping(pillar.get("pairs")).get(pair["pair"])),
    ]


def to_findings(changes: Mapping[str, Sequence[object]], hosts: Sequence[str]) -> Iterator[Finding]:
    """What people are told of ``find_changes`` and ``find_losses``, as these hosts have found them."""
    names = " and ".join(hosts)
    where = f"cmha hasn't taken over {names} yet"
    adopt = (
        f"salt-run cmha.adopt {commands.argument(hosts[0])} prints the "
        "cluster's current settings as pillar"
    )
    if changes.get(SILENT):
        yield Finding(
            "setting-not-in-pillar",
            ERROR,
            f"{where}, and would change settings that aren't in pillar: {_listed(changes[SILENT])}",
            f"add these settings to pillar with the values that you want, or add {CHECK} to "
            f"preflight:ignore. {adopt}",
            only_host(hosts),
        )
    if changes.get(IDENTITY):
        yield Finding(
            "identity-mismatch",
            ERROR,
            f"{where}, and pillar doesn't match the existing cluster: {_listed(changes[IDENTITY])}",
            f"correct pillar, or add {CHECK} to preflight:ignore if the change is intended. {adopt}",
            only_host(hosts),
        )
    if changes.get(ENCRYPTION):
        yield Finding(
            "encryption-not-in-pillar",
            ERROR,
            f"Corosync on {names} uses a key, but pillar would turn encryption off without saying so: "
            f"{_listed(changes[ENCRYPTION])}",
            "remove the transport or the crypto settings from corosync:totem, or set "
            "corosync:totem:secauth: 'off'",
            only_host(hosts),
        )
    if changes.get(QUORUM):
        yield Finding(
            "quorum-not-in-pillar",
            ERROR,
            f"the quorum device or tie breaker of {names} is missing from pillar, so cmha would remove it: "
            f"{_listed(changes[QUORUM])}",
            "restore that setting in pillar, or set corosync:quorum:two_node: 1 to run without it",
            only_host(hosts),
        )
    if changes.get(NODES):
        yield Finding(
            "identity-mismatch",
            ERROR,
            f"pillar would change node names or node ids in the cluster of {names}: "
            f"{_listed(changes[NODES])}",
            "correct pillar. If the change is intended, first run salt-run cmha.clean with the old pillar",
            only_host(hosts),
        )


def find_accidents(
    facts_by_host: Mapping[str, Fitness], kinds: Sequence[str] = BEFORE
) -> Iterator[Finding]:
    """Preflight's check."""
    for kind in kinds:
        hosts_by_changes: dict[tuple[str, ...], list[str]] = {}
        for host, facts in facts_by_host.items():
            changes = facts["takeover"].get(kind)
            if changes and facts["cluster"]["is"] != "another":  # that has a line of its own
                hosts_by_changes.setdefault(tuple(changes), []).append(host)
        for lines, hosts in hosts_by_changes.items():
            yield from to_findings({kind: lines}, hosts)


def foreign(host: str, cluster: Owner) -> Finding:
    """A host whose cluster (``cmha_corosync.cluster``), or else whose corosync.conf, isn't the pair's."""
    if cluster.get("extra"):
        return extra_nodes(cluster["extra"], host)
    if cluster["is"] == "another":
        found: Finding = host_state.foreign_cluster(host, cluster["seen"])
        return found
    return Finding(
        "foreign-corosync-conf",
        ERROR,
        f"{host} has a corosync.conf of another cluster, which would be replaced",
        "if that file is obsolete, remove /etc/corosync/corosync.conf",
        host,
    )


def extra_nodes(names: Sequence[str], host: str | None = None) -> Finding:
    """The pair's cluster has more nodes than the pair's two."""
    remove = "; ".join(f"crm_node --force --remove {name}" for name in names)
    return Finding(
        "extra-node",
        ERROR if host else WARNING,
        f"the cluster{f' on {host}' if host else ''} also has the node{'s' * (len(names) > 1)} "
        f"{' and '.join(names)}, but cmha supports only two nodes",
        "remove each obsolete node from the nodelist of corosync.conf on both hosts, run corosync-cfgtool "
        f"-R, then {remove}",
        host,
        subject=names[0],
    )


def find_extra_nodes(pair: Pair, cluster: Mapping[str, Any] | None) -> list[Finding]:
    """Status's check."""
    if not cluster:
        return []
    ours = {node["name"] for node in pair["nodes"]}
    names = sorted(
        {name for name, each in cluster["nodes"].items() if not each.get("remote")} - ours
    )
    return [extra_nodes(names)] if names and ours <= cluster["nodes"].keys() else []


def _listed(changes: Sequence[object]) -> str:
    return ", ".join(map(str, changes))


# --- corosync.conf ---


def _of_corosync(pair: Pair, layers: Layers, held: Keys, wanted: Keys) -> Iterator[Change]:
    major = pair["major"]
    said = _said(layers)
    has_key = "authkey" in said
    is_open = meaning.encryption(held, major) == ("none", "none")
    # a key, a link, a quorum device and the tie breaker each choose other settings too
    decided: set[str] = set()
    if is_open or has_key or "totem:secauth" in said or _asks_for_plain_transport(pair, said):
        decided.update(meaning.ENCRYPTION)
    if has_key:
        decided.add("totem.key")
    if wanted.get("totem.transport") == "knet":
        decided.add("totem.transport")
    if "quorum.device.model" in wanted or wanted.get("quorum.auto_tie_breaker") == "1":
        decided.add("quorum.two_node")
    if len(pair["nodes"][0]["addresses"]) > 1 and "totem.rrp_mode" not in held:
        decided.add("totem.rrp_mode")
    for key in sorted({*held, *wanted} - decided - {"totem.cluster_name"}):
        path = key.replace("totem.interface.", "interface.").split(".")
        old, new = (meaning.value(each, key, major) for each in (held, wanted))
        if (
            path[0] in ("logging", "nodelist")
            or ":".join(path) in said
            or old in (None, new or "none")
        ):
            continue
        if not meaning.is_same(held, wanted, key, major):
            yield Change(("corosync", *path), old, new)


def _lost_encryption(pair: Pair, said: set[str], held: Keys, wanted: Keys) -> Iterator[Change]:
    if "totem:secauth" in said or "authkey" in said:  # only pillar's own words leave its key unused
        return
    before, after = (meaning.encryption(each, pair["major"]) for each in (held, wanted))
    for key, old, new in zip(("crypto_cipher", "crypto_hash"), before, after):
        if old != new == "none" and f"totem:{key}" not in said:
            yield Change(("corosync", "totem", key), old, new)


def _lost_quorum(said: set[str], held: Keys, wanted: Keys) -> Iterator[Change]:
    """What decides which half of a cut pair goes on. Pillar can't have ``two_node: 1`` beside it."""
    deciders = ("quorum.device.net.host", "quorum.auto_tie_breaker")
    if any(wanted.get(key, "0") != "0" for key in deciders) or (
        "quorum:two_node" in said and wanted.get("quorum.two_node") == "1"
    ):
        return
    for key in deciders:
        if held.get(key, "0") != "0" and key not in wanted:
            yield Change(("corosync", *key.split(".")), held[key], None)


def _mistaken_nodes(pair: Pair, held: Keys, ids: Mapping[str, str]) -> Iterator[Change]:
    """Where pillar agrees with the CIB, it only corrects the file."""
    for entry in nodelist.entries(held):
        for node in pair["nodes"] if entry.name in ids else ():
            path = ("nodes", node["id"])
            if entry.name == node["name"]:
                if str(node["nodeid"]) not in (entry.nodeid, ids[node["name"]]):
                    yield Change((*path, "nodeid"), entry.nodeid, node["nodeid"])
            # a host that goes by its own name has only got its peer's old address
            elif entry.hosts.get(0) == node["address"] and not nodelist.is_same_host(
                node["name"], node["id"]
            ):
                yield Change((*path, "name"), entry.name, node["name"])


def _said(layers: Layers) -> set[str]:
    return {path for layer in layers for path in _paths(layer.get("corosync"))}


def _paths(settings: object) -> Iterator[str]:
    """Those of the values in a section of pillar, as ``totem:token``."""
    for key, value in mapping(settings).items():
        if isinstance(value, dict):
            yield from (f"{key}:{path}" for path in _paths(value))
        elif value is not None:
            yield str(key)


def _asks_for_plain_transport(pair: Pair, said: set[str]) -> bool:
    """Corosync 3 encrypts knet only."""
    transport = pair["corosync"]["totem"]["transport"]
    return bool(pair["major"] > 2 and "totem:transport" in said and transport != "knet")


def _of_identity(pair: Pair, held: Keys, cib: str, resolver: nodelist.Resolver) -> Iterator[Change]:
    name = held.get("totem.cluster_name", pair["cluster_name"])
    if name != pair["cluster_name"] and pair["major"] > 1:
        yield Change(("cluster_name",), name, pair["cluster_name"])
    listed = nodelist.entries(held)
    ids = document.nodes(cib) if pair["major"] > 1 else {}
    for entry in listed:
        first = next(iter(entry.hosts.values()), entry.name or "")
        node = nodelist.node_of(first, pair["nodes"], resolver)
        if node:
            yield from _of_node(node, entry, ids.get(node["name"]), resolver)
        else:
            yield Change(("nodes", entry.name or first), "in corosync.conf", None)
    for node in () if listed else pair["nodes"]:
        yield from _of_node(
            node, nodelist.Entry({}, None, None, "1"), ids.get(node["name"]), resolver
        )


def _of_node(
    node: nodelist.Node, entry: nodelist.Entry, id_in_cib: str | None, resolver: nodelist.Resolver
) -> Iterator[Change]:
    path = ("nodes", node["id"])
    if entry.name not in (None, node["name"]):
        yield Change((*path, "name"), entry.name, node["name"])
    nodeid = entry.nodeid or id_in_cib or ""
    if nodeid.isdecimal() and int(nodeid) != node["nodeid"]:
        yield Change((*path, "nodeid"), nodeid, node["nodeid"])
    if entry.votes != "1" and "quorum_votes" not in node:
        yield Change((*path, "quorum_votes"), entry.votes, 1)
    for number, host in entry.hosts.items():
        address = dict(enumerate(node["addresses"])).get(number)
        known = resolver(host)
        if address is None or (known and address not in known):
            yield Change((*path, f"address of link {number}"), host, address)


# --- the CIB ---


def _of_cib(pair: Pair, layers: Layers, cib: str) -> Iterator[Change]:
    """Of the defaults, those that would weaken what the cluster has. Fencing has a check of its own."""
    there = configuration.model(cib, ["properties", "rsc_defaults", "op_defaults", "primitives"])
    if not there["primitives"]:
        return
    declared = pair["pacemaker"]
    found = list(_of_resource(pair, there, cib))
    old, new = (values.quorum_policy(each["properties"]) for each in (there, declared))
    if old not in (new, "ignore") and pair["major"] > 1:
        found.append(Change(("pacemaker", "properties", "no-quorum-policy"), old, new))
    old, new = (each["rsc_defaults"].get("resource-stickiness") for each in (there, declared))
    old = old or there["properties"].get("default-resource-stickiness")  # of Pacemaker 1.1
    if old and new and values.rank(str(old)) > values.rank(str(new)):
        found.append(Change(("pacemaker", "rsc_defaults", "resource-stickiness"), old, new))
    yield from (each for each in found if not any(_says(layer, each.path) for layer in layers))


def _of_resource(pair: Pair, there: Mapping[str, Any], cib: str) -> Iterator[Change]:
    name = pair["resource"]
    held, declared = configuration.primitive(cib, name), pair["pacemaker"]["primitives"][name]
    if not held:
        found = configuration.with_templates(cib, [("primitives", n) for n in there["primitives"]])
        for (_, other), primitive in found.items():
            if _may_run_service(other, primitive["agent"]):
                yield Change(("resource",), other, name)
        return
    path = ("pacemaker", "primitives", name)
    if declared["agent"] not in (held["agent"], there["primitives"][name]["agent"]):
        yield Change((*path, "agent"), held["agent"], declared["agent"])
    of_pacemaker_1 = there["properties"].get("default-action-timeout")
    inherited = {"timeout": there["op_defaults"].get("timeout", of_pacemaker_1)}
    for action, wanted in declared.get("operations", {}).items():
        new = _as_list(wanted)[0]
        for old in _as_list(held.get("operations", {}).get(action, {})):
            for key in _TIMES:
                value = old.get(key, inherited.get(key))
                if value and key in new and _is_weaker(key, value, new[key]):
                    yield Change((*path, "operations", action, key), value, new[key])


def _may_run_service(name: str, agent: str) -> bool:
    """Beside such a resource, cmha's own would be a second one for the service."""
    is_other = fence_agents.is_one(agent) or _RUNS_NO_SERVICE.fullmatch(agent)
    return not is_other and bool(_CLOUDERAS.search(f"{name} {agent}"))


def _is_weaker(key: str, old: object, new: object) -> bool:
    """A shorter timeout fails what would have worked; a longer interval finds a failure later."""
    before, after = (values.duration(str(each)) for each in (old, new))
    if isinstance(before, str) or isinstance(after, str):  # nobody can tell how long that is
        return bool(before != after)
    return bool(after < before if key == "timeout" else 0 < before < after)


def _as_list(operations: Any) -> list[Any]:
    return operations if isinstance(operations, list) else [operations]


def _says(layer: Mapping[str, Any], path: Sequence[str]) -> bool:
    """Whether a layer of pillar has this value, in its long form or a short one."""
    if path[-1] == "agent" and ":" in str(layer.get("resource", "")):
        return True
    if path == ("resource",):  # an agent in its place leaves the name to cmha
        return ":" not in str(layer.get("resource", ":"))
    place: Any = layer
    for key in path:
        if not isinstance(
            place, dict
        ):  # a list of operations, or an agent in place of its primitive
            return isinstance(place, list) or (isinstance(place, str) and key == "agent")
        if key not in place:
            return False
        place = place[key]
    return True
