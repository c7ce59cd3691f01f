"""How a change is applied to a running pair by a reload or a restart: the order of it, and the way back."""

import copy

import pytest
from facts import NOTHING_WAITS as NOTHING
from masters import PAIR, FakeMaster

from _cmha.actions import pair as cmha_pair
from _cmha.actions import reconfigure as cmha_reconfigure
from _cmha.master.client import HostError

CHANGES = {"totem.token": {"old": "1000", "new": "3000"}}
PACKAGES = {"corosync": {"old": "3.1.7", "new": "3.1.8"}}
WAITS = {**NOTHING, "corosync": CHANGES}


class Pair:
    """A pair on which something waits: by host, what ``cmha_host.pending`` says."""

    def __init__(self, **pending):
        self.waits = copy.deepcopy(pending)
        self.where = ["cms1"]
        self.maintenance = {"on": False, "ours": False}
        self.reload_does_it = True
        self.in_repositories = True
        self.answers = {
            "cmha_host.pending": lambda host, **_: self.waits[host],
            "cmha.start": self.start,
            "cmha_start.take_out": {"outcome": "out", "daemons": None, "why": None},
            "cmha_corosync.pending": lambda host: {"changes": self.waits[host]["corosync"]},
            "cmha_corosync.reload": self.reload,
            "crm.agent": "ocf:cm:server",
            "crm.started": lambda host, resource: self.where,
            "crm_forecast.after_return": lambda host, resource, node: self.where,
            "crm_forecast.ended_alone": False,
            "cmha_maintenance.status": lambda host: self.maintenance,
            "cmha_daemons.not_in_repositories": lambda host, wanted: (
                [] if self.in_repositories else list(wanted)
            ),
        }

    def start(self, host):
        self.waits[host] = NOTHING

    def reload(self, _):
        if self.reload_does_it:
            self.waits = dict.fromkeys(self.waits, NOTHING)


@pytest.fixture
def on(pure, monkeypatch):
    """``run`` and ``actions`` of the module at the master of a pair."""

    def at_master(pair):
        module = pure("actions.reconfigure")
        master = FakeMaster(pair.answers)
        for room in (cmha_pair, module):
            monkeypatch.setattr(room, "Master", master)
        return (lambda test=False: module.attempt({}, "east", PAIR, test)), master.actions

    return at_master


def both(pending):
    return Pair(h1=pending, h2=pending)


@pytest.mark.parametrize(
    "pair",
    [
        both(NOTHING),
        # a stopped host takes all in when it starts
        Pair(h1=NOTHING, h2={**WAITS, "way": "together", "running": False}),
        both({**WAITS, "way": "together", "running": False}),
    ],
)
@pytest.mark.parametrize("test", [False, True])
def test_nothing_waits(on, pair, test):
    run, actions = on(pair)
    done = run(test)
    assert (done["result"], done["changes"], actions) == (True, {}, [])


# --- reload --------------------------------------------------------------------------------------


def test_one_hosts_reload_is_for_all(on):
    run, actions = on(both({**WAITS, "way": "reload"}))
    done = run()
    change = {"corosync": CHANGES, "how": "reload"}
    assert (done["result"], done["changes"]) == (True, {"h1": change, "h2": change})
    assert done["comment"] == "applied by a reload on h1 and h2"
    assert actions == ["cmha_corosync.reload h1"]


def test_a_reload_that_leaves_something_is_followed_by_a_restart(on):
    pair = both({**WAITS, "way": "reload"})
    pair.reload_does_it = False
    run, actions = on(pair)
    done = run()
    assert done["changes"]["h1"]["how"] == "one by one"
    assert done["comment"].startswith("applied by a restart in maintenance mode, one host after")
    assert actions == [
        "cmha_corosync.reload h1",
        "cmha_maintenance.enter h1",
        *restart("h2"),
        *restart("h1"),
    ]


def test_a_reload_that_is_refused(on):
    pair = both({**WAITS, "way": "reload"})
    pair.answers["cmha_corosync.reload"] = refuses("h1: Corosync doesn't reload")
    run, actions = on(pair)
    done = run()
    assert [each["code"] for each in done.pop("findings")] == ["host-error"]
    assert done == {"result": False, "changes": {}, "comment": "h1: Corosync doesn't reload"}
    assert actions == ["cmha_corosync.reload h1"]


def refuses(text):
    def answer(*_, **__):
        raise HostError(text)

    return answer


