"""Step 5 of docs/one-server.md with two real PostgreSQL servers, on cms1 of chrooted_site.

They run in that host's own network, for the time of one block.
"""

import glob

import chrooted_site
import pytest
from chrooted_site import NEW_DATABASE, PROPERTIES, UID
from wording import has_facts

SERVER = "cloudera-scm-server"
MOVE = f"cmha-one-server move-database {NEW_DATABASE}"
CHECK = f"cmha-one-server check-site nfs.example.com:/media {NEW_DATABASE}"
PROGRAMS = max(glob.glob("/usr/lib/postgresql/*/bin/initdb"), default="").removesuffix("/initdb")
# old and new run a statement as the administrator; "SET ROLE scm" makes it the server's own
PRELUDE = f"""
    PATH={PROGRAMS}:$PATH
    cd /
    as_owner() {{ setpriv --reuid={UID} --regid={UID} --clear-groups "$@"; }}
    sql() {{ psql -qAt -v ON_ERROR_STOP=1 -U admin -h "$1" -p "$2" -d "${{4:-scm}}" -c "$3"; }}
    old() {{ sql localhost 7432 "$@"; }}
    new() {{ sql {NEW_DATABASE} 5432 "$@"; }}
    start() {{ as_owner pg_ctl -s -D /world/sql/$1 -l /world/sql/$1.log -o "-F -k '' -h $2 -p $3" start; }}
    restart_old() {{ as_owner pg_ctl -s -D /world/sql/old -l /world/sql/old.log restart; }}
    create() {{
        $1 'DROP DATABASE scm' postgres &&
            $1 "CREATE DATABASE scm OWNER scm TEMPLATE template0 ENCODING $2" postgres
    }}
    fill() {{ old "SET ROLE scm; CREATE TABLE notes AS SELECT text E'$1' AS note"; }}
    ip address add 198.51.100.5/32 dev lo
"""
START = f"start old localhost 7432; start new {NEW_DATABASE} 5432"
STOP = "for each in old new; do as_owner pg_ctl -s -D /world/sql/$each stop; done"


@pytest.fixture(scope="module")
def prepared(tmp_path_factory):
    if why := chrooted_site.why_not_here() or (not PROGRAMS and "needs PostgreSQL"):
        pytest.skip(why)
    site = chrooted_site.single_server(tmp_path_factory.mktemp("site"))
    site.path("cms1", "/").chmod(0o755)
    script = f"""
        console stop-roles
        install -d -o {UID} /world/sql
        as_owner initdb --no-sync --wal-segsize=1 -U admin -A trust -D /world/sql/old
        echo 'host all all 198.51.100.0/24 trust' >>/world/sql/old/pg_hba.conf
        cp -a /world/sql/old /world/sql/new
        {START}
        for each in old new; do
            $each 'CREATE USER scm' postgres; $each 'CREATE DATABASE scm OWNER scm' postgres
        done
        old 'SET ROLE scm; CREATE TABLE cm_version AS SELECT 7 AS version'
        {STOP}"""
    site.run("cms1", PRELUDE + script)
    return site


@pytest.fixture
def site(prepared, tmp_path):
    return prepared.copy(tmp_path / "site")


def type_with_databases(site, script):
    return site.type("cms1", f"{PRELUDE}\n{START}\n{script}\ncode=$?\n{STOP}\n(exit $code)")


COPIED = {
    "a large object": (
        "SET ROLE scm; SELECT lo_from_bytea(4711, 'large')",
        "SELECT encode(lo_get(4711), 'escape')",
        "large",
    ),
    "a second schema": (
        "SET ROLE scm; CREATE SCHEMA audit; CREATE TABLE audit.notes AS SELECT 'kept' AS note",
        "SELECT note FROM audit.notes",
        "kept",
    ),
    "no table in public": (
        "SET ROLE scm; CREATE SCHEMA scm; ALTER TABLE cm_version SET SCHEMA scm",
        "SELECT version FROM scm.cm_version",
        "7",
    ),
    "what only an administrator may restore": (
        "ALTER SCHEMA public OWNER TO admin; GRANT ALL ON SCHEMA public TO scm;"
        "COMMENT ON SCHEMA public IS 'ours'; CREATE EXTENSION citext",
        "SELECT version FROM cm_version",
        "7",
    ),
    "a setting of the database": (
        "ALTER DATABASE scm SET standard_conforming_strings = off",
        "SHOW standard_conforming_strings",
        "off",
    ),
    "but for a setting that has frozen it for the move": (
        "ALTER DATABASE scm SET default_transaction_read_only = on",
        "SHOW default_transaction_read_only",
        "off",
    ),
    "a setting that is a list": (
        "ALTER DATABASE scm SET search_path = 'an audit', public",
        "SHOW search_path",
        '"an audit", public',
    ),
    "settings of the user, of which that for the database counts": (
        "ALTER ROLE scm SET search_path = audit, public; ALTER ROLE scm SET work_mem = '7MB';"
        "ALTER ROLE scm IN DATABASE scm SET work_mem = '9MB'",
        "SELECT array_to_string(array(SELECT unnest(setconfig) FROM pg_db_role_setting ORDER BY 1), '; ')",
        "search_path=audit, public; work_mem=9MB",
    ),
    "a row that reads as the end of a transaction": (
        "SET ROLE scm; CREATE TABLE notes AS SELECT 'COMMIT;' AS note",
        "SELECT note FROM notes",
        "COMMIT;",
    ),
}


