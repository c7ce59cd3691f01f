"""
The site model: what the pillar ``cmha`` means, as a whole and for one host.

Pure functions: pillar data in, checked (by ``cmha_pillar``) and completed data out.
"""

import functools
import hashlib
import json

from _cmha.fencing import conflicts as cmha_fence_refusals
from _cmha.fencing import devices as cmha_fencing
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.fencing import protection, secret_files
from _cmha.fencing import sbd as cmha_sbd
from _cmha.fencing import short_form as cmha_fence_short
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import api_login, client_address, doubts, secrets, spelling, tolerated
from _cmha.pillar import corosync_conflicts as cmha_refusals
from _cmha.pillar import nodes as cmha_nodes
from _cmha.pillar import paths as cmha_places
from _cmha.pillar import resource_conflicts as cmha_resource_refusals
from _cmha.pillar import schema as cmha_pillar
from _cmha.pillar import validators as pillar_values
from _cmha.pillar.mistakes import Mistakes
from _cmha.pillar.validators import SiteError
from _cmha.util import limits
from _cmha.util.errors import refuse_all, suggest, with_advice
from _cmha.util.key_path import parts_of
from _cmha.util.mappings import mapping, overlaid

# The alert of cmha/defaults.yaml that feeds the events.
_ALERT = "cmha"


def site(pillar, defaults, check_cib):
    """
    Check a site's pillar and complete it with the defaults.

    pillar
        The value of the pillar key ``cmha``.
    defaults
        The content of ``cmha/defaults.yaml``.
    check_cib
        Called with a ``pacemaker`` section and its pillar path; returns it in its full form, or raises
        ValueError when the CIB couldn't hold it (``cib_declared.check_whole``).

    Returns a mapping: ``site`` (its name) and ``pairs``, a list in the pillar's order. A pair has
    ``pair`` (its name), ``role``, ``cluster_name``, ``nodes`` (a list of mappings with ``id``, ``name``,
    ``nodeid``, ``addresses`` (one a link) and ``address`` (the first), by ascending nodeid) and the settings
    ``corosync``, ``firewall``, ``pacemaker``, ``alerts``, ``timeouts``, ``agent_processes``, ``service``,
    ``resource``, ``port`` and ``start_on_boot``; ``qnetd``, ``platform`` and ``agent_stop`` where pillar has
    them; and ``agent_by_host``: whether it is left to the hosts by which agent the resource is run (see
    ``with_agent``), since the default is an init script and pillar names none. Of Corosync's key it only has
    the size: ``key_size`` in bytes, ``None`` without a key (see ``authkey``). ``places`` has the pillar path
    of all that pillar says of Corosync, for ``corosync_settings.for_version``; ``heard_by`` findings on
    other pairs that would hear it; ``doubts`` the warnings on its pillar, each a finding as a mapping.
    ``finds_device`` says that the quorum device's ``host`` is only its minion id, for want of an address.

    Raises SiteError, a ValueError, with each mistake that doesn't follow from another.
    """
    if pillar in (None, "", {}):
        raise SiteError(
            "cmha", "is missing", advice="describe the site under this key, as in pillar.example"
        )
    if excess := limits.excess(pillar, limits.PILLAR):
        path = functools.reduce(pillar_values.below, excess.keys, "cmha")
        raise SiteError(
            path, f"{excess.text}, which exceeds cmha's limits", advice="see docs/pillar.md, Limits"
        )
    pillar, tolerated_by_layer = tolerated.put_right(spelling.normalize(pillar))
    mistakes = Mistakes([])
    checked = mistakes.check(cmha_pillar.checked, pillar) or {}
    mistakes.check(_need_keys, checked, _NEEDED_BY_SITE, "cmha")
    mistakes.check(api_login.read, checked)
    by_pair = {}
    for name, said in checked.setdefault("pairs", {}).items():
        layers = ("cmha", f"cmha:roles:{said.get('role')}", f"cmha:pairs:{name}")
        by_pair[name] = Mistakes(mistakes.found, layers, checked.keys() - said.keys())
    made = (own.check(_pair, name, checked, defaults, own) for name, own in by_pair.items())
    pairs = [pair for pair in made if pair]
    place_of = functools.partial(cmha_places.of_pacemaker, checked)
    mistakes.check(cmha_nodes.refuse_shared, pairs)
    mistakes.check(cmha_refusals.shared_names, checked)
    mistakes.check(cmha_refusals.shared_cluster_names, pairs)
    mistakes.check(cmha_resource_refusals.second_manager, pairs, place_of, needs=["service"])
    mistakes.check(cmha_resource_refusals.held_twice, pairs, place_of)
    allowed = {name: _check_layers(checked, check_cib, own) for name, own in by_pair.items()}
    for pair in pairs:
        own, at = by_pair[pair["pair"]], place_of(pair)
        if not mistakes.found:
            found = [each for layer in own.layers for each in tolerated_by_layer.get(layer, ())]
            pair["doubts"] = [each.to_json() for each in (*found, *doubts.of_pair(pair, checked))]
        whole = own.check(_pacemaker, pair, allowed[pair["pair"]], check_cib, at, needs=["fencing"])
        if whole:
            pair["pacemaker"] = whole
            needs = ("pacemaker", "nodes", "corosync:quorum", "alerts")
            own.check(_judge_cib, pair, checked, defaults, at, needs=needs)
    refuse_all(mistakes.found)
    cmha_fencing.refuse_shared(pairs, functools.partial(cmha_places.of_device, checked))
    heard = cmha_refusals.heard_by_others(pairs)
    pairs = [
        {**pair, "heard_by": heard.get(pair["pair"], []), "serves": _served(pair)} for pair in pairs
    ]
    pairs = [pair if pair["alerts"] else without_alerts(pair) for pair in pairs]
    if checked.get("api"):
        pairs = [{**pair, "api_hosts": _list_api_hosts(pair, pairs)} for pair in pairs]
    return {"site": checked["site"], "pairs": pairs}


