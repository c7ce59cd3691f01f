"""What a host tells of its unit and its settings during planned work."""

import os
from types import SimpleNamespace

import pytest

CIB = """<cib><configuration><crm_config><cluster_property_set id="o">
<nvpair id="m" name="maintenance-mode" value="{}"/>
<nvpair id="p" name="cmha-pause" value="version=1&amp;by=ann&amp;changed=1&amp;off=cms1&amp;holder=cms2"/>
</cluster_property_set></crm_config></configuration></cib>"""
RUNNING = {"ActiveState": "active", "SubState": "running", "NRestarts": "4"}
FAILED = {**RUNNING, "ActiveState": "failed", "SubState": "failed", "ExecMainStatus": "1"}


@pytest.fixture
def host(load_file, tmp_path):
    state = SimpleNamespace(unit=RUNNING, journal="", file=tmp_path / "db.properties")

    def run(command):
        shown = "".join(f"{name}={value}\n" for name, value in state.unit.items())
        return {"stdout": shown if command[0] == "systemctl" else state.journal}

    salt = {"cmha_bounded.run": run, "cmha_served.last": lambda: 1}
    module = load_file("host/answers/planned_work.py", salt=salt, grains={"init": "systemd"})
    module._SETTINGS, state.module = (str(state.file),), module
    state.look = lambda mode="true", is_held=False: module.seen("cm", CIB.format(mode), is_held)
    return state


def test_outside_planned_work_nothing_is_asked(host):
    assert (host.look("false"), host.look("false", is_held=True)["mark"]) == (None, None)


def test_the_notes_of_the_mark(host):
    assert host.look()["mark"] == {
        "holder": "cms2",
        "versions": {},
        "has_changed": True,
        "off": "cms1",
    }


@pytest.mark.parametrize(
    ("unit", "expected"),
    [
        (RUNNING, (4, False, False)),
        ({**RUNNING, "ActiveState": "activating", "SubState": "auto-restart"}, (4, False, True)),
        (FAILED, (4, True, False)),
        ({**FAILED, "ExecMainStatus": "143"}, (0, False, False)),  # Java's exit code after a stop
        ({**RUNNING, "ActiveState": "inactive"}, (0, False, False)),
    ],
)
def test_a_stop_is_no_failure(host, unit, expected):
    host.unit = unit
    seen = host.look()["unit"]
    assert (seen["restarts"], seen["has_failed"], seen["is_restarting"]) == expected


def test_systemd_219_tells_its_restarts_only_in_the_journal(host):
    host.unit = {"ActiveState": "active", "SubState": "running"}
    host.journal = "cm.service holdoff time over, scheduling restart.\nStarted cm.\n" * 3
    assert host.look()["unit"]["restarts"] == 3


@pytest.mark.parametrize(("age", "is_named"), [(5, True), (90 * 86400, False)])
def test_only_a_recent_copy_of_a_settings_file_is_named(host, monkeypatch, age, is_named):
    times = {str(host.file): 10**9, f"{host.file}.rpmsave": 10**9 - age}
    for path in times:
        open(path, "w").close()
    real = os.path.getctime
    monkeypatch.setattr(os.path, "getctime", lambda path: times.get(path) or real(path))
    assert list(host.look()["copies"].values()) == ([f"{host.file}.rpmsave"] if is_named else [])


def test_the_end_of_a_unit_that_systemd_has_unloaded_is_in_the_journal(host):
    host.unit = {"ActiveState": "inactive", "InactiveEnterTimestampMonotonic": "0"}
    host.journal = '{"MESSAGE":"Stopped cm.","__REALTIME_TIMESTAMP":"1798312018123456"}'
    assert host.look()["unit"]["ended"] == 1798312018
