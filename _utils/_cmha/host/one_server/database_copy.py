"""The copy of a PostgreSQL or MySQL database to another host, with that database's own clients."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from _cmha.cloudera import jdbc
from _cmha.host.one_server import directories, terminal
from _cmha.host.one_server.terminal import Refusal

_DUMPS = "/root"
_BY_HAND = "or move the database by hand; see step 5"
_ADDRESS = re.compile(r"(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9_.-]+))(?::([0-9]+))?")
# Each new database has these, and only an administrator may create or describe them
_BUILT_IN = re.compile(
    r"\d+; \d+ \d+ (SCHEMA - public|COMMENT - (SCHEMA public|EXTENSION \S+)"
    r"|(EXTENSION|PROCEDURAL LANGUAGE) - plpgsql)( \S*)? *"
)
_POSTGRESQL_TABLES = """
    SELECT count(*) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE relkind IN ('r', 'p') AND nspname <> 'information_schema' AND nspname !~ '^pg_'
    AND c.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')"""
_MYSQL_TABLES = "SELECT count(*) FROM information_schema.tables WHERE table_schema = database()"
_MYSQL_PROGRAMS = """
    SELECT routine_name FROM information_schema.routines WHERE routine_schema = database()
    UNION SELECT event_name FROM information_schema.events WHERE event_schema = database()"""


