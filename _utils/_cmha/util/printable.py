"""
What may go to a terminal: no character in it is a command. Pure functions.
"""

import re

# The first character of what Jinja acts on
JINJA = re.compile(r"\{(?=[{%#])")


def line(said, most=500):
    """
    A text for people as one line, in which nothing is that a terminal or YAML would act on.

    said
        Text.
    most
        How many characters are left of it.
    """
    return "".join(map(_written_out, said[:most]))[:most]


def without_jinja(text):
    """A text that may end up in a pillar file, where Jinja reads comments too."""
    return JINJA.sub("{ ", text)


def data(value):
    """
    A value in which every character that a terminal could take for a command is written out. Line breaks
    and tabs stay: they are part of logs and differences.

    value
        Text, a list, a mapping; anything else is returned as it is.
    """
    if isinstance(value, str):
        if value.isprintable():
            return value
        return value.translate({ord(each): _written_out(each, "\n\t") for each in set(value)})
    if isinstance(value, dict):
        return {_key(key): data(each) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [data(each) for each in value]
    return value


def _key(key):
    """JSON has no other keys than these."""
    return key if key is None or isinstance(key, (int, float)) else data(str(key))


def _written_out(character, kept=""):
    return character if character.isprintable() or character in kept else ascii(character)[1:-1]
