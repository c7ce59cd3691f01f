"""The database of a running server beside that of db.properties, by a made-up /proc."""

import ipaddress
import itertools
import os
import struct
import time

import pytest

from _cmha.cloudera import database, database_in_use
from _cmha.cloudera.host_files import HostFiles

PROPERTIES = "etc/cloudera-scm-server/db.properties"
OWN = "192.0.2.11"
NAMES = {
    "old": ["192.0.2.2"],
    "alias": ["192.0.2.2"],
    "new": ["192.0.2.3"],
    "localhost": ["127.0.0.1", "::1"],
    "cms1": [OWN],
    "typo": [],
}


class Host:
    def __init__(self, root):
        self.root, self.files, self.starts = root, HostFiles(str(root)), 0

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def name(self, host="old", name="scm", kind="postgresql", password="a", more=""):
        keys = (f"type={kind}", f"host={host}", f"name={name}", "user=scm", f"password={password}")
        self.write(PROPERTIES, "".join(f"com.cloudera.cmf.db.{key}\n" for key in keys) + more)

    def start(self, address="192.0.2.2", port=5432, seconds_ago=-60):
        """By default later than any change of the file that the test makes beforehand."""
        self.starts += 1
        began = time.clock_gettime(time.CLOCK_BOOTTIME) - seconds_ago + self.starts
        ticks = int(began * os.sysconf("SC_CLK_TCK"))
        self.write("proc/7/cmdline", "/usr/java/bin/java\0com.cloudera.server.cmf.Main\0")
        self.write("proc/7/stat", f"7 (java) S {'1 ' * 18}{ticks} 1 1")
        self.write("proc/7/fd/.keep", "")
        (self.root / "proc/7/fd/3").unlink(missing_ok=True)
        (self.root / "proc/7/fd/3").symlink_to("socket:[77]")
        (packed,) = struct.unpack("=I", ipaddress.ip_address(address).packed)
        row = "0: 00000000:9999 {:08X}:{:04X} 01 0:0 0:0 0 0 0 {}\n"
        # another program's connection to the new database
        self.write(
            "proc/net/tcp",
            "heading\n" + row.format(packed, port, 77) + row.format(0x030200C0, 5432, 9),
        )

    def connect(self, address, port=5432):
        """A further connection of the server."""
        (self.root / "proc/7/fd/4").symlink_to("socket:[78]")
        (packed,) = struct.unpack("=I", ipaddress.ip_address(address).packed)
        with (self.root / "proc/net/tcp").open("a") as table:
            table.write(f"0: 00000000:9998 {packed:08X}:{port:04X} 01 0:0 0:0 0 0 0 78\n")

    def moved(self):
        return database_in_use.find_moved_name(self.files)

    def change(self):
        return database_in_use.find_change(self.files)


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr("_cmha.util.tcp.resolve", lambda name: NAMES.get(name, [name]))
    monkeypatch.setattr("_cmha.util.tcp.can_listen", lambda it: it in (OWN, "127.0.0.1", "::1"))
    monkeypatch.setattr("_cmha.cloudera.running.is_stranger", lambda *_: False)
    return Host(tmp_path)


def serving(host, address="192.0.2.2", **named):
    host.name(**named)
    host.start(address)
    database_in_use.note(host.files)
    assert host.change() is None


URL = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:postgresql://{}/scm?password=s3cret\n"


@pytest.mark.parametrize(
    ("change", "named"),
    [
        ({"host": "new"}, "scm at new"),
        ({"host": "old:5433"}, "scm at old:5433"),
        ({"name": "scm2"}, "scm2 at old"),
        ({"kind": "mysql"}, "scm at old"),
        ({"more": URL.format("new")}, "scm at new"),
    ],
)
def test_another_database_is_named_beside_the_one_in_use(host, change, named):
    serving(host)
    host.name(**change)
    assert host.change() == {"used": "scm at old", "named": named}


