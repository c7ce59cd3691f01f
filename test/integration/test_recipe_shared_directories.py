"""docs/recipes.md's shared directories, applied by a real Salt to a mount table as Linux shows NFS in it.

The check that the recipe runs before a mount needs root, and has its own tests in test_check_export.py.
"""

import copy
import grp
import os
import pwd
import shutil
from pathlib import Path

import pytest
import recipes
import salt.loader
import salt.utils.files
from pillars import SITE, with_

FORMULA = Path(__file__).parents[2]
COMMON = "rsize=1048576,wsize=1048576,namlen=255,hard"
SHOWN = {
    "3": ("nfs", f"rw,vers=3,{COMMON},nolock,proto=tcp,timeo=600,sec=sys,local_lock=all"),
    "4": ("nfs4", f"rw,vers=4.2,{COMMON},proto=tcp,timeo=600,sec=sys,local_lock=none"),
}
MOUNT = """#!/bin/sh
[ "$1" != -l ] || exit 0
echo "mount $*" >> {root}/calls
for directory; do :; done
source=nfs.example.com:/media$directory
echo "90 1 0:50 / $directory rw,relatime shared:1 - {type} $source {options}" >> {root}/table
"""
CHECK = """#!/bin/sh
echo "$@" >> {root}/checks
[ ! -e "$1/would-be-hidden" ]
"""
FINDMNT = """#!/bin/sh
[ "$1" != --fstab ] || exec {findmnt} --tab-file {root}/fstab "$@"
exec {findmnt} --tab-file {root}/table "$@"
"""


class Host:
    """Its files are below ``root``; ``mount`` and ``umount`` only note what they are asked."""

    def __init__(self, root, opts, version):
        self.root, self.opts = root, opts
        kind, options = SHOWN[version]
        programs = {
            "mount": MOUNT.format(root=root, type=kind, options=options),
            "umount": f'#!/bin/sh\necho "umount $*" >> {root}/calls\n',
            "findmnt": FINDMNT.format(root=root, findmnt=shutil.which("findmnt")),
            "blkid": "#!/bin/sh\n",
        }
        (root / "bin").mkdir(parents=True)
        for name, text in programs.items():
            (root / "bin" / name).write_text(text)
            (root / "bin" / name).chmod(0o755)
        (root / "cmha/files").mkdir(parents=True)
        (root / "cmha/files/check-export.sh").write_text(CHECK.format(root=root))
        for name in ("defaults.yaml", "platforms.yaml"):
            shutil.copy(FORMULA / "cmha" / name, root / "cmha")
        (root / "etc/cloudera-scm-agent").mkdir(parents=True)
        (root / "etc/cloudera-scm-agent/config.ini").write_text(
            "[General]\nserver_host=localhost\n"
        )
        (root / "table").write_text("1 0 8:1 / / rw - ext4 /dev/sda1 rw\n")
        for name in ("calls", "checks", "fstab", "hosts"):
            (root / name).touch()

    def apply(self, *changes, test=False, site=SITE, failures=0):
        """The states that changed something, or would."""
        text = recipes.state("cloudera_hosts")
        for old, new in (
            *changes,
            ("startswith('/var/')", "count('/var/lib/')"),
            ("/var/lib/cloudera", f"{self.root}/var/lib/cloudera"),
            ("/etc/cloudera", f"{self.root}/etc/cloudera"),
            ("- mkmnt: true", f"- mkmnt: true\n    - config: {self.root}/fstab"),
            ("user: cloudera-scm", f"user: {pwd.getpwuid(os.getuid()).pw_name}"),
            ("group: cloudera-scm", f"group: {grp.getgrgid(os.getgid()).gr_name}"),
        ):
            assert old in text
            text = text.replace(old, new)
        (self.root / "hosts.sls").write_text(text)
        opts = {**copy.deepcopy(self.opts), "test": test, "pillar": {"cmha": site}}
        modules = salt.loader.minion_mods(opts, utils=salt.loader.utils(opts))
        states = modules["state.sls"]("hosts", pillar={"cmha": site}, test=test)
        failed = [each for each in states.values() if each["result"] is False]
        assert len(failed) == failures, failed
        return [name for name, each in states.items() if each["changes"] or not each["result"]]

    def calls(self):
        return (self.root / "calls").read_text().splitlines()

    def written(self):
        files = ("fstab", "hosts", "etc/cloudera-scm-agent/config.ini")
        return {name: (self.root / name).stat().st_mtime_ns for name in files}


