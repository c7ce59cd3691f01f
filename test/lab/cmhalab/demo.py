"""The formula at work, on Salt as it was released: two verified pairs from bare hosts and README's pillar,
a drill of each, a second start that is refused, and a cut network.
With FENCING=1 each host has a BMC, and there is no third host."""

import json
import os
import subprocess
import sys
import time
from collections import namedtuple

import activity

from . import (
    cloudera,
    commands,
    examples,
    fencing,
    hosts,
    inside,
    minions,
    orders,
    settings,
    states,
    waiting,
)
from .disk import service_of
from .settings import FORMULA, LAB, MASTER, LabError, Unverified

ANSWER_TIME = 120
FENCED_TIME = 120
RETURN_TIME = 180
SITE = "/srv/pillar/cmha.sls"
SALT = "3008-plain"
PAGE = FORMULA / "demo.html"

Pair = namedtuple("Pair", "name resource hosts")


def demo(words):
    """demo: boots the lab, orchestrates twice, drills each pair, and cuts a host's network."""
    if words:
        raise settings.UsageError("demo")
    fenced = os.environ.get("FENCING", "") not in ("", "0")
    os.environ["LAB_BMC" if fenced else "LAB_THIRD"] = "yes"
    sys.stdout.reconfigure(line_buffering=True)  # in order with what others print there
    lab = commands.asked_for(LAB_SALT=SALT)
    _title(f"Booting: Salt {lab.salt}, stand-ins for Cloudera Manager {lab.cloudera}")
    began = time.monotonic()
    if subprocess.run(
        [LAB / "up"], check=False, env={**os.environ, "LAB_SALT": lab.salt}
    ).returncode:
        raise LabError("the lab isn't up")
    print(f"{time.monotonic() - began:6.1f} s  Salt's master and {', '.join(lab.hosts)} are up")

    (_declare_fencing if fenced else _declare_readme)(lab)
    first = _orchestrate(lab)
    changes = _count_changes(lab)
    second = _orchestrate(lab, ", again")
    if not changes:
        raise Unverified("the history doesn't have the first orchestration")
    if _count_changes(lab) != changes:
        raise Unverified("the second orchestration changed something")
    pairs = _pairs(lab)
    for pair in pairs:
        active = _whereabouts(lab, pair)
        _verify(lab, pair, active)
        _salt_run(lab, "cmha.failover", pair.name, "drill=True")
        _verify(lab, pair, active)
    for pair in pairs:
        if service_of(pair.hosts[0]) == "agent" and lab.init == "systemd":
            _restart_everywhere(lab, pair)
    (_cut_between if fenced else _cut_off)(lab, pairs[0])
    _salt_run(lab, "cmha.status")
    _never_twice(lab, began)
    _fetch_page(lab)

    _title("Summary")
    print(f"first orchestration:  {first:5.1f} s")
    print(f"second orchestration: {second:5.1f} s, nothing changed")
    goes_on = "the lab keeps running (test/lab/on cms1 crm status; make lab-down ends it)"
    print(f"verified; {goes_on}. Its page: {PAGE}")


def _fetch_page(lab):
    """The page of cmha.report, copied out of the lab so that it outlives it."""
    on_master = "/root/cmha.html"
    _salt_run(lab, "cmha.report", f"path={on_master}")
    PAGE.write_text(inside.run(lab, MASTER, "cat", on_master), encoding="utf-8")


def _orchestrate(lab, remark=""):
    """Returns the seconds that it has taken."""
    start = time.monotonic()
    _salt_run(lab, "state.orch", "cmha.orchestrate", remark=remark)
    return time.monotonic() - start


def _count_changes(lab):
    """By the history, which has an entry for each pair that an orchestration has changed."""
    history = json.loads(inside.run(lab, MASTER, "salt-run", "--out=json", "cmha.history"))
    return sum(entry["kind"] == "orchestration" for entry in history["entries"])


def _pairs(lab):
    """The pairs as the formula reads them from the pillar."""
    said = json.loads(inside.run(lab, MASTER, "salt-run", "--out=json", "cmha.sites"))
    return [
        Pair(pair["pair"], pair["resource"], [node["id"] for node in pair["nodes"]])
        for site in said["sites"]
        for pair in site["pairs"]
    ]


def _whereabouts(lab, pair):
    """The one host where Pacemaker has the resource started."""
    locate = ("crm_resource", "--quiet", "--locate", "--resource", pair.resource)
    hosts = inside.run(lab, pair.hosts[0], *locate).split()
    if len(hosts) != 1:
        raise Unverified(f"{pair.resource} is started on {hosts or 'no host'}, not on one")
    return hosts[0]


def _declare_readme(lab):
    _title("README's pillar, with the lab's names and addresses")
    site = examples.in_the_lab("smallest")
    if len(lab.pairs) == 1:
        site = states.pair_alone(site, *lab.pairs)
    _write_pillar(lab, site)
    print(site.rstrip())


def _declare_fencing(lab):
    """Each host has a BMC, and pillar says so before anything is orchestrated."""
    _title("Fencing in pillar")
    site = fencing.for_a_busy_machine(lab, inside.run(lab, MASTER, "cat", SITE))
    _write_pillar(lab, site)
    print(site[: site.index("site: lab")].rstrip())


def _write_pillar(lab, site):
    inside.run(lab, MASTER, "sh", "-c", 'printf %s "$1" > "$2"', "sh", site, SITE)
    inside.run(lab, MASTER, "salt", "*", "saltutil.refresh_pillar", "wait=True")


def _salt_run(lab, *words, remark=""):
    """A runner as somebody types it, with all that it prints."""
    _title(f"salt-run {' '.join(words)}{remark}")
    command = [LAB / "on", MASTER, "salt-run", *words]
    if subprocess.run(command, check=False, stderr=sys.stdout).returncode:
        raise Unverified(f"salt-run {' '.join(words)} failed")


