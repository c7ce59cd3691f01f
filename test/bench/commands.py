"""Each command as people type it, against its floor, on a whole site with unchanged Salt.

    make bench-commands            alone; make bench runs it too. SIZES=1 leaves the large site out

A command's floor is Salt's start, and one job that does what Pacemaker and the service need for it. If it
asks no host, its floor is a salt-run that does nothing. The aim is twice the floor.

The site of size 10 has ten times the usual resources, and ten times a usual year's history. Figures are
medians of RUNS runs, by turns; the default is 3. Actions run once, unless RUNS is set. They go to bench.json
(or $CMHA_BENCH), too.
"""

import json
import os
import statistics
import sys
import time

import balancer
import booted
import figures
import history
import updates
import whole_site
from day_two import SERVER, active_node, orchestrated, peer
from labs import CMS, HOSTS

from _cmha.reports import store

SIZES = [int(each) for each in (os.environ.get("SIZES") or "1 10").split()]
RUNS = int(os.environ.get("RUNS") or 3)
ACTION_RUNS = int(os.environ.get("RUNS") or 1)
USUAL_RESOURCES = 3  # of a pair: the service, and two fence devices

NOTHING = "salt-run test.arg"
PING = f"salt -L {','.join(HOSTS)} test.ping"
EMPTY_STATE = f"salt -L {','.join(HOSTS)} state.apply bench.empty"
# By name, what is typed and its floor. These leave the site as it is.
LOOKS = {
    "help": ("salt-run cmha.help", NOTHING),
    "keygen": ("salt-run cmha.keygen", NOTHING),
    "history": ("salt-run cmha.history since=1y", NOTHING),
    "sites": ("salt-run cmha.sites", PING),
    "status": ("salt-run cmha.status", PING),
    "metrics": ("salt-run cmha.metrics", PING),
    "report": ("salt-run cmha.report", PING),
    "export": ("salt-run cmha.export", PING),
    "adopt": ("salt-run cmha.adopt cms1", PING),
    "preflight": ("salt-run cmha.preflight", PING),
    "plan": ("salt-run cmha.plan", f"{EMPTY_STATE} test=True"),
    "orchestrate": ("salt-run state.orch cmha.orchestrate", "salt-run state.orch bench.one_step"),
    "highstate": (f"salt -L {','.join(HOSTS)} state.apply cmha", EMPTY_STATE),
}


# What Pacemaker and the service need, as commands on a host
AT_REST = "crm_resource --wait"
SERVED = f"until curl -sf -m 1 -o /dev/null http://{balancer.ADDRESS}:7180/; do sleep 0.1; done"
JOINED = 'until crm_mon -1 | grep -q "Online: . cms1 cms2 ."; do sleep 0.1; done'
PAUSE = ("crm_attribute --name maintenance-mode --update true", AT_REST)
RESUME = ("crm_attribute --name maintenance-mode --delete", AT_REST)
RESTART = (f"crm_resource --resource {SERVER} --restart", SERVED)
MOVE = (f"crm_resource -r {SERVER} --move", AT_REST, SERVED, f"crm_resource -r {SERVER} --clear")
STOP = "systemctl stop pacemaker corosync"
JOIN = ("systemctl start corosync pacemaker", JOINED, AT_REST)
UPGRADE = ("apt-get -qq update", "apt-get -qq install library")


def job(hosts, *steps):
    return f"salt -L {hosts} cmd.run '{' && '.join(steps)}'"


def patch_by_hand(host):
    """A reboot needs jobs of its own."""
    boot_id = f"salt --timeout=2 --out=txt {host} file.read /proc/sys/kernel/random/boot_id"
    return f"""{job(host, STOP, *UPGRADE)}
        old=$({boot_id})
        salt --async {host} system.reboot
        until new=$({boot_id}) && [ "$new" != "$old" ]; do sleep 0.5; done
        {job(host, *JOIN)}"""


