"""The copy of a PostgreSQL or MySQL database to another host, with that database's own clients."""

from __future__ import annotations

import contextlib
import math
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any, NamedTuple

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
# A statement for each setting of the database, and for each that the user has in it. With FROM CURRENT,
# the server itself quotes a value that is a list. A database that was frozen for the move isn't meant to
# stay read-only.
_POSTGRESQL_SETTINGS = """
    SELECT DISTINCT ON (setrole, name) format(
        'SELECT set_config(%L, %L, true); ALTER %s DATABASE %I SET %I FROM CURRENT;',
        name, substr(setting, length(name) + 2),
        CASE WHEN setrole <> 0 THEN format('ROLE %I IN', session_user) END, current_database(), name)
    FROM (SELECT *, split_part(setting, '=', 1) AS name
        FROM (SELECT *, unnest(setconfig) AS setting FROM pg_db_role_setting) AS listed) AS named
    WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user))
    AND (setdatabase <> 0 OR setrole <> 0) AND name <> 'default_transaction_read_only'
    ORDER BY setrole, name, setdatabase DESC"""
# The path of the whole server, which no statement above brings along
_POSTGRESQL_COMMON_PATH = """
    SELECT setting FROM pg_settings
    WHERE name = 'search_path' AND source NOT IN ('database', 'user', 'database user')"""
# For sed
_WITHOUT_COMMIT = ("-e", "1i BEGIN;", "-e", "/^COMMIT;$/d")
_AS_SCRIPT = ("--no-psqlrc", "--set=ON_ERROR_STOP=1")
_MYSQL_OWN_TABLES = "FROM information_schema.tables WHERE table_schema = database()"
_MYSQL_LEFT_BEHIND = f"""
    SELECT routine_name FROM information_schema.routines WHERE routine_schema = database()
    UNION SELECT event_name FROM information_schema.events WHERE event_schema = database()
    UNION SELECT table_name {_MYSQL_OWN_TABLES} AND table_type = 'SYSTEM VERSIONED'"""
_MYSQL_DROPS = f"""
    SELECT concat(
        if(table_type = 'VIEW', 'DROP VIEW `', 'DROP TABLE `'), replace(table_name, '`', '``'), '`;')
    {_MYSQL_OWN_TABLES}"""
