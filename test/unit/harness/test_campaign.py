"""What a campaign makes of heartbeats and rounds."""

import contextlib
import importlib.util
import json
import random
from pathlib import Path

import faults
import highstates
import pytest
import record
import table
from activity import Interval


def on(host, start, end):
    return Interval("s", host, start, end)


@pytest.mark.parametrize(
    ("intervals", "cuts", "seen"),
    [
        ([on("a", 0, 100)], {}, (0, 0, 0)),
        ([on("a", 0, 20), on("b", 25, 100)], {}, (5, 15, 0)),
        # a gap that ends, and another one
        ([on("a", 0, 20), on("b", 25, 30), on("a", 40, 100)], {}, (15, 30, 0)),
        ([on("a", 0, 50), on("b", 40, 100)], {}, (0, 0, 10)),
        # nobody reaches who is cut off, though it is active
        ([on("a", 0, 100)], {"a": [(20, 30)]}, (10, 20, 0)),
        ([on("a", 0, 100)], {"b": [(20, 30)]}, (0, 0, 0)),
        ([on("a", 0, 100), on("b", 22, 60)], {"a": [(20, 30)]}, (2, 12, 38)),
        # not yet back
        ([on("a", 0, 20)], {}, (80, 90, 0)),
        # a busy machine
        ([on("a", 0, 20), on("a", 20.4, 100)], {}, (0, 0, 0)),
    ],
)
def test_what_the_heartbeats_say(intervals, cuts, seen):
    assert record.seen(intervals, cuts, began=10, ended=100) == seen


def test_a_round_without_a_heartbeat_proves_nothing():
    with pytest.raises(ValueError, match="no heartbeat"):
        record.seen([], {}, began=10, ended=100)


@pytest.mark.parametrize(
    ("times", "seconds"),
    [
        ([], 0),
        ([5], 0),
        ([5, 5.25, 6.25, 8.25], 3.25),
        ([1, 2, 3, 10, 11], 2),
        ([1, 10, 11.5], 1.5),
    ],
)
def test_how_long_a_client_waited(times, seconds):
    assert record.longest_wait(times) == seconds


def test_a_table():
    rounds = [
        table.Round("crash", 5.0, 6.0, 0.0, 5.5, True, []),
        table.Round("crash", 7.0, 8.0, 1.5, 4.0, True, ["two were active"]),
        table.Round("kill", 0.0, 0.0, 0.0, 0.0, False, []),
    ]
    _, _, crash, kill, every = table.markdown(rounds).splitlines()
    assert crash == "| crash | 2 | 7.0, 8.0, 8.0 s | 7.0 s | 5.5 s | 1, 1.5 s at most | 2 | 1 |"
    assert kill == "| kill | 1 | 0.0, 0.0, 0.0 s | 0.0 s | 0.0 s | none | 0 | 0 |"
    assert every.startswith("| all | 3 | 6.0, 8.0, 8.0 s |")


@pytest.mark.parametrize(
    ("fault", "its_class"),
    [
        ("the service hangs, active", "the service"),
        ("the service hangs during a failover, active", "interrupted work"),
        ("corosync hangs, standby", "daemons"),
        ("the clock jumps back, the other host crashes, active", "hosts"),
    ],
)
def test_the_class_of_a_fault(fault, its_class):
    (only,) = table.by_class([table.Round(fault, 1.0, 2.0, 0.0, 0.0, False, [])])
    assert only[:3] == (its_class, 1.0, 2.0)


def test_each_fault_has_a_class():
    assert len({table.class_of(each.name) for each in faults.FAULTS}) == 7


def test_a_seed_chooses_the_same_faults_again():
    drawn = [faults.draw(faults.FAULTS, random.Random("7")) for _ in range(2)]
    chosen = [[next(each) for _ in range(20)] for each in drawn]
    assert chosen[0] == chosen[1]


def test_no_fault_is_left_out_by_chance():
    drawn = faults.draw(faults.FAULTS, random.Random("7"))
    all_ = sum(2 if each.standby else 1 for each in faults.FAULTS)
    for _ in range(2):
        assert len({next(drawn) for _ in range(all_)}) == all_


def test_each_fault_has_a_name_of_its_own():
    names = [each.name for each in faults.FAULTS]
    assert len(names) == len(set(names))


def test_what_was_printed_can_be_counted_again():
    """The documentation's tables are made of several campaigns."""
    rounds = [
        table.Round("the host crashes, active", 9.5, 9.75, 0, 10.5, True, []),
        table.Round("corosync hangs, standby", 0, 0, 1.5, 0, False, []),
        table.Round(
            "the network is cut, active", 3, 4, 0, 5, False, ["two were active for 1.00 s"]
        ),
    ]
    by_hand = "    the host crashes, active: rejoin cms1"
    short = "    the network is cut, active for 5 s: SHORT: two were active for 1.00 s"
    first, second, third = (table.line(f"{each}/3", rounds[each - 1]) for each in (1, 2, 3))
    read = list(table.read([by_hand, first, second, short, third, "| all | 3 |", ""]))
    assert table.markdown(read) == table.markdown(rounds)


def test_highstates_are_counted_and_their_tracebacks_told_once():
    traceback = (
        "An exception occurred: Traceback (most recent call last):\n  File x\nKeyError: 'a'\n"
    )
    answers = [
        {"cms1": {"a": {"result": True, "comment": "is well"}}},
        {"cms1": {"a": {"result": False, "comment": "the cluster doesn't answer"}}},
        {"cms2": {"a": {"result": False, "comment": traceback}}},
        {"cms1": [traceback]},
        {"cms1": ['The function "state.apply" is running as PID 7']},
        {"cms2": "Minion did not return. [No response]"},
    ]
    seen = highstates.Highstates(None)
    seen.read(["Salt request timed out.\n", *map(json.dumps, answers)])
    assert seen.ran == 3
    assert seen.broken() == [f"highstate on {host}: KeyError: 'a'" for host in ("cms2", "cms1")]
    assert seen.broken() == []


class BrokenField:
    """A lab where a question has an answer that nobody foresaw."""

    protection, settings = "fencing", None

    def __init__(self, *_, **__):
        self.calls, self.highstates = [], highstates.Highstates(None)
        BrokenField.last = self

    def stands(self):
        return False

    def build(self):
        self.calls.append("build")

    def down(self):
        self.calls.append("down")

    def client(self):
        return contextlib.nullcontext({})

    def active_node(self):
        raise TypeError("'str' object is no mapping")


@pytest.mark.parametrize(
    ("keep", "rounds", "calls"), [("", 2, ["build", "build", "down"]), ("1", 1, ["build"])]
)
def test_whatever_goes_wrong_in_a_round_the_last_line_is_printed(
    capsys, monkeypatch, keep, rounds, calls
):
    path = Path(record.__file__).with_name("__main__.py")
    spec = importlib.util.spec_from_file_location("campaign_main", path)
    campaign = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(campaign)
    monkeypatch.setattr(campaign, "Field", BrokenField)
    monkeypatch.setattr(campaign.evidence, "keep", lambda *_: "nowhere")
    monkeypatch.setattr(campaign.signal, "signal", lambda *_: None)
    assert campaign.main({"ROUNDS": "2", "SEED": "7", "KEEP": keep}) == 1
    assert capsys.readouterr().out.splitlines()[-1] == f"{rounds} rounds, seed 7: {rounds} short"
    assert BrokenField.last.calls == calls
