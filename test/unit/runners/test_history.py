"""salt-run cmha.history, on a master's real cache and files."""

import json
import multiprocessing
import time
from dataclasses import replace
from pathlib import Path

import pytest
import salt.config
from journals import back, line, lost, operation, put_into_mine
from masters import PAIR, FakeMaster

from _cmha.actions import dispatch, orchestrate, recording
from _cmha.actions import pair as pairs
from _cmha.master import client, lookup, site_cache
from _cmha.pacemaker import alert_journal
from _cmha.reports import history, store
from _cmha.reports.records import Action
from _cmha.util.findings import ERROR, Finding

NOW = time.time()
DAY = 86400
WEST = {**PAIR, "nodes": [{**node, "id": f"w-{node['id']}"} for node in PAIR["nodes"]]}


def crash(ago):
    return [lost(NOW - ago, "cms1"), operation(NOW - ago + 5, "cms2", "start")]


@pytest.fixture
def opts(tmp_path):
    opts = {**salt.config.DEFAULT_MASTER_OPTS, "cachedir": str(tmp_path), "test": False}
    opts.update({key: str(tmp_path / key) for key in ("extension_modules", "pidfile", "sock_dir")})
    opts["ret_port"] = None  # no salt-master is looked for
    site_cache.remember(
        opts, [{"site": "east", "pairs": [PAIR]}, {"site": "west", "pairs": [WEST]}]
    )
    return opts


@pytest.fixture
def ask(load_file, opts):
    return load_file("_runners/cmha.py", opts=opts).history


@pytest.fixture
def file(opts):
    return Path(store.path_of(opts, "east", "cms"))


def kinds(report):
    return [entry["kind"] for entry in report["entries"]]


def drill(number, **fields):
    return Action(
        f"id{number}", "drill", "ann", NOW - DAY + number, "typed", **{"ok": True, **fields}
    )


def test_what_a_host_has_told_stays_when_its_journal_is_gone(ask, opts):
    put_into_mine(opts, "h2", crash(60))
    (entry,) = ask()["entries"]
    assert (entry["site"], entry["from"], entry["to"]) == ("east", "cms1", "cms2")
    assert ask()["entries"] == [entry]
    put_into_mine(opts, "h2", [])
    assert ask()["entries"] == [entry]
    site_cache.forget(opts, "east")
    assert ask(site="east")["entries"] == [entry]


@pytest.mark.parametrize("skipped", [[], ["roles"]])
def test_an_outage_of_mgmt_lasts_at_least_until_the_agent_has_started(ask, opts, skipped):
    site_cache.remember(
        opts, [{"site": "east", "pairs": [{**PAIR, "role": "agent", "skipped": skipped}]}]
    )
    put_into_mine(opts, "h2", crash(60))
    assert [each["away_seconds"] for each in ask()["entries"]] == [5]


def test_what_a_host_tells_later_completes_the_entry(ask, opts):
    put_into_mine(opts, "h2", crash(60)[1:])
    assert kinds(ask()) == ["start"]
    put_into_mine(opts, "h1", [operation(NOW - 60, "cms1", "stop")])
    assert kinds(ask()) == ["failover"]


def test_no_host_speaks_for_another_site(ask, opts):
    put_into_mine(opts, "w-h2", [operation(NOW, "cms2", "start", site="east", pair="cms")])
    put_into_mine(opts, "stranger", crash(60))
    assert ask()["entries"] == []


def test_a_hosts_words_stay_text(ask, opts):
    put_into_mine(
        opts, "h1", [operation(NOW, "cms1", "monitor", rc=1, text="a\x1b[2J\nb" + "c" * 999)]
    )
    (entry,) = ask()["entries"]
    assert "a\\x1b[2J\\nb" in entry["cause"]
    assert len(entry["cause"]) < 400


