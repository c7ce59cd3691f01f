"""For how long the server is away after a crash, with README's pillar, against the floor, in one run.

    make bench                     after the other tables, where a lab can run

On booted hosts with the lab's stand-ins for softdog and Cloudera Manager. All figures are medians:

floor     what has to pass in any case: Corosync's token and consensus, until a host is taken for lost; the
          standby's wait for the watchdog; the service's start, by hand
begins    the power of the active host is taken away, until the other one begins to start the server
away      the same, until the other one gives a page
"""

import os
import statistics
import time

import booted
import fencing
import figures
from cmhalab import examples, states
from day_two import SERVER, active_node, orchestrated, peer, rejoined
from labs import CMS
from unguarded import REMOVE_GUARD_AND_HOLD

RUNS = 3


def crash(lab):
    victim = active_node(lab)
    began = time.monotonic()
    fencing.take_power(lab, victim)
    lab.on(peer(victim), "timeout", "180", "sh", "-c", fencing.ANSWERS)
    away = time.monotonic() - began
    (spell,) = (
        each for each in lab.active(began) if (each.service, each.host) == (SERVER, peer(victim))
    )
    rejoined(lab, victim)
    return spell.start - began, away


def measure(lab):
    lab.run("up", "--die-with", str(os.getpid()))
    lab.write_pillar(states.pair_alone(examples.in_the_lab("smallest"), "cms"), CMS)
    orchestrated(lab)
    begins, away = map(statistics.median, zip(*(crash(lab) for _ in range(RUNS))))
    host = active_node(lab)
    wait = lab.on(host, "crm_attribute", "--query", "--quiet", "--name", "stonith-watchdog-timeout")
    lab.on(host, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    lab.on(host, "sh", "-c", REMOVE_GUARD_AND_HOLD)
    start = statistics.median(fencing.started_by_hand(lab, host) for _ in range(RUNS))
    return begins, away, fencing.lost_after(lab, host) + int(wait.removesuffix("s")), start


def main():
    what = "the seconds of a crash with a third host aren't"
    lab = {"LAB_HOSTS": " ".join(CMS), "LAB_THIRD": "yes", "LAB_CM": "7"}
    seconds = booted.measured(measure, what, "bench", **lab)
    if seconds is None:
        return
    begins, away, waits, start = seconds
    print("\na crash with a third host: median seconds, those of the floor, ratio")
    figures.show(
        begins=figures.row(begins, "Corosync's and the watchdog's waits", waits),
        away=figures.row(away, "those waits and the server's start", waits + start),
    )


if __name__ == "__main__":
    main()
