"""docs/master-down.md, typed as it stands there, while salt-master is stopped. The tests of each kind of
pair tell one story, in their order."""

import contextlib
import re
import shlex

import procedures
import pytest
import whole_site
from cmhalab import hosts
from day_two import (
    AGENT,
    PAGE,
    SERVER,
    WITH_DEVICE,
    WITHOUT_DEVICE,
    active_node,
    configuration,
    is_poor_until_a_drill,
    orchestrated,
    peer,
    served,
)
from fenced_pair import boots, never_twice
from guide import wait_for
from labs import CMS, MGMT, booted_pair
from live_faults import during, setting
from recovering import dead_bmcs, server_pid

pytestmark = pytest.mark.lab

# By the remarks of the page's lines that only such a pair needs
FENCING, DEVICE, NEITHER = "unless fencing is off", "only with a quorum device", "neither"


@pytest.fixture(
    scope="module", params=[FENCING, DEVICE, NEITHER], ids=["fenced", "device", "plain"]
)
def protection(request):
    return request.param


@contextlib.contextmanager
def unfenced_pair(protection):
    with booted_pair("nomaster", LAB_CM="7") as lab:
        if protection == DEVICE:
            lab.on("master", "systemctl", "start", "salt-minion")
            lab.wait_for_minions("master")
            site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
            lab.write_pillar(site.replace(WITHOUT_DEVICE, WITH_DEVICE, 1))
        orchestrated(lab)
        yield lab


@pytest.fixture(scope="module")
def lab(ready, protection):
    is_fenced = protection == FENCING
    with whole_site.with_fencing("nomaster") if is_fenced else unfenced_pair(protection) as lab:
        lab.on("master", "systemctl", "stop", "salt-master")
        yield lab


@pytest.fixture
def follow(lab, protection):
    """Types the block below a heading, with the host ``cms1`` and its peer for the page's two. Returns what
    was printed."""

    def typed(heading, cms1):
        names = {"cms1": cms1, "cms2": peer(cms1), SERVER: SERVER if cms1 in CMS else AGENT}
        printed, where = [], []
        for line in procedures.lines("master-down.md", heading):
            named = re.sub("|".join(names), lambda name: names[name[0]], line)
            command, _, remark = named.partition("# ")
            if not command:
                where = re.fullmatch("on (?:the )?(.*)", remark)[1].split(" and ")
            elif awaited := re.fullmatch('repeat until it shows "(.*)"', remark):
                for host in where:
                    wait_for(lab, host, shows(command, awaited[1]), 300)
            elif remark in ("", protection):
                printed += [lab.on(host, "timeout", "600", "sh", "-c", command) for host in where]
            else:
                assert remark in (FENCING, DEVICE)
        return " ".join(" ".join(printed).split())

    return typed


def shows(command, text):
    """For a shell. crm_mon lists nodes by name."""
    in_order = re.sub(r"(?<=\[ ).*(?= \])", lambda nodes: " ".join(sorted(nodes[0].split())), text)
    return f"{command} 2>&1 | tr -s ' ' | grep -qF {shlex.quote(in_order)}"


def boot(lab, *names):
    """test/lab/boot would wait for their minions to answer the master."""
    hosts.boot(lab.touched(), names)


def serving(lab):
    return [host for host in CMS if lab.code(host, "sh", "-c", PAGE) == 0]


def test_either_host_shows_where_the_service_runs(lab, follow):
    (active,) = serving(lab)
    for host in CMS:
        shown = follow("See the pair", host)
        assert "Online: [ cms1 cms2 ]" in shown
        assert re.search(rf"{SERVER} \S+ Started {active}", shown)


def test_a_move_waits_for_a_slow_start_and_leaves_no_constraint(lab, follow):
    active = active_node(lab)
    before = configuration(lab.cib(active))
    with during(lab, setting("server", "START_DELAY=30"), peer(active)):
        assert follow("Move the service", active).endswith(f"running on: {peer(active)}")
    assert (serving(lab), configuration(lab.cib(active))) == ([peer(active)], before)


def test_a_crashed_host_comes_back_and_the_server_runs_on(lab, follow):
    crashed = active_node(lab)
    lab.run("crash", crashed)
    served(lab, peer(crashed), 300)
    pid = server_pid(lab, peer(crashed))
    boot(lab, crashed)
    follow("Take a crashed host back", peer(crashed))
    lab.on(crashed, "crm_resource", "--wait")
    assert (serving(lab), server_pid(lab, peer(crashed))) == ([peer(crashed)], pid)


def test_both_hosts_start_after_a_power_failure_and_neither_is_fenced(lab, follow):
    for host in lab.hosts_of_pairs:
        lab.run("crash", host)
    boot(lab, *lab.hosts_of_pairs)
    before = [boots(lab, host) for host in CMS]
    assert serving(lab) == []
    follow("Start both hosts", "cms1")
    assert (len(serving(lab)), [boots(lab, host) for host in CMS]) == (1, before)


def test_the_same_steps_start_and_move_the_management_service(lab, follow):
    if MGMT[0] not in lab.hosts_of_pairs:
        pytest.skip("not applicable: this lab has one pair")
    follow("Start both hosts", "mgmt1")
    whole_site.wait_until_served(lab, "mgmt")
    active = active_node(lab, "mgmt")
    follow("Move the service", active)
    whole_site.wait_until_served(lab, "mgmt")
    assert active_node(lab, "mgmt") == peer(active)


def test_one_host_starts_alone_and_its_peer_follows_later(lab, follow, protection):
    lost = active_node(lab)
    with dead_bmcs(lab, *CMS) if protection == FENCING else contextlib.nullcontext():
        for host in (peer(lost), lost):
            lab.run("crash", host)
    with dead_bmcs(lab, lost) if protection == FENCING else contextlib.nullcontext():
        boot(lab, peer(lost))
        follow("Start one host alone", peer(lost))
        assert lab.code(peer(lost), "sh", "-c", PAGE) == 0
    pid = server_pid(lab, peer(lost))
    boot(lab, lost)
    follow("Take a crashed host back", peer(lost))
    lab.on(lost, "crm_resource", "--wait")
    assert (serving(lab), server_pid(lab, peer(lost))) == ([peer(lost)], pid)


def test_the_service_goes_back_from_a_standby_on_which_it_fails(lab, follow):
    active = active_node(lab)
    with during(lab, setting("server", "FAIL_START=yes"), peer(active)):
        assert follow("Move the service", active).endswith(f"running on: {active}")
    assert serving(lab) == [active]


def test_the_site_is_good_when_the_master_is_back(lab, follow):
    lab.on("master", "systemctl", "start", "salt-master")
    lab.wait_for_minions()
    # its last line is status, which exits with 1: the start has failed on the standby meanwhile
    failure = r"(?s)cmha\.status: exit 1\n.*has not run successfully on"
    with pytest.raises(pytest.fail.Exception, match=failure):
        follow("When the master is back", "cms1")
    is_poor_until_a_drill(lab, peer(active_node(lab)))
    assert lab.faults() == []
    never_twice(lab)
