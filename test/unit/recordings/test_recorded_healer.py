"""The healer of a host that lacks nothing, on what each platform's tools have printed."""

import re
from types import SimpleNamespace

import pytest
from replay import SERVER, read

from _cmha.cloudera import heal_note, lacks
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.actions import heal_surveyor, heal_tools, healer

DATABASE = "db.example.com:5432"


@pytest.fixture
def heal(monkeypatch, clock, tmp_path):
    """Lets a new healer look for some minutes. Returns its last view of the cluster, and its memory."""
    clock.sleep(10_000)
    surveyor = SimpleNamespace(take=lambda *_: None, forget=lambda: None)
    monkeypatch.setattr(heal_note, "_NOTE", tmp_path / "note.json")
    monkeypatch.setattr(heal_note, "now", clock.monotonic)
    monkeypatch.setattr(heal_surveyor, "Surveyor", lambda *_: surveyor)
    monkeypatch.setattr(lacks.Prober, "look", lambda *_: {DATABASE: lacks.THERE})
    monkeypatch.setattr(healer, "HostFiles", lambda: HostFiles(str(tmp_path)))
    monkeypatch.setattr(healer, "shutil", SimpleNamespace(which=lambda _: None))

    def on(host, looks=40):
        places = dict.fromkeys(("roles_note", "spool"), str(tmp_path / "none"))
        names = {"role": "server", "resource": SERVER, "nodes": [host.here, host.peer]}
        process = healer.Healer({**places, **names, "skipped": []})
        for _ in range(looks):
            process.step()
            clock.sleep(5)
        return process._cluster, process._memory

    return on


def acts(host):
    """Its cleanups, and the points that it has given; no message to its peer."""
    changes = (each for each in host.asked if {"--cleanup", "--update"} & set(each))
    return {" ".join(each) for each in changes if "--private" not in each}


def test_the_healer_leaves_a_healthy_pair_alone(replay, heal):
    host = replay("healthy")
    cluster, _ = heal(host)
    assert (cluster.active, cluster.seconds, acts(host)) == ([host.peer], 20, set())
    assert cluster.is_started and cluster.is_settled and cluster.has_fencing


def test_the_healer_does_nothing_without_a_cluster(replay, heal):
    host = replay("cluster-stopped")
    assert (heal(host)[0], acts(host)) == (None, set())


def test_the_healer_outlasts_all_that_crm_mon_prints_at_a_start(replay, heal, platform):
    host = replay("healthy")
    host.first = read(platform, "pacemaker-starts")[:-1]
    cluster, _ = heal(host)
    assert (host.first, cluster.is_started, acts(host)) == ([], True, set())


@pytest.mark.parametrize("tool", ["crm_mon", "cibadmin", "attrd_updater"])
def test_the_healer_outlasts_output_that_cannot_be_read(replay, heal, tool):
    host = replay("healthy")
    asked = (each for each in host.recorded if each["command"][0] == tool)
    host.first = [{**each, "retcode": 0, "stdout": "Connection terminated"} for each in asked]
    assert (heal(host)[0].is_started, acts(host)) == (True, set())


def test_the_healer_tries_a_failed_start_again(replay, heal):
    host = replay("failed-start")
    cluster, _ = heal(host)
    assert {each.task for each in cluster.failures.values()} == {"start"}
    assert acts(host) == {f"crm_resource --cleanup --resource {SERVER} --node {host.here}"}


def test_the_healer_hears_what_its_peer_lacks_and_reads_its_survey(replay, heal):
    host = replay("healing")
    cluster, memory = heal(host, looks=2)
    assert (cluster.active, cluster.is_started) == ([host.here], False)
    assert memory.hearing.message.states[DATABASE] == lacks.UNREACHED
    printed = host.answer("attrd_updater --query --all --name cmha-survey-1".split())["stdout"]
    survey = heal_tools.read_survey(host.peer, int(re.search(r'value="(\d+):', printed)[1]))
    assert survey["needs"]["packages"] == {"cloudera-manager-server": "7.4.4"}


@pytest.mark.parametrize(
    "name", ["peer-lost-fenced", "peer-lost-fencing-fails", "peer-confirmed-off"]
)
def test_the_healer_leaves_a_lost_peer_to_pacemaker(replay, heal, name):
    host = replay(name)
    cluster, _ = heal(host)
    assert (cluster.is_online, cluster.is_settled, acts(host)) == (True, False, set())