# --- restart -------------------------------------------------------------------------------------


def restart(host):
    return [f"cmha_corosync.stop {host}", f"cmha.packages {host}", f"cmha.start {host}"]


ONE_BY_ONE = {**WAITS, "way": "one by one"}
TOGETHER = {**WAITS, "way": "together"}
NEWER = {**NOTHING, "packages": PACKAGES}
BACK = {"pacemaker": {"old": "2.1.6", "new": "2.1.5"}}
EARLIER = {**NOTHING, "packages": BACK, "downgrades": ["pacemaker"]}
DISK = "/dev/disk/by-id/scsi-3600a0b80"
SBD = {**NOTHING, "sbd": {"SBD": {"old": None, "new": "runs"}}, "disks": {DISK: "6f1c"}}


@pytest.mark.parametrize(("active", "order"), [("cms1", ("h2", "h1")), ("cms2", ("h1", "h2"))])
@pytest.mark.parametrize("waits", [ONE_BY_ONE, NEWER, {**WAITS, **NEWER, "way": "reload"}, SBD])
def test_one_after_the_other_the_host_without_the_service_first(on, waits, active, order):
    pair = both(waits)
    pair.where = [active]
    run, actions = on(pair)
    done = run()
    assert (done["result"], done["changes"]["h2"]["how"]) == (True, "one by one")
    assert actions == ["cmha_maintenance.enter h1", *restart(order[0]), *restart(order[1])]


@pytest.mark.parametrize("other", [None, "77ab"])
@pytest.mark.parametrize("waits", [SBD, {**SBD, "running": False}])
def test_no_host_is_restarted_for_a_disk_that_the_other_does_not_share(on, other, waits):
    """There SBD wouldn't start, nor Corosync. Nor is a stopped one started with that."""
    run, actions = on(Pair(h1=waits, h2={**waits, "disks": {DISK: other}}))
    assert run(test=True)["result"] is not False  # it is yet to be prepared
    done = run()
    assert (done["result"], actions) == (False, [])
    assert done["comment"].startswith(
        f"{DISK} isn't one disk that h1 and h2 share; nothing was restarted"
    )


def test_a_host_gets_its_files_while_it_is_stopped(on):
    """One that boots before, or after a step that failed, goes by the same quorum as its peer."""
    run, actions = on(both({**ONE_BY_ONE, "unwritten": ["totem.cluster_name"]}))
    assert run()["result"] is True
    written = [
        [stop, packages, f"cmha.corosync {host}", start]
        for host in ("h2", "h1")
        for stop, packages, start in [restart(host)]
    ]
    assert actions == ["cmha_maintenance.enter h1", *written[0], *written[1]]


def test_a_host_that_would_end_itself_alone_is_not_left_alone(on):
    """As SBD without a disk does where the quorum device is dead; in maintenance mode nobody starts the
    service elsewhere."""
    pair = both(ONE_BY_ONE)
    pair.answers["crm_forecast.ended_alone"] = lambda host: host == "h1"
    run, actions = on(pair)
    done = run()
    assert {each["how"] for each in done["changes"].values()} == {"together"}
    assert actions == BOTH_STOPPED
    # nor where a reload was tried first
    pair = both({**WAITS, "way": "reload"})
    pair.reload_does_it, pair.answers["crm_forecast.ended_alone"] = False, True
    run, actions = on(pair)
    assert run()["result"] is True
    assert actions == ["cmha_corosync.reload h1", *BOTH_STOPPED]


@pytest.mark.parametrize("waits", [ONE_BY_ONE, TOGETHER])
def test_a_cluster_without_the_service_has_nothing_to_keep_running(on, waits):
    """An earlier orchestration has started it, and failed before it configured the cluster."""
    pair = both(waits)
    pair.answers.update({"crm.agent": None, "crm.started": refuses("h1: no resource cm")})
    run, actions = on(pair)
    assert run()["result"] is True
    assert actions == BOTH_STOPPED


def test_only_a_host_where_something_waits_is_restarted(on):
    run, actions = on(Pair(h1=NOTHING, h2=NEWER))
    assert run()["changes"] == {"h2": {"packages": PACKAGES, "how": "one by one"}}
    assert actions == ["cmha_maintenance.enter h1", *restart("h2")]


BOTH_STOPPED = ["cmha_maintenance.enter h1", "cmha_corosync.stop h1+h2", "cmha.packages h1+h2"]


