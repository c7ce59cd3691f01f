"""How a pair is, found in what its hosts say: nothing that matters is missed, the worst comes first."""

import copy
import re

import pytest
from facts import FAILURE as MONITOR_FAILED
from facts import FLAGS as NODE
from facts import answer, as_sent, health, resource, sent

from _cmha.checks.outlook import outlook as after_a_command
from _cmha.util.findings import to_plain

PAIR = {
    "start_on_boot": "never",
    "device": None,
    "pair": "cms",
    "role": "server",
    "cluster_name": "cmf",
    "resource": "cm",
    "service": "cm-service",
    "port": 7180,
    "nodes": [
        {"id": "cms1.example.com", "name": "cms1", "address": "192.0.2.11"},
        {"id": "cms2.example.com", "name": "cms2", "address": "192.0.2.12"},
    ],
}
CMS1, CMS2 = (node["id"] for node in PAIR["nodes"])
FAILURE = {**MONITOR_FAILED, "resource": "cm"}
LEFTOVER = {"id": "cli-prefer-cm", "resource": "cm", "node": "cms2"}

SWITCH_OFF = (
    f"salt {CMS1} state.apply cmha disables the start at boot; if the warning returns, salt-run "
    "cmha.preflight names the Salt state that causes it"
)


def run_by(*nodes, **flags):
    usual = {"failed": False, "blocked": False, "managed": True}
    return resource(list(nodes), nodes=list(nodes), **{**usual, **flags})


def service(running, text="", every=30, owner=None, **more):
    said = {"running": running, "text": text, "every": every, "owner": owner}
    return {**said, "left": False, "unfit": False, **more}


def view(runs=False, **changes):
    """What a host of a good pair says, which runs the service or doesn't."""
    cluster = {
        "dc": "cms1",
        "with_quorum": True,
        "nodes": {name: {"online": True, **NODE} for name in ("cms1", "cms2")},
        "resources": {"cm": run_by("cms1")},
        "failures": [],
    }
    said = {
        "service": service(runs),
        "answers": runs,
        "survival": {"cms1": {"takes_over": "cms2", "why": []}},
    }
    return health(**{"cluster": cluster, **said, **changes})


STOPPED = view(corosync=False, cluster=None, maintenance=None, since={}, survival={})


@pytest.fixture
def judge(pure):
    def judged(facts, silent=(), **settings):
        facts = {host: as_sent(each) for host, each in facts.items()}
        return to_plain(pure("checks.status").judge({**PAIR, **settings}, facts, dict(silent)))

    return judged


@pytest.fixture
def facts():
    return {CMS1: view(runs=True), CMS2: view()}


def see(facts, **changes):
    """Both hosts see this of their cluster."""
    for each in facts.values():
        each["cluster"].update(copy.deepcopy(changes))


def documented_fields(formula, key="sites:SITE:PAIR"):
    page = (formula / "docs/scripts.md").read_text()
    return page.partition(f"| key, in `{key}` |")[2].partition("\n\n")[0]


def test_each_field_is_documented(judge, facts, formula):
    table = documented_fields(formula)
    documented = {
        name
        for line in table.splitlines()[2:]
        for name in re.findall(r"`(\w+)`", line.split("|")[1])
    }
    added_at_the_master = {"brief", "last_drill", "last_failover", "clients", "patching"}
    added_at_the_master |= {
        "last_unplanned_failover",
        "left",
        "last_failed_drill",
        "drill_lost_hosts",
        "incident",
        "is_built",
        "last_pause",
    }
    only_with_new_options = {"unproven"}  # see test_java_trial.py
    fields = {*judge(facts, device="h3"), *added_at_the_master, *only_with_new_options}
    fields |= {
        "layout",
        "moving",
        "warnings",
    }  # only with any, see test_layout.py, test_own_constraint.py and test_status_warnings.py
    assert fields == documented, "say the same in docs/scripts.md"


def test_each_field_of_a_field_is_documented(judge, formula):
    """Of those that are one thing, and of those that each node or host has."""
    facts = {host: answer("cmha_host.health", corosync=True) for host in (CMS1, CMS2)}
    report = judge(facts, device="h3", resource="cloudera-scm-server")
    for key, value in report.items():
        if not isinstance(value, dict) or not value:
            continue
        names = {"cms1", "cms2", CMS1, CMS2}
        one = next(iter(value.values())) if names & set(value) else value
        if isinstance(one, dict):
            (row,) = re.findall(rf"^\| `{key}` \| .*$", documented_fields(formula), re.MULTILINE)
            missing = set(one) - set(re.findall(r"`(\w+)`", row + documented_fields(formula, key)))
            assert not missing, f"say it in docs/scripts.md, at {key}"


@pytest.mark.parametrize("has_failed_there", [True, False])
def test_no_cleanup_is_advised_between_a_failed_try_and_its_stop(judge, has_failed_there):
    """Pacemaker lists the service as started on that node until it has stopped it."""
    obstacle = "cm has failed on cms1; fix the cause, then run crm_resource --cleanup --resource cm"
    said = {
        "self_heal": {"runs": True, "line": None},
        "survival": {"cms2": {"takes_over": None, "why": [obstacle]}},
    }
    facts = {CMS1: view(**said), CMS2: view(runs=not has_failed_there, **said)}
    nodes = ["cms1", "cms2"] if has_failed_there else ["cms1"]
    see(
        facts,
        resources={"cm": run_by("cms2", failed=has_failed_there)},
        failures=[{**FAILURE, "task": "start", "node": node} for node in nodes],
    )
    report = judge(facts)
    assert report["service"].get("is_tried_again", False) == has_failed_there
    assert ("--cleanup" in str(report["problems"])) != has_failed_there


def test_a_service_that_nobody_would_start_again(judge, facts):
    facts[CMS1]["service"] = service(True, every=None)
    report = judge(facts)
    assert report["health"] == "poor"
    assert report["problems"][0].startswith(
        "if cm dies, Pacemaker won't restart it: no enabled monitor"
    )
    see(facts, resources={"cm": run_by()})
    assert not any("if cm dies" in line for line in judge(facts)["problems"])


def test_a_service_that_needs_the_standby(judge, facts):
    facts[CMS1]["depends"] = ["if cms2 dies, cm stops on cms1, too: it needs what runs there"]
    report = judge(facts)
    assert (report["health"], report["problems"]) == ("poor", facts[CMS1]["depends"])


def test_a_cut_network_that_would_end_both_hosts_is_told_once(judge, facts):
    for each in facts.values():
        each["duel"] = ["both hosts are fenced"]
    assert judge(facts)["problems"] == ["both hosts are fenced"]


def test_a_database_on_the_active_host_dies_with_it(judge, facts):
    for each in facts.values():
        each["database"] = {"host": "cms1", "name": "scm"}
    (line,) = judge(facts)["problems"]
    assert line.startswith(f"Cloudera Manager's database is on {CMS1} itself")
    assert judge(facts, ignored=["database"])["problems"] == []


def test_two_servers_with_two_databases(judge, facts):
    facts[CMS2]["database"] = {"host": "db1.example.com", "name": "test"}
    report = judge(facts)
    assert (report["health"], len(report["problems"])) == ("poor", 1)
    assert "test at db1.example.com on cms2, so the server" in report["problems"][0]


@pytest.mark.parametrize(
    ("other", "lines"),
    [({"/dev/sbd": "77ab"}, 1), ({"/dev/sbd": "6f1c"}, 0), ({"/dev/sbd": None}, 0), ({}, 0)],
)
def test_two_disks_of_one_name(judge, facts, other, lines):
    """Of a disk that it can't read, a host tells itself."""
    facts[CMS1]["disks"], facts[CMS2]["disks"] = {"/dev/sbd": "6f1c"}, other
    found = [(each["code"], each["subject"]) for each in judge(facts)["findings"]]
    assert found == [("sbd-disk-not-shared", "/dev/sbd")] * lines


