"""What Cloudera Manager Server needs of a host: its database, the driver, the files in its settings."""

from __future__ import annotations

import glob
import re
import shutil
import subprocess
import zipfile
from collections.abc import Callable
from functools import partial

from _cmha.cloudera import database, hang_ups, java_options, java_words, jdbc
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import java_properties, patient_glob, regular_file, shell_variables, tcp
from _cmha.util.deadline import need_all_within
from _cmha.util.host_facts import Database, Driver, File, Reach, Server
from _cmha.util.secret_tags import make_options_tag, make_tag

DIRECTORY = "/var/lib/cloudera-scm-server"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
DEFAULTS = "/etc/default/cloudera-scm-server"
KEYSTORE = "/var/lib/cloudera-scm-agent/agent-cert/cm-auto-host_keystore.jks"

_BUNDLED_DRIVERS = ("/opt/cloudera/cm/lib/{}-*.jar", "/usr/share/cmf/lib/{}-*.jar")
URL = "orm.hibernate.connection.url"
_FILE_IN_URL = re.compile(
    r"[?&](sslrootcert|sslcert|sslkey|serverSslCert|\w+KeyStoreUrl)=(?:file:/*(?=/))?(/[^&\s]+)"
)
# After a wrong or lost separator, a path goes on with the next option, which may be the password
_PATH = re.compile(r"(/[\w./+@~-]*)(?:[;?,][\w.-]+=.*)?")
# PROXY[USER] logs in as USER
_ORACLE_USER = re.compile(r"[^[]*\[([\w$#]+)\]|([\w$#]+)")
_PATH_VARIABLES = ("JAVA_HOME", "CMF_JDBC_DRIVER_JAR")
_NEXT_COMMAND = re.compile(r"[\n;&|].*|\s[^=]*=.*|=.*", re.DOTALL)
# Of a file with which the server may start all the same
WINDOWS_LINE_ENDS = "has Windows line ends (CR LF)"
_MOST_FILES_IN_URL = 16
_USE_IN_URL = {"sslrootcert": "trust", "serverSslCert": "trust", "sslcert": "certificate"}
_JAVA_AGENT = re.compile(r"-(?:javaagent|agentpath):(/[^=]+)(?:=|$)")
_SOURCE = re.compile(r"^(?:[^#\n]*[ \t;&])?(?:\.|source)[ \t]", re.M)
_OPTIONS_WITH_FILES = (".keyStore", ".trustStore", ".login.config", ".krb5.conf")
# Auto-TLS gives each host its own
_AUTO_TLS = {
    "cm-auto-host_keystore.jks": "key",
    "cm-auto-global_truststore.jks": "key",
    "cm-auto-host_cert_chain.pem": "certificate",
    "cm-auto-global_cacerts.pem": "trust",
}


def read_settings(host: HostFiles, key: bytes | None) -> Server:
    properties, variables = read_properties(host), read_variables(host)
    user, password = find_login(properties)
    named = read_database(host)
    tag = make_tag(password, key) if key and user and password is not None else None
    return {
        "database": named,
        "user": user,
        "password": tag,
        "driver": _driver(host, named.get("type") if named else None, variables),
        "reads_more": bool(_SOURCE.search(host.settings(DEFAULTS))),
        # Cloudera's scripts read no others; options may hold a keystore's password
        "variables": {
            name: make_options_tag(name, value, key)
            for name, value in variables.items()
            if name.startswith("CMF_")
        },
    }


def find_login(properties: dict[str, str]) -> tuple[str | None, str | None]:
    """The user and its password; ``None`` for one that a script prints."""
    user = properties.get("orm.hibernate.connection.username") or properties.get("db.user")
    password = properties.get("orm.hibernate.connection.password") or properties.get("db.password")
    return user, None if properties.get("db.password_script") else password or ""


def read_oracle_schema(host: HostFiles) -> str | None:
    """As ``name_oracle_schema`` of the start guard. ``None`` with another database."""
    named, properties = read_database(host), read_properties(host)
    if not named or named.get("type") != "oracle":
        return None
    written = properties.get("orm.hibernate.default_schema") or find_login(properties)[0]
    found = _ORACLE_USER.fullmatch((written or "").strip())
    return (found[1] or found[2]).upper() if found else None


