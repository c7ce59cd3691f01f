"""With DATABASE=yes, the server's PostgreSQL, as db.properties names it. psycopg2 stands for the driver."""

from __future__ import annotations

import functools
import os
import re
import subprocess
import zipfile
from pathlib import Path
from typing import Any

IS_USED = os.environ.get("DATABASE") == "yes"
PROPERTIES = Path("/etc/cloudera-scm-server/db.properties")
DRIVERS = "/usr/share/java/postgresql-connector-java.jar"


def query(statement: str, *values: str | None) -> tuple[Any, ...]:
    """Its first row; an empty one where it has none. As a pool does, it replaces a connection that broke."""
    if connect().closed:
        connect.cache_clear()
    with connect().cursor() as cursor:
        cursor.execute(statement, values)
        return tuple(cursor.fetchone() or ()) if cursor.description else ()


@functools.cache
def connect() -> Any:
    import psycopg2  # noqa: PLC0415  # only the hosts of these tests have it

    found = re.findall(
        r"^\s*com\.cloudera\.cmf\.(\S+?)\s*=[ \t]*(.*)", PROPERTIES.read_text(), re.M
    )
    settings = dict(found)
    _load_driver(settings["db.type"])
    url = settings.get("orm.hibernate.connection.url")
    url = url or f"jdbc:{settings['db.type']}://{settings['db.host']}/{settings['db.name']}"
    script = settings.get("db.password_script")
    password = _output(*script.split()) if script else settings["db.password"]
    connection = psycopg2.connect(
        url.removeprefix("jdbc:"),
        user=settings["db.user"],
        password=password,
        connect_timeout=5,
        tcp_user_timeout=3000,
    )
    connection.autocommit = True
    return connection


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
    for path in os.environ.get("CMF_JDBC_DRIVER_JAR", DRIVERS).split(":"):
        if zipfile.is_zipfile(path):
            with zipfile.ZipFile(path) as jar:
                if f"org/{kind}/Driver.class" in jar.namelist():
                    return
    raise RuntimeError(f"ClassNotFoundException: org.{kind}.Driver")


def _release(version: str) -> list[int]:
    return [int(each) for each in version.split(".")[:2]]


def _output(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()
