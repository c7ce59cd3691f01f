"""From the processes of two hosts to what status says of the Management Service's roles."""

import json
import os
import subprocess
import time
from types import SimpleNamespace

import pytest
import yaml
from facts import FLAGS, health
from salt.exceptions import CommandExecutionError

from _cmha.actions import role_notes
from _cmha.checks import status
from _cmha.cloudera import roles
from _cmha.master import answers
from _cmha.util.findings import to_plain

PAIR = {
    **dict.fromkeys(("pair", "cluster_name", "resource", "service"), "agent"),
    "role": "agent",
    "start_on_boot": "never",
    "device": None,
    "port": None,
    "timeouts": {"started": 600},
    "nodes": [{"id": name, "name": name} for name in "ab"],
}
STARTED = 1000
BOTH = ["EVENTSERVER", "HOSTMONITOR"]


@pytest.fixture
def hosts(load_file, tmp_path):
    found = {}
    for name in "ab":
        (tmp_path / name).mkdir()
        salt = {"cmha_bounded.stretched": lambda _: 60}
        found[name] = load_file(
            "host/cloudera/cmha_roles.py", salt=salt, opts={"cachedir": str(tmp_path / name)}
        )
    return found


@pytest.fixture
def look(hosts, tmp_path_factory):
    """Status so many seconds after the agent's start on a, with these roles on a and on b."""

    def fact(name, seconds, running, age=10):
        processes = tmp_path_factory.mktemp("proc")
        for pid, role in enumerate(running):
            (processes / str(pid)).mkdir()
            (processes / f"{pid}/environ").write_text(
                f"A=b\0CONF_DIR=/run/7-cloudera-mgmt-{role}\0"
            )
            ticks = (time.clock_gettime(time.CLOCK_BOOTTIME) - age) * os.sysconf("SC_CLK_TCK")
            (processes / f"{pid}/stat").write_text(f"{pid} (a) b){' 0' * 19} {int(ticks)} 0")
        hosts[name]._PROCESSES = str(processes)
        hosts[name].time = SimpleNamespace(time=lambda: STARTED + seconds)
        resource = {
            "started": ["a"],
            "nodes": ["a"],
            "failed": False,
            "blocked": False,
            "managed": True,
        }
        nodes = {each: {"online": True, **FLAGS} for each in "ab"}
        said = health(
            {"dc": "a", "nodes": nodes, "resources": {"agent": resource}, "failures": []},
            answers=None,
            since={"a": STARTED},
            survival={"a": {"takes_over": "b", "why": []}},
            roles=hosts[name].seen(),
        )
        said["service"]["running"] = name == "a"
        assert answers.problem("cmha_host.health", said) is None
        return said

    def looked(seconds, on_a, on_b=(), age=10, **of_pair):
        facts = {"a": fact("a", seconds, on_a, age), "b": fact("b", seconds, on_b)}
        return to_plain(status.judge({**PAIR, **of_pair}, facts, {}))

    return looked


def test_status_names_the_roles(look):
    report = look(900, [*BOTH, "NAVIGATOR-createDb"])
    assert (report["health"], report["service"]["roles"]) == ("good", {"a": BOTH, "b": []})


@pytest.mark.parametrize(("age", "starts"), [(500, {"EVENTSERVER": STARTED + 400}), (-60, {})])
def test_when_the_steady_roles_started(look, hosts, age, starts):
    look(900, BOTH[:1], age=age)
    assert hosts["a"].started() == pytest.approx(starts, abs=60)


def test_no_role_is_bad_after_the_time_of_a_start(look):
    report = look(599, [])
    assert (report["health"], report["outlook"][-1]) == (
        "good",
        "no role of the Management Service runs on a; the roles may still be starting, so wait up to 1 s",
    )
    report = look(600, [])
    assert report["health"] == "bad"
    assert report["problems"][0].startswith("no role of the Management Service runs on a; ")


@pytest.mark.parametrize("left", [[], BOTH[:1]])
def test_a_role_that_is_gone_has_two_minutes_to_come_back(look, left):
    look(900, BOTH)
    assert look(1019, left)["health"] == "good"
    assert [each["code"] for each in look(1020, left)["findings"]] == ["roles-missing"]
    assert look(1021, BOTH)["health"] == "good"


