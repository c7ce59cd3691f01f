"""A host that comes back to its cluster."""

import pytest
from facts import AWAITED, NOTHING_WAITS, own_key
from masters import PAIR
from pair_at_master import FAILURE, fails

from _cmha.actions import key_sharing, start
from _cmha.actions import rejoin as cmha_rejoin
from _cmha.checks import host_state
from _cmha.master.client import HostError
from _cmha.reports import patch_runs


def test_a_rejoin_of_a_host_that_its_peer_does_not_hear(rejoin, pair, actions):
    """Its own cluster runs: there is nothing to start."""
    pair.unfit = {"cms1": {"online": False}}
    done = rejoin("h1", confirm=True)
    assert done["error"].startswith(
        "the cluster is running on h1, but cms2 sees h1 as offline: the hosts can't reach each"
    )
    assert actions == []


@pytest.fixture
def out(pair):
    """h2 is out of the cluster."""
    pair.running = {"h1"}
    return pair


def test_rejoin_unconfirmed_shows_and_touches_nothing(rejoin, out, actions):
    out.failures = [FAILURE]
    done = rejoin()
    assert done["service"]["nodes"] == ["cms1"]
    assert (done["failures"], done["causes"]["service"]) == ([FAILURE], "stopped")
    assert done["next"] == (
        "h2 can rejoin; once you know why it went down, run: salt-run cmha.rejoin node=h2 confirm=True"
    )
    assert (done["done"], done["error"], actions) == ([], None, [])


@pytest.mark.parametrize(("patched", "is_told"), [("cms2", True), ("cms1", False), (None, False)])
def test_a_patch_that_has_stopped_on_that_host_is_named(out, master, tmp_path, patched, is_told):
    opts = {"cachedir": str(tmp_path)}
    run = patch_runs.Run(saved=1_800_000_000, node=patched, by="ann")
    patch_runs.save(patch_runs.path_of(opts, "east", PAIR["pair"]), run)
    line = (
        "cmha.patch, run by ann, stopped at 2027-01-15T08:00:00Z and left cms2 out of its cluster. "
        "Packages on that host may be only partly installed"
    )
    done = cmha_rejoin.rejoin(opts, "east", PAIR, "h2")
    assert done.get("patch") == (line if is_told else None)


def test_rejoin_confirmed(rejoin, out, master, actions):
    done = rejoin(confirm=True)
    assert (done["error"], done["next"]) == (None, None)
    assert actions == [
        "cmha.host cmha.corosync h2",
        "cmha.start h2",
        "crm_resource.cleanup h2",
        "cmha.verify h1+h2",
    ]
    assert ("crm_resource.wait", 6) in master.asked
    assert done["done"] == [
        "Corosync and Pacemaker run on h2, both nodes are online",
        "failures on cms2 are cleaned up",
        "cm runs on cms1",
        "if cms1 dies, cm starts on cms2",
    ]


ON_PEER = {**FAILURE, "node": "cms1", "resource": "cm", "task": "monitor"}


@pytest.mark.parametrize(
    ("failure", "where", "cleaned"),
    [
        ({}, ["cms1"], [("h1", "cm", "cms1")]),
        ({"resource": "x"}, ["cms1"], []),
        ({}, [], []),
    ],
)
def test_what_it_failed_in_on_the_peer_before_it_ran_there_is_over(
    rejoin, out, failure, where, cleaned
):
    done = []
    out.failures, out.where = [{**ON_PEER, **failure}], where
    out.answers["crm_resource.cleanup"] = lambda host, resource=None, node=None: done.append(
        (host, resource, node)
    )
    out.answers["crm_resource.wait"] = lambda host, timeout: done.append("waited")
    said = rejoin(confirm=True)
    assert (done[::2], set(done[1::2])) == ([("h2", None, "cms2"), *cleaned], {"waited"})
    assert done[-1] == "waited"
    line = f"cm: monitor failed on cms1: {FAILURE['reason']}; that failure is resolved and was cleaned up"
    assert (line in said["done"]) == bool(cleaned)


