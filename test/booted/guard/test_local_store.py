"""One story: a role's store is moved to a local disk that cmha doesn't watch, and its host crashes."""

import json

import healing
import pytest
import whole_site
from day_two import AGENT, acted, active_node
from guide import wait_for
from mgmt_hosts import wait_for_roles

pytestmark = pytest.mark.lab

STORE = "/srv/host monitor"
EXPORT = "/mnt/cm-shared/exports/cloudera-host-monitor"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("local") as lab:
        yield lab


def status(lab):
    return lab.runner("cmha.status")[1]["sites"]["lab"]["mgmt"]


def restart_with_store(lab, path):
    settings = json.dumps({"firehose_storage_dir": path})
    lab.on("master", "sh", "-c", 'printf %s "$1" >/mnt/cm-shared/settings.json', "sh", settings)
    assert lab.runner("cmha.restart", "mgmt", "confirm=True")[0] == 0


def test_after_a_crash_the_standby_starts_no_role_without_its_local_store(lab):
    active, standby = healing.begin(lab, "mgmt")
    lab.on(active, "cp", "-a", EXPORT, STORE)
    lab.on(standby, "install", "-d", "-o", "cloudera-scm", STORE)
    restart_with_store(lab, STORE)
    wait_for(lab, standby, "cibadmin --query | grep -q ' store='", 120)
    report = status(lab)
    (found,) = report["fitness"][standby]["findings"]
    assert (report["health"], found["code"]) == ("poor", "store-not-watched")
    assert f"the start guard refuses a start on {standby}" in found["text"]

    lab.run("crash", active)
    wait_for(lab, standby, f"crm_mon -1 | grep -qE 'refused: |{AGENT}.*Started {standby}'", 180)
    assert f"refused: the data in {STORE}" in lab.on(standby, "crm_mon", "-1")
    assert lab.code(standby, "systemctl", "is-active", AGENT) != 0
    assert f"local disk of {active}" in " ".join(lab.typed("cmha.status", "mgmt")[1].split())

    lab.run("boot", active)
    assert acted(lab, "recover", "pair=mgmt")[0] == 0
    wait_for_roles(lab, active)
    assert active_node(lab, "mgmt") == active


def test_with_the_store_on_shared_storage_again_a_crash_fails_over(lab):
    restart_with_store(lab, "/var/lib/cloudera-host-monitor")
    active, standby = healing.begin(lab, "mgmt")
    wait_for(lab, standby, "! cibadmin --query | grep -q ' store='", 120)
    assert status(lab)["health"] == "good"
    lab.run("crash", active)
    healing.is_started_on(lab, "mgmt", standby, 240)
