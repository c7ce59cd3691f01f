"""
Pacemaker's configuration (the CIB) as plain data: read it, compare it, change it.

Everything here is pure: text and mappings in, text and mappings out. No file, no process, no clock.

What is declared is a mapping by section, see ``cib_declared``.

Only what is declared is owned: an object, an attribute or an operation that it doesn't name stays as it
is, unless its section is purged.

Sources: "Pacemaker Explained"; the schemas in ``/usr/share/pacemaker/*.rng``.
"""

import datetime
import re

from _cmha.cib import declaration as cib_declared
from _cmha.cib import export as cib_export
from _cmha.cib import id_refs as cib_shared
from _cmha.cib import own_move, wrappers
from _cmha.cib import references as cib_references
from _cmha.cib import roles as cib_roles
from _cmha.cib.document import Document
from _cmha.cib.edit import Edit
from _cmha.cib.objects import (
    ADMINISTRATORS_OWN,
    MAINTENANCE,
)
from _cmha.cib.sections import SECTIONS
from _cmha.pacemaker import unknown_words as pacemaker_words
from _cmha.pacemaker import values as cib_values
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK
from _cmha.util import masking, printable

MASK = cib_values.MASK

# Sets first: what they leave may be declared by name then
_SETS = [section for section in SECTIONS if section.key.endswith("_sets")]
_IN_ORDER_OF_PURGE = _SETS + [section for section in reversed(SECTIONS) if section not in _SETS]

_BY_KEY = {section.key: section for section in SECTIONS}

_FREE_TEXTS = ("value", "description", "exit-reason", "options")

# As crm_resource writes the end of a move's lifetime
_END = re.compile(r"(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(?:Z| ?([+-]\d\d:\d\d))")


def masked(value, name=""):
    """
    A copy of a value or a mapping in which each secret is masked: by its name, or within a value.

    value
        Text, or a mapping or list with text in it.
    name
        The name that the value goes by.
    """
    return cib_values.masked(value, name)


def masked_xml(xml):
    """
    The text of a CIB in which each secret is masked. Pacemaker's digests of parameters are left out, since
    they confirm a guess; so its scheduler would take each resource of this text for changed.

    xml
        Text of a CIB.
    """
    document = Document(xml)
    for pair in document.configuration.iter("nvpair"):
        name, value = document.name_and_value(pair)
        if value is not None:
            document.referred(pair).set("value", masked(value, name))
    for element in document.root.iter():
        for key, value in list(element.items()):
            if key.endswith("-digest"):
                del element.attrib[key]
            elif key == "value" and element.get("name", "").startswith("#digests-"):
                element.set(key, MASK)
            elif key in _FREE_TEXTS:
                element.set(key, masking.mask_within(value))
    return document.text()


# --- reading -------------------------------------------------------------------------------------


def file():
    """The file in which Pacemaker keeps the CIB of a node."""
    return "/var/lib/pacemaker/cib/cib.xml"


def empty():
    """
    The text of a CIB without any content, in a syntax that every Pacemaker since 1.1 takes.

    Source: ``cibadmin --empty``.
    """
    return (
        '<cib admin_epoch="0" epoch="0" num_updates="0" crm_feature_set="3.0.9"'
        ' validate-with="pacemaker-1.2">'
        "<configuration><crm_config/><nodes/><resources/><constraints/></configuration>"
        "<status/></cib>"
    )


def model(xml, sections=_BY_KEY):
    """
    What a CIB holds, as a mapping like the one that is declared.

    xml
        Text of a CIB.
    sections
        The keys of those that are wanted; the default is all.

    Returns a mapping by section. Of each name the value that counts is there, spelled as in the
    CIB, and not masked. An operation name has a mapping where there is one such operation, else a list. A
    primitive that is made from a template has ``@TEMPLATE`` for its agent. What cmha has no words for
    (sets of values under a rule, a constraint's lifetime) isn't there.
    """
    document = Document(xml)
    return {key: _BY_KEY[key].read(document) for key in sections}


