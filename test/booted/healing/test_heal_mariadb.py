"""A whole site with fencing, whose database is MariaDB behind HAProxy. Nobody types."""

import healing
import mariadb
import pytest
from day_two import status
from guide import wait_for
from healing import begin, finds, holding_still, is_started_on, last_entry, looks_for
from labs import CMS
from live_faults import during
from recovering import advice

pytestmark = pytest.mark.lab

# ocf:cm:server asks a page that fails until its monitor's timeout is near
MONITOR_SECONDS = 30 + 120
# For so long after the page has failed, as it does in each start, probes open whole connections
SUSPICION_SECONDS = 60


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        mariadb.install(lab)
        yield lab
        lab.run("activity.py")


def test_the_site_is_good_and_mariadb_counts_no_idle_probe_as_aborted(lab):
    here, _ = begin(lab, "cms")
    assert mariadb.read_owner(lab) == here
    looks_for(lab, here, SUSPICION_SECONDS)
    before = mariadb.count_aborted_connections(lab)
    assert [status(lab, pair)[1]["health"] for pair in ("cms", "mgmt")] == ["good", "good"]
    assert lab.faults() == []
    for host in CMS:
        looks_for(lab, host, healing.SECONDS)
    assert mariadb.count_aborted_connections(lab) == before
    # MariaDB does count a whole connection through the proxy
    lab.on(here, "bash", "-c", f"head -c 1 </dev/tcp/{mariadb.ADDRESS.replace(':', '/')} | wc -c")
    wait_for(
        lab,
        "master",
        f"mariadb-admin extended-status | grep -E 'Aborted_connects +. {before + 1} '",
    )


def test_status_names_a_database_that_is_down_behind_the_proxy_and_the_server_runs_on(lab):
    here, there = begin(lab, "cms")
    with holding_still(lab, "cms"), during(lab, mariadb.DOWN, "master"):
        for host in CMS:
            finds(lab, host, "lacking")
        report = status(lab)[1]
        assert report["health"] == "bad"
        assert mariadb.ADDRESS in str(report["problems"])
        looks_for(lab, there, MONITOR_SECONDS)
        assert [line for line in advice(lab) if "cmha.failover" in line] == []
    for host in CMS:
        finds(lab, host, "whole")
    assert (mariadb.read_owner(lab), lab.faults("pair=cms")) == (here, [])


def test_the_server_moves_when_its_host_alone_loses_the_database(lab):
    here, there = begin(lab, "cms")
    with during(lab, mariadb.UNREACHABLE, here):
        is_started_on(lab, "cms", there, 180)
        assert mariadb.read_owner(lab) == there
    assert f"{here} didn't reach {mariadb.ADDRESS}" in last_entry(lab, "cms", "failover")["cause"]
    finds(lab, here, "whole")
    assert lab.faults("pair=cms") == []