def test_a_good_pair(judge, facts):
    assert judge(facts) == {
        "health": "good",
        "fitness": {},
        "findings": [],
        "problems": [],
        "cluster_name": "cmf",
        "dc": "cms1",
        "quorum": True,
        "nodes": {"cms1": "online", "cms2": "online"},
        "service": {
            "resource": "cm",
            "nodes": ["cms1"],
            "since": "2023-11-14T22:13:20Z",
            "seen": ["cms1"],
            "answers": {"cms1": True, "cms2": False},
            "lost": [],
            "state": {
                "name": "serves",
                "nodes": ["cms1"],
                "running": ["cms1"],
                "since": "2023-11-14T22:13:20Z",
                "is_upgrading": False,
                "failures": 0,
                "is_retried": False,
                "unchecked": [],
            },
        },
        "others": [],
        "silent": {},
        "outlook": ["if cms1 dies, cm starts on cms2"],
        "served": {
            node: {
                "state": "unknown",
                "last": None,
                "watched_since": None,
                "changed": None,
                "unchecked": [],
            }
            for node in ("cms1", "cms2")
        },
        "survival": {"cms1": {"takes_over": "cms2", "why": []}},
        "twice": [],
        "depends": [],
        "fencing": {
            "on": False,
            "devices": {},
            "stopped": [],
            "last": {},
            "unclean": [],
            "to_be_ended": [],
            "unable": {},
        },
        "failures": [],
        "leftovers": [],
        "maintenance": "off",
        "paused": None,
        "drift": {},
        "at_boot": {},
        "device": {},
        "pacemaker": {},
        "hangs": {},
        "unable": {},
        "unsure": {},
        "wrong": {},
        "hosts": {
            host: {
                "node": node,
                "cloudera": {"cloudera-manager-server": "7.4.4"},
                "certificates": {"/etc/db-ca.pem": 10**10},
                "booted": "2023-11-14T22:13:20Z",
                "corosync": "3.1.7",
                "pacemaker": None,
            }
            for host, node in ((CMS1, "cms1"), (CMS2, "cms2"))
        },
    }


@pytest.mark.parametrize(
    ("resources", "where"),
    [
        ({}, "no host"),
        ({"cm": run_by()}, "no host"),
        ({"cm": run_by("cms1", "cms2")}, "cms1 and cms2"),
    ],
)
def test_a_service_that_does_not_run_once(judge, facts, resources, where):
    see(facts, resources=resources)
    for host, each in facts.items():
        each["service"] = service(host.partition(".")[0] in where)
        each["answers"] = each["service"]["running"]
    report = judge(facts)
    stop = "; stop it on one of them: service cm-service stop" if "and" in where else ""
    assert (report["health"], report["problems"]) == (
        "bad",
        [f"cm runs on {where}{stop}"],
    )
    assert report["service"]["since"] is None


@pytest.mark.parametrize(
    ("change", "line"),
    [
        ({"with_quorum": False}, "the cluster has no quorum"),
        ({"dc": None}, "the cluster has no designated controller (DC)"),
    ],
)
def test_a_cluster_that_can_not_act_is_bad(judge, facts, change, line):
    see(facts, **change)
    report = judge(facts)
    assert (report["health"], report["problems"]) == ("bad", [line])


def test_a_pair_that_goes_on_without_quorum_is_poor(judge, facts):
    """As on Corosync 1.x, where two nodes need each other for quorum."""
    see(facts, with_quorum=False, goes_on=True)
    report = judge(facts)
    assert (report["health"], report["problems"]) == (
        "poor",
        ["the cluster has no quorum, but keeps running (no-quorum-policy)"],
    )


# --- hosts ---------------------------------------------------------------------------------------


def alone(facts, here, other):
    """A host that sees itself alone, with the service."""
    cluster = facts[here]["cluster"]
    mine, theirs = here.partition(".")[0], other.partition(".")[0]
    cluster["dc"] = mine
    cluster["nodes"][theirs]["online"] = False
    cluster["resources"] = {"cm": run_by(mine)}
    facts[here]["service"] = service(True)


def test_each_host_sees_itself_alone(judge, facts):
    alone(facts, CMS1, CMS2)
    alone(facts, CMS2, CMS1)
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"][0] == (
        f"the hosts disagree: {CMS1} sees cm on cms1; {CMS2} sees cm on cms2. Is the network between them "
        "cut?"
    )


@pytest.mark.parametrize(
    "worse", [{"with_quorum": False}, {"dc": None}, {"nodes": {"cms2": {"online": True, **NODE}}}]
)
@pytest.mark.parametrize("turned", [False, True])
def test_the_view_that_counts(judge, facts, worse, turned):
    """Of the partition with quorum, with a DC, with more nodes; whoever is asked first."""
    facts[CMS2]["cluster"].update(worse)
    report = judge(dict(reversed(facts.items())) if turned else facts)
    assert (report["dc"], report["quorum"]) == ("cms1", True)
    assert report["nodes"] == {"cms1": "online", "cms2": "online"}


def test_two_versions_of_pacemaker(judge, facts):
    facts[CMS1]["pacemaker"] = {"version": "3.0.0", "feature_set": "3.20.0"}
    facts[CMS2]["pacemaker"] = {"version": "2.1.5", "feature_set": "3.16.1"}
    report = judge(facts)
    (line,) = report["problems"]
    assert report["health"] == "poor"
    assert line.startswith(f"{CMS2} has Pacemaker 2.1.5, and {CMS1} has 3.0.0: if {CMS2} leaves")
    see(facts, nodes={"cms1": {"online": True, **NODE}, "cms2": {"online": False, **NODE}})
    assert any(f"too old to rejoin {CMS1}" in line for line in judge(facts)["problems"])


def test_a_stopped_host(judge, facts):
    facts[CMS2] = STOPPED
    facts[CMS1]["cluster"]["nodes"]["cms2"]["online"] = False
    report = judge(facts)
    assert report["nodes"] == {"cms1": "online", "cms2": "stopped"}
    assert (report["health"], report["problems"]) == (
        "poor",
        [
            "the cluster is stopped on cms2 (last boot: 2023-11-14T22:13:20Z), so the service can't fail "
            f"over to cms2; salt-run cmha.rejoin node={CMS2} shows why; add confirm=True to start the cluster"
        ],
    )


@pytest.mark.parametrize(
    ("host", "runs", "health"), [(CMS1, False, "poor"), (CMS2, False, "poor"), (CMS2, True, "bad")]
)
def test_a_copy_of_a_host_is_not_told_to_rejoin(judge, facts, host, runs, health):
    facts[host] = {**STOPPED, "service": service(runs)}
    report = judge(facts)
    assert report["health"] == health
    assert "may be using this minion id" in report["silent"][host]
    assert report["silent"][host] in report["problems"]
    assert "rejoin" not in str(report["problems"])


@pytest.mark.parametrize(
    ("host", "there", "said"),
    [
        (CMS1, service(True), "runs on cms1, outside the cluster"),
        (CMS2, service(None, "roles run", left=True), "are still running on cms2: roles run"),
    ],
)
def test_whatever_runs_on_a_copy_is_bad(judge, facts, host, there, said):
    facts[host] = {**STOPPED, "service": there}
    report = judge(facts)
    assert report["health"] == "bad"
    assert said in report["problems"][0]


@pytest.mark.parametrize(
    ("node", "dc"), [({"unclean": True}, "cms1"), ({"shutdown": True}, "cms1"), ({}, None)]
)
def test_a_host_whose_peer_is_about_to_miss_it_is_no_copy(judge, facts, node, dc):
    facts[CMS2] = STOPPED
    facts[CMS1]["cluster"]["nodes"]["cms2"].update(node)
    facts[CMS1]["cluster"]["dc"] = dc
    report = judge(facts)
    assert (report["nodes"]["cms2"], report["silent"]) == ("stopped", {})


def test_a_host_where_only_corosync_runs_is_not_called_stopped(judge, facts):
    facts[CMS2] = {**STOPPED, "corosync": True}
    (line,) = judge(facts)["problems"]
    assert line.startswith("Corosync runs on cms2, but Pacemaker doesn't")
    assert "the node hasn't joined" in line
    assert f"cmha.rejoin node={CMS2} confirm=True" in line


