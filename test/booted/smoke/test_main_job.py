"""What cmha is for, from bare hosts on Salt as it was released, with README's pillar and with sudo.

The tests of a case tell one story, in their order. ``-k cm6`` chooses a case.
"""

import re
import time
from concurrent.futures import ThreadPoolExecutor

import activity
import administrator
import pytest
import recorded_first_run
from cmhalab import cloudera, examples
from day_two import SERVER, active_node, moved, peer
from guide import wait_for
from labs import CMS, MGMT, booted, own_name
from orchestration_screen import Screen

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

# Cloudera Manager's version, and Salt's; and the platform, where it is a look-alike
CASES = {
    "cm7-3008": ("7", "3008", None),
    "cm7-rhel-9": ("7", "3008", "rhel-9"),
    "cm6-3007.14": ("6", "3007.14", None),
    "cm7-3006": ("7", "3006", None),
    "cm5-3006.9": ("5", "3006.9", None),
}
PAIRS = {"cms": CMS, "mgmt": MGMT}
ALERT_AGENT = "/usr/lib/cmha/alert"
CLAIM_SECONDS = 5  # Cloudera's claim on the database holds for 30
SERVES = {"cms": cloudera.SERVES["server"], "mgmt": cloudera.SERVES["agent"]}


@pytest.fixture(scope="module", params=CASES)
def case(request):
    return CASES[request.param]


@pytest.fixture(scope="module")
def lab(ready, case):
    version, salt, suite = case
    plain = f"{salt}-plain"
    settings = {"LAB_CM": version, "LAB_SALT": plain, "LAB_MINION_SALT": plain, "LAB_THIRD": "yes"}
    with booted(own_name("main"), **settings, **({"LAB_SUITE": suite} if suite else {})) as lab:
        allow_for_load(lab)
        shorten_claim(lab)
        administrator.create(lab)
        lab.write_pillar(examples.in_the_lab("smallest"))
        yield lab


def allow_for_load(lab):
    """The manual's setting for overloaded hosts. Six hosts share this machine with other tests, and with
    Salt's 10 s its speed would decide whether a minion counts as silent."""
    lab.write("master", "/etc/salt/master.d/load.conf", "gather_job_timeout: 60\n")


def shorten_claim(lab):
    """The server has a claim on its database, as the real one has, but for a shorter time."""
    claim = f"s/^CLAIM_AGE=.*/CLAIM_AGE={CLAIM_SECONDS}/"
    for host in CMS:
        lab.on(host, "sed", "-i", claim, f"/etc/default/{SERVER}")


def salt_run(lab, *words):
    """What a command prints that succeeds."""
    done = lab.run("on", "master", *administrator.SUDO, "salt-run", *words)
    assert "Traceback" not in done.stdout + done.stderr
    return done.stdout


def changed_steps(screen):
    """How many steps of an orchestration that went well changed something, by Salt's totals."""
    assert screen.code == 0
    summary = r"^Succeeded: +[1-9]\d*(?: \(changed=(\d+)\))?\nFailed: +0$"
    (changed,) = re.findall(summary, screen.text, re.MULTILINE)
    return int(changed or 0)


def active_nodes(lab):
    return {pair: active_node(lab, pair) for pair in PAIRS}


def processes(lab, host):
    return lab.on(host, "pgrep", "-af", cloudera.PROCESSES, check=False).splitlines()


def assert_served_only_by(lab, nodes):
    assert active_nodes(lab) == nodes
    for pair, host in nodes.items():
        wait_for(lab, host, SERVES[pair])
        assert len(processes(lab, host)) == {"cms": 1, "mgmt": 4}[pair]
        assert processes(lab, peer(host)) == []


def assert_never_on_two_hosts(lab):
    """Nothing of a pair, be it a role, ran on one host while anything of it ran on the other."""
    pair_of = {host: pair for pair, hosts in PAIRS.items() for host in hosts}
    by_pair = [spell._replace(service=pair_of[spell.host]) for spell in lab.active(0)]
    assert activity.overlaps(by_pair) == []


def assert_as_recorded(applied, tested):
    """The golden screens of a first orchestration rest on that recording."""
    if tested:
        recorded_first_run.write(PAIRS, applied=applied, tested=tested)
    for pair, hosts in PAIRS.items():
        changed = [(sls, key) for sls, key, _ in recorded_first_run.list_changes(applied, hosts)]
        hint = "if that is meant, run this test with CMHA_GOLDEN=write, and then test/unit/output"
        assert changed == recorded_first_run.list_recorded_states(pair), hint


