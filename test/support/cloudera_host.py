"""
Two hosts with Cloudera Manager, each in a directory. Files and connections are real. A host's names, its user
with its rights, its processes and the state of its volumes are played: they come from its own /etc and
/proc, and from the test.
"""

import datetime
import errno
import functools
import ipaddress
import os
import pwd
import shutil
import socket
import struct
import threading
import zipfile
from types import SimpleNamespace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from facts import FLAGS, answer, health

from _cmha.actions import second_look
from _cmha.checks import status
from _cmha.cloudera import host_files, needs_layout
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.needs import with_replaced
from _cmha.master import answers
from _cmha.util import presented_certificate
from _cmha.util.findings import to_plain

SERVER_STATE, AGENT_STATE = "/var/lib/cloudera-scm-server", "/var/lib/cloudera-scm-agent"
MONITOR = "/var/lib/cloudera-host-monitor"
PROPERTIES, DEFAULTS = "/etc/cloudera-scm-server/db.properties", "/etc/default/cloudera-scm-server"
CONFIG, CA = "/etc/cloudera-scm-agent/config.ini", "/opt/tls/ca.pem"
DRIVER = "/usr/share/java/mysql-connector-java.jar"

_STATVFS = os.statvfs
_ROOMY = {
    "f_flag": 0,
    "f_frsize": 4096,
    "f_blocks": 10**7,
    "f_bavail": 10**6,
    "f_files": 9,
    "f_favail": 9,
}


@functools.cache
def _key(_):
    return ec.generate_private_key(ec.SECP256R1())


