"""
Values in Pacemaker's configuration: what may be declared, how it is spelled, when two of them mean the
same, and which are secret.

Pure functions. Sources: "Pacemaker Explained"; ``pacemaker-schedulerd(7)`` and
``pacemaker-controld(7)`` for cluster properties; the schemas in ``/usr/share/pacemaker/*.rng``.
"""

import math
import re

from _cmha.pacemaker import vocabulary as pacemaker_table
from _cmha.util import key_path, printable
from _cmha.util.errors import Mistake, with_advice
from _cmha.util.masking import (  # noqa: F401
    MASK,
    has_secrets,
    is_nearly_secret,
    is_secret,
    mask_within,
    nearest,
    without_secrets,
)

# Where cmha itself keeps passwords for fence agents: to know the place gives nobody the secret
PLACE_OF_PASSWORDS = "/etc/cmha/fencing"
MARK_OF_FILES = "#!/bin/sh\n# cmha keeps this, and takes it away again\n"

# Cluster properties whose names Pacemaker 3.0.2 has replaced: it reads the new one, and the old one where the
# new isn't there; versions before know nothing of the new. Source: lib/common/options.c.
RENAMED_PROPERTIES = {
    "fence-reaction": "fencing-reaction",
    "stonith-action": "fencing-action",
    "stonith-enabled": "fencing-enabled",
    "stonith-max-attempts": "fencing-max-attempts",
    "stonith-timeout": "fencing-timeout",
    "stonith-watchdog-timeout": "fencing-watchdog-timeout",
}
_OLD_PROPERTIES = {new: old for old, new in RENAMED_PROPERTIES.items()}

# An id is an XML ID, of which only the ASCII part is easy to type in crmsh.
_ID = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*")
_REFERENCE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.:-]*")
_NAME = re.compile(r"[A-Za-z0-9_#][A-Za-z0-9_.:#-]*")
_AGENT = re.compile(
    # a type as external/ipmi of cluster-glue, and the path of a script
    r"(?:ocf:[\w.-]+|lsb|stonith):(?!.*\.\.)/?[\w.@:+-]+(?:/[\w.@:+-]+)*"
    r"|(?:systemd|service|upstart|nagios|heartbeat):[\w.@:\\+-]+"
    r"|@[A-Za-z_][A-Za-z0-9_.-]*",
    re.ASCII,
)
_NOT_IN_XML = re.compile("[\x00-\x08\x0b-\x1f\x7f\ud800-\udfff\ufffe\uffff]")


class InvalidCib(Mistake):
    """What was declared can't be configured; the message begins with the path of the fault."""

    def __init__(self, path, message, advice=None):
        self.problem = without_secrets(path, message)
        self.advice = without_secrets(path, advice) if advice else None
        message = with_advice(self.problem, self.advice)
        super().__init__(path, printable.line(f"{path}: {message}" if path else message, 5000))
        self.message = message


def property_name(name):
    """The name by which a cluster property goes in the model, whichever of two it is declared by."""
    return _OLD_PROPERTIES.get(name, name) if isinstance(name, str) else name


def said_property(properties, name):
    """
    A cluster property, whichever of its two names is used: that name, and its value; or the name that is
    asked for, and ``None``.

    properties
        Mapping by name.
    name
        That of the model.
    """
    said = (each for each in properties.items() if property_name(each[0]) == name)
    return next(said, (name, None))


def quorum_policy(properties):
    """
    What a cluster with these properties does without quorum, in small letters; Pacemaker takes any.

    properties
        Mapping by name.
    """
    return str(properties.get("no-quorum-policy", "stop")).lower()


def fences(properties):
    """
    Whether a cluster with these properties fences; where nobody has said it, Pacemaker does.

    properties
        Mapping by name, as the model has them.
    """
    return is_true(properties.get("stonith-enabled", "true"))


# --- what may be declared ------------------------------------------------------------------------


def at(path, key, *keys):
    """The path of a key below a path, or of several, one below the other."""
    return key_path.below(path, key, *keys)


