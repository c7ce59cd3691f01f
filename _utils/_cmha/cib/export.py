"""
What a CIB holds, as data for pillar; and what it holds that can't be said so.

Pure. ``cib.export`` is the way in.
"""

from _cmha.cib import nvsets as cib_sets
from _cmha.cib import references as cib_references
from _cmha.cib import roles as cib_roles
from _cmha.cib.objects import (
    ADMINISTRATORS_OWN,
    MAINTENANCE,
    PACEMAKERS_OWN,
)
from _cmha.cib.sections import SECTIONS
from _cmha.pacemaker import unknown_words as pacemaker_words
from _cmha.pacemaker import values as cib_values
from _cmha.pacemaker.values import at
from _cmha.pacemaker.vocabulary import (
    AGENTS_OWN,
    AGENTS_OWN_OF_A_NODE,
    MAINTENANCE_MARK,
    OF_A_NODE_FOR_NOW,
    PAUSE_MARK,
)
from _cmha.util import printable

# What was left out, beside the sections: lines for people
LEFT_OUT = "left_out"

# What an element of that name has beside what is declared
_NODE_ATTRIBUTES = ("id", "uname", "type", "description", "score")


def export(document):
    """
    What is worth declaring, by section; under ``allow_unknown`` the names that Pacemaker doesn't know; and
    under ``left_out`` a line for each thing that isn't there.

    document
        A ``cib_document.Document``.
    """
    found, left_out = {}, []
    for section in SECTIONS:
        kept, faults = _divided(section, _worth_declaring(section, document))
        left_out += [f"{at(section.key, each.path)}: {each.message}" for each in faults.values()]
        left_out += _unread(section, document, faults)
        if kept:
            found[section.key] = kept
    _leave_out_what_refers_to_nothing(document, found, left_out)
    _leave_out_doubles(found)
    left_out += _unknown(document)
    unknown = set(pacemaker_words.unknown(found))
    unknown |= {name for _, name, _ in cib_references.nowhere(document, found)}
    unknown |= {name for _, name in cib_references.taken(document, found)}
    unknown |= {name for _, name, _ in cib_roles.never(document, found)}
    if unknown:
        found[pacemaker_words.ALLOW] = sorted(unknown)
    if left_out:
        found[LEFT_OUT] = [printable.line(line) for line in left_out]
    return found


def _divided(section, objects):
    """What could be declared, and of the rest the fault."""
    check = getattr(section, "check_complete", section.check)
    if not cib_values.fault(check, objects):
        return objects, {}
    faults = {name: cib_values.fault(check, {name: each}) for name, each in objects.items()}
    kept = {name: each for name, each in objects.items() if not faults[name]}
    return kept, {name: fault for name, fault in faults.items() if fault}


def _unread(section, document, faults):
    unread = [at(section.key, name) for name in faults]
    return [
        f"{path}: {why}"
        for path, why in section.unread(document)
        if not any(path == each or path.startswith(f"{each}:") for each in unread)
    ]


def _worth_declaring(section, document):
    objects = section.read(document)
    if section.key == "properties":
        # what somebody does for now is nothing to declare
        return _lasting(
            objects, (*PACEMAKERS_OWN, MAINTENANCE_MARK, PAUSE_MARK, MAINTENANCE), AGENTS_OWN
        )
    if section.key == "node_attributes":
        for_now = OF_A_NODE_FOR_NOW, AGENTS_OWN_OF_A_NODE
        lasting = {name: _lasting(each, *for_now) for name, each in objects.items()}
        return {name: each for name, each in lasting.items() if each}
    return {
        name: _without_empty(each)
        for name, each in objects.items()
        if not str(name).startswith(ADMINISTRATORS_OWN)
    }


def _lasting(values, others, agents_own):
    """Without what agents keep there, and others."""
    return {
        name: each
        for name, each in values.items()
        if name not in others and not agents_own.search(name)
    }


def _without_empty(value):
    if not isinstance(value, dict):
        return value
    return {key: each for key, each in value.items() if each != {}}


def _leave_out_doubles(found):
    """What a set says already isn't said by name too."""
    for key in list(found):
        sets = found.get(f"{key}_sets")
        if not sets:
            continue
        if key.startswith("node_"):
            rest = {
                node: cib_sets.without_doubles(each, sets.get(node, {}))
                for node, each in found[key].items()
            }
            found[key] = {node: each for node, each in rest.items() if each}
        else:
            found[key] = cib_sets.without_doubles(found[key], sets)
        if not found[key]:
            del found[key]


def _leave_out_what_refers_to_nothing(document, found, left_out):
    """Without what was left out, what refers to it couldn't be made anew."""
    ids = _ids(document)
    while True:
        missing = ids - {name for key in found for name in found[key]}
        dangling = [
            (key, name, reference)
            for key in found
            for name, each in found[key].items()
            for _, reference in cib_references.ids(each)
            if reference in missing
        ]
        if not dangling:
            return
        for key, name, reference in dangling:
            if found[key].pop(name, None) is not None:
                left_out.append(f"{at(key, name)}: refers to {reference}, which isn't exported")
        for key in [key for key in found if not found[key]]:
            del found[key]


def _ids(document):
    """The ids of all objects."""
    kinds = [section for section in SECTIONS if hasattr(section, "elements")]
    return {each.get("id") for section in kinds for each in section.elements(document)}


def _unknown(document):
    """Elements and attributes that belong to no section."""
    known = {}
    for section in SECTIONS:
        known.setdefault(section.part, set()).update(section.tags)
    for part in document.children(document.configuration):
        if part.tag not in known:
            yield f"{part.tag}: is a section that cmha doesn't support"
            continue
        for element in document.children(part):
            if element.tag not in known[part.tag]:
                where = f"{part.tag}:{element.get('id') or element.tag}"
                yield f"{where}: is a {element.tag} element, which cmha doesn't support"
    for node in document.section("nodes").findall("node"):
        for name in set(node.attrib) - {*_NODE_ATTRIBUTES}:
            yield f"nodes:{node.get('uname')}:{name}: is an attribute that cmha doesn't support"