def test_a_stopped_host_that_says_when_it_has_booted(judge, facts):
    facts[CMS1]["cluster"]["nodes"]["cms2"]["online"] = False
    facts[CMS2] = {**STOPPED, "host": {"booted": 1_700_000_000, "corosync": "3.1.7"}}
    report = judge(facts)
    (line,) = report["problems"]
    assert line.startswith(
        "the cluster is stopped on cms2 (last boot: 2023-11-14T22:13:20Z), so the service can't fail over"
    )
    assert report["hosts"][CMS2] == {
        "node": "cms2",
        "booted": "2023-11-14T22:13:20Z",
        "cloudera": {"cloudera-manager-server": "7.4.4"},
        "certificates": {"/etc/db-ca.pem": 10**10},
        "corosync": "3.1.7",
        "pacemaker": None,
    }


NOBODY_ASKED = f"if cms1 dies, cm starts on cms2, but {CMS2} can't be checked"


def test_a_silent_host(judge, facts):
    del facts[CMS2]
    report = judge(facts, {CMS2: "no answer"})
    assert report["nodes"] == {"cms1": "online", "cms2": "silent"}
    assert report["health"] == "poor"
    assert report["problems"] == [f"{CMS2}: no answer", NOBODY_ASKED]


def test_both_hosts_silent(judge):
    report = judge({}, {CMS1: "no answer", CMS2: "no key"})
    assert report["health"] == "unknown"
    assert report["nodes"] == {"cms1": "silent", "cms2": "silent"}
    assert (report["dc"], report["quorum"], report["service"]["nodes"]) == (None, None, [])
    assert ["no answer" in line or "no key" in line for line in report["problems"]] == [True, True]


def test_both_hosts_stopped(judge):
    report = judge({CMS1: STOPPED, CMS2: STOPPED})
    (line,) = report["problems"]
    assert report["health"] == "bad"
    assert line.startswith("the cluster cmf runs on no host; salt-run state.orch cmha.orchestrate")


def test_of_one_stopped_and_one_silent_nobody_knows(judge):
    report = judge({CMS1: STOPPED}, {CMS2: "no answer"})
    assert report["health"] == "unknown"
    assert report["nodes"] == {"cms1": "stopped", "cms2": "silent"}
    assert "no answer" in report["problems"][0]


@pytest.mark.parametrize(
    ("seen", "state"),
    [
        ({"online": True, "pending": True, "standby": True}, "pending"),
        ({"online": True, "standby": True}, "standby"),
        ({"online": True, "maintenance": True}, "in maintenance"),
        ({"online": True, "shutdown": True}, "shutting down"),
        ({"online": True, "unclean": True}, "unclean"),
        ({"online": False}, "offline"),
        ({"online": False, "unclean": True}, "unclean"),
        (None, "offline"),
    ],
)
def test_a_node_that_is_not_fit(judge, facts, seen, state):
    nodes = {"cms1": {"online": True, **NODE}}
    see(facts, nodes={**nodes, "cms2": {**NODE, **seen}} if seen else nodes)
    report = judge(facts)
    assert report["nodes"]["cms2"] == state
    assert (report["health"], report["problems"]) == ("poor", [f"cms2 is {state}"])


@pytest.mark.parametrize(
    ("here", "there", "one", "other"),
    [
        ({"dc": "cms1"}, {"dc": "cms2"}, "cms1 and quorum", "cms2 and quorum"),
        ({}, {"with_quorum": False}, "cms1 and quorum", "cms1 and no quorum"),
    ],
)
def test_a_cut_that_nobody_has_acted_on_yet(judge, facts, here, there, one, other):  # noqa: PLR0917
    """Where fencing takes its time, both still list the service where it was."""
    facts[CMS1]["cluster"].update(here)
    facts[CMS2]["cluster"].update(there)
    report = judge(facts)
    assert report["health"] == "poor"
    one, other = (each.replace(" and ", " as the DC and has ") for each in (one, other))
    said = f"{CMS1} sees {one}; {CMS2} sees {other}"
    assert f"the hosts disagree: {said}. Is the network between them cut?" in report["problems"]


def test_a_service_on_a_third_node(judge, facts):
    see(facts, resources={"cm": run_by("x3")})
    for each in facts.values():
        each.update(service=service(False), answers=False)
    report = judge(facts)
    assert report["health"] == "bad"
    assert "cm runs on x3, which isn't a node of this pair" in report["problems"][0]


@pytest.mark.parametrize(
    ("fact", "says"),
    [
        ({"answers": True}, "port 7180 of cms2 answers HTTP requests, although cm shouldn't run"),
        (
            {"answers": True, "service": None, "unable": ["no /etc/init.d/cm"]},
            "port 7180 of cms2 answers HTTP",
        ),
        (
            {"frozen": "its process 5 is stopped", "frozen_pid": 5, "service": None},
            "cm hangs on cms2, where it shouldn't be running: its process 5 is stopped; stop the leftover "
            "processes on that host",
        ),
    ],
)
def test_a_second_one_that_its_own_script_does_not_see(judge, facts, fact, says):
    if "service" in fact:
        fact = {**fact, "service": service(None)}
    facts[CMS2].update(fact)
    report = judge(facts, port=7180)
    assert report["health"] == "bad"
    assert report["problems"][0].startswith(says)


def test_maintenance_mode_that_began_after_the_forecast(judge, facts):
    facts[CMS1]["maintenance"] = {"on": True, "ours": False, "before": None}
    (foreseen,) = judge(facts)["survival"].values()
    assert foreseen["takes_over"] is None


# --- what else isn't as it should be -------------------------------------------------------------


@pytest.mark.parametrize(
    ("change", "says", "remedy"),
    [
        (
            {"leftovers": [LEFTOVER]},
            "a move left behind the constraint cli-prefer-cm, which pins cm to cms2 or bans it from "
            "that node",
            "crm_resource --clear --resource cm",
        ),
        (
            {"maintenance": {"on": True, "ours": True, "before": None}},
            "if cms1 dies, cm can't fail over: cmha's maintenance mode is on: nothing fails over",
            "run the orchestration, which ends",
        ),
        (
            {"maintenance": {"on": True, "ours": False, "before": None}},
            "if cms1 dies, cm can't fail over: maintenance mode is on, and was set outside cmha: "
            "nothing fails over",
            "When that work is done: salt-run cmha.resume cms",
        ),
        ({"drift": ["package x is 1"]}, f"{CMS1}: package x is 1;", "salt-run cmha.plan"),
        ({"at_boot": ["corosync"]}, f"{CMS1}: corosync starts at boot;", "state.apply cmha"),
        (
            {"device": {"state": "Connect failed", "tls": False, "votes": False}},
            f"{CMS1}: the quorum device doesn't vote (Connect failed);",
            "corosync-qnetd",
        ),
        (
            {"at_boot": ["corosync", "pacemaker"]},
            f"{CMS1}: corosync and pacemaker start at boot;",
            "state.apply cmha",
        ),
    ],
)
def test_the_service_runs_and_something_is_wrong(judge, facts, change, says, remedy):
    facts[CMS1].update(change)
    report = judge(facts)
    (line,) = report["problems"]
    assert report["health"] == "poor"
    assert line.startswith(says)
    assert remedy in line


def test_a_device_that_votes(judge, facts):
    votes = {"state": "Connected", "tls": True, "votes": True}
    facts[CMS1]["device"] = votes
    report = judge(facts)
    assert (report["health"], report["device"]) == ("good", {CMS1: votes})


def test_a_failure(judge, facts):
    see(facts, failures=[FAILURE])
    report = judge(facts)
    assert (report["health"], report["failures"]) == ("poor", [FAILURE])
    assert report["problems"] == [
        "cm: monitor failed on cms2: not running (2026-11-24); see journalctl -u pacemaker on that host, "
        "fix the cause, then run crm_resource --cleanup --resource cm; the service may then move back to "
        "cms2"
    ]


