"""
Whether both hosts of a pair have the same database of Cloudera Manager, and it outlives each of them.

Pure functions. Source: the comments of ``db.properties``, and Cloudera's guide: one database for both.
"""

import hashlib
import ipaddress
import re

from _cmha.util import ip_addresses
from _cmha.util.findings import ERROR, Finding

_KEY = r"^[ \t]*com\.cloudera\.cmf\.{}[ \t]*[=: \t][ \t]*(\S+)[ \t]*$"
_FILE = "/etc/cloudera-scm-server/db.properties"
_LOCAL = re.compile(r"localhost(\..*)?|127\..*|::1", re.IGNORECASE)
# One host, perhaps with its port, and the database; what comes after it may be secret
_URL = re.compile(r"jdbc:\w+://((?:[\w.-]+|\[[0-9A-Fa-f:.]+\])(?::\d+)?)/([\w$-]+)(?:[?;].*)?")
# In the place of a host, where a URL says all, which may have a password in it
_BY_URL = "the URL of its connection"


def __virtual__():
    return True


def named(properties):
    """
    The database that a ``db.properties`` names.

    properties
        The file's text.

    Returns a mapping with ``host`` (and its port, where the file has one) and ``name``, or ``None``. A URL
    counts before these; where it says more than that, ``name`` is its digest.
    """
    url, host, name = (
        # the last one counts; Java's properties have a backslash before a colon
        "".join(re.findall(_KEY.format(key), properties, re.MULTILINE)[-1:]).replace("\\", "")
        for key in (r"orm\.hibernate\.connection\.url", r"db\.host", r"db\.name")
    )
    in_url = _URL.fullmatch(url)
    if in_url:
        return {"host": in_url[1], "name": in_url[2]}
    if url:
        return {"host": _BY_URL, "name": hashlib.sha256(url.encode()).hexdigest()[:8]}
    return {"host": host, "name": name} if host and name else None


def place(database):
    """
    The host of a database without its port; ``None`` where nobody can tell.

    database
        What ``named`` returned.
    """
    return None if database["host"] == _BY_URL else _split(database)[0]


def different(found):
    """
    That two hosts of a pair have different databases, for certain: a list of one finding, or none.

    found
        By minion id, what ``named`` returned; perhaps with ``addresses``, those of its host.
    """
    (one, first), (other, second) = [*found.items(), (None, None), (None, None)][:2]
    if not first or not second or _may_be_same(_at_home(one, first), _at_home(other, second)):
        return []
    return [
        Finding(
            "database-mismatch",
            ERROR,
            f"Cloudera Manager's database is {_said(first)} on {one}, and {_said(second)} on {other}: after "
            "a failover it would show another state",
            f"see {_FILE}",
        )
    ]


def mortal(nodes, found):
    """
    That a database is on a host of the pair: a list of findings.

    nodes
        The nodes of the pair, with ``id``, ``name`` and ``addresses``.
    found
        See ``different``.
    """
    findings = {}
    for host, database in found.items():
        if not database or not place(database):
            continue
        where = _at_home(host, database)
        for node in nodes:
            addresses = node.get("addresses", ())
            names = (node["id"], node["name"], *addresses)
            if place(where) in names or set(where.get("addresses", ())) & set(addresses):
                findings[node["id"]] = Finding(
                    "database-on-node",
                    ERROR,
                    f"Cloudera Manager's database is on {node['id']} itself ({_said(database)}, {_FILE}), "
                    "and dies with it",
                    "move it to a host of its own",
                    node["id"],
                )
    return list(findings.values())


def _said(database):
    return f"{database['name']} at {database['host']}"


def _split(database):
    """Host and port, which may be missing."""
    found = re.fullmatch(r"(\[.*\]|[^:]*)(?::(\d+))?", database["host"])
    return (found[1].strip("[]"), found[2]) if found else (database["host"], None)


def _at_home(host, database):
    """What a host calls local is on that host."""
    where, port = _split(database)
    if not _LOCAL.fullmatch(where):
        return database
    return {"name": database["name"], "host": f"{host}:{port}" if port else host}


def _may_be_same(one, other):
    """Unless it is certain that they are two: a host may have several names."""
    (_, port), (_, other_port) = _split(one), _split(other)
    if one["name"] != other["name"] or (port and other_port and port != other_port):
        return False
    addresses, others = _addresses(one), _addresses(other)
    return place(one) == place(other) or not addresses or not others or bool(addresses & others)


def _addresses(database):
    said = [place(database) or "", *database.get("addresses", ())]
    return {ipaddress.ip_address(each) for each in said if ip_addresses.is_address(each)}
