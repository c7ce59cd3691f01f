"""
Whether both hosts of a pair have the same database of Cloudera Manager, and it outlives each of them.

Pure functions. Source: the comments of ``db.properties``, and Cloudera's guide: one database for both.
"""

import ipaddress
import re

from _cmha.cloudera import jdbc
from _cmha.util import ip_addresses, java_properties
from _cmha.util.findings import ERROR, Finding

_KEYS = ("orm.hibernate.connection.url", "db.host", "db.name", "db.type", "db.setupType")
_FILE = "/etc/cloudera-scm-server/db.properties"
_LOCAL = re.compile(r"localhost[46]?(\..*)?|ip6-localhost|127\..*|::1|0(:0){6}:1", re.IGNORECASE)
# The plainest ways to name a database: a value of one word in one line; a URL with one host
_ONE_WORD = re.compile(r"^[ \t]*[\w.]+(?:[ \t]*[=:]|[ \t])[ \t]*(\S+)[ \t\r]*$", re.MULTILINE)
_PLAIN_URL = re.compile(r"jdbc:\w+://(?:[\w.-]+|\[[0-9A-Fa-f:.]+\])(?::\d+)?/[\w$-]+(?:[?;].*)?")
# In the place of a host, where a URL names none.
_BY_URL = "the URL of its connection"
# Each gets a thread, and is compared with each of the peer's
_MOST_SERVERS = 8


def named(properties):
    """
    The database that a ``db.properties`` names.

    properties
        The file's text.

    Returns a mapping with ``host`` (and its port, where the file has one), ``name`` and perhaps ``type``; or
    ``None``. A URL counts before these. Where the file says it in any but the plainest way, there is also
    ``servers``, a list of hosts and their ports. The package's own file has none, and is ``unprepared``.
    """
    values = java_properties.parse(properties)
    url, host, name, kind, setup = (
        values.get(f"com.cloudera.cmf.{key}", "").strip() for key in _KEYS
    )
    host, name = before_options(host).rpartition("@")[2], before_options(name)
    if url:
        kind, servers, name = jdbc.parse(url)
    elif host and name:
        kind, servers = jdbc.type_of(kind), jdbc.servers_of(host)
    elif setup.upper() == "INIT":
        return {"host": "", "name": "", "servers": [], "unprepared": True}
    else:
        return None
    servers = servers[:_MOST_SERVERS]
    found = {"host": ",".join(servers) or _BY_URL, "name": name, **({"type": kind} if kind else {})}
    words = set(_ONE_WORD.findall(properties.replace("\\", "")))
    is_plain = (url in words and _PLAIN_URL.fullmatch(url)) if url else {host, name} <= words
    return found if is_plain and len(servers) == 1 else {**found, "servers": servers}


def before_options(text):
    """The server puts host and name into a URL, so the driver's options may follow, and their passwords."""
    return re.split(r"[?;&]|[,:\s]\w+=", text)[0].strip()


def place(database):
    """
    The first host of a database without its port; ``None`` where nobody can tell.

    database
        What ``named`` returned.
    """
    return next(iter(places(database)), None)


def places(database):
    """All hosts of what ``named`` returned, without their ports."""
    return [host for host, _ in _servers(database)]


