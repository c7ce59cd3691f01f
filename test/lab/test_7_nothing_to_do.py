"""What the orchestration would do is seen before, by a test run: so whatever somebody changes on a host is
seen, and mended by the next orchestration. Each state of the formula in turn, as the hosts list them."""

import pytest
from conftest import CMS
from day_two import (
    KEY_FILE,
    active_node,
    orchestrate,
    orchestrated,
    pillar,
)
from drift import (
    HOST,
    LOOKS,
    MORE_LOOKS,
    PAIRS,
    PEER,
    functions_of,
    idle,
    not_mended,
    sh,
    states_of,
)

pytestmark = pytest.mark.lab(begins="converged")


# Nothing that the pair's own traffic meets
FILTERS = """
for chain in INPUT OUTPUT; do iptables -F $chain; done
iptables -A INPUT -s 203.0.113.99 -j DROP
iptables -A OUTPUT -d 203.0.113.99 -j DROP
"""

# By function, how what it cares for is changed by somebody. PEER's daemons, so that the service stays.
CHANGES = {
    "file.managed": sh('echo "# mine" >>"$1"'),
    "file.directory": sh('[ ! -e "$1" ] || mv "$1" "$1.away"'),  # or it went with its parent
    "file.absent": sh('mkdir -p "$(dirname "$1")"; touch "$1"'),
    "file.replace": sh('echo START=no >"$1"', only_if='[ -e "$1" ]'),
    "pkg.installed": sh("dpkg --remove --force-depends curl", only_if='[ "$1" = curl ]'),
    "daemons.installed": sh("dpkg --remove --force-depends crmsh"),
    "daemons.not_at_boot": sh('systemctl enable "$1"', only_if='systemctl cat "$1"'),
    "daemons.known": sh('touch "$(systemctl show --property=FragmentPath --value "$1")"'),
    "daemons.running": sh("systemctl stop pacemaker corosync", PEER),
    "crm.joined": sh("systemctl stop pacemaker corosync", PEER),
    "crm.online": sh("systemctl stop pacemaker", PEER),
    "crm.configured": sh("crm_attribute --name dc-deadtime --update 7s"),
    "maintenance.left": sh("salt-call --local maintenance.enter"),
    "minion_beacon.present": sh('salt-call beacons.delete "$1"'),
    "packet_filter.allowed": sh(FILTERS),
}


# What only a pair with everything has that pillar can ask of a host
MORE = {
    "corosync.authkey": sh('echo mine >>"$1"'),
    "daemons.at_boot": sh('systemctl disable "$1"'),
    "sbd.configured": sh('echo SBD_WATCHDOG_TIMEOUT=99 >>"$1"'),
    "qdevice.certified": sh("rm -r /etc/corosync/qdevice/net/nssdb"),
}
WITH_EVERYTHING = """cluster_name: cmf
      qnetd: master
      resource: ocf:cm:server
      start_on_boot: after_clean_shutdown
      fencing: {{sbd: {{SBD_WATCHDOG_DEV: /dev/null}}}}
      corosync:
        authkey: {key}
        quorum: {{device: {{model: net, votes: 1, net: {{host: 192.0.2.2, algorithm: ffsplit}}}}}}"""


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
    assert functions_of(chunks) - CHANGES.keys() - LOOKS.keys() == set()


@pytest.mark.parametrize("pair", PAIRS)
def test_whatever_is_changed_is_seen_and_mended(lab, chunks, pair):
    of_pair = {name: chunk for name, (whose, chunk) in chunks.items() if whose == pair}
    assert not_mended(lab, pair, of_pair, CHANGES) == []


@pytest.mark.parametrize("change", ["chmod o+w", "chown nobody"])
def test_so_are_the_mode_and_the_owner_of_files(lab, chunks, change):
    files = [
        each["name"]
        for name, (pair, each) in chunks.items()
        if pair == "cms" and name.startswith("file.managed")
    ]
    stat = (CMS[HOST], "stat", "--format=%n %a %U", *files)
    before = lab.on(*stat)
    lab.on(CMS[HOST], *change.split(), *files)
    orchestrated(lab)
    assert lab.on(*stat) == before


def test_a_service_that_does_not_answer_is_something_to_do(lab, chunks):
    host, server = active_node(lab), "cloudera-stand-in/server.py"
    lab.on(host, "pkill", "-STOP", "--full", server)
    assert not idle(lab, "cms")
    lab.on(host, "pkill", "-CONT", "--full", server)
    assert idle(lab, "cms")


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
        known = {name: each for name, each in {**CHANGES, **MORE}.items() if name not in MORE_LOOKS}
        assert functions_of(new) - known.keys() - LOOKS.keys() - MORE_LOOKS.keys() == set()
        assert not_mended(lab, "cms", new, known) == []
