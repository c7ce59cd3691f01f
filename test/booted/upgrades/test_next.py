"""A running pair gets a newer Salt, the master first: docs/operations.md. What is on the hosts stays valid,
and nothing of the service is touched. The tests tell one story, in their order."""

import pytest
from day_two import active_node, it_is_good, orchestrated, peer
from labs import CMS, booted_pair
from upgrading import highstates, it_fails_over, untouched

OLDER_SALT, NEWER_SALT = "3006", "3008"


@pytest.fixture(scope="module")
def salts(ready):
    with booted_pair("salts", LAB_SALT=OLDER_SALT, LAB_NEXT_SALT=NEWER_SALT) as lab:
        orchestrated(lab)
        yield lab


def upgrade_salt(lab, host, daemon):
    """What a package does: its programs are other ones, and its daemon is restarted."""
    here = lab.on(host, "readlink", f"/usr/local/bin/{daemon}")
    there = here.replace(OLDER_SALT, NEWER_SALT, 1)
    assert there != here
    link = 'for program in "$(dirname "$1")"/salt*; do ln -sf "$program" /usr/local/bin/; done'
    lab.on(host, "sh", "-c", link, "sh", there)
    lab.on(host, "systemctl", "restart", daemon)
    lab.wait_for_minions()


def salt_of(lab, host):
    return lab.salt([host], "test.version")[host].split(".")[0]


def nothing_to_do(lab):
    it_is_good(lab)
    assert highstates(lab) == {host: [] for host in CMS}
    assert orchestrated(lab).changed == {}


def test_the_master_goes_first(salts):
    with untouched(salts):
        upgrade_salt(salts, "master", "salt-master")
        assert salts.on("master", "salt", "--version").split()[1].startswith(NEWER_SALT)
        nothing_to_do(salts)
    assert {salt_of(salts, host) for host in CMS} == {OLDER_SALT}


def test_then_one_minion(salts):
    with untouched(salts):
        upgrade_salt(salts, peer(active_node(salts)), "salt-minion")
        nothing_to_do(salts)
    assert sorted(salt_of(salts, host) for host in CMS) == [OLDER_SALT, NEWER_SALT]
    it_fails_over(salts)


def test_then_the_other(salts):
    with untouched(salts):
        upgrade_salt(salts, active_node(salts), "salt-minion")
        nothing_to_do(salts)
    assert {salt_of(salts, host) for host in CMS} == {NEWER_SALT}
    it_fails_over(salts)
