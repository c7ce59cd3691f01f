"""What changed in pillar is applied to a running pair. The tests tell one story, in their order."""

import pytest
from day_two import (
    SERVER,
    UNENCRYPTED,
    applied,
    cms_alone,
    corosyncs,
    faults,
    orchestrate,
    pillar,
    uninterrupted,
)
from labs import CMS

pytestmark = pytest.mark.lab(begins="converged cms")


def test_a_token_is_reloaded(lab):
    before = corosyncs(lab)
    with pillar(lab, "cluster_name: cmf", cms_alone("corosync: {totem: {token: 5000}}")):
        with uninterrupted(lab):
            done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        assert applied(done) == dict.fromkeys(CMS, ("reload", ["totem.token"]))
        assert corosyncs(lab) == before
        for host in CMS:
            token = lab.on(host, "corosync-cmapctl", "-g", "runtime.config.totem.token")
            assert token.endswith("= 5000")
        assert orchestrate(lab).restarted == {}
        assert {name.split(":")[0] for name in done.steps} == {"lab cms"}
    with uninterrupted(lab):
        assert orchestrate(lab).code == 0
    assert corosyncs(lab) == before


def test_what_a_start_did_not_bring_is_an_error_and_no_restart(lab):
    before = corosyncs(lab)
    for (
        host
    ) in CMS:  # as the start notes it, of a value that Corosync reads otherwise than it is written
        note = """corosync-cmapctl -s runtime.cmha.refused str '{"totem.token": "7000"}'"""
        lab.on(host, "sh", "-c", note)
    with pillar(lab, "cluster_name: cmf", cms_alone("corosync: {totem: {token: 7000}}")):
        with uninterrupted(lab):
            done = orchestrate(lab)
        (failed,) = done.failed
        assert "reload or restart what changed" in failed
        assert (
            "cms1: Corosync was started with totem.token 7000 and doesn't apply it" in done.printed
        )
        assert corosyncs(lab) == before
    assert orchestrate(lab).code == 0
    assert corosyncs(lab) == before


def test_a_cluster_name_rolls_through_the_pair(lab):
    before = corosyncs(lab)
    with pillar(lab, "cluster_name: cmf", "cluster_name: cmg"):
        with uninterrupted(lab):
            done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        assert applied(done) == dict.fromkeys(CMS, ("one by one", ["totem.cluster_name"]))
        for host in CMS:
            assert corosyncs(lab)[host] != before[host]
            name = lab.on(host, "corosync-cmapctl", "-g", "totem.cluster_name")
            assert name.endswith("= cmg")
        assert 'name="cluster-name" value="cmg"' in lab.cib("cms1")
        assert "cmha-maintenance" not in lab.cib("cms1")
        assert faults(lab) == []


def test_transport_and_encryption_change_on_both_hosts_at_once(lab):
    # from another cluster_name too: hosts with old and new values must not meet
    keys = ["totem.crypto_cipher", "totem.crypto_hash", "totem.secauth", "totem.transport"]
    with pillar(lab, "cluster_name: cmf", UNENCRYPTED):
        # an orchestration that ends after its first step leaves hosts that find each other when they boot
        states = lab.state(CMS, "cmha.prepare")
        for host in CMS:
            waits = states[host]["cmha corosync.conf waits for the orchestration"]["comment"]
            assert "totem.transport" in waits
            assert "udpu" not in lab.on(host, "cat", "/etc/corosync/corosync.conf")
        with uninterrupted(lab):
            done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        assert applied(done) == dict.fromkeys(CMS, ("together", ["totem.cluster_name", *keys]))
    with uninterrupted(lab):
        done = orchestrate(lab)
    assert (done.code, done.failed) == (0, [])
    assert applied(done) == dict.fromkeys(CMS, ("together", keys))
    _, data = lab.runner("cmha.preflight", "pair=cms")
    assert not any("authenticated" in line for line in data["warnings"])
    assert faults(lab) == []


def test_the_active_host_crashes_in_the_middle_of_a_change(lab):
    """In maintenance mode nobody starts its service elsewhere: the next orchestration does, and goes on with
    the change. It doesn't wait for a service that runs nowhere."""
    (active,) = lab.started("cms1", SERVER)
    (left,) = set(CMS) - {active}
    with pillar(lab, "cluster_name: cmf", "cluster_name: cmg"):
        assert lab.ask([left], "cmha_maintenance.enter")[left]["ours"]
        lab.run("crash", active)
        lab.run("boot", active)
        lab.wait_for_minions(active)
        done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        assert len(lab.started(left, SERVER)) == 1
        assert "cmha-maintenance" not in lab.cib(left)
        assert faults(lab) == []
