"""
What a CIB says of fencing, and of what is done without quorum: is it on, by which devices, by a watchdog.

Pure functions.
"""

import re
from xml.etree import ElementTree

from _cmha.cib import configuration as cib
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.util import posix_regex

# The values of no-quorum-policy under which a half without quorum keeps what it runs
_GOES_ON = ("ignore", "freeze")

# Milliseconds, and how many times as long the fencer lets all of a fencing take
_USUAL_LIMIT, _MORE_THAN_THE_LIMIT = 60_000, 1.2

# Properties and defaults that say whether, when and from where a node is fenced
_OF_FENCING = re.compile(
    "stonith|fenc|no-quorum-policy|symmetric-cluster|cluster-recheck|target-role"
)
# What stands for the resources in it, the innermost first
_HOLDERS = ("groups", "clones", "tags")


def fences(xml, by_tools=None):
    """
    Whether fencing is on: as Pacemaker's tools say, or, where they don't, by what stands in the CIB.

    xml
        A CIB as text.
    by_tools
        What ``crm.status`` says, ``None`` from before Pacemaker 1.1.14.
    """
    if by_tools is not None:
        return by_tools
    return cib_values.fences(_properties(ElementTree.fromstring(xml)))


def goes_on_without_quorum(xml):
    """
    Whether a half without quorum keeps what it runs (``no-quorum-policy``).

    xml
        A CIB as text.
    """
    return cib_values.quorum_policy(_properties(ElementTree.fromstring(xml))) in _GOES_ON


def has_watchdog(xml):
    """
    Whether a watchdog fences: SBD without a disk.

    xml
        A CIB as text.
    """
    said = _properties(ElementTree.fromstring(xml))
    timeout = cib_values.duration(said.get("stonith-watchdog-timeout", "0"))
    return cib_values.is_true(said.get("have-watchdog", "")) and bool(timeout)


def foresee_watchdog(xml: str) -> str:
    """The CIB as it is once SBD runs, if it counts on a watchdog. Pacemaker itself notes that SBD runs."""
    root = ElementTree.fromstring(xml)
    if not cib_values.duration(_properties(root).get("stonith-watchdog-timeout", "0")):
        return xml
    for each in root.iterfind("configuration/crm_config/*/nvpair[@name='have-watchdog']"):
        each.set("value", "true")
    return ElementTree.tostring(root, encoding="unicode")


def gives_watchdog_up(properties):
    """
    Whether Pacemaker before version 2.1.8 ends a fencing by a watchdog before that has had its time, as
    failed.

    properties
        The cluster's properties, by name; or a CIB as text.

    Source: Pacemaker's pull request 3385.
    """
    if isinstance(properties, str):
        properties = _properties(ElementTree.fromstring(properties))
    time = cib_values.milliseconds(properties.get("stonith-watchdog-timeout"))
    limit = cib_values.milliseconds(properties.get("stonith-timeout")) or _USUAL_LIMIT
    return time >= _MORE_THAN_THE_LIMIT * limit


def waits_for_it(xml, resource):
    """
    Whether a resource is started elsewhere only when the node that is lost has been fenced.

    xml
        A CIB as text.
    resource
        Id of a primitive.

    Returns ``None`` where a set of values says it, which may have a rule: the scheduler knows.

    Source: "Pacemaker Explained", "Resource Meta-Attributes", ``requires``.
    """
    model = cib.model(xml)
    in_sets, plain = (
        cib_meta.nearest(model, resource, "requires", sets=sets)[0] for sets in (True, False)
    )
    if in_sets != plain:
        return None
    return str(plain).lower() not in ("quorum", "nothing")


def agents(xml, node=None):
    """
    The agents of the cluster's fence devices.

    xml
        A CIB as text.
    node
        The name of a node: only those that may be for it.

    Returns a list of texts as ``stonith:fence_ipmilan``.
    """
    return [
        device["agent"]
        for device in fence_devices(xml).values()
        if node is None or fence_agents.is_for(device.get("params", {}), node)
    ]


def devices(xml):
    """
    The names of the cluster's fence devices.

    xml
        A CIB as text.
    """
    return list(fence_devices(xml))


def fence_devices(xml):
    """
    The cluster's fence devices by name, each with what its template says. That of manual fencing is none.

    xml
        A CIB as text.
    """
    names = [
        ("primitives", each.get("id")) for each in ElementTree.fromstring(xml).iter("primitive")
    ]
    found = cib.with_templates(xml, names).items()
    return {
        name: each for (_, name), each in found if each and fence_agents.can_fence(each["agent"])
    }


def concerned(xml, declared, changes):
    """
    Those changes on which fencing depends: of its properties and levels, of a device, of what holds one, of
    where it may run, and of the attributes of nodes that these go by.

    xml
        A CIB as text.
    declared, changes
        What it shall hold, and what has to change for that, see ``cib.difference``.

    Returns a list of texts, each a section and a name: ``locations:elsewhere``.
    """
    if not changes:
        return []
    both = (cib.model(xml), declared)
    ids = _standing_for_devices(xml, both)
    nodes = _nodes_that_count(both, ids)
    return [
        f"{section}:{name}"
        for section, name in dict.fromkeys(tuple(path.split(":")[:2]) for path in changes)
        if any(_concerns(section, name, each.get(section, {}).get(name), ids) for each in both)
        or (section.startswith("node_attributes") and name in nodes)
    ]


