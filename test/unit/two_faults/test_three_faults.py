"""Three faults after which one cmha.recover has to go further than its first idea."""
# ruff: noqa: E501  (a case is one line)

import pytest
from played import cases
from played.cases import Case
from played.protection import Protection

FAILING, HANG = ("each start fails", "active"), ("the service hangs", "active")
NO_FILER = "the host crashes, and boots before the filer"

# fmt: off
KNOWN = {
    "a restart fails, and the standby gets a new try": ("none", (FAILING, ("a constraint prefers the host", "standby"), HANG), "standby"),
    "the only host left lacks just its mount": ("patch", (FAILING, ("a needed mount is away", "standby"), HANG), "standby"),
    "a restart needs a fencing, and that the end of maintenance mode": ("none", (("a change has left maintenance mode on", "active"), HANG, ("the host is cut off", "standby")), "active"),
    "a newer standby has refused to upgrade the database": ("none", (("a newer server is installed", "standby"), (NO_FILER, "active"), (NO_FILER, "standby")), "active"),
}
# fmt: on


@pytest.mark.parametrize("name", KNOWN)
def test_one_recover_brings_the_server_back(name):
    choice, faults, serves_on = KNOWN[name]
    outcome = cases.play(Case("cms", Protection.FENCING, choice, faults, is_in_turn=True))
    assert (outcome.broken, outcome.serves_on, outcome.excuses) == ([], serves_on, set())


def test_recover_waits_for_the_failover_after_a_slow_start_that_has_failed():
    faults = FAILING, ("a start takes minutes", "both"), ("the host crashes and boots", "both")
    outcome = cases.play(Case("mgmt", Protection.MANUAL, "none", faults))
    assert (outcome.broken, outcome.serves_on) == ([], "standby")