@pytest.mark.parametrize(
    ("seen", "said"),
    [
        ({"on": True, "ours": True}, "cmha"),
        ({"on": True, "ours": False}, "somebody"),
        # ended by hand
        ({"on": False, "ours": True}, "off"),
    ],
)
def test_whose_maintenance_mode(judge, facts, seen, said):
    for each in facts.values():
        each["maintenance"] = seen
    assert judge(facts)["maintenance"] == said


def test_drift_and_start_at_boot_are_told_by_host(judge, facts):
    facts[CMS2].update(drift=["x"], at_boot=["corosync"])
    report = judge(facts)
    assert (report["drift"], report["at_boot"]) == ({CMS2: ["x"]}, {CMS2: ["corosync"]})


def test_one_command_ends_the_start_at_boot_on_both_hosts(judge, facts):
    facts[CMS1]["at_boot"] = facts[CMS2]["at_boot"] = ["cm"]
    advice = {each["advice"].partition(" disables")[0] for each in judge(facts)["findings"]}
    assert advice == {f"salt -L {CMS1},{CMS2} state.apply cmha"}


@pytest.mark.parametrize(
    ("setting", "does", "says"),
    [
        ("never", ["cmha-boot"], [f"cmha-boot starts at boot; {SWITCH_OFF}"]),
        ("after_clean_shutdown", ["cmha-boot"], []),
        (
            "after_clean_shutdown",
            ["pacemaker"],
            [
                f"pacemaker starts at boot; {SWITCH_OFF}",
                "cmha-boot doesn't start at boot (start_on_boot: after_clean_shutdown); run a highstate "
                "to enable the start at boot",
            ],
        ),
        ("always", ["corosync", "pacemaker"], []),
        (
            "always",
            ["corosync", "cm"],
            [
                f"cm starts at boot; {SWITCH_OFF}",
                "pacemaker doesn't start at boot (start_on_boot: always); run a highstate to enable the "
                "start at boot",
            ],
        ),
    ],
)
def test_what_starts_at_boot_is_what_pillar_says(judge, facts, setting, does, says):
    shall = {
        "never": [],
        "after_clean_shutdown": ["cmha-boot"],
        "always": ["corosync", "pacemaker"],
    }
    facts[CMS1]["at_boot"], facts[CMS2]["at_boot"] = does, shall[setting]
    report = judge(facts, start_on_boot=setting)
    assert report["problems"] == [f"{CMS1}: {line}" for line in says]


def test_a_silent_host_is_not_said_to_lack_anything_at_boot(judge, facts):
    facts[CMS1]["at_boot"] = ["cmha-boot"]
    del facts[CMS2]
    report = judge(facts, silent={CMS2: "doesn't answer"}, start_on_boot="after_clean_shutdown")
    assert report["problems"] == [f"{CMS2}: doesn't answer", NOBODY_ASKED]


def test_what_to_do_about_drift_is_said_once_for_a_host(judge, facts):
    own = "a device is old; stonith_admin --deregister it"
    old = sent("pillar-drift", "a device is old", advice="stonith_admin --deregister it")
    facts[CMS1].update(drift=["x", "y", old])
    facts[CMS2].update(drift=[old])
    assert judge(facts)["problems"] == [
        f"{CMS1}: x",
        f"{CMS1}: y; salt-run cmha.plan shows what an orchestration would change",
        f"{CMS1}: {own}",
        f"{CMS2}: {own}",
    ]


def test_a_stopped_host_drifts_too(judge, facts):
    facts[CMS1]["cluster"]["nodes"]["cms2"]["online"] = False
    facts[CMS2] = {**STOPPED, "drift": ["x"]}
    assert f"{CMS2}: x" in judge(facts)["problems"]


def test_the_worst_comes_first(judge, facts):
    facts[CMS1].update(leftovers=[LEFTOVER], drift=["drift"], at_boot=["corosync"])
    for each in facts.values():
        each["survival"] = {}
    see(
        facts,
        resources={},
        with_quorum=False,
        failures=[FAILURE],
        nodes={"cms1": {"online": True, **NODE}, "cms2": {**NODE, "online": False}},
    )
    facts[CMS1]["maintenance"] = {"on": True, "ours": True}
    order = (
        "cm runs on no host",
        "the cluster has no quorum",
        "cm runs on cms1, but Pacemaker isn't aware of that",
        "cms2 is offline",
        "cm: monitor failed",
        "a move left",
        "cmha's maintenance mode",
        f"{CMS1}: drift",
        f"{CMS1}: corosync starts",
    )
    problems = judge(facts)["problems"]
    assert len(problems) == len(order)
    assert all(line.startswith(begin) for line, begin in zip(problems, order))


@pytest.mark.parametrize("since", [{}, {"cms1": None}, {"cms1": 0}])
def test_nobody_remembers_since_when(judge, facts, since):
    for each in facts.values():
        each["since"] = since
    assert judge(facts)["service"]["since"] is None


def test_a_silent_host_is_told_beside_a_cluster_without_a_dc(judge, facts):
    del facts[CMS2]
    facts[CMS1]["cluster"]["dc"] = None
    problems = judge(facts, {CMS2: "no answer"})["problems"]
    assert any("no answer" in line for line in problems)


# --- where the service really is, and whether it answers -----------------------------------------


@pytest.mark.parametrize(
    ("here", "there", "line"),
    [
        (
            {},
            {"service": service(True)},
            "cm runs on cms2 too, but Pacemaker isn't aware of that; stop it on cms2: service cm-service "
            "stop",
        ),
        (
            {},
            {**STOPPED, "service": service(True)},
            "cm runs on cms2, outside the cluster, and on cms1; stop it on cms2: service cm-service stop",
        ),
        (
            {"service": service(False)},
            {},
            "cm doesn't run on cms1, though Pacemaker lists it as started; Pacemaker will detect the "
            "failure within 30 s",
        ),
        (
            {"service": service(False, every=None)},
            {},
            "cm doesn't run on cms1, though Pacemaker lists it as started; Pacemaker won't restart it",
        ),
        (
            {"service": service(False, owner="cms9")},
            {},
            "cm doesn't run on cms1, though Pacemaker lists it as started; Pacemaker will detect the "
            "failure within 30 s; the server's log says: the database is owned by cms9",
        ),
        (
            {"answers": False},
            {},
            "cm doesn't answer on port 7180 of cms1; it has been running since 2023-11-14T22:13:20Z and",
        ),
        (
            {"frozen": "its process 7 is stopped", "frozen_pid": 7},
            {},
            "cm hangs on cms1: its process 7 is stopped; on cms1: kill -CONT 7; if the process still hangs, "
            "kill",
        ),
    ],
)
def test_what_pacemaker_does_not_know(judge, facts, here, there, line):
    facts[CMS1].update(here)
    facts[CMS2].update(there)
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"][0].startswith(line)


def test_on_each_side_of_a_cut_network_one_runs(judge, facts):
    """Neither Pacemaker sees the other one, so what it is told there ends nothing."""
    facts[CMS2]["service"] = service(True)
    facts[CMS2]["cluster"].update(dc="cms2", resources={"cm": run_by("cms2")})
    problems = judge(facts)["problems"]
    assert "Is the network between them cut?" in problems[0]
    assert problems[1] == (
        "cm runs on cms2 too, in a separate cluster partition (split brain); stop it on cms2: service "
        "pacemaker stop. Then fix the network, and rejoin cms2"
    )
    assert not any("--refresh" in line for line in problems)


def test_of_two_that_run_the_later_one_is_to_be_stopped(judge, facts):
    facts[CMS2]["service"] = service(True)
    facts[CMS2]["cluster"].update(dc="cms2", resources={"cm": run_by("cms2")})
    facts[CMS1]["since"], facts[CMS2]["since"] = {"cms1": 2_000}, {"cms2": 1_000}
    assert "; stop it on cms1: service pacemaker stop" in judge(facts)["problems"][1]


def test_cloudera_agents_script_would_leave_the_roles_running(judge, facts):
    facts[CMS2].update(service=service(True))
    line = judge(facts, role="agent")["problems"][0]
    assert "; stop it on cms2: /usr/lib/ocf/resource.d/cm/agent stop (if that file is" in line
    assert "service " not in line


