"""Self-healing with the oldest and the newest Python and Pacemaker that boot here."""

import live_faults as faults
import pytest
from day_two import SERVER, active_node, it_is_good, orchestrated, peer, served
from healing import SECONDS, finds, last_entry
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab

DIRECTORY = f"/var/lib/{SERVER}"
SHARED = f"""
install -d -o cloudera-scm /mnt/cm-shared/server {DIRECTORY}
mount --bind /mnt/cm-shared/server {DIRECTORY}
sed -i 's/^CLAIM_AGE=.*/CLAIM_AGE=3/' /etc/default/{SERVER}
"""


@pytest.fixture(params=[("bullseye", "3006"), ("trixie", "3008")], ids=lambda each: each[0])
def lab(ready, request):
    suite, salt = request.param
    with booted_pair("healing", LAB_CM="7", LAB_SUITE=suite, LAB_MINION_SALT=salt) as lab:
        for host in CMS:
            lab.on(host, "sh", "-ec", SHARED)
        pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(pillar.replace("site: lab", f"self_heal: {SECONDS}s\n  site: lab"))
        orchestrated(lab)
        yield lab


def test_the_server_leaves_a_host_whose_directory_has_turned_read_only(lab):
    here = active_node(lab)
    for host in CMS:
        finds(lab, host, "whole")
    with faults.during(lab, faults.read_only(DIRECTORY), here):
        served(lab, peer(here), 180)
    lab.on(here, "crm_resource", "--wait")
    cause = f"{here} couldn't write to {DIRECTORY} for {SECONDS} s"
    assert last_entry(lab, "cms", "failover")["cause"] == cause
    it_is_good(lab)
    lab.run("activity.py")
