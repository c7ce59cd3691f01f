"""Step 5 of docs/one-server.md with two real MariaDB servers, on cms1 of chrooted_site.

They run in that host's own network, for the time of one block.
"""

import os

import chrooted_site
import pytest
from chrooted_site import NEW_DATABASE, PROPERTIES, UID
from wording import has_facts

SERVER = "cloudera-scm-server"
MOVE = f"cmha-one-server move-database {NEW_DATABASE}"
CHECK = f"cmha-one-server check-site nfs.example.com:/media {NEW_DATABASE}"
STEP_4 = "cmha-one-server stop-server"
SMALL = "--no-defaults --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0"
# old and new run a statement as the administrator
PRELUDE = f"""
    PATH=/world/sql/bin:$PATH
    cd /
    sql() {{ mariadb --no-defaults -NB -S /world/sql/$1.socket -D "${{3:-scm}}" -e "$2"; }}
    old() {{ sql old "$@"; }}
    new() {{ sql new "$@"; }}
    start() {{
        mariadbd {SMALL} --user=cloudera-scm --skip-name-resolve --datadir=/world/sql/$1 \\
            --socket=/world/sql/$1.socket --bind-address=$2 --port=$3 $4 &>/world/sql/$1.log &
        until sql $1 'DO 1' mysql 2>/dev/null; do kill -0 $! || return; sleep 0.05; done
    }}
    stop() {{ sql $1 SHUTDOWN mysql; while [ -e /world/sql/$1.socket ]; do sleep 0.05; done; }}
    ip address add 198.51.100.5/32 dev lo
"""
START_OLD = "start old 127.0.0.1 7432"
START = f"{START_OLD}; start new 198.51.100.5 3306"
STOP = "stop old; stop new; wait $!"
BLOB = (
    'old "SET GLOBAL max_allowed_packet = 32 << 20" && '
    "old \"CREATE TABLE files (content longblob); INSERT INTO files VALUES (repeat('x', 17 << 20))\""
)
LEFT = (
    'new "SELECT count(*), @@collation_database FROM information_schema.tables '
    'WHERE table_schema = database()"'
)
UNTOUCHED = "0\tlatin1_swedish_ci"
TRIGGER = "CREATE TRIGGER later BEFORE INSERT ON cm_version FOR EACH ROW SET NEW.version = 9"


@pytest.fixture(scope="module")
def prepared(tmp_path_factory):
    is_installed = all(map(os.path.exists, ("/usr/sbin/mariadbd", "/usr/bin/mariadb-dump")))
    if why := chrooted_site.why_not_here() or (not is_installed and "needs MariaDB"):
        pytest.skip(why)
    site = chrooted_site.single_server(tmp_path_factory.mktemp("site"))
    site.path("cms1", "/").chmod(0o755)
    site.path("cms1", "/tmp").chmod(0o1777)
    script = f"""
        console stop-roles
        sed -i s/postgresql/mysql/ {PROPERTIES}
        install -d -o {UID} /world/sql /world/sql/bin
        ln -s /usr/bin/mariadb /usr/bin/mariadb-dump /world/sql/bin
        mariadb-install-db {SMALL} --user=cloudera-scm --skip-name-resolve --skip-test-db \\
            --datadir=/world/sql/old
        cp -a /world/sql/old /world/sql/new
        {START}
        for each in old new; do
            $each "CREATE DATABASE scm COLLATE latin1_swedish_ci;
                CREATE USER scm IDENTIFIED BY 'hunter2'; GRANT ALL ON scm.* TO scm" mysql
        done
        old 'CREATE TABLE cm_version AS SELECT 7 AS version'
        {STOP}"""
    site.run("cms1", PRELUDE + script)
    return site


@pytest.fixture
def site(prepared, tmp_path):
    return prepared.copy(tmp_path / "site")


def type_with_databases(site, script):
    return site.type("cms1", f"{PRELUDE}\n{START}\n{script}")