def list_actions(active, standby):
    """As LOOKS. Each leaves the pair as the next one needs it."""
    return {
        "pause": ("salt-run cmha.pause cms confirm=True", job(active, *PAUSE)),
        "resume": ("salt-run cmha.resume cms confirm=True", job(active, *RESUME)),
        "restart": ("salt-run cmha.restart cms confirm=True", job(active, *RESTART)),
        "leave": (f"salt-run cmha.leave {standby} confirm=True", job(standby, STOP)),
        "rejoin": (f"salt-run cmha.rejoin {standby} confirm=True", job(standby, *JOIN)),
        "fence": (
            f"salt-run cmha.fence {standby} confirm=True",
            job(active, f"stonith_admin --reboot {standby}", AT_REST),
        ),
        "recover": ("salt-run cmha.recover cms confirm=True", job(standby, *JOIN)),
        "failover": ("salt-run cmha.failover cms", job(standby, *MOVE)),
        "patch": (
            "salt-run cmha.patch pair=cms reboot=always confirm=True",
            "\n".join([patch_by_hand(active), job(active, *MOVE), patch_by_hand(standby)]),
        ),
    }


def took(lab, script):
    """Seconds of a script on the master, which has to go well."""
    began = time.monotonic()
    lab.on("master", "sh", "-ec", script)
    return time.monotonic() - began


def to_row(name, turns, floor):
    """``turns``: each the seconds of a command, and of its floor."""
    seconds, least = map(statistics.median, zip(*turns))
    print(f"{name}: {seconds:.2f} s against {least:.2f} s", file=sys.stderr)
    return figures.row(seconds, floor, least)


def measure_looks(lab):
    rows = {}
    for name, (command, floor) in LOOKS.items():
        turns = [(took(lab, command), took(lab, floor)) for _ in range(RUNS)]
        rows[name] = to_row(name, turns, floor)
    return rows


def act(lab, which):
    """The seconds of each action: with ``which`` 0 as it is typed, with 1 by hand."""
    active, seconds, version = active_node(lab), {}, int(time.time())
    for host in CMS:
        updates.offer(lab, host, "library", version, installed=True)
        updates.offer(lab, host, "library", version + 1)
    for name, scripts in list_actions(active, peer(active)).items():
        lab.wait_for_minions()
        seconds[name] = took(lab, scripts[which])
    whole_site.wait_until_whole(lab)
    return seconds


def measure_actions(lab):
    turns = [(act(lab, 0), act(lab, 1)) for _ in range(ACTION_RUNS)]
    return {
        name: to_row(name, [(typed[name], by_hand[name]) for typed, by_hand in turns], "by hand")
        for name in turns[0][0]
    }


def measure_removal(lab):
    """It leaves no site, so it runs once."""
    active, both = active_node(lab), ",".join(CMS)
    by_hand = took(lab, f"{job(active, *PAUSE)}; {job(both, STOP)}")
    took(lab, f"{job(both, *JOIN)}; {job(active, *RESUME)}")
    cleaned = took(lab, f"salt-run cmha.clean cms keep={active} confirm=True")
    lab.write_pillar("{}")
    forgotten = took(lab, "salt-run cmha.forget lab")
    return {
        "clean": to_row("clean", [(cleaned, by_hand)], "by hand"),
        "forget": to_row("forget", [(forgotten, took(lab, PING))], PING),
    }


def grow(lab, size):
    """Gives each pair so many times the usual resources, and a history of so many years."""
    if size > 1:
        names = (f"extra-{number}" for number in range(USUAL_RESOURCES * (size - 1)))
        more = json.dumps({name: {"agent": "ocf:pacemaker:Dummy"} for name in names})
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(
            site.replace("  pacemaker:\n", f"  pacemaker:\n    primitives: {more}\n", 1)
        )
    orchestrated(lab)
    (site,) = lab.runner("cmha.sites")[1]["sites"]
    for pair in site["pairs"]:
        path = store.path_of({"cachedir": "/var/cache/salt/master"}, "lab", pair["pair"])
        records = history.to_file("lab", pair, size)
        lab.run("on", "master", "sh", "-c", 'cat >>"$1"', "sh", path, stdin=records)


def measure(lab):
    lab.lifeline = ("--die-with", str(os.getpid()))
    rows = {}
    for size in SIZES:
        lab.put_back("site")
        whole_site.wait_until_whole(lab)
        grow(lab, size)
        for part in (measure_looks, measure_actions, measure_removal):
            rows |= {f"{name}_{size}": row for name, row in part(lab).items()}
    return rows


def main():
    name = os.environ.get("LAB", "bench")
    rows = booted.measured(measure, "the commands aren't", name, LAB_CM="7", LAB_BMC="yes")
    if rows:
        figures.keep(**rows)
        print("\neach command, by the site's size: median seconds, those of its floor, ratio")
        figures.show(**rows)


if __name__ == "__main__":
    main()
