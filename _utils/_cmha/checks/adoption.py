"""From what a host reports of its cluster (``cmha_takeover.survey``) to the pillar that keeps it as it is."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from _cmha.checks import takeover
from _cmha.cib import configuration, declaration, document, guard_tag, heal_constraint, hold_tag
from _cmha.corosync import conf, meaning, nodelist, render
from _cmha.fencing import devices, manual
from _cmha.pacemaker import fence_device, values
from _cmha.pillar import corosync_settings, site
from _cmha.util import masking
from _cmha.util.errors import SiteError
from _cmha.util.findings import ERROR, Finding
from _cmha.util.ip_addresses import is_address
from _cmha.util.mappings import mapping

Survey = Mapping[str, Any]
Data = dict[str, Any]

_PAIR_OF_ROLE = {"server": "cms", "agent": "mgmt"}
# What an administrator sets for a while; in pillar each highstate would put it back
_TEMPORARY_META = ("target-role", "is-managed", "maintenance")
_RESOURCES = ("primitives", "groups", "clones", "bundles", "templates")


class NotAdoptable(Exception):
    """The host is in no pair that pillar could describe."""

    def __init__(self, text: str, advice: str) -> None:
        super().__init__(text)
        self.finding = Finding("not-adoptable", ERROR, text, advice)


@dataclass
class Member:
    """A node of the cluster. ``minion`` is ``None`` until somebody has found its minion id."""

    name: str
    nodeid: int
    addresses: list[str]
    votes: int = 1
    minion: str | None = None


@dataclass
class Adoption:
    """A site's pillar with one pair, and what its reader has to know."""

    pillar: Data
    notes: list[str] = field(default_factory=list)


def find_members(host: str, survey: Survey) -> tuple[list[Member], list[str]]:
    """The pair's two nodes, the host's own first; and the names of other nodes of its CIB."""
    if not survey["corosync"] or not survey["conf"]:
        raise NotAdoptable(
            f"{host} has no Corosync, or no corosync.conf", "name a host that is in the cluster"
        )
    names = {nodeid: name for name, nodeid in document.nodes(survey["cib"]).items()}
    listed = nodelist.entries(survey["conf"]) or [
        nodelist.Entry({0: address}, None, nodeid, "1")
        for nodeid, address in survey["members"].items()
    ]
    found = [_member(host, survey, entry, names) for entry in listed]
    joined = [each for each in found if str(each.nodeid) in survey["members"]]
    members = joined if len(joined) == 2 else found
    own = [each for each in members if each.addresses[0] in survey["addresses"]]
    if len(members) != 2 or len(own) != 1:
        listing = ", ".join(f"{each.name} ({each.addresses[0]})" for each in members) or "none"
        raise NotAdoptable(
            f"{host} isn't a member of a two-node cluster; Corosync there lists these nodes: {listing}",
            "name a host of a running two-node cluster",
        )
    own[0].minion = host
    others = {*names.values(), *(each.name for each in found)} - {each.name for each in members}
    return [*own, *(each for each in members if each is not own[0])], sorted(others)


def _member(host: str, survey: Survey, entry: nodelist.Entry, names: Mapping[str, str]) -> Member:
    in_use = survey["members"].get(entry.nodeid)
    addresses = []
    for number, said in entry.hosts.items():
        known = [in_use] if in_use and number == 0 else survey["resolves"].get(said, [])
        if not known:
            raise NotAdoptable(
                f"{host} can't resolve the name {said} from its corosync.conf",
                "check DNS or /etc/hosts",
            )
        addresses.append(known[0])
    by_address = {address: nodeid for nodeid, address in survey["members"].items()}
    nodeid = entry.nodeid or (addresses and by_address.get(addresses[0]))
    if not addresses or not nodeid or not nodeid.isdecimal():
        raise NotAdoptable(
            f"a node in the corosync.conf of {host} has no address or no nodeid",
            "start the cluster on both hosts, then run cmha.adopt again",
        )
    name = entry.name or names.get(nodeid) or _name_without_id(survey, entry, addresses, names)
    return Member(name, int(nodeid), addresses, int(entry.votes) if entry.votes.isdecimal() else 1)


