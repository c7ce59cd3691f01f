"""cmha's own maintenance mode: marked, ended by cmha alone, and somebody else's is left alone."""

import pytest
from salt.exceptions import CommandExecutionError

MODE, MARK = "maintenance-mode", "cmha-maintenance"


def properties(**values):
    pairs = "".join(
        f'<nvpair id="cib-bootstrap-options-{name}" name="{name}" value="{value}"/>'
        for name, value in ((key.replace("_", "-"), each) for key, each in values.items())
    )
    content = f'<cluster_property_set id="cib-bootstrap-options">{pairs}</cluster_property_set>'
    return f"<crm_config>{content}</crm_config>"


@pytest.fixture
def in_cib(cluster):
    """Gives the cluster in memory these properties."""

    def put(**values):
        cluster.cib = cluster.cib.replace("<crm_config/>", properties(**values))

    return put


# --- the model -----------------------------------------------------------------------------------


def xml(**values):
    return (
        f'<cib epoch="1"><configuration>{properties(**values)}<nodes/><resources/><constraints/>'
        "</configuration><status/></cib>"
    )


OURS = {"maintenance_mode": "true", "cmha_maintenance": "was-unset"}
OURS_BEFORE = {"maintenance_mode": "true", "cmha_maintenance": "was-false"}
THEIRS = {"maintenance_mode": "true"}


@pytest.mark.parametrize(
    ("values", "on", "ours"),
    [
        ({}, False, False),
        ({"maintenance_mode": "false"}, False, False),
        (THEIRS, True, False),
        ({"maintenance_mode": "yes"}, True, False),
        (OURS, True, True),
        # ended by hand
        ({"maintenance_mode": "false", "cmha_maintenance": "was-unset"}, False, True),
        ({"cmha_maintenance": "was-unset"}, False, True),
    ],
)
def test_whose_it_is(cib, values, on, ours):
    seen = cib.maintenance(xml(**values))
    assert (seen["on"], seen["ours"]) == (on, ours)


@pytest.mark.parametrize(("values", "before"), [(OURS, None), (OURS_BEFORE, "false")])
def test_what_was_before(cib, values, before):
    assert cib.maintenance(xml(**values))["before"] == before


def changed(cib, values, declared=None, absent=None, purge=None):
    done = cib.difference(xml(**values), {"properties": declared or {}}, absent, purge)
    return set(done["changes"])


@pytest.mark.parametrize(
    ("declared", "absent", "purge"),
    [
        ({MODE: False}, None, None),
        ({MODE: True}, None, None),
        ({}, {"properties": [MODE]}, None),
        ({}, None, True),
        ({}, None, ["properties"]),
        ({MODE: "false"}, None, True),
    ],
)
def test_while_the_mark_is_there_a_highstate_does_not_end_it(cib, declared, absent, purge):
    assert changed(cib, OURS, declared, absent, purge) == set()


def test_the_rest_of_what_is_declared_is_done_meanwhile(cib):
    declared = {MODE: False, "no-quorum-policy": "ignore"}
    assert changed(cib, OURS, declared) == {"properties:no-quorum-policy"}
    gone = {"properties": [MODE, "x"]}
    assert changed(cib, {**OURS, "x": "1"}, {}, gone) == {"properties:x"}


@pytest.mark.parametrize(
    ("declared", "absent"),
    [
        ({MODE: False}, {"properties": [MARK]}),
        ({}, {"properties": [MODE, MARK]}),
    ],
)
def test_who_takes_the_mark_away_ends_it(cib, declared, absent):
    assert changed(cib, OURS, declared, absent) == {f"properties:{MODE}", f"properties:{MARK}"}


def test_a_mark_that_was_left_hinders_nobody(cib):
    left = {"cmha_maintenance": "was-unset"}
    assert changed(cib, left, {MODE: True}) == {f"properties:{MODE}"}


@pytest.mark.parametrize("purge", [True, ["properties"]])
def test_a_purge_never_ends_somebodys(cib, purge):
    assert changed(cib, {**THEIRS, "x": "1"}, {}, None, purge) == {"properties:x"}


