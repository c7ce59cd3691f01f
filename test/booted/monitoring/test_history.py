"""The history of a pair with real fencing. The tests tell one story, in their order."""

import time
from datetime import datetime

import pytest
from cmhalab import fencing, settings
from day_two import active_node, orchestrated, peer, rejoined, served, status
from guide import wait_for
from labs import CMS, booted_pair

SPOOL = "/var/spool/cmha/alerts"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("history", LAB_BMC="yes") as lab:
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(fencing.declared(settings.from_environment(lab.environment), site), CMS)
        yield lab


def entries(lab):
    code, report = lab.runner("cmha.history")
    assert (code, report["errors"]) == (0, [])
    return report["entries"]


def settled(lab):
    """The entries, when the hosts have sent all that they have."""
    for host in CMS:
        wait_for(lab, host, f"! ls {SPOOL} | grep -q .")
    return entries(lab)


def short(found):
    return [(each["kind"], each["by"], each["from"], each["to"], each["ok"]) for each in found]


def test_only_the_orchestration_that_changes_something_gets_an_entry(lab):
    assert lab.orchestrate("test=True").code == 0
    orchestrated(lab)
    orchestrated(lab)
    assert lab.runner("cmha.leave", "cms1")[0] == 0
    assert short(settled(lab)) == [("orchestration", "root", None, active_node(lab), True)]


def test_a_drill_is_one_entry_and_status_shows_it(lab):
    before, active = settled(lab), active_node(lab)
    assert lab.runner("cmha.failover", "cms", "drill=True")[0] == 0
    new = settled(lab)[len(before) :]
    assert short(new) == [("drill", "root", active, peer(active), True)]
    _, report = status(lab)
    assert (report["last_drill"], report["last_failover"]) == (new[0]["time"], None)


def test_no_other_minion_gets_a_journal(lab):
    mines = lab.salt(CMS, "mine.get", "*", "cmha_journal.read")
    assert {host: list(mine) for host, mine in mines.items()} == {host: [host] for host in CMS}


def test_a_crash_while_the_master_is_down_is_in_the_next_history(lab):
    before, active = settled(lab), active_node(lab)
    lab.on("master", "systemctl", "stop", "salt-master")
    crashed = int(time.time())
    lab.run("crash", active)
    served(lab, peer(active))
    lab.on(peer(active), "timeout", "60", "crm_resource", "--wait")
    taken_over = time.time()
    lab.on("master", "systemctl", "start", "salt-master")
    new = entries(lab)[len(before) :]
    rejoined(lab, active)
    assert short(new) == [("failover", "pacemaker", active, peer(active), True)]
    assert new[0]["cause"] == f"{active} was lost and fenced"
    began = datetime.strptime(new[0]["time"], "%Y-%m-%dT%H:%M:%S%z").timestamp()
    assert crashed <= began < began + new[0]["away_seconds"] <= taken_over
    assert [each["kind"] for each in settled(lab)[len(before) :]] == ["failover", "rejoin"]
    assert status(lab)[1]["last_failover"] == new[0]["time"]


def test_leave_and_rejoin_are_an_entry_each(lab):
    before, active = settled(lab), active_node(lab)
    for command in ("cmha.leave", "cmha.rejoin"):
        assert lab.runner(command, active, "confirm=True")[0] == 0
    assert short(settled(lab)[len(before) :]) == [
        ("leave", "root", active, peer(active), True),
        ("rejoin", "root", None, None, True),
    ]


def test_a_drill_by_fencing_is_one_entry(lab):
    before, active = settled(lab), active_node(lab)
    assert lab.runner("cmha.failover", "cms", "drill=fence")[0] == 0
    rejoined(lab, active)
    assert short(settled(lab)[len(before) :]) == [
        ("drill", "root", active, peer(active), True),
        ("rejoin", "root", None, None, True),
    ]


def test_it_survives_a_power_failure_of_all_three(lab):
    before = settled(lab)
    for command in ("crash", "boot"):
        for host in ("master", *CMS):
            lab.run(command, host)
    lab.wait_for_minions()
    assert entries(lab)[: len(before)] == before
    for host in CMS:
        assert len(lab.ask([host], "cmha_journal.read")[host]) > 1
