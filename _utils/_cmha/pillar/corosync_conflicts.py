"""
What in a site's pillar doesn't go together, though each value by itself is one that it may be.

Pure functions: what was checked key by key in, and a ``SiteError`` for the first thing that is wrong.
Sources: ``corosync-qdevice(8)``, ``votequorum(5)``.
"""

from _cmha.cib.objects import MAINTENANCE
from _cmha.corosync import totem as corosync_totem
from _cmha.pacemaker import values as cib_values
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK
from _cmha.pillar.validators import SiteError
from _cmha.util import masking
from _cmha.util.findings import WARNING, Finding
from _cmha.util.mappings import mapping

_MOST_COMMANDS = 32


def beside(pillar):
    """
    Refuse settings that stand beside ``cmha`` and not below it, as after a wrong indentation: nobody would
    read them there, and the hosts would run without fencing, or without a quorum device.

    pillar
        A minion's whole pillar, which isn't checked yet. What it has for other formulas is right.
    """
    cmha = mapping(pillar.get("cmha"))
    if "cmha" in pillar and not cmha and any(str(key).startswith("\xa0") for key in pillar):
        raise SiteError(
            "cmha",
            "is empty, because its keys are indented with no-break spaces",
            advice="use plain spaces",
        )
    layers = [cmha, *mapping(cmha.get("roles")).values(), *mapping(cmha.get("pairs")).values()]
    for key, is_ours in _OURS.items():
        if is_ours(pillar.get(key)) and not any(key in mapping(layer) for layer in layers):
            raise SiteError(
                key,
                "is at the top level of the pillar, where cmha ignores it",
                advice=f"indent it so that it becomes cmha:{key}",
            )


# By setting, whether what stands there can be for cmha alone: other formulas have such keys, too
_OURS = {
    "fencing": lambda said: bool({"agent", "sbd"} & mapping(said).keys()),
    "corosync": lambda said: "device" in mapping(mapping(said).get("quorum")),
    "qnetd": lambda said: isinstance(said, str),
    "start_on_boot": ("never", "after_clean_shutdown", "always").__contains__,
}


def alike(names):
    """
    Refuse two names that are the same, or the same but for capital letters: hosts and files can't tell them
    apart, and people even less.

    names
        A list of tuples: the name, its pillar path, and whose it is, for the message.
    """
    seen = {}
    for name, path, whose in names:
        same, before = seen.setdefault(name.lower(), (name, whose))
        if before != whose:
            problem = (
                f"is also used by {before}"
                if same == name
                else f"differs only in case from {same}, which is used by {before}"
            )
            raise SiteError(path, f"{name} {problem}", advice="use a unique name")


def shared_names(checked):
    """
    Refuse names that a site has twice: of pairs, and of hosts by their minion id.

    checked
        The pillar, as ``cmha_pillar.checked`` returns it.
    """
    pairs = checked["pairs"]
    alike([(name, f"cmha:pairs:{name}", f"pair {name}") for name in pairs])
    alike(
        [
            (node, f"cmha:pairs:{name}:nodes:{node}", f"host {node} of pair {name}")
            for name, pair in pairs.items()
            for node in pair.get("nodes", {})
        ]
    )


def shared_cluster_names(pairs):
    """
    Refuse one name for two clusters where it tells them apart: at a quorum device, and in the multicast
    address that Corosync makes of it.

    pairs
        All of the site.
    """
    with_device = [pair for pair in pairs if pair["corosync"]["quorum"].get("device")]
    multicast = [pair for pair in pairs if pair["corosync"]["totem"]["transport"] == "udp"]
    for those in (with_device, multicast):
        alike(
            [
                (
                    pair["cluster_name"],
                    f"cmha:pairs:{pair['pair']}:cluster_name",
                    f"pair {pair['pair']}",
                )
                for pair in those
            ]
        )


def votes(pair, at):
    """
    Refuse votes that don't add up.

    pair
        A pair with its ``nodes``, and with ``corosync`` as all layers of pillar and defaults make it.
    at
        Called with keys below ``corosync``; gives the pillar path.
    """
    quorum = pair["corosync"]["quorum"]
    of_nodes = [node.get("quorum_votes", 1) for node in pair["nodes"]]
    device = quorum.get("device")
    if device and quorum.get("allow_downscale"):
        raise SiteError(
            at("quorum", "allow_downscale"),
            "can't be combined with a quorum device, because Corosync would fail to start",
            advice="remove this setting",
        )
    if device and "expected_votes" in quorum and "votes" not in device:
        raise SiteError(
            at("quorum", "device", "votes"),
            "is missing, but Corosync requires it when expected_votes is set",
            advice="remove expected_votes",
        )
    all_votes = sum(of_nodes) + (device.get("votes", 1) if device else 0)
    expected = quorum.get("expected_votes", all_votes)
    if expected != all_votes:
        raise SiteError(
            at("quorum", "expected_votes"),
            f"is {expected}, but the votes of the nodes{' and the device' if device else ''} add up to "
            f"{all_votes}",
            advice="remove this setting",
        )
    alone = quorum.get("two_node") and not device and not quorum.get("auto_tie_breaker")
    for node, count in zip(pair["nodes"], of_nodes):
        if (count < 1 and alone) or (count != 1 and device):
            why = "two_node" if alone else "a quorum device"
            raise SiteError(
                f"cmha:pairs:{pair['pair']}:nodes:{node['id']}:quorum_votes",
                f"can't be combined with {why}, which requires one vote for each node",
                advice="remove this setting",
            )


