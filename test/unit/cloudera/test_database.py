"""One database for both hosts, which outlives them."""

import pytest

NODES = [
    {"id": "cms1.example.com", "name": "cms1", "addresses": ["192.0.2.11"]},
    {"id": "cms2.example.com", "name": "cms2", "addresses": ["192.0.2.12"]},
]


@pytest.fixture(scope="module")
def rules(pure):
    return pure("cloudera.database")


URL = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:postgresql://{}"

SCM, IN_POSTGRESQL = ({"name": "scm", "type": each} for each in ("mysql", "postgresql"))
PACKAGES_OWN = "com.cloudera.cmf.db.type=mysql\ncom.cloudera.cmf.db.setupType=INIT\n"
RAC = """oracle:thin:@(DESCRIPTION=(LOAD_BALANCE=off)\\
    (ADDRESS = (PROTOCOL=TCP) (HOST = {}) (PORT=1521))\\
    (address=(port=1521)(host={}))(CONNECT_DATA=(SERVICE_NAME={})))"""


def by_url(url):
    return f"{text('stale')}com.cloudera.cmf.orm.hibernate.connection.url=jdbc:{url}\n"


def text(host, name="scm"):
    return f"""# com.cloudera.cmf.db.host=old
com.cloudera.cmf.db.type=mysql
com.cloudera.cmf.db.host={host}
com.cloudera.cmf.db.name={name}
com.cloudera.cmf.db.password=secret
"""


def found(rules, *hosts):
    return {node["id"]: rules.named(text(host)) for node, host in zip(NODES, hosts)}


@pytest.mark.parametrize(
    ("properties", "named"),
    [
        (text("db1:3306"), {"host": "db1:3306", **SCM}),
        (text("db1\\:3306"), {"host": "db1:3306", **SCM}),
        (text("db1").replace("=", " = "), {"host": "db1", **SCM}),
        (text("db1") + text("db2"), {"host": "db2", **SCM}),
        (text("db1") + URL.partition("=")[0] + " = \n", {"host": "db1", **SCM}),
        (text("db1\\u003a3306"), {"host": "db1:3306", "servers": ["db1:3306"], **SCM}),
        (text("db1").replace("db.name", "db.user"), None),
        (text("db1") + text(""), None),
        ("", None),
        (URL.format("db1:5432/scm?password=x"), {"host": "db1:5432", **IN_POSTGRESQL}),
        (URL.format("scm:s3cret@db1/scm"), {"host": "db1", "servers": ["db1"], **IN_POSTGRESQL}),
        (
            URL.format("db1,db2/scm"),
            {"host": "db1,db2", "servers": ["db1", "db2"], **IN_POSTGRESQL},
        ),
    ],
)
def test_the_database_that_a_file_names(rules, properties, named):
    assert rules.named(properties) == named


@pytest.mark.parametrize(
    ("first", "second", "differ"),
    [
        ("db1", "db1", False),
        ("db1", "DB1.example.com:3306", False),  # nobody knows
        ("db1:3306", "db1:3307", True),
        ("db1", "db1:3307", True),
        ("db1", "192.0.2.9", False),
        ("192.0.2.8", "192.0.2.9", True),
        ("[2001:db8::1]:3306", "2001:db8:0:0:0:0:0:1", False),
        ("localhost", "localhost", False),  # see mortal
        ("localhost", "cms1.example.com", False),
    ],
)
def test_two_hosts_have_one_database(rules, first, second, differ):
    assert bool(rules.different(found(rules, first, second))) is differ


@pytest.mark.parametrize(("address", "differ"), [("192.0.2.8", False), ("192.0.2.9", True)])
def test_a_name_is_what_it_resolves_to(rules, address, differ):
    both = found(rules, "db1", "scm-db")
    for database, its in zip(both.values(), ("192.0.2.8", address)):
        database["addresses"] = [its]
    assert bool(rules.different(both)) is differ


def test_a_url_counts_before_host_and_name(rules):
    url = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:oracle:thin:u/secret@//{}:1521/scm\n"
    one, other = (rules.named(text("localhost") + url.format(host)) for host in ("db1", "db2"))
    both = {"cms1": one, "cms2": other}
    assert "secret" not in str(both)
    assert len(rules.different(both)) == 1
    assert rules.different({"cms1": one, "cms2": one}) == rules.mortal(NODES, both) == []


