"""
The form of an answer. A type stands for itself, a tuple for one of several, ``[shape]`` for a list, and a
mapping for what has at least these fields: a newer host may say more.
"""

import functools
import re
from typing import Annotated, Any, Union, get_args, get_origin

from _cmha.util import host_facts


class EachOf:
    """A mapping of names to values that are all of one shape."""

    def __init__(self, shape: Any) -> None:
        self.shape = shape


class Text:
    """A text of one form."""

    def __init__(self, form: str) -> None:
        self.form = re.compile(form)


class Lately:
    """A field that may be missing, see ``host_facts``."""

    def __init__(self, shape: Any) -> None:
        self.shape = shape


class Seconds:
    """A time, or a span of it, that can be reckoned with."""

    MOST = 1e11


@functools.cache
def shape_of(hint: Any) -> Any:
    """The shape of a type in ``host_facts``."""
    origin, parts = get_origin(hint), get_args(hint)
    if origin is host_facts.Lately:  # type: ignore[attr-defined]
        return Lately(shape_of(parts[0]))
    if origin is Annotated:
        return TIME if hint == host_facts.Time else Text(parts[1])
    if origin is Union:
        return tuple(None if each is type(None) else shape_of(each) for each in parts)
    if origin in (list, dict) and Any not in parts:
        return [shape_of(parts[0])] if origin is list else EachOf(shape_of(parts[1]))
    if (origin or hint) in (str, int, float, bool, list, dict):
        return origin or hint
    return {field: shape_of(each) for field, each in hint.__annotations__.items()}


TIME = Seconds()
OPTIONAL_TEXT = (str, None)
