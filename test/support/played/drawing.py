"""Which cases are played: all of a kind, or a seeded part."""

import itertools

from played import cases, commands, faults, stage, truth, world
from played.cases import Case
from played.mishaps import Kind, Mishap
from played.protection import Protection

_PAIRS = ("cms", "mgmt")
_SITES = list(itertools.product(_PAIRS, Protection))
# A pair that is whole, and a sole host
_DECISIVE = ("none", "left")
_OF_TOOLS = (Kind.TOOL_FAILS, Kind.TOOL_HANGS)
_OF_JOBS = (Kind.JOB_FAILS, Kind.ANSWER_IS_LOST, Kind.INTERRUPTED)


def every_two():
    """Two faults come at once; two that strike also come one after the other, the other way round."""
    for pair in _PAIRS:
        for number, two in enumerate(itertools.combinations(_placed(pair), 2)):
            first, second = (faults.BY_NAME[name] for name, _ in two)
            for protection, choice in _list_settings(first, second, number):
                if first is not second:
                    yield Case(pair, protection, choice, two)
                if first.strikes and second.strikes:
                    yield Case(pair, protection, choice, two[::-1], is_in_turn=True)


def _list_settings(first, second, number):
    """The protections and choices for two faults. Each protection and each choice comes at least once, but
    they come in every combination only where the protection may decide the outcome."""
    protections = [each for each in first.protections if each in second.protections]
    if not protections or (first.needs_protection and second.needs_protection):
        return list(itertools.product(protections, faults.CHOICES))
    in_turn = itertools.islice(itertools.cycle(protections), number % len(protections), None)
    settings = list(zip(in_turn, faults.CHOICES))
    if first.needs_protection or second.needs_protection:
        settings += itertools.product(protections, _DECISIVE)
    return list(dict.fromkeys(settings))


def draw_three(chance):
    """Cases without end. Faults that lie in wait come first."""
    while True:
        pair, protection = chance.choice(_SITES)
        placed = _placed(pair, protection)
        three = tuple(sorted(chance.sample(placed, 3), key=placed.index))
        yield Case(pair, protection, chance.choice(faults.CHOICES), three, chance.random() < 0.5)


def take(drawn, **counts):
    """The first so many cases for each answer of ``who_has_to_act``."""
    taken = []
    for case in drawn:
        who = who_has_to_act(case)
        if counts.get(who):
            counts[who] -= 1
            taken.append(case)
        if not any(counts.values()):
            return taken
    raise AssertionError(f"these cases are missing: {counts}")


def who_has_to_act(case):
    """ "healing", "recover" or "nobody"; by how the case ends on a site without cmha."""
    site = world.Site(dict.fromkeys(("cms", case.pair)), case.protection)
    pair = site.pairs[case.pair]
    faults.choose(pair, case.choice)
    for number, (name, place) in enumerate(case.faults, 1):
        faults.make(pair, faults.BY_NAME[name], place)
        if case.is_in_turn or number == len(case.faults):
            site.tick()
            site.wait(lambda: site.is_at_rest, stage.LONGEST_SECONDS)
    if truth.is_move_promised(pair):
        return "healing"
    return "recover" if truth.could_serve(pair) and not pair.is_served else "nobody"


def every_mishap():
    """Each with one fault that needs somebody, and with no call chosen yet: see ``at_each_call``."""
    for pair, protection in _SITES:
        for fault in _placed(pair, protection):
            case = Case(pair, protection, "none", (fault,))
            who = who_has_to_act(case)
            if who == "healing":
                yield from (case._replace(mishap=Mishap(kind)) for kind in _OF_TOOLS)
            if who == "recover" or fault[0] == faults.CRASH:
                yield from (case._replace(mishap=Mishap(kind, "recover")) for kind in _OF_JOBS)
            if fault[0] in faults.LOSSES:
                for command in commands.BEFORE:
                    yield case._replace(mishap=Mishap(Kind.INTERRUPTED, command))


def at_each_call(case):
    calls = cases.play(case).calls
    assert calls, f"nothing is called in: {case}"
    return [case._replace(mishap=case.mishap._replace(call=n)) for n in range(1, calls + 1)]


def _placed(pair, protection=None):
    return [
        (fault.name, place)
        for fault in faults.FAULTS
        for place in fault.places
        if pair in fault.pairs and protection in (None, *fault.protections)
    ]
