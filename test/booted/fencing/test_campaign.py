"""A few rounds of the campaign, as a seed has chosen them: `make campaign` has more."""

import os
import re
import subprocess
import sys

from labs import HERE, own_name

ROUNDS, SEED = 2, 1
# By name: with each new fault, a seed chooses others
FAULTS = "^(the network is cut, active|pacemakerd hangs, standby)$"


def test_a_few_rounds(ready):
    tests = HERE.parent
    words = {
        **dict.fromkeys(("PAIR", "PROTECTION", "HIGHSTATES", "KEEP"), ""),
        "FAULT": FAULTS,
        "ROUNDS": str(ROUNDS),
        "SEED": str(SEED),
        "LAB": own_name("rounds"),
        "PYTHONPATH": f"{HERE}:{tests}/support:{tests}/booted/support",
    }
    done = subprocess.run(
        [sys.executable, str(tests / "campaign")],
        env={**os.environ, **words},
        capture_output=True,
        text=True,
        check=False,
    )
    last = done.stdout.splitlines()[-1:]
    assert (done.returncode, last) == (0, [f"{ROUNDS} rounds, seed {SEED}: 0 short"]), (
        done.stdout + done.stderr
    )
    assert re.search(r"^[1-9]\d* highstates ran meanwhile$", done.stdout, re.MULTILINE)
