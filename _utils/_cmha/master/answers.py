"""
What hosts answer to the master's questions: which fields an answer has, and of which type.

Pure functions. A host's modules may be older or newer than the master's, and a host that was taken over says
what it likes. So an answer is checked once, where it comes in, and nobody behind that door has to ask again.
"""

import re

from _cmha.util import printable


class EachOf:
    """A mapping of names to values that are all of one shape."""

    def __init__(self, shape):
        self.shape = shape


class Text:
    """A text of one form."""

    def __init__(self, form):
        self.form = re.compile(form)


class Lately:
    """A field that has come lately: a host that isn't synchronised yet doesn't have it."""

    def __init__(self, shape):
        self.shape = shape


class Seconds:
    """A time, or a span of it, that can be reckoned with."""

    MOST = 1e11


TIME = Seconds()
OPTIONAL_TEXT = (str, None)
FEATURE_SET = Text(r"[0-9]{1,5}\.[0-9]{1,5}(\.[0-9]{1,5})?")
_NAMES, _LINES = [str], [str]
_CHANGES = EachOf(
    {
        "old": (str, int, float, bool, None, dict, list),
        "new": (str, int, float, bool, None, dict, list),
    }
)
_PROTECTION = ({"loopback": OPTIONAL_TEXT, "disabled_in": OPTIONAL_TEXT}, None)

_PAUSE = (dict.fromkeys(("by", "since", "reason"), OPTIONAL_TEXT), None)

_CLUSTER = {
    "dc": OPTIONAL_TEXT,
    "with_quorum": (bool, None),
    "nodes": EachOf(
        dict.fromkeys(("online", "standby", "maintenance", "pending", "unclean", "shutdown"), bool)
    ),
    "resources": EachOf(
        {
            **dict.fromkeys(("started", "nodes"), _NAMES),
            **dict.fromkeys(("failed", "blocked", "managed"), bool),
            **dict.fromkeys(("agent", "target_role"), Lately(OPTIONAL_TEXT)),
            "roles": Lately(EachOf(OPTIONAL_TEXT)),
        }
    ),
    "failures": [
        {
            "resource": OPTIONAL_TEXT,
            "task": OPTIONAL_TEXT,
            "node": OPTIONAL_TEXT,
            "rc": int,
            "status": OPTIONAL_TEXT,
            "reason": OPTIONAL_TEXT,
            "when": OPTIONAL_TEXT,
        }
    ],
    "fencing": Lately((bool, None)),
    "goes_on": Lately(bool),
    "fencings": Lately(
        [
            {
                "node": str,
                **dict.fromkeys(
                    ("action", "status", "by", "asked_by", "reason", "when"), OPTIONAL_TEXT
                ),
            }
        ]
    ),
}

_FINDING = {
    "code": Text(r"[a-z0-9-]{1,64}"),
    "text": str,
    **dict.fromkeys(("advice", "subject"), OPTIONAL_TEXT),
}

_DATABASE = (
    {
        **dict.fromkeys(("host", "name"), str),
        **dict.fromkeys(("addresses", "servers"), Lately(_NAMES)),
        "type": Lately(str),
        "unprepared": Lately(bool),
    },
    None,
)

