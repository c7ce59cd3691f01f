"""How systemd is wired to the start guard. test/booted/guard shows what systemd makes of it."""

import fnmatch
import subprocess

import jinja2
import pytest

from _cmha.host.system import start_guard


@pytest.fixture
def settings_of(formula, monkeypatch):
    """Of a file of the guard's on a host with that systemd: by key, all values."""

    def read(name, systemd="252"):
        monkeypatch.setattr(start_guard, "__grains__", {"systemd": {"version": systemd}})
        template = jinja2.Template((formula / "cmha/files/guard" / name).read_text())
        found = {}
        for line in template.render(restarts_unchecked=start_guard.restarts_unchecked()).split(
            "\n"
        ):
            key, is_setting, value = line.partition("=")
            if is_setting and not line.startswith("#"):
                found.setdefault(key, []).append(value)
        return found

    return read


def test_a_start_waits_for_the_guards_answer(settings_of):
    drop_in = settings_of("cmha-guard.conf")
    assert (drop_in["Wants"], drop_in["After"]) == (["cmha-guard.service"],) * 2
    assert settings_of("cmha-guard.service")["Type"] == ["oneshot"]


@pytest.mark.parametrize(
    ("note", "checks"),
    [
        ("refusal.7", ["AssertPathExistsGlob"]),
        # systemd looks at conditions first
        ("refusal.7.skip", ["ConditionPathExistsGlob", "AssertPathExistsGlob"]),
        ("released", []),
    ],
)
def test_a_refusal_fails_the_start_and_a_skip_does_not(settings_of, note, checks):
    assert checks == [
        key
        for key, (value,) in settings_of("cmha-guard.conf").items()
        if fnmatch.fnmatch(f"!/run/cmha-guard/{note}", value)
    ]


@pytest.mark.parametrize("systemd", ["219", "253"])
def test_an_older_systemd_gets_no_command_to_run(settings_of, systemd):
    assert "ExecCondition" not in settings_of("cmha-guard.conf", systemd)


@pytest.mark.parametrize(("note", "code"), [("off", 0), ("refusal.7", 1), ("refusal.7.skip", 1)])
def test_from_254_on_a_command_looks_for_the_refusal_as_root(settings_of, tmp_path, note, code):
    (command,) = settings_of("cmha-guard.conf", "254")["ExecCondition"]
    (tmp_path / note).touch()
    line = command.removeprefix("+").replace("/run/cmha-guard", str(tmp_path))
    assert (command[0], subprocess.run(["sh", "-c", line], check=False).returncode) == ("+", code)