@pytest.mark.parametrize(
    "pair",
    [both(TOGETHER), Pair(h1=TOGETHER, h2=NOTHING), Pair(h1=ONE_BY_ONE, h2=TOGETHER)],
)
def test_together_stops_both_and_starts_none(on, pair):
    """What follows in the orchestration starts both."""
    run, actions = on(pair)
    done = run()
    assert {each["how"] for each in done["changes"].values()} == {"together"}
    assert "on both hosts simultaneously" in done["comment"]
    assert actions == BOTH_STOPPED


@pytest.mark.parametrize("waits", [ONE_BY_ONE, TOGETHER])
def test_a_host_that_runs_alone_is_stopped_and_not_started(on, waits):
    run, actions = on(Pair(h1={**NOTHING, "running": False}, h2=waits))
    assert run()["result"] is True
    assert actions == ["cmha_maintenance.enter h2", "cmha_corosync.stop h2", "cmha.packages h2"]


@pytest.mark.parametrize("left", [NOTHING, ONE_BY_ONE])
def test_a_host_that_was_left_half_way_is_stopped_with_the_other(on, left):
    """Its Corosync runs, its Pacemaker doesn't: the other would wait for it in vain."""
    run, actions = on(Pair(h1=ONE_BY_ONE, h2={**left, "pacemaker": False}))
    assert run()["result"] is True
    assert actions == BOTH_STOPPED


def test_where_pacemaker_runs_nowhere_there_is_nothing_to_maintain(on):
    run, actions = on(both({**ONE_BY_ONE, "pacemaker": False}))
    assert run()["result"] is True
    assert actions == BOTH_STOPPED[1:]


# --- what both hosts must get at the same time ---------------------------------------------------

FOR_BOTH = {**TOGETHER, "unwritten": ["totem.token"]}
STOPPED = {**NOTHING, "running": False, "pacemaker": False, "unwritten": ["totem.token"]}


def test_it_is_written_when_both_are_stopped(on):
    """A host that boots in between, or is left so for a night, finds its peer."""
    run, actions = on(both(FOR_BOTH))
    assert run()["result"] is True
    assert actions == [*BOTH_STOPPED, "cmha.corosync h1+h2"]


@pytest.mark.parametrize(
    ("pair", "written"),
    [
        (both(STOPPED), "h1+h2"),
        # it was away when the other one got it
        (Pair(h1=NOTHING, h2=STOPPED), "h2"),
    ],
)
def test_a_stopped_host_gets_it_before_it_starts(on, pair, written):
    run, actions = on(pair)
    assert run(test=True)["result"] is True
    assert actions == []
    assert run()["result"] is True
    assert actions == [f"cmha.corosync {written}"]


def test_a_stopped_host_gets_it_though_the_other_needs_a_reload_only(on):
    pair = Pair(h1={**WAITS, "way": "reload"}, h2=STOPPED)
    run, actions = on(pair)
    assert run()["result"] is True
    assert actions == ["cmha_corosync.reload h1", "cmha.corosync h2"]


def test_what_corosync_would_refuse_stops_nothing(on):
    run, actions = on(Pair(h1=FOR_BOTH, h2={**FOR_BOTH, "invalid": "h2: no such cipher"}))
    assert run()["comment"] == "h2: no such cipher; nothing was restarted"
    assert actions == []


def test_files_that_could_not_be_written_stop_nothing(on):
    pair = both(FOR_BOTH)
    pair.answers["test run"] = "cmha corosync key: cms1 has no key"
    run, actions = on(pair)
    assert run()["comment"] == "h1: cmha corosync key: cms1 has no key; nothing was restarted"
    assert actions == []


def test_files_that_are_not_written_leave_the_way_back(on):
    pair = both(FOR_BOTH)
    pair.answers["cmha.corosync"] = lambda host, test=False: None if test else "no space left"
    comment = on(pair)[0]()["comment"]
    assert comment.startswith(
        "h1: no space left. The cluster stays in maintenance mode: cm is left"
    )


# --- what keeps it from beginning ----------------------------------------------------------------


