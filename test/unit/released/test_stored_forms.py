"""What the releases stored, letter by letter as they wrote it, is read by today's code."""

import fcntl
import json
from pathlib import Path

import pytest
import salt.cache
import salt.config
from masters import PAIR
from processes import Processes

from _cmha.actions import steps, third_host
from _cmha.checks import pause
from _cmha.cib import configuration
from _cmha.master import lock, site_cache
from _cmha.pillar import site_list
from _cmha.reports import history, known_pause, store
from _cmha.util import salt_internals


@pytest.fixture
def opts(tmp_path):
    return {**salt.config.master_config(None), "cachedir": str(tmp_path)}


@pytest.fixture
def cached(formula, opts):
    entry = json.loads((formula / "test/data/released/stored/site-067bcce.json").read_text())
    salt.cache.factory(opts).store("cmha/sites", "east", entry)
    return entry


def test_a_cached_site_is_recalled_whole(opts, cached):
    recalled = site_cache.recall(opts)["east"]
    assert recalled["at"] == cached["at"]
    for then, now in zip(cached["site"]["pairs"], recalled["site"]["pairs"]):
        assert now.keys() >= site_list.OUTLINED
        assert {key: now[key] for key in then} == then


def test_a_site_of_1a355788_has_no_third_host_to_find_and_no_watchdog_to_warn_of(formula, opts):
    entry = json.loads((formula / "test/data/released/stored/site-1a355788.json").read_text())
    salt.cache.factory(opts).store("cmha/sites", "east", entry)
    pairs = site_cache.recall(opts)["east"]["site"]["pairs"]
    for then, now in zip(entry["site"]["pairs"], pairs):
        assert now.keys() >= site_list.OUTLINED > then.keys()
        assert {key: now[key] for key in then} == then
        assert third_host.is_located(None, now, [{}, {}])
        assert "cmha.prepare" in steps.state_files(now)
    assert pause.advise_on_network("east", pairs) is None


def test_a_site_of_e2d3b404_has_its_third_host_and_its_watchdogs(formula, opts):
    entry = json.loads((formula / "test/data/released/stored/site-e2d3b404.json").read_text())
    salt.cache.factory(opts).store("cmha/sites", "east", entry)
    pairs = site_cache.recall(opts)["east"]["site"]["pairs"]
    for then, now in zip(entry["site"]["pairs"], pairs, strict=True):
        assert {key: now[key] for key in then} == then
        assert (now["finds_device"], now["resets_without_quorum"]) == (True, True)


def test_a_new_key_of_a_pair_makes_the_master_forget_nothing(opts, cached, monkeypatch):
    monkeypatch.setattr(site_list, "OUTLINED", site_list.OUTLINED | {"new"})
    assert [pair["new"] for pair in site_cache.recall(opts)["east"]["site"]["pairs"]] == [
        None,
        None,
    ]


def test_a_site_is_cached_with_a_version_and_with_the_old_keys(opts, cached):
    site_cache.remember(opts, [cached["site"]])
    entry = salt.cache.factory(opts).fetch("cmha/sites", "east")
    assert (entry["version"], entry["site"], type(entry["at"])) == (1, cached["site"], int)


