"""
What the orchestration does at a site, in its order, as data: ``cmha.orchestrate`` prints it.

Pure functions. A step is a state of ``_states/cmha.py``. Its name says site, pair, hosts and what is done: a
failed step is found by reading its name. Each step requires the one before it, of the pair before too.
"""

import json


def of_site(site, idle=None):
    """
    The steps of a site.

    site
        A mapping with ``site``, its name, and ``pairs``, as the runner ``cmha.sites`` lists it.
    idle
        The pairs that have nothing to do, or nothing before a step, see ``cmha_idle.of_sites``: their steps
        only say so.

    Returns a list of mappings: ``name``; ``label``, the same without the site; ``function``, of the state
    module ``cmha``; ``arguments``, a mapping; and ``after``, the name of the step that it requires, or
    ``None``.
    """
    steps, after = [], None
    for pair in site["pairs"]:
        seen = (idle or {}).get(pair["pair"])
        for what, function, more in _of_pair(pair):
            if seen and seen.get("begins") in more.get("sls", ()):
                seen = None
            name = f"{site['site']} {pair['pair']}: {what}"
            arguments = {"site": site["site"], "pair": pair, **more}
            if "sls" in more:
                arguments["what"] = what
            step = {"function": function, "arguments": arguments}
            if seen:
                step = _idle(function, step["arguments"], seen)
            steps.append({"name": name, "label": f"{pair['pair']}: {what}", **step, "after": after})
            after = name
    return steps


def state_files(pair):
    """
    The state files that the steps of a pair apply on its hosts, in their order.

    pair
        A pair, as the runner ``cmha.sites`` lists it.
    """
    hosts = {node["id"] for node in pair["nodes"]}
    applied = [more for _, _, more in _of_pair(pair) if hosts.issuperset(more.get("hosts", ()))]
    return list(dict.fromkeys(sls for more in applied for sls in more.get("sls", ())))


def count_harmless(pair):
    """
    How many of a pair's steps come before the first that may restart its cluster or its service.

    pair
        A pair, as the runner ``cmha.sites`` lists it.
    """
    return [function for _, function, _ in _of_pair(pair)].index("reconfigured")


def planned_state_files(pair):
    """
    Of ``state_files``, those that can be tested where no cluster runs yet, and whose test says what would
    change on a host. The cluster's own configuration has a plan of its own (``crm.plan``).

    pair
        A pair, as the runner ``cmha.sites`` lists it.
    """
    # the first step leaves to the third what both hosts must get at the same time
    return ["cmha.corosync", *(sls for sls in state_files(pair) if sls not in _WITHOUT_A_PLAN)]


_WITHOUT_A_PLAN = ("cmha.qdevice", "cmha.managed", "cmha.cluster", "cmha.joined", "cmha.verify")


def states(sites, pace, refused=(), locked=True):
    """
    The orchestration as states of ``_states/cmha.py``.

    sites
        A list of sites, each with its ``steps``.
    pace
        See ``cmha_only.meant``.
    refused
        The names of sites beside these that preflight refuses.
    locked
        Whether the sites stay locked since preflight, see ``cmha_lock.lasts``.

    Returns two lists of mappings, ``name``, ``function``, and ``arguments`` as a state file has them: the
    state that works at several sites, and the states of the steps, which then say what was done. With one
    site the first list is empty, and the steps work themselves.
    """
    number = len(sites) + len(refused)
    # one that is looked at, or locked, only when it is its turn needs that, too
    if number < 2 and not any(site.get("late") or not locked for site in sites):
        return [], [_state(step, step["function"], step["arguments"]) for step in _all(sites)]
    # as a text: YAML takes seconds to read the data of many sites
    arguments = {"sites": json.dumps(sites), **pace, **({"refused": refused} if refused else {})}
    summary = _state(
        {"name": f"{number} site{'s' * (number > 1)}", "after": None}, "at_sites", arguments
    )
    return [summary], [_state(step, "reported", {}) for step in _all(sites)]


