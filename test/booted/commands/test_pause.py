"""Planned work on a pair: pause, resume and restart. The tests tell one story, in their order."""

import re
import time

import pytest
from day_two import (
    INSTALL_VERSION,
    SERVER,
    active_node,
    at_rest,
    configuration,
    corosyncs,
    it_is_good,
    peer,
    pillar,
    served,
    status,
    wait_for,
)
from labs import CMS
from unguarded import past_the_guard

pytestmark = pytest.mark.lab(begins="converged cms")

REASON = 'to 7.10: "it\'s" <a>&amp; $(touch /tmp/ran) # {{ 1 }}\nzwölf ' + "x" * 3000
CONTRARY = """cluster_name: cmf
      pacemaker: {purge: true, properties: {maintenance-mode: false}}"""
RESTARTS = "cluster_name: other"


def done(lab, function, *arguments):
    code, data = lab.runner(f"cmha.{function}", *arguments, "confirm=True")
    assert (code, data["error"]) == (0, None)
    return data


def refused(lab, function, *arguments):
    """The codes of its findings."""
    code, data = lab.runner(f"cmha.{function}", *arguments)
    assert code == 1, data
    return {each["code"] for each in data["findings"]}


def is_paused(lab):
    cib = lab.cib("cms1")
    return 'name="cmha-pause"' in cib and 'name="maintenance-mode" value="true"' in cib


def lives(lab, since):
    return [life.host for life in lab.active(since) if life.service == SERVER]


@pytest.fixture(scope="module")
def here(lab):
    """The service runs on cms2. Left to itself, Pacemaker would start it on cms1."""
    assert lab.runner("cmha.failover", "cms", "to=cms2")[0] == 0
    return "cms2"


def test_a_restart_stays_on_its_host(lab, here):
    began, before = time.monotonic(), configuration(lab.cib(here))
    assert lab.shown("cmha.restart", "cms")[0].startswith(
        f"  restart {SERVER} on {here}: an outage"
    )
    assert lives(lab, began) == [here]
    print(*lab.shown("cmha.restart", "cms", "confirm=True"))
    assert lives(lab, began) == [here, here]
    assert configuration(lab.cib(here)) == before
    it_is_good(lab)


def test_a_restart_goes_on_when_its_job_is_killed(lab, here):
    began, before = time.monotonic(), configuration(lab.cib(here))
    script = (
        f"salt-call cmha_host.ask cmha_restart.restart {SERVER} & "
        "until crm_mon -1 | grep -q Stopping || ! kill -0 $!; do :; done; kill -KILL $!; true"
    )
    lab.on(here, "sh", "-c", script)
    # crm_resource --wait may miss this stop, during which the old server still answers
    wait_for(lab, here, "! crm_mon -1 | grep -q Stopping")
    at_rest(lab, here)
    served(lab, here)
    assert lives(lab, began) == [here, here]
    assert configuration(lab.cib(here)) == before


def test_status_says_who_paused_when_and_why(lab, here):
    assert lab.runner("cmha.pause", "cms")[0] == 0
    assert not is_paused(lab)
    done(lab, "pause", "cms", f"reason={REASON}")
    code, report = status(lab)
    assert (code, report["maintenance"]) == (1, "somebody")
    assert (report["paused"]["by"], report["paused"]["reason"]) == ("root", REASON)
    assert report["paused"]["since"] >= report["service"]["since"]
    text = lab.shown("cmha.status")[0]
    assert re.search(r"paused by \w+ for \d+ (s|min) \(to 7.10: ", text), text


@pytest.mark.parametrize(
    "command",
    [
        ("failover", "cms"),
        ("leave", "cms1", "confirm=True"),
        ("fence", "cms1", "confirm=True"),
        ("clean", "cms", "keep=cms2", "confirm=True"),
        ("restart", "cms", "confirm=True"),
    ],
    ids=lambda command: command[0],
)
def test_other_actions_name_the_pause(lab, command):
    assert refused(lab, *command) == {"paused"}