@pytest.mark.parametrize(
    ("text", "holder"),
    [
        (
            '{"action": "orchestrate", "user": "sudo_ann", "pid": 7, "since": "2026-12-01T03:00:00Z"}',
            "orchestrate is already running on this site, started by sudo_ann at 2026-12-01T03:00:00Z "
            "(process 7",
        ),
        ('{"version": 99}', "another cmha command on this master is already running on this site"),
    ],
)
def test_a_lock_keeps_todays_actions_out(opts, tmp_path, monkeypatch, text, holder):
    monkeypatch.setattr(salt_internals, "job_of_process", lambda opts, pid: None)
    (tmp_path / "cmha_locks").mkdir()
    with (tmp_path / "cmha_locks/east").open("w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        print(text, file=file, flush=True)
        with lock.held(opts, "east", "failover") as busy:
            assert holder in str(busy)


@pytest.fixture
def key_of_corosync(load_file, tmp_path):
    """Given the text of the note: the digest that the running Corosync is said to have."""
    module = load_file("host/system/started_with.py")
    module._PLACE, module._PROC = str(tmp_path), str(tmp_path / "proc")
    Processes(tmp_path / "proc")

    def digest(note):
        (tmp_path / "cmha-authkey").write_text(note)
        return module.digest("authkey", "corosync", "placed")

    return digest


@pytest.mark.parametrize("more", ["", ', "version": 2, "since": 5'])
def test_the_note_on_a_running_corosyncs_key(key_of_corosync, more):
    assert key_of_corosync(f'{{"processes": ["b1 100 5000"], "digest": "held"{more}}}') == "held"


@pytest.mark.parametrize(
    "note", ["", "{}", "[]", "7", "null", '{"processes": 7}', '{"processes": [[]]}']
)
def test_a_note_of_another_form_is_a_warning(key_of_corosync, caplog, note):
    assert key_of_corosync(note) == "placed"
    assert "cmha-authkey is unreadable" in caplog.text


@pytest.mark.parametrize(
    ("mark", "before"),
    [
        ("was-unset", None),
        ("was-false", "false"),
        ("was-unset&amp;holder=cms1", None),
        ("was-no&amp;holder=cms1", "no"),
    ],
)
def test_the_mark_of_maintenance_in_the_cib(mark, before):
    xml = f"""<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="a" name="maintenance-mode" value="true"/>
        <nvpair id="b" name="cmha-maintenance" value="{mark}"/></cluster_property_set></crm_config>
        <nodes/><resources/><constraints/></configuration></cib>"""
    assert (
        configuration.maintenance(xml).items()
        >= {"on": True, "ours": True, "before": before}.items()
    )


def test_an_alert_that_waits_in_the_spool(load_file, tmp_path):
    path = tmp_path / "1795521264.0000000089-0000000003-4711"
    path.write_text("kind node\nnode cms2\nnodeid 2\ndesc lost\ntimestamp_epoch 1795521264\n")
    beacon = load_file("_beacons/cmha_alerts.py")
    tag, data = beacon._event(str(path), {"site": "east", "pair": "cms"}, "cms1")
    assert (tag, data["node"], data["text"]) == ("cmha/east/cms/alert/node", "cms2", "lost")


def test_the_notes_of_the_watching_beacon(load_file, tmp_path):
    beacon = load_file("_beacons/cmha_watch.py")
    beacon._NOTES = tmp_path / "cmha-watch"
    beacon._NOTES.write_text('{"second": {"since": 12.5, "told": true}}')
    assert beacon._notes() == {"second": {"since": 12.5, "told": True, "starting": False}}


def test_the_mark_of_a_clean_shutdown_has_its_path(formula):
    for name in ("cmha-boot.service", "cmha-boot.init", "pacemaker-stopped"):
        assert "/var/lib/cmha/clean-shutdown" in (formula / "cmha/files/boot" / name).read_text()


@pytest.fixture
def history_file(opts):
    path = Path(store.path_of(opts, "east", "cms"))
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


def test_the_pause_that_a_master_of_6eddfa40_remembers(opts, history_file):
    history_file.with_name("cms.pause").write_text(
        '{"version": 1, "by": "sudo_admin", "since": "2026-12-01T03:00:00Z", "reason": "upgrade to 7.13"}'
    )
    pause = {"by": "sudo_admin", "since": "2026-12-01T03:00:00Z", "reason": "upgrade to 7.13"}
    assert known_pause.load(opts, "east", "cms") == pause


def test_the_hadoop_hosts_that_a_pause_of_ed84369b_remembers(formula, opts, history_file):
    stored = formula / "test/data/released/stored/cms-ed84369b.hosts"
    history_file.with_name("cms.hosts").write_text(stored.read_text())
    ids = {"5f0c8a52-7d1e-4b0a-9c55-2f6f1b6d0a11", "worker2.example.com"}
    assert known_pause.load_hosts(opts, "east", "cms") == ids


@pytest.mark.parametrize("kept_by", [["master"], ["hosts"], ["master", "hosts"]], ids="+".join)
def test_the_history_of_6eddfa40_with_a_series_of_tries(formula, opts, history_file, kept_by):
    stored, journals = formula / "test/data/released/stored", {}
    if "master" in kept_by:
        history_file.write_text((stored / "history-6eddfa40.jsonl").read_text())
    if "hosts" in kept_by:
        for node in PAIR["nodes"]:
            journals[node["id"]] = (stored / f"{node['name']}-6eddfa40.journal").read_text().strip()
    then = json.loads((stored / "entries-6eddfa40.json").read_text())
    now = history._merged(opts, ("east", "cms"), PAIR, journals)
    assert (len(now.entries), now.warnings) == (len(then), [])
    assert [{key: new[key] for key in old} for old, new in zip(then, now.entries)] == then
    assert (now.entries[-1]["kind"], now.entries[-1]["count"]) == ("retry", 40)


def test_the_address_of_the_quorum_device_is_read_and_written_in_its_first_form(
    formula, load_file, tmp_path
):
    stored = formula / "test/data/released/stored/cmha-qnetd-1.json"
    device_address = load_file("host/corosync/device_address.py")
    assert str(device_address.NOTE) == "/var/lib/cmha-qnetd.json"
    device_address.NOTE = stored
    assert device_address.read("db1.example.com") == "192.0.2.30"
    device_address.NOTE = tmp_path / "note"
    device_address.keep("db1.example.com", "192.0.2.30")
    assert json.loads(device_address.NOTE.read_text()) == json.loads(stored.read_text())
