"""Which cases are played: all of a kind, or a seeded part."""

import itertools

from played import cases, commands, faults, stage, truth, world
from played.cases import Case
from played.mishaps import Kind, Mishap

_SITES = list(itertools.product(("cms", "mgmt"), (True, False)))
_OF_TOOLS = (Kind.TOOL_FAILS, Kind.TOOL_HANGS)
_OF_JOBS = (Kind.JOB_FAILS, Kind.ANSWER_IS_LOST, Kind.INTERRUPTED)


def every_two():
    """Two faults come at once; two that strike also come one after the other, the other way round."""
    for pair, is_fenced in _SITES:
        twos = itertools.combinations(_placed(pair, is_fenced), 2)
        for choice, two in itertools.product(faults.CHOICES, twos):
            first, second = (faults.BY_NAME[name] for name, _ in two)
            if first is not second:
                yield Case(pair, is_fenced, choice, two)
            if first.strikes and second.strikes:
                yield Case(pair, is_fenced, choice, two[::-1], is_in_turn=True)


def draw_three(chance):
    """Cases without end. Faults that lie in wait come first."""
    while True:
        pair, is_fenced = chance.choice(_SITES)
        placed = _placed(pair, is_fenced)
        three = tuple(sorted(chance.sample(placed, 3), key=placed.index))
        yield Case(pair, is_fenced, chance.choice(faults.CHOICES), three, chance.random() < 0.5)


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
    site = world.Site(dict.fromkeys(("cms", case.pair)), case.is_fenced)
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
    for pair, is_fenced in _SITES:
        for fault in _placed(pair, is_fenced):
            case = Case(pair, is_fenced, "none", (fault,))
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


def _placed(pair, is_fenced):
    return [
        (fault.name, place)
        for fault in faults.FAULTS
        for place in fault.places
        if pair in fault.pairs and (is_fenced or not fault.needs_fencing)
    ]