def test_somebodys_ends_when_it_is_declared_so(cib):
    assert changed(cib, THEIRS, {MODE: False}) == {f"properties:{MODE}"}
    assert changed(cib, THEIRS, {}, {"properties": [MODE]}) == {f"properties:{MODE}"}


@pytest.mark.parametrize("values", [OURS, THEIRS])
def test_what_somebody_does_for_now_is_nothing_to_declare(cib, values):
    assert cib.export(xml(**values)) == {}


# --- the module ----------------------------------------------------------------------------------


@pytest.fixture
def maintenance(load_file, crm, crm_resource, cib, cluster):
    salt = {"crm_change.apply": crm.apply, "crm.query": crm.query, "crm.status": crm.status}
    return load_file(
        "host/actions/cmha_maintenance.py",
        salt={**salt, "crm_resource.wait": crm_resource.wait},
        grains={"id": "cms1"},
    )


@pytest.fixture
def obedient(cluster):
    """The cluster goes into maintenance mode when it is told to."""
    cluster.mon = cluster.mon.replace('maintenance-mode="false"', 'maintenance-mode="true"')
    return cluster


@pytest.mark.parametrize("before", [{}, {"maintenance_mode": "false"}, {"maintenance_mode": "no"}])
def test_it_begins_and_ends_and_leaves_no_trace(maintenance, obedient, in_cib, cib, before):
    in_cib(stonith_enabled="false", **before)
    was = cib.model(obedient.cib)["properties"]
    value = before.get("maintenance_mode")

    assert maintenance.enter() == {"on": True, "ours": True, "before": value}
    assert len(obedient.writes()) == 1
    assert any("--wait" in command for command in obedient.commands)
    assert maintenance.status()["ours"]

    assert set(maintenance.leave()) == {f"properties:{MODE}", f"properties:{MARK}"}
    assert cib.model(obedient.cib)["properties"] == was
    assert (maintenance.leave(), len(obedient.writes())) == ({}, 2)


@pytest.mark.parametrize(("values", "ours"), [(THEIRS, False), (OURS, True)])
def test_what_is_on_already_is_left_as_it_is(maintenance, obedient, in_cib, values, ours):
    in_cib(**values)
    seen = maintenance.enter()
    assert (seen["on"], seen["ours"], obedient.writes()) == (True, ours, [])


@pytest.mark.parametrize("values", [{}, THEIRS])
def test_only_ours_is_ended(maintenance, cluster, in_cib, values):
    in_cib(**values)
    assert (maintenance.leave(), cluster.writes()) == ({}, [])


@pytest.mark.parametrize("mode", [{}, {"maintenance_mode": "false"}])
def test_of_what_somebody_has_ended_by_hand_only_the_mark_goes(maintenance, cluster, in_cib, mode):
    in_cib(cmha_maintenance="was-true", **mode)
    assert set(maintenance.leave()) == {f"properties:{MARK}"}


def test_a_cluster_that_does_not_obey(maintenance, cluster):
    with pytest.raises(CommandExecutionError, match="^cms1: the cluster didn't enter maint"):
        maintenance.enter()


# --- the state -----------------------------------------------------------------------------------

ON_AND_OURS = {"on": True, "ours": True}


class Cluster:
    fences = runs = True

    def __init__(self):
        self.mode = ON_AND_OURS
        self.nodes = {"cms1": {"online": True}, "cms2": {"online": True}}
        self.where, self.settled = ["cms1"], True
        self.error, self.ends = None, 0
        self.wants, self.unsafe = [], []
        self.after = lambda seconds: None

    def status(self):
        if self.error:
            raise CommandExecutionError(self.error)
        found = {} if self.where is None else {"cm": {"started": self.where}}
        return {"nodes": self.nodes, "resources": found}

    def end(self):
        self.ends += 1
        return {f"properties:{MODE}": {"old": "true", "new": None}}


@pytest.fixture
def there():
    return Cluster()


