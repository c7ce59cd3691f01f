"""
What speaks against a change of the cluster's configuration, before anything is changed.
"""

import logging
import re

from salt.exceptions import CommandExecutionError

from _cmha.checks import cold_start as cib_fresh
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import declaration as cib_declared
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cmha_resource_agent, crm, crm_agents, crm_options, crm_scheduler
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import unknown_words as pacemaker_words
from _cmha.pillar import resource_conflicts as cmha_resource_refusals
from _cmha.util.findings import summarize
from _cmha.util.host_fault import HostFaultError

log = logging.getLogger(__name__)

# crm_verify(8), before Pacemaker 3 and since
_MERE_WARNINGS = ("Warnings found", "(with warnings)")
_NO_FIT = "it doesn't match the CIB schema"
# The sections by which one resource may wait for another
_WHAT_ORDERS = ("orders", "groups", "tags")
# As Salt and a shell say it: of SIGABRT and SIGSEGV
_ENDED_BY_A_SIGNAL = (-6, -11, 134, 139)


def of_plan(before, wanted, declared, serves):
    """
    Refuse what would be lost by a change on a live cluster.

    before
        The CIB as text.
    wanted
        What ``cib.difference`` says of it.
    declared, serves
        See ``crm.plan``.

    Returns a list of lines: what Pacemaker may ignore of what changes, and what it newly finds odd. Raises
    ``CommandExecutionError`` that says what speaks against the change.
    """
    found = _refuse(before, wanted, serves)
    return _warnings(before, wanted, declared, found)


def of_apply(before, wanted, declared, serves):
    """
    Refuse what ``of_plan`` does, and a change that this host, or Pacemaker, can't carry out as it is meant.

    before, wanted, declared, serves
        See ``of_plan``.

    Raises ``CommandExecutionError`` that says what speaks against the change.
    """
    _require_agents(wanted["changes"])
    _require_watchdog(wanted["changes"], declared)
    for line in _not_understood(wanted, declared):
        log.warning(line)
    _refuse(before, wanted, serves)


def _refuse(before, wanted, serves):
    """What a plan refuses, an apply does, and the other way round. Returns what ``crm_verify`` says."""
    _refuse_purge_of_running(wanted["purged_resources"])
    if wanted["xml"] is None:
        return None
    _refuse_second(before, wanted, serves)
    found = _crm_verify(wanted["xml"])
    _refuse_invalid(before, found)
    _refuse_deadlock(before, wanted)
    _refuse_unserved(before, wanted, serves)
    return found


def _refuse_purge_of_running(purged):
    if not purged:
        return
    seen = crm.status()["resources"]
    running = [each for each in purged if seen.get(each, {}).get("active")]
    if running:
        where = ", ".join(f"{each} (on {', '.join(seen[each]['nodes'])})" for each in running)
        raise HostFaultError(
            f"{__grains__['id']}: the purge would remove running resources: {where}",
            "declare them, or list them under absent to remove them",
        )


def _refuse_second(before, wanted, serves):
    """Refuse a new resource for a service of Cloudera's, or of the pair's, that the cluster runs by another
    one, as one that was made by hand: each would start it, on whatever host. Others may do so on purpose."""
    made = [
        path.partition(":")[2]
        for path, change in wanted["changes"].items()
        if path.startswith("primitives:") and path.count(":") == 1 and change["old"] is None
    ]
    there = cib_configuration.model(wanted["xml"], ["primitives"])["primitives"] if made else {}
    for new in made:
        for other in cmha_resource_refusals.others_for(there, new):
            agent = there[other]["agent"]
            if not _is_served_once(serves, new, other, agent):
                continue
            raise CommandExecutionError(
                f"{__grains__['id']}: {new} would be a second resource for the service that {other} "
                f"({agent}) already manages; to keep the existing resource, set resource: {other} in "
                f'pillar, and under pacemaker, primitives: {{{other}: "{agent}"}}; to remove it, set '
                f"absent: {{primitives: [{other}]}}"
            )
    if made:
        _refuse_both_at_once(before, there, made, serves)