def find_files(host: HostFiles) -> dict[str, File]:
    properties = read_properties(host)
    options = java_options.split(host.settings(DEFAULTS))
    named = [(found[1], "agent") for found in map(_JAVA_AGENT.match, options) if found]
    for name, value in java_options.system_properties(host.settings(DEFAULTS)).items():
        if name.endswith(_OPTIONS_WITH_FILES):
            named.append((value.lstrip("="), "option"))
    for name, value in _FILE_IN_URL.findall(properties.get(URL, ""))[:_MOST_FILES_IN_URL]:
        named.append((value, _USE_IN_URL.get(name, "key")))
    named += [(word, "script") for word in properties.get("db.password_script", "").split()[:1]]
    uses = {PROPERTIES: "settings", DEFAULTS: "variables"}
    uses.update({path[1]: use for text, use in named if (path := _PATH.fullmatch(text))})
    # an init script reads its variables as root
    files = {path: host.file(path, use, by_root=path == DEFAULTS) for path, use in uses.items()}
    files[DEFAULTS]["fault"] = files[DEFAULTS]["fault"] or find_fault_of_defaults(host)
    return files


def find_fault_of_defaults(host: HostFiles) -> str | None:
    text = (host.read(DEFAULTS, regular_file.SETTINGS_BYTES) or b"").decode(errors="replace")
    if _has_windows_line_ends(text):
        is_fatal = _is_broken_by_line_ends(text, read_database(host))
        return f"{WINDOWS_LINE_ENDS} that break it" if is_fatal else WINDOWS_LINE_ENDS
    if _has_syntax_error(text):
        return "has a syntax error"
    words = java_words.read(java_options.split_variables(_parse_variables(text)))
    options = (each.text for each in words if each.name)
    sizes = (each for each in options if re.fullmatch(r"-Xm[sx][\w.]+", each))
    wrong = next((each for each in sizes if not re.fullmatch(r"\d+[kmgt]?", each[4:], re.I)), None)
    return f"has the invalid option {wrong}" if wrong else None


def _has_syntax_error(script: str) -> bool:
    if not (bash := shutil.which("bash")):
        return False
    only_parse = partial(subprocess.run, [bash, "-n"], capture_output=True, check=False, env={})
    return only_parse(input=script.encode()).returncode != 0


def _has_windows_line_ends(text: str) -> bool:
    """Of the defaults file. In a comment they do no harm."""
    return re.search(r"^[^#\n]*\r$", text, re.M) is not None


def _is_broken_by_line_ends(text: str, named: Database | None) -> bool:
    """To the shell, a carriage return is a letter of the line's last word."""
    variables = shell_variables.parse(text)
    options = [each for each in java_options.split(text) if not each.startswith("-D")]
    listed = variables.get("CMF_JDBC_DRIVER_JAR", "").split(":")
    jars = [each for each in listed if named and named.get("type", "") in each]
    words = (*options, *jars, variables.get("JAVA_HOME", ""))
    return _has_syntax_error(text) or any("\r" in each for each in words)


def find_auto_tls_files(host: HostFiles) -> dict[str, File]:
    paths = {
        f"/var/lib/cloudera-scm-agent/agent-cert/{name}": use for name, use in _AUTO_TLS.items()
    }
    return {path: host.file(path, use) for path, use in paths.items()}


def try_database(
    host: HostFiles, seconds: float, is_suspected: bool = False, lookup_seconds: float = 0
) -> Reach | None:
    """Of several servers, one is enough. ``is_suspected``: see ``hang_ups``."""
    servers = _with_ports(host)
    tries = _tries(servers, seconds, lookup_seconds)
    if not tries:
        return None
    faults = need_all_within(
        lookup_seconds + seconds + 1, tries, is_enough=lambda fault: fault is None
    )
    found = [faults.get(server, tcp.LATE_LOOKUP) for server in tries]
    fault = tcp.LATE_LOOKUP if tcp.LATE_LOOKUP in found else found[0]
    if found == [None] and hang_ups.ask(*servers[0], is_suspected):
        return {"to": ",".join(tries), "fault": tcp.HANGS_UP}
    return {"to": ",".join(tries), "fault": fault if all(found) else None}


