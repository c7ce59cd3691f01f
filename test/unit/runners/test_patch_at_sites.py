"""Which pairs cmha.patch takes, in which order, and what it prints."""

import pytest
from pillars import SITE
from sites_at_master import of, west

from _cmha.master import lock
from _cmha.master.client import HostError

EVERY = ["east cms", "east mgmt", "west cms", "west mgmt"]
HOST = {"waiting": ["libc"], "packages": None, "reboot_due": True, "rebooted": False}


@pytest.fixture
def patch(master_of):
    def run(failing=None, **arguments):
        locked = {}

        def of_pair(opts, site, pair, options):
            place = f"{site} {pair['pair']}"
            with lock.held(opts, site, "other") as busy:
                locked[place] = bool(busy)
            end = (
                HostError("no").to_report() if place == failing else {"error": None, "next": "done"}
            )
            return {**end, "hosts": {"h": HOST}, "steps": ["reboot h"], "away_seconds": 0}

        runner = master_of({**of(SITE), **west()}, utils={"actions.patch.patch": of_pair})
        return locked, runner.patch(**arguments)

    return run


@pytest.mark.parametrize(
    ("arguments", "begun", "left"),
    [
        ({}, EVERY, []),
        ({"site": "w*", "pair": "mgmt"}, EVERY[3:], []),
        ({"failing": "east cms"}, EVERY[:1], EVERY[1:]),
        ({"failing": "east cms", "fail_fast": False}, [EVERY[0], *EVERY[2:]], ["east mgmt"]),
    ],
)
def test_pairs_take_turns_under_the_lock(patch, arguments, begun, left):
    locked, report = patch(confirm=True, **arguments)
    assert (list(locked), all(locked.values())) == (begun, True)
    assert (report["not_begun"], report["retcode"]) == (left, bool(left))


def test_unconfirmed_all_are_shown_without_a_lock(patch, load_file):
    locked, report = patch(failing="west cms")
    assert locked == dict.fromkeys(EVERY, False)
    lines = [line for line, _ in load_file("_output/cmha.py").lines(report)]
    assert lines[:3] == ["west cms: no", "  h: 1 waiting: libc; a reboot is due", "   1. reboot h"]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("reboot", "perhaps"),
        ("back", "ja"),
        ("state", 7),
        ("batch", 0),
        ("pair", "csm"),
        ("site", "north"),
    ],
)
def test_a_wrong_argument(patch, name, value):
    locked, report = patch(confirm=True, **{name: value})
    assert (locked, report["retcode"]) == ({}, 1)
    assert str(value) in report["findings"][0]["text"]


def test_many_packages_are_counted_and_no_is_a_word_for_never(patch, load_file, monkeypatch):
    monkeypatch.setitem(HOST, "waiting", [f"package{number}" for number in range(3000)])
    lines = load_file("_output/cmha.py").lines
    short, whole = (lines(patch(reboot=False, verbose=each)[1])[1][0] for each in (False, True))
    assert short.startswith("  h: 3000 waiting: package0, ")
    assert (len(short) < 160, "package2999" in whole) == (True, True)
