"""salt-run cmha.adopt, at a master whose hosts have no pillar."""

import by_hand
import pytest
import salt.utils.yaml
from by_hand import GUIDE, KNET, cib

MINIONS = ("cms1.example.com", "cms2.example.com", "cms2.other.org")


@pytest.fixture
def adopt(master_of, load_file):
    def run(*arguments, conf=GUIDE, xml=None, minions=MINIONS, version="3.1.7", **named):
        def survey(minion):
            host = {"b": "cms2"}.get(minion, minion.partition(".")[0])
            found = by_hand.survey(load_file, host, conf, xml or cib(), version)
            return {**found, "addresses": ["203.0.113.1"]} if "other" in minion else found

        runner = master_of(
            dict.fromkeys(minions),
            utils={"util.salt_internals.accepted_minions": lambda opts: set(minions)},
            **{"cmha_takeover.survey": survey},
        )
        report = runner.adopt(*(arguments or ["cms1"]), **named)
        assert set(runner.hosts.asked) <= {"cmha_takeover.survey"}
        return report

    return run


def pair_of(report):
    (pair,) = report["pillar"]["cmha"]["pairs"].values()
    return pair


def test_what_is_printed_is_the_pillar_and_nothing_else(adopt, load_file):
    xml = cib(properties={"cluster-recheck-interval": "007"}).replace(
        "<nodes>", '<nodes><node id="3" uname="old"/>'
    )
    report = adopt(xml=xml, site="east")
    printed = load_file("_output/cmha.py", opts={}).output(report)
    assert report["retcode"] == 0
    assert printed.startswith("#!yaml\n")
    assert salt.utils.yaml.safe_load(printed) == report["pillar"]
    assert report["notes"][0].endswith("crm_node --force --remove old")
    assert pair_of(report)["nodes"] == {
        "cms1.example.com": {"nodeid": 1, "address": "192.0.2.11", "name": "cms1"},
        "cms2.example.com": {"nodeid": 2, "address": "192.0.2.12", "name": "cms2"},
    }


def test_a_peer_with_another_minion_id(adopt):
    report = adopt(minions=("cms1", "b"))
    assert "peer=MINION" in report["notes"][0]
    report = adopt(minions=("cms1", "b"), peer="b")
    assert (list(pair_of(report)["nodes"]), report["notes"]) == (["cms1", "b"], [])


def test_no_secret_is_in_it(adopt):
    device = {"agent": "stonith:fence_ipmilan", "params": {"ip": "10.2.0.1", "password": "hunter2"}}
    xml = cib(primitives={**by_hand.GUIDES_CIB["primitives"], "bmc": device})
    report = adopt(conf=KNET.replace("version: 2", "version: 2\nkey: hunter3"), xml=xml)
    assert "hunter" not in str(report)
    assert pair_of(report)["pacemaker"]["primitives"]["bmc"]["params"] == {"ip": "10.2.0.1"}
    notes = " ".join(report["notes"])
    assert "pacemaker:primitives:bmc:params:password is left out" in notes
    assert "Add it as corosync:authkey" in notes


def test_what_pillar_cannot_say_is_named(adopt):
    report = adopt(conf=GUIDE + "nozzle {\nname: tap0\n}\n")
    assert "nozzle" not in pair_of(report)["corosync"]
    assert "cmha changes corosync:nozzle:name tap0 -> none" in report["notes"][-1]


def test_a_service_by_another_name(adopt):
    xml = cib(primitives={"cm": {"agent": "ocf:acme:cm"}})
    assert "resource=NAME" in adopt(xml=xml)["errors"][0]
    assert pair_of(adopt(xml=xml, resource="cm"))["resource"] == "cm"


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
    assert (report["errors"], report["notes"]) == ([], [])
    assert [each["name"] for each in pair_of(report)["nodes"].values()] == ["cms1", "cms2"]


@pytest.mark.parametrize(
    ("host", "conf", "line"),
    [
        ("cms1", "", "cms1.example.com has no Corosync, or no corosync.conf"),
        ("cms2.other.org", GUIDE, "cms2.other.org isn't one of two nodes"),
        ("db1", GUIDE, "db1 has no accepted key"),
    ],
)
def test_a_host_that_is_in_no_pair(adopt, host, conf, line):
    report = adopt(host, conf=conf)
    (error,) = report["errors"]
    assert (report["retcode"], "yaml" in report) == (1, False)
    assert error.startswith(line)