COPIED = {
    "a blob of 17 MiB": (
        f'{BLOB} && new "SET GLOBAL max_allowed_packet = 64 << 20"',
        "SELECT content = repeat('x', 17 << 20) FROM files",
        "1",
    ),
    "a view of another definer": (
        'old "CREATE VIEW newest AS SELECT max(version) AS version FROM cm_version"',
        "SELECT version FROM newest",
        "7",
    ),
    "a trigger of another definer": (
        f'old "{TRIGGER}"',
        "INSERT INTO cm_version VALUES (1); SELECT sum(version) FROM cm_version",
        "16",
    ),
    "a row that reads as a definer": (
        "old 'CREATE TABLE notes AS SELECT \"\\n/*!50013 DEFINER=`a`@`b` */\" AS note'",
        "SELECT trim('\\n' FROM note) FROM notes",
        "/*!50013 DEFINER=`a`@`b` */",
    ),
    "the database's character set": (
        'old "ALTER DATABASE COLLATE utf8mb4_bin"',
        "SELECT @@collation_database",
        "utf8mb4_bin",
    ),
}


@pytest.mark.parametrize(("prepare", "query", "answer"), COPIED.values(), ids=COPIED)
def test_all_of_the_database_is_copied(site, prepare, query, answer):
    typed = type_with_databases(site, f'{prepare} && {CHECK} && {MOVE} && new "{query}"')
    assert (typed.code, typed.printed.splitlines()[-1]) == (0, answer), typed.printed


BROKEN_ROW = (
    'old "CREATE TABLE notes (note text CHECK (length(note) < 3)); SET check_constraint_checks = 0;'
    "INSERT INTO notes VALUES ('S3cret'); ALTER DATABASE COLLATE utf8mb4_bin\""
)
REFUSED = {
    "a blob that the new server doesn't take": (BLOB, "16 MiB … max_allowed_packet … 36M"),
    "a row that breaks its table's constraint": (BROKEN_ROW, "restore … ERROR 4025"),
    "a view of another database": (
        'old "CREATE DATABASE hive; CREATE TABLE hive.t (a int); GRANT ALL ON hive.* TO scm;'
        'CREATE VIEW tables_of_hive AS SELECT a FROM hive.t"',
        "restore … ERROR … hive",
    ),
    "a missing privilege": (
        f'old "{TRIGGER}" && new "REVOKE TRIGGER ON scm.* FROM scm"',
        "restore … TRIGGER command denied",
    ),
    "a stored routine": ('old "CREATE PROCEDURE tidy() DO 1"', "tidy … by hand"),
    "a table's history": (
        'old "CREATE TABLE past (a int) WITH SYSTEM VERSIONING"',
        "past … by hand",
    ),
    "names of tables in any case": (
        f"stop old && {START_OLD} --lower-case-table-names=1",
        "lower_case_table_names",
    ),
}


@pytest.mark.parametrize(("slip", "facts"), REFUSED.values(), ids=REFUSED)
def test_what_cannot_be_copied_is_refused_before_the_stop(site, slip, facts):
    typed = type_with_databases(site, f"{slip} && ! {CHECK} && ! {MOVE} && {LEFT}")
    assert (typed.code, site.is_active("cms1", SERVER)) == (0, True), typed.printed
    *refusals, left = typed.printed.splitlines()
    assert [has_facts(each, facts) for each in refusals] == [True, True], typed.printed
    assert left == UNTOUCHED
    assert list(site.path("cms1", "/root").iterdir()) == []


def test_the_check_leaves_the_new_database_as_it_was(site):
    more = (
        "ALTER DATABASE COLLATE utf8mb4_bin; CREATE VIEW newest AS SELECT * FROM cm_version;"
        "CREATE SEQUENCE ids; CREATE TABLE a (id int PRIMARY KEY);"
        "CREATE TABLE `b ``1` (id int, FOREIGN KEY (id) REFERENCES a (id))"
    )
    typed = type_with_databases(site, f"old '{more}' && {CHECK} && {LEFT}")
    assert (typed.code, typed.printed.splitlines()[-1]) == (0, UNTOUCHED), typed.printed


def test_a_restore_that_fails_in_the_downtime_shows_its_error_and_can_be_repeated(site):
    script = f'{STEP_4} && {BROKEN_ROW} && ! {MOVE} && old "DELETE FROM notes" && {MOVE}'
    typed = type_with_databases(site, script)
    assert has_facts(typed.printed, "restore … ERROR 4025"), typed.printed
    assert "S3cret" not in typed.printed
    assert typed.code == 0, typed.printed
