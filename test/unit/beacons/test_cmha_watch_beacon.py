"""The beacon that looks at what Pacemaker doesn't know: what is news, when, and how it is left to be sent."""

import contextlib
import json
import os

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.cloudera.life import Event
from _cmha.pacemaker import alert_journal, alert_spool

CONFIG = [
    {"resource": "cm"},
    {"service": "cm-service"},
    {"port": 7180},
    {"spool": "/var/spool/x"},
    {"interval": 20},
]
HERE = {"node": "cms1", "where": ["cms1"], "running": None, "answers": True}
SECOND = {"node": "cms1", "where": ["cms2"], "running": True, "answers": None}
SILENT = {**HERE, "answers": False}
HUNG = {"detail": None, "may_be_starting": False}


@pytest.fixture
def there():
    """What the host's modules answer."""
    return {
        "crm.running": True,
        "crm.status": {"resources": {"cm": {"started": ["cms1"], "agent": "lsb:cm-service"}}},
        "crm.node": "cms1",
        "crm.settled": True,
        "cmha_resource_agent.runs": {"running": True, "text": "", "left": False},
        "cmha_page.fault": None,
        "cmha_roles.seen": None,
        "cmha_roles.started": {},
        "cmha_served.renew": None,
        "cmha_stores.renew": None,
        "cmha_life.seen": {"has_served": False, "start_seconds": None},
        "cmha_life.list_events": (),
        "cmha_life.note_start_of_roles": None,
        "cmha_life.to_epoch": 1_795_521_000,
    }


@pytest.fixture
def watch(load_file, there, tmp_path, monkeypatch):
    def called(name):
        def call(*arguments):
            answer = there[name]
            if isinstance(answer, Exception):
                raise answer
            return answer

        return call

    salt = {name: called(name) for name in there}
    salt["cmha_bounded.hurry"] = lambda *_: contextlib.nullcontext()
    module = load_file("_beacons/cmha_watch.py", salt=salt, opts={"id": "cms1"})
    monkeypatch.setattr(module, "_NOTES", str(tmp_path / "notes"))
    return module


@pytest.fixture
def settings(tmp_path):
    spool = tmp_path / "spool"
    spool.mkdir()
    return {"resource": "cm", "service": "cm-service", "port": 7180, "spool": str(spool)}


def followed(watch, *looks):
    """What is told in a row of looks, each a time and what is seen."""
    notes, told = {}, []
    for now, seen in looks:
        news, notes = watch.news(seen, notes, now)
        told += [(now, kind, "over" if over else "so") for kind, over in news]
    return told


def test_nothing_is_news_of_a_good_pair(watch):
    standby = {"node": "cms2", "where": ["cms1"], "running": False, "answers": None}
    assert followed(watch, (0, HERE), (20, standby)) == []


def test_a_second_one_is_told_once_and_when_it_is_over(watch):
    looks = [(time, SECOND) for time in (0, 20, 40, 60)]
    assert followed(watch, *looks, (80, HERE), (100, HERE)) == [
        (20, "second", "so"),
        (80, "second", "over"),
    ]


def test_what_was_on_its_way_is_no_news(watch):
    assert followed(watch, (0, SECOND), (20, HERE), (40, SECOND), (50, SECOND), (60, HERE)) == []


def test_a_silent_server_is_told_after_a_minute(watch):
    looks = [(time, SILENT) for time in range(0, 200, 20)]
    assert followed(watch, *looks, (200, HERE)) == [(60, "silent", "so"), (200, "silent", "over")]


def test_nobody_can_tell(watch):
    unsure = {**SECOND, "running": None}
    nowhere = {**SECOND, "where": []}
    assert followed(watch, (0, unsure), (60, unsure), (120, nowhere), (180, nowhere)) == []


def test_what_nobody_can_tell_for_a_moment_is_not_over(watch):
    unsure = {**SECOND, "running": None}
    looks = [(0, SECOND), (20, SECOND), (40, unsure), (60, SECOND), (80, HERE)]
    assert followed(watch, *looks) == [(20, "second", "so"), (80, "second", "over")]


def test_what_can_not_be_noted_is_not_told_at_each_look(watch, there, settings, clock, monkeypatch):
    watch.time = clock
    monkeypatch.setattr(watch, "_NOTES", "/proc/notes")
    monkeypatch.setattr(watch, "_notes", lambda: {"second": {"since": -60, "told": False}})
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"]}}}
    watch._look(settings)
    assert left(settings) == []