def kind(value):
    """What a value is, in words for a message."""
    kinds = {
        dict: "a mapping",
        list: "a list",
        tuple: "a list",
        bool: "a boolean",
        str: "text",
        type(None): "empty",
    }
    return next((word for type_, word in kinds.items() if isinstance(value, type_)), "a number")


def mapping(value, path):
    """The value, a mapping; nothing is an empty one."""
    return {} if value is None else some_mapping(value, path)


def some_mapping(value, path):
    """The value, a mapping; nothing is none."""
    if not isinstance(value, dict):
        raise InvalidCib(path, f"is {kind(value)}, but must be a mapping")
    return value


def listed(value, path):
    """The value, a list; nothing is an empty one."""
    if value is None:
        return []
    if not isinstance(value, (list, tuple)):
        raise InvalidCib(path, f"is {kind(value)}, but must be a list")
    return value


def known_keys(value, known, path, word, elsewhere=None):
    """Refuse a key that isn't known, and name the nearest that is, or where ``elsewhere`` finds it."""
    for key in value:
        if key not in known:
            meant = _SYNONYMS.get(str(key))
            near = meant if meant in known else nearest(key, known)
            place = elsewhere and elsewhere(key)
            hint = f"did you mean {near}?" if near else f"the valid names are {', '.join(known)}"
            hint = f"it belongs under {place}" if place else hint
            raise InvalidCib(at(path, key), f"unknown {word}", hint)


# What crmsh, pcs and the CIB itself call a key that has another name here
_SYNONYMS = {
    "instance_attributes": "params",
    "meta_attributes": "meta",
    "op": "operations",
    "ops": "operations",
    "options": "params",
    "parameters": "params",
    "resource": "rsc",
}


def alternatives(words):
    """Words for a message: ``a, b or c``."""
    words = [str(word) for word in words]
    return words[0] if len(words) == 1 else f"{', '.join(words[:-1])} or {words[-1]}"


def identifier(value, path):
    """The value, an id."""
    rule = "begin with a letter or underscore, and use only letters, digits, underscores, dots and hyphens"
    return _matching(_ID, value, path, "an id", rule)


def reference(value, path):
    """The value, what refers to an id that may be a name too."""
    rule = "use only letters, digits, underscores, dots, colons and hyphens"
    return _matching(_REFERENCE, value, path, "an id", rule)


def name(value, path):
    """The value, the name of an option."""
    rule = "use only letters, digits, underscores, dots, colons, hyphens and #"
    return _matching(_NAME, value, path, "a name", rule)


def is_name(value):
    """Whether something can be the name of an option."""
    return isinstance(value, str) and _NAME.fullmatch(value) is not None


def fault(check, value):
    """The ``InvalidCib`` that a check raises for a value, its path below the value; or ``None``."""
    try:
        check(value, "")
    except InvalidCib as error:
        return error
    return None


def unreadable(check, value):
    """What a check finds wrong with what was read, as ``unread`` says it: a path and why."""
    found = fault(check, value)
    if found:
        yield found.path, found.message


def agent(value, path):
    """The value, a resource agent, or ``@`` and the id of a template."""
    rule = (
        "write ocf:PROVIDER:TYPE, or CLASS:TYPE with class lsb, systemd, service or stonith, "
        "or @TEMPLATE"
    )
    if str(value).startswith("ocf:stonith:"):
        raise InvalidCib(
            path, f"{value!r} is not a fence agent", advice=f"write {value.removeprefix('ocf:')}"
        )
    return _matching(_AGENT, value, path, "a resource agent", rule)


def _matching(pattern, value, path, word, rule):
    if not isinstance(value, str):
        raise InvalidCib(
            path,
            f"is {kind(value)} ({value!r}), but {word} must be text",
            advice="write it in quotes",
        )
    if not pattern.fullmatch(value):
        raise InvalidCib(path, f"{value!r} is not {word}", rule)
    return value


