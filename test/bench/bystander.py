"""What the formula costs a minion that has nothing to do with it, since Salt syncs modules to every minion.

    python test/bench/bystander.py [COMMIT…]     this checkout, and these commits beside it

``salt-call --local`` with a highstate of a file and a service, against the same without the formula in
``file_roots``. Figures are medians of processor seconds:

first_sync   saltutil.sync_all on a new minion
sync         the same again
highstate    state.highstate, which syncs too
"""

import io
import resource
import shutil
import statistics
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import figures
import served
import yaml

RUNS = 5
SALT_CALL = Path(sys.executable).with_name("salt-call")
CALLS = {"first_sync": "saltutil.sync_all", "sync": "saltutil.sync_all", "highstate": "state.apply"}


class Minion:
    def __init__(self, home, *formula):
        self.home = home
        (home / "states").mkdir(parents=True)
        (home / "states/top.sls").write_text("base: {'*': [web]}")
        states = {
            str(home / "motd"): {"file.managed": [{"contents": "hello"}]},
            "no-such-service": {"service.dead": []},
        }
        (home / "states/web.sls").write_text(yaml.safe_dump(states))
        roots = {"base": [str(each) for each in (home / "states", *formula)]}
        settings = {"id": "web1", "root_dir": str(home), "file_roots": roots}
        (home / "minion").write_text(yaml.safe_dump(settings))

    def seconds(self, row):
        if row == "first_sync":
            shutil.rmtree(self.home / "var/cache", ignore_errors=True)
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        command = [SALT_CALL, "--local", "--config-dir", self.home, CALLS[row]]
        subprocess.run(command, check=True, capture_output=True)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def checked_out(commit, directory):
    archive = subprocess.check_output(["git", "archive", commit, "cmha", "_*"], cwd=served.REPO)
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        files.extractall(directory)
    return directory


def measure(work, commits):
    formulas = {
        "": served.copy_to(work / "formula"),
        **{f" {commit}": checked_out(commit, work / f"formula-{commit}") for commit in commits},
    }
    minions = {name: Minion(work / f"minion{name}", each) for name, each in formulas.items()}
    alone, rows = Minion(work / "alone"), {}
    for row in CALLS:
        runs = [[each.seconds(row) for each in (alone, *minions.values())] for _ in range(RUNS)]
        floor, *medians = map(statistics.median, zip(*runs))
        for name, seconds in zip(minions, medians):
            rows[f"other_{row}{name}"] = figures.row(seconds, "without the formula", floor)
    return rows


def main(commits):
    with tempfile.TemporaryDirectory() as work:
        rows = measure(Path(work), commits)
    figures.keep(**rows)
    print("\na minion without cmha's pillar: processor seconds, those without the formula, ratio")
    figures.show(**rows)


if __name__ == "__main__":
    main(sys.argv[1:])
