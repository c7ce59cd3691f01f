"""A master above the one whose minions the hosts are, and a syndic between them. With Salt 3006: the syndic
of Salt 3008.4 hangs at its own first event. The tests tell one story, in their order."""

import json

import pytest
from day_two import active_node, it_is_good, peer, served
from guide import wait_for
from labs import CMS, booted_pair, changed_ids

ABOVE = "--config-dir=/etc/salt/above"

# Both on the lab's master. The one above has other ports, and neither formula nor pillar.
START = f"""
set -e
mkdir -p /etc/salt/above /etc/salt/syndic
cat >/etc/salt/above/master <<END
interface: 192.0.2.2
auto_accept: true
order_masters: true
worker_threads: 3
publish_port: 4705
ret_port: 4706
file_roots: {{base: []}}
pillar_roots: {{base: []}}
pki_dir: /etc/salt/above/pki
cachedir: /var/cache/salt/above
sock_dir: /run/salt/above
pidfile: /run/salt-above.pid
log_file: /var/log/salt/above
END
printf 'syndic_master: 192.0.2.2\nsyndic_master_port: 4706\n' >>/etc/salt/master
cp /etc/salt/master /etc/salt/minion /etc/salt/syndic
# a syndic listens at the port of its own master, whatever the one above tells it
printf 'id: syndic\npublish_port: 4705\npki_dir: /etc/salt/syndic/pki\n' >>/etc/salt/syndic/minion
systemctl restart salt-master
systemctl start salt-minion
systemd-run --quiet --unit=salt-above salt-master {ABOVE}
systemd-run --quiet --unit=salt-syndic salt-syndic --config-dir=/etc/salt/syndic
"""


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("syndic", LAB_SALT="3006") as lab:
        lab.on("master", "sh", "-c", START)
        lab.wait_for_minions("master", *CMS)
        wait_for(lab, "master", f"salt {ABOVE} master test.ping | grep -q True", seconds=300)
        yield lab


def from_above(lab, hosts, *words):
    """The exit code of ``salt`` at the master above, and the answers by host."""
    how = ("--timeout=60", "--out=json", "--out-indent=-1", "-L", ",".join(hosts))
    done = lab.run("on", "master", "salt", ABOVE, *how, *words, check=False)
    answers = [json.loads(line) for line in done.stdout.splitlines()]
    return done.returncode, {host: said for each in answers for host, said in each.items()}


def run_below(lab, command):
    """As docs/salt-setups.md has it: the exit code, and what the command has printed."""
    code, answers = from_above(lab, ["master"], "cmd.run", f"salt-run {command}")
    return code, answers["master"]


def test_bare_hosts_become_a_pair_on_a_word_from_above(lab):
    code, printed = run_below(lab, "state.orch cmha.orchestrate")
    assert code == 0, printed
    it_is_good(lab)


def test_a_highstate_from_above_finds_nothing_to_do(lab):
    code, answers = from_above(lab, CMS, "state.apply")
    assert code == 0, answers
    assert all(len(states) > 10 for states in answers.values())
    assert {host: changed_ids(states) for host, states in answers.items()} == {
        "cms1": [],
        "cms2": [],
    }


def test_a_failover_from_above(lab):
    there = peer(active_node(lab))
    code, printed = run_below(lab, "cmha.failover cms")
    assert code == 0, printed
    assert active_node(lab) == there


def test_a_lost_host_is_a_failure_above(lab):
    lost = active_node(lab)
    assert run_below(lab, "cmha.status")[0] == 0
    lab.run("crash", lost)
    served(lab, peer(lost))
    code, printed = run_below(lab, "cmha.status")
    assert code != 0
    assert f"{lost} doesn't answer" in printed


def test_a_master_above_that_has_the_formula_says_where_to_run_it(lab):
    lab.on("master", "sed", "-i", "/^file_roots/s|\\[\\]|[/srv/formula]|", "/etc/salt/above/master")
    lab.on("master", "systemctl", "restart", "salt-above")
    lab.on("master", "salt-run", ABOVE, "saltutil.sync_all")
    code, data = lab.runner(ABOVE, "cmha.status")
    assert code != 0
    (line,) = data["errors"]
    assert line.endswith("run cmha on the master that the hosts connect to")