def test_roles_that_are_left_end_by_the_resource_agent(judge, facts):
    facts[CMS2].update(service=service(None, LEFT, left=True))
    (line,) = judge(facts, role="agent")["problems"]
    assert "; stop them on that host: /usr/lib/ocf/resource.d/cm/agent stop" in line


HANGING = {**STOPPED, "hangs": ["pacemakerd hangs: it is stopped"], "service": service(True)}


def test_who_runs_it_while_its_cluster_hangs(judge, facts):
    facts[CMS2].update(HANGING)
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"][0] == (
        "cm runs on cms2 too, and the cluster on that host doesn't respond; stop it on cms2: service "
        "cm-service stop"
    )


def test_who_alone_runs_it_while_its_cluster_hangs(judge, facts):
    facts[CMS1].update(HANGING)
    facts[CMS2].update(STOPPED)
    report = judge(facts)
    assert report["health"] == "unknown"
    assert report["problems"][0] == f"{CMS1}: pacemakerd hangs: it is stopped"
    assert not any("outside the cluster" in line for line in report["problems"])


def test_who_runs_it_is_seen_by_the_hosts_themselves(judge, facts):
    facts[CMS2].update(service=service(True), answers=True)
    found = judge(facts)["service"]
    assert (found["nodes"], found["seen"]) == (["cms1"], ["cms1", "cms2"])
    assert found["answers"] == {"cms1": True, "cms2": True}


def test_nobody_can_tell_whether_it_runs(judge, facts):
    facts[CMS2]["service"] = service(None, "exit code 4")
    assert judge(facts)["service"]["seen"] == ["cms1"]


def test_a_service_without_a_port_answers_nobody(judge, facts):
    for each in facts.values():
        each["answers"] = None
    report = judge(facts)
    assert (report["health"], report["service"]["answers"]) == ("good", {})


@pytest.mark.parametrize(
    ("flags", "says"),
    [
        ({"blocked": True}, "is blocked"),
        ({}, "Pacemaker is recovering it"),
        ({"managed": False}, "is unmanaged, so Pacemaker won't recover it"),
        # so it is after a stop that failed
        ({"managed": False, "blocked": True}, "is blocked"),
    ],
)
def test_a_resource_that_has_failed(judge, facts, flags, says):
    see(facts, resources={"cm": run_by("cms1", failed=True, **flags)})
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"][0].startswith("cm has failed on cms1")
    assert says in report["problems"][0]


# --- what would happen ---------------------------------------------------------------------------


def test_a_pair_that_would_not_survive(judge, facts):
    foreseen = {"cms1": {"takes_over": None, "why": ["the constraint x is in the way", "y"]}}
    for each in facts.values():
        each["survival"] = foreseen
    report = judge(facts)
    assert (report["health"], report["survival"]) == ("poor", foreseen)
    assert report["problems"] == [
        "if cms1 dies, cm can't fail over: the constraint x is in the way; y"
    ]


@pytest.mark.parametrize("field", ["unable", "hangs"])
def test_a_host_that_could_not_take_over(judge, facts, field):
    facts[CMS2][field] = ["no agent"]
    report = judge(facts)
    assert report["health"] == "poor"
    assert report["survival"] == {"cms1": {"takes_over": None, "why": [f"{CMS2}: no agent"]}}
    assert report[field] == {CMS2: ["no agent"]}
    assert report["problems"] == [f"if cms1 dies, cm can't fail over: {CMS2}: no agent"]


def test_what_the_active_host_lacks_is_no_hindrance(judge, facts):
    facts[CMS1]["unable"] = ["no agent"]
    report = judge(facts)
    assert report["survival"]["cms1"]["takes_over"] == "cms2"


def test_why_is_not_said_twice(judge, facts):
    see(facts, nodes={"cms1": {"online": True, **NODE}, "cms2": {**NODE, "online": False}})
    for each in facts.values():
        offline = sent("node-not-online", "cms2 is offline", "cms2")
        each["survival"] = {"cms1": {"takes_over": None, "why": [offline]}}
    assert judge(facts)["problems"] == ["if cms1 dies, cm can't fail over: cms2 is offline"]


def test_nobody_can_tell_what_would_happen(judge, facts):
    facts[CMS1].update(survival={}, unsure="crm_simulate fails")
    facts[CMS2].update(survival={}, unsure="crm_simulate fails")
    report = judge(facts)
    assert (report["health"], report["problems"]) == (
        "poor",
        ["cmha can't predict a failover: crm_simulate fails"],
    )


LEFT = "agent monitor on cms2 answers neither running nor stopped: exit code 1, left behind"


def test_something_of_the_service_is_left_on_the_other_host(judge, facts):
    facts[CMS2].update(service=service(None, LEFT, left=True))
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"] == [
        f"processes of cm are still running on cms2: {LEFT}; stop the leftover processes on that host"
    ]


def test_it_has_failed_and_pacemaker_has_not_looked(judge, facts):
    facts[CMS1].update(service=service(None, LEFT, left=True), answers=None)
    report = judge(facts)
    assert report["health"] == "bad"
    assert report["problems"] == [
        f"cm has failed on cms1, though Pacemaker lists it as started: {LEFT}; Pacemaker will detect the "
        "failure within 30 s; see journalctl -u pacemaker there"
    ]


@pytest.mark.parametrize("host", [CMS1, CMS2])
def test_a_host_that_can_not_tell_whether_it_runs(judge, facts, host):
    facts[host].update(service=service(None, "exit code 4, unknown"))
    report = judge(facts)
    assert report["health"] == "poor"
    name = {CMS1: "cms1", CMS2: "cms2"}[host]
    assert report["problems"] == [
        f"cmha can't determine whether cm runs on {name}: exit code 4, unknown"
    ]


def test_of_an_agent_that_can_not_be_asked_others_tell(judge, facts):
    facts[CMS2].update(
        service=service(None, "is not there", unfit=True), unable=["lsb:cm isn't there"]
    )
    assert judge(facts)["problems"] == [
        f"if cms1 dies, cm can't fail over: {CMS2}: lsb:cm isn't there"
    ]


def test_of_one_that_hangs_it_is_said_that_it_hangs(judge, facts):
    facts[CMS1].update(
        service=service(None, LEFT, left=True),
        answers=None,
        frozen="its process 7 is stopped",
        frozen_pid=7,
    )
    assert judge(facts)["problems"] == [
        "cm hangs on cms1: its process 7 is stopped; on cms1: kill -CONT 7; if the process still hangs, "
        "kill -KILL 7, and Pacemaker restarts the service"
    ]


def test_what_is_advised_is_for_this_site(judge, facts):
    """Another one may have a pair of that name, which is well."""
    facts[CMS1].update(
        service=service(None, LEFT, left=True),
        answers=None,
        frozen="its process 7 is stopped",
        frozen_pid=7,
    )
    facts[CMS1].update(frozen=None, frozen_pid=None, answers=False, service=service(True))
    (line,) = judge(facts, site="east")["problems"]
    assert line.endswith("salt-run cmha.failover cms site=east")
    (line,) = judge({CMS1: STOPPED, CMS2: STOPPED}, site="east")["problems"]
    # without the pair, a lost host of another pair would keep it from being begun
    assert (
        "cmha.orchestrate pillar='{cmha_only: {sites: east, pair: cms}}' starts the cluster" in line
    )


def test_the_host_that_would_act_can_not_tell(judge, facts):
    """The one that would be dead then doesn't know it better."""
    facts[CMS2].update(survival={}, unsure="stonith_admin fails")
    report = judge(facts)
    assert (report["health"], report["survival"]) == ("poor", {})
    assert report["problems"] == ["cmha can't predict a failover: stonith_admin fails"]


def test_no_host_says_what_would_happen(judge, facts):
    for each in facts.values():
        each["survival"] = {}
    assert judge(facts)["problems"] == ["cmha can't predict a failover: no host sent a forecast"]


def test_a_daemon_that_hangs(judge, facts):
    facts[CMS1].update(hangs=["pacemakerd hangs: it is stopped"], cluster=None, survival={})
    report = judge(facts)
    assert (report["health"], report["nodes"]["cms1"]) == ("poor", "online")
    assert f"{CMS1}: pacemakerd hangs: it is stopped" in report["problems"]