def _is_served_once(serves, one, other, agent):
    """Whether two resources for one service are one too many; others may have them on purpose."""
    return serves in (one, other) or "cloudera-scm" in agent


def _refuse_both_at_once(before, there, made, serves):
    """Refuse to take a resource out in the step in which another one for its service comes: Pacemaker stops
    the one and starts the other at the same time, perhaps on two hosts."""
    was = cib_configuration.model(before, ["primitives"])["primitives"]
    gone = {name: each for name, each in was.items() if name not in there}
    seen = crm.status()["resources"] if gone else {}
    for new in made:
        for old in cmha_resource_refusals.others_for({**gone, new: there[new]}, new):
            is_meant = _is_served_once(serves, new, old, gone[old]["agent"])
            if is_meant and seen.get(old, {}).get("active"):
                raise CommandExecutionError(
                    f"{__grains__['id']}: {old} runs on {', '.join(seen[old]['nodes'])}, and {new} is for "
                    f"the same service, so both would run for a moment. Stop {old} first: crm_resource "
                    f"--resource {old} --meta --set-parameter target-role --parameter-value Stopped; then "
                    "try again"
                )


def _require_agents(changes):
    """Refuse a resource whose agent isn't here, before Pacemaker fails to start it."""
    if crm_commands.on_a_file():
        return  # this host isn't the cluster's
    for path, change in changes.items():
        agent = _new_agent(path, change["new"])
        if agent and not cmha_resource_agent.installed(agent):
            raise CommandExecutionError(
                f"{__grains__['id']}: {path}: the resource agent {agent} isn't installed on this host"
            )


def _require_watchdog(changes, declared):
    """Refuse that Pacemaker counts on a watchdog that isn't there: it would end itself."""
    if crm_commands.on_a_file() or not any("-watchdog-timeout" in path for path in changes):
        return
    problems = cmha_sbd.problems((declared or {}).get("properties") or {})
    if problems:
        raise HostFaultError.of([summarize(f"{__grains__['id']}: ", problems)])


def _warnings(before, wanted, declared, found):
    """What Pacemaker may ignore of what changes, and what it newly finds odd; it refuses nothing for that.
    ``found``: what ``crm_verify`` says."""
    if crm_commands.on_a_file() or wanted["xml"] is None:
        return []
    lines = _not_understood(wanted, declared)
    odd = _odd(found)
    known = _odd(_crm_verify(before)) if odd else []
    return lines + [f"crm_verify: {line}" for line in odd if line not in known]


def _not_understood(wanted, declared):
    """Refuses what the agents, or Pacemaker itself, wouldn't understand of what changes: Pacemaker would pass
    it on, or ignore it. Returns lines on what it may not understand."""
    if crm_commands.on_a_file() or wanted["xml"] is None:
        return []
    allowed = declared.get("allow_unknown") or ()
    lines = crm_agents.faults(wanted["xml"], wanted["changes"], allowed)
    if lines:
        raise CommandExecutionError(
            f"{__grains__['id']}: {'; '.join(lines)} (allow_unknown: [NAME] in pillar skips this check "
            "for a parameter)"
        )
    return _strange(declared, wanted["changes"])


def _strange(declared, changes):
    """Lines on words of other versions. Distributions have some of them, so Pacemaker's own word counts."""
    words = cib_declared.words_of_some_versions(declared, changes)
    here = crm.version() if words else None
    faults = {path: pacemaker_words.unknown_to(here, word) for path, _, word in words if here}
    # by name; of a value, the daemons don't say whether they know it
    properties = {path: name for path, name, word in words if path == f"properties:{word}"}
    known = crm_options.known() if any(map(faults.get, properties)) else None
    lines = []
    for path, fault in faults.items():
        name = properties.get(path)
        if fault and (known is None or name is None):
            lines.append(f"{path}: {fault}")
        elif fault and name not in known:
            raise CommandExecutionError(
                f"{__grains__['id']}: {path}: {fault}; allow_unknown: [{name}] in pillar skips this check"
            )
    return lines


