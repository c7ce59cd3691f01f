"""One story: a store is moved, cmha names it, pillar lists it, and cmha then mounts and heals it."""

import json
import shlex

import healing
import live_faults as faults
import pytest
from day_two import active_node
from guide import wait_for
from labs import CMS, HOSTS, MGMT
from recovering import recover

pytestmark = pytest.mark.lab

STORE, PARCELS = '/data/1/it\'s "$hmon" é', "/opt/cloudera/parcel-repo"
EXPORTS = "/mnt/cm-shared/exports"
QUOTED = shlex.quote(STORE)


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("store") as lab:
        yield lab
        lab.run("activity.py")


def status(lab, pair="mgmt"):
    return lab.runner("cmha.status")[1]["sites"]["lab"][pair]


def share(lab, hosts, export, path):
    """Only the line in fstab."""
    line = " ".join([f"{EXPORTS}/{export}", path.replace(" ", r"\040"), "none bind,nofail 0 0"])
    script = 'mkdir -p "$1"; printf "%s\\n" "$2" >>/etc/fstab; systemctl daemon-reload'
    for host in hosts:
        lab.on(host, "sh", "-ec", script, "sh", path, line)


def is_mounted(lab, host, path):
    return lab.code(host, "findmnt", path) == 0


def test_a_site_by_the_guide_gets_no_line(lab):
    reports = lab.runner("cmha.status")[1]["sites"]["lab"].values()
    assert [(each["health"], each.get("layout")) for each in reports] == [("good", None)] * 2


def test_a_moved_store_is_named_and_not_mounted(lab):
    active, standby = healing.begin(lab, "mgmt")
    share(lab, MGMT, "cloudera-host-monitor", STORE)
    lab.on(active, "mount", STORE)
    settings = json.dumps({"firehose_storage_dir": STORE})
    lab.on("master", "sh", "-c", 'printf %s "$1" >/mnt/cm-shared/settings.json', "sh", settings)
    assert lab.runner("cmha.restart", "mgmt", "confirm=True")[0] == 0
    report = status(lab)
    # until pillar lists it, the lab's bind mount is what it looks like: a local disk
    (found,) = (each for each in report["findings"] if each["code"] == "store-not-watched")
    assert (report["health"], found["subject"]) == ("poor", STORE)
    assert found["advice"].endswith("list it in shared_directories")
    assert STORE in lab.shown("cmha.preflight")[0]
    recover(lab, "confirm=True")
    assert not is_mounted(lab, standby, STORE)


def test_once_pillar_lists_it_it_is_mounted_and_nothing_restarts(lab):
    line = f"shared_directories: {json.dumps([STORE], ensure_ascii=False)}"
    lab.on("master", "cp", "-a", f"{EXPORTS}/cloudera-scm-server", f"{EXPORTS}/parcels")
    share(lab, CMS, "parcels", PARCELS)
    lab.on(active_node(lab), "mount", PARCELS)  # cmha mounts nothing below a running service
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    pillar = pillar.replace("role: agent", f"role: agent\n      {line}")
    pillar = pillar.replace("role: server", f"role: server\n      shared_directories: [{PARCELS}]")
    with healing.holding_still(lab, "cms", "mgmt"):
        lab.write_pillar(pillar)
        assert [each["code"] for each in status(lab)["findings"]] == ["directory-not-mounted"]
        recover(lab, "pair=cms", "confirm=True")
        assert [is_mounted(lab, host, PARCELS) for host in CMS] == [True, True]
        lab.salt(HOSTS, "state.apply", "cmha")
        for host in MGMT:  # by cmha-heal
            wait_for(lab, host, f"findmnt {QUOTED}")
    report = status(lab)
    assert (report["health"], report.get("layout")) == ("good", None)


def test_the_service_leaves_a_host_where_it_is_read_only(lab):
    active, standby = healing.begin(lab, "mgmt")
    with faults.during(lab, faults.read_only(QUOTED), active):
        healing.is_started_on(lab, "mgmt", standby, 240)


@pytest.mark.parametrize(("pair", "path"), [("mgmt", STORE), ("cms", PARCELS)], ids=["mgmt", "cms"])
def test_a_resource_agent_mounts_it_before_a_start(lab, pair, path):
    active, standby = healing.begin(lab, pair)
    lab.on(standby, "systemctl", "stop", "cmha-heal")
    lab.on(standby, "umount", path)
    lab.on(active, "crm_standby", "--update", "on")
    healing.is_started_on(lab, pair, standby, 240)
    assert is_mounted(lab, standby, path)
