"""The states of fence devices, and of their passwords."""

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.util.findings import WARNING, Finding

DEVICES = {
    name: {
        "agent": "stonith:x",
        "params": {},
        "here": name == "fence-cms2",
        "target": "cms2",
        "time": 60_000,
    }
    for name in ("fence-cms1", "fence-cms2")
}
NODES = ["cms1", "cms2"]
ANSWERS = {
    "works": {"works": True},
    "fails": {"works": False, "why": Finding("cannot-fence", WARNING, "wrong password")},
}
NOT_ASKED = {"works": None, "why": Finding("cannot-fence", WARNING, "stonith:x isn't asked")}


@pytest.fixture
def state(load_file):
    """The state on cms1, where devices are new and answer so."""

    def finds(
        new=(),
        answer=None,
        *,
        test=False,
        running=True,
        left=(),
        unkept=(),
        copies=(),
        unknown=(),
        slow=None,
        unwatched=None,
        unsafe=(),
        misses=None,
    ):
        asked = []
        return load_file(
            "_states/cmha_fencing.py",
            salt={
                "crm.running": lambda: running,
                "cmha_fencing.there": lambda nodes: DEVICES if nodes == ["cms1", "cms2"] else {},
                "cmha_fencing.undeclared": lambda devices: left,
                "cmha_fencing.unknown": lambda devices: list(unknown),
                "cmha_fencing.unproven": lambda devices: list(new),
                "cmha_fencing.ask": lambda agent, params, target, device, with_cib: (
                    asked.append(device) or answer
                ),
                "sbd_devices.useless": lambda agent, params, time: unwatched or slow,
                "sbd_devices.misses": lambda agent, params: misses,
                "sbd_devices.missing": lambda xml: list(unsafe),
                "crm.query": str,
                "cmha_fencing.find_copies_with_passwords": lambda: list(copies) if test else None,
                "cmha_fencing.remove_copies_with_passwords": lambda: None if test else list(copies),
                "cmha_fencing.keep_passwords": lambda: list(unkept),
                "cmha_fencing.unkept_passwords": lambda: list(unkept),
            },
            opts={"test": test},
            grains={"id": "cms1"},
        ), asked

    return finds


@pytest.mark.parametrize(
    ("new", "answer", "result", "says"),
    [
        ([], None, True, "the cluster already has these fence devices: fence-cms1, fence-cms2"),
        (DEVICES, ANSWERS["works"], True, "these fence devices answer: fence-cms2"),
        (DEVICES, NOT_ASKED, True, "stonith:x isn't asked"),
        (["fence-cms1"], None, True, "no new fence device is allowed to run on this host"),
        (
            DEVICES,
            ANSWERS["fails"],
            False,
            "fence-cms2 (stonith:x) doesn't work from cms1: wrong password; nothing was configured",
        ),
    ],
)
def test_a_device_counts_when_it_was_seen_to_work(state, new, answer, result, says):
    host, asked = state(new, answer)
    ret = host.proven("cmf", DEVICES)
    assert (ret["result"], ret["changes"]) == (result, {})
    assert ret["comment"].startswith(says)
    assert asked == [each for each in new if each == "fence-cms2"]
    # where pillar only turns fencing on, those that the cluster has
    assert host.proven("cmf", {}, ["cms1", "cms2"]) == ret


def test_a_disk_that_nobody_watches_does_not_count(state):
    host, _ = state(DEVICES, ANSWERS["works"], unwatched="it writes to /dev/b")
    comment = host.proven("cmf", DEVICES)["comment"]
    assert comment.startswith("fence-cms2: it writes to /dev/b; nothing was configured")


def test_a_device_that_takes_too_long_does_not_count(state):
    host, _ = state(DEVICES, ANSWERS["works"], slow="SBD waits 90 s")
    ret = host.proven("cmf", DEVICES)
    assert ret["result"] is False
    assert ret["comment"].startswith(
        "fence-cms2: SBD waits 90 s; nothing was configured: fencing that"
    )