@pytest.mark.parametrize("test", [False, True])
@pytest.mark.parametrize(
    "pair",
    [
        both(EARLIER),
        # half of an upgrade went wrong, and pillar has the old value again
        Pair(h1={**NOTHING, "running": False, "pacemaker": False}, h2=EARLIER),
    ],
)
def test_pacemaker_does_not_go_back(on, pair, test):
    """On what a later one has written it couldn't even leave maintenance mode."""
    run, actions = on(pair)
    done = run(test)
    assert (done["result"], actions) == (False, [])
    assert (
        "has pacemaker 2.1.6, and pillar has the earlier 2.1.5 (cmha:versions)" in done["comment"]
    )


def test_another_daemon_goes_back(on):
    run, actions = on(both({**NEWER, "downgrades": ["corosync"]}))
    assert run()["result"] is True
    assert actions == ["cmha_maintenance.enter h1", *restart("h2"), *restart("h1")]


@pytest.mark.parametrize("waits", [ONE_BY_ONE, TOGETHER])
def test_a_service_that_would_move_when_its_failures_are_forgotten(on, waits):
    pair, asked = both(waits), []

    def then(host, resource, node):
        asked.append((host, resource, node))
        return ["cms2"]

    pair.answers["crm_forecast.after_return"] = then
    run, actions = on(pair)
    comment = run()["comment"]
    assert comment.startswith(
        "cm has failed on cms2, and a constraint prefers that node: after a restart"
    )
    assert "from cms1 to cms2; nothing was restarted" in comment
    assert (asked, actions) == ([("h1", "cm", "cms2")], [])


@pytest.mark.parametrize("test", [True, False])
def test_a_stopped_host_to_which_the_service_would_move_is_not_started(on, test):
    """What an interrupted move has left draws it there; cmha.rejoin clears that first."""
    pair = Pair(
        h1={**NOTHING, "pacemaker": True}, h2={**NOTHING, "running": False, "pacemaker": False}
    )
    assert on(pair)[0](test)["result"] is not False
    pair.answers["crm_forecast.after_return"] = lambda host, resource, node: [node]
    run, actions = on(pair)
    comment = run(test)["comment"]
    assert comment.startswith(
        "cm would move from cms1 to cms2 as soon as cms2 is started: a constraint"
    )
    assert ("crm_resource --clear --resource cm" in comment, actions) == (True, [])


def test_a_refusal_tells_that_an_earlier_run_has_left_maintenance_mode(on):
    pair = both(NEWER)
    pair.in_repositories, pair.maintenance = False, {"on": True, "ours": True}
    comment = on(pair)[0]()["comment"]
    assert (
        "(cmha:versions); nothing was restarted. The cluster stays in maintenance mode" in comment
    )
    assert "nothing fails over" in comment


def test_a_version_that_no_repository_has(on):
    pair = both(NEWER)
    pair.in_repositories = False
    run, actions = on(pair)
    done = run()
    assert (done["result"], done["changes"], actions) == (False, {}, [])
    assert done["comment"] == (
        "no repository of h1 has corosync 3.1.8 (cmha:versions); nothing was restarted"
    )


@pytest.mark.parametrize(("where", "said"), [([], "no host"), (["cms1", "cms2"], "cms1 and cms2")])
@pytest.mark.parametrize("waits", [ONE_BY_ONE, TOGETHER])
def test_a_service_that_does_not_run_once(on, waits, where, said):
    pair = both(waits)
    pair.where = where
    run, actions = on(pair)
    done = run()
    assert (done["result"], actions) == (False, [])
    assert done["comment"].startswith(
        f"cm runs on {said}, but must run on exactly one; nothing was restarted."
    )


@pytest.mark.parametrize(
    ("pair", "stopped"),
    [(both(ONE_BY_ONE), "h1+h2"), (Pair(h1={**NOTHING, "running": False}, h2=ONE_BY_ONE), "h2")],
)
def test_a_service_whose_host_crashed_in_the_middle_of_a_change(on, pair, stopped):
    """The change goes on. Nobody starts the service before the cluster leaves the maintenance mode of it."""
    pair.where, pair.maintenance = [], {"on": True, "ours": True}
    run, actions = on(pair)
    assert run()["result"] is True
    assert actions[1:] == [f"cmha_corosync.stop {stopped}", f"cmha.packages {stopped}"]


@pytest.mark.parametrize("waits", [{**WAITS, "way": "reload"}, ONE_BY_ONE, TOGETHER, NEWER])
def test_a_prediction_touches_nothing(on, waits):
    run, actions = on(both(waits))
    done = run(test=True)
    assert (done["result"], actions) == (None, [])
    assert set(done["changes"]) == {"h1", "h2"}
    assert done["comment"].startswith("would be applied by a re")