def _list_api_hosts(pair: dict, pairs: list[dict]) -> list[str]:
    """Who may ask the API around a stop of a server. MGMT's hosts come first: they have ``api:ca_file``."""
    asking = [*(each for each in pairs if each["role"] == "agent"), pair]
    return [node["id"] for each in asking for node in each["nodes"] if pair["role"] == "server"]


def _judge_cib(pair, checked, defaults, at):
    """Refuse what doesn't go with a pair's checked CIB, and note how the pair is fenced."""
    cmha_refusals.alone_at_start(pair, _of_corosync(pair))
    of_fencing = functools.partial(cmha_places.of_fencing, checked, pair["role"], pair["pair"])
    cmha_fencing.refuse_turned_off(pair, of_fencing)
    cmha_fencing.refuse_ignored_quorum(pair, at)
    own_alert = pair["pacemaker"]["alerts"].get(_ALERT)
    if pair["alerts"] and own_alert:
        cmha_refusals.own_alert(_ALERT, own_alert, defaults["pacemaker"]["alerts"][_ALERT], at)
    cmha_fencing.refuse_unused(pair, at)
    pair["fencing"].update(cmha_fencing.judged(pair, at))


def _served(pair):
    """The resource that a change of the cluster may not keep from being started."""
    return None if cmha_pillar.FAILOVER in pair["preflight"]["ignore"] else pair["resource"]


def of_host(pillar, minion_id):
    """
    A pillar with no other pair than that of a host: what is wrong about the others isn't its concern.

    pillar
        The value of the pillar key ``cmha``; it may not be checked yet.
    minion_id
        The host's minion id.

    Returns the pillar as it is, when no pair is found there that lists the host.
    """
    pairs = mapping(_at(pillar, "pairs"))
    own = {name: pair for name, pair in pairs.items() if minion_id in _listed_nodes(pair)}
    if not own:
        return pillar
    foreign = {
        minion for name, pair in pairs.items() if name not in own for minion in _listed_nodes(pair)
    }
    reduced = _without_devices_of(foreign, {**pillar, "pairs": own})
    roles = reduced.get("roles")
    if isinstance(roles, dict):
        reduced["roles"] = {
            name: _without_devices_of(foreign, role) for name, role in roles.items()
        }
    return reduced


