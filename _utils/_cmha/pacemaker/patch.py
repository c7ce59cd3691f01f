"""
Patches of a CIB: for which version of it one is meant, and how it is made to fit the one that is there now.

Source: ``cibadmin(8)``, ``crm_diff(8)``.
"""

from xml.etree import ElementTree

# Where a patch of format 1 has the version of what it was made from, and of what it makes of it. The cluster
# raises the epoch by itself.
_VERSIONED = ("diff-removed", "diff-added", "cib")


def version(xml):
    """
    The version of a CIB: admin_epoch, epoch and num_updates, of which the last counts the status too.

    xml
        Text of a CIB.
    """
    root = ElementTree.fromstring(xml)
    return tuple(root.get(name, "0") for name in ("admin_epoch", "epoch", "num_updates"))


# What the id of an object begins with where the patch has to make it anew
_ANEW = "cmha-anew-"


def comparable(before, after):
    """
    A CIB before a change as ``crm_diff`` has to see it. That takes an element without an id, one that stands
    for another by ``id-ref``, for any other of its kind, and then makes a patch that no cluster takes. An
    object that has other such elements after the change gets another id here: so the patch takes it out, and
    puts it in as it is then, at once.

    before, after
        Texts of the CIB.
    """
    if "id-ref" not in before:
        return before
    root, then = ElementTree.fromstring(before), ElementTree.fromstring(after)
    stay = {each.get("id"): _without_id(each) for each in then.iterfind("configuration//*[@id]")}
    for each in root.iterfind("configuration//*[@id]"):
        if each.get("id") in stay and _without_id(each) != stay[each.get("id")]:
            each.set("id", _ANEW + each.get("id"))
    return ElementTree.tostring(root, encoding="unicode")


def _without_id(element):
    return [(each.tag, each.get("id-ref")) for each in element if each.get("id-ref")]


def would_overwrite(before, after, now):
    """
    Whether the patch from one CIB to another would undo what somebody has edited since. A patch has all
    attributes of an element that it changes, and the whole of one that it moves or makes anew.

    before, after, now
        Texts of the CIB: those that the patch was made from, and the one that it would be applied to.
    """
    old, new, current = map(_by_path, (before, after, now))
    for path, element in old.items():
        is_replaced = path not in new or _without_id(new[path]) != _without_id(element)
        if not is_replaced and new[path].attrib == element.attrib:
            continue
        if path not in current or current[path].attrib != element.attrib:
            return True
        if is_replaced and _content(current[path]) != _content(element):
            return True
    return False


def _by_path(xml):
    """The elements of the configuration."""
    found = {}

    def collect(element, above):
        path = (*above, element.tag, element.get("id") or element.get("id-ref"))
        found[path] = element
        for child in element:
            collect(child, path)

    collect(ElementTree.fromstring(xml).find("configuration"), ())
    return found


def _content(element):
    return [(each.tag, each.attrib) for each in element.iter()]


def onto(patch, xml, exact=False):
    """
    A patch for a CIB as it is: one that the cluster refuses when the configuration has moved since, but
    not when only the status did.

    patch
        Output of ``crm_diff``, format 1 or 2, with versions; it may have been made from an earlier CIB.
    xml
        Text of the CIB that it is meant for.
    exact
        Make it one that is refused when the status has moved too: Pacemaker before 1.1.12 takes no other.

    The version of a CIB is admin_epoch, epoch and num_updates; the last one counts status updates,
    which never rest on a live cluster. The digest covers the status too.

    From Pacemaker 3.0.2 on, a version in a patch must have all three numbers. So a patch of format 2 names no
    source, and the next epoch as its target: Pacemaker takes it only while one of the target's numbers is
    above the CIB's, that is, until somebody edits. Every node applies the patch, so its form must not depend
    on one node's version. Source: Pacemaker's ``lib/common/patchset.c``, ``check_patchset_versions``.
    """
    root = ElementTree.fromstring(patch.replace(_ANEW, ""))
    root.attrib.pop("digest", None)
    if exact:
        return _with_versions(root, version(xml))
    versions = root.find("version")
    if versions is not None:
        versions.remove(versions.find("source"))
        return _with_versions(root, version(xml))
    now = ElementTree.fromstring(xml)
    for element in root.iter():
        if element.tag in _VERSIONED:
            element.attrib.pop("num_updates", None)
            for name in ("admin_epoch", "epoch"):
                if name in element.attrib:
                    element.set(name, now.get(name, "0"))
    return ElementTree.tostring(root, encoding="unicode")


def _with_versions(root, now):
    admin_epoch, epoch, num_updates = now
    before = {"admin_epoch": admin_epoch, "epoch": epoch, "num_updates": num_updates}
    after = {**before, "epoch": str(int(epoch) + 1), "num_updates": "0"}
    for place, numbers in (
        ("version/source", before),
        ("version/target", after),
        ("diff-removed", before),
        ("diff-removed/cib", before),
        ("diff-added", after),
        ("diff-added/cib", after),
    ):
        for element in root.findall(place):
            element.attrib.update(numbers)
    return ElementTree.tostring(root, encoding="unicode")
