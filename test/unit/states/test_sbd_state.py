"""SBD as pillar sets it up: the state, on disks of the test's own."""

import re

import pytest
from salt.exceptions import CommandExecutionError

NAME = "cmf"


def wanted(*disks, timeout=None):
    return {"disks": list(disks), "timeout": timeout, "settings": {"SBD_WATCHDOG_DEV": "softdog"}}


@pytest.fixture
def sbd(load_file):
    """The state. ``disks`` has what is on each, ``calls`` what was done."""

    def create(disk, wanted):
        if module.full:
            raise CommandExecutionError(f"{disk} can't be prepared for SBD: it says nothing")
        module.calls.append((disk, wanted["timeout"]))
        module.disks[disk] = {}

    def keyvalue(name, **how):
        module.calls.append(
            ("keyvalue", name, how.pop("ignore_if_missing", False), how["key_values"])
        )
        return {"result": True}

    loaded = []
    module = load_file(
        "_states/cmha_sbd.py",
        salt={
            "cmha_sbd.unfit": lambda wanted: wanted.get("wrong", []),
            "watchdog.load": loaded.append,
            "cmha_sbd.remember": lambda: module.calls.append("remembered"),
            "watchdog_timeout.gives_time": lambda settings, test: module.waits,
            "file.file_exists": lambda path: False,
            "sbd_disk.unfit": lambda disk, wanted: module.wrong.get(disk),
            "sbd_disk.head": lambda disk: module.disks[disk],
            "sbd_disk.create": create,
        },
        states={"file.keyvalue": keyvalue},
        opts={"test": False},
    )
    module.disks, module.wrong = {"/dev/a": None, "/dev/b": {}}, {}
    module.calls, module.loaded, module.full, module.waits = [], loaded, False, True
    return module


@pytest.mark.parametrize("wrong", [[], ["there is no watchdog", "/dev/a isn't a disk"]])
def test_a_host_where_sbd_cannot_run_fails_before_anything_is_installed(sbd, wrong):
    ret = sbd.can_run(NAME, {**wanted(), "wrong": wrong})
    assert (ret["result"], ret["changes"], sbd.calls) == (not wrong, {}, [])
    assert all(each in ret["comment"] for each in wrong)
    assert sbd.loaded == ([] if wrong else ["softdog"])


def test_a_watchdog_that_cannot_be_loaded_fails_only_a_real_run(sbd):
    sbd.__salt__["watchdog.load"] = lambda device: "the kernel refuses it"
    ret = sbd.can_run(NAME, wanted())
    assert (ret["result"], ret["comment"]) == (False, "the kernel refuses it")
    sbd.__opts__["test"] = True
    assert sbd.can_run(NAME, wanted())["result"] is True


@pytest.mark.parametrize("test", [False, True])
def test_what_runs_is_remembered_before_its_file_changes(sbd, test):
    sbd.__opts__["test"] = test
    assert sbd.configured("/etc/default/sbd", {"A": "1"}) == {"result": True}
    written = ("keyvalue", "/etc/default/sbd", test, {"A": "1"})
    assert sbd.calls == ([written] if test else ["remembered", written])


def test_a_setting_is_replaced_however_it_is_typed(sbd, tmp_path):
    def replace(_, pattern, line, **__):
        path.write_text(re.sub(pattern, line, path.read_text(), flags=re.MULTILINE))

    path = tmp_path / "sbd"
    path.write_text("#A=5\nA=6\n A = 15\nAB = 1\nA=\\\n7\nB=2\n")
    sbd.__salt__.update({"file.file_exists": bool, "file.append": bool, "file.replace": replace})
    sbd.configured(str(path), {"A": "1"})
    assert path.read_text() == "#A=5\nA=6\nA=1\nAB = 1\nA=1\nB=2\n"


def test_an_empty_disk_is_prepared_once(sbd):
    ret = sbd.disks_prepared(NAME, wanted("/dev/a", "/dev/b", timeout=15))
    assert (ret["result"], list(ret["changes"]), sbd.calls) == (True, ["/dev/a"], [("/dev/a", 15)])
    ret = sbd.disks_prepared(NAME, wanted("/dev/a", "/dev/b", timeout=15))
    assert (ret["result"], ret["changes"]) == (True, {})


def test_a_test_run_writes_nothing(sbd):
    sbd.__opts__["test"] = True
    ret = sbd.disks_prepared(NAME, wanted("/dev/a"))
    assert (ret["result"], list(ret["changes"]), sbd.calls) == (None, ["/dev/a"], [])


def test_one_host_of_a_pair_prepares_them(sbd):
    ret = sbd.disks_prepared(NAME, wanted("/dev/a"), here=False)
    assert (ret["result"], ret["changes"], ret["comment"]) == (
        True,
        {},
        "the other host prepares /dev/a",
    )


def test_what_is_wrong_with_a_disk_is_said_before_any_is_prepared(sbd):
    sbd.wrong["/dev/b"] = "/dev/b holds something"
    ret = sbd.disks_prepared(NAME, wanted("/dev/a", "/dev/b"))
    assert (ret["result"], ret["comment"], sbd.calls) == (False, "/dev/b holds something", [])


def test_a_disk_that_cannot_be_prepared(sbd):
    sbd.full = True
    ret = sbd.disks_prepared(NAME, wanted("/dev/a"))
    assert (ret["result"], ret["comment"]) == (
        False,
        "/dev/a can't be prepared for SBD: it says nothing",
    )


def test_settings_wait_for_a_cluster_that_can_wait_longer(sbd):
    sbd.waits = False
    ret = sbd.configured("/etc/default/sbd", {})
    assert (ret["result"], ret["changes"], sbd.calls) == (True, {}, [])


def test_while_corosyncs_settings_wait_only_the_clusters_wait_is_raised(sbd):
    sbd.__salt__["watchdog_timeout.gives_time"] = lambda *_, test: not sbd.calls.append("raised")
    ret = sbd.configured("/etc/default/sbd", {"A": "1"}, waits=True)
    assert (ret["result"], ret["changes"], sbd.calls) == (True, {}, ["raised"])
