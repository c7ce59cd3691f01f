"""A command's help, for ``cmha.help NAME`` and ``salt-run -d``: its docstring, completed by its signature."""

from __future__ import annotations

import inspect
import re
import textwrap
from collections.abc import Callable, Iterable, Mapping
from typing import Any

Command = Callable[..., Any]

_SUMMARY_WIDTH = 80
_INDENT = "    "
_EXAMPLES = "CLI Example:"
# An argument in a docstring: its name, and indented lines below it
_ARGUMENT = re.compile(r"^(\w+)\n((?: {4}.*\n)+)", re.MULTILINE)

ORCHESTRATE = ("state.orch cmha.orchestrate", "Build the pairs, and apply changes of pillar")
# The daily ones first
_TASKS = {
    "Check and recover": ("status", "recover", "history"),
    "Planned work on the service": ("failover", "restart", "pause", "resume"),
    "Planned work on hosts": ("patch", "leave", "rejoin", "fence"),
    "Set up and change": ("preflight", "plan", "orchestrate", "sites"),
    "Monitor": ("metrics", "report"),
    "Print pillar": ("adopt", "export", "keygen"),
    "Remove": ("clean", "forget"),
    "Help": ("help",),
}
# What stands for an argument's value, where its name doesn't say that
_VALUES = {"keep": "NODE"}

# For the arguments that a docstring leaves out
_COMMON = {
    "site": "A site's name, a glob or a list. The default is all sites.",
    "pair": "A pair's name, such as cms. The default is all pairs.",
    "node": "The host's minion id or node name. cms1 is enough for cms1.example.com.",
    "confirm": "True makes the changes. Otherwise the command only shows what it would do.",
    "test": "True only shows what the command would do, even with confirm=True.",
    "batch": "The number or percentage of sites to process in parallel. The default is 1.",
    "fail_fast": "The number of failed sites after which no further site is started. The default is 1;\n"
    "False tries all sites.",
    "saltenv": "The Salt environment that contains the formula, if cmha doesn't find it.",
    "pillarenv": "The pillar environment, if it isn't the master's default.",
}
# The same, for a command that needs the name of one pair or node
_OF_ONE_PAIR = {
    "pair": "The pair's name, such as cms.",
    "site": "The site's name. Needed only if several sites have that pair or node.",
}


def list_arguments(command: Command) -> list[str]:
    """Each command that changes a pair has ``confirm``, and so takes ``test`` too."""
    names = list(inspect.signature(command).parameters)
    return [*names, "test"] if "confirm" in names else names


def list_needed(command: Command) -> list[str]:
    parameters = inspect.signature(command).parameters.values()
    return [each.name for each in parameters if each.default is each.empty]


def describe(command: Command) -> str:
    """What the command does, whether it acts at once, its arguments, and examples."""
    head, _, examples = inspect.cleandoc(command.__doc__ or "").partition(_EXAMPLES)
    meanings = {**_COMMON, **(_OF_ONE_PAIR if list_needed(command) else {})}
    meanings.update({name: textwrap.dedent(text) for name, text in _ARGUMENT.findall(head)})
    # the environments are rarely needed
    names = sorted(list_arguments(command), key=lambda name: name in ("saltenv", "pillarenv"))
    arguments = [f"{name}\n{textwrap.indent(meanings[name].strip(), _INDENT)}" for name in names]
    purpose = _ARGUMENT.sub("", head).strip()
    return "\n\n".join(
        [purpose, _when_it_acts(command), "\n".join(arguments), _EXAMPLES + examples]
    )


def to_docstring(command: Command) -> str:
    """``describe``, indented as ``salt-run -d`` prints a function's documentation."""
    return f"\n{textwrap.indent(describe(command), _INDENT)}\n"


def summarize(commands: Iterable[Command]) -> dict[str, str]:
    """By how each command is typed, the first sentence of its documentation. Programs rely on these keys."""
    return {_usage(command, {}): _first_sentence(command.__doc__ or "") for command in commands}


def group_by_task(commands: Iterable[Command]) -> list[dict[str, Any]]:
    """Each ``task`` with its ``commands``: a command's ``usage``, and its ``summary``."""
    rows = {
        each.__name__: (_usage(each, _VALUES), _first_sentence(each.__doc__ or ""))
        for each in commands
    }
    rows["orchestrate"] = ORCHESTRATE
    return [
        {
            "task": task,
            "commands": [{"usage": rows[name][0], "summary": rows[name][1]} for name in names],
        }
        for task, names in _TASKS.items()
    ]


def _usage(command: Command, values: Mapping[str, str]) -> str:
    needed = list_needed(command)
    words = [name.upper() for name in needed[:1]]
    words += [f"{name}={values.get(name, name.upper())}" for name in needed[1:]]
    return " ".join([f"cmha.{command.__name__}", *words])


def _when_it_acts(command: Command) -> str:
    confirm = inspect.signature(command).parameters.get("confirm")
    if confirm is None:
        return "This command doesn't change any pair."
    if confirm.default:
        return "This command acts at once, without confirmation. test=True only shows what it would do."
    return "This command acts only with confirm=True."


def _first_sentence(text: str) -> str:
    sentence = re.split(r"[.:;]\s", text + " ", maxsplit=1)[0]
    return textwrap.shorten(sentence, _SUMMARY_WIDTH, placeholder=" …")