def test_a_host_with_a_new_disk_gets_the_passwords_of_its_fence_devices(
    rejoin, out, actions, monkeypatch
):
    monkeypatch.setitem(PAIR, "has_fence_devices", True)
    out.answers["cmha_fencing.missing_passwords"] = lambda host: ["fence-cms1"]
    rejoin(confirm=True)
    assert actions[:3] == ["cmha.host cmha.corosync h2", "cmha.fence_passwords h2", "cmha.start h2"]


def test_a_host_that_has_passwords_keeps_them(rejoin, out, actions, monkeypatch):
    """A new one is for both hosts to try first."""
    monkeypatch.setitem(PAIR, "has_fence_devices", True)
    out.answers["cmha_fencing.missing_passwords"] = lambda host: []
    rejoin(confirm=True)
    assert actions[:2] == ["cmha.host cmha.corosync h2", "cmha.start h2"]


def test_a_host_whose_daemon_hangs_joins_nothing(rejoin, out, actions):
    out.hangs = ["pacemakerd hangs: it is stopped"]
    assert rejoin(confirm=True)["error"] == (
        "h2: pacemakerd hangs: it is stopped; on h2: pkill -CONT -x pacemakerd. If the hang persists, "
        "reboot h2. Then try again"
    )
    out.hangs = ["crm_mon doesn't answer within 4 s"]
    assert "pkill" not in rejoin(confirm=True)["error"]
    assert actions == []


@pytest.mark.parametrize("confirm", [False, True])
def test_a_host_that_is_in_its_cluster(rejoin, actions, confirm):
    done = rejoin(confirm=confirm)
    assert (done["next"], done["done"]) == ("nothing to do: cms2 is in the cluster (online)", [])
    assert actions == []


@pytest.mark.parametrize(
    ("flag", "said"),
    [("pending", "h2 is joining its cluster; try"), ("shutdown", "h2 is leaving its cluster; try")],
)
def test_a_host_that_is_on_its_way(rejoin, pair, actions, flag, said):
    pair.unfit = {"cms2": {flag: True}}
    assert rejoin(confirm=True)["error"].startswith(said)
    assert actions == []


def test_a_host_in_standby_is_told_what_ends_that(rejoin, pair):
    pair.unfit, pair.why = (
        {"cms2": {"standby": True}},
        ["cms2 has the attribute standby=on; crm_attribute"],
    )
    assert rejoin(confirm=True)["next"] == (
        "nothing to do: cms2 is in the cluster (standby); cms2 has the attribute standby=on; crm_attribute"
    )


@pytest.mark.parametrize(
    ("confirm", "expected"), [(False, []), (True, ["crm_resource.cleanup h2", "cmha.verify h1+h2"])]
)
def test_a_host_with_failures_is_cleaned_up_and_not_started(
    rejoin, pair, actions, confirm, expected
):
    pair.failures = [FAILURE]
    done = rejoin(confirm=confirm)
    assert actions == expected
    assert (
        done["next"] or "to clean them up, run: salt-run cmha.rejoin node=h2 confirm=True"
    ).endswith("to clean them up, run: salt-run cmha.rejoin node=h2 confirm=True")


def test_a_host_that_is_in_its_cluster_needs_no_peer_to_be_cleaned_up(rejoin, out):
    out.failures = [{**FAILURE, "node": "cms1"}]
    done = rejoin("h1")
    assert (
        done["error"],
        done["next"].endswith("to clean them up, run: salt-run cmha.rejoin node=h1 confirm=True"),
    ) == (None, True)


def test_only_the_hosts_own_failures_are_cleaned_up(rejoin, out):
    cleaned = []
    out.answers["crm_resource.cleanup"] = lambda host, node: cleaned.append((host, node))
    rejoin(confirm=True)
    assert cleaned == [("h2", "cms2")]


