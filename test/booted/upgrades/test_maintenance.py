"""docs/operations.md, typed as it stands there. The tests tell one story, in their order."""

import re
from functools import partial

import pytest
from cmhalab.settings import FORMULA
from day_two import active_node, it_is_good, peer, status

pytestmark = pytest.mark.lab(begins="converged cms")

PAGE = (FORMULA / "docs/operations.md").read_text()


def follow(lab, title, host, **by_hand):
    """The commands below a heading, typed at the master, with a host in the place of cms2. What a comment
    there asks for a person does: a function, by the comment's first word."""
    section = PAGE.split(f"\n## {title}\n")[1]
    (_, block, *_) = section.split("```\n")
    names = {"cms1": peer(host), "cms2": host}
    for line in re.sub("cms[12]", lambda name: names[name[0]], block).splitlines():
        if line.startswith("# "):
            by_hand.pop(line.split()[1])()
        else:
            lab.on("master", "sh", "-c", line)
    assert by_hand == {}


def boot(lab, host):
    lab.run("reboot", host)
    lab.wait_for_minions(host)


def patched_and_booted(lab, host):
    """What a client missed meanwhile."""

    def patch():
        assert status(lab)[1]["nodes"] == {host: "stopped", peer(host): "online"}
        # as the packages of some distributions leave it
        lab.on(host, "systemctl", "enable", "corosync", "pacemaker")

    with lab.client() as seen:
        follow(lab, "Work on one host", host, repair=patch, reboot=partial(boot, lab, host))
    it_is_good(lab)
    assert seen["asked"] > 20
    return seen["missed"]


def test_each_host_is_patched_and_booted(lab):
    """And the service moves once."""
    here = active_node(lab)
    assert patched_and_booted(lab, peer(here)) == []
    assert active_node(lab) == here
    patched_and_booted(lab, here)
    assert active_node(lab) == peer(here)


# --- what upgrades by itself ---------------------------------------------------------------------


@pytest.fixture(scope="module")
def upgrading(lab):
    """A host that has both programs; the service runs on it."""
    here = active_node(lab)
    lab.on(here, "apt-get", "-qq", "install", "needrestart", "unattended-upgrades")
    return here


def daemons(lab, host):
    return lab.on(host, "pidof", "corosync", "pacemakerd")


def test_a_new_library_restarts_nothing(lab, upgrading):
    """As on Ubuntu, where needrestart restarts what still has the old file."""
    before = daemons(lab, upgrading)
    lab.on(
        upgrading, "sh", "-c",
        'file=$(readlink -f /usr/lib/*/libqb.so.100); cp -a "$file" /tmp/lib; mv /tmp/lib "$file"',
    )  # fmt: skip
    said = lab.on(upgrading, "needrestart", "-r", "a", "-b", "-l")
    assert "NEEDRESTART-SVC: corosync.service" in said
    lab.on(upgrading, "needrestart", "-r", "a")
    assert daemons(lab, upgrading) == before


def test_packages_of_the_cluster_wait_for_a_person(lab, upgrading):
    said = lab.on(upgrading, "sh", "-c", "unattended-upgrade --dry-run --verbose 2>&1")
    assert re.search(r"Initial blacklist: .*\^corosync.*\^pacemaker", said), said
