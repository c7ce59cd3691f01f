"""What recover mounts, and what it says of a pair that waits for its filer, database or roles."""
# ruff: noqa: E501  (a case is one line)

import pytest
from situations import (
    ACTIVE,
    FAILED,
    FAULT,
    LEFT_B,
    LOST,
    ONLINE,
    PAUSE,
    PAUSED,
    SILENT,
    STANDBY,
    STOPPED,
    UNFENCEABLE,
    UNFIT,
    down,
    pair,
    told,
)

from _cmha.checks import recovery
from _cmha.util.findings import ERROR, Finding

MOUNT = Finding("directory-not-mounted", ERROR, "no mount", subject="/d")
DATABASE = {"faults": (Finding("database-unreachable", ERROR, "no database"),)}
AT_BOOT = {"faults": (MOUNT,), "unmounted": {"/d": True}}
BY_PERSON = {"faults": (MOUNT,), "unmounted": {"/d": False}}
ALSO_UNFIT = {"faults": (MOUNT, *FAULT)}
NO_ROLES, TRIED = {"lacks_roles": True}, {"is_tried_again": True}

# fmt: off
PLANS = {
    "both have booted before the filer": (down(STOPPED | AT_BOOT, STOPPED | AT_BOOT), "mount a, mount b, start a"),
    "the filer is still away": (down(STOPPED | AT_BOOT, STOPPED | AT_BOOT, known={"unmountable": {"a": "x", "b": "x"}}), "start a"),
    "the standby's has failed at boot": (pair(ACTIVE, STANDBY | AT_BOOT), "| mount b"),
    "a stopped standby's has": (pair(ACTIVE, STOPPED | AT_BOOT), "| mount b, join b"),
    "the standby is unfit besides": (pair(ACTIVE, STANDBY | AT_BOOT | ALSO_UNFIT), "| mount b"),
    "a move needs the mount": (pair(ACTIVE, STANDBY | AT_BOOT, errors=["service-not-answering"]), "mount b, move b"),
    "a person has unmounted the standby's": (pair(ACTIVE, STANDBY | BY_PERSON), ""),
    "and the active host is unfit": (pair(ACTIVE | UNFIT, STANDBY | BY_PERSON), ""),
    "and the other host can serve": (down(STOPPED, STOPPED | BY_PERSON), "alone a | join b"),
    "and the other can with its mount": (down(STOPPED | AT_BOOT, STOPPED | BY_PERSON), "mount a, alone a | join b"),
    "and no other host can serve": (down(STOPPED | UNFIT, STOPPED | BY_PERSON), "mount b, alone b | join a"),
    "and the other's start has failed": (down(FAILED, STOPPED | BY_PERSON), "mount b, join b | cleanup a"),
    "and no mount would help": (down(STOPPED | UNFIT, STOPPED | BY_PERSON | ALSO_UNFIT), "start a"),
    "and the silent peer may serve": (down(SILENT | {"sign_of_life": "a ping"}, STOPPED | BY_PERSON), ""),
    "the service runs without its mount": (pair(ACTIVE | AT_BOOT, STANDBY), ""),
    "the host has left": (pair(ACTIVE, STOPPED | AT_BOOT, known=LEFT_B), ""),
    "the node is joining": (pair(ACTIVE, {"state": "pending"} | AT_BOOT), ""),
    "a pause": (pair(ACTIVE, STANDBY | AT_BOOT, maintenance="somebody", paused=PAUSE), ""),
    "a pause on disk": (down(PAUSED | AT_BOOT, STOPPED | AT_BOOT), "start a"),
    "a pause that only the master knows": (down(STOPPED | AT_BOOT, STOPPED | AT_BOOT, known={"pause": PAUSE}), ""),
    "a pause that has ended": (pair(ACTIVE, STANDBY | AT_BOOT, known={"pause": PAUSE}), "| mount b"),
    "two servers": (pair(ACTIVE, STANDBY | AT_BOOT, errors=["split-brain"]), ""),
    "no role runs yet": (pair(ACTIVE, STANDBY, service=NO_ROLES), "wait a"),
    "no role runs, and the time is over": (pair(ACTIVE, STANDBY, errors=["roles-missing"], service=NO_ROLES), ""),
    "no role runs without the server": (pair(ACTIVE, STANDBY, service=NO_ROLES, known={"is_server_away": True}), ""),
    "no role runs on an unfit host": (pair(ACTIVE | UNFIT, STANDBY, service=NO_ROLES), "move b"),
    "an unfit host waits for a fencing in vain": (pair(ACTIVE | UNFIT, UNFENCEABLE), "? hb"),
    "that peer answers": (pair(ACTIVE | UNFIT, UNFENCEABLE | {"sign_of_life": "a ping"}), ""),
    "an unfit host has nobody fenced": (down(ONLINE | UNFIT, LOST), ""),
    "nor asks of a peer that no cluster awaits": (down(STOPPED | UNFIT | {"saved": PAUSED["saved"]}, SILENT), ""),
}

GOES_ON = {
    "healing waits for the database": (down(ONLINE | DATABASE, ONLINE | DATABASE, service=TRIED), True),
    "no healing": (down(ONLINE | DATABASE, ONLINE | DATABASE), False),
    "no fault is known": (down(ONLINE, ONLINE, service=TRIED), False),
    "the unfit node is in standby": (down(ONLINE, {"state": "standby"} | DATABASE, service=TRIED), False),
    "a start is under way": (pair(ACTIVE | UNFIT, STANDBY, errors=["service-in-transition"], service=TRIED), True),
    "a server waits for its database": (pair(ACTIVE | DATABASE, STANDBY, errors=["service-not-answering"]), True),
    "it does so in a pause": (pair(ACTIVE | DATABASE, STANDBY, errors=["service-not-answering"], maintenance="somebody"), False),
    "it serves all the same": (pair(ACTIVE | DATABASE, STANDBY), False),
    "it hangs without a fault": (pair(ACTIVE, STANDBY, errors=["service-not-answering"]), False),
    "it hangs with another fault": (pair(ACTIVE | UNFIT, STANDBY, errors=["service-not-answering"]), False),
}
# fmt: on


@pytest.mark.parametrize("name", PLANS)
def test_the_plan(name):
    seen, steps = PLANS[name]
    assert told(recovery.plan(seen)) == steps


@pytest.mark.parametrize("name", GOES_ON)
def test_whether_the_pair_goes_on_by_itself(name):
    seen, goes_on = GOES_ON[name]
    assert recovery.goes_on_by_itself(seen) is goes_on


@pytest.mark.parametrize(
    ("known", "is_told"), [(LEFT_B, True), ({"patching": "b"}, True), ({}, False)]
)
def test_a_planned_fencing_of_a_host_that_is_out_says_when_it_happens(known, is_told):
    plan = recovery.plan(down(STOPPED, SILENT, known=known))
    assert (told(plan), "only if it shows no sign of life" in str(plan.notes)) == (
        "fence a",
        is_told,
    )


@pytest.mark.parametrize(
    ("service", "words"), [(NO_ROLES, "has started its roles"), ({}, "has started cm")]
)
def test_a_wait_says_what_it_is_for(service, words):
    seen = pair(ACTIVE, STANDBY, service=service) if service else down(ONLINE, ONLINE)
    assert words in recovery.plan(seen).steps[0].line
