"""
Checks a host's answer against the shape that the table of questions gives it.

Pure functions. A host's modules may be older or newer than the master's, and a host that was taken over says
what it likes. So an answer is checked once, where it comes in, and nobody behind that door has to ask again.
"""

from _cmha.questions.shapes import EachOf, Lately, Seconds, Text, shape_of
from _cmha.questions.table import QUESTIONS
from _cmha.util import host_facts, printable

# By question, or by function of Salt's own
SHAPES = {
    **{name: each.answer for name, each in QUESTIONS.items() if each.answer},
    "network.ip_addrs": [str],
    "network.ip_addrs6": [str],
}
CONFIGURATION = [name for name, each in QUESTIONS.items() if each.is_configuration]


def problem(function, answer):
    """
    What is wrong with the shape of an answer.

    function
        The question, or the execution function, that a host was asked.
    answer
        What came.

    Returns a text that names the place, or ``None``: all is well, or nothing is known of that function.
    """
    return _problem(answer, SHAPES[function], "the answer") if function in SHAPES else None


def is_failure(answer):
    """Whether a host has sent the findings of an error in place of an answer."""
    return _problem(answer, shape_of(host_facts.Failed), "") is None and bool(answer["failed"])


def taken(function, answer):
    """
    An answer as the master goes on with it: a configuration as it is, everything else as ``printable.data``
    makes it.

    function, answer
        See ``problem``.
    """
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