@pytest.mark.parametrize(
    "spoiled",
    ["{", "[" * 5000, "[]", '{"version": 2}', line("now", "node", "cms1"), lost(float("nan"), "cms1"),
     lost(NOW + 9 * DAY, "cms1"), line(NOW, ["node"], "cms1")],
    ids=["cut", "deep", "a-list", "newer", "time-in-words", "time-nan", "future", "kind-a-list"],
)  # fmt: skip
def test_a_spoiled_line_of_a_journal_is_one_warning(ask, opts, spoiled):
    put_into_mine(opts, "h2", [spoiled, *crash(60)])
    report = ask()
    (warning,) = report["warnings"]
    assert warning.startswith("site east, pair cms: h2: line 1 of its journal")
    assert (kinds(report), report["retcode"]) == (["failover"], 0)


@pytest.mark.parametrize(
    ("spoiled", "advice"),
    [(b"\xff\x00{", "delete the line"), (b'{"version": 2, "new": true}', "upgrade cmha")],
)
def test_a_spoiled_or_newer_line_of_the_masters_is_one_warning_and_stays(
    ask, file, spoiled, advice
):
    store.add(str(file), drill(1))
    assert kinds(ask()) == ["drill"]
    file.write_bytes(file.read_bytes() + spoiled)
    store.add(str(file), drill(2))
    for _ in range(2):
        report = ask()
        (warning,) = report["warnings"]
        assert f"line 1 of {file}" in warning and advice in warning
        assert kinds(report) == ["drill", "drill"]
    assert file.read_bytes().split(b"\n")[0] == spoiled


@pytest.mark.parametrize(
    ("spoil", "left"),
    [
        (lambda text: text.replace(b"\n", b"\r"), 50),
        (lambda text: text[:100] + bytes(12 * 1024) + text[100:], 49),
        (lambda text: b"x" * 12 * 1024 + text, 49),
    ],
    ids=["CR", "zeros", "long line"],
)
def test_a_damaged_file_is_copied_with_a_warning(ask, file, spoil, left):
    for number in range(50):
        store.add(str(file), drill(number))
    spoiled, copy = spoil(file.read_bytes()), file.with_suffix(".jsonl.damaged")
    file.write_bytes(spoiled)
    for _ in range(2):
        report = ask()
        assert str(copy) in report["warnings"][0]
        assert (len(report["entries"]), copy.read_bytes()) == (left, spoiled)
    copy.unlink()
    assert str(copy) not in str(ask()["warnings"])


def test_the_first_version_of_the_file_opens(ask, file):
    file.parent.mkdir(parents=True)
    file.write_text(
        '{"version": 1, "record": "action", "id": "a", "kind": "drill", "by": "ann", "time": 1000.5, '
        '"cause": "typed", "ended": 1020.0, "ok": true, "node": null, "fences": false, "source": "cms1", '
        '"target": "cms2", "away_seconds": 3.0}\n'
        '{"version": 1, "record": "alert", "teller": "cms1", "peer": "cms2", "time": 2000.0, "kind": "node", '
        '"node": "cms2", "resource": "", "of_service": false, "task": "", "rc": 0, "target_rc": 0, '
        '"text": "lost"}\n'
    )
    assert kinds(ask(since="all")) == ["drill", "loss"]


def test_a_spoiled_cache_is_made_anew(ask, file):
    store.add(str(file), drill(1))
    before = ask()["entries"]
    Path(f"{file}.cache").write_text("{")
    assert ask()["entries"] == before != []


def last_times(opts):
    return history.last_times(opts, {("east", "cms"): PAIR})["east", "cms"]


def by_ann(kind, ago, **fields):
    return Action(f"id{ago}", kind, "ann", NOW - ago, "typed", NOW - ago + 9, True, **fields)


def test_status_tells_a_persons_failover_from_a_crashs(opts, file):
    store.add(str(file), by_ann("failover", 9000, source="cms2", target="cms1"))
    assert last_times(opts)["last_unplanned_failover"] is None
    put_into_mine(opts, "h2", crash(3000))
    crashed = last_times(opts)["last_failover"]
    assert "last_unplanned_failover" not in last_times(opts)
    store.add(str(file), by_ann("failover", 60, source="cms2", target="cms1"))
    times = last_times(opts)
    assert times["last_unplanned_failover"] == crashed < times["last_failover"]


