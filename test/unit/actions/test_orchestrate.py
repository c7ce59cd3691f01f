"""The orchestration at sites: what a step does, and what becomes of many sites."""

import contextlib
import os
import threading
import time

import pytest

from _cmha.util.findings import ERROR, WARNING, Finding

CMS = {"pair": "cms", "nodes": [{"id": "h1"}, {"id": "h2"}]}
GOOD, BAD = (
    {"a": {"__id__": "a", "result": result, "changes": {}, "comment": "why"}}
    for result in (True, False)
)
CHANGED = {"a": {"__id__": "a", "result": True, "changes": {"x": 1}, "comment": ""}}
BUSY = ['The function "state.apply" is running as PID 4711 and was started at … with jid 2026']


@pytest.fixture
def orchestration(pure, monkeypatch, tmp_path):
    """The module at a master. ``answers`` has what hosts return, job by job; ``asked`` the jobs; ``told_of``
    what was said."""
    module = pure("actions.orchestrate")
    module.answers, module.asked, module.told_of = [], [], []
    module.still, module.at_rest = None, []

    class Master:
        def __init__(self, opts, patience=None):
            module.patience = patience

        def ask_once(self, hosts, function, *arguments, **options):
            module.asked.append((list(hosts), function, arguments, options))
            answers = module.answers.pop(0) if module.answers else dict.fromkeys(hosts, GOOD)
            if isinstance(answers, Exception):
                raise answers
            return answers

        def ask(self, hosts, function):
            assert function == "cmha_maintenance.status"
            return dict.fromkeys(hosts, {"on": False, "ours": False})  # noqa: RUF024

        def need_rest(self, hosts):
            module.at_rest.append(list(hosts))
            if module.still:
                raise module.HostError(module.still)

    @contextlib.contextmanager
    def announced(opts, *names, what, hosts, words):
        outcome = {"failed": None}
        yield outcome
        module.told_of.append((*names, what, hosts, outcome["failed"]))

    monkeypatch.setitem(OPTS, "cachedir", str(tmp_path))  # where the locks are
    monkeypatch.setattr(module, "Master", Master)
    monkeypatch.setattr(module.start, "without_pacemaker", lambda master, hosts: [])
    monkeypatch.setattr(module, "announced", announced)
    monkeypatch.setattr(module.cmha_reconfigure, "way_back", lambda opts, pair: "")
    return module


OPTS = {"test": False}


def test_no_host_is_prepared_if_the_key_cannot_be_sealed(orchestration, monkeypatch):
    def fail(*_):
        raise orchestration.HostError("h1 doesn't answer")

    monkeypatch.setattr(orchestration.key_sharing, "to_options", fail)
    ret = applied(orchestration, "cmha.prepare")
    assert (ret["result"], ret["comment"], orchestration.asked) == (False, "h1 doesn't answer", [])


def applied(module, sls="cmha.host", what="prepare", *, test=False, hosts=("h1", "h2")):
    return module.apply(
        {"test": test}, f"east cms: {what}", site="east", pair=CMS, hosts=list(hosts), sls=sls
    )


@pytest.mark.parametrize(
    ("answers", "result", "comment", "kept"),
    [
        (
            {"h1": GOOD, "h2": GOOD},
            True,
            "States ran successfully. No changes made to h1, h2",
            None,
        ),
        (
            {"h1": GOOD, "h2": CHANGED},
            True,
            "States ran successfully. Updating h2. No changes made to h1",
            {"h2": CHANGED},
        ),
        (
            {"h1": CHANGED, "h2": BAD},
            False,
            "Run failed on minions: h2. h2: a: why",
            {"h1": CHANGED, "h2": BAD},
        ),
        (
            {"h1": ["Rendering SLS failed", "line 3"], "h2": GOOD},
            False,
            "Run failed on minions: h1. h1: Rendering SLS failed line 3",
            {"h1": ["Rendering SLS failed", "line 3"]},
        ),
        (
            {"h1": "text", "h2": {}},
            False,
            "Run failed on minions: h1, h2. h1: text. h2: the minion returned no state result",
            {"h1": "text", "h2": {}},
        ),
        (
            {"h1": None, "h2": {"a": 7}},
            False,
            "Run failed on minions: h1. h1: None",
            {"h1": None},
        ),
    ],
)
def test_a_step(orchestration, answers, result, comment, kept):
    orchestration.answers = [answers]
    ret = applied(orchestration, ["cmha.host", "cmha.corosync"])
    codes = {each["code"] for each in ret.pop("findings", ())}
    assert codes == (set() if result else {"state-failed"})
    assert ret == {
        "name": "east cms: prepare",
        "result": result,
        "comment": comment,
        "changes": {"out": "highstate", "ret": kept} if kept else {},
    }
    failed = None if result else comment
    assert orchestration.told_of == [
        ("east", "cms", "orchestrate", "prepare", ["h1", "h2"], failed)
    ]
    assert orchestration.asked == [(["h1", "h2"], "state.apply", ("cmha.host,cmha.corosync",), {})]


