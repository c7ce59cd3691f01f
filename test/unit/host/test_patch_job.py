"""A host's patch: its process, its record, the packages that it keeps, and the need to reboot."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host.actions import patch_job
from _cmha.host.system import start_guard, updates

ORDER = {"run": "r", "sls": None, "environment": {}, "pinned": ["corosync"], "service": "cm"}


@pytest.fixture
def installed():
    return {"libc": "1", "corosync": "3", "cloudera-manager-agent": "7"}


@pytest.fixture
def salt(tmp_path, monkeypatch, installed):
    for name in ("_RECORD", "_LOCK", "_UNITS"):
        monkeypatch.setattr(patch_job, name, tmp_path / name)
    monkeypatch.setattr(updates, "_ROOT", tmp_path)
    monkeypatch.setattr(start_guard, "_UNITS", str(tmp_path / "units"))
    monkeypatch.setattr(patch_job.crm, "running", lambda: False)
    idle = ("state.running", "pkg.refresh_db", "service.systemctl_reload")
    return {
        **dict.fromkeys(idle, lambda: None),
        "pkg.list_pkgs": installed.copy,
        "service.enabled": lambda name: False,
        "service.status": lambda name: False,
        "service.available": lambda name: True,
        "pkg.upgrade": lambda **_: installed.update(libc="2"),
    }


def ended(salt):
    return patch_job.outcome(salt, "Debian", "r", 60)["patch"]


def attempt(salt):
    patch_job.start(salt, ORDER, ["true"])
    patch_job.work(salt, "RedHat")
    return ended(salt)


def write(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def test_a_patch_runs_as_long_as_its_process(salt, tmp_path):
    os.mkfifo(tmp_path / "end")
    patch_job.start(salt, ORDER, ["cat", str(tmp_path / "end")])
    try:
        assert patch_job.outcome(salt, "Debian", "r", 0) is None
        with pytest.raises(CommandExecutionError, match="still running"):
            patch_job.start(salt, ORDER, ["true"])
    finally:
        write(tmp_path / "end")
    assert "ended without a result" in ended(salt)["error"]
    assert patch_job.outcome(salt, "Debian", "another", 0)["patch"] is None


def test_the_changes_of_a_failed_attempt_count_too(salt, installed):
    def fails(**_):
        installed["kernel"] = "6"
        raise CommandExecutionError(
            "Problem", info={"result": {"stdout": "Unpacking", "stderr": "E: disk\n full\nbye"}}
        )

    assert (
        attempt({**salt, "pkg.upgrade": fails})["error"]
        == "E: disk full (see /var/log/dnf.rpm.log there)"
    )
    done = attempt(salt)
    assert (done["error"], done["packages"]) == (None, ["kernel", "libc"])


def test_each_guarded_unit_is_held_back_for_the_patch_alone(salt, tmp_path):
    def find_held():
        return {path.parent.name for path in patch_job._UNITS.glob("*/cmha-patch.conf")}

    patch_job.start(salt, ORDER, ["true"])
    patch_job._UNITS.mkdir()
    guarded, held = {"cm.service.d", "supervisord.service.d"}, set()
    for directory in guarded:
        write(tmp_path / "units" / directory / "cmha-guard.conf")
    write(tmp_path / "units/other.service.d/limits.conf")
    patch_job.work({**salt, "pkg.upgrade": lambda **_: held.update(find_held())}, "RedHat")
    assert held & {*guarded, "other.service.d"} == guarded
    assert (ended(salt)["error"], find_held()) == (None, set())


def test_a_minion_that_its_package_has_stopped_is_started(salt):
    running = {"salt-minion"}
    minion = {"service.status": running.__contains__, "service.start": running.add}
    attempt({**salt, **minion, "pkg.upgrade": lambda **_: running.clear()})
    assert running == {"salt-minion"}


@pytest.mark.parametrize(
    ("reboot", "can_tell", "due"), [("never", 0, True), ("always", 1, True), ("auto", 1, False)]
)
def test_a_reboot_stays_owed_until_the_boot(salt, tmp_path, monkeypatch, *, reboot, can_tell, due):
    write(tmp_path / ("etc/kernel/postinst.d/reboot-notifier" if can_tell else "other"))
    for order in ({"reboot": reboot}, {"run": "changes nothing"}):
        patch_job.start(salt, {**ORDER, **order}, ["true"])
        patch_job.work(salt, "RedHat")
        assert patch_job.outcome(salt, "Debian", "later", 60)["reboot_due"] is due
    monkeypatch.setattr(patch_job, "_boot_id", lambda: "next")
    assert not patch_job.outcome(salt, "Debian", "later", 60)["reboot_due"]


def test_a_broken_repository_does_not_pass_for_no_updates(salt):
    with pytest.raises(CommandExecutionError, match="repository"):
        updates.refresh({"pkg.refresh_db": lambda **_: False}, "RedHat")


def test_only_that_boot_ends_and_none_with_a_cluster(salt, monkeypatch):
    reboots, now = [], patch_job.boot()["id"]
    salt["system.reboot"] = lambda: reboots.append(now)
    patch_job.reboot(salt, "earlier")
    patch_job.reboot(salt, now)
    monkeypatch.setattr(patch_job.crm, "running", lambda: True)
    with pytest.raises(CommandExecutionError, match="Pacemaker is running"):
        patch_job.reboot(salt, now)
    assert reboots == [now]


@pytest.mark.parametrize(
    ("family", "variable", "file"),
    [("Debian", "APT_CONFIG", "etc/apt/preferences"), ("Suse", "ZYPP_CONF", "etc/zypp/locks")],
)
def test_the_hosts_own_rules_count_and_stay(salt, tmp_path, family, variable, file):
    def upgrade(**_):
        raise CommandExecutionError(Path(os.environ[variable]).with_name("rules").read_text())

    write(tmp_path / file, "mine")
    with pytest.raises(CommandExecutionError, match="(?s): corosync\n.*\nmine"):
        updates.install({"pkg.upgrade": upgrade}, family, {"corosync": "3"})
    assert ((tmp_path / file).read_text(), os.environ.get(variable)) == ("mine", None)


@pytest.mark.parametrize(
    ("files", "read"),
    [
        (["etc/zypp/zypp.conf"], [0]),
        (["usr/etc/zypp/zypp.conf"], [0]),
        (["usr/etc/zypp/zypp.conf", "etc/zypp/zypp.conf"], [1]),
        (["usr/etc/zypp/zypp.conf.d/b.conf", "etc/zypp/zypp.conf.d/a.conf"], [1, 0]),
        (["usr/etc/zypp/zypp.conf.d/a.conf", "etc/zypp/zypp.conf.d/a.conf"], [1]),
        (["etc/zypp/zypp.conf.d/a.conf", "usr/etc/zypp/zypp.conf"], [1, 0]),
    ],
)
def test_a_patch_keeps_all_settings_of_libzypp(salt, tmp_path, files, read):
    """Without the vendor's multiversion, a new kernel would replace the running one."""
    for number, file in enumerate(files):
        write(tmp_path / file, f"[main]\nfile = {number}")
    with updates.keeping("Suse", {}):
        lines = Path(os.environ["ZYPP_CONF"]).read_text().splitlines()
    assert [line for line in lines if line.startswith("file")] == [f"file = {n}" for n in read]