@pytest.mark.parametrize("then", [[], [lost(NOW - 298, "cms1")]], ids=["by hand", "at a shutdown"])
def test_a_move_without_a_fault_is_no_unplanned_failover(opts, then):
    put_into_mine(opts, "h1", [operation(NOW - 300, "cms1", "stop")])
    put_into_mine(opts, "h2", [*then, operation(NOW - 290, "cms2", "start")])
    times = last_times(opts)
    assert (bool(times["last_failover"]), times["last_unplanned_failover"]) == (True, None)


def test_the_cache_of_an_earlier_release_is_built_anew(ask, opts, file):
    put_into_mine(opts, "h2", crash(3000))
    before, path = ask()["entries"], Path(f"{file}.cache")
    path.write_text(json.dumps({**json.loads(path.read_text()), "version": 8, "entries": []}))
    assert ask()["entries"] == before != []


def test_status_knows_when_a_person_took_a_node_out(opts, file):
    store.add(str(file), by_ann("leave", 600, node="cms2"))
    assert last_times(opts)["left"] == {"cms2": time.strftime("%FT%TZ", time.gmtime(NOW - 600))}
    store.add(str(file), by_ann("rejoin", 60, node="cms2"))
    assert "left" not in last_times(opts)


def test_it_is_bounded_and_keeps_the_last_good_drill(ask, opts, file, monkeypatch):
    monkeypatch.setattr(store, "MOST_ACTIONS", 5)
    monkeypatch.setattr(store, "MOST_ALERTS", 4)
    for number in range(20):
        store.add(str(file), drill(number, ok=number == 3))
    put_into_mine(opts, "h1", [lost(NOW - 600 * number, "cms2") for number in range(50)])
    assert kinds(ask()) == ["drill"] * 6 + ["loss"] * 4
    assert len(file.read_text().splitlines()) == 10
    last = time.strftime("%FT%TZ", time.gmtime(drill(3).time))
    times = history.last_times(opts, {("east", "cms"): PAIR})
    failed = time.strftime("%FT%TZ", time.gmtime(max(drill(0).time, drill(19).time)))
    drills = {"last_drill": last, "last_failed_drill": failed}
    assert [each["kind"] for each in times["east", "cms"].pop("faults")] == ["loss"] * 4
    assert times == {("east", "cms"): {**drills, "last_failover": None, "last_ran": {}}}
    store.add(str(file), replace(drill(20, ok=True), time=NOW))
    assert (
        "last_failed_drill" not in history.last_times(opts, {("east", "cms"): PAIR})["east", "cms"]
    )


@pytest.mark.parametrize("rc", [1, 10**4000], ids=["long-texts", "long-numbers"])
def test_the_same_journal_adds_nothing(ask, opts, file, rc):
    store.add(str(file), drill(1))
    long = "\N{BOMB}" * 300
    sent = json.loads(operation(NOW, "cms1", long, long, text=long, rc=rc, target_rc=2 * rc))
    contents = set()
    for times in (1, 2, 3):
        put_into_mine(opts, "h1", [json.dumps(sent, ensure_ascii=False)] * times)
        ask()
        contents.add(file.read_bytes())
    (content,) = contents
    assert len(store.RecordFile(str(file)).records) == content.count(b"\n") == 1 + (rc == 1)


def stopped_by_hand(ago):
    ends = [(NOW - ago, "stop"), (NOW - ago + 40, "start")]
    holds = [line(when, "hold", "cms2", resource="cm", task=task) for when, task in ends]
    return [*holds, back(NOW - ago + 240, "cms2", since=NOW - ago + 10)]


def restarted_by_hand(ago):
    return [back(NOW - ago + 200, "cms2", since=NOW - ago)]


@pytest.mark.parametrize("by_hand", [stopped_by_hand, restarted_by_hand])
def test_stops_by_hand_push_no_crash_out_of_the_history(ask, opts, tmp_path, file, by_hand):
    spool = tmp_path / "alerts"
    spool.mkdir()
    lines = [*crash(DAY * 300), back(NOW - DAY * 300 + 90, "cms2", since=NOW - DAY * 300 + 10)]
    for first in range(1200, 0, -100):
        lines += [each for n in range(first, first - 100, -1) for each in by_hand(n * 3600)]
        alert_journal.write(str(spool), lines)
        lines = alert_journal.read(str(spool), {})
        put_into_mine(opts, "h2", lines)
        on_master = ask(since="all")["entries"]
    assert (len(lines), len(file.read_text().splitlines())) == (500, 1000)
    file.unlink()
    for first, *others in (on_master, ask(since="all")["entries"]):
        assert (first["kind"], first["away_seconds"]) == ("failover", 90)
        assert by_hand is restarted_by_hand or others[-1]["away_seconds"] == 240


