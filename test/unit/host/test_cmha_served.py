"""A host's note of its last service, on a made-up tree: what is a change, what is none, and what is kept."""

import functools
import hashlib
import os
import subprocess
import threading
import time

import pytest

from _cmha.host.cloudera import inventory, inventory_files

SERVER = "cloudera-scm-server"
PROPERTIES, UNIT = f"etc/{SERVER}/db.properties", f"usr/lib/systemd/system/{SERVER}.service"
DROP_IN, LOGS = f"etc/systemd/system/{SERVER}.service.d/x.conf", f"var/log/{SERVER}"
MOUNTS, DPKG, JAR = "proc/self/mountinfo", "var/lib/dpkg/status", "opt/cloudera/cm/lib/a.jar"
JAVA = "usr/lib/jvm/17/conf/security/java.security"
OWN_RULE = "-A INPUT -s 192.0.2.1/32 -p udp -m multiport --dports 5404,5405 -j ACCEPT"
TREE = {
    PROPERTIES: "db.password=hunter2\nother.password=/srv/hunter2\n",
    f"etc/default/{SERVER}": 'OPTS="-Dssl.trustStore=/srv/t.jks -Dlog.file=/srv/out"\n',
    UNIT: "[Service]\nEnvironmentFile=-/srv/env\n",
    DPKG: "Package: tar\nEssential: yes\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n",
    MOUNTS: "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n"
    "21 20 0:5 / /data rw - nfs4 filer:/cm rw,hard,clientaddr=192.0.2.1\n"
    "22 20 0:6 / /home rw - autofs auto.home rw,fd=7\n"
    "23 20 0:7 / /tmp rw - tmpfs tmpfs rw,size=4012340k\n",
    "iptables-save": "*filter\n:INPUT ACCEPT [1:2]\n-A INPUT -i a -j ACCEPT\n-A INPUT -i b -j ACCEPT\n"
    "-A INPUT -j DROP\nCOMMIT\n",
    "nft": "table inet firewalld {\n\tset banned {\n\t\tflags timeout\n\t\telements = { 192.0.2.7 }\n\t}\n"
    "\tchain in {\n\t\ttcp dport 7180 accept\n\t}\n}\n",
    **dict.fromkeys(("srv/t.jks", "srv/env", "srv/out", "srv/hunter2", JAR, JAVA), "1\n"),
    **dict.fromkeys((f"{LOGS}/a.log", "etc/resolv.conf", "proc/sys/kernel/osrelease"), "1\n"),
    "pki/minion.pem": "private",
}
PUT = 'put() { mkdir -p "$(dirname "$1")"; echo "${2:-new}" >>"$1"; }; '


class Host:
    def __init__(self, root, load_file):
        self.root, self.pid, self.roles, self.is_new = root, 100, [], True
        salt = {
            "cmha_bounded.stretched": lambda seconds: 60,
            "cmha_resource_agent.main_process": lambda service: self.pid,
            "cmha_roles.running": lambda steady: self.roles,
            "cib_disk.is_new": lambda: self.is_new,
        }
        opts = {"pki_dir": f"{root}/pki", "cachedir": f"{root}/cache"}
        self.module = load_file("host/cloudera/cmha_served.py", salt=salt, opts=opts)
        self.module.Files = functools.partial(self.module.Files, root=str(root))

    def do(self, script):
        subprocess.run(["sh", "-ec", PUT + script], cwd=self.root, check=True)

    def serve(self, age=0, roles=None):
        """With a new process, which has that age."""
        ticks = int((time.clock_gettime(time.CLOCK_BOOTTIME) - age) * os.sysconf("SC_CLK_TCK"))
        self.do(f"rm -rf proc/{self.pid}; put proc/{self.pid + 1}/stat '1 (a) {'0 ' * 19}{ticks}'")
        self.pid += 1
        self.module.renew(SERVER, roles)

    def seen(self, *mounts):
        return self.module.seen(SERVER, mounts)


@pytest.fixture
def cms(tmp_path, load_file, monkeypatch):
    for path, text in TREE.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)

    def run(tool, *_):
        return (tmp_path / tool).read_text() if (tmp_path / tool).exists() else ""

    monkeypatch.setattr(inventory, "_run", run)
    return Host(tmp_path, load_file)


