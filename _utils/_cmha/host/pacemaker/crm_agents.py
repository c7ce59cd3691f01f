"""
What the resource agents of this host say of the resources that a configuration makes or changes.
"""

import logging

from _cmha.cib import configuration as cib_configuration
from _cmha.host.dunders import __context__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import agent_metadata, values

log = logging.getLogger(__name__)

# Who has metadata; an init script and a unit have no parameters
_DESCRIBED = ("ocf:", "stonith:")
_OWN = "ocf:cm:"


def faults(xml, changes, allowed=()):
    """
    What changes of a configuration the agents on this host wouldn't understand: parameters that they don't
    know, need, or take for something else. Pacemaker passes on whatever it is told, and says nothing.

    An agent that isn't here, or says nothing of itself, is no fault.

    xml
        The CIB as text, with the changes.
    changes
        By path, as ``cib.difference`` gives them.
    allowed
        List of names of parameters that pass unseen.

    Returns a list of lines, each with its path.

    Source: ``crm_resource(8)``, ``--show-metadata``.
    """
    found, touched = [], _touched(changes)
    if not touched:
        return found
    primitives = cib_configuration.with_templates(xml, list(touched))
    inherited = cib_configuration.inherited(xml)
    for (section, name), names in touched.items():
        primitive = primitives[section, name]
        agent = primitive["agent"] if primitive else ""
        known = parameters(agent) if agent.startswith(_DESCRIBED) else None
        if known is None:
            continue
        own = _given(primitive)
        given = {**dict.fromkeys(inherited.get(name, ())), **own}
        # a template needn't be whole: whoever is made from it may have the rest
        looked_at = list(own) if names is None and section == "templates" else names
        found_wrong = agent_metadata.faults(agent, known, given, looked_at)
        # what a group says to all in it needn't be for each
        faulty = [(each, fault) for each, fault in found_wrong if each in own or each not in given]
        faulty += _wrong_actions(agent, given, looked_at)
        found += [
            f"{section}:{name}:params:{each}: {fault}"
            for each, fault in faulty
            if each not in allowed
        ]
    return found


def misunderstood(declared, xml=None):
    """
    What the agents on this host wouldn't understand of what a declared configuration would change here.

    declared
        As ``formula_map.declared`` gives it.
    xml
        The CIB as text, secrets masked, for whoever has it already.

    Returns what ``faults`` does. What else is wrong with the configuration is for ``crm.plan`` to say.
    """
    wanted = {key: value for key, value in declared.items() if key not in ("absent", "purge")}
    try:
        found = cib_configuration.difference(xml or crm.query(), wanted)
    except ValueError:
        return []
    changes = {
        path: change
        for path, change in found["changes"].items()
        # a secret that is there already is no change; and cmha's own agents are replaced before that
        if change["old"] != change["new"] and not _is_own(path, wanted)
    }
    return faults(found["xml"], changes, wanted.get("allow_unknown") or ())


def _is_own(path, wanted):
    section, _, rest = path.partition(":")
    primitive = (wanted.get(section) or {}).get(rest.partition(":")[0])
    return isinstance(primitive, dict) and str(primitive.get("agent")).startswith(_OWN)


def _wrong_actions(agent, given, names):
    known = actions(agent) if agent.startswith("stonith:fence_") else []
    wrong = agent_metadata.wrong_action
    looked_at = given if names is None else names
    found = ((name, wrong(agent, known, name, given.get(name))) for name in looked_at)
    return [(name, fault) for name, fault in found if fault]


def _touched(changes):
    """By section and id, the parameters that change; ``None`` for all of a resource that is new, or has
    another agent."""
    touched = {}
    for path, change in changes.items():
        section, _, rest = path.partition(":")
        if section not in ("primitives", "templates") or change["new"] is None:
            continue
        name, _, below = rest.partition(":")
        kind, _, parameter = below.partition(":")
        if kind in ("", "agent"):
            touched[section, name] = None
        elif kind == "params" and touched.get((section, name), ()) is not None:
            touched.setdefault((section, name), []).append(parameter)
    return touched


def _given(primitive):
    """Its parameters by name; without a value where that depends on a rule, or is in a secret's file."""
    under_rules = {
        name: None
        for each in primitive.get("params_sets", {}).values()
        if isinstance(each, dict)  # else it is another's set
        for name in each.get("values", {})
    }
    own = primitive.get("params", {})
    in_files = {name: None for name, value in own.items() if values.is_secret_file(value)}
    return {**under_rules, **own, **in_files}


def parameters(agent):
    """
    The parameters of an agent, by its own metadata; ``None`` where it says nothing of them.

    agent
        As in a primitive: ``stonith:fence_ipmilan``.

    Returns what ``agent_metadata.parameters`` does.

    Source: ``crm_resource(8)``, ``--show-metadata``.
    """
    return _described(agent)["parameters"]


def actions(agent):
    """
    The actions of an agent, by its own metadata: a list of names, empty where it says nothing of them.

    agent
        See ``parameters``.
    """
    return _described(agent)["actions"]


def _described(agent):
    key = f"crm_agents:{agent}"
    if key not in __context__:
        answer = cmha_bounded.run(["crm_resource", "--show-metadata", agent])
        xml = answer["stdout"] if answer["retcode"] == 0 else ""
        known = agent_metadata.parameters(xml)
        if known is None:
            log.info("the metadata of %s describes no parameters", agent)
        actions_ = agent_metadata.actions(xml)
        __context__[key] = {"parameters": known, "actions": actions_}
    return __context__[key]
