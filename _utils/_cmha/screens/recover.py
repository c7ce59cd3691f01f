"""What a person reads of ``cmha.recover``. Pure."""

from _cmha.checks import service_state
from _cmha.checks.service_state import Phase
from _cmha.screens import parts


def to_lines(data):
    """What happened comes first, and the verdict last. With no past to tell, the verdict is the heading."""
    found = []
    for site, pair, done in parts.list_pairs(data):
        past = [*parts.incident(done), *done["causes"]]
        story = _story_of_recovery(done, data.get("confirmed"))
        verdict = (f"{site} {pair} is {done['health']}: {_how_it_serves(done)}", done["health"])
        if past or done["results"]:
            found.append((" ".join([f"{site} {pair}:", *past[:1]]), None))
            found += [*((f"  {line}", None) for line in past[1:]), *story, verdict]
        else:
            found += [verdict, *story]
        found += parts.managed_hosts(done, "  ")
    return found + parts.next_steps(data)


def _story_of_recovery(done, is_confirmed):
    """What is wrong, and then the steps."""
    label = "before" if is_confirmed else "found"
    story = [
        (f"  {label}: {line}", None) for line in done["happened"] if line not in done["causes"]
    ]
    story += [(f"  {line}", "poor") for line in done["left"]]
    story += parts.notes(done, "  ")
    if is_confirmed:
        story += [
            (f"  done: {each['line']}", None)
            if each["ok"]
            else (f"  failed: {each['line']}", "bad")
            for each in done["results"]
        ]
    else:
        story += [(f"  {number}. {step}", None) for number, step in enumerate(done["steps"], 1)]
    return story + ([(f"  error: {done['error']}", "bad")] if done["error"] else [])


def _how_it_serves(done):
    service, state = done["service"], service_state.read(done["service"])
    if state.is_stopped or state.phase is Phase.FIRST_START_FAILED:
        return service_state.describe(service["resource"], state)
    if done["health"] == "unknown" and not done["is_served"]:
        return f"cmha can't tell whether {service['resource']} works"
    active = state.nodes
    where = " and ".join(active)
    runs = f"runs on {where}" if where else "serves clients"
    how = runs if done["is_served"] else "doesn't work"
    if state.phase is Phase.ON_BOTH_HOSTS:
        how = "runs on both hosts"
    elif not done["is_served"] and state.seen and _lacks_roles(service):
        how = f"runs on {where}, but none of its roles is running yet"
    is_idle = done["is_done"] and not done["steps"]
    if done["health"] == "good":
        standby = " and ".join(node for node in done["nodes"] if node not in active)
        return (
            f"{service['resource']} {how}, standby {standby}{'; nothing to do' if is_idle else ''}"
        )
    return (
        f"{service['resource']} {how}{'; recover has no step for what is wrong' if is_idle else ''}"
    )


def _lacks_roles(service):
    return "roles" in service and not any(service["roles"].values())