CHANGES = [
    (f"sed -i 's/n: 1/n: 2.0/' {DPKG}", "packages", "tar 1 -> 2.0"),
    (f"sed -i 's/ok installed/ok config-files/' {DPKG}", "packages", "tar (gone)"),
    ("echo 2 >proc/sys/kernel/osrelease", "kernel", "Linux 1 -> 2"),
    (f"put {DROP_IN}", "unit", f"/{DROP_IN}"),
    ("rm srv/env", "unit", "/srv/env (gone)"),
    (f"sed -i 1s/2/3/ {PROPERTIES}", "settings", f"/{PROPERTIES}"),
    (f"chmod 400 {PROPERTIES}", "settings", f"/{PROPERTIES}"),
    (f"rm {PROPERTIES}; mkfifo {PROPERTIES}", "settings", f"/{PROPERTIES}"),
    (f"ln -s loop etc/{SERVER}/loop", "settings", f"/etc/{SERVER}/loop"),
    (f"put etc/{SERVER}/$(printf '\\377')", "settings", f"/etc/{SERVER}/?"),
    ("put srv/t.jks", "certificates", "/srv/t.jks"),
    (f": >{JAR}", "programs", f"/{JAR}"),
    (f"put {JAVA}", "java", f"/{JAVA}"),
    ("put etc/hosts", "network", "/etc/hosts"),
    ("put sys/fs/selinux/enforce 1", "security", "SELinux mode"),
    ("put etc/security/limits.d/a.conf", "limits", "/etc/security/limits.d/a.conf"),
    (f"sed -i s/hard/soft/ {MOUNTS}", "mounts", "mount /data"),
    (f"sed -i s/4012340k/1024k/ {MOUNTS}", "mounts", "mount /tmp"),
    (f"rm -r {LOGS}", "directories", f"/{LOGS} (gone)"),
    ("sed -i '3i -A INPUT -j DROP' iptables-save", "firewall", "ip filter INPUT"),
    ("sed -i 2s/ACCEPT/DROP/ iptables-save", "firewall", "ip filter INPUT"),
    ("sed -i s/7180/22/ nft", "firewall", "inet firewalld in"),
]
NO_CHANGES = [
    f"cp {JAR} a; rm {JAR}; cp a {JAR}; touch {DPKG} {PROPERTIES}",
    f"put srv/out; mv {LOGS}/a.log {LOGS}/a.log.1; put etc/resolv.conf '# made today'",
    f"put run/systemd/system/{SERVER}.service.d/50-pacemaker.conf",
    f"put etc/systemd/system/{SERVER}.service.d/cmha-guard.conf",
    f"sed -i 's/^2/3/; s/sda1/sdb1/; s/shared:1/shared:9/; s/=192.0.2.1/=::1/; s/340k/212k/' {MOUNTS}",
    f"put {MOUNTS} '9 1 0:9 / /run/user/0 rw - tmpfs tmpfs rw'",
    f"put {MOUNTS} '9 1 0:9 / /var/snap/lxd/common/ns rw - tmpfs tmpfs rw'",
    f"put {MOUNTS} '9 1 0:9 / /home/a rw - nfs filer:/a rw'",
    f"sed -i 's/1:2/7:9/; 3s/-i a/-i b/; 4s/-i b/-i a/; 3i {OWN_RULE}' iptables-save",
    f"printf '*filter\\n:INPUT ACCEPT [0:0]\\n{OWN_RULE}\\n' >ip6tables-save",
    "sed -i 's/2.7/2.8/; /7180/i udp dport 6000 accept comment \"cmha\"' nft",
]


@pytest.mark.parametrize(("script", "kind", "name"), CHANGES)
def test_a_change_is_named_until_another_start_has_served(cms, script, kind, name):
    cms.serve()
    cms.do(script)
    cms.module.renew(SERVER)
    assert cms.seen()["changed"] == {kind: [name]}
    cms.serve()
    assert (cms.seen()["changed"], cms.seen()["unchecked"]) == ({}, [])


@pytest.mark.parametrize("script", NO_CHANGES)
def test_what_comes_by_itself_is_no_change(cms, script):
    cms.serve()
    cms.do(script)
    assert (cms.seen()["changed"], cms.seen()["unchecked"]) == ({}, [])


def test_a_change_that_is_undone_is_none(cms):
    cms.serve()
    cms.do(f"put {DROP_IN} EnvironmentFile=/srv/out")
    assert cms.seen()["changed"] == {"unit": [f"/{DROP_IN}", "/srv/out"]}
    cms.do(f"rm {DROP_IN}")
    assert cms.seen()["changed"] == {}


def test_what_is_newer_than_the_process_is_not_proven_at_the_first_look(cms):
    cms.serve()
    cms.do(f"put {DROP_IN}; sed -i 's/n: 1/n: 2.0/' {DPKG}; put var/lib/dpkg/info/tar.list")
    os.utime(cms.root / "var/lib/dpkg/info/tar.list", (time.time() - 1,) * 2)
    cms.serve(age=30)
    assert cms.seen()["changed"] == {"packages": ["tar 1 -> 2.0"], "unit": [f"/{DROP_IN}"]}


