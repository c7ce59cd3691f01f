"""salt-run cmha.adopt, at a master whose hosts have no pillar."""

import re
from unittest.mock import Mock

import by_hand
import jinja2
import pytest
import salt.utils.yaml
from by_hand import GUIDE, KNET, cib

from _cmha.cib import configuration

MINIONS = ("cms1.example.com", "cms2.example.com", "cms2.other.org")


@pytest.fixture
def adopt(master_of, load_file):
    def run(*arguments, conf=GUIDE, xml=None, minions=MINIONS, version="3.1.7", sbd=None, **named):
        def survey(minion):
            host = {"b": "cms2"}.get(minion, minion.partition(".")[0])
            found = by_hand.survey(load_file, host, conf, xml or cib(), version, sbd=sbd)
            return {**found, "addresses": ["203.0.113.1"]} if "other" in minion else found

        runner = master_of(
            dict.fromkeys(minions),
            utils={"util.salt_internals.accepted_minions": lambda opts: set(minions)},
            **{"cmha_takeover.survey": survey},
        )
        report = runner.adopt(*(arguments or ["cms1"]), **named)
        assert set(runner.hosts.asked) <= {"cmha_takeover.survey"}
        if "notes" in report:  # see test_adopt_protection.py
            report["notes"] = [it for it in report["notes"] if not it.startswith("Fencing is off")]
        return report

    return run


def pair_of(report):
    (pair,) = report["pillar"]["cmha"]["pairs"].values()
    return pair


def notes_of(report):
    """But for the one that every pair of the guide gets."""
    return [note for note in report["notes"] if not note.startswith("Corosync has no key")]


@pytest.mark.parametrize("version", ["2.4.5", "3.1.7"])
def test_a_pair_without_a_key_keeps_that_and_is_told_the_safe_way(adopt, version):
    report = adopt(version=version)
    assert pair_of(report)["corosync"]["totem"] == {"secauth": "off"}
    (note,) = report["notes"]
    assert "remove secauth" in note


def test_a_pair_with_a_key_gets_no_secauth_off(adopt):
    assert "secauth" not in pair_of(adopt(conf=KNET))["corosync"]["totem"]


def test_what_is_printed_is_the_pillar_and_nothing_else(adopt, load_file):
    xml = cib(properties={"cluster-recheck-interval": "007"}).replace(
        "<nodes>", '<nodes><node id="3" uname="old"/>'
    )
    report = adopt(xml=xml, site="east")
    printed = load_file("_output/cmha.py", opts={}).output(report)
    assert report["retcode"] == 0
    assert printed.startswith("#!yaml\n")
    assert salt.utils.yaml.safe_load(printed) == report["pillar"]
    assert notes_of(report)[0].endswith("crm_node --force --remove old")
    assert pair_of(report)["nodes"] == {
        "cms1.example.com": {"nodeid": 1, "address": "192.0.2.11", "name": "cms1"},
        "cms2.example.com": {"nodeid": 2, "address": "192.0.2.12", "name": "cms2"},
    }


def test_a_peer_with_another_minion_id(adopt):
    report = adopt(minions=("cms1", "b"))
    assert "peer=MINION" in notes_of(report)[0]
    report = adopt(minions=("cms1", "b"), peer="b")
    assert (list(pair_of(report)["nodes"]), notes_of(report)) == (["cms1", "b"], [])


@pytest.mark.parametrize("peer", ["cms3", "cms2.other.org", "cms1"])
def test_a_wrong_peer_is_an_error(adopt, peer):
    report = adopt(peer=peer)
    assert (report["retcode"], report.get("yaml")) == (1, None)
    assert peer in report["errors"][0]


def test_jinja_finds_nothing_in_values_or_comments(adopt):
    code = "{{ 1 }} {% x %} {# y"
    other = {"agent": "ocf:heartbeat:Dummy", "params": {"fake": code}}
    xml = cib(primitives={**by_hand.GUIDES_CIB["primitives"], "other": other})
    report = adopt(xml=xml.replace("<nodes>", f'<nodes><node id="3" uname="{code}"/>'))
    assert code in notes_of(report)[0] and code in str(report["pillar"])
    assert jinja2.Template(report["yaml"]).render() == report["yaml"].rstrip()
    assert salt.utils.yaml.safe_load(report["yaml"]) == report["pillar"]


