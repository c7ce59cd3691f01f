"""
What hosts answer to the master's questions: which fields an answer has, and of which type.

Pure functions. A host's modules may be older or newer than the master's, and a host that was taken over says
what it likes. So an answer is checked once, where it comes in, and nobody behind that door has to ask again.
"""

import functools
import re
from typing import Annotated, Any, Union, get_args, get_origin

from _cmha.cloudera import api_inventory
from _cmha.master import released_health
from _cmha.util import host_facts, printable


class EachOf:
    """A mapping of names to values that are all of one shape."""

    def __init__(self, shape):
        self.shape = shape


class Text:
    """A text of one form."""

    def __init__(self, form):
        self.form = re.compile(form)


class Lately:
    """A field that may be missing, see ``host_facts``."""

    def __init__(self, shape):
        self.shape = shape


class Seconds:
    """A time, or a span of it, that can be reckoned with."""

    MOST = 1e11


@functools.cache
def _shape(hint):
    """The shape of a type in ``host_facts``."""
    origin, parts = get_origin(hint), get_args(hint)
    if origin is host_facts.Lately:
        return Lately(_shape(parts[0]))
    if origin is Annotated:
        return TIME if hint == host_facts.Time else Text(parts[1])
    if origin is Union:
        return tuple(None if each is type(None) else _shape(each) for each in parts)
    if origin in (list, dict) and Any not in parts:
        return [_shape(parts[0])] if origin is list else EachOf(_shape(parts[1]))
    if (origin or hint) in (str, int, float, bool, list, dict):
        return origin or hint
    return {field: _shape(each) for field, each in hint.__annotations__.items()}


TIME = Seconds()
OPTIONAL_TEXT, _FLAG = (str, None), (bool, None)
_NAMES, _LINES = [str], [str]
_PATCH = {
    **dict.fromkeys(("sls", "error"), OPTIONAL_TEXT),
    "boot_id": str,
    "packages": _NAMES,
    "has_changed": bool,
}

# By function. A type stands for itself, a tuple for one of several, [shape] for a list, a mapping for what
# has at least these fields: a newer host may say more.
SHAPES = {
    "cmha_host.fitness": _shape(host_facts.Fitness),
    "cmha_host.health": _shape(host_facts.Health),
    "cmha_host.pending": _shape(host_facts.Pending),
    "cmha_host.seal_key": _shape(host_facts.SealedKey),
    "cmha_takeover.survey": {
        **dict.fromkeys(("conf", "members"), EachOf(str)),
        **dict.fromkeys(("cib", "nodename"), str),
        **dict.fromkeys(("addresses", "at_boot"), _NAMES),
        "sbd": EachOf(str),
        "resolves": EachOf(_NAMES),
        "corosync": (Text(r"[0-9]{1,5}\.\S{1,100}"), None),
    },
    "cmha_needs.java": (EachOf(OPTIONAL_TEXT), None),
    "cmha_needs.database": (_shape(host_facts.Reach), None),
    "cmha_needs.greeting": ({"to": str, "refusal": str}, None),
    "cmha_needs.names": _shape(host_facts.Lookups),
    "cmha_api.inventory": _shape(api_inventory.Inventory),
    "cmha_clients.ask": ({"fault": OPTIONAL_TEXT}, None),
    "cmha_host.ports": {"ports": EachOf(str)},
    "cmha_host.packets": {"packets": [_shape(host_facts.Probe)]},
    "cmha_start.sign_of_life": OPTIONAL_TEXT,
    "cmha_start.mount": OPTIONAL_TEXT,
    "cmha_second.age": (TIME, None),
    "cmha_second.stop": OPTIONAL_TEXT,
    "cmha_logs.try_start": _LINES,
    "cmha_pause.read_notes": {
        "holder": OPTIONAL_TEXT,
        "versions": EachOf(str),
        "has_changed": bool,
        "stop": str,
        "differed": [str],
    },
    "cmha_pause.is_saved": bool,
    "cmha_pause.look_at_server": {
        **dict.fromkeys(("is_running", "answers"), bool),
        "pid": (int, None),
        "owner": OPTIONAL_TEXT,
    },
    "cmha_start.take_out": {
        "outcome": Text("out|stopped|killed|kept|hangs"),
        **dict.fromkeys(("daemons", "why"), OPTIONAL_TEXT),
    },
    "cmha_causes.why_fenced": OPTIONAL_TEXT,
    "cmha_causes.causes": {
        "booted": TIME,
        "cib_written": (int, None),
        "logs": EachOf(_LINES),
        "ends": dict.fromkeys(("boot", "cluster"), OPTIONAL_TEXT),
        "service": str,
    },
    "cmha_move.move": {
        "away": TIME,
        "seen_by": str,
        "started": _NAMES,
        "overcome": _LINES,
        "refusal": Lately(str),
    },
    "crm.plan": {
        "changes": dict,
        "summary": _LINES,
        "warnings": _LINES,
        "effects": [{"action": str, "what": str, "where": str}],
        "is_predicted": bool,
    },
    "cmha_restart.effects": [{"action": str, "what": str, "where": str}],
    "crm.feature_set": (_shape(host_facts.FeatureSet), None),
    "crm.status": {
        "nodes": EachOf({"unclean": bool}),
        "resources": EachOf(
            {"nodes": _NAMES, "failed": bool, "role": OPTIONAL_TEXT, "pending": OPTIONAL_TEXT}
        ),
    },
    "crm.started": _NAMES,
    "crm_forecast.after_move": _NAMES,
    "crm_forecast.after_return": _NAMES,
    "crm_forecast.unfenced": [_shape(host_facts.SentFinding)],
    "cmha_qdevice.choose_address": {"old": OPTIONAL_TEXT, "new": str},
    "network.ip_addrs": _NAMES,
    "network.ip_addrs6": _NAMES,
    "cmha_fencing.missing_passwords": _NAMES,
    "cmha_fencing.fence": {"seconds": TIME, "said": str},
    "crm.running": bool,
    "cmha_patch.survey": {"waiting": EachOf(str), "left": EachOf(str), "roles": [str]},
    "cmha_patch.roles": [str],
    "cmha_patch.outcome": ({"patch": (_PATCH, None), "boot_id": str, "reboot_due": _FLAG}, None),
    "cmha_patch.boot": {"id": str, "is_complete": bool},
}
SHAPES["cmha_host.plan"] = SHAPES["crm.plan"]
SHAPES["cmha_look.everything"] = {
    "fitness": SHAPES["cmha_host.fitness"],
    "to_do": (_LINES, None),
    "files": Lately((_NAMES, None)),
    "pending": (SHAPES["cmha_host.pending"], None),
    "health": (SHAPES["cmha_host.health"], None),
    "spent": TIME,
}