def test_the_first_state_that_failed_is_named(orchestration):
    def state(number, name):
        return {
            "__run_num__": number, "__id__": name, "result": False, "changes": {}, "comment": f"of {name}",
        }  # fmt: skip

    answer = {"z": state(2, "later"), "a": state(1, "first"), "m": GOOD["a"]}
    orchestration.answers = [{"h1": answer}]
    assert applied(orchestration)["comment"].endswith(". h1: first: of first")


def test_a_silent_host(orchestration):
    orchestration.answers = [{"h1": GOOD, "h2": orchestration.HostError("h2 doesn't answer")}]
    ret = applied(orchestration)
    assert ret["comment"] == "Run failed on minions: h2. h2 doesn't answer"
    assert ret["changes"]["ret"] == {"h2": False}


@pytest.mark.parametrize(
    ("answers", "result"), [([GOOD, CHANGED], None), ([GOOD, GOOD], True), ([CHANGED, BAD], False)]
)
def test_a_test_run(orchestration, answers, result):
    orchestration.answers = [dict(zip(("h1", "h2"), answers))]
    assert applied(orchestration, test=True)["result"] is result
    assert orchestration.asked[0][-1] == {"test": True}


@pytest.mark.parametrize("known", [True, False])
def test_a_quorum_device_that_is_broken_holds_up_only_who_never_had_it(
    orchestration, monkeypatch, known
):
    """After a power cut both hosts are there, and its daemon isn't."""
    monkeypatch.setattr(orchestration.cmha_qdevice, "was_set_up", lambda opts, pair: known)
    orchestration.answers = [{"third": BAD}, {"h1": BAD}]
    pair = {**CMS, "qnetd": "third"}
    ret = orchestration.apply(OPTS, "east cms: device", "east", pair, ["third"], "cmha.qnetd")
    assert ret["result"] is known
    assert ("continues without the vote of its quorum device" in str(ret.get("warnings"))) is known
    ret = orchestration.apply(OPTS, "east cms: prepare", "east", pair, ["h1"], "cmha.prepare")
    assert ret["result"] is False


def test_who_interrupts_the_step_of_a_quorum_device_ends_all(orchestration, monkeypatch):
    monkeypatch.setattr(orchestration.cmha_qdevice, "was_set_up", lambda opts, pair: True)
    orchestration.answers = [orchestration.Interrupted("interrupted; it goes on by itself")]
    pair = {**CMS, "qnetd": "third"}
    ret = orchestration.apply(OPTS, "east cms: device", "east", pair, ["third"], "cmha.qnetd")
    assert (ret["result"], "interrupted" in ret) == (False, False)


@pytest.mark.parametrize(("devices", "answer"), [(True, BAD), (False, BAD), (True, GOOD)])
def test_when_the_cluster_could_not_be_configured_each_host_looks_at_its_sbd(
    orchestration, devices, answer
):
    orchestration.answers = [{"h1": answer}]
    pair = {**CMS, "has_fence_devices": devices}
    ret = orchestration.apply(OPTS, "c", "east", pair, ["h1"], ["cmha.managed", "cmha.cluster"])
    guards = [([host], "state.apply", ("cmha.sbd_guard",), {}) for host in ("h1", "h2")]
    assert orchestration.asked[1:] == guards * (devices and answer is BAD)
    assert ret["result"] is (answer is GOOD)


