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
        (text("db1:3306"), {"host": "db1:3306", "name": "scm"}),
        (text("db1\\:3306"), {"host": "db1:3306", "name": "scm"}),
        (text("db1").replace("=", " = "), {"host": "db1", "name": "scm"}),
        (text("db1") + text("db2"), {"host": "db2", "name": "scm"}),
        (text("db1").replace("db.name", "db.user"), None),
        ("", None),
        (URL.format("db1:5432/scm?password=x"), {"host": "db1:5432", "name": "scm"}),
        (
            URL.format("scm:s3cret@db1/scm"),
            {"host": "the URL of its connection", "name": "ddf29b18"},
        ),
        (URL.format("db1,db2/scm"), {"host": "the URL of its connection", "name": "1e2f09c8"}),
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
        "Cloudera Manager's database is scm at db1 on cms1, and test at db1 on cms2:"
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
