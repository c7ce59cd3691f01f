"""The history has the outage that clients had, on a site with fencing. Each test leaves the site whole."""

import re
import time

import pytest
import slow_server
import whole_site
from cms_hosts import SETTINGS
from day_two import SERVER, active_node, rejoined
from guide import wait_for
from labs import CMS
from stops_by_hand import wait_for_monitor

pytestmark = pytest.mark.lab

SPOOL = "/var/spool/cmha/alerts"
START_SECONDS = 90
# Between two looks of the beacon, and for a look on a busy machine
BEACON_SECONDS = 20 + 15


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("figures") as lab:
        yield lab


def last_entry(lab, kind):
    for host in CMS:
        wait_for(lab, host, f"! ls {SPOOL} | grep -q .")
    entries = lab.runner("cmha.history", "pair=cms")[1]["entries"]
    print(*entries, sep="\n")
    return [each for each in entries if each["kind"] == kind][-1]


def test_the_outage_of_a_stop_by_hand_ends_when_the_page_is_back(lab):
    host = active_node(lab)
    slow_server.slow_down(lab, START_SECONDS)
    stopped = time.monotonic()
    lab.on(host, "systemctl", "stop", SERVER)
    wait_for_monitor(lab, host)
    lab.on(host, "systemctl", "start", SERVER)
    wait_for(lab, host, "curl -sf -m 2 localhost:7180/cmf/login", 2 * START_SECONDS)
    outage = time.monotonic() - stopped
    for each in CMS:
        lab.on(each, "sed", "-i", "$d", SETTINGS)
    wait_for(lab, host, f"""tail -n 1 {SPOOL}.journal | grep -q '"kind":"back"'""")
    assert outage - BEACON_SECONDS < last_entry(lab, "start")["away_seconds"] <= outage
    whole_site.wait_until_whole(lab)


def test_a_drill_by_fencing_and_the_history_give_one_figure(lab):
    fenced = active_node(lab)
    code, shown = lab.typed("cmha.failover", "cms", "drill=fence")
    assert code == 0, shown
    (printed,) = re.findall(r"outage ([\d.]+) s", shown)
    rejoined(lab, fenced)
    entry = last_entry(lab, "drill")
    assert (entry["away_seconds"], entry["from"]) == (float(printed), fenced)
    whole_site.wait_until_whole(lab)
