"""One move and one holding still of a pair that mends itself, and one power failure."""

import healing
import live_faults as faults
import pytest
from day_two import status
from healing import SECONDS, begin, finds, holding_still, is_started_on, last_entry, looks_for
from labs import CMS
from live_faults import Fault, during
from recovering import boots_before_filer_and_database, recover

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


def test_the_server_leaves_a_host_that_has_lost_the_database_while_salt_is_down(lab):
    here, there = begin(lab, "cms")
    no_minion = Fault("systemctl stop salt-minion", "systemctl start salt-minion")
    with during(lab, no_minion, *CMS), during(lab, faults.NO_DATABASE, here):
        is_started_on(lab, "cms", there)
        assert lab.on(there, "sh", "-c", "grep -lx 'kind heal' /var/spool/cmha/alerts/*")
    lab.wait_for_minions()
    entry, cause = (
        last_entry(lab, "cms", "failover"),
        f"{here} didn't reach db.example.com:5432 for {SECONDS} s",
    )
    assert (entry["by"], entry["to"], entry["cause"]) == ("pacemaker", there, cause)
    assert lab.faults("pair=cms") == []


def test_nothing_moves_while_both_hosts_lose_the_database_one_after_the_other(lab):
    here, there = begin(lab, "cms")
    with holding_still(lab, "cms"), during(lab, faults.NO_DATABASE, here):
        finds(lab, here, "lacking")
        with during(lab, faults.NO_DATABASE, there):
            looks_for(lab, there)
            assert f"won't fail over, because {there} didn't reach" in str(
                status(lab)[1]["outlook"]
            )
        finds(lab, there, "whole")


def test_one_recover_after_the_hosts_have_booted_before_filer_and_database(lab):
    with boots_before_filer_and_database(lab):
        lab.wait_for_minions()
    print(lab.shown("cmha.status")[0])
    assert f"mount {faults.SERVERS_DIRECTORY} on cms1" in recover(lab, code=1)
    assert "no shutdown" in recover(lab, "confirm=True")
    assert lab.faults() == []
