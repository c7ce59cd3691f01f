"""Changes by hand of what the formula's states manage, and whether the orchestration sees and mends them."""

from day_two import (
    orchestrate,
)
from guide import wait_for
from labs import CMS, MGMT

from _cmha.actions import steps as cmha_steps
from _cmha.util import state_returns

PAIRS = {
    "cms": {"cluster_name": "cmf", "resource": "cloudera-scm-server", "hosts": CMS},
    "mgmt": {"cluster_name": "mgmt", "resource": "cloudera-scm-agent", "hosts": MGMT},
}
HOST, PEER = 0, 1


def sh(script, where=HOST, only_if="true"):
    """A change of what a state names ($1), by a shell script that has to go well: whether there was anything
    to change."""

    def change(lab, hosts, chunk):
        if lab.code(hosts[where], "sh", "-c", only_if, "sh", chunk["name"]):
            return False
        lab.on(hosts[where], "sh", "-ec", script, "sh", chunk["name"])
        return True

    return change


# Nothing that the pair's own traffic meets
FILTERS = """
for chain in INPUT OUTPUT; do iptables -F $chain; done
iptables -A INPUT -s 203.0.113.99 -j DROP
iptables -A OUTPUT -d 203.0.113.99 -j DROP
"""

# By function, how what it cares for is changed by somebody. PEER's daemons, so that the service stays.
CHANGES = {
    "file.managed": sh('echo "# mine" >>"$1"'),
    "cmha_corosync.authkey": sh('echo mine >>"$1"'),
    "cmha_corosync.rotated": sh('rm "$1"'),
    "file.directory": sh('[ ! -e "$1" ] || mv "$1" "$1.away"'),  # or it went with its parent
    "file.absent": sh('mkdir -p "$(dirname "$1")"; touch "$1"'),
    "file.replace": sh('echo START=no >"$1"', only_if='[ -e "$1" ]'),
    "pkg.installed": sh("dpkg --remove --force-depends curl", only_if='[ "$1" = curl ]'),
    "service.running": sh('systemctl stop "$1"'),
    "cmha_daemons.installed": sh("dpkg --remove --force-depends crmsh"),
    "cmha_daemons.at_boot": sh('systemctl disable "$1"'),
    "cmha_daemons.not_at_boot": sh('systemctl enable "$1"', only_if='systemctl cat "$1"'),
    "cmha_daemons.known": sh('touch "$(systemctl show --property=FragmentPath --value "$1")"'),
    "cmha_daemons.running": sh("systemctl stop pacemaker corosync", PEER),
    "crm.joined": sh("systemctl stop pacemaker corosync", PEER),
    "crm.online": sh("systemctl stop pacemaker", PEER),
    "crm.configured": sh("crm_attribute --name dc-deadtime --update 7s"),
    "cmha_maintenance.left": sh("salt-call cmha_host.ask cmha_maintenance.enter"),
    "cmha_minion_beacon.present": sh('salt-call beacons.delete "$1"'),
    "cmha_packet_filter.allowed": sh(FILTERS),
}

# What only looks, at what another one cares for or Pacemaker does by itself
LOOKS = {
    "cmd.run": "follows a change of the files of systemd, which are states of their own",
    "cmha_corosync.no_other_cluster": "of a stranger's cluster preflight tells",
    "cmha_corosync.packaged_cluster_absent": "the packages' own cluster runs where the pair's doesn't",
    "cmha_corosync.applied": "after a start only; what waits for one is asked apart",
    "cmha_packet_filter.kept": "no rules are loaded at boot here: see test_firewalls.py",
    "cmha_resource_agent.answers": "an ocf agent's file has a state of its own, an init script a package",
    "crm.started": "the cluster starts it again by itself; one that does not answer has a test below",
    "test.show_notification": "says something",
}


MORE_LOOKS = {
    "cmha_maintenance.left_with_sbd": "goes on where maintenance.left has stayed",
    "cmha_maintenance.entered_for_sbd": "where status has a fault, which is asked apart",
    "pkg.installed": "curl is in the lab's image, and in none of its repositories",
    "cmha_qdevice.reached": "of its own host",
    "cmha_qdevice.votes": "the daemons are states of their own",
    "cmha_sbd.disks_prepared": "hosts share a disk in test_sbd.py",
    "cmha_sbd.can_run": "of a host without a watchdog preflight tells",
}

