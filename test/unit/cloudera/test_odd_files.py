"""What a host makes of the files that cloudera-scm may write."""
# ruff: noqa: F811 (the fixture is imported)

import json
import os
from types import SimpleNamespace

import pytest
from cloudera_host import AGENT_STATE, CA, CONFIG, DEFAULTS, DRIVER, PROPERTIES, world  # noqa: F401

from _cmha.cloudera import database, faults_of_connections
from _cmha.util import shell_variables

DB, UUID = "com.cloudera.cmf.db.", f"{AGENT_STATE}/uuid"


@pytest.mark.parametrize(
    ("role", "path"), [("server", PROPERTIES), ("server", DEFAULTS), ("agent", CONFIG)]
)
def test_a_fifo_for_settings_is_named(world, role, path):
    report = world.status(role, [lambda _, b: (b.remove(path), os.mkfifo(f"{b.root}{path}"))])
    assert f"{path} isn't a regular file on b" in report["problems"][0]


@pytest.mark.parametrize(
    ("role", "path", "fact"), [("server", DRIVER, "server"), ("agent", CA, "admission")]
)
def test_a_fifo_that_the_settings_name_is_not_waited_for(world, role, path, fact):
    report = world.status(role, [lambda _, b: (b.remove(path), os.mkfifo(f"{b.root}{path}"))])
    assert (report["health"], bool(world.needs["b"][fact])) == ("poor", True)


def test_huge_settings_are_named(world):
    report = world.status("server", [lambda _, b: os.truncate(f"{b.root}{PROPERTIES}", 2**17)])
    assert f"{PROPERTIES} is larger than 64 KiB on b" in report["problems"][0]


@pytest.mark.parametrize(
    ("role", "path"), [("server", PROPERTIES), ("agent", CONFIG), ("agent", UUID)]
)
def test_a_file_may_be_a_link_to_shared_storage(world, role, path):
    def share(_, host):
        os.rename(f"{host.root}{path}", host.root / "shared")
        os.symlink(host.root / "shared", f"{host.root}{path}")

    assert world.status(role, [share])["findings"] == []


@pytest.mark.skipif(os.geteuid() != 0, reason="needs a file of root's")
@pytest.mark.parametrize(
    ("text", "is_shown"), [("S3cret", False), ("0f8fad5b-d9cb-469f-a165-70867728950e", True)]
)
def test_a_file_of_roots_is_an_identity_only_with_a_uuid(world, text, is_shown):
    def link(_, host):
        host.write("/private", text, 0o600)
        host.remove(UUID)
        os.symlink(host.root / "private", f"{host.root}{UUID}")

    world.status("agent", [link])
    assert (text in json.dumps(world.needs)) == is_shown


@pytest.mark.parametrize(("other", "differs"), [(rb"\u00e4", False), (b"\xf6", True), (b"a", True)])
def test_properties_are_latin_1(world, other, differs):
    def change(*hosts):
        for host, letter in zip(hosts, (b"\xe4", other)):
            host.write("/etc/corosync/authkey", "k" * 256)
            with open(f"{host.root}{PROPERTIES}", "ab") as file:
                file.write(f"{DB}password=".encode() + letter)

    assert ("a different password" in world.status("server", [change])["outlook"][-1]) == differs


@pytest.mark.parametrize(
    "setting",
    [
        "name=scm?useSSL=true&keyStorePassword=S3cret",
        "name=scm;password=S3cret",
        "host=db:{port}/scm?password=S3cret&x=",
        "host=scm:S3cret@db:{port}",
        "host=(host=db,port={port},password=S3cret)",
    ],
)
def test_options_in_name_and_host_stay_on_the_host(world, setting):
    assert (
        world.status("server", [lambda _, b: b.add(PROPERTIES, DB + setting)])["health"] == "good"
    )
    assert "S3cret" not in json.dumps(world.needs)


def test_only_a_few_servers_are_tried(world):
    hosts = ",".join(f"db{number}" for number in range(300))
    world.status("server", [lambda _, b: b.add(PROPERTIES, f"{DB}host={hosts}")])
    assert len(world.needs["b"]["reach"]["to"].split(",")) == 8


def test_a_million_blanks_come_to_an_end():
    blanks = " " * 10**6
    assert database.named(f"a{blanks}\n{DB}host=a{blanks}b\n{DB}name=scm")["name"] == "scm"


def test_a_variable_that_doubles_itself_stays_small():
    assert len(shell_variables.parse("A=x\n" + "A=$A$A\n" * 22)["A"]) == 16 * 1024


def test_an_admission_may_have_more_fields():
    host = SimpleNamespace(name="b", admission={"to": "db:1", "refusal": "no", "host": "x"})
    (fault,) = faults_of_connections.database_refuses(host)
    assert fault.text == "the database at db:1 refuses b: no"
