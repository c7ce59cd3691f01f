"""Fencing, proven by faults. The tests tell one story, in their order."""

import pytest
from day_two import (
    SERVER,
    active_node,
    back,
    orchestrated,
    peer,
    served,
    status,
)
from fenced_pair import OFTEN, boots, fenced_pair, never_twice, wait_until_fenced
from guide import wait_for
from labs import CMS

IPMITOOL = "/usr/bin/ipmitool"
NO_POWER_ON = f"""cp {IPMITOOL} /root
printf '%s\\n' '#!/bin/sh' 'case $* in *"power on"*) ;; *) exec /root/ipmitool "$@" ;; esac' >/root/deaf
chmod +x /root/deaf
mv /root/deaf {IPMITOOL}"""


@pytest.fixture(scope="module")
def lab(ready):
    with fenced_pair("faults") as lab:
        yield lab


def test_a_person_has_the_active_host_fenced(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    code, data = lab.runner("cmha.fence", victim)
    assert (code, data["error"], data["done"]) == (0, None, [])
    assert boots(lab, victim) == before
    code, data = lab.runner("cmha.fence", victim, "confirm=True")
    assert (code, data["error"]) == (0, None)
    fenced, follows = data["done"]
    assert fenced.startswith(f"{victim} was fenced in ")
    assert f"{victim}" in fenced.partition(": ")[2]
    assert follows == f"{SERVER} runs on {peer(victim)}"
    never_twice(lab)
    was_fenced(lab, victim)
    back(lab, victim)
    assert boots(lab, victim) == before + 1


def test_an_old_fencing_is_not_why_a_host_is_out(lab):
    host = peer(active_node(lab))
    assert lab.runner("cmha.leave", host, "confirm=True")[0] == 0
    assert host in status(lab)[1]["fencing"]["last"]
    code, data = lab.runner("cmha.rejoin", host, "confirm=True")
    assert (code, data["fenced"]) == (0, None)


def was_fenced(lab, host):
    """Status and rejoin know it, and by whom."""
    last = status(lab)[1]["fencing"]["last"]
    assert {name: (each["status"], each["by"]) for name, each in last.items()} == {
        host: ("success", peer(host))
    }
    line = lab.runner("cmha.rejoin", host)[1]["fenced"]
    assert line.startswith(f"{host} was fenced (reboot) at 20")
    assert f" by {peer(host)}, requested by stonith_admin" in line


def test_a_cut_network_leaves_one_server(lab):
    before = {host: boots(lab, host) for host in CMS}
    cut = active_node(lab)
    lab.run("cut", cut)
    wait_until_fenced(lab, before)
    (fenced,) = (host for host in CMS if boots(lab, host) > before[host])
    survivor = peer(fenced)
    served(lab, survivor)
    never_twice(lab)
    lab.run("heal", cut)
    lab.wait_for_minions(survivor)
    assert "; reason: " in lab.runner("cmha.rejoin", fenced)[1]["fenced"]
    # nothing starts its cluster again: no fencing loop
    assert lab.code(fenced, "pidof", "corosync") != 0
    back(lab, fenced)
    assert {host: boots(lab, host) - before[host] for host in CMS} == {fenced: 1, survivor: 0}


def test_a_host_that_could_not_be_fenced_is_tried_again(lab):
    """Pacemaker gives up after ten attempts, and by itself looks again a quarter of an hour later."""
    victim = active_node(lab)
    times = "$(grep -c 'Too many failures' /var/log/pacemaker/pacemaker.log)"
    before = lab.on(peer(victim), "sh", "-c", f"echo {times}").strip()
    lab.on(peer(victim), "ip", "link", "set", "dev", "eth1", "down")
    lab.run("crash", victim)
    wait_for(lab, peer(victim), f"test {times} -gt {before}")
    lab.on(peer(victim), "ip", "link", "set", "dev", "eth1", "up")
    served(lab, peer(victim))
    never_twice(lab)
    # its monitor has failed meanwhile; by itself Pacemaker would try it again in a quarter of an hour
    lab.on(peer(victim), "crm_resource", "--cleanup", "--resource", f"fence-{victim}")
    back(lab, victim)


def test_with_a_priority_the_active_host_survives_a_cut(lab):
    """As the documentation has it: without it cms1 would, wherever the service is."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    site = site.replace(OFTEN, f"{OFTEN[:-1]}, priority-fencing-delay: 10s}}")
    lab.write_pillar(
        site.replace("primitives: {", f"primitives: {{{SERVER}: {{meta: {{priority: 10}}}}, ", 1),
        CMS,
    )
    orchestrated(lab)
    if active_node(lab) == "cms1":
        assert lab.runner("cmha.failover", "cms")[0] == 0
    before = {host: boots(lab, host) for host in CMS}
    lab.run("cut", "cms2")
    wait_until_fenced(lab, before)
    lab.run("heal", "cms2")
    lab.wait_for_minions("cms2")
    assert {host: boots(lab, host) - before[host] for host in CMS} == {"cms1": 1, "cms2": 0}
    served(lab, "cms2")
    never_twice(lab)
    back(lab, "cms1")


def test_a_crashed_host_is_fenced_before_the_service_starts_elsewhere(lab):
    victim = active_node(lab)
    lab.run("crash", victim)
    served(lab, peer(victim))
    said = lab.on(peer(victim), "stonith_admin", "--history", victim)
    assert "reboot" in said
    never_twice(lab)
    back(lab, victim)


def test_a_host_that_stays_off_when_it_is_switched_on_counts_as_fenced(lab):
    """As with a dead mainboard, whose BMC still answers. The lab's BMC never hears the order."""
    victim = active_node(lab)
    survivor, before = peer(victim), boots(lab, victim)
    lab.on(survivor, "sh", "-ec", NO_POWER_ON)
    lab.run("crash", victim)
    served(lab, survivor)
    assert boots(lab, victim) == before
    lab.on(survivor, "mv", "/root/ipmitool", IPMITOOL)
    never_twice(lab)
    back(lab, victim)


def test_a_drill_by_fencing(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    code, data = lab.runner("cmha.failover", "cms", "drill=fence")
    assert (code, data["error"], data["host"]) == (0, None, victim)
    assert active_node(lab) == peer(victim)
    never_twice(lab)
    back(lab, victim)
    assert boots(lab, victim) == before + 1


def test_a_host_whose_cluster_hangs_is_fenced(lab):
    victim = active_node(lab)
    before = boots(lab, victim)
    lab.on(victim, "sh", "-c", "kill -STOP $(pidof corosync)")
    wait_until_fenced(lab, {victim: before})
    served(lab, peer(victim))
    never_twice(lab)
    back(lab, victim)