@pytest.mark.parametrize("then", [GOOD, BAD])
def test_so_does_a_host_that_was_busy_when_its_peer_was_lost(orchestration, then):
    lost = orchestration.HostError("h1 doesn't answer")
    orchestration.answers = [{"h1": lost, "h2": BUSY}, {"h2": BUSY}, {"h2": then}]
    pair, sls = {**CMS, "has_fence_devices": True}, ["cmha.sbd_guard", "cmha.fencing"]
    ret = orchestration.apply(OPTS, "c", "east", pair, ["h1", "h2"], sls)
    assert orchestration.asked[1:] == [(["h2"], "state.apply", ("cmha.sbd_guard",), {})] * 2
    assert ("Whether fencing would stop h2 is unknown" in ret["comment"]) is (then is BAD)
    assert "Whether fencing would stop h1 is unknown" in ret["comment"]


def test_who_interrupts_the_last_look_has_nothing_more_begun(orchestration, monkeypatch):
    def interrupted(*_):
        raise orchestration.Interrupted("interrupted")

    monkeypatch.setattr(orchestration.cmha_pair, "health", interrupted)
    pair = {**CMS, "has_fence_devices": True}
    ret = orchestration.verify(OPTS, "v", "east", pair, ["h1", "h2"], ["cmha.sbd_guard"])
    assert (ret["result"], len(orchestration.asked), "interrupted" in ret) == (False, 1, False)


def test_a_step_that_fails_in_maintenance_mode_tells_the_way_back(orchestration, monkeypatch):
    monkeypatch.setattr(
        orchestration.cmha_reconfigure, "way_back", lambda opts, pair: "The pair stays"
    )
    orchestration.answers = [{"h1": BAD}]
    ret = applied(orchestration)
    assert ret["comment"].endswith("h1: a: why. The pair stays")
    assert orchestration.told_of[0][-1] == ret["comment"]


@pytest.mark.parametrize(
    ("runs", "still", "asked", "end"),
    [
        # a highstate on h2, then the step is applied there alone
        (
            [{"h1": CHANGED, "h2": BUSY}, {"h2": CHANGED}],
            None,
            [["h1", "h2"], ["h2"]],
            (True, {"h1": CHANGED, "h2": CHANGED}),
        ),
        # nothing to change there
        (
            [{"h1": CHANGED, "h2": BUSY}, {"h2": GOOD}],
            None,
            [["h1", "h2"], ["h2"]],
            (True, {"h1": CHANGED}),
        ),
        # nobody waits for anything where the step has failed
        ([{"h1": BAD, "h2": BUSY}], None, [["h1", "h2"]], (False, {"h1": BAD, "h2": BUSY})),
        (
            [{"h1": ["no SLS"], "h2": BUSY}],
            None,
            [["h1", "h2"]],
            (False, {"h1": ["no SLS"], "h2": BUSY}),
        ),
        ([{"h2": BUSY}], "still busy", [["h1", "h2"]], (False, {"h2": BUSY})),
    ],
)
def test_a_host_that_is_busy_with_other_states_is_waited_for(
    orchestration, runs, still, asked, end
):
    orchestration.answers, orchestration.still = list(runs), still
    ret = applied(orchestration)
    assert [job[0] for job in orchestration.asked] == asked
    assert (ret["result"], ret["changes"]["ret"]) == end
    if len(asked) > 1:
        assert ret["comment"].startswith("h2 had to finish other states first. States ran ")
    if still:
        assert ret["comment"] == still


def test_a_test_run_whose_last_host_has_nothing_to_change_foresees_the_others(orchestration):
    orchestration.answers = [{"h1": CHANGED, "h2": BUSY}, {"h2": GOOD}]
    assert applied(orchestration, test=True)["result"] is None


@pytest.mark.parametrize(("sls", "waits"), [(["cmha.start"], [["h1", "h2"]]), (["cmha.host"], [])])
def test_hosts_that_wait_for_each_other_begin_together(orchestration, sls, waits):
    applied(orchestration, sls)
    assert (orchestration.at_rest, len(orchestration.asked)) == (waits, 1)
    assert orchestration.patience == (0.5 if waits else None)
    orchestration.still = "h2 is busy"
    ret = applied(orchestration, ["cmha.start"])
    assert (ret["result"], ret["comment"], len(orchestration.asked)) == (False, "h2 is busy", 1)


def test_who_interrupts_a_step_has_it_fail(orchestration):
    orchestration.answers = [
        orchestration.HostError("interrupted; state.apply keeps running on h1")
    ]
    ret = applied(orchestration)
    assert (ret["result"], ret["comment"]) == (
        False,
        "interrupted; state.apply keeps running on h1",
    )


