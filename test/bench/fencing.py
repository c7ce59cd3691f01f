"""For how long the server is away after a crash, with fencing, against the floor, in one run.

    make bench                     after the other tables, where a lab can run

On booted hosts with a BMC each, with the stand-in for Cloudera Manager. All figures are medians:

floor     what has to pass in any case: Corosync's token and consensus, until a host is taken for lost; the
          fence agent's own time, asked by hand as Pacemaker asks it; the service's start, by hand
cms1, …   the power of this active host is taken away, until the other one gives a page

The pair has a quorum device. With DEVICE=no it has none, and the first node is fenced with a delay of 4 s,
without which a cut network would end both. These seconds belong to the floor of that node: they have to pass.
DEVICE_TIMEOUT=4000 gives the device another timeout than its 10000 milliseconds.

Seconds depend on the machine and on the stand-in's delays; the ratio is what counts, above all that of what
passes after Corosync has noticed. The aim is 1.3 at most.
"""

import os
import statistics
import sys
import time

import booted
from cmhalab import fencing, orders, settings
from cmhalab.settings import BMC_PASSWORD, BMC_USER
from day_two import WITH_DEVICE, WITHOUT_DEVICE, active_node
from guide import PAIRS
from unguarded import REMOVE_GUARD_AND_HOLD

RUNS = 2  # of each node
PAIR = PAIRS["cms"]
ANSWERS = "until curl -sf -o /dev/null http://127.0.0.1:7180/; do sleep 0.02; done"
SITE = "/srv/pillar/cmha.sls"


def prepared(lab):
    """A verified pair with fencing."""
    lab.run("up", "--die-with", str(os.getpid()))
    lab.keep_to_cms()
    here = settings.from_environment(lab.environment)
    site = fencing.declared(here, lab.on("master", "cat", SITE))
    if os.environ.get("DEVICE") != "no":
        lab.on("master", "systemctl", "start", "salt-minion")
        lab.wait_for_minions("master")
        site = site.replace(WITHOUT_DEVICE, WITH_DEVICE, 1)
        if "DEVICE_TIMEOUT" in os.environ:
            site = site.replace("votes: 1", f"votes: 1, timeout: {os.environ['DEVICE_TIMEOUT']}")
    lab.write_pillar(site, list(PAIR.hosts))
    done = lab.orchestrate()
    if done.code or done.failed:
        sys.exit(f"the pair can't be made: {done.printed}")


def crash(lab):
    """Whose power went, for how long nobody answers, and the agent's own time; then the host is back."""
    victim = active_node(lab)
    (left,) = set(PAIR.hosts) - {victim}

    def until_it_answers():
        take_power(lab, victim)
        lab.on(left, "timeout", "120", "sh", "-c", ANSWERS)

    away = timed(until_it_answers)
    take_power(lab, victim)  # the agent finds it as it did then
    agent = timed(lambda: fence_by_hand(lab, left, victim))
    lab.run("boot", victim)
    lab.runner("cmha.rejoin", victim, "confirm=True")
    return victim, away, agent


def take_power(lab, host):
    orders.ask(settings.from_environment(lab.environment), "crash", host)


def fence_by_hand(lab, host, victim):
    bmc = settings.from_environment(lab.environment).bmc_addresses(victim)[0]
    question = (
        f"ip={bmc}\\nlanplus=1\\nusername={BMC_USER}\\npassword={BMC_PASSWORD}\\naction=reboot\\n"
    )
    lab.on(host, "sh", "-c", f"printf '{question}' | fence_ipmilan")


def timed(action):
    began = time.monotonic()
    action()
    return time.monotonic() - began


def started_by_hand(lab, host):
    lab.on(host, "service", PAIR.service, "stop")
    return timed(lambda: lab.on(host, "sh", "-c", f"service {PAIR.service} start && {ANSWERS}"))


def lost_after(lab, host):
    """Seconds after which Corosync takes a node for lost."""
    said = lab.on(host, "corosync-cmapctl", "-m", "stats", check=False)
    said += lab.on(host, "corosync-cmapctl")
    times = dict(line.split(" = ", 1) for line in said.splitlines() if " = " in line)
    named = {name.split(" ")[0]: value for name, value in times.items()}
    return sum(int(named[f"runtime.config.totem.{each}"]) for each in ("token", "consensus")) / 1000


def measure(lab):
    prepared(lab)
    crashes = []
    for number in range(RUNS * len(PAIR.hosts)):  # the service goes to and fro
        print(f"crash {number + 1} of {RUNS * len(PAIR.hosts)}", file=sys.stderr)
        crashes.append(crash(lab))
    host = active_node(lab)
    lab.on(host, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    lab.on(host, "sh", "-c", REMOVE_GUARD_AND_HOLD)
    parts = {
        "lost": lost_after(lab, host),
        "agent": statistics.median(agent for *_, agent in crashes),
        "start": statistics.median(started_by_hand(lab, host) for _ in range(RUNS)),
    }
    away = {
        each: statistics.median(seconds for victim, seconds, _ in crashes if victim == each)
        for each in PAIR.hosts
    }
    return parts, {each: delay_of(lab, each) for each in PAIR.hosts}, away


def delay_of(lab, node):
    """Seconds for which Pacemaker waits before it fences a node, so that both don't end each other."""
    asked = ("--resource", f"fence-{node}", "--get-parameter", "pcmk_delay_base")
    said = lab.on("cms1", "crm_resource", *asked).strip()
    return float(said.removesuffix("s") or 0)  # only the first node's device has one


def main():
    what = "the seconds of a crash with fencing aren't"
    hosts = " ".join(PAIR.hosts)
    figures = booted.measured(measure, what, "bench", LAB_HOSTS=hosts, LAB_BMC="yes")
    if figures is None:
        return
    parts, delays, away = figures
    print("\nseconds that have to pass after a crash of the active host, with fencing")
    for name, seconds in parts.items():
        print(f"{name:10} {seconds:6.2f}")
    print(
        "for which the server is away, by host; its delay; ratio to the floor; the same beyond `lost`;"
    )
    print("and beyond `lost` if the delay is no part of the floor")
    work = parts["agent"] + parts["start"]
    for host, seconds in away.items():
        delay, beyond = delays[host], seconds - parts["lost"]
        ratios = seconds / (parts["lost"] + delay + work), beyond / (delay + work), beyond / work
        print(f"{host:10}", *(f"{each:6.2f}" for each in (seconds, delay, *ratios)))


if __name__ == "__main__":
    main()
