"""Pacemaker would start the server on the standby, and it wouldn't work there: status says so beforehand."""

import json
from contextlib import contextmanager

import pytest
from day_two import (
    SERVER,
    acted,
    active_node,
    at_rest,
    it_is_good,
    orchestrate,
    peer,
    served,
    status,
)
from labs import CMS
from unguarded import forget_what_has_served

pytestmark = pytest.mark.lab(begins="converged cms")

DIRECTORY, EXPORT = "/var/lib/cloudera-scm-server", "/mnt/cm-shared/server"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"


@contextmanager
def changed(lab, hosts, do, undo):
    for host in hosts:
        lab.on(host, "sh", "-ec", do)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(host, "sh", "-c", undo, check=False)
        forget_what_has_served(lab, hosts[0])


def it_is_unfit(lab, code, *words):
    """Status is poor for that reason, and a move is refused for it."""
    here = active_node(lab)
    exit_code, report = status(lab)
    assert (exit_code, report["health"]) == (1, "poor")
    assert [each["code"] for each in report["findings"]] == [code], report["problems"]
    (line,) = report["problems"]
    assert line.startswith(f"if {here} dies, {SERVER} would not work on {peer(here)}: ")
    assert [word for word in words if word not in line] == [], line
    exit_code, data = lab.runner("cmha.failover", "cms")
    assert (exit_code, data["moves"]) == (1, [])
    assert [each["code"] for each in data["findings"]] == [code], data["error"]
    assert active_node(lab) == here


def test_it_is_good_before(lab):
    it_is_good(lab)
    assert status(lab)[1]["fitness"] == {}


def test_a_directory_of_fstab_is_mounted_on_the_active_host_only(lab):
    here = active_node(lab)
    with changed(
        lab,
        CMS,
        f"install -d -o cloudera-scm {EXPORT} {DIRECTORY}; "
        f"echo '{EXPORT} {DIRECTORY} none bind 0 0' >> /etc/fstab",
        f"umount {DIRECTORY}; rmdir {DIRECTORY}; sed -i '/cloudera-scm-server/d' /etc/fstab",
    ):
        lab.on(here, "mount", DIRECTORY)
        lab.state([here], "cmha")  # the pair's record gets the mount
        it_is_unfit(lab, "directory-not-mounted", f"mount {DIRECTORY}")
        done = orchestrate(lab)
        assert (done.code, done.failed) == (0, []), done.printed
        assert f"{DIRECTORY} isn't mounted on {peer(here)}" in " ".join(done.printed.split())
        lab.on(peer(here), "mount", DIRECTORY)
        it_is_good(lab)


def test_the_standby_names_a_database_host_that_does_not_resolve(lab):
    """The master's port for returns stands for MySQL's: something listens there, and cmha tries no login."""
    lines = ("type=mysql", "host=192.0.2.2:4506", "name=scm", "user=scm", "password=hunter2")
    text = "".join(f"com.cloudera.cmf.db.{line}\n" for line in lines)
    write = f"mkdir -p /etc/cloudera-scm-server; printf '{text}' > {PROPERTIES}"
    with changed(lab, CMS, write, f"rm {PROPERTIES}"):
        assert acted(lab, "restart", "cms")[0] == 0  # the pair's record gets the database
        it_is_good(lab)
        lab.on(peer(active_node(lab)), "sed", "-i", "s/192.0.2.2/old-db.invalid/", PROPERTIES)
        it_is_unfit(lab, "database-unreachable", "old-db.invalid:4506", "192.0.2.2:4506")


def test_the_standby_lacks_the_interface_of_a_floating_ip(lab):
    here = active_node(lab)
    params = {"ip": "198.51.100.99", "cidr_netmask": "24", "nic": "front0"}
    declared = {
        "primitives": {"vip": {"agent": "ocf:heartbeat:IPaddr2", "params": params}},
        "groups": {"all": ["vip", SERVER]},
    }
    add = (
        "ip link add front0 type veth peer name back0; ip link set back0 up; ip link set front0 up"
    )
    with changed(
        lab, CMS, f"{add}; ip address add 198.51.100.1/24 dev front0", "ip link del front0"
    ):
        lab.salt([here], "crm.apply", json.dumps(declared))
        at_rest(lab, here, 120)
        here = active_node(lab)
        served(lab, here)
        it_is_good(lab)

        lab.on(peer(here), "ip", "link", "del", "front0")
        it_is_unfit(lab, "dependency-cannot-start", "vip", "IPaddr2")

        # The host's own function asks nobody first, so this move is made, and fails.
        move = (*lab.prepare_library(peer(here)), "crm_resource.move", SERVER, peer(here), "120")
        said = lab.run("on", peer(here), *move, check=False)
        assert f"it runs on {here} again" in said.stdout + said.stderr
        at_rest(lab, here, 120)
        assert (active_node(lab), status(lab)[1]["failures"]) == (here, [])

        lab.salt([here], "crm.apply", "{}", "absent={groups: [all], primitives: [vip]}")
        at_rest(lab, here, 120)


def test_it_is_good_afterwards(lab):
    served(lab, active_node(lab))
    it_is_good(lab)
