"""What the master asks of a pair's third host: its address, and who else uses it."""

import subprocess

import facts
import pytest
import salt.modules.cmdmod
from masters import PAIR, FakeMaster
from wording import has_facts

from _cmha.actions import third_host
from _cmha.master.client import HostError, Interrupted

WITH_THIRD = {**PAIR, "qnetd": "third", "finds_device": True, "opens_firewall": True}
ADDRESS = "192.0.2.30"


@pytest.fixture
def master(monkeypatch):
    """``noted`` has by host the address that it has kept."""

    def choose_address(host, minion, addresses, own, keep):
        assert (minion, own) == ("third", master.own)
        old = master.noted.get(host)
        if keep:
            master.noted[host] = addresses[0]
        return {"old": old, "new": addresses[0]}

    master = FakeMaster(
        {"network.ip_addrs": [ADDRESS], "cmha_qdevice.choose_address": choose_address}
    )
    master.noted, master.own = {}, "192.0.2.11"
    monkeypatch.setattr(third_host, "Master", master)
    return master


def locate(pair=WITH_THIRD, test=False):
    return third_host.locate({"test": test}, "the step", "east", pair)


def test_both_nodes_get_the_address_once(master):
    done, change = locate(), {"device": {"old": None, "new": ADDRESS}}
    assert (done["result"], done["changes"]) == (True, {"h1": change, "h2": change})
    assert master.noted == {"h1": ADDRESS, "h2": ADDRESS}
    again = locate()
    assert (again["result"], again["changes"]) == (True, {})
    assert has_facts(again["comment"], f"third … {ADDRESS}")


def test_a_test_run_changes_nothing(master):
    done = locate(test=True)
    assert (done["result"], sorted(done["changes"]), master.noted) == (None, ["h1", "h2"], {})
    assert "cmha.qnetd_firewall third" not in master.actions


@pytest.mark.parametrize("opens", [True, False])
def test_the_nodes_are_let_through_its_firewall_unless_pillar_leaves_that_alone(master, opens):
    let_in = []
    master.answers["cmha.qnetd_firewall"] = lambda host, pillar: let_in.append((host, pillar))
    assert locate({**WITH_THIRD, "opens_firewall": opens})["result"]
    assert let_in == [("third", {"cmha_qnetd_clients": ["192.0.2.11", "192.0.2.12"]})] * opens


def test_a_pair_on_ipv6_gets_an_address_that_is_routed(master):
    nodes = [{**node, "address": f"2001:db8::{node['id'][-1]}"} for node in PAIR["nodes"]]
    master.answers["network.ip_addrs6"] = ["fe80::30", "2001:db8::30"]
    master.own = "2001:db8::1"
    assert locate({**WITH_THIRD, "nodes": nodes})["result"]
    assert set(master.noted.values()) == {"2001:db8::30"}


@pytest.mark.parametrize(
    ("said", "told"),
    [
        ([], "third … no IPv4 address … corosync:quorum:device:net:host"),
        (["192.0.2.30\n}"], "third … no IPv4 address"),
        (HostError("third doesn't answer"), "third doesn't answer"),
    ],
)
def test_a_third_host_without_an_address_fails_the_step(master, said, told):
    master.answers["network.ip_addrs"] = said
    done = locate()
    assert (done["result"], done["changes"], master.noted) == (False, {}, {})
    assert has_facts(done["comment"], told)


@pytest.mark.parametrize(
    ("of_h2", "is_located"),
    [
        ({"device_host": ADDRESS}, True),
        ({"device_host": "third"}, False),
        ({"device_host": "192.0.2.31"}, False),
        ({"device_host": None}, False),
    ],
)
def test_whether_that_step_has_something_to_do(master, of_h2, is_located):
    both = [{"device_host": ADDRESS}, of_h2]
    assert third_host.is_located(master, WITH_THIRD, both) is is_located


def test_an_address_in_pillar_is_not_asked_for(master):
    assert third_host.is_located(master, {**WITH_THIRD, "finds_device": False}, [{}, {}])
    assert master.asked == []