@pytest.mark.parametrize("test", [False, True])
def test_a_prediction_is_made_from_pillar(on, test):
    pair, planned = both(NOTHING), []
    pair.answers["cmha_host.pending"] = lambda host, **options: planned.append(options) or NOTHING
    on(pair)[0](test)
    assert planned == [{"planned": True}] * 2


def test_maintenance_that_does_not_begin_stops_nothing(on):
    pair = both(ONE_BY_ONE)
    pair.answers["cmha_maintenance.enter"] = refuses("h1: no")
    run, actions = on(pair)
    assert run()["comment"] == "h1: no; nothing was restarted"
    assert actions == ["cmha_maintenance.enter h1"]


# --- half-way ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("waits", "function"),
    [
        (ONE_BY_ONE, "cmha_corosync.stop"),
        (ONE_BY_ONE, "cmha.packages"),
        (ONE_BY_ONE, "cmha.start"),
        (TOGETHER, "cmha_corosync.stop"),
        (TOGETHER, "cmha.packages"),
    ],
)
def test_a_failure_half_way_says_where_things_stand_and_the_way_back(on, waits, function):
    pair = both(waits)
    pair.answers[function] = refuses("h2: no")
    run, actions = on(pair)
    done = run()
    assert (done["result"], done["changes"]) == (False, {})
    out = ""
    if function == "cmha.start":
        out = "Corosync and Pacemaker don't run on h2. "
        assert actions.pop() == "cmha_start.take_out h2"
    assert (
        f"h2: no. {out}The cluster stays in maintenance mode: cm is left running on cms1"
        in (done["comment"])
    )
    assert "run the orchestration again" in done["comment"]
    assert "restore the old values in pillar" in done["comment"]
    assert "salt-run cmha.resume cms force=True confirm=True" in done["comment"]
    assert actions[-1].startswith(function)
    assert "cmha.start h1" not in actions


def test_nothing_is_restarted_over_a_link_that_loses_large_packets(on):
    pair = both(TOGETHER)
    end = {"link": 0, "key": "netmtu", "size": 9000, "largest": 1500, "mtu": 9000}
    pair.answers["cmha_host.packets"] = {"packets": [end]}
    run, actions = on(pair)
    assert "netmtu: 1500 in pillar and orchestrate; nothing was restarted" in run()["comment"]
    assert actions == []


def test_a_host_that_comes_back_with_the_old_values(on):
    pair = both(ONE_BY_ONE)
    pair.answers["cmha.start"] = None
    run, actions = on(pair)
    assert run()["comment"].startswith(
        "the cluster was restarted on h2, but hasn't applied the new totem.token. The cluster stays in"
    )
    assert actions == ["cmha_maintenance.enter h1", *restart("h2")]


def test_a_service_that_is_found_elsewhere_afterwards(on):
    pair = both(ONE_BY_ONE)

    def start(host):
        pair.start(host)
        pair.where = []

    pair.answers["cmha.start"] = start
    run, actions = on(pair)
    assert run()["comment"].startswith(
        "h2: after the restart, Pacemaker finds cm nowhere, but it ran on cms1 before. The cluster"
    )
    assert actions == ["cmha_maintenance.enter h1", *restart("h2")]


def test_a_service_that_is_found_on_another_node(on):
    pair = both(ONE_BY_ONE)

    def start(host):
        pair.start(host)
        pair.where = ["cms2"]

    pair.answers["cmha.start"] = start
    assert on(pair)[0]()["comment"].startswith(
        "h2: after the restart, Pacemaker finds cm on cms2, but it ran on cms1 before. The cluster"
    )


@pytest.mark.parametrize(
    ("statuses", "said"),
    [
        ({"h1": {"on": True, "ours": True}, "h2": {"on": True, "ours": True}}, True),
        ({"h1": {"on": True, "ours": True}, "h2": None}, True),
        ({"h1": {"on": True, "ours": False}, "h2": {"on": True, "ours": False}}, False),
        ({"h1": {"on": False, "ours": True}, "h2": {"on": False, "ours": False}}, False),
        ({"h1": None, "h2": None}, False),
    ],
)
def test_the_way_back_from_a_later_step(monkeypatch, statuses, said):
    master = FakeMaster(
        {"cmha_maintenance.status": lambda host: statuses[host] or refuses("mute")(host)}
    )
    monkeypatch.setattr(cmha_reconfigure, "Master", master)
    text = cmha_reconfigure.way_back({}, PAIR)
    assert ("cm is left as it is, and nothing fails over" in text) is said
    assert bool(text) is said