def _odd(answer):
    """What ``crm_verify`` warns of."""
    lines = answer["stderr"].splitlines()
    return [line.partition("warning: ")[2] for line in lines if "warning: " in line]


def _new_agent(path, new):
    parts = path.split(":")
    if parts[0] not in ("primitives", "templates") or new is None:
        return None
    agent = new.get("agent") if isinstance(new, dict) else new if parts[2:] == ["agent"] else None
    return None if agent is None or agent.startswith("@") else agent


def _refuse_invalid(before, found):
    """Refuse what is invalid by our doing. A cluster without fencing is called invalid too."""
    faults = _faults(found)
    if faults:
        known = _faults(_crm_verify(before))
        # what doesn't fit the schema is refused by Pacemaker itself
        ours = [line for line in faults if line == _NO_FIT or line not in known]
        if ours:
            raise CommandExecutionError(
                f"{__grains__['id']}: Pacemaker finds the new configuration invalid: {'; '.join(ours)[:500]}"
            )


def _refuse_deadlock(before, wanted):
    """Refuse that resources wait for each other by our doing: what runs goes on, and never starts again."""
    orders = [
        path
        for path, change in wanted["changes"].items()
        if change["new"] is not None and path.partition(":")[0] in _WHAT_ORDERS
    ]
    waits = crm_scheduler.waits_for_itself
    if orders and waits(wanted["xml"]) and not waits(before):
        raise HostFaultError(
            f"{__grains__['id']}: the change creates an ordering loop, so the resources could never start "
            f"again after a stop",
            f"check {', '.join(orders)}, and the existing orders, groups and tags",
        )


def _refuse_unserved(before, wanted, resource):
    """Refuse that a resource isn't started any more by our doing, now or after a node's death: it may run on
    until then, and nobody would know."""
    if resource is None:
        return
    by_hand = cib_fresh.kept_stopped(before)
    by_hand &= cib_fresh.kept_stopped(wanted["xml"])
    now, then = (cib_fresh.just_come(xml, by_hand) for xml in (before, wanted["xml"]))
    had, has = (cib_fresh.primitives(xml, resource) for xml in (now, then))
    if has == []:
        raise CommandExecutionError(
            f"{__grains__['id']}: after this change, the cluster's main resource {resource} (serves) would "
            "not exist"
        )
    nodes = cib_fresh.nodes(then)
    if has is None or not nodes:
        return
    starts = crm_scheduler.starts
    for gone in [None, *nodes] if len(nodes) > 1 else [None]:
        case = cib_fresh.lost(then, gone)
        if starts(case, has) is False and (not had or starts(cib_fresh.lost(now, gone), had)):
            left = next(node for node in nodes if node != gone)
            why = crm_scheduler.what_keeps(case, has, left, gone) or wanted["changes"]
            raise CommandExecutionError(
                f"{__grains__['id']}: after this change, {resource} could not start on any "
                f"node{f' when {gone} is down' if gone else ''}: {'; '.join(why)} (to apply the change "
                "anyway, set preflight: {ignore: [failover]} in pillar; in a direct call, omit the "
                "argument serves)"
            )


def _faults(answer):
    """Lines on what ``crm_verify`` calls an error; it exits alike for mere warnings. Where it ends itself, as
    over an order of a resource with itself, the cluster's scheduler would too."""
    if answer["retcode"] == 0 or any(words in answer["stderr"] for words in _MERE_WARNINGS):
        return []
    said = [line.strip() for line in answer["stderr"].splitlines() if "<" not in line]
    errors = [line for line in said if re.search(r"\berror\b", line)] or [crm_commands.said(answer)]
    schema = [_NO_FIT] if "schema validation" in answer["stderr"] else []
    crash = ["crm_verify crashed"] if answer["retcode"] in _ENDED_BY_A_SIGNAL else []
    return [*schema, *crash, *errors]


def _crm_verify(xml):
    return cmha_bounded.run(["crm_verify", "--xml-pipe", "--verbose"], stdin=xml, rstrip=False)
