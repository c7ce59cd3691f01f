"""
The variables that a shell has after it has sourced a file of settings, as those in /etc/default.

The file isn't run, since a look at a host must change nothing. So the output of a command is empty,
and an assignment counts whatever condition it stands under.
"""

from __future__ import annotations

import re

_NAME = r"[A-Za-z_][A-Za-z0-9_]*"
_DOLLAR = rf"\$\{{(?:[^{{}}]|\{{[^{{}}]*\}})*\}}|\$\((?:[^()]|\([^()]*\))*\)|`[^`]*`|\${_NAME}\b"
_DOUBLE_QUOTED = rf'"(?:\\.|{_DOLLAR}|[^"\\$`]|\$(?![{{(A-Za-z_]))*"'
_SPECIAL = rf"\\.|'[^']*'|{_DOUBLE_QUOTED}|{_DOLLAR}"
_TOKEN = re.compile(
    r"(?:[ \t]|\\\n)+|#[^\n]*"
    r"""|<<-?[ \t]*["'\\]?(?P<delimiter>\w+)["']?"""
    r"|(?P<end>[\n;&|()])"
    rf"|(?P<word>(?:{_SPECIAL}|[^ \t\n;&|()])+)",
    re.DOTALL,
)
_OUTSIDE_QUOTES = re.compile(_SPECIAL, re.DOTALL)
_INSIDE_QUOTES = re.compile(rf'\\[\n"\\`$]|{_DOLLAR}')
_ASSIGNMENT = re.compile(rf"({_NAME})(\+?)=(.*)", re.DOTALL)
_PARAMETER = re.compile(rf"\$\{{?({_NAME})(:?[-=+]|//?|##?|%%?)?(.*?)\}}?", re.DOTALL)
_KEYWORDS = ("if", "then", "elif", "else", "do", "{", "!")
_DECLARATIONS = ("export", "readonly", "declare", "typeset")
# Each A=$A$A doubles a value
_LONGEST_VALUE = 16 * 1024


def parse(text: str) -> dict[str, str]:
    """The values by name, exported or not."""
    variables: dict[str, str] = {}
    words: list[str] = []
    text, position, delimiter = f"{text}\n", 0, None
    while token := _TOKEN.match(text, position):
        position, delimiter = token.end(), token["delimiter"] or delimiter
        if token["word"] and (words or token["word"] not in _KEYWORDS):
            words.append(token["word"])
        elif token["end"]:
            _apply(words, variables)
            words = []
        if token["end"] == "\n" and delimiter:  # a here-document is a command's input
            last = re.compile(rf"^\t*{delimiter}$", re.MULTILINE).search(text, position)
            position, delimiter = last.end() if last else len(text), None
    return variables


def _apply(words: list[str], variables: dict[str, str]) -> None:
    assignments = [found for found in map(_ASSIGNMENT.fullmatch, words) if found]
    command = words[0] if words else ""
    if command == "unset":
        for name in words[1:]:
            variables.pop(name, None)
    elif command == ":":  # as in  : ${NAME:=default}
        _expand(" ".join(words), variables)
    elif command in _DECLARATIONS or len(assignments) == len(words):
        # the words of a command are all expanded before it sets any
        known = dict(variables) if command in _DECLARATIONS else variables
        for name, appends, value in (each.groups() for each in assignments):
            variables[name] = (known.get(name, "") if appends else "") + _expand(value, known)


def _expand(
    word: str, variables: dict[str, str], special: re.Pattern[str] = _OUTSIDE_QUOTES
) -> str:
    room = _LONGEST_VALUE

    def meaning(found: re.Match[str]) -> str:
        nonlocal room
        part = found[0]
        if part[0] == "\\":
            return part[1].strip("\n")
        if part[0] == "'":
            return part[1:-1]
        if part[0] == '"':
            return _expand(part[1:-1], variables, _INSIDE_QUOTES)
        parameter = _PARAMETER.fullmatch(part)
        value = _substitute(parameter, variables)[:room] if parameter and room else ""
        room -= len(value)
        return value

    return special.sub(meaning, word)[:_LONGEST_VALUE]


def _substitute(parameter: re.Match[str], variables: dict[str, str]) -> str:
    """``${NAME}`` with its operator. A pattern is taken literally."""
    name, operator, word = parameter.groups("")
    value, word = variables.get(name, ""), _expand(word, variables)
    is_set = bool(value) if operator.startswith(":") else name in variables
    if operator.endswith("+"):
        return word if is_set else ""
    if operator.endswith(("-", "=")) and not is_set:
        if operator.endswith("="):
            variables[name] = word
        return word
    if operator.startswith("/") and word:
        old, _, new = word.partition("/")
        return value.replace(old, new, _LONGEST_VALUE // (len(new) + 1) if operator == "//" else 1)
    if operator.startswith("#"):
        return value.removeprefix(word)
    return value.removesuffix(word) if operator.startswith("%") else value
