"""
Pillar as people and other systems write it: a value that can mean one thing only becomes that.

A value that its rule takes stays as it is, so no pillar changes its meaning. The rules refuse what is left.
"""

from __future__ import annotations

import re
from typing import Any

from _cmha.pillar import schema
from _cmha.pillar.forms import Form, Rule, form_of
from _cmha.util.errors import SiteError

_BLANKS = " \t\r\n"
FLAGS = {
    **dict.fromkeys(("true", "yes", "on", "1"), True),
    **dict.fromkeys(("false", "no", "off", "0"), False),
}
# No zero in front: YAML would read it as octal, and a person as decimal
_NUMBER = re.compile(r"(0|[1-9][0-9]{0,17})(?:\.0+)? ?([a-z]*)")
UNIT_SECONDS = {"": 1, "s": 1, "sec": 1, "m": 60, "min": 60, "h": 3600, "hr": 3600}
# Empty, these don't say whether their defaults are meant
NEVER_EMPTY = ("fencing", "pairs", "nodes")
# By section of the CIB, the key of an object that has a list of ids
_CIB_LISTS = {
    "groups": "members",
    "tags": "references",
    "acl_users": "roles",
    "acl_groups": "roles",
}


def normalize(pillar: Any) -> Any:
    """The pillar ``cmha``, which isn't checked yet, in the spelling of its rules; a new mapping."""
    return _normalize(pillar, schema.SITE, may_be_empty=True)


def _normalize(value: Any, rule: Rule, may_be_empty: bool) -> Any:
    form = form_of(rule)
    if form.is_mapping:
        return _normalize_mapping(value, form, may_be_empty) if isinstance(value, dict) else value
    meant = _meaning(value, form)
    is_same = meant is value or (type(meant) is type(value) and meant == value)
    return value if is_same or _is_taken(value, rule) else meant


def _normalize_mapping(given: dict[Any, Any], form: Form, may_be_empty: bool) -> dict[Any, Any]:
    found = {}
    for key, value in given.items():
        rule = form.keys.get(key, form.others)
        if rule is None:
            found[key] = value
            continue
        inner = form_of(rule)
        is_optional = may_be_empty and key not in NEVER_EMPTY
        # a pair has to be there, and its sections needn't
        found[key] = _normalize(value, rule, is_optional or key == "pairs")
        if key == "pacemaker" and key in form.keys and isinstance(value, dict):
            found[key] = _normalize_cib(value)
        is_commented_out = value is None or (value and found[key] == {})
        is_section = (inner.is_mapping or inner.items) and "nodes" not in inner.keys
        if is_commented_out and is_section and is_optional:
            del found[key]
    return found


def _is_taken(value: object, rule: Rule) -> bool:
    try:
        rule(value, "")
    except SiteError:
        return False
    return True


def _meaning(value: Any, form: Form) -> Any:
    if form.items and isinstance(value, (str, list)):
        items = _split(value) if isinstance(value, str) else value
        return [_normalize(each, form.items, False) for each in items] or value
    if not isinstance(value, (str, int, float)):
        return value
    text = str(value).strip(_BLANKS).lower()
    words = {str(word).lower(): word for word in form.words}
    if text in words:
        return words[text]
    number = _NUMBER.fullmatch(text)
    units = UNIT_SECONDS if form.in_seconds else {"": 1}
    if form.numbers and number and number[2] in units:
        return int(number[1]) * units[number[2]]
    if form.is_flag and text in FLAGS:
        return FLAGS[text]
    return value.strip(_BLANKS) if isinstance(value, str) else value


def _split(text: str) -> list[str]:
    """SBD writes a list with semicolons, and an environment with commas."""
    return [item for each in re.split("[;,]", text) if (item := each.strip(_BLANKS))]


def _normalize_cib(section: dict[Any, Any]) -> dict[Any, Any]:
    """Values of Pacemaker's are text anyway, and a blank may be part of one."""
    found = dict(section)
    purge = section.get("purge")
    if isinstance(purge, str):
        found["purge"] = FLAGS.get(purge.strip(_BLANKS).lower(), _as_list(purge))
    for key in section.keys() & {"allow_unknown", "absent"}:
        found[key] = _as_list(section[key], depth=2 if key == "absent" else 0)
    for key in section.keys() & {"primitives", "templates", *_CIB_LISTS}:
        if isinstance(section[key], dict):
            found[key] = {name: _normalize_object(key, each) for name, each in section[key].items()}
    return found


def _normalize_object(section: str, value: Any) -> Any:
    key = _CIB_LISTS.get(section, "agent")
    said = value.get(key) if isinstance(value, dict) else value
    if not isinstance(said, str):
        return value
    meant = _as_list(said) if section in _CIB_LISTS else said.strip(_BLANKS)
    return {**value, key: meant} if isinstance(value, dict) else meant


def _as_list(value: Any, depth: int = 0) -> Any:
    if isinstance(value, dict) and depth:
        return {key: _as_list(each, depth - 1) for key, each in value.items()}
    return (_split(value) or value) if isinstance(value, str) else value
