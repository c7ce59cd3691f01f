"""The states in which a lab can be saved, and to which it can be put back.

    bare       Salt answers everywhere; nothing of a cluster is there
    prepared   the cluster's packages are installed, by the formula; nothing is configured
    converged  verified pairs, by the orchestration
    site       the same, with all that site.py adds
    readme     such a site, built in the manual's order with README's pillar; it needs the third host

A state is made once, and what it came from is kept in a snapshot. A lab that was put back is looked at before
anybody works with it: it has to show what the saved one showed.
"""

import functools
import json
import re
import shutil
import subprocess

from . import cloudera, examples, fencing, hosts, inside, minions, orders, site, snapshots, waiting
from .disk import Base, service_of
from .settings import (
    LAB,
    LOOK_ALIKES,
    MASTER,
    MASTER_SUITE,
    PAIRS,
    THIRD,
    LabError,
    UsageError,
    check_suite,
)

STATES = ("bare", "prepared", "converged", "site", "readme")
USAGE = f"restore {'|'.join(STATES)} [{'|'.join(PAIRS)}]"

START_TIME = 600

# What is looked at on each host: by what it is called, a command. A host without it shows nothing.
RULES = {
    "its firewall's rules": "iptables-save",
    "its firewall's IPv6 rules": "ip6tables-save",
}
START_CLUSTER = """set -e
service corosync start
! grep -q 'device {' /etc/corosync/corosync.conf || service corosync-qdevice start
service pacemaker start"""
# The pair's record names the shared directories of the lab that was saved. This one has copies of them.
WITHOUT_RECORD = r'/ id="cmha-record"\/>/d; / id="cmha-record">/,/<\/cluster_property_set>/d'
FORGET_RECORD = f"""cd /var/lib/pacemaker/cib 2>/dev/null && grep -qs cmha-record cib.xml || exit 0
sed -i '{WITHOUT_RECORD}' cib.xml && chown hacluster:haclient cib.xml && rm -f cib.xml.sig"""
UNTIL_STARTED = "until crm_mon -1 2>/dev/null | grep -q Started; do sleep 1; done"
WITHOUT_COUNTERS = r" | sed -e '/^#/d' -e 's/\[[0-9:]*\]/[0:0]/'"
MEMBERS = "the members"
PAGES = "what answers as Cloudera Manager"
LOOKS = {
    "its minion's key": "cat /etc/salt/pki/minion/minion.pub",
    "Corosync's files": "sha256sum /etc/corosync/corosync.conf /etc/corosync/authkey",
    **{name: command + WITHOUT_COUNTERS for name, command in RULES.items()},
    MEMBERS: "crm_node --list | sort; corosync-quorumtool -s | grep -E '^(Nodes|Quorate|Flags)'",
    "the CIB": f"cibadmin --query --scope configuration | sed '{WITHOUT_RECORD}'",
    "what Pacemaker runs": "crm_mon -1 | grep -c Started; crm_mon -1 | grep -A9 Failed",
    PAGES: "for address in {servers}; do"
    " curl -s -o /dev/null -m 5 -w '%{{http_code}}\n' http://$address:7180/; done | sort",
}


def put_back(lab, state="bare", pair=""):
    """Puts a lab back to a state, which is made first where nobody has made it. With ``pair`` that one is all
    that there is: the other's hosts are off, and neither pillar nor master knows of them. The third
    host stays."""
    if state not in STATES or pair not in ("", *PAIRS):
        raise UsageError(USAGE)
    if pair and pair not in lab.pairs:
        raise LabError(f"the lab {lab.name!r} has no host of the pair {pair}")
    snapshot, part = _snapshot(lab, state), lab.without_other_pair(pair)
    name = f"{snapshot.path} {pair}"
    if _is_untouched(lab, name) and not _differences(_saved(snapshot, part), _look(part)):
        return
    touch(lab)
    if not snapshot.exists:
        with snapshot.being_made() as directory:
            if directory is not None:
                _MAKE[state](lab)
                _save(lab, directory)
    _lay(lab, snapshot)
    gone = [host for host in lab.hosts if host not in part.hosts]
    _keep_pillar_to(part)
    hosts.boot(part, part.everyone)
    if state in (
        "bare",
        "prepared",
    ):  # now: a service that was just installed starts at the next boot
        cloudera.install(part, part.hosts)
    _wake(part, snapshot)
    if gone:
        inside.run(
            lab, MASTER, minions.WARM, "salt-key", "--yes", f"--delete={minions.target(lab, gone)}"
        )
    _mark(lab).write_text(name)


def touch(lab):
    """Somebody is about to work with the lab: from now on it may be another one than was put back."""
    _mark(lab).unlink(missing_ok=True)


