"""What surrounds a start, in a rejoin and in the orchestration."""

import contextlib

import facts
import pytest
from masters import PAIR
from pair_at_master import fails

from _cmha.actions import orchestrate
from _cmha.master.client import Interrupted

LOSES = {**facts.PACKETS, "largest": 1404, "mtu": 1400}
TOO_SMALL = (
    "Corosync's packets of 1500 bytes don't reach h2: the MTU is 1500 on h1 and 1400 on h2; "
)
OUT_AGAIN = "h2 is out of the cluster again: Corosync and Pacemaker are stopped there"


@pytest.fixture
def out(pair):
    """h2 is out of the cluster. ``taken_out`` has, by host, what stood against that."""
    pair.running, pair.taken_out = {"h1"}, {}

    def take_out(host, resource, **objections):
        pair.taken_out[host] = objections
        return {"outcome": "stopped", "daemons": None, "why": None}

    pair.answers["cmha_start.take_out"] = take_out
    pair.answers["crm.running"] = lambda host: host in pair.running
    return pair


@pytest.fixture
def small_mtu(out):
    ends = {"h1": facts.PACKETS, "h2": LOSES}
    out.answers["cmha_host.packets"] = lambda host: {"packets": [ends[host]]}


@pytest.fixture
def step(master, monkeypatch):
    """A step of the orchestration; its comment, where it fails."""
    monkeypatch.setattr(orchestrate, "Master", master)
    monkeypatch.setattr(orchestrate, "announced", lambda *_, **__: contextlib.nullcontext({}))
    monkeypatch.setattr(orchestrate.cmha_reconfigure, "way_back", lambda opts, pair: "")

    def apply(sls="cmha.start", hosts=("h1", "h2"), pair=PAIR):
        ret = orchestrate.apply({"test": False}, "a step", "east", pair, list(hosts), sls)
        return None if ret["result"] else ret["comment"]

    return apply


def states(result, name="a"):
    return {"a": {"__id__": name, "result": result, "changes": {}, "comment": "see journalctl"}}


@pytest.mark.parametrize("confirm", [False, True])
@pytest.mark.usefixtures("small_mtu")
def test_rejoin_refuses_a_small_mtu(rejoin, actions, confirm):
    done = rejoin(confirm=confirm)
    assert done["error"].startswith(TOO_SMALL)
    assert [each.code for each in done["findings"]] == ["mtu-too-small"]
    assert "cmha.start h2" not in actions
    assert ("cmha_start.take_out h2" in actions) == confirm


@pytest.mark.usefixtures("small_mtu")
def test_pillar_may_ignore_it(rejoin, monkeypatch):
    monkeypatch.setitem(PAIR, "ignored", ["mtu"])
    assert rejoin(confirm=True)["error"] is None


def test_a_probe_that_fails_stops_nothing(rejoin, out):
    out.answers["cmha_host.packets"] = fails("no pillar")
    assert rejoin(confirm=True)["error"] is None


@pytest.mark.parametrize(
    ("answers", "objections"),
    [
        ({}, {}),
        ({"cmha_fencing.on": True}, {"spare": "h1 would fence h2"}),
        ({"cmha_fencing.on": fails("hangs")}, {"spare": "h1 might fence h2 (hangs)"}),
        (
            {"crm_forecast.ended_alone": True},
            {"keep": "SBD would reboot h1 as soon as it is alone"},
        ),
        (
            {"crm_forecast.ended_alone": fails("mute")},
            {"keep": "cmha can't tell whether h1 would keep running alone (mute)"},
        ),
    ],
)
def test_the_peer_has_a_say_in_how_a_host_is_taken_out(rejoin, out, answers, objections):
    out.answers.update({"cmha.start": "no", **answers})
    assert rejoin(confirm=True)["error"] == f"h2: no. {OUT_AGAIN}"
    assert out.taken_out == {"h2": objections}


def test_a_host_that_can_not_be_taken_out(rejoin, out):
    out.answers.update({"cmha.start": "no", "cmha_start.take_out": fails("h2 is mute")})
    assert rejoin(confirm=True)["error"] == (
        "h2: no. Corosync may still run on h2, and block Pacemaker on h1: h2 is mute"
    )


def test_a_start_that_is_interrupted_goes_on(rejoin, out, master, monkeypatch):
    def apply(hosts, *sls, **_):
        if "cmha.start" in sls:
            raise Interrupted("interrupted")

    monkeypatch.setattr(master, "apply", apply)
    assert (rejoin(confirm=True)["error"], out.taken_out) == ("interrupted", {})


@pytest.mark.usefixtures("small_mtu")
def test_the_orchestration_refuses_a_small_mtu_but_not_of_a_pair_that_runs(step, out, actions):
    out.answers["state.apply"] = states(True)
    assert step().startswith(TOO_SMALL)
    assert "state.apply h1+h2" not in actions
    out.running = {"h1", "h2"}
    assert step() is None


def test_the_orchestration_takes_out_only_the_host_that_it_started(step, out):
    out.answers["state.apply"] = states(False)
    assert step().endswith(f"h2: a: see journalctl. {OUT_AGAIN}")
    assert list(out.taken_out) == ["h2"]


@pytest.mark.parametrize(
    ("state", "comment"),
    [
        (
            orchestrate._QNETD_RUNS,
            "q: corosync-qnetd didn't start; corosync-qnetd logged: no NSS DB",
        ),
        ("cmha qnetd package", "Run failed on minions: q. q: cmha qnetd package: see journalctl"),
    ],
)
def test_qnetd_is_named_with_its_errors(step, out, monkeypatch, state, comment):
    monkeypatch.setattr(orchestrate.cmha_qdevice, "was_set_up", lambda opts, pair: False)
    out.answers["state.apply"] = states(False, state)
    out.answers["cmha_logs.try_start"] = ["corosync-qnetd logged: no NSS DB"]
    assert step("cmha.qnetd", ["q"], {**PAIR, "qnetd": "q"}) == comment


def test_the_state_that_starts_qnetd_has_that_name(formula):
    text = (formula / "cmha/qnetd.sls").read_text()
    assert f"\n{orchestrate._QNETD_RUNS}:\n  service.running:" in text


@pytest.mark.parametrize(
    ("running", "new", "newer", "begun"),
    [
        ("", "h1 h2", "", True),
        ("", "h2", "", False),
        ("h1", "h1 h2", "", False),
        ("", "h1 h2", "h2", False),
    ],
)
def test_only_a_new_cluster_gets_a_first_cib(step, out, actions, running, new, newer, begun):  # noqa: PLR0917
    out.running = set(running.split())
    out.feature_sets.update(dict.fromkeys(newer.split(), "3.20.0"))
    out.answers.update({"cib_disk.is_new": lambda host: host in new, "state.apply": states(True)})
    assert step() is None
    assert actions[:-1] == (["cib_disk.begin h1+h2"] if begun else [])