DIES = "if cms1 dies, cm can't fail over: x"
WELL = "States ran successfully. No changes made to h1"


@pytest.mark.parametrize(
    ("answer", "foreseen", "said"),
    [
        (
            GOOD,
            {"takes_over": "cms2", "why": []},
            (f"{WELL}. if cms1 dies, cm starts on cms2", None),
        ),
        (GOOD, {"takes_over": None, "why": ["x"]}, (f"{WELL}. {DIES}", [DIES])),
        (BAD, None, ("Run failed on minions: h1. h1: a: why", None)),
    ],
)
def test_a_verified_pair_that_would_not_survive_is_a_warning(
    orchestration, monkeypatch, answer, foreseen, said
):
    report = {
        "service": {"resource": "cm", "nodes": ["cms1"], "seen": ["cms1"], "lost": []},
        "survival": {"cms1": foreseen},
        "twice": [],
        "maintenance": "off",
        "device": {},
        "fencing": {"unable": {}, "unclean": []},
        "drift": {},
        "findings": [],
    }
    monkeypatch.setattr(orchestration.cmha_pair, "health", lambda opts, pairs: [report])
    orchestration.answers = [{"h1": answer}]
    ret = orchestration.verify(OPTS, "east cms: v", "east", CMS, ["h1"], "cmha.verify")
    assert ret["result"] is (answer is GOOD)
    assert (ret["comment"], ret.get("warnings")) == said


def test_a_pair_whose_hosts_cannot_fence_each_other_is_a_warning(orchestration, monkeypatch):
    report = {
        "service": {"resource": "cm", "nodes": ["cms1"], "seen": ["cms1"], "lost": []},
        "survival": {},
        "twice": [],
        "maintenance": "off",
        "device": {},
        "fencing": {
            "unable": {"h1": [Finding("cannot-fence", WARNING, "no device can fence cms2")]},
            "unclean": [],
        },
        # as Pacemaker's fencer, which may go on with a device that was renamed
        "drift": {"h2": ["Pacemaker would fence with old"]},
        "findings": [],
    }
    monkeypatch.setattr(orchestration.cmha_pair, "health", lambda opts, pairs: [report])
    ret = orchestration.verify(OPTS, "east cms: v", "east", CMS, ["h1"], "cmha.verify")
    said = ["h1: no device can fence cms2", "h2: Pacemaker would fence with old"]
    assert (ret["result"], ret["warnings"]) == (True, said)
    # nothing fails over where SBD has kept it in maintenance mode
    report["maintenance"] = "cmha"
    monkeypatch.setattr(orchestration.cmha_reconfigure, "way_back", lambda *_: "It stays")
    ret = orchestration.verify(OPTS, "east cms: v", "east", CMS, ["h1"], "cmha.verify")
    assert (ret["result"], ret["comment"].split(". ")[-3:]) == (False, [*said, "It stays"])


@pytest.mark.parametrize("test", [False, True])
@pytest.mark.parametrize(
    ("function", "of_room"),
    [
        ("reconfigured", ("cmha_reconfigure", "attempt")),
        ("certified", ("cmha_qdevice", "certify")),
    ],
)
def test_other_steps_are_their_rooms(orchestration, monkeypatch, test, function, of_room):
    asked, (room, work) = [], of_room
    done = {"result": True, "changes": {"h1": {}}, "comment": "applied"}
    monkeypatch.setattr(
        getattr(orchestration, room), work, lambda opts, *rest: asked.append(rest) or done
    )
    step = {"name": "n", "function": function, "arguments": {"site": "east", "pair": CMS}}
    assert orchestration.do({"test": test}, step) == {"name": "n", **done}
    assert asked == [("east", CMS, test)]


def test_a_step_with_nothing_to_do(orchestration):
    step = {"name": "n", "function": "idle", "arguments": {"comment": "nothing to do"}}
    said = {"name": "n", "result": True, "changes": {}, "comment": "nothing to do"}
    assert orchestration.do(OPTS, step) == said
    assert (orchestration.asked, orchestration.told_of) == ([], [])


