"""What Corosync's tools print, and whose cluster that is."""

import hashlib
import os
import time
from pathlib import Path

import pytest
from processes import Processes
from salt.exceptions import CommandExecutionError

# corosync-cmapctl of 3.1.7, shortened
CMAP_3 = """\
nodelist.node.0.name (str) = cms1
runtime.members.1.config_version (u64) = 0
runtime.members.1.ip (str) = r(0) ip(192.0.2.11)
runtime.members.1.join_count (u32) = 1
runtime.members.1.status (str) = joined
runtime.members.2.config_version (u64) = 0
runtime.members.2.ip (str) = r(0) ip(192.0.2.12)
runtime.members.2.join_count (u32) = 2
runtime.members.2.status (str) = left
"""

# corosync-objctl of 1.4 and corosync-cmapctl of 2.x, as in the guide
CMAP_1 = """\
runtime.totem.pg.mrp.srp.members.1.ip=r(0) ip(192.0.2.11)
runtime.totem.pg.mrp.srp.members.1.status=joined
"""
CMAP_2 = """\
runtime.totem.pg.mrp.srp.members.1.ip (str) = r(0) ip(192.0.2.11) r(1) ip(198.51.100.11)
runtime.totem.pg.mrp.srp.members.1.status (str) = joined
"""

PAIR = [
    {"name": "cms1", "address": "192.0.2.11"},
    {"name": "cms2", "address": "192.0.2.12"},
]


@pytest.fixture
def corosync(load_file, monkeypatch):
    """The module on a host where corosync is installed; ``says`` is what its tools print."""

    def with_answers(says, retcode=0, cib_nodes=(), resources=()):
        module = load_file(
            "host/corosync/cmha_corosync.py",
            grains={"id": "cms1"},
            salt={
                "cmd.run_all": lambda *_, **__: {
                    "stdout": says,
                    "stderr": "",
                    "retcode": retcode,
                },
                "crm.query": lambda: "<cib/>",
            },
            utils={
                "cib.document.nodes": lambda xml: dict.fromkeys(cib_nodes, "1"),
                "cib.configuration.model": lambda text, sections: {
                    "primitives": {name: {} for name in resources}
                },
            },
        )
        monkeypatch.setattr("salt.utils.path.which", lambda name: f"/usr/sbin/{name}")
        return module

    return with_answers


@pytest.mark.parametrize(
    ("says", "version", "major"),
    [
        ("Corosync Cluster Engine, version '3.1.7'\nCopyright (c) 2006-2021 Red Hat", "3.1.7", 3),
        ("Corosync Cluster Engine, version '4.0.0'", "4.0.0", 3),
        ("Corosync Cluster Engine, version '2.4.5'", "2.4.5", 2),
        ("Corosync Cluster Engine, version '1.4.7'", "1.4.7", 1),
    ],
)
def test_version_and_major(corosync, says, version, major):
    assert corosync(says).version() == version
    assert corosync(says).major(9) == major


def test_not_installed(corosync, monkeypatch):
    module = corosync("")
    monkeypatch.setattr("salt.utils.path.which", lambda name: None)
    assert module.version() is None
    assert module.major(1) == 1
    assert module.members() == {}
    assert module.running() is False


def test_a_version_that_cannot_be_read_is_not_guessed(corosync):
    with pytest.raises(Exception, match="corosync -v on cms1 printed no version"):
        corosync("garbage").version()


def test_members_of_three_majors(corosync):
    one = {1: {"address": "192.0.2.11", "status": "joined"}}
    assert corosync(CMAP_1).members() == one
    assert corosync(CMAP_2).members() == one
    assert corosync(CMAP_3).members() == {
        **one,
        2: {"address": "192.0.2.12", "status": "left"},
    }


def test_a_stopped_corosync_has_no_members(corosync):
    module = corosync("Could not connect to CMAP service", retcode=1)
    assert module.members() == {}
    assert module.running() is False


LOOPBACK = (
    "runtime.members.1.ip (str) = r(0) ip(127.0.0.1)\nruntime.members.1.status (str) = joined"
)
FOREIGN = (
    "runtime.members.1.ip (str) = r(0) ip(192.0.2.77)\nruntime.members.1.status (str) = joined"
)