@pytest.mark.parametrize(
    ("says", "port", "noted"),
    [
        ({}, 7180, [("cm-service", None)]),
        ({"cmha_page.fault": HUNG}, 7180, []),
        ({"cmha_page.fault": CommandExecutionError("the check broke")}, 7180, []),
        ({"crm.node": "cms2"}, 7180, []),
        ({"cmha_roles.seen": {"running": ["A"]}}, None, [("cm-service", {"running": ["A"]})]),
        ({}, None, []),
    ],
)
def test_a_service_that_serves_here_is_noted(watch, there, settings, *, says, port, noted):
    there.update(says)
    calls = []
    watch.__salt__["cmha_served.renew"] = lambda *words: calls.append(words)
    watch._look({**settings, "port": port})
    assert calls == noted


@pytest.mark.parametrize(
    ("node", "port", "told"), [("cms1", None, [["/data"]]), ("cms2", None, []), ("cms1", 7180, [])]
)
def test_only_the_host_of_the_roles_notes_their_stores(watch, there, settings, *, node, port, told):
    there["crm.node"], calls = node, []
    watch.__salt__["cmha_stores.renew"] = calls.append
    watch._look({**settings, "port": port, "directories": ["/data"]})
    assert calls == told


@pytest.mark.parametrize(
    ("node", "lacks_items", "calls"), [("cms1", True, 1), ("cms1", False, 0), ("cms2", True, 0)]
)
def test_the_host_that_serves_completes_the_record(
    watch, there, settings, *, node, lacks_items, calls
):
    there["crm.node"], completed = node, []
    watch.__salt__["crm.query"] = str
    watch.__salt__["start_guard.is_installed"] = lambda: True
    watch.__salt__["start_guard.may_lack_items"] = lambda *_: lacks_items
    watch.__salt__["start_guard.complete_record"] = lambda: completed.append(node)
    watch._look(settings)
    assert len(completed) == calls


def left(settings):
    return [
        open(os.path.join(settings["spool"], name)).read().splitlines()
        for name in sorted(os.listdir(settings["spool"]))
    ]


ROLES = {"A": 1005, "B": 1030.5}


@pytest.mark.parametrize(
    ("port", "looks", "outages"),
    [
        (None, [{}, {"A": 1005}, ROLES, ROLES], [(1000, 1030.5)]),
        (None, [{"A": 1, "B": 2}, {"A": 1010, "B": 1011}], [(2, 2), (1011, 1011)]),
        (None, [{"A": 1, "B": 2}, {"A": 1}, {"A": 1, "B": 1030}], [(2, 2)]),
        (7180, [False, False, False, True, True], [(1000, 1040)]),
        (7180, [True, False, True], []),
    ],
    ids=["slow roles", "a quick restart", "one role dies", "a slow server", "one slow answer"],
)
def test_the_journal_has_when_the_service_was_back(
    watch, there, settings, clock, *, port, looks, outages
):
    watch.time = clock
    there["cmha_roles.seen"] = {"last_seen": ROLES}
    for number, seen in enumerate(looks):
        clock.time = lambda number=number: 1000.0 + 20 * number
        there.update({"cmha_page.fault": None if seen else HUNG, "cmha_roles.started": seen})
        watch._look({**settings, "port": port})
    lines = map(json.loads, alert_journal.read(settings["spool"], {}))
    assert [(each["since"], each["time"]) for each in lines] == outages
    waiting = map(alert_spool.read, alert_spool.waiting(settings["spool"]))
    assert not any(map(alert_spool.is_news, waiting)), "it would become an event"


CLOSED = {"detail": None, "may_be_starting": True}


@pytest.fixture
def alerted_after(watch, there, settings, clock):
    """After how many seconds a silent server is told of; it has these faults in turn, the last for good."""

    def seconds(*faults, runs=True, **more):
        watch.time = clock
        clock.time = lambda: 1_795_521_263.5
        there["cmha_resource_agent.runs"] = {"running": runs, "text": "", "left": False}
        for look in range(100):
            there["cmha_page.fault"] = faults[min(look, len(faults) - 1)]
            watch._look({**settings, **more})
            if left(settings):
                return look * 20
            clock.sleep(20)
        return None

    return seconds