_NUMBER, _FLAG = (int, None), (bool, None)
_DIRECTORY = {
    "real": str,
    **dict.fromkeys(("error", "unmounted"), OPTIONAL_TEXT),
    **dict.fromkeys(("exists", "writable"), _FLAG),
    **dict.fromkeys(("owner", "free"), _NUMBER),
    "read_only": bool,
    "source": ({"device": str, "path": str, "address": OPTIONAL_TEXT, "kind": Lately(str)}, None),
    "entries": Lately(EachOf({"inode": str, "changed": TIME})),
}
_SERVER_SETTINGS = {
    "database": _DATABASE,
    **dict.fromkeys(("user", "password"), OPTIONAL_TEXT),
    "password_v2": Lately(OPTIONAL_TEXT),
    "driver": ({"path": str, "fault": OPTIONAL_TEXT, "loads": Lately(bool)}, None),
    "variables": EachOf(str),
    "reads_more": Lately(bool),
}
_FILE = {"use": str, "fault": OPTIONAL_TEXT, "ends": (TIME, None), "keys": _NAMES}
_LISTENERS = [{"address": str, "port": int}]
_NEEDS = {
    "packages": EachOf(str),
    "java": ({"home": OPTIONAL_TEXT, "found": bool, "majors": _NAMES}, None),
    "user": ({"uid": _NUMBER, "gid": _NUMBER}, None),
    "directories": EachOf(_DIRECTORY),
    "files": EachOf({**_FILE, "names": Lately(_NAMES)}),
    **dict.fromkeys(("javas", "likely"), Lately((EachOf(OPTIONAL_TEXT), None))),
    **dict.fromkeys(("unit", "late"), Lately((EachOf(str), None))),
    "descriptors": Lately((EachOf(int), None)),
    "running": Lately(
        ({"java": (Text("/.*"), None), "own": _LISTENERS, "others": _LISTENERS}, None)
    ),
    "filtered": Lately([int]),  # the master's own, see actions/second_look.py
    "server": (_SERVER_SETTINGS, None),
    "agent": (dict.fromkeys(("server_host", "listening_hostname", "use_tls"), str), None),
    "identity": (EachOf(OPTIONAL_TEXT), None),
    "reach": ({"to": str, "fault": OPTIONAL_TEXT}, None),
    "admission": Lately(({"to": str, "refusal": OPTIONAL_TEXT, "instance": OPTIONAL_TEXT}, None)),
    "listening": ({"name": str, "address": OPTIONAL_TEXT, "is_own": bool}, None),
    **dict.fromkeys(("addresses", "cluster_mounts", "cluster_addresses"), _NAMES),
    "dependencies": [{"resource": str, "fault": str, "is_certain": bool}],
}

_SERVED = {
    "last": (TIME, None),
    "never": bool,
    "since": TIME,
    "changed": (EachOf(_NAMES), None),
    "unchecked": _NAMES,
}

_PATCH = {
    **dict.fromkeys(("sls", "error"), OPTIONAL_TEXT),
    "boot_id": str,
    "packages": _NAMES,
    "has_changed": bool,
}

_PACKETS = [{"link": int, "key": str, "size": int, "largest": _NUMBER, "mtu": _NUMBER}]

# By function. A type stands for itself, a tuple for one of several, [shape] for a list, a mapping for what
# has at least these fields: a newer host may say more.
_API = {
    "fault": OPTIONAL_TEXT,
    "roles": [
        {"type": str, "state": str, "health": str, "failed_checks": _NAMES, "in_maintenance": bool}
    ],
    "silent_seconds": (int, None),
    "may_pass": Lately(bool),
}