def listing(*clients):
    """As corosync-qnetd-tool -l prints it."""
    nodes = "".join(
        f"    Node ID {number}:\n        Client address:\t\t{client}:5{number}234\n"
        "        Configured node list:\t1, 2\n        Vote:\t\t\tACK (ACK)\n"
        for number, client in enumerate(clients, 1)
    )
    return f'Cluster "cmf":\n    Algorithm:\t\tFifty-Fifty split\n{nodes}' if clients else ""


@pytest.fixture
def hosts():
    """What the hosts of a pair say that is to get the device. Each has a second network."""
    return {
        f"h{number}": facts.answer(
            "cmha_host.fitness", addresses=[f"192.0.2.1{number}", f"2001:db8::{number}"]
        )
        for number in (1, 2)
    }


@pytest.mark.parametrize("form", ["{}", "::ffff:{}"])
def test_a_namesake_at_the_device_is_an_error(master, hosts, form):
    master.answers["cmd.run_stdout"] = listing(*map(form.format, ("198.51.100.1", "198.51.100.2")))
    (found,) = third_host.find_namesake({}, WITH_THIRD, hosts)
    assert (found.code, found.severity) == ("cluster-name-taken", "error")
    assert has_facts(
        found.line, "cmf … 198.51.100.1 and 198.51.100.2 … third … cmha:pairs:cms:cluster_name"
    )


def test_the_tool_gets_its_words_from_a_job_of_salts(master, hosts, tmp_path):
    """For a job, Salt's default is a shell, which would get only the first word of a list."""
    tool = tmp_path / "corosync-qnetd-tool"
    tool.write_text(f'#!/bin/sh\n[ "$*" = "-l -c cmf" ] && echo \'{listing("198.51.100.1")}\'\n')
    tool.chmod(0o755)

    def run_stdout(host, command, python_shell=None, **_):
        shell = salt.modules.cmdmod._python_shell_default(python_shell, "20270101000000000000")
        environment = {"PATH": str(tmp_path)}
        return subprocess.run(
            command, shell=shell, env=environment, capture_output=True, text=True, check=False
        ).stdout

    master.answers["cmd.run_stdout"] = run_stdout
    assert len(third_host.find_namesake({}, WITH_THIRD, hosts)) == 1


@pytest.mark.parametrize(
    "said",
    [
        listing(),
        listing("::ffff:192.0.2.11", "::ffff:192.0.2.12"),
        listing("2001:db8::1"),
        HostError("third: corosync-qnetd-tool isn't installed yet"),
    ],
)
def test_the_pair_itself_is_no_namesake_and_nor_is_silence(master, hosts, said):
    master.answers["cmd.run_stdout"] = said
    assert third_host.find_namesake({}, WITH_THIRD, hosts) == []
    assert len(master.asked) == 1


def test_a_pair_that_has_the_device_is_not_refused_for_a_later_namesake(master, hosts):
    hosts["h2"]["device_is_new"] = False
    assert (third_host.find_namesake({}, WITH_THIRD, hosts), master.asked) == ([], [])


def test_nor_is_one_whose_host_does_not_say_whether_it_has(master, hosts):
    del hosts["h2"]["device_is_new"]
    assert (third_host.find_namesake({}, WITH_THIRD, hosts), master.asked) == ([], [])


def test_a_silent_node_is_not_taken_for_a_namesake(master, hosts):
    del hosts["h2"]
    assert (third_host.find_namesake({}, WITH_THIRD, hosts), master.asked) == ([], [])


def test_a_device_that_is_no_minion_is_not_asked(master, hosts):
    assert (third_host.find_namesake({}, PAIR, hosts), master.asked) == ([], [])


def test_an_interruption_is_no_answer(master, hosts):
    master.answers["cmd.run_stdout"] = Interrupted("interrupted")
    with pytest.raises(Interrupted):
        third_host.find_namesake({}, WITH_THIRD, hosts)
