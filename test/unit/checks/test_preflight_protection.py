"""What preflight says of each protection."""

import pytest
from facts import answer, sent
from pillars import IPMI, SITE
from wording import has_facts

from _cmha.checks import preflight

DIGEST, NOW = "0f", 1_000_000.0
ADDRESSES = {"cms1": ["192.0.2.11"], "cms2": ["192.0.2.12"]}
QNETD = {"qnetd": "third"}


def properties(**said):
    return {"pacemaker": {"properties": {name.replace("_", "-"): said[name] for name in said}}}


@pytest.fixture
def facts():
    """Two fit hosts with a key, and without a cluster."""
    fit = {"resolves": ADDRESSES, "authenticated": True, "fence_devices": []}
    return {
        host: answer("cmha_host.fitness", nodename=host, addresses=own, **fit)
        for host, own in ADDRESSES.items()
    }


@pytest.fixture
def judge(site_model, facts):
    """The errors and the warnings."""

    def judged(settings):
        pillar = {**SITE, "pairs": {"cms": {**SITE["pairs"]["cms"], **settings}}}
        return preflight.judge(site_model(pillar)["pairs"][0], facts, DIGEST, NOW, NOW)

    return judged


@pytest.mark.parametrize(
    ("settings", "told"),
    [
        ({}, "standby waits … cmha.recover … qnetd: MINION"),
        (properties(stonith_enabled=False), "both hosts … remove stonith-enabled … qnetd: MINION"),
    ],
)
def test_without_a_third_host_the_one_line_is_named(judge, settings, told):
    errors, (warning,) = judge(settings)
    assert (errors, has_facts(warning.line, told)) == ([], True)


def test_with_it_there_is_no_warning(judge):
    assert judge(QNETD) == ([], [])


@pytest.mark.parametrize(
    ("settings", "policy", "is_warned"),
    [
        (QNETD, "freeze", False),
        ({**QNETD, "fencing": IPMI}, "ignore", True),
        ({**QNETD, "fencing": IPMI}, "freeze", False),
    ],
)
def test_whether_its_vote_decides_anything(judge, settings, policy, is_warned):
    _, warnings = judge({**settings, **properties(no_quorum_policy=policy)})
    assert ("qdevice-no-effect" in [each.code for each in warnings]) is is_warned


def test_a_frozen_host_that_nobody_fences_goes_on_serving(judge):
    _, warnings = judge({**QNETD, **properties(no_quorum_policy="freeze", stonith_enabled=False)})
    assert "qdevice-no-effect" in [each.code for each in warnings]


def test_a_host_on_which_sbd_could_not_start_is_refused_by_name(judge, facts):
    facts["cms2"]["watchdog"] = [sent("sbd-unfit", "systemd holds the watchdog softdog")]
    (error,), _ = judge(QNETD)
    assert has_facts(error.line, "cms2 … systemd holds")


@pytest.mark.parametrize("settings", [{}, QNETD])
def test_devices_that_pillar_does_not_have_are_refused_with_advice_that_works(
    judge, facts, settings
):
    for each in facts.values():
        each["fence_devices"] = ["a", "b"]
    (error,), _ = judge(settings)
    assert error.code == "fencing-not-in-pillar"
    assert "pacemaker: {absent: {primitives: [a, b]}}" in error.advice
    assert judge({**settings, "pacemaker": {"absent": {"primitives": ["a", "b"]}}})[0] == []


def test_a_stopped_hosts_old_devices_do_not_count_beside_a_peer_that_runs(judge, facts):
    runs = {"is": "this pair", "runs": "this pair", "seen": ""}
    facts["cms1"].update(cluster=runs, conf="cmha", running=True, members=ADDRESSES["cms1"])
    facts["cms2"]["fence_devices"] = ["old"]
    assert judge({})[0] == []
