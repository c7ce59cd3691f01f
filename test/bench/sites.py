"""What many sites cost, against one: jobs, seconds, processors and memory, as sites grow in number.

    make bench-sites               SITES="1 10 50 250"; QUICK=1: hosts answer at once, and ask for no pillar

A real salt-master on this machine's loopback, with this formula and sites of two pairs each; and minions that
are none (simulated_minions.py): real keys, sessions and returns over Salt's own channels. What they
return is made up, after the seconds that the lab's hosts took. They have their pillar compiled as
often as real hosts do, and ask for no files. So this measures Salt and cmha, and no host;
"own" is the time of the whole without that of the hosts, which take as long at one site as at many, side by
side. "found" is the time until the first job has reached its hosts: salt-run starts, and finds the sites.
The minions have the same processors as the master. "ratio" is by the seconds of the first number, and
"own_ratio" by its "own". Each figure is of one run.

First all pairs are bare; then there is nothing to do; then come status and cmha.sites ("find"). A last line
gives the growth: the power of the number of sites by which a figure grows (0 not at all, 1 as the number
itself). Then, at the first number of sites, status beside 100 accepted keys of hosts that are gone, against
status without them: of one site by its name, and of all (medians). At the greatest number, cmha.metrics
against cmha.status (medians), and cmha.history, see history.py. To bench.json (or $CMHA_BENCH) go ``sites``,
``dead_keys``, ``metrics`` and ``history``.
"""

import math
import os
import statistics
import sys
import tempfile

import figures
import history
from many_sites import Master, Site

ORCHESTRATE = ("state.orch", "cmha.orchestrate")
DEAD_KEYS = 100
RUNS = 5
METRICS_RUNS = 3


def measured(number, quick, is_greatest):
    """What a number of sites costs: at first, and then with nothing to do."""
    sites = [Site(each) for each in range(number)]
    with (
        tempfile.TemporaryDirectory(prefix="cmha-bench-sites-") as directory,
        Master(directory, sites, quick) as master,
    ):
        print(f"{number} sites: the first time", file=sys.stderr)
        first = master.cost(*ORCHESTRATE)
        print(f"{number} sites: nothing to do", file=sys.stderr)
        again = master.cost(*ORCHESTRATE)
        looks = {"status": master.cost("cmha.status"), "find": master.cost("cmha.sites")}
        looks["status"]["hosts"] /= looks["status"]["jobs"]  # one for each role, side by side
        if is_greatest:
            history.compare(master)
            compare_metrics(master, number)
        return {"first": first, "nothing": again, **looks}


def compare_metrics(master, number):
    """Prints and keeps what cmha.metrics takes, against cmha.status. The runs alternate."""
    print(f"{number} sites: metrics against status", file=sys.stderr)
    runs = [
        [master.cost(command)["seconds"] for command in ("cmha.metrics", "cmha.status")]
        for _ in range(METRICS_RUNS)
    ]
    metrics, status = map(statistics.median, zip(*runs))
    row = {**figures.row(metrics, "cmha.status", status), "sites": number}
    print(f"\n{f'{number} sites':24}{'seconds':>14}{'status':>14}{'ratio':>14}")
    print(f"{'cmha.metrics':24}{row['seconds']:14}{row['its_seconds']:14}{row['ratio']:14}")
    figures.keep(metrics=row)


def with_dead_keys(number, quick):
    """For each way to ask for status, a row: its seconds with dead keys, and without. The runs alternate."""
    sites = [Site(each) for each in range(number)]
    commands = {"one site": ("cmha.status", "site=s0000"), "all sites": ("cmha.status",)}
    rows = {}
    with (
        tempfile.TemporaryDirectory(prefix="cmha-bench-sites-") as directory,
        Master(directory, sites, quick) as master,
    ):
        master.cost(*ORCHESTRATE)
        for what, command in commands.items():
            print(f"{DEAD_KEYS} dead keys: status of {what}", file=sys.stderr)
            without, beside = [], []
            for _ in range(RUNS):
                without.append(master.cost(*command)["seconds"])
                with master.dead_keys(DEAD_KEYS):
                    beside.append(master.cost(*command)["seconds"])
            usual = statistics.median(without)
            rows[what] = {
                **figures.row(statistics.median(beside), "no dead keys", usual),
                "first_ratio": round(beside[0] / usual, 2),
            }
    return rows


def growth(rows, what, key):
    """The power of the number of sites by which a figure grows, by least squares."""
    points = [
        (math.log(number), math.log(max(row[what][key], 0.01))) for number, row in rows.items()
    ]
    if len(points) < 2:
        return 0
    mean_x, mean_y = (sum(each) / len(points) for each in zip(*points))
    across = sum((x - mean_x) ** 2 for x, _ in points)
    return sum((x - mean_x) * (y - mean_y) for x, y in points) / across


COLUMNS = (
    "jobs",
    "seconds",
    "ratio",
    "own",
    "own_ratio",
    "found",
    "master_cpu",
    "salt_run_cpu",
    "master_mib",
    "salt_run_mib",
)


def main():
    numbers = [int(each) for each in (os.environ.get("SITES") or "1 10 50 250").split()]
    quick = bool(os.environ.get("QUICK"))
    rows = {number: measured(number, quick, number == max(numbers)) for number in numbers}
    least = rows[numbers[0]]
    for row in rows.values():
        for what, cost in row.items():
            cost["own"] = round(cost["seconds"] - (0 if quick else least[what]["hosts"]), 2)
            cost["own_ratio"] = round(cost["own"] / least[what]["own"], 2)
            cost.update(figures.row(cost["seconds"], f"{numbers[0]} sites", least[what]["seconds"]))
    for what in rows[numbers[0]]:
        print(f"\n{what:10}" + "".join(f"{each:>14}" for each in COLUMNS))
        for number, row in rows.items():
            print(f"{number:10}" + "".join(f"{row[what][each]:14}" for each in COLUMNS))
        print(f"{'growth':10}" + "".join(f"{growth(rows, what, each):14.2f}" for each in COLUMNS))
    dead_keys = with_dead_keys(numbers[0], quick)
    print(f"\n{f'{DEAD_KEYS} dead keys':24}{'seconds':>14}{'ratio':>14}{'first_ratio':>14}")
    for what, row in dead_keys.items():
        cells = (row[each] for each in ("seconds", "ratio", "first_ratio"))
        print(f"{f'status of {what}':24}" + "".join(f"{each:14}" for each in cells))
    figures.keep(
        sites={number: _kept(row, quick) for number, row in rows.items()}, dead_keys=dead_keys
    )


def _kept(row, quick):
    """Jobs and seconds of the first run; the others below their names."""
    return {**row["first"], "quick": quick, **{key: row[key] for key in row if key != "first"}}


if __name__ == "__main__":
    main()