def high(found):
    """
    All that ``cmha.orchestrate`` prints, as Salt's high data: states by their ids, in their order.

    found
        A mapping with ``summary`` and ``states``, see ``states``; and ``errors`` and ``warnings``, lists of
        lines; and perhaps ``findings``, the same with their codes.
    """
    summary, steps = found["summary"], found["states"]
    # Salt's own states can't return them, so the first of cmha's does
    if found.get("findings") and summary:
        summary = _with_findings(summary, found["findings"])
    elif found.get("findings"):
        steps = _with_findings(steps or [_NOTHING_BEGUN], found["findings"])
    return {
        **_by_id(summary),
        **{line: {"test.fail_without_changes": [{"failhard": False}]} for line in found["errors"]},
        **{
            f"warning: {line}": {"test.show_notification": [{"text": line}]}
            for line in found["warnings"]
        },
        **_by_id(steps),
    }


_NOTHING_BEGUN = {
    "name": "cmha preflight",
    "function": "idle",
    "arguments": [{"comment": "no step was begun"}],
}


def _with_findings(states_, findings):
    first, *others = states_
    return [
        {**first, "arguments": [*first["arguments"], {"findings": json.dumps(findings)}]},
        *others,
    ]


def _by_id(states_):
    return {each["name"]: {f"cmha.{each['function']}": each["arguments"]} for each in states_}


def _all(sites):
    return [step for site in sites for step in site["steps"]]


def _state(step, function, arguments):
    # where the master has failhard, one site's failure would end the others
    listed = [*({key: value} for key, value in arguments.items()), {"failhard": False}]
    if step["after"]:
        listed.append({"require": [{"cmha": step["after"]}]})
    return {"name": step["name"], "function": function, "arguments": listed}


def _idle(function, arguments, seen):
    """In place of a step; what was seen is said by the one that would verify it."""
    if function != "verified":
        return {"function": "idle", "arguments": {"comment": "nothing to do"}}
    where = {
        "site": arguments["site"],
        "pair": arguments["pair"]["pair"],
        "hosts": arguments["hosts"],
        "what": arguments["what"],
    }
    return {"function": "idle", "arguments": {**seen, "verified": where}}


def _of_pair(pair):
    """What is done, by which function, with which arguments beside site and pair."""
    ids = [node["id"] for node in pair["nodes"]]
    both, device, cluster = " and ".join(ids), pair["qnetd"], pair["cluster_name"]
    if device and pair["finds_device"]:
        yield f"find the address of the quorum device {device}", "located", {}
    yield f"prepare {both}", "step", {"hosts": ids, "sls": ["cmha.prepare"]}
    if device:
        yield (
            f"prepare the quorum device {device}",
            "step",
            {"hosts": [device], "sls": ["cmha.qnetd"]},
        )
        yield f"reach {device} from {both}", "step", {"hosts": ids, "sls": ["cmha.qdevice"]}
    if device and pair["wants_certificate"]:
        yield f"certify {both} at {device}", "certified", {}
    yield f"reload or restart what changed on {both}", "reconfigured", {}
    yield f"start the cluster {cluster} on {both}", "step", {"hosts": ids, "sls": ["cmha.start"]}
    if pair["has_fence_devices"]:
        # devices that don't answer end it here: nothing would fail over if that went on
        yield (
            f"leave maintenance mode on {ids[0]}",
            "step",
            {"hosts": ids[:1], "sls": ["cmha.managed"]},
        )
        yield (
            f"see that {both} can fence each other",
            "step",
            {"hosts": ids, "sls": ["cmha.sbd_guard", "cmha.fencing"]},
        )
        yield (
            f"keep the passwords of fence devices on {both}",
            "step",
            {"hosts": ids, "sls": ["cmha.fence_passwords"]},
        )
    yield (
        f"configure the cluster {cluster} on {ids[0]}",
        "step",
        {"hosts": ids[:1], "sls": ["cmha.managed", "cmha.cluster"]},
    )
    last = ["cmha.joined", "cmha.verify"]
    # again: a device's password goes when the cluster has the device no more, and the step before has left
    # maintenance mode
    again = ["cmha.fence_passwords", *last, "cmha.sbd_guard"]
    yield (
        f"verify that {pair['resource']} runs once",
        "verified",
        {"hosts": ids, "sls": again if pair["has_fence_devices"] else last},
    )
