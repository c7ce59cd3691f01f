"""
What a CIB shall hold, as data: which sections there are, and what is refused before any cluster is asked.

What is declared is a mapping by section, in Pacemaker's own words:

.. code-block:: yaml

    properties: {no-quorum-policy: ignore, stonith-enabled: false}
    rsc_defaults: {resource-stickiness: 100}
    op_defaults: {timeout: 60s}
    node_attributes: {cms1: {rack: a}}
    primitives:
      cloudera-scm-server: lsb:cloudera-scm-server        # the short form: an agent only
      vip:
        agent: ocf:heartbeat:IPaddr2
        params: {ip: 10.0.0.9}
        meta: {target-role: Started}
        operations:
          start: {timeout: 60s}
          monitor: [{interval: 10s, timeout: 20s}, {interval: 60s, depth: 10}]
    groups: {cm: [vip, cloudera-scm-server]}
    clones: {ping-everywhere: {resource: ping, meta: {interleave: true}}}
    locations:
      cm-likes-cms1: {rsc: cm, node: cms1, score: 50}
      cm-needs-network: {rsc: cm, rules: [{score: -INFINITY, expressions: [pingd lt 1]}]}
    colocations: {ip-with-cm: {rsc: ip, with-rsc: cm, score: INFINITY}}
    orders: {ip-then-cm: {first: ip, then: cm, kind: Mandatory}}

``cib_sections`` has all of them and what their objects are made of.

Source: "Pacemaker Explained".
"""

from _cmha.cib import export as cib_export
from _cmha.cib import nvsets as cib_sets
from _cmha.cib.sections import SECTIONS
from _cmha.pacemaker import unknown_words as pacemaker_words
from _cmha.pacemaker import values as cib_values
from _cmha.pacemaker.values import InvalidCib, at
from _cmha.util import limits, masking
from _cmha.util.errors import check_each

_BY_KEY = {section.key: section for section in SECTIONS}


def sections():
    """The names of all sections, in the order in which they are worked on."""
    return list(_BY_KEY)


def check(declared, path=""):
    """
    Check what is declared, and return it in its full form.

    declared
        Mapping by section.
    path
        Where the mapping stands, as a prefix for messages, for example ``cmha:pairs:cms``.

    Returns a new mapping with all sections, each value as the text that Pacemaker spells, each object in
    its full form, and each operation name with a list of operations.

    Beside the sections there may be ``left_out``, as ``export`` writes it, which declares nothing; and
    ``allow_unknown``, see ``check_words``.

    Raises ``InvalidCib``, a ``ValueError``, whose message begins with the path of the first fault,
    for example ``primitives:cloudera-scm-server:meta:priority: one value is wanted, not a list``.
    """
    declared = cib_values.mapping(declared, path)
    if excess := limits.excess(declared, limits.ANSWER):  # what a state or a command declares, too
        raise InvalidCib(
            path, f"the declared configuration {excess.text}", advice="see docs/pillar.md, Limits"
        )
    beside = (cib_export.LEFT_OUT, pacemaker_words.ALLOW)
    cib_values.known_keys(declared, [*_BY_KEY, *beside], path, "section", pacemaker_words.place)
    found = check_each(_BY_KEY, lambda key: _BY_KEY[key].check(declared.get(key), at(path, key)))
    _refuse_masks(found, path)
    _refuse_contradictions(found, path)
    _refuse_two_places(found, path)
    allowed = _allowed(declared, path)
    return {**found, **({pacemaker_words.ALLOW: allowed} if allowed else {})}


def check_words(declared, path=""):
    """
    Refuse cluster properties, meta attributes, operations and options of operations that Pacemaker doesn't
    know, or not with this value: it would ignore them without a word. Names in ``allow_unknown`` pass.

    declared
        Mapping by section.
    path
        Where the mapping stands, as a prefix for messages.

    Raises ``InvalidCib``, as ``check`` does.
    """
    pacemaker_words.check(check(declared, path), path)


def words_of_some_versions(declared, changes):
    """
    See ``pacemaker_words.of_some_versions``.

    declared
        Mapping by section.
    changes
        See there.
    """
    return pacemaker_words.of_some_versions(check(declared), changes)


def _allowed(declared, path):
    path = at(path, pacemaker_words.ALLOW)
    names = cib_values.listed(declared.get(pacemaker_words.ALLOW), path)
    # an export names also what no cluster should have had, as a node that is gone
    return [
        (cib_values.text if isinstance(each, str) else cib_values.name)(each, at(path, number))
        for number, each in enumerate(names)
    ]


