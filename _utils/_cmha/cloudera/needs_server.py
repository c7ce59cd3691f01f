"""What Cloudera Manager Server needs of a host: its database, the driver, the files in its settings."""

from __future__ import annotations

import contextlib
import glob
import re
import shlex
from typing import Any

from _cmha.cloudera import database
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import tcp
from _cmha.util.secret_tags import make_tag

DIRECTORY = "/var/lib/cloudera-scm-server"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
DEFAULTS = "/etc/default/cloudera-scm-server"

_PORTS = {"mysql": 3306, "postgresql": 5432, "oracle": 1521}
_BUNDLED_DRIVERS = ("/opt/cloudera/cm/lib/{}-*.jar", "/usr/share/cmf/lib/{}-*.jar")
_URL = "orm.hibernate.connection.url"
_FILE_IN_URL = re.compile(
    r"[?&](sslrootcert|sslcert|sslkey|serverSslCert|\w+KeyStoreUrl)=(?:file:/*(?=/))?(/[^&\s]+)"
)
_USE_IN_URL = {"sslrootcert": "trust", "serverSslCert": "trust", "sslcert": "certificate"}
_FILE_IN_OPTIONS = re.compile(
    r"-D[\w.]+\.(?:keyStore|trustStore|login\.config|krb5\.conf)==?(/[^\s\"'$]+)(?![^\s\"'])"
)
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
    return {
        "database": database.named(host.text(PROPERTIES)),
        "kind": _kind(properties),
        "user": user,
        "password": None if has_script or not user else make_tag(password or "", key),
        "driver": _driver(host, _kind(properties), variables),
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
    for value in read_variables(host).values():
        uses.update(dict.fromkeys(_FILE_IN_OPTIONS.findall(value), "option"))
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
    named = database.named(host.text(PROPERTIES))
    name = database.place(named) if named else None
    if not name:
        return None
    written = re.search(r":(\d+)$", named["host"])
    port = int(written[1]) if written else _PORTS.get(_kind(_properties(host)) or "")
    return (
        {"to": f"{name}:{port}", "fault": tcp.why_unreachable(name, port, seconds)}
        if port
        else None
    )


def resolve_database(host: HostFiles) -> list[str]:
    named = database.named(host.text(PROPERTIES))
    name = database.place(named) if named else None
    return tcp.resolve(name) if name else []


def read_variables(host: HostFiles) -> dict[str, str]:
    """What the file assigns, without running it. A value that builds on itself keeps both parts."""
    found: dict[str, str] = {}
    with contextlib.suppress(ValueError):  # a quote that isn't closed
        for word in shlex.split(host.text(DEFAULTS).replace("\\\n", ""), comments=True):
            name, equals, value = word.partition("=")
            if equals and name.isidentifier():
                before = found.get(name, "")
                found[name] = value.replace(f"${{{name}}}", before).replace(f"${name}", before)
    return found


def _properties(host: HostFiles) -> dict[str, str]:
    text = re.sub(r"\\\r?\n[ \t]*", "", host.text(PROPERTIES))
    pairs = re.findall(
        r"^[ \t]*com\.cloudera\.cmf\.([\w.]+)[ \t]*[=: \t][ \t]*([^\r\n]*)", text, re.M
    )
    return {name: re.sub(r"\\(.)", r"\1", value) for name, value in pairs}


def _kind(properties: dict[str, str]) -> str | None:
    in_url = re.match(r"jdbc:(\w+):", properties.get(_URL, ""))
    kind = in_url[1] if in_url else properties.get("db.type", "").strip().lower()
    kind = "mysql" if kind == "mariadb" else kind
    return kind if kind in _PORTS else None


def _driver(host: HostFiles, kind: str | None, variables: dict[str, str]) -> dict[str, Any] | None:
    """The first place where the server finds a driver; else the first where it looks, with its fault."""
    if kind is None:
        return None
    usual = f"/usr/share/java/{kind}-connector-java.jar"
    listed = variables.get("CMF_JDBC_DRIVER_JAR", usual).split(":")
    if any("$" in path or "*" in path for path in listed):
        return None
    others = [each for each in ("mysql", "oracle", "postgresql") if each != kind]
    paths = [path for path in listed if path and not any(each in path for each in others)]
    for pattern in _BUNDLED_DRIVERS:
        bundled = glob.glob(glob.escape(host.root) + pattern.format(kind))
        paths += [path.removeprefix(host.root) for path in bundled]
    found = [{"path": path, "fault": host.file(path, "driver")["fault"]} for path in paths]
    nowhere = {"path": usual, "fault": f"isn't in CMF_JDBC_DRIVER_JAR of {DEFAULTS}"}
    return min(found, key=lambda each: each["fault"] is not None, default=nowhere)
