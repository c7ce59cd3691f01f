"""
corosync.conf as cmha writes it, for the version of Corosync that a host has.

Pure functions. Source: ``corosync.conf(5)`` of 1.x, 2.x and 3.x.
"""

from _cmha.corosync.keys import READ_AT_START

_MARGIN = "    "
_DAEMONS = ("# Pacemaker runs as daemons of its own", None)


def text(cmha):
    """
    The content of corosync.conf.

    cmha
        What the map gives a host, see ``cmha.mapping``.
    """
    host, site = cmha["node"]["id"], cmha["site"]
    head = f"# Written by Salt (cmha) on {host}; the source is the pillar of site {site}.\n"
    sections = _of_1(cmha) if cmha["major"] == 1 else _of_2(cmha)
    return head + "\n".join("".join(_printed([each])) for each in sections)


def _of_2(cmha):
    """Of 2.x and 3.x: both hosts have the same."""
    number = "linknumber" if cmha["major"] > 2 else "ringnumber"
    corosync = cmha["corosync"]
    interfaces = [
        ("interface", [(number, each["number"]), *_pairs(each["settings"])])
        for each in cmha["interfaces"]
    ]
    nodes = [("node", _node(each)) for each in cmha["nodes"]]
    return [
        (
            "totem",
            [("cluster_name", cmha["cluster_name"]), *_pairs(corosync["totem"]), *interfaces],
        ),
        ("nodelist", nodes),
        ("quorum", _nested(corosync["quorum"])),
        _logging(corosync["logging"]),
        *((name, _pairs(corosync[name])) for name in READ_AT_START if corosync.get(name)),
    ]


def _node(node):
    addresses = [
        (f"ring{number}_addr", address) for number, address in enumerate(node["addresses"])
    ]
    votes = [("quorum_votes", node["quorum_votes"])] if "quorum_votes" in node else []
    return [*addresses, ("nodeid", node["nodeid"]), ("name", node["name"]), *votes]


def _of_1(cmha):
    corosync, node = cmha["corosync"], cmha["node"]
    # IPv4 addresses are ids by themselves
    nodeid = [("nodeid", node["nodeid"])] if ":" in node["address"] else []
    interfaces = [("interface", _ring(cmha, each)) for each in cmha["interfaces"]]
    return [
        ("compatibility", "whitetank"),
        ("totem", [*_pairs(corosync["totem"]), *nodeid, *interfaces]),
        _logging(corosync["logging"]),
        ("service", [_DAEMONS, ("name", "pacemaker"), ("ver", 1)]),
    ]


def _ring(cmha, interface):
    number, settings = interface["number"], interface["settings"]
    members = cmha["nodes"] if cmha["corosync"]["totem"]["transport"] == "udpu" else []
    own = {} if "bindnetaddr" in settings else {"bindnetaddr": cmha["node"]["addresses"][number]}
    return [
        *(("member", [("memberaddr", each["addresses"][number])]) for each in members),
        ("ringnumber", number),
        *own.items(),
        *_pairs(settings),
    ]


def _logging(settings):
    plain = {key: value for key, value in settings.items() if key != "logger_subsys"}
    subsystems = [
        ("logger_subsys", [("subsys", name), *_pairs(each)])
        for name, each in _pairs(settings.get("logger_subsys", {}))
    ]
    return ("logging", [*_pairs(plain), *subsystems])


def _nested(settings):
    """What has settings of its own comes last."""
    plain = [(key, value) for key, value in _pairs(settings) if not isinstance(value, dict)]
    sections = [(key, _nested(value)) for key, value in _pairs(settings) if isinstance(value, dict)]
    return plain + sections


def _pairs(settings):
    """By name, so that an update of cmha doesn't write the file in another order."""
    return sorted(settings.items())


def _printed(content, margin=""):
    for name, said in content:
        if isinstance(said, list):
            yield f"{margin}{name} {{\n"
            yield from _printed(said, margin + _MARGIN)
            yield f"{margin}}}\n"
        elif said is None:
            yield f"{margin}{name}\n"
        else:
            yield f"{margin}{name}: {said}\n"
