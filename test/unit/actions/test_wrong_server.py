"""Neither the orchestration nor rejoin lets Pacemaker use a server that doesn't suit the database."""

import facts
import pytest
from pair_at_master import FAILURE
from pillars import SITE, with_

from _cmha.checks import preflight
from _cmha.reports import server_version

CODE, PACKAGE = "cloudera-version-mismatch", "cloudera-manager-server"
OLD, NEW = "7.4.4", "7.13.1"
BARE = {}
OUTSIDE = {"outside": True}
STOPPED = {"cluster": {"is": "this pair", "runs": "none", "seen": ""}}
MEMBER = {
    "cluster": {"is": "this pair", "runs": "this pair", "seen": ""},
    "running": True,
    "pacemaker_runs": True,
}
ACTIVE = {**MEMBER, "started": ["cms1"]}
PAUSED = {"paused": {"by": "alice", "since": "2026-11-24T10:00:00Z", "reason": "upgrade"}}


def needs(version):
    unfinished = [PACKAGE] if version == "half" else []
    packages = {PACKAGE: OLD if unfinished else version} if version else {}
    return {**facts.NEEDS, "packages": packages, "unfinished": unfinished}


@pytest.fixture
def refused(site_model):
    """The hosts that preflight refuses for their server. Each host is its state and its version."""

    def hosts(first, second, last=None, pillar=SITE):
        answers = {
            host: facts.answer("cmha_host.fitness", **state, needs=needs(version))
            for host, (state, version) in (("cms1", first), ("cms2", second))
        }
        pair = {**site_model(pillar)["pairs"][0], "last_served": needs(last)["packages"]}
        errors, warnings = preflight.judge(pair, answers, "0f", 0, 0)
        found = [each.host for each in errors if each.code == CODE]
        assert not (found and [each for each in warnings if each.code == CODE])
        return found

    return hosts


REFUSED = {
    "a new host is newer": ((ACTIVE, OLD), (BARE, NEW)),
    "a new host has a newer hotfix": ((ACTIVE, OLD), (BARE, f"{OLD}.1")),
    "a new host has an older release": ((ACTIVE, NEW), (BARE, OLD)),
    "half installed": ((ACTIVE, OLD), (STOPPED, "half")),
    "only Corosync runs": ((ACTIVE, OLD), ({**MEMBER, "pacemaker_runs": False}, NEW)),
    "the service is down": ((MEMBER, OLD), (STOPPED, NEW)),
    "both are stopped": ((STOPPED, OLD), (STOPPED, NEW), OLD),
    "the peer is upgrading the database": ((ACTIVE, NEW), (STOPPED, OLD), OLD),
    "a first orchestration beside a running server": ((OUTSIDE, OLD), (BARE, NEW)),
    "the pause is over": ((ACTIVE, OLD), ({**STOPPED, **PAUSED}, NEW)),
}
LEFT_ALONE = {
    "a first orchestration": ((BARE, NEW), (BARE, NEW), OLD),
    "the same version": ((ACTIVE, OLD), (BARE, OLD)),
    "an older patch": ((ACTIVE, OLD), (BARE, "7.4.2")),
    "no packages": ((ACTIVE, None), (BARE, None), OLD),
    "both are upgraded": ((STOPPED, NEW), (STOPPED, NEW), OLD),
    "the standby is in its cluster already": ((ACTIVE, OLD), (MEMBER, NEW)),
    "in the pause of an upgrade": (({**MEMBER, **PAUSED}, OLD), (STOPPED, NEW), OLD),
    "the stopped host has the database's version": ((MEMBER, NEW), (STOPPED, OLD), OLD),
}


@pytest.mark.parametrize("case", REFUSED)
def test_preflight_refuses_a_stopped_host(refused, case):
    assert refused(*REFUSED[case]) == ["cms2"]


@pytest.mark.parametrize("case", LEFT_ALONE)
def test_preflight_leaves_a_pair_alone(refused, case):
    assert refused(*LEFT_ALONE[case]) == []


def test_only_skipping_the_packages_ends_the_check(refused):
    hosts = REFUSED["a new host is newer"]
    assert refused(*hosts, pillar=with_("preflight:skip", ["packages"])) == []
    assert refused(*hosts, pillar=with_("preflight:ignore", ["standby"])) == ["cms2"]


@pytest.fixture
def versions(pair):
    installed, health = {"h1": OLD, "h2": NEW}, pair.answers["cmha_host.health"]
    pair.answers["cmha_host.health"] = lambda host, known: {
        **health(host, known),
        "needs": needs(installed[host]),
    }
    return installed


def codes(done):
    return [each.code for each in done.get("findings", ())]


def stop_service(pair):
    pair.where, pair.services["h1"] = [], "stopped"


def test_rejoin_refuses_a_newer_server_while_the_service_is_down(pair, versions, rejoin, actions):
    pair.running = {"h1"}
    stop_service(pair)
    assert (codes(rejoin(confirm=True)), actions) == ([CODE], [])


def test_rejoin_takes_in_the_version_that_has_last_served(pair, versions, rejoin, master, tmp_path):
    pair.running, master.opts["cachedir"] = {"h1"}, str(tmp_path)
    stop_service(pair)
    server_version.note(master.opts, "east", "cms", [{"answers": True, "needs": needs(NEW)}])
    assert rejoin()["error"] is None


def test_a_refusal_by_the_masters_note_has_advice_for_a_database_upgraded_since(
    pair, versions, rejoin, master, tmp_path
):
    pair.running, master.opts["cachedir"] = {"h1"}, str(tmp_path)
    stop_service(pair)
    server_version.note(master.opts, "east", "cms", [{"answers": True, "needs": needs(OLD)}])
    (finding,) = rejoin()["findings"]
    assert all(each in finding.advice for each in (OLD, NEW, "preflight:skip"))


@pytest.mark.parametrize(
    ("host", "failure", "found"),
    [
        ("h2", {"node": "cms2"}, [CODE]),
        ("h1", {"node": "cms1", "task": "stop"}, [CODE]),
        ("h1", {"node": "cms1", "rc": 6}, [CODE]),
        ("h1", {"node": "cms1", "task": "monitor"}, []),
    ],
)
@pytest.mark.usefixtures("versions")
def test_rejoin_cleans_up_no_failure_that_holds_a_newer_server_back(
    pair, rejoin, host, failure, found
):
    pair.failures = [{**FAILURE, **failure}]
    assert codes(rejoin(host)) == found