def test_another_name_is_another_database(rules):
    both = {"cms1": rules.named(text("db1")), "cms2": rules.named(text("db1", "test"))}
    (line,) = map(str, rules.different(both))
    assert line.startswith(
        "Cloudera Manager's database is scm at db1 on cms1, and test at db1 on cms2,"
    )


@pytest.mark.parametrize(
    "answers", [{}, {"cms1": None}, {"cms1": None, "cms2": {"host": "x", "name": "y"}}]
)
def test_who_says_nothing_has_no_other(rules, answers):
    assert rules.different(answers) == []


@pytest.mark.parametrize(
    ("first", "second", "dying"),
    [
        ("db1", "db1", []),
        ("localhost:7432", "localhost:7432", ["cms1", "cms2"]),
        ("127.0.0.1", "db1", ["cms1"]),
        ("cms1", "cms1.example.com", ["cms1"]),
        ("cms1.db.example.net", "cms1.db.example.net", []),
        ("192.0.2.12:3306", "192.0.2.12:3306", ["cms2"]),
        ("cms10", "cms10", []),
    ],
)
def test_a_database_on_a_host_of_the_pair_dies_with_it(rules, first, second, dying):
    lines = [each.line for each in rules.mortal(NODES, found(rules, first, second))]
    assert [line.split()[5] for line in lines] == [f"{name}.example.com" for name in dying]


@pytest.mark.parametrize(
    ("first", "second", "differ"),
    [
        ("postgresql://db1,db2/scm", "postgresql://db2:5432,db1/scm", False),
        ("postgresql://db1,db2/scm", "postgresql://db2/scm", False),
        ("postgresql://db1,db2/scm", "postgresql://db3,db4/scm", True),
        ("postgresql://db1/scm", "mysql://db1:5432/scm", True),
        ("mariadb://db1/scm", "mysql://address=(host=db1)(port=3306)/scm", False),
        ("mysql://db1/scm?useSSL=true& x=y", "mysql://db1/test?useSSL=true& x=y", True),
        ("mysql:replication://db1,db2/scm", "mysql://db1/scm", False),
        (RAC.format("a", "b", "cm"), RAC.format("b", "a", "CM"), False),
        (RAC.format("a", "b", "cm"), RAC.format("a", "b", "test"), True),
        (RAC.format("a", "b", "cm"), RAC.format("c", "d", "cm"), True),
        ("oracle:thin:@db1:1521:cm", "oracle:thin:u/pw@//DB1.example.com/cm.example.com", False),
        ("oracle:thin:@db1:1521:cm", "oracle:thin:@db1:1522:cm", True),
        ("oracle:thin:@db1:1521:cm", "oracle:thin:@alias", False),
    ],
)
def test_two_urls_name_one_database(rules, first, second, differ):
    both = {"cms1": rules.named(by_url(first)), "cms2": rules.named(by_url(second))}
    assert bool(rules.different(both)) is differ


@pytest.mark.parametrize(
    ("url", "dying"),
    [
        ("oracle:thin:@localhost:1521:cm", ["cms1"]),
        ("postgresql://cms1:5432,CMS2:5432/scm", ["cms1", "cms2"]),
        ("postgresql:scm", ["cms1"]),
        ("mysql://:3306/scm", ["cms1"]),
        (RAC.format("db1", "192.0.2.12", "cm"), ["cms2"]),
        (RAC.format("db1", "db2", "cm"), []),
    ],
)
def test_a_url_may_name_a_host_of_the_pair(rules, url, dying):
    findings = rules.mortal(NODES, {NODES[0]["id"]: rules.named(by_url(url))})
    assert [each.host for each in findings] == [f"{name}.example.com" for name in dying]


def test_the_packages_own_file_on_the_standby(rules):
    bare = rules.named(PACKAGES_OWN)
    (finding,) = rules.different({"cms1": rules.named(text("db1")), "cms2": bare})
    assert "on cms2 is still the package's default file" in finding.line
    assert rules.mortal(NODES, {"cms2": bare}) == []


@pytest.mark.parametrize(
    "url",
    [
        "oracle:thin:u/{}@db1:1521:cm",
        'oracle:thin:u/"{}@x"@//db1/cm',
        "postgresql://u:{}@db1,db2/scm",
        "mysql://(host=db1,password={})/scm",
        "other:password={}",
    ],
)
def test_nothing_in_an_answer_depends_on_a_password(rules, url):
    assert rules.named(by_url(url.format("one"))) == rules.named(by_url(url.format("two")))
