"""What a campaign found: a line for each round, and a table.

    python test/campaign/table.py FILE…

prints the tables of several campaigns, by fault and by class, from files with what they have printed.
"""

import re
import statistics
import sys
from collections import namedtuple

Round = namedtuple("Round", "fault away back twice waited by_hand short")

_HEAD = (
    "fault", "rounds", "back after (median, 95 %, most)", "away (most)", "a client waited (most)",
    "two active: rounds, seconds", "by hand", "short",
)  # fmt: skip

# By class, a pattern of its faults' names. The first that matches has the fault.
_CLASSES = {
    "interrupted work": "during|at step|while|two orchestrations",
    "the service": "^the service",
    "what it needs": "^a needed",
    "daemons": "is killed|hangs",
    "network": "network|frames|link",
    "hosts": "crash|reboots|shuts down|frozen",
    "disk and clock": "disk|clock",
}

_LINE = re.compile(
    r" *\d+/\d+  (?P<fault>.*): away (?P<away>[\d.]+) s, back after (?P<back>[\d.]+) s"
    r"(?:, a client waited (?P<waited>[\d.]+) s)?(?:, two for (?P<twice>[\d.]+) s)?(?P<short>, SHORT)?"
)


def line(number, done):
    """
    What is printed of a round.

    number
        A text: which of how many.
    done
        A ``Round``.
    """
    said = [f"away {done.away:.1f} s", f"back after {done.back:.1f} s"]
    said += [f"a client waited {done.waited:.1f} s"] if done.waited else []
    said += [f"two for {done.twice:.1f} s"] if done.twice else []
    said += ["SHORT"] if done.short else []
    return f"{number:>9}  {done.fault}: {', '.join(said)}"


def read(lines):
    """
    The rounds that lines tell of, as a campaign prints them: what a person did stands before its round.

    lines
        Texts.
    """
    before = ""
    for each in lines:
        found = _LINE.fullmatch(each.rstrip())
        if found:
            fault, away, back, waited, twice, short = found.groups()
            by_hand = before.strip().startswith(fault) and not before.partition(": ")[2].startswith(
                "SHORT"
            )
            seconds = (float(each or 0) for each in (away, back, twice, waited))
            yield Round(fault, *seconds, by_hand, [short] * bool(short))
        before = each


def markdown(rounds):
    """
    A row for each fault, and one for all.

    rounds
        A list of ``Round``: the fault's name, seconds (see ``record``), whether a person was needed, and
        what fell short, a list of lines.
    """
    faults = sorted({each.fault for each in rounds})
    rows = [_row(fault, [each for each in rounds if each.fault == fault]) for fault in faults]
    rows.append(_row("all", rounds))
    return "\n".join(
        "| " + " | ".join(cells) + " |" for cells in [_HEAD, ["---"] * len(_HEAD), *rows]
    )


def by_class(rounds):
    """The same rounds, each with its fault's class in place of the fault."""
    return [each._replace(fault=class_of(each.fault)) for each in rounds]


def class_of(fault):
    return next(name for name, pattern in _CLASSES.items() if re.search(pattern, fault))


def _row(name, rounds):
    back = sorted(each.back for each in rounds)
    twice = [each.twice for each in rounds if each.twice]
    return [
        name,
        str(len(rounds)),
        f"{statistics.median(back):.1f}, {_percentile(back, 0.95):.1f}, {back[-1]:.1f} s",
        f"{max(each.away for each in rounds):.1f} s",
        f"{max(each.waited for each in rounds):.1f} s",
        f"{len(twice)}, {max(twice):.1f} s at most" if twice else "none",
        str(sum(each.by_hand for each in rounds)),
        str(sum(bool(each.short) for each in rounds)),
    ]


def _percentile(ordered, share):
    return ordered[min(int(len(ordered) * share), len(ordered) - 1)]


if __name__ == "__main__":
    every = []
    for name in sys.argv[1:]:
        with open(name) as file:
            every += read(file)
    print(markdown(every), markdown(by_class(every)), sep="\n\n")