@pytest.mark.parametrize(
    ("said", "two_node"),
    [
        ("runtime.votequorum.two_node (u8) = 1", True),
        ("runtime.votequorum.two_node (u8) = 0", False),
        ("quorum.two_node (u8) = 1", False),  # as the file says, but not as it runs
    ],
)
def test_one_of_two_nodes_has_quorum_alone(corosync, said, two_node):
    assert corosync(f"{CMAP_3}{said}\n").two_node() is two_node


@pytest.mark.parametrize(
    ("cmap", "cib_nodes", "resources", "answer"),
    [
        (None, [], [], "none"),
        (CMAP_3, ["cms1", "cms2"], ["x"], "this pair"),
        (CMAP_3, [], [], "this pair"),
        (None, ["cms1", "cms2"], ["x"], "this pair"),
        (None, ["cms1"], [], "this pair"),
        (LOOPBACK, ["node1"], [], "packaged"),
        (LOOPBACK, [], [], "packaged"),
        (LOOPBACK, ["cms1"], [], "packaged"),
        (None, ["node1"], [], "packaged"),
        (LOOPBACK, ["node1"], ["cloudera-scm-server"], "another"),
        (LOOPBACK, ["cms1"], ["cloudera-scm-server"], "another"),
        (None, ["node1"], ["cloudera-scm-server"], "another"),
        (CMAP_3, ["cms1", "cms2", "node1"], [], "another"),
        (FOREIGN, ["cms1", "cms2"], [], "another"),
        (FOREIGN, [], [], "another"),
        (None, ["db1", "db2"], [], "another"),
    ],
)
def test_whose_cluster(corosync, cmap, cib_nodes, resources, answer):
    module = corosync(cmap or "", 0 if cmap else 1, cib_nodes, resources)
    found = module.cluster(PAIR)
    assert found["is"] == answer
    assert found["runs"] == (answer if cmap else "none")


# --- pending, reload, stop -----------------------------------------------------------------------

CONF = "totem {\n token: 3000\n}\n"


@pytest.fixture
def running(load_file, monkeypatch, tmp_path, clock):
    """The module where Corosync runs with ``memory``, the text of its map, or ``None`` where it doesn't."""
    (tmp_path / "corosync.conf").write_text(CONF)
    monkeypatch.setattr("salt.utils.path.which", lambda name: f"/usr/sbin/{name}")

    def with_memory(memory, refuses=None, maintenance=True, code=1, missing=()):
        called = []

        def run_all(command, **_):
            called.append(command[0])
            if command == ["corosync", "-v"]:
                return {"retcode": 0, "stdout": "version '3.1.7'", "stderr": ""}
            if command == ["corosync-cfgtool", "-R"]:
                return {"retcode": code if refuses else 0, "stdout": "", "stderr": refuses or ""}
            text = memory() if callable(memory) else memory
            return {"retcode": int(text is None), "stdout": text or "", "stderr": ""}

        module = load_file(
            "host/corosync/cmha_corosync.py",
            grains={"id": "cms1"},
            salt={
                "cmd.run_all": run_all,
                "crm.running": lambda: memory is not None,
                "crm.status": lambda: {"maintenance": maintenance},
                "cmha_daemons.missing": lambda: list(missing),
                "cmha_daemons.stop": lambda name: called.append(f"stop {name}"),
            },
        )
        module.CONF = str(tmp_path / "corosync.conf")
        module.time, module.called = clock, called
        return module

    return with_memory


def test_a_file_with_somebodys_comment_in_another_encoding(running, tmp_path):
    module = running(None)
    (tmp_path / "corosync.conf").write_bytes("# Schl\xfcssel\ntotem {\n}\n".encode("latin-1"))
    assert module.conf().endswith("ssel\ntotem {\n}\n")


OLD = {"changes": {"totem.token": {"old": "1000", "new": "3000"}}, "way": "reload"}
NONE = {"changes": {}, "way": None}