def test_an_http_check_that_breaks_raises_no_alert_and_ends_none(alerted_after, watch):
    assert alerted_after(CommandExecutionError("the check broke")) is None
    told = {"silent": {"since": 0, "told": True}}
    assert watch.news({**HERE, "answers": None}, told, 100) == ([], told)


@pytest.mark.parametrize(
    ("faults", "more", "seconds"),
    [
        ([CLOSED], {"started": 1200}, 1200),
        ([CLOSED], {}, 600),
        ([CLOSED], {"started": 20}, 60),
        ([CLOSED] * 4 + [HUNG], {"started": 300}, 300),  # it listens before it answers
        ([HUNG], {"started": 1200}, 60),
        ([CLOSED], {"started": 1200, "runs": False}, 60),
    ],
)
def test_only_a_server_that_starts_has_the_time_of_a_start(alerted_after, faults, more, seconds):
    assert alerted_after(*faults, **more) == seconds


def test_the_alert_says_what_is_broken(alerted_after, settings):
    assert alerted_after({**HUNG, "detail": "port 7182, for the agents, is closed"}) == 60
    assert left(settings)[0][3].endswith("of cms1: port 7182, for the agents, is closed")


@pytest.mark.parametrize(("has_served", "seconds"), [(True, 60), (False, 800)])
def test_the_life_of_the_process_says_whether_and_how_long_it_starts(
    alerted_after, there, has_served, seconds
):
    there["cmha_life.seen"] = {"has_served": has_served, "start_seconds": 400}
    assert alerted_after(CLOSED) == seconds


def test_each_death_and_its_end_is_told_once_with_its_own_time(watch, there, settings):
    events = (Event("exit", 100), Event("over", 100), Event("hang", 400), Event("exit", 700))
    for known in (1, 1, 2, 4, 4):
        there["cmha_life.list_events"] = events[:known]
        watch._look(settings)
    told = [json.loads(each) for each in alert_journal.read(settings["spool"], {})]
    assert {(each["kind"], each["time"]) for each in told} == {("death", 1_795_521_000)}
    waiting = list(map(alert_spool.read, alert_spool.waiting(settings["spool"])))
    assert [each["task"] for each in waiting] == ["exit", "over", "hang", "exit"]
    assert all(map(alert_spool.is_news, waiting))


def test_the_restart_of_a_hung_server_is_no_second_alert(watch):
    looks = [(0, SILENT), (60, SILENT), (80, {**SILENT, "starting": True}), (700, SILENT)]
    assert followed(watch, *looks, (720, HERE)) == [(60, "silent", "so"), (720, "silent", "over")]


def test_a_note_of_the_last_release_counts(watch, tmp_path):
    (tmp_path / "notes").write_text('{"silent": {"since": 0, "told": true}}')
    assert watch.news(HERE, watch._notes(), 80) == ([("silent", True)], {})


def test_what_is_told_lies_in_the_spool_as_an_alert(
    watch, there, settings, clock, load_file, *, monkeypatch
):
    watch.time = clock
    monkeypatch.setattr("_cmha.pacemaker.alert_spool.time", clock)
    clock.time = lambda: 1_795_521_263.5
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"]}}}
    watch._look(settings)
    assert left(settings) == []
    clock.time = lambda: 1_795_521_283.25
    clock.sleep(20)
    watch._look(settings)
    ((kind, node, resource, text, seconds, micro),) = left(settings)
    assert (kind, node, resource) == ("kind second", "node cms1", "rsc cm")
    assert text == "desc cm runs on cms1 too, outside Pacemaker's control"
    assert (seconds, micro) == ("timestamp_epoch 1795521283", "timestamp_usec 250000")
    assert json.loads(*alert_journal.read(settings["spool"], {}))["kind"] == "second"
    # and the other beacon takes it
    alerts = load_file("_beacons/cmha_alerts.py")
    (path,) = alerts.alert_spool.waiting(settings["spool"])
    tag, data = alerts._event(path, {"site": "east", "pair": "cms"}, "cms1.example.com")
    assert tag == "cmha/east/cms/alert/second"
    assert (data["host"], data["node"], data["resource"]) == ("cms1.example.com", "cms1", "cm")