@pytest.mark.parametrize("confirm", [False, True])
@pytest.mark.parametrize(
    "case",
    [
        ({"silent": {"h2": "h2 is mute"}}, "h2 is mute"),
        (
            {"running": set()},
            "the cluster doesn't run on cms1 either, so there is no cluster to rejoin. Once",
        ),
        (
            {"running": {"h1"}, "silent": {"h1": "h1 is mute"}},
            "cmha can't determine whether cm runs on h1: h1 is mute",
        ),
        (
            {"running": {"h1"}, "services": {"h1": "running", "h2": "running"}},
            "cm is running on h2 outside the cluster, and also runs on cms1; stop the instance outside the "
            "cluster first: service",
        ),
        (
            {"running": {"h1"}, "services": {"h1": "running", "h2": "cm: exit code 4"}},
            "cmha can't determine whether cm is stopped on h2: cm: exit code 4; fix that first",
        ),
        (
            {"running": {"h1"}, "planned": {"totem.transport": {}, "totem.secauth": {}}},
            "Corosync on cms1 differs from pillar in totem.transport, totem.secauth, so cms2",
        ),
        (
            {"running": {"h1"}, "planned_sbd": {"SBD_DEVICE": {}}},
            "SBD on cms1 differs from pillar in SBD_DEVICE, so fencing might not stop cms2",
        ),
    ],
)
def test_rejoin_refuses_and_touches_nothing(rejoin, pair, actions, case, confirm):
    state, error = case
    vars(pair).update(state)
    done = rejoin(confirm=confirm)
    assert done["error"].startswith(error)
    assert (done["done"], actions) == ([], [])


@pytest.mark.parametrize("confirm", [False, True])
def test_an_older_pacemaker_is_told_before_it_is_started(rejoin, out, actions, confirm):
    out.feature_sets = {"h1": "3.20.0", "h2": "3.16.1"}
    out.answers["crm.version"] = lambda host: {"h1": "3.0.0", "h2": "2.1.5"}[host]
    done = rejoin(confirm=confirm)
    assert done["error"] == (
        "h2 has Pacemaker 2.1.5 (feature set 3.16.1), which is too old to join the cluster: h1 is already "
        "running with 3.0.0 (feature set 3.20.0). Upgrade Pacemaker on h2 to at least 3.0.0, then rejoin"
    )
    assert (done["done"], actions) == ([], [])


def test_a_service_that_runs_nowhere_else_may_run_there(rejoin, out):
    """After a crash of both, the cluster finds it running."""
    out.where, out.services = [], {"h1": "stopped", "h2": "running"}
    assert rejoin()["error"] is None


def test_what_runs_there_and_nowhere_else_goes_on(rejoin, out, actions):
    """A change was cut short in maintenance mode: its cluster has left in order, and Pacemaker still lists
    what ran there."""
    out.running, out.maintenance = {"h2"}, {"on": True, "ours": True}
    assert rejoin("h1")["error"] is None
    assert rejoin("h1", confirm=True)["error"] is None
    assert actions[:2] == ["cmha.host cmha.corosync h1", "cmha.start h1"]


def test_a_second_service_is_stopped_before_anything_else(rejoin, out):
    out.services, out.planned = {"h1": "running", "h2": "running"}, {"totem.token": {}}
    assert "stop the instance outside the cluster first" in rejoin(confirm=True)["error"]


@pytest.mark.parametrize(
    ("left", "cleared"),
    [
        ({"id": "cli-prefer-cm", "node": "cms2"}, True),
        ({"id": "cli-prefer-cm", "node": "cms1"}, False),
        ({"id": "cli-ban-cm-on-cms2", "node": "cms2"}, False),
        ({"id": "cli-prefer-x", "node": "cms2", "resource": "x"}, False),
    ],
)
def test_a_move_to_the_host_that_died_is_not_done_after_all(rejoin, out, actions, left, cleared):
    out.leftovers = [{"resource": "cm", **left}]
    assert ("first clears cli-prefer-cm" in rejoin()["next"]) is cleared
    done = rejoin(confirm=True)
    assert done["error"] is None
    assert (actions[0] == "crm_resource.clear h1") is cleared
    assert (done["done"][0] == "cli-prefer-cm is cleared, so cm stays on cms1") is cleared


def test_the_way_out_when_the_other_host_is_dead_for_good(rejoin, pair):
    pair.silent, pair.running = {"h1": "h1 is mute"}, set()
    assert (
        "Run salt-run cmha.recover site=east to see how h2 can run the service alone"
        in rejoin()["error"]
    )