SHAPES = {
    "cmha_host.fitness": {
        "pillar": str,
        "time": TIME,
        "code": str,
        "nodename": str,
        "platform": str,
        "treated_as": Lately(OPTIONAL_TEXT),
        "addresses": _NAMES,
        "resolves": EachOf(_NAMES),
        "corosync": OPTIONAL_TEXT,
        "pacemaker": OPTIONAL_TEXT,
        "to_come": Lately(EachOf(OPTIONAL_TEXT)),
        "agent": str,
        "has_agent": bool,
        "service": str,
        "has_service": bool,
        "started": Lately(_NAMES),
        "outside": Lately(bool),
        "cluster": {"is": str, "runs": str, "seen": str, "extra": Lately(_NAMES)},
        "takeover": Lately(EachOf(_LINES)),
        "conf": str,
        "running": bool,
        "members": _NAMES,
        "ports": EachOf(str),
        "packets": Lately(_PACKETS),
        "firewall_open": bool,
        "firewall": OPTIONAL_TEXT,
        "authenticated": bool,
        "own_key": Lately(OPTIONAL_TEXT),
        "corosync_lacks": Lately(_NAMES),
        "device_silent": OPTIONAL_TEXT,
        "device_is_new": Lately(bool),
        "own_failover": bool,
        "adopts": Lately(_NAMES),
        "protection": Lately(_PROTECTION),
        **dict.fromkeys(("database", "database_in_full"), Lately(_DATABASE)),
        "needs": Lately((_NEEDS, None)),
        "watchdog": Lately(_LINES),
        "certified": bool,
        "fenced": Lately(bool),
        "fence_devices": Lately(_NAMES),
        "open_passwords": Lately(_LINES),
        "no_agent": Lately(_LINES),
        "misunderstood": Lately(_LINES),
        "in_our_maintenance": Lately(bool),
        "paused": Lately(_PAUSE),
    },
    "cmha_host.health": {
        "hangs": _LINES,
        "recovers": _LINES,
        "corosync": (bool, None),
        "cluster": (_CLUSTER, None),
        "leftovers": [{"id": str, "resource": OPTIONAL_TEXT, "node": OPTIONAL_TEXT}],
        "maintenance": ({"on": bool, "ours": bool}, None),
        "pause": Lately(_PAUSE),
        "since": EachOf((TIME, None)),
        "service": {
            "running": (bool, None),
            "text": str,
            **dict.fromkeys(("left", "unfit"), Lately(bool)),
            "every": (TIME, None),
            "owner": OPTIONAL_TEXT,
        },
        "answers": (bool, None),
        "broken": Lately(OPTIONAL_TEXT),
        "blind_spot": Lately(({"agent": str, "misses": str}, None)),
        "protection": Lately(_PROTECTION),
        **dict.fromkeys(("database", "database_in_full"), Lately(_DATABASE)),
        "needs": Lately((_NEEDS, None)),
        "roles": Lately(({"running": _NAMES, "last_seen": EachOf(TIME), "time": TIME}, None)),
        "served": Lately((_SERVED, None)),
        "api": Lately((_API, None)),
        "frozen": OPTIONAL_TEXT,
        "unable": _LINES,
        "survival": EachOf({"takes_over": OPTIONAL_TEXT, "why": _LINES}),
        "twice": Lately(_NAMES),
        "depends": Lately(_LINES),
        "unfenced": Lately(_LINES),
        "duel": Lately(_LINES),
        "unsure": OPTIONAL_TEXT,
        "pillar": Lately(OPTIONAL_TEXT),
        "wrong": OPTIONAL_TEXT,
        "drift": _LINES,
        "at_boot": (_NAMES, None),
        "device": ({"state": str, "tls": bool, "votes": bool}, None),
        "disks": Lately(EachOf(OPTIONAL_TEXT)),
        "pacemaker": Lately(({"version": str, "feature_set": FEATURE_SET}, None)),
        "findings": Lately([_FINDING]),
        "frozen_pid": Lately((int, None)),
        "host": Lately({"booted": TIME, "corosync": OPTIONAL_TEXT}),
    },
    "cmha_host.pending": {
        "running": bool,
        "pacemaker": bool,
        "corosync": _CHANGES,
        "way": OPTIONAL_TEXT,
        "refused": _NAMES,
        "packages": _CHANGES,
        "sbd": Lately(_CHANGES),
        "disks": Lately(EachOf(OPTIONAL_TEXT)),
        "unwritten": Lately(_NAMES),
        "downgrades": Lately(_NAMES),
        "invalid": Lately(OPTIONAL_TEXT),
        "paused": Lately(_PAUSE),
        "takeover": Lately(EachOf(_LINES)),
    },
    "cmha_takeover.survey": {
        **dict.fromkeys(("conf", "members"), EachOf(str)),
        **dict.fromkeys(("cib", "nodename"), str),
        **dict.fromkeys(("addresses", "at_boot"), _NAMES),
        "sbd": Lately(EachOf(str)),
        "resolves": EachOf(_NAMES),
        "corosync": (Text(r"[0-9]{1,5}\.\S{1,100}"), None),
    },
    "cmha_needs.java": (EachOf(OPTIONAL_TEXT), None),
    "cmha_clients.ask": ({"fault": OPTIONAL_TEXT}, None),
    "cmha_host.ports": {"ports": EachOf(str)},
    "cmha_host.packets": {"packets": _PACKETS},
    "cmha_logs.try_start": _LINES,
    "cmha_start.take_out": {
        "outcome": Text("out|stopped|killed|kept|hangs"),
        **dict.fromkeys(("daemons", "why"), OPTIONAL_TEXT),
    },
    "cmha_causes.why_fenced": OPTIONAL_TEXT,
    "cmha_causes.causes": {"booted": TIME, "logs": EachOf(_LINES), "service": str},
    "cmha_move.move": {"away": TIME, "seen_by": str, "started": _NAMES, "overcome": _LINES},
    "crm.plan": {
        "changes": dict,
        "summary": _LINES,
        "warnings": _LINES,
        "effects": [{"action": str, "what": str, "where": str}],
    },
    "cmha_restart.effects": [{"action": str, "what": str, "where": str}],
    "crm_resource.check": {"running": bool, "rc": int, "text": str},
    "crm.feature_set": (FEATURE_SET, None),
    "crm.started": _NAMES,
    "crm_forecast.after_move": _NAMES,
    "crm_forecast.after_return": _NAMES,
    "crm_forecast.unfenced": _LINES,
    "cmha_fencing.missing_passwords": _NAMES,
    "cmha_fencing.fence": {"seconds": TIME, "said": str},
    "crm.running": bool,
    "cmha_patch.waiting": EachOf(str),
    "cmha_patch.outcome": ({"patch": (_PATCH, None), "boot_id": str, "reboot_due": _FLAG}, None),
    "cmha_patch.boot": {"id": str, "is_complete": bool},
}
SHAPES["cmha_host.plan"] = SHAPES["crm.plan"]
SHAPES["cmha_look.everything"] = {
    "fitness": SHAPES["cmha_host.fitness"],
    "to_do": (_LINES, None),
    "files": Lately((_NAMES, None)),
    "pending": (SHAPES["cmha_host.pending"], None),
    "health": (SHAPES["cmha_host.health"], None),
    "spent": TIME,
}

