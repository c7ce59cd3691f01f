"""A move as a client of the service sees it."""

import contextlib
from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host.pacemaker.crm_resource import StartFailed


@pytest.fixture
def host(load_file, clock, monkeypatch):
    """The module cmha_move on cms1."""
    module = load_file("host/actions/cmha_move.py", salt={}, grains={"id": "cms1"})
    module.time = clock
    module.__salt__["crm_resource.Stay"] = lambda *_: SimpleNamespace(find_end=lambda: None)
    monkeypatch.setattr("_cmha.cloudera.client_check.fault", lambda _: None)
    return module


@pytest.fixture
def client(host, clock):
    """A client of a service that answers at these times, asked every tenth of a second."""

    def watching(answers, until=10.0):
        client = host._Client(lambda: answers(round(clock.monotonic(), 3)))
        while clock.monotonic() < until:
            client.ask()
            clock.sleep(0.1)
        return client

    return watching


@pytest.mark.parametrize(
    ("answers", "away"),
    [
        (lambda now: True, 0),
        (lambda now: not 2 <= now < 5, 3.1),
        # away from the start
        (lambda now: now >= 4, 4.0),
        # twice
        (lambda now: not (2 <= now < 3 or 6 <= now < 7), 2.2),
        # one answer that got lost
        (lambda now: now != 2, 0.2),
        # still away
        (lambda now: now < 9, 0),
    ],
)
def test_absence_is_from_the_last_answer_to_the_next(client, answers, away):
    assert client(answers).away == pytest.approx(away)


def test_a_slow_watch_counts_as_it_was(host, clock):
    """Only what nobody answered counts, not the pauses between two answers."""
    client = host._Client(lambda: True)
    for _ in range(3):
        clock.sleep(60)
        client.ask()
    assert client.away == 0


def test_it_waits_until_somebody_answers(host, clock):
    client = host._Client(lambda: clock.monotonic() > 7)
    client.ask_until_answered(timeout=20)
    assert client.away == pytest.approx(7.1)


def test_it_does_not_wait_for_ever(host, clock):
    client = host._Client(lambda: False)
    with pytest.raises(
        CommandExecutionError, match="^cms1: .* the service didn't answer within 20 s"
    ):
        client.ask_until_answered(timeout=20)
    assert clock.monotonic() == pytest.approx(20, abs=0.3)


def moving(host, clock, answers_from, failures=lambda now: []):
    """crm_resource.move takes three seconds."""

    def move(resource, node, timeout, watch, until):
        for _ in range(30):
            watch()
            clock.sleep(0.1)
        until()
        return [node]

    asked = []

    def answers(*arguments):
        asked.append(arguments)
        return not 1 <= clock.monotonic() < answers_from

    host.__salt__.update(
        {
            "cmha_page.answers": answers,
            "crm_resource.move": move,
            "crm.started": lambda _: ["x"] if clock.monotonic() > 2 else [],
            "crm.status": lambda: {"failures": failures(clock.monotonic())},
            "crm_resource.cleanup": lambda *arguments: asked.append(("cleanup", *arguments)),
            "crm_resource.wait": lambda timeout, **_: asked.append(("wait", timeout)),
            "scm_active.owner": lambda service, since: f"owner of {service}",
        }
    )
    return asked


def test_a_move_is_seen_by_a_client_of_the_port(host, clock):
    asked = moving(host, clock, 5)
    assert host.move("cm", "cms2", ["a", "b"], "7180") == {
        "away": pytest.approx(4.1),
        "seen_by": "the page on port 7180",
        "started": ["cms2"],
        "overcome": [],
    }
    assert set(asked) == {("7180", "a"), ("7180", "b")}


def test_an_outage_within_one_question_is_counted(host, clock):
    client = host._Client(iter(["old", "new"]).__next__)
    client.ask()
    clock.sleep(20)
    client.ask()
    assert client.away == 20


def test_the_move_of_a_hung_server_waits_for_its_page_only_once(host, clock):
    def answers(*_):
        if clock.monotonic() > 22:
            return True
        clock.sleep(20)
        return False

    moving(host, clock, 0)
    host.__salt__["cmha_page.answers"] = answers
    assert host.move("cm", "cms2", ["a"], 7180)["away"] == pytest.approx(23)


EARLIER = {
    "resource": "cm",
    "node": "cms2",
    "task": "start",
    "reason": "no database",
    "when": "1",
}


def test_what_fails_on_the_way_and_is_over_is_cleaned_up(host, clock):
    new = {**EARLIER, "task": "monitor", "reason": "not running", "when": "2"}
    others = [{**new, "node": "cms1"}, {**new, "resource": "x"}]
    asked = moving(host, clock, 5, lambda now: [EARLIER, *([new, *others] if now > 3 else [])])
    found = host.move("cm", "cms2", ["a"], 7180)
    assert found["overcome"] == ["monitor failed on cms2: not running"]
    # until Pacemaker has probed it again, status would say that it runs nowhere
    assert asked[-2:] == [("cleanup", "cm", "cms2"), ("wait", 600)]