def test_no_secret_is_in_it(adopt):
    device = {"agent": "stonith:fence_ipmilan", "params": {"ip": "10.2.0.1", "password": "hunter2"}}
    xml = cib(primitives={**by_hand.GUIDES_CIB["primitives"], "bmc": device})
    report = adopt(conf=KNET.replace("version: 2", "version: 2\nkey: hunter3"), xml=xml)
    assert "hunter" not in str(report)
    assert pair_of(report)["pacemaker"]["primitives"]["bmc"]["params"] == {"ip": "10.2.0.1"}
    notes = " ".join(notes_of(report))
    assert "pacemaker:primitives:bmc:params:password is left out" in notes
    assert "Add it as corosync:authkey" in notes


def test_what_pillar_cannot_say_is_named(adopt):
    report = adopt(conf=GUIDE + "nozzle {\nname: tap0\n}\n")
    assert "nozzle" not in pair_of(report)["corosync"]
    assert "cmha changes corosync:nozzle:name tap0 -> none" in notes_of(report)[-1]


@pytest.mark.parametrize(
    "there",
    [
        {"properties": {"stonith-watchdog-timeout": "10"}},
        {
            "properties": {},
            "templates": {"t": {"agent": "stonith:fence_xvm"}},
            "primitives": {**by_hand.GUIDES_CIB["primitives"], "f": {"agent": "@t"}},
        },
    ],
)
def test_fencing_stays_on_where_the_cib_has_pacemakers_default(adopt, there):
    assert pair_of(adopt(xml=cib(**there)))["pacemaker"]["properties"]["stonith-enabled"] is True


def fenced_by(**params_by_device):
    found = {
        name: {"agent": "stonith:fence_ipmilan", "params": {"ip": f"10.2.0.{number}", **params}}
        for number, (name, params) in enumerate(params_by_device.items(), 1)
    }
    return cib(properties={}, primitives={**by_hand.GUIDES_CIB["primitives"], **found})


@pytest.mark.parametrize(
    ("devices", "delays"),
    [
        ({"a": {"pcmk_host_list": "cms1"}, "b": {"pcmk_host_list": "cms2"}}, ["4s", None]),
        ({"a": {"pcmk_host_list": "cms1"}, "b": {"pcmk_host_list": "cms2", "delay": 9}}, [None, None]),
    ],
)  # fmt: skip
def test_devices_that_would_fence_each_other_at_once_get_a_delay(adopt, devices, delays):
    report = adopt(xml=fenced_by(**devices))
    primitives = pair_of(report)["pacemaker"]["primitives"]
    assert [primitives[name]["params"].get("pcmk_delay_base") for name in devices] == delays
    assert [note.split(".")[0] for note in notes_of(report)] == [
        "pcmk_delay_base was added to a" for delay in delays if delay
    ]


def test_what_preflight_will_refuse_of_the_fencing_is_named(adopt):
    xml = fenced_by(
        a={"pcmk_host_list": "cms1", "delay": 9}, b={"pcmk_host_list": "cms2", "method": "cycle"}
    )
    (note,) = notes_of(adopt(xml=xml))
    assert note.startswith("Preflight will fail until you fix this: ")
    assert "primitives:b:params:method: with cycle" in note


def test_an_administrators_stop_is_not_in_it(adopt):
    xml = cib(
        properties={"stop-all-resources": "true"},
        rsc_defaults={"target-role": "Stopped", "is-managed": "false"},
    )
    pacemaker = pair_of(adopt(xml=xml))["pacemaker"]
    assert "rsc_defaults" not in pacemaker
    assert "stop-all-resources" not in pacemaker["properties"]


def test_sbds_settings_are_given_as_pillar_in_a_note(adopt):
    sbd = {"SBD_DEVICE": "/dev/disk/by-id/a;/dev/disk/by-id/b", "SBD_WATCHDOG_TIMEOUT": "15"}
    (note,) = notes_of(adopt(sbd=sbd))
    (fencing,) = re.findall(r"fencing: \{.*\}", note)
    assert salt.utils.yaml.safe_load(fencing) == {"fencing": {"sbd": sbd}}


