"""How a pair is, as every action with one sees it."""

import json
import time

import facts
import pytest
from masters import PAIR
from pillars import SITE
from salt.exceptions import SaltClientError
from sites_at_master import of, site_like, west

from _cmha.actions import pair as cmha_pair
from _cmha.master import client
from _cmha.pillar import site as cmha_site
from _cmha.reports import metrics, page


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


@pytest.mark.parametrize(
    ("command", "backs_off"), [("status", True), ("metrics", True), ("recover", None)]
)
def test_only_a_command_that_never_acts_has_hosts_back_off(master_of, command, backs_off):
    pillars, told = of(SITE), set()
    (health,) = health_of(pillars, {"cms1": {SERVER}, "mgmt1": {AGENT}}).values()

    def heard(host, known, **_):
        told.add(known.get("backs_off"))
        return health(host, known)

    getattr(master_of(pillars, **SEEN, **{"cmha_host.health": heard}), command)()
    assert told == {backs_off}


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
        assert (
            "cms2 can't be queried, because salt-master doesn't accept jobs"
            in cms["silent"]["cms2"]
        )


def with_more_fields(value, field):
    """The value once for each mapping in it, with one field more there."""
    if isinstance(value, dict):
        yield {**value, **field}
        for key, inner in value.items():
            yield from ({**value, key: each} for each in with_more_fields(inner, field))
    elif isinstance(value, list) and value:
        yield from ([each, *value[1:]] for each in with_more_fields(value[0], field))


@pytest.mark.parametrize("field", [{"host": "x", "findings": [1]}, {b"\xff": b"\xff"}])
def test_one_field_more_spoils_no_other_site(master_of, load_file, field):
    pillars, odd = {**of(SITE), **west()}, {}
    (health,) = health_of(pillars, {"w-cms1": {SERVER}, "w-mgmt1": {AGENT}}).values()
    answers = {"cmha_host.health": lambda host, known: odd.get(host) or health(host, known)}
    runner, outputter = master_of(pillars, **SEEN, **answers), load_file("_output/cmha.py", opts={})
    for answer in with_more_fields(facts.answer("cmha_host.health", pillar=None), field):
        odd["cms1"] = answer
        report = json.loads(json.dumps(runner.status(verbose=True), default=repr))
        assert report["sites"]["west"]["cms"]["health"] == "good"
        assert "west cms" in outputter.output(report)
        assert "west cms" in page.render(report, [], [], 0)
        assert 'site="west"' in metrics.render(report, None, 0)


@pytest.mark.parametrize(
    "function", ["cmha_roles.expect", "cmha_clients.ask", "cmha_journal.read", "cmha_host.digest"]
)
def test_no_host_keeps_status_or_history_waiting_for_ever(master_of, monkeypatch, function):
    """Salt waits as long as a host says that it still works."""
    utils = {"util.salt_internals.accepted_minions": lambda opts: {"cms1"}}
    master_of(
        of(SITE),
        utils=utils,
        **{function: lambda host: pytest.fail("it is asked without a deadline")},
    )
    late = {"cms1": client.cmha_together.LATE}
    monkeypatch.setattr(client.cmha_together, "alone", lambda hosts, job, seconds: late)
    assert client.is_late(client.ask({}, ["cms1"], function)["cms1"])
