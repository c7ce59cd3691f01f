"""When ocf:cm:agent refuses a host, and when it must not. The tests tell one story, in their order."""

import pytest
from day_two import AGENT, active_node, at_rest, faults, orchestrated, peer, rejoined
from guide import wait_for
from labs import MGMT, booted, own_name
from mgmt_hosts import call_agent, processes, wait_for_roles

INSTALLED = 5
NAVIGATOR = "/var/lib/cloudera-scm-navigator"
DROP_INS = f"/run/systemd/system/{AGENT}.service.d"


@pytest.fixture(scope="module")
def pair(ready):
    with booted(own_name("rules"), LAB_HOSTS=" ".join(MGMT), LAB_CM="7") as lab:
        orchestrated(lab)
        wait_for_roles(lab, active_node(lab, "mgmt"))
        yield lab


def test_only_the_directory_of_a_role_in_use_stops_a_start(pair):
    here = active_node(pair, "mgmt")
    for host in MGMT:
        line = f"/srv/missing {NAVIGATOR} none bind,nofail 0 0"
        pair.on(host, "sh", "-c", f"echo '{line}' >>/etc/fstab")
    pair.ask(MGMT, "cmha_roles.expect", "[NAVIGATORMETASERVER]")
    (said,) = faults(pair, "mgmt")
    assert f"{NAVIGATOR} isn't mounted on {here}" in said
    assert f"{peer(here)} has the same fault" in said
    assert call_agent(pair, peer(here), "start") == INSTALLED

    pair.salt(MGMT, "cmha_roles.forget")
    assert faults(pair, "mgmt") == []
    pair.run("crash", here)
    wait_for_roles(pair, peer(here))
    rejoined(pair, here)


@pytest.mark.parametrize("restart", ["no", "always"])
def test_an_agent_that_dies_after_each_start_fails_over(pair, restart):
    here = active_node(pair, "mgmt")
    # as if the last such move were more than 30 minutes ago
    pair.on(peer(here), "attrd_updater", "--private", "--name", "cmha-gave-way", "--update", "0")
    write = f'mkdir -p {DROP_INS} && echo "$1" >{DROP_INS}/dies.conf && systemctl daemon-reload'
    pair.on(here, "sh", "-c", write, "sh", f"[Service]\nRuntimeMaxSec=8\nRestart={restart}")
    pair.on(here, "systemctl", "restart", AGENT)
    wait_for(pair, peer(here), f"systemctl is-active --quiet {AGENT}", 180)
    wait_for_roles(pair, peer(here))
    assert processes(pair, here) == []
    assert "times in a row, soon after each start" in " ".join(faults(pair, "mgmt"))

    pair.on(here, "sh", "-c", f"rm {DROP_INS}/dies.conf && systemctl daemon-reload")
    pair.on(here, "crm_resource", "--cleanup", "--resource", AGENT)
    at_rest(pair, here, 120)
    assert active_node(pair, "mgmt") == peer(here)
