"""No single fault of a tool or a write misleads a resource agent. CMHA_CASES=all runs every case."""

import os
import random
import shutil
from collections import Counter

import pytest
from sweep import faults, rules
from sweep.host import BASH, DASH, Host
from sweep.scenarios import SCENARIOS

# Of each scenario's cases
SAMPLE = None if os.environ.get("CMHA_CASES") == "all" else 4


def sweep(formula, folder, scenarios, sample=None):
    """Returns a line for each case that breaks a rule, and the counts of the cases and their excuses."""
    lines, counts, known = [], Counter(), set()
    for scenario in scenarios:
        host, draw = Host(formula, folder, scenario), random.Random(str(scenario))
        usual, calls, writes = host.observe(DASH)
        assert usual.code == scenario.code, f"{scenario}: {usual}"
        cases = faults.list_faults(calls, writes, known)
        for fault in draw.sample(cases, min(sample, len(cases))) if sample else cases:
            shell = BASH if draw.random() < 0.2 else DASH  # bash is far slower
            outcome = fault.run(host, shell)
            broken, excuse = rules.judge(scenario, fault, usual, outcome)
            counts.update(["cases", excuse] if excuse else ["cases"])
            if broken:
                lines.append(f"{broken}: {fault}; {scenario}, by {shell[0]}: {outcome.code}")
                print(lines[-1], repr(outcome.errors), flush=True)
    return lines, counts


@pytest.mark.parametrize("action", SCENARIOS)
def test_no_fault_misleads_the_agent(formula, tmp_path, record_property, action):
    lines, counts = sweep(formula, tmp_path, SCENARIOS[action], SAMPLE)
    record_property("played", {"the sweep": dict(counts)})
    assert not lines, "\n".join(lines)


def test_a_new_tool_joins_the_sweep_and_its_failed_look_is_noticed(formula, tmp_path):
    source = shutil.copytree(formula / "cmha", tmp_path / "cmha") / "files/agent.jinja"
    careless = 'has-roles) [ -n "$(marked_pids | tac)" ]'
    source.write_text(source.read_text().replace("has-roles) answer_guard has_roles", careless))
    lines, _ = sweep(tmp_path, tmp_path, SCENARIOS["agent has-roles"][:1])
    assert any(each.startswith("the guard gets a wrong answer: tac fails") for each in lines)
