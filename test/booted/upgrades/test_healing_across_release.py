"""A whole site of the last release mends itself at each point between the sync and the highstate. The tests
tell one story, in their order."""

import healing
import live_faults
import pytest
import releases
import whole_site
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import orchestrated
from labs import CMS, booted, own_name
from older_formula import ON_MASTER, archive, serve


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("across"), LAB_CM="7") as lab:
        serve(lab, ON_MASTER, archive(releases.LAST))
        orchestrated(lab)
        whole_site.build(lab)
        whole_site.wait_until_whole(lab)
        healing.shorten(lab)
        serve(lab, FORMULA_ON_MASTER)
        lab.on("master", "salt-run", "saltutil.sync_all")
        yield lab


def it_heals_both_ways(lab):
    """``begin`` restarts the healers, which then run the code that was synced last."""
    for _ in CMS:
        here, there = healing.begin(lab, "cms")
        with live_faults.during(lab, live_faults.NO_DATABASE, here):
            healing.is_started_on(lab, "cms", there)
    lab.run("activity.py")


def highstate(lab, host):
    healing.begin(lab, "cms")
    states = lab.state([host])[host]
    assert all(each["result"] for each in states.values()), states


def test_with_one_host_synced(lab):
    lab.salt(["cms1"], "saltutil.sync_all")
    it_heals_both_ways(lab)


def test_with_both_hosts_synced(lab):
    lab.salt(["cms2"], "saltutil.sync_all")
    it_heals_both_ways(lab)


def test_after_the_highstate_of_one_host(lab):
    highstate(lab, "cms2")
    it_heals_both_ways(lab)


def test_after_the_highstate_of_both_hosts(lab):
    highstate(lab, "cms1")
    it_heals_both_ways(lab)
