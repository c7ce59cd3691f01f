"""What stands for "cmha works with this Salt": a real master and two real minions on loopback.

These tests run unchanged with each release that README names. The minions run on this machine, which has no
cluster and no Cloudera Manager, so they only look.
"""

import functools
import json
import shutil
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
import salt.utils.event
from pillars import REMOVED, with_

from _cmha.actions import key_sharing
from _cmha.corosync import sealed_key
from _cmha.master.client import Master
from _cmha.util import salt_internals

SITE = with_("pairs:mgmt", REMOVED)
HOSTS = ("cms1", "cms2")
SECONDS = 900  # for a command, on a busy machine

# The beacon reads this from the spool; Pacemaker's alert agent writes it so.
ALERT = "kind node\nnode cms2\nnodeid 2\ndesc lost\ntimestamp_epoch 1795521264\n"


@pytest.fixture(scope="module")
def spool(tmp_path_factory):
    return tmp_path_factory.mktemp("spool")


@pytest.fixture(scope="module")
def master(salt_factories, file_root, tmp_path_factory):
    pillar = tmp_path_factory.mktemp("pillar")
    (pillar / "top.sls").write_text("base: {'*': [cmha]}")
    (pillar / "cmha.sls").write_text(json.dumps({"cmha": SITE}))
    daemon = salt_factories.salt_master_daemon(
        "release",
        overrides={
            "file_roots": {"base": [str(file_root)]},
            "pillar_roots": {"base": [str(pillar)]},
            "auto_accept": True,
            "open_mode": False,
            "worker_threads": 3,
        },
    )
    with daemon.started(start_timeout=SECONDS):
        yield daemon


@pytest.fixture(scope="module")
def minions(master, spool):
    beacon = [{"site": "east"}, {"pair": "cms"}, {"spool": str(spool)}, {"interval": 1}]
    first = master.salt_minion_daemon("cms1", overrides={"beacons": {"cmha_alerts": beacon}})
    second = master.salt_minion_daemon("cms2")
    with first.started(start_timeout=SECONDS), second.started(start_timeout=SECONDS):
        yield first, second


@pytest.fixture(scope="module")
def salt_run(master, minions):
    def run(*words):
        done = master.salt_run_cli(timeout=SECONDS).run(*words)
        assert "Traceback" not in done.stdout + done.stderr
        return done

    run("saltutil.sync_all")
    return run


@pytest.fixture(scope="module")
def preflight(salt_run):
    """The first command, which gives the minions cmha's modules."""
    return salt_run("cmha.preflight")


def has_no_address(host):
    """What only that host can have said, with its pillar unmasked."""
    address = SITE["pairs"]["cms"]["nodes"][host]["address"]
    return lambda line: (
        line.startswith("site east, pair cms: ") and host in line and address in line
    )


def states_of(orchestration):
    (states,) = orchestration.data["data"].values()
    assert isinstance(states, dict), states
    return list(states.values())


def test_preflight_says_what_the_hosts_lack(preflight):
    assert preflight.returncode == 1
    for host in HOSTS:
        assert any(map(has_no_address(host), preflight.data["errors"])), preflight.data


def test_status_has_the_answers_of_both_hosts(preflight, salt_run):
    status = salt_run("cmha.status")
    assert (status.returncode, status.data["errors"]) == (2, [])
    pair = status.data["sites"]["east"]["cms"]
    assert (pair["silent"], pair["service"]["nodes"]) == ({}, [])
    assert [host for host, said in pair["hosts"].items() if said["booted"]] == list(HOSTS)


def test_the_orchestration_renders_and_begins_nothing(preflight, salt_run):
    orchestration = salt_run("state.orch", "cmha.orchestrate", "test=True")
    failed = [state["name"] for state in states_of(orchestration) if state["result"] is False]
    assert orchestration.returncode != 0
    assert failed == preflight.data["errors"]


def test_the_orchestration_syncs_a_master_that_has_only_the_runner(preflight, salt_run, master):
    """As after ``salt-run saltutil.sync_runners``: Salt can't load the runner without the library."""
    shutil.rmtree(f"{master.config['extension_modules']}/utils")
    orchestration = salt_run("state.orch", "cmha.orchestrate", "test=True")
    assert preflight.data["errors"][0] in [state["name"] for state in states_of(orchestration)]


def test_a_test_run_says_why_the_runner_has_failed(preflight, master, file_root):
    source = file_root / "_runners/cmha.py"
    before = source.read_text()
    source.write_text(f"{before}\n\ndef orchestration(**_):\n    raise OSError('no space left')\n")
    try:
        cli = master.salt_run_cli(timeout=SECONDS)
        orchestration = cli.run("state.orch", "cmha.orchestrate", "test=True")
    finally:
        source.write_text(before)
    (state,) = states_of(orchestration)
    assert state["result"] is False
    assert "no space left" in state["name"]


def test_an_alert_becomes_an_event_and_leaves_the_spool(preflight, master, spool, event_listener):
    began = time.time()
    (spool / ".new").write_text(ALERT)
    (spool / ".new").rename(spool / "1")
    wanted = [(master.id, "cmha/east/cms/alert/node")]
    heard = event_listener.wait_for_events(wanted, after_time=began, timeout=60)
    assert heard.found_all_events, f"no event; in the spool: {list(spool.iterdir())}"
    (event,) = (each.data for each in heard.matches)
    assert (event["id"], event["data"]["node"], event["data"]["text"]) == ("cms1", "cms2", "lost")
    assert "tok" not in event
    end = time.monotonic() + 60
    while any(spool.iterdir()):
        assert time.monotonic() < end, "the alert stays in the spool"
        time.sleep(0.1)


def test_a_long_event_is_heard_that_came_with_another_and_is_the_last(master):
    """As when both hosts of a pair answer at once, on a master that has nothing else to do."""
    bus = functools.partial(
        salt.utils.event.get_master_event, master.config, master.config["sock_dir"]
    )
    tags = ["answer/cms1", "answer/cms2"]
    with bus() as ours, bus() as witness, bus(listen=False) as hosts:
        for tag in tags:
            hosts.fire_event({"return": "x" * 10_000}, tag)
        assert witness.get_event(tag=tags[-1], wait=60)
        heard, end = [], time.monotonic() + 10
        while heard != tags:
            assert time.monotonic() < end, f"heard only {heard}"
            if event := salt_internals.next_event(SimpleNamespace(event=ours), "answer/", None):
                heard.append(event["tag"])


def test_a_host_seals_a_key_for_the_accepted_minion_keys(master, minions):
    pair = {"pair": "cms", "nodes": [{"id": host} for host in HOSTS]}
    patient = Master({**master.config, "timeout": SECONDS})
    (handed,) = key_sharing.seal(patient, "east", pair, "cms1").values()
    request = handed["sealed"], handed["label"], handed["sender_key"]
    files = {each.id: Path(salt_internals.minion_key_file(each.config)) for each in minions}
    (key,) = {sealed_key.unseal(*request, host, file.read_bytes()) for host, file in files.items()}
    assert len(key) == 128
