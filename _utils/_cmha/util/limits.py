"""
How large pillar, a CIB and a host's answer may be: far above real use, and below what takes minutes or all
memory. A check ends at the first limit that is passed, so it is quick for data of any size.
"""

from __future__ import annotations

import contextlib
from typing import Any, NamedTuple
from xml.parsers import expat


class Limits(NamedTuple):
    """Levels of nesting, values or elements in all, and characters in one text and in all."""

    depth: int
    number: int
    length: int
    total_length: int


PILLAR = Limits(depth=64, number=300_000, length=100_000, total_length=10_000_000)
CIB = Limits(depth=64, number=300_000, length=32_000_000, total_length=32_000_000)
# An answer may hold a CIB, as text or as data
ANSWER = Limits(depth=200, number=1_000_000, length=40_000_000, total_length=40_000_000)
# Python refuses to print a much longer one, which YAML can make of hexadecimal digits
_MOST_DIGITS = 600
_HUGE = 10**_MOST_DIGITS


class Excess(NamedTuple):
    """The keys that lead to what is too large, and what to say of it."""

    keys: tuple[object, ...]
    text: str


def excess(data: object, limits: Limits) -> Excess | None:
    """The first limit that mappings and lists pass. What a YAML alias repeats counts each time."""
    number = length = 0
    waiting: list[tuple[tuple[object, ...], Any]] = [((), [data])]
    while waiting:
        keys, held = waiting.pop()
        if len(keys) > limits.depth:
            return Excess(keys[1:5], f"is nested more than {limits.depth} levels deep")
        number += len(held)
        if number > limits.number:
            return Excess(
                (),
                f"has more than {limits.number:,} values, counting those that YAML aliases repeat",
            )
        for key, value in held.items() if isinstance(held, dict) else enumerate(held):
            if fault := _fault_of_entry(key, value, limits):
                return Excess(keys[1:], fault)
            if isinstance(key, str):
                length += len(key)
            if isinstance(value, (str, bytes)):
                if len(value) > limits.length:
                    return Excess((*keys, key)[1:], f"has more than {limits.length:,} characters")
                length += len(value)
            elif isinstance(value, (dict, list, tuple, set)):
                waiting.append(((*keys, key), value))
    if length > limits.total_length:
        return Excess((), f"has more than {limits.total_length:,} characters in total")
    return None


def _fault_of_entry(key: object, value: object, limits: Limits) -> str | None:
    """What is said of the mapping or list that has the entry, since its key may not be printable."""
    if isinstance(key, str) and len(key) > limits.length:
        return f"has a key of more than {limits.length:,} characters"
    if (isinstance(key, int) and abs(key) >= _HUGE) or (
        isinstance(value, int) and abs(value) >= _HUGE
    ):
        return f"has a number of more than {_MOST_DIGITS} digits"
    return None


class _TooLargeError(Exception):
    pass


def excess_of_xml(text: str, limits: Limits) -> str | None:
    """The first limit that a document passes. Whether it is well-formed is for its reader to say."""
    if len(text) > limits.total_length:
        return f"has more than {limits.total_length:,} characters"
    if text.count("<") - text.count("</") > limits.number:
        return f"has more than {limits.number:,} elements"
    depth = 0

    def enter(*_: object) -> None:
        nonlocal depth
        depth += 1
        if depth > limits.depth:
            raise _TooLargeError(f"is nested more than {limits.depth} levels deep")

    def leave(_: object) -> None:
        nonlocal depth
        depth -= 1

    def refuse_entity(*_: object) -> None:
        raise _TooLargeError("declares an entity that could expand to any size")

    parser = expat.ParserCreate()
    parser.StartElementHandler, parser.EndElementHandler = enter, leave
    parser.EntityDeclHandler = refuse_entity
    try:
        with contextlib.suppress(expat.ExpatError):
            parser.Parse(text, True)
    except _TooLargeError as error:
        return str(error)
    return None