# What is data to the last character, for pillar and not for a terminal. Salt's outputters quote it.
CONFIGURATION = ("crm.export", "cmha_takeover.survey")


def problem(function, answer):
    """
    What is wrong with the shape of an answer.

    function
        The execution function that a host was asked for.
    answer
        What came.

    Returns a text that names the place, or ``None``: all is well, or nothing is known of that function.
    """
    return _problem(answer, SHAPES[function], "the answer") if function in SHAPES else None


def is_failure(answer):
    """Whether a host has sent the findings of an error in place of an answer."""
    return _problem(answer, _shape(host_facts.Failed), "") is None and bool(answer["failed"])


def taken(function, answer):
    """
    An answer as the master goes on with it: a configuration as it is, everything else as ``printable.data``
    makes it.

    function, answer
        See ``problem``.
    """
    if function == "cmha_host.health":
        answer = released_health.convert(answer)
    return answer if function in CONFIGURATION else printable.data(answer)


def _problem(value, shape, place):
    if isinstance(shape, tuple):
        if any(_problem(value, each, place) is None for each in shape):
            return None
        # of several, the one that is nearest says best what is wrong
        near = [each for each in shape if _is_near(value, each)]
        return _problem(value, near[0], place) if near else f"{place} is {_kind(value)}"
    return _PROBLEMS.get(type(shape), _problem_of_type)(value, shape, place)


def _is_near(value, shape):
    kinds = {dict: dict, Seconds: (int, float), Text: str}.get(type(shape), ())
    return isinstance(value, kinds) and not isinstance(value, bool)


def _problem_of_type(value, shape, place):
    # to Python a boolean is a number
    fits = value is None if shape is None else type(value) is shape
    return None if fits else f"{place} is {_kind(value)}"


def _problem_of_list(value, shape, place):
    if not isinstance(value, list):
        return f"{place} is {_kind(value)}"
    found = (_problem(each, shape[0], f"{place}[{number}]") for number, each in enumerate(value))
    return next(filter(None, found), None)


def _problem_of_fields(value, shape, place):
    if not isinstance(value, dict):
        return f"{place} is {_kind(value)}"
    missing = [
        field
        for field, each in shape.items()
        if field not in value and not isinstance(each, Lately)
    ]
    if missing:
        return f"{place} has no field {missing[0]}"
    found = (_problem(value[field], each, field) for field, each in shape.items() if field in value)
    return next(filter(None, found), None)


def _problem_of_each(value, shape, place):
    if not isinstance(value, dict) or not all(isinstance(key, str) for key in value):
        return f"{place} is {_kind(value)}"
    found = (_problem(each, shape.shape, f"an entry of {place}") for each in value.values())
    return next(filter(None, found), None)


def _problem_of_seconds(value, shape, place):
    if type(value) not in (int, float):
        return f"{place} is {_kind(value)}"
    return None if 0 <= value <= shape.MOST else f"{place} isn't a valid time"


def _problem_of_text(value, shape, place):
    if not isinstance(value, str):
        return f"{place} is {_kind(value)}"
    return None if shape.form.fullmatch(value) else f"{place} has an unexpected format"


def _problem_of_what_may_be_missing(value, shape, place):
    return _problem(value, shape.shape, place)


_PROBLEMS = {
    Text: _problem_of_text,
    Lately: _problem_of_what_may_be_missing,
    Seconds: _problem_of_seconds,
    list: _problem_of_list,
    dict: _problem_of_fields,
    EachOf: _problem_of_each,
}


def _kind(value):
    names = {
        dict: "a mapping",
        list: "a list",
        str: "a string",
        bool: "a boolean",
        type(None): "null",
    }
    return names.get(
        type(value), "a number" if isinstance(value, (int, float)) else "of an unexpected type"
    )