def test_a_role_that_ran_on_the_other_host_is_expected_until_it_is_forgotten(look, hosts):
    look(-50, [], BOTH)
    (line,) = look(600, BOTH[:1])["problems"]
    assert line.startswith("roles that ran before are no longer running on a: HOSTMONITOR; ")
    assert line.endswith("salt -L a,b cmha_roles.forget")
    assert [hosts[name].forget() for name in "ab"] == [BOTH[:1], BOTH]
    assert look(601, BOTH[:1])["health"] == "good"


def test_roles_on_the_standby_are_bad_at_once(look):
    report = look(1, BOTH, BOTH[:1])
    assert (report["health"], report["problems"]) == (
        "bad",
        [
            "Management Service roles are running on the standby b: EVENTSERVER; stop them on that host: "
            "/usr/lib/ocf/resource.d/cm/agent stop"
        ],
    )


def test_with_a_mark_of_ones_own_nobody_can_tell(hosts, tmp_path, formula):
    assert (
        yaml.safe_load((formula / "cmha/defaults.yaml").read_text())["agent_processes"]
        == roles.MARK
    )
    hosts["a"]._PROCESSES = str(tmp_path)
    assert hosts["a"].seen("^OURS=") is None


@pytest.mark.parametrize("text", ["", "[]", json.dumps({"version": 2, "last_seen": {"X": 1}})])
def test_a_note_that_can_not_be_read_is_as_none(tmp_path, text):
    (tmp_path / "note").write_text(text)
    assert roles.read_note(str(tmp_path / "note")) == {}


def test_a_real_process_is_found(tmp_path):
    began = time.monotonic()
    environment = {"SUPERVISOR_PROCESS_NAME": "12-cloudera-mgmt-HOSTMONITOR"}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(["/bin/sh", "-c", "echo; read _"], env=environment, **pipes) as role:
        role.stdout.readline()
        (tmp_path / "1").symlink_to(f"/proc/{role.pid}")
        ((found, age),) = roles.find_ages(str(tmp_path)).items()
        assert found == "HOSTMONITOR"
        assert 0 <= age <= time.monotonic() - began + 0.1


def test_pillar_may_say_that_no_role_has_to_run(look):
    assert look(900, [])["problems"][0].endswith("add roles to preflight:skip in pillar")
    assert look(900, [], skipped=["roles"])["health"] == "good"
    assert look(900, [], BOTH, skipped=["roles"])["health"] == "bad"


def test_a_clock_that_was_ahead_hides_no_role_for_good(look):
    look(10**6, BOTH)
    look(900, BOTH[:1])
    assert look(1500, BOTH[:1])["health"] == "bad"


@pytest.fixture
def wait(hosts, clock):
    """Waits for A and B, whose ages are a function of the time; returns when it has ended."""

    def waited(ages):
        host = hosts["a"]
        host.__grains__ = {"id": "a"}
        host._ages = lambda: ages(clock.monotonic())
        host.wait(["A", "B"], 60)
        return clock.monotonic()

    return waited


def test_a_wait_ends_when_the_last_role_has_lived_for_a_while(wait):
    ended = wait(lambda now: {"A": now, "B": now - 59} if now > 59 else {"A": now})
    assert ended == pytest.approx(62, abs=0.3)


def test_a_role_that_dies_at_each_start_has_not_come(wait):
    with pytest.raises(CommandExecutionError, match="^a: .* didn't start within 60 s: B "):
        wait(lambda now: {"A": now, "B": now % 2})


def test_roles_that_die_at_each_start_are_missing_though_status_meets_their_processes(look):
    look(900, BOTH)
    assert look(1019, BOTH, age=0)["health"] == "good"
    assert look(1020, BOTH, age=0)["problems"][0].startswith("no role of the Management Service")


def test_the_standby_learns_of_each_role_once(hosts, look):
    jobs = []

    def ask(among, function, more):
        jobs.append((among, function))
        hosts["b"].expect(more)

    def answers_of_pair():
        return {
            name: {"roles": host.seen(), "service": {"running": name == "a"}}
            for name, host in hosts.items()
        }

    look(900, BOTH)
    for _ in range(2):
        role_notes.pass_on(SimpleNamespace(ask=ask), [answers_of_pair(), {"c": OSError()}])
    assert jobs == [(["b"], "cmha_roles.expect")]
    assert sorted(hosts["b"].seen()["last_seen"]) == BOTH
