"""What a person reads of ``cmha.pause``, ``cmha.resume`` and ``cmha.restart``. Pure."""

from _cmha.checks import service_state
from _cmha.checks.service_state import Phase
from _cmha.screens import parts, stepwise


def to_lines(data):
    if "done" in data:
        found = _story_of_work(data) + ([(data["next"], None)] if data.get("next") else [])
    else:
        found = stepwise.to_lines(data)
    steps = enumerate(data.get("next_steps", ()), 1)
    return found + [(f"  {number}. {step}", None) for number, step in steps]


def _story_of_work(data):
    """Of a pause or a resume that was confirmed: what was done, and where each service is now."""
    found = parts.notes(data, "  ") + [(f"  done: {line}", None) for line in data["done"]]
    for done in data["pairs"].values() if "pairs" in data else [data]:
        if "state" in done:
            state = service_state.read(done)
            line = service_state.describe(done["resource"], state)
            found.append((line, "good" if state.phase is Phase.SERVES else "poor"))
            if "pairs" in data and data["report"] == "resume" and done["done"]:
                found.append((f"  {done['next']}", None))
    return found