def export(xml, secrets=False):
    """
    What a CIB holds, as data for pillar: what ``model`` says without what is empty, and without what
    Pacemaker itself or an administrator's ``crm resource move`` has put there.

    xml
        Text of a CIB.
    secrets
        Whether to leave secrets as they are, and not mask them. A value with a secret within it is left
        out as a whole.

    Returns a mapping that ``cib_declared.check`` takes. What has no words, or is nothing that could be
    declared, isn't there; ``left_out`` is a list of lines, each with the path of one such thing and why it is
    left out.
    """
    found = cib_export.export(Document(xml))
    if secrets:
        return found
    notes = [
        printable.line(f"{path}: contains a secret")
        for key in _BY_KEY.keys() & found.keys()
        for path in _drop_inner_secrets(found[key], key)
    ]
    if notes:
        found[cib_export.LEFT_OUT] = [*found.get(cib_export.LEFT_OUT, ()), *sorted(notes)]
    return masked(found)


def _drop_inner_secrets(place, path):
    """Yields the path of each value that it takes out; a recipient goes with its value."""
    for key, each in list(place.items()) if isinstance(place, dict) else ():
        value = (
            each.get("value")
            if str(path).endswith(":recipients") and isinstance(each, dict)
            else each
        )
        if masking.holds_secret(value):
            del place[key]
            yield cib_values.at(path, key)
        else:
            yield from _drop_inner_secrets(each, cib_values.at(path, key))


def primitive(xml, name):
    """
    A primitive, with what its template says of it.

    xml
        Text of a CIB.
    name
        Its id.

    Returns what ``model`` says of it: with its template's agent, and with those of the template's parameters
    and operations that aren't its own; ``None`` when there is no such primitive.
    """
    return with_templates(xml, [("primitives", name)])["primitives", name]


def with_templates(xml, wanted):
    """
    Primitives and templates of a CIB, see ``primitive``.

    xml
        Text of the CIB.
    wanted
        A collection of pairs: ``primitives`` or ``templates``, and an id.

    Returns a mapping by pair.
    """
    document = Document(xml)
    configuration = {
        "primitives": _BY_KEY["primitives"].read_named(document, {name for _, name in wanted}),
        "templates": _BY_KEY["templates"].read(document),
    }
    return {each: _with_template(configuration, *each) for each in wanted}


def _with_template(configuration, section, name):
    own = configuration[section].get(name)
    if own is None or not own["agent"].startswith("@"):
        return own
    template = configuration["templates"].get(own["agent"][1:], {})
    both = {
        key: {**template.get(key, {}), **own.get(key, {})}
        for key in ("params", "params_sets", "operations")
    }
    operations = {
        each: _with_others(own.get("operations", {}).get(each, ()), template["operations"][each])
        for each in template.get("operations", {})
    }
    both["operations"].update(operations)
    return {**template, **own, **both, "agent": template.get("agent", own["agent"])}


def _with_others(own, others):
    """Operations of one name, with those of a template that are none of them."""
    own = _all_of(own)
    known = {cib_values.operation_identity(each) for each in own}
    return [
        *own,
        *(each for each in _all_of(others) if cib_values.operation_identity(each) not in known),
    ]


def agent(xml, name):
    """
    The agent of a primitive, as ``lsb:cloudera-scm-server``, or ``None`` when there is no such primitive.

    xml
        Text of a CIB.
    name
        Its id.
    """
    return (primitive(xml, name) or {}).get("agent")


def move_constraints(xml):
    """
    The constraints that moves and bans of resources have left behind, and that still hold: a list of mappings
    with ``id``, ``resource`` and ``node``. One of cmha's also has ``is_own``.

    xml
        Text of a CIB.
    """
    document = Document(xml)
    return [
        {"id": each.get("id"), "resource": each.get("rsc"), "node": _node_of(each)}
        | ({"is_own": True} if own_move.is_own(each) else {})
        for each in document.section("constraints").findall("rsc_location")
        if each.get("id", "").startswith(ADMINISTRATORS_OWN) and not _is_over(each)
    ]


