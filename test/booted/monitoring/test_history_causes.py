"""The history says what happened, and why, on a pair without fencing. Each test leaves both hosts online."""

import time
from contextlib import contextmanager

import pytest
from day_two import AGENT, acted, active_node, at_rest, orchestrated, peer, pillar, rejoined
from guide import AGENT_FILE, wait_for
from labs import MGMT, booted, own_name
from mgmt_hosts import wait_for_roles
from unguarded import past_the_guard

SPOOL = "/var/spool/cmha/alerts"
JOURNAL = f"{SPOOL}.journal"
DEFAULTS = f"/etc/default/{AGENT}"
ROLES_DELAY = 70


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("causes"), LAB_HOSTS=" ".join(MGMT), LAB_CM="7") as lab:
        orchestrated(lab)
        yield lab


def settled(lab):
    """The entries, when the roles are back and the hosts have sent all that they have."""
    at_rest(lab, MGMT[0], 180)
    last = f"""grep -E '"(back|start)"' {JOURNAL} | tail -n 1"""
    wait_for(lab, active_node(lab, "mgmt"), f"{last} | grep -q back", 180)
    for host in MGMT:
        wait_for(lab, host, f"! ls {SPOOL} | grep -q .")
        print(host, lab.on(host, "cat", JOURNAL, check=False), sep="\n")
    return lab.runner("cmha.history", "pair=mgmt")[1]["entries"]


@contextmanager
def new_entries(lab):
    """Gives the active host, the standby, and a list that afterwards has the entries of the body."""
    before, new = settled(lab), []
    here = active_node(lab, "mgmt")
    yield here, peer(here), new
    new += settled(lab)[len(before) :]
    print(*new, sep="\n")


@contextmanager
def setting(lab, host, line):
    lab.on(host, "sh", "-c", f"echo {line} >>{DEFAULTS}")
    try:
        yield
    finally:
        lab.on(host, "sed", "-i", "$d", DEFAULTS)


def short(entries):
    return [(each["kind"], each["from"], each["to"], each["ok"]) for each in entries]


def wait_for_last_alert(lab, host, pattern):
    wait_for(lab, host, f"tail -n 3 {JOURNAL} | grep -q '{pattern}'")


def test_a_host_that_stands_still_leaves_the_service_on_both(lab):
    with new_entries(lab) as (here, there, new):
        daemons = lab.on(here, "pgrep", "^(corosync|pacemaker)").split()
        lab.on(here, "kill", "-STOP", *daemons)
        try:
            wait_for_roles(lab, there)
        finally:
            lab.on(here, "kill", "-CONT", *daemons)
        for host in MGMT:
            wait_for_last_alert(lab, host, '"stop"')
    failover, *later = (each for each in new if each["kind"] != "rejoin")
    assert short([failover]) == [("failover", here, there, True)]
    assert [each["kind"] for each in later] == ["duplicate", "restart"]
    assert all(each["cause"].startswith("the service ran on both hosts") for each in later)


def test_a_crash_after_a_restart_is_a_failover_that_lasts_until_the_roles_are_back(lab):
    with new_entries(lab) as (here, there, new):
        assert acted(lab, "restart", "mgmt")[0] == 0
        with setting(lab, there, f"START_DELAY={ROLES_DELAY}"):
            crashed = time.time()
            lab.run("crash", here)
            wait_for_roles(lab, there)
            outage = time.time() - crashed
        rejoined(lab, here)
    assert short(new) == [
        ("restart", here, here, True),
        ("failover", here, there, True),
        ("rejoin", None, None, True),
    ]
    assert new[1]["cause"] == f"{here} was lost"
    assert ROLES_DELAY <= new[1]["away_seconds"] <= outage


@pytest.fixture
def no_healing(lab):
    """Nothing tries a failed start again."""
    with pillar(lab, "site: lab", "site: lab\n  self_heal: false"):
        orchestrated(lab)
        yield


def test_a_takeover_that_fails_until_the_old_host_is_back(lab, no_healing):
    with new_entries(lab) as (here, there, new):
        lab.on(there, "systemctl", "mask", "--runtime", AGENT)
        lab.run("crash", here)
        wait_for_last_alert(lab, there, '"start","rc":[1-9]')
        failed = time.time()
        lab.run("boot", here)
        outage = time.time() - failed
        lab.on(there, "systemctl", "unmask", "--runtime", AGENT)
        rejoined(lab, here)
    assert short(new) == [("failover", here, there, False), ("rejoin", None, None, True)]
    assert new[0]["cause"].startswith(f"{here} was lost; start of {AGENT} failed on {there}")
    assert new[0]["away_seconds"] > outage


def test_an_agent_that_somebody_starts_on_the_standby(lab):
    """The last one: an outage that ends within a minute of a second service has no length."""
    with new_entries(lab) as (_, there, new):
        with past_the_guard(lab, there):
            lab.on(there, "systemctl", "start", AGENT)
        wait_for_last_alert(lab, there, '"second"')
        lab.on(there, AGENT_FILE, "stop")
        wait_for_last_alert(lab, there, "over: ")
    assert [(each["kind"], each["node"]) for each in new] == [("duplicate", there)]
