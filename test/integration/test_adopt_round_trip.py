"""The pillar that adopt makes of the files of the guide, of pcs and of crmsh changes only what cmha adds."""

import os
import subprocess
from pathlib import Path

import by_hand
import pytest

from _cmha.checks import adoption
from _cmha.cib import configuration
from _cmha.corosync import conf as corosync_conf
from _cmha.corosync import render

SERVER = "cloudera-scm-server"

# What crm cluster init and crm cluster join call
CRMSH = """\
from crmsh import corosync
corosync.create_configuration("cmf", bindnetaddr=["192.0.2.0"], mcastport=["5405"], transport="udpu")
corosync.find_configured_ip = lambda addresses: None
corosync.add_node_ucast(["192.0.2.11"], 1)
corosync.add_node_ucast(["192.0.2.12"], 2)
corosync.set_value("quorum.expected_votes", "2")
"""


@pytest.fixture(scope="module")
def pcs(formula):
    made = subprocess.run(
        [formula / "test/tools/pacemaker-tools", "--with-pcs"],
        capture_output=True,
        text=True,
        check=False,
    )
    if made.returncode:
        pytest.skip(f"needs pcs from Debian's packages: {made.stderr.strip()}")
    return f"{made.stdout.strip()}/pcs"


@pytest.fixture
def round_trip(load_file, pure, site_model, defaults):
    """The pair in adopt's pillar, and what that would change in the CIB; it changes nothing in Corosync."""

    def adopted(conf, xml):
        survey = by_hand.survey(load_file, "cms1", conf, xml)
        members, _ = adoption.find_members("cms1", survey)
        found = adoption.adopt(survey, members, defaults, {"site": "east"})
        of_key = ("is left out", "Corosync has no key")
        notes = [note for note in found.notes if not any(each in note for each in of_key)]
        is_unfenced = 'name="stonith-enabled" value="false"' in xml
        assert [note.startswith("Fencing is off") for note in notes] == [True] * is_unfenced
        pillar = found.pillar["cmha"]
        cmha = by_hand.mapping(pure, site_model, pillar)
        module = by_hand.module_on(load_file, "cms1", conf, xml)
        assert module.changes(cmha, pillar) == {"silent": [], "identity": []}

        corosync = load_file(
            "host/corosync/cmha_corosync.py",
            utils={"corosync.nodelist.resolve": by_hand.resolve},
            salt={"corosync_authkey.is_held": lambda *_: True},
        )
        old, new = (corosync_conf.keys(text) for text in (conf, render.text(cmha)))
        corosync._map = lambda: "\n".join(f"{key} (str) = {value}" for key, value in old.items())
        corosync.major = lambda default: 3
        assert corosync.pending(render.text(cmha))["changes"] == {}
        assert all(new[key] == old[key] for key in old if key.startswith(("system", "resources")))

        declared = dict(cmha["pacemaker"])
        absent, purge = declared.pop("absent"), declared.pop("purge")
        changes = configuration.difference(xml, declared, absent, purge)["changes"]
        assert [path for path, each in changes.items() if each["old"] is not None] == []
        return pillar["pairs"]["cms"], {path.removeprefix("primitives:") for path in changes}

    return adopted


def operations(resource, *names):
    return {f"{resource}:operations:{name}" for name in names}


ADDED = {"alerts:cmha", "properties:cluster-name"}


def test_the_guide(round_trip, cib_file):
    cib_file.crm(
        "configure property no-quorum-policy=ignore",
        "configure property stonith-enabled=false",
        "configure rsc_defaults resource-stickiness=100",
        f"configure primitive {SERVER} lsb:{SERVER}",
    )
    pair, changes = round_trip(by_hand.GUIDE, cib_file.text())
    assert pair["corosync"] == {"logging": {"to_logfile": "no"}, "totem": {"secauth": "off"}}
    assert changes == ADDED | operations(SERVER, "start", "stop", "monitor 30s")


