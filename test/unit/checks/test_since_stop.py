"""A fault that both hosts get while a pause has stopped the service: from their files to a resume's refusal."""
# ruff: noqa: E501, F811 (a case is one line; the fixture is imported)

import pytest
from cloudera_host import DEFAULTS, DRIVER, PROPERTIES, world  # noqa: F401 (a fixture)

from _cmha.checks import next_start, pause, status
from _cmha.cloudera.needs_agent import CONFIG
from _cmha.util.findings import Concern

HOME, INIT = "/srv/jdk-11.0.2", "com.cloudera.cmf.db.setupType=INIT\n"


def both(method, *arguments):
    return lambda *hosts: [getattr(host, method)(*arguments) for host in hosts]


def judge(world, role, change, replaced, *, copies=(), is_paused=True):
    """The service last served on a, and has stopped. b's note is older, and tells of an old change."""
    world.status(role, [change])
    work = {"mark": None, "unit": None, "copies": {path: f"{path}.rpmsave" for path in copies}}
    notes = {
        "a": (9, dict.fromkeys(replaced, False)),
        "b": (1, {PROPERTIES: False, DEFAULTS: False}),
    }
    for host, fact in world.facts.items():
        last, since_stop = notes[host]
        fact["service"]["running"] = False
        fact["served"] = {
            "last": last,
            "never": False,
            "since": 1,
            "changed": {},
            "unchecked": [],
            "replaced_since_stop": since_stop,
        }
        if is_paused:
            fact.update(planned_work=work, maintenance={"on": True, "ours": False})
    return status.judge(world.pair, world.facts, {})


def list_obstacles(world, report):
    return [each.line for each in pause.find_obstacles_to_resume(world.pair, report)]


CERTAIN = {
    "the package's db.properties": ("server", both("write", PROPERTIES, INIT), PROPERTIES, f"{PROPERTIES}.rpmsave"),
    "no db.properties": ("server", both("remove", PROPERTIES), PROPERTIES, f"{PROPERTIES}.rpmsave"),
    "one that only root reads": ("server", both("chmod", PROPERTIES, 0o200), PROPERTIES, "can't be read"),
    "no defaults": ("server", both("remove", DEFAULTS), DEFAULTS, f"{DEFAULTS} is missing"),
    "a Java that is gone": ("server", both("add", DEFAULTS, f"JAVA_HOME={HOME}\n"), f"{HOME}/bin/java", HOME),
    "the package's config.ini": ("agent", both("write", CONFIG, "[General]\nserver_host=localhost\n"), CONFIG, f"{CONFIG}.rpmsave"),
}  # fmt: skip


@pytest.mark.parametrize("name", CERTAIN)
def test_a_certain_fault_of_both_hosts_is_an_obstacle(world, name):
    role, change, path, words = CERTAIN[name]
    line = list_obstacles(world, judge(world, role, change, [path], copies=[path]))[0]
    assert (words in line, "b has the same fault" in line) == (True, True)


def test_a_driver_that_is_not_found_is_a_doubt(world):
    report = judge(world, "server", both("remove", DRIVER), [DRIVER])
    assert list_obstacles(world, report) == []
    assert {each.code for each in next_start.select(report, Concern.START)} == {
        "jdbc-driver-missing"
    }


@pytest.mark.parametrize(
    ("change", "replaced"),
    [(both("add", PROPERTIES, "# edited\n"), [PROPERTIES]), (both("remove", DEFAULTS), [DRIVER])],
    ids=["an edit", "a file that the last start did without"],
)
def test_harmless_work_is_no_obstacle(world, change, replaced):
    assert list_obstacles(world, judge(world, "server", change, replaced)) == []


def test_outside_planned_work_a_process_that_has_ended_proves_nothing(world):
    report = judge(world, "server", both("write", PROPERTIES, INIT), [PROPERTIES], is_paused=False)
    assert report["fitness"] == {}


def test_the_packages_file_is_an_obstacle_though_no_host_tells_of_the_last_start(world):
    """As when the host that has served is dead."""
    report = judge(world, "server", both("write", PROPERTIES, INIT), [], copies=[PROPERTIES])
    assert f"{PROPERTIES}.rpmsave" in list_obstacles(world, report)[0]


def test_a_file_that_was_put_back_from_the_packages_copy_is_no_obstacle(world):
    report = judge(world, "server", both("add", PROPERTIES, "# back\n"), [], copies=[PROPERTIES])
    assert list_obstacles(world, report) == []
