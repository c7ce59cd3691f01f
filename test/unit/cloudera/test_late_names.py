"""A name server that is too late for a look: actions and healing wait for the resolver's own verdict."""
# ruff: noqa: F811 (the fixture is imported)

import contextlib
import socket
import time

import pytest
from cloudera_host import PROPERTIES, ClouderaHost, world  # noqa: F401 (a fixture)
from test_admission import database, status_with  # noqa: F401 (a fixture)

from _cmha.actions import second_look
from _cmha.checks import standby
from _cmha.cloudera import lacks, lookups
from _cmha.cloudera.host_files import HostFiles
from _cmha.master.client import HostError


def late_standby(world, role):
    """Its resolver answers only after status has given up."""
    report = world.status(role, [lambda _, host: host.set(hangs=True, is_lookup_late=True)])
    assert (report["health"], world.asked_again) == ("good", [])
    world.hosts["b"].released.set()
    world.printed = contextlib.nullcontext
    return world.hosts["b"]


def before_a_stop(world, known):
    second_look.await_names(world, world.pair, world.facts, known)
    findings = standby.judge_hosts(world.pair, world.facts).get("b", {"findings": []})["findings"]
    return [(each.code, each.severity) for each in findings]


@pytest.mark.parametrize(
    ("role", "name", "code"),
    [
        ("server", "db", "database-unreachable"),
        ("agent", "cms", "server-unreachable"),
        ("agent", "mgmt", "listening-address-foreign"),
    ],
)
def test_a_late_name_that_fails_is_certain_before_a_stop(world, role, name, code):
    late_standby(world, role).edit("/etc/hosts", name, "another")
    assert before_a_stop(world, {}) == [(code, "error")]


def test_a_late_name_that_resolves_is_no_fault_and_is_awaited_once(world):
    late_standby(world, "server")
    known, first = {}, dict(world.facts["b"]["needs"])
    assert before_a_stop(world, known) == []
    world.facts["b"]["needs"] = first
    assert (before_a_stop(world, known), world.asked_again) == ([], ["b"])


def test_a_host_that_does_not_answer_keeps_its_warning_of_a_late_name(world):
    late_standby(world, "server")
    world.ask = lambda *_: {"b": HostError("b doesn't answer this master")}
    assert before_a_stop(world, {}) == [("database-unreachable", "warning")]


@pytest.mark.parametrize(
    ("user", "found"), [("mute", [("database-unreachable", "error")]), ("scm", [])]
)
def test_a_login_that_is_late_on_both_hosts_is_awaited_before_a_stop(
    world, database, monkeypatch, user, found
):
    status_with(world, database, "user=scm")
    world.printed = contextlib.nullcontext
    monkeypatch.setattr(lookups, "_LOGIN_SECONDS", 1 if found else 30)
    for name, host in world.hosts.items():
        host.add(PROPERTIES, f"com.cloudera.cmf.db.user={user}\n")
        world.facts[name]["needs"].update(admission=None, late={"login": "db:5432"})
    assert before_a_stop(world, {}) == found


def test_a_name_server_in_time_costs_an_action_no_job(world):
    world.status("server", [])
    assert (before_a_stop(world, {}), world.asked_again) == ([], [])


@pytest.mark.parametrize("role", ["server", "agent"])
@pytest.mark.parametrize(("resolves", "verdict"), [(True, "there"), (False, "couldn't resolve")])
def test_healing_takes_the_verdict_of_a_late_resolver(
    tmp_path, monkeypatch, role, resolves, verdict
):
    def look_up(*arguments, **options):
        time.sleep(1.5 if host.text("/slow") else 0)
        if host.text("/slow") and not resolves:
            raise socket.gaierror
        return host.getaddrinfo(*arguments, **options)

    def state():
        (found,) = prober.look([]).values()
        return found

    with socket.create_server(("127.0.0.1", 0)) as listener:
        host = ClouderaHost(tmp_path, role, listener.getsockname()[1])
        monkeypatch.setattr(socket, "getaddrinfo", look_up)
        monkeypatch.setattr(lacks.needs_agent, "try_agent", lambda *_: True)
        monkeypatch.setattr(lacks, "_CONNECTION_SECONDS", 1)
        prober = lacks.Prober(HostFiles(str(tmp_path)), role)
        host.write("/slow", "yes")
        assert state() == lacks.UNKNOWN
        states = (state() for _ in range(15))
        assert next((each for each in states if each != lacks.UNKNOWN), None) == verdict
        assert [state(), state()] == [verdict, verdict]
        host.remove("/slow")
        assert state() == lacks.THERE