def reserved(section, path):
    """
    Refuse what cmha itself, or a person who works on the cluster, writes into it, and takes out again.

    section
        A ``pacemaker`` section as pillar has it; it may not be checked yet.
    path
        Its pillar path.
    """
    said = mapping(mapping(section).get("properties"))
    absent = mapping(mapping(section).get("absent")).get("properties") or ()
    if MAINTENANCE_MARK in said:
        raise SiteError(
            f"{path}:properties:{MAINTENANCE_MARK}",
            "is reserved: cmha sets this property while a change is in progress",
            advice="remove it from pillar",
        )
    for where, names in (("properties", said), ("absent:properties", absent)):
        if PAUSE_MARK in names:
            raise SiteError(
                f"{path}:{where}:{PAUSE_MARK}",
                "is reserved: salt-run cmha.pause sets this property",
                advice="remove it from pillar",
            )
        if MAINTENANCE in names:
            raise SiteError(
                f"{path}:{where}:{MAINTENANCE}",
                "don't set maintenance-mode in pillar",
                advice="use cmha.pause",
            )


def own_alert(name, alert, default, at):
    """
    Refuse another agent, or other recipients, for the alert that feeds the events: cmha writes that agent,
    and hears what it leaves for that recipient.

    name
        The alert's name.
    alert
        As the pair's cluster would get it.
    default
        As ``cmha/defaults.yaml`` declares it.
    at
        Called with keys below ``pacemaker``; gives the pillar path.
    """
    recipients = {key: each["value"] for key, each in alert["recipients"].items()}
    for key, said in (("path", alert["path"]), ("recipients", recipients)):
        if said != default[key]:
            raise SiteError(
                at("alerts", name, key),
                "can't be changed, because cmha uses this alert to receive cluster events",
                advice="remove this setting, and give your own alert a different name",
            )


def left_alone(pair, at):
    """
    Refuse votes by which no node that is left has quorum, where what has none starts nothing.

    pair, at
        See ``votes``. The pair has its ``pacemaker``, too, which may not be checked yet.
    """
    quorum, pacemaker = pair["corosync"]["quorum"], pair["pacemaker"]
    policy = _policy(pacemaker)
    if policy not in _STARTS_NOTHING or quorum.get("device"):
        return
    if quorum.get("auto_tie_breaker"):
        raise SiteError(
            at("quorum", "auto_tie_breaker"),
            f"gives quorum to one fixed node, and no-quorum-policy is {policy}: if that node dies, its "
            "peer can't start the service",
            advice="remove auto_tie_breaker, or declare a quorum device",
        )
    if quorum.get("two_node"):
        return
    votes = [node.get("quorum_votes", 1) for node in pair["nodes"]]
    if not any(2 * each > sum(votes) for each in votes):
        raise SiteError(
            at("quorum", "two_node"),
            f"is 0, and no-quorum-policy is {policy}: if one node fails, the surviving node loses quorum "
            "and can't start the service",
            advice="remove two_node, or declare a quorum device",
        )


def alone_at_start(pair, at):
    """
    Refuse that a host which starts alone has quorum, where it fences: it would end the one that serves.

    pair, at
        See ``votes``. The pair has its ``pacemaker``, too.
    """
    quorum = pair["corosync"]["quorum"]
    said = quorum.get("wait_for_all")
    alone = (
        quorum.get("two_node") and not quorum.get("device") and said is not None and not int(said)
    )
    can_fence = (
        cib_values.fences(pair["pacemaker"]["properties"]) and not pair["fencing"]["is_manual"]
    )
    if alone and can_fence:
        raise SiteError(
            at("quorum", "wait_for_all"),
            "is 0, so a host that boots while the network between the hosts is cut would fence the active "
            "host",
            advice="remove this setting",
        )


_STARTS_NOTHING = ("stop", "freeze", "demote", "suicide", "fence")


def _policy(pacemaker):
    """What pillar says for all of the cluster; ``None`` where a set of properties says it, too."""
    said = pacemaker.get("properties")
    sets = map(mapping, mapping(pacemaker.get("properties_sets")).values())
    if any("no-quorum-policy" in mapping(each.get("values")) for each in sets):
        return None
    return cib_values.quorum_policy(said) if isinstance(said, dict) else None


def times(pair, at):
    """
    Refuse times that no Corosync takes.

    pair, at
        See ``votes``.
    """
    wrong = corosync_totem.wrong_time(pair["corosync"]["totem"], None)
    if wrong:
        raise SiteError.of(at("totem", wrong[0]), wrong[1])


