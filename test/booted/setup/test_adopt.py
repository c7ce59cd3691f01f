"""A pair that pcs has made, with knet and a key. The tests tell one story, in their order."""

import pytest
import yaml
from day_two import KEY_FILE, SERVER, configuration, corosyncs, served
from guide import wait_for
from labs import CMS

pytestmark = pytest.mark.lab(begins="bare cms")

CONF = "/etc/corosync/corosync.conf"
SETUP = (
    f"pcs cluster setup cmf cms1 addr=cms1 cms2 addr=cms2 totem token=5000 --corosync_conf {CONF} "
    "--overwrite"
)
CLUSTER = (
    "pcs property set stonith-enabled=false",
    "pcs resource defaults update resource-stickiness=1000",
    f"pcs resource create cm lsb:{SERVER} op start timeout=600s stop timeout=400s "
    "monitor interval=10s timeout=90s",
)


@pytest.fixture(scope="module")
def by_pcs(lab):
    """The host where the service runs."""
    packages = "pacemaker pacemaker-cli-utils corosync pcs"
    install = f"DEBIAN_FRONTEND=noninteractive apt-get install -y -q {packages}"
    for host in CMS:
        lab.on(host, "sh", "-c", install)
        lab.on(host, "systemctl", "stop", "pcsd", "pacemaker", "corosync")
        lab.on(host, "sh", "-c", "rm -rf /var/lib/pacemaker/cib/*")
    lab.on("cms1", "sh", "-c", f"{SETUP} && corosync-keygen")
    files = lab.on("cms1", "sh", "-c", f"tar -c {CONF} {KEY_FILE} | base64")
    lab.run("on", "cms2", "sh", "-c", "base64 -d | tar -x -C /", stdin=files)
    for host in CMS:
        lab.on(host, "systemctl", "start", "corosync", "pacemaker")
    wait_for(lab, "cms1", "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    for command in CLUSTER:
        lab.on("cms1", *command.split())
    wait_for(lab, "cms1", "crm_mon -1 | grep -q 'Started cms'")
    active = lab.on("cms1", "crm_resource", "--quiet", "--locate", "--resource", "cm")
    served(lab, active)
    return active


def what_runs(lab, active):
    return lab.on(active, "cat", f"/run/{SERVER}.pid"), corosyncs(lab)


def test_the_smallest_pillar_is_refused(lab, by_pcs):
    before = what_runs(lab, by_pcs), lab.on("cms1", "cat", CONF)
    done = lab.orchestrate()
    (line,) = done.failed
    assert done.code == 1
    for change in (
        "corosync:totem:token 5000 -> none",
        "pacemaker:properties:no-quorum-policy stop -> ignore",
        "pacemaker:rsc_defaults:resource-stickiness 1000 -> 100",
    ):
        assert change in line
    states = lab.state(["cms1"], "cmha", "test=True")["cms1"]
    assert not {"cmha corosync.conf", "cmha cluster"} & states.keys()
    assert "cmha.adopt cms1" in states["cmha corosync.conf waits for the orchestration"]["comment"]
    cib = configuration(lab.cib("cms1"))
    for sls, state in (("cmha.corosync", "cmha corosync.conf"), ("cmha.cluster", "cmha cluster")):
        states = lab.state(["cms1"], sls)["cms1"]
        assert "cmha.adopt cms1" in states[f"{state} is refused"]["comment"]
        assert (states[state]["result"], states[state]["changes"]) == (False, {})
    assert configuration(lab.cib("cms1")) == cib
    assert (what_runs(lab, by_pcs), lab.on("cms1", "cat", CONF)) == before


def test_its_own_pillar_takes_it_over(lab, by_pcs):
    before, key = what_runs(lab, by_pcs), lab.on("cms1", "base64", "-w0", KEY_FILE)
    printed, _ = lab.shown("cmha.adopt", "cms2", "site=lab")
    pair = yaml.safe_load(printed)["cmha"]["pairs"]["cms"]
    assert (pair["resource"], list(pair["nodes"])) == ("cm", CMS)
    assert key[:32] not in printed
    lab.write_pillar(printed)

    code, data = lab.runner("cmha.plan")
    plan = data["sites"]["lab"]["cms"]
    assert (code, data["errors"], plan["restart"]["changes"]) == (0, [], {})
    assert set(plan["cluster"]["changes"]) == {
        "alerts:cmha",
        "properties:no-quorum-policy",
        "tags:cmha-start-guard",
        "tags:cmha-hold",
    }
    assert not plan["cluster"]["disruptive"]

    done = lab.orchestrate()
    assert (done.code, done.failed) == (0, []), done.printed
    assert what_runs(lab, by_pcs) == before
    for host in CMS:
        assert lab.on(host, "cat", CONF).startswith("# Written by Salt (cmha)")
        assert lab.on(host, "base64", "-w0", KEY_FILE) == key
    assert lab.faults() == []

    # Corosync still holds the words of pcs, and takes cmha's file for the same
    lab.on("cms1", "corosync-cfgtool", "-R")
    lab.on(by_pcs, "sh", "-c", "corosync-quorumtool | grep -q '^Nodes: *2$'")
    for host in CMS:
        assert lab.on(host, "corosync-cmapctl", "-g", "totem.crypto_cipher").endswith("= aes256")
    assert lab.faults() == []
