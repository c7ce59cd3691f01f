"""Whether salt-master grows when its schedule writes the metrics for years.

    make bench                     after the other tables; RUNS=500

A real, unchanged salt-master with the manual's schedule, but without the minute between two runs; and one
site of simulated minions, see sites.py. Memory is the proportional set size of the master's lasting
processes, after 20 runs and after each hundred. The figures go to bench.json (or $CMHA_BENCH), too.
"""

import os
import tempfile
import time

import figures
from many_sites import Master, Site, family, read_memory

RUNS = int(os.environ.get("RUNS") or 500)
STEP = 100
JOBS_OF_A_RUN = 2  # one for each role


def to_schedule(path):
    job = {"function": "cmha.metrics", "kwargs": {"path": path}, "seconds": 1}
    return {"cmha-metrics": {**job, "maxrunning": 1, "return_job": False}}


def measure_until(master, runs):
    """MiB of the processes that have outlasted the last ten runs: each run has one of its own."""
    wait_for(master, runs - 10)
    earlier = set(family(master.pid))
    wait_for(master, runs)
    return round(read_memory(earlier & set(family(master.pid))) / 2**20)


def wait_for(master, runs):
    while len(master.jobs) < runs * JOBS_OF_A_RUN:
        time.sleep(0.5)


def main():
    mib = {}
    with tempfile.TemporaryDirectory(prefix="cmha-bench-metrics-") as directory:
        settings = {"schedule": to_schedule(f"{directory}/cmha.prom"), "loop_interval": 1}
        with Master(directory, [Site(0)], quick=False, **settings) as master:
            master.run("saltutil.sync_all").check_returncode()
            for runs in (20, *range(STEP, max(RUNS, STEP) + 1, STEP)):
                mib[runs] = measure_until(master, runs)
                print(f"salt-master after {runs} runs of cmha.metrics: {mib[runs]} MiB", flush=True)
    figures.keep(metrics_memory=mib)


if __name__ == "__main__":
    main()
