"""Where a demand of ``rules.py`` can't be kept. Each is a limit that the manual states, and is counted."""

from __future__ import annotations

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


EXCUSES = ()
