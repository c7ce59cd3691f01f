"""The place of a value in nested data, as Salt writes it: ``primitives:vip:params:ip``."""

from __future__ import annotations


class KeyPath(str):
    """
    A path that is its own text in a message, and keeps its keys: a key may have a colon in it.

    Make it a plain ``str`` before it goes into a return, since YAML can't write a subclass.
    """

    parts: tuple[str, ...]


def parts_of(path: object) -> tuple[str, ...]:
    """The keys of a path. Anything but a ``KeyPath`` is one key."""
    return path.parts if isinstance(path, KeyPath) else (str(path),)


def below(path: object, *keys: object) -> KeyPath:
    """The path of keys, or of another path, below a path; that may be empty."""
    parts = parts_of(path) if path else ()
    for key in keys:
        parts += parts_of(key)
    joined = KeyPath(":".join(parts))
    joined.parts = parts
    return joined