class Address(NamedTuple):
    host: str
    port: str | None

    @classmethod
    def parse(cls, text: str) -> Address:
        found = _ADDRESS.fullmatch(text)
        if not found:
            raise Refusal("a database host must be written as HOST, HOST:PORT or [IPV6]:PORT")
        return cls(found[1] or found[2], found[3])

    def __str__(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{host}:{self.port}" if self.port else host


@dataclass(frozen=True)
class Login:
    type: str
    name: str
    user: str
    password: str = field(repr=False)

    @classmethod
    def of(cls, kind: str, name: str, user: str, password: str | None) -> Login:
        """Asks for a password that isn't given."""
        if jdbc.type_of(kind) not in _COPIES:
            raise Refusal(
                f"the database's type is {kind or 'not set'}, but must be postgresql, mysql or mariadb. "
                "Move it by hand; see step 5"
            )
        prompt = f"Password of {user} for the database {name}: "
        return cls(jdbc.type_of(kind), name, user, password or terminal.ask_password(prompt))


class Copy:
    """What the two kinds of database have in common."""

    clients: tuple[str, ...]
    dumpers: tuple[str, ...]
    tables_query: str

    def __init__(self, login: Login, old: Address, new: Address) -> None:
        self.login, self.old, self.new = login, old, new
        self.client, self.dumper = _find_program(*self.clients), _find_program(*self.dumpers)

    def check(self) -> None:
        """All that takes no time."""
        name = self.login.name
        advice = "Check that the database is running, and check the password"
        if self._count_tables(self.old, advice) == "0":
            raise Refusal(
                f"the database {name} on {self.old} has no tables, so there is nothing to copy. "
                "Check its name"
            )
        advice = "Create the database and the user, and grant access from this host"
        if self._count_tables(self.new, advice) != "0":
            raise Refusal(
                f"the database {name} on {self.new} is not empty, and was not changed. If it only holds "
                "data from a test or a failed copy, drop it and create it again"
            )
        self._need_nothing_left_behind()

    def rehearse(self) -> int:
        """Reads all that the dump will read, and stores none of it. Returns the size of the dump."""
        with subprocess.Popen(["wc", "-c"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as count:
            self._dump(count.stdin)
            size = int(count.communicate()[0])
        directories.need_room([(_DUMPS, directories.Size(size, 1))], "the database's dump")
        return size

    def carry_out(self) -> None:
        name = re.sub(r"[^\w.-]", "_", self.login.name)
        prefix = f"{name}-{time.strftime('%Y%m%d-%H%M%S')}-"
        descriptor, dump = tempfile.mkstemp(".dump", prefix, _DUMPS)
        terminal.say(
            f"copying the database {self.login.name} from {self.old} to {self.new}, "
            f"using the dump file {dump}"
        )
        with directories.removed_on_failure(dump), os.fdopen(descriptor, "wb") as file:
            self._dump(file)
            self._restore(dump)

    def _count_tables(self, address: Address, advice: str) -> str:
        done = self._query(address, self.tables_query)
        if done.returncode:
            raise Refusal(
                f"{self.login.user} can't log in to the database {self.login.name} on {address} "
                f"({terminal.describe_failure(done)}). {advice}"
            )
        return done.stdout.strip()

    def _need(self, done: subprocess.CompletedProcess[str], action: str, address: Address) -> None:
        if done.returncode:
            raise Refusal(
                f"{self.login.user} can't {action} the database {self.login.name} on {address} "
                f"({terminal.describe_failure(done)}). Fix that and run this command again, {_BY_HAND}"
            )

    def _query(self, address: Address, query: str) -> subprocess.CompletedProcess[str]:
        raise NotImplementedError

    def _need_nothing_left_behind(self) -> None:
        raise NotImplementedError

    def _dump(self, file: Any) -> None:
        raise NotImplementedError

    def _restore(self, dump: str) -> None:
        raise NotImplementedError


class _PostgreSQL(Copy):
    clients, dumpers, tables_query = ("psql",), ("pg_dump",), _POSTGRESQL_TABLES

    def _run(
        self, program: str, address: Address, *words: str, **options: Any
    ) -> subprocess.CompletedProcess[str]:
        return terminal.attempt(
            program,
            *_list_address_options(address),
            f"--username={self.login.user}",
            "--no-password",
            f"--dbname={self.login.name}",
            *words,
            env={**os.environ, "PGPASSWORD": self.login.password, "PGCONNECT_TIMEOUT": "30"},
            **options,
        )

    def _query(self, address: Address, query: str) -> subprocess.CompletedProcess[str]:
        words = ("--no-psqlrc", "--no-align", "--tuples-only", f"--command={query}")
        return self._run(self.client, address, *words)

    def _need_nothing_left_behind(self) -> None:
        """A dump lacks the settings of the user and of the database."""
        old, new = (
            self._query(each, "SHOW search_path").stdout.strip() for each in (self.old, self.new)
        )
        if old.replace(" ", "") != new.replace(" ", ""):
            raise Refusal(
                f"search_path is {old} on {self.old}, but {new} on {self.new}, so the tables might not be "
                f'found there. In the new database, run: ALTER ROLE "{self.login.user}" '
                f'IN DATABASE "{self.login.name}" SET search_path = {old}'
            )

    def rehearse(self) -> int:
        """Also creates all objects on the new host, in a transaction that is rolled back."""
        with tempfile.TemporaryDirectory() as own:
            dump, script = f"{own}/schema.dump", Path(own, "schema.sql")
            with open(dump, "wb") as file:
                self._dump(file, "--schema-only")
            terminal.run("pg_restore", *_select_objects(dump, own), f"--file={script}", dump)
            trial = f"BEGIN;\n{script.read_text(errors='surrogateescape')}\nROLLBACK;\n"
        words = ("--no-psqlrc", "--set=ON_ERROR_STOP=1")
        self._need(self._run(self.client, self.new, *words, input=trial), "restore", self.new)
        return super().rehearse()

    def _dump(self, file: Any, *words: str) -> None:
        done = self._run(self.dumper, self.old, "--format=custom", *words, stdout=file)
        self._need(done, "dump", self.old)

    def _restore(self, dump: str) -> None:
        with tempfile.TemporaryDirectory() as own:
            words = (*_select_objects(dump, own), "--single-transaction", dump)
            self._need(self._run("pg_restore", self.new, *words), "restore", self.new)


def _select_objects(dump: str, directory: str) -> list[str]:
    """The options of pg_restore for all schemas and large objects. It gets a list in this directory."""
    entries = terminal.run("pg_restore", "--list", dump).splitlines(keepends=True)
    wanted = "".join(each for each in entries if not _BUILT_IN.fullmatch(each.rstrip("\n")))
    Path(directory, "list").write_text(wanted, errors="surrogateescape")
    return [f"--use-list={directory}/list", "--no-owner", "--no-privileges", "--no-tablespaces"]


class _MySQL(Copy):
    clients, dumpers = ("mariadb", "mysql"), ("mariadb-dump", "mysqldump")
    tables_query = _MYSQL_TABLES

    def _run(
        self, program: str, address: Address, *words: str, **options: Any
    ) -> subprocess.CompletedProcess[str]:
        return terminal.attempt(
            program,
            "--no-defaults",  # root's own option file would override the password
            "--protocol=TCP",
            *_list_address_options(address),
            f"--user={self.login.user}",
            "--default-character-set=utf8mb4",
            *words,
            self.login.name,
            env={**os.environ, "MYSQL_PWD": self.login.password},
            **options,
        )

    def _query(self, address: Address, query: str) -> subprocess.CompletedProcess[str]:
        words = ("--batch", "--skip-column-names", f"--execute={query}")
        return self._run(self.client, address, *words)

    def _need_nothing_left_behind(self) -> None:
        """Only an administrator could restore these, since each names its definer."""
        if names := self._query(self.old, _MYSQL_PROGRAMS).stdout.split():
            raise Refusal(
                f"the database {self.login.name} on {self.old} has stored routines or events, such as "
                f"{names[0]}, which this command can't copy. Drop them, {_BY_HAND}"
            )

    def _dump(self, file: Any) -> None:
        words = ["--single-transaction", "--no-tablespaces", "--hex-blob"]
        # Only MySQL has this option. Without it, only an administrator could restore the dump.
        if "--set-gtid-purged" in terminal.attempt(self.dumper, "--help").stdout:
            words.append("--set-gtid-purged=OFF")
        self._need(self._run(self.dumper, self.old, *words, stdout=file), "dump", self.old)

    def _restore(self, dump: str) -> None:
        with open(dump, "rb") as file:
            self._need(self._run(self.client, self.new, stdin=file), "restore", self.new)


_COPIES: dict[str, type[Copy]] = {"postgresql": _PostgreSQL, "mysql": _MySQL}


def prepare(login: Login, old: Address, new: Address) -> Copy:
    """A copy that has passed its ``check``."""
    copy = _COPIES[login.type](login, old, new)
    copy.check()
    return copy


def _list_address_options(address: Address) -> list[str]:
    return [f"--host={address.host}", *([f"--port={address.port}"] if address.port else [])]


def _find_program(*names: str) -> str:
    for name in names:
        if shutil.which(name):
            return name
    raise Refusal(f"{names[0]} is not installed. Install the database's client package")