def test_a_pair_that_is_seen_to_be_good_is_told(orchestration):
    where = {"site": "east", "pair": "cms", "hosts": ["h1", "h2"]}
    arguments = {"comment": "if h1 dies", "warnings": ["w"], "verified": where}
    ret = orchestration.do(
        OPTS, {"name": "east cms: verify it", "function": "idle", "arguments": arguments}
    )
    assert (ret["result"], ret["comment"], ret["warnings"]) == (True, "if h1 dies", ["w"])
    assert orchestration.asked == []
    assert orchestration.told_of == [
        ("east", "cms", "orchestrate", "verify it", ["h1", "h2"], None)
    ]


# --- many sites ----------------------------------------------------------------------------------


def site(name, steps=3):
    return {
        "site": name,
        "asked": time.time(),
        "steps": [
            {"name": f"{name} cms: {n}", "function": "step", "arguments": {}} for n in range(steps)
        ],
    }


@pytest.fixture
def at_sites(orchestration, monkeypatch):
    """What becomes of these sites, where these steps fail; and the names of the steps in their order."""

    def at(*names, failing=(), result=True, interrupted_at=None, **pace):
        order = []

        def do(opts, step):
            with lock:
                order.append(step["name"])
            wrong = step["name"] in failing
            return {
                "name": step["name"],
                "result": False if wrong else result,
                "comment": "no disk" if wrong else "",
                "changes": {},
            }

        monkeypatch.setattr(orchestration, "do", do)
        return orchestration.at_sites(OPTS, [site(name) for name in names], **pace), order

    lock = threading.Lock()
    return at


def test_all_sites_go_well(at_sites):
    done, order = at_sites("east", "west", "north")
    assert (done["result"], done["comment"]) == (True, "3 of 3 sites went well")
    assert set(done["steps"]) == set(order)
    for name in ("east", "west", "north"):
        assert [each for each in order if each.startswith(name)] == [
            f"{name} cms: {n}" for n in range(3)
        ]


def test_a_site_that_fails_holds_no_other_up(at_sites):
    done, order = at_sites("east", "west", failing=["east cms: 1"])
    assert (done["result"], done["comment"]) == (False, "1 failed: east; 1 of 2 sites went well")
    assert sorted(order) == ["east cms: 0", "east cms: 1", *(f"west cms: {n}" for n in range(3))]
    assert done["steps"]["east cms: 1"]["comment"] == "no disk"


def test_what_is_foreseen_at_one_is_foreseen(at_sites):
    assert at_sites("east", "west", result=None)[0]["result"] is None


@pytest.mark.parametrize(("batch", "at_most"), [(1, 1), ("34%", 1), ("1%", 1), ("67%", 2)])
def test_a_batch(orchestration, at_sites, monkeypatch, batch, at_most):
    most = []
    each = orchestration.cmha_together.each

    def limited(*given):
        most.append(given[4])
        return each(*given)

    monkeypatch.setattr(orchestration.cmha_together, "each", limited)
    done, order = at_sites("a", "b", "c", batch=batch)
    assert (done["result"], most[-1], len(order)) == (True, at_most, 9)
    if at_most == 1:
        assert order == [f"{name} cms: {n}" for name in "abc" for n in range(3)]


def test_after_so_many_failures_no_other_is_begun(at_sites):
    done, order = at_sites("a", "b", "c", failing=["a cms: 0"], batch=1, fail_fast=1)
    assert order == ["a cms: 0"]
    assert (done["result"], done["comment"]) == (
        False,
        "1 failed: a; 2 not begun: b, c; 0 of 3 sites went well",
    )
    _, order = at_sites("a", "b", "c", failing=["a cms: 0"], batch=1, fail_fast=2)
    assert len(order) == 7


def refuse(module, monkeypatch, *names):
    """What preflight finds wrong with these when it is their turn."""
    monkeypatch.setattr(
        module.cmha_postponed, "looked_at", lambda name: (["cms1 is gone"] * (name in names), [])
    )
    monkeypatch.setattr(module, "do", lambda opts, step: {"name": step["name"], "result": True})


def test_a_site_whose_turn_comes_late_is_looked_at_again(orchestration, monkeypatch):
    """An hour after preflight its service may run outside the cluster."""
    refuse(orchestration, monkeypatch, "a", "b")  # the first one was looked at just now
    an_hour_ago = time.time() - 3600
    done = orchestration.at_sites(OPTS, [site("a"), {**site("b"), "asked": an_hour_ago}], batch=1)
    assert done["comment"] == "1 failed: b; 1 of 2 sites went well"
    assert done["steps"]["b cms: 0"]["comment"] == "cms1 is gone"


