"""The probes of self-healing, in their own process."""

import os
import signal

import pytest

from _cmha.cloudera import lacks
from _cmha.cloudera.needs_server import DIRECTORY

SHARED = {
    "error": None,
    "unmounted": None,
    "source": "filer:/a",
    "read_only": False,
    "writable": True,
}


def look(probe):
    host = type("Host", (), {"directory": lambda *_: probe(), "text": lambda *_: ""})()
    return lacks.Prober(host, "server", ["database"]).look([DIRECTORY]).get(DIRECTORY)


@pytest.mark.parametrize(
    ("seen", "state"),
    [
        ({}, lacks.THERE),
        ({"source": None, "read_only": True}, None),
        ({"read_only": True}, lacks.READ_ONLY),
        ({"unmounted": DIRECTORY}, lacks.UNMOUNTED),
        ({"error": "stale file handle"}, lacks.BROKEN),
    ],
)
def test_what_the_kernel_says(seen, state):
    assert look(lambda: {**SHARED, **seen}) == state


@pytest.mark.parametrize("ending", [signal.SIGKILL, signal.SIGSTOP])
def test_a_probe_that_dies_or_freezes_knows_nothing(ending, monkeypatch):
    monkeypatch.setattr(lacks, "_LOOK_SECONDS", 1)
    assert look(lambda: os.kill(os.getpid(), ending)) == lacks.UNKNOWN


@pytest.mark.parametrize("is_in_fstab", [True, False])
def test_a_mount_that_was_given_up_is_forgotten_and_one_of_a_unit_is_missed(is_in_fstab):
    """It leaves fstab first, and cmha-heal renews itself before the umount."""
    files = {"/etc/fstab": f"filer:/a {DIRECTORY} nfs rw" if is_in_fstab else ""}
    seen, shared = dict(SHARED), lacks.Shared()
    host = type(
        "Host", (), {"directory": lambda *_: seen, "text": lambda _, path: files.get(path, "")}
    )()

    def state():
        return lacks.Prober(host, "server", ["database"], shared).look([DIRECTORY]).get(DIRECTORY)

    assert state() == lacks.THERE
    files.clear()
    assert state() == lacks.THERE
    seen["source"] = None
    assert state() == (None if is_in_fstab else lacks.UNMOUNTED)


def test_the_states_that_healers_send_are_those_of_the_releases():
    assert (lacks.THERE, lacks.UNKNOWN, lacks.UNREACHED) == ("there", "unknown", "didn't reach")
    assert (lacks.HANGS, lacks.HUNG_UP) == ("got no answer from", "was hung up on by")
    assert (lacks.BROKEN, lacks.UNMOUNTED) == ("got errors from", "had no mount at")
    assert lacks.READ_ONLY == "couldn't write to"


@pytest.mark.parametrize("state", [lacks.HUNG_UP, "a later release's {state}"])
def test_a_lack_is_described_by_its_need_and_not_by_what_was_sent(state):
    words = lacks.describe(state, "db:5432")
    assert ("db:5432" in words, state in words) == (True, False)


@pytest.mark.parametrize(
    ("before", "state", "goes_on"),
    [
        (lacks.UNKNOWN, lacks.UNKNOWN, True),
        (lacks.UNKNOWN, lacks.UNRESOLVED, True),
        (lacks.HANGS, lacks.BROKEN, True),
        (lacks.UNKNOWN, lacks.UNREACHED, False),
        (lacks.UNKNOWN, lacks.THERE, False),
        (lacks.THERE, lacks.UNRESOLVED, False),
        (None, lacks.UNRESOLVED, False),
    ],
)
def test_the_wait_for_the_resolver_counts_only_for_a_name_that_fails(before, state, goes_on):
    assert lacks.continues(state, before) == goes_on