def test_resume_sees_what_was_started_by_hand(lab, here):
    with past_the_guard(lab, peer(here)):
        lab.on(peer(here), "service", SERVER, "start")
    assert "service-runs-twice" in refused(lab, "resume", "cms", "confirm=True")
    lab.on(here, "service", SERVER, "stop")
    assert "started-by-hand" in refused(lab, "resume", "cms", "confirm=True")
    lab.on(peer(here), "service", SERVER, "stop")
    lab.on(here, "service", SERVER, "start")
    served(lab, here)
    assert is_paused(lab)


def test_resume_sees_what_pacemaker_would_do(lab, here):
    lab.on(here, "crm_resource", "--ban", "--resource", SERVER, "--node", here)
    assert refused(lab, "resume", "cms", "confirm=True") == {"resume-would-interrupt"}
    lab.on(here, "crm_resource", "--clear", "--resource", SERVER)


def test_resume_leaves_the_service_as_it_is(lab, here):
    began = time.monotonic()
    print(*lab.shown("cmha.resume", "cms", "confirm=True"))
    assert lives(lab, began) == [here]
    assert not re.search('name="(cmha-pause|maintenance-mode)"', lab.cib(here))
    it_is_good(lab)


def test_resume_starts_what_was_stopped_by_hand(lab, here):
    """Meanwhile the standby comes back, which ends no pause either."""
    done(lab, "leave", peer(here))
    print(*lab.shown("cmha.pause", "cms", "reason=upgrade to 7.13", "confirm=True"))
    print(*lab.shown("cmha.status"))
    lab.on(here, "service", SERVER, "stop")
    done(lab, "rejoin", peer(here))
    assert is_paused(lab)
    done(lab, "resume", "cms")
    it_is_good(lab)


def test_a_mode_that_is_ended_or_set_by_hand(lab):
    mode = ("crm_attribute", "--name", "maintenance-mode", "--update")
    done(lab, "pause", "cms")
    lab.on("cms1", *mode, "false")
    code, report = status(lab)
    assert (code, report["paused"]) == (0, None)
    assert len(done(lab, "resume", "cms")["steps"]) == 1
    lab.on("cms1", *mode, "true")
    assert "set by hand" in done(lab, "resume", "cms")["steps"][0]
    it_is_good(lab)


def test_what_people_read(lab):
    for command in ("sites", "export", "help", "preflight", "status"):
        text, errors = lab.shown(f"cmha.{command}")
        print(text)
        assert "----------" not in text and "unclosed" not in errors
    text, errors = lab.shown("state.orch", "cmha.orchestrate")
    assert re.search(r"^Failed: +0$", text, re.MULTILINE), text
    assert text.splitlines()[-1] == "next: salt-run cmha.status"
    assert "unclosed" not in errors, errors


def test_highstate_and_the_orchestration_end_no_pause(lab):
    done(lab, "pause", "cms")
    with pillar(lab, "cluster_name: cmf", CONTRARY):
        for states in lab.state(CMS, "cmha").values():
            assert all(each["result"] for each in states.values()), states
        orchestration = lab.orchestrate()
        assert (orchestration.code, orchestration.failed) == (0, []), orchestration.printed
        assert any("paused by root" in line for line in orchestration.warnings)
    assert is_paused(lab)
    before = corosyncs(lab)
    with pillar(lab, "cluster_name: cmf", RESTARTS):
        orchestration = lab.orchestrate()
    (step,) = orchestration.failed
    assert "paused by root" in orchestration.steps[step]["comment"]
    assert (is_paused(lab), corosyncs(lab)) == (True, before)


def test_resume_refuses_until_both_hosts_are_upgraded(lab):
    here = active_node(lab)
    lab.on(here, "service", SERVER, "stop")
    lab.on(here, "sh", "-ec", INSTALL_VERSION, "-", "5.16.2")
    lab.on(peer(here), "sh", "-ec", INSTALL_VERSION, "-", "5.16.1")
    assert "cloudera-version-mismatch" in refused(lab, "resume", "cms", "confirm=True")
    assert is_paused(lab)
    lab.on(peer(here), "sh", "-ec", INSTALL_VERSION, "-", "5.16.2")
    done(lab, "resume", "cms")
    it_is_good(lab)