def _is_over(location):
    """Whether it was made with a lifetime that has passed, as ``crm_resource --lifetime`` writes its end."""
    until = location.find("rule[@boolean-op='and']/date_expression[@operation='lt']")
    said = None if until is None else _END.fullmatch(until.get("end", ""))
    if said is None:
        return False
    try:
        end = datetime.datetime.fromisoformat(f"{said[1]}T{said[2]}{said[3] or '+00:00'}")
    except ValueError:
        return False
    return end <= datetime.datetime.now(datetime.timezone.utc)


def _node_of(location):
    # a constraint with a lifetime names its node in a rule
    named = location.find(".//expression[@attribute='#uname']")
    return location.get("node") or (None if named is None else named.get("value"))


def maintenance(xml):
    """
    Whether the cluster is in maintenance mode.

    xml
        Text of a CIB.

    Returns a mapping: ``on``; ``ours``, whether cmha has begun it (without ``on``: and somebody has ended
    it); ``before``, the value that ``maintenance-mode`` had before cmha did, or ``None``.
    """
    properties = _BY_KEY["properties"].effective(Document(xml))
    mark = properties.get(MAINTENANCE_MARK)
    on = cib_values.is_true(properties.get(MAINTENANCE, ""))
    before = (mark or "").partition("&")[0].removeprefix("was-")  # the holder may follow
    return {
        "on": on,
        "ours": mark is not None,
        "before": None if before in ("", "unset") else before,
    }


def into_maintenance(before):
    """
    What to declare to enter maintenance mode, with the mark that cmha did it.

    before
        The value that ``maintenance-mode`` has, or ``None``.
    """
    return {"properties": {MAINTENANCE: "true", MAINTENANCE_MARK: f"was-{before or 'unset'}"}}


def out_of_maintenance(seen):
    """
    What to declare, and what to remove, to leave maintenance mode that cmha has entered.

    seen
        What ``maintenance`` says of it.
    """
    if not seen["on"]:
        return {}, {"properties": [MAINTENANCE_MARK]}
    if seen["before"] is None:
        return {}, {"properties": [MAINTENANCE, MAINTENANCE_MARK]}
    return {"properties": {MAINTENANCE: seen["before"]}}, {"properties": [MAINTENANCE_MARK]}


def inherited(xml):
    """
    The parameters that resources have from what holds them: a group passes its own on, and so does a clone.

    xml
        Text of a CIB.

    Returns a mapping of a primitive's id to a set of names.
    """
    found = {}
    for holder in Document(xml).root.iterfind("configuration/resources//*"):
        if holder.tag in ("group", "clone", "master"):
            names = {pair.get("name") for pair in holder.iterfind("instance_attributes/nvpair")}
            for primitive in holder.iter("primitive"):
                found.setdefault(primitive.get("id"), set()).update(names)
    return found


def since(xml, resource, node):
    """
    When a resource was started on a node, or found there running, as Pacemaker remembers it.

    xml
        Text of a CIB with its status.
    resource
        Id of a primitive.
    node
        Name of a node.

    Returns seconds of the epoch, or ``None``.
    """
    status = Document(xml).root.find("status")
    operations = [
        operation
        for state in (status if status is not None else ())
        if state.get("uname") == node
        for each in state.iter("lrm_resource")
        if each.get("id") == resource
        for operation in each.findall("lrm_rsc_op")
    ]
    good = [each for each in operations if each.get("rc-code") == "0"]
    begun = [each for each in good if each.get("operation") in ("start", "promote")]
    times = [each.get("last-rc-change", "") for each in begun or good]
    return min(
        (int(time) for time in times if re.fullmatch("[1-9][0-9]{0,11}", time)), default=None
    )


