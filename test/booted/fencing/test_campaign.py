"""A few rounds of the campaign, as a seed has chosen them: `make campaign` has more."""

import os
import re
import subprocess
import sys

from labs import HERE, own_name

SEED = 1
# By name: with each new fault, a seed chooses others
ONE_FAULT = "^(the network is cut, active|pacemakerd hangs, standby)$"
TWO_FAULTS = "cms; none; salt-minion is down, active; the host loses power with its BMC, active"


def campaign(rounds, **words):
    """What it prints. No round may fall short."""
    tests = HERE.parent
    usual = {
        **dict.fromkeys(
            ("FAULTS", "PAIR", "PROTECTION", "HOLD", "HIGHSTATES", "LINKS", "KEEP"), ""
        ),
        "ROUNDS": str(rounds),
        "SEED": str(SEED),
        "LAB": own_name("rounds"),
        "PYTHONPATH": f"{HERE}:{tests}/support:{tests}/booted/support:{tests.parent}/_utils",
    }
    done = subprocess.run(
        [sys.executable, str(tests / "campaign")],
        env={**os.environ, **usual, **words},
        capture_output=True,
        text=True,
        check=False,
    )
    last = done.stdout.splitlines()[-1:]
    assert (done.returncode, last) == (0, [f"{rounds} rounds, seed {SEED}: 0 short"]), (
        done.stdout + done.stderr
    )
    return done.stdout


def test_a_few_rounds(ready):
    printed = campaign(2, FAULT=ONE_FAULT, HOLD="20")
    assert re.search(r"^[1-9]\d* highstates ran meanwhile$", printed, re.MULTILINE)


def one_round(protection, fault):
    """On the active host, for longer than the standby waits."""
    words = {"FAULT": f"^{fault}, active$", "HOLD": "90", "HIGHSTATES": "0", "LAB_CM": "7"}
    return campaign(1, PROTECTION=protection, **words)


def test_a_cut_gives_a_second_service_under_the_guides_settings(ready):
    assert ", two for " in one_round("guide", "the network is cut")


def test_with_qnetd_it_resets_the_loser(ready):
    printed = one_round("qnetd", "the network is cut")
    assert re.search(r"cms[12] was reset after \d+ s \((panic|watchdog)\)", printed), printed


def test_without_protection_a_crash_needs_a_persons_word(ready):
    assert re.search(r"recover is_off=cms[12] ", one_round("none", "the host crashes"))


def test_a_round_of_two_faults_that_needs_a_persons_word(ready):
    printed = campaign(1, FAULTS="2", FAULT=TWO_FAULTS)
    assert re.search(r"recover is_off=cms[12], .*: exit 0, served: cms, mgmt", printed), printed
