"""A pair that an older release of cmha has built goes on after a sync and a highstate. The tests tell one
story, in their order."""

import re

import pytest
from cmhalab.settings import FORMULA, FORMULA_ON_MASTER
from day_two import active_node, it_is_good, peer, status
from guide import wait_for
from labs import CMS
from older_formula import serve
from starts_by_hand import GUARD, is_refused
from stops_by_hand import wait_for_monitor
from upgrading import built_by, highstates, it_fails_over, sync, untouched

# 202701-1, whose start guard had a service of its own
OLDER_RELEASE = "ed84369b"
CHANGELOG = FORMULA / "CHANGELOG.md"


def find_last_run_of_guard(lab, host):
    name = "ExecMainStartTimestampMonotonic"
    return lab.on(host, "systemctl", "show", "--value", f"--property={name}", "cmha-guard")


@pytest.fixture(scope="module")
def lab(ready):
    with built_by(OLDER_RELEASE, "older") as lab:
        serve(lab, FORMULA_ON_MASTER)
        lab.on("master", "salt-run", "saltutil.sync_all")
        yield lab


def test_status_and_the_states_say_to_sync(lab):
    with untouched(lab):
        report = status(lab)[1]
        found = [(each["host"], each["code"]) for each in report["findings"]]
        assert found == [(host, "modules-missing") for host in CMS]
        assert report["health"] == "unknown"
        for host, states in lab.state(CMS, "cmha").items():
            (state,) = states.values()
            assert f"salt {host} saltutil.sync_all" in state["comment"]


def test_a_command_that_acts_syncs_the_hosts(lab):
    with untouched(lab):
        lab.runner("cmha.failover", "cms", "test=True")
    functions = lab.salt(CMS, "sys.list_functions", "cmha_host")
    assert [host for host in CMS if "cmha_host.ask" in functions[host]] == CMS


def test_the_pair_goes_on_after_a_sync_and_a_highstate(lab):
    with untouched(lab):
        sync(lab)
        for changed in highstates(lab).values():
            assert "cmha start guard" in changed
        it_is_good(lab)
    assert is_refused(lab, peer(active_node(lab)))
    it_fails_over(lab)


def test_no_process_of_the_guard_runs_after_the_changelogs_step(lab):
    (step,) = re.findall(r"`(salt .*cmha-guard-watch.*)`", CHANGELOG.read_text())
    lab.on("master", "sh", "-c", step)
    last_runs = [find_last_run_of_guard(lab, host) for host in CMS]
    assert "0" not in last_runs, "systemd knows of no run, so nothing is proven"
    wait_for_monitor(lab, active_node(lab))
    for host in CMS:  # each monitor asks the guard for a moment
        wait_for(lab, host, f"! pgrep -f '[/]{GUARD.lstrip('/')}'", 30)
    assert [find_last_run_of_guard(lab, host) for host in CMS] == last_runs