@pytest.fixture
def ended(load_file, clock, there):
    def run(test=False, timeout=120, state="left", **how):
        module = load_file(
            "_states/cmha_maintenance.py",
            opts={"test": test},
            salt={
                "cmha_maintenance.status": lambda: there.mode,
                "cmha_maintenance.leave": there.end,
                "cmha_maintenance.ends": lambda resource: there.wants,
                "sbd_devices.missing": lambda xml: there.unsafe,
                "cmha_maintenance.enter": lambda: there.mode.update(on=True, ours=True),
                "crm.running": lambda: there.runs,
                "cmha_fencing.on": lambda xml: there.fences,
                "crm.query": str,
                "crm.status": there.status,
                "crm.settled": lambda: there.settled,
            },
        )
        sleep = clock.sleep

        def sleep_and_see(seconds):
            sleep(seconds)
            there.after(clock.monotonic())

        module.time = clock
        clock.sleep = sleep_and_see
        if state != "left":
            return getattr(module, state)("cm")
        return module.left("cm", ["cms1", "cms2"], timeout, **how)

    return run


def test_it_ends_when_all_is_well(ended, there, clock):
    ret = ended()
    assert (ret["name"], ret["result"], there.ends) == ("cm", True, 1)
    assert ret["changes"] == {f"properties:{MODE}": {"old": "true", "new": None}}
    assert clock.monotonic() == 0


def test_it_goes_on_while_pacemaker_would_move_what_runs(ended, there):
    """As after a restart that has ended a standby."""
    there.wants = ["Move cm (cms1 -> cms2)"]
    ret = ended()
    assert (ret["result"], there.ends) == (False, 0)
    assert ret["comment"].startswith(
        "after leaving maintenance mode, Pacemaker would Move cm (cms1 -> cms2). The"
    )


def test_what_pacemaker_would_do_then(load_file, pure):
    effects = [
        {"action": action, "what": what, "where": "cms1", "why": ""}
        for action, what in (("Recover", "cm"), ("Move", "cm"), ("Stop", "other"), ("Start", "cm"))
    ]
    module = load_file(
        "host/actions/cmha_maintenance.py",
        salt={"crm.query": lambda: xml(**OURS), "crm_change.plan": lambda *_: {"effects": effects}},
        utils={
            "cib.configuration.maintenance": pure("cib.configuration").maintenance,
            "cib.configuration.out_of_maintenance": pure("cib.configuration").out_of_maintenance,
        },
    )
    assert module.ends("cm") == ["Move cm (cms1)"]


@pytest.mark.parametrize(
    ("mode", "comment"),
    [
        ({"on": False, "ours": False}, "the cluster isn't in maintenance mode"),
        ({"on": True, "ours": False}, "maintenance mode stays on, because cmha didn't turn it on"),
    ],
)
@pytest.mark.parametrize("test", [False, True])
def test_there_is_nothing_of_ours_to_end(ended, there, mode, comment, test):
    there.mode, there.where = mode, []
    ret = ended(test)
    assert (ret["result"], ret["changes"], ret["comment"]) == (True, {}, comment)
    assert there.ends == 0


def test_a_mark_that_was_left_goes_without_waiting(ended, there, clock):
    there.mode, there.where = {"on": False, "ours": True}, []
    assert ended()["result"] is True
    assert (there.ends, clock.monotonic()) == (1, 0)


def test_a_prediction(ended, there):
    ret = ended(test=True)
    assert (ret["result"], there.ends) == (None, 0)
    assert ret["changes"] == {"maintenance mode": {"old": "on", "new": "off"}}


@pytest.mark.parametrize("how", [{"with_sbd": True}, {"state": "left_with_sbd"}])
def test_it_stays_while_a_device_would_take_a_running_host_for_dead(ended, there, how):
    there.unsafe = ["fence-cms1: it writes to /dev/a"]
    ret = ended(**how)
    assert (ret["result"], ret["changes"], there.ends) == (True, {}, 0)
    assert there.unsafe[0] in ret["comment"]


def test_a_device_of_a_cluster_that_fences_nobody_is_no_reason_to_stay(ended, there):
    there.unsafe, there.fences = ["fence-cms1: it writes to /dev/a"], False
    assert (ended(with_sbd=True)["result"], there.ends) == (True, 1)


