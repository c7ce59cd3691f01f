"""
What is wrong with a file of pillar that Salt can't read, in a line for whoever has written it.
"""

import re

from _cmha.pacemaker import values as cib_values

_NOT_RENDERED = re.compile(
    r"Rendering SLS '(?P<file>[^']*)' failed, render error:\n(?P<why>.*?)(?:; line (?P<line>\d+))?\n"
    r"(?P<context>.*)",
    re.DOTALL,
)

# Where YAML says more than one thing, the last one is the fault
_MARKED = re.compile(r'(?P<why>[^\n]+)\n\s+in "[^\n]*, line (?P<line>\d+)')

# In the indentation, or after the dash or the key that begins a line
_NO_BREAK_SPACE = re.compile(r" *(?:-|[\w.-]+:)?\xa0")

# By what YAML says, what people have done
_MEANT = {
    r"found conflicting ID '(?P<key>[a-z_]+)'": (
        "the key {key} appears twice; merge its two sections into one"
    ),
    r"mapping values are not allowed.*": (
        "unexpected colon: the key is indented too far, the previous line lacks a colon, or the value needs "
        "quotes"
    ),
    r"did not find expected key": (
        "the key isn't aligned with the other keys of its level, or text follows a closing quote"
    ),
    r"could not find expected ':'": "the line above has no colon",
    r"found character that cannot start any token": (
        "the line is indented with a tab, or a value that begins with %, @ or ` needs quotes"
    ),
    r"found undefined alias.*": "a value that begins with * needs quotes",
    # the tag may be a password
    r"could not determine a constructor for the tag.*|.*(tag handle|URI escaped|tag URI|UTF-8 octet).*"
    r"|did not find (the )?expected ('!'|'>'|whitespace or line break)": "a value that begins with ! "
    "needs quotes",
    r"did not find expected alphabetic or numeric character": "a value that begins with * or & needs quotes",
    r"'utf-8' codec can't decode.*": "the file isn't valid UTF-8; save it as UTF-8",
    r"maximum recursion depth exceeded.*": "the data is nested too deeply, or a YAML alias refers to itself",
    r"found a tab character.*": "the line is indented with a tab, but YAML allows only spaces",
    r"found unexpected end of stream": "the file ends inside a quoted string",
}


def in_a_line(error, line=None, read=None):
    """
    What Salt says of a pillar that it couldn't compile: which file, where, and why.

    error
        Salt's text, of several lines.
    line
        The number of the file's line, where the text may lack it.
    read
        Called with the name of a pillar file; returns its bytes, as far as they can be had.

    Returns a line, without what may be a password.
    """
    found, marked = _NOT_RENDERED.match(f"{error}\n"), list(_MARKED.finditer(error))
    if not found:
        return cib_values.without_secrets("", " ".join(error.split()))
    fault = marked[-1] if marked else found
    line = fault["line"] or line
    where = f"pillar file {found['file']}"
    if found["line"]:
        where += f", line {found['line']}"
    elif line:  # YAML's, of what Jinja has made
        where += f", line {line} of the Jinja output"
    unseen = _unseen(read(found["file"]), line) if read else None
    if unseen:
        return f"pillar file {found['file']}, {unseen}"
    return f"{where}: {_meant(fault['why']) or _without_secrets(fault['why'], found['context'])}"


def _unseen(content, line):
    """A fault that no editor shows, and that YAML doesn't name: where it is, and what."""
    try:
        lines = content.decode().split("\n")
    except UnicodeDecodeError as error:
        number = content.count(b"\n", 0, error.start) + 1
        return f"line {number}: the file isn't valid UTF-8; save it as UTF-8"
    for number, text in enumerate(lines if line else (), 1):
        if _NO_BREAK_SPACE.match(text):
            return f"line {number}: contains a no-break space; replace it with a plain space"
    return None


def _meant(why):
    for said, meant in _MEANT.items():
        match = re.fullmatch(said, why)
        if match:
            return meant.format(**match.groupdict())
    return None


def _without_secrets(why, context):
    lines = context.split("\n")
    marked = next((number for number, each in enumerate(lines) if "<=====" in each), None)
    near = "" if marked is None else " ".join(lines[max(marked - 1, 0) : marked + 2])
    return cib_values.without_secrets(near, " ".join(why.split()))