def test_stops_by_hand_are_kept_while_there_is_room(ask, opts):
    put_into_mine(
        opts, "h2", [each for n in range(160, 0, -1) for each in stopped_by_hand(n * 3600)]
    )
    assert kinds(ask(since="all")) == ["stop", "start"] * 160


def test_unreadable_lines_are_bounded(ask, file):
    store.add(str(file), drill(1))
    good = file.read_bytes()
    file.write_bytes(b"x" * 11_000 + b"\n" + b"{\n" * 2 * store.MOST_UNREAD + good)
    assert kinds(ask()) == ["drill"]
    assert file.stat().st_size == 2 * store.MOST_UNREAD + len(good)


def test_a_defect_in_one_pairs_history_leaves_the_others(ask, opts, monkeypatch):
    of_pair = history.entries.of_pair
    monkeypatch.setattr(
        history.entries, "of_pair", lambda site, *rest: {"east": of_pair}[site](site, *rest)
    )
    for host in ("h2", "w-h2"):
        put_into_mine(opts, host, crash(60))
    report = ask()
    assert [each["site"] for each in report["entries"]] == ["east"]
    assert [(each["site"], each["code"]) for each in report["findings"]] == [
        ("west", "internal-error")
    ]


def add_ten(path, first):
    for number in range(first, first + 10):
        store.add(path, drill(number))


def test_writers_at_the_same_time_lose_nothing(ask, file):
    writers = [multiprocessing.Process(target=add_ten, args=(str(file), 10 * n)) for n in range(4)]
    for writer in writers:
        writer.start()
    for writer in writers:
        writer.join()
    assert len(ask()["entries"]) == 40


@pytest.mark.parametrize(
    ("since", "number"),
    [("12h", 1), ("7d", 2), ("1y", 3), ("all", 3), ("999999999y", 3), ("2001-01-01T10:00Z", 3),
     (time.strftime("%F", time.gmtime(NOW - 4 * DAY)), 2)],
)  # fmt: skip
def test_since(ask, file, since, number):
    for days in (0.1, 2, 30):
        store.add(str(file), Action(str(days), "drill", "ann", NOW - days * DAY, "typed"))
    assert len(ask(since=since)["entries"]) == number
    assert len(ask()["entries"]) == 2


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        *(
            ({"since": each}, "must be a duration")
            for each in (7, "7x", "-1d", "2026-13-01", True, [1])
        ),
        ({"since": "2999-01-01"}, "in the future"),
        ({"site": "north"}, "no history of a site north"),
        ({"pair": "cm"}, "no site has a pair named cm; known names: cms"),
    ],
)
def test_wrong_input_gets_one_line(ask, typed, words):
    report = ask(**typed)
    (error,) = report["errors"]
    assert (words in error, report["retcode"], report["entries"]) == (True, 1, [])


def test_sites_are_chosen_and_entries_are_in_the_order_of_time(ask, opts):
    put_into_mine(opts, "h2", crash(60))
    put_into_mine(opts, "w-h2", crash(600))
    assert [each["site"] for each in ask()["entries"]] == ["west", "east"]
    assert [each["site"] for each in ask(site="e*", pair="cms")["entries"]] == ["east"]


def test_after_a_start_of_the_master_each_host_is_asked_until_it_has_answered(
    ask, opts, monkeypatch
):
    silent = client.HostError("silent", client.cmha_presence.SILENT)
    master = FakeMaster({"cmha_journal.read": lambda host: crash(60) if host == "h2" else silent})
    monkeypatch.setattr(client, "Master", master)
    assert (kinds(ask(site="east")), master.actions) == ([], [])
    Path(opts["pidfile"]).touch()
    for _ in range(2):
        report = ask(site="east")
        assert kinds(report) == ["failover"]
        assert [each["code"] for each in report["findings"]] == ["history-incomplete"]
    assert master.actions == ["cmha_journal.read h1+h2", "cmha_journal.read h1"]


