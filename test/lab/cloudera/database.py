"""With DATABASE=yes, the server's PostgreSQL or MariaDB, as db.properties names it.

psycopg2 and PyMySQL stand for the drivers.
"""

from __future__ import annotations

import functools
import os
import re
import subprocess
import threading
import zipfile
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

IS_USED = os.environ.get("DATABASE") == "yes"
PROPERTIES = Path("/etc/cloudera-scm-server/db.properties")
DRIVER_CLASSES = {"postgresql": "org.postgresql.Driver", "mysql": "com.mysql.jdbc.Driver"}

# Threads can't share a connection of PyMySQL
_ONE_QUERY = threading.Lock()


def query(statement: str, *values: str | None) -> tuple[Any, ...]:
    """Its first row; an empty one where it has none. As a pool does, it replaces a connection that broke."""
    if _is_closed(connect()):
        connect.cache_clear()
    connection = connect()
    with _ONE_QUERY, connection.cursor() as cursor:
        cursor.execute(statement, values)
        return tuple(cursor.fetchone() or ()) if cursor.description else ()


@functools.cache
def connect() -> Any:
    found = re.findall(
        r"^\s*com\.cloudera\.cmf\.(\S+?)\s*=[ \t]*(.*)", PROPERTIES.read_text(), re.M
    )
    settings = dict(found)
    _load_driver(settings["db.type"])
    url = settings.get("orm.hibernate.connection.url")
    url = url or f"jdbc:{settings['db.type']}://{settings['db.host']}/{settings['db.name']}"
    script = settings.get("db.password_script")
    password = _output(*script.split()) if script else settings["db.password"]
    log_in = _log_in_to_mariadb if settings["db.type"] == "mysql" else _log_in_to_postgresql
    return log_in(url.removeprefix("jdbc:"), settings["db.user"], password)


def _log_in_to_postgresql(url: str, user: str, password: str) -> Any:
    import psycopg2  # noqa: PLC0415  # only the hosts of these tests have it

    connection = psycopg2.connect(
        url, user=user, password=password, connect_timeout=5, tcp_user_timeout=3000
    )
    connection.autocommit = True
    return connection


def _log_in_to_mariadb(url: str, user: str, password: str) -> Any:
    import pymysql  # noqa: PLC0415  # only the hosts of these tests have it

    place = urlsplit(url)
    return pymysql.connect(
        host=place.hostname,
        port=place.port or 3306,
        database=place.path.removeprefix("/"),
        user=user,
        password=password,
        connect_timeout=5,
        read_timeout=5,
        autocommit=True,
    )


def _is_closed(connection: Any) -> bool:
    return bool(connection.closed) if hasattr(connection, "closed") else not connection.open


def check_schema() -> None:
    """A server refuses the schema of a newer release."""
    own = _output("dpkg-query", "--show", "--showformat=${Version}", "cloudera-manager-server")
    (schema,) = query("SELECT version FROM cm_version")
    if _release(own) < _release(schema):
        raise RuntimeError(f"the schema is that of {schema}, and this is {own}")


class ClaimRow:
    """See claim.py."""

    def read(self) -> str:
        return query("SELECT claim FROM cm_version")[0] or ""

    def write(self, text: str) -> None:
        query("UPDATE cm_version SET claim = %s", text)


def _load_driver(kind: str) -> None:
    name, usual = DRIVER_CLASSES[kind], f"/usr/share/java/{kind}-connector-java.jar"
    for path in os.environ.get("CMF_JDBC_DRIVER_JAR", usual).split(":"):
        if zipfile.is_zipfile(path):
            with zipfile.ZipFile(path) as jar:
                if f"{name.replace('.', '/')}.class" in jar.namelist():
                    return
    raise RuntimeError(f"ClassNotFoundException: {name}")


def _release(version: str) -> list[int]:
    return [int(each) for each in version.split(".")[:2]]


def _output(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()
