"""What a round is about, and how a seed draws it. Pure. The names are those of the played world."""

import itertools
import re
from dataclasses import dataclass
from enum import Enum, auto

PAIRS = ("cms", "mgmt")
# By what a person has done before, its weight: in half of the rounds nothing
CHOICES = {"none": 3, "pause": 1, "left": 1, "pause and left": 1}


class Effect(Enum):
    """Of a fault, on the service on its host."""

    NONE = auto()
    UNFIT = auto()
    ENDED = auto()


@dataclass(frozen=True)
class Fault:
    """``places`` go by the hosts' roles at the round's beginning."""

    name: str
    effect: Effect = Effect.UNFIT
    pairs: tuple[str, ...] = PAIRS
    places: tuple[str, ...] = ("active", "standby", "both")


# Of two faults, the one that stands first here is made first
FAULTS = (
    Fault("the BMC is dead", Effect.NONE),
    Fault("a needed file is missing"),
    Fault("the unit is masked"),
    Fault("a newer server is half installed", pairs=("cms",), places=("standby",)),
    Fault("each start fails"),
    Fault("salt-minion is down", Effect.NONE),
    Fault("cmha-heal is stopped", Effect.NONE),
    Fault("a needed port is out of reach"),
    Fault("a needed mount is away"),
    Fault("a needed mount hangs"),
    Fault("a needed mount is read-only"),
    Fault("the firewall shuts clients out"),
    Fault(
        "a role is stopped in Cloudera Manager", Effect.NONE, pairs=("mgmt",), places=("active",)
    ),
    Fault("the service is killed", Effect.ENDED, places=("active",)),
    Fault("the host crashes and boots", Effect.ENDED),
    Fault("the host crashes and stays off", Effect.ENDED),
    Fault("the host loses power with its BMC", Effect.ENDED),
)


@dataclass(frozen=True)
class Case:
    """``faults``: two, each a name and a place."""

    pair: str
    choice: str
    faults: tuple[tuple[str, str], ...]

    @property
    def name(self):
        """No character of it means anything in a regular expression, so FAULT= takes it as it is."""
        faults = [f"{name}, {place}" for name, place in self.faults]
        return "; ".join([self.pair, self.choice, *faults])

    @property
    def is_paused(self):
        return self.choice in ("pause", "pause and left")

    @property
    def has_left(self):
        """Whether the standby has."""
        return self.choice in ("left", "pause and left")

    def names_on(self, role):
        """Of the faults that strike the "active" host, or the "standby"."""
        return [name for name, place in self.faults if place in (role, "both")]

    def effects_on(self, role):
        names = self.names_on(role)
        return {each.effect for each in FAULTS if each.name in names} - {Effect.NONE}


def every(pairs=PAIRS, pattern=""):
    """All cases of these pairs that have the pattern in their names."""
    for pair, choice in itertools.product(pairs, CHOICES):
        for first, second in itertools.combinations(_faults_of(pair), 2):
            for places in itertools.product(first.places, second.places):
                case = Case(pair, choice, tuple(zip((first.name, second.name), places)))
                if re.search(pattern, case.name):
                    yield case


def draw(chance, pairs=PAIRS, pattern=""):
    """Cases without end. ``every`` has to have one for these pairs and this pattern."""
    while True:
        pair = chance.choice(pairs)
        (choice,) = chance.choices(list(CHOICES), list(CHOICES.values()))
        two = sorted(chance.sample(_faults_of(pair), 2), key=FAULTS.index)
        case = Case(pair, choice, tuple((each.name, chance.choice(each.places)) for each in two))
        if re.search(pattern, case.name):
            yield case


def _faults_of(pair):
    return [each for each in FAULTS if pair in each.pairs]
