"""
What could keep a resource from a node, found in a CIB; and the same CIB without some of it.

Pure functions. Nothing here knows how the scheduler decides: whoever wants to know what is in the way takes
things away and asks it again (see ``crm_forecast``).
"""

import re
import time
from xml.etree import ElementTree

from _cmha.cib import configuration as cib
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.util.findings import WARNING, Finding

# By property, the value with which it keeps nothing from anywhere. What has no such value isn't in the way.
_HARMLESS = {
    "maintenance-mode": "false",
    "stop-all-resources": "false",
    "symmetric-cluster": "true",
    "is-managed-default": "true",
    "node-health-strategy": "none",
    "placement-strategy": "default",
    "no-quorum-policy": "ignore",
    "stonith-enabled": "false",
    "shutdown-lock": "false",
}
_WHY = {
    "no-quorum-policy": "the surviving node would have no quorum",
    "stonith-enabled": "no working fence device can fence the other node",
}
# Of those, Pacemaker's defaults that aren't harmless
_UNSET = {"no-quorum-policy": "stop", "stonith-enabled": "true"}

# Meta attributes that can keep a resource stopped, or from a node
_HINDRANCES = (
    "is-managed",
    "maintenance",
    "target-role",
    "migration-threshold",
    "requires",
    "clone-max",
    "clone-node-max",
    "resource-stickiness",
)

# What has meta attributes among the resources, and is none to crm_resource
_NO_RESOURCES = ("template", "op")

# Exit codes of what went well: OCF's success, not running, promoted; and, in a history, an action under way
_WENT_WELL = ("0", "7", "8", "193", "-1")

_FAILURE = re.compile(r"(?:fail-count|last-failure)-(?P<resource>[^#]+)(?:#.*)?")


class Obstacle:
    """
    Something that can be taken away: the elements that go; or the one whose value becomes harmless; or the
    cluster's property, a name and a harmless value, that is set since its default is in the way.
    """

    def __init__(
        self, what, remedy, elements, harmless=None, unset=None, *, code="failover-blocked"
    ):
        self.what, self.remedy, self.code = what, remedy, code
        self.elements, self.harmless, self.unset = elements, harmless, unset

    @property
    def line(self):
        return self.finding.line

    @property
    def finding(self):
        return Finding(self.code, WARNING, self.what, self.remedy or None)


def obstacles(xml, node, dead):
    """
    What could keep resources from a node, when another one dies.

    xml
        A CIB as text, with its status.
    node
        The node's name.
    dead
        The name of the one that dies. What it runs in maintenance isn't started anywhere else.

    Returns a list of obstacles, what explains most first: failures; what is said of resources, of the
    node, of the cluster; constraints.
    """
    root = ElementTree.fromstring(xml)
    number = {element: index for index, element in enumerate(root.iter())}

    def of(found, code):
        return [
            Obstacle(what, remedy, [number[each] for each in elements], harmless, code=code)
            for what, remedy, elements, harmless in found
        ]

    of_nodes = [*_of_the_node(root, node), *_of_the_node(root, dead, only=("maintenance",))]
    return [
        *of(_failures(root, node), code="resource-failed"),
        *of(_of_resources(root), code="blocked-by-meta-attribute"),
        *of(of_nodes, code="blocked-by-node-attribute"),
        *(
            each
            for name, found in _of_the_cluster(root)
            for each in of([found], _code_of_property(name))
        ),
        *of(_constraints(root), code="blocked-by-constraint"),
        *_defaults(),
    ]


def without(xml, taken_away):
    """
    A CIB in which some of its obstacles aren't there.

    xml
        The CIB as text.
    taken_away
        Some of the list that ``obstacles`` made of it.

    Returns it as text.
    """
    root = ElementTree.fromstring(xml)
    elements = list(root.iter())
    parents = {child: parent for parent in elements for child in parent}
    for obstacle in taken_away:
        for index in obstacle.elements:
            if obstacle.harmless is not None:
                elements[index].set("value", obstacle.harmless)
            else:
                parents[elements[index]].remove(elements[index])
        if obstacle.unset:
            _set(root, *obstacle.unset)
    return ElementTree.tostring(root, encoding="unicode")


def search(suspects):
    """
    Look for the fewest of a list that have to go together, each of them needed; of several such, for the one
    with what stands earlier in the list. It asks some two times the logarithm of the list's length, for each
    one found.

    suspects
        A list. That none of it is gone doesn't suffice: whoever searches has seen that.

    Returns a search. While its ``part`` is a list, it wants to be told whether that it is gone suffices, by
    ``tell``. In the end that is ``None``, and ``found`` a list, or ``None`` when not even all of it suffices.
    It isn't given a function to ask: Salt's loader has no ``__salt__`` for one that is called from here.
    """
    return _Search(suspects)