def monitored_every(operations, by_default=None):
    """
    How often Pacemaker asks whether a resource runs where it is started, to start it again.

    operations
        Those of a primitive.
    by_default
        What all operations have by default (``op_defaults``).

    Returns seconds, or ``None`` when it doesn't.
    """
    common = {key: by_default[key] for key in ("on-fail", "enabled") if key in (by_default or {})}
    every = [
        cib_values.duration(str(each.get("interval", "0")))
        for each in ({**common, **own} for own in _all_of(operations.get("monitor", ())))
        if cib_values.is_true(each.get("enabled", "true"))
        and cib_values.role(each.get("role", "Started")) == "Started"
        and str(each.get("on-fail")).lower() not in ("ignore", "block", "stop")
    ]
    known = [each / 1000 for each in every if isinstance(each, int) and each]
    return min(known, default=None)


def _all_of(operations):
    return [operations] if isinstance(operations, dict) else operations


# --- comparing and changing ----------------------------------------------------------------------


def difference(xml, declared, absent=None, purge=None):
    """
    What has to change in a CIB so that it holds what is declared, compared by meaning, not by
    spelling, order or id.

    xml
        Text of the CIB as it is.
    declared
        What it shall hold, as ``cib_declared.check`` takes it.
    absent
        What it shall not hold, as ``cib_declared.check_absent`` takes it.
    purge
        Sections that shall hold nothing else, as ``cib_declared.check_purge`` takes it.

    Returns a mapping:

    - ``changes``: ``{path: {'old': …, 'new': …}}``. Paths are such as ``properties:no-quorum-policy``
      or ``primitives:vip:operations:monitor 10s:timeout``; ``None`` stands for what isn't there; secrets
      are masked.
    - ``xml``: the new CIB, or ``None`` when nothing has to change. Ids that exist are kept, new ones are
      as crmsh would choose them.
    - ``purged_resources``: ids of the resources that only a purge takes away.

    Raises ``InvalidCib``, a ``ValueError``, with the path of the fault.
    """
    declared, absent = cib_declared.check(declared), cib_declared.check_absent(absent)
    cib_declared.refuse_both(declared, absent)
    _leave_maintenance_alone(xml, declared, absent)
    purged = cib_declared.check_purge(purge)
    edit = _edited(xml, declared, absent, purged)
    with_copies = cib_shared.apart(xml, edit.document, declared) if "id-ref" in xml else None
    if with_copies:
        edit = _edited(with_copies, declared, absent, purged)
    if edit.changes:
        changed = edit.changed_objects
        allowed = declared.get(pacemaker_words.ALLOW, ())
        cib_references.refuse_nowhere(edit.document, declared, changed, allowed)
        cib_references.refuse_taken(edit.document, declared, changed, allowed)
        cib_roles.refuse_never(edit.document, declared, changed, allowed)
    return {
        "changes": edit.changes,
        "xml": edit.document.text() if edit.changes else None,
        "purged_resources": edit.purged_resources,
    }


def _edited(xml, declared, absent, purged):
    edit = Edit(xml)
    for section in SECTIONS:
        section.put(edit, declared[section.key])
    edit.index_references()
    for section in reversed(SECTIONS):
        section.remove(edit, absent[section.key])
    for section in _IN_ORDER_OF_PURGE:
        if section.key in purged:
            section.purge(edit, declared[section.key])
    wrappers.put(edit, declared)
    edit.record_shortened()
    edit.refuse_hollow_collections()
    return edit


def _leave_maintenance_alone(xml, declared, absent):
    """While cmha holds the cluster in maintenance mode, or it is paused, only what takes that mark away may
    end it: a highstate in between must not."""
    properties, gone = declared["properties"], absent["properties"]
    now = _BY_KEY["properties"].effective(Document(xml))
    marks = {MAINTENANCE_MARK, PAUSE_MARK}
    is_marked = cib_values.is_true(now.get(MAINTENANCE, "")) and not marks.isdisjoint(now)
    if is_marked and marks.isdisjoint({*properties, *gone}):
        properties.pop(MAINTENANCE, None)
        absent["properties"] = [name for name in gone if name != MAINTENANCE]