@pytest.mark.parametrize(
    ("memory", "text", "pending"),
    [
        ("totem.token (u32) = 1000", None, OLD),
        ("totem.token (u32) = 3000", None, NONE),
        ("totem.token (u32) = 3000", CONF.replace("3", "4"), {**OLD, "changes": {
            "totem.token": {"old": "3000", "new": "4000"}}}),
        # the next start takes all in
        (None, None, NONE),
    ],
)  # fmt: skip
def test_pending(running, memory, text, pending):
    assert running(memory).pending(text) == pending


def test_what_would_be_pending_if_it_ran(running, tmp_path):
    there = (tmp_path / "corosync.conf").read_text()
    module = running(None)
    assert module.pending(there, at_rest=True) == NONE
    assert module.pending(there.replace("3000", "4000"), at_rest=True)["way"] == "reload"
    assert module.pending("totem {\n transport: knet\n}", at_rest=True)["way"] == "together"
    # what runs counts before the file
    assert running("totem.token (u32) = 1000").pending(there, at_rest=True) == OLD


# --- what a start didn't bring -------------------------------------------------------------------

HOLDS = "totem.token (u32) = 1000\n"
REFUSED = 'runtime.cmha.refused (str) = {"totem.token": "3000"}\n'


@pytest.mark.parametrize(
    ("memory", "refused"),
    [
        (HOLDS, {}),
        (HOLDS + REFUSED, {"totem.token": "3000"}),
        (f"{HOLDS}runtime.cmha.refused (str) = nonsense\n", {}),
        (f"{HOLDS}runtime.cmha.refused (str) = []\n", {}),
        (None, {}),
    ],
)
def test_what_is_noted_of_a_start(running, memory, refused):
    assert running(memory).refused() == refused


@pytest.mark.parametrize(
    ("memory", "left", "noted"),
    [
        (HOLDS, ["totem.token"], ['{"totem.token": "3000"}']),
        (HOLDS + REFUSED, ["totem.token"], []),
        (HOLDS.replace("1000", "3000") + REFUSED, [], ["{}"]),
        (HOLDS.replace("1000", "3000"), [], []),
    ],
)
def test_what_a_start_did_not_bring_is_noted_in_its_memory(running, memory, left, noted):
    module = running(memory)
    run, writes = module.__salt__["cmd.run_all"], []
    module.__salt__["corosync_authkey.note_start"] = lambda path: None
    module.__salt__["cmha_bounded.run"] = lambda command: (
        writes.append(command) or {"retcode": 0, "stdout": "", "stderr": ""}
        if "-s" in command
        else run(command)
    )
    assert list(module.note_refused()) == left
    assert writes == [
        ["corosync-cmapctl", "-s", "runtime.cmha.refused", "str", each] for each in noted
    ]


# --- the key -------------------------------------------------------------------------------------

SECURE = "totem.secauth (str) = on\ntotem.transport (str) = knet"
SECURE_CONF = "totem {\n secauth: on\n transport: knet\n}\n"
ANOTHER = {
    "changes": {"totem.authkey": {"old": "(secret)", "new": "(secret)"}},
    "way": "together",
}


@pytest.fixture
def keyed(running, load_file, tmp_path):
    """The module where Corosync runs with a key; ``place`` lets pillar have one and places it; ``keys`` is
    the module of the key."""
    (tmp_path / "corosync.conf").write_text(
        SECURE_CONF.replace("}", f" keyfile: {tmp_path}/key\n}}")
    )
    module = running(f"{SECURE}\ntotem.keyfile (str) = {tmp_path}/key")
    module.keys = keys = load_file(
        "host/corosync/corosync_authkey.py",
        salt={},
        grains={"id": "cms1"},
        utils={
            "pillar.site.authkey": lambda pillar, minion: pillar["key"],
        },
        pillar={"cmha": {"key": None}},
    )
    module.__salt__["corosync_authkey.is_held"] = keys.is_held
    module.__salt__["corosync_authkey.note_start"] = keys.note_start
    notes = load_file("host/system/started_with.py")
    notes._PLACE, notes._PROC = str(tmp_path / "run"), str(tmp_path / "proc")
    for name in ("note", "digest", "is_changed_since_start"):
        keys.__salt__[f"started_with.{name}"] = getattr(notes, name)
    keys._OWNER = f"{os.getuid()}:{os.getgid()}"
    module.key_file = str(tmp_path / "key")
    module.processes = Processes(tmp_path / "proc")

    def place(key):
        keys.__pillar__["cmha"]["key"] = key
        return keys.place(module.key_file)

    module.place = place
    return module


