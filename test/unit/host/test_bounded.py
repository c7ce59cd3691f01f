"""Tools end in time, with all that they have started."""

import os
import subprocess
import threading
import time
import traceback
import types

import pytest
from salt.exceptions import CommandExecutionError


def run_all(command, stdin=None, env=None, rstrip=True, **_):
    done = subprocess.run(
        command, input=stdin, env=env, capture_output=True, text=True, check=False
    )
    return {"retcode": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


@pytest.fixture
def bounded(load_file, tmp_path):
    return load_file(
        "host/system/cmha_bounded.py",
        salt={"cmd.run_all": run_all},
        grains={"id": "cms1"},
        opts={"cachedir": str(tmp_path)},
    )


def test_a_tool_that_is_quick(bounded):
    assert bounded.run(["cat"], stdin="x") == {"retcode": 0, "stdout": "x", "stderr": ""}
    assert bounded.run(["sh", "-c", "echo no >&2; exit 3"])["retcode"] == 3


@pytest.mark.parametrize(
    "script", ["sleep 60", "trap '' TERM; sleep 60; sleep 60", "sleep 60 & wait", "kill -STOP $$"]
)
def test_a_tool_that_hangs_and_what_it_started(bounded, script):
    began = time.monotonic()
    answer = bounded.run(["sh", "-c", f"echo half; {script}"], seconds=0.3)
    assert time.monotonic() - began < 10
    assert (answer["retcode"], answer["stdout"]) == (124, "")
    assert answer["stderr"] == "sh doesn't answer within 0.3 s"


@pytest.mark.parametrize("code", [124, 137])
def test_its_own_exit_code_is_no_end(bounded, code):
    answer = bounded.run(["sh", "-c", f"echo said; exit {code}"])
    assert (answer["retcode"], answer["stdout"]) == (code, "said\n")


def test_a_limit_that_can_not_be_set(bounded, monkeypatch):
    monkeypatch.setenv("LC_ALL", "C")
    with pytest.raises(
        CommandExecutionError, match="^cms1: true can't be started with a timeout: timeout: "
    ):
        bounded.run(["true"], seconds=-1)
    assert bounded.run(["sh", "-c", "echo x >&2; exit 125"])["retcode"] == 125


def test_salts_words_on_a_failed_fork_are_not_passed_on(load_file):
    def as_salt_3006(command, **options):
        try:
            raise OSError(12, "Cannot allocate memory")
        except OSError as error:
            raise CommandExecutionError(f"Unable to run {command} with {options}: {error}")  # noqa: B904

    module = load_file(
        "host/system/cmha_bounded.py", salt={"cmd.run_all": as_salt_3006}, grains={"id": "cms1"}
    )
    secret = "hunter2"
    with pytest.raises(CommandExecutionError) as raised:
        module.run(["fence_ipmilan"], stdin=secret, env={"PASSWORD": secret})
    assert str(raised.value) == "cms1: fence_ipmilan can't be started: Cannot allocate memory"
    assert secret not in "".join(traceback.format_exception(None, raised.value, None))


def test_in_a_hurry_everything_is_limited(bounded):
    began = time.monotonic()
    assert not bounded.hurried()
    with bounded.hurry(0.2, 0.3):
        assert bounded.hurried()
        late = [bounded.run(["sleep", "60"], seconds=50) for _ in range(3)]
        quick = bounded.run(["echo", "x"])
    assert [each["retcode"] for each in late] == [124] * 3
    assert quick["stdout"] == "x\n"
    assert time.monotonic() - began < 10
    assert bounded._limit() == float("inf")


def test_a_hurry_ends_with_an_error_too(bounded):
    with pytest.raises(ValueError, match="x"), bounded.hurry(1, 1):
        raise ValueError("x")
    assert bounded._limit() == float("inf")
    assert not bounded.hurried()


@pytest.fixture
def paced(load_file, monkeypatch):
    """The module; ``paced.takes`` is how many seconds the next tool takes, where it has them."""
    now = [0.0]
    module = load_file("host/system/cmha_bounded.py", grains={"id": "cms1"})

    def ran(command, **_):
        limit = float(command[2])
        now[0] += min(module.takes, limit)
        return {"retcode": 124 if module.takes >= limit else 0, "stdout": "", "stderr": ""}

    module.__salt__ = {"cmd.run_all": ran}
    monkeypatch.setattr(module.time, "monotonic", lambda: now[0])
    monkeypatch.setattr(module.os, "cpu_count", lambda: 2)
    monkeypatch.setattr(module.os, "getloadavg", lambda: (module.load, 0, 0))
    module.load, module.takes = 0.5, 0
    return module


def lasted(paced, takes):
    """For how long at most each of these tools may run: those that don't answer say so."""
    limits = []
    for paced.takes in takes:
        answer = paced.run(["x"])
        limits.append(answer["stderr"].rpartition("within ")[2] if answer.get("late") else "")
    return limits


def test_only_what_does_not_answer_costs_time(paced):
    with paced.hurry(4, 10):
        assert lasted(paced, [0.9] * 50) == [""] * 50
        assert lasted(paced, [99] * 5) == ["4 s", "4 s", "2 s", "0.5 s", "0.5 s"]
        assert lasted(paced, [0.4]) == [""]


def test_what_answers_slowly_costs_time_too(paced):
    with paced.hurry(4, 10):
        assert lasted(paced, [3.5] * 3) == [""] * 3
        assert lasted(paced, [3.5]) == ["2.5 s"]


@pytest.mark.parametrize(("load", "limits"), [(2, "4 s"), (5, "10 s"), (90, "12 s")])
def test_on_a_busy_host_everything_takes_longer(paced, load, limits):
    paced.load = load
    with paced.hurry(4, 10):
        assert lasted(paced, [99]) == [limits]
        assert lasted(paced, [1] * 50) == [""] * 50


def test_patience_takes_nothing_of_the_time_of_others(paced):
    with paced.hurry(4, 10):
        with paced.patience():
            assert not paced.hurried()
            assert lasted(paced, [30]) == [""]
        assert lasted(paced, [99] * 3) == ["4 s", "4 s", "2 s"]
    with paced.patience():
        pass
    assert not paced.hurried()


@pytest.fixture
def asked(tmp_path, monkeypatch):
    """Tools that count how often each is asked, by what they were told."""
    log = tmp_path / "asked"
    log.touch()
    for name in ("crm_mon", "cibadmin", "crm_resource", "corosync-cmapctl"):
        tool = tmp_path / name
        tool.write_text(f'#!/bin/sh\necho "${{0##*/}} $* ${{CIB_file-}}" >>{log}\nwc -l <{log}\n')
        tool.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    return lambda: [" ".join(line.split()) for line in log.read_text().splitlines()]


@pytest.fixture
def clock(monkeypatch):
    """It stands still, unless a test moves ``now``."""
    clock = types.SimpleNamespace(now=0.0)
    monkeypatch.setattr(time, "monotonic", lambda: clock.now)
    return clock


MON = ["crm_mon", "-1", "--inactive", "--output-as=xml"]
SEEN, QUERIED = " ".join(MON), "cibadmin --query"


def test_in_a_hurry_what_only_tells_is_asked_once(bounded, asked):
    for _ in range(2):
        with bounded.hurry(5, 20):
            first, again = bounded.run(MON), bounded.run(MON)
            assert first == again
            again["stdout"] = "changed by whoever asked"
            assert bounded.run(MON) == first
            bounded.run(["cibadmin", "--query"])
            bounded.run(MON)
    bounded.run(MON)
    bounded.run(MON)
    assert asked() == [SEEN, QUERIED] * 2 + [SEEN] * 2


def test_what_is_asked_otherwise_is_asked_again(bounded, asked):
    with bounded.hurry(5, 20):
        for file in ("a", "b", "a"):
            bounded.run(MON, env={**os.environ, "CIB_file": file})
        for text in "xx":
            bounded.run(["cibadmin", "--query"], stdin=text)
    assert asked() == [f"{SEEN} a", f"{SEEN} b", QUERIED, QUERIED]


@pytest.mark.parametrize(("seconds", "times"), [(0.3, 3), (1.5, 4)])
def test_after_somebody_took_his_time_all_is_asked_anew(bounded, asked, clock, seconds, times):
    with bounded.hurry(5, 20):
        bounded.run(MON)
        with bounded.patience():
            bounded.run(MON)
            bounded.run(MON)
            clock.now += seconds
        bounded.run(MON)
        bounded.run(MON)
    assert asked() == [SEEN] * times


def test_another_thread_asks_for_itself(bounded, asked):
    with bounded.hurry(5, 20):
        bounded.run(MON)
        other = threading.Thread(target=bounded.run, args=(MON,))
        other.start()
        other.join()
    assert asked() == [SEEN] * 2


def test_what_does_something_is_done_each_time(bounded, asked):
    commands = (
        ["crm_resource", "--cleanup"],
        ["cibadmin", "--patch"],
        ["corosync-cmapctl", "-s", "a", "u8", "1"],
    )
    with bounded.hurry(5, 20):
        for command in commands * 2:
            bounded.run(command)
    assert asked() == [" ".join(each) for each in commands * 2]


def test_a_look_sees_all_once_and_nothing_of_the_one_before(bounded, asked):
    for _ in range(2):
        with bounded.look():
            for _ in range(2):
                bounded.run(MON)
                with bounded.hurry(5, 20):
                    bounded.run(MON)
    assert asked() == [SEEN] * 2


@pytest.mark.parametrize(
    ("command", "tells"),
    [
        (["systemctl", "show", "x.service"], True),
        (["systemctl", "is-enabled", "x.service"], True),
        (["systemctl", "start", "x.service"], False),
        (["/etc/init.d/x", "status"], True),
        (["/etc/init.d/x", "restart"], False),
        (["corosync-cmapctl"], True),
        (["corosync-cmapctl", "-s", "a", "u8", "1"], False),
    ],
)
def test_what_only_tells(bounded, command, tells):
    assert bounded._only_tells(command) is tells


def test_what_was_found_in_a_look_is_found_once(bounded):
    found = iter(range(9))
    find = lambda: next(found)  # noqa: E731
    assert [bounded.once("a", find), bounded.once("a", find)] == [0, 1]
    with bounded.look():
        assert [bounded.once("a", find), bounded.once("b", find), bounded.once("a", find)] == [
            2,
            3,
            2,
        ]
    assert bounded.once("a", find) == 4


def test_a_run_of_states_in_a_look_has_modules_of_its_own(bounded, asked, load_file, clock):
    """And a copy of the context, as Salt's state.apply makes it."""
    with bounded.look():
        bounded.run(MON)
        of_states = load_file(
            "host/system/cmha_bounded.py",
            salt={"cmd.run_all": run_all},
            grains={"id": "cms1"},
            context=dict(bounded.__context__),
        )
        of_states.run(MON)
        with of_states.patience():
            clock.now += 2
        bounded.run(MON)
    assert asked() == [SEEN] * 2


def test_what_is_asked_while_a_run_of_states_is_rendered_is_one_look(bounded, asked):
    """That ends before the first state does something; and the next run has a file client of its own."""
    for run in (object(), object()):
        bounded.__context__["fileclient"] = run
        for _ in range(2):
            with bounded.rendering():
                bounded.run(MON)
    bounded.run(MON)
    assert asked() == [SEEN] * 3


def test_what_is_rendered_without_a_run_is_a_look_each(bounded, asked):
    for _ in range(2):
        with bounded.rendering():
            bounded.run(MON)
            bounded.run(MON)
    assert asked() == [SEEN] * 2


def test_what_is_rendered_in_a_look_belongs_to_it(bounded, asked):
    bounded.__context__["fileclient"] = object()
    with bounded.look():
        bounded.run(MON)
        with bounded.rendering():
            bounded.run(MON)
    assert asked() == [SEEN]


SAME = {"result": True, "changes": {}}


@pytest.mark.parametrize(
    ("did", "asks"),
    [
        ({}, 1),
        ({"a": SAME, "b": SAME}, 1),
        ({"a": SAME, "b": {"result": True, "changes": {"x": "y"}}}, 3),
        ({"a": {"result": False, "changes": {}}}, 3),
        ({"a": {"result": None, "changes": {"x": "y"}}}, 3),
        ({"a": {**SAME, "proc": "still at it"}}, 3),
    ],
)
def test_as_long_as_nothing_was_changed_states_see_what_was_rendered(bounded, asked, did, asks):
    bounded.__context__["fileclient"] = object()
    with bounded.rendering():
        bounded.run(MON)
    for _ in range(2):
        with bounded.unchanged(did):
            bounded.run(MON)
            bounded.run(MON)
    assert asked() == [SEEN] * asks


def test_what_was_rendered_long_ago_is_asked_again(bounded, asked, monkeypatch):
    bounded.__context__["fileclient"] = object()
    with bounded.rendering():
        bounded.run(MON)
    later = time.monotonic() + 11
    monkeypatch.setattr(bounded, "time", types.SimpleNamespace(monotonic=lambda: later))
    with bounded.unchanged({}):
        bounded.run(MON)
    assert asked() == [SEEN] * 2


def test_a_hurry_is_its_threads_own(bounded):
    """Salt runs jobs as threads where ``multiprocessing`` is off."""
    on, done = threading.Event(), threading.Event()

    def in_a_hurry():
        with bounded.hurry(0.2, 0.5):
            on.set()
            done.wait()

    other = threading.Thread(target=in_a_hurry)
    other.start()
    on.wait()
    try:
        assert not bounded.hurried()
        assert bounded.run(["sh", "-c", "sleep 1; echo all"])["stdout"] == "all\n"
    finally:
        done.set()
        other.join()


@pytest.fixture
def program(tmp_path, monkeypatch):
    """Installs a corosync that says this of itself, and counts how often it is asked."""

    def installed(says, code=0):
        new = tmp_path / "new"
        new.write_text(f"#!/bin/sh\necho x >> {tmp_path}/calls\necho '{says}'\nexit {code}\n")
        new.chmod(0o755)
        new.rename(tmp_path / "corosync")

    def calls():
        return len((tmp_path / "calls").read_text().split())

    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    installed("3.1.7")
    installed.calls = calls
    return installed


def test_what_a_program_says_of_itself_stays_until_it_is_another_one(bounded, program):
    def asked():
        return bounded.run(["corosync", "-v"])["stdout"].strip()

    assert [asked(), asked(), program.calls()] == ["3.1.7", "3.1.7", 1]
    program("3.1.9")
    assert [asked(), asked(), program.calls()] == ["3.1.9", "3.1.9", 2]


def test_a_program_that_fails_is_asked_again(bounded, program):
    program("no library", code=1)
    for _ in range(2):
        assert bounded.run(["corosync", "-v"])["retcode"] == 1
    assert program.calls() == 2


@pytest.mark.parametrize("note", ["", "{", "[]", "7", '{"version": 2}', None])
def test_where_nothing_can_be_kept_it_is_asked_each_time(bounded, program, tmp_path, note):
    path = tmp_path / bounded._KEPT
    path.mkdir() if note is None else path.write_text(note)
    assert bounded.run(["corosync", "-v"])["stdout"].strip() == "3.1.7"
    assert bounded.run(["corosync", "-v"])["stdout"].strip() == "3.1.7"
    assert program.calls() == (2 if note is None else 1)


def test_a_program_that_names_no_version_is_asked_again(bounded, program):
    program("try again later")
    for _ in range(2):
        bounded.run(["corosync", "-v"])
    assert program.calls() == 2