def text(value, path):
    """One value as Pacemaker spells it."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, float) and math.isinf(value):
        return "INFINITY" if value > 0 else "-INFINITY"
    if isinstance(value, float) and math.isnan(value):
        raise InvalidCib(path, "is NaN (not a number), which Pacemaker can't read")
    if isinstance(value, (int, float)):
        if abs(value) >= _BEYOND:  # nor would Python spell it
            raise InvalidCib(path, "is a number too large for Pacemaker")
        return str(value)
    if not isinstance(value, str):
        raise InvalidCib(path, f"is {kind(value)}, but must be a single value")
    if _NOT_IN_XML.search(value):
        raise InvalidCib(path, "contains a control character, which XML doesn't allow")
    return value


def one_of(*words):
    """A check for one of some words, in any spelling that means one of them."""

    def check(value, path):
        said = text(value, path)
        found = next((word for word in words if role(word) == role(said)), None)
        if found is None:
            near = nearest(said, words)
            advice = f"did you mean {near}?" if near else None
            raise InvalidCib(path, f"is {said!r}, but must be one of {', '.join(words)}", advice)
        return found

    return check


def boolean(value, path):
    """A truth value, as Pacemaker spells it."""
    meant = _boolean(text(value, path))
    if not isinstance(meant, bool):
        raise InvalidCib(path, f"is {value!r}, but must be true or false")
    return "true" if meant else "false"


def score(value, path):
    """A score: a number, INFINITY or -INFINITY."""
    said = text(value, path)
    if not isinstance(_score(said), int):
        raise InvalidCib(path, f"is {said!r}, but must be a number, INFINITY or -INFINITY")
    return said


def number(value, path):
    """A whole number, not negative."""
    said = text(value, path)
    if not (said.isascii() and said.isdecimal()):
        raise InvalidCib(path, f"is {said!r}, but must be a whole number")
    return said


# --- what values mean ----------------------------------------------------------------------------

_TRUE = ("true", "on", "yes", "y", "1")
_FALSE = ("false", "off", "no", "n", "0")
_MILLISECONDS = {
    "": 1000, "s": 1000, "sec": 1000, "ms": 1, "msec": 1, "us": 0.001, "usec": 0.001,
    "m": 60000, "min": 60000, "h": 3600000, "hr": 3600000,
    # Pacemaker goes by a unit's first letters: it would take months and milliseconds for minutes
    "secs": 1000, "second": 1000, "seconds": 1000, "mins": 60000, "minute": 60000, "minutes": 60000,
    "hrs": 3600000, "hour": 3600000, "hours": 3600000,
}  # fmt: skip
_PLAIN_DURATION = re.compile(r"(\d{1,15})[\d.]*\s*([A-Za-z]*)", re.ASCII)
# The first H and S are what Pacemaker takes without a T
_ISO_TIME = re.compile(
    r"P(?:(\d{1,9})H)?(?:(\d{1,9})S)?(?:T(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9})S)?)?", re.ASCII
)
_ISO_DURATION = re.compile(r"P(?=.*\d)(?:\d{1,9}[YMWDHS])*(?:T(?:\d{1,9}[HMS])+)?", re.ASCII)
_INFINITY = 1000000
_LONG = 4000
_BEYOND = 10**300
_OLD_ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}


def _boolean(said):
    word = said.lower()
    return True if word in _TRUE else False if word in _FALSE else said


def is_true(said):
    """Whether a value means true."""
    return _boolean(said) is True


def duration(said):
    """
    Milliseconds, or the text itself where it is no duration, or one that not all versions of Pacemaker take
    for the same: years, months, weeks and days of ISO 8601 (some count a day less).

    A decimal counts without its fraction, and of an ISO 8601 duration the T may be missing, as it may for
    Pacemaker. Source: its ``crm_get_msec`` and ``crm_time_parse_duration``.
    """
    plain = _PLAIN_DURATION.fullmatch(said.strip())
    if plain and plain[2].lower() in _MILLISECONDS:
        return int(int(plain[1]) * _MILLISECONDS[plain[2].lower()])
    iso = _ISO_TIME.fullmatch(said)
    if iso and any(iso.groups()):
        parts = zip(iso.groups(), (3600, 1, 3600, 60, 1))
        return 1000 * sum(int(number) * seconds for number, seconds in parts if number)
    return said


def milliseconds(said):
    """As ``duration``, of what may be missing, or no duration: both are 0. It is refused where it stands."""
    meant = duration(str(said or "0"))
    return meant if isinstance(meant, int) else 0


def span(said):
    """As ``duration``, of what Pacemaker reads as seconds alone, and not in ISO 8601: each timeout."""
    return said if said.strip().startswith("P") else duration(said)


def is_duration(said):
    """Whether Pacemaker takes a text for a duration."""
    return isinstance(duration(said), int) or _ISO_DURATION.fullmatch(said) is not None


def _score(said):
    if said.lstrip("+") == "INFINITY":
        return _INFINITY
    if said == "-INFINITY":
        return -_INFINITY
    digits = re.fullmatch(r"([+-]?)([0-9]+)", said)
    if digits:
        # a longer one than Python reads is beyond INFINITY, too
        rank = int(digits[2]) if len(digits[2]) < _LONG else _INFINITY
        return max(-_INFINITY, min(_INFINITY, -rank if digits[1] == "-" else rank))
    return said


def rank(said):
    """The score as a number; what is no score counts as 0."""
    meant = _score(said)
    return meant if isinstance(meant, int) else 0


def role(said):
    """A role in the words of Pacemaker 2.1: Promoted and Unpromoted."""
    word = said.capitalize()
    return _OLD_ROLES.get(word, word)


def _named(meaning, names):
    return dict.fromkeys(names.split(), meaning)


_MEANING_OF = {
    pacemaker_table.BOOLEAN: _boolean,
    pacemaker_table.DURATION: duration,
    pacemaker_table.TIMEOUT: duration,
    pacemaker_table.SPAN: span,
    pacemaker_table.SCORE: _score,
    pacemaker_table.THRESHOLD: _score,
}
# Names of other options, and most parameters of agents, have no meaning that is known here: they compare as
# text.
_MEANINGS = {
    **{
        name: _MEANING_OF[kind]
        for words in pacemaker_table.OPTIONS
        for name, kind in words.items()
        if kind in _MEANING_OF
    },
    # of constraints, sets and alerts
    **_named(_boolean, "symmetrical require-all sequential add-host influence"),
    "score": _score,
    **_named(role, "role target-role rsc-role with-rsc-role"),
    **_named(str.lower, "boolean-op kind"),
}


def same(option, one, other):
    """Whether two values of an option mean the same; ``None`` stands for none."""
    if one is None or other is None:
        return one is other
    meaning = _MEANINGS.get(option, str)
    return meaning(one) == meaning(other)


def meant(value, option=""):
    """Something that is equal for two values, mappings or lists exactly when they mean the same."""
    if isinstance(value, dict):
        return {key: meant(each, key) for key, each in value.items()}
    if isinstance(value, list):
        return [meant(each, option) for each in value]
    return value if value is None else _MEANINGS.get(option, str)(value)


def operation_identity(operation):
    """What tells the operations of one name apart."""
    said = operation.get("role", "")
    return (duration(operation.get("interval", "0")), role(said) if said else "")


# --- secrets -------------------------------------------------------------------------------------


def masked(value, option=""):
    """
    A copy of a value or a mapping in which each secret is masked: by its name, or within a value.

    value
        Text, or a mapping or list with text in it.
    option
        The name that the value goes by.
    """
    if isinstance(value, dict):
        return {key: masked(each, key) for key, each in value.items()}
    if isinstance(value, list):
        return [masked(each, option) for each in value]
    if value is None or is_password_file(value):
        return value
    if is_secret(str(option)):
        return MASK
    return mask_within(value) if isinstance(value, str) else value


def is_password_file(value):
    """Whether a value says a file in which cmha keeps a password."""
    return str(value).startswith(f"{PLACE_OF_PASSWORDS}/")


def is_secret_file(value: object) -> bool:
    """Whether a value says such a file that only an agent's wrapper reads. No id has an @."""
    return is_password_file(value) and "@" in str(value)