def test_what_was_not_begun_spares_no_other(orchestration, monkeypatch):
    """As after preflight: somebody else is at work there, or its host is gone by now."""
    refuse(orchestration, monkeypatch, "a")
    steps = [{**site("a"), "late": True}, site("b"), site("c")]
    done = orchestration.at_sites(OPTS, steps, batch=1, fail_fast=1)
    assert done["comment"] == "1 failed: a; 2 of 3 sites went well"
    monkeypatch.setattr(
        orchestration.cmha_lock,
        "held",
        lambda *names: contextlib.nullcontext(Finding("site-locked", ERROR, "root is at work")),
    )
    done = orchestration.at_sites(OPTS, [site("b"), site("c")], batch=1, fail_fast=1)
    assert done["comment"] == "2 failed: b, c; 0 of 2 sites went well"


def test_a_canary_goes_first_and_alone(at_sites):
    _, order = at_sites("a", "b", "c", canary="b")
    assert order[:3] == [f"b cms: {n}" for n in range(3)]
    assert len(order) == 9
    done, order = at_sites("a", "b", "c", canary="b", failing=["b cms: 1"])
    assert order == ["b cms: 0", "b cms: 1"]
    assert done["comment"] == "1 failed: b; 2 not begun: a, c; 0 of 3 sites went well"


@pytest.mark.parametrize(
    ("error", "said"),
    [
        (KeyError("x"), "KeyError('x')"),
        (KeyboardInterrupt(), "KeyboardInterrupt()"),
        (None, "interrupted; m.f goes on"),
    ],
)
def test_a_defect_at_one_site_is_no_other_ones_concern(orchestration, monkeypatch, error, said):
    def do(opts, step):
        if step["name"] == "b cms: 1":
            raise error or orchestration.HostError("interrupted; m.f goes on")
        return {"name": step["name"], "result": True, "comment": "", "changes": {}}

    monkeypatch.setattr(orchestration, "do", do)
    done = orchestration.at_sites(OPTS, [site(name) for name in "abc"], batch=1, fail_fast=1)
    (finding,) = done["steps"]["b cms: 1"].pop("findings")
    codes = {KeyError: "internal-error", KeyboardInterrupt: "interrupted"}
    assert (finding["code"], finding["text"]) == (codes.get(type(error), "host-error"), said)
    assert done["steps"]["b cms: 1"] == {
        "name": "b cms: 1",
        "result": False,
        "changes": {},
        "comment": said,
    }
    assert done["comment"] == "1 failed: b; 1 not begun: c; 1 of 3 sites went well"


@pytest.mark.parametrize("names", ["a", "ab"])
@pytest.mark.parametrize("error", [KeyboardInterrupt, None])
def test_an_interruption_while_a_site_is_looked_at_again(orchestration, monkeypatch, names, error):
    """Its steps say so, and no traceback."""

    def seen_again(opts, old):
        raise error or orchestration.HostError("interrupted; cmha_look.everything goes on")

    monkeypatch.setattr(orchestration.cmha_idle, "seen_again", seen_again)
    monkeypatch.setattr(
        orchestration, "do", lambda opts, step: {"name": step["name"], "result": True}
    )
    old = {**site("a"), "asked": 0}
    old["steps"][1]["function"] = "idle"
    done = orchestration.at_sites(OPTS, [old, *(site(name) for name in names[1:])])
    assert (done["result"], "nterrupt" in done["steps"]["a cms: 0"]["comment"]) == (False, True)
    assert done["comment"] == f"1 failed: a; {len(names) - 1} of {len(names)} sites went well"


@pytest.mark.parametrize("canary", [None, "a"])
@pytest.mark.parametrize("error", [KeyboardInterrupt, SystemExit])
def test_an_interruption_is_told_by_the_sites(orchestration, monkeypatch, error, canary):
    def interrupted(opts, what, sites, at, *_):
        if sites:
            at("a", sites["a"])
            raise error

    monkeypatch.setattr(orchestration.cmha_together, "each", interrupted)
    monkeypatch.setattr(
        orchestration, "do", lambda opts, step: {"name": step["name"], "result": True}
    )
    done = orchestration.at_sites(OPTS, [site(name) for name in "abc"], canary=canary)
    assert (done["result"], done["comment"]) == (False, "2 not begun: b, c; 1 of 3 sites went well")