def test_who_moves_it_is_not_suspected(watch, there, settings):
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"]}}}
    assert watch._seen(settings)["running"] is True
    there["crm.settled"] = False
    assert watch._seen(settings)["running"] is None


def test_roles_without_their_agent_run_too(watch, there, settings):
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"]}}}
    there["cmha_resource_agent.runs"] = {"running": None, "text": "exit code 1, so", "left": True}
    assert watch._seen(settings)["running"] is True
    there["cmha_resource_agent.runs"]["left"] = False
    assert watch._seen(settings)["running"] is None


def test_no_tool_is_asked_what_nobody_needs(watch, there, settings):
    """Three times a minute, on each host."""
    asked = []
    for name, function in list(watch.__salt__.items()):
        if "." in name and name in there:
            watch.__salt__[name] = lambda *words, name=name, function=function: (
                asked.append(name) or function(*words)
            )
    watch._seen(settings)
    assert asked == ["crm.status", "crm.node", "cmha_page.fault", "cmha_served.renew"]
    asked.clear()
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"], "agent": "lsb:cm-service"}}}
    there["cmha_resource_agent.runs"] = {"running": False, "text": "", "left": False}
    watch._seen(settings)
    assert asked == ["crm.status", "crm.node", "cmha_resource_agent.runs"]


def test_a_stopped_cluster_ends_nothing(watch, there, settings, clock):
    watch.time = clock
    there["crm.status"] = {"resources": {"cm": {"started": ["cms2"]}}}
    for _ in range(2):
        watch._look(settings)
        clock.sleep(20)
    notes = watch._notes()
    assert (len(left(settings)), notes["second"]["told"]) == (1, True)
    there["crm.running"] = False
    watch._look(settings)
    assert (len(left(settings)), watch._notes()) == (1, notes)
    # and when it is back, and the service is where it should be, it is over
    there["crm.running"] = True
    there["crm.status"] = {"resources": {"cm": {"started": ["cms1"]}}}
    watch._look(settings)
    assert left(settings)[1][3] == "desc over: cm runs on cms1 too, outside Pacemaker's control"


def test_what_hangs_is_no_news(watch, there, settings):
    there["crm.running"] = CommandExecutionError("cibadmin doesn't answer within 5 s")
    watch._look(settings)
    assert left(settings) == []


def test_a_service_without_a_port_has_nothing_to_answer(watch, settings):
    assert watch._seen({**settings, "port": None})["answers"] is None


@pytest.mark.parametrize(
    "text", ["", "nonsense", "[]", '{"second": 1}', '{"second": {"since": "x"}}']
)
def test_notes_that_are_none(watch, tmp_path, text):
    (tmp_path / "notes").write_text(text)
    assert watch._notes() == {}


def test_nothing_of_another_users_is_written_to(watch, settings, tmp_path, caplog):
    victim = tmp_path / "victim"
    victim.write_text("precious")
    name = f".{1:010}.{0:010}-0000000000-{os.getpid()}"
    os.symlink(victim, os.path.join(settings["spool"], name))
    watch.time.time, before = (lambda: 1.0), watch.time.time
    try:
        watch._leave("second", "cms1", "x", settings)
    finally:
        watch.time.time = before
    assert victim.read_text() == "precious"
    assert "dropped the alert" in caplog.text


@pytest.mark.parametrize(
    ("change", "says"),
    [
        ({}, "valid"),
        ({"spool": "relative"}, "absolute"),
        ({"resource": 7}, "resource is 7, but must be text"),
        ({"service": ""}, "service is '', but must be text"),
        ({"port": None}, "valid"),
    ],
)
def test_the_configuration(watch, change, says):
    config = [
        {key: value}
        for each in CONFIG
        for key, value in {**each, **{k: v for k, v in change.items() if k in each}}.items()
    ]
    fits, said = watch.validate(config)
    assert says in said
    assert fits is (says == "valid")


@pytest.mark.parametrize("config", [None, {}, ["x"], []])
def test_a_configuration_of_another_kind(watch, config):
    assert watch.validate(config)[0] is False


def test_the_active_mgmt_host_notes_its_roles(watch, settings):
    looks = []
    watch.__salt__["cmha_roles.seen"] = lambda: looks.append("roles")
    watch._look(settings)
    watch._look({**settings, "port": None})
    assert looks == ["roles"]