def certificate(name, days=20000, names=()):
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    now = datetime.datetime.now(datetime.timezone.utc)
    begins, ends = (now + datetime.timedelta(each) for each in (-9, days))
    made = x509.CertificateBuilder(subject, subject, _key(name).public_key(), 1, begins, ends)
    if names:
        made = made.add_extension(x509.SubjectAlternativeName(map(x509.DNSName, names)), False)
    return made.sign(_key(name), hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def private_key(name):
    """Of ``certificate(name)``."""
    form = (serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8)
    return _key(name).private_bytes(*form, serialization.NoEncryption()).decode()


def _family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class ClouderaHost:
    def __init__(self, root, role, port):
        self.root, self.port = root, port
        self.volumes, self.declared, self.tells_no_needs, self.hangs = {}, {}, False, False
        self.role, self.unit, self.is_lookup_late = role, "", False
        self.entries = {".": {"inode": "2", "changed": 1}}
        self.replaced, self.site = {}, needs_layout.Site()
        self.released = threading.Event()
        self.write("/etc/passwd", f"{os.getuid()}:{os.getgid()}")
        self.write("/etc/hosts", "127.0.0.1 db\n127.0.0.1 cms\n127.0.0.1 mgmt\n")
        self.write("/usr/java/jdk/bin/java", "x", 0o755)
        self.write("/usr/java/jdk/release", 'JAVA_VERSION="11.0.2"\n')
        self.write(
            "/var/lib/dpkg/status",
            f"Package: cloudera-manager-{role}\nStatus: install ok installed\nArchitecture: all\n"
            "Version: 7.4.4-15850731~ubuntu2004\n\n",
        )
        self.write("/etc/fstab", "# comment\n/dev/sda / ext4 defaults 0 1\n")
        self.write("/proc/self/mountinfo", "1 0 8:1 / / rw shared:1 - ext4 /dev/sda rw\n")
        for path in (SERVER_STATE,) if role == "server" else (AGENT_STATE, MONITOR):
            self._path(path).mkdir(0o755)
            self.add("/etc/fstab", f"nas:{path} {path}/ nfs rw,nolock 0 0\n")
            self.add(
                "/proc/self/mountinfo", f"2 1 0:9 / {path} rw - nfs4 nas:{path} rw,addr=192.0.2.5\n"
            )
        self._install_server() if role == "server" else self._install_agent()

    def _install_server(self):
        keys = ("type=mysql", "host=db:{port}", "name=scm", "user=scm", "password=hunter2")
        self.write(PROPERTIES, "".join(f"com.cloudera.cmf.db.{key}\n" for key in keys))
        self.write(DEFAULTS, 'export CMF_JAVA_OPTS="-Xmx2G"\n')
        self.write_jar(DRIVER, "com/mysql/jdbc/Driver.class")

    def write_jar(self, path, entry):
        self.write(path, "")
        with zipfile.ZipFile(self._path(path), "w") as jar:
            jar.writestr(entry, "x")

    def _install_agent(self):
        self.write(
            CONFIG,
            "[General]\nserver_host=cms\nserver_port={port}\nlistening_hostname=mgmt\n[Security]\nuse_tls=1\n"
            f"verify_cert_file={CA}\nclient_cert_file=/opt/tls/host.pem\nclient_key_file=/opt/tls/host.key\n",
        )
        self.write(CA, certificate("authority"))
        self.write("/opt/tls/host.pem", certificate("host"))
        self.write("/opt/tls/host.key", "x")
        self.write(f"{AGENT_STATE}/uuid", "a-1")
        self.write(f"{AGENT_STATE}/cm_guid", "g-1")

    def _path(self, path):
        return self.root / path.lstrip("/")

    def text(self, path):
        return self._path(path).read_text() if self._path(path).exists() else ""

    def write(self, path, text, mode=0o644):
        self._path(path).parent.mkdir(parents=True, exist_ok=True)
        self._path(path).write_text(text.replace("{port}", str(self.port)))
        self.chmod(path, mode)

    def add(self, path, text):
        self.write(path, self.text(path) + text)

    def edit(self, path, old, new):
        assert old in self.text(path)
        self.write(path, self.text(path).replace(old, new))

    def chmod(self, path, mode):
        self._path(path).chmod(mode)

    def remove(self, path):
        self._path(path).rmdir() if self._path(path).is_dir() else self._path(path).unlink()

    def empty(self):
        shutil.rmtree(self.root)

    def unmount(self, path):
        lines = self.text("/proc/self/mountinfo").splitlines(keepends=True)
        self.write("/proc/self/mountinfo", "".join(each for each in lines if path not in each))

    def volume(self, path, **state):
        self.volumes[str(self._path(path))] = state

    def hang(self, path):
        self.hangs = True
        self.volume(path, wait=self.released.wait, stale=True)

    def declare(self, agent, params):
        self.declared[agent] = {"agent": f"ocf:heartbeat:{agent}", "params": params}

    def set(self, **state):
        vars(self).update(state)

    def show(self, inode="2", changed=1, **files):
        """What each shared directory has; of a file, when it has changed."""
        self.entries = {name: {"inode": "9", "changed": when} for name, when in files.items()}
        self.entries["."] = {"inode": inode, "changed": changed}

    def serve(self, java="/usr/java/jdk"):
        main = "com.cloudera.server.cmf.Main" if self.role == "server" else "Role"
        self.write(f"{java}/bin/java", "x", 0o755)
        self.write("/proc/7/cmdline", f"{java}/bin/java\0{main}\0")
        self.write("/proc/7/environ", "SUPERVISOR_PROCESS_NAME=1-cloudera-mgmt-HOSTMONITOR\0")

    def listen(self, address, port, is_service=False):
        table = "/proc/net/tcp6" if ":" in address else "/proc/net/tcp"
        words = struct.iter_unpack("=I", ipaddress.ip_address(address).packed)
        local, inode = "".join(f"{each:08X}" for (each,) in words), f"{port}{is_service:d}"
        row = f"0: {local}:{port:04X} 0:0 0A 0:0 0:0 0 0 0 {inode}\n"
        self.write(table, (self.text(table) or "heading\n") + row)
        if is_service:
            self.serve()
            self._path("/proc/7/fd").mkdir(exist_ok=True)
            self._path(f"/proc/7/fd/{port}").symlink_to(f"socket:[{inode}]")

    def be_status_server(self):
        """The service's process."""
        program = "/opt/cloudera/cm-agent/bin/../bin/cm"
        self.write("/proc/7/cmdline", f"/usr/bin/python2\0{program}\0status_server\0")

    def permits(self, right, *paths):
        if not self.text("/etc/passwd"):
            return [None] * len(paths)
        shift = 6 if self.getpwnam("cloudera-scm").pw_uid == os.getuid() else 0

        def has(path, bits):
            return path.exists() and path.stat().st_mode >> shift & bits == bits

        bits = {"r": 4, "w": 2, "x": 1, "e": 0}[right]
        return [has(each, bits) and has(each.parent, 1) for each in map(self._path, paths)]

    def replace(self, paths):
        """By path, whether it is gone since the service's start, or only changed."""
        self.replaced.update(paths)

    def tell_no_needs(self):
        self.tells_no_needs = True

    def statvfs(self, path):
        state = self.volumes.get(path, {})
        state.get("wait", lambda: None)()
        if state.get("stale"):
            raise OSError(errno.ESTALE, "")
        _STATVFS(path)
        return SimpleNamespace(**{**_ROOMY, **state})

    def getpwnam(self, name):
        if not self.text("/etc/passwd") or name != "cloudera-scm":
            raise KeyError(name)
        uid, gid = map(int, self.text("/etc/passwd").split(":"))
        return SimpleNamespace(pw_uid=uid, pw_gid=gid)

    def getaddrinfo(self, name, port=0, *_, **__):
        if self.is_lookup_late:
            self.released.wait()
        known = [line.split() for line in self.text("/etc/hosts").splitlines()]
        found = [
            (_family(address), socket.SOCK_STREAM, 0, "", (address, port or 0))
            for address, each in known
            if each == name
        ]
        if not found:
            raise socket.gaierror
        return found


class World:
    """The hosts a, where the service runs, and b."""

    def __init__(self, directory, port, load_file, monkeypatch):
        self._directory, self._port = directory, port
        self._load_file, self._monkeypatch = load_file, monkeypatch
        self.hosts, self.needs, self.pair, self.skipped = {}, {}, {}, ()
        self.asked_again = []

    def status(self, role, changes, **settings):
        self.hosts = {name: ClouderaHost(self._directory / name, role, self._port) for name in "ab"}
        return self.status_after(role, changes, **settings)

    def status_after(self, role, changes, **settings):
        """Of the same hosts, after more changes."""
        self.skipped = settings.get("skipped", ())
        for change in changes:
            change(*self.hosts.values())
        self.needs = {
            name: self._call(
                host,
                "gather",
                role,
                declared=host.declared,
                skipped=self.skipped,
                units=["cm"],
                site=host.site,
            )
            for name, host in self.hosts.items()
        }
        for name, host in self.hosts.items():
            self.needs[name] = with_replaced(self.needs[name], vars(host))
        self.pair = {
            **dict.fromkeys(("pair", "cluster_name", "resource", "service"), "cm"),
            "role": role,
            "start_on_boot": "never",
            "device": None,
            "port": None,
            "nodes": [
                {"id": name, "name": name, "address": f"127.0.0.{number}"}
                for number, name in enumerate(self.hosts, 1)
            ],
            **settings,
        }
        facts = self.facts = {name: self._health(name) for name in "ab"}
        second_look.seek_java(self, [(self.pair, facts)])
        if settings.get("knocks"):
            second_look.try_ports([(self.pair, facts)])
        return to_plain(status.judge(self.pair, facts, {}))

    def fitness_of_new_pair(self):
        """What the hosts of the last status would answer to preflight, before they have a cluster."""
        return {
            name: answer("cmha_host.fitness", needs=needs, database=None)
            for name, needs in self.needs.items()
        }

    def ask(self, hosts, function, *arguments):
        """As the master does."""
        self.asked_again += hosts
        name = function.removeprefix("cmha_needs.")
        return {host: self._call(self.hosts[host], name, *arguments) for host in hosts}

    def _call(self, host, function, *arguments, **options):
        salt = {
            "cmha_bounded.once": lambda _, find: find(),
            "cmha_bounded.stretched": lambda seconds: seconds if host.hangs else 120,
            "cmha_bounded.run": lambda _: {"stdout": f"Id=cm.service\n{host.unit}"},
        }
        module = self._load_file(
            "host/cloudera/cmha_needs.py",
            salt=salt,
            grains={"os_family": "Debian", "init": "systemd"},
        )
        module._HOST = HostFiles(str(host.root))
        with self._monkeypatch.context() as patch:
            patch.setattr(os, "statvfs", host.statvfs)
            patch.setattr(pwd, "getpwnam", host.getpwnam)
            patch.setattr(socket, "getaddrinfo", host.getaddrinfo)
            patch.setattr(presented_certificate, "read_end", lambda *_: None)  # the port is mute
            patch.setattr(HostFiles, "permits", host.permits)
            patch.setattr(host_files, "_become_user", list)
            patch.setattr(HostFiles, "_entries", lambda *_: host.entries)
            return getattr(module, function)(*arguments, **options)

    def _health(self, name):
        resource = {
            "started": ["a"],
            "nodes": ["a"],
            "failed": False,
            "blocked": False,
            "managed": True,
        }
        cluster = {
            "dc": "a",
            "nodes": {each: {"online": True, **FLAGS} for each in "ab"},
            "resources": {"cm": resource},
            "failures": [],
        }
        fact = health(cluster, answers=None, survival={"a": {"takes_over": "b", "why": []}})
        fact["service"]["running"] = name == "a"
        fact["needs"] = self.needs[name]
        if self.hosts[name].tells_no_needs:
            fact["needs"] = None
        assert answers.problem("cmha_host.health", fact) is None
        return answers.taken("cmha_host.health", fact)


@pytest.fixture
def world(tmp_path, load_file, monkeypatch):
    """One port on loopback stands for the database's, and for the server's."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        made = World(tmp_path.resolve(), listener.getsockname()[1], load_file, monkeypatch)
        yield made
        for host in made.hosts.values():
            host.released.set()