def _name_without_id(
    survey: Survey, entry: nodelist.Entry, addresses: Sequence[str], names: Mapping[str, str]
) -> str:
    """With Corosync 1.x, the CIB knows its nodes by name alone."""
    first = next(iter(entry.hosts.values()))
    if not is_address(first):
        return first
    if addresses[0] in survey["addresses"]:
        return str(survey["nodename"])
    others = set(names.values()) - {survey["nodename"]}
    return others.pop() if len(others) == 1 else first


def adopt(
    survey: Survey, members: Sequence[Member], defaults: Data, names: Mapping[str, str | None]
) -> Adoption:
    """
    The pillar of a pair. ``names`` has ``site``, and may have ``pair`` and ``resource``. Raises
    ``NotAdoptable``.
    """
    major = min(int(survey["corosync"].partition(".")[0]), 3)
    notes: list[str] = []
    pacemaker = _pacemaker(survey["cib"], defaults, major, notes)
    role, resource = _find_service(survey["cib"], defaults, names.get("resource"))
    _add_monitor(pacemaker, resource, defaults["roles"][role])
    name = names.get("pair") or _PAIR_OF_ROLE[role]
    pair = {
        "role": role,
        "cluster_name": survey["conf"].get("totem.cluster_name", name),
        "nodes": {
            each.minion or each.name: _node(each)
            for each in sorted(members, key=lambda each: each.nodeid)
        },
        **({} if resource == defaults["roles"][role]["resource"] else {"resource": resource}),
        "corosync": _corosync(survey["conf"], defaults, major, notes),
        "pacemaker": pacemaker,
    }
    if seconds := heal_constraint.read_seconds(survey["cib"]):
        pair["self_heal"] = seconds
    if guard_tag.is_in(survey["cib"]):
        pair["start_guard"] = True
    if hold_tag.is_in(survey["cib"]):
        pair["stop_by_hand"] = "hold"
    pillar = {"site": names["site"], "pairs": {name: pair}}
    fit = partial(_fit, pillar, defaults, survey["corosync"], notes)

    def find_changes(fitted: Data) -> dict[str, list[takeover.Change]]:
        text = render.text({**fitted, "site": names["site"], "node": fitted["nodes"][0]})
        confs = survey["conf"], conf.keys(text)
        return takeover.find_changes(
            fitted, pillar, confs, survey["cib"], lambda host: survey["resolves"].get(host, [])
        )

    # what the cluster has without saying so, as a timeout of op_defaults
    for change in find_changes(fit())[takeover.SILENT]:
        if change.path[0] == "pacemaker":
            _put(pair, change.path, change.old)
    notes += _add_fence_delay(pair, fit())
    fitted = fit()
    doubts = fitted["fencing"]["doubts"]
    notes += [f"Preflight will fail until you fix this: {line}" for line in doubts]
    left = [str(each) for kind in find_changes(fitted).values() for each in kind]
    if left:
        notes.append(
            f"With this pillar, cmha changes {', '.join(left)}. To accept these changes, add "
            f"preflight: {{ignore: [{takeover.CHECK}]}}."
        )
    if major > 1 and "totem.cluster_name" not in survey["conf"]:
        notes.append(
            f"corosync.conf has no cluster_name. The orchestration sets it to {name}, and restarts Corosync "
            "while the service keeps running."
        )
    notes += _on_daemons(survey["at_boot"], survey["sbd"])
    pillar["pairs"] = {name: {key: each for key, each in pair.items() if each != {}}}
    return Adoption({"cmha": pillar}, notes)


def _node(member: Member) -> Data:
    several = len(member.addresses) > 1
    return {
        "nodeid": member.nodeid,
        **({"addresses": member.addresses} if several else {"address": member.addresses[0]}),
        **({"name": member.name} if member.minion not in (None, member.name) else {}),
        **({"quorum_votes": member.votes} if member.votes != 1 else {}),
    }


def _add_fence_delay(pair: Data, fitted: Data) -> Iterator[str]:
    """pcs and crmsh add none, and preflight refuses a pair without one."""
    missing = values.fences(fitted["pacemaker"]["properties"]) and devices.missing_delay(fitted)
    if missing:
        device, delay = missing
        _put(pair, ("pacemaker", "primitives", device, "params", fence_device.DELAY), delay)
        yield (
            f"{fence_device.DELAY} was added to {device}. Without that delay, the hosts would fence each "
            "other at the same time in a network partition."
        )


