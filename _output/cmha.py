"""
Prints what the runner cmha returns for people: the bad news first, short, aligned.

Every other format (``--out=json``) gets the data as they are.
"""

import os
import sys

import salt.utils.color

# Salt's loader of outputters doesn't put the utilities on Python's path
_UTILS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "utils")
if "_cmha" not in sys.modules and _UTILS not in sys.path:
    sys.path.append(_UTILS)

import _cmha

_cmha.refresh()

from _cmha.actions import orchestration_output
from _cmha.master import terminal
from _cmha.screens import report
from _cmha.util import printable

_COLORS = {"bad": "LIGHT_RED", "unknown": "LIGHT_RED", "poor": "YELLOW", "good": "GREEN"}


def __virtual__():
    return True


def output(data, **_):
    """
    A report as text. Of a command that prints data, all else goes to standard error.

    data
        What a function of the runner ``cmha`` returned.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.status --out=cmha
    """
    if terminal.is_orchestration(__opts__):
        return orchestration_output.render(data, __opts__, _printed)
    if not isinstance(data, dict) or data.get("report") not in terminal.DATA_COMMANDS:
        return "\n".join(_printed(line) for line in lines(data))
    for line, _ in lines(data):
        print(printable.without_jinja(_visible(line)), file=sys.stderr)
    text = data.get("yaml") or data.get("text", "")
    return printable.without_jinja("\n".join(map(_visible, text.splitlines())))


def lines(data):
    """A report as a list of pairs of a line and its health: ``bad``, ``poor``, ``good`` or ``None``."""
    return report.to_lines(data)


def _printed(line):
    text, health = _visible(line[0]), line[1]
    if health is None:
        return text
    colors = salt.utils.color.get_colors(__opts__.get("color"), __opts__.get("color_theme"))
    return f"{colors[_COLORS[health]]}{text}{colors['ENDC']}"


def _visible(text):
    """A line in which nothing is left that a terminal could take for a command, or for another line."""
    return text if text.isprintable() else "".join(map(_visible_character, text))


def _visible_character(character):
    if character == "\t":
        return " "
    return character if character.isprintable() else ascii(character)[1:-1]
