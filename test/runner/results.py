"""When each group of tests last ran, on which commit, and how it ended: test/results.md.

    results.py due SINCE GROUP…                those that haven't been green since a commit, see ``due``
    results.py commit                          what is checked out
    results.py note GROUP CODE SECONDS COMMIT  of a group that test/run has run by itself
    results.py show                            the table, with its last column renewed

With ``--note-results``, pytest notes each group as soon as its last test has ended.
"""

import subprocess
import sys
import time
from collections import Counter, namedtuple
from pathlib import Path

import groups

TABLE = Path(__file__).parents[1] / "results.md"
HEADING = """# When each group of tests last ran

`make test-all` writes this table. The minutes are those of a group's tests added up; four files run
at a time. A `+` marks a checkout with uncommitted changes; `skipped`, a group with a test
that the machine could not run. `older` marks a row whose source differs from that of the last writing.

"""
GREEN = "green"
# How the reason begins where a test is skipped on every machine. Any other skip leaves its group unproven.
NOT_APPLICABLE = "Skipped: not applicable"

Row = namedtuple("Row", "group result commit day minutes")


def read():
    lines = TABLE.read_text().splitlines() if TABLE.exists() else []
    rows = [Row(*map(str.strip, line.split("|")[1:6])) for line in lines if line.startswith("|")]
    return {row.group: row for row in rows[2:]}


def table(noted):
    every = [
        noted.get(name, Row(name, "never ran", "", "", "")) for name in groups.ROWS["test-all"]
    ]
    ages = {commit: _age(commit) for commit in {row.commit for row in every}}
    head = (*Row._fields, "source")
    rows = [head, ["---"] * len(head), *((*row, ages[row.commit]) for row in every)]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return "".join(f"| {' | '.join(map(str.ljust, row, widths))} |\n" for row in rows)


def _age(commit):
    differs = commit and _git("diff", "--quiet", commit, "--", ":/cmha", ":(top)_*").returncode
    return "older" if differs else commit and "current"


def note(group, result, seconds, commit):
    """``commit``: what ``checked_out`` said when the run began."""
    commit = commit if commit == checked_out() else f"{commit.rstrip('+')}+"
    row = Row(group, result, commit, time.strftime("%Y-%m-%d"), f"{seconds / 60:.0f}")
    TABLE.write_text(HEADING + table({**read(), group: row}))


def checked_out():
    is_changed = _git("status", "--porcelain", *_all_but_the_records()).stdout
    return _last_change("HEAD") + ("+" if is_changed else "")


def due(names, since):
    """Without ``since``, a run that was stopped on this commit goes on; one that has ended begins anew."""
    commit = _last_change(since) if since else checked_out()
    if since and not commit:
        sys.exit(f"SINCE={since}: this clone has no such commit")
    if checked_out().endswith("+"):
        print(
            "this checkout has uncommitted changes, so every group is due, and no result will count; "
            "commit first, to be able to stop and go on",
            file=sys.stderr,
        )
        return list(names)
    noted = read()
    left = [name for name in names if not _is_green_since(noted.get(name), commit)]
    return left if left or since else list(names)


def _is_green_since(row, commit):
    if row is None or row.result != GREEN:
        return False
    # git knows no commit with a +
    steps = ((commit, row.commit), (row.commit, "HEAD"))
    return all(_git("merge-base", "--is-ancestor", *step).returncode == 0 for step in steps)


def _last_change(revision):
    """A commit of this table and the times alone changes no code."""
    return _git("log", "-1", "--format=%h", revision, *_all_but_the_records()).stdout.strip()


def _all_but_the_records():
    return "--", ":/", f":!{TABLE.name}", ":!runner/times.json"


def _git(*words):
    return subprocess.run(
        ["git", *words], cwd=TABLE.parent, capture_output=True, text=True, check=False
    )


def pytest_addoption(parser):
    parser.addoption("--note-results", action="store_true", help="see test/runner/results.py")


def pytest_configure(config):
    if config.getoption("note_results") and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Notes(), "results of groups")


class Notes:
    """A group that fails is noted at once, since a run may be stopped before its end."""

    def __init__(self):
        self.commit = checked_out()
        self.left, self.seconds, self.outcomes = Counter(), Counter(), {}

    def pytest_xdist_node_collection_finished(self, ids):
        self.left = self.left or Counter(map(groups.group_of, ids))

    def pytest_runtest_logreport(self, report):
        group = groups.group_of(report.nodeid)
        seen = self.outcomes.setdefault(group, set())
        self.seconds[group] += report.duration
        self.left[group] -= report.when == "teardown"
        if report.outcome == "skipped":
            if NOT_APPLICABLE not in str(report.longrepr):
                seen.add("skipped")
        elif report.failed or report.when == "call":
            seen.add(report.outcome)
        if report.failed or not self.left[group]:
            result = "failed" if "failed" in seen else GREEN if seen == {"passed"} else "skipped"
            note(group, result, self.seconds[group], self.commit)


def main(command, *words):
    if command == "due":
        print(*due(words[1:], words[0]))
    elif command == "note":
        group, code, seconds, commit = words
        note(group, GREEN if code == "0" else "failed", float(seconds), commit)
    elif command == "commit":
        print(checked_out())
    else:
        TABLE.write_text(HEADING + table(read()))
        print(table(read()), end="")


if __name__ == "__main__":
    main(*sys.argv[1:])