A, B = b"a" * 256, b"b" * 256


def test_a_key_is_placed_for_root_alone(keyed, tmp_path):
    assert keyed.place(A) == {"key": {"old": None, "new": "(secret)"}}
    file = tmp_path / "key"
    assert (file.read_bytes(), oct(file.stat().st_mode)) == (A, "0o100400")
    assert keyed.place(A) == {}
    assert keyed.place(B) == {"key": {"old": "(secret)", "new": "(secret)"}}
    assert file.read_bytes() == B
    assert sorted(each.name for each in tmp_path.iterdir()) == [
        "corosync.conf",
        "key",
        "proc",
        "run",
    ]


@pytest.mark.parametrize(
    ("age", "is_pending"), [(7200, False), (60, True), (None, True), (-7200, False)]
)
def test_a_key_that_was_replaced_by_hand_since_the_start_is_pending(keyed, age, is_pending):
    keyed.processes.set_boot_time(time.time() - 3600)
    if age:
        Path(keyed.key_file).write_bytes(A)
        os.utime(keyed.key_file, (time.time() - age,) * 2)
    assert (keyed.pending() == ANOTHER) == is_pending


def test_after_a_start_by_cmha_the_content_of_the_key_counts_and_not_its_time(keyed):
    keyed.processes.set_boot_time(time.time() - 3600)
    Path(keyed.key_file).write_bytes(A)
    assert keyed.note_refused() == {}
    assert keyed.keys.is_held(keyed.key_file, keyed.keys.fingerprint(keyed.key_file))
    Path(keyed.key_file).write_bytes(B)
    os.utime(keyed.key_file, (0, 0))
    assert keyed.pending() == ANOTHER


def test_no_one_else_can_read_a_key_at_any_time(keyed, tmp_path, monkeypatch):
    (tmp_path / "key").write_bytes(A)
    (tmp_path / "key").chmod(0o644)
    seen = []

    def replace(*names, src_dir_fd, dst_dir_fd):
        new, path = (os.path.realpath(f"/proc/self/fd/{dst_dir_fd}/{each}") for each in names)
        if path == keyed.key_file:
            seen.append(
                (oct(os.stat(new).st_mode), *(Path(each).read_bytes() for each in (new, path)))
            )
        rename(new, path)

    rename = os.replace
    monkeypatch.setattr(keyed.keys.os, "replace", replace)
    keyed.place(B)
    assert seen == [("0o100400", B, A)]


def test_a_key_with_another_mode(keyed, tmp_path):
    keyed.place(A)
    (tmp_path / "key").chmod(0o644)
    changes = {"mode": {"old": "0644", "new": "0400"}}
    assert keyed.keys.compared(keyed.key_file) == {
        "in_pillar": True,
        "there": True,
        "changes": changes,
    }
    assert keyed.place(A) == changes
    assert oct((tmp_path / "key").stat().st_mode) == "0o100400"


def test_without_a_key_in_pillar_nothing_is_placed(keyed, tmp_path):
    (tmp_path / "key").write_bytes(A)
    found = keyed.keys.compared(keyed.key_file)
    assert found == {"in_pillar": False, "there": True, "changes": {}}
    assert keyed.place(None) == {}
    assert (tmp_path / "key").read_bytes() == A


def test_the_keys_of_two_hosts_are_compared_without_being_shown(keyed):
    assert keyed.keys.fingerprint(keyed.key_file) is None
    prints = []
    for key in (A, B, A):
        keyed.place(key)
        prints.append(keyed.keys.fingerprint(keyed.key_file))
    assert prints[0] == prints[2] != prints[1]
    assert all(len(each) == 16 for each in prints)


