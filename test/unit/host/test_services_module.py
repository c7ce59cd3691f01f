"""Services by one question to systemd each, and by Salt's module where that isn't enough."""

import pytest
from salt.exceptions import CommandExecutionError

LOADED = "LoadState=loaded\nActiveState=active\nMainPID=7\nNeedDaemonReload=yes"


@pytest.fixture
def services(load_file, tmp_path, monkeypatch):
    """The module on a host where systemctl ``says`` something of a unit x, and Salt knows a service that
    runs."""

    def run(command, *_, **__):
        module.asked.append(command[1])
        return {"retcode": 0, "stdout": "", "stderr": "", **module.says.get(command[1], {})}

    module = load_file(
        "host/system/cmha_services.py",
        grains={"init": "systemd"},
        salt={
            "cmha_bounded.run": run,
            "service.available": lambda name: name != "missing",
            "service.status": lambda name: True,
            "service.enabled": lambda name: True,
        },
    )
    module.asked, module.says = [], {}
    for name in ("units", "init.d", "rc3.d"):
        (tmp_path / name).mkdir()
    (tmp_path / "units/x.service").touch()
    (tmp_path / "etc/multi-user.target.wants").mkdir(parents=True)
    (tmp_path / "etc/multi-user.target.wants/x.service").symlink_to("/nowhere")
    monkeypatch.setattr(module, "_UNITS", [tmp_path / "etc", tmp_path / "units"])
    monkeypatch.setattr(module, "_INIT_SCRIPTS", tmp_path / "init.d")
    monkeypatch.setattr(module, "_START_LINKS", [f"{tmp_path}/rc[S2-5].d"])
    return module


@pytest.mark.parametrize(
    ("state", "there", "masked"),
    [("loaded", True, False), ("masked", True, True), ("not-found", False, False)],
)
def test_what_systemd_knows(services, state, there, masked):
    services.says["show"] = {"stdout": LOADED.replace("loaded", state)}
    services.says["show"]["stdout"] = services.says["show"]["stdout"].replace("=active", "=failed")
    expected = {
        "there": there, "active": False, "broken": False, "masked": masked, "stale": True, "pid": "7",
    }  # fmt: skip
    assert services.seen("x") == services.unit("x") == expected


@pytest.mark.parametrize("state", ["error", "bad-setting", "not-found"])
def test_a_service_that_runs_is_there_whatever_its_files_say(services, state):
    services.says["show"] = {"stdout": LOADED.replace("loaded", state)}
    assert services.seen("x")["there"] is True
    assert services.unit("x")["broken"] is (state != "not-found")


def test_a_systemd_that_tells_nothing(services):
    services.says["show"] = {"stderr": "Failed to connect to bus\n"}
    with pytest.raises(
        CommandExecutionError, match="^can't get the state of x from systemd: Failed to connect"
    ):
        services.unit("x")
    assert services.seen("x") == {"there": True, "active": True}


def test_in_a_hurry_nobody_is_asked_without_a_limit(services):
    services.__salt__["cmha_bounded.hurried"] = lambda: True
    services.__salt__["service.available"] = services.__salt__["service.enabled"] = None
    for asked in (services.seen, services.at_boot):
        with pytest.raises(
            CommandExecutionError, match="^can't get the state of x from systemd: nothing"
        ):
            asked("x")


@pytest.mark.parametrize("name", ["x", "missing"])
def test_without_systemd_salt_is_asked(services, name):
    services.__grains__["init"] = "sysvinit"
    there = name == "x"
    assert services.seen(name) == {"there": there, "active": there}
    assert services.at_boot(name) is (True if there else None)
    assert services.asked == []


@pytest.mark.parametrize(
    ("said", "wrong", "starts"),
    [
        ("enabled", "", True),
        ("disabled", "", False),
        ("masked", "", False),
        ("masked-runtime", "", False),
        ("not-found", "", None),
        ("", "Failed to get unit file state for x.service: No such file or directory", None),
    ],
)
def test_whether_a_unit_starts_at_boot(services, said, wrong, starts):
    services.says["is-enabled"] = {"stdout": f"{said}\n", "stderr": wrong}
    assert services.at_boot("x") is starts
    assert services.asked == ["is-enabled"]