# What is data to the last character, for pillar and not for a terminal. Salt's outputters quote it.
CONFIGURATION = ("crm.export", "cmha_takeover.survey")


def problem(function, answer):
    """
    What is wrong with the shape of an answer.

    function
        The execution function that a host was asked for.
    answer
        What came.

    Returns a text that names the place, or ``None``: all is well, or nothing is known of that function.
    """
    return _problem(answer, SHAPES[function], "the answer") if function in SHAPES else None


def taken(function, answer):
    """
    An answer as the master goes on with it: a configuration as it is, everything else as ``printable.data``
    makes it.

    function, answer
        See ``problem``.
    """
    return answer if function in CONFIGURATION else printable.data(answer)


def _problem(value, shape, place):
    if isinstance(shape, tuple):
        if any(_problem(value, each, place) is None for each in shape):
            return None
        # of several, the one that is nearest says best what is wrong
        near = [each for each in shape if _is_near(value, each)]
        return _problem(value, near[0], place) if near else f"{place} is {_kind(value)}"
    return _PROBLEMS.get(type(shape), _problem_of_type)(value, shape, place)


def _is_near(value, shape):
    kinds = {dict: dict, Seconds: (int, float), Text: str}.get(type(shape), ())
    return isinstance(value, kinds) and not isinstance(value, bool)


def _problem_of_type(value, shape, place):
    # to Python a boolean is a number
    fits = value is None if shape is None else type(value) is shape
    return None if fits else f"{place} is {_kind(value)}"


def _problem_of_list(value, shape, place):
    if not isinstance(value, list):
        return f"{place} is {_kind(value)}"
    found = (_problem(each, shape[0], f"{place}[{number}]") for number, each in enumerate(value))
    return next(filter(None, found), None)


def _problem_of_fields(value, shape, place):
    if not isinstance(value, dict):
        return f"{place} is {_kind(value)}"
    missing = [
        field
        for field, each in shape.items()
        if field not in value and not isinstance(each, Lately)
    ]
    if missing:
        return f"{place} has no {missing[0]}"
    found = (_problem(value[field], each, field) for field, each in shape.items() if field in value)
    return next(filter(None, found), None)


def _problem_of_each(value, shape, place):
    if not isinstance(value, dict) or not all(isinstance(key, str) for key in value):
        return f"{place} is {_kind(value)}"
    found = (_problem(each, shape.shape, f"an entry of {place}") for each in value.values())
    return next(filter(None, found), None)


def _problem_of_seconds(value, shape, place):
    if type(value) not in (int, float):
        return f"{place} is {_kind(value)}"
    return None if 0 <= value <= shape.MOST else f"{place} is no time"


def _problem_of_text(value, shape, place):
    if not isinstance(value, str):
        return f"{place} is {_kind(value)}"
    return None if shape.form.fullmatch(value) else f"{place} is another text"


def _problem_of_what_may_be_missing(value, shape, place):
    return _problem(value, shape.shape, place)


_PROBLEMS = {
    Text: _problem_of_text,
    Lately: _problem_of_what_may_be_missing,
    Seconds: _problem_of_seconds,
    list: _problem_of_list,
    dict: _problem_of_fields,
    EachOf: _problem_of_each,
}


def _kind(value):
    names = {
        dict: "a mapping",
        list: "a list",
        str: "a text",
        bool: "a flag",
        type(None): "nothing",
    }
    return names.get(
        type(value), "a number" if isinstance(value, (int, float)) else "something else"
    )