@pytest.mark.parametrize(
    ("unsafe", "test", "result", "on"),
    [
        (["it writes"], False, True, True),
        (["it writes"], True, None, False),
        ([], False, True, False),
    ],
)
def test_a_pair_that_was_stopped_enters_it_for_sbd(  # noqa: PLR0917
    ended, there, unsafe, test, result, on
):
    there.unsafe, there.mode = unsafe, {"on": False, "ours": False}
    ret = ended(state="entered_for_sbd", test=test)
    assert (ret["result"], bool(ret["changes"]), there.mode["on"]) == (result, bool(unsafe), on)


def test_a_test_run_takes_no_stopped_sbd_for_a_missing_one(ended, there):
    there.unsafe, there.mode, there.runs = ["SBD doesn't run here"], {"on": False}, False
    ret = ended(state="entered_for_sbd", test=True)
    assert (ret["result"], ret["changes"]) == (True, {})


def test_what_came_with_the_new_devices_may_restart_the_service(ended, there):
    there.wants = ["Restart cm (cms1)"]
    assert (ended(state="left_with_sbd")["result"], there.ends) == (True, 1)


NOT_WELL = [
    ({"nodes": {"cms1": {"online": True}}}, "not online: cms2"),
    ({"nodes": {"cms1": {"online": False}, "cms2": {}}}, "not online: cms1 and cms2"),
    ({"where": ["cms1", "cms2"]}, "cm runs on cms1 and cms2, but must run on exactly one host"),
    ({"settled": False}, "the cluster hasn't settled yet"),
    ({"error": "cms1: no cluster runs here"}, "cms1: no cluster runs here"),
]


BY_HAND = (
    "To end maintenance mode manually, first check that crm_mon -1 shows both nodes online, or the missing "
    "node is powered off and will stay off for now; then run salt-run cmha.resume PAIR force=True "
    "confirm=True"
)


@pytest.mark.parametrize(("state", "fault"), NOT_WELL)
def test_what_is_not_well_keeps_it_on(ended, there, clock, state, fault):
    vars(there).update(state)
    ret = ended(timeout=30)
    assert (ret["result"], ret["changes"], there.ends) == (False, {}, 0)
    assert ret["comment"].startswith(
        f"{fault}. The cluster stays in maintenance mode: cm is unmanaged"
    )
    assert ret["comment"].endswith(BY_HAND)
    assert clock.monotonic() == 30


@pytest.mark.parametrize(("state", "fault"), NOT_WELL)
def test_what_gets_well_in_time_is_waited_for(ended, there, clock, state, fault):
    well = {**vars(there)}
    vars(there).update(state)
    there.after = lambda now: now >= 10 and vars(there).update(well)
    assert ended(timeout=30)["result"] is True
    assert (there.ends, clock.monotonic()) == (1, 10)


def test_a_service_whose_host_has_crashed_is_started(ended, there, clock):
    """In maintenance mode nobody does, so to wait for it would be to wait for ever."""
    there.where = []
    ret = ended()
    assert (ret["result"], there.ends, clock.monotonic()) == (True, 1, 10)


def test_a_service_that_pacemaker_has_yet_to_find_is_waited_for(ended, there, clock):
    def found(now):
        there.where = ["cms2"] if now >= 5 else []

    there.where, there.after = [], found
    assert ended()["result"] is True
    assert clock.monotonic() == 5


def test_a_service_that_the_cluster_does_not_have_yet_keeps_it_from_nothing(ended, there, clock):
    """An earlier orchestration ended between the cluster's start and its configuration."""
    there.where = None
    assert ended()["result"] is True
    assert (there.ends, clock.monotonic()) == (1, 0)


def test_an_end_that_fails(ended, there):
    def end():
        raise CommandExecutionError("cms1: the cluster refused")

    there.end = end
    ret = ended()
    assert (ret["result"], ret["comment"]) == (False, "cms1: the cluster refused")


@pytest.mark.parametrize("values", [{}, THEIRS])
def test_nothing_was_before_what_never_began(cib, values):
    assert cib.maintenance(xml(**values))["before"] is None