@pytest.mark.parametrize(
    "change",
    [
        {"password": "b"},
        {"host": "alias"},
        {"host": "192.0.2.2"},
        {"host": "old:5432"},
        {"more": URL.format("alias:5432")},
        {"more": URL.format("new,old")},
        {"host": "typo"},
    ],
    ids=str,
)
def test_a_new_password_or_another_name_of_the_address_is_no_change(host, change):
    serving(host)
    host.name(**change)
    assert host.change() is None


@pytest.mark.parametrize(
    ("kind", "user", "change"),
    [
        ("oracle", "copy", {"used": "SCM at old", "named": "COPY at old"}),
        ("oracle", "SCM", None),
        ("oracle", "proxy[scm]", None),
        ("oracle", "copy/s3cret", None),
        ("postgresql", "copy", None),
    ],
)
def test_only_with_oracle_another_user_is_another_database(host, kind, user, change):
    serving(host, kind=kind)
    host.name(kind=kind, more=f"com.cloudera.cmf.db.user={user}\n")
    assert host.change() == change


@pytest.mark.parametrize(("name", "is_other"), [("cms1", False), ("new", True)])
def test_localhost_is_this_host_and_no_other(host, name, is_other):
    host.name("localhost")
    host.start("127.0.0.1")
    database_in_use.note(host.files)
    host.name(name)
    assert bool(host.change()) == is_other


def test_an_old_name_that_is_gone_from_dns_is_known_by_the_connection(host, monkeypatch):
    serving(host)
    monkeypatch.setitem(NAMES, "old", [])
    host.name("new")
    assert host.change()["used"] == "scm at old"
    host.name("alias")
    assert host.change() is None


def test_an_old_name_that_leads_to_the_copy_by_now_hides_nothing(host, monkeypatch):
    serving(host)
    monkeypatch.setitem(NAMES, "old", NAMES["new"])
    host.name("new")
    assert host.change() == {"used": "scm at old", "named": "scm at new"}


def test_the_address_to_which_oracles_listener_has_sent_the_server_is_no_other_database(host):
    host.start("192.0.2.9", 1521, seconds_ago=10)
    host.name(kind="oracle")
    assert host.change() is None


def test_a_restart_or_a_restored_file_ends_it(host):
    serving(host)
    host.name("new")
    assert host.change()
    host.name("old")
    assert host.change() is None
    host.name("new")
    host.start("192.0.2.3")
    assert host.change() is None


@pytest.mark.parametrize(
    ("name", "port", "used"),
    [("new", 5432, "at 192.0.2.2:5432"), ("new", 7432, "at 192.0.2.2:7432"), ("alias", 5432, None),
     ("new", 636, None)],
)  # fmt: skip
def test_a_server_that_was_first_seen_after_the_change_is_known_by_its_connections(
    host, name, port, used
):
    host.start(port=port, seconds_ago=10)
    host.name(name)
    assert (host.change() or {}).get("used") == used


def test_a_host_without_a_server_has_no_change_and_no_note(host):
    host.name()
    assert (host.change(), (host.root / "var").exists()) == (None, False)


def test_the_note_has_no_password(host):
    serving(host, password="s3cret", more=URL.format("old"))
    assert "s3cret" not in (host.root / "var/run/cmha-database.json").read_text()


def test_the_advice_to_move_a_database_begins_with_the_stop():
    nodes = [{"id": "cms1", "name": "cms1"}]
    (finding,) = database.mortal(nodes, {"cms1": {"host": "localhost", "name": "scm"}})
    assert finding.advice.index("stop the server") < finding.advice.index("copy")


# --- a name that leads elsewhere by now ------------------------------------------------------------

MOVED = {
    "name": "old",
    "used": ["192.0.2.2:5432"],
    "named": ["192.0.2.3:5432"],
    "has_one_address": True,
}