def assert_both_pairs_are_built(lab, screen):
    assert changed_steps(screen) > 0
    nodes = active_nodes(lab)
    assert_served_only_by(lab, nodes)
    for pair, host in nodes.items():
        result, service, standby = screen.row(f"lab {pair}")
        assert (result, standby) == ("built", f"standby {peer(host)}")
        assert service.endswith(f" on {host}, started")
    assert [line for line in screen.last("warning: ") if "crm isn't installed" not in line] == []
    assert screen.lines[-1].endswith("salt-run cmha.failover cms drill=True")


def test_the_orchestration_builds_both_pairs(lab, case):
    is_recorded = case == CASES["cm7-3008"]
    tested = (
        lab.orchestrate("test=True")
        if is_recorded and recorded_first_run.IS_TO_BE_WRITTEN
        else None
    )
    screen = Screen(lab, *administrator.SUDO)
    assert_both_pairs_are_built(lab, screen)
    if is_recorded:
        assert_as_recorded(screen.returned(), tested)


def test_preflight_warns_only_where_there_is_no_crm(lab):
    has_crm = lab.code("cms1", "sh", "-c", "command -v crm") == 0
    assert ("crm isn't installed" in salt_run(lab, "cmha.preflight")) != has_crm


def test_a_second_one_changes_nothing(lab):
    before = {host: processes(lab, host) for host in CMS + MGMT}
    screen = Screen(lab, *administrator.SUDO)
    assert changed_steps(screen) == 0
    assert {host: processes(lab, host) for host in before} == before
    for pair in PAIRS:
        result, service, _ = screen.row(f"lab {pair}")
        assert (result, service.endswith(", not restarted")) == ("unchanged", True)
    assert not any("start the cluster" in line for line in screen.progress)


def test_a_run_that_fails_shows_the_state_and_ends_with_the_verdict(lab):
    with moved(lab, "cms2", ALERT_AGENT):
        lab.on("cms2", "mkdir", ALERT_AGENT)
        screen = Screen(lab, *administrator.SUDO)
        lab.on("cms2", "rmdir", ALERT_AGENT)
    assert screen.code == 1
    assert re.search(
        rf"on cms2:\n +ID: .*\n +Function: file.managed\n +Name: {ALERT_AGENT}\n", screen.text
    )
    result, service = screen.row("lab cms")
    assert (result, service.endswith(f"{SERVER} was not restarted")) == ("failed", True)
    assert screen.row("lab mgmt")[0] == "not begun"
    (error,) = screen.last("error: lab cms: ")
    assert f"{ALERT_AGENT} is a directory" in error


def test_a_drill_moves_each_service_there_and_back(lab):
    began, before = time.monotonic(), active_nodes(lab)
    for pair, here in before.items():
        printed = salt_run(lab, "cmha.failover", pair, "drill=True")
        moves = re.findall(r"moved from (\w+) to (\w+)", printed)
        assert moves == [(here, peer(here)), (peer(here), here)]
        assert re.fullmatch(f"drill passed: .* {here}", printed.splitlines()[-1])
    assert {spell.host for spell in lab.active(began)} == {*CMS, *MGMT}
    assert_served_only_by(lab, before)
    assert_never_on_two_hosts(lab)


def test_after_a_crash_the_other_host_takes_over_and_the_first_rejoins(lab):
    crashed = active_nodes(lab)
    for host in crashed.values():
        lab.run("crash", host)
    for pair, host in crashed.items():
        wait_for(lab, peer(host), SERVES[pair])
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda host: lab.run("boot", host), crashed.values()))
    for host in crashed.values():
        assert processes(lab, host) == []
        assert "both nodes are online" in salt_run(lab, "cmha.rejoin", host, "confirm=True")
    assert_served_only_by(lab, {pair: peer(host) for pair, host in crashed.items()})
    assert_never_on_two_hosts(lab)
    shown = salt_run(lab, "cmha.status")
    assert re.findall(r"^(\w+) +lab +(\w+)", shown, re.MULTILINE) == [
        ("good", "cms"),
        ("good", "mgmt"),
    ]
    assert re.findall(r"failed over from (\w+) ", shown) == list(crashed.values())


def test_the_history_names_who_has_typed(lab):
    callers = set(re.findall(r" by (\w+): ", salt_run(lab, "cmha.history")))
    assert callers == {f"sudo_{administrator.NAME}", "pacemaker"}
