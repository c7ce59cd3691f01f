"""What keeps a pair from getting a quorum device and watchdogs. The tests tell one story, in their order."""

import pytest
import watchdogs
from cmhalab import examples, states
from cmhalab.settings import THIRD
from day_two import orchestrated
from labs import CMS, MGMT, booted, own_name
from wording import has_facts

CLOSED = ("INPUT", "-p", "tcp", "--dport", "5403", "-j", "REJECT")


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("refuse"), LAB_CM="7", LAB_THIRD="yes") as lab:
        declare_alone(lab, "cms")
        yield lab


def declare_alone(lab, pair):
    """The other pair's hosts get no pillar. Both clusters are called cmf."""
    lab.write("master", "/srv/pillar/top.sls", f"base: {{'{pair}*': [cmha]}}")
    site = states.pair_alone(examples.in_the_lab("smallest"), pair)
    lab.write_pillar(site.replace("cluster_name: mgmt", "cluster_name: cmf"), [*CMS, *MGMT])


def refusal(lab):
    """The errors of an orchestration that starts no cluster."""
    done = lab.orchestrate()
    print(done.failed, done.findings)
    assert done.code == 1
    return [each for each in done.findings if each["severity"] == "error"]


def test_a_host_without_softdog_is_refused_by_name(lab):
    watchdogs.remove_module(lab, "cms2")
    found = refusal(lab)
    watchdogs.restore_module(lab, "cms2")
    assert [(each["code"], each["host"]) for each in found] == [("sbd-unfit", "cms2")]


def test_a_new_pair_that_cannot_reach_the_third_host_is_not_built(lab):
    lab.on(THIRD, "iptables", "-I", *CLOSED)
    found = refusal(lab)
    lab.on(THIRD, "iptables", "-D", *CLOSED)
    assert [each["host"] for each in found] == CMS
    cause = "can't connect to the quorum device … 5403 … Connection refused … firewall"
    assert all(has_facts(each["text"], cause) for each in found)
    assert [lab.code(host, "pidof", "pacemakerd") for host in CMS] == [1, 1]


def test_a_namesake_at_the_third_host_is_refused(lab):
    """Another master's site has it, which this master's pillar doesn't show."""
    orchestrated(lab)
    declare_alone(lab, "mgmt")
    (found,) = refusal(lab)
    assert found["code"] == "cluster-name-taken"
    assert "192.0.2.11 and 192.0.2.12" in found["text"]