def test_a_master_that_is_about_to_start_is_waited_for_and_so_are_its_minions(
    ask, opts, monkeypatch
):
    answers = iter([client.HostError("silent", client.cmha_presence.SILENT)] * 2 + [[], crash(60)])

    def journal(_):
        Path(opts["pidfile"]).touch()
        return next(answers)

    monkeypatch.setattr(client, "Master", FakeMaster({"cmha_journal.read": journal}))
    monkeypatch.setattr(client, "is_master_down", lambda _: True)
    report = ask(site="east")
    assert (kinds(report), report["warnings"]) == (["failover"], [])


# --- actions ----------------------------------------------------------------------------------------


@pytest.fixture
def act(opts, monkeypatch):
    """Runs an action on the pair of east, as the runner does."""
    monkeypatch.setattr(
        lookup, "sought", lambda *_: ({"sites": {"east": {"pairs": [PAIR]}}}, [("east", PAIR)])
    )
    monkeypatch.setattr(dispatch.site_list, "wrong_with", lambda *_: None)
    seen = {"away": 1.5, "seen_by": "", "overcome": []}
    monkeypatch.setattr(pairs, "Master", FakeMaster({"cmha_move.move": seen}))
    monkeypatch.setenv("SUDO_USER", "ann")
    return lambda kind, work, **options: dispatch.run_on_pair(
        opts, kind, work, None, "cms", **options
    )


def there_and_back(opts, site, outline, **_):
    pair = pairs.Pair(opts, site, outline)
    for source, target in (("cms1", "cms2"), ("cms2", "cms1")):
        recording.note_move(source, target, pair.move(source, target, None)["away"])
    return {"error": None}


def test_a_drill_gets_one_entry(ask, act):
    act("failover", there_and_back, drill=True)
    (entry,) = ask()["entries"]
    expected = {"kind": "drill", "by": "sudo_ann", "from": "cms1", "to": "cms2", "away_seconds": 3}
    assert entry.items() >= {**expected, "ok": True, "cause": "cmha.failover drill=True"}.items()


@pytest.mark.parametrize(
    ("force", "cause"), [(False, "cmha.resume"), (True, "cmha.resume force=True")]
)
def test_an_overridden_refusal_is_in_the_cause(ask, act, force, cause):
    act("resume", there_and_back, force=force)
    assert [each["cause"] for each in ask()["entries"]] == [cause]


def test_force_is_in_the_cause_of_an_action_that_fails(ask, act):
    act("failover", lambda *where, **_: {**there_and_back(*where), "error": "no page"}, force=True)
    assert [each["cause"] for each in ask()["entries"]] == ["cmha.failover force=True: no page"]


def test_a_reason_is_the_cause(ask, act):
    act("pause", there_and_back, reason="upgrade to 7.13")
    assert [(each["kind"], each["cause"]) for each in ask()["entries"]] == [
        ("pause", "upgrade to 7.13")
    ]


@pytest.mark.parametrize("error", [None, "refused"])
def test_an_action_without_a_step_gets_none(ask, act, error):
    act("failover", lambda *_: {"error": error})
    assert ask()["entries"] == []


def test_an_interrupted_action_has_failed(ask, act):
    def interrupted(*arguments):
        there_and_back(*arguments)
        assert [each["ok"] for each in ask()["entries"]] == [None]
        raise KeyboardInterrupt

    act("failover", interrupted)
    assert [(each["ok"], each["cause"]) for each in ask()["entries"]] == [(False, "interrupted")]


def test_an_interrupted_wait_is_in_the_history_in_its_own_words(ask, act):
    def interrupted(*arguments):
        there_and_back(*arguments)
        raise client.Interrupted("interrupted while cms2 starts")

    act("failover", interrupted)
    assert [each["cause"] for each in ask()["entries"]] == ["interrupted while cms2 starts"]


def ending_with(code):
    def work(*arguments, **_):
        there_and_back(*arguments)
        if code == "Ctrl-C":
            raise KeyboardInterrupt
        if code == "raised":
            raise client.Interrupted("in other words")
        return client.HostError.of(Finding(code, ERROR, "in other words")).to_report()

    return work


