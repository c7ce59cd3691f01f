"""The three questions before a stop, a start, a move or a fencing."""

from dataclasses import replace

import pytest

from _cmha.checks import gate
from _cmha.checks.gate import Fencing, Node
from _cmha.util.findings import ERROR, Finding

NO_DRIVER = Finding("jdbc-driver-missing", ERROR, "b has no driver")
HANG = Finding("mount-hangs", ERROR, "/var/lib hangs on a")
SERVER, DAEMONS = "cloudera-manager-server", "cloudera-manager-daemons"


@pytest.mark.parametrize(
    ("origin", "target", "why"),
    [
        ({}, {}, None),
        ({"faults": (HANG,), "may_stick": True, "fencing": Fencing.WORKS}, {}, None),
        ({"fencing": Fencing.FAILS}, {"fencing": Fencing.FAILS}, None),
        ({}, {"faults": (NO_DRIVER,)}, "b has no driver"),
        ({}, {"suits_database": False}, "the server on b doesn't match the database's version"),
        ({}, {"choice": "it is banned"}, "it is banned"),
        ({"may_stick": True}, {}, "and fencing is off"),
        ({"may_stick": True, "fencing": Fencing.FAILS}, {"fencing": Fencing.WORKS}, "a can't be"),
    ],
)
def test_what_speaks_against_a_move(origin, target, why):
    objection = gate.why_not_moved(Node("a", **origin), Node("b", **target))
    assert objection is None if why is None else why in objection


@pytest.mark.parametrize(
    ("silent", "survivor", "why"),
    [
        ({}, {}, None),
        ({"sign_of_life": "it answers a ping"}, {}, "a is powered on (it answers a ping)"),
        ({}, {"faults": (NO_DRIVER,)}, "b has no driver"),
    ],
)
def test_what_speaks_against_a_fencing(silent, survivor, why):
    assert gate.why_not_fenced(Node("a", **silent), Node("b", **survivor)) == why


@pytest.mark.parametrize(
    ("own", "is_unfinished", "last", "suits"),
    [
        ({SERVER: "7.4.4"}, False, {SERVER: "7.4.4"}, True),
        ({SERVER: "7.4.2"}, False, {SERVER: "7.4.4"}, True),
        ({}, False, {}, True),
        ({SERVER: "7.4.4"}, True, {SERVER: "7.4.4"}, False),
        ({SERVER: "7.13.1"}, False, {SERVER: "7.4.4"}, False),
        ({DAEMONS: "7.4.4"}, False, {SERVER: "7.4.4", DAEMONS: "7.4.4"}, False),
    ],
)
def test_only_a_known_version_suits_the_database(own, is_unfinished, last, suits):
    assert gate.suits_database(own, is_unfinished, last) is suits


def test_the_peers_version_is_no_fault_of_a_node():
    older = Finding("cloudera-version-mismatch", ERROR, "older")
    assert gate.select_faults([older, NO_DRIVER]) == (NO_DRIVER,)


@pytest.mark.parametrize(
    ("fencing", "cause", "then"),
    [
        ({"on": True}, "failover-blocked", "in which case h1 is fenced"),
        ({"on": False}, None, "without fencing"),
        ({"on": True}, "cannot-fence", "h1 can't be fenced"),
        ({"on": True, "in_vain": ["a"]}, None, "h1 can't be fenced"),
    ],
)
def test_a_failover_warns_of_a_hang_by_the_device_of_that_host(fencing, cause, then):
    report = {
        "fencing": fencing,
        "survival": {"a": {"why": [Finding(cause, ERROR, "")] if cause else []}},
        "fitness": {"h1": {"findings": [NO_DRIVER, HANG]}},
    }
    (line,) = map(str, gate.warn_of_hang(report, "a", "h1"))
    assert (HANG.text in line, then in line) == (True, True)


def test_nothing_leads_to_a_fencing_of_the_host_that_carries_the_master():
    master = Node("a", fencing=Fencing.WORKS, carries_master=True)
    assert "salt-master runs on it" in gate.why_not_fenced(master, Node("b"))
    assert gate.why_not_ended(master) is None
    assert "salt-master runs on a" in gate.why_not_ended(replace(master, may_stick=True))