def different(found):
    """
    That two hosts of a pair have different databases, for certain: a list of one finding, or none.

    found
        By minion id, what ``named`` returned; perhaps with ``addresses``, those of its host.
    """
    (one, first), (other, second) = [*found.items(), (None, None), (None, None)][:2]
    if not first or not second:
        return []
    if first.get("unprepared") != second.get("unprepared"):
        bare, prepared = (one, other) if first.get("unprepared") else (other, one)
        text = (
            f"{_FILE} on {bare} is still the package's default file and names no database, so the server "
            "can't start there"
        )
        return [Finding("database-mismatch", ERROR, text, f"copy the file from {prepared}", bare)]
    if _may_be_same(_at_home(one, first), _at_home(other, second)):
        return []
    with_type = first.get("type") != second.get("type")
    return [
        Finding(
            "database-mismatch",
            ERROR,
            f"Cloudera Manager's database is {_said(first, with_type)} on {one}, and "
            f"{_said(second, with_type)} on {other}, so the server would use different data after a failover",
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
            names = {_normal(each) for each in (node["id"], node["name"], *addresses)}
            if names & {_normal(each) for each in (*places(where), *where.get("addresses", ()))}:
                findings[node["id"]] = Finding(
                    "database-on-node",
                    ERROR,
                    f"Cloudera Manager's database is on {node['id']} itself ({_said(database)}, {_FILE}), "
                    "so the database is lost if that host fails",
                    "move the database to a separate host: stop the server first, then copy the database, "
                    f"change {_FILE} on both hosts, and start the server",
                    node["id"],
                )
    return list(findings.values())


def may_have_same_name(one, other):
    """Whether two of what ``named`` returned may be one database, if they are on one server."""
    types = {each["type"] for each in (one, other) if each.get("type")}
    return len(types) <= 1 and _may_be_same_name(one, other)


def _said(database, with_type=False):
    kind = f" ({database['type']})" if with_type and "type" in database else ""
    return f"{database['name']} at {database['host']}{kind}"


def _servers(database):
    """Each host and its port, which is ``None`` where neither the file nor the type tells it."""
    servers = database.get("servers", [] if database["host"] == _BY_URL else [database["host"]])
    default = jdbc.DEFAULT_PORTS.get(database.get("type"))
    found = (
        (re.fullmatch(r"(\[.*\]|[^:]*)(?::(\d+))?", each), each) for each in servers[:_MOST_SERVERS]
    )
    return [(m[1].strip("[]"), m[2] or default) if m else (each, default) for m, each in found]


def _normal(host):
    return (
        str(ipaddress.ip_address(host))
        if ip_addresses.is_address(host)
        else host.lower().rstrip(".")
    )


def _at_home(host, database):
    """What a host calls local is on that host."""
    if not any(map(_LOCAL.fullmatch, places(database))):
        return database
    servers = [
        f"[{host if _LOCAL.fullmatch(where) else where}]{f':{port}' if port else ''}"
        for where, port in _servers(database)
    ]
    home = {"servers": servers} if "servers" in database else {"host": servers[0]}
    return {**database, **home, "addresses": []}


def _may_be_same(one, other):
    """Unless it is certain that they are two: a host may have several names."""
    if len({each["type"] for each in (one, other) if each.get("type")}) > 1:
        return False
    if bool(place(one)) != bool(place(other)) and "type" in one:  # an alias may mean any
        return True
    return _may_be_same_name(one, other) and _may_share_a_server(one, other)


def _may_share_a_server(one, other):
    candidates = [
        (_normal(host), _normal(other_host))
        for host, port in _servers(one)
        for other_host, other_port in _servers(other)
        if not port or not other_port or port == other_port
    ]
    if not candidates:
        return not place(one)
    if any(host == other_host for host, other_host in candidates):
        return True
    addresses, others = _addresses(one), _addresses(other)
    if addresses and others:
        return bool(addresses & others)
    # A URL is copied, not typed: other hosts in it are another database
    in_urls = "servers" in one and "servers" in other
    return not in_urls or any(_may_be_same_host(*each) for each in candidates)


def _may_be_same_name(one, other):
    names = [one["name"], other["name"]]
    if one.get("type") == "oracle":  # a service is its SID with a domain, in any case
        return not all(names) or _is_short_form(*(name.lower() for name in names))
    return not all(names) or names[0] == names[1]


def _may_be_same_host(one, other):
    return ip_addresses.is_address(one) != ip_addresses.is_address(other) or _is_short_form(
        one, other
    )


def _is_short_form(one, other):
    return f"{one}.".startswith(f"{other}.") or f"{other}.".startswith(f"{one}.")


def _addresses(database):
    said = [*places(database), *database.get("addresses", ())]
    return {ipaddress.ip_address(each) for each in said if ip_addresses.is_address(each)}