def is_put_back(lab):
    """Whether it is as it was put back: what is off has to be off."""
    return _mark(lab).exists()


def _is_untouched(lab, name):
    return is_put_back(lab) and _mark(lab).read_text() == name


def _mark(lab):
    return lab.directory / "untouched"


def bases(lab):
    """What each host's disk is made of, the master's first; made first when it isn't there."""
    of_kind = functools.cache(_base)
    master = of_kind(MASTER_SUITE, lab.init_of(MASTER), lab.salt, lab.next_salt)
    return [
        master,
        *(
            of_kind(lab.suite_of(host), lab.init_of(host), lab.minion_salt, lab.next_salt)
            for host in lab.hosts
        ),
    ]


def base_of(lab, suite):
    """What a host's disk is made of when it gets this release."""
    check_suite(suite)
    return _base(suite, lab.init, lab.minion_salt, lab.next_salt)


def bmc_python(lab):
    """A Python that can run a BMC (cmhalab.bmc), or nothing where the lab has none."""
    if not lab.side_addresses():
        return ""
    return f"{make('salt-venv', '3008', str(LAB / 'bmc-requirements.txt'))}/bin/python"


def _base(suite, init, *salts):
    image = make("look-alike", suite) if suite in LOOK_ALIKES else make("image", suite, init)
    return Base(image, *(make("salt-venv", salt, "--for", image) for salt in salts if salt))