def test_something_else_than_a_key_is_one_line(keyed, monkeypatch):
    def refuse(pillar, minion):
        raise ValueError("pillar cmha:corosync:authkey: isn't valid base64")

    monkeypatch.setitem(keyed.keys.library, "pillar.site.authkey", refuse)
    with pytest.raises(
        CommandExecutionError, match="^pillar cmha:corosync:authkey: isn't valid base64"
    ):
        keyed.keys.compared()


def test_a_failed_write_leaves_nothing(keyed, tmp_path, monkeypatch):
    def full(*_):
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(keyed.keys.os, "fsync", full)
    with pytest.raises(OSError, match="No space"):
        keyed.place(A)
    assert sorted(each.name for each in tmp_path.iterdir()) == ["corosync.conf", "proc", "run"]
    assert list((tmp_path / "run").iterdir()) == []


def test_a_key_below_a_running_corosync_is_pending_until_it_starts_anew(keyed, tmp_path):
    (tmp_path / "key").write_bytes(A)
    assert keyed.pending() == NONE
    keyed.place(A)
    assert keyed.pending() == NONE
    keyed.place(B)
    assert keyed.pending() == ANOTHER
    keyed.processes.end(100)
    keyed.processes.start(101, 6000)
    assert keyed.pending() == NONE


def test_a_key_that_comes_back_is_the_one_that_runs(keyed, tmp_path):
    (tmp_path / "key").write_bytes(A)
    keyed.place(B)
    keyed.place(A + b"2")
    assert keyed.pending() == ANOTHER
    keyed.place(A)
    assert keyed.pending() == NONE


@pytest.mark.parametrize("what", ["the same pid", "the same pid after a boot"])
def test_another_process_is_not_taken_for_the_one_that_ran(keyed, tmp_path, what):
    (tmp_path / "key").write_bytes(A)
    keyed.place(B)
    if what == "the same pid":
        keyed.processes.start(100, 5001)
    else:
        keyed.processes.boot("b2")
    assert keyed.pending() == NONE
    # and its own key is remembered in its turn
    keyed.place(A)
    assert keyed.pending() == ANOTHER


def test_a_key_that_was_placed_while_nothing_ran_is_not_pending(keyed, tmp_path):
    (tmp_path / "key").write_bytes(A)
    keyed.processes.end(100)
    keyed.processes.start(7, 1, name="corosync-qdevice")
    keyed.place(B)
    keyed.processes.start(101, 6000)
    assert keyed.pending() == NONE


def test_a_plan_compares_with_the_key_to_come(keyed, tmp_path):
    (tmp_path / "key").write_bytes(A)
    digests = {key: hashlib.sha256(key).hexdigest() for key in (A, B)}
    assert keyed.pending(key=digests[A]) == NONE
    assert keyed.pending(key=digests[B]) == ANOTHER
    keyed.place(B)
    assert keyed.pending(key=digests[A]) == NONE


def test_a_key_to_come_where_nothing_runs(keyed, tmp_path, monkeypatch):
    (tmp_path / "key").write_bytes(A)
    keyed.processes.end(100)
    monkeypatch.setattr(keyed, "_map", lambda: None)
    digests = {key: hashlib.sha256(key).hexdigest() for key in (A, B)}
    assert keyed.pending(key=digests[A], at_rest=True) == NONE
    assert keyed.pending(key=digests[B], at_rest=True) == ANOTHER


@pytest.mark.parametrize("change", ["the file", "the memory"])
def test_a_key_that_is_not_used_on_both_sides_is_not_the_change(keyed, tmp_path, change):
    (tmp_path / "key").write_bytes(A)
    keyed.place(B)
    open_conf = "totem {\n secauth: off\n transport: knet\n}\n"
    if change == "the file":
        found = keyed.pending(open_conf)["changes"]
    else:
        keyed.__salt__["cmd.run_all"] = lambda command, **_: {
            "stdout": "version '3.1.7'\ntotem.secauth (str) = off",
            "stderr": "",
            "retcode": 0,
        }
        found = keyed.pending()["changes"]
    assert "totem.secauth" in found
    assert "totem.authkey" not in found