def test_what_pacemaker_mounts_goes_with_the_service(cms):
    cms.do(f"put etc/{SERVER}/more key=/srv/out; mkdir data; mv etc/{SERVER} data/")
    cms.do(f"ln -s ../data/{SERVER} etc/")
    cms.serve()
    cms.do(f"rm -r data/*; sed -i /filer/d {MOUNTS}")
    assert cms.seen("/data/")["changed"] == {}
    assert list(cms.seen()["changed"]) == ["settings", "mounts", "directories"]


def test_rpm_and_files_are_read_only_when_their_stamps_change(cms, monkeypatch):
    monkeypatch.setattr(inventory_files, "_TICK_SECONDS", -1)
    cms.do("put var/lib/rpm/rpmdb.sqlite; put rpm 'kernel 1-1 5'")
    cms.serve()
    monkeypatch.delattr(inventory_files.regular_file, "read_end")
    cms.do("put rpm 'kernel 2-1 6'; put var/lib/rpm/rpmdb.sqlite-shm")
    assert (cms.seen()["changed"], cms.seen()["unchecked"]) == ({}, [])
    cms.do("put var/lib/rpm/rpmdb.sqlite-wal")
    assert cms.seen()["changed"] == {"packages": ["kernel 1-1 -> 1-1 2-1"]}


def test_rpm_lists_without_verifying_each_package(cms, monkeypatch):
    asked = {}
    monkeypatch.setattr(inventory, "_run", lambda tool, *words: asked.update({tool: words}) or "")
    cms.do("put var/lib/rpm/Packages")
    cms.serve()
    assert {"--nodigest", "--nosignature"} <= set(asked["rpm"])


def test_a_mount_that_hangs_leaves_its_kind_unchecked(cms, monkeypatch):
    cms.serve()
    back = threading.Event()
    monkeypatch.setattr(inventory_files.Files, "_odd_entries", lambda *_: back.wait() and [])
    cms.module.__salt__["cmha_bounded.stretched"] = lambda seconds: 0.2
    seen = cms.seen()
    back.set()
    assert (seen["changed"], "directories" in seen["unchecked"]) == ({}, True)


@pytest.mark.parametrize("is_new", [True, False])
def test_only_a_new_host_knows_that_it_has_never_served(cms, is_new):
    assert cms.seen()["never"] is False
    cms.is_new = is_new
    cms.module.begin()
    assert [cms.seen()[key] for key in ("never", "last", "changed")] == [is_new, None, None]
    cms.serve()
    cms.module.begin()
    assert (cms.seen()["never"], bool(cms.seen()["last"])) == (False, True)


@pytest.mark.parametrize(("steady", "expected"), [("AB", "AB"), ("A", "AB"), ("", "")])
def test_an_agent_serves_with_all_its_roles(cms, steady, expected):
    cms.roles = list(steady)
    cms.serve(roles={"last_seen": dict.fromkeys(expected, 1)})
    assert bool(cms.seen()["last"]) is (steady == "AB")


@pytest.mark.parametrize(
    "script",
    [
        "put pki/minion.pem",
        "sed -i '1s/: 1,/: 2,/' cache/*/*",
        "sed -i '2s/.*/[]/' cache/*/*",
        "rm -r cache; touch cache",
    ],
)
def test_a_note_that_cannot_be_read_is_as_none(cms, script):
    cms.serve()
    cms.do(script)
    assert [cms.seen()[key] for key in ("never", "last", "changed")] == [False, None, None]


def test_the_note_confirms_no_guess_without_the_minions_key(cms):
    def tag():
        cms.serve()
        stored = "".join(path.read_text() for path in cms.root.glob("cache/*/*"))
        digest = hashlib.sha256(TREE[PROPERTIES].encode()).hexdigest()[:8]
        assert [word for word in ("hunter2", "private", digest) if word in stored] == []
        return stored.partition(f'/{PROPERTIES}": "')[2][:24]

    first = tag()
    assert tag() == first
    cms.do("put pki/minion.pem")
    assert tag() != first
    assert {path.stat().st_mode & 0o77 for path in cms.root.glob("cache/**/*")} == {0}


def test_what_the_running_process_had_at_its_start_and_has_been_replaced(cms):
    cms.serve()
    cms.do(f"rm {JAR}; put {PROPERTIES}; put etc/{SERVER}/new.conf; put etc/resolv.conf")
    assert cms.module.seen(SERVER)["replaced"] == {f"/{JAR}": True, f"/{PROPERTIES}": False}
    cms.do(f"rm -r proc/{cms.pid}")  # an upgrade's files are meant to change once it has stopped
    assert "replaced" not in cms.module.seen(SERVER)
    assert cms.module.seen(SERVER)["replaced_since_stop"] == {
        f"/{JAR}": True,
        f"/{PROPERTIES}": False,
    }
