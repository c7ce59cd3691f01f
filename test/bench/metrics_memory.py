"""Whether salt-master grows when its schedule writes the metrics for years.

    make bench                     after the other tables; RUNS=500

A real, unchanged salt-master with the manual's schedule, but without the minute between two runs; and one
site of simulated minions, see sites.py. Memory is the proportional set size of the master's lasting
processes, after 20 runs and at five later points. The figures go to bench.json (or $CMHA_BENCH), too.
"""

import os
import statistics
import tempfile
import time

import figures
from many_sites import Master, Site, family, read_memory

RUNS = int(os.environ.get("RUNS") or 500)
POINTS = 5
JOBS_OF_A_RUN = 2  # one for each role


def to_schedule(path):
    job = {"function": "cmha.metrics", "kwargs": {"path": path}, "seconds": 1}
    return {"cmha-metrics": {**job, "maxrunning": 1, "return_job": False}}


def measure_until(master, runs):
    """MiB between two runs: a run has processes of its own, which end with it."""
    looks = []
    while len(master.jobs) < runs * JOBS_OF_A_RUN:
        if len(master.jobs) >= (runs - 10) * JOBS_OF_A_RUN:
            processes = family(master.pid)
            looks.append((len(processes), read_memory(processes)))
        time.sleep(0.1)
    fewest = min(number for number, _ in looks)
    return round(statistics.median(size for number, size in looks if number == fewest) / 2**20)


def main():
    mib = {}
    with tempfile.TemporaryDirectory(prefix="cmha-bench-metrics-") as directory:
        settings = {"schedule": to_schedule(f"{directory}/cmha.prom"), "loop_interval": 1}
        with Master(directory, [Site(0)], quick=False, **settings) as master:
            master.run("saltutil.sync_all").check_returncode()
            for runs in (20, *range(RUNS // POINTS, RUNS + 1, RUNS // POINTS)):
                mib[runs] = measure_until(master, runs)
                print(f"salt-master after {runs} runs of cmha.metrics: {mib[runs]} MiB", flush=True)
    figures.keep(metrics_memory=mib)


if __name__ == "__main__":
    main()