def _without_devices_of(minions, place):
    """A layer of pillar that names no fence devices of these minions; it may not be checked yet."""
    nodes = _at(place, "fencing", "nodes")
    if not isinstance(nodes, dict):
        return place
    kept = {minion: each for minion, each in nodes.items() if minion not in minions}
    return {**place, "fencing": {**place["fencing"], "nodes": kept}}


def _listed_nodes(pair):
    return mapping(_at(pair, "nodes"))


def pair_of(site_model, minion_id):
    """
    Find the pair of a host.

    site_model
        What ``site`` returned.
    minion_id
        The host's minion id.

    Returns ``(pair, node)``. Raises SiteError when no pair lists the host.
    """
    for pair in site_model["pairs"]:
        for node in pair["nodes"]:
            if node["id"] == minion_id:
                return pair, node
            if node["id"].lower() == minion_id.lower():
                raise SiteError(
                    f"cmha:pairs:{pair['pair']}:nodes:{node['id']}",
                    f"differs in case from the minion id {minion_id}",
                    advice="write the id exactly as the minion has it",
                )
    known = [node["id"] for pair in site_model["pairs"] for node in pair["nodes"]]
    advice = with_advice(
        suggest(minion_id, known),
        "add the minion to the nodes of a pair, or don't assign cmha to this minion",
    )
    raise SiteError("cmha:pairs", f"no pair lists this minion, {minion_id}", advice=advice)


