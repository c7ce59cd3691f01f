"""A fault that both hosts have, which the running service hides: from their files to the pair's report."""
# ruff: noqa: E501, F811 (a case is one line; the fixture is imported)

import time

import facts
import pytest
from cloudera_host import (
    AGENT_STATE,
    DEFAULTS,
    DRIVER,
    PROPERTIES,
    world,  # noqa: F401 (a fixture)
)

from _cmha.checks import certificates, standby
from _cmha.cloudera import fitness, needs_server
from _cmha.cloudera.inspected_host import Host

KEY, UUID, HOME = "/opt/tls/host.key", f"{AGENT_STATE}/uuid", "/srv/jdk-11.0.2"
BUNDLED, NEWER = "/opt/cloudera/cm/lib/mysql-5.jar", "/opt/cloudera/cm/lib/mysql-8.jar"
JAR, USUAL_JAVA = "/opt/cloudera/cm/lib/server-7.4.4.jar", "/usr/java/jdk/bin/java"
CLASS = "com/mysql/jdbc/Driver.class"


def both(method, *arguments):
    return lambda *hosts: [getattr(host, method)(*arguments) for host in hosts]


def on_active(method, *arguments):
    return lambda host, _: getattr(host, method)(*arguments)


def since_start(**how):
    """What the note of the service's start shows as ``gone`` or ``changed``."""
    return on_active("replace", {path: word == "gone" for word, path in how.items()})


def runs_with(home):
    return [
        both("add", DEFAULTS, f"JAVA_HOME={home}\n"),
        both("write", f"{home}/bin/java", "x", 0o755),
        on_active("serve", home),
    ]


def update_java(*hosts):
    for host in hosts:
        host.remove(f"{HOME}/bin/java")
        host.write("/srv/jdk-11.0.3/bin/java", "x", 0o755)


# fmt: off
# By name: the role, the changes, the code, and words of the line
LAST_START = {
    "JAVA_HOME is replaced": ("server", [*runs_with(HOME), update_java], "java-missing", f"a has no Java in {HOME}"),
    "JAVA_HOME is mistyped": ("server", [on_active("serve"), both("add", DEFAULTS, "JAVA_HOME=/srv/jkd\n"), since_start(changed=DEFAULTS)], "java-missing", "/srv/jkd"),
    "the driver is gone": ("server", [both("remove", DRIVER), since_start(gone=DRIVER)], "jdbc-driver-missing", DRIVER),
    "the bundled driver is gone": ("server", [both("remove", DRIVER), since_start(gone=BUNDLED)], "jdbc-driver-missing", "is missing"),
    "the driver is an error page": ("server", [both("write", DRIVER, "<html>"), since_start(changed=DRIVER)], "jdbc-driver-missing", "damaged"),
    "the keystore is gone": ("server", [since_start(gone=needs_server.KEYSTORE)], "file-unusable", needs_server.KEYSTORE),
    "db.properties can't be read": ("server", [both("chmod", PROPERTIES, 0o200), since_start(changed=PROPERTIES)], "file-unusable", "can't be read"),
    "db.properties is the package's": ("server", [both("write", PROPERTIES, "com.cloudera.cmf.db.setupType=INIT\n"), since_start(changed=PROPERTIES)], "database-mismatch", "names no database"),
    "the defaults have a syntax error": ("server", [both("edit", DEFAULTS, '2G"', "2G"), since_start(changed=DEFAULTS)], "file-unusable", "syntax error"),
    "a Java that another file names is replaced": ("server", [both("write", f"{HOME}/bin/java", "x", 0o755), both("remove", USUAL_JAVA), on_active("serve", HOME), update_java], "java-missing", f"a has no Java in {HOME}"),
    "the server's jar is gone": ("server", [since_start(gone=JAR)], "file-unusable", JAR),
    "the user is gone": ("server", [both("write", "/etc/passwd", ""), since_start(gone="cloudera-scm")], "user-mismatch", "has no user"),
    "the agent's key is gone": ("agent", [both("remove", KEY), since_start(gone=KEY)], "file-unusable", KEY),
    "the agent's uuid is gone": ("agent", [both("remove", UUID), since_start(gone=UUID)], "agent-identity-mismatch", UUID),
}

HEALTHY = {
    "Java is updated behind a link": ("server", [*runs_with("/usr/java/default"), since_start(changed="/usr/java/default/bin/java")]),
    "JAVA_HOME names the new Java": ("server", [*runs_with(HOME), update_java, both("edit", DEFAULTS, "11.0.2", "11.0.3"), since_start(changed=DEFAULTS)]),
    "the driver is a newer one": ("server", [both("write_jar", DRIVER, CLASS), since_start(changed=DRIVER)]),
    "the bundled driver has another name": ("server", [both("remove", DRIVER), both("write_jar", NEWER, CLASS), since_start(gone=BUNDLED)]),
    "the server's jar has a newer name": ("server", [both("write", JAR.replace("7.4.4", "7.4.5"), "x"), since_start(gone=JAR)]),
    "the keystore is renewed": ("server", [both("write", needs_server.KEYSTORE, "x"), since_start(changed=needs_server.KEYSTORE)]),
    "the driver was never where cmha looks": ("server", [both("remove", DRIVER), since_start(changed=BUNDLED)]),
    "a file that nothing needs is gone": ("server", [since_start(gone="/etc/cloudera-scm-server/old.conf")]),
    "the agent started without its key": ("agent", [both("remove", KEY)]),
}
# fmt: on


