"""Which stories are told: a seed draws one, and a failing one is shrunk."""

from __future__ import annotations

import random
from typing import NamedTuple

from played.protection import Protection
from played.walk import mishaps
from played.walk.ground import HOSTS
from played.walk.mishaps import When
from played.walk.procedures import ON_THE_NETWORK, PROCEDURES

# Most commands announce fewer steps. A patch announces some for each host.
_STEPS_OF_A_COMMAND, _STEPS_OF_A_PATCH = 7, 30
# The weight of a mishap that only some protections have
_OF_THE_NETWORK = 3


class Mishap(NamedTuple):
    """It befalls the procedure's ``step``, from 0; perhaps ``during`` a step that this command announces."""

    name: str
    step: int
    host: str | None = None
    during: int | None = None

    def __str__(self):
        return self.name.format(host=self.host)


class Story(NamedTuple):
    """
    pair
        The one that the procedure is about, if it is about one.
    on_second
        The pairs whose service begins on their second host.
    is_careful
        The administrator reads each plan first. After each step and each mishap they wait, and ask status.
    reads_from_top
        They take a screen's first advice. Others take its line ``next`` first.
    """

    procedure: str
    mishaps: tuple = ()
    pair: str = "cms"
    protection: Protection = Protection.GUIDE
    on_second: tuple = ()
    is_careful: bool = False
    reads_from_top: bool = False

    @property
    def steps(self):
        return PROCEDURES[self.procedure]

    @property
    def active(self):
        """By pair, the host that has the service at the beginning."""
        return {
            pair: second if pair in self.on_second else first
            for pair, (first, second) in HOSTS.items()
        }

    def __str__(self):
        hosts = " and ".join(self.active.values())
        return f"{self.procedure}, with {self.protection.value}, the services on {hosts}"


def draw(seed):
    """The seeds take the protections in turn."""
    protection = list(Protection)[seed % len(Protection)]
    return _draw(seed, protection, list(PROCEDURES), mishaps.list_kinds(protection))


def draw_for_lab(seed):
    """For a ground whose network stays up, and which has no third host. Each even seed has fence devices."""
    protection = Protection.GUIDE if seed % 2 else Protection.FENCING
    procedures = [each for each in PROCEDURES if each != ON_THE_NETWORK]
    kinds = [each for each in mishaps.KINDS if each.is_booted and not each.only]
    return _draw(seed, protection, procedures, kinds)


def _draw(seed, protection, procedures, kinds):
    chance = random.Random(seed)
    procedure = chance.choice(procedures)
    drawn = {_draw_mishap(chance, procedure, kinds) for _ in range(chance.choice((1, 2, 2)))}
    return Story(
        procedure,
        mishaps=tuple(sorted(drawn, key=lambda each: (each.step, str(each), each.during or 0))),
        pair=chance.choice(list(HOSTS)),
        protection=protection,
        on_second=tuple(pair for pair in HOSTS if chance.random() < 0.5),
        is_careful=chance.random() < 0.5,
        reads_from_top=chance.random() < 0.5,
    )


def _draw_mishap(chance, procedure, possible):
    steps = PROCEDURES[procedure]
    kinds = [each for each in possible if mishaps.list_places(each, steps)]
    # few procedures have work on a host, and what depends on the host has more cases
    weights = [2 if len(it.hosts) > 2 or it.when is When.AT_WORK_ON_A_HOST else 1 for it in kinds]
    weights = [_OF_THE_NETWORK if it.only else weight for it, weight in zip(kinds, weights)]
    (kind,) = chance.choices(kinds, weights)
    step = chance.choice(mishaps.list_places(kind, steps))
    may_be_during = kind.when is When.ANY_MOMENT and any(map(mishaps.is_of_cmha, steps[step:][:1]))
    during = None
    if kind.when is When.IN_A_COMMAND or (may_be_during and chance.random() < 0.7):
        most = {"patch": _STEPS_OF_A_PATCH, "drill": 2}.get(procedure, _STEPS_OF_A_COMMAND)
        during = chance.randint(1, most)
    return Mishap(kind.name, step, chance.choice(kind.hosts), during)


def shrink(story, fails):
    """The simplest story on the way from this one of which ``fails`` is still true."""
    while simpler := next(filter(fails, _list_simpler(story)), None):
        story = simpler
    return story


def _list_simpler(story):
    for number, mishap in enumerate(story.mishaps):
        before, after = story.mishaps[:number], story.mishaps[number + 1 :]
        yield story._replace(mishaps=(*before, *after))
        if mishap.during and mishap.name != mishaps.CTRL_C:
            for step in (mishap.step, mishap.step + 1):
                between = mishap._replace(step=step, during=None)
                yield story._replace(mishaps=(*before, between, *after))
    yield from _with_shorter_procedure(story)
    for pair in story.on_second:
        yield story._replace(on_second=tuple(each for each in story.on_second if each != pair))
    is_of_network = any(mishaps.BY_NAME[each.name].only for each in story.mishaps)
    if story.protection is not Protection.GUIDE and not is_of_network:
        yield story._replace(protection=Protection.GUIDE)
    for name in ("is_careful", "reads_from_top"):
        if getattr(story, name):
            yield story._replace(**{name: False})


def _with_shorter_procedure(story):
    """A mishap keeps its distance from the beginning, or from the end."""
    for name, steps in PROCEDURES.items():
        fewer = len(story.steps) - len(steps)
        for shift in (0, fewer) if fewer > 0 and steps[-1] == story.steps[-1] else ():
            moved = tuple(
                each._replace(step=min(max(each.step - shift, min(each.step, 1)), len(steps)))
                for each in story.mishaps
            )
            if all(_is_possible(each, steps) for each in moved):
                yield story._replace(procedure=name, mishaps=moved)


def _is_possible(mishap, steps):
    has_command = any(map(mishaps.is_of_cmha, steps[mishap.step :][:1]))
    places = mishaps.list_places(mishaps.BY_NAME[mishap.name], steps)
    return mishap.step in places and (has_command or not mishap.during)