@pytest.mark.parametrize(("statement", "query", "answer"), COPIED.values(), ids=COPIED)
def test_all_of_the_database_is_copied(site, statement, query, answer):
    typed = type_with_databases(site, f'old "{statement}" && {MOVE} && new "{query}"')
    assert (typed.code, typed.printed.splitlines()[-1]) == (0, answer), typed.printed


REFUSED = {
    "a large object of another user": ('old "SELECT lo_create(4711)"', "dump … 4711"),
    "a schema of another user": (
        'old "CREATE SCHEMA audit; CREATE TABLE audit.notes ()"',
        "dump … audit",
    ),
    "an extension that needs an administrator": (
        'old "CREATE EXTENSION pg_buffercache"',
        "restore … pg_buffercache",
    ),
    "a user who doesn't own the new database": (
        'new "ALTER DATABASE scm OWNER TO admin"',
        "restore … permission denied",
    ),
    "a table in another schema of the new database": (
        'new "CREATE SCHEMA audit; CREATE TABLE audit.notes ()"',
        "not empty",
    ),
    "another search path of the whole server": (
        "echo \"search_path = 'audit, public'\" >>/world/sql/old/postgresql.conf && restart_old",
        "search_path … ALTER ROLE",
    ),
    "a setting that needs an administrator": (
        'old "ALTER DATABASE scm SET log_statement = ddl"',
        "permission denied … log_statement … administrator",
    ),
    "an encoding that has fewer characters": (
        "create old UTF8 && create new LATIN1 && fill cafe",
        "UTF8 … LATIN1 … ENCODING 'UTF8'",
    ),
    "bytes that are no text in the new encoding": (
        r"create old SQL_ASCII && create new UTF8 && fill 'caf\xe9'",
        "dump … invalid byte sequence",
    ),
    "a row that breaks its table's constraint": (
        'old "SET ROLE scm; CREATE FUNCTION fits(int) RETURNS bool RETURN true;'
        "ALTER TABLE cm_version ADD CHECK (fits(version));"
        'CREATE OR REPLACE FUNCTION fits(int) RETURNS bool RETURN false"',
        "restore … violates check constraint",
    ),
}


@pytest.mark.parametrize("command", [CHECK, MOVE], ids=["the check", "step 5"])
@pytest.mark.parametrize(("slip", "facts"), REFUSED.values(), ids=REFUSED)
def test_what_cannot_be_copied_is_refused_before_the_stop(site, slip, facts, command):
    typed = type_with_databases(site, f"{slip} && {command}")
    assert (typed.code, site.is_active("cms1", SERVER)) == (1, True), typed.printed
    assert has_facts(typed.printed, facts), typed.printed
    assert "localhost" in site.path("cms1", PROPERTIES).read_text()
    assert list(site.path("cms1", "/root").iterdir()) == []


@pytest.mark.parametrize(
    ("old", "new", "text"),
    [
        ("LATIN1", "UTF8", r"caf\xe9"),
        ("LATIN1", "LATIN1", r"caf\xe9"),
        ("SQL_ASCII", "UTF8", r"caf\xc3\xa9"),
    ],
)
def test_text_survives_an_encoding_that_can_hold_it(site, old, new, text):
    prepare = f"create old {old} && create new {new} && fill '{text}'"
    query = 'PGCLIENTENCODING=UTF8 new "SELECT note FROM notes"'
    typed = type_with_databases(site, f"{prepare} && {CHECK} && {MOVE} && {query}")
    assert (typed.code, typed.printed.splitlines()[-1]) == (0, "café"), typed.printed


def test_a_setting_that_an_administrator_has_made_on_both_hosts_is_no_obstacle(site):
    statement = "ALTER DATABASE scm SET log_statement = ddl"
    typed = type_with_databases(site, f'old "{statement}" && new "{statement}" && {MOVE}')
    assert typed.code == 0, typed.printed


def test_the_check_leaves_the_new_database_empty(site):
    more = "ALTER DATABASE scm SET work_mem = '9MB'; SET ROLE scm; SELECT lo_from_bytea(1, 'large')"
    left = (
        "SELECT (SELECT count(*) FROM pg_tables WHERE tableowner = 'scm')"
        " + (SELECT count(*) FROM pg_largeobject_metadata) + (SELECT count(*) FROM pg_db_role_setting)"
    )
    typed = type_with_databases(site, f'old "{more}" && {CHECK} && new "{left}"')
    assert (typed.code, typed.printed.splitlines()[-1]) == (0, "0"), typed.printed