def test_a_daemon_that_only_watches_hinders_nobody(judge, facts):
    stopped = sent("daemon-stopped", "pacemakerd hangs: it is stopped", "pacemakerd")
    facts[CMS2].update(hangs=[stopped], cluster=None, survival={})
    report = judge(facts)
    assert report["survival"]["cms1"]["takes_over"] == "cms2"
    assert report["problems"] == [f"{CMS2}: pacemakerd hangs: it is stopped"]
    assert report["health"] == "poor"


def test_daemons_that_hang_on_both(judge, facts):
    for each in facts.values():
        each.update(hangs=["corosync hangs: it is stopped"], cluster=None, survival={})
    facts[CMS1]["service"] = facts[CMS2]["service"] = service(False)
    report = judge(facts)
    assert report["health"] == "unknown"
    assert report["problems"][0] == f"{CMS1}: corosync hangs: it is stopped"


def test_a_wrong_pillar_hides_nothing(judge, facts):
    facts[CMS1].update(wrong=["pillar cmha:x: no"], at_boot=None)
    report = judge(facts)
    assert (report["health"], report["problems"]) == ("poor", [f"{CMS1}: pillar cmha:x: no"])
    assert report["service"]["nodes"] == ["cms1"]


def test_while_a_daemon_is_replaced_nobody_takes_over(judge, facts):
    """It may take the controller along, which never learns then that the other node has died."""
    facts[CMS2]["recovers"] = ["pacemaker-execd hangs: it is stopped; pacemakerd replaces it"]
    report = judge(facts)
    assert (report["health"], report["survival"]["cms1"]["takes_over"]) == ("poor", None)
    assert report["problems"] == [
        f"if cms1 dies, cm can't fail over: {CMS2}: pacemaker-execd hangs: it is stopped; pacemakerd "
        "replaces it"
    ]


class Silence(str):
    """What a master says of a host that is merely silent."""

    state = "silent"


@pytest.mark.parametrize(
    ("online", "says"),
    [
        (True, f"{CMS2} doesn't answer this master, but {CMS1} sees it online"),
        (False, f"{CMS2} doesn't answer this master, and {CMS1} sees it offline"),
    ],
)
def test_a_silent_host_that_its_peer_knows(judge, facts, online, says):
    del facts[CMS2]
    facts[CMS1]["cluster"]["nodes"]["cms2"]["online"] = online
    report = judge(facts, {CMS2: Silence("mute")})
    assert report["silent"][CMS2].startswith(says)
    assert report["silent"][CMS2] in report["problems"]


def test_a_silent_host_whose_peer_is_silent_too(judge):
    report = judge({}, {CMS1: Silence("mute"), CMS2: Silence("mute")})
    assert report["problems"][1] == (
        f"{CMS2} doesn't answer this master, and {CMS1} can't report the state of {CMS2} either; check that "
        f"{CMS2} is up and that its salt-minion is running"
    )


def test_the_host_that_is_left_is_the_one_that_acts(judge, facts):
    facts[CMS2]["survival"] = {"cms1": {"takes_over": None, "why": ["no quorum"]}}
    assert judge(facts)["survival"] == {"cms1": {"takes_over": None, "why": ["no quorum"]}}
    facts[CMS1]["survival"], facts[CMS2]["survival"] = (
        facts[CMS2]["survival"],
        facts[CMS1]["survival"],
    )
    assert judge(facts)["survival"]["cms1"]["takes_over"] == "cms2"


# --- fencing -------------------------------------------------------------------------------------


LOG = "see journalctl -u pacemaker there"
TWICE = (
    "if the network between cms1 and cms2 is cut, cm runs on both: neither is fenced first, and no quorum "
    "device breaks the tie"
)


def test_a_cut_that_leaves_two_is_said_by_status_alone(judge, facts):
    for each in facts.values():
        each["twice"] = ["cms1", "cms2"]
    report = judge(facts)
    assert (report["health"], report["twice"]) == ("good", ["cms1", "cms2"])
    assert report["outlook"] == ["if cms1 dies, cm starts on cms2", TWICE]
    assert after_a_command(report) == ["if cms1 dies, cm starts on cms2"]


def test_where_nobody_takes_over_nothing_runs_twice(judge, facts):
    for each in facts.values():
        each["twice"] = ["cms1", "cms2"]
        each["maintenance"] = {"on": True, "ours": False, "before": None}
    report = judge(facts)
    assert (report["twice"], report["outlook"]) == ([], [])


EVENT = {
    "node": "cms1",
    "action": "reboot",
    "status": "success",
    "by": "cms2",
    "asked_by": "pacemaker-controld.1 on cms2",
    "reason": None,
    "when": "noon",
}


def fenced_by(*where):
    return {**run_by(*where), "agent": "stonith:fence_ipmilan"}


def test_devices_and_who_was_fenced_last(judge, facts):
    devices = {"fence-cms1": fenced_by("cms2"), "fence-cms2": fenced_by("cms1")}
    see(
        facts,
        resources={"cm": run_by("cms1"), **devices},
        fencing=True,
        fencings=[EVENT, {**EVENT, "status": "failed", "when": "before"}],
    )
    report = judge(facts)
    assert report["problems"] == []
    assert report["fencing"] == {
        "on": True,
        "devices": {"fence-cms1": ["cms2"], "fence-cms2": ["cms1"]},
        "stopped": [],
        "last": {"cms1": {name: value for name, value in EVENT.items() if name != "node"}},
        "unclean": [],
        "to_be_ended": [],
        "unable": {},
    }


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        (
            {"status": "failed", "reason": "no route"},
            "cms1 could not be fenced (reboot) at noon by cms2, requested by pacemaker-controld.1 on cms2: "
            "no route; fix the cause, then run stonith_admin --cleanup --history cms1",
        ),
        (
            {"status": "pending", "by": None, "when": None},
            "cms1 is being fenced (reboot), requested by pacemaker-controld.1 on cms2",
        ),
    ],
)
def test_a_fencing_that_failed_or_goes_on(judge, facts, changes, said):
    see(facts, fencing=True, fencings=[{**EVENT, **changes}])
    report = judge(facts)
    assert (report["health"], report["problems"]) == ("poor", [said])


def test_a_device_that_runs_nowhere(judge, facts):
    see(facts, resources={"cm": run_by("cms1"), "fence-cms1": fenced_by()}, fencing=True)
    (problem,) = judge(facts)["problems"]
    assert problem.startswith(
        "the fence device fence-cms1 isn't started on any node, so Pacemaker doesn't monitor"
    )
    see(facts, fencing=False)
    assert judge(facts)["problems"] == []
    # in maintenance mode it can't be started
    facts[CMS1]["maintenance"] = {"on": True, "ours": True}
    see(facts, resources={"cm": run_by("cms1"), "fence-cms1": fenced_by()}, fencing=True)
    assert not [line for line in judge(facts)["problems"] if "isn't started on any node" in line]
    facts[CMS1]["maintenance"] = {"on": False, "ours": False}
    # it may not run on the node that it fences, and the other one is off
    alone = {name: {**NODE, "online": name == "cms1"} for name in ("cms1", "cms2")}
    see(facts, fencing=True, nodes=alone)
    assert not [line for line in judge(facts)["problems"] if "isn't started on any node" in line]


def test_an_active_host_that_could_not_fence_the_other(judge, facts, pure):
    see(facts, fencing=True)
    facts[CMS1]["unfenced"] = ["no fence device that answers can fence cms2: x"]
    report = judge(facts)
    said = f"{CMS1}: no fence device that answers can fence cms2: x"
    assert (report["health"], report["problems"]) == ("poor", [said])
    status = pure("checks.status")
    report = status.judge(PAIR, {host: as_sent(each) for host, each in facts.items()}, {})
    assert status.warnings(report) == [said]