@pytest.mark.parametrize("test", [False, True])
def test_what_the_cluster_would_go_on_using_is_told(state, test):
    host, _ = state(left=[("fence-cms1", "password", False)], test=test)
    ret = host.proven("cmf", DEVICES)
    assert ret["result"] is False
    assert ret["comment"].startswith(
        "fence-cms1 has the parameter password in the cluster, but not in pillar: run crm_resource "
        "--resource fence-cms1 --delete-parameter password"
    )


def test_who_has_lost_a_password_is_not_told_to_take_it_away(state):
    host, _ = state(left=[("fence-cms1", "password_script", True)])
    assert host.proven("cmf", DEVICES)["comment"].startswith(
        "pillar has no password for fence-cms1, but the cluster has one; add the password to pillar. If"
    )


@pytest.mark.parametrize(
    ("new", "running", "result", "says"),
    [
        (DEVICES, True, None, "these fence devices would be tested: fence-cms1, fence-cms2"),
        ([], True, True, "the cluster already has these fence devices"),
        (DEVICES, False, True, "these fence devices would be tested"),
    ],
)
def test_a_test_asks_nobody(state, new, running, result, says):
    host, asked = state(new, test=True, running=running)
    ret = host.proven("cmf", DEVICES)
    assert (ret["result"], asked) == (result, [])
    assert ret["comment"].startswith(says)


@pytest.mark.parametrize(
    ("unkept", "test", "result"),
    [([], False, True), ([], True, True), (["a"], False, True), (["a"], True, None)],
)
def test_passwords_are_kept(state, unkept, test, result):
    host, _ = state(unkept=unkept, test=test)
    ret = host.passwords_kept("cmf")
    assert ret["result"] == result
    assert ret["changes"] == {each: {"password": "(secret)"} for each in unkept}


@pytest.mark.parametrize("test", [False, True])
def test_what_pacemaker_would_pass_over_is_refused(state, test):
    host, _ = state(unknown=["fence-cms1 has pcmk_delay_base"], test=test)
    ret = host.proven("cmf", DEVICES)
    assert (ret["result"], ret["comment"].partition(";")[0]) == (
        False,
        "fence-cms1 has pcmk_delay_base",
    )


def test_a_device_that_fails_the_proof_is_told_with_what_the_old_ones_would_do(state):
    host, _ = state(DEVICES, ANSWERS["fails"], unsafe=["old: it writes to /dev/a"])
    assert host.proven("cmf", DEVICES)["comment"].endswith(
        "; in the cluster's current configuration: old: it writes to /dev/a"
    )


def test_an_old_device_whose_disk_sbd_watches_no_more(state):
    host, asked = state(misses="it writes to /dev/a")
    ret = host.proven("cmf", DEVICES)
    assert (ret["result"], asked) == (False, [])
    assert ret["comment"].startswith("fence-cms1: it writes to /dev/a; ")


def test_the_time_of_an_old_device_is_not_judged_by_pillar(state):
    """Of one that somebody has made, pillar doesn't know how long Pacemaker waits."""
    host, _ = state(slow="SBD waits 120 s")
    assert host.proven("cmf", DEVICES)["result"] is True


WAITS = {"pcmk_delay_base": "5s"}


@pytest.fixture
def delayed(load_file, pure):
    """What the state says where the cluster's devices have these parameters, and it takes changes so."""

    def said(params, change, test=False):
        cib = pure("cib.configuration")
        primitives = {
            name: {
                "agent": "stonith:x",
                "params": {"pcmk_host_list": name[-4:], **params.get(name, {})},
            }
            for name in (*DEVICES, *params)
        }
        first = {node: {"target": node, "index": 1, "devices": f"fence-{node}"} for node in NODES}
        xml = cib.difference(cib.empty(), {"primitives": primitives, "fencing_levels": first})[
            "xml"
        ]
        salt = {"crm.query": lambda: xml, "crm_change.plan" if test else "crm_change.apply": change}
        utils = {
            "cib.configuration.model": cib.model,
            "fencing.devices.duel": pure("fencing.devices").duel,
        }
        host = load_file("_states/cmha_fencing.py", salt=salt, utils=utils, opts={"test": test})
        return host.delayed(
            "cmf", {"primitives": dict.fromkeys(("fence-cms1", "new"), WAITS)}, NODES
        )

    return said


