"""The names by which people call a node."""

from collections.abc import Mapping


def names_of(node: Mapping[str, str]) -> set[str]:
    """
    All names that a node goes by: its minion id, its name, and the host's part of both.

    node
        A mapping with ``id`` and ``name``.
    """
    said = (node["id"], node["name"])
    return {*said, *(each.partition(".")[0] for each in said)}