def _restart_everywhere(lab, pair):
    """As a playbook does after a change of config.ini: the standby refuses."""
    active = _whereabouts(lab, pair)
    standby = _other(pair, active)
    _title(f"salt 'mgmt*' service.restart {pair.resource}: the standby {standby} has to refuse")
    restart = ("salt", "--timeout=60", "mgmt*", "service.restart", pair.resource)
    subprocess.run([LAB / "on", MASTER, *restart], check=False, stderr=sys.stdout)
    _title(f"{standby}: systemctl status {pair.resource}")
    said = inside.run(lab, standby, "systemctl", "status", "--full", pair.resource, check=False)
    print(said.rstrip())
    if "cmha-guard[" not in said:
        raise Unverified(f"{standby} hasn't refused the start")
    _verify(lab, pair, active)


def _cut_off(lab, pair):
    """The active host loses its network, and nobody types anything."""
    lost = _whereabouts(lab, pair)
    left = _other(pair, lost)
    _title(f"{pair.name}: the network cable of {lost} is pulled")
    booted = hosts.boots(lab, lost)
    start = time.monotonic()

    def tell(text):
        print(f"{time.monotonic() - start:6.1f} s  {text}")

    orders.ask(lab, "cut", lost)
    try:
        waiting.wait_until(
            lambda: hosts.boots(lab, lost) > booted, FENCED_TIME, lambda: f"{lost} wasn't reset"
        )
        tell(f"{lost} has lost quorum, and was reset")
        _wait_for_service(lab, pair, left)
        tell(f"{pair.resource} serves on {left}")
    finally:
        orders.ask(lab, "heal", lost)
    tell("the cable is plugged in again")
    is_online = f"crm_mon -1 | grep -q 'Online: .* {lost} '"
    waiting.wait_until(
        lambda: _succeeds(lab, left, "sh", "-c", is_online),
        RETURN_TIME,
        lambda: f"{lost} hasn't rejoined",
    )
    inside.run(lab, left, "crm_resource", "--wait")
    minions.wait_for(lab, [lost])
    tell(f"{lost} has rejoined as the standby, by itself")
    _verify(lab, pair, left)


def _cut_between(lab, pair):
    """The network between a pair's hosts is cut: one of them is fenced, the service runs on the other."""
    first, second = pair.hosts
    if _whereabouts(lab, pair) == first:  # whose fencing waits: so that one sees it move
        _salt_run(lab, "cmha.failover", pair.name, f"to={second}")
    _title(f"{pair.name}: the network between {first} and {second} is cut")
    booted = {host: hosts.boots(lab, host) for host in pair.hosts}
    start = time.monotonic()
    orders.ask(lab, "cut", first)
    try:
        waiting.wait_until(
            lambda: any(hosts.boots(lab, host) > booted[host] for host in pair.hosts),
            FENCED_TIME,
            lambda: "nobody was fenced",
        )
        (lost,) = (host for host in pair.hosts if hosts.boots(lab, host) > booted[host])
        left = _other(pair, lost)
        print(f"{time.monotonic() - start:6.1f} s  {lost} was fenced")
        _wait_for_service(lab, pair, left)
        print(f"{time.monotonic() - start:6.1f} s  {pair.resource} serves on {left}")
    finally:
        orders.ask(lab, "heal", first)
    _back(lab, lost)
    _verify(lab, pair, left)


def _back(lab, host):
    """A host that has booted doesn't start its cluster before somebody says so."""
    minions.wait_for(lab, [host])
    if _succeeds(lab, host, "pidof", "corosync"):
        raise Unverified(f"the cluster of {host} has started by itself")
    _salt_run(lab, "cmha.recover", "confirm=True")


def _other(pair, host):
    (other,) = set(pair.hosts) - {host}
    return other


def _verify(lab, pair, host):
    """The resource is on this host alone: as Pacemaker has it, and as one sees."""
    if _whereabouts(lab, pair) != host:
        raise Unverified(f"{pair.resource} is on {_whereabouts(lab, pair)}, not on {host}")
    _wait_for_service(lab, pair, host)
    other = _other(pair, host)
    left = inside.run(lab, other, "pgrep", "-af", cloudera.PROCESSES, check=False)
    if left:
        raise Unverified(f"{other} still runs {left.splitlines()[0]}")
    constraints = inside.run(lab, host, "cibadmin", "--query", "--xpath", "//constraints")
    if "cli-" in constraints:
        raise Unverified(f"a move left its constraint behind: {constraints.strip()}")


def _wait_for_service(lab, pair, host):
    waiting.wait_until(
        lambda: _succeeds(lab, host, "sh", "-c", cloudera.SERVES[service_of(host)]),
        ANSWER_TIME,
        lambda: f"{pair.resource} doesn't serve on {host}",
    )


def _succeeds(lab, host, *command):
    return inside.attempt(lab, host, *command).returncode == 0


def _never_twice(lab, since):
    """No service was active on two hosts at once, by what the services themselves wrote down."""
    spells = activity.read(lab.shared / activity.LOG, since)
    for twice in activity.overlaps(spells):
        both = " and ".join(twice.hosts)
        raise Unverified(f"{twice.service} was active on {both} at once, at {twice.start:.2f}")
    _title("Where the server ran, by its own log: on one host at a time")
    for spell in sorted(spells, key=lambda each: each.start):
        if spell.service == "cloudera-scm-server":
            print(f"{spell.start - since:6.1f} s to {spell.end - since:6.1f} s  {spell.host}")


def _title(text):
    print(f"\n=== {text}")