# By function, a round of its own: these changes would hide others, or take their files away
ALONE = {
    "file.directory": "directories",
    "cmha_daemons.known": "units",
    "cmha_daemons.running": "cluster",
    "crm.joined": "cluster",
    "crm.online": "pacemaker",
    "cmha_maintenance.left": "maintenance",
    "cmha_corosync.authkey": "key",
    "cmha_qdevice.certified": "certificate",
    "cmha_sbd.configured": "sbd",
    "cmha_daemons.at_boot": "sbd",
    "cmha_fencing.proven": "device",
    "cmd.run": "authority",
    "service.running": "qnetd",
}
# A test run says nothing of these: a step of the orchestration makes the certificate, and writes the key
# during a restart. Each has a round of its own, which shows that the orchestration sees the change.
SEEN_APART = ("cmha_qdevice.certified", "cmha_corosync.authkey")


def outline(lab, name):
    _, found = lab.runner("cmha.sites")
    (pair,) = (each for each in found["sites"][0]["pairs"] if each["pair"] == name)
    return pair


def states_of(lab, name):
    """The states that the orchestration has for a host of a pair, by function and name."""
    pair = outline(lab, name)
    host = pair["nodes"][HOST]["id"]
    return states_in(lab, host, *cmha_steps.state_files(pair))


def states_in(lab, host, *files):
    listed = lab.salt([host], "state.show_low_sls", ",".join(files))[host]
    return {f"{each['state']}.{each['fun']}: {each['name']}": each for each in listed}


def functions_of(chunks):
    return {name.split(":")[0] for name in chunks}


def idle(lab, pair):
    """Whether the orchestration would do nothing at a pair."""
    (site,) = lab.runner("cmha.fit_sites", f"pair={pair}")[1]["sites"]
    print(*(f"{step['function']}: {step['label']}" for step in site["steps"]), sep="\n")
    return {step["function"] for step in site["steps"]} == {"idle"}


def to_do(lab, hosts, chunks):
    """The ids of the states in which the orchestration's first look finds something to do."""
    if hosts == ["master"]:
        found = state_returns.to_do(
            lab.salt(hosts, "state.apply", "cmha.qnetd", "test=True")["master"]
        )
    else:
        pair = next(name for name, each in PAIRS.items() if each["hosts"] == hosts)
        files = ",".join(cmha_steps.state_files(outline(lab, pair)))
        answers = lab.ask(hosts, "cmha_look.everything", files, check=False).values()
        if any(each["to_do"] is None for each in answers):  # no cluster runs there
            return {each["__id__"] for each in chunks}
        found = [key for each in answers for key in each["to_do"]]
    return {key.split("_|-")[1] for key in found}


def not_mended(lab, pair, chunks, changes, hosts=None):
    """What was changed and not seen, or not mended, by default on the pair's hosts; each function that can be
    changed was. Changes that don't hide each other share one orchestration."""
    hosts = hosts or PAIRS[pair]["hosts"]
    assert idle(lab, pair)
    rounds = {}
    for name, chunk in chunks.items():
        function = name.split(":")[0]
        if function in changes:
            rounds.setdefault(ALONE.get(function), {})[name] = (function, chunk)
    missed, changed = [], set()
    for together in rounds.values():
        made = {
            name: chunk
            for name, (function, chunk) in together.items()
            if changes[function](lab, hosts, chunk)
        }
        changed |= functions_of(made)
        seen = to_do(lab, hosts, made.values())
        missed += [
            f"{name}: not seen"
            for name, each in made.items()
            if each["__id__"] not in seen and not name.startswith(SEEN_APART)
        ]
        done = orchestrate(lab, pair)
        assert (done.code, done.failed) == (0, []), f"{list(made)}: {done.printed}"
        if made and all(
            step["comment"].startswith("nothing to do") for step in done.steps.values()
        ):
            missed.append(f"{list(made)}: not seen by the orchestration")
        wait_for(lab, "master", f"warm salt-run cmha.status pair={pair} >/dev/null")
        if not idle(lab, pair):
            missed.append(f"{list(made)}: not mended")
    assert changed == functions_of(chunks) & changes.keys()
    return missed
