"""
What ``crm_simulate`` says that the cluster would do, as data.

Pure functions. Source: ``crm_simulate(8)``. Its text is read, since its XML has this part only since 2.1.
"""

import re

_BEGIN = "Transition Summary:"
_ACTION = re.compile(
    r"^\s*\*\s+(?P<action>[A-Z]\w*)\s+(?P<what>\S+)\s+\(\s*(?P<where>.*?)\s*\)(?P<rest>.*)$"
)
_FENCE = re.compile(r"^\s*\*\s+Fence\s+\((?P<how>\w+)\)\s+(?P<node>\S+)(?P<rest>.*)$")
_ARROW = re.compile(r'^\s*"([^"]+)" -> "([^"]+)"', re.MULTILINE)
_SCHEMA_OF_PACEMAKER_2 = re.compile(
    r"""^([^>]*?<cib\b[^>]*?\s)validate-with=["']pacemaker-3\.\d+["']"""
)
_ENDS_SOMETHING = ("Stop", "Restart", "Move", "Migrate", "Recover", "Demote", "Fence")


def effects(text):
    """
    What the cluster would do.

    text
        Output of ``crm_simulate --simulate``.

    Returns a list of mappings: ``action`` (``Start``, ``Stop``, ``Restart``, ``Move``, …), ``what`` (a
    resource, or with ``Fence`` a node), ``where`` (``cms1``, or ``cms1 -> cms2``), ``why`` (text, may be
    empty).
    """
    found = []
    _, _, summary = text.partition(_BEGIN)
    for line in summary.split("\n\n", 1)[0].splitlines():
        fence, action = _FENCE.match(line), _ACTION.match(line)
        if fence:
            found.append(_effect("Fence", fence["node"], fence["how"], fence["rest"]))
        elif action:
            where = " ".join(action["where"].split())
            found.append(_effect(action["action"], action["what"], where, action["rest"]))
    return found


def _effect(action, what, where, rest):
    return {"action": action, "what": what, "where": where, "why": rest.strip()}


def starts_after_fencing(graph, resource):
    """
    Whether a resource is started only when a node has been fenced.

    graph
        What ``crm_simulate --save-dotfile`` has written: an arrow from each action to those that wait for it.
    resource
        Id of a primitive.
    """
    waiting = {}
    for first, then in _ARROW.findall(graph):
        waiting.setdefault(first, set()).add(then)
    reached, last = set(), {action for action in waiting if action.startswith("stonith ")}
    while last:
        reached |= last
        last = set().union(*(waiting.get(action, ()) for action in last)) - reached
    return any(action.startswith(f"{resource}_start_") for action in reached)


def unvalidated(cib, pacemaker):
    """
    A cluster's CIB as ``crm_simulate`` takes it without validating it again, which takes twice as long as all
    that it does else. The cluster's own scheduler doesn't validate it either.

    cib
        The CIB as text.
    pacemaker
        The version of Pacemaker, as text, or ``None``. Where that would have to bring the CIB up to date
        first, or may not know it otherwise, the CIB is returned as it is.
    """
    if not (pacemaker or "").startswith("2."):
        return cib
    return _SCHEMA_OF_PACEMAKER_2.sub(r'\1validate-with="none"', cib, count=1)


def disruptive(found):
    """Those effects that stop or move something that runs."""
    return [effect for effect in found if effect["action"] in _ENDS_SOMETHING]


def described(effect):
    """An effect in a few words: ``Move cloudera-scm-server (cms1 -> cms2)``."""
    return f"{effect['action']} {effect['what']} ({effect['where']})"