@pytest.mark.parametrize("test", [False, True])
@pytest.mark.parametrize("way", ["reload", "one by one", "together"])
def test_what_a_start_did_not_bring_is_not_tried_again(on, way, test):
    waits = {**WAITS, "way": way}
    run, actions = on(Pair(h1=waits, h2={**waits, "refused": ["totem.token"]}))
    done = run(test)
    assert (done["result"], done["changes"], actions) == (False, {}, [])
    assert done["comment"].startswith(
        "h2: Corosync was started with totem.token 3000 and doesn't apply it"
    )


def test_another_version_may_take_it_in(on):
    waits = {**WAITS, "way": "together", "refused": ["totem.token"], "packages": PACKAGES}
    run, _ = on(both(waits))
    assert run(True)["result"] is None


# --- in the middle of an upgrade -----------------------------------------------------------------

MIXED = {"h1": "3.16.1", "h2": "3.20.0"}


def mixed(pending, h2=None):
    pair = Pair(h1=pending, h2=h2 or pending)
    pair.answers["crm.feature_set"] = MIXED.get
    return pair


@pytest.mark.parametrize("pending", [ONE_BY_ONE, TOGETHER, NEWER])
@pytest.mark.parametrize("test", [False, True])
def test_the_older_host_is_never_restarted_beside_a_newer_one(on, pending, test):
    """The newer one would be alone meanwhile, and Pacemaker lets the older one in no more."""
    run, actions = on(mixed(pending))
    done = run(test)
    assert (done["result"], done["changes"], actions) == (False, {}, [])
    assert done["comment"] == (
        "h1 has an older Pacemaker (feature set 3.16.1) than h2 (3.20.0), and could not rejoin the "
        "cluster after a restart; nothing was restarted. Upgrade h1 first, or remove the change from pillar"
    )


def test_a_paused_cluster_is_not_restarted(on):
    waits = {**WAITS, "way": "together", "paused": {"by": "ann", "since": None, "reason": None}}
    run, actions = on(Pair(h1=waits, h2=waits))
    assert "nothing was restarted: the pair has been paused by ann" in run()["comment"]
    assert actions == []


def test_a_reload_takes_nobody_out(on):
    run, actions = on(mixed({**WAITS, "way": "reload"}))
    assert run()["result"] is True
    assert actions == ["cmha_corosync.reload h1"]


def test_a_reload_that_would_need_a_restart_ends_there(on):
    pair = mixed({**WAITS, "way": "reload"})
    pair.reload_does_it = False
    run, actions = on(pair)
    assert "could not rejoin the cluster after a restart" in run()["comment"]
    assert actions == ["cmha_corosync.reload h1"]


def test_the_newer_host_may_be_restarted(on):
    run, actions = on(mixed(NOTHING, h2=ONE_BY_ONE))
    assert run()["result"] is True
    assert actions == ["cmha_maintenance.enter h1", *restart("h2")]


def test_a_restart_that_brings_the_newer_pacemaker_is_the_way_out(on):
    packages = {"pacemaker": {"old": "2.1.5", "new": "3.0.0"}}
    run, actions = on(mixed({**NOTHING, "packages": packages}, h2=NOTHING))
    assert run()["result"] is True
    assert actions == ["cmha_maintenance.enter h1", *restart("h1")]


@pytest.mark.parametrize(
    ("sbd", "gives_up"),
    [
        ({"SBD": {"old": "runs", "new": None}}, True),
        ({"SBD": {"old": None, "new": "runs"}}, False),
        ({"SBD_DEVICE": {"old": "/dev/a", "new": ""}}, False),
        ({}, False),
    ],
)
@pytest.mark.parametrize("way", ["one by one", "together"])
def test_the_cluster_stops_counting_on_watchdogs_before_a_host_starts_without_sbd(
    on, sbd, gives_up, way
):
    run, actions = on(both({**WAITS, "way": way, "sbd": sbd}))
    assert (run(test=True)["result"], actions) == (None, [])
    assert run()["result"]
    first = ["cmha_maintenance.enter h1", *["cmha_fencing.give_up_watchdogs h1"] * gives_up]
    assert actions[: len(first)] == first
    assert actions[len(first)].startswith("cmha_corosync.stop")
