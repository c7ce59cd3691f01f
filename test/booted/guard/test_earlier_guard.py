"""From the guard of 202701-1 to today's, one host after the other, and in a pause that the earlier release
has begun. The tests tell one story, in their order."""

import older_formula
import pytest
from cmhalab.settings import FORMULA_ON_MASTER
from cms_hosts import fail_over
from day_two import SERVER, acted, active_node, at_rest, faults, orchestrated, peer, served
from guide import wait_for
from labs import CMS, booted_pair
from starts_by_hand import GUARD, is_allowed, is_refused
from stops_by_hand import wait_for_monitor
from unguarded import past_the_guard

pytestmark = pytest.mark.lab

WATCH = "cmha-guard-watch"
ATTRIBUTE = "attrd_updater --name cmha-guard-1 --query --node"
LOCATE = f"crm_resource --quiet --locate --resource {SERVER}"


@pytest.fixture(scope="module")
def lab(ready):
    archive = older_formula.archive("ed84369b")
    with booted_pair("earlier", LAB_CM="7") as lab:
        older_formula.serve(lab, older_formula.ON_MASTER, archive)
        lab.on("master", "salt-run", "saltutil.sync_all")
        orchestrated(lab)
        assert active_node(lab) == "cms1"
        assert acted(lab, "pause", "cms")[0] == 0
        older_formula.serve(lab, FORMULA_ON_MASTER)
        lab.on("master", "salt-run", "saltutil.sync_all")
        lab.salt(CMS, "saltutil.sync_all")
        yield lab


def stop(lab, host):
    lab.on(host, "systemctl", "stop", SERVER)


def processes_of_guard(lab, host):
    return [
        line for line in lab.on(host, "ps", "-eww", "-o", "args=").splitlines() if GUARD in line
    ]


def last_run_of_guard(lab, host):
    name = "ExecMainStartTimestampMonotonic"
    return lab.on(host, "systemctl", "show", "--value", f"--property={name}", "cmha-guard")


def test_a_highstate_removes_the_watch(lab):
    lab.on("cms1", "systemctl", "is-active", WATCH)
    assert processes_of_guard(lab, "cms1")
    lab.salt(["cms1"], "state.apply", "cmha")
    assert lab.on("cms1", "find", "/etc/systemd", "-name", f"{WATCH}*") == ""
    assert lab.on("cms1", "systemctl", "is-active", WATCH, check=False) == "inactive"
    said = lab.on("cms2", "sh", "-c", f"{ATTRIBUTE} cms1", check=False)
    assert not any(word in said for word in ("running", "stopped", "unwatched"))
    again = lab.state(["cms1"], "cmha")["cms1"]
    assert [name for name, each in again.items() if each["changes"] or not each["result"]] == []


def test_an_older_guard_refuses_beside_a_new_one_that_has_the_service(lab):
    assert (is_refused(lab, "cms2"), is_allowed(lab, "cms1", "restart")) == (True, True)
    stop(lab, "cms1")
    assert is_refused(lab, "cms2")


def test_a_new_guard_refuses_beside_a_service_that_an_older_one_has_allowed(lab):
    """Two older guards allow this start. Pacemaker still believes that cms1 has the service."""
    with past_the_guard(lab, "cms2"):
        assert is_allowed(lab, "cms2")
    wait_for(lab, "cms1", f"{ATTRIBUTE} cms2 | grep -q running")
    served(lab, "cms2")
    assert (active_node(lab), is_refused(lab, "cms1")) == ("cms1", True)


def test_the_host_of_that_service_holds_it_under_its_new_guard(lab):
    lab.salt(["cms2"], "state.apply", "cmha")
    wait_for(lab, "cms1", f'[ "$({LOCATE})" = cms2 ]')
    assert (is_refused(lab, "cms1"), is_allowed(lab, "cms2", "restart")) == (True, True)
    served(lab, "cms2")
    at_rest(lab, "cms2")
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    move = fail_over(lab)
    assert (is_refused(lab, peer(move["to"])), faults(lab)) == (True, [])
    lab.run("activity.py")


def test_no_process_of_the_guard_runs_while_nothing_starts(lab):
    last_runs = [last_run_of_guard(lab, host) for host in CMS]
    assert "0" not in last_runs, "systemd knows of no run, so nothing is proven"
    wait_for_monitor(lab, active_node(lab))
    assert [processes_of_guard(lab, host) for host in CMS] == [[], []]
    assert [last_run_of_guard(lab, host) for host in CMS] == last_runs