@pytest.mark.parametrize("test", [True, False])
@pytest.mark.parametrize(
    ("params", "at_once"),
    [
        ({"fence-cms1": {"pcmk_delay_base": "0s"}}, True),
        ({}, True),
        ({"pdu-cms1": {"pcmk_delay_max": "10s"}}, True),  # of a later level
        ({"fence-cms1": {"pcmk_delay_base": "3s"}}, False),
        # a second one that waits as long would be as bad as none
        ({"fence-cms2": {"delay": "5"}}, False),
    ],
)
def test_devices_that_a_quorum_device_decided_between_wait_again(delayed, params, at_once, test):
    """Those that the cluster has; what else is new of them has to be proven first."""
    asked, changes = [], {"x": "y"} if at_once else {}
    ret = delayed(params, lambda declared: asked.append(declared) or {"changes": changes}, test)
    assert (ret["result"], ret["changes"]) == (None if changes and test else True, changes)
    assert (
        asked == [{"primitives": {"fence-cms1": {"agent": "stonith:x", "params": WAITS}}}] * at_once
    )


def test_a_cluster_that_takes_no_delay_stays_as_it_is(delayed):
    def apply(_):
        raise CommandExecutionError("cms1: no DC")

    ret = delayed({}, apply)
    assert (ret["result"], ret["comment"]) == (False, "cms1: no DC")


@pytest.mark.parametrize(
    ("agent", "delays", "given"),
    [
        ("stonith:fence_ipmilan", {"delay": "10"}, {"delay": "10"}),
        ("stonith:external/ipmi", {"delay": "10"}, None),
        ("stonith:external/ipmi", {"delay": "10", **WAITS}, WAITS),
    ],
)
def test_an_old_agent_gets_no_delay_that_only_the_new_one_knows(load_file, agent, delays, given):
    had = load_file("_states/cmha_fencing.py")._had({"a": {"agent": agent}}, {"a": delays})
    assert had == ({"a": {"agent": agent, "params": given}} if given else {})


def test_a_device_that_pillar_takes_away_need_not_work(state):
    module, _ = state(new=[], answer=None, misses="SBD here watches no disk")
    assert module.proven("cmf", {}, NODES)["result"] is False
    assert module.proven("cmf", {}, NODES, absent=list(DEVICES))["result"] is True


@pytest.mark.parametrize(
    ("missing", "running", "test", "outcome"),
    [
        (["fence-cms2"], False, False, (True, ["fence-cms2"], 1)),
        (["fence-cms2"], False, True, (None, ["fence-cms2"], 0)),
        (["fence-cms2"], True, False, (True, [], 0)),
        ([], False, False, (True, [], 0)),
    ],
)
def test_missing_passwords_are_written_only_before_a_start(
    load_file, missing, running, test, outcome
):
    written = []
    salt = {
        "crm.running": lambda: running,
        "cmha_fencing.missing_passwords": lambda: missing,
        "cmha_fencing.add_missing_passwords": lambda: written.append(True),
    }
    ret = load_file("_states/cmha_fencing.py", salt=salt, opts={"test": test}).passwords_present(
        "a"
    )
    assert (ret["result"], list(ret["changes"]), len(written)) == outcome


@pytest.mark.parametrize(
    ("copies", "test", "result"), [([], True, True), (["a"], True, None), (["a"], False, True)]
)
def test_copies_of_the_cib_are_removed_but_not_in_a_test(state, copies, test, result):
    ret = state(copies=copies, test=test)[0].passwords_kept("cmf")
    assert (ret["result"], bool(ret["changes"])) == (result, bool(copies))
