"""cmha.recover stops a second service that has got past the start guard."""

import re
from contextlib import contextmanager

import live_faults
import pytest
import whole_site
from cms_hosts import JAVA
from day_two import AGENT, SERVER, acted, active_node, peer, served
from guide import wait_for
from healing import last_entry
from mgmt_hosts import AGENT_PROCESS, ROLE, processes, wait_for_roles
from recovering import COMMAND, advice, recover, recover_takes_no_step, steps_of_recover
from unguarded import past_the_guard

pytestmark = pytest.mark.lab

_PROCESSES = {"cms": JAVA, "mgmt": f"{AGENT_PROCESS}|{ROLE}"}
_DURATION = r"on both hosts for at least [\d.]+ (s|min)"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("twice") as lab:
        yield lab


@contextmanager
def only_the_second_ends(lab, pair):
    """Gives the standby. Afterwards the pair is good, and the first service has the same processes."""
    here = active_node(lab, pair)
    before = processes(lab, here, _PROCESSES[pair])
    assert before
    yield peer(here)
    assert processes(lab, peer(here), _PROCESSES[pair]) == []
    assert processes(lab, here, _PROCESSES[pair]) == before
    assert lab.faults(f"pair={pair}") == []


def start_roles(lab, host):
    with past_the_guard(lab, host):
        lab.on(host, "systemctl", "start", AGENT)
    wait_for_roles(lab, host)


def test_a_second_agent_is_stopped_with_its_roles(lab):
    with only_the_second_ends(lab, "mgmt") as standby:
        start_roles(lab, standby)
        assert advice(lab) == [f"next: {COMMAND} confirm=True"]
        listed = recover(lab, "confirm=True", "test=True", code=1)
        assert processes(lab, standby, ROLE) and "runs on both hosts" in listed
        for shown in (listed, recover(lab, "confirm=True")):
            assert re.search(_DURATION, shown) and "may be damaged" in shown
        assert processes(lab, standby) == []
    assert f"second {AGENT} on {standby}" in last_entry(lab, "mgmt", "recover")["cause"]


def test_roles_that_have_outlived_their_agent_are_stopped(lab):
    with only_the_second_ends(lab, "mgmt") as standby:
        start_roles(lab, standby)
        lab.on(standby, "systemctl", "stop", AGENT)
        assert processes(lab, standby, ROLE)
        assert re.search(_DURATION, recover(lab, "confirm=True"))


def test_a_second_server_that_has_yet_to_find_the_claim_is_stopped(lab):
    slow_start = live_faults.setting("server", "START_DELAY=3600")
    with only_the_second_ends(lab, "cms") as standby:
        with live_faults.during(lab, slow_start, standby), past_the_guard(lab, standby):
            lab.on(standby, "systemctl", "start", SERVER)
            wait_for(lab, standby, f"pgrep -f '{JAVA}'")
        steps = [f"stop the second {SERVER} on {standby}"]
        assert steps_of_recover(lab, "confirm=True") == (0, steps)


def test_a_second_server_that_serves_is_stopped_and_the_hosts_own_agent_is_not(lab):
    """So it is after a cut at whose end Pacemaker has lost the record of a start."""
    no_claim = live_faults.setting("server", "CLAIM_AGE=0")
    with only_the_second_ends(lab, "cms") as standby:
        lab.on(standby, "systemd-run", f"--unit={AGENT}", "sleep", "3600")
        with live_faults.during(lab, no_claim, standby), past_the_guard(lab, standby):
            lab.on(standby, "systemctl", "start", SERVER)
            served(lab, standby)
        shown = recover(lab, "confirm=True")
        assert re.search(_DURATION, shown) and "damaged" not in shown
        assert lab.code(standby, "systemctl", "is-active", AGENT) == 0
        lab.on(standby, "systemctl", "stop", AGENT)


def test_the_host_that_has_the_service_by_now_stops_nothing(lab):
    with only_the_second_ends(lab, "cms") as standby:
        here = peer(standby)
        answers = lab.ask([here], "cmha_second.stop", SERVER, SERVER, "server", standby)
        assert "moving or recovering" in answers[here]


def test_a_crashed_host_loses_its_roles_and_rejoins(lab):
    with only_the_second_ends(lab, "mgmt") as standby:
        lab.run("crash", standby)
        wait_for(lab, peer(standby), f"crm_mon -1 | grep -q 'OFFLINE: . {standby}'")
        lab.run("boot", standby)
        start_roles(lab, standby)
        code, steps = steps_of_recover(lab, "confirm=True")
        assert (code, [each.split()[0] for each in steps]) == (0, ["stop", "let"])


def test_nothing_is_stopped_in_a_pause(lab):
    standby = peer(active_node(lab, "mgmt"))
    assert acted(lab, "pause", "mgmt")[0] == 0
    start_roles(lab, standby)
    assert "cm/agent stop" in recover_takes_no_step(lab)
    assert processes(lab, standby, ROLE)
