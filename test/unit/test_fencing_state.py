"""The states of fence devices, and of their passwords."""

import pytest
from salt.exceptions import CommandExecutionError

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
ANSWERS = {"works": {"works": True}, "fails": {"works": False, "why": "wrong password"}}
NOT_ASKED = {"works": None, "why": "stonith:x isn't asked"}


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
        unknown=(),
        slow=None,
        unwatched=None,
        unsafe=(),
    ):
        asked = []
        return load_file(
            "_states/fencing.py",
            salt={
                "crm.running": lambda: running,
                "fencing.there": lambda nodes: DEVICES if nodes == ["cms1", "cms2"] else {},
                "fencing.undeclared": lambda devices: left,
                "fencing.unknown": lambda devices: list(unknown),
                "fencing.unproven": lambda devices: list(new),
                "fencing.ask": lambda agent, params, target, device: asked.append(device) or answer,
                "sbd.useless": lambda agent, params, time: unwatched or slow,
                "sbd.missing": lambda xml: list(unsafe),
                "crm.query": str,
                "fencing.keep_passwords": lambda: list(unkept),
                "fencing.unkept_passwords": lambda: list(unkept),
            },
            opts={"test": test},
            grains={"id": "cms1"},
        ), asked

    return finds


@pytest.mark.parametrize(
    ("new", "answer", "result", "says"),
    [
        ([], None, True, "the cluster has them already: fence-cms1, fence-cms2"),
        (DEVICES, ANSWERS["works"], True, "they answer: fence-cms2"),
        (DEVICES, NOT_ASKED, True, "stonith:x isn't asked"),
        (["fence-cms1"], None, True, "no new fence device may run on this host"),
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
        "fence-cms1 has the parameter password in the cluster, which pillar doesn't have: crm_resource "
        "--resource fence-cms1 --delete-parameter password, or say it in pillar"
    )


def test_who_has_lost_a_password_is_not_told_to_take_it_away(state):
    host, _ = state(left=[("fence-cms1", "password_script", True)])
    assert host.proven("cmf", DEVICES)["comment"].startswith(
        "pillar has no password for fence-cms1, and the cluster has one; write it into pillar. Only if"
    )


@pytest.mark.parametrize(
    ("new", "running", "result", "says"),
    [
        (DEVICES, True, None, "they would be asked whether they work: fence-cms1, fence-cms2"),
        ([], True, True, "the cluster has them already"),
        (DEVICES, False, True, "they would be asked whether they work"),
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
        "at the next crash; as the cluster is now: old: it writes to /dev/a"
    )


CIB = """<cib><configuration><crm_config/><nodes/><resources>
<primitive id="fence-cms1" class="stonith" type="x"><instance_attributes id="i"><nvpair id="n"
name="{}" value="{}"/></instance_attributes></primitive>
<primitive id="fence-cms2" class="stonith" type="y"/></resources><constraints/></configuration></cib>"""
WAITS = {"agent": "stonith:x", "params": {"pcmk_delay_base": "5s"}}


@pytest.fixture
def delayed(load_file, pure):
    """What the state says where the cluster has a delay, and takes changes so."""

    def said(delay, change, test=False):
        salt = {
            "crm.query": lambda: CIB.format(*delay.split("=")),
            "crm.plan" if test else "crm.apply": change,
        }
        utils = {"cib.model": pure("cib").model, "fence_device.waits": pure("fence_device").waits}
        host = load_file("_states/fencing.py", salt=salt, utils=utils, opts={"test": test})
        return host.delayed("cmf", {**dict.fromkeys(DEVICES, WAITS), "new": WAITS})

    return said


@pytest.mark.parametrize("test", [True, False])
@pytest.mark.parametrize(
    ("delay", "at_once", "changes"),
    [
        ("pcmk_delay_base=0s", True, {"x": "y"}),
        ("pcmk_delay_base=0s", True, {}),
        ("pcmk_delay_base=0", True, {"x": "y"}),
        ("ip=192.0.2.1", True, {"x": "y"}),
        ("pcmk_delay_base=3s", False, {}),
        ("pcmk_delay_base=cms2:3s", False, {}),
        ("pcmk_delay_max=10s", False, {}),
    ],
)
def test_devices_that_a_quorum_device_decided_between_wait_again(
    delayed, delay, at_once, changes, test
):
    """Those that the cluster has; what else is new of them has to be proven first."""
    asked = []
    ret = delayed(delay, lambda declared: asked.append(declared) or {"changes": changes}, test)
    assert (ret["result"], ret["changes"]) == (None if changes and test else True, changes)
    assert asked == ([{"primitives": {"fence-cms1": WAITS}}] if at_once else [])


def test_a_cluster_that_takes_no_delay_stays_as_it_is(delayed):
    def apply(_):
        raise CommandExecutionError("cms1: no DC")

    ret = delayed("pcmk_delay_base=0s", apply)
    assert (ret["result"], ret["comment"]) == (False, "cms1: no DC")
