"""What Cloudera Manager Server needs of a host: its database, the driver, the files in its settings."""

from __future__ import annotations

import glob
import re
from functools import partial
from typing import Any

from _cmha.cloudera import database, java_options, jdbc
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import java_properties, shell_variables, tcp
from _cmha.util.deadline import call_all_within
from _cmha.util.secret_tags import make_tag

DIRECTORY = "/var/lib/cloudera-scm-server"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
DEFAULTS = "/etc/default/cloudera-scm-server"

_BUNDLED_DRIVERS = ("/opt/cloudera/cm/lib/{}-*.jar", "/usr/share/cmf/lib/{}-*.jar")
_URL = "orm.hibernate.connection.url"
_FILE_IN_URL = re.compile(
    r"[?&](sslrootcert|sslcert|sslkey|serverSslCert|\w+KeyStoreUrl)=(?:file:/*(?=/))?(/[^&\s]+)"
)
_USE_IN_URL = {"sslrootcert": "trust", "serverSslCert": "trust", "sslcert": "certificate"}
_OPTIONS_WITH_FILES = (".keyStore", ".trustStore", ".login.config", ".krb5.conf")
# Auto-TLS gives each host its own
_AUTO_TLS = {
    "cm-auto-host_keystore.jks": "key",
    "cm-auto-global_truststore.jks": "key",
    "cm-auto-host_cert_chain.pem": "certificate",
}


def read_settings(host: HostFiles, key: bytes | None) -> dict[str, Any]:
    properties, variables = _properties(host), read_variables(host)
    user = properties.get("orm.hibernate.connection.username") or properties.get("db.user")
    password = properties.get("orm.hibernate.connection.password") or properties.get("db.password")
    has_script = bool(properties.get("db.password_script"))
    named = database.named(host.text(PROPERTIES))
    return {
        "database": named,
        "user": user,
        "password": None if has_script or not user else make_tag(password or "", key),
        "driver": _driver(host, named.get("type") if named else None, variables),
        # Cloudera's scripts read no others; options may hold a keystore's password
        "variables": {
            name: make_tag(" ".join(sorted(value.split())), key)
            for name, value in variables.items()
            if name.startswith("CMF_")
        },
    }


def find_files(host: HostFiles) -> dict[str, Any]:
    properties = _properties(host)
    uses = {PROPERTIES: "settings"}
    for name, value in java_options.system_properties(host.text(DEFAULTS)).items():
        if name.endswith(_OPTIONS_WITH_FILES) and value.lstrip("=").startswith("/"):
            uses[value.lstrip("=")] = "option"
    for name, path in _FILE_IN_URL.findall(properties.get(_URL, "")):
        uses[path] = _USE_IN_URL.get(name, "key")
    script = properties.get("db.password_script", "").split()
    if script and script[0].startswith("/"):
        uses[script[0]] = "script"
    return {path: host.file(path, use) for path, use in uses.items()}


def find_auto_tls_files(host: HostFiles) -> dict[str, Any]:
    paths = {
        f"/var/lib/cloudera-scm-agent/agent-cert/{name}": use for name, use in _AUTO_TLS.items()
    }
    return {path: host.file(path, use) for path, use in paths.items()}


def try_database(host: HostFiles, seconds: float) -> dict[str, Any] | None:
    """Of several servers, one is enough."""
    named = database.named(host.text(PROPERTIES))
    tries = {
        f"{name}:{port}": partial(tcp.why_unreachable, name, int(port), seconds)
        for name, port in (_servers(named) if named else ())
        if port
    }
    if not tries:
        return None
    faults = call_all_within(seconds, tries)
    found = [faults.get(server, "no answer") for server in tries]
    return {"to": ",".join(tries), "fault": found[0] if all(found) else None}


def _servers(named: dict[str, Any]) -> list[tuple[str, str | None]]:
    written = (re.search(r":(\d+)$", each) for each in named.get("servers", [named["host"]]))
    default = jdbc.DEFAULT_PORTS.get(named.get("type", ""))
    return [
        (name, port[1] if port else default) for name, port in zip(database.places(named), written)
    ]


def resolve_database(host: HostFiles) -> list[str]:
    named = database.named(host.text(PROPERTIES))
    return [
        each for name in (database.places(named) if named else ()) for each in tcp.resolve(name)
    ]


def read_variables(host: HostFiles) -> dict[str, str]:
    return shell_variables.parse(host.text(DEFAULTS))


def is_computed(host: HostFiles, variable: str) -> bool:
    """Whether its value may come from a command or from the environment, which only a shell would know."""
    return re.search(rf"^[^#\n]*\b{variable}=.*[$`]", host.text(DEFAULTS), re.M) is not None


def _properties(host: HostFiles) -> dict[str, str]:
    values = java_properties.parse(host.text(PROPERTIES))
    return {name.removeprefix("com.cloudera.cmf."): value for name, value in values.items()}


def _driver(host: HostFiles, kind: str | None, variables: dict[str, str]) -> dict[str, Any] | None:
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
        bundled = glob.glob(glob.escape(host.root) + pattern.format(kind))
        paths += [path.removeprefix(host.root) for path in bundled]
    found = [{"path": path, "fault": host.file(path, "driver")["fault"]} for path in paths]
    nowhere = {"path": usual, "fault": f"isn't in CMF_JDBC_DRIVER_JAR of {DEFAULTS}"}
    return min(found, key=lambda each: each["fault"] is not None, default=nowhere)