# For sed. Only an administrator may name another definer, so views and triggers go to the user who
# restores them. No row of a dump begins with a comment.
_WITHOUT_DEFINERS = r"/^\/\*!500(03|13) /s/DEFINER=(`[^`]*`)+(@(`[^`]*`)+)?//"
# The most that MySQL and MariaDB allow. Their clients' own limits are far lower.
_LARGEST_PACKET = "--max-allowed-packet=1G"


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
        """Dumps and restores all, and leaves the new database as it was. Returns the size of the dump."""
        # The running server may need the room, so a first dump is only measured
        with subprocess.Popen(["wc", "-c"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as count:
            self._dump(count.stdin)
            size = int(count.communicate()[0])
        directories.need_room([(_DUMPS, directories.Size(size, 1))], "the database's dump")
        with tempfile.NamedTemporaryFile(prefix="cmha-trial-", suffix=".dump", dir=_DUMPS) as file:
            self._dump(file)
            self._try_restore(file.name)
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

    def _read(self, address: Address, query: str) -> str:
        done = self._query(address, query)
        self._need(done, "read", address)
        return done.stdout.strip()

    def _query(self, address: Address, query: str) -> subprocess.CompletedProcess[str]:
        raise NotImplementedError

    def _need_nothing_left_behind(self) -> None:
        raise NotImplementedError

    def _dump(self, file: Any) -> None:
        raise NotImplementedError

    def _try_restore(self, dump: str) -> None:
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
        self._need_room_for_characters()
        self._need_same_search_path()
        self._copy_settings("ROLLBACK")

    def _need_room_for_characters(self) -> None:
        """Today's rows may fit into another encoding, but not those that the server writes later."""
        old, new = (self._read(each, "SHOW server_encoding") for each in (self.old, self.new))
        if new not in (old, "UTF8"):
            raise Refusal(
                f"the database {self.login.name} has the encoding {old} on {self.old}, but {new} on "
                f"{self.new}, which can't hold the same characters. Drop the new database, and create it "
                f"again with: TEMPLATE template0 ENCODING '{old}'"
            )

    def _need_same_search_path(self) -> None:
        old = self._read(self.old, _POSTGRESQL_COMMON_PATH)
        new = self._read(self.new, "SHOW search_path")
        if old and old.replace(" ", "") != new.replace(" ", ""):
            raise Refusal(
                f"search_path is {old} on {self.old}, but {new} on {self.new}, so the tables might not be "
                f'found there. In the new database, run: ALTER ROLE "{self.login.user}" '
                f'IN DATABASE "{self.login.name}" SET search_path = {old}'
            )

    def _copy_settings(self, end: str) -> None:
        """A dump lacks them. ``end`` ends the transaction."""
        old, new = (self._list_settings(each) for each in (self.old, self.new))
        statements = [each for each in old if each not in new]
        script = "\n".join(["SET client_encoding = UTF8;", "BEGIN;", *statements, f"{end};"])
        done = self._run(self.client, self.new, *_AS_SCRIPT, input=script)
        if done.returncode:
            raise Refusal(
                f"{self.login.user} can't copy a setting of the database {self.login.name} to {self.new} "
                f"({terminal.describe_failure(done)}). Have an administrator make the same setting there, "
                f"or remove it on {self.old}. To list the settings, run \\drds in psql"
            )

    def _list_settings(self, address: Address) -> list[str]:
        """In hexadecimal digits, since a value may have line ends and be in any encoding."""
        query = f"""
            SELECT encode(convert_to(statement, 'UTF8'), 'hex')
            FROM ({_POSTGRESQL_SETTINGS}) AS statements (statement)"""
        return [bytes.fromhex(each).decode() for each in self._read(address, query).split()]

    def _dump(self, file: Any) -> None:
        """In the new encoding, since a restore takes the bytes of SQL_ASCII unchecked."""
        words = ("--format=custom", f"--encoding={self._read(self.new, 'SHOW server_encoding')}")
        done = self._run(self.dumper, self.old, *words, stdout=file)
        self._need(done, "dump", self.old)

    def _try_restore(self, dump: str) -> None:
        """In a transaction that is never committed."""
        with tempfile.TemporaryDirectory() as own, contextlib.ExitStack() as pipes:
            words = (*_select_objects(dump, own), "--single-transaction", "--file=/dev/stdout")
            script = pipes.enter_context(_output_of("pg_restore", *words, dump))
            trial = pipes.enter_context(_output_of("sed", *_WITHOUT_COMMIT, stdin=script))
            done = self._run(self.client, self.new, *_AS_SCRIPT, stdin=trial)
            self._need(done, "restore", self.new)

    def _restore(self, dump: str) -> None:
        with tempfile.TemporaryDirectory() as own:
            words = (*_select_objects(dump, own), "--single-transaction", dump)
            self._need(self._run("pg_restore", self.new, *words), "restore", self.new)
        self._copy_settings("COMMIT")


def _select_objects(dump: str, directory: str) -> list[str]:
    """The options of pg_restore for all schemas and large objects. It gets a list in this directory."""
    entries = terminal.run("pg_restore", "--list", dump).splitlines(keepends=True)
    wanted = "".join(each for each in entries if not _BUILT_IN.fullmatch(each.rstrip("\n")))
    Path(directory, "list").write_text(wanted, errors="surrogateescape")
    return [f"--use-list={directory}/list", "--no-owner", "--no-privileges", "--no-tablespaces"]


class _MySQL(Copy):
    clients, dumpers = ("mariadb", "mysql"), ("mariadb-dump", "mysqldump")
    tables_query = f"SELECT count(*) {_MYSQL_OWN_TABLES}"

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
            _LARGEST_PACKET,
            *words,
            self.login.name,
            env={**os.environ, "MYSQL_PWD": self.login.password},
            **options,
        )

    def _query(self, address: Address, query: str) -> subprocess.CompletedProcess[str]:
        words = ("--batch", "--raw", "--skip-column-names", f"--execute={query}")
        return self._run(self.client, address, *words)

    def _need_nothing_left_behind(self) -> None:
        if names := self._read(self.old, _MYSQL_LEFT_BEHIND).splitlines():
            raise Refusal(
                f"the database {self.login.name} on {self.old} has stored routines, events or tables with "
                f"a history, such as {names[0]}, which this command can't copy. Drop them, {_BY_HAND}"
            )
        query = "SELECT @@lower_case_table_names"
        old, new = (self._read(each, query) for each in (self.old, self.new))
        if old != "0" and new == "0":
            raise Refusal(
                f"lower_case_table_names is {old} on {self.old}, but 0 on {self.new}, so the tables might "
                "not be found there. Set it to 1 in the configuration of the new database server"
            )

    def _dump(self, file: Any) -> None:
        words = ["--single-transaction", "--no-tablespaces", "--hex-blob"]
        # Only MySQL has this option. Without it, only an administrator could restore the dump.
        if "--set-gtid-purged" in terminal.attempt(self.dumper, "--help").stdout:
            words.append("--set-gtid-purged=OFF")
        self._need(self._run(self.dumper, self.old, *words, stdout=file), "dump", self.old)

    def _try_restore(self, dump: str) -> None:
        """No transaction can take back a table, so all is dropped again."""
        collation = self._read_collation(self.new)
        self._restore(dump)
        self._need(self._empty(collation), "empty", self.new)

    def _restore(self, dump: str) -> None:
        self._need_room_for_rows(dump)
        old, new = (self._read_collation(each) for each in (self.old, self.new))
        try:
            self._need(self._query(self.new, _alter_collation(old)), "alter", self.new)
            with _output_of("sed", "-E", _WITHOUT_DEFINERS, dump) as script:
                self._need(self._run(self.client, self.new, stdin=script), "restore", self.new)
        except BaseException:
            # The next attempt needs an empty database, as this one has found it
            self._empty(new)
            raise

    def _need_room_for_rows(self, dump: str) -> None:
        """The server only hangs up on a statement that is too long. A dump has a blob in twice its size."""
        with open(dump, "rb") as file:
            longest = max(map(len, file), default=0)
        limit = int(self._read(self.new, "SELECT @@max_allowed_packet"))
        if longest > limit:
            # Short rows may come before it in its statement, up to 1 MiB
            needed = math.ceil(longest / 2**20) + 1
            raise Refusal(
                f"a row of the database {self.login.name} takes {terminal.format_size(longest)} in the dump, "
                f"but {self.new} accepts only {terminal.format_size(limit)}. Set max_allowed_packet to "
                f"{needed}M or more on that server, {_BY_HAND}"
            )

    def _read_collation(self, address: Address) -> str:
        return self._read(address, "SELECT @@collation_database")

    def _empty(self, collation: str) -> subprocess.CompletedProcess[str]:
        """The new database, which also gets this collation back."""
        listed = self._query(self.new, _MYSQL_DROPS)
        if listed.returncode:
            return listed
        script = f"SET foreign_key_checks = 0;\n{listed.stdout}{_alter_collation(collation)};"
        return self._run(self.client, self.new, input=script)


def _alter_collation(collation: str) -> str:
    """It implies the character set. Tables that the server creates later get both."""
    return f"ALTER DATABASE COLLATE {collation}"


_COPIES: dict[str, type[Copy]] = {"postgresql": _PostgreSQL, "mysql": _MySQL}


def prepare(login: Login, old: Address, new: Address) -> Copy:
    """A copy that has passed its ``check``."""
    copy = _COPIES[login.type](login, old, new)
    copy.check()
    return copy


@contextlib.contextmanager
def _output_of(*command: str, stdin: IO[bytes] | None = None) -> Iterator[IO[bytes] | None]:
    """A pipe from a program that has to succeed. A dump may be larger than the memory."""
    with subprocess.Popen(
        command, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ) as source:
        yield source.stdout
    if source.returncode:
        raise Refusal(f"{command[0]} can't read the dump (exit code {source.returncode})")


def _list_address_options(address: Address) -> list[str]:
    return [f"--host={address.host}", *([f"--port={address.port}"] if address.port else [])]


def _find_program(*names: str) -> str:
    for name in names:
        if shutil.which(name):
            return name
    raise Refusal(f"{names[0]} is not installed. Install the database's client package")