@pytest.mark.parametrize(
    ("on", "unclean", "status", "told"),
    [
        (True, True, "failed", True),
        (True, True, "pending", True),
        (True, True, "success", True),  # an earlier one, which a clock that jumped calls the last
        (True, True, None, True),  # Pacemaker before 2.0.3
        (True, False, "failed", False),
        (False, True, "failed", False),
    ],
)
def test_a_node_whose_end_nobody_knows(judge, facts, on, unclean, status, told):  # noqa: PLR0917
    nodes = {
        name: {**NODE, "online": name == "cms1", "unclean": name == "cms2" and unclean}
        for name in ("cms1", "cms2")
    }
    event = {**dict.fromkeys(("by", "asked_by", "reason", "when")), "node": "cms2"}
    events = [{**event, "action": "off", "status": status}] if status else []
    see(facts, fencing=on, nodes=nodes, fencings=events)
    report = judge(facts)
    said = [line for line in report["problems"] if f"node={CMS2} is_off=True" in line]
    assert (len(said), report["fencing"]["unclean"]) == (int(told), ["cms2"] if unclean else [])


@pytest.mark.parametrize(
    ("why", "then"),
    [
        (
            "no fence device that runs can fence cms1",
            "starts the service on the peer once cms1 is fenced",
        ),
        (
            "the constraint x",
            "can't start the service on any node, even after cms1 is fenced: the constraint x",
        ),
    ],
)
def test_an_active_node_that_is_lost_and_not_fenced_serves_nobody(judge, facts, why, then):
    """Pacemaker has the service started there as long as nobody has fenced it."""
    del facts[CMS1]
    nodes = {
        name: {**NODE, "online": name == "cms2", "unclean": name == "cms1"}
        for name in ("cms1", "cms2")
    }
    see(facts, fencing=True, nodes=nodes, dc="cms2")
    cause = sent("cannot-fence" if "fence" in why else "failover-blocked", why)
    facts[CMS2]["survival"] = {"cms1": {"takes_over": None, "why": [cause]}}
    report = judge(facts, {CMS1: "cms1 is mute"})
    assert (report["health"], report["service"]["nodes"]) == ("bad", ["cms1"])
    assert report["problems"][0] == (
        f"cms1, where cm ran, is lost, and the service is down: Pacemaker {then}"
    )
    assert not [line for line in report["problems"] + report["outlook"] if "if cms1 dies" in line]
    assert any(f"node={CMS1} is_off=True" in line for line in report["problems"])


def test_the_way_out_of_maintenance_mode_with_one_host(judge, facts):
    """The other one has died for good in the middle of a change."""
    for each in facts.values():
        each["maintenance"] = {"on": True, "ours": True}
    del facts[CMS1]
    problems = " ".join(judge(facts, {CMS1: "is mute"})["problems"])
    assert (
        "or the missing node is powered off and will stay off for now; then run salt-run cmha.resume cms "
        "force" in problems
    )


def test_the_only_one_that_runs_is_not_to_be_stopped(judge, facts):
    """Somebody has moved it by hand while Pacemaker looked away."""
    facts[CMS1]["service"], facts[CMS2]["service"] = service(False), service(True)
    problems = judge(facts)["problems"]
    assert problems[0].startswith(
        "cm runs on cms2, but Pacemaker isn't aware of that; run crm_resource --refresh"
    )
    assert not any("stop it on" in line for line in problems)


def test_on_one_side_of_a_cut_network_it_has_ended_itself(judge, facts):
    facts[CMS1]["service"], facts[CMS2]["service"] = service(False), service(True)
    facts[CMS2]["cluster"].update(dc="cms2", resources={"cm": run_by("cms2")})
    problems = judge(facts)["problems"]
    assert (
        "cm runs on cms2, in a separate cluster partition (split brain); fix the network"
        in problems
    )


def test_a_service_that_nobody_manages_is_not_recovered(judge, facts):
    see(facts, resources={"cm": run_by("cms1", managed=False)})
    facts[CMS1]["service"] = service(False)
    assert judge(facts)["problems"][0].endswith(
        "the resource is unmanaged; run crm_resource --refresh --resource cm before Pacemaker manages it "
        "again; see journalctl -u pacemaker there"
    )


def test_one_of_two_that_pacemaker_knows_has_been_stopped_by_hand(judge, facts):
    see(facts, resources={"cm": run_by("cms1", "cms2", managed=False)})
    first, *others = judge(facts)["problems"]
    assert first.startswith("cm doesn't run on cms2, though Pacemaker lists it as started; ")
    assert not any(
        line.startswith(("cm runs on cms1 and", "cm runs on no host")) for line in others
    )


def test_nobody_is_told_to_stop_a_server_that_starts_during_a_pause(judge, facts):
    see(facts, resources={"cm": run_by("cms1", managed=False)})
    upgrade = {"holder": "cms1", "versions": {"cms1": "7.1.1"}, "has_changed": True, "off": None}
    work = {"mark": upgrade, "unit": None, "copies": {}}
    facts[CMS1].update(answers=False, maintenance={"on": True, "ours": False}, planned_work=work)
    (line,) = (line for line in judge(facts)["problems"] if "doesn't answer on port" in line)
    assert ("; wait, because " in line, "stop" in line, "since" in line) == (True, False, False)


def test_what_nobody_manages_is_restarted_by_hand(judge, facts):
    """crm_resource --restart would restart nothing, and say that all is well."""
    see(facts, resources={"cm": run_by("cms1", managed=False)})
    facts[CMS1]["answers"] = False
    (line,) = (line for line in judge(facts)["problems"] if "doesn't answer on port" in line)
    assert line.endswith("on cms1: service cm-service stop, then service cm-service start")


@pytest.mark.parametrize("role", ["Starting", "Stopping"])
def test_a_service_that_is_on_its_way(judge, facts, role):
    see(facts, resources={"cm": {**run_by(), "nodes": ["cms1"], "roles": {"cms1": role}}})
    for each in facts.values():
        each["survival"] = {}
    problems = judge(facts)["problems"]
    assert f"Pacemaker is {role.lower()} cm on cms1; if that takes too long, {LOG}" in problems
    assert not any("--refresh" in line for line in problems)


def test_an_address_that_does_not_come_along_is_no_good_outlook(judge, facts):
    for each in facts.values():
        each["survival"] = {"cms1": {"takes_over": "cms2", "why": ["vip starts nowhere"]}}
    report = judge(facts)
    line = "if cms1 dies, cm starts on cms2, but vip starts nowhere"
    assert (report["health"], report["problems"], report["outlook"]) == ("poor", [line], [])


# --- what is true at three in the morning --------------------------------------------------------

HINDERED = "Pacemaker starts cm nowhere: the cluster has no quorum"


def test_a_service_that_pacemaker_would_stop_is_left_alone(judge, facts):
    """Somebody has started it by hand, since Pacemaker starts it nowhere."""
    see(facts, resources={"cm": run_by()})
    (line,) = (
        line for line in judge(facts)["problems"] if "but Pacemaker isn't aware of that" in line
    )
    assert "; run crm_resource --refresh --resource cm. Pacemaker then manages" in line
    for each in facts.values():
        each.update(unable=[HINDERED], survival={})
    (line,) = (line for line in judge(facts)["problems"] if HINDERED in line)
    steps = (
        "is-managed --parameter-value false; ",
        "--refresh",
        HINDERED,
        "--delete-parameter is-managed",
    )
    places = [line.index(step) for step in steps]
    assert places == sorted(places)


def test_a_node_that_is_lost_and_none_of_the_pair(judge, facts):
    """An old third one, or one that pillar calls by another name."""
    nodes = {**facts[CMS1]["cluster"]["nodes"]}
    nodes["old"] = {**nodes["cms1"], "online": False, "unclean": True}
    see(facts, nodes=nodes, resources={"cm": run_by("old")}, fencing=True)
    assert "old, where cm ran, is lost: " in " ".join(judge(facts)["problems"])


def test_why_it_starts_nowhere_is_said_where_a_person_runs_it_outside(judge, facts):
    facts[CMS1]["cluster"] = None
    see({CMS2: facts[CMS2]}, resources={"cm": run_by()})
    facts[CMS2].update(unable=[HINDERED], survival={})
    problems = judge(facts)["problems"]
    assert any("cm runs on cms1, outside the cluster" in line for line in problems)
    assert f"{CMS2}: {HINDERED}" in problems