def test_what_only_failed_before_is_left_as_it_is(host, clock):
    asked = moving(host, clock, 5, lambda now: [EARLIER])
    assert host.move("cm", "cms2", ["a"], 7180)["overcome"] == []
    assert "cleanup" not in str(asked)


@pytest.mark.parametrize(
    ("service", "says"),
    [
        ("cm-service", "; the server's log says: the database is owned by owner of cm-service"),
        (None, ""),
    ],
)
def test_who_owns_the_database_when_nobody_answers(host, clock, service, says):
    moving(host, clock, 9_999)
    with pytest.raises(
        CommandExecutionError, match=f"the service didn't answer within 60 s{says}$"
    ):
        host.move("cm", "cms2", ["a"], 7180, 60, service=service)


@pytest.mark.parametrize("served", [True, False])
def test_where_nobody_answers_it_goes_back_to_where_somebody_did(host, clock, served):
    """And stays where it is when nobody answered before, either."""
    where, ended = ["cms1"], []

    def move(resource, node, timeout, watch, until):
        where[:] = [node]
        try:
            until()
        except CommandExecutionError as error:
            raise CommandExecutionError(f"{error}; it runs on cms1 again") from None
        ended.append(node)
        return [node]

    host.__salt__.update(
        {
            "cmha_page.answers": lambda *_: served and where == ["cms1"],
            "crm_resource.move": move,
            "crm.started": lambda _: list(where),
            "crm.status": lambda: {"failures": []},
        }
    )
    says = "; it runs on cms1 again" if served else ""
    with pytest.raises(
        CommandExecutionError, match=f"the service didn't answer within 60 s{says}$"
    ):
        host.move("cm", "cms2", ["a"], 7180, 60)
    assert ended == ([] if served else ["cms2"])


@pytest.mark.parametrize(
    ("error", "noted"),
    [
        (StartFailed("cm doesn't start", "no database", 7), [("no database", 7)]),
        (CommandExecutionError("cm doesn't stop on cms2"), []),
        (None, ["end"]),
    ],
)
def test_the_target_notes_whether_the_service_has_started_there(host, clock, error, noted):
    def fail(*_, **__):
        raise error

    moving(host, clock, 5)
    seen = []
    host.__salt__["cmha_failed_start.note"] = lambda *failure: seen.append(failure)
    host.__salt__["cmha_failed_start.end"] = lambda: seen.append("end")
    host.__salt__.update({"crm_resource.move": fail} if error else {})
    with pytest.raises(CommandExecutionError) if error else contextlib.nullcontext():
        host.move("cm", "cms1", ["a"], 7180)
    assert seen == noted


def with_roles(host, clock, second_comes):
    """The agent stops on cms1 at 1 s, and has started on cms2 at 3 s."""
    moving(host, clock, 0)
    now = clock.monotonic
    host.__salt__["crm.started"] = lambda _: ["cms1"] if now() < 1 else ["cms2"] * (now() > 2.9)
    host.__salt__["cmha_roles.running"] = lambda: (
        ["A"] * (now() > 5) + ["B"] * (now() > second_comes)
    )

    def wait(_roles, timeout, watch, _resource):
        while not watch():
            if now() > timeout:
                raise CommandExecutionError("B didn't start")
            clock.sleep(0.1)

    host.__salt__["cmha_roles.wait"] = wait


def test_roles_are_away_until_the_last_one_runs(host, clock):
    with_roles(host, clock, 40)
    found = host.move("cm", "cms2", [], roles=["A", "B"])
    assert found["seen_by"] == "the processes of its roles"
    assert found["away"] == pytest.approx(39, abs=0.3)


def test_a_role_that_does_not_come_fails_the_move_while_it_can_be_taken_back(host, clock):
    with_roles(host, clock, 999)
    move = host.__salt__["crm_resource.move"]

    def taking_back(*arguments, **options):
        try:
            return move(*arguments, **options)
        except CommandExecutionError as error:
            raise CommandExecutionError(f"{error}; taken back") from None

    host.__salt__["crm_resource.move"] = taking_back
    with pytest.raises(CommandExecutionError, match="^B didn't start; taken back$"):
        host.move("cm", "cms2", [], timeout=60, roles=["A", "B"])


def test_a_move_without_a_port_is_seen_by_pacemaker(host, clock):
    asked = moving(host, clock, 5)
    found = host.move("cm", "cms2", ["a", "b"])
    assert (found["seen_by"], asked) == ("Pacemaker's status", [])
    assert found["away"] == pytest.approx(2, abs=0.1001)


@pytest.mark.parametrize(
    ("refuses_from", "refuses_until", "refusal"), [(1, 99, "403"), (0, 99, None), (1, 8, None)]
)
def test_a_move_tells_of_a_refusal_that_is_new_and_lasts(  # noqa: PLR0917
    host, clock, monkeypatch, refuses_from, refuses_until, refusal
):
    def fault(page):
        return (
            "403" if page.must_admit and refuses_from <= clock.monotonic() < refuses_until else None
        )

    monkeypatch.setattr("_cmha.cloudera.client_check.fault", fault)
    moving(host, clock, answers_from=4)
    assert host.move("cm", "cms1", ["192.0.2.11"], 7180).get("refusal") == refusal