def _refuse_masks(value, path):
    if isinstance(value, (dict, list)):
        for key, each in value.items() if isinstance(value, dict) else enumerate(value):
            if not isinstance(each, str) or masking.MASK in each:
                _refuse_masks(each, at(path, key))
    elif masking.is_masked(value):
        raise InvalidCib(
            path,
            "contains a masked secret instead of the real value",
            advice="export the configuration with secrets=True",
        )


def _refuse_contradictions(declared, path):
    # of properties, those by name are in the set that always counts first
    for key in ("rsc_defaults", "op_defaults"):
        sets = f"{key}_sets"
        cib_sets.refuse_contradiction(declared[key], declared[sets], at(path, sets))
    for key in ("node_attributes", "node_utilization"):
        sets = f"{key}_sets"
        for node, each in declared[sets].items():
            cib_sets.refuse_contradiction(
                declared[key].get(node, {}), each, at(at(path, sets), node)
            )


def _refuse_two_places(declared, path):
    """A resource stands in one collection; the other would be left without it."""
    places = {}
    for section, key in (("groups", "members"), ("clones", "resource"), ("bundles", "primitive")):
        for identifier, each in declared[section].items():
            held = each.get(key) or ()
            for resource in [held] if isinstance(held, str) else held:
                here = at(section, identifier)
                there = places.setdefault(resource, here)
                if there != here:
                    raise InvalidCib(
                        at(path, at(here, key)),
                        f"{resource} is already in {there}, and a resource can be in only one group, clone "
                        "or bundle",
                    )


def check_absent(absent, path="absent"):
    """
    Check what is to be absent, and return it in its full form.

    absent
        Mapping of section to a list of names or ids, for example ``{primitives: [old-vip]}``; of
        ``node_attributes`` and ``node_utilization`` to a mapping of node to such a list.
    path
        Where the mapping stands, as a prefix for messages.

    Returns a new mapping with all sections. Raises ``InvalidCib``, as ``check`` does.
    """
    absent = cib_values.mapping(absent, path)
    cib_values.known_keys(absent, list(_BY_KEY), path, "section")
    return {
        key: section.check_absent(absent.get(key), at(path, key))
        for key, section in _BY_KEY.items()
    }


def check_purge(purge, path="purge"):
    """
    Check which sections are to be purged.

    purge
        ``True`` for all, ``False`` or ``None`` for none, or a list of sections.
    path
        Where it stands, as a prefix for messages.

    Returns the list of sections. Raises ``InvalidCib``, as ``check`` does.
    """
    if isinstance(purge, bool) or purge is None:
        return list(_BY_KEY) if purge else []
    chosen = cib_values.listed(purge, path)
    cib_values.known_keys(chosen, list(_BY_KEY), path, "section")
    return list(chosen)


def check_whole(value, path=""):
    """
    Check sections, and beside them what is to be absent and what is to be purged.

    value
        Mapping by section, with perhaps the keys ``absent`` and ``purge``.
    path
        Where the mapping stands, as a prefix for messages.

    Returns a new mapping: all sections as ``check`` returns them, ``absent`` without sections where
    nothing is to be, and ``purge``, a list. Raises ``InvalidCib``, as ``check`` does.
    """
    rest = dict(cib_values.mapping(value, path))
    absent = check_absent(rest.pop("absent", None), at(path, "absent"))
    purge = check_purge(rest.pop("purge", None), at(path, "purge"))
    try:
        declared = check(rest, path)
    except InvalidCib as error:
        right = {**(error.rest or {}), pacemaker_words.ALLOW: _allowed(rest, path)}
        pacemaker_words.check(right, path, error.mistakes)
        raise
    refuse_both(declared, absent, path)
    pacemaker_words.check(declared, path)
    return {
        **declared,
        "absent": {key: names for key, names in absent.items() if names},
        "purge": purge,
    }


def refuse_both(declared, absent, path=""):
    """
    Refuse what is declared, and also declared absent.

    declared, absent
        What ``check`` and ``check_absent`` return.
    path
        Where the mapping stands, as a prefix for messages.

    Raises ``InvalidCib``, as ``check`` does.
    """
    for key, names in absent.items():
        for name in names:
            if name in declared[key] and not isinstance(names, dict):
                raise InvalidCib(
                    at(path, at(key, name)),
                    "is declared, but is also listed under absent",
                    advice="remove one of the two entries",
                )
