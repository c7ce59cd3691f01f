"""How the master says what happens: events, and lines at a terminal."""

import contextlib
import contextvars
import queue
import threading
from types import SimpleNamespace

import pytest

from _cmha.util import polling


class Bus:
    """The master's event bus: what is fired."""

    def __init__(self):
        self.fired = []

    @contextlib.contextmanager
    def open(self, *_, **__):
        yield self

    def fire_event(self, data, tag):
        self.fired.append((tag, data))


@pytest.fixture
def bus():
    return Bus()


@pytest.fixture
def progress(pure, bus, clock, monkeypatch):
    module = pure("master.progress")
    monkeypatch.setattr("salt.utils.event.get_master_event", bus.open)
    module.time = clock
    monkeypatch.setattr(module, "_BEGAN", 0.0)
    return module


OPTS = {"sock_dir": "/nonexistent"}
AT_A_TERMINAL = {**OPTS, "__cli": "salt-run"}
STEP = {"what": "move it", "hosts": ["h1", "h2"]}


def announced(progress, opts=OPTS):
    return progress.announced(opts, "east", "cms", "failover", **STEP)


def test_a_step_that_goes_well(progress, bus, clock):
    with announced(progress):
        clock.sleep(1.25)
    common = {"site": "east", "pair": "cms", "step": "move it", "hosts": ["h1", "h2"]}
    assert bus.fired == [
        ("cmha/east/cms/failover/begin", common),
        ("cmha/east/cms/failover/done", {**common, "seconds": 1.2}),
    ]


@pytest.mark.parametrize(
    ("error", "why"),
    [(ValueError("no disk"), "no disk"), (KeyboardInterrupt(), "KeyboardInterrupt")],
)
def test_a_step_that_raises(progress, bus, error, why):
    with pytest.raises(type(error)), announced(progress):
        raise error
    tag, data = bus.fired[-1]
    assert (tag, data["why"], len(bus.fired)) == ("cmha/east/cms/failover/failed", why, 2)


def test_a_step_that_says_it_failed(progress, bus):
    with announced(progress) as outcome:
        outcome["failed"] = "no"
    tag, data = bus.fired[-1]
    assert (tag, data["why"]) == ("cmha/east/cms/failover/failed", "no")


@pytest.mark.parametrize(
    "opts",
    [
        OPTS,
        {**OPTS, "__cli": "salt-master"},
        {**AT_A_TERMINAL, "quiet": True},
        {**AT_A_TERMINAL, "output": "json"},
    ],
)
def test_nobody_at_the_terminal_sees_a_line(progress, capsys, opts):
    with announced(progress, opts):
        pass
    assert capsys.readouterr() == ("", "")


def test_at_the_terminal_a_step_is_a_line_on_stderr(progress, bus, clock, capsys):
    clock.sleep(12.34)
    with announced(progress, AT_A_TERMINAL):
        pass
    out, err = capsys.readouterr()
    assert (out, err) == ("", "   12.3 s  east cms: move it\n")


@pytest.fixture
def next_line(progress, monkeypatch):
    """Gives a line that is made from now on, while a step goes on."""
    lines = queue.SimpleQueue()
    monkeypatch.setattr(progress, "_PATIENCE", 0.001)
    monkeypatch.setattr(progress, "_FIRST_REPEAT", 0)
    monkeypatch.setattr(progress, "_print", lines.put)

    def line():
        for _ in range(lines.qsize() + 1):  # one more may be in the making
            lines.get(timeout=60)
        return lines.get(timeout=60)

    return line


def test_a_step_that_goes_on_says_for_whom_it_waits(progress, next_line):
    with announced(progress, AT_A_TERMINAL):
        assert next_line() == "east cms: move it"
        with progress.waiting_for(["h2", "h1"]) as answered:
            assert next_line() == "east cms: move it (waiting for h1, h2)"
            answered("h1")
            assert next_line() == "east cms: move it (waiting for h2)"
            with progress.explained_by(lambda: "starting on cms2"):
                assert next_line() == "east cms: move it (starting on cms2)"


def test_a_step_says_what_a_wait_within_it_waits_for(progress, next_line):
    def look():
        lines.append(next_line())
        return len(lines) > 1

    lines = []
    with progress.as_one_step(AT_A_TERMINAL, "patch it"), progress.printed(AT_A_TERMINAL, "inner"):
        polling.until(look, 60, describe=lambda _: "h2 doesn't answer")
        assert next_line() == "patch it"
    assert lines == ["patch it", "patch it (h2 doesn't answer)"]


def test_the_line_on_many_says_what_a_wait_waits_for(progress):
    many, lines = progress.Many(OPTS, "sites done", 4), []
    with many.at("c", "c cms: patch it"):
        polling.until(lambda: lines.append(many.line()), 1, 1, describe=lambda _: "h2 is silent")
    assert lines[-1].endswith("c cms: patch it: h2 is silent (1 s)")


def test_a_step_is_silent_while_a_step_within_it_goes_on(progress, next_line):
    with announced(progress, AT_A_TERMINAL):
        with progress.printed(AT_A_TERMINAL, "start it"):
            lines = [next_line() for _ in range(50)]
        assert lines.count("start it") >= 49  # one of the outer step may have been in the making
        assert next_line() == "east cms: move it"


def move_for_minutes(progress, clock, seconds):
    """A stop of a minute, and then a start. Each other question gets no answer."""

    def is_over_after(pause):
        clock.sleep(pause)
        return clock.monotonic() > seconds

    def explain():
        if clock.monotonic() % 10 == 0:
            return None
        return "stopping" if clock.monotonic() < 60 else "starting"

    step = progress._Step("move it")
    step.explain = explain
    step.begin()
    step.tell_until(SimpleNamespace(wait=is_over_after))