def test_a_site_that_nobody_has_waited_for_is_under_way(orchestration, monkeypatch):
    """Who interrupts an orchestration twice doesn't wait for the sites."""

    def interrupted(opts, what, sites, at, *_):
        if sites:  # no canary
            at("a", sites["a"])
            raise KeyboardInterrupt

    def work(opts, step):
        orchestration.working._begun.append("b")
        return {"name": step["name"], "result": True}

    monkeypatch.setattr(orchestration.cmha_together, "each", interrupted)
    monkeypatch.setattr(orchestration, "do", work)
    orchestration.working = orchestration._AtSites(OPTS, None)
    done = orchestration.working.run([site("a"), site("b")], None, None, ())
    assert (done["result"], done["comment"]) == (
        False,
        "1 interrupted, but still running: b; 1 of 2 sites went well",
    )


def test_a_step_that_nobody_has_waited_for_is_under_way(orchestration, monkeypatch):
    begun, over = threading.Event(), threading.Event()

    def interrupted(opts, what, sites, at, *_):
        if sites:  # no canary
            threading.Thread(target=at, args=("a", sites["a"]), daemon=True).start()
            begun.wait(60)
            raise KeyboardInterrupt

    def work(opts, step):
        begun.set()
        over.wait(60)
        return {"name": step["name"], "result": True}

    monkeypatch.setattr(orchestration.cmha_together, "each", interrupted)
    monkeypatch.setattr(orchestration, "do", work)
    done = orchestration.at_sites(OPTS, [site("a"), site("b")])
    (step,) = done["steps"].values()
    said = step["comment"]
    over.set()
    assert said == "interrupted, but still running"


@pytest.mark.parametrize("what", ["health", "way back"])
def test_what_is_interrupted_after_a_step_is_told(orchestration, monkeypatch, what):
    def interrupted(*_):
        raise orchestration.HostError("interrupted")

    monkeypatch.setattr(orchestration.cmha_pair, "health", interrupted)
    monkeypatch.setattr(orchestration.cmha_reconfigure, "in_our_maintenance", interrupted)
    orchestration.answers = [{"h1": GOOD if what == "health" else BAD}]
    ret = orchestration.verify(OPTS, "east cms: v", "east", CMS, ["h1"], "cmha.verify")
    well, badly = f"{WELL}. interrupted", "Run failed on minions: h1. h1: a: why"
    assert (ret["result"], ret["comment"]) == (False, well if what == "health" else badly)


def test_a_site_is_locked_while_it_is_worked_at_and_no_longer(orchestration, monkeypatch):
    """Of many sites the last may be begun hours after preflight has locked them all."""
    lock, seen = orchestration.cmha_lock, []

    def free():
        """The sites where somebody else could work now."""
        found = []
        for name in "abc":
            # a file that is open anew is somebody else's to the kernel
            file, _ = lock._lock(OPTS, name, "failover")
            if file is not None:
                os.close(file)
                found.append(name)
        return found

    def do(opts, step):
        seen.append((step["name"], free()))
        return {"name": step["name"], "result": True, "comment": "", "changes": {}}

    monkeypatch.setattr(orchestration, "do", do)
    for name in "abc":
        assert lock.take(OPTS, name, "orchestrate") is None
    assert free() == []
    done = orchestration.at_sites(OPTS, [site(name, 1) for name in "abc"], batch=1)
    assert done["result"] is True
    assert seen == [("a cms: 0", ["b", "c"]), ("b cms: 0", ["a", "c"]), ("c cms: 0", ["a", "b"])]
    assert free() == ["a", "b", "c"]


def test_a_site_where_somebody_else_is_at_work_when_its_turn_comes(orchestration, at_sites):
    lock = orchestration.cmha_lock
    file, _ = lock._lock(OPTS, "b", "failover")
    done, order = at_sites("a", "b")
    os.close(file)
    assert done["comment"] == "1 failed: b; 1 of 2 sites went well"
    assert done["steps"]["b cms: 0"]["comment"].startswith(
        "site b: failover is already running on this site"
    )
    assert not [name for name in order if name.startswith("b ")]


