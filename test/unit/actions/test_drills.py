"""Drills at several sites: one after another, none after one that went wrong."""

import contextlib
import threading

import pytest

from _cmha.util.findings import ERROR, Finding

PAIRS = {name: {"pair": "cms", "nodes": []} for name in ("a", "b", "c")}


@pytest.fixture
def drills(pure, monkeypatch):
    """The module; ``drills.done`` has what was done, ``drills.wrong`` where it goes wrong, ``drills.busy``
    where somebody else is at work."""
    module = pure("actions.drills")
    module.done, module.wrong, module.busy = [], {}, {}

    @contextlib.contextmanager
    def held(opts, site, action):
        yield Finding("site-locked", ERROR, module.busy[site]) if site in module.busy else None

    def work(what):
        def do(opts, site, pair, **more):
            module.done.append((what, site, more))
            return {"error": module.wrong.get(site), "moves": []}

        return do

    monkeypatch.setattr(module.cmha_lock, "held", held)
    monkeypatch.setattr(module.cmha_failover, "failover", work("failover"))
    monkeypatch.setattr(module.cmha_fence, "drill", work("fence"))
    return module


def test_one_after_another(drills):
    assert drills.at_sites({}, PAIRS) == {name: {"error": None, "moves": []} for name in "abc"}
    assert drills.done == [("failover", name, {"drill": True, "force": False}) for name in "abc"]


def test_the_masters_own_site_is_fenced_when_all_others_have_ended(drills, monkeypatch):
    monkeypatch.setattr(drills.own_host, "find", lambda _, pair: pair is PAIRS["a"] and "h1")
    drills.at_sites({}, PAIRS, by_fencing=True, batch=3)
    assert [site for _, site, _ in drills.done][2:] == ["a"]


def test_a_dry_run_looks_at_every_site_and_needs_no_lock(drills):
    drills.wrong["a"], drills.busy["b"] = "refused", "somebody is at work"
    drills.plan_at_sites({}, PAIRS, by_fencing=True, force=False)
    assert sorted(drills.done) == [("fence", name, {"confirm": False}) for name in "abc"]


def test_by_fencing(drills):
    assert list(drills.at_sites({}, PAIRS, by_fencing=True)) == ["a", "b", "c"]
    assert drills.done == [("fence", name, {}) for name in "abc"]


@pytest.mark.parametrize("how", ["wrong", "busy"])
def test_none_is_begun_after_one_that_went_wrong(drills, how):
    getattr(drills, how)["b"] = "no"
    done = drills.at_sites({}, PAIRS)
    assert {site: each["error"] for site, each in done.items()} == {"a": None, "b": "no"}
    assert [site for _, site, _ in drills.done] == (["a", "b"] if how == "wrong" else ["a"])


@pytest.mark.parametrize(("fail_fast", "begun"), [(1, "a"), (2, "ab"), (False, "abc")])
def test_or_after_so_many(drills, fail_fast, begun):
    drills.wrong.update(a="no", b="no")
    assert list(drills.at_sites({}, PAIRS, fail_fast=fail_fast)) == list(begun)


def test_some_at_once(drills, monkeypatch):
    all_there = threading.Barrier(len(PAIRS), timeout=30)

    def failover(*_, **__):
        all_there.wait()
        return {"error": None}

    monkeypatch.setattr(drills.cmha_failover, "failover", failover)
    assert drills.at_sites({}, PAIRS, batch="100%") == {name: {"error": None} for name in PAIRS}


@pytest.mark.parametrize("error", [OSError("no memory"), KeyError("x"), KeyboardInterrupt()])
def test_a_defect_at_one_is_told_and_ends_it(drills, monkeypatch, error):
    def defect(opts, site, pair, **more):
        if site == "b":
            raise error
        return {"error": None}

    monkeypatch.setattr(drills.cmha_failover, "failover", defect)
    code = "internal-error" if isinstance(error, Exception) else "interrupted"
    ended = {"error": repr(error), "findings": [Finding(code, ERROR, repr(error))]}
    assert drills.at_sites({}, PAIRS) == {"a": {"error": None}, "b": ended}


def test_an_interruption_keeps_what_was_done(drills, monkeypatch):
    def interrupted(opts, what, pairs, at, *_):
        at("a", PAIRS["a"])
        raise SystemExit

    monkeypatch.setattr(drills, "each", interrupted)
    assert list(drills.at_sites({}, PAIRS)) == ["a"]


def test_a_drill_that_nobody_has_waited_for_is_under_way(drills, monkeypatch):
    """Who interrupts it twice doesn't wait: the service may be on the other node."""
    begun, over = threading.Event(), threading.Event()

    def failover(*_, **__):
        begun.set()
        over.wait(60)
        return {"error": None}

    def interrupted(opts, what, pairs, at, *_):
        threading.Thread(target=at, args=("a", PAIRS["a"]), daemon=True).start()
        begun.wait(60)
        raise KeyboardInterrupt

    monkeypatch.setattr(drills.cmha_failover, "failover", failover)
    monkeypatch.setattr(drills, "each", interrupted)
    done = drills.at_sites({}, PAIRS)
    over.set()
    assert list(done) == ["a"]
    assert done["a"]["error"].startswith("interrupted, but the work on the hosts continues")