def test_a_host_without_a_file(running, tmp_path):
    (tmp_path / "corosync.conf").unlink()
    module = running(None)
    assert (module.conf(), module.pending()) == ("", NONE)


def test_a_directory_in_place_of_the_file_is_said(running, tmp_path):
    (tmp_path / "corosync.conf").unlink()
    (tmp_path / "corosync.conf").mkdir()
    with pytest.raises(
        CommandExecutionError, match=r"/corosync\.conf isn't a regular file; move or rename it$"
    ):
        running(None).conf()


def test_a_reload_waits_until_its_values_are_held(running, clock):
    memory = ["totem.token (u32) = 1000"] * 3 + ["totem.token (u32) = 3000"]
    module = running(lambda: memory.pop(0))
    assert module.reload() == NONE
    assert clock.monotonic() == pytest.approx(0.6)


def test_a_reload_that_leaves_something_says_what(running, clock):
    assert running("totem.token (u32) = 1000").reload() == OLD
    assert 10 <= clock.monotonic() < 11


def test_a_reload_that_is_refused(running):
    with pytest.raises(CommandExecutionError, match="^cms1: Corosync failed to .*: no such key$"):
        running("", refuses="no such\n key").reload()


def test_a_tool_that_knows_no_reload_and_exits_with_0(running):
    with pytest.raises(
        CommandExecutionError, match="^cms1: Corosync failed to reload .* option -- 'R'$"
    ):
        running("", refuses="corosync-cfgtool: invalid option -- 'R'", code=0).reload()


@pytest.mark.parametrize(("function", "maintenance"), [("stop", True), ("leave", False)])
def test_a_stop(running, function, maintenance):
    """With its services in maintenance mode only, and without it they go to the peer."""
    module = running("", maintenance=maintenance)
    assert getattr(module, function)() is True
    assert [each for each in module.called if "stop" in each] == [
        "stop pacemaker",
        "stop cmha-vote",
        "stop corosync-qdevice",
        "stop corosync",
    ]


def test_a_stop_without_maintenance_mode_would_stop_the_service(running):
    module = running("", maintenance=False)
    with pytest.raises(CommandExecutionError, match="^cms1: the cluster isn't in maintenance mode"):
        module.stop()
    assert not any("stop" in each for each in module.called)


def test_who_leaves_in_maintenance_mode_would_leave_the_service_behind(running):
    module = running("")
    with pytest.raises(CommandExecutionError, match="^cms1: the cluster is in maintenance mode"):
        module.leave()
    assert not any("stop" in each for each in module.called)


def test_a_pacemaker_that_would_not_end_is_not_stopped(running):
    module = running("", missing=["pacemaker-attrd"])
    with pytest.raises(
        CommandExecutionError,
        match="^cms1: Pacemaker can't be stopped while pacemaker-attrd isn't running: see",
    ):
        module.stop()
    assert not any("stop" in each for each in module.called)


def test_a_host_that_is_stopped_is_stopped(running):
    module = running(None, maintenance=False)
    assert module.stop() is True


# --- what is left of a cluster -------------------------------------------------------------------


@pytest.fixture
def on_disk(running, monkeypatch, tmp_path):
    """The module, and the paths of corosync.conf, of the key and of Pacemaker's configuration."""
    module, key, cib = running(None), tmp_path / "authkey", tmp_path / "pacemaker" / "cib"
    key.write_bytes(b"k" * 128)
    key.chmod(0o400)
    cib.mkdir(parents=True)
    (cib / "cib.xml").write_text("<cib/>")
    cib.chmod(0o750)
    monkeypatch.setitem(module.library, "cib.configuration.file", lambda: f"{cib}/cib.xml")
    return module, tmp_path / "corosync.conf", key, cib