def test_roles_that_are_left_are_told_though_pacemaker_starts_nothing(judge, facts):
    see(facts, resources={"cm": run_by()})
    for each in facts.values():
        each.update(service=service(False), unable=[HINDERED], survival={}, answers=None)
    facts[CMS2].update(service=service(None, LEFT, left=True))
    assert (
        f"processes of cm are still running on cms2: {LEFT}; stop the leftover processes on that host"
        in judge(facts)["problems"]
    )


def test_nobody_can_tell_whether_pacemaker_would_stop_it(judge, facts):
    see(facts, resources={"cm": run_by()})
    facts[CMS2]["unsure"] = "crm_simulate fails"
    (line,) = (
        line for line in judge(facts)["problems"] if "but Pacemaker isn't aware of that" in line
    )
    assert "is-managed --parameter-value false; (2) crm_resource --refresh" in line


def test_what_was_started_by_hand_in_maintenance_mode_is_told_before_that_ends(judge, facts):
    see(facts, resources={"cm": run_by()})
    for each in facts.values():
        each["maintenance"] = {"on": True, "ours": False, "before": None}
    (line,) = (
        line for line in judge(facts)["problems"] if "but Pacemaker isn't aware of that" in line
    )
    assert "--refresh --resource cm before maintenance mode ends" in line


def test_the_active_host_is_lost_and_a_person_has_started_it_on_the_other(judge, facts):
    """It may be the only one: nobody is told to stop it."""
    del facts[CMS1]
    lost = {**facts[CMS2]["cluster"]["nodes"]["cms1"], "online": False, "unclean": True}
    nodes = {**facts[CMS2]["cluster"]["nodes"], "cms1": lost}
    see(facts, nodes=nodes, resources={"cm": run_by("cms1")}, fencing=True)
    facts[CMS2].update(service=service(True), answers=True)
    problems = judge(facts, silent={CMS1: "no answer"})["problems"]
    assert problems[0].startswith("cms1, where cm ran, is lost: ")
    assert problems[1].startswith(
        "cm runs on cms2, but Pacemaker isn't aware of that. If cms1 is powered off"
    )
    assert (
        f"salt-run cmha.fence node={CMS1} is_off=True; if cms1 is up, stop the service on one of the two "
        "hosts" in problems[1]
    )


def test_a_side_that_pacemaker_does_not_manage_is_stopped_by_hand_too(judge, facts):
    facts[CMS2].update(service=service(True), answers=True)
    for managed, then in ((True, ""), (False, ", then service cm-service stop")):
        facts[CMS2]["cluster"]["resources"] = {"cm": run_by("cms2", managed=managed)}
        (line,) = (
            line for line in judge(facts)["problems"] if "in a separate cluster partition" in line
        )
        assert f"service pacemaker stop{then}. Then fix the network" in line


def test_a_node_where_a_stop_has_failed_is_not_lost(judge, facts):
    unclean = {**facts[CMS1]["cluster"]["nodes"]["cms1"], "unclean": True}
    nodes = {**facts[CMS1]["cluster"]["nodes"], "cms1": unclean}
    failure = {"resource": "cm", "task": "stop", "node": "cms1", "reason": "error", "when": "now"}
    see(facts, nodes=nodes, fencing=True, failures=[{**failure, "rc": 1, "status": "complete"}])
    see(facts, resources={"cm": run_by("cms1", failed=True)})
    report = judge(facts)
    assert (report["service"]["lost"], report["fencing"]["to_be_ended"]) == ([], ["cms1"])
    said = " ".join(report["problems"])
    assert "cm has failed on cms1, and Pacemaker is waiting for that host to be fenced" in said
    assert (
        "on that host, make sure that cm is stopped, then run crm_resource --cleanup --resource cm"
        in said
    )
    assert "is_off=True" not in said


@pytest.mark.parametrize(("node", "role"), [("cms1", "Stopping"), ("cms2", "Starting")])
def test_a_service_on_its_way_needs_nobody(judge, facts, node, role):
    """An agent says meanwhile that something is left, or that nothing is there."""
    facts[CMS1]["service"] = service(None, "exit code 1, nothing", left=True)
    see(facts, resources={"cm": run_by(roles={node: role})})
    said = [f"Pacemaker is {role.lower()} cm on {node}; if that takes too long, {LOG}"]
    assert judge(facts)["problems"][:1] == said
    if node == "cms1":
        assert judge(facts)["problems"] == said


def test_a_host_that_was_lost_and_has_booted_is_no_host_without_power(judge, facts):
    see(facts, resources={"cm": run_by("cms2")}, fencing=True)
    facts[CMS1]["cluster"]["nodes"]["cms2"].update(online=False, unclean=True)
    facts[CMS1]["survival"] = {"cms2": {"takes_over": "cms1", "why": []}}
    facts[CMS1]["service"] = service(False)
    facts[CMS2] = {**copy.deepcopy(STOPPED), "service": service(False, every=None)}
    report = judge(facts)
    said = " ".join(report["problems"])
    assert report["service"]["lost"] == ["cms2"]
    assert "cms2, where cm ran, is lost, and the service is down" in said
    assert "the cluster is stopped on cms2" in said
    assert f"salt-run cmha.rejoin node={CMS2} to see why" in said
    assert "is_off" not in said


def test_a_hanging_server_goes_elsewhere_only_if_it_can(judge, facts):
    facts[CMS1]["answers"] = False
    assert "if it hangs: salt-run cmha.failover cms" in judge(facts)["problems"][0]
    for each in facts.values():
        each["survival"] = {"cms1": {"takes_over": None, "why": ["cms2 is offline"]}}
    assert "if it hangs: salt-run cmha.restart cms confirm=True" in judge(facts)["problems"][0]


def test_who_ends_a_server_by_hand_is_told_who_starts_it(judge, facts):
    facts[CMS1].update(answers=False, frozen="its process 812 is stopped", frozen_pid=812)
    assert "kill -KILL 812, and Pacemaker restarts the service" in judge(facts)["problems"][0]
    facts[CMS1]["service"] = service(True, every=None)
    assert "kill -KILL 812, and then run service cm-service start" in judge(facts)["problems"][0]


def test_a_failure_that_leads_to_no_start(judge, facts):
    see(facts, resources={"cm": run_by("cms1", failed=True)})
    assert f"cm has failed on cms1; Pacemaker is recovering it; {LOG}" in judge(facts)["problems"]
    facts[CMS1]["service"] = service(True, every=None)
    assert any(
        "Pacemaker won't restart it: no enabled monitor" in line
        for line in judge(facts)["problems"]
    )


def test_a_quorum_device_alone_is_no_fencing(judge, facts):
    votes = {"state": "Connected", "tls": True, "votes": True}
    for each in facts.values():
        each["device"] = votes
    see(facts, fencing=False)
    assert "fencing is off, so both hosts run it" in judge(facts, device="h3")["outlook"][1]
    see(facts, fencing=True)
    assert len(judge(facts, device="h3")["outlook"]) == 1


def test_two_versions_are_not_started_together(judge, facts):
    for host, version, feature_set in ((CMS1, "2.1.5", "3.16.1"), (CMS2, "3.0.0", "3.20.0")):
        facts[host] = copy.deepcopy(STOPPED)
        facts[host]["pacemaker"] = {"version": version, "feature_set": feature_set}
    (line,) = judge(facts)["problems"]
    assert "cmf runs on no host; " in line
    assert line.endswith(f"upgrade Pacemaker on {CMS1} first, then start the cluster on both hosts")


def test_a_fence_device_that_somebody_has_stopped(judge, facts):
    device = {**run_by(), "agent": "stonith:fence_x", "target_role": "Stopped"}
    see(facts, resources={"cm": run_by("cms1"), "fence-cms1": device}, fencing=True)
    assert "--meta --delete-parameter target-role" in " ".join(judge(facts)["problems"])
