"""A proxy that takes each connection and closes it, on loopback; and how seldom a database is asked."""

import contextlib
import socket
import threading
from types import SimpleNamespace

import pytest

from _cmha.actions import second_look
from _cmha.cloudera import hang_ups, lacks, needs, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import tcp


@pytest.fixture
def clock(monkeypatch, tmp_path):
    clock = SimpleNamespace(now=1000)
    monkeypatch.setattr(hang_ups, "_NOTE", tmp_path / "note")
    monkeypatch.setattr(hang_ups, "_PAGE_NOTE", tmp_path / "page")
    monkeypatch.setattr(hang_ups, "_now", lambda: clock.now)
    return clock


@pytest.fixture
def proxy(clock, tmp_path):
    """With a database behind it, it greets as MySQL does. ``taken`` counts what its program has seen."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        proxy = SimpleNamespace(has_database=False, taken=0, host=HostFiles(str(tmp_path)))

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    with listener.accept()[0] as client:
                        proxy.taken += 1
                        client.sendall(b"hello" if proxy.has_database else b"")

        def name(kind):
            path = tmp_path / needs_server.PROPERTIES.lstrip("/")
            path.parent.mkdir(parents=True, exist_ok=True)
            keys = (
                f"type={kind}",
                f"host=127.0.0.1:{listener.getsockname()[1]}",
                "name=scm",
                "user=scm",
            )
            path.write_text("".join(f"com.cloudera.cmf.db.{key}\n" for key in keys))

        proxy.name = name
        name("mysql")
        threading.Thread(target=serve, daemon=True).start()
        yield proxy
        listener.shutdown(socket.SHUT_RDWR)


def fault(proxy, is_suspected):
    return needs_server.try_database(proxy.host, 5, is_suspected)["fault"]


def test_while_the_page_works_no_program_sees_the_probe(proxy):
    assert ([fault(proxy, False) for _ in range(5)], proxy.taken) == ([None] * 5, 0)


def test_a_proxy_that_has_hung_up_is_asked_until_its_database_is_back(proxy):
    assert [fault(proxy, True), fault(proxy, False)] == [tcp.HANGS_UP] * 2
    proxy.has_database = True
    assert ([fault(proxy, False), fault(proxy, False)], proxy.taken) == ([None, None], 3)


def test_a_page_that_fails_for_a_week_costs_the_database_few_connections(clock, monkeypatch):
    asked, noted = [], {}
    monkeypatch.setattr(tcp, "hangs_up", lambda *_: bool(asked.append(clock.now)))
    files = SimpleNamespace(load=lambda *_: noted, save=lambda *words: noted.update(words[2]))
    monkeypatch.setattr(hang_ups, "versioned_json", files)
    for clock.now in range(1000, 1000 + 7 * 86400, 60):
        hang_ups.ask("db", 3306, is_suspected=True)
    assert len(asked) == 15
    clock.now += 400
    hang_ups.ask("db", 3306, is_suspected=True)
    assert asked[-1] == clock.now


def test_without_its_note_nothing_is_asked(proxy, monkeypatch, tmp_path):
    (tmp_path / "file").touch()
    monkeypatch.setattr(hang_ups, "_NOTE", tmp_path / "file/note")
    assert (fault(proxy, True), proxy.taken) == (None, 0)


@pytest.mark.parametrize(("failed_at", "state"), [(990, lacks.HUNG_UP), (900, lacks.THERE)])
def test_the_healer_asks_when_the_resource_agent_has_had_no_page(proxy, tmp_path, failed_at, state):
    (tmp_path / "page").write_text(f"{failed_at}\n")
    assert list(lacks.Prober(proxy.host, "server").look([]).values()) == [state]


def test_postgresqls_login_shows_the_hang_up_at_any_time(proxy):
    proxy.name("postgresql")
    found = needs.gather("server", 10, proxy.host, skipped=["certificates"])
    assert (found["reach"]["fault"], found["admission"]) == (tcp.HANGS_UP, None)


@pytest.mark.parametrize(
    ("active", "asked"), [(tcp.HANGS_UP, ["b"]), ("no answer", []), (None, [])]
)
def test_the_standby_is_asked_as_deeply_as_the_active_host(active, asked):
    answers = {host: {"needs": {"reach": {"to": "db", "fault": None}}} for host in "ab"}
    answers["a"]["needs"]["reach"]["fault"] = active
    hung_up = {"to": "db", "fault": tcp.HANGS_UP}
    master = SimpleNamespace(ask=lambda hosts, _: dict.fromkeys(hosts, hung_up))
    second_look.try_proxy(master, [({}, answers)])
    assert [host for host in "b" if answers[host]["needs"]["reach"] == hung_up] == asked