def test_a_cluster_without_a_name_is_told_that_it_gets_one(adopt):
    (note,) = notes_of(adopt(conf=GUIDE.replace("cluster_name: cmf", "")))
    assert note.startswith("corosync.conf has no cluster_name")


def test_a_service_by_another_name(adopt):
    xml = cib(primitives={"cm": {"agent": "ocf:acme:cm"}})
    assert "resource=NAME" in adopt(xml=xml)["errors"][0]
    assert pair_of(adopt(xml=xml, resource="cm"))["resource"] == "cm"


@pytest.mark.parametrize("start", [{}, {"start": {"interval": "0s", "timeout": "900"}}])
def test_a_service_by_another_name_without_a_monitor_keeps_its_timeouts(adopt, start):
    primitive = {"agent": "lsb:cloudera-scm-server", "operations": start}
    report = adopt(xml=cib(primitives={"cm": primitive}, op_defaults={"timeout": "600"}))
    found = pair_of(report)["pacemaker"]["primitives"]["cm"]["operations"]
    assert (found, notes_of(report)) == ({**start, "monitor": {"interval": "30s"}}, [])


def test_a_pair_of_agents(adopt):
    xml = cib(primitives={"cloudera-scm-agent": {"agent": "ocf:cm:agent"}})
    assert adopt(xml=xml)["pillar"]["cmha"]["pairs"]["mgmt"]["role"] == "agent"


def test_corosync_1_has_no_node_list(adopt):
    conf = (
        "compatibility: whitetank\ntotem {\nversion: 2\nsecauth: off\ninterface {\nmember {\n"
        "memberaddr: cms1\n}\nmember {\nmemberaddr: cms2\n}\nringnumber: 0\nbindnetaddr: cms1\n"
        "mcastport: 5405\n}\ntransport: udpu\n}\nservice {\nname: pacemaker\nver: 1\n}\n"
    )
    report = adopt(conf=conf, version="1.4.7")
    assert (report["errors"], notes_of(report)) == ([], [])
    assert [each["name"] for each in pair_of(report)["nodes"].values()] == ["cms1", "cms2"]


@pytest.mark.parametrize(
    ("host", "conf", "line"),
    [
        ("cms1", "", "cms1.example.com has no Corosync, or no corosync.conf"),
        ("cms2.other.org", GUIDE, "cms2.other.org isn't a member of a two-node cluster"),
        ("db1", GUIDE, "db1 has no accepted key"),
    ],
)
def test_a_host_that_is_in_no_pair(adopt, host, conf, line):
    report = adopt(host, conf=conf)
    (error,) = report["errors"]
    assert (report["retcode"], "yaml" in report) == (1, False)
    assert error.startswith(line)


def test_resource_overrides_the_agent_that_was_adopted(adopt, pure, defaults):
    report = adopt(site="east")
    assert pair_of(report)["pacemaker"]["primitives"]["cloudera-scm-server"]["agent"][:4] == "lsb:"
    pair_of(report)["resource"] = "ocf:cm:server"
    check = pure("cib.declaration").check_whole
    (pair,) = pure("pillar.site").site(report["pillar"]["cmha"], defaults, check)["pairs"]
    assert pair["pacemaker"]["primitives"]["cloudera-scm-server"]["agent"] == "ocf:cm:server"


def test_more_resources_do_not_have_the_cib_read_more_often(adopt, monkeypatch):
    def readings(number):
        others = {f"r{each}": "ocf:heartbeat:Dummy" for each in range(number)}
        xml = cib(primitives={**by_hand.GUIDES_CIB["primitives"], **others})
        with monkeypatch.context() as patch:
            patch.setattr(configuration, "Document", read := Mock(wraps=configuration.Document))
            assert len(pair_of(adopt(xml=xml))["pacemaker"]["primitives"]) > number
        return read.call_count

    assert readings(20) == readings(2) > 0