@pytest.fixture(params=SHOWN, ids="NFS {}".format)
def host(request, minion_opts, tmp_path, monkeypatch):
    root = tmp_path / "host"
    opts = copy.deepcopy(minion_opts)
    opts.update(
        {"id": "mgmt1", "file_roots": {"base": [str(root)]}, "hosts.file": str(root / "hosts")},
        grains={**opts["grains"], "id": "mgmt1", "shell": "/bin/sh"},
        cachedir=str(tmp_path / "cache"),
    )
    made, fopen = Host(root, opts, request.param), salt.utils.files.fopen

    def with_own_table(path, *more, **options):
        return fopen(root / "table" if path == "/proc/self/mountinfo" else path, *more, **options)

    monkeypatch.setattr(salt.utils.files, "fopen", with_own_table)
    monkeypatch.setenv("PATH", f"{root}/bin:{os.environ['PATH']}")
    assert made.apply()
    assert len(made.calls()) == 7
    assert "cms.example.com" in (root / "etc/cloudera-scm-agent/config.ini").read_text()
    return made


@pytest.mark.parametrize("host", ["4"], indirect=True)
def test_a_further_directory_of_pillar_is_mounted_too(host):
    store = f"{host.root}/data/1/hmon"
    usual = f"{host.root}/var/lib/cloudera-scm-navigator"
    host.apply(site=with_("pairs:mgmt:shared_directories", [store, usual]))
    assert host.calls()[7:] == [f"mount {store}"]


@pytest.mark.parametrize("host", ["4"], indirect=True)
def test_directories_without_brackets_are_read_as_cmha_reads_them(host):
    first, second = f"{host.root}/data/1/x", f"{host.root}/shared"
    site = with_("pairs:mgmt:shared_directories", f"{first}, {second}/")
    host.apply(site=site)
    assert host.calls()[7:] == [f"mount {first}", f"mount {second}"]


@pytest.mark.parametrize("host", ["4"], indirect=True)
def test_a_pillar_that_cmha_refuses_mounts_nothing(host):
    site = with_("pairs:mgmt:shared_directories", ["/"])
    (name,) = host.apply(site=site, test=True, failures=1)
    assert "cmha pillar" in name


@pytest.mark.parametrize("host", ["4"], indirect=True)
def test_a_directory_that_fails_the_check_or_is_left_out_gets_no_mount_and_no_line(host):
    store, own = host.root / "data/1/hmon", f"{host.root}/data/2/s mon"
    store.mkdir(parents=True)
    (store / "would-be-hidden").touch()
    before = host.calls(), host.written()
    site = with_("pairs:mgmt:shared_directories", [str(store), own])
    # the check, and the three states that require it
    host.apply(("not_mounted_here = []", f"not_mounted_here = ['{own}']"), site=site, failures=4)
    assert (host.calls(), host.written()) == before
    assert (host.root / "checks").read_text().splitlines()[7:] == [
        f"{store} nfs.example.com:/media{store} nfs hard,nolock,_netdev,nofail"
    ]


def test_a_second_run_changes_nothing(host):
    before = host.calls(), host.written()
    assert host.apply() == []
    assert host.apply(test=True) == []
    assert (host.calls(), host.written()) == before


def test_other_options_and_another_export_only_go_into_fstab(host):
    before = host.calls()
    host.apply(("hard,nolock", "hard,noatime"), ("nfs.example.com", "filer.example.com"))
    assert host.calls() == before
    lines = (host.root / "fstab").read_text().splitlines()
    assert [("filer" in line, "noatime" in line) for line in lines] == [(True, True)] * 7


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root, to give a directory away")
@pytest.mark.parametrize("host", ["4"], indirect=True)
def test_only_a_new_export_gets_this_hosts_user_as_its_owner(host):
    new, of_root, of_peer, unused = (
        host.root / "var/lib" / f"cloudera-{name}"
        for name in ("host-monitor", "service-monitor", "scm-eventserver", "scm-headlamp")
    )
    (new / "lost+found").mkdir()
    for each in (of_root, of_peer):
        (each / ".data").touch()
    for each in (of_peer, unused):
        os.chown(each, 612, 612)
    host.apply(("user: cloudera-scm", "user: daemon  # for user: cloudera-scm"))
    owners = [each.stat().st_uid for each in (new, of_root, of_peer, unused)]
    assert owners == [pwd.getpwnam("daemon").pw_uid, 0, 612, 612]
