"""What the orchestration would do is seen before, by a test run: so whatever somebody changes on a host is
seen, and mended by the next orchestration. Each state of the formula in turn, as the hosts list them."""

import cmha_steps
import pytest
import turns
from conftest import CMS, MGMT
from day_two import KEY_FILE, orchestrate, pillar
from guide import wait_for

pytestmark = [pytest.mark.lab(begins="converged"), turns.only("sites")]

PAIRS = {
    "cms": {"cluster_name": "cmf", "resource": "cloudera-scm-server", "hosts": CMS},
    "mgmt": {"cluster_name": "mgmt", "resource": "cloudera-scm-agent", "hosts": MGMT},
}
HOST, PEER = 0, 1


def sh(script, where=HOST):
    """A change of what a state names ($1), by a shell script: whether there was anything to change."""
    return lambda lab, hosts, chunk: (
        lab.code(hosts[where], "sh", "-ec", script, "sh", chunk["name"]) == 0
    )


# Nothing that the pair's own traffic meets
FILTERS = """
for chain in INPUT OUTPUT; do iptables -F $chain; done
iptables -A INPUT -s 203.0.113.99 -j DROP
iptables -A OUTPUT -d 203.0.113.99 -j DROP
"""

# By function, how what it cares for is changed by somebody. PEER's daemons, so that the service stays.
CHANGES = {
    "file.managed": sh('echo "# mine" >>"$1"'),
    "file.directory": sh('mv "$1" "$1.away"'),
    "file.absent": sh('mkdir -p "$(dirname "$1")"; touch "$1"'),
    "file.replace": sh('[ -e "$1" ]; echo START=no >"$1"'),
    "pkg.installed": sh('[ "$1" = curl ]; dpkg --remove --force-depends curl'),
    "daemons.installed": sh("dpkg --remove --force-depends crmsh"),
    "daemons.not_at_boot": sh('systemctl cat "$1" >/dev/null; systemctl enable "$1"'),
    "daemons.known": sh('touch "$(systemctl show --property=FragmentPath --value "$1")"'),
    "daemons.running": sh("systemctl stop pacemaker corosync", PEER),
    "crm.joined": sh("systemctl stop pacemaker corosync", PEER),
    "crm.online": sh("systemctl stop pacemaker", PEER),
    "crm.configured": sh("crm_attribute --name dc-deadtime --update 7s"),
    "maintenance.left": sh("salt-call --local maintenance.enter"),
    "minion_beacon.present": sh('salt-call beacons.delete "$1"'),
    "packet_filter.allowed": sh(FILTERS),
}

# What only looks, at what another one cares for or Pacemaker does by itself
LOOKS = {
    "corosync.no_other_cluster": "of a stranger's cluster preflight tells",
    "corosync.packaged_cluster_absent": "the packages' own cluster runs where the pair's doesn't",
    "corosync.authkey": "there is no key in the lab's pillar",
    "corosync.applied": "after a start only; what waits for one is asked apart",
    "packet_filter.kept": "no rules are loaded at boot here: see test_8_firewalls.py",
    "resource_agent.answers": "an ocf agent's file is a state of its own, an init script is its package's",
    "crm.started": "the cluster starts it again by itself, before anybody looks",
    "test.show_notification": "says something",
}


# What only a pair with everything has that pillar can ask of a host
MORE = {
    "corosync.authkey": sh('echo mine >>"$1"'),
    "daemons.at_boot": sh('systemctl disable "$1"'),
    "sbd.configured": sh('echo SBD_WATCHDOG_TIMEOUT=99 >>"$1"'),
    "qdevice.certified": sh("rm -r /etc/corosync/qdevice/net/nssdb"),
}
MORE_LOOKS = {
    "maintenance.left_with_sbd": "goes on where maintenance.left has stayed",
    "maintenance.entered_for_sbd": "where status has a fault, which is asked apart",
    "pkg.installed": "curl is in the lab's image, and in none of its repositories",
    "qdevice.reached": "of its own host",
    "qdevice.votes": "the daemons are states of their own",
    "sbd.disks_prepared": "hosts share a disk in test_7_sbd.py",
    "sbd.can_run": "of a host without a watchdog preflight tells",
}
WITH_EVERYTHING = """cluster_name: cmf
      qnetd: master
      resource: ocf:cm:server
      start_on_boot: after_clean_shutdown
      fencing: {{sbd: {{SBD_WATCHDOG_DEV: /dev/null}}}}
      corosync:
        authkey: {key}
        quorum: {{device: {{model: net, votes: 1, net: {{host: 192.0.2.2, algorithm: ffsplit}}}}}}"""