def tie_breakers(pair, at):
    """
    Refuse a tie breaker that is no node of the pair.

    pair, at
        See ``votes``.
    """
    quorum = pair["corosync"]["quorum"]
    device = quorum.get("device", {}).get("net", {})
    ids = [node["nodeid"] for node in pair["nodes"]]
    for keys, value in (
        (("quorum", "auto_tie_breaker_node"), quorum.get("auto_tie_breaker_node")),
        (("quorum", "device", "net", "tie_breaker"), device.get("tie_breaker")),
    ):
        said = "" if value is None else str(value)
        named = [int(word) for word in said.split() if word.isdecimal()]
        for each in named:
            if each not in ids:
                known = " and ".join(map(str, ids))
                raise SiteError(
                    at(*keys),
                    f"no node of this pair has the nodeid {each}",
                    advice=f"use one of the nodeids {known}",
                )


def device(pair, at):
    """
    Refuse a quorum device that can't be one, or not this pair's.

    pair, at
        See ``votes``.
    """
    declared = pair["corosync"]["quorum"].get("device")
    names = {each: node["id"] for node in pair["nodes"] for each in _names(node)}
    if pair["qnetd"] and _node_of(str(pair["qnetd"]), names):
        raise SiteError(
            f"cmha:pairs:{pair['pair']}:qnetd",
            f"{pair['qnetd']} is a node of this pair, but the quorum device must be a third host",
        )
    if declared is None:
        return
    net = declared.get("net", {})
    for keys, value in ((("model",), declared.get("model")), (("net", "host"), net.get("host"))):
        if not value:
            raise SiteError(at("quorum", "device", *keys), "is missing")
    node = _node_of(net["host"], names)
    if node:
        raise SiteError(
            at("quorum", "device", "net", "host"),
            f"{net['host']} is the node {node} of this pair, but the quorum device must be a third host",
        )
    if declared.get("votes", 1) != 1:
        raise SiteError(
            at("quorum", "device", "votes"),
            "must be 1: the quorum device of a pair has one vote, even with the algorithm "
            f"{net.get('algorithm', 'ffsplit')}",
            advice="remove this setting",
        )
    if pair["qnetd"] and net.get("port", corosync_totem.QNETD_PORT) != corosync_totem.QNETD_PORT:
        raise SiteError(
            at("quorum", "device", "net", "port"),
            f"must be {corosync_totem.QNETD_PORT}, the port of the corosync-qnetd that cmha sets up (see "
            "the key qnetd)",
            advice="remove this setting",
        )


def heuristics(pair, at):
    """
    Refuse more commands than the quorum device's heuristics run.

    pair, at
        See ``votes``.
    """
    declared = pair["corosync"]["quorum"].get("device", {}).get("heuristics")
    if not declared:
        return
    commands = [key for key in declared if key.startswith("exec_")]
    for key in commands:
        if masking.is_masked(declared[key]):
            raise SiteError(
                at("quorum", "device", "heuristics", key),
                "contains a masked secret instead of the real value",
                advice="copy the command from corosync.conf",
            )
    if len(commands) > _MOST_COMMANDS:
        raise SiteError(
            at("quorum", "device", "heuristics"),
            f"has {len(commands)} commands, but corosync-qdevice runs at most {_MOST_COMMANDS}",
        )


def rings(pair, at):
    """
    Refuse rings of a pair that hear each other. Corosync 2.4 doesn't start with such, others mix them up.

    pair, at
        See ``votes``.
    """
    heard = corosync_totem.groups(pair)
    for number, each in heard.items():
        for ring in range(number):
            if ring in heard and corosync_totem.meet(each, heard[ring]):
                raise SiteError(
                    at("interface", number, "mcastport"),
                    f"the address {each[0]} and port {each[1]} conflict with those of interface {ring}",
                    advice="use ports that differ by at least 2",
                )


def heard_by_others(pairs):
    """
    Pairs whose nodes would hear each other, and be one cluster, where one network carries what both say.

    pairs
        All of the site.

    Returns findings by pair, for those that come later in the list.
    """
    found = {}
    for index, pair in enumerate(pairs):
        for other in pairs[:index]:
            met = next(
                (
                    one
                    for one in corosync_totem.groups(pair).values()
                    for each in corosync_totem.groups(other).values()
                    if corosync_totem.meet(one, each)
                ),
                None,
            )
            if met:
                found.setdefault(pair["pair"], []).append(
                    Finding(
                        "multicast-shared",
                        WARNING,
                        f"Corosync of pair {other['pair']} also uses the address {met[0]} and port {met[1]}, "
                        "so on a shared network the two pairs would merge into one cluster",
                        "give the pairs mcastport values that differ by at least 2",
                    )
                )
    return found


def _names(node):
    return [node["id"].lower(), node["name"].lower(), *node["addresses"]]


def _node_of(host, names):
    """The node that a host is, by one of its names, or by its minion id without the domain."""
    host = host.lower().rstrip(".")
    if host in names:
        return names[host]
    of_id = (node for node in names.values() if node.lower().startswith(f"{host}."))
    return next(of_id, None) if "." not in host else None