@pytest.mark.parametrize(
    ("said", "wrong"),
    [("enabled-runtime", ""), ("alias", ""), ("", "Connection timed out")],
)
def test_what_is_not_clear_is_asked_of_salt(services, said, wrong):
    services.says.update(
        {"is-enabled": {"stdout": said, "stderr": wrong}, "show": {"stdout": LOADED}}
    )
    assert services.at_boot("x") is True
    services.says["show"]["stdout"] = "LoadState=not-found\nActiveState=inactive"
    assert services.at_boot("x") is None


def test_a_unit_that_no_other_one_starts_is_clear(services, tmp_path):
    (tmp_path / "etc/multi-user.target.wants/x.service").unlink()
    assert services.at_boot("x") is False
    assert services.asked == []


def test_a_service_without_a_file_is_not_there(services):
    assert [services.there(name) for name in ("x", "y")] == [True, False]
    assert services.at_boot("y") is None
    assert services.asked == []


def test_the_script_of_a_removed_package_is_no_service(services, tmp_path):
    """As Debian leaves it."""
    (tmp_path / "init.d/y").touch(0o644)
    assert (services.there("y"), services.at_boot("y")) == (False, None)


@pytest.mark.parametrize(
    ("link", "counts", "starts"),
    [
        (None, True, False),
        ("S20y", True, True),
        ("S20y", False, False),
        ("K20y", True, False),
        ("S20ylog", True, False),
    ],
)
def test_the_links_of_an_init_script_are_not_systemds(services, tmp_path, link, counts, starts):
    (tmp_path / "init.d/y").touch(0o755)
    if link:
        (tmp_path / "rc3.d" / link).touch()
    services.__salt__["service.enabled"] = lambda name: counts
    assert services.at_boot("y") is starts
    assert services.asked == []


def test_a_mask_is_a_unit_file(services, tmp_path):
    """Also of a service that has an init script."""
    (tmp_path / "init.d/y").touch(0o755)
    (tmp_path / "units/y.service").symlink_to("/nowhere")
    assert services.at_boot("y") is False


def test_a_unit_of_a_template(services, tmp_path):
    (tmp_path / "units/getty@.service").touch()
    assert services.has_unit("getty@tty1")
    assert not services.has_unit("getty")
    assert not services.has_unit("other@tty1")


LSB_HEADER = "#!/bin/sh\n### BEGIN INIT INFO\n# Provides: y\n{}### END INIT INFO\n"
LIBRARY, PID_FILE = ". /lib/lsb/init-functions\n", "# pidfile: /run/y.pid\n"


@pytest.mark.parametrize(
    ("script", "hides"),
    [
        (LSB_HEADER.format("") + LIBRARY, True),
        (LSB_HEADER.format("") + PID_FILE + LIBRARY, False),
        (LSB_HEADER.format(PID_FILE) + LIBRARY, True),  # where systemd doesn't read it
        ("# pidfile: $PIDFILE\n" + LIBRARY, True),
        ("[ -f /etc/init.d/functions ] && . /etc/init.d/functions", True),
        ('if [ -f "$lib" ]; then source "$lib"; fi', True),
        ("#!/usr/bin/env /lib/init/init-d-script", True),
        ("#!/bin/sh\n# . /etc/rc.status\n. /etc/default/y\necho Done. Bye", False),
    ],
)
def test_a_script_whose_status_hides_a_death(services, tmp_path, script, hides):
    (tmp_path / "init.d/y").write_text(script)
    assert services.hides_death("y") is hides
    services.__grains__["init"] = "sysvinit"
    assert services.hides_death("y") is False


def test_a_drop_in_makes_the_status_true(services, tmp_path):
    (tmp_path / "init.d/y").write_text(LIBRARY)
    (tmp_path / "etc/y.service.d").mkdir()
    (tmp_path / "etc/y.service.d/a.conf").write_text("PIDFile=/run/y.pid\nRemainAfterExit=no\n")
    assert services.hides_death("y") is False