def test_remains_are_set_aside_and_nothing_is_lost(on_disk):
    module, conf, key, cib = on_disk
    assert module.remains(str(key)) == [str(conf), str(key), str(cib)]
    moved = module.set_aside(str(key))
    assert list(moved) == [str(conf), str(key), str(cib)]
    assert moved[str(conf)] == {"old": "there", "new": f"{conf}.removed"}
    assert Path(moved[str(conf)]["new"]).read_text() == CONF
    aside = Path(moved[str(key)]["new"])
    assert (aside.read_bytes(), aside.stat().st_mode & 0o777) == (b"k" * 128, 0o400)
    (kept,) = Path(moved[str(cib)]["new"]).rglob("cib.xml")
    assert kept.read_text() == "<cib/>"
    assert (list(cib.iterdir()), cib.stat().st_mode & 0o777) == ([], 0o750)
    assert (module.remains(str(key)), module.set_aside(str(key))) == ([], {})
    conf.write_text("the next one")
    assert module.set_aside(str(key))[str(conf)]["new"] == f"{conf}.removed1"
    assert Path(f"{conf}.removed").read_text() == CONF


def test_pacemaker_still_owns_its_directory(on_disk, monkeypatch):
    module, _, key, cib = on_disk
    owner, owned = cib.stat(), []

    def chown(name, *ids, dir_fd):
        owned.append((os.path.realpath(f"/proc/self/fd/{dir_fd}/{name}"), *ids))

    monkeypatch.setattr(module.os, "chown", chown)
    module.set_aside(str(key))
    assert owned == [(str(cib), owner.st_uid, owner.st_gid)]


def test_a_part_of_it(on_disk):
    module, conf, key, cib = on_disk
    conf.unlink()
    key.unlink()
    assert (module.remains(str(key)), list(module.set_aside(str(key)))) == ([str(cib)], [str(cib)])
    cib.rmdir()
    assert module.remains(str(key)) == []


KNET = """Local node ID 1, transport knet
LINK ID 0 udp
\taddr\t= 192.0.2.11
\tstatus:
\t\tnodeid:          1:\tlocalhost
\t\tnodeid:          2:\t{}
LINK ID 1 udp
\taddr\t= 198.51.100.11
\tstatus:
\t\tnodeid:          1:\tlocalhost
\t\tnodeid:          2:\t{}
"""
KNET_3_0 = """Printing link status.
Local node ID 1
LINK ID 0
\taddr\t= 192.0.2.11
\tstatus:
\t\tnodeid  1:\tlocalhost
\t\tnodeid  2:\tconnected
LINK ID 1
\taddr\t= 198.51.100.11
\tstatus:
\t\tnodeid  1:\tlocalhost
\t\tnodeid  2:\tdisconnected
"""
KNET_3_0_3 = KNET_3_0.replace("localhost", "link enabled:0\tlink connected:1").replace(
    "disconnected", "link enabled:1\tlink connected:0"
)
RINGS = """Printing ring status.
Local node ID 1
RING ID 0
\tid\t= 192.0.2.11
\tstatus\t= Marking ringid 0 interface 192.0.2.11 FAULTY
RING ID 1
\tid\t= 198.51.100.11
\tstatus\t= ring 1 active with no faults
"""
TWO_LINKS = "nodelist.node.0.ring0_addr (str) = a\nnodelist.node.0.ring1_addr (str) = b"


@pytest.mark.parametrize(
    ("map_", "said", "broken"),
    [
        (TWO_LINKS, KNET.format("connected", "connected"), []),
        (TWO_LINKS, KNET.format("connected", "disconnected"), ["1"]),
        # the other host is down
        (TWO_LINKS, KNET.format("disconnected", "disconnected"), []),
        (TWO_LINKS, KNET_3_0, ["1"]),
        (TWO_LINKS, KNET_3_0_3, ["1"]),
        (TWO_LINKS, RINGS, ["0"]),
        ("totem.interface.ringnumber=0\ntotem.interface.ringnumber=1", RINGS, ["0"]),
        ("nodelist.node.0.ring0_addr (str) = a", None, []),
    ],
)
def test_a_link_that_does_not_work(load_file, monkeypatch, map_, said, broken):
    monkeypatch.setattr("salt.utils.path.which", lambda name: name)

    def run_all(command, **_):
        text = map_ if command[0] != "corosync-cfgtool" else said
        return {"retcode": 0, "stdout": text, "stderr": ""}

    module = load_file("host/corosync/cmha_corosync.py", salt={"cmd.run_all": run_all})
    assert module.broken_links() == broken
