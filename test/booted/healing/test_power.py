"""The power returns, and the hosts are faster than the filer and the database."""

import time

import healing
import live_faults as faults
import pytest
import whole_site
from day_two import active_node, peer
from guide import wait_for
from labs import HOSTS
from live_faults import during
from recovering import boots_before_filer_and_database, recover

pytestmark = pytest.mark.lab

MOST_LINES = 4  # for a pair


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


def both_pairs_become_good(lab):
    wait_for(lab, "master", "warm salt-run cmha.status", 240)


def test_recover_says_at_once_that_filer_and_database_are_away_and_the_site_goes_on(lab):
    with boots_before_filer_and_database(lab):
        lab.wait_for_minions()
        shown = recover(lab, "confirm=True", code=1)
        words = ("isn't mounted", "can't connect to its database", "recovers by itself")
        assert [each for each in words if each not in shown] == []
    both_pairs_become_good(lab)


def test_a_directory_that_a_person_has_unmounted_on_the_standby_stays_so(lab):
    there = peer(active_node(lab))
    with during(lab, faults.unmounted(faults.SERVERS_DIRECTORY), there):
        healing.finds(lab, there, "lacking")
        healing.looks_for(lab, there)
        recover(lab, "confirm=True")
        assert lab.code(there, "findmnt", faults.SERVERS_DIRECTORY) == 1


def test_with_start_on_boot_clients_are_served_with_nobody_typing(lab):
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(pillar.replace("site: lab", "start_on_boot: always\n  site: lab"))
    lab.salt(HOSTS, "state.apply", "cmha")
    with boots_before_filer_and_database(lab):
        lab.wait_for_minions()
        for host in HOSTS:
            healing.says(lab, host, "retries the start in", 240)
        shown = lab.shown("cmha.status")[0]
        print(shown)
        *of_pairs, advice = (line for line in shown.splitlines() if " went down at " not in line)
        assert len(of_pairs) <= 2 * MOST_LINES
        assert "cmha.recover" in advice
        assert "--cleanup" not in lab.shown("cmha.status", "verbose=True")[0]
    began = time.monotonic()
    for pair in whole_site.SERVICES:
        whole_site.wait_until_served(lab, pair, 180)
    print(f"served after {time.monotonic() - began:.0f} s")
    both_pairs_become_good(lab)