def _on_daemons(at_boot: Sequence[str], sbd: Mapping[str, str]) -> Iterator[str]:
    if {"corosync", "pacemaker"} & set(at_boot):
        yield (
            "The cluster starts at boot, but cmha will disable that. To keep it enabled, add "
            "start_on_boot: always; see docs/operations.md, Start at boot."
        )
    if "sbd" in at_boot:
        # with them in pillar, the first orchestration would restart the cluster and add fence devices
        yield (
            "SBD is left unchanged, and cmha won't set it up on a reinstalled host. To have cmha manage it, "
            f"orchestrate first, then add fencing: {json.dumps({'sbd': sbd})} to the pair's pillar; see "
            "docs/fencing.md, Take over SBD."
        )


# --- corosync.conf ---


def _corosync(held: meaning.Keys, defaults: Data, major: int, notes: list[str]) -> Data:
    cmhas = {
        f"{section}.{key}": str(value)
        for section, settings in defaults["corosync"].items()
        for key, value in settings.items()
        if major > 1 or section != "quorum"
    }
    found: Data = {}
    for key in {**held, **cmhas}:
        value = meaning.value(held, key, major)
        is_implied = key == "totem.secauth" and key not in held and major > 2
        if value in (None, cmhas.get(key)) or is_implied or _is_elsewhere(held, key, major):
            continue
        path: list[Any] = key.replace("totem.interface.", "interface.").split(".")
        if path[0] == "interface" and path[1].isdecimal():
            path[1] = int(path[1])
        _put(found, path, int(value) if value and re.fullmatch(r"0|[1-9]\d{0,9}", value) else value)
    if "totem.key" in held:
        notes.append(
            "Corosync's key is in corosync.conf (totem.key), and is left out of this pillar. Add it as "
            "corosync:authkey; see docs/corosync.md, Encryption."
        )
    elif meaning.encryption(held, major)[1] != "none":
        notes.append(
            "Corosync's key is left out of this pillar. Both hosts keep their key files, and a reinstalled "
            "host gets the key from its peer."
        )
    else:
        _put(found, ("totem", "secauth"), "off")
        notes.append(
            "Corosync has no key, so anyone who can reach its ports can disrupt the cluster. This pillar "
            "keeps that with secauth: 'off'. To have cmha create a key while the service keeps running, "
            "remove secauth, and any transport and crypto settings, from corosync:totem, and orchestrate; "
            "see docs/corosync.md, Encryption."
        )
    return found


def _is_elsewhere(held: meaning.Keys, key: str, major: int) -> bool:
    """Whether pillar has another place for a key, or needs none."""
    if key in ("totem.cluster_name", "totem.key") or key.endswith(".subsys"):
        return True
    return key in held and key != "logging.logfile" and not meaning.has_effect(held, key, major)


# --- the CIB ---


def _find_service(cib: str, defaults: Data, said: str | None) -> tuple[str, str]:
    """The pair's role, and the primitive that runs its service."""
    names = configuration.model(cib, ["primitives"])["primitives"]
    primitives = configuration.with_templates(cib, [("primitives", name) for name in names])
    agents = {name: mapping(each).get("agent") or "" for (_, name), each in primitives.items()}
    candidates = {name: agent for name, agent in agents.items() if said in (None, name)}
    for role, settings in defaults["roles"].items():
        runs = re.compile(rf"ocf:cm:{role}|.*:{re.escape(settings['service'])}(\.service)?")
        for name, agent in candidates.items():
            if runs.fullmatch(agent) or name == settings["resource"]:
                return role, name
    if said and candidates:
        return "agent" if re.search("agent|mgmt", f"{said} {agents[said]}") else "server", said
    raise NotAdoptable(
        f"the cluster has no primitive {said or 'that runs a service of Cloudera Manager'} (it has "
        f"{', '.join(agents) or 'none'})",
        "name the primitive that runs the service with resource=NAME",
    )


def _add_monitor(pacemaker: Data, resource: str, of_role: Data) -> None:
    """A resource by another name than cmha's has only pillar's operations, and needs a monitor."""
    primitive = mapping(pacemaker.get("primitives")).get(resource)
    if resource == of_role["resource"] or not primitive or primitive["agent"].startswith("@"):
        return
    default = of_role["pacemaker"]["primitives"][of_role["resource"]]["operations"]["monitor"]
    primitive.setdefault("operations", {}).setdefault("monitor", {"interval": default["interval"]})


