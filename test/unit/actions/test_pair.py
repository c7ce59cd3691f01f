"""How a pair is, as every action with one sees it."""

import time

import facts
import pytest
from masters import PAIR
from pillars import SITE
from salt.exceptions import SaltClientError
from sites_at_master import of, site_like, west

from _cmha.actions import pair as cmha_pair
from _cmha.pillar import site as cmha_site


def test_health(master, pair, actions):
    pair.silent = {"h2": "h2 doesn't answer"}
    (report,), digests = cmha_pair.seen({}, [("east", PAIR)])
    assert report["nodes"] == {"cms1": "online", "cms2": "silent"}
    assert digests == {"h1": "a digest"}
    assert actions == []


@pytest.mark.parametrize("silent", [["h2"], ["h1", "h2"]])
def test_a_silent_host_is_named_once(master, pair, silent):
    pair.silent = {host: f"{host} doesn't answer this master" for host in silent}
    (report,) = cmha_pair.health({}, [("east", PAIR)])
    said = [line for line in report["problems"] if "this master" in line]
    assert said == list(pair.silent.values())


# --- pairs of several sites ----------------------------------------------------------------------

SEEN = {"utils": {"actions.pair.seen": cmha_pair.seen}}
SERVER, AGENT = "cloudera-scm-server", "cloudera-scm-agent"


def health_of(pillars, runs, slow=None):
    """
    What hosts say: to each cluster its service is started on its first node. ``runs``: by host the services
    that really run there. ``slow``: the service about which the answers come last.
    """

    def health(host, known):
        if known["service"] == slow:
            time.sleep(0.1)
        pair = next(each for each in pillars[host]["pairs"].values() if host in each["nodes"])
        nodes, is_on = list(pair["nodes"]), known["service"] in runs.get(host, ())
        started = {"started": nodes[:1], "nodes": nodes[:1]}
        flags = {"failed": False, "blocked": False, "managed": True}
        cluster = {
            "dc": nodes[0],
            "with_quorum": True,
            "nodes": {node: {**facts.FLAGS, "online": True} for node in nodes},
            "resources": {f"cloudera-scm-{pair['role']}": {**started, **flags}},
            "failures": [],
        }
        return facts.health(
            cluster,
            service={"running": is_on, "text": "", "every": 30, "owner": None},
            answers=is_on if known["port"] else None,
            survival={nodes[0]: {"takes_over": nodes[1], "why": []}},
            maintenance={"on": False, "ours": False},
            since={},
            pillar=cmha_site.digest(pillars[host]),
        )

    return {"cmha_host.health": health}


def test_a_host_in_two_pairs_is_asked_about_both(master_of):
    """mgmt1 is west's server now, and still in east's pillar. The server there is dead; the agent runs."""
    old = {**of(SITE), **west()}
    runs = {"cms1": {SERVER}, "w-cms1": {SERVER}, "mgmt1": {AGENT}, "w-mgmt1": {AGENT}}
    assert master_of(old, **SEEN, **health_of(old, runs)).status()["retcode"] == 0
    new = site_like("west", "w-")
    nodes = new["pairs"]["cms"]["nodes"]
    del nodes["w-cms1"]
    new["pairs"]["cms"]["nodes"] = {"mgmt1": {"nodeid": 1, "address": "192.0.2.31"}, **nodes}
    pillars = {**of(SITE), **dict.fromkeys(["mgmt1", "w-cms2", "w-mgmt1", "w-mgmt2"], new)}
    report = master_of(pillars, **SEEN, **health_of(pillars, runs, slow=AGENT)).status()
    assert report["sites"]["west"]["cms"]["health"] == "bad"


@pytest.mark.parametrize("saltenv", ["base", "prod"])
def test_status_tells_hosts_which_tables_this_master_has(master_of, saltenv):
    pillars, told = of(SITE), set()
    (health,) = health_of(pillars, {"cms1": {SERVER}, "mgmt1": {AGENT}}).values()

    def heard(host, known, **_):
        told.add(known["tables"])
        return health(host, known)

    master_of(pillars, environments=[saltenv], **SEEN, **{"cmha_host.health": heard}).status()
    assert told == {f"tables of {saltenv}"}


def test_a_busy_master_loses_no_answer_that_has_come(master_of):
    """A host is lost. Salt asks whether it still works at the job, and the master is too slow for that."""
    pillars = of(SITE)
    runner = master_of(pillars, **SEEN, **health_of(pillars, {"cms1": {SERVER}, "mgmt1": {AGENT}}))
    returns = runner.hosts.cmd_cli

    def cmd_cli(hosts, *arguments, **options):
        yield from returns([host for host in hosts if host != "cms2"], *arguments, **options)
        if "cms2" in hosts:
            raise SaltClientError("Salt request timed out. The master is not responding.")

    runner.hosts.cmd_cli = cmd_cli
    for only in ({}, {"pair": "cms"}):
        cms = runner.status(**only)["sites"]["east"]["cms"]
        assert (cms["health"], cms["service"]["nodes"]) == ("poor", ["cms1"])
        assert list(cms["silent"]) == ["cms2"]
        assert "cms2 can't be asked: this master takes no job" in cms["silent"]["cms2"]
