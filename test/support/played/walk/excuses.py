"""Where a demand of ``rules.py`` can't be kept. Each is a limit that the manual states, and is counted."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

from played.walk.rules import Demand


class Excuse(NamedTuple):
    """``page`` of the manual has the words ``stated``. ``holds`` gets the walk and the evidence."""

    demand: Demand
    name: str
    page: str
    stated: str
    holds: Callable

    def __str__(self):
        return f"rule {self.demand.value}; but {self.name}"


def find(demand, walk, evidence):
    fitting = (each for each in EXCUSES if each.demand is demand and each.holds(walk, evidence))
    return next(fitting, None)


def _needs_running_server(_walk, evidence):
    is_late = evidence.startswith("only the confirmed resume says: ")
    return is_late and re.search(
        r" mgmt: refused.*can't connect to Cloudera Manager Server", evidence
    )


EXCUSES = (
    Excuse(
        Demand.PLAN,
        "only a running server shows whether the MGMT hosts reach it",
        "docs/commands.md",
        "Whether the MGMT hosts reach the server can be checked only once it runs",
        _needs_running_server,
    ),
)