@pytest.mark.parametrize(
    ("file", "due"),
    [
        ("run/reboot-required", True),
        ("etc/kernel/postinst.d/unattended-upgrades", False),
        ("boot/vmlinuz-6.1.0-99-amd64", True),
        ("other", None),
    ],
)
def test_debian_tells_of_a_reboot_by_a_file(salt, tmp_path, file, due):
    write(tmp_path / file)
    assert updates.is_reboot_due("Debian") is due


@pytest.mark.parametrize(
    ("family", "answer", "due"),
    [
        ("RedHat", (0, "Reboot should not be necessary.", "a warning"), False),
        ("RedHat", (1, "Reboot is required to fully utilize these updates.", "a warning"), True),
        ("RedHat", (1, "", "No such command: needs-restarting."), None),
        ("Suse", (0, "", ""), False),
        ("Suse", (102, "", ""), True),
        ("Suse", (2, "", "Unknown command"), None),
    ],
)
def test_the_others_by_a_tool(family, answer, due, monkeypatch):
    said = dict(zip(("retcode", "stdout", "stderr"), answer))
    monkeypatch.setattr(updates.cmha_bounded, "run", lambda *_: said)
    assert updates.is_reboot_due(family) is due


def test_nothing_starts_at_a_boot_during_the_patch_or_after_it(salt):
    enabled, during = {"pacemaker", "sshd"}, []

    def upgrade(**_):
        during.extend(enabled)
        enabled.add("cm")
        raise CommandExecutionError("no luck")

    switches = {"service.enabled": enabled.__contains__, "service.disable": enabled.remove}
    attempt({**salt, **switches, "pkg.upgrade": upgrade})
    assert (during, enabled) == (["sshd"], {"sshd"})


@pytest.mark.skipif(not shutil.which("apt-get"), reason="needs apt")
@pytest.mark.parametrize(("source", "code"), [("http://127.0.0.1:1/", 100), ("file:{}", 0)])
def test_apt_fails_where_it_reaches_no_mirror(salt, tmp_path, source, code):
    write(tmp_path / "sources.list", f"deb [trusted=yes] {source.format(tmp_path)} ./\n")
    write(tmp_path / "Packages")
    (tmp_path / "lists").mkdir()
    options = [f"Dir::{each}={tmp_path}" for each in ("Etc", "State", "Cache")]
    options += ["Acquire::Retries=0", "Acquire::http::Proxy=DIRECT"]
    update, codes = ["apt-get", "update", *(f"-o{each}" for each in options)], []
    salt["pkg.refresh_db"] = lambda: codes.append(subprocess.call(update))
    updates.refresh(salt, "Debian")
    assert codes == [code]


def test_the_record_of_3f0e83a_opens_and_its_reboot_is_owed(salt):
    old = {**ORDER, "before": {"libc": "0"}, "boot_id": patch_job.boot()["id"], "error": None}
    patch_job._RECORD.write_text(json.dumps({"version": 1, **old, "blocked": [{}, {}]}))
    seen = patch_job.outcome(salt, "Debian", "r", 0)
    assert ("libc" in seen["patch"]["packages"], seen["reboot_due"]) == (True, True)