@pytest.mark.parametrize("how", ["interrupted", "Ctrl-C", "raised"])
def test_an_interrupted_drill_has_neither_passed_nor_failed(ask, act, opts, how):
    act("failover", ending_with(how), drill=True)
    (entry,) = ask()["entries"]
    assert (entry["ok"], entry.get("was_interrupted")) == (None, True)
    assert last_times(opts).keys() == {"last_drill", "last_failover", "last_ran"}
    assert last_times(opts)["last_drill"] is None


@pytest.mark.parametrize(
    ("code", "lost_hosts"), [("hosts-not-reporting", True), ("move-failed", None)]
)
def test_a_failed_drill_counts_with_its_cause_until_one_passes(act, opts, code, lost_hosts):
    act("failover", ending_with(code), drill=True)
    act("failover", ending_with("interrupted"), drill=True)
    times = last_times(opts)
    assert ("last_failed_drill" in times, times.get("drill_lost_hosts")) == (True, lost_hosts)
    act("failover", there_and_back, drill=True)
    assert not last_times(opts).keys() & {"last_failed_drill", "drill_lost_hosts"}


@pytest.mark.parametrize(
    ("cause", "keys"),
    [
        ("interrupted", set()),
        ("cmha.failover drill=True force=True: interrupted; cmha_move.move keeps running", set()),
        ("cms2: the start failed", {"last_failed_drill"}),
        (
            "2 of 3 hosts reported to cms2 while the server ran there; missing: worker2. Check",
            {"last_failed_drill", "drill_lost_hosts"},
        ),
    ],
)
def test_a_drill_that_an_earlier_release_has_stored_is_known_by_its_cause(opts, file, cause, keys):
    stored = {"id": "a", "kind": "drill", "by": "ann", "time": 1000, "cause": cause, "ok": False}
    file.parent.mkdir(parents=True)
    file.write_text(json.dumps({"version": 1, "record": "action", "fences": False, **stored}))
    assert last_times(opts).keys() & {"last_failed_drill", "drill_lost_hosts"} == keys


def test_a_history_that_cannot_be_written_fails_no_action(ask, act, opts, file, caplog):
    file.parents[1].write_text("no directory")
    assert act("failover", there_and_back)["retcode"] == 0
    assert "the history can't be written" in caplog.text
    put_into_mine(opts, "h2", crash(60))
    report = ask()
    assert kinds(report) == ["failover"]
    assert [each["code"] for each in report["findings"]] == ["history-not-stored"]


CHANGED = {"out": "highstate", "ret": {"h1": {"state": {"changes": {"diff": "x"}}}}}
UNREACHED = {"out": "highstate", "ret": {"h1": False}}


@pytest.mark.parametrize(
    ("test", "steps", "expected"),
    [
        (False, [(True, CHANGED), (True, {}), (True, {"h1": "x"})], [(True, "step 0; step 2")]),
        (False, [(True, CHANGED), (False, UNREACHED)], [(False, "comment")]),
        (False, [(True, {}), (True, {})], []),
        (False, [(False, UNREACHED)], []),
        (True, [(None, CHANGED)], []),
    ],
)
def test_an_orchestration_gets_one_entry_if_it_changes_something(  # noqa: PLR0917
    ask, opts, monkeypatch, test, steps, expected
):
    # an unfinished orchestration of another test would go on, in that test's cache
    monkeypatch.setattr(recording, "_orchestrations", {})
    for number, (result, changes) in enumerate(steps):
        function = "verified" if number == len(steps) - 1 else "step"
        ret = {"result": result, "changes": changes, "comment": "comment"}
        monkeypatch.setitem(orchestrate._FUNCTIONS, function, lambda *_, ret=ret, **__: ret)
        step = {"name": f"east cms: step {number}", "function": function}
        orchestrate.do(
            {**opts, "test": test}, {**step, "arguments": {"site": "east", "pair": PAIR}}
        )
    assert [(each["ok"], each["cause"]) for each in ask()["entries"]] == expected


def test_the_report_is_plain_data(ask, opts):
    put_into_mine(opts, "h2", ["{", *crash(60)])
    report = ask()
    assert json.loads(json.dumps(report)) == report
