"""A running pair gets a newer Salt, and a newer cmha: docs/operations.md. What is on the hosts stays valid,
and nothing of the service is touched. The tests of each lab tell one story, in their order."""

from contextlib import contextmanager

import pytest
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import active_node, applied, it_is_good, orchestrated, peer, status
from labs import CMS, booted_pair
from older_formula import ON_MASTER, archive, serve
from recovering import server_pid

OLDER_SALT, NEWER_SALT = "3006", "3008"
RELEASES = (
    "ca57d25", "067bcce", "9ee21b8", "3f0e83a", "22c35d7b", "6eddfa40", "32ead11b", "ed84369b",
    "f5937e2a",
)  # fmt: skip
FIRST_RELEASE = RELEASES[0]


@contextmanager
def untouched(lab):
    """The server answers every question, and no process of it ends or begins."""
    before = lab.on(active_node(lab), "pidof", "corosync", "pacemakerd"), server(lab)
    with lab.client() as seen:
        yield
    assert (seen["asked"] > 20, seen["missed"]) == (True, [])
    assert (lab.on(active_node(lab), "pidof", "corosync", "pacemakerd"), server(lab)) == before


def server(lab):
    pid = server_pid(lab, active_node(lab))
    assert pid
    return pid


def highstates(lab):
    """What changed, by host."""
    returned = lab.state(CMS)
    for host, states in returned.items():
        assert all(each["result"] for each in states.values()), (host, states)
    return {
        host: [name for name, each in states.items() if each["changes"]]
        for host, states in returned.items()
    }


def it_fails_over(lab):
    for _ in CMS:
        code, data = lab.runner("cmha.failover", "cms", f"to={peer(active_node(lab))}")
        assert (code, data["error"]) == (0, None)
    lab.run("activity.py")


# --- Salt, from one release series to the next: the master first ---------------------------------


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


# --- cmha, from each release to this checkout ----------------------------------------------------


@pytest.fixture(scope="module", params=RELEASES)
def release(request):
    return request.param


@pytest.fixture(scope="module")
def older(release):
    """An older cmha, as an archive."""
    return archive(release)


@pytest.fixture(scope="module")
def releases(ready, release, older):
    """With Cloudera Manager 7, cmha's own resource agent and its healer are replaced too."""
    version = {"LAB_CM": "7"} if release in RELEASES[-2:] else {}
    with booted_pair("releases", **version) as lab:
        serve(lab, ON_MASTER, older)
        orchestrated(lab)
        yield lab


def test_status_is_right_before_anything_is_synchronised(releases, release):
    with untouched(releases):
        serve(releases, FORMULA_ON_MASTER)
        if release == FIRST_RELEASE:  # whose status has no forecast
            code, report = status(releases)
            assert (code, report["health"], report["problems"]) == (0, "good", [])
        else:
            it_is_good(releases)


def test_and_with_the_master_alone_synchronised(releases, release):
    with untouched(releases):
        releases.on("master", "salt-run", "saltutil.sync_all")
        if release == FIRST_RELEASE:  # whose modules today's status can't ask
            report = status(releases)[1]
            found = [(each["host"], each["code"]) for each in report["findings"]]
            assert found == [(host, "modules-outdated") for host in CMS]
            assert report["health"] == "unknown"
        else:
            it_is_good(releases)


def test_highstates_are_safe(releases):
    with untouched(releases):
        highstates(releases)
        it_is_good(releases)


def test_the_orchestration_brings_a_key_and_then_restarts_nothing(releases):
    before = server(releases)
    with releases.client() as seen:
        done = orchestrated(releases)
    assert (server(releases), seen["missed"]) == (before, [])
    assert all("totem.secauth" in keys for _, keys in applied(done).values())
    with untouched(releases):
        assert orchestrated(releases).restarted == {}
        assert orchestrated(releases).changed == {}
        it_is_good(releases)
    it_fails_over(releases)