class _Search:
    def __init__(self, suspects):
        self.found = None
        self._asking = _smallest(suspects)
        self.part = next(self._asking)

    def tell(self, suffices):
        try:
            self.part = self._asking.send(suffices)
        except StopIteration as end:
            self.part, self.found = None, end.value


def _smallest(suspects):
    if not (yield suspects):
        return None
    return (yield from _needed([], [], suspects)) if suspects else []


def _needed(gone, just_gone, suspects):
    if just_gone and (yield gone):
        return []
    if len(suspects) == 1:
        return suspects
    half = len(suspects) // 2
    earlier, later = suspects[:half], suspects[half:]
    of_later = yield from _needed(gone + earlier, earlier, later)
    of_earlier = yield from _needed(gone + of_later, of_later, earlier)
    return of_earlier + of_later


# The end that the ids of copies have
_COPIED = re.compile(r"(-cmha\d+)+$")


def forgiven(xml, node, cleared):
    """
    A CIB in which nothing has failed on a node, and some constraints are gone. Of a node that is away nothing
    is known any more: Pacemaker asks it anew when it joins, and what it ran doesn't run there.

    xml
        A CIB as text.
    node
        The node's name.
    cleared
        Ids of constraints.
    """
    root = ElementTree.fromstring(xml)
    parents = {child: parent for parent in root.iter() for child in parent}
    gone = [each for _, _, elements, _ in _failures(root, node) for each in elements]
    gone += root.findall(
        f"status/node_state[@uname='{_quoted(node)}'][@join='down']/lrm/lrm_resources"
    )
    gone += [
        each for each in root.iterfind("configuration/constraints/*") if each.get("id") in cleared
    ]
    for each in gone:
        parents[each].remove(each)
    return ElementTree.tostring(root, encoding="unicode")


# --- what there is -------------------------------------------------------------------------------


def _failures(root, node):
    """What failed there, each resource's count and history as one."""
    by_resource = {}
    for state in root.findall(f"status/node_state[@uname='{_quoted(node)}']"):
        for pair in state.iterfind("transient_attributes//nvpair"):
            match = _FAILURE.fullmatch(pair.get("name", ""))
            if match:
                by_resource.setdefault(match["resource"], []).append(pair)
        for history in state.iterfind("lrm/lrm_resources/lrm_resource"):
            if any(map(_is_failure, history)):
                by_resource.setdefault(history.get("id"), []).append(history)
    declared = cib.model(ElementTree.tostring(root, encoding="unicode")) if by_resource else {}
    for resource, elements in by_resource.items():
        yield (
            f"{resource} has failed on {node}{_count(elements)}{_end(declared, resource, elements)}",
            f"fix the cause, then run crm_resource --cleanup --resource {resource}",
            elements,
            None,
        )


def _end(declared, resource, elements):
    """Until when Pacemaker counts a failure; nothing where it does so until somebody cleans it up."""
    said, _ = cib_meta.nearest(declared, resource, "failure-timeout", sets=False)
    after = cib_values.milliseconds(said) / 1000
    since = [each.get("last-rc-change") for each in elements]
    since += [each.get("value") for each in elements if "last-failure-" in each.get("name", "")]
    times = [int(each) for each in since if re.fullmatch("[1-9][0-9]{0,11}", each or "")]
    if not after or not times:
        return ""
    end = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(max(times) + after))
    return f", and that failure expires at {end} (failure-timeout)"


def _is_failure(operation):
    """One that wasn't running, where it should have been, failed, too: Pacemaker notes what it expected."""
    code, expected = operation.get("rc-code"), operation.get("transition-key", "").split(":")[2:3]
    return code not in _WENT_WELL or (code == "7" and expected == ["0"])


def _count(elements):
    counts = [
        each.get("value") for each in elements if each.get("name", "").startswith("fail-count-")
    ]
    return f" (fail count {counts[0]})" if counts else ""


def _of_resources(root):
    for owner in root.iterfind("configuration/resources//*[meta_attributes]"):
        for pair in owner.iterfind("meta_attributes/nvpair"):
            if cib_values.property_name(pair.get("name", "")) in _HINDRANCES:
                yield _said_of(owner, pair)
    for pair in root.iterfind("configuration/rsc_defaults//nvpair"):
        if pair.get("name") in _HINDRANCES:
            name, value = pair.get("name"), pair.get("value")
            remedy = f"crm_attribute --type rsc_defaults --name {name} --delete"
            remedy = _removal(pair, root.iterfind("configuration/rsc_defaults//nvpair"), remedy)
            yield f"rsc_defaults has {name}={value}", remedy, [pair], None


def _said_of(owner, pair):
    name, value, resource = pair.get("name"), pair.get("value"), owner.get("id")
    # of what holds others, crm_resource takes away what one of those says
    alike = owner.iterfind(".//meta_attributes/nvpair") if owner.tag not in _NO_RESOURCES else ()
    remedy = f"crm_resource --resource {resource} --meta --delete-parameter {name}"
    remedy = _removal(pair, alike, remedy)
    return f"{resource} has the meta attribute {name}={value}", remedy, [pair], None