def test_a_log_gets_news_at_once_and_repeats_ever_more_rarely(progress, clock, capsys):
    move_for_minutes(progress, clock, 1200)
    assert capsys.readouterr().err.splitlines() == [
        "    0.0 s  move it",
        "    5.0 s  move it (stopping)",
        *(f"{seconds:7.1f} s  move it (starting)" for seconds in (65, 185, 425, 725, 1025)),
    ]


def test_a_terminal_shows_the_time_in_one_place_and_clears_it(progress, clock, capsys, monkeypatch):
    monkeypatch.setattr(progress, "_changes", lambda: True)
    move_for_minutes(progress, clock, 15)
    last = capsys.readouterr().err.split("\n")[-1]
    assert last.split("\r\x1b[K") == ["", "   10.0 s  stopping", "   15.0 s  stopping", ""]


def test_a_warning_goes_to_the_log_where_nobody_reads_the_progress(progress, capsys, caplog):
    progress.warn({**AT_A_TERMINAL, "output": "json"}, "it may not start")
    assert (capsys.readouterr().err, caplog.messages) == ("", ["it may not start"])


def test_it_waits_for_its_own_hosts_again_after_a_line_in_between(progress, next_line):
    with announced(progress, AT_A_TERMINAL):
        with progress.printed(AT_A_TERMINAL, "waiting for other states"):
            pass
        with progress.waiting_for(["h1"]):
            assert next_line() == "east cms: move it (waiting for h1)"


def test_of_many_hosts_a_line_names_some(progress):
    assert progress._some({f"h{each}" for each in range(9)}) == "h0, h1, h2, h3, h4, h5 and 3 more"


def test_the_lines_stop_with_the_step(progress, next_line):
    threads = threading.active_count()
    with announced(progress, AT_A_TERMINAL):
        next_line()
    assert threading.active_count() == threads


# --- many side by side ---------------------------------------------------------------------------

WHY = "cms: prepare cms3.example.com and cms4.example.com: Run failed on minions: cms3.example.com"


@pytest.mark.parametrize("changes", [True, False])
def test_a_site_that_failed_is_a_complete_line_at_once(progress, monkeypatch, capsys, changes):
    """Whatever the terminal's width is: why it failed stands at the line's end."""
    monkeypatch.setattr(progress, "_changes", lambda: changes)
    monkeypatch.setenv("COLUMNS", "60")
    many = progress.Many(AT_A_TERMINAL, "sites done", 3)
    many.over("north", WHY)
    assert capsys.readouterr().err.endswith(f"    0.0 s  north: {WHY}\n")
    many._say(many.line())
    assert len(capsys.readouterr().err.splitlines()[-1].removeprefix("\r\x1b[K")) <= (
        60 if changes else 999
    )


def test_in_a_log_the_line_on_all_of_them_comes_again_and_again(progress, monkeypatch):
    monkeypatch.setattr(progress, "_PATIENCE", 0.001)
    monkeypatch.setattr(progress, "_FIRST_REPEAT", 0)
    said, thrice = [], threading.Event()

    def heard(line, **_):
        said.append(line)
        if len(said) == 3:
            thrice.set()

    monkeypatch.setattr(progress, "_print", heard)
    with progress.Many(AT_A_TERMINAL, "sites done", 4):
        assert thrice.wait(60)
    assert set(said) == {"0 of 4 sites done"}


@pytest.mark.parametrize("more", [{"quiet": True}, {"output": "json"}])
def test_who_reads_data_gets_no_line_on_many(progress, monkeypatch, capsys, more):
    monkeypatch.setattr(progress, "_PATIENCE", 0)
    many = progress.Many({**AT_A_TERMINAL, **more}, "sites done", 4)
    with many:
        many.mine("a")
        many.over("a", "no disk")
    assert capsys.readouterr() == ("", "")
    assert not many._clock.ident  # no thread was begun


def test_the_line_on_all_of_them(progress, clock):
    many = progress.Many(OPTS, "sites done", 4)
    for name in ("a", "b", "c"):
        many.mine(name)
    many.over("a")
    many.over("b", "no disk")
    with many.at("c", "c cms: verify"):
        clock.sleep(7)
        assert many.line() == (
            "1 of 4 sites done, 1 failed, 1 under way; slowest step: c cms: verify (7 s)"
        )
    clock.sleep(2)
    assert many.line().endswith("slowest step: c cms: verify (2 s)")
    many.over("c")
    assert many.line() == "2 of 4 sites done, 1 failed"


def told_by_one_of_many(progress, work):
    with progress.Many(OPTS, "sites done", 2) as many:
        context = contextvars.copy_context()
        context.run(many.mine, "east")
        context.run(work)


def tell(progress, number):
    progress.tell(OPTS, "east", "cms", "orchestrate", "begin", number=number)


def test_events_of_many_that_come_together_share_a_connection(progress, bus, monkeypatch):
    connections, all_told = [], threading.Event()

    def connect(*_, **__):
        connections.append(threading.current_thread())
        assert connections[-1] is not own and all_told.wait(30)
        return bus.open()

    def work():
        for number in range(100):
            tell(progress, number)
        all_told.set()

    own = threading.current_thread()
    monkeypatch.setattr("salt.utils.event.get_master_event", connect)
    told_by_one_of_many(progress, work)
    assert [data["number"] for _, data in bus.fired] == list(range(100))
    assert len(connections) <= 2


def test_a_bus_that_breaks_ends_the_work_of_none_of_many(progress, bus, caplog):
    def breaks(data, tag):
        raise OSError("Stream is closed")

    bus.fire_event = breaks
    told_by_one_of_many(progress, lambda: tell(progress, 1))
    assert "events under cmha/ may be lost: OSError('Stream is closed')" in caplog.text
