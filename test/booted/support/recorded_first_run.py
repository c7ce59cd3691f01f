"""What the states of a first orchestration change, as the played hosts have it."""

import json
import os
from pathlib import Path

FILE = Path(__file__).parents[2] / "data/first_run.json"
IS_TO_BE_WRITTEN = os.environ.get("CMHA_GOLDEN") == "write"

# Of the packages that come with the cluster's, a few are enough
_PACKAGES = ("corosync", "crmsh", "libknet", "libqb", "pacemaker")
# The package's own file isn't ours to keep
_DIFF = "--- \n+++ \n" + "-a line of the package\n" * 4 + "+a line of pillar\n" * 4


def list_changes(orchestration, hosts):
    """Rows of state file, Salt's key and changes: of a pair's first host, and of its cluster."""
    rows = {}
    for step in sorted(orchestration.steps.values(), key=lambda each: each["__run_num__"]):
        for host, states in step["changes"].get("ret", {}).items():
            for key, state in sorted(states.items(), key=lambda each: each[1]["__run_num__"]):
                is_meant = host == hosts[0] or (
                    host in hosts and state["__sls__"] == "cmha.cluster"
                )
                if is_meant and state["changes"]:
                    rows[key] = [state["__sls__"], key, _shorten(state)]
    return list(rows.values())


def list_recorded_states(pair):
    return [(sls, key) for sls, key, _ in json.loads(FILE.read_text())[pair]["applied"]]


def write(pairs, **orchestrations):
    """``pairs``: the hosts by pair. A row has one line, so that a diff shows which states have changed."""

    def of_pair(hosts):
        return ",\n".join(
            f' "{name}": [\n'
            + ",\n".join(f"  {json.dumps(row)}" for row in list_changes(each, hosts))
            + "\n ]"
            for name, each in orchestrations.items()
        )

    text = ",\n".join(f'"{pair}": {{\n{of_pair(hosts)}\n}}' for pair, hosts in pairs.items())
    FILE.write_text(f"{{\n{text}\n}}\n")


def _shorten(state):
    changes = state["changes"]
    if state["__id__"] == "cmha packages":
        names = sorted(changes) if state["result"] else changes  # installed ones come in any order
        return {name: changes[name] for name in names if name.startswith(_PACKAGES)}
    if state["__id__"] == "cmha corosync.conf" and "diff" in changes:
        return {"diff": _DIFF}
    return {name: each for name, each in changes.items() if name != "pid"}