def _pacemaker(cib: str, defaults: Data, major: int, notes: list[str]) -> Data:
    # export would leave out a whole resource for a mask; it masks these again, by their names
    found: Data = configuration.export(cib.replace(f'"{masking.MASK}"', '"secret"'))
    notes += [
        f"The following can't be expressed in pillar, and stays in the CIB unchanged: {each}"
        for each in found.pop("left_out", ())
    ]
    for name in _TEMPORARY_META:
        found.get("rsc_defaults", {}).pop(name, None)
    for section in _RESOURCES:
        for resource in found.get(section, {}).values():
            for name in _TEMPORARY_META:
                mapping(resource.get("meta")).pop(name, None)
            if resource.get("meta") == {}:
                del resource["meta"]
    notes += [
        f"The secret {':'.join(path)} is left out of this pillar, and stays in the CIB. To have cmha manage "
        "the secret, add it to pillar; see docs/fencing.md."
        for path in _drop_secrets(found, ("pacemaker",))
    ]
    # cmha's defaults aren't Pacemaker's
    effective = configuration.model(cib, ["properties"])["properties"]
    properties = found.setdefault("properties", {})
    properties.pop("cluster-name", None)
    properties.pop("stop-all-resources", None)  # for a while, too
    if values.said_property(effective, "stonith-enabled")[1] is None:
        properties["stonith-enabled"] = True
    if manual.is_all(cib) and values.fences(effective):  # what a silent pillar gives
        properties.pop("stonith-enabled", None)
    found.get("primitives", {}).pop(manual.ID, None)
    if not values.fences(effective):
        notes.append(
            "Fencing is off (stonith-enabled), so both hosts run the service if the network between them is "
            "cut. To make the pair safe, orchestrate first. Then remove stonith-enabled and "
            "no-quorum-policy, add qnetd: MINION, with the minion id of a third host, and orchestrate again."
        )
    if major > 1:
        properties.setdefault("no-quorum-policy", values.quorum_policy(effective))
    found.get("locations", {}).pop(heal_constraint.ID, None)
    for tag in (guard_tag.ID, hold_tag.ID):
        found.get("tags", {}).pop(tag, None)
    for name in defaults["pacemaker"]["alerts"]:
        found.get("alerts", {}).pop(name, None)
    return {key: each for key, each in found.items() if each}


def _drop_secrets(place: Any, path: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    if isinstance(place, list):
        for each in place:
            yield from _drop_secrets(each, path)
    for key, each in list(mapping(place).items()):
        if each == masking.MASK:
            del place[key]
            yield (*path, str(key))
        else:
            yield from _drop_secrets(each, (*path, str(key)))


# --- what cmha takes ---


def _fit(pillar: Data, defaults: Data, version: str, notes: list[str]) -> Data:
    """The pair as a host would read it. What cmha refuses is taken out of the pillar, with a note."""
    ((name, pair),) = pillar["pairs"].items()
    major = min(int(version.partition(".")[0]), 3)
    while True:
        try:
            (model,) = site.site(pillar, defaults, declaration.check_whole)["pairs"]
            fitted: Data = corosync_settings.for_version(model, major, version)
            return fitted
        except SiteError as error:
            path = error.path.removeprefix(f"cmha:pairs:{name}:").split(":")
            if path[0] not in ("corosync", "pacemaker") or not _remove(pair, path):
                raise NotAdoptable(
                    f"cmha doesn't support the cluster's current settings ({error.line})",
                    "change that setting in the cluster first, or write the pillar by hand",
                ) from None
            notes.append(f"This setting is left out, because cmha would reject it: {error.line}")


def _put(place: Data, path: Sequence[Any], value: object) -> None:
    for key in path[:-1]:
        if not isinstance(place.get(key), dict):
            place[key] = {}
        place = place[key]
    place[path[-1]] = value


def _remove(place: Any, path: Sequence[str]) -> bool:
    """Removes what is at a path, and the mappings that this leaves empty. Returns whether it was there."""
    key = next((each for each in mapping(place) if str(each) == path[0]), None)
    if key is None:
        return False
    is_last = len(path) == 1 or not isinstance(place[key], dict)
    if not is_last and not _remove(place[key], path[1:]):
        return False
    if is_last or not place[key]:
        del place[key]
    return True
