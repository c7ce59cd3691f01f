"""Pairs as the rules of recover read them. cms1 is `a`, and cms2 is `b`."""

from _cmha.checks.gate import Fencing
from _cmha.checks.situation import Failure, Known, Node, SavedCib, Service, Situation
from _cmha.util.findings import ERROR, Finding

FAULT = (Finding("jdbc-driver-missing", ERROR, "no driver"),)
START, STOP = Failure("cm", "start", False), Failure("cm", "stop", False)
MONITOR, DEVICE = Failure("cm", "monitor", False), Failure("fence-a", "start", True)
PAUSE = {"by": "ann", "since": None, "reason": None}

ONLINE = {"state": "online", "fencing": Fencing.WORKS}
ACTIVE = {**ONLINE, "runs_service": True, "is_listed_active": True, "has_remains": True}
STANDBY = {**ONLINE, "would_take_over": True}
FAILED = {**ONLINE, "failures": (START,)}
STOPPED = {"state": "stopped", "saved": SavedCib(has_service=True, fences=True)}
UNFENCED = {**STOPPED, "saved": SavedCib(has_service=True)}
PAUSED = {**STOPPED, "saved": SavedCib(has_service=True, fences=True, is_paused=True)}
BY_HAND = {"runs_service": True, "has_remains": True}
SILENT = {"state": "silent", "may_be_off": True, "fencing": Fencing.WORKS}
LOST = {**SILENT, "is_unclean": True}
UNFENCEABLE = {**LOST, "fencing": Fencing.FAILS}
UNFIT = {"faults": FAULT}
BLOCKED = {"state": "unclean", "must_be_ended": True, "is_unclean": True, "failures": (STOP,)}
BLOCKED |= {"fencing": Fencing.FAILS}


def pair(a, b, errors=(), warnings=(), *, service=None, known=None, **more):
    return Situation(
        site="east",
        pair="cms",
        nodes=(Node("a", host="ha", **a), Node("b", host="hb", **b)),
        service=Service("cm", **(service or {})),
        known=Known(**(known or {})),
        codes=frozenset((*errors, *warnings)),
        errors=frozenset(errors),
        **{"has_fencing": True, **more},
    )


def down(a, b, **more):
    return pair(a, b, **{"errors": ["service-stopped"], **more})


def without_a_role(a, b, **more):
    return pair({**ACTIVE, **a}, b, errors=["roles-missing"], **more)


def mute(a, b, **more):
    return pair({**ACTIVE, **a}, b, errors=["service-not-answering"], **more)


def twice(a, b, *errors, **more):
    return pair({**ACTIVE, **a}, {**BY_HAND, **b}, errors=["service-runs-twice", *errors], **more)


def words(steps):
    return ", ".join(f"{each.kind.name.lower()} {each.node}" for each in steps)


def told(plan):
    """The steps to the service; after a bar those to a good pair; after a question mark who may be off."""
    to_good = f" | {words(plan.to_good)}" if plan.to_good else ""
    return f"{words(plan.to_service)}{to_good}{f' ? {plan.needs_off}' if plan.needs_off else ''}".strip()


HINDERED, ERROR_PAGE = {"is_hindered": True}, {"has_error_page": True}
LEFT_B = {"left": {"b": "ann took b out"}}