def test_a_start_that_fails_is_reported(rejoin, out, actions):
    out.answers["cmha.start"] = "cmha two nodes online: cms2 hasn't joined"
    done = rejoin(confirm=True)
    assert done["error"] == (
        "h2: cmha two nodes online: cms2 hasn't joined. h2 is out of the cluster again: Corosync and "
        "Pacemaker are stopped there"
    )
    assert done["done"] == []
    assert actions == ["cmha.host cmha.corosync h2", "cmha.start h2", "cmha_start.take_out h2"]


def test_a_later_failure_is_reported_with_what_was_done(rejoin, out):
    out.answers["crm_resource.cleanup"] = fails("h2: no")
    done = rejoin(confirm=True)
    assert (len(done["done"]), done["error"]) == (1, "h2: no")


@pytest.mark.parametrize("confirm", [False, True])
def test_the_other_hosts_failures_are_not_this_ones(rejoin, pair, actions, confirm):
    pair.failures = [{**FAILURE, "node": "cms1"}]
    assert rejoin("h2", confirm=confirm)["next"] == "nothing to do: cms2 is in the cluster (online)"
    assert actions == []


def test_a_service_that_would_leave_the_peer_is_told(rejoin, pair, actions):
    """A constraint prefers the host that comes back, or the group that has the service."""
    pair.running, pair.then = {"h1"}, ["cms2"]
    assert "Pacemaker then moves cm from cms1 to cms2, with an outage" in rejoin()["next"]
    assert actions == []


def test_versions_that_do_not_go_together_are_not_started_together(rejoin, pair):
    pair.running = set()
    health = pair.answers["cmha_host.health"]
    versions = {"h1": ("2.1.5", "3.16.1"), "h2": ("3.0.0", "3.20.0")}
    pair.answers["cmha_host.health"] = lambda host, known: {
        **health(host, known),
        "pacemaker": dict(zip(("version", "feature_set"), versions[host])),
    }
    assert rejoin("h1")["error"].endswith(
        "upgrade Pacemaker on h1 first, then start the cluster on both hosts"
    )


def test_a_host_in_its_cluster_where_nothing_is_served(rejoin, pair):
    pair.where, pair.services = [], {"h1": "stopped", "h2": "stopped"}
    assert rejoin("h1")["next"].endswith("but cm runs on no host, see salt-run cmha.status")


@pytest.mark.parametrize(
    ("asked_by", "has_reason"),
    [
        ("pacemaker-controld.7 on cms1", True),
        ("crmd.7 on cms1", True),
        ("stonith_admin.7 on cms1", False),
    ],
)
def test_the_reason_of_an_earlier_fencing_is_not_a_persons(rejoin, out, asked_by, has_reason):
    event = {"node": "cms2", "action": "reboot", "status": "success", "asked_by": asked_by}

    def health(host, known):
        said = out.health(host, known)
        if said["cluster"]:
            said["cluster"]["fencings"] = [{**event, **dict.fromkeys(("by", "reason", "when"))}]
        return said

    out.answers["cmha_host.health"] = health
    out.answers["cmha_causes.why_fenced"] = lambda host, node: "it is lost"
    assert rejoin("h2")["fenced"].endswith("; reason: it is lost") is has_reason


@pytest.mark.parametrize("when", ["1970-01-01 00:10:00.123456Z", "1970-01-01 01:10:00 +01:00"])
@pytest.mark.parametrize(
    ("running", "written", "is_news"),
    [({"h1"}, 601, True), ({"h1"}, None, True), ({"h1"}, 700, False), ({"h1", "h2"}, None, False)],
)
def test_a_fencing_is_news_until_the_host_was_back(
    rejoin, pair, *, when, running, written, is_news
):
    event = {"node": "cms2", "action": "reboot", "status": "success", "asked_by": "stonith_admin"}

    def health(host, known):
        said = pair.health(host, known)
        if said["cluster"]:
            said["cluster"]["fencings"] = [{**event, "by": None, "reason": None, "when": when}]
        return said

    pair.running, pair.answers["cmha_host.health"] = running, health
    pair.answers["cmha_causes.causes"] = {"logs": {}, "service": "stopped", "cib_written": written}
    assert bool(rejoin("h2")["fenced"]) == is_news