def make(program, *words):
    """Has something made that takes a while the first time; returns the path that is printed."""
    done = subprocess.run([LAB / program, *words], check=False, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        raise LabError(f"test/lab/{program} failed")
    return done.stdout.strip()


def _snapshot(lab, state):
    recipe = site.haproxy_recipe() if state in ("site", "readme") else ""
    if state == "readme":
        recipe += examples.in_the_lab("smallest")
    return snapshots.of(lab, state, bases(lab), formula=state != "bare", recipe=recipe)


# --- how a state comes to be ---------------------------------------------------------------------


def _make_bare(lab):
    for host in lab.everyone:
        orders.ask(lab, "reset", host)
    _serve(lab, LAB)
    _keep_pillar_to(lab)
    hosts.boot(lab, lab.everyone)
    minions.wait_for(lab, lab.hosts)
    minions.sync(lab, lab.hosts)


def _make_prepared(lab):
    _make_bare(lab)
    _salt(
        lab,
        "salt",
        "--timeout=60",
        "-L",
        minions.target(lab, lab.nodes),
        "state.apply",
        "cmha.packages",
    )


def _make_converged(lab):
    _make_bare(lab)
    cloudera.install(lab, lab.hosts)
    _salt(lab, "salt-run", "state.orch", "cmha.orchestrate")


def _make_site(lab):
    _make_bare(lab)
    cloudera.install(lab, lab.hosts)
    site.declare(lab)
    _salt(lab, minions.WARM, "salt-run", "state.orch", "cmha.orchestrate")
    site.build(lab)
    _wait_until_good(lab)


def _make_readme(lab):
    _make_bare(lab)
    cloudera.install(lab, lab.hosts)
    site.provide(lab)
    # As a real role does. The stand-in's own refusal would hide a start that the guard has let through.
    anew = "echo EMPTY_STORE=anew >>/etc/default/cloudera-scm-agent"
    hosts.run_on_each(lab, lab.only("mgmt").hosts, "sh", "-c", anew)
    (lab.directory / "pillar" / "cmha.sls").write_text(examples.in_the_lab("smallest"))
    _salt(lab, minions.WARM, "salt-run", "state.orch", "cmha.orchestrate")
    _wait_until_good(lab)


def _wait_until_good(lab):
    until_good = f"until {minions.WARM} salt-run cmha.status; do sleep 2; done"
    _salt(lab, "timeout", str(START_TIME), "sh", "-c", until_good)


def _salt(lab, *command):
    done = inside.attempt(lab, MASTER, *command)
    if done.returncode:
        raise LabError(f"{' '.join(command)}:\n{done.stdout}{done.stderr}")


_MAKE = {
    "bare": _make_bare,
    "prepared": _make_prepared,
    "converged": _make_converged,
    "site": _make_site,
    "readme": _make_readme,
}


# --- saving, and putting back --------------------------------------------------------------------


def _save(lab, directory):
    """Notes what the hosts show, stops all of it in order, and copies the disks."""
    facts = {"formula": snapshots.formula_digest(), "hosts": _look(lab)}
    for daemon in ("pacemaker", "corosync"):
        hosts.on_each(lab, lab.hosts, "service", daemon, "stop")
    hosts.shut_down(lab, lab.everyone)
    for host in lab.everyone:
        orders.ask(lab, "save", host, into=str(directory / host))
    for tree in snapshots.TREES:
        shutil.copytree(lab.directory / tree, directory / tree)
    _copy_shared(lab.shared, directory)
    (directory / snapshots.FACTS).write_text(json.dumps(facts))


def _lay(lab, snapshot):
    """Gives each host the saved disk, below an empty one of its own. All are off then."""
    for host in lab.everyone:
        orders.ask(lab, "reset", host, layer=str(snapshot.layer(host)))
    _serve(lab, snapshot.path)


def pair_alone(site, pair):
    """The lab's pillar without the other pair."""
    (other,) = set(PAIRS) - {pair}
    return re.sub(rf"^    {other}:\n(?:      .*\n?)*", "", site, flags=re.MULTILINE)


def _keep_pillar_to(lab):
    """The pillar names no pair and no third host that the lab lacks, and each node by its minion's id."""
    pillar = lab.directory / "pillar" / "cmha.sls"
    text = pillar.read_text()
    if len(lab.pairs) == 1:
        text = pair_alone(text, *lab.pairs)
    text = fencing.without_guide(text) if THIRD in lab.hosts else fencing.without_third_host(text)
    for host in lab.nodes:
        text = text.replace(f" {host}: {{", f" {lab.minion_id(host)}: {{")
    pillar.write_text(text)


def _serve(lab, origin):
    """What the master serves is what it was; nobody has written into the shared directory yet."""
    for tree in snapshots.TREES:
        shutil.rmtree(lab.directory / tree, ignore_errors=True)
        shutil.copytree(origin / tree, lab.directory / tree)
    shutil.rmtree(lab.shared, ignore_errors=True)
    lab.shared.mkdir()
    lab.shared.chmod(0o777)  # the server and the roles don't run as root
    _copy_shared(origin, lab.shared)


def _copy_shared(source, target):
    """What a site has in the shared directory, with its owners."""
    for name in ("exports", "old-exports", "tls"):
        if (source / name).exists():
            subprocess.run(["cp", "--archive", source / name, target], check=True)


def _saved(snapshot, lab):
    """What the saved hosts showed that are in this lab."""
    return {host: snapshot.facts["hosts"][host] for host in lab.hosts}


def _wake(lab, snapshot):
    """Starts what the saved lab ran, and waits until this one shows the same."""
    saved = _saved(snapshot, lab)
    for name, save in RULES.items():
        rules = {host: looks[name] for host, looks in saved.items() if looks[name]}
        hosts.on_each(lab, list(rules), save.replace("save", "restore"), stdin=rules)
    running = [host for host, looks in saved.items() if looks[MEMBERS]]
    hosts.run_on_each(lab, running, "sh", "-c", FORGET_RECORD)
    hosts.run_on_each(lab, running, "sh", "-c", START_CLUSTER)
    minions.wait_for(lab, lab.hosts)
    # a look costs more than this, and the first election of a cluster takes its time
    hosts.on_each(lab, running, "timeout", str(START_TIME), "sh", "-c", UNTIL_STARTED)
    if snapshot.facts["formula"] != snapshots.formula_digest():
        minions.sync(lab, lab.hosts)
    waiting.wait_until(
        lambda: not _differences(saved, _look(lab)),
        START_TIME,
        lambda: f"put back, {_told(saved, _look(lab))}",
    )


def _look(lab):
    """What each host shows, by what it is called."""
    addresses = lab.addresses()
    servers = " ".join(addresses[host] for host in lab.hosts if service_of(host) == "server")
    script = {name: _command(command, servers) for name, command in LOOKS.items()}
    shown = {name: hosts.on_each(lab, lab.hosts, "sh", "-c", each) for name, each in script.items()}
    # the pair mgmt may be put back without the servers
    shown[PAGES].update({host: "" for host in lab.hosts if service_of(host) != "server"})
    return {host: {name: shown[name][host] for name in LOOKS} for host in lab.hosts}


def _command(command, servers):
    return command.format(servers=servers) if "{servers}" in command else command


def _differences(saved, shown):
    return [f"{name} on {host}" for host, name in _differing(saved, shown)]


def _differing(saved, shown):
    return [
        (host, name)
        for host, looks in saved.items()
        for name, look in looks.items()
        if shown[host][name] != look
    ]


def _told(saved, shown):
    """What differs, and of the first what it is."""
    values = [
        f"{name} on {host} is {shown[host][name][:300]!r}, was {saved[host][name][:300]!r}"
        for host, name in _differing(saved, shown)[:3]
    ]
    return f"{', '.join(_differences(saved, shown))} is another one ({'; '.join(values)})"