def _standing_for_devices(xml, configurations):
    """The ids of fence devices, of their templates, and of what holds them."""
    ids = set(devices(xml))
    for section in ("templates", *_HOLDERS):
        ids |= {
            name
            for name, held in _of_all(configurations, section)
            if any(word in ids or fence_agents.is_one(word) for word in _words(held))
        }
    return ids


def _nodes_that_count(configurations, ids):
    """Those with an attribute that a level names, or a device's location."""
    named = {
        word
        for section in ("fencing_levels", "locations")
        for name, each in _of_all(configurations, section)
        if _concerns(section, name, each, ids)
        for word in " ".join(_words(each)).split()
    }
    return {
        node
        for section in ("node_attributes", "node_attributes_sets")
        for node, attributes in _of_all(configurations, section)
        if named.intersection(_words(attributes))
    }


def _of_all(configurations, section):
    return [item for each in configurations for item in each.get(section, {}).items()]


def _concerns(section, name, value, ids):
    if section.startswith(("properties", "rsc_defaults")):
        return any(map(_OF_FENCING.search, [name, *_words(value)]))
    if section == "locations" and value:
        return any(each in _words(value) or is_about(value, each) is not False for each in ids)
    return section == "fencing_levels" or name in ids


def _words(value):
    """All keys and values in it."""
    if isinstance(value, dict):
        return [*value, *_words(list(value.values()))]
    if isinstance(value, list):
        return [word for each in value for word in _words(each)]
    return [str(value)]


def is_about(location, resource):
    """
    Whether a location names a resource, by its id or by a pattern; ``None`` where nobody can tell.

    location
        As pillar has it.
    resource
        An id.

    Source: "Pacemaker Explained", "Location Properties": ``!`` before a pattern means all others.
    """
    pattern = location.get("rsc-pattern")
    if pattern is None:
        return location.get("rsc") == resource
    found = posix_regex.finds(pattern.removeprefix("!"), resource)
    return None if found is None else found != pattern.startswith("!")


def times(xml):
    """
    How long fence devices took to say whether a host is on, as Pacemaker remembers it.

    xml
        Text of a CIB with its status.

    Returns milliseconds by the device's id, the least of each; those that never answered are missing.
    """
    found = {}
    for resource in ElementTree.fromstring(xml).iterfind("status//lrm_resource[@class='stonith']"):
        for operation in resource.findall("lrm_rsc_op[@rc-code='0']"):
            taken = operation.get("exec-time", "")
            if operation.get("operation") in ("start", "monitor") and re.fullmatch(
                "[0-9]{1,9}", taken
            ):
                found.setdefault(resource.get("id"), []).append(int(taken))
    return {device: min(each) for device, each in found.items()}


def fencing_levels(xml, node):
    """
    By which devices a node is fenced, where a topology says so.

    xml
        A CIB as text.
    node
        The node's name.

    Returns a mapping of a level's index, a text, to its devices, a list of names; empty where no level is for
    that node.
    """
    root = ElementTree.fromstring(xml)
    attributes = {
        (each.get("name"), each.get("value"))
        for known in root.iterfind("configuration/nodes/node")
        if known.get("uname") == node
        for each in known.iterfind("instance_attributes/nvpair")
    }
    levels = [
        each
        for each in root.iterfind("configuration/fencing-topology/fencing-level")
        if re.fullmatch("0*[1-9]", each.get("index", ""))
    ]
    return levels_for(levels, node, attributes)


def levels_for(levels, node, attributes=()):
    """
    Those levels of a topology by which a node is fenced.

    levels
        A list of mappings of texts, or of elements of a CIB.
    node, attributes
        The node's name, and its attributes as a set of pairs of name and value.

    Returns what ``fencing_levels`` does.
    """
    # the fencer keeps a topology for each target, and takes the one by name, else the first that fits
    fitting = [each for each in levels if (each.get("target") or "").lower() == node.lower()]
    fitting += [each for each in levels if not each.get("target") and _fits(each, node, attributes)]
    found = {}
    for each in fitting:
        if _target(each) == _target(fitting[0]):
            found.setdefault(each.get("index"), []).extend(fence_agents.of_level(each))
    return found


def _target(level):
    # those by name differ in capitals at most
    by_name = level.get("target") is not None
    return by_name or tuple(
        level.get(key) for key in ("target-pattern", "target-attribute", "target-value")
    )


def _fits(level, node, attributes):
    pattern = level.get("target-pattern")
    if pattern is None:
        return (level.get("target-attribute"), level.get("target-value")) in attributes
    return posix_regex.finds(pattern, node)


def _comes_later(properties):
    return (
        properties.find("rule") is not None,
        properties.get("id") != "cib-bootstrap-options",
        -cib_values.rank(properties.get("score", "0")),
    )


def _properties(root):
    """The cluster's properties by name. Of those that stand there twice one without a rule counts, which may
    be over; then that of the set with this name, as for Pacemaker, and that of the highest score."""
    sets = root.findall("configuration/crm_config/*")
    said = {}
    for each in sorted(sets, key=_comes_later):
        for pair in each.iter("nvpair"):
            said.setdefault(cib_values.property_name(pair.get("name", "")), pair.get("value", ""))
    return said