def _removal(pair, alike, by_name):
    """The command that takes a value away: by its name where that is the only one, and nobody else's."""
    identifier = _COPIED.sub("", pair.get("id", ""))
    of_name = [each for each in alike if each.get("name") == pair.get("name")]
    if of_name == [pair] and identifier == pair.get("id"):
        return by_name
    return f"cibadmin --delete --xml-text '<nvpair id=\"{identifier}\"/>'"


def measured(root):
    """
    Names of the nodes' attributes that agents write: what they measure is to be mended, and not them.

    root
        A CIB's element.
    """
    agents = root.iterfind("configuration/resources//instance_attributes/nvpair[@name='name']")
    return {"pingd"} | {each.get("value") for each in agents}


def _mends_itself(name, agents_own):
    """What to do about such an attribute; ``None`` of one that a person has set."""
    if name.startswith("#health") or name in agents_own:
        return f"fix the condition that {name} reports on that node"
    return None


def _of_the_node(root, node, only=None):
    agents_own = measured(root)
    lasting = root.iterfind(f"configuration/nodes/node[@uname='{_quoted(node)}']//nvpair")
    passing = root.iterfind(
        f"status/node_state[@uname='{_quoted(node)}']/transient_attributes//nvpair"
    )
    for pairs, lifetime in ((list(lasting), "forever"), (list(passing), "reboot")):
        for pair in pairs:
            name, value = pair.get("name", ""), pair.get("value")
            if _FAILURE.fullmatch(name) or (only and name not in only):
                continue
            yield (
                f"{node} has the attribute {name}={value}",
                _mends_itself(name, agents_own)
                or _removal(
                    pair,
                    pairs,
                    f"crm_attribute --node {node} --name '{name}' --lifetime {lifetime} --delete",
                ),
                [pair],
                None,
            )


def _of_the_cluster(root):
    for pair in root.iterfind("configuration/crm_config//nvpair"):
        name, value = pair.get("name", ""), pair.get("value")
        meant = cib_values.property_name(name)
        harmless = _HARMLESS.get(meant)
        if harmless is not None:
            why = f"{_WHY[meant]}, and" if meant in _WHY else "the cluster property"
            yield (
                meant,
                (
                    f"{why} {name} is {value}",
                    None if meant in _WHY else f"crm_attribute --name {name} --update {harmless}",
                    [pair],
                    harmless,
                ),
            )


def _code_of_property(name):
    if name == "stonith-enabled":
        code = "cannot-fence"
    else:
        code = "survivor-has-no-quorum" if name == "no-quorum-policy" else "blocked-by-property"
    return code


def _defaults():
    """
    Properties that nobody may have set. Where one is set, and counts, another set of them that comes after it
    changes nothing, and is in nobody's way.
    """
    return [
        Obstacle(
            f"{_WHY[name]}, and {name} isn't set, so it defaults to {value}",
            None,
            [],
            unset=(name, _HARMLESS[name]),
            code=_code_of_property(name),
        )
        for name, value in _UNSET.items()
    ]


def _set(root, name, value):
    properties = root.find("configuration/crm_config")
    options = ElementTree.SubElement(properties, "cluster_property_set", id=f"cmha-{name}")
    ElementTree.SubElement(options, "nvpair", id=f"cmha-{name}-value", name=name, value=value)


def _constraints(root):
    agents_own = measured(root)
    for each in root.iterfind("configuration/constraints/*"):
        kind = each.tag.removeprefix("rsc_")
        said = [
            each.get(name)
            for name in ("rsc", "with-rsc", "first", "then", "node", "score", "ticket")
            if each.get(name)
        ]
        about = f" ({' '.join(said)})" if said else ""
        remedy = {
            "location": f"cibadmin --delete --xml-text '<{each.tag} id=\"{each.get('id')}\"/>'",
            "ticket": _remedy_of_ticket(root, each.get("ticket")),
        }.get(kind, f"cibadmin --query --xpath \"//*[@id='{each.get('id')}']\"")
        reads = (part.get("attribute", "") for part in each.iter("expression"))
        mend = next(filter(None, (_mends_itself(name, agents_own) for name in reads)), None)
        yield (
            f"the constraint {each.get('id')} prevents the start: {kind}{about}",
            mend or remedy,
            [each],
            None,
        )


def _remedy_of_ticket(root, ticket):
    state = root.find(f"status/tickets/ticket_state[@id='{_quoted(ticket or '')}']")
    if state is not None and cib_values.is_true(state.get("standby", "")):
        return f"crm_ticket --ticket {ticket} --activate, if this site may hold the ticket"
    return f"crm_ticket --ticket {ticket} --grant --force, if this site may hold the ticket"


def _quoted(name):
    # ElementTree's paths know no escape; a name with a quote is no node's
    return name.replace("'", "")