def states_of(lab, name):
    """The states that the orchestration has for a host of a pair, by function and name."""
    _, found = lab.runner("cmha.sites")
    (pair,) = (each for each in found["sites"][0]["pairs"] if each["pair"] == name)
    host = pair["nodes"][HOST]["id"]
    listed = lab.salt([host], "state.show_low_sls", ",".join(cmha_steps.state_files(pair)))[host]
    return {f"{each['state']}.{each['fun']}: {each['name']}": each for each in listed}


@pytest.fixture(scope="module")
def chunks(lab):
    """The states of a host of each pair: one of each function and name, with the pair."""
    assert lab.orchestrate().failed == []
    found = {}
    for pair in PAIRS:
        for name, each in states_of(lab, pair).items():
            found.setdefault(name, (pair, each))
    return found


def test_each_function_of_the_formula_is_known_here(chunks):
    functions = {name.split(":")[0] for name in chunks}
    assert functions - CHANGES.keys() - LOOKS.keys() == set()


def idle(lab, pair):
    """Whether the orchestration would do nothing at a pair."""
    (site,) = lab.runner("cmha.fit_sites", f"pair={pair}")[1]["sites"]
    return {step["function"] for step in site["steps"]} == {"idle"}


def not_mended(lab, pair, chunks, changes):
    """What was changed and not seen, or not mended; each function that can be changed was."""
    assert idle(lab, pair)
    missed, changed = [], set()
    for name, chunk in chunks.items():
        function = name.split(":")[0]
        if function not in changes or not changes[function](lab, PAIRS[pair]["hosts"], chunk):
            continue
        changed.add(function)
        done = lab.orchestrate(f"pillar={{cmha_only: {{pair: {pair}}}}}")
        assert (done.code, done.failed) == (0, []), f"{name}: {done.printed}"
        if all(step["comment"].startswith("nothing to do") for step in done.steps.values()):
            missed.append(f"{name}: not seen")
        wait_for(lab, "master", f"warm salt-run cmha.status pair={pair} >/dev/null")
        if not idle(lab, pair):
            missed.append(f"{name}: not mended")
    assert changed == {name.split(":")[0] for name in chunks} & changes.keys()
    return missed


@pytest.mark.parametrize("pair", PAIRS)
def test_whatever_is_changed_is_seen_and_mended(lab, chunks, pair):
    of_pair = {name: chunk for name, (whose, chunk) in chunks.items() if whose == pair}
    assert not_mended(lab, pair, of_pair, CHANGES) == []


def test_so_is_what_only_some_pairs_have(lab, chunks):
    """A key, a quorum device, SBD, a start after a clean shutdown, the agent that asks for the page."""
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    key = lab.on(
        "cms1", "sh", "-c", f"corosync-keygen -l >/dev/null; base64 -w0 {KEY_FILE}; rm {KEY_FILE}"
    )
    with pillar(lab, "cluster_name: cmf", WITH_EVERYTHING.format(key=key)):
        assert orchestrate(lab).failed == []
        new = {name: each for name, each in states_of(lab, "cms").items() if name not in chunks}
        functions = {name.split(":")[0] for name in new}
        known = {name: each for name, each in {**CHANGES, **MORE}.items() if name not in MORE_LOOKS}
        assert functions - known.keys() - LOOKS.keys() - MORE_LOOKS.keys() == set()
        assert not_mended(lab, "cms", new, known) == []
