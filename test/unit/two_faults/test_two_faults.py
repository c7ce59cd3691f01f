"""Healing and cmha.recover on a played site: pairs of faults whose right end is known."""
# ruff: noqa: E501  (a case is one line)

import pytest
from played import cases, faults, stage
from played.cases import Case
from played.excuses import Demand
from played.protection import Protection

BMC, HANG = "the BMC is dead", "a needed mount hangs"
PORT, CRASH = "a needed port is out of reach", "the host crashes and boots"


def case(pair, first, second, choice="none", protection=Protection.FENCING):
    """Each fault as ``NAME, PLACE``."""
    return Case(
        pair, protection, choice, tuple(tuple(each.rsplit(", ", 1)) for each in (first, second))
    )


# By name: a case, and the host that serves in the end
# fmt: off
KNOWN = {
    "a mount hangs on a host whose BMC is dead": (case("mgmt", f"{BMC}, active", f"{HANG}, active"), "active"),
    "only the standby's BMC is dead": (case("mgmt", f"{BMC}, standby", f"{HANG}, active"), "standby"),
    "a stop and its fencing have failed": (case("mgmt", f"{BMC}, active", "a stop fails on a mount, which then is back, active"), "active"),
    "the standby lacks its driver": (case("cms", "a needed file is missing, standby", "a needed mount is away, active"), "active"),
    "the host that has left has no minion": (case("cms", "salt-minion is down, standby", f"{CRASH}, active", "left"), None),
    "a role is stopped": (case("mgmt", "a role is stopped in Cloudera Manager, active", f"{CRASH}, standby"), None),
    "a rack goes dark": (case("mgmt", "cmha-heal is stopped, standby", "the rack goes dark, active"), "standby"),
    "a newer server is half installed": (case("cms", "a newer server is half installed, standby", f"{PORT}, active"), None),
    "the healer restarts during a move": (case("cms", "cmha-heal restarts during a move, standby", "a needed mount is away, active"), "standby"),
    "the first orchestration is unfinished": (case("cms", "the first orchestration is unfinished, active", f"{CRASH}, active"), None),
    "neither host has its driver": (case("cms", "a needed file is missing, both", "a needed mount is away, active"), "active"),
    "neither host has its Java": (case("cms", "an update has replaced JAVA_HOME, both", "a needed mount is away, active"), "active"),
    "the server's certificate has expired": (case("mgmt", "the server's certificate has expired, both", "a needed mount is away, active"), "active"),
    "the cluster ends beside a host that has left": (case("cms", "salt-minion is down, standby", "the last cluster ends, and the service runs on, active", "left"), "active"),
    "a move leaves a role stopped": (case("mgmt", "the service hangs, active", "a role is stopped in Cloudera Manager, active", "patch"), None),
    "the old host returns though a role is stopped": (case("mgmt", f"{HANG}, active", "a role is stopped in Cloudera Manager, active", "patch"), None),
    "a BMC is lost while the servers are down": (case("mgmt", "both servers crash, and start slowly, active", "the host loses power with its BMC, standby"), "active"),
    "the servers are down": (case("mgmt", "a needed mount is away, active", "both servers crash, and start slowly, active"), "standby"),
    "a server hangs, and the standby is off": (case("cms", "the service hangs, active", "the host crashes and stays off, standby"), "active"),
    "a stop fails after the standby is lost with its BMC": (case("cms", "the host loses power with its BMC, standby", "a stop fails on a mount, which then is back, active")._replace(is_in_turn=True), "active"),
    "the service runs by hand on the host that has left": (case("cms", "a stop fails on a mount, which then is back, active", "the service is started by hand, standby", "left", Protection.GUIDE), "standby"),
    "the active host's minion is down in a pause": (case("cms", "salt-minion is down, active", "a needed file is missing, standby", "pause"), "active"),
}
# fmt: on


@pytest.mark.parametrize("name", KNOWN)
def test_a_known_pair_of_faults(name):
    known, serves_on = KNOWN[name]
    outcome = cases.play(known)
    excused = [Demand.EXIT] if "by hand" in name else []
    assert (outcome.broken, outcome.serves_on) == ([], serves_on)
    assert [each.demand for each in outcome.excuses] == excused


@pytest.mark.parametrize("pair", ["cms", "mgmt"])
def test_recover_waits_for_a_slow_start_that_is_under_way(pair):
    with stage.staged(pair) as played:
        played.choose("none")
        played.make(faults.BY_NAME["a start takes minutes"], "standby")
        played.make(faults.BY_NAME[CRASH], "active")
        standby = played.pair.hosts[1]
        assert played.site.wait(lambda: played.pair.where is standby and played.pair.operation, 60)
        done = played.recover()
        assert (done.code, played.pair.serves(standby)) == (0, True), done.told
        assert all(each.is_member for each in played.pair.hosts)


def test_a_pause_that_only_the_master_knows_holds_until_its_resume():
    with stage.staged("cms") as played:
        played.choose("pause and left")
        played.make(faults.BY_NAME["the host crashes and stays off"], "active")
        refused = played.recover(is_off=["cms1"], use=["cms2"])
        assert (refused.steps, "paused by alice" in refused.told) == ([], True)
        assert played.resume()["error"]  # the cluster of cms1 may run, and be paused
        assert played.resume(force=True)["steps"] == [
            "end the pause that alice began, which is recorded on this master"
        ]
        assert played.recover(is_off=["cms1"], use=["cms2"]).code == 0


def test_no_cleanup_draws_the_service_from_a_host_whose_minion_is_down():
    outcome = cases.play(
        case("cms", "salt-minion is down, active", "a constraint prefers the host, standby")
    )
    assert (outcome.broken, outcome.steps, outcome.serves_on) == ([], [], "active")


def test_use_doesnt_let_a_live_host_that_has_left_be_fenced():
    with stage.staged("cms") as played:
        played.choose("left")
        played.make(faults.BY_NAME["salt-minion is down"], "standby")
        played.make(faults.BY_NAME[CRASH], "active")
        done = played.recover(use=["cms2"])
    assert (done.steps, "cms2 is powered on" in done.told) == ([], True)


def test_a_host_that_has_left_stays_out_after_it_was_fenced():
    with stage.staged("cms") as played:
        played.choose("left")
        played.make(faults.BY_NAME["the host crashes and stays off"], "standby")
        played.make(faults.BY_NAME[CRASH], "active")
        assert (
            played.recover().steps[0]
            == "start the cluster on cms1 alone: Pacemaker first fences cms2"
        )
        played.pair.boot(played.pair.hosts[1])
        assert played.recover().steps == []


def test_a_host_that_was_used_beside_a_fencing_has_left_no_more():
    with stage.staged("cms") as played:
        played.choose("left")
        played.make(faults.BY_NAME["the host crashes and stays off"], "active")
        assert played.recover(use=["cms2"]).code == 0
        played.make(faults.BY_NAME[CRASH], "both")
        assert played.recover().steps[0] == "start Corosync and Pacemaker on cms1 and cms2"


def test_one_advice_names_both_hosts_of_a_dark_rack():
    with stage.staged("mgmt") as played:
        played.make(faults.BY_NAME["the rack goes dark"], "active")
        assert "is_off=cms1,mgmt1 confirm=True" in played.advice()