def try_each_server(host: HostFiles, seconds: float) -> dict[str, bool]:
    """Of a database with several servers, by address whether it takes a connection. One whose name server is
    late is left out."""
    tries = _tries(_with_ports(host), seconds)
    faults = need_all_within(seconds + 1, tries) if len(tries) > 1 else {}
    return {to: fault is None for to, fault in faults.items() if fault != tcp.LATE_LOOKUP}


def _with_ports(host: HostFiles) -> list[tuple[str, int]]:
    named = read_database(host)
    return [(name, int(port)) for name, port in (list_servers(named) if named else ()) if port]


def _tries(
    servers: list[tuple[str, int]], seconds: float, lookup_seconds: float = 0
) -> dict[str, Callable[[], str | None]]:
    return {
        f"{name}:{port}": partial(tcp.why_unreachable, name, port, seconds, lookup_seconds)
        for name, port in servers
    }


def list_servers(named: Database) -> list[tuple[str, str | None]]:
    written = (re.search(r":(\d+)$", each) for each in named.get("servers", [named["host"]]))
    default = jdbc.DEFAULT_PORTS.get(named.get("type", ""))
    return [
        (name, port[1] if port else default) for name, port in zip(database.places(named), written)
    ]


def resolve_database(host: HostFiles) -> list[str]:
    named = read_database(host)
    return [
        each for name in (database.places(named) if named else ()) for each in tcp.resolve(name)
    ]


def read_variables(host: HostFiles) -> dict[str, str]:
    return _parse_variables(host.settings(DEFAULTS))


def _parse_variables(text: str) -> dict[str, str]:
    """After a misplaced quote, a path would take in the next command, which may have a password."""
    return {
        name: _NEXT_COMMAND.sub("", value) if name in _PATH_VARIABLES else value
        for name, value in shell_variables.parse(text).items()
    }


def is_computed(host: HostFiles, variable: str) -> bool:
    """Whether its value may come from a command or from the environment, which only a shell would know."""
    values = re.findall(rf"^[^#\n]*?\b{variable}=(.*)", host.settings(DEFAULTS), re.M)
    return any("$" in value or "`" in value for value in values)


def read_database(host: HostFiles) -> Database | None:
    named: Database | None
    named = database.named(host.settings(PROPERTIES, java_properties.ENCODING))
    return named


def read_properties(host: HostFiles) -> dict[str, str]:
    values = java_properties.parse(host.settings(PROPERTIES, java_properties.ENCODING))
    return {name.removeprefix("com.cloudera.cmf."): value for name, value in values.items()}


def _driver(host: HostFiles, kind: str | None, variables: dict[str, str]) -> Driver | None:
    """The first place where the server finds a driver; else the first where it looks, with its fault."""
    if kind not in jdbc.DEFAULT_PORTS or is_computed(host, "CMF_JDBC_DRIVER_JAR"):
        return None
    usual = f"/usr/share/java/{kind}-connector-java.jar"
    listed = variables.get("CMF_JDBC_DRIVER_JAR", usual).split(":")
    if any("*" in path for path in listed):
        return None
    others = [each for each in jdbc.DEFAULT_PORTS if each != kind]
    paths = [path for path in listed if path and not any(each in path for each in others)]
    for pattern in _BUNDLED_DRIVERS:
        bundled = patient_glob.glob(glob.escape(host.root) + pattern.format(kind))
        paths += [path.removeprefix(host.root) for path in bundled]
    found: list[Driver] = [
        {
            "path": path,
            "fault": host.file(path, "driver")["fault"],
            "loads": _loads(host, path, kind),
        }
        for path in paths
    ]
    nowhere: Driver = {"path": usual, "fault": f"isn't in CMF_JDBC_DRIVER_JAR of {DEFAULTS}"}
    return min(found, key=lambda each: (bool(each["fault"]), not each["loads"]), default=nowhere)


def _loads(host: HostFiles, path: str, kind: str) -> bool:
    """Whether it is a whole jar, with a driver of this kind."""
    try:
        with regular_file.open_binary(host.root + path) as file, zipfile.ZipFile(file) as jar:
            names = jar.namelist()
    except (OSError, ValueError, zipfile.BadZipFile):
        return False
    drivers = (name for name in names if name.endswith("Driver.class"))
    return any(kind in map(jdbc.type_of, name.split("/")) for name in drivers)