def test_pcs_with_two_links_and_fencing(round_trip, cib_file, pcs, tmp_path):
    conf = tmp_path / "corosync.conf"
    setup = (
        "cluster setup cmf cms1 addr=192.0.2.11 addr=198.51.100.11 cms2 addr=192.0.2.12 addr=198.51.100.12 "
        "transport knet link linknumber=1 link_priority=5 totem token=10000 --corosync_conf"
    )
    cib_file.run(pcs, *setup.split(), str(conf))
    for command in (
        *(
            f"stonith create bmc-{node} fence_ipmilan ip=203.0.113.{number} username=u password=hunter2 "
            f"pcmk_host_list={node} pcmk_delay_base={number * 10}s --force"
            for number, node in enumerate(by_hand.ADDRESSES)
        ),
        "resource create vip ocf:heartbeat:IPaddr2 ip=192.0.2.10 --group all --force",
        f"resource create cm systemd:{SERVER} op start timeout=600s stop timeout=100s monitor interval=60s "
        "timeout=100s meta target-role=Started --group all --force",
        "constraint location all prefers cms1=50",
        "resource defaults update resource-stickiness=1000",
    ):
        cib_file.run(pcs, "-f", str(cib_file.path), *command.split())
    pair, changes = round_trip(conf.read_text(), cib_file.text())
    assert "hunter2" not in str(pair)
    assert pair["nodes"]["cms2"]["addresses"] == ["192.0.2.12", "198.51.100.12"]
    assert pair["corosync"]["totem"]["crypto_cipher"] == "aes256"
    assert (pair["resource"], pair["pacemaker"]["properties"]["stonith-enabled"]) == ("cm", True)
    assert "meta" not in pair["pacemaker"]["primitives"]["cm"]
    # the first two say what Pacemaker does without them
    said = ("stonith-enabled", "no-quorum-policy", "cluster-recheck-interval")
    assert changes == ADDED | {f"properties:{name}" for name in said}


def test_crmsh(round_trip, cib_file, pacemaker_tools, tmp_path):
    conf, root = tmp_path / "corosync.conf", Path(pacemaker_tools).parent
    environment = {
        "COROSYNC_MAIN_CONFIG_FILE": str(conf),
        "PYTHONPATH": str(root / "usr/lib/python3/dist-packages"),
        "HOME": str(tmp_path),
    }
    subprocess.run(["/usr/bin/python3", "-c", CRMSH], env={**os.environ, **environment}, check=True)
    cib_file.crm(
        "configure property stonith-enabled=false",
        "configure op_defaults timeout=600 record-pending=true",
        "configure rsc_defaults migration-threshold=3 resource-stickiness=1",
        f"configure primitive {SERVER} systemd:{SERVER} op monitor interval=10s",
    )
    text = conf.read_text() + "system {\n move_to_root_cgroup: no\n}\n"
    pair, changes = round_trip(text, cib_file.text())
    assert pair["pacemaker"]["primitives"][SERVER]["operations"]["stop"] == {"timeout": "600"}
    added = operations(SERVER, "start", "stop", "monitor 10s:timeout")
    assert changes == ADDED | added | {"properties:no-quorum-policy"}


def test_secrets_within_values_stay_in_the_cluster(load_file, defaults, cib_file):
    cib_file.crm(
        "configure property stonith-enabled=false",
        f"configure primitive {SERVER} lsb:{SERVER}",
    )
    params = {"fstype": "cifs", "options": "username=cm,password=hunter2"}
    more = {
        "primitives": {"fs": {"agent": "ocf:heartbeat:Filesystem", "params": params}},
        "groups": {"cm": ["fs", SERVER]},
        "alerts": {"chat": {"path": "/bin/chat", "recipients": {"ops": "https://b:hunter2@chat/"}}},
    }
    xml = configuration.difference(cib_file.text(), more)["xml"]
    survey = by_hand.survey(load_file, "cms1", by_hand.GUIDE, xml)
    found = adoption.adopt(
        survey, adoption.find_members("cms1", survey)[0], defaults, {"site": "east"}
    )
    assert "hunter2" not in str([survey, found.pillar, found.notes])
    (pair,) = found.pillar["cmha"]["pairs"].values()
    assert pair["pacemaker"]["primitives"]["fs"]["params"] == {"fstype": "cifs"}
    assert list(pair["pacemaker"]["groups"]) == ["cm"]
    assert len([note for note in found.notes if "contains a secret" in note]) == 2
