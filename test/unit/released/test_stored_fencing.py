"""
What e2d3b404 was the first to store for fencing is read by today's code: devices whose secrets are in files,
manual fencing, the mark of a reset, and the protection in the history. That commit's code wrote the files.
"""

import json
import shutil
from pathlib import Path

import pytest
import salt.config
from masters import PAIR
from pillars import with_

from _cmha.cib import configuration
from _cmha.fencing import manual, passwords
from _cmha.reports import history, store

STORED = Path(__file__).parents[2] / "data/released/stored"
FENCING, CRASH = STORED / "fencing-e2d3b404", STORED / "crash-e2d3b404"
# By name in /etc/cmha/fencing, or by path
FILES = json.loads((FENCING / "files.json").read_text())
# The pillar of those files, and of devices.xml
DEVICES = {
    "aws": {"agent": "stonith:fence_aws", "params": {"secret_key": "not-a-secret", "plug": "1"}},
    "bmc": {
        "agent": "stonith:fence_ipmilan",
        "params": {"ip": "192.0.2.111", "password": "not-a-password", "hexadecimal_kg": "6b"},
    },
}
PILLAR = with_("pairs:cms:pacemaker", {"primitives": DEVICES})


def test_devices_whose_secrets_are_in_files_stay_as_they_are(site_model):
    primitives = site_model(PILLAR)["pairs"][0]["pacemaker"]["primitives"]
    declared = {"primitives": {name: primitives[name] for name in DEVICES}}
    xml = (FENCING / "devices.xml").read_text()
    assert configuration.difference(xml, declared)["changes"] == {}


def test_their_files_are_cmhas_and_in_use():
    assert passwords.in_use((FENCING / "devices.xml").read_text()) == FILES.keys()
    assert [name for name, content in FILES.items() if not passwords.is_ours(name, content)] == []


def test_their_files_keep_their_names_and_their_secrets():
    today = {each["file"]: each["content"] for each in passwords.passwords(PILLAR, "cms1")}
    assert today.keys() == FILES.keys()
    assert passwords.is_same_password(today["bmc"], FILES["bmc"])
    assert today["aws@secret_key"] == FILES["aws@secret_key"]


def test_a_pair_with_manual_fencing_keeps_its_device():
    xml = (FENCING / "manual.xml").read_text()
    assert manual.is_all(xml)
    assert configuration.difference(xml, {"primitives": manual.describe()})["changes"] == {}


def test_the_mark_of_a_reset_starts_the_cluster_at_the_next_boot(formula):
    unit = (formula / "cmha/files/sbd/cmha-reset.service").read_text()
    assert "/var/lib/cmha-quorum-1/lost" in unit


@pytest.mark.parametrize("has_cache", [False, True])
def test_a_crash_keeps_the_protection_that_its_pair_had(tmp_path, has_cache):
    """The pair had manual fencing then, and has fence devices now."""
    opts = {**salt.config.master_config(None), "cachedir": str(tmp_path)}
    path = Path(store.path_of(opts, "east", "cms"))
    path.parent.mkdir(parents=True)
    shutil.copy(CRASH / "history.jsonl", path)
    if has_cache:  # as if the records hadn't changed since
        cache = json.loads((CRASH / "history.jsonl.cache").read_text())
        cache["stamp"] = history._stamp(str(path), {})
        Path(f"{path}.cache").write_text(json.dumps(cache))
    now = history._merged(opts, ("east", "cms"), {**PAIR, "has_fence_devices": True}, {})
    then = json.loads((CRASH / "entries.json").read_text())
    assert (len(now.entries), now.warnings) == (len(then), [])
    assert [{key: new[key] for key in old} for old, new in zip(then, now.entries)] == then