def digest(pillar):
    """
    A digest of a pillar, by which two views of it are compared without showing it. It covers no password.

    pillar
        The value of the pillar key ``cmha``.
    """
    # a pillar beyond the limits is refused, whatever else it says
    shown = limits.excess(pillar, limits.PILLAR) or secrets.leave_out(pillar)
    text = json.dumps(shown, sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()


def without_alerts(pair):
    """
    A pair whose alerts don't become events: its cluster's alert isn't declared, and goes where it was.

    pair
        A pair of what ``site`` returned.

    Returns the pair, changed.
    """
    declared, absent = pair["pacemaker"]["alerts"], pair["pacemaker"]["absent"]
    kept = {name: alert for name, alert in declared.items() if name != _ALERT}
    gone = {**absent, "alerts": [*absent.get("alerts", []), _ALERT]}
    pacemaker = {**pair["pacemaker"], "alerts": kept, "absent": gone}
    return {**pair, "alerts": False, "pacemaker": pacemaker}


def daemons(has_device):
    """
    The daemons of a pair's cluster, in the order in which they start.

    has_device
        Whether the pair has a quorum device.
    """
    return ["corosync", *(["corosync-qdevice"] if has_device else []), "pacemaker"]


def authkey(pillar, minion_id):
    """
    Corosync's key for a host, as pillar has it. The one function that gives it: no model, no mapping and no
    return of a job has it.

    pillar
        The value of the pillar key ``cmha``.
    minion_id
        The host's minion id.

    Returns bytes, or ``None`` when pillar has no key for the host. Raises SiteError when it is no key.
    """
    pillar = spelling.normalize(pillar)
    for name, pair in pillar["pairs"].items():
        if minion_id not in _listed_nodes(pair):
            continue
        places = (("pairs", name), ("roles", pair["role"]), ())
        for place in places:
            layer = mapping(_at(pillar, *place, "corosync"))
            if "authkey" in layer:
                return pillar_values.authkey(
                    layer["authkey"], ":".join(("cmha", *place, "corosync:authkey"))
                )
    return None


def with_agent(pair, agent):
    """
    A pair whose resource is run by another agent.

    pair
        A pair of what ``site`` returned.
    agent
        As in a primitive: ``systemd:cloudera-scm-server``.

    Returns the pair, changed.
    """
    primitives = pair["pacemaker"]["primitives"]
    primitive = {**primitives[pair["resource"]], "agent": agent}
    pacemaker = {**pair["pacemaker"], "primitives": {**primitives, pair["resource"]: primitive}}
    return {**pair, "pacemaker": pacemaker}


def at_boot(start_on_boot, has_device):
    """
    The services that start at boot on the hosts of a pair, as far as cmha has a say in it; the Cloudera
    service is Pacemaker's to start, and never among them.

    start_on_boot
        The pair's setting of that name.
    has_device
        Whether the pair has a quorum device.

    Returns a list of names. ``cmha-boot`` starts the cluster's daemons after a clean shutdown.
    """
    by_setting = {"never": [], "after_clean_shutdown": ["cmha-boot"], "always": daemons(has_device)}
    return by_setting[start_on_boot]


_NEEDED_BY_SITE = {"site": "site: east", "pairs": "pairs: {cms: …}, see pillar.example"}
_NEEDED_BY_PAIR = {
    "role": "role: server",
    "cluster_name": "cluster_name: cmf",
    "nodes": "nodes: {cms1: {nodeid: 1, address: 192.0.2.11}, cms2: {…}}",
}


def _need_keys(given, examples, path):
    refuse_all(
        SiteError(f"{path}:{key}", "is missing", advice=f"for example {example}")
        for key, example in examples.items()
        if key not in given
    )


def _pair(name, checked, defaults, mistakes):
    """A pair of the settings that are right; ``None`` where those don't make one."""
    path = f"cmha:pairs:{name}"
    own = checked["pairs"][name]
    mistakes.check(_need_keys, own, _NEEDED_BY_PAIR, path)
    nodes = mistakes.check(cmha_nodes.of_pair, own.get("nodes", {}), path)
    if not nodes or "role" not in own or mistakes.is_wrong("resource"):
        return None
    role = own["role"]
    declared = [
        _for_role(cmha_pillar.settings(checked), role, defaults),
        checked.get("roles", {}).get(role, {}),
        cmha_pillar.settings(own),
    ]
    by_default = [cmha_pillar.settings(defaults), defaults["roles"][role]]
    by_default += protection.list_defaults(declared, defaults)
    none = {"pair": name, "port": None, "qnetd": None, "platform": None}
    merged, layers = _merged(none, *by_default, *declared)
    of_agent = defaults["agents"].get(str(_agent(merged["resource"], merged)))
    if of_agent:
        by_default.append(
            {
                "timeouts": of_agent["timeouts"],
                "pacemaker": {"primitives": {merged["resource"]: of_agent["primitive"]}},
            }
        )
        merged, layers = _merged(none, *by_default, *declared)
    fencing = cmha_sbd.as_devices(merged, nodes)
    foreign = [minion for pair in checked["pairs"].values() for minion in _listed_nodes(pair)]
    at = functools.partial(cmha_places.of_fencing, checked, role, name)
    # the site's fencing may list the nodes of another pair, which may be the wrong ones
    if any(len(_listed_nodes(pair)) != 2 for pair in checked["pairs"].values()):
        foreign += fencing.get("nodes", ())
    given = {**merged, "fencing": fencing}
    in_short = mistakes.check(cmha_fence_short.layer, given, nodes, foreign, at, needs=["fencing"])
    devices = overlaid(cmha_sbd.layer(merged), in_short or {})
    with_devices = cmha_fencing.with_devices(devices, merged)
    if with_devices:
        by_default += [devices, with_devices]
        merged, layers = _merged(none, *by_default, *declared)
    merged["fencing"] = _fencing({**merged, "fencing": fencing}, nodes, declared)
    merged["finds_device"] = bool(merged["qnetd"]) and not any(
        _at(each, "corosync", "quorum", "device", "net", "host") for each in declared
    )
    merged.update(role=role, cluster_name=own.get("cluster_name", name), nodes=nodes)
    if "shared_directories" in own:
        merged["shared_directories"] = own["shared_directories"]
    if "client_address" in own:
        merged["clients"] = client_address.of_pair(own["client_address"], merged, checked)
    key = merged["corosync"].pop("authkey", None)
    merged["key_size"] = None if key is None else len(key)
    merged["places"] = cmha_places.of_corosync(checked, role, name)
    primitives = merged["pacemaker"]["primitives"]
    if merged["resource"] not in primitives:
        if mistakes.is_wrong("pacemaker:primitives"):
            return None
        raise SiteError(
            f"{path}:resource",
            f"{merged['resource']} isn't a primitive of this pair",
            advice=suggest(merged["resource"], primitives),
        )
    default = defaults["roles"][role]["resource"]
    _watch_like(primitives.get(default), primitives[merged["resource"]])
    if merged["resource"] != default and not any(_says_of(default, layer) for layer in declared):
        primitives.pop(default, None)  # of one service, two resources would be two
    _refuse_what_does_not_go_together(merged, checked, mistakes)
    merged["agent_by_host"] = _is_agent_by_host(
        merged["resource"], layers[: len(by_default)], layers[len(by_default) :]
    )
    return merged


def _fencing(pair, nodes, declared):
    """What the model keeps of a pair's ``fencing``, whose parameters are secrets."""
    is_default = protection.is_left_to_cmha(declared)
    is_boot_said = any("start_on_boot" in each for each in declared)
    sbd = cmha_sbd.set_up(pair, nodes, stays_out=is_boot_said and pair["start_on_boot"] == "never")
    return {
        "packages": cmha_fencing.packages(declared),
        "devices": cmha_fence_short.names(pair["fencing"], nodes),
        "said": cmha_fencing.said(declared),
        "sbd": sbd,
        "is_default": is_default,
        "is_manual": is_default and not sbd,
    }


def _for_role(layer, role, defaults):
    """Of what pillar says for all pairs, what it says of another role's resource is for that one's pairs; and
    so is the port, where a role has none."""
    if "port" not in defaults["roles"][role]:
        layer = {key: value for key, value in layer.items() if key != "port"}
    others = {each["resource"] for name, each in defaults["roles"].items() if name != role}
    primitives = mapping(mapping(layer.get("pacemaker")).get("primitives"))
    if not others & primitives.keys():
        return layer
    own = {name: each for name, each in primitives.items() if name not in others}
    return {**layer, "pacemaker": {**layer["pacemaker"], "primitives": own}}


def _watch_like(default, own):
    """A resource by another name is of the same service, and gets its operations where pillar names none."""
    if default and "operations" not in own and not str(own.get("agent", "@")).startswith("@"):
        own["operations"] = default["operations"]


def _merged(merged, *layers):
    """All layers of settings as one, and each of them without short forms."""
    spelt_out = []
    for layer in layers:
        spelt_out.append(_with_agent_spelt_out(layer, merged.get("resource")))
        fencing = fence_agents.of_one_agent(
            mapping(merged.get("fencing")), mapping(layer.get("fencing"))
        )
        merged = overlaid({**merged, "fencing": fencing}, spelt_out[-1])
    return merged, spelt_out


def _with_agent_spelt_out(layer, resource):
    """
    ``resource: systemd:x`` is short for: the primitive is the same as before, its agent is systemd:x. So is a
    text in place of a primitive: it would take the operations of a lower layer away.
    """
    primitives = mapping(mapping(layer.get("pacemaker")).get("primitives"))
    short = {name: {"agent": said} for name, said in primitives.items() if isinstance(said, str)}
    if short:
        longer = {**layer["pacemaker"], "primitives": {**primitives, **short}}
        layer = {**layer, "pacemaker": longer}
    agent = layer.get("resource", "")
    if ":" not in agent:
        return layer
    primitive = {"pacemaker": {"primitives": {resource: {"agent": agent}}}}
    return {**overlaid(layer, primitive), "resource": resource}


def _is_agent_by_host(resource, defaults, pillar):
    default = [_agent(resource, layer) for layer in defaults]
    return any(str(agent).startswith("lsb:") for agent in default) and not any(
        _agent(resource, layer) for layer in pillar
    )


def _agent(resource, layer):
    """The agent that one layer of settings names; it may not be checked yet."""
    said = _says_of(resource, layer)
    return said.get("agent") if isinstance(said, dict) else said


def _says_of(resource, layer):
    return _at(layer, "pacemaker", "primitives", resource)


def _at(place, *keys):
    for key in keys:
        place = mapping(place).get(key)
    return place


def _check_layers(checked, check_cib, mistakes):
    """
    Check what each layer of a pair says by itself, so that a mistake is named where it stands. An object may
    be spread over several; it is checked when they have become one. Returns the names that any layer allows.
    """
    paths = [f"{layer}:pacemaker" for layer in mistakes.layers]
    places = {path: said for path in paths if (said := _at(checked, *path.split(":")[1:]))}
    allowed = _allowed(places.values())
    for path, section in places.items():
        mistakes.check(cmha_refusals.reserved, section, path)
        alone = {key: value if key in _NOT_SPREAD else None for key, value in section.items()}
        if isinstance(section.get(_ALLOW), (list, type(None))):
            alone[_ALLOW] = allowed
        mistakes.check(_in_pillar, check_cib, alone, path, str)
    return allowed


def _pacemaker(pair, allowed, check_cib, at):
    declared = {**pair["pacemaker"], **({_ALLOW: allowed} if allowed else {})}
    _refuse_mistyped(mapping(declared.get("primitives")), at)
    cmha_fence_refusals.misread(declared, at)
    pacemaker = _in_pillar(check_cib, declared, _WHOLE, lambda path: at(*parts_of(path)[1:]))
    # Pacemaker takes it from Corosync once, and keeps it when Corosync's changes
    pacemaker["properties"].setdefault("cluster-name", pair["cluster_name"])
    primitives = cmha_fence_passwords.in_files(
        pacemaker["primitives"], pacemaker["templates"], pair["fencing"]["devices"]
    )
    return secret_files.in_files({**pacemaker, "primitives": primitives})


def _refuse_mistyped(primitives, at):
    """Who adds to a resource that is there names no agent: of another name it would be a second one."""
    there = [
        name
        for name, each in primitives.items()
        if mapping(each).get("agent") or isinstance(each, str)
    ]
    for name in primitives:
        meant = name not in there and cib_values.nearest(name, there, 0.8)
        if meant:
            raise SiteError(at("primitives", name), "has no agent", advice=f"did you mean {meant}?")


# A name that one place allows may stand in another
_ALLOW = "allow_unknown"
# All that pillar says of one pair, wherever that stands
_WHOLE = "pacemaker"


def _allowed(sections):
    lists = (section.get(_ALLOW) for section in sections)
    names = [name for each in lists if isinstance(each, list) for name in each]
    return [name for number, name in enumerate(names) if name not in names[:number]]


# What is checked where it stands; a set of values may need what another place declares
_NOT_SPREAD = (
    "properties", "rsc_defaults", "op_defaults", "node_descriptions", "node_scores", "node_attributes",
    "node_utilization", "absent", "purge", _ALLOW,
)  # fmt: skip


def _in_pillar(check, section, path, to_pillar_path):
    try:
        return check(section, path)
    except ValueError as error:  # InvalidCib, of whoever has imported that
        found = getattr(error, "mistakes", [error])
        refuse_all(
            SiteError(to_pillar_path(each.path), each.problem, advice=each.advice) for each in found
        )


def _of_corosync(pair):
    """A function that is called with keys below ``corosync``, and gives the pillar path."""
    return lambda *keys: cmha_places.place_of(
        pair["places"], pair["pair"], ":".join(map(str, keys))
    )


def _refuse_what_does_not_go_together(pair, checked, mistakes):
    for rule, *needs in (
        (cmha_refusals.device, "corosync:quorum:device"),
        (cmha_refusals.votes, "corosync:quorum", "nodes"),
        (cmha_refusals.heuristics,),
        (cmha_refusals.tie_breakers, "nodes"),
        (cmha_refusals.rings, "corosync:interface", "nodes"),
        (cmha_refusals.times, "corosync:totem"),
        (cmha_refusals.left_alone, "corosync:quorum", "nodes", "pacemaker"),
    ):
        mistakes.check(rule, pair, _of_corosync(pair), needs=needs)
    at = cmha_places.of_pacemaker(checked, pair)
    of_setting = functools.partial(cmha_places.of_setting, checked, pair)
    mistakes.check(cmha_resource_refusals.refuse, pair, at, of_setting, needs=["service"])