def with_keys(pair, **keys):
    pair.answers["cmha_host.pending"] = lambda host, **_: {**NOTHING_WAITS, "key": keys[host]}


@pytest.mark.parametrize(
    ("key", "senders"),
    [(own_key("a"), []), (own_key("b"), ["h1"]), (own_key(None), ["h1"]), (None, ["h1"])],
)
def test_a_host_gets_the_key_of_its_peer(rejoin, out, monkeypatch, key, senders):
    with_keys(out, h1=own_key("a", is_in_use=True), h2=key)
    sealed_by = []
    monkeypatch.setattr(key_sharing, "seal", lambda *said: sealed_by.append(said[-1]) or {})
    assert (rejoin()["error"], sealed_by) == (None, [])
    assert (rejoin(confirm=True)["error"], sealed_by) == (None, senders)


def test_a_pair_that_awaits_its_key_rejoins_without_one(rejoin, out):
    with_keys(out, h1=AWAITED, h2=AWAITED)
    assert rejoin(confirm=True)["error"] is None


@pytest.mark.parametrize("key", [own_key("a"), own_key(None)])
def test_no_host_that_would_use_a_key_is_started_beside_one_without(rejoin, out, actions, key):
    with_keys(out, h1=AWAITED, h2=key)
    assert "run the orchestration" in rejoin(confirm=True)["error"]
    assert actions == []


def test_rejoin_takes_no_pair_over_by_accident(rejoin, pair, actions):
    pair.running = {"h1"}
    changes = {"silent": ["pacemaker:properties:no-quorum-policy stop -> ignore"]}
    pair.answers["cmha_host.pending"] = lambda host, planned: {**NOTHING_WAITS, "takeover": changes}
    assert "no-quorum-policy stop -> ignore" in rejoin(confirm=True)["error"]
    assert actions == []


def with_fencing(pair, status):
    """``status``: a function that says how the last fencing of cms2 is."""

    def health(host, known):
        said, unset = pair.health(host, known), dict.fromkeys(("by", "asked_by", "reason", "when"))
        if said["cluster"]:
            event = {"node": "cms2", "action": "reboot", "status": status(), **unset}
            said["cluster"]["fencings"] = [event]
        return said

    pair.answers["cmha_host.health"] = health


@pytest.mark.parametrize("confirm", [False, True])
def test_a_host_whose_fencing_is_pending_is_not_started(rejoin, out, actions, confirm):
    with_fencing(out, lambda: "pending")
    assert rejoin(confirm=confirm)["error"].startswith("refused: cms2 is being fenced (reboot); ")
    assert actions == []


def test_a_fencing_that_begins_again_meanwhile(rejoin, out, actions, monkeypatch):
    monkeypatch.setitem(PAIR, "has_fence_devices", True)
    with_fencing(out, lambda: "pending" if actions else "failed")
    assert [each.code for each in rejoin(confirm=True)["findings"]] == ["fencing-pending"]
    assert actions == ["cmha.host cmha.corosync h2"]


def test_a_fencing_that_has_failed_for_good_keeps_no_host_out(rejoin, out, monkeypatch):
    monkeypatch.setitem(PAIR, "has_fence_devices", True)
    with_fencing(out, lambda: "failed")
    assert rejoin(confirm=True)["error"] is None


@pytest.mark.parametrize(("up", "code"), [(39, "host-rebooted"), (None, "host-error"), (41, None)])
def test_a_host_that_has_booted_since_its_states_is_not_started(  # noqa: PLR0917
    rejoin, out, actions, clock, monkeypatch, up, code
):
    def says(host):
        if up is None:
            raise HostError("h2 is silent", host_state.SILENT)
        return up

    monkeypatch.setattr(start, "time", clock)
    out.answers.update({"cmha.host": lambda *_, **__: clock.sleep(40), "cmha_causes.up": says})
    assert [each.code for each in rejoin(confirm=True).get("findings", ())] == (
        [code] if code else []
    )
    assert (actions == ["cmha.host cmha.corosync h2"]) is bool(code)