@pytest.mark.parametrize("name", LAST_START)
def test_the_pair_is_poor_and_says_so_in_one_line(world, name):
    role, changes, code, words = LAST_START[name]
    report = world.status(role, changes)
    assert (report["health"], [each["code"] for each in report["findings"]]) == ("poor", [code])
    (line,) = report["problems"]
    assert line.startswith("cm is running, but wouldn't start again on either host: ")
    assert (words in line, "b has the same fault" in line) == (True, True)
    assert [each["fit"] for each in report["fitness"].values()] == [False, False]


@pytest.mark.parametrize("name", HEALTHY)
def test_a_healthy_site_stays_good(world, name):
    report = world.status(*HEALTHY[name])
    assert (report["health"], report["fitness"]) == ("good", {})


def test_what_only_the_active_host_has_lost_refuses_its_restart_and_no_failover(world):
    report = world.status("server", [on_active("remove", DRIVER), since_start(gone=DRIVER)])
    assert (report["health"], list(report["fitness"])) == ("poor", ["a"])
    assert report["survival"]["a"]["takes_over"] == "b"


def test_after_the_last_stop_status_still_names_java(world):
    report = world.status("server", [both("add", DEFAULTS, f"JAVA_HOME={HOME}\n")])
    assert sum(HOME in line for line in report["outlook"]) == 2


def test_preflight_warns_before_a_change(world):
    world.status("server", [*runs_with(HOME), update_java])
    answers = {
        name: facts.answer("cmha_host.fitness", needs=needs, started=["a"])
        for name, needs in world.needs.items()
    }
    (found,) = standby.find_for_preflight({**world.pair, "preflight": {}}, answers)
    assert (found.severity, "either host" in found.text) == ("warning", True)
    assert found.advice.endswith("make no change that restarts the service")


# --- certificates --------------------------------------------------------------------------------

SERVER, DAY = "cms:7182", 86400


def judged(refusal, days, of_host=None, **more):
    """Of two agents whose handshakes end alike, with a server whose certificate has so many days left."""
    needs = {
        **facts.NEEDS,
        "reach": {"to": SERVER, "fault": None},
        "admission": {"to": SERVER, "refusal": refusal, "instance": None, **more},
        "presented": {SERVER: time.time() + days * DAY},
        **(of_host or {}),
    }
    return fitness.judge("agent", *(Host(name, needs, needs, time.time()) for name in "ab"), ())


def test_an_expiry_that_the_agents_refuse_is_certain_and_the_servers_pair_is_told():
    (found,) = judged("in any words", -1, has_expired=True)
    day = time.strftime("%Y-%m-%d", time.gmtime(time.time() - DAY))
    assert (found.code, found.severity, f"{SERVER} expired on {day}" in found.text) == (
        "certificate-expires",
        "error",
        True,
    )
    (blamed,) = certificates.blame_server([{"fitness": {"a": {"findings": [found]}}}])
    assert (blamed.text, blamed.severity) == (found.text, "warning")


@pytest.mark.parametrize(("days", "severity"), [(-1, "error"), (300, "warning")])
def test_java_refuses_an_agents_expired_certificate_without_saying_why(days, severity):
    own = {
        "use": "certificate",
        "fault": None,
        "ends": time.time() + days * DAY,
        "keys": [],
        "names": [],
    }
    found = judged(
        "alert certificate unknown", 300, {"files": {"/own.pem": own}}, has_expired=False
    )
    assert [each.severity for each in found] == [severity]


@pytest.mark.parametrize(
    ("replaced", "severities"), [({"/etc/db-ca.pem": False}, ["error"]), ({}, [])]
)
def test_keys_that_load_no_more_since_they_were_replaced(replaced, severities):
    assert [
        each.severity for each in judged("they don't load", 300, {"replaced": replaced})
    ] == severities


def test_another_refusal_of_both_hosts_is_a_warning():
    found = judged("unknown ca", 300, has_expired=False)
    assert [(each.code, each.severity) for each in found] == [("server-refuses", "warning")]
    assert certificates.blame_server([{"fitness": {"a": {"findings": found}}}]) == []


def test_an_expiry_that_the_agents_dont_verify_is_no_fault_of_theirs():
    assert judged(None, -1) == []


@pytest.mark.parametrize(("days", "verb"), [(-1, "expired"), (29, "expires"), (31, None)])
def test_what_a_server_presents_is_never_more_than_a_warning(days, verb):
    """So a restart, which loads the renewed one, stays allowed."""
    needs = {**facts.NEEDS, "presented": {"port 7183": time.time() + days * DAY}}
    found = fitness.judge("server", Host("a", needs, None, time.time()), None, ())
    said = [(each.severity, f"on port 7183 {verb} on" in each.text) for each in found]
    assert said == ([("warning", True)] if verb else [])
