"""Where pillar says nothing of a key, a pair that has none stays as it is until the orchestration."""

import pytest
from by_hand import GUIDE, KNET

from _cmha.corosync import nodelist

KEYLESS = f"{nodelist.CMHAS_HEAD}\n{GUIDE}"


@pytest.fixture
def key_file(host, there, tmp_path):
    there.pillar["corosync"] = {"totem": {"keyfile": str(tmp_path / "authkey")}}
    return tmp_path / "authkey"


def summary(mapping):
    return (
        mapping["corosync"]["totem"]["transport"],
        mapping["authenticated"],
        mapping["awaits_key"],
    )


@pytest.mark.parametrize("conf", [GUIDE, KEYLESS])
def test_a_pair_without_a_key_keeps_the_guides_settings_until_it_has_one(there, key_file, conf):
    there.conf = conf
    assert summary(there.mapping()) == ("udpu", False, True)
    key_file.write_bytes(bytes(128))
    assert summary(there.mapping()) == ("knet", True, False)


@pytest.mark.parametrize("conf", ["", KNET])
def test_a_missing_key_file_turns_no_encryption_off(there, key_file, conf):
    there.conf = conf
    assert summary(there.mapping()) == ("knet", True, False)


def test_the_run_that_brings_the_key_has_the_new_settings(there, key_file):
    there.conf = KEYLESS
    there.module.__salt__["shared_key.get_handed"] = lambda: {"foreseen": "new"}
    assert summary(there.mapping()) == ("knet", True, False)


def test_without_a_master_a_stray_key_file_changes_nothing(host, there, key_file):
    there.conf, host.__opts__["file_client"] = KEYLESS, "local"
    key_file.write_bytes(bytes(128))
    assert summary(there.mapping()) == ("udpu", False, True)


def test_a_pair_that_has_chosen_no_key_awaits_none(host, there):
    there.conf, there.pillar["corosync"] = KEYLESS, {"totem": {"secauth": "off"}}
    assert summary(there.mapping()) == ("udpu", False, False)
    assert host.fitness()["key"] is None


@pytest.mark.parametrize(
    ("client", "file"), [("remote", "cmha.waiting"), ("local", "cmha.corosync")]
)
def test_a_new_host_waits_for_its_key_only_if_a_master_can_bring_it(
    host, there, key_file, client, file
):
    there.conf, host.__opts__["file_client"] = "", client
    highstate = there.beside("cmha_highstate")
    highstate.__pillar__ = {"cmha": there.pillar}
    assert highstate.corosync_files(there.mapping()) == file
