"""The four hosts of docs/one-server.md and their NFS server, as directories. No host boots.

A block is typed into a real bash, in a chroot with private mounts, processes and network. Files, mounts,
fstab and the formula's scripts are real. systemd, Salt, the databases' clients and NFS are the programs in
stand-ins/, and bind mounts. What a host has mounted is kept in a file between two blocks, so a copy of the
directory is a copy of the site.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).parent
FORMULA = HERE.parents[2]
HOSTS = ("cms1", "cms2", "mgmt1", "mgmt2")

SERVER_DIRECTORY = "/var/lib/cloudera-scm-server"
PARCELS = "/opt/cloudera/parcel-repo"
# Navigator's default store doesn't exist, and neither does Host Monitor's
STORES = (
    "/data/1/cloudera-host-monitor",
    "/var/lib/cloudera-service-monitor",
    "/var/lib/cloudera-scm-eventserver",
    "/var/lib/cloudera-scm-headlamp",
)
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
UID = 497
OLD_DATABASE, NEW_DATABASE = "localhost", "db.example.com"

_DIRECTORIES = (
    "dev etc/alternatives etc/systemd/system formula library/utils mnt opt proc root run sbin tmp usr "
    "var/lib var/log world"
)
_STILL_OPEN = "the shell is still open, after exit code "


class Typed(NamedTuple):
    code: int
    printed: str


def why_not_here() -> str | None:
    command = [
        "unshare",
        "--mount",
        "--pid",
        "--uts",
        "--fork",
        "mount",
        "-t",
        "proc",
        "proc",
        "/proc",
    ]
    if os.geteuid() != 0 or subprocess.run(command, check=False).returncode:
        return "needs root, for mounts in a namespace of its own"
    return None


class Site:
    def __init__(self, top: Path):
        self.top = top
        self.world = top / "world"
        self.exports = self.world / "media"

    def copy(self, top: Path) -> Site:
        subprocess.run(["cp", "-a", self.top, top], check=True)
        return Site(top)

    def path(self, host: str, path: str) -> Path:
        """On the host's own disk, below any mount."""
        return self.top / host / path.lstrip("/")

    def write(self, host: str, path: str, text: str) -> None:
        _write(self.path(host, path), text)

    def give_ids(self, host: str, uid: int, gid: int) -> None:
        """To cloudera-scm."""
        users = {"root": (0, 0), "cloudera-scm": (uid, gid), "nobody": (65534, 65534)}
        passwd = (f"{name}:x:{u}:{g}::/:/bin/sh\n" for name, (u, g) in users.items())
        self.write(host, "/etc/passwd", "".join(passwd))
        self.write(
            host, "/etc/group", "".join(f"{name}:x:{g}:\n" for name, (_, g) in users.items())
        )

    def type(self, host: str, block: str) -> Typed:
        """Line by line, as a paste does: the shell goes on after an error, unless the block sees to that."""
        script = f'cd /root\n{block}\necho "\n{_STILL_OPEN}$?"\n'
        namespaces = ("unshare", "--mount", "--pid", "--uts", "--net", "--fork", "--kill-child")
        done = subprocess.run(
            [*namespaces, "sh", HERE / "enter.sh", self.top, host, script],
            input="hunter2\n",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        printed, found, code = done.stdout.rpartition(_STILL_OPEN)
        assert found, f"the block closed the shell:\n{done.stdout}"
        return Typed(int(code), printed.strip())

    def run(self, host: str, block: str) -> str:
        typed = self.type(host, block)
        assert typed.code == 0, typed.printed
        return typed.printed

    def is_active(self, host: str, unit: str) -> bool:
        return self.path(host, f"/run/active/{unit}").exists()

    def troubles(self) -> list[str]:
        """Each time that a service has found other data than it had written last."""
        return (self.world / "troubles").read_text().splitlines()

    def everything(self) -> dict[str, bytes | str]:
        """Each file and link of the site, with the tables of mounts and the running services."""
        found: dict[str, bytes | str] = {}
        for directory, _, names in os.walk(self.top):
            for name in names:
                path = Path(directory, name)
                if path.suffix != ".lock":
                    content = os.readlink(path) if path.is_symlink() else path.read_bytes()
                    found[str(path.relative_to(self.top))] = content
        return found


def single_server(top: Path) -> Site:
    """cms1 runs the server and the roles. The other hosts have their packages and the script."""
    site = Site(top)
    # the hosts can't write there
    subprocess.run(["/usr/bin/python3", "-m", "compileall", "-q", FORMULA / "_utils"], check=True)
    for name in ("media", "newest", "disks"):
        (site.world / name).mkdir(parents=True)
    _write(site.world / "troubles", "")
    _write(site.world / "mount-options", "hard,nolock,_netdev,nofail")
    for host in (*HOSTS, "master"):
        _install_host(site, host)
    for host in ("mgmt1", "mgmt2", "cms1"):
        site.write(host, "/etc/cloudera-scm-agent/config.ini", "[General]\nserver_host=localhost\n")
        site.path(host, "/var/lib/cloudera-scm-agent").mkdir()
    for host in ("cms1", "cms2"):
        site.write(host, "/etc/default/cloudera-scm-server", f"# of {host}\n")
        for directory in (SERVER_DIRECTORY, PARCELS, "/opt/cloudera/csd"):
            site.path(host, directory).mkdir(parents=True)
    site.write("cms2", PROPERTIES, _properties(type="mysql", setupType="INIT"))
    embedded = {"type": "postgresql", "host": "localhost:7432", "setupType": "EMBEDDED"}
    site.write(
        "cms1", PROPERTIES, _properties(**embedded, name="scm", user="scm", password="hunter2")
    )
    for name in ("scm", "rman"):
        _write(site.world / "databases" / OLD_DATABASE / name, "0\n")
        _write(site.world / "databases" / NEW_DATABASE / name, "")
    for directory in STORES:
        site.path("cms1", directory).mkdir(parents=True)
    _write(site.world / "stores", "\n".join(STORES) + "\n")
    _write(site.world / "pillar/server", f"{PARCELS}\n")
    _write(site.world / "pillar/agent", f"{STORES[0]}\n")
    site.run(
        "cms1", "systemctl start cloudera-scm-server cloudera-scm-agent && console start-roles"
    )
    return site


def _install_host(site: Site, host: str) -> None:
    root = site.top / host
    for name in _DIRECTORIES.split():
        (root / name).mkdir(parents=True)
    for name in ("bin", "lib", "lib64"):
        (root / name).symlink_to(f"usr/{name}")
    (root / "etc/alternatives/awk").symlink_to(os.path.realpath(shutil.which("awk")))
    (root / "sbin/mount.nfs").symlink_to("/usr/local/bin/mount.nfs")
    site.write(host, "/etc/hosts", "127.0.0.1 localhost\n198.51.100.5 db.example.com\n")
    site.write(host, "/etc/nsswitch.conf", "hosts: files\n")
    site.give_ids(host, UID, UID)
    site.write(host, "/etc/fstab", "# fstab\n")
    site.write(host, "/mounts", "")


def _properties(**values: str) -> str:
    return "".join(f"com.cloudera.cmf.db.{key}={value}\n" for key, value in values.items())


def _write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