@pytest.mark.parametrize("function", ["idle", "step"])
@pytest.mark.parametrize("seconds", [59, 61])
def test_what_preflight_has_seen_counts_for_a_minute(
    orchestration, monkeypatch, clock, seconds, function
):
    """Then those that had nothing to do are looked at again."""
    done, seen_again = [], []
    monkeypatch.setattr(orchestration, "time", clock)
    monkeypatch.setattr(
        orchestration, "do", lambda opts, step: done.append(step) or {"result": True}
    )
    monkeypatch.setattr(
        orchestration.cmha_steps,
        "of_site",
        lambda each, seen: [{"name": f"{each['site']} cms: 0", "function": seen, "arguments": {}}],
    )
    monkeypatch.setattr(
        orchestration.cmha_idle,
        "seen_again",
        lambda opts, each: seen_again.append(each["site"]) or "step",
    )
    sites = orchestration._AtSites(OPTS, None)
    asked = clock.time()
    clock.sleep(seconds)
    step = {"name": "a cms: 0", "function": function, "arguments": {}}
    sites.run([{"site": "a", "steps": [step], "asked": asked}], None, None, ())
    is_old = (seconds, function) == (61, "idle")
    assert seen_again == (["a"] if is_old else [])
    assert [step["function"] for step in done] == ["step" if is_old else function]


@pytest.mark.parametrize(("seconds", "again"), [(159, 0), (161, 250)])
def test_the_look_at_a_thousand_hosts_is_not_old_at_its_end(
    orchestration, monkeypatch, clock, seconds, again
):
    seen_again = []
    monkeypatch.setattr(orchestration, "time", clock)
    monkeypatch.setattr(orchestration, "do", lambda opts, step: {"result": True})
    monkeypatch.setattr(orchestration.cmha_steps, "of_site", lambda each, seen: each["steps"])
    monkeypatch.setattr(
        orchestration.cmha_idle, "seen_again", lambda opts, each: seen_again.append(each)
    )
    step = {"name": "a cms: 0", "function": "idle", "arguments": {}}
    idle = {"steps": [step], "asked": clock.time(), "pairs": [{"nodes": [{}, {}]}] * 2}
    clock.sleep(seconds)
    orchestration.at_sites(OPTS, [{**idle, "site": f"s{each}"} for each in range(250)])
    assert len(seen_again) == again


@pytest.mark.parametrize("wrong", [[], ["cms1: no disk", "cms2: no disk"]])
def test_a_site_that_was_slow_is_looked_at_when_it_is_its_turn(orchestration, monkeypatch, wrong):
    monkeypatch.setattr(
        orchestration, "do", lambda opts, step: {"name": step["name"], "result": True}
    )
    orchestration.cmha_postponed.put_off("a", lambda: (wrong, []))
    done = orchestration.at_sites(OPTS, [{**site("a"), "late": True}, site("b")])
    assert done["result"] is not bool(wrong)
    assert ("no disk" in str(done["steps"]["a cms: 0"])) is bool(wrong)
    assert orchestration.cmha_postponed.looked_at("a") == ([], [])  # it was


@pytest.mark.parametrize(("why", "said"), [({"late": True}, ["no fencing"]), ({"asked": 0}, None)])
def test_what_it_warns_of_then_is_said_unless_it_was(orchestration, monkeypatch, why, said):
    monkeypatch.setattr(
        orchestration, "do", lambda opts, step: {"name": step["name"], "result": True}
    )
    orchestration.cmha_postponed.put_off("a", lambda: ([], ["no fencing"]))
    done = orchestration.at_sites(OPTS, [{**site("a"), **why}, site("b")])
    first, *others = (each.get("warnings") for _, each in sorted(done["steps"].items()))
    assert (first, any(others)) == (said, False)


def test_sites_that_preflight_refused_are_no_sites_that_went_well(at_sites):
    done, _ = at_sites("a", "b", refused=["c"])
    assert (done["result"], done["comment"]) == (
        False,
        "1 refused by preflight: c; 2 of 3 sites went well",
    )


def test_all_that_failed_are_named(at_sites):
    names = [f"s{n:02}" for n in range(15)]
    done, _ = at_sites(*names, failing=[f"{name} cms: 0" for name in names])
    assert done["comment"] == f"15 failed: {', '.join(names)}; 0 of 15 sites went well"


def test_of_those_that_were_not_begun_some_are_named(at_sites):
    names = [f"s{n:02}" for n in range(15)]
    done, _ = at_sites(*names, failing=["s00 cms: 0"], canary="s00")
    assert f"; 14 not begun: {', '.join(names[1:11])}, …; " in done["comment"]
