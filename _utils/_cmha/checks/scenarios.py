"""
A CIB in another case than the one that there is: a node has died, or a move holds a resource.

Pure functions. The scheduler is asked what the cluster would do then (see ``crm_forecast``).
"""

import itertools
from xml.etree import ElementTree

from _cmha.cib import document as cib_document
from _cmha.cib import id_refs as cib_shared


def resolved(xml):
    """
    A CIB in which nothing stands for something else: what refers to an element by ``id-ref`` is a copy of it.
    So whatever there is can be taken away by itself. What only names ids, and decides nothing, is gone: ACLs.

    xml
        A CIB as text.

    Returns it as text.
    """
    root = ElementTree.fromstring(xml)
    configuration = root.find("configuration")
    for acls in configuration.findall("acls"):
        configuration.remove(acls)
    by_id = {
        each.get("id"): each
        for each in configuration.iter()
        if each.get("id") and each.tag not in cib_document.NO_IDS
    }
    # a copy may refer to something, too
    copies = itertools.count()
    referring = True
    while referring:
        referring = [each for each in configuration.iter() if each.get("id-ref") in by_id]
        _resolve(referring, by_id, copies)
    return ElementTree.tostring(root, encoding="unicode")


def _resolve(referring, by_id, copies):
    for number, each in zip(copies, referring):
        source = by_id[each.get("id-ref")]
        cib_shared.copied(each, source, f"{{}}-cmha{number}".format)


def without_node(xml, dead, left, quorate):
    """
    A CIB as those have it who are left when a node has died: what it ran is known, its passing attributes are
    gone, and another one is the DC.

    xml
        A CIB as text.
    dead, left
        The ids of the node that dies, and of one that is left.
    quorate
        Whether those who are left have quorum.

    Returns it as text.
    """
    root = ElementTree.fromstring(xml)
    root.set("have-quorum", "1" if quorate else "0")
    root.set("dc-uuid", left)
    for state in root.iterfind("status/node_state"):
        if state.get("id") == dead:
            state.attrib.update(in_ccm="false", crmd="offline", join="down", expected="member")
            for passing in state.findall("transient_attributes"):
                state.remove(passing)
    return ElementTree.tostring(root, encoding="unicode")


_HELD = "cmha-held"


def held(xml, resource, node):
    """
    A CIB in which a constraint holds a resource at a node, as a move does, and none of an earlier move does.

    xml
        A CIB as text.
    resource, node
        Their id and name.
    """
    root = ElementTree.fromstring(xml)
    constraints = root.find("configuration/constraints")
    for each in constraints.findall("rsc_location"):
        if each.get("id", "").startswith("cli-") and each.get("rsc") == resource:
            constraints.remove(each)
    holds = {"id": _HELD, "rsc": resource, "node": node, "score": "INFINITY"}
    ElementTree.SubElement(constraints, "rsc_location", holds)
    return ElementTree.tostring(root, encoding="unicode")


def released(xml):
    """
    The CIB without the constraint that ``held`` made.

    xml
        A CIB as text.
    """
    root = ElementTree.fromstring(xml)
    constraints = root.find("configuration/constraints")
    for each in constraints.findall(f"rsc_location[@id='{_HELD}']"):
        constraints.remove(each)
    return ElementTree.tostring(root, encoding="unicode")


def belongs(xml, resource, by_order=True):
    """
    What belongs to a resource, as its address: what is in its group, has a colocation with it, or with what
    belongs to it, or an order with one of these.

    xml
        A CIB as text.
    resource
        Its id.
    by_order
        Whether an order counts.

    Returns a set of ids of primitives.
    """
    root = ElementTree.fromstring(xml).find("configuration")
    held = {
        each.get("id"): {part.get("id") for part in each.iter("primitive")}
        for each in root.iterfind("resources//*")
        if each.find(".//primitive") is not None
    }
    tagged = {
        tag.get("id"): {part.get("id") for part in tag.iter("obj_ref")}
        for tag in root.iterfind("tags/tag")
    }
    # what runs on all hosts ties nothing to one of them
    everywhere = [root.iterfind(f"resources/{kind}") for kind in ("clone", "master", "bundle")]
    everywhere = {part.get("id") for found in everywhere for each in found for part in each.iter()}
    together = [
        _named(each, tagged) for each in root.iterfind("constraints/rsc_colocation") if _draws(each)
    ]
    together += [{name, *inner} for name, inner in held.items()]
    found, before = {resource}, None
    while found != before:
        before = found
        found = found.union(*(tie for tie in together if tie & found - everywhere))
    for each in root.iterfind("constraints/rsc_order") if by_order else ():
        named = _named(each, tagged)
        if named & before:
            found = found.union(named, *(held.get(name, ()) for name in named))
    return found - {resource, *held, *tagged}


def _named(constraint, tagged):
    """The resources that a constraint is about."""
    named = {constraint.get(key) for key in ("rsc", "with-rsc", "first", "then")} - {None}
    named |= {part.get("id") for part in constraint.iter("resource_ref")}
    return named.union(*(tagged.get(name, ()) for name in named))


def _draws(colocation):
    return not str(colocation.get("score", "")).startswith("-")
