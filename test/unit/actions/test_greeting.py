"""Just before a confirmed move, and at no other time, the target reads the greeting of MySQL or MariaDB."""

import socket
import struct
import threading

import pytest
from facts import NEEDS
from masters import PAIR
from pair_at_master import fails

from _cmha.actions import clean, failover, fence, leave, restart
from _cmha.actions import pair as pair_actions
from _cmha.cloudera import admission
from _cmha.cloudera.host_files import HostFiles

WORDS = "Host '192.0.2.12' is not allowed to connect to this MariaDB server"
GREETING = "cmha_needs.greeting"
MOVES = {
    "failover": (failover.failover, {}),
    "drill": (failover.failover, {"drill": True}),
    "leave": (leave.leave, {"host": "h1"}),
    "fence": (fence.fence, {"host": "h1"}),
    "drill by fencing": (fence.drill, {}),
    "clean": (clean.clean, {"keep": "cms2"}),
}


def packet(body):
    return struct.pack("<I", len(body)) + body


def error(code, words=WORDS):
    return packet(b"\xff" + struct.pack("<H", code) + words.encode())


@pytest.mark.parametrize(
    ("sent", "refusal"),
    [
        (error(1130), WORDS),
        (error(1130, f"#HY000{WORDS}"), WORDS),
        (error(1129, "Host 'x' is blocked"), "Host 'x' is blocked"),
        (error(1040, "Too many connections"), None),
        (packet(b"\n10.11.6-MariaDB\0"), None),
        (b"", None),
        (b"\x01", None),
        (b"HTTP/1.1 400 Bad Request\r\n", None),
    ],
)
def test_only_a_refusal_of_the_host_counts(tmp_path, sent, refusal):
    def answer(listener):
        with listener.accept()[0] as client:
            client.sendall(sent)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=answer, args=[listener], daemon=True).start()
        keys = ("type=mariadb", f"host=127.0.0.1:{listener.getsockname()[1]}", "name=scm")
        file = tmp_path / "etc/cloudera-scm-server/db.properties"
        file.parent.mkdir(parents=True)
        file.write_text("".join(f"com.cloudera.cmf.db.{key}\n" for key in keys))
        met = admission.read_greeting(HostFiles(str(tmp_path)), 60)
    assert (met and met["refusal"]) == refusal


@pytest.fixture
def run(pair, master, tmp_path):
    def command(name, kind="mysql", outline=PAIR, **more):
        server = {
            "database": {"host": "db", "name": "scm", "type": kind},
            **dict.fromkeys(("user", "password", "driver")),
            "variables": {},
            "reads_more": False,
        }
        pair.answers["cmha_host.health"] = lambda host, known: {
            **pair.health(host, known),
            "needs": {**NEEDS, "server": server},
        }
        action, options = MOVES.get(name, (name, {}))
        return action({"cachedir": str(tmp_path)}, "east", outline, **{**options, **more})

    return command


def greetings(actions):
    return [each for each in actions if each.startswith(GREETING)]


@pytest.mark.parametrize("name", MOVES)
def test_a_move_is_refused_in_the_databases_words_and_the_target_notes_that(
    run, pair, actions, name
):
    pair.answers[GREETING] = {"to": "db:3306", "refusal": WORDS}
    done = run(name, confirm=True)
    assert ([each.code for each in done["findings"]], WORDS in done["error"]) == (
        ["database-refuses"],
        True,
    )
    assert actions == [f"{GREETING} h2", "cmha_served.note_failure h2"]


@pytest.mark.parametrize("name", MOVES)
def test_a_database_that_greets_gets_one_connection(run, actions, name):
    assert run(name, confirm=True)["error"] is None
    assert greetings(actions) == [f"{GREETING} h2"]


@pytest.mark.parametrize("name", MOVES)
def test_a_plan_does_not_connect(run, actions, name):
    assert (run(name, confirm=False)["error"], actions) == (None, [])


def test_neither_status_nor_a_restart_nor_the_standbys_leave_connects(run, pair, actions):
    pair.answers["cmha_restart.effects"] = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    assert run(restart.restart, confirm=True)["error"] is None
    pair_actions.health({}, [("east", PAIR)])
    assert run("leave", host="h2", confirm=True)["error"] is None
    assert greetings(actions) == []


@pytest.mark.parametrize(
    "site", [{"kind": "postgresql"}, {"outline": {**PAIR, "skipped": ["database login"]}}]
)
def test_another_database_or_a_skipped_login_is_not_asked(run, actions, site):
    assert (run("failover", **site)["error"], greetings(actions)) == (None, [])


def test_force_moves_in_spite_of_the_refusal(run, pair):
    pair.answers[GREETING] = {"to": "db:3306", "refusal": WORDS}
    done = run("failover", force=True)
    assert (len(done["moves"]), WORDS in done["overridden"][0]) == (1, True)


def test_a_host_that_fails_to_ask_the_database_gets_the_service(run, pair):
    pair.answers[GREETING] = fails("h2: it broke")
    assert run("failover")["error"] is None