@pytest.mark.parametrize("has_looked_before", [True, False])
def test_a_name_that_leads_to_another_address_is_a_doubt_until_the_restart(
    host, monkeypatch, has_looked_before
):
    serving(host)
    assert not has_looked_before or host.moved() is None
    monkeypatch.setitem(NAMES, "old", NAMES["new"])
    assert (host.moved(), host.change()) == (MOVED, None)
    host.start("192.0.2.3")
    assert host.moved() is None


def test_a_pool_that_has_reached_the_new_address_too_hides_nothing(host, monkeypatch):
    serving(host)
    assert host.moved() is None
    monkeypatch.setitem(NAMES, "old", NAMES["new"])
    host.connect("192.0.2.3")
    assert [host.moved(), host.moved()] == [MOVED] * 2


def test_the_name_of_an_oracle_listener_moves_once_the_server_was_seen_there(host, monkeypatch):
    host.name(kind="oracle")
    host.start("192.0.2.9", 1521)
    assert host.moved() is None
    host.start("192.0.2.2", 1521)
    assert host.moved() is None
    monkeypatch.setitem(NAMES, "old", NAMES["new"])
    assert host.moved()["used"] == ["192.0.2.2:1521"]


@pytest.mark.parametrize("addresses", [["192.0.2.3", "192.0.2.2"], []], ids=["several", "none"])
def test_a_name_that_keeps_the_address_in_use_or_has_none_has_not_moved(
    host, monkeypatch, addresses
):
    serving(host)
    assert host.moved() is None
    monkeypatch.setitem(NAMES, "old", addresses)
    assert (host.moved(), host.change()) == (None, None)


def test_a_connection_to_another_programs_database_is_no_moved_name(host):
    serving(host)
    host.connect("192.0.2.9", 3306)
    assert host.moved() is None


@pytest.mark.parametrize("is_file_newer", [False, True])
def test_a_name_with_another_address_at_each_lookup_is_no_fault(host, monkeypatch, is_file_newer):
    host.name()
    host.start(seconds_ago=10 if is_file_newer else -60)
    turns = itertools.cycle(f"192.0.2.{number}" for number in (3, 4, 5, 6, 2))
    monkeypatch.setattr("_cmha.util.tcp.resolve", lambda _: [next(turns)])
    assert [(host.change(), host.moved()) for _ in range(6)] == [(None, None)] * 6


@pytest.mark.parametrize("is_file_newer", [False, True])
def test_a_name_that_comes_back_again_and_again_is_a_doubt_only_at_first(
    host, monkeypatch, is_file_newer
):
    host.name()
    host.start(seconds_ago=10 if is_file_newer else -60)
    doubts = []
    for address in ["192.0.2.2", "192.0.2.3"] * 4:
        monkeypatch.setitem(NAMES, "old", [address])
        assert host.change() is None
        doubts.append(bool(host.moved()))
    assert doubts == [False, True, False, True, False, False, False, False]


def test_several_addresses_prove_no_change_of_a_file_that_was_never_noted(host, monkeypatch):
    host.name()
    host.start(seconds_ago=10)
    monkeypatch.setitem(NAMES, "old", ["192.0.2.3", "192.0.2.4"])
    assert (host.change(), host.moved()["used"]) == (None, MOVED["used"])


@pytest.mark.parametrize(("other", "has_one"), [("192.0.2.4", False), ("2001:db8::3", True)])
def test_a_moved_name_tells_whether_it_is_a_pool_of_addresses(host, monkeypatch, other, has_one):
    serving(host)
    monkeypatch.setitem(NAMES, "old", ["192.0.2.3", other])
    assert host.moved()["has_one_address"] is has_one


def test_a_changed_file_counts_though_the_old_name_was_reached(host):
    serving(host)
    assert host.moved() is None
    host.name("new")
    assert host.moved()
    assert host.change() == {"used": "scm at old", "named": "scm at new"}
